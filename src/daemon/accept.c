/* SPDX-License-Identifier: MIT */
#include "daemon/accept.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "base/address.h"
#include "base/mem.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "conf/load.h"
#include "daemon/driver.h"
#include "daemon/file_writer.h"
#include "daemon/invitation.h"
#include "daemon/key_file.h"
#include "daemon/keys.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "net/host_addresses.h"
#include "seal/keyring.h"
#include "storage/folder.h"

#define NOT_SEALED                                                                     \
	"nothing is sealed here (security.insecure = true): remove that, and restart " \
	"rumord"

/* Refuses a cluster that this host could not be in after its next start. */
static enum err
check_invited(const struct keys *keys, const struct conf *invited, char *reason)
{
	const struct conf_key *key = conf_key_find("cluster.name");
	const char *origin = conf_origin(keys->conf, key);
	const char *old = keys->conf->settings.cluster;
	const char *new = invited->settings.cluster;
	struct status status;

	node_status(keys->driver->node, &status);
	if (keys->folder == NULL)
		explain(reason,
			"this node keeps nothing on disk (storage.path = none), so set "
			"cluster.name, cluster.join and security.key_file instead");
	else if (strcmp(old, new) == 0)
		return ERR_OK;
	else if (origin != NULL && strcmp(origin, CONF_ACCEPTED) != 0)
		explain(reason,
			"the invitation is to cluster %s, and %s%s sets cluster.name = "
			"%s: remove that, restart rumord, and accept again",
			new, strcmp(origin, CONF_COMMAND_LINE) == 0 ? "the " : "",
			origin, old);
	else if (status.key_count + status.tombstone_count > 0)
		explain(reason,
			"this host has keys of cluster %s, which do not belong to %s: "
			"stop rumord, move %s away, start it, and accept again",
			old, new, keys->folder);
	else
		return ERR_OK;
	return ERR_INVALID;
}

/* What conf_load_accepted() reads at the next start. */
static char *
conf_text_of(const struct conf *invited)
{
	const char *seeds = conf_text(invited, conf_key_find("cluster.join"));
	size_t size = INVITATION_SIZE + strlen(seeds);
	char *text = sodium_malloc(size);

	if (text == NULL)
		abort();
	snprintf(text, size,
		"# Written by rumor accept, see rumor(1).\ncluster {\n\tname = %s\n"
		"\tjoin = \"%s\"\n}\n",
		invited->settings.cluster, seeds);
	return text;
}

static enum err
write_accepted(struct keys *keys, const char *text, char *reason)
{
	struct conf *invited = conf_new();
	struct keyring *keyring = NULL;
	const char *why;
	enum err err = invitation_read(text, invited, &keyring, &why);

	if (err != ERR_OK)
		explain(reason, "this is no invitation: %s", why);
	else
		err = check_invited(keys, invited, reason);
	if (err == ERR_OK) {
		/* The key comes first, as its file is the one that may not be written.
		 */
		const struct file files[FILES_MAX] = {
			{
				.path = mem_copy_string(keys->path),
				.text = key_file_text(keyring),
			},
			{
				.path = mem_format(
					"%s/" CONF_ACCEPTED_FILE, keys->folder),
				.text = conf_text_of(invited),
			},
		};

		file_writer_start(keys->writer, files);
	}
	keyring_free(keyring);
	conf_free(invited);
	return err;
}

/* Adds an address that is not there yet, if there is room. */
static void
add_seed(struct address *seeds, size_t *count, const struct address *address)
{
	for (size_t i = 0; i < *count; i++)
		if (address_equal(&seeds[i], address))
			return;
	if (*count < INVITED_SEED_COUNT_MAX)
		seeds[(*count)++] = *address;
}

/* This node, and some members in case it is away when the other host is started again.
 * As long as no other node has answered, it does not know which of its addresses others
 * reach. */
static size_t
choose_seeds(const struct keys *keys, struct address seeds[INVITED_SEED_COUNT_MAX])
{
	const struct node *node = keys->driver->node;
	struct address own[INVITED_SEED_COUNT_MAX / 2];
	size_t own_count =
		host_addresses(&keys->conf->node.bind, own, INVITED_SEED_COUNT_MAX / 2);
	struct member_view view;
	struct status status;
	size_t cursor = 0;
	size_t count = 0;

	node_status(node, &status);
	if (own_count == 0 || !address_is_loopback(&status.address))
		add_seed(seeds, &count, &status.address);
	for (size_t i = 0; i < own_count; i++)
		add_seed(seeds, &count, &own[i]);
	while (node_next_member(node, &cursor, &view))
		if (!view.is_self && view.state == MEMBER_ALIVE)
			add_seed(seeds, &count, &view.address);
	return count;
}

static enum err
invite(void *context, char text[INVITATION_SIZE], char reason[KEY_REASON_SIZE])
{
	const struct keys *keys = context;
	struct address seeds[INVITED_SEED_COUNT_MAX];

	if (keys->keyring == NULL) {
		explain(reason, NOT_SEALED);
		return ERR_INVALID;
	}
	/* After a restart this node could have another key than those that it invited.
	 */
	if (keys->is_refused) {
		explain(reason, "the disk refuses the keys: see the log");
		return ERR_IO;
	}
	invitation_write(keys->conf->settings.cluster, keys->keyring, seeds,
		choose_seeds(keys, seeds), text);
	return ERR_OK;
}

static enum err
check_changeable(const struct keys *keys, char *reason)
{
	enum err err = ERR_INVALID;

	if (keys->keyring == NULL) {
		explain(reason, NOT_SEALED);
	} else if (keys->is_given) {
		explain(reason,
			"the keys are a credential of systemd, usually "
			"/etc/credstore/rumord.key: change that file on all hosts, as "
			"rumord(8) describes");
	} else if (keys->is_replaced) {
		explain(reason, "an invitation was accepted: restart rumord to join");
	} else if (file_writer_is_busy(keys->writer)) {
		explain(reason, "the keys are being changed: try again in a moment");
		err = ERR_BUSY;
	} else {
		err = ERR_OK;
	}
	return err;
}

static enum err
accept(void *context, const char *text, char reason[KEY_REASON_SIZE])
{
	struct keys *keys = context;
	enum err err = check_changeable(keys, reason);

	if (err == ERR_OK)
		err = write_accepted(keys, text, reason);
	if (err == ERR_OK) {
		keys->change_is_open = true;
		keys->change_number++;
	}
	return err;
}

static enum err
outcome(void *context, char reason[KEY_REASON_SIZE])
{
	const struct keys *keys = context;

	if (keys->change_is_open)
		return ERR_BUSY;
	explain(reason, "%s", keys->change_reason);
	return keys->change_result;
}

struct invitation_host
accept_host(struct keys *keys)
{
	return (struct invitation_host){
		.context = keys,
		.invite = invite,
		.accept = accept,
		.outcome = outcome,
	};
}
