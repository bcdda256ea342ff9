/* SPDX-License-Identifier: MIT */
#pragma once

#include <math.h>

#include "base/bytes.h"
#include "base/prng.h"
#include "wire/limits.h"
#include "wire/message.h"

/*
 * A set of 64-bit items as a few coded symbols. From the symbols of two sets follows
 * what the sets differ in: a rateless invertible Bloom lookup table (Yang, Gilad,
 * Alizadeh, "Practical Rateless Set Reconciliation", SIGCOMM 2024, §4). See
 * gossip/state/sketch_decoder.h.
 *
 * An item is in symbol i with probability 1 / (1 + i / 2), as drawn from its own hash.
 * A symbol holds the exclusive or of its items, and that of a check of each. Unlike in
 * the paper it does not count them: which of the two sets has an item is found by
 * looking it up. The first symbols are kept up to date: each change of the set touches
 * about sixteen of them.
 *
 * A large set is divided into ranges by the highest bits of the items, each with
 * symbols of its own. The symbols of the whole set are the sums of theirs.
 */
#define SKETCH_RANGE_BITS 4
#define SKETCH_RANGE_COUNT WIRE_RANGE_COUNT

/* Stands for the whole set. The ranges count from 1. */
#define SKETCH_RANGE_ALL 0

/* How many symbols of each range are kept, for small sets and for others. */
#define SKETCH_LENGTH_SMALL 128
#define SKETCH_LENGTH WIRE_SKETCH_LENGTH_MAX

struct sketch {
	uint64_t seed;          /* keys the checks and places; the same on all nodes */
	struct symbol *symbols; /* range by range */
	size_t length;          /* of each range */
	size_t range_count;     /* 1 when there are no ranges, or SKETCH_RANGE_COUNT */
	size_t item_count;
};

void sketch_init(struct sketch *sketch, uint64_t seed);
void sketch_fini(struct sketch *sketch);

/* The set gains an item that it lacks, or loses one that it has. */
void sketch_add(struct sketch *sketch, uint64_t item);
void sketch_remove(struct sketch *sketch, uint64_t item);

/* The symbols of the range that an item belongs to. */
struct symbol *sketch_symbols_of(const struct sketch *sketch, uint64_t item);

/* Whether the set has outgrown the sketch, so that it should be given more symbols. */
bool sketch_is_crowded(const struct sketch *sketch);

/* Empties the sketch and gives it so many symbols in each range. The caller has to add
 * the items again. */
void sketch_reset(struct sketch *sketch, size_t length, size_t range_count);

/* Resets the sketch if it has fewer symbols or ranges, and returns whether it did. */
bool sketch_enlarge(struct sketch *sketch, size_t length, size_t range_count);

/* Reads `count` symbols, from the one with the index `first` on, of a range or of
 * SKETCH_RANGE_ALL. `first` + `count` is at most the length. */
void sketch_read(const struct sketch *sketch, size_t range, size_t first, size_t count,
	struct symbol *ret_symbols);

/* Adds the same symbols to those of a disjoint set, which gives those of the union. */
void sketch_merge(const struct sketch *sketch, size_t range, size_t first, size_t count,
	struct symbol *sums);

/* --- the symbols an item is in --- */

/* A walk through the symbols that an item is in, in order. All items are in the first
 * symbol. */
struct sketch_walk {
	struct symbol one; /* a symbol that holds that item alone */
	uint64_t state;
	double at; /* index, a whole number */
};

struct sketch_walk sketch_walk(const struct sketch *sketch, uint64_t item);

/* Goes on to the next symbol. The gap is (1.5 + i) · ((1 − u)^(−1/2) − 1), rounded up,
 * for a u uniform in [0, 1). It takes only basic operations and sqrt(), which are
 * exact, so that all machines draw the same. Each result is assigned, which rounds it
 * to a double where the FPU computes with more bits (x87). */
static inline void
sketch_walk_on(struct sketch_walk *walk)
{
	double left = 1 - (double)(prng_step(&walk->state) >> 11) * 0x1p-53;
	double root = sqrt(left);
	double inverse = 1 / root;
	double gap = (1.5 + walk->at) * (inverse - 1);
	/* ceil() takes twice as long on baseline x86-64. The gap is below 2^27 (i + 2).
	 */
	int64_t whole = (int64_t)gap;

	if (__builtin_expect((double)whole < gap, true))
		walk->at += 1;
	walk->at += (double)whole;
}

/* Adds what is in `other`, or takes it out: with exclusive or both are the same. */
static inline void
symbol_add(struct symbol *symbol, const struct symbol *other)
{
	symbol->sum ^= other->sum;
	symbol->check ^= other->check;
}

/* Adds an item to those of `count` symbols that it is in, or takes it out of them.
 * `symbols` points to the one with the index `first`. */
void sketch_change(const struct sketch *sketch, struct symbol *symbols, size_t first,
	size_t count, uint64_t item);

/* --- how much two sets differ --- */

/* Levels are two bits each of some of the symbols, four to a byte, from which another
 * node estimates how many items differ. A small set has fewer of them. */
#define SKETCH_LEVELS_SIZE WIRE_LEVELS_SIZE_MAX

/* Writes the levels. Returns how many bytes they take. */
size_t sketch_levels(const struct sketch *sketch, uint8_t bytes[SKETCH_LEVELS_SIZE]);

/* Estimates how many items are in only one of the two sets, from the levels of the
 * other: within a quarter in two of three cases. Differences larger than twice the
 * number of all symbols look the same. */
uint64_t sketch_estimate(const struct sketch *sketch, struct bytes bytes);
