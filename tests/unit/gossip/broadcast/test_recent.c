/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/recent.h"

#include "base/now.h"
#include "run.h"

#define HASH 7

static struct recent recent;

static void
set_up(void)
{
	recent = (struct recent){.now_us = 100 * SECOND_US};
}

START_TEST(of_a_record_that_did_not_come_nothing_is_known)
{
	recent_note_had(&recent, HASH, 3);
	recent_note_shed(&recent, HASH);
	ck_assert(!recent_is_had(&recent, HASH, 3));
	ck_assert(!recent_is_shed(&recent, HASH));
	ck_assert(!recent_is_spreading(&recent, HASH));
}
END_TEST

START_TEST(who_has_a_record_is_known_until_neighbours_change)
{
	recent_note(&recent, HASH)->from = 5;
	recent_note_had(&recent, HASH, 0);
	recent_note_had(&recent, HASH, 63);
	ck_assert(recent_is_had(&recent, HASH, 0));
	ck_assert(!recent_is_had(&recent, HASH, 1));
	ck_assert(recent_is_had(&recent, HASH, 63));
	recent_renumber(&recent);
	ck_assert(!recent_is_had(&recent, HASH, 0));
	ck_assert_uint_eq(recent_note(&recent, HASH)->from, 5);
}
END_TEST

START_TEST(what_is_known_is_kept_when_a_record_comes_again)
{
	recent_note(&recent, HASH)->from = 5;
	recent_note_shed(&recent, HASH);
	recent_note(&recent, HASH);
	ck_assert_uint_eq(recent_note(&recent, HASH)->from, 5);
	recent_renumber(&recent);
	ck_assert(recent_is_shed(&recent, HASH));
	ck_assert(!recent_is_had(&recent, HASH, 0));
}
END_TEST

START_TEST(a_newer_record_may_take_the_place_of_an_older_one)
{
	recent_note(&recent, HASH)->from = 5;
	ck_assert_uint_eq(recent_note(&recent, HASH + RECENT_COUNT)->from, 0);
	ck_assert_uint_eq(recent_note(&recent, HASH)->from, 0);
}
END_TEST

START_TEST(a_record_is_recent_for_a_moment)
{
	recent_note(&recent, HASH);
	ck_assert(recent_is_spreading(&recent, HASH));
	recent.now_us += SECOND_US;
	recent_note(&recent, HASH);
	ck_assert(!recent_is_spreading(&recent, HASH));
}
END_TEST

static void
add_deliveries(Suite *suite)
{
	TCase *tcase = add_case(suite, "records");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_test(tcase, of_a_record_that_did_not_come_nothing_is_known);
	tcase_add_test(tcase, who_has_a_record_is_known_until_neighbours_change);
	tcase_add_test(tcase, what_is_known_is_kept_when_a_record_comes_again);
	tcase_add_test(tcase, a_newer_record_may_take_the_place_of_an_older_one);
	tcase_add_test(tcase, a_record_is_recent_for_a_moment);
}

int
main(void)
{
	Suite *suite = suite_create("recent");

	add_deliveries(suite);
	return run_suite(suite);
}
