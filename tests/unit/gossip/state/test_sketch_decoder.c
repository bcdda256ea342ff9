/* SPDX-License-Identifier: MIT */
#include "gossip/state/sketch_decoder.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/prng.h"
#include "run.h"

#define SEED 9

/* What both sets have. */
#define COMMON_COUNT 200

/* The most items that only one set has. */
#define ONLY_COUNT_MAX 3000

/* Two sets that are equal but for the first items of each list. */
struct pair {
	struct prng prng;
	struct sketch ours;
	struct sketch theirs;
	uint64_t only_ours[ONLY_COUNT_MAX];
	uint64_t only_theirs[ONLY_COUNT_MAX];
	struct sketch_decoder decoder;
};

static struct pair pair;

static void
set_up(void)
{
	sketch_init(&pair.ours, SEED);
	sketch_init(&pair.theirs, SEED);
	sketch_decoder_init(&pair.decoder, &pair.ours, SKETCH_LENGTH);
}

static void
tear_down(void)
{
	sketch_fini(&pair.ours);
	sketch_fini(&pair.theirs);
	sketch_decoder_fini(&pair.decoder);
}

static void
begin_anew(size_t size)
{
	sketch_decoder_fini(&pair.decoder);
	sketch_decoder_init(&pair.decoder, &pair.ours, size);
}

static void
differ(uint64_t seed, size_t our_count, size_t their_count)
{
	prng_init(&pair.prng, seed);
	sketch_reset(&pair.ours, SKETCH_LENGTH, 1);
	sketch_reset(&pair.theirs, SKETCH_LENGTH, 1);
	for (size_t i = 0; i < COMMON_COUNT; i++) {
		uint64_t item = prng_next(&pair.prng);

		sketch_add(&pair.ours, item);
		sketch_add(&pair.theirs, item);
	}
	for (size_t i = 0; i < our_count; i++) {
		pair.only_ours[i] = prng_next(&pair.prng);
		sketch_add(&pair.ours, pair.only_ours[i]);
	}
	for (size_t i = 0; i < their_count; i++) {
		pair.only_theirs[i] = prng_next(&pair.prng);
		sketch_add(&pair.theirs, pair.only_theirs[i]);
	}
	begin_anew(SKETCH_LENGTH);
}

/* The next symbols of both. */
static bool
decode(size_t symbol_count)
{
	size_t first = pair.decoder.count;

	sketch_decoder_add(&pair.decoder, pair.ours.symbols + first,
		pair.theirs.symbols + first, symbol_count);
	return sketch_decoder_solve(&pair.decoder);
}

static int
compare_items(const void *a, const void *b)
{
	uint64_t item_a = *(const uint64_t *)a;
	uint64_t item_b = *(const uint64_t *)b;

	return (item_a > item_b) - (item_a < item_b);
}

static void
assert_same_set(uint64_t *found, size_t found_count, uint64_t *items, size_t count)
{
	ck_assert_uint_eq(found_count, count);
	qsort(found, count, sizeof(*found), compare_items);
	qsort(items, count, sizeof(*items), compare_items);
	for (size_t i = 0; i < count; i++)
		ck_assert_uint_eq(found[i], items[i]);
}

static void
assert_found(size_t our_count, size_t their_count)
{
	uint64_t items[2 * ONLY_COUNT_MAX];

	memcpy(items, pair.only_ours, our_count * sizeof(*items));
	memcpy(items + our_count, pair.only_theirs, their_count * sizeof(*items));
	assert_same_set(pair.decoder.items, pair.decoder.item_count, items,
		our_count + their_count);
}

/* How many of so many pairs are told apart; those that are, exactly. */
static size_t
success_count(
	size_t pair_count, size_t our_count, size_t their_count, size_t symbol_count)
{
	size_t found_count = 0;

	for (uint64_t seed = 1; seed <= pair_count; seed++) {
		differ(seed, our_count, their_count);
		if (!decode(symbol_count))
			continue;
		assert_found(our_count, their_count);
		found_count++;
	}
	return found_count;
}

/* --- differences --- */

/* Two items that are in the same symbols are not to be told apart, which happens
 * however many symbols there are. */
static const struct {
	size_t our_count;
	size_t their_count;
	size_t found_min; /* of 500 */
} differences[] = {
	{0, 0, 500},
	{1, 0, 500},
	{0, 1, 500},
	{1, 1, 500},
	{5, 0, 498},
	{0, 5, 498},
	{3, 2, 498},
	{20, 0, 490},
	{0, 20, 490},
	{10, 10, 490},
};

#define DIFFERENCE_COUNT ((int)countof(differences))

START_TEST(differences_in_both_directions_are_found_exactly)
{
	ck_assert_uint_ge(success_count(500, differences[_i].our_count,
				  differences[_i].their_count, 72),
		differences[_i].found_min);
}
END_TEST

START_TEST(a_few_symbols_do_for_one_difference)
{
	ck_assert_uint_ge(success_count(500, 1, 0, 4), 500);
	ck_assert_uint_ge(success_count(500, 0, 1, 1), 500);
	ck_assert_uint_ge(success_count(500, 1, 1, 16), 499);
	ck_assert_uint_eq(success_count(100, 10, 10, 16), 0);
}
END_TEST

/* The symbols that pairs take, one after the other. */
static double
symbols_each(size_t difference, uint64_t pair_count)
{
	size_t symbol_count = 0;

	for (uint64_t seed = 1; seed <= pair_count; seed++) {
		size_t step = difference / 100 + 1;

		differ(seed, difference / 3, difference - difference / 3);
		while (!decode(step))
			ck_assert_uint_lt(pair.decoder.count, SKETCH_LENGTH);
		assert_found(difference / 3, difference - difference / 3);
		symbol_count += pair.decoder.count;
	}
	return (double)symbol_count / (double)pair_count / (double)difference;
}

/* Published: 1.72 on average at most, at 4, and 1.35 for many. */
static const struct {
	size_t difference;
	uint64_t pair_count;
	double each_min;
	double each_max;
} prices[] = {
	{4, 500, 1.60, 1.85},
	{10, 300, 1.65, 1.85},
	{100, 100, 1.40, 1.55},
	{1000, 20, 1.32, 1.43},
	{2500, 10, 1.32, 1.42},
};

#define PRICE_COUNT ((int)countof(prices))

START_TEST(so_many_symbols_do_for_each_difference)
{
	double each = symbols_each(prices[_i].difference, prices[_i].pair_count);

	ck_assert_double_ge(each, prices[_i].each_min);
	ck_assert_double_le(each, prices[_i].each_max);
}
END_TEST

/* Symbols as anti_entropy.c takes them, when it knows how many it will be. */
START_TEST(nearly_all_pairs_do_with_a_little_more)
{
	ck_assert_uint_ge(success_count(500, 5, 5, 29), 480);
	ck_assert_uint_ge(success_count(200, 50, 50, 182), 194);
	ck_assert_uint_eq(success_count(30, 500, 500, 1712), 30);
	ck_assert_uint_eq(success_count(10, 1000, 1500, SKETCH_LENGTH), 10);
}
END_TEST

START_TEST(more_differences_than_symbols_are_not_told_apart)
{
	ck_assert_uint_eq(success_count(100, 37, 36, 72), 0);
	ck_assert_uint_eq(success_count(100, 0, 400, 72), 0);
	ck_assert_uint_eq(success_count(100, 400, 400, 72), 0);
	ck_assert_uint_eq(success_count(2, 3000, 3000, SKETCH_LENGTH), 0);
}
END_TEST

START_TEST(symbols_may_come_in_any_portions)
{
	for (uint64_t seed = 1; seed <= 20; seed++) {
		size_t portion;

		differ(seed, 60, 40);
		ck_assert(!decode(1));
		do
			portion = (size_t)prng_below(&pair.prng, 20);
		while (!decode(portion));
		assert_found(60, 40);
		ck_assert_uint_lt(pair.decoder.count, 300);
	}
}
END_TEST

START_TEST(what_was_found_stays_found_when_more_comes)
{
	differ(1, 30, 30);
	while (!decode(1))
		continue;
	ck_assert(decode(500));
	assert_found(30, 30);
}
END_TEST

START_TEST(no_more_symbols_are_taken_than_have_room)
{
	differ(1, 20, 20);
	begin_anew(10);
	ck_assert(!decode(96));
	ck_assert_uint_eq(pair.decoder.count, 10);
	ck_assert(!decode(1));
	ck_assert_uint_eq(pair.decoder.count, 10);
}
END_TEST

START_TEST(without_symbols_nothing_is_known_to_differ)
{
	differ(1, 20, 20);
	begin_anew(0);
	ck_assert(decode(0));
	ck_assert_uint_eq(pair.decoder.item_count, 0);
}
END_TEST

START_TEST(a_set_is_compared_with_the_empty_one)
{
	uint64_t items[] = {3, 0, UINT64_MAX};

	for (size_t i = 0; i < 3; i++)
		sketch_add(&pair.theirs, items[i]);
	ck_assert(decode(72));
	assert_same_set(pair.decoder.items, pair.decoder.item_count, items, 3);
}
END_TEST

START_TEST(sets_under_another_seed_are_not_told_apart)
{
	sketch_fini(&pair.theirs);
	sketch_init(&pair.theirs, SEED + 1);
	sketch_add(&pair.theirs, 7);
	ck_assert(!decode(72));
}
END_TEST

START_TEST(a_range_is_compared_like_a_set_of_its_own)
{
	struct symbol ours[100];
	struct symbol theirs[100];
	size_t item_count = 0;

	sketch_reset(&pair.ours, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	sketch_reset(&pair.theirs, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	for (uint64_t i = 1; i <= 500; i++)
		sketch_add(i % 2 == 0 ? &pair.ours : &pair.theirs,
			i * UINT64_C(0x9e3779b97f4a7c15));
	for (size_t range = 1; range <= SKETCH_RANGE_COUNT; range++) {
		begin_anew(100);
		sketch_read(&pair.ours, range, 0, 100, ours);
		sketch_read(&pair.theirs, range, 0, 100, theirs);
		sketch_decoder_add(&pair.decoder, ours, theirs, 100);
		ck_assert(sketch_decoder_solve(&pair.decoder));
		for (size_t i = 0; i < pair.decoder.item_count; i++)
			ck_assert_uint_eq(pair.decoder.items[i] >> 60, range - 1);
		item_count += pair.decoder.item_count;
	}
	ck_assert_uint_eq(item_count, 500);
}
END_TEST

START_TEST(decoding_changes_no_sketch)
{
	struct symbol before[SKETCH_LENGTH];

	differ(1, 3, 3);
	memcpy(before, pair.ours.symbols, sizeof(before));
	ck_assert(decode(72));
	ck_assert_mem_eq(before, pair.ours.symbols, sizeof(before));
}
END_TEST

/* --- what is no sketch --- */

/* Taking the item out of the one symbol puts it into others, from which it would be
 * taken again, for ever. */
START_TEST(an_item_that_is_not_in_all_of_its_symbols_is_no_difference)
{
	for (size_t i = 0; i < 72; i++) {
		begin_anew(72);
		memset(pair.theirs.symbols, 0, 72 * sizeof(struct symbol));
		pair.theirs.symbols[i] =
			(struct symbol){1, (uint32_t)hash_pair(1, 0, SEED)};
		ck_assert(!decode(72));
		ck_assert_uint_le(pair.decoder.item_count, 72);
	}
}
END_TEST

static struct symbol
random_symbol(struct prng *prng)
{
	uint64_t item = prng_next(prng);
	bool fits = prng_below(prng, 2) == 0;

	return (struct symbol){
		.sum = item,
		.check = (uint32_t)(fits ? hash_pair(item, 0, SEED) : prng_next(prng)),
	};
}

START_TEST(no_symbols_make_more_items_than_they_are)
{
	struct prng prng;

	prng_init(&prng, (uint64_t)_i);
	for (int round = 0; round < 200; round++) {
		size_t count = 1 + (size_t)prng_below(&prng, 96);

		differ((uint64_t)_i, 5, 5);
		for (size_t i = 0; i < 2 * count; i++)
			if (prng_below(&prng, 1 + (uint64_t)_i) == 0)
				pair.theirs.symbols[i] = random_symbol(&prng);
		(void)!decode(count);
		ck_assert_uint_le(pair.decoder.item_count, count);
		(void)!decode(count);
		ck_assert_uint_le(pair.decoder.item_count, 2 * count);
	}
}
END_TEST

START_TEST(one_wrong_symbol_is_noticed)
{
	for (size_t i = 0; i < 72; i++) {
		for (int field = 0; field < 2; field++) {
			differ(1, 2, 2);
			pair.theirs.symbols[i].sum ^= field == 0 ? 1 : 0;
			pair.theirs.symbols[i].check ^= field == 1 ? 1 : 0;
			ck_assert(!decode(72));
		}
	}
}
END_TEST

static void
add_differences(Suite *suite)
{
	TCase *tcase = add_case(suite, "differences");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, differences_in_both_directions_are_found_exactly, 0,
		DIFFERENCE_COUNT);
	tcase_add_test(tcase, a_few_symbols_do_for_one_difference);
	tcase_add_loop_test(
		tcase, so_many_symbols_do_for_each_difference, 0, PRICE_COUNT);
	tcase_add_test(tcase, nearly_all_pairs_do_with_a_little_more);
	tcase_add_test(tcase, more_differences_than_symbols_are_not_told_apart);
	tcase_add_test(tcase, symbols_may_come_in_any_portions);
	tcase_add_test(tcase, what_was_found_stays_found_when_more_comes);
	tcase_add_test(tcase, no_more_symbols_are_taken_than_have_room);
	tcase_add_test(tcase, without_symbols_nothing_is_known_to_differ);
	tcase_add_test(tcase, a_set_is_compared_with_the_empty_one);
	tcase_add_test(tcase, sets_under_another_seed_are_not_told_apart);
	tcase_add_test(tcase, a_range_is_compared_like_a_set_of_its_own);
	tcase_add_test(tcase, decoding_changes_no_sketch);
}

static void
add_wrong(Suite *suite)
{
	TCase *tcase = add_case(suite, "no sketch");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(
		tcase, an_item_that_is_not_in_all_of_its_symbols_is_no_difference);
	tcase_add_loop_test(tcase, no_symbols_make_more_items_than_they_are, 0, 8);
	tcase_add_test(tcase, one_wrong_symbol_is_noticed);
}

int
main(void)
{
	Suite *suite = suite_create("sketch decoder");

	add_differences(suite);
	add_wrong(suite);
	return run_suite(suite);
}
