/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "format/revision.h"

/*
 * The gaps of a history. Overlapping gaps with the same keys and reason are merged.
 * When the list is full, the oldest gap is widened to all keys, which covers others.
 */
struct gaps {
	struct gap *items; /* own their names */
	size_t count;
	size_t size;
	size_t name_size; /* of all names */
};

void gaps_fini(struct gaps *gaps);

/* Copies the gap. */
void gaps_add(struct gaps *gaps, const struct gap *gap);

/* Adds a gap for all keys that begin with the prefix. */
void gaps_add_prefix(struct gaps *gaps, struct bytes prefix, enum gap_reason reason,
	uint64_t until_ms);

/* Adds a gap for each bucket whose time is not 0. */
void gaps_add_buckets(struct gaps *gaps, const uint64_t until_ms[HISTORY_BUCKET_COUNT],
	enum gap_reason reason);

/* Ends the gaps that are GAP_OPEN. Returns whether one was for GAP_DISABLED. */
bool gaps_close(struct gaps *gaps, uint64_t now_ms);

/* Records that the pool has lost its revisions until that time. The top-level prefixes
 * in `spared` were not in the pool. */
void gaps_evict_pool(struct gaps *gaps, uint64_t until_ms, const struct bytes *spared,
	size_t spared_count);

/* A run that ends during an outage leaves a GAP_APART until the next start. Returns
 * when an outage began that a later run knows of since `from_ms`. The absence of
 * members that are all still dead, as `dead_sum` shows, has hidden nothing. */
uint64_t gaps_extend_outage(
	const struct gaps *gaps, uint64_t from_ms, uint64_t dead_sum);

/* Appends the gaps that concern a key, or any key with a prefix, to a queue. */
void gaps_select(const struct gaps *gaps, struct bytes key, bool is_prefix,
	struct buffer *queue);
