/* SPDX-License-Identifier: MIT */
#include "sim/runs/baselines.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/table.h"
#include "gossip/node_parts.h"
#include "gossip/state/store.h"

/* Sizes of the fields in the messages that are modelled, in bytes. */
#define HASH_SIZE 8
#define FINGERPRINT_SIZE 8
#define BITMAP_SIZE 2 /* which parts of a range follow */
#define COUNT_SIZE 1  /* how many hashes follow */

/* A range is split into this many parts, unless it has only a few hashes. */
#define PART_COUNT 16
#define FEW_COUNT 16

/* --- sets --- */

/* How many of `a` are not in `b`. */
static size_t
count_missing(struct hash_set a, struct hash_set b)
{
	size_t missing = 0;
	size_t j = 0;

	for (size_t i = 0; i < a.count; i++) {
		while (j < b.count && b.hashes[j] < a.hashes[i])
			j++;
		missing += j == b.count || b.hashes[j] != a.hashes[i];
	}
	return missing;
}

static bool
is_equal(struct hash_set a, struct hash_set b)
{
	return a.count == b.count &&
	       (a.count == 0 ||
		       memcmp(a.hashes, b.hashes, a.count * sizeof(*a.hashes)) == 0);
}

/* Removes the hashes below `end` from the set and returns them. */
static struct hash_set
take_below(struct hash_set *set, uint64_t end)
{
	size_t low = 0;
	size_t high = set->count;
	struct hash_set below = *set;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (set->hashes[middle] < end)
			low = middle + 1;
		else
			high = middle;
	}
	below.count = low;
	*set = (struct hash_set){set->hashes + low, set->count - low};
	return below;
}

/* --- all hashes --- */

uint64_t
baselines_full(struct hash_set sender, struct hash_set receiver)
{
	return (uint64_t)HASH_SIZE * (sender.count + count_missing(sender, receiver));
}

/* --- fingerprints of ranges --- */

struct walk {
	uint64_t bytes;
	size_t depth; /* of the last message, from 1 */
};

static void
note_depth(struct walk *walk, size_t depth)
{
	if (walk->depth < depth)
		walk->depth = depth;
}

/* The sender lists its hashes in a range. The receiver requests the records that it
 * lacks, and sends those that the sender lacks. */
static void
send_hashes(struct walk *walk, struct hash_set sender, struct hash_set receiver,
	size_t depth)
{
	size_t asked = count_missing(sender, receiver);

	walk->bytes += COUNT_SIZE + (uint64_t)HASH_SIZE * sender.count;
	if (asked != 0)
		walk->bytes += COUNT_SIZE + (uint64_t)HASH_SIZE * asked;
	/* Requested records take one more message. */
	note_depth(walk, depth + (asked != 0 ? 2 : 1));
}

/* The sets differ among the 2^`bits` hashes from `begin` on. */
static void
// NOLINTNEXTLINE(misc-no-recursion): at most 16 levels, one for each 4 bits
send_range(struct walk *walk, struct hash_set sender, struct hash_set receiver,
	uint64_t begin, unsigned bits, size_t depth)
{
	uint64_t width = UINT64_C(1) << (bits - 4);

	if (sender.count <= FEW_COUNT || bits <= 4) {
		send_hashes(walk, sender, receiver, depth);
		return;
	}
	walk->bytes += BITMAP_SIZE + PART_COUNT * FINGERPRINT_SIZE;
	note_depth(walk, depth);
	for (unsigned i = 0; i < PART_COUNT; i++) {
		uint64_t end = begin + width;
		bool last = i + 1 == PART_COUNT;
		struct hash_set a = last ? sender : take_below(&sender, end);
		struct hash_set b = last ? receiver : take_below(&receiver, end);

		if (!is_equal(a, b))
			send_range(walk, b, a, begin, bits - 4, depth + 1);
		begin = end;
	}
}

uint64_t
baselines_ranges(
	struct hash_set sender, struct hash_set receiver, double *ret_round_trips)
{
	struct walk walk = {0};

	if (!is_equal(sender, receiver))
		send_range(&walk, sender, receiver, 0, 64, 1);
	*ret_round_trips = (double)walk.depth / 2;
	return walk.bytes;
}

/* --- the columns --- */

static int
compare(const void *a, const void *b)
{
	const uint64_t *first = a;
	const uint64_t *second = b;

	return *first < *second ? -1 : *first > *second;
}

/* The caller frees `*ret_hashes`. */
static struct hash_set
held_by(const struct store *store, uint64_t **ret_hashes)
{
	uint64_t *hashes =
		mem_new_array(table_count(&store->by_hash) + 1, sizeof(*hashes));
	const struct record *record;
	size_t cursor = 0;
	size_t count = 0;

	while ((record = table_next(&store->by_hash, &cursor)) != NULL)
		if (!record->deleted)
			hashes[count++] = record->hash;
	qsort(hashes, count, sizeof(*hashes), compare);
	*ret_hashes = hashes;
	return (struct hash_set){hashes, count};
}

struct baselines
baselines_measure(const struct trial *trial)
{
	const struct store *first = &trial->world->hosts[0]->node->store;
	const struct store *second = &trial->world->hosts[1]->node->store;
	uint64_t *our_hashes;
	uint64_t *their_hashes;
	struct hash_set ours = held_by(first, &our_hashes);
	struct hash_set theirs = held_by(second, &their_hashes);
	struct baselines baselines = {.full_bytes = baselines_full(ours, theirs)};

	baselines.ranges_bytes =
		baselines_ranges(ours, theirs, &baselines.ranges_round_trips);
	free(our_hashes);
	free(their_hashes);
	return baselines;
}

void
baselines_report(struct trial *trial, const struct baselines *baselines)
{
	trial_add(
		trial, "full_bytes", SUMMARY_MEDIAN, 0, (double)baselines->full_bytes);
	trial_add(trial, "ranges_bytes", SUMMARY_MEDIAN, 0,
		(double)baselines->ranges_bytes);
	trial_add(trial, "ranges_round_trips", SUMMARY_MEDIAN, 1,
		baselines->ranges_round_trips);
}
