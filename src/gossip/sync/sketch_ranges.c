/* SPDX-License-Identifier: MIT */
#include "gossip/sync/sketch_ranges.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/state/sketch.h"
#include "wire/limits.h"

/* If the symbols are not enough, at least this many more are asked for. */
#define MORE_COUNT_MIN 24

void
sketch_ranges_release(struct sketch_ranges *ranges, size_t number)
{
	struct range *range = &ranges->ranges[number];

	assert(number <= SKETCH_RANGE_COUNT);
	free(range->own);
	range->own = NULL;
	if (range->decoding)
		sketch_decoder_fini(&range->decoder);
	range->decoding = false;
}

size_t
sketch_ranges_size(const struct sketch_ranges *ranges)
{
	size_t size = 0;

	for (size_t i = 0; i <= SKETCH_RANGE_COUNT; i++) {
		const struct range *range = &ranges->ranges[i];

		if (range->own != NULL)
			size += SKETCH_LENGTH * sizeof(*range->own);
		if (range->decoding)
			size += sketch_decoder_size(&range->decoder);
	}
	return size;
}

void
sketch_ranges_fini(struct sketch_ranges *ranges)
{
	for (size_t i = 0; i <= SKETCH_RANGE_COUNT; i++)
		sketch_ranges_release(ranges, i);
}

/* --- rows to send or ask for --- */

/* Adds the next `count` symbols of a range, or as many as there are. */
static void
add(struct sketch_ranges *ranges, size_t number, size_t count)
{
	struct range *range = &ranges->ranges[number];

	assert(!ranges->failed && count != 0);
	assert(range->said <= range->end && range->end <= SKETCH_LENGTH);
	range->end +=
		count < SKETCH_LENGTH - range->end ? count : SKETCH_LENGTH - range->end;
}

void
sketch_ranges_begin(struct sketch_ranges *ranges, size_t symbol_count)
{
	if (symbol_count <= SKETCH_LENGTH) {
		add(ranges, SKETCH_RANGE_ALL, symbol_count);
		return;
	}
	ranges->by_range = true;
	for (size_t number = 1; number <= SKETCH_RANGE_COUNT; number++)
		add(ranges, number, symbol_count / SKETCH_RANGE_COUNT);
}

enum err
sketch_ranges_ask(struct sketch_ranges *ranges, const struct symbol_row *row)
{
	assert(row->range <= SKETCH_RANGE_COUNT);
	if (row->count == 0 || row->first != ranges->ranges[row->range].end)
		return ERR_MALFORMED;
	add(ranges, row->range, row->count);
	return ERR_OK;
}

bool
sketch_ranges_next(
	struct sketch_ranges *ranges, size_t count, struct symbol_row *ret_row)
{
	assert(count != 0);
	if (ranges->asks_for_items) {
		ranges->asks_for_items = false;
		*ret_row = (struct symbol_row){.range = WIRE_RANGE_ITEMS};
		return true;
	}
	for (size_t number = 0; number <= SKETCH_RANGE_COUNT && !ranges->failed;
		number++) {
		struct range *range = &ranges->ranges[number];
		size_t left = range->end - range->said;

		if (left == 0)
			continue;
		*ret_row = (struct symbol_row){
			.range = (uint8_t)number,
			.first = (uint16_t)range->said,
			.count = (uint16_t)(left < count ? left : count),
		};
		range->said += ret_row->count;
		return true;
	}
	return false;
}

/* --- the symbols --- */

const struct symbol *
sketch_ranges_own(struct sketch_ranges *ranges, size_t number)
{
	struct range *range = &ranges->ranges[number];

	assert(number <= SKETCH_RANGE_COUNT);
	if (range->own != NULL)
		return range->own;
	range->own = mem_new_array(SKETCH_LENGTH, sizeof(*range->own));
	store_read_sketch(ranges->store, number, ranges->is_whole, range->own);
	return range->own;
}

void
sketch_ranges_ask_for_items(struct sketch_ranges *ranges)
{
	assert(!ranges->failed);
	ranges->failed = true;
	ranges->asks_for_items = true;
}

/* Asks for as many symbols as will probably be enough. If a sketch does not have as
 * many, begins again with one for each range. */
static enum err
ask_for_more(struct sketch_ranges *ranges, size_t number)
{
	struct range *range = &ranges->ranges[number];
	size_t count = range->decoder.count;
	size_t wanted = sketch_decoder_estimate(&range->decoder);

	/* The peer decides how many symbols it sends at first. */
	if (range->end == 0)
		range->said = range->end = count;
	if (count < range->end)
		return ERR_MALFORMED;
	if (wanted < count + MORE_COUNT_MIN)
		wanted = count + MORE_COUNT_MIN;
	if (number == SKETCH_RANGE_ALL && wanted > SKETCH_LENGTH) {
		sketch_ranges_release(ranges, number);
		sketch_ranges_begin(ranges, wanted);
	} else if (count < SKETCH_LENGTH) {
		add(ranges, number, wanted - count);
	} else {
		sketch_ranges_ask_for_items(ranges);
	}
	return ERR_OK;
}

static bool
follows(const struct range *range, const struct symbol_row *row)
{
	return row->count != 0 && row->first == range->decoder.count &&
	       (range->end == 0 || row->first + row->count <= range->end);
}

enum err
sketch_ranges_take(struct sketch_ranges *ranges, const struct message *sketch,
	const uint64_t **ret_items, size_t *ret_count)
{
	const struct symbol_row *row = &sketch->sketch.row;
	struct range *range = &ranges->ranges[row->range];
	bool of_range = row->range != SKETCH_RANGE_ALL;

	assert(row->range <= SKETCH_RANGE_COUNT);
	*ret_count = 0;
	if (!ranges->begun)
		ranges->by_range = of_range;
	ranges->begun = true;
	if (ranges->by_range != of_range)
		return ERR_MALFORMED;
	/* Some symbols arrive after the range has been solved, or given up. */
	if (range->solved || ranges->failed)
		return ERR_OK;
	if (!range->decoding)
		sketch_decoder_init(
			&range->decoder, &ranges->store->sketch, SKETCH_LENGTH);
	range->decoding = true;
	if (!follows(range, row))
		return ERR_MALFORMED;
	sketch_decoder_add(&range->decoder,
		sketch_ranges_own(ranges, row->range) + row->first,
		sketch->sketch.symbols, row->count);
	assert(range->decoder.count <= SKETCH_LENGTH);
	if (!sketch_decoder_solve(&range->decoder))
		return sketch->sketch.last ? ask_for_more(ranges, row->range) : ERR_OK;
	range->solved = true;
	*ret_items = range->decoder.items;
	*ret_count = range->decoder.item_count;
	return ERR_OK;
}

bool
sketch_ranges_are_solved(const struct sketch_ranges *ranges)
{
	if (!ranges->by_range)
		return ranges->ranges[SKETCH_RANGE_ALL].solved;
	for (size_t i = 1; i <= SKETCH_RANGE_COUNT; i++)
		if (!ranges->ranges[i].solved)
			return false;
	return true;
}
