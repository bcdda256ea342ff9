/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct member;
struct node;

/*
 * Tells whether a node may have missed the predecessors of a write. A repair brings
 * only the latest value of a key, and a record does not name the one that it replaced.
 *
 * An outage begins when the node last heard anybody before a silence or a stop, or last
 * heard a member that is then absent and returns. It ends when the node has caught up
 * with a peer. Any write made within it may hide others, however promptly it arrives.
 * Times in ms are of the wall clock.
 */
struct outage {
	struct node *node;
	uint64_t down_ms; /* when the last run ended */
	uint64_t started_us;

	/* The latest outage. */
	bool is_open;
	uint64_t from_ms;
	uint64_t until_ms;
	uint64_t returned_us; /* when contact was last regained, */
	uint64_t returned_id; /* and with which member; 0 after a mere silence */

	uint64_t absent_ms; /* since when a suspect member is absent, or 0 */
	uint64_t dead_ms;   /* likewise for dead members */
	uint64_t dead_sum;  /* node_dead_sum() */
	uint64_t met_ms; /* when a member last joined or returned, or a silence ended */

	/* As of the last call of outage_follow(). */
	uint64_t heard_us;
	uint64_t heard_ms;
	uint64_t members_version;
	size_t member_count;
};

/* `down_ms` is when the last run as a member of a cluster ended, or 0 if none did. */
void outage_init(struct outage *outage, struct node *node, uint64_t down_ms);

/* To be called after each turn of the node, and before a write is judged. */
void outage_follow(struct outage *outage);

/* Returns since when the node may be missing writes now, or 0 if it is not. Those of
 * dead members do not count; see `dead_ms`. */
uint64_t outage_apart_ms(const struct outage *outage);

/* Returns whether an old broadcast may be a repair that a neighbour passes on. */
bool outage_explains(const struct outage *outage, uint64_t written_ms);

/* Returns since when the predecessors of a write that arrives now may have been missed:
 * 1 for all time, and 0 if none were. `writer` is NULL if it is unknown. */
uint64_t outage_behind_ms(
	const struct outage *outage, uint64_t written_ms, const struct member *writer);
