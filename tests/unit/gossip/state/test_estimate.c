/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "base/prng.h"
#include "gossip/state/sketch_decoder.h"
#include "run.h"

#define COMMON_COUNT 100
#define RUN_COUNT 31

static struct sketch ours;
static struct sketch theirs;
static struct prng prng;

static void
set_up(void)
{
	prng_init(&prng, 3);
	sketch_init(&ours, 1);
	sketch_init(&theirs, 1);
}

static void
tear_down(void)
{
	sketch_fini(&ours);
	sketch_fini(&theirs);
}

static void
differ(size_t range_count, size_t difference)
{
	sketch_reset(&ours, SKETCH_LENGTH, range_count);
	sketch_reset(&theirs, SKETCH_LENGTH, range_count);
	for (size_t i = 0; i < COMMON_COUNT; i++) {
		uint64_t item = prng_next(&prng);

		sketch_add(&ours, item);
		sketch_add(&theirs, item);
	}
	for (size_t i = 0; i < difference; i++)
		sketch_add(i % 2 == 0 ? &ours : &theirs, prng_next(&prng));
}

static uint64_t
estimate(void)
{
	uint8_t levels[SKETCH_LEVELS_SIZE];
	size_t size = sketch_levels(&theirs, levels);

	return sketch_estimate(&ours, bytes_of(levels, size));
}

/* How often the estimate is within 30 % of the truth. */
static size_t
count_good(size_t range_count, size_t difference)
{
	size_t good = 0;

	for (size_t i = 0; i < RUN_COUNT; i++) {
		uint64_t estimated;

		differ(range_count, difference);
		estimated = estimate();
		good += estimated >= difference * 7 / 10 &&
			estimated <= difference * 13 / 10;
	}
	return good;
}

START_TEST(equal_sets_are_estimated_to_be_equal)
{
	differ(1, 0);
	ck_assert_uint_eq(estimate(), 0);
	differ(SKETCH_RANGE_COUNT, 0);
	ck_assert_uint_eq(estimate(), 0);
}
END_TEST

START_TEST(the_estimate_is_near_most_often)
{
	ck_assert_uint_ge(count_good(1, 100), RUN_COUNT * 6 / 10);
	ck_assert_uint_ge(count_good(1, 1000), RUN_COUNT * 6 / 10);
}
END_TEST

START_TEST(ranges_tell_larger_differences)
{
	ck_assert_uint_ge(count_good(SKETCH_RANGE_COUNT, 10000), RUN_COUNT * 6 / 10);
}
END_TEST

/* A sketch with ranges and one without have the levels of the latter in common. */
START_TEST(sketches_with_and_without_ranges_can_be_compared)
{
	differ(1, 200);
	sketch_reset(&theirs, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	ck_assert_uint_gt(estimate(), 200);
}
END_TEST

START_TEST(levels_of_no_or_any_length_and_value_do_no_harm)
{
	uint8_t levels[SKETCH_LEVELS_SIZE];

	differ(1, 10);
	ck_assert_uint_eq(sketch_estimate(&ours, bytes_of(NULL, 0)), 0);
	for (size_t size = 1; size <= sizeof(levels); size++) {
		for (size_t i = 0; i < size; i++)
			levels[i] = (uint8_t)prng_next(&prng);
		ck_assert_uint_le(
			sketch_estimate(&ours, bytes_of(levels, size)), 1 << 18);
	}
}
END_TEST

static void
add_symbols(struct sketch_decoder *decoder, size_t count)
{
	size_t first = decoder->count;

	sketch_decoder_add(
		decoder, ours.symbols + first, theirs.symbols + first, count);
}

START_TEST(symbols_that_do_not_do_tell_how_many_will)
{
	struct sketch_decoder decoder;
	size_t wanted;

	differ(1, 1000);
	sketch_decoder_init(&decoder, &ours, SKETCH_LENGTH);
	add_symbols(&decoder, 500);
	ck_assert(!sketch_decoder_solve(&decoder));
	wanted = sketch_decoder_estimate(&decoder);
	ck_assert_uint_gt(wanted, 1200);
	ck_assert_uint_lt(wanted, 2200);
	add_symbols(&decoder, wanted - 500);
	ck_assert(sketch_decoder_solve(&decoder));
	ck_assert_uint_eq(decoder.item_count, 1000);
	sketch_decoder_fini(&decoder);
}
END_TEST

START_TEST(when_no_symbol_is_equal_many_more_are_wanted)
{
	struct sketch_decoder decoder;

	differ(1, 2000);
	sketch_decoder_init(&decoder, &ours, SKETCH_LENGTH);
	add_symbols(&decoder, 20);
	ck_assert(!sketch_decoder_solve(&decoder));
	ck_assert_uint_gt(sketch_decoder_estimate(&decoder), 40);
	sketch_decoder_fini(&decoder);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("estimate");
	TCase *tcase = add_case(suite, "estimate");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, equal_sets_are_estimated_to_be_equal);
	tcase_add_test(tcase, the_estimate_is_near_most_often);
	tcase_add_test(tcase, ranges_tell_larger_differences);
	tcase_add_test(tcase, sketches_with_and_without_ranges_can_be_compared);
	tcase_add_test(tcase, levels_of_no_or_any_length_and_value_do_no_harm);
	tcase_add_test(tcase, symbols_that_do_not_do_tell_how_many_will);
	tcase_add_test(tcase, when_no_symbol_is_equal_many_more_are_wanted);
	return run_suite(suite);
}
