/* SPDX-License-Identifier: MIT */
#include <stdio.h>

#include "gossip/node_parts.h"
#include "lan.h"
#include "run.h"
#include "sample.h"
#include "wire/member_info.h"

/* Who is forgotten, and who gets a place among the members. */

static struct lan lan;

static void
start_named(unsigned number, const char *name, size_t member_count_max)
{
	struct settings settings = sample_settings(number);

	settings.member_count_max = member_count_max;
	settings.name = name;
	lan_start(&lan, number, &settings);
	if (number > 1)
		lan_join(&lan, number, 1);
}

static void
start(unsigned number, size_t member_count_max)
{
	start_named(number, sample_name(number), member_count_max);
}

static void
set_up(void)
{
	lan_init(&lan);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* Three nodes, of which the last is dead. */
static void
lose_the_third(void)
{
	for (unsigned i = 1; i <= 3; i++)
		start(i, 16);
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 3, "@n3/role", "db");
	lan_run_ms(&lan, 1000);
	lan_kill(&lan, 3);
	lan_run_ms(&lan, 20000);
	for (unsigned i = 1; i <= 2; i++)
		ck_assert_int_eq(lan_state(&lan, i, 3), MEMBER_DEAD);
}

static enum err
forget(unsigned number, const char *member, size_t *ret_count)
{
	return node_forget(lan.nodes[number], bytes_of_string(member),
		lan_now(&lan, number), ret_count);
}

/* How the node sees that member, which it must know. */
static struct member_view
view_of(unsigned number, unsigned of)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(lan.nodes[number], &cursor, &view))
		if (short_id_of(view.id) == sample_short_id(of))
			return view;
	ck_abort_msg("node %u does not know %u", number, of);
	return view;
}

START_TEST(who_is_dead_is_forgotten_by_all_with_its_facts)
{
	struct item item;
	size_t count = 0;

	lose_the_third();
	ck_assert_int_eq(
		node_get(lan.nodes[2], bytes_of_string("@n3/role"), true, &item),
		ERR_OK);
	ck_assert_int_eq(forget(1, "n3", &count), ERR_OK);
	ck_assert_uint_eq(count, 1);
	lan_run_ms(&lan, 100);
	for (unsigned i = 1; i <= 2; i++) {
		ck_assert_int_eq(lan_state(&lan, i, 3), MEMBER_STATE_COUNT);
		ck_assert_int_eq(node_get(lan.nodes[i], bytes_of_string("@n3/role"),
					 true, &item),
			ERR_NOT_FOUND);
	}
	lan_run_ms(&lan, 60000);
	ck_assert_int_eq(lan_state(&lan, 2, 3), MEMBER_STATE_COUNT);
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(who_was_forgotten_and_comes_back_is_a_member)
{
	size_t count;

	lose_the_third();
	ck_assert_int_eq(forget(1, "n3", &count), ERR_OK);
	lan_run_ms(&lan, 1000);
	start(3, 16);
	lan_run_ms(&lan, 5000);
	for (unsigned i = 1; i <= 2; i++)
		ck_assert_int_eq(lan_state(&lan, i, 3), MEMBER_ALIVE);
	lan_set(&lan, 3, "@n3/role", "web");
	lan_run_ms(&lan, 1000);
	lan_expect(&lan, 2, "@n3/role", "web");
	lan_expect_agreement(&lan);
}
END_TEST

/* It never ended, and nobody has to start it again. */
START_TEST(who_was_only_cut_off_comes_back_after_it_was_forgotten)
{
	size_t count;

	for (unsigned i = 1; i <= 3; i++)
		start(i, 16);
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 3, "@n3/role", "db");
	lan_cut(&lan, 1, 3, true);
	lan_cut(&lan, 2, 3, true);
	lan_run_ms(&lan, 20000);
	ck_assert_int_eq(forget(2, "n3", &count), ERR_OK);
	lan_run_ms(&lan, 1000);
	ck_assert_int_eq(lan_state(&lan, 1, 3), MEMBER_STATE_COUNT);
	lan_cut(&lan, 1, 3, false);
	lan_cut(&lan, 2, 3, false);
	lan_run_ms(&lan, 10000);
	for (unsigned i = 1; i <= 2; i++) {
		ck_assert_int_eq(lan_state(&lan, i, 3), MEMBER_ALIVE);
		lan_expect(&lan, i, "@n3/role", "db");
	}
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(who_may_be_alive_is_not_forgotten)
{
	size_t count = 7;

	start(1, 16);
	start(2, 16);
	lan_run_ms(&lan, 1000);
	ck_assert_int_eq(forget(1, "n2", &count), ERR_CONFLICT);
	ck_assert_int_eq(forget(1, "n1", &count), ERR_CONFLICT);
	ck_assert_int_eq(forget(1, "n3", &count), ERR_NOT_FOUND);
	ck_assert_uint_eq(count, 7);
	ck_assert_int_eq(lan_state(&lan, 1, 2), MEMBER_ALIVE);
}
END_TEST

START_TEST(of_one_name_all_who_are_dead_are_forgotten)
{
	size_t count = 0;

	for (unsigned i = 1; i <= 5; i++)
		start_named(i, i < 3 ? sample_name(i) : "web", 16);
	lan_run_ms(&lan, 1000);
	lan_kill(&lan, 3);
	lan_kill(&lan, 4);
	lan_run_ms(&lan, 20000);
	ck_assert(view_of(1, 3).is_replaced);
	ck_assert_int_eq(forget(1, "web", &count), ERR_OK);
	ck_assert_uint_eq(count, 2);
	ck_assert_int_eq(lan_state(&lan, 1, 3), MEMBER_STATE_COUNT);
	ck_assert_int_eq(lan_state(&lan, 1, 4), MEMBER_STATE_COUNT);
	ck_assert_int_eq(lan_state(&lan, 1, 5), MEMBER_ALIVE);
}
END_TEST

START_TEST(an_id_names_one_member)
{
	char id[2 * NODE_ID_SIZE + 1];
	size_t count = 0;

	lose_the_third();
	for (size_t i = 0; i < NODE_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x", view_of(1, 3).id[i]);
	ck_assert_int_eq(forget(1, id, &count), ERR_OK);
	ck_assert_int_eq(lan_state(&lan, 1, 3), MEMBER_STATE_COUNT);
}
END_TEST

START_TEST(it_is_known_since_when_somebody_is_gone)
{
	struct member_view view;
	uint64_t forget_after_ms = sample_settings(1).forget_after_ms;

	lose_the_third();
	lan_run_ms(&lan, 60000);
	view = view_of(2, 3);
	ck_assert_uint_ge(view.gone_ms, 60000);
	ck_assert_uint_le(view.gone_ms, 80000);
	ck_assert_uint_eq(view.gone_ms + view.forget_ms, forget_after_ms);
	ck_assert(!view.is_replaced);
}
END_TEST

/* Its record expires shortly before the member is removed. */
START_TEST(the_time_since_a_death_never_shrinks)
{
	uint64_t gone_ms = 0;

	for (unsigned i = 1; i <= 3; i++) {
		start(i, 3);
		lan.nodes[i]->settings.forget_after_ms = 10250;
	}
	lan_run_ms(&lan, 1000);
	lan_kill(&lan, 3);
	while (lan_state(&lan, 2, 3) != MEMBER_STATE_COUNT) {
		ck_assert_uint_ge(view_of(2, 3).gone_ms, gone_ms);
		gone_ms = view_of(2, 3).gone_ms;
		lan_run_ms(&lan, 10);
	}
	ck_assert_uint_eq(gone_ms, 10250);
}
END_TEST

/* --- places --- */

START_TEST(the_dead_make_room)
{
	for (unsigned i = 1; i <= 3; i++)
		start(i, 3);
	lan_run_ms(&lan, 1000);
	lan_kill(&lan, 3);
	lan_run_ms(&lan, 20000);
	start(4, 3);
	lan_run_ms(&lan, 2000);
	for (unsigned i = 1; i <= 2; i++) {
		ck_assert_int_eq(lan_state(&lan, i, 4), MEMBER_ALIVE);
		ck_assert_int_eq(lan_state(&lan, i, 3), MEMBER_STATE_COUNT);
		ck_assert_uint_eq(lan.notices[i][NOTICE_MEMBERS_FULL], 0);
	}
	lan_expect_agreement(&lan);
}
END_TEST

static size_t
left_out_count(unsigned number)
{
	struct status status;

	node_status(lan.nodes[number], &status);
	ck_assert((status.left_out[0] != '\0') == (status.left_out_count != 0));
	return status.left_out_count;
}

START_TEST(that_there_is_no_room_is_told_on_both_sides)
{
	for (unsigned i = 1; i <= 4; i++)
		start(i, 3);
	lan_run_ms(&lan, 120000);
	for (unsigned i = 1; i <= 4; i++) {
		ck_assert_uint_eq(left_out_count(i), 1);
		ck_assert_uint_eq(lan.notices[i][NOTICE_MEMBERS_FULL], 1);
	}
}
END_TEST

static bool
is_unasked(unsigned number)
{
	struct status status;

	node_status(lan.nodes[number], &status);
	return status.is_unasked;
}

/* Its own limit is higher, so it has a place for all of them. */
START_TEST(who_has_no_place_anywhere_notices)
{
	start(1, 2);
	lan_run_ms(&lan, 60000);
	start(2, 2);
	lan_run_ms(&lan, 1000);
	ck_assert(!is_unasked(1));
	start(3, 16);
	for (int i = 0; i < 60; i++) {
		lan_run_ms(&lan, 1000);
		ck_assert(!is_unasked(1) && !is_unasked(2));
		ck_assert(i > 25 || !is_unasked(3));
	}
	ck_assert_uint_eq(left_out_count(3), 0);
	ck_assert_uint_eq(left_out_count(1), 1);
	ck_assert(is_unasked(3));
	ck_assert_uint_eq(lan.notices[3][NOTICE_UNASKED], 1);
}
END_TEST

/* Others may be known from the disk. */
START_TEST(who_has_just_started_leaves_the_others_some_time)
{
	start(1, 16);
	sample_join(lan.nodes[1], 2, lan_now(&lan, 1));
	ck_assert(!is_unasked(1));
}
END_TEST

START_TEST(who_had_no_place_gets_the_next_that_is_free)
{
	for (unsigned i = 1; i <= 4; i++)
		start(i, 3);
	lan_run_ms(&lan, 2000);
	ck_assert_int_eq(lan_state(&lan, 1, 4), MEMBER_STATE_COUNT);
	lan_kill(&lan, 2);
	lan_run_ms(&lan, 20000);
	ck_assert_int_eq(lan_state(&lan, 1, 4), MEMBER_ALIVE);
	for (unsigned i = 1; i <= 4; i++)
		if (i != 2)
			ck_assert_uint_eq(left_out_count(i), 0);
}
END_TEST

/* --- what else a member is known by --- */

START_TEST(a_difference_is_told_when_it_lasts)
{
	for (unsigned i = 1; i <= 2; i++)
		start(i, 16);
	lan_run_ms(&lan, 2000);
	lan_set(&lan, 1, "a", "x");
	lan_run_ms(&lan, 5000);
	ck_assert_uint_eq(view_of(1, 2).differs_us, 0);
	ck_assert_uint_eq(view_of(2, 1).differs_us, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("roster_room");
	TCase *forgetting = add_case(suite, "forgetting");
	TCase *places = add_case(suite, "places");

	tcase_add_checked_fixture(forgetting, set_up, tear_down);
	tcase_add_test(forgetting, who_is_dead_is_forgotten_by_all_with_its_facts);
	tcase_add_test(forgetting, who_was_forgotten_and_comes_back_is_a_member);
	tcase_add_test(
		forgetting, who_was_only_cut_off_comes_back_after_it_was_forgotten);
	tcase_add_test(forgetting, who_may_be_alive_is_not_forgotten);
	tcase_add_test(forgetting, of_one_name_all_who_are_dead_are_forgotten);
	tcase_add_test(forgetting, an_id_names_one_member);
	tcase_add_test(forgetting, it_is_known_since_when_somebody_is_gone);
	tcase_add_test(forgetting, the_time_since_a_death_never_shrinks);
	tcase_add_checked_fixture(places, set_up, tear_down);
	tcase_add_test(places, the_dead_make_room);
	tcase_add_test(places, that_there_is_no_room_is_told_on_both_sides);
	tcase_add_test(places, who_has_no_place_anywhere_notices);
	tcase_add_test(places, who_has_just_started_leaves_the_others_some_time);
	tcase_add_test(places, who_had_no_place_gets_the_next_that_is_free);
	tcase_add_test(places, a_difference_is_told_when_it_lasts);
	return run_suite(suite);
}
