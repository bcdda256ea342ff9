/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/state/digest.h"
#include "gossip/state/dirty.h"
#include "gossip/state/sketch.h"

/*
 * Keys that were deleted, or whose record has ended: for each key the stamp of its last
 * record, so that older records that still come from somewhere do not count. An entry
 * has 28 bytes. It names its key by a digest (digest.h), so nobody can make a key that
 * is taken for another one.
 *
 * The tombstone of a permanent key is permanent too. Others expire, long after
 * the record would have ended.
 *
 * A node may forget a tombstone at any time: an older record may then come back, and
 * nothing worse happens. So the tombstones have a limit, at which the oldest one of a
 * sample is evicted. A new one is always admitted. Only a permanent one evicts a
 * permanent one: the others use the room that is left, or else a reserve beyond it.
 *
 * The entries are divided into parts by the first byte of the digest. Each part is a
 * hash table (linear probing), small enough to be rebuilt within a turn.
 *
 * A sketch lets two nodes find the tombstones in which they differ. The item of an
 * entry is the first 24 bits of its digest, then 40 bits of a hash of digest and stamp.
 * So if the stamp rises during a comparison, the entry stays in its range, and its
 * former item still finds it.
 */
#define TOMBSTONE_PART_COUNT 256

/* The end of a permanent tombstone, in place of a time in ms. */
#define TOMBSTONE_PERMANENT UINT64_MAX

struct tomb {
	struct digest key;
	uint64_t stamp;   /* 0 for a free place */
	uint32_t until_s; /* monotonic, in seconds; see tomb_end_ms() */
} __attribute__((packed, aligned(4)));

struct tomb_part {
	struct tomb *places;
	size_t size;
	size_t count;
	size_t permanent_count;
	struct digest newest; /* the key that was put last; it may be gone */
};

struct tombstones {
	struct tomb_part parts[TOMBSTONE_PART_COUNT];
	size_t count;
	uint64_t checksum; /* the sum of hashes of their keys and stamps */
	struct sketch sketch;
	size_t sketched_count; /* how many of the first parts it covers */
	size_t part_count_max; /* entries of a part, without the reserve */
	size_t sweep_next;     /* the part that tombstones_sweep() looks at next */
	uint64_t now_ms;       /* of its last call */
	uint64_t swept_all_s;  /* of the last tombstones_sweep_all() */
	uint64_t left_out;   /* entries forgotten before their time, for want of room */
	struct dirty *dirty; /* notes the keys of entries that change; NULL for none */
	bool is_restoring;   /* the limit waits, as later rows may remove entries */
	bool is_visited; /* entries that move are noted too, as a visit may miss them */
};

/* Returns when the entry expires, in monotonic ms, or TOMBSTONE_PERMANENT. */
uint64_t tomb_end_ms(const struct tomb *tomb);

/* Convert between such an end and the lifetime that is left at `now_ms`, as messages
 * have it. That of a permanent tombstone is WIRE_LIFE_MAX_MS, which 0.7 shortens to its
 * own maximum. */
uint64_t tombstone_left_ms(uint64_t until_ms, uint64_t now_ms);
uint64_t tombstone_end_ms(uint64_t left_ms, uint64_t now_ms);

/* They may take about `size_max` bytes, and an eighth more for the reserve. `seed` is
 * that of the sketch. */
void tombstones_init(struct tombstones *tombstones, size_t size_max, uint64_t seed);
void tombstones_fini(struct tombstones *tombstones);

/* False when there is none. */
bool tombstones_find(const struct tombstones *tombstones, const struct digest *key,
	struct tomb *ret_tomb);

/* Remembers a stamp, which is not 0, until that time in monotonic ms. When there is a
 * tombstone already, the later stamp and the later time count. */
void tombstones_put(struct tombstones *tombstones, const struct digest *key,
	uint64_t stamp, uint64_t until_ms);

void tombstones_remove(struct tombstones *tombstones, const struct digest *key);

/* Clears `is_restoring`, and evicts what exceeds the limit. */
void tombstones_end_restoring(struct tombstones *tombstones);

/* Forgets the entries of one part whose time has passed; the next call takes the next
 * part. */
void tombstones_sweep(struct tombstones *tombstones, uint64_t now_ms);

/* Sweeps all parts, unless that would take too long. Expired entries linger differently
 * on each node, and would look like differences. */
void tombstones_sweep_all(struct tombstones *tombstones, uint64_t now_ms);

/* Builds a piece of a large sketch ahead of need. All at once would delay a start. */
void tombstones_advance_sketch(struct tombstones *tombstones);

/* Completes the sketch, with its full length and at least so many ranges. */
void tombstones_prepare_sketch(struct tombstones *tombstones, size_t range_count);

/* Finds the entries whose key an item may stand for, and returns their number. */
size_t tombstones_find_item(const struct tombstones *tombstones, uint64_t item,
	struct tomb *ret_tombs, size_t count_max);

/* Visits the tombstones in no useful order: start with a cursor of zeros, ends with
 * false. An entry may be missed or come twice when they change meanwhile. */
struct tomb_cursor {
	size_t part;
	size_t place;
};

bool tombstones_next(const struct tombstones *tombstones, struct tomb_cursor *cursor,
	struct tomb *ret_tomb);

void tombstones_check(const struct tombstones *tombstones);
