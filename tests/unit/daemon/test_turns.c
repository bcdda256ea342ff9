/* SPDX-License-Identifier: MIT */
#include "daemon/loop/turns.h"

#include "base/now.h"
#include "run.h"

#define MINUTE_US (60 * SECOND_US)

static struct turns turns;

static void
take_turn(uint64_t began_us, uint64_t took_us)
{
	turns_begin(&turns, began_us);
	turns_end(&turns, began_us + took_us);
}

static void
set_up(void)
{
	turns = (struct turns){0};
}

START_TEST(the_longest_turn_is_kept)
{
	take_turn(MINUTE_US, 3);
	take_turn(MINUTE_US + 10, 7);
	take_turn(MINUTE_US + 20, 5);
	ck_assert_uint_eq(turns.longest_us, 7);
	ck_assert_uint_eq(turns_longest_lately_us(&turns, MINUTE_US + 30), 7);
}
END_TEST

START_TEST(a_turn_lasts_from_its_first_callback_to_its_end)
{
	turns_begin(&turns, 100);
	turns_begin(&turns, 104);
	turns_end(&turns, 109);
	ck_assert_uint_eq(turns.longest_us, 9);
}
END_TEST

START_TEST(waiting_is_no_turn)
{
	take_turn(100, 5);
	turns_end(&turns, 1000);
	ck_assert_uint_eq(turns.longest_us, 5);
}
END_TEST

START_TEST(what_was_long_before_the_last_minute_is_not_lately)
{
	take_turn(MINUTE_US, 9);
	take_turn(2 * MINUTE_US, 4);
	ck_assert_uint_eq(turns_longest_lately_us(&turns, 2 * MINUTE_US + 5), 9);
	ck_assert_uint_eq(turns_longest_lately_us(&turns, 3 * MINUTE_US), 4);
	ck_assert_uint_eq(turns_longest_lately_us(&turns, 4 * MINUTE_US), 0);
	ck_assert_uint_eq(turns.longest_us, 9);
}
END_TEST

START_TEST(after_a_long_rest_nothing_is_left_of_before)
{
	take_turn(MINUTE_US, 9);
	take_turn(9 * MINUTE_US, 4);
	ck_assert_uint_eq(turns_longest_lately_us(&turns, 9 * MINUTE_US + 5), 4);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("turns");
	TCase *tcase = add_case(suite, "turns");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, the_longest_turn_is_kept);
	tcase_add_test(tcase, a_turn_lasts_from_its_first_callback_to_its_end);
	tcase_add_test(tcase, waiting_is_no_turn);
	tcase_add_test(tcase, what_was_long_before_the_last_minute_is_not_lately);
	tcase_add_test(tcase, after_a_long_rest_nothing_is_left_of_before);
	return run_suite(suite);
}
