/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "storage/storage.h"

/* Decides what an invitation does to this host, once its target has been reached. */

enum accept_action {
	ACCEPT_NONE,   /* this host is a member, and its key works */
	ACCEPT_REJOIN, /* a member that is locked out takes the key and keeps its state
			*/
	ACCEPT_MERGE,  /* a host without peers keeps its state: the last writer wins */
	ACCEPT_IMPORT, /* it starts empty, then adds the keys that the cluster lacks */
	ACCEPT_MOVE,   /* it leaves another cluster and starts empty */
};

struct accept_case {
	bool wants_merge;
	bool wants_force;

	/* This host. Peers are members and remembered peers in any state. */
	const char *peer; /* the name of one, or NULL */
	bool hears_peers;
	bool is_upgrading; /* its state is from version 0.1, and has met no later one */
	bool is_uninitialized; /* only changes the advice */
	bool has_keys;
	bool has_tombstones;
	uint32_t key_number;

	/* Both. */
	bool is_member;  /* they have a member in common, by node id */
	bool is_joining; /* this host has switched to that cluster and not synced yet */
	bool has_same_name;
	bool shares_key;    /* a key of this host is in the invitation */
	bool own_key_works; /* the target accepts a key of this host */

	/* The target. */
	bool target_is_synced;
	bool target_is_alone;
	bool target_has_keys;
	bool target_has_tombstones;
	uint32_t target_key_number;
};

/* Returns ERR_INVALID if the invitation must be refused, and ERR_BUSY if the target has
 * to be asked again later, each with a reason. */
enum err accept_rule(const struct accept_case *facts, enum accept_action *ret_action,
	char reason[STORAGE_REASON_SIZE]);

/* Returns the word for the action in the control protocol. */
const char *accept_action_name(enum accept_action action);

bool accept_discards_state(enum accept_action action);
