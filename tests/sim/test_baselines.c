/* SPDX-License-Identifier: MIT */
#include "sim/runs/baselines.h"

#include "run.h"

#define MANY ((size_t)4096)

static uint64_t ours[MANY];
static uint64_t theirs[MANY];

/* Evenly spread, so that each part of sixteen has as many. */
static void
set_up(void)
{
	for (size_t i = 0; i < MANY; i++)
		ours[i] = theirs[i] = (uint64_t)i << 52 | 1;
}

static uint64_t
ranges(size_t our_count, size_t their_count, double *ret_round_trips)
{
	return baselines_ranges((struct hash_set){ours, our_count},
		(struct hash_set){theirs, their_count}, ret_round_trips);
}

START_TEST(all_hashes_cost_eight_bytes_each_and_as_many_to_ask)
{
	struct hash_set all = {ours, MANY};
	struct hash_set fewer = {theirs, MANY - 3};

	ck_assert_uint_eq(baselines_full(all, all), 8 * MANY);
	ck_assert_uint_eq(baselines_full(all, fewer), 8 * (MANY + 3));
	ck_assert_uint_eq(baselines_full(fewer, all), 8 * (MANY - 3));
}
END_TEST

START_TEST(equal_ranges_cost_nothing)
{
	double round_trips;

	ck_assert_uint_eq(ranges(MANY, MANY, &round_trips), 0);
	ck_assert_double_eq(round_trips, 0);
}
END_TEST

START_TEST(few_hashes_are_listed_at_once)
{
	double round_trips;

	/* Twelve hashes, a request for two of them, and the records. */
	ck_assert_uint_eq(ranges(12, 10, &round_trips), 1 + 12 * 8 + 1 + 2 * 8);
	ck_assert_double_eq(round_trips, 1.5);
}
END_TEST

/* 4096, 256 and 16: fingerprints twice, then the hashes of the smallest part, which
 * whoever lacks the item does not ask for. */
START_TEST(each_level_is_sixteen_fingerprints)
{
	double round_trips;

	theirs[MANY - 1]++;
	ck_assert_uint_eq(ranges(MANY, MANY, &round_trips),
		2 * (2 + 16 * 8) + 1 + 16 * 8 + 1 + 8);
	ck_assert_double_eq(round_trips, 2.5);
}
END_TEST

START_TEST(a_hash_at_the_end_of_its_range_is_found)
{
	double round_trips;

	theirs[MANY - 1] = UINT64_MAX;
	ck_assert_uint_gt(ranges(MANY, MANY, &round_trips), 0);
	theirs[MANY - 1] = ours[MANY - 1];
	theirs[0] = 0;
	ck_assert_uint_gt(ranges(MANY, MANY, &round_trips), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("baselines");
	TCase *tcase = add_case(suite, "baselines");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, all_hashes_cost_eight_bytes_each_and_as_many_to_ask);
	tcase_add_test(tcase, equal_ranges_cost_nothing);
	tcase_add_test(tcase, few_hashes_are_listed_at_once);
	tcase_add_test(tcase, each_level_is_sixteen_fingerprints);
	tcase_add_test(tcase, a_hash_at_the_end_of_its_range_is_found);
	return run_suite(suite);
}
