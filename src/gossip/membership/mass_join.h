/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct members;
struct readiness;

/*
 * Notices that many members of a large cluster are starting (decision 0005).
 *
 * Their hosts are probably busy, and work that follows each change of the members would
 * be outdated at once. So a node then batches its broadcasts, postpones measurements,
 * repairs less often, and gives suspects more time.
 */

/* Up to so many members, a simultaneous start is cheap enough as it is. */
#define MASS_JOIN_SMALL_COUNT 128

/* Part of struct members. Begins zeroed. */
struct mass_join {
	const struct readiness *readiness; /* optional */
	uint64_t empty_at_us;              /* of the bucket that counts starts */
	uint64_t until_us;
};

/* Counts an instance that has just started. */
void mass_join_note(struct members *members, uint64_t now_us);

/* Notes that this node and others wait for a bootstrap. That prolongs the mass join,
 * which would otherwise end when overloaded seeds pause the joins. */
void mass_join_note_waiting(struct members *members, uint64_t now_us);

/* A node that has restarted in a large cluster assumes one until it is synced. After a
 * power failure, it would learn of the others too late. */
bool mass_join_is_assumed(const struct members *members);

bool mass_join_is_on(const struct members *members, uint64_t now_us);

/* Returns how long any member may take to respond if all are starting. */
uint64_t mass_join_response_us(const struct members *members);

/* Returns the same during a mass join, and otherwise 0. */
uint64_t mass_join_delay_us(const struct members *members, uint64_t now_us);
