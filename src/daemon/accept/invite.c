/* SPDX-License-Identifier: MIT */
#include "daemon/accept/invite.h"

#include "base/address.h"
#include "conf/conf.h"
#include "daemon/accept/invitation.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "net/host_addresses.h"
#include "storage/folder.h"

/* Adds an address that is not there yet, if there is room. */
static void
add_seed(struct address *seeds, size_t *count, const struct address *address)
{
	if (*count < INVITED_SEED_COUNT_MAX &&
		address_index(seeds, *count, address) == *count)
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

enum err
invite_check_encrypted(const struct keys *keys, char reason[KEY_REASON_SIZE])
{
	if (keys->keyring != NULL)
		return ERR_OK;
	explain(reason, "this host has no cluster key (security.insecure = true); "
			"remove that setting and restart rumord");
	return ERR_INVALID;
}

enum err
invite_write(const struct keys *keys, char text[INVITATION_SIZE],
	char reason[KEY_REASON_SIZE])
{
	struct address seeds[INVITED_SEED_COUNT_MAX];
	struct status status;

	if (invite_check_encrypted(keys, reason) != ERR_OK)
		return ERR_INVALID;
	node_status(keys->driver->node, &status);
	if (!status.initialized) {
		explain(reason,
			"this host is in no cluster: run rumor invite on a "
			"member; to start a new cluster, run rumor bootstrap first");
		return ERR_INVALID;
	}
	/* After a restart this node would have another key than its invitees. */
	if (keys->is_refused) {
		explain(reason, "the cluster key cannot be saved; see the log");
		return ERR_IO;
	}
	invitation_write(keys->conf->settings.cluster, keys->keyring, seeds,
		choose_seeds(keys, seeds), text);
	return ERR_OK;
}
