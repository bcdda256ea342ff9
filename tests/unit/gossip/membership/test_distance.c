/* SPDX-License-Identifier: MIT */
#include "gossip/membership/distance.h"

#include "run.h"

/* Takes so many round trips, each `more_us` longer than the one before. */
static struct member
measured(unsigned count, uint64_t rtt_us, uint64_t more_us)
{
	struct member member = {0};

	for (unsigned i = 0; i < count; i++)
		member_measured(&member, rtt_us + i * more_us);
	return member;
}

/* --- round trips: RFC 6298, section 2, alpha 1/8, beta 1/4 --- */

START_TEST(the_first_round_trip_is_the_estimate)
{
	struct member member = {0};

	member_measured(&member, 800);
	ck_assert_uint_eq(member.rtt_us, 800);
	ck_assert_uint_eq(member.rtt_deviation_us, 400);
}
END_TEST

START_TEST(later_round_trips_move_the_estimate_by_an_eighth)
{
	struct member member = {0};

	member_measured(&member, 800);
	member_measured(&member, 1600);
	/* 3/4 · 400 + 1/4 · 800 and 7/8 · 800 + 1/8 · 1600 */
	ck_assert_uint_eq(member.rtt_deviation_us, 500);
	ck_assert_uint_eq(member.rtt_us, 900);
	member_measured(&member, 100);
	/* 3/4 · 500 + 1/4 · 800 and 7/8 · 900 + 1/8 · 100 */
	ck_assert_uint_eq(member.rtt_deviation_us, 575);
	ck_assert_uint_eq(member.rtt_us, 800);
}
END_TEST

START_TEST(a_steady_round_trip_is_learned)
{
	struct member member = {0};

	member_measured(&member, 100000);
	for (int i = 0; i < 200; i++)
		member_measured(&member, 2000);
	ck_assert_uint_ge(member.rtt_us, 2000);
	ck_assert_uint_le(member.rtt_us, 2010);
	ck_assert_uint_le(member.rtt_deviation_us, 10);
}
END_TEST

START_TEST(only_a_near_sample_restarts_an_inflated_estimate)
{
	struct member member = measured(10, 2 * SECOND_US, 0);

	member_measured(&member, 20 * MS_US);
	ck_assert_uint_gt(member.rtt_us, SECOND_US);
	member_measured(&member, 4 * MS_US);
	ck_assert_uint_eq(member.rtt_us, 4 * MS_US);
	ck_assert_uint_eq(member.rtt_deviation_us, 2 * MS_US);
}
END_TEST

START_TEST(a_far_member_is_measured_again_after_a_late_response)
{
	struct member member = measured(10, 40 * MS_US, 0);
	struct members members = {.live = &(struct member *){&member}, .live_count = 1};
	size_t cursor = 0;

	member.late_us = 4 * SECOND_US;
	ck_assert_ptr_eq(members_find_inflated(&members, &cursor, 0), &member);
	member_measured(&member, 2 * SECOND_US);
	ck_assert_ptr_null(members_find_inflated(&members, &cursor, 0));
}
END_TEST

START_TEST(a_long_round_trip_is_gossiped_for_as_long_as_it_was_observed)
{
	struct member member = measured(2, SECOND_US, 0);
	struct members members = {0};
	struct message message;

	members_note_distance(&members, &member, 2 * SECOND_US);
	ck_assert(members_tell_farthest(&members, 11 * SECOND_US, &message));
	ck_assert(!members_tell_farthest(&members, 12 * SECOND_US, &message));
	members_note_distance(&members, &member, 100 * SECOND_US);
	ck_assert(members_tell_farthest(&members, 159 * SECOND_US, &message));
	ck_assert(!members_tell_farthest(&members, 160 * SECOND_US, &message));
}
END_TEST

START_TEST(a_measured_member_is_never_unknown)
{
	struct member member = {0};

	member_measured(&member, 0);
	ck_assert_uint_ne(member.rtt_us, 0);
	for (int i = 0; i < 100; i++)
		member_measured(&member, 0);
	ck_assert_uint_ne(member.rtt_us, 0);
}
END_TEST

/* --- near and far --- */

START_TEST(one_short_round_trip_shows_that_a_member_is_near)
{
	struct member member = measured(10, 50000, 0);

	ck_assert(!member_is_near(&member));
	member_measured(&member, 4000);
	ck_assert(member_is_near(&member) && member_is_located(&member));
	for (int i = 0; i < 5; i++)
		member_measured(&member, 12000);
	ck_assert(member_is_near(&member));
}
END_TEST

START_TEST(long_round_trips_that_are_alike_show_that_a_member_is_far)
{
	struct member member = measured(3, 80000, 2000);

	ck_assert(member_may_be_far(&member));
	ck_assert(!member_is_far(&member) && !member_is_located(&member));
	member_measured(&member, 80000);
	ck_assert(member_is_far(&member) && member_is_located(&member));
}
END_TEST

START_TEST(load_does_not_look_like_distance)
{
	struct member member = measured(100, 11000, 2000);

	ck_assert(member_may_be_far(&member));
	ck_assert(!member_is_far(&member));
}
END_TEST

START_TEST(a_member_that_moves_away_is_far_in_the_end)
{
	struct member member = measured(1, 300, 0);

	for (int i = 0; i < 200; i++)
		member_measured(&member, 80000);
	ck_assert(member_is_far(&member));
}
END_TEST

START_TEST(nothing_is_known_of_who_was_never_measured)
{
	struct member member = {0};

	ck_assert(!member_is_near(&member) && !member_is_far(&member));
	ck_assert(!member_may_be_far(&member) && !member_is_located(&member));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("distance");
	TCase *rtt = add_case(suite, "round trips");
	TCase *tcase = add_case(suite, "near and far");

	tcase_add_test(rtt, the_first_round_trip_is_the_estimate);
	tcase_add_test(rtt, later_round_trips_move_the_estimate_by_an_eighth);
	tcase_add_test(rtt, a_steady_round_trip_is_learned);
	tcase_add_test(rtt, only_a_near_sample_restarts_an_inflated_estimate);
	tcase_add_test(
		rtt, a_long_round_trip_is_gossiped_for_as_long_as_it_was_observed);
	tcase_add_test(rtt, a_far_member_is_measured_again_after_a_late_response);
	tcase_add_test(rtt, a_measured_member_is_never_unknown);
	tcase_add_test(tcase, one_short_round_trip_shows_that_a_member_is_near);
	tcase_add_test(
		tcase, long_round_trips_that_are_alike_show_that_a_member_is_far);
	tcase_add_test(tcase, load_does_not_look_like_distance);
	tcase_add_test(tcase, a_member_that_moves_away_is_far_in_the_end);
	tcase_add_test(tcase, nothing_is_known_of_who_was_never_measured);
	return run_suite(suite);
}
