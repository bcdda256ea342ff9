/* SPDX-License-Identifier: MIT */
#include "gossip/sync/patience.h"

#include "base/now.h"

#include "run.h"

#define NOW_US (1000 * SECOND_US)

static struct patience patience;

static void
set_up(void)
{
	patience_begin(&patience, NOW_US);
}

static bool
is_over(uint64_t now_us)
{
	return now_us >= patience_end_us(&patience, 0);
}

START_TEST(who_says_nothing_has_two_seconds)
{
	ck_assert(!is_over(NOW_US + 2 * SECOND_US - 1));
	ck_assert(is_over(NOW_US + 2 * SECOND_US));
}
END_TEST

START_TEST(much_buys_no_more_than_that)
{
	patience_extend(&patience, SIZE_MAX, NOW_US + SECOND_US);
	ck_assert(!is_over(NOW_US + 3 * SECOND_US - 1));
	ck_assert(is_over(NOW_US + 3 * SECOND_US));
}
END_TEST

/* Whether so many bytes a second are enough for a minute. */
static bool
lasts(size_t rate)
{
	for (uint64_t i = 1; i <= 60; i++) {
		if (is_over(NOW_US + i * SECOND_US))
			return false;
		patience_extend(&patience, rate, NOW_US + i * SECOND_US);
	}
	return true;
}

START_TEST(slow_is_enough_and_a_byte_now_and_then_is_not)
{
	ck_assert(lasts(256));
	set_up();
	ck_assert(!lasts(200));
	set_up();
	ck_assert(!lasts(1));
}
END_TEST

START_TEST(round_trips_add_to_the_time_up_to_a_limit)
{
	ck_assert_uint_eq(
		patience_end_us(&patience, 2 * SECOND_US), NOW_US + 10 * SECOND_US);
	ck_assert_uint_eq(
		patience_end_us(&patience, 600 * SECOND_US), NOW_US + 30 * SECOND_US);
}
END_TEST

START_TEST(a_link_that_has_paused_may_pause_for_twice_as_long)
{
	patience_extend(&patience, PATIENCE_SEGMENT_SIZE, NOW_US + 3 * SECOND_US);
	patience_extend(&patience, PATIENCE_SEGMENT_SIZE, NOW_US + 4 * SECOND_US);
	ck_assert_uint_eq(patience_end_us(&patience, 0), NOW_US + 10 * SECOND_US);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("patience");
	TCase *tcase = add_case(suite, "patience");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, who_says_nothing_has_two_seconds);
	tcase_add_test(tcase, much_buys_no_more_than_that);
	tcase_add_test(tcase, slow_is_enough_and_a_byte_now_and_then_is_not);
	tcase_add_test(tcase, round_trips_add_to_the_time_up_to_a_limit);
	tcase_add_test(tcase, a_link_that_has_paused_may_pause_for_twice_as_long);
	return run_suite(suite);
}
