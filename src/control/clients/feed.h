/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/tree.h"
#include "gossip/request.h"

/*
 * What has changed lately, in the order of the changes, for all connections that watch.
 * Each key and each member is listed once, at its last change. So a client that reads
 * slowly is told the latest state of each key, and the list is never longer than the
 * number of keys.
 *
 * The changes are numbered. A reader remembers the number up to which it has read.
 */
struct feed {
	struct tree by_name;
	struct tree by_number;
	uint64_t last; /* the number of the latest change, 0 for none yet */
};

void feed_init(struct feed *feed);
void feed_fini(struct feed *feed);

void feed_add(struct feed *feed, const struct change *change);

/* Returns the first change after `*number`, and sets that to its own; NULL if there is
 * none. The change is valid until the next call that adds or forgets one. */
const struct change *feed_next(const struct feed *feed, uint64_t *number);

/* Forgets the changes up to this number, which everybody has read. */
void feed_forget(struct feed *feed, uint64_t number);
