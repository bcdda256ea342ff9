/* SPDX-License-Identifier: MIT */
#include "gossip/state/sketch_decoder.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "base/mem.h"

void
sketch_decoder_init(
	struct sketch_decoder *decoder, const struct sketch *sketch, size_t size)
{
	*decoder = (struct sketch_decoder){
		.sketch = sketch,
		.symbols = mem_new_array(size, sizeof(*decoder->symbols)),
		.size = size,
		.items = mem_new_array(size, sizeof(*decoder->items)),
		.pure = mem_new_array(size, sizeof(*decoder->pure)),
		.listed = mem_new_array(size, sizeof(*decoder->listed)),
	};
}

void
sketch_decoder_fini(struct sketch_decoder *decoder)
{
	free(decoder->symbols);
	free(decoder->items);
	free(decoder->pure);
	free(decoder->listed);
}

size_t
sketch_decoder_size(const struct sketch_decoder *decoder)
{
	return decoder->size *
	       (sizeof(*decoder->symbols) + sizeof(*decoder->items) +
		       sizeof(*decoder->pure) + sizeof(*decoder->listed));
}

static bool
is_empty(const struct symbol *symbol)
{
	return symbol->sum == 0 && symbol->check == 0;
}

static bool
is_pure(const struct sketch_decoder *decoder, const struct symbol *symbol)
{
	return !is_empty(symbol) &&
	       symbol->check == sketch_walk(decoder->sketch, symbol->sum).one.check;
}

static void
list_if_pure(struct sketch_decoder *decoder, size_t index)
{
	if (decoder->listed[index] || !is_pure(decoder, &decoder->symbols[index]))
		return;
	assert(decoder->pure_count < decoder->count);
	decoder->listed[index] = true;
	decoder->pure[decoder->pure_count++] = (uint32_t)index;
}

void
sketch_decoder_add(struct sketch_decoder *decoder, const struct symbol *ours,
	const struct symbol *theirs, size_t count)
{
	size_t first = decoder->count;

	assert(first <= decoder->size);
	if (count > decoder->size - first)
		count = decoder->size - first;
	for (size_t i = 0; i < count; i++) {
		decoder->symbols[first + i] = theirs[i];
		symbol_add(&decoder->symbols[first + i], &ours[i]);
		decoder->equal_count += is_empty(&decoder->symbols[first + i]);
	}
	for (size_t i = 0; i < decoder->item_count; i++)
		sketch_change(decoder->sketch, decoder->symbols + first, first, count,
			decoder->items[i]);
	decoder->count += count;
	for (size_t i = first; i < decoder->count; i++)
		list_if_pure(decoder, i);
}

static void
peel(struct sketch_decoder *decoder, uint64_t item)
{
	struct sketch_walk walk = sketch_walk(decoder->sketch, item);

	assert(decoder->item_count < decoder->size);
	decoder->items[decoder->item_count++] = item;
	for (; walk.at < (double)decoder->count; sketch_walk_on(&walk)) {
		size_t index = (size_t)walk.at;

		symbol_add(&decoder->symbols[index], &walk.one);
		list_if_pure(decoder, index);
	}
}

/* No honest difference has more items than symbols. */
bool
sketch_decoder_solve(struct sketch_decoder *decoder)
{
	while (decoder->pure_count != 0 && decoder->item_count < decoder->count) {
		size_t index = decoder->pure[--decoder->pure_count];

		assert(index < decoder->count && decoder->listed[index]);
		decoder->listed[index] = false;
		if (is_pure(decoder, &decoder->symbols[index]))
			peel(decoder, decoder->symbols[index].sum);
	}
	for (size_t i = 0; i < decoder->count; i++)
		if (!is_empty(&decoder->symbols[i]))
			return false;
	return true;
}

/* --- how many symbols are needed --- */

/* Measured: 1.38 for each difference and a few more are enough half of the time. */
#define ENOUGH_EACH 1.46
#define ENOUGH_MIN 12

/* The sum over all symbols is taken in so many steps. */
#define SUM_STEPS 64

/* Two of three estimates are off by less than this factor. */
#define ERROR_MARGIN 1.05

size_t
sketch_decoder_enough(double difference)
{
	return ENOUGH_MIN + (size_t)(ENOUGH_EACH * difference);
}

/* How many of the first `count` symbols are equal on average when so many items differ:
 * those that none of these items is in. */
static double
expected_equal(size_t count, double difference)
{
	double step = (double)count / SUM_STEPS;
	double equal = 0;

	for (int i = 0; i < SUM_STEPS; i++)
		equal += exp(-difference * 2 / (2 + (i + 0.5) * step));
	return equal * step;
}

size_t
sketch_decoder_estimate(const struct sketch_decoder *decoder)
{
	/* Without equal symbols all that is known is that many items differ. */
	double equal = decoder->equal_count == 0 ? 1 : (double)decoder->equal_count;
	double low = 0;
	double high = 8 * (double)decoder->count;

	while (high - low > 1) {
		double middle = (low + high) / 2;

		if (expected_equal(decoder->count, middle) > equal)
			low = middle;
		else
			high = middle;
	}
	return sketch_decoder_enough(ERROR_MARGIN * high);
}
