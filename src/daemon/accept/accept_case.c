/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_case.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "conf/conf.h"
#include "conf/keys.h"
#include "conf/load.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/accept/inquiry.h"
#include "daemon/accept/invite.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "seal/keyring.h"
#include "storage/folder.h"
#include "storage/import.h"

/* --- members --- */

bool
case_has_peers(const struct node *node, char name[NODE_NAME_LEN_MAX + 1])
{
	struct remembered_peer peer;
	struct member_view member;
	const char *found = NULL;
	size_t cursor = 0;

	while (found == NULL && node_next_member(node, &cursor, &member))
		if (!member.is_self && !member.is_replaced)
			found = member.name;
	cursor = 0;
	if (found == NULL && node_next_peer(node, &cursor, &peer))
		found = peer.name;
	if (found != NULL && name != NULL)
		snprintf(name, NODE_NAME_LEN_MAX + 1, "%s", found);
	return found != NULL;
}

/* Members restored from disk count as alive before they have been heard. */
static bool
is_heard(const struct member_view *member)
{
	return !member->is_self && member->state == MEMBER_ALIVE &&
	       (member->heard_us != 0 || member->by_streams);
}

static bool
hears_peers(const struct node *node)
{
	struct member_view member;
	size_t cursor = 0;

	while (node_next_member(node, &cursor, &member))
		if (is_heard(&member))
			return true;
	return false;
}

/* The names are compared too, because hosts made from one image start with one id. A
 * live member with the id of this node may be such a clone, and an absent one that this
 * node merely knows may have moved between the clusters. */
static bool
is_common(const struct node *node, const struct contact_member *theirs)
{
	struct remembered_peer peer;
	struct member_view member;
	size_t cursor = 0;

	if (node_get_member(node, theirs->id, &member))
		return strcmp(member.name, theirs->name) == 0 &&
		       member.is_self != theirs->is_live;
	while (theirs->is_live && node_next_peer(node, &cursor, &peer))
		if (memcmp(peer.id, theirs->id, NODE_ID_SIZE) == 0)
			return strcmp(peer.name, theirs->name) == 0;
	return false;
}

static bool
is_member(const struct node *node, const struct contact_view *target)
{
	for (size_t i = 0; i < target->member_count; i++)
		if (is_common(node, &target->members[i]))
			return true;
	return false;
}

bool
case_has_namesake(const struct node *node, const struct contact_view *target)
{
	struct status status;

	node_status(node, &status);
	for (size_t i = 0; i < target->member_count; i++)
		if (target->members[i].is_live &&
			strcmp(target->members[i].name, status.name) == 0)
			return true;
	return false;
}

bool
case_is_connected(const struct node *node, const struct contact_view *target)
{
	struct member_view member;

	for (size_t i = 0; i < target->member_count; i++)
		if (target->members[i].is_live &&
			node_get_member(node, target->members[i].id, &member) &&
			!member.is_self && member.state == MEMBER_ALIVE)
			return true;
	return false;
}

static bool
is_upgrading(const struct keys *keys)
{
	struct member_view member;
	size_t cursor = 0;

	while (node_next_member(keys->driver->node, &cursor, &member))
		if (!member.is_self && strncmp(member.software, "0.1.", 4) != 0)
			return false;
	return keyring_best(keys->keyring)->number == 1 &&
	       switch_has_file(keys->folder, IMPORT_FILE) &&
	       !switch_has_file(keys->folder, CONF_ACCEPTED_FILE);
}

/* --- keys and names --- */

static bool
has_same_name(const struct keys *keys, const struct conf *invited)
{
	return strcmp(keys->conf->settings.cluster, invited->settings.cluster) == 0;
}

static bool
shares_key(const struct keyring *own, const struct keyring *invited)
{
	for (size_t i = 0; i < keyring_count(invited); i++)
		if (keyring_find(own, keyring_at(invited, i)->name) != NULL)
			return true;
	return false;
}

bool
case_needs_key_test(const struct keys *keys, const struct conf *invited,
	const struct keyring *invited_keys)
{
	return has_same_name(keys, invited) &&
	       (shares_key(keys->keyring, invited_keys) ||
		       case_has_peers(keys->driver->node, NULL));
}

enum err
case_check_host(const struct keys *keys, const struct conf *invited,
	const struct keyring *invited_keys, char reason[STORAGE_REASON_SIZE])
{
	const char *origin = conf_origin(keys->conf, conf_key_find("cluster.name"));

	if (invite_check_encrypted(keys, reason) != ERR_OK)
		return ERR_INVALID;
	if (keys->folder == NULL)
		explain(reason,
			"this node has no state directory (storage.path = none); set "
			"cluster.name, cluster.join and security.key_file instead");
	else if (!has_same_name(keys, invited) && origin != NULL &&
		 strcmp(origin, CONF_ACCEPTED) != 0)
		explain(reason,
			"the invitation is for cluster %s, but %s%s sets cluster.name "
			"= %s; remove that setting, restart rumord, and accept again",
			invited->settings.cluster,
			strcmp(origin, CONF_COMMAND_LINE) == 0 ? "the " : "", origin,
			keys->conf->settings.cluster);
	else if (keys->is_given && !(has_same_name(keys, invited) &&
					   shares_key(keys->keyring, invited_keys)))
		explain(reason, CASE_CREDENTIAL);
	else
		return ERR_OK;
	return ERR_INVALID;
}

void
case_describe(const struct keys *keys, const struct conf *invited,
	const struct inquiry_result *found, struct accept_case *facts,
	char peer[NODE_NAME_LEN_MAX + 1])
{
	const struct node *node = keys->driver->node;
	const struct contact_view *target = found->target;
	struct status status;

	node_status(node, &status);
	facts->peer = case_has_peers(node, peer) ? peer : NULL;
	facts->hears_peers = hears_peers(node);
	facts->is_upgrading = is_upgrading(keys);
	facts->has_keys = status.key_count > 0;
	facts->is_uninitialized = !status.initialized;
	facts->has_tombstones = status.tombstone_count > 0;
	facts->key_number = keyring_best(keys->keyring)->number;
	facts->has_same_name = has_same_name(keys, invited);
	facts->is_member =
		facts->peer != NULL && facts->has_same_name && is_member(node, target);
	facts->shares_key = shares_key(keys->keyring, found->keys);
	facts->own_key_works = found->own_keys_work;
	facts->target_is_synced = target->is_synced;
	facts->target_is_alone = target->member_count <= 1;
	facts->target_has_keys = target->has_keys;
	facts->target_has_tombstones = target->has_tombstones;
	facts->target_key_number = keyring_best(found->keys)->number;
}
