/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include <jansson.h>

#include "base/now.h"

/*
 * --keep-when-isolated. A blocked port looks like the death of the hosts behind it,
 * whose servers may still work. So a service without an entry keeps those that it lost
 * last, if they went with their dead nodes. A new process finds them by their status
 * keys.
 *
 * Times are from one monotonic clock.
 */
struct isolation {
	uint64_t keep_ms;
	json_t *kept;    /* the result of the last update: entries by key */
	uint64_t due_ms; /* of the next update; 0 if only a change needs one */
	bool is_cut_off; /* this node reached no majority at the last update */

	json_t *removed; /* by key; see isolation.c */
	bool has_started;
	bool is_keeping; /* as last described */
	char message[128];
};

#define ISOLATION_KEEP_MS (3600 * SECOND_MS)

/* Nothing is kept if `keep_ms` is 0. */
void isolation_init(struct isolation *isolation, uint64_t keep_ms);
void isolation_fini(struct isolation *isolation);

/* `item` is what a deleted key had in the registry, or NULL. */
void isolation_note_removal(struct isolation *isolation, json_t *item);

/* Adds an entry that an earlier process has listed. `is_state_lost` says that the node
 * may since have lost its members, rather than forgotten them. */
void isolation_recall(struct isolation *isolation, json_t *entry, bool is_state_lost);

/* The daemon has restarted, so the latest removals need not be deliberate. */
void isolation_note_restart(struct isolation *isolation);

/* Whether an update would have no effect. */
bool isolation_is_idle(const struct isolation *isolation);

/* Updates `kept` from the registry's items and a response to member.list that is newer
 * than the last removal. */
void isolation_update(struct isolation *isolation, json_t *items,
	const json_t *response, uint64_t now_ms);

/* Returns a message for the log if keeping has begun or ended, and otherwise NULL. */
const char *isolation_describe_change(struct isolation *isolation);
