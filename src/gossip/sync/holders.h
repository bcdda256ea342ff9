/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/members.h"
#include "gossip/outbox.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/sync_member.h"

/*
 * The members that are known to have the record of a fetch, and the choice among them.
 *
 * An attempt lags while it waits in the holder's queue, or if it is going to take long.
 * The other holders are then sent INTEREST, and those with a free slot respond with
 * LARGE. A fetch that lags moves to a member that announces the record, unless that one
 * was recently no faster: then this node's own link is probably the bottleneck.
 */

/* Adds a holder unless it is known, and returns its index. With too many, the oldest
 * one is dropped, except for the one whose turn it is. */
size_t holders_add(struct fetch *fetch, uint64_t member);

/* Removes the holder whose turn it is. */
void holders_drop(struct fetch *fetch);

/* Returns the holder whose turn it is. Those that are not alive are removed. Returns
 * NULL if none is left. */
const struct member *holders_next(const struct members *members, struct fetch *fetch);

enum link_speed holders_speed(
	const struct members *members, const struct fetch *fetch, size_t index);

/* Judges the holder by an attempt that ends now. */
void holders_note_speed(
	const struct members *members, const struct fetch *fetch, uint64_t now_us);

/* Returns whether the running attempt should give way to the holder with that index. */
bool holders_is_better(const struct members *members, const struct fetch *fetch,
	size_t index, uint64_t now_us);

/* Returns when holders_look() is due for a running attempt, or DEADLINE_NONE. */
uint64_t holders_look_at_us(const struct members *members, const struct fetch *fetch);

/* Sends INTEREST to the better holders. */
void holders_look(const struct members *members, struct fetch *fetch,
	struct outbox *outbox, uint64_t now_us);
