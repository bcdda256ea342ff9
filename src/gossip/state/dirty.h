/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/bytes.h"
#include "format/kept.h"
#include "gossip/types.h"

/*
 * A queue of what has changed in the state and somebody has not been told of yet: the
 * disk, or local programs. It only has the names of the changed rows, so each change
 * takes a few bytes whatever the size of the value. The row itself is read when its
 * turn comes.
 *
 * If nobody takes the names for a long time the queue gets too large. Then all names
 * are dropped, and `changes.lost` says that the whole state has to be told again.
 */
struct dirty {
	struct buffer names;
	struct changes changes;
};

/* `size_max` is the limit for all names, in bytes. */
void dirty_init(struct dirty *dirty, size_t size_max);
void dirty_fini(struct dirty *dirty);

/* Adds the name of a row that was added, changed or removed: a key, the id of a member,
 * or the digest of a tombstone. */
void dirty_note(struct dirty *dirty, enum kept table, struct bytes name);

/* Removes the oldest name from the queue and returns it; it is valid until the next
 * call. Returns false if the queue is empty. */
bool dirty_next(struct dirty *dirty, enum kept *ret_table, struct bytes *ret_name);

/* Drops all names after some were lost, because the whole state will be written. */
void dirty_begin(struct dirty *dirty);
