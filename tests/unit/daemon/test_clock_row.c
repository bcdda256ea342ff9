/* SPDX-License-Identifier: MIT */
#include "daemon/disk/clock_row.h"

#include "run.h"

static const struct clock_row then = {
	.stamp = 7,
	.wall_ms = 1000000,
	.boot_ms = 5000,
	.boot = 99,
	.up_ms = 30,
	.off_ms = 40,
};

START_TEST(in_one_boot_no_wall_clock_counts)
{
	struct clock_row now = {.wall_ms = 77, .boot_ms = 5800, .boot = 99};

	ck_assert_uint_eq(clock_row_gap_ms(&then, &now), 800);
}
END_TEST

START_TEST(after_a_boot_the_wall_clock_does)
{
	struct clock_row now = {.wall_ms = 1002000, .boot_ms = 90000, .boot = 98};

	ck_assert_uint_eq(clock_row_gap_ms(&then, &now), 2000);
	now.wall_ms = 999999;
	ck_assert_uint_eq(clock_row_gap_ms(&then, &now), 0);
}
END_TEST

START_TEST(boots_without_an_id_are_not_the_same)
{
	struct clock_row before = then;
	struct clock_row now = {.wall_ms = 1002000, .boot_ms = 5800};

	before.boot = 0;
	ck_assert_uint_eq(clock_row_gap_ms(&before, &now), 2000);
}
END_TEST

START_TEST(the_boot_has_an_id_that_stays)
{
	struct now now = {.mono_us = 5000, .wall_ms = 7};
	struct clock_row a = clock_row_at(now);
	struct clock_row b = clock_row_at(now);

	ck_assert_uint_ne(a.boot, 0);
	ck_assert_uint_eq(a.boot, b.boot);
	ck_assert_uint_eq(a.boot_ms, 5);
	ck_assert_uint_eq(a.wall_ms, 7);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("clock_row");
	TCase *tcase = add_case(suite, "all");

	tcase_add_test(tcase, in_one_boot_no_wall_clock_counts);
	tcase_add_test(tcase, after_a_boot_the_wall_clock_does);
	tcase_add_test(tcase, boots_without_an_id_are_not_the_same);
	tcase_add_test(tcase, the_boot_has_an_id_that_stays);
	return run_suite(suite);
}
