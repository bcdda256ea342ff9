/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

/*
 * --keep-when-isolated: decides which entries a listing keeps while this node reaches
 * no other member. These are the entries that went with their dead nodes, from 30 s
 * before the isolation on. An entry that was removed by a live node is never kept. One
 * that is kept stays until 3 s after the isolation, since a node returns before its
 * keys.
 *
 * Times are from one monotonic clock.
 */
struct isolation {
	uint64_t keep_ms;
	json_t *kept;    /* the result of the last update: instances by key */
	uint64_t due_ms; /* of the next update; 0 if only a change needs one */

	json_t *removed;    /* {"instance", "at_ms", "is_kept", "is_lost"} by key */
	json_t *status;     /* of the node; NULL until it is known */
	uint64_t start_ms;  /* of the isolation; 0 if there is none */
	uint64_t end_ms;    /* of keeping; 0 until an entry is kept */
	uint64_t return_ms; /* when a member was reached again; 0 before that */
	char message[128];
};

void isolation_init(struct isolation *isolation, uint64_t keep_ms);
void isolation_fini(struct isolation *isolation);

/* `item` is what the key had in the registry, or NULL. Only entries count, and none
 * while `keep_ms` is 0. The removal is dated by the next update, which a debounce or a
 * slow program can delay. */
void isolation_note_removal(struct isolation *isolation, const char *key, json_t *item);

/* The daemon may have restarted, and lost the members with its state. For the removals
 * so far, a node that is unknown from now on counts as dead, and not as forgotten. */
void isolation_note_restart(struct isolation *isolation);

/* Takes the result of cluster.status. */
void isolation_note_status(struct isolation *isolation, const json_t *status);

/* Adds those of `kept`, which may be NULL, that the registry's items do not disable. */
void isolation_add_kept(json_t *entries, json_t *kept, const json_t *items);

/* Updates `kept`. Returns a message for the log when keeping begins or ends, and
 * otherwise NULL. The status and `member_states` must have been read after the last
 * removal. */
const char *isolation_update(
	struct isolation *isolation, json_t *member_states, uint64_t now_ms);
