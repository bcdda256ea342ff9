/* SPDX-License-Identifier: MIT */
/* When a voter is replaced, who is told the list, and what the status names. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "gossip/settle/selection.h"
#include "lone.h"
#include "run.h"
#include "sample.h"
#include "sent.h"

static bool
is_sent_the_list(unsigned member)
{
	static struct sent sent;

	sent_take(&sent, lone.node);
	return sent_count(&sent, MESSAGE_VOTERS, member) > 0;
}

START_TEST(a_voter_has_2_s_to_restart_before_it_is_replaced)
{
	lone_set_voters("12345");
	lone_run_ms(10);
	for (unsigned from = 2; from <= LONE_MEMBER_COUNT; from++)
		lone_report(from, lone.node->quorum.voters.list);
	lone_depart(5, CLAIM_LEFT);
	lone_run_ms(1900);
	ck_assert_int_eq(lone.changes[2][CHANGE_FREEZE].type, 0);
	lone_run_ms(200);
	ck_assert_int_eq(lone.changes[2][CHANGE_FREEZE].type, MESSAGE_CHANGE);
}
END_TEST

START_TEST(a_list_does_not_grow_until_it_needs_a_lossy_voter)
{
	static const struct {
		const char *voters;
		size_t next_count; /* 0 if the list stays */
	} cases[] = {{"1", 0}, {"12", 3}, {"123", 5}};
	size_t sound_count = strlen(cases[_i].voters);
	struct voter_list next;

	for (unsigned i = 2; i <= LONE_MEMBER_COUNT; i++)
		lone_member(i)->is_lossy = i > sound_count;
	lone_set_voters(cases[_i].voters);
	lone_run_ms(10);
	for (unsigned from = 2; from <= LONE_MEMBER_COUNT; from++)
		lone_report(from, lone.node->quorum.voters.list);
	ck_assert_uint_eq(selection_propose(&lone.node->quorum.leader.survey,
				  SELECTION_FILL, &next)
				  ? next.count
				  : 0,
		cases[_i].next_count);
}
END_TEST

START_TEST(a_lossy_leader_repeats_its_list_more_often)
{
	size_t count = 0;

	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	lone_set_voters("123");
	for (int i = 0; i < 100; i++) {
		lone.reports[4] = (struct message){};
		lone_run_ms(100);
		count += lone.reports[4].type == MESSAGE_VOTERS;
	}
	ck_assert_int_eq(count > 30, _i != 0);
}
END_TEST

/* It may have missed the decision that made it the leader. */
START_TEST(a_silent_leader_is_sent_the_list)
{
	lone_set_voters("312");
	lone_run_ms(10);
	lone.ms += 5000;
	node_turn(lone.node, at_ms(lone.ms));
	quorum_tick(&lone.node->quorum);
	ck_assert(is_sent_the_list(3));
}
END_TEST

START_TEST(the_coordinator_of_a_replaced_list_is_sent_the_current_one)
{
	struct message stale;

	lone_set_voters("214");
	stale = lone_change_request(CHANGE_FREEZE, 1);
	lone_set_voters("213");
	sample_tell(lone.node, 4, &stale, at_ms(lone.ms));
	ck_assert(is_sent_the_list(4));
}
END_TEST

START_TEST(a_voter_stays_absent_since_the_same_time_in_the_next_list)
{
	struct quorum_view view;

	lone_depart(3, CLAIM_LEFT);
	lone_set_voters("213");
	lone_run_ms(1000);
	lone_set_voters("2143");
	node_quorum(lone.node, &view);
	ck_assert_str_eq(view.voters[3].name, "n3");
	ck_assert_uint_ge(view.voters[3].absent_ms, 1000);
}
END_TEST

START_TEST(a_node_that_has_lost_its_vote_is_not_present)
{
	struct voter_list list = lone_list(LONE_LINEAGE, 1, "213");
	struct quorum_view view;

	list.voters[1].vote++;
	lone_report(2, list);
	node_quorum(lone.node, &view);
	ck_assert_int_eq(view.voters[1].state, VOTER_VOID);
	ck_assert_uint_eq(voters_present_count(&lone.node->quorum.voters, &list), 2);
}
END_TEST

START_TEST(forgotten_members_do_not_accumulate_in_the_survey)
{
	char name[16];
	size_t count;

	lone_set_voters("123");
	for (unsigned number = 10; number < 200; number++) {
		sample_join(lone.node, number, at_ms(lone.ms));
		lone_run_ms(200);
		lone_depart(number, CLAIM_LEFT);
		snprintf(name, sizeof(name), "n%u", number);
		ck_assert_int_eq(node_forget(lone.node, bytes_of_string(name),
					 at_ms(lone.ms), &count),
			ERR_OK);
	}
	ck_assert_uint_lt(table_count(&lone.node->quorum.leader.survey.by_member), 100);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("voter_upkeep");
	TCase *tcase = add_case(suite, "voter_upkeep");

	tcase_add_checked_fixture(tcase, lone_set_up, lone_tear_down);
	tcase_add_test(tcase, a_voter_has_2_s_to_restart_before_it_is_replaced);
	tcase_add_loop_test(
		tcase, a_list_does_not_grow_until_it_needs_a_lossy_voter, 0, 3);
	tcase_add_loop_test(tcase, a_lossy_leader_repeats_its_list_more_often, 0, 2);
	tcase_add_test(tcase, a_silent_leader_is_sent_the_list);
	tcase_add_test(
		tcase, the_coordinator_of_a_replaced_list_is_sent_the_current_one);
	tcase_add_test(
		tcase, a_voter_stays_absent_since_the_same_time_in_the_next_list);
	tcase_add_test(tcase, a_node_that_has_lost_its_vote_is_not_present);
	tcase_add_test(tcase, forgotten_members_do_not_accumulate_in_the_survey);
	return run_suite(suite);
}
