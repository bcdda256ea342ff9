/* SPDX-License-Identifier: MIT */
#include "gossip/state/sketch.h"

#include <assert.h>
#include <math.h>
#include <stdcountof.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"

/* A set with more items than SMALL_COUNT_MAX gets SKETCH_LENGTH symbols, one with more
 * than WHOLE_COUNT_MAX also ranges. */
#define SMALL_COUNT_MAX (SKETCH_LENGTH_SMALL / 2)
#define WHOLE_COUNT_MAX (4 * SKETCH_LENGTH)

static_assert(SKETCH_RANGE_COUNT == 1 << SKETCH_RANGE_BITS, "a range for each prefix");

void
sketch_init(struct sketch *sketch, uint64_t seed)
{
	*sketch = (struct sketch){.seed = seed};
	sketch_reset(sketch, SKETCH_LENGTH_SMALL, 1);
}

void
sketch_fini(struct sketch *sketch)
{
	free(sketch->symbols);
	sketch->symbols = NULL;
}

void
sketch_reset(struct sketch *sketch, size_t length, size_t range_count)
{
	assert(length != 0 && length <= SKETCH_LENGTH);
	assert(range_count == 1 || range_count == SKETCH_RANGE_COUNT);
	free(sketch->symbols);
	sketch->symbols = mem_new_array(length * range_count, sizeof(*sketch->symbols));
	sketch->length = length;
	sketch->range_count = range_count;
	sketch->item_count = 0;
}

bool
sketch_is_crowded(const struct sketch *sketch)
{
	if (sketch->length < SKETCH_LENGTH)
		return sketch->item_count > SMALL_COUNT_MAX;
	return sketch->range_count == 1 && sketch->item_count > WHOLE_COUNT_MAX;
}

bool
sketch_enlarge(struct sketch *sketch, size_t length, size_t range_count)
{
	if (sketch->length >= length && sketch->range_count >= range_count)
		return false;
	sketch_reset(sketch, SKETCH_LENGTH, range_count);
	return true;
}

/* --- the symbols an item is in --- */

struct sketch_walk
sketch_walk(const struct sketch *sketch, uint64_t item)
{
	uint64_t hash = hash_pair(item, 0, sketch->seed);

	return (struct sketch_walk){
		.one = {item, (uint32_t)hash},
		.state = hash,
	};
}

void
sketch_change(const struct sketch *sketch, struct symbol *symbols, size_t first,
	size_t count, uint64_t item)
{
	struct sketch_walk walk = sketch_walk(sketch, item);

	while (walk.at < (double)first)
		sketch_walk_on(&walk);
	for (; walk.at < (double)(first + count); sketch_walk_on(&walk))
		symbol_add(&symbols[(ptrdiff_t)walk.at - (ptrdiff_t)first], &walk.one);
}

struct symbol *
sketch_symbols_of(const struct sketch *sketch, uint64_t item)
{
	size_t range = (size_t)(item >> (64 - SKETCH_RANGE_BITS));

	return sketch->symbols +
	       (sketch->range_count == 1 ? 0 : range * sketch->length);
}

void
sketch_add(struct sketch *sketch, uint64_t item)
{
	sketch->item_count++;
	sketch_change(sketch, sketch_symbols_of(sketch, item), 0, sketch->length, item);
}

void
sketch_remove(struct sketch *sketch, uint64_t item)
{
	assert(sketch->item_count != 0);
	sketch->item_count--;
	sketch_change(sketch, sketch_symbols_of(sketch, item), 0, sketch->length, item);
}

void
sketch_read(const struct sketch *sketch, size_t range, size_t first, size_t count,
	struct symbol *ret_symbols)
{
	memset(ret_symbols, 0, count * sizeof(*ret_symbols));
	sketch_merge(sketch, range, first, count, ret_symbols);
}

void
sketch_merge(const struct sketch *sketch, size_t range, size_t first, size_t count,
	struct symbol *sums)
{
	size_t begin = range == SKETCH_RANGE_ALL ? 0 : range - 1;
	size_t end = range == SKETCH_RANGE_ALL ? sketch->range_count : range;

	assert(end <= sketch->range_count);
	assert(first + count <= sketch->length);
	for (size_t i = begin; i < end; i++) {
		const struct symbol *symbols = sketch->symbols + i * sketch->length;

		for (size_t j = 0; j < count; j++)
			symbol_add(&sums[j], &symbols[first + j]);
	}
}

/* --- how much two sets differ --- */

/* A level is two bits of the check of a symbol. Where two sets have different levels,
 * an item that they differ in is in that symbol. Where the levels are equal there is
 * none, or the bits are equal by chance. */
#define LEVEL_BITS 2
#define LEVEL_VALUE_COUNT (1 << LEVEL_BITS)
#define LEVELS_IN_BYTE (8 / LEVEL_BITS)
#define LEVEL_COUNT_MAX (SKETCH_LEVELS_SIZE * LEVELS_IN_BYTE)

/* The symbol that a level is taken from. It is one of the whole set, or, for indexes
 * beyond those that are kept, one of a single range, which has fewer items. */
struct level {
	size_t range;
	size_t index;
	double weight; /* the chance that an item is in that symbol */
};

/* How many levels there are for each doubling of the index, from LEVEL_INDEX_MIN on.
 * High indexes tell large differences apart. Errors there cost more, so they have more
 * levels. */
static const uint8_t levels_each[] = {8, 8, 8, 8, 10, 14, 18, 20, 20, 20, 18, 16, 12};

#define LEVEL_INDEX_MIN 8
#define DOUBLING_COUNT countof(levels_each)

/* Lists the levels that the sketch has symbols for, in order of index. Returns how many
 * they are: always whole bytes of them. */
static size_t
find_levels(const struct sketch *sketch, struct level levels[LEVEL_COUNT_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < DOUBLING_COUNT; i++) {
		size_t low = (size_t)LEVEL_INDEX_MIN << i;

		for (size_t j = 0; j < levels_each[i]; j++) {
			size_t index = low + low * j / levels_each[i];
			bool whole = index < SKETCH_LENGTH;
			size_t parts = whole ? 1 : SKETCH_RANGE_COUNT;

			if (whole ? index >= sketch->length : sketch->range_count == 1)
				return count / LEVELS_IN_BYTE * LEVELS_IN_BYTE;
			index /= parts;
			assert(count < LEVEL_COUNT_MAX);
			levels[count++] = (struct level){
				.range = whole ? SKETCH_RANGE_ALL : 1 + j % parts,
				.index = index,
				.weight = 2 / (double)(2 + index) / (double)parts,
			};
		}
	}
	return count;
}

static unsigned
level_value(const struct sketch *sketch, const struct level *level)
{
	struct symbol symbol;

	sketch_read(sketch, level->range, level->index, 1, &symbol);
	return symbol.check % LEVEL_VALUE_COUNT;
}

size_t
sketch_levels(const struct sketch *sketch, uint8_t bytes[SKETCH_LEVELS_SIZE])
{
	struct level levels[LEVEL_COUNT_MAX];
	size_t count = find_levels(sketch, levels);

	memset(bytes, 0, SKETCH_LEVELS_SIZE);
	for (size_t i = 0; i < count; i++)
		bytes[i / LEVELS_IN_BYTE] |=
			(uint8_t)(level_value(sketch, &levels[i])
				  << i % LEVELS_IN_BYTE * LEVEL_BITS);
	return count / LEVELS_IN_BYTE;
}

/* How likely it is that exactly these levels differ when so many items do. A level
 * differs when at least one of the items is in its symbol and its bits are not equal by
 * chance. */
static double
likelihood(const struct level *levels, const bool *different, size_t count,
	double difference)
{
	double chance = 1 - 1.0 / LEVEL_VALUE_COUNT;
	double product = 1;

	for (size_t i = 0; i < count; i++) {
		double differs = chance * (1 - exp(-difference * levels[i].weight));

		product *= different[i] ? differs : 1 - differs;
	}
	return product;
}

/* Tries all numbers, in growing steps, and takes the most likely, since there may be
 * several maxima. Above `high` all levels would differ. */
uint64_t
sketch_estimate(const struct sketch *sketch, struct bytes bytes)
{
	struct level levels[LEVEL_COUNT_MAX];
	bool different[LEVEL_COUNT_MAX];
	size_t own = find_levels(sketch, levels);
	size_t theirs = bytes.len * LEVELS_IN_BYTE;
	size_t count = theirs < own ? theirs : own;
	double best = 0;
	uint64_t estimate = 0;
	uint64_t high = 0;

	for (size_t i = 0; i < count; i++) {
		unsigned byte = bytes.data[i / LEVELS_IN_BYTE];
		unsigned value = byte >> i % LEVELS_IN_BYTE * LEVEL_BITS;

		different[i] =
			(value ^ level_value(sketch, &levels[i])) % LEVEL_VALUE_COUNT !=
			0;
		if (different[i])
			high = (uint64_t)(4 / levels[count - 1].weight);
	}
	for (uint64_t n = 0; n <= high; n += 1 + n / 8) {
		double likely = likelihood(levels, different, count, (double)n);

		if (likely > best) {
			best = likely;
			estimate = n;
		}
	}
	return estimate;
}
