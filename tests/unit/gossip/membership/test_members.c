/* SPDX-License-Identifier: MIT */
#include "gossip/membership/members.h"

#include <signal.h>

#include "gossip/membership/distance.h"

#include "run.h"
#include "sample.h"

#define COUNT_MAX 5

static struct members members;
static uint64_t last_stamp;

static void
set_up(void)
{
	members_init(&members, COUNT_MAX);
}

static void
tear_down(void)
{
	members_check(&members);
	members_fini(&members);
}

static struct member *
put_info(unsigned number, const struct member_info *info)
{
	struct settings settings = sample_settings(number);
	struct member *member =
		members_put(&members, settings.identity.id, info, ++last_stamp);

	members_check(&members);
	return member;
}

static struct member *
put(unsigned number, enum member_state state)
{
	struct member_info info = sample_info(number);
	struct member *member = put_info(number, &info);

	member_set_state(&members, member, state);
	members_check(&members);
	return member;
}

static struct member *
put_named(unsigned number, const char *name, enum member_state state)
{
	struct member_info info = sample_info(number);

	info.name = bytes_of_string(name);

	struct member *member = put_info(number, &info);

	member_set_state(&members, member, state);
	return member;
}

START_TEST(a_short_id_is_the_beginning_of_an_id)
{
	uint8_t id[NODE_ID_SIZE] = {1, 2, 0, 0, 0, 0, 0, 0, 9, 9};

	ck_assert_uint_eq(short_id_of(id), 0x0201);
}
END_TEST

START_TEST(a_short_id_is_never_zero)
{
	uint8_t id[NODE_ID_SIZE] = {[15] = 1};

	ck_assert_uint_ne(short_id_of(id), 0);
}
END_TEST

START_TEST(a_member_is_found_by_its_short_id_and_its_start)
{
	struct member *member = put(3, MEMBER_ALIVE);

	ck_assert_ptr_eq(members_find(&members, sample_short_id(3)), member);
	ck_assert_ptr_eq(members_find_start(&members, sample_start(3)), member);
	ck_assert_ptr_null(members_find(&members, sample_short_id(4)));
	ck_assert_ptr_null(members_find_start(&members, sample_start(4)));
}
END_TEST

START_TEST(a_member_is_what_its_record_says)
{
	struct member *member = put(3, MEMBER_ALIVE);
	struct address address = sample_address(3);

	ck_assert_str_eq(member->name, "n3");
	ck_assert_str_eq(member->zone, "z");
	ck_assert_str_eq(member->software, "test");
	ck_assert(address_equal(&member->address, &address));
	ck_assert_uint_eq(member->start, sample_start(3));
	ck_assert_uint_eq(member->stamp, last_stamp);
}
END_TEST

START_TEST(a_later_record_changes_the_member_in_place)
{
	struct member *member = put(3, MEMBER_ALIVE);
	struct member_info info = sample_info(3);

	put(4, MEMBER_ALIVE);
	info.name = bytes_of_string("zulu");
	info.zone = bytes_of_string("");
	info.address = sample_address(9);
	info.start = 77;
	ck_assert_ptr_eq(put_info(3, &info), member);
	ck_assert_str_eq(member->name, "zulu");
	ck_assert_str_eq(member->zone, "");
	ck_assert_uint_eq(member->stamp, last_stamp);
	ck_assert_ptr_eq(members.sorted[1], member);
	ck_assert_ptr_eq(members_find_start(&members, 77), member);
	ck_assert_ptr_null(members_find_start(&members, sample_start(3)));
	ck_assert_uint_eq(members.count, 2);
}
END_TEST

START_TEST(a_new_start_is_observed_anew)
{
	struct member *member = put(3, MEMBER_ALIVE);
	struct member_info info = sample_info(3);

	member_measured(member, 1000);
	put_info(3, &info);
	ck_assert_uint_eq(member->rtt_us, 1000);
	info.start++;
	put_info(3, &info);
	ck_assert_uint_eq(member->rtt_us, 0);
}
END_TEST

START_TEST(members_stand_in_order_of_name)
{
	put_named(1, "delta", MEMBER_ALIVE);
	put_named(2, "alpha", MEMBER_DEAD);
	put_named(3, "charlie", MEMBER_ALIVE);
	put_named(4, "alphabet", MEMBER_ALIVE);
	ck_assert_str_eq(members.sorted[0]->name, "alpha");
	ck_assert_str_eq(members.sorted[1]->name, "alphabet");
	ck_assert_str_eq(members.sorted[2]->name, "charlie");
	ck_assert_str_eq(members.sorted[3]->name, "delta");
}
END_TEST

START_TEST(each_state_is_counted)
{
	put(1, MEMBER_ALIVE);
	put(2, MEMBER_SUSPECT);
	put(3, MEMBER_DEAD);

	struct member *member = put(4, MEMBER_LEFT);

	ck_assert_uint_eq(members.state_count[MEMBER_ALIVE], 1);
	ck_assert_uint_eq(members.state_count[MEMBER_SUSPECT], 1);
	ck_assert_uint_eq(members.state_count[MEMBER_DEAD], 1);
	ck_assert_uint_eq(members.state_count[MEMBER_LEFT], 1);
	member_set_state(&members, member, MEMBER_ALIVE);
	ck_assert_uint_eq(members.state_count[MEMBER_LEFT], 0);
	ck_assert_uint_eq(members.state_count[MEMBER_ALIVE], 2);
}
END_TEST

START_TEST(who_is_suspected_still_lives)
{
	ck_assert(member_is_live(put(1, MEMBER_ALIVE)));
	ck_assert(member_is_live(put(2, MEMBER_SUSPECT)));
	ck_assert(!member_is_live(put(3, MEMBER_DEAD)));
	ck_assert(!member_is_live(put(4, MEMBER_LEFT)));
	ck_assert_uint_eq(members.live_count, 2);
}
END_TEST

START_TEST(live_members_follow_this_one_in_order_of_name)
{
	struct member *one = put_named(1, "alpha", MEMBER_ALIVE);
	struct member *three = put_named(3, "delta", MEMBER_SUSPECT);

	members.self = put_named(2, "charlie", MEMBER_ALIVE);
	put_named(4, "bravo", MEMBER_DEAD);
	put_named(5, "echo", MEMBER_LEFT);
	ck_assert_uint_eq(members_other_live_count(&members), 2);
	ck_assert_ptr_eq(members_after_self(&members, 1), three);
	ck_assert_ptr_eq(members_after_self(&members, 2), one);
}
END_TEST

START_TEST(a_member_that_leaves_keeps_its_place_among_the_live)
{
	struct member *one = put_named(1, "alpha", MEMBER_ALIVE);
	struct member *three = put_named(3, "delta", MEMBER_ALIVE);

	members.self = put_named(2, "charlie", MEMBER_LEFT);
	ck_assert_uint_eq(members_other_live_count(&members), 2);
	ck_assert_ptr_eq(members_after_self(&members, 1), three);
	ck_assert_ptr_eq(members_after_self(&members, 2), one);
	member_set_state(&members, one, MEMBER_DEAD);
	ck_assert_uint_eq(members_other_live_count(&members), 1);
	ck_assert_ptr_eq(members_after_self(&members, 1), three);
}
END_TEST

START_TEST(nobody_else_is_live_around_a_node_alone)
{
	members.self = put(1, MEMBER_ALIVE);
	put(2, MEMBER_DEAD);
	ck_assert_uint_eq(members_other_live_count(&members), 0);
}
END_TEST

START_TEST(the_latest_word_of_a_death_is_remembered)
{
	struct member *member = put(3, MEMBER_SUSPECT);
	struct member_info info = sample_info(3);

	ck_assert(!member->told_dead);
	info.claim = CLAIM_DEAD;
	put_info(3, &info);
	ck_assert(member->told_dead);
	ck_assert(member_is_live(member));
	info.claim = CLAIM_ALIVE;
	put_info(3, &info);
	ck_assert(!member->told_dead);
}
END_TEST

START_TEST(a_live_member_of_the_same_name_is_a_namesake)
{
	struct member *one = put_named(1, "web", MEMBER_ALIVE);
	struct member *two = put_named(2, "web", MEMBER_ALIVE);
	struct member *three = put_named(3, "webs", MEMBER_ALIVE);

	ck_assert_ptr_eq(members_find_namesake(&members, one), two);
	ck_assert_ptr_eq(members_find_namesake(&members, two), one);
	ck_assert_ptr_null(members_find_namesake(&members, three));
	member_set_state(&members, two, MEMBER_DEAD);
	ck_assert_ptr_null(members_find_namesake(&members, one));
	ck_assert_ptr_eq(members_find_namesake(&members, two), one);
}
END_TEST

START_TEST(a_live_namesake_is_found_among_dead_ones)
{
	struct member *members_of_name[COUNT_MAX];

	for (unsigned i = 0; i < COUNT_MAX; i++)
		members_of_name[i] = put_named(i + 1, "web", MEMBER_DEAD);
	for (unsigned i = 0; i < COUNT_MAX; i++) {
		member_set_state(&members, members_of_name[i], MEMBER_ALIVE);
		for (unsigned j = 0; j < COUNT_MAX; j++)
			ck_assert_ptr_eq(
				members_find_namesake(&members, members_of_name[j]),
				i == j ? NULL : members_of_name[i]);
		member_set_state(&members, members_of_name[i], MEMBER_DEAD);
	}
}
END_TEST

START_TEST(there_is_room_for_as_many_as_the_limit_says)
{
	for (unsigned i = 1; i < COUNT_MAX; i++)
		put(i, MEMBER_ALIVE);
	ck_assert(!members_are_full(&members));
	put(COUNT_MAX, MEMBER_ALIVE);
	ck_assert(members_are_full(&members));
}
END_TEST

START_TEST(a_removed_member_is_unknown)
{
	put(1, MEMBER_ALIVE);
	members_remove(&members, put(2, MEMBER_DEAD));
	members_check(&members);
	ck_assert_uint_eq(members.count, 1);
	ck_assert_ptr_null(members_find(&members, sample_short_id(2)));
	ck_assert_ptr_null(members_find_start(&members, sample_start(2)));
	ck_assert_uint_eq(members.state_count[MEMBER_DEAD], 0);
}
END_TEST

/* --- one start under two ids, as when a copy drew a new one --- */

START_TEST(of_two_members_with_one_start_the_last_is_found_by_it)
{
	struct member_info info = sample_info(3);

	put_info(3, &info);

	struct member *other = put_info(4, &info);

	ck_assert_ptr_eq(members_find_start(&members, info.start), other);
	members_remove(&members, members_find(&members, sample_short_id(3)));
	ck_assert_ptr_eq(members_find_start(&members, info.start), other);
}
END_TEST

START_TEST(of_members_with_one_start_the_live_one_is_found_by_it)
{
	struct member_info info = sample_info(3);
	struct member *other;

	put(4, MEMBER_ALIVE);
	other = put_info(4, &info);
	put(3, MEMBER_ALIVE);
	ck_assert_ptr_ne(members_find_start(&members, info.start), other);
	info.claim = CLAIM_LEFT;
	member_set_state(&members, put_info(3, &info), MEMBER_LEFT);
	ck_assert_ptr_eq(members_find_start(&members, info.start), other);
	members_remove(&members, members_find(&members, sample_short_id(3)));
	ck_assert_ptr_eq(members_find_start(&members, info.start), other);
}
END_TEST

START_TEST(a_dead_member_is_found_by_its_start)
{
	struct member_info info = sample_info(3);

	put(3, MEMBER_ALIVE);
	info.claim = CLAIM_DEAD;
	ck_assert_ptr_eq(put_info(3, &info), members_find_start(&members, info.start));
}
END_TEST

START_TEST(nobody_else_is_found_by_the_start_of_this_node)
{
	struct member_info info = sample_info(1);

	members.self = put(1, MEMBER_ALIVE);
	put_info(2, &info);
	ck_assert_ptr_eq(members_find_start(&members, info.start), members.self);
}
END_TEST

START_TEST(this_node_takes_another_id)
{
	uint8_t id[NODE_ID_SIZE] = {9, 8, 7};

	members.self = put(1, MEMBER_ALIVE);
	put(2, MEMBER_ALIVE);
	members_rename_self(&members, id);
	members_check(&members);
	ck_assert_ptr_null(members_find(&members, sample_short_id(1)));
	ck_assert_ptr_eq(members_find(&members, short_id_of(id)), members.self);
	ck_assert_ptr_eq(members_find_start(&members, sample_start(1)), members.self);
	ck_assert_uint_eq(members.live_count, 2);
}
END_TEST

START_TEST(this_node_cannot_be_removed)
{
	members.self = put(1, MEMBER_ALIVE);
	members_remove(&members, members.self);
}
END_TEST

START_TEST(a_member_can_be_told_on)
{
	struct member_info info = sample_info(3);

	info.start = 4;

	struct member_info told = member_info_of(put_info(3, &info), CLAIM_DEAD);

	ck_assert_int_eq(told.claim, CLAIM_DEAD);
	ck_assert_uint_eq(told.start, 4);
	ck_assert(bytes_equal(told.name, bytes_of_string("n3")));
	ck_assert(bytes_equal(told.zone, bytes_of_string("z")));
	ck_assert(address_equal(&told.address, &info.address));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("members");
	TCase *tcase = add_case(suite, "members");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_short_id_is_the_beginning_of_an_id);
	tcase_add_test(tcase, a_short_id_is_never_zero);
	tcase_add_test(tcase, a_member_is_found_by_its_short_id_and_its_start);
	tcase_add_test(tcase, a_member_is_what_its_record_says);
	tcase_add_test(tcase, a_later_record_changes_the_member_in_place);
	tcase_add_test(tcase, a_new_start_is_observed_anew);
	tcase_add_test(tcase, members_stand_in_order_of_name);
	tcase_add_test(tcase, each_state_is_counted);
	tcase_add_test(tcase, who_is_suspected_still_lives);
	tcase_add_test(tcase, live_members_follow_this_one_in_order_of_name);
	tcase_add_test(tcase, a_member_that_leaves_keeps_its_place_among_the_live);
	tcase_add_test(tcase, nobody_else_is_live_around_a_node_alone);
	tcase_add_test(tcase, the_latest_word_of_a_death_is_remembered);
	tcase_add_test(tcase, a_live_member_of_the_same_name_is_a_namesake);
	tcase_add_test(tcase, a_live_namesake_is_found_among_dead_ones);
	tcase_add_test(tcase, there_is_room_for_as_many_as_the_limit_says);
	tcase_add_test(tcase, a_removed_member_is_unknown);
	tcase_add_test(tcase, of_two_members_with_one_start_the_last_is_found_by_it);
	tcase_add_test(tcase, of_members_with_one_start_the_live_one_is_found_by_it);
	tcase_add_test(tcase, a_dead_member_is_found_by_its_start);
	tcase_add_test(tcase, nobody_else_is_found_by_the_start_of_this_node);
	tcase_add_test(tcase, this_node_takes_another_id);
	tcase_add_test_raise_signal(tcase, this_node_cannot_be_removed, SIGABRT);
	tcase_add_test(tcase, a_member_can_be_told_on);
	return run_suite(suite);
}
