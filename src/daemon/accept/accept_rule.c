/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_rule.h"

#include <inttypes.h>

#include "storage/folder.h"

#define OTHER_WAY "run rumor invite here and rumor accept there"

/* Key numbers tell which side is locked out. With equal numbers, the side that has live
 * peers keeps its key. */
static bool
may_rejoin(const struct accept_case *facts, char *reason)
{
	if (facts->target_key_number < facts->key_number)
		explain(reason,
			"the invitation has cluster key %" PRIu32
			", which is older than this host's key %" PRIu32
			". To rejoin the inviting host, " OTHER_WAY
			"; to discard this host's state instead, use --force",
			facts->target_key_number, facts->key_number);
	else if (facts->target_key_number == facts->key_number && facts->hears_peers)
		explain(reason,
			"this host has live peers, and the cluster key in the "
			"invitation is not newer than theirs. To rejoin the inviting "
			"host, " OTHER_WAY "; to make its key the newer one, run rumor "
			"keys rotate there and invite again");
	else
		return true;
	return false;
}

static bool
may_move(const struct accept_case *facts, char *reason)
{
	/* The former peers would reach this host again, and connect both clusters. */
	if (facts->has_same_name && (facts->shares_key || facts->own_key_works))
		explain(reason,
			"this host is a member of another cluster (with %s) that has "
			"the same cluster key, so moving it would merge the two. Give "
			"one of them a new key first. If the former peers are "
			"permanently gone, remove them with rumor forget --force; to "
			"merge the clusters, use rumor join",
			facts->peer);
	else if (!facts->wants_force && facts->is_uninitialized)
		explain(reason,
			"this host has lost its state and is waiting for another "
			"cluster (with %s). If that cluster is gone, or the inviting "
			"host was restored from it, use --force",
			facts->peer);
	else if (!facts->wants_force)
		explain(reason,
			"this host is a member of another cluster (with %s). To add "
			"the inviting host to it, " OTHER_WAY
			"; to leave it and discard its keys on this host, use --force",
			facts->peer);
	else
		return true;
	return false;
}

static enum err
decide_alone(const struct accept_case *facts, enum accept_action *action, char *reason)
{
	bool has_data = facts->has_keys || facts->has_tombstones;
	bool target_is_new = facts->target_is_alone && !facts->target_has_keys;

	*action = ACCEPT_IMPORT;
	if (facts->wants_merge && has_data) {
		*action = ACCEPT_MERGE;
		if (facts->has_same_name)
			return ERR_OK;
		explain(reason, "this host's keys belong to a different cluster.name "
				"and cannot be merged; accept without --merge");
		return ERR_INVALID;
	}
	if (!facts->has_keys || !target_is_new)
		return ERR_OK;
	if (facts->target_has_tombstones) {
		explain(reason,
			"this host has keys, and the inviting host has only "
			"tombstones, which could delete them. To add that "
			"host, " OTHER_WAY "; for last-writer-wins, use --merge");
		return ERR_INVALID;
	}
	/* Nothing can conflict, so the keys keep their versions. */
	if (facts->has_same_name)
		*action = ACCEPT_MERGE;
	return ERR_OK;
}

enum err
accept_rule(const struct accept_case *facts, enum accept_action *ret_action,
	char reason[STORAGE_REASON_SIZE])
{
	enum accept_action action = ACCEPT_MOVE;

	if (facts->own_key_works && (facts->is_member || facts->is_joining)) {
		*ret_action = ACCEPT_NONE;
		return ERR_OK;
	}
	if (facts->is_member && may_rejoin(facts, reason)) {
		*ret_action = ACCEPT_REJOIN;
		return ERR_OK;
	}
	if (facts->is_member && !facts->wants_force)
		return ERR_INVALID;
	/* During a long upgrade, the two parts of a cluster forget each other. */
	if (facts->is_upgrading && facts->has_same_name && !facts->wants_force) {
		*ret_action = ACCEPT_MERGE;
		return ERR_OK;
	}
	if (facts->peer != NULL && !may_move(facts, reason))
		return ERR_INVALID;
	/* Its keys and members are not known yet. */
	if (!facts->target_is_synced) {
		explain(reason, "the inviting host has not finished its initial sync");
		return ERR_BUSY;
	}
	if (facts->peer == NULL && decide_alone(facts, &action, reason) != ERR_OK)
		return ERR_INVALID;
	*ret_action = action;
	return ERR_OK;
}

const char *
accept_action_name(enum accept_action action)
{
	static const char *const names[] = {
		[ACCEPT_NONE] = "none",
		[ACCEPT_REJOIN] = "rejoin",
		[ACCEPT_MERGE] = "merge",
		[ACCEPT_IMPORT] = "import",
		[ACCEPT_MOVE] = "move",
	};

	return names[action];
}

bool
accept_discards_state(enum accept_action action)
{
	return action == ACCEPT_IMPORT || action == ACCEPT_MOVE;
}
