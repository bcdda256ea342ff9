/* SPDX-License-Identifier: MIT */
#include "gossip/state/sketch.h"

#include <stdcountof.h>

#include "base/hash.h"
#include "base/prng.h"
#include "run.h"

#define SEED 9
#define ITEM_COUNT 1000

static struct prng prng;
static struct sketch sketch;
static struct sketch other;

static void
set_up(void)
{
	prng_init(&prng, 1);
	sketch_init(&sketch, SEED);
	sketch_init(&other, SEED);
}

static void
tear_down(void)
{
	sketch_fini(&sketch);
	sketch_fini(&other);
}

/* The same items again. */
static void
add_items(struct sketch *to, uint64_t seed, size_t count)
{
	prng_init(&prng, seed);
	for (size_t i = 0; i < count; i++)
		sketch_add(to, prng_next(&prng));
}

static void
remove_items(struct sketch *from, uint64_t seed, size_t count)
{
	prng_init(&prng, seed);
	for (size_t i = 0; i < count; i++)
		sketch_remove(from, prng_next(&prng));
}

static void
resize(size_t length, size_t range_count)
{
	sketch_reset(&sketch, length, range_count);
	sketch_reset(&other, length, range_count);
}

static void
assert_same_symbols(void)
{
	ck_assert_uint_eq(sketch.item_count, other.item_count);
	ck_assert_mem_eq(sketch.symbols, other.symbols,
		sketch.length * sketch.range_count * sizeof(*sketch.symbols));
}

/* --- symbols --- */

static bool
is_empty(const struct symbol *symbol)
{
	return symbol->sum == 0 && symbol->check == 0;
}

START_TEST(what_is_added_and_removed_leaves_nothing)
{
	add_items(&sketch, 1, 20);
	remove_items(&sketch, 1, 20);
	assert_same_symbols();
	sketch_add(&sketch, 5);
	sketch_remove(&sketch, 5);
	assert_same_symbols();
	for (size_t i = 0; i < sketch.length; i++)
		ck_assert(is_empty(&sketch.symbols[i]));
}
END_TEST

START_TEST(the_order_of_writes_makes_no_difference)
{
	for (uint64_t i = 1; i <= 100; i++) {
		sketch_add(&sketch, i);
		sketch_add(&other, 101 - i);
	}
	assert_same_symbols();
}
END_TEST

/* Rounding the gaps up makes them a little longer, the first one most. */
START_TEST(an_item_is_in_symbol_i_with_probability_1_of_1_and_half_i)
{
	static size_t counts[SKETCH_LENGTH];
	size_t item_count = 50000;
	double in_all = 0;

	for (size_t i = 0; i < item_count; i++) {
		struct sketch_walk walk = sketch_walk(&sketch, prng_next(&prng));

		for (; walk.at < SKETCH_LENGTH; sketch_walk_on(&walk))
			counts[(size_t)walk.at]++;
	}
	for (size_t i = 0; i < SKETCH_LENGTH; i++) {
		double density = (double)counts[i] / (double)item_count;
		double expected = 1 / (1 + (double)i / 2);

		if (i < 96) {
			ck_assert_double_ge(density, 0.90 * expected);
			ck_assert_double_le(density, 1.10 * expected);
		}
		in_all += density;
	}
	ck_assert_uint_eq(counts[0], item_count);
	ck_assert_double_eq_tol(in_all, 15.7, 0.2);
}
END_TEST

/* So that other machines, and other programs, draw the same. */
START_TEST(the_places_of_an_item_are_known)
{
	static const size_t places[] = {0, 1, 3, 5, 8, 63};
	size_t count = 0;

	sketch_add(&sketch, 1);
	for (size_t i = 0; i < 72; i++) {
		if (is_empty(&sketch.symbols[i]))
			continue;
		ck_assert_uint_lt(count, countof(places));
		ck_assert_uint_eq(i, places[count++]);
		ck_assert_uint_eq(sketch.symbols[i].sum, 1);
		ck_assert_uint_eq(
			sketch.symbols[i].check, (uint32_t)hash_pair(1, 0, SEED));
	}
	ck_assert_uint_eq(count, countof(places));
}
END_TEST

/* These gaps are so close to a whole number that the 80 bits of an x87 give another
 * one. */
START_TEST(a_gap_is_computed_with_the_precision_of_a_double)
{
	static volatile uint64_t states[] = {
		UINT64_C(0x16b3937aeb3f2965), UINT64_C(0x4f6555e374c15a1f)};
	struct sketch_walk near = {.state = states[0], .at = 1};
	struct sketch_walk far = {.state = states[1], .at = 148};

	sketch_walk_on(&near);
	sketch_walk_on(&far);
	ck_assert_uint_eq((size_t)near.at, 5);
	ck_assert_uint_eq((size_t)far.at, 199);
}
END_TEST

START_TEST(more_symbols_begin_with_the_same_ones)
{
	sketch_reset(&other, SKETCH_LENGTH, 1);
	add_items(&sketch, 1, ITEM_COUNT);
	add_items(&other, 1, ITEM_COUNT);
	ck_assert_mem_eq(sketch.symbols, other.symbols,
		SKETCH_LENGTH_SMALL * sizeof(struct symbol));
}
END_TEST

START_TEST(a_part_of_the_symbols_is_changed_like_all)
{
	struct symbol symbols[40] = {0};
	uint64_t item = 123456789;

	sketch_reset(&sketch, SKETCH_LENGTH, 1);
	sketch_add(&sketch, item);
	for (size_t first = 0; first + 40 <= SKETCH_LENGTH; first += 17) {
		sketch_change(&sketch, symbols, first, 40, item);
		ck_assert_mem_eq(
			symbols, sketch.symbols + first, 40 * sizeof(struct symbol));
		sketch_change(&sketch, symbols, first, 40, item);
		for (size_t i = 0; i < 40; i++)
			ck_assert(is_empty(&symbols[i]));
	}
	sketch_change(&sketch, symbols, 5, 0, item);
	ck_assert(is_empty(&symbols[0]));
}
END_TEST

/* --- ranges --- */

START_TEST(ranges_add_up_to_the_whole)
{
	struct symbol symbols[SKETCH_LENGTH];

	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	sketch_reset(&other, SKETCH_LENGTH, 1);
	add_items(&sketch, 1, ITEM_COUNT);
	add_items(&other, 1, ITEM_COUNT);
	sketch_read(&sketch, SKETCH_RANGE_ALL, 0, SKETCH_LENGTH, symbols);
	ck_assert_mem_eq(symbols, other.symbols, sizeof(symbols));
	sketch_read(&sketch, SKETCH_RANGE_ALL, 1000, 10, symbols);
	ck_assert_mem_eq(symbols, other.symbols + 1000, 10 * sizeof(struct symbol));
	ck_assert_uint_eq(sketch.item_count, ITEM_COUNT);
}
END_TEST

START_TEST(a_range_has_the_items_with_its_highest_bits)
{
	struct symbol symbol;

	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	for (uint64_t i = 0; i < SKETCH_RANGE_COUNT; i++) {
		sketch_add(&sketch, i << 60);
		sketch_add(&sketch, (i << 60) + (UINT64_MAX >> 4));
	}
	for (size_t range = 1; range <= SKETCH_RANGE_COUNT; range++) {
		sketch_read(&sketch, range, 0, 1, &symbol);
		ck_assert_uint_eq(symbol.sum, UINT64_MAX >> 4);
	}
	sketch_remove(&sketch, UINT64_MAX);
	sketch_read(&sketch, SKETCH_RANGE_COUNT, 0, 1, &symbol);
	ck_assert_uint_eq(symbol.sum, UINT64_C(15) << 60);
	sketch_read(&sketch, 1, 0, 1, &symbol);
	ck_assert_uint_eq(symbol.sum, UINT64_MAX >> 4);
}
END_TEST

START_TEST(a_small_set_is_crowded_sooner_than_a_large_one)
{
	ck_assert(!sketch_is_crowded(&sketch));
	add_items(&sketch, 1, SKETCH_LENGTH_SMALL / 2);
	ck_assert(!sketch_is_crowded(&sketch));
	sketch_add(&sketch, 5);
	ck_assert(sketch_is_crowded(&sketch));
	sketch_reset(&sketch, SKETCH_LENGTH, 1);
	ck_assert_uint_eq(sketch.item_count, 0);
	add_items(&sketch, 1, 4 * SKETCH_LENGTH);
	ck_assert(!sketch_is_crowded(&sketch));
	sketch_add(&sketch, 5);
	ck_assert(sketch_is_crowded(&sketch));
	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	add_items(&sketch, 1, 4 * SKETCH_LENGTH + 1);
	ck_assert(!sketch_is_crowded(&sketch));
}
END_TEST

/* --- how much differs --- */

static uint64_t
estimate(void)
{
	uint8_t levels[SKETCH_LEVELS_SIZE];
	size_t size = sketch_levels(&other, levels);

	return sketch_estimate(&sketch, bytes_of(levels, size));
}

START_TEST(the_more_symbols_the_more_levels)
{
	uint8_t levels[SKETCH_LEVELS_SIZE];

	ck_assert_uint_eq(sketch_levels(&sketch, levels), 8);
	resize(SKETCH_LENGTH, 1);
	ck_assert_uint_eq(sketch_levels(&sketch, levels), 28);
	resize(SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	ck_assert_uint_eq(sketch_levels(&sketch, levels), SKETCH_LEVELS_SIZE);
}
END_TEST

/* Some of the 180, in the order in which they are told. */
static const struct {
	size_t level;
	size_t range;
	size_t index;
} known_levels[] = {
	{0, SKETCH_RANGE_ALL, 8},
	{1, SKETCH_RANGE_ALL, 9},
	{7, SKETCH_RANGE_ALL, 15},
	{8, SKETCH_RANGE_ALL, 16},
	{9, SKETCH_RANGE_ALL, 18},
	{33, SKETCH_RANGE_ALL, 140},
	{111, SKETCH_RANGE_ALL, 3788},
	{113, SKETCH_RANGE_ALL, 3993},
	{114, 1, 256},
	{115, 2, 268},
	{130, 1, 460},
	{179, 12, 3925},
};

#define KNOWN_LEVEL_COUNT ((int)countof(known_levels))

/* Each is the lowest two bits of the check of a symbol. */
START_TEST(the_levels_are_of_known_symbols)
{
	size_t level = known_levels[_i].level;
	uint8_t levels[SKETCH_LEVELS_SIZE];
	struct symbol symbol;

	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	for (uint64_t seed = 1; seed <= 20; seed++) {
		add_items(&sketch, seed, ITEM_COUNT);
		sketch_levels(&sketch, levels);
		sketch_read(&sketch, known_levels[_i].range, known_levels[_i].index, 1,
			&symbol);
		ck_assert_uint_eq(
			levels[level / 4] >> level % 4 * 2 & 3, symbol.check & 3);
	}
}
END_TEST

START_TEST(equal_sets_are_thought_to_be_equal)
{
	ck_assert_uint_eq(estimate(), 0);
	resize(SKETCH_LENGTH, 1);
	add_items(&sketch, 1, ITEM_COUNT);
	add_items(&other, 1, ITEM_COUNT);
	ck_assert_uint_eq(estimate(), 0);
	ck_assert_uint_eq(sketch_estimate(&sketch, bytes_of(NULL, 0)), 0);
}
END_TEST

static bool
is_within(double factor, size_t difference)
{
	double estimated = (double)estimate();

	return estimated * factor >= (double)difference &&
	       estimated <= factor * (double)difference;
}

/* How many of so many pairs are estimated within that factor. A fifth of what differs
 * is only in the one set. */
static size_t
count_within(double factor, size_t difference, size_t pair_count, size_t range_count)
{
	size_t within = 0;

	for (uint64_t seed = 1; seed <= pair_count; seed++) {
		sketch_reset(&sketch, SKETCH_LENGTH, 1);
		sketch_reset(&other, SKETCH_LENGTH, range_count);
		add_items(&sketch, seed, 100 + difference / 5);
		add_items(&other, seed, 100);
		add_items(&other, UINT64_MAX - seed, difference - difference / 5);
		within += is_within(factor, difference);
	}
	return within;
}

static const struct {
	size_t difference;
	size_t within_half_min; /* of 200, within a factor of 1.5 */
	size_t within_two_min;  /* within a factor of 2 */
} estimates[] = {
	{1, 45, 100},
	{3, 110, 140},
	{10, 145, 185},
	{30, 155, 190},
	{100, 150, 185},
	{300, 160, 194},
	{1000, 155, 190},
	{3000, 100, 125},
};

#define ESTIMATE_COUNT ((int)countof(estimates))

START_TEST(the_estimate_is_near)
{
	size_t difference = estimates[_i].difference;

	ck_assert_uint_ge(
		count_within(1.5, difference, 200, 1), estimates[_i].within_half_min);
	ck_assert_uint_ge(
		count_within(2, difference, 200, 1), estimates[_i].within_two_min);
}
END_TEST

/* One of the two has no ranges. */
START_TEST(only_levels_that_both_have_count)
{
	ck_assert_uint_eq(count_within(1.5, 200, 20, SKETCH_RANGE_COUNT),
		count_within(1.5, 200, 20, 1));
}
END_TEST

START_TEST(ranges_tell_of_more)
{
	size_t within = 0;

	for (uint64_t seed = 1; seed <= 30; seed++) {
		resize(SKETCH_LENGTH, SKETCH_RANGE_COUNT);
		add_items(&sketch, seed, 100);
		add_items(&other, seed, 15000);
		within += is_within(1.5, 14900);
	}
	ck_assert_uint_ge(within, 22);
}
END_TEST

START_TEST(far_too_much_is_estimated_as_some_thousands)
{
	resize(SKETCH_LENGTH, 1);
	add_items(&sketch, 1, 100000);
	ck_assert_uint_ge(estimate(), 2000);
	ck_assert_uint_le(estimate(), 8192);
}
END_TEST

START_TEST(a_small_set_is_estimated_by_the_levels_that_it_has)
{
	size_t within = 0;

	for (uint64_t seed = 1; seed <= 50; seed++) {
		sketch_reset(&sketch, SKETCH_LENGTH_SMALL, 1);
		sketch_reset(&other, SKETCH_LENGTH, 1);
		add_items(&sketch, seed, 30);
		add_items(&other, seed, 60);
		within += is_within(2, 30);
	}
	ck_assert_uint_ge(within, 38);
}
END_TEST

/* Whatever the levels are. */
START_TEST(no_levels_lead_to_more_than_some_thousands)
{
	uint8_t levels[SKETCH_LEVELS_SIZE];

	resize(SKETCH_LENGTH, 1);
	for (int round = 0; round < 200; round++) {
		size_t len = (size_t)prng_below(&prng, sizeof(levels) + 1);

		for (size_t i = 0; i < sizeof(levels); i++)
			levels[i] = (uint8_t)prng_below(&prng, 1 + (uint64_t)round);
		ck_assert_uint_le(
			sketch_estimate(&sketch, bytes_of(levels, len)), 8192);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sketch");
	TCase *symbols = add_case(suite, "symbols");
	TCase *ranges = add_case(suite, "ranges");
	TCase *levels = add_case(suite, "levels");

	tcase_add_checked_fixture(symbols, set_up, tear_down);
	tcase_add_test(symbols, what_is_added_and_removed_leaves_nothing);
	tcase_add_test(symbols, the_order_of_writes_makes_no_difference);
	tcase_add_test(
		symbols, an_item_is_in_symbol_i_with_probability_1_of_1_and_half_i);
	tcase_add_test(symbols, the_places_of_an_item_are_known);
	tcase_add_test(symbols, a_gap_is_computed_with_the_precision_of_a_double);
	tcase_add_test(symbols, more_symbols_begin_with_the_same_ones);
	tcase_add_test(symbols, a_part_of_the_symbols_is_changed_like_all);
	tcase_add_checked_fixture(ranges, set_up, tear_down);
	tcase_add_test(ranges, ranges_add_up_to_the_whole);
	tcase_add_test(ranges, a_range_has_the_items_with_its_highest_bits);
	tcase_add_test(ranges, a_small_set_is_crowded_sooner_than_a_large_one);
	tcase_add_checked_fixture(levels, set_up, tear_down);
	tcase_add_test(levels, the_more_symbols_the_more_levels);
	tcase_add_loop_test(
		levels, the_levels_are_of_known_symbols, 0, KNOWN_LEVEL_COUNT);
	tcase_add_test(levels, equal_sets_are_thought_to_be_equal);
	tcase_add_loop_test(levels, the_estimate_is_near, 0, ESTIMATE_COUNT);
	tcase_add_test(levels, only_levels_that_both_have_count);
	tcase_add_test(levels, ranges_tell_of_more);
	tcase_add_test(levels, far_too_much_is_estimated_as_some_thousands);
	tcase_add_test(levels, a_small_set_is_estimated_by_the_levels_that_it_has);
	tcase_add_test(levels, no_levels_lead_to_more_than_some_thousands);
	return run_suite(suite);
}
