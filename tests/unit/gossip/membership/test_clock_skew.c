/* SPDX-License-Identifier: MIT */
#include "gossip/membership/clock_skew.h"

#include "run.h"

#define WALL_MS UINT64_C(1800000000000)
#define HOUR_MS 3600000

/* From here on a clock is off, and up to there it is well again. */
#define OFF_MS 5000
#define WELL_MS 2000

static struct clock_skew clock_skew;

static void
set_up(void)
{
	clock_skew = (struct clock_skew){0};
}

/* A time with the wall clock so much off; the monotonic one goes on. */
static struct now
now_at(uint64_t mono_ms, int64_t wall_off_ms)
{
	return (struct now){
		.mono_us = (1000 + mono_ms) * MS_US,
		.wall_ms = WALL_MS + mono_ms + (uint64_t)wall_off_ms,
	};
}

/* The member shows a time that is so much off. */
static void
hear(uint64_t member, int64_t off_ms)
{
	clock_skew_hear(&clock_skew, member, WALL_MS + (uint64_t)off_ms, now_at(0, 0));
}

static bool
is_off(struct now now)
{
	clock_skew_judge(&clock_skew, now);
	return clock_skew.is_off;
}

START_TEST(alone_a_clock_is_well)
{
	ck_assert(!clock_skew_judge(&clock_skew, now_at(0, 0)));
	ck_assert(!clock_skew.is_off);
	ck_assert_int_eq(clock_skew_offset_ms(&clock_skew, now_at(0, 0)), 0);
}
END_TEST

START_TEST(of_two_clocks_apart_both_are_off)
{
	hear(1, OFF_MS);
	ck_assert(!is_off(now_at(0, 0)));
	hear(1, OFF_MS + 1);
	ck_assert(is_off(now_at(0, 0)));
	set_up();
	hear(1, -OFF_MS - 1);
	ck_assert(is_off(now_at(0, 0)));
}
END_TEST

START_TEST(one_of_three_that_is_wrong_is_off_alone)
{
	hear(1, HOUR_MS);
	hear(2, 0);
	ck_assert(!is_off(now_at(0, 0)));
	hear(1, 0);
	ck_assert(is_off(now_at(0, HOUR_MS)));
	ck_assert_int_eq(
		clock_skew_offset_ms(&clock_skew, now_at(0, HOUR_MS)), -HOUR_MS);
}
END_TEST

START_TEST(a_step_of_the_own_clock_shows_before_anybody_is_heard)
{
	hear(1, 0);
	hear(2, 0);
	ck_assert(!is_off(now_at(60000, 0)));
	ck_assert(clock_skew_judge(&clock_skew, now_at(60001, -OFF_MS - 1)));
	ck_assert(clock_skew.is_off);
	ck_assert(!clock_skew_judge(&clock_skew, now_at(60002, -OFF_MS - 1)));
	ck_assert_int_eq(clock_skew_offset_ms(&clock_skew, now_at(60001, -OFF_MS - 1)),
		OFF_MS + 1);
}
END_TEST

START_TEST(a_clock_is_well_again_when_it_is_nearer_than_before)
{
	hear(1, 0);
	ck_assert(is_off(now_at(0, OFF_MS + 1)));
	ck_assert(is_off(now_at(1, WELL_MS + 1)));
	ck_assert(clock_skew_judge(&clock_skew, now_at(2, WELL_MS)));
	ck_assert(!clock_skew.is_off);
	ck_assert(!is_off(now_at(3, OFF_MS)));
}
END_TEST

START_TEST(those_heard_last_count)
{
	for (uint64_t i = 1; i <= CLOCK_SKEW_COUNT; i++)
		hear(i, 7000);
	ck_assert_int_eq(clock_skew_offset_ms(&clock_skew, now_at(0, 0)), 7000);
	for (uint64_t i = 1; i <= CLOCK_SKEW_COUNT / 2 + 1; i++)
		hear(100 + i, 0);
	ck_assert_int_eq(clock_skew_offset_ms(&clock_skew, now_at(0, 0)), 0);
}
END_TEST

START_TEST(a_member_heard_again_counts_once)
{
	hear(2, 0);
	hear(3, 0);
	for (int64_t i = 0; i < 20; i++)
		hear(1, 7000 + i);
	ck_assert_int_eq(clock_skew_offset_ms(&clock_skew, now_at(0, 0)), 0);
}
END_TEST

START_TEST(any_number_may_be_told)
{
	clock_skew_hear(&clock_skew, 1, 0, now_at(0, 0));
	ck_assert(is_off(now_at(0, 0)));
	clock_skew_hear(&clock_skew, 1, UINT64_MAX, now_at(0, 0));
	ck_assert(is_off(now_at(0, 0)));
	clock_skew_hear(&clock_skew, 1, UINT64_C(1) << 63, now_at(0, 0));
	ck_assert(is_off(now_at(0, 0)));
	hear(1, 0);
	ck_assert(!is_off(now_at(0, 0)));
}
END_TEST

static void
add_skew(Suite *suite)
{
	TCase *tcase = add_case(suite, "skew");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, alone_a_clock_is_well);
	tcase_add_test(tcase, of_two_clocks_apart_both_are_off);
	tcase_add_test(tcase, one_of_three_that_is_wrong_is_off_alone);
	tcase_add_test(tcase, a_step_of_the_own_clock_shows_before_anybody_is_heard);
	tcase_add_test(tcase, a_clock_is_well_again_when_it_is_nearer_than_before);
	tcase_add_test(tcase, those_heard_last_count);
	tcase_add_test(tcase, a_member_heard_again_counts_once);
	tcase_add_test(tcase, any_number_may_be_told);
}

int
main(void)
{
	Suite *suite = suite_create("clock skew");

	add_skew(suite);
	return run_suite(suite);
}
