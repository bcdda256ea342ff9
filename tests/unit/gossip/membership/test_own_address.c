/* SPDX-License-Identifier: MIT */
#include "gossip/membership/own_address.h"

#include "run.h"
#include "sample.h"

static const struct address loopback = {
	.family = 4, .ip = {127, 0, 0, 1}, .port = 7117};

static struct own_address own;

static void
set_up(void)
{
	own_address_init(&own, &loopback, false);
}

static bool
is_told(const struct address *address)
{
	return address_equal(&own.told[0], address);
}

static bool
sees(uint64_t member, unsigned number)
{
	struct address address = sample_address(number);

	return own_address_on_seen(&own, member, &address);
}

START_TEST(before_anybody_answers_it_is_the_way_to_the_seeds)
{
	struct address route = sample_address(1);
	struct address other = sample_address(2);

	ck_assert(own_address_on_route(&own, &route));
	ck_assert(is_told(&route));
	ck_assert(!own_address_on_route(&own, &loopback));
	ck_assert(!sees(7, 1));
	ck_assert(!own_address_on_route(&own, &other));
	ck_assert(is_told(&route));
}
END_TEST

START_TEST(what_the_first_sees_is_told_at_once)
{
	struct address seen = sample_address(1);

	ck_assert(sees(7, 1));
	ck_assert(is_told(&seen));
	ck_assert(address_is_none(&own.told[1]));
}
END_TEST

START_TEST(one_who_sees_another_one_changes_nothing_but_most_do)
{
	struct address old = sample_address(1);
	struct address new = sample_address(2);

	for (uint64_t i = 1; i <= 3; i++)
		sees(i, 1);
	ck_assert(!own_address_is_in_doubt(&own));
	ck_assert(!sees(1, 2));
	ck_assert(is_told(&old));
	ck_assert(own_address_is_in_doubt(&own));
	ck_assert(sees(2, 2));
	ck_assert(is_told(&new));
	ck_assert(address_equal(&own.told[1], &old));
}
END_TEST

/* Half of them are behind the same address translation, say. */
START_TEST(two_that_are_both_seen_are_not_told_again_and_again)
{
	sees(1, 1);
	sees(1, 2);
	for (uint64_t i = 0; i < 100; i++)
		ck_assert(!sees(i, 1 + i % 2));
}
END_TEST

START_TEST(three_that_are_all_seen_do_not_take_turns)
{
	size_t told = 0;

	for (uint64_t i = 0; i < 300; i++)
		told += sees(i, 1 + (unsigned)(i / 2 % 3));
	ck_assert_uint_le(told, 3);
}
END_TEST

START_TEST(another_daemon_on_this_host_says_nothing)
{
	struct address seen = sample_address(1);

	sees(7, 1);
	for (uint64_t i = 0; i < 3; i++)
		ck_assert(!own_address_on_seen(&own, i, &loopback));
	ck_assert(is_told(&seen));
}
END_TEST

START_TEST(what_the_operator_says_stays)
{
	struct address advertised = sample_address(1);
	struct address route = sample_address(2);

	own_address_init(&own, &advertised, true);
	ck_assert(!own_address_on_route(&own, &route));
	ck_assert(!sees(7, 2));
	ck_assert(is_told(&advertised));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("own_address");
	TCase *tcase = add_case(suite, "own address");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, before_anybody_answers_it_is_the_way_to_the_seeds);
	tcase_add_test(tcase, what_the_first_sees_is_told_at_once);
	tcase_add_test(tcase, one_who_sees_another_one_changes_nothing_but_most_do);
	tcase_add_test(tcase, two_that_are_both_seen_are_not_told_again_and_again);
	tcase_add_test(tcase, three_that_are_all_seen_do_not_take_turns);
	tcase_add_test(tcase, another_daemon_on_this_host_says_nothing);
	tcase_add_test(tcase, what_the_operator_says_stays);
	return run_suite(suite);
}
