/* SPDX-License-Identifier: MIT */
#include "base/budget.h"

#include "base/now.h"

#include "run.h"

#define RATE 1000
#define BURST_US (50 * MS_US)

/* Long after the burst could have been saved up. */
#define NOW_US (10 * SECOND_US)

static struct budget budget;

static void
set_up(void)
{
	budget_init(&budget, RATE, BURST_US);
}

START_TEST(without_a_rate_nothing_is_ever_spent)
{
	budget_init(&budget, 0, BURST_US);
	budget_spend(&budget, SIZE_MAX, NOW_US);
	ck_assert(!budget_is_spent(&budget, NOW_US));
}
END_TEST

START_TEST(what_is_spent_is_paid_off_at_the_rate)
{
	budget_spend(&budget, 150, NOW_US);
	ck_assert(budget_is_spent(&budget, NOW_US));
	ck_assert_uint_eq(budget_ready_us(&budget), NOW_US + 100 * MS_US);
	ck_assert(budget_is_spent(&budget, NOW_US + 100 * MS_US - 1));
	ck_assert(!budget_is_spent(&budget, NOW_US + 100 * MS_US));
}
END_TEST

START_TEST(what_was_not_used_may_be_made_up_for)
{
	budget_spend(&budget, 50, NOW_US);
	ck_assert(!budget_is_spent(&budget, NOW_US));
	budget_spend(&budget, 1, NOW_US);
	ck_assert(budget_is_spent(&budget, NOW_US));
}
END_TEST

START_TEST(the_burst_is_there_from_the_beginning)
{
	budget_spend(&budget, 50, 0);
	ck_assert(!budget_is_spent(&budget, 0));
	ck_assert_uint_eq(budget_ready_us(&budget), 0);
	budget_spend(&budget, 1, 0);
	ck_assert(budget_is_spent(&budget, 0));
	ck_assert_uint_eq(budget_ready_us(&budget), MS_US);
}
END_TEST

START_TEST(what_was_not_used_counts_only_for_so_long_back)
{
	budget_spend(&budget, 1, NOW_US);
	budget_spend(&budget, 51, 100 * NOW_US);
	ck_assert(budget_is_spent(&budget, 100 * NOW_US));
}
END_TEST

START_TEST(a_debt_is_paid_off_before_anything_is_saved_up)
{
	budget_spend(&budget, 1050, NOW_US);
	budget_spend(&budget, 0, NOW_US + SECOND_US / 2);
	ck_assert(budget_is_spent(&budget, NOW_US + SECOND_US / 2));
	ck_assert(!budget_is_spent(&budget, NOW_US + SECOND_US));
}
END_TEST

START_TEST(single_bytes_count_at_a_high_rate)
{
	budget_init(&budget, UINT64_C(1) << 29, 0);
	for (size_t i = 0; i < 1000000; i++)
		budget_spend(&budget, 1, NOW_US);
	ck_assert_uint_ge(budget_ready_us(&budget), NOW_US + 900);
	ck_assert_uint_le(budget_ready_us(&budget), NOW_US + 2000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("budget");
	TCase *tcase = add_case(suite, "budget");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, without_a_rate_nothing_is_ever_spent);
	tcase_add_test(tcase, what_is_spent_is_paid_off_at_the_rate);
	tcase_add_test(tcase, what_was_not_used_may_be_made_up_for);
	tcase_add_test(tcase, the_burst_is_there_from_the_beginning);
	tcase_add_test(tcase, what_was_not_used_counts_only_for_so_long_back);
	tcase_add_test(tcase, a_debt_is_paid_off_before_anything_is_saved_up);
	tcase_add_test(tcase, single_bytes_count_at_a_high_rate);
	return run_suite(suite);
}
