/* SPDX-License-Identifier: MIT */
#include "plumtree_bench.h"

#include <stdio.h>

#include "base/hash.h"
#include "gossip/membership/borders.h"

/* How a write gets from one zone to another. The node and members 2 to 4 are in one
 * zone, and members 5 and 6 in another, to which the node has the main link, the spare
 * one or none. */

/* The name of a zone for which the node has that place among those of its own. */
static const char *
find_zone(size_t place)
{
	static char name[8];

	for (unsigned i = 0;; i++) {
		size_t before = 0;
		uint64_t zone;

		snprintf(name, sizeof(name), "y%u", i);
		zone = hash_bytes(bytes_of_string(name), 0);
		for (unsigned j = 2; j <= 4; j++)
			before += border_rank(bench_member(&bench, j), zone) >
				  border_rank(bench.node->members.self, zone);
		if (before == place)
			return name;
	}
}

/* Whom the link leads to. */
static unsigned other_end;

static void
set_up_with(size_t place)
{
	const char *zone;

	set_up();
	zone = find_zone(place);
	for (unsigned i = 5; i <= 6; i++)
		sample_join_zone(bench.node, i, zone, bench_now(&bench));
	other_end = link_to(5) != NULL ? 5 : 6;
	wait_until_quiet();
	if (place < BORDER_LINK_COUNT)
		ck_assert_int_eq(
			link_to(other_end)->link, place == 0 ? LINK_MAIN : LINK_SPARE);
}

static void
set_up_main(void)
{
	set_up_with(0);
	ck_assert_ptr_null(link_to(11 - other_end));
}

static void
set_up_spare(void)
{
	set_up_with(1);
	ck_assert_ptr_null(link_to(11 - other_end));
}

static void
set_up_other(void)
{
	set_up_with(2);
	ck_assert_ptr_null(link_to(5));
	ck_assert_ptr_null(link_to(6));
}

/* The record goes so many times to members of the other zone, and all of these times
 * over the link. */
static void
expect_crossing(uint64_t hash, size_t times)
{
	ck_assert_uint_eq(sent_record_count(sent, hash, other_end), times);
	ck_assert_uint_eq(sent_record_count(sent, hash, 11 - other_end), 0);
	if (times != 0)
		ck_assert_int_eq(
			sent_message(sent, MESSAGE_RECORD, other_end).record.course,
			COURSE_ACROSS);
}

/* --- the main link --- */

START_TEST(a_write_crosses_the_border_once)
{
	uint64_t hash = bench_set(&bench, "k", "v");

	expect_crossing(hash, 1);
	ck_assert_int_eq(
		sent_message(sent, MESSAGE_RECORD, 2).record.course, COURSE_WIDE);
	for (int i = 0; i < 50; i++) {
		bench_pass_us(&bench, 10 * MS_US);
		expect_crossing(hash, 0);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, other_end), 0);
	}
}
END_TEST

START_TEST(a_write_of_a_fellow_crosses_too)
{
	struct record_view view = write_of_2(2);

	tell_record(2, &view, 0, COURSE_WIDE);
	expect_crossing(hash_of(&view), 1);
}
END_TEST

START_TEST(what_came_from_another_zone_does_not_cross)
{
	struct record_view view = write_of_2(2);

	tell_record(2, &view, 4, COURSE_WITHIN);
	expect_crossing(hash_of(&view), 0);
	ck_assert_uint_eq(sent_record_count(sent, hash_of(&view), 3), 1);
	ck_assert_uint_eq(sent_message(sent, MESSAGE_RECORD, 3).record.hops, 5);
	ck_assert_int_eq(
		sent_message(sent, MESSAGE_RECORD, 3).record.course, COURSE_WITHIN);
}
END_TEST

START_TEST(what_came_by_a_stream_crosses)
{
	struct record_view view = write_of_2(2);

	take_streamed(&view);
	expect_crossing(hash_of(&view), 1);
}
END_TEST

START_TEST(a_record_too_large_for_a_packet_is_announced_over_the_main_link)
{
	static char value[2000];
	struct record_view view;

	memset(value, 'v', sizeof(value) - 1);
	view = bench_write(&bench, 2, "large", value);
	take_streamed(&view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_LARGE, other_end), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_LARGE, 11 - other_end), 0);
}
END_TEST

START_TEST(a_prune_does_not_close_the_main_link)
{
	tell_prune(other_end);
	expect_crossing(bench_set(&bench, "k", "v"), 1);
}
END_TEST

START_TEST(while_datagrams_are_lost_the_main_link_announces_too)
{
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, IHAVE_INTERVAL_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, other_end), 1);
}
END_TEST

/* --- the spare link --- */

START_TEST(over_the_spare_link_a_write_is_only_announced)
{
	uint64_t hash = bench_set(&bench, "k", "v");

	expect_crossing(hash, 0);
	bench_pass_us(&bench, QUIET_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, other_end), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, other_end), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 11 - other_end), 0);
}
END_TEST

START_TEST(what_came_from_another_zone_is_not_announced_there)
{
	struct record_view view = write_of_2(2);

	tell_record(2, &view, 4, COURSE_WITHIN);
	for (int i = 0; i < 50; i++) {
		bench_pass_us(&bench, 10 * MS_US);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, other_end), 0);
	}
}
END_TEST

START_TEST(a_graft_over_a_border_is_answered_and_opens_no_link)
{
	uint64_t hash = bench_set(&bench, "k", "v");

	tell_hash(other_end, MESSAGE_GRAFT, hash);
	expect_crossing(hash, 1);
	expect_crossing(bench_set(&bench, "l", "v"), 0);
}
END_TEST

/* --- what comes over a border --- */

START_TEST(what_came_over_a_border_spreads_as_if_written_here)
{
	struct record_view view = bench_write(&bench, 5, "k", "v");

	tell_record(other_end, &view, 7, COURSE_ACROSS);
	expect_crossing(hash_of(&view), 0);
	for (unsigned i = 2; i <= 4; i++) {
		struct message message = sent_message(sent, MESSAGE_RECORD, i);

		ck_assert_uint_eq(sent_record_count(sent, hash_of(&view), i), 1);
		ck_assert_uint_eq(message.record.hops, 0);
		ck_assert_int_eq(message.record.course, COURSE_WITHIN);
	}
}
END_TEST

START_TEST(who_asks_for_it_later_keeps_it_within_the_zone)
{
	struct record_view view = bench_write(&bench, 5, "k", "v");

	tell_record(other_end, &view, 0, COURSE_ACROSS);
	tell_hash(3, MESSAGE_GRAFT, hash_of(&view));
	ck_assert_int_eq(
		sent_message(sent, MESSAGE_RECORD, 3).record.course, COURSE_WITHIN);
}
END_TEST

START_TEST(a_second_copy_over_a_border_is_no_reason_for_a_prune)
{
	struct record_view view = bench_write(&bench, 5, "k", "v");

	tell_record(2, &view, 0, COURSE_WITHIN);
	tell_record(other_end, &view, 0, COURSE_ACROSS);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
}
END_TEST

/* --- zones with a single member --- */

START_TEST(the_only_link_also_announces)
{
	static const char *const zones[] = {"a", "b", "c"};
	uint64_t hash;

	for (unsigned i = 2; i <= 4; i++)
		sample_join_zone(bench.node, i, zones[i - 2], bench_now(&bench));
	wait_until_quiet();
	hash = bench_set(&bench, "k", "v");
	for (unsigned i = 2; i <= 4; i++)
		ck_assert_uint_eq(sent_record_count(sent, hash, i), 1);
	bench_pass_us(&bench, QUIET_US);
	for (unsigned i = 2; i <= 4; i++)
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, i), 1);
}
END_TEST

/* --- the other members --- */

START_TEST(who_has_no_link_sends_nothing_across)
{
	uint64_t hash = bench_set(&bench, "k", "v");

	expect_crossing(hash, 0);
	for (int i = 0; i < 50; i++) {
		bench_pass_us(&bench, 10 * MS_US);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 5), 0);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 6), 0);
	}
}
END_TEST

static void
add_main(Suite *suite)
{
	TCase *tcase = add_case(suite, "main link");

	tcase_add_checked_fixture(tcase, set_up_main, tear_down);
	tcase_add_test(tcase, a_write_crosses_the_border_once);
	tcase_add_test(tcase, a_write_of_a_fellow_crosses_too);
	tcase_add_test(tcase, what_came_from_another_zone_does_not_cross);
	tcase_add_test(tcase, what_came_by_a_stream_crosses);
	tcase_add_test(
		tcase, a_record_too_large_for_a_packet_is_announced_over_the_main_link);
	tcase_add_test(tcase, a_prune_does_not_close_the_main_link);
	tcase_add_test(tcase, while_datagrams_are_lost_the_main_link_announces_too);
	tcase_add_test(tcase, what_came_over_a_border_spreads_as_if_written_here);
	tcase_add_test(tcase, who_asks_for_it_later_keeps_it_within_the_zone);
	tcase_add_test(tcase, a_second_copy_over_a_border_is_no_reason_for_a_prune);
}

static void
add_others(Suite *suite)
{
	TCase *spare = add_case(suite, "spare link");
	TCase *single = add_case(suite, "single members");
	TCase *none = add_case(suite, "no link");

	tcase_add_checked_fixture(spare, set_up_spare, tear_down);
	tcase_add_test(spare, over_the_spare_link_a_write_is_only_announced);
	tcase_add_test(spare, what_came_from_another_zone_is_not_announced_there);
	tcase_add_test(spare, a_graft_over_a_border_is_answered_and_opens_no_link);
	tcase_add_checked_fixture(single, set_up, tear_down);
	tcase_add_test(single, the_only_link_also_announces);
	tcase_add_checked_fixture(none, set_up_other, tear_down);
	tcase_add_test(none, who_has_no_link_sends_nothing_across);
}

int
main(void)
{
	Suite *suite = suite_create("plumtree zones");

	add_main(suite);
	add_others(suite);
	return run_suite(suite);
}
