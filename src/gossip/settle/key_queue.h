/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct settling;

/*
 * This node's quorum writes of one key take turns, in the order of their arrival. So
 * only one for each node competes for the voters' reservation. This affects no result:
 * safety rests on the ballots alone.
 *
 * Reads, locks and writes that name a version do not queue, nor do those whose
 * condition has failed. Writes that wait for all members have a queue of their own, so
 * that a slow member delays no others.
 *
 * In a queue that is longer than the clients wait, each write would get its turn just
 * before its timeout, and none would succeed. So the newest write follows one that has
 * timed out in its turn.
 */

/* Appends the write to the queue of its key, unless it is there. Returns whether it is
 * its turn. */
bool key_queue_enter(struct settling *settling);

/* Returns the number of writes in its queue, or 0 if it is in none. */
size_t key_queue_length(const struct settling *settling);

/* Removes the write from its queue, if it is in one. Returns the write whose turn
 * begins, or NULL. */
struct settling *key_queue_leave(struct settling *settling, bool has_timed_out);
