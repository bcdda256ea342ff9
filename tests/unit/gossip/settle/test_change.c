/* SPDX-License-Identifier: MIT */
/* The coordinator of a voter change, and when a list is replaced. */
#include <check.h>

#include "format/lease_terms.h"
#include "gossip/settle/freeze.h"
#include "lone.h"
#include "run.h"
#include "sample.h"

#define OLDER_LINEAGE (LONE_LINEAGE - 1)

static void
begin(enum change_kind kind, struct voter_list next)
{
	change_begin(&lone.node->quorum.leader.change, kind, &next, 1, 0);
	lone_run_ms(1);
}

static void
begin_234_to_567(void)
{
	lone_set_voters("234");
	begin(CHANGE_KIND_NORMAL, lone_list(0, 0, "567"));
}

static bool
is_asked(unsigned member, enum change_step step)
{
	return lone.changes[member][step].type != 0;
}

/* Returns the response of a member with the same state, which has done as it was asked.
 */
static struct message
response_of(unsigned from, enum change_step step)
{
	ck_assert_msg(
		is_asked(from, step), "n%u was not asked for step %d", from, step);
	return (struct message){
		.type = MESSAGE_CHANGED,
		.change = {.step = step,
			.ballot = lone.changes[from][step].change.ballot,
			.is_vote = true,
			.fingerprint = store_checksum(&lone.node->store)},
	};
}

static void
complete(const char *members, enum change_step step)
{
	for (; *members != '\0'; members++) {
		unsigned from = (unsigned)(*members - '0');

		lone_tell(from, response_of(from, step));
	}
}

static void
copy(const char *sources, const char *targets)
{
	complete(targets, CHANGE_FETCH);
	complete(sources, CHANGE_READ);
	complete(targets, CHANGE_WRITE);
}

static void
freeze_having_accepted(unsigned from, unsigned ballot, struct voter_list accepted)
{
	struct message response = response_of(from, CHANGE_FREEZE);

	response.change.stamp = ballot;
	response.change.next = accepted;
	lone_tell(from, response);
}

/* --- majorities --- */

static void
expect_majority_of_targets(void)
{
	complete("55", CHANGE_FETCH);
	ck_assert(!is_asked(2, CHANGE_READ));
	complete("6", CHANGE_FETCH);
	complete("23", CHANGE_READ);
	complete("55", CHANGE_WRITE);
	ck_assert(!is_asked(2, CHANGE_ACCEPT));
	complete("6", CHANGE_WRITE);
	ck_assert(is_asked(2, CHANGE_ACCEPT));
}

START_TEST(the_copy_comes_from_an_old_majority)
{
	begin_234_to_567();
	complete("22", CHANGE_FREEZE);
	ck_assert(!is_asked(5, CHANGE_FETCH));
	complete("3", CHANGE_FREEZE);
	complete("56", CHANGE_FETCH);
	complete("22", CHANGE_READ);
	ck_assert(!is_asked(5, CHANGE_WRITE));
	complete("3", CHANGE_READ);
	ck_assert(is_asked(5, CHANGE_WRITE));
}
END_TEST

START_TEST(the_copy_goes_to_a_new_majority)
{
	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	expect_majority_of_targets();
}
END_TEST

START_TEST(a_list_is_decided_when_a_majority_has_accepted)
{
	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	copy("23", "56");
	complete("22", CHANGE_ACCEPT);
	ck_assert_uint_eq(lone_list_id().epoch, 1);
	complete("3", CHANGE_ACCEPT);
	ck_assert_uint_eq(lone_list_id().epoch, 2);
}
END_TEST

START_TEST(only_an_acceptance_of_this_ballot_counts)
{
	struct message response;

	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	copy("23", "56");
	complete("2", CHANGE_ACCEPT);
	response = response_of(3, CHANGE_ACCEPT);
	if (_i == 0)
		response.change.ballot--;
	else
		response.change.result = CHANGE_REJECTED;
	lone_tell(3, response);
	ck_assert_uint_eq(lone_list_id().epoch, 1);
}
END_TEST

START_TEST(a_voter_that_freezes_too_late_is_not_a_source)
{
	begin_234_to_567();
	complete("234", CHANGE_FREEZE);
	copy("23", "56");
	ck_assert(is_asked(3, CHANGE_ACCEPT));
	ck_assert(!is_asked(4, CHANGE_READ));
	ck_assert(!is_asked(4, CHANGE_ACCEPT));
}
END_TEST

START_TEST(a_repeated_response_does_not_count_for_a_later_step)
{
	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	copy("23", "56");
	complete("23", CHANGE_READ);
	ck_assert_uint_eq(lone_list_id().epoch, 1);
}
END_TEST

START_TEST(a_target_that_has_not_fetched_gets_no_leases)
{
	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	copy("23", "56");
	ck_assert(!is_asked(7, CHANGE_WRITE));
}
END_TEST

START_TEST(a_void_voter_is_not_a_source)
{
	struct message response;

	begin_234_to_567();
	response = response_of(2, CHANGE_FREEZE);
	response.change.is_vote = false;
	lone_tell(2, response);
	complete("3", CHANGE_FREEZE);
	ck_assert(!is_asked(5, CHANGE_FETCH));
	complete("4", CHANGE_FREEZE);
	ck_assert(is_asked(5, CHANGE_FETCH));
}
END_TEST

/* Another coordinator has admitted the voter again meanwhile. */
START_TEST(a_late_response_does_not_void_a_vote_of_the_next_list)
{
	struct voter_list next = lone_list(LONE_LINEAGE, 2, "234");
	struct message response;
	struct quorum_view view;

	begin_234_to_567();
	response = response_of(2, CHANGE_FREEZE);
	response.change.is_vote = false;
	voters_learn(&lone.node->quorum.voters, &next);
	lone_tell(2, response);
	node_quorum(lone.node, &view);
	ck_assert_uint_eq(lone_list_id().epoch, 2);
	ck_assert_int_eq(view.voters[0].state, VOTER_PRESENT);
}
END_TEST

START_TEST(the_promise_and_the_leases_of_a_source_are_passed_on)
{
	const struct message *passed = &lone.changes[5][CHANGE_WRITE];
	struct message response;

	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	complete("56", CHANGE_FETCH);
	response = response_of(2, CHANGE_READ);
	response.change.stamp = lone_ballot(30);
	response.change.page = (struct lease_page){
		.count = 2, .leases = {lone_lease(4, 10), lone_lease(5, 20)}};
	lone_tell(2, response);
	complete("3", CHANGE_READ);
	ck_assert_uint_eq(passed->change.stamp, lone_ballot(30));
	ck_assert_uint_eq(passed->change.page.count, 2);
}
END_TEST

START_TEST(a_copy_may_take_long_while_it_makes_progress)
{
	struct message working;

	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	working = response_of(5, CHANGE_FETCH);
	working.change.result = CHANGE_WORKING;
	for (int i = 0; i < 40; i++) {
		lone_run_ms(500);
		lone_tell(5, working);
	}
	complete("56", CHANGE_FETCH);
	ck_assert(is_asked(2, CHANGE_READ));
}
END_TEST

/* --- recovery --- */

START_TEST(the_highest_accepted_list_is_proposed_again)
{
	begin_234_to_567();
	freeze_having_accepted(2, 2, lone_list(LONE_LINEAGE, 2, "5"));
	freeze_having_accepted(3, _i == 0 ? 1 : 3, lone_list(LONE_LINEAGE, 2, "6"));
	ck_assert_int_eq(is_asked(5, CHANGE_FETCH), _i == 0);
	ck_assert_int_eq(is_asked(6, CHANGE_FETCH), _i == 1);
}
END_TEST

START_TEST(an_accepted_list_gets_a_new_copy)
{
	begin_234_to_567();
	freeze_having_accepted(2, 1, lone_list(LONE_LINEAGE, 2, "567"));
	complete("3", CHANGE_FREEZE);
	expect_majority_of_targets();
}
END_TEST

/* --- forced changes --- */

START_TEST(a_forced_list_waits_for_the_longest_lease)
{
	lone_set_voters("213");
	begin(_i == 0 ? CHANGE_KIND_OVERRIDE : CHANGE_KIND_REPAIR,
		lone_list(0, 0, "1"));
	ck_assert_uint_ne(lone_list_id().lineage, LONE_LINEAGE);
	lone.ms += LOCK_LIFE_MS - 2;
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, LOCK_LIFE_MS), PROMISE_REFUSED);
	lone.ms++;
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, LOCK_LIFE_MS), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_forced_list_rejects_earlier_ballots)
{
	lone_set_voters("213");
	lone_run_ms(20);
	begin(CHANGE_KIND_OVERRIDE, lone_list(0, 0, "1"));
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_LOW);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 30), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_repair_waits_for_the_host_of_every_voter)
{
	struct voter_list list = lone_list(LONE_LINEAGE, 1, "128");

	/* n1 and n2 have lost their votes, and n8 is absent. */
	list.voters[0].vote++;
	list.voters[1].vote++;
	lone_report(2, list);
	lone_run_ms(10);
	lone_report(2, list);
	lone_run_ms(5000);
	ck_assert(!is_asked(2, CHANGE_FREEZE));
	sample_join(lone.node, 8, at_ms(lone.ms));
	lone_run_ms(1000);
	complete("2", CHANGE_FREEZE);
	ck_assert(!is_asked(2, CHANGE_FETCH));
}
END_TEST

/* --- the first list --- */

/* Its candidacy does not change when it becomes synced. */
START_TEST(a_leader_that_declines_to_vote_repairs_once_it_is_synced)
{
	struct voter_list list = lone_list(LONE_LINEAGE, 1, "12");
	struct message report = {
		.type = MESSAGE_VOTERS,
		.voters = {.candidacy = CANDIDACY_READY,
			.vote = list.voters[1].vote + 1,
			.list = list},
	};

	lone.node->settings.voter_role = VOTER_ROLE_NEVER;
	lone.node->readiness.state = READINESS_INITIALIZED;
	lone_tell(2, report);
	lone_run_ms(10);
	for (unsigned from = 2; from <= LONE_MEMBER_COUNT; from++)
		lone_tell(from, report);
	lone_run_ms(5000);
	ck_assert(!is_asked(2, CHANGE_FREEZE));
	lone.node->readiness.state = READINESS_SYNCED;
	lone_run_ms(1000);
	ck_assert(is_asked(2, CHANGE_FREEZE));
}
END_TEST

START_TEST(a_list_is_dropped_once_its_majority_has_another)
{
	lone_set_voters("213");
	lone_report(2, lone_list(OLDER_LINEAGE, 1, "234"));
	ck_assert_uint_eq(lone_list_id().lineage, LONE_LINEAGE);
	lone_report(3, lone_list(OLDER_LINEAGE, 1, "234"));
	ck_assert_uint_eq(lone_list_id().lineage, OLDER_LINEAGE);
}
END_TEST

/* --- merges --- */

START_TEST(the_younger_list_hands_over_to_a_majority_of_the_older)
{
	lone_set_voters("1234");
	lone_report(5, lone_list(OLDER_LINEAGE, 1, "567"));
	lone_run_ms(10);
	ck_assert_uint_eq(lone_list_id().lineage, LONE_LINEAGE);
	complete("23", CHANGE_FREEZE);
	expect_majority_of_targets();
	complete("23", CHANGE_ACCEPT);
	ck_assert_uint_eq(lone_list_id().lineage, OLDER_LINEAGE);
}
END_TEST

START_TEST(the_older_list_does_not_hand_over)
{
	lone_set_voters("1234");
	lone_report(5, lone_list(LONE_LINEAGE + 1, 1, "567"));
	lone_run_ms(10);
	ck_assert(voters_has_rival(&lone.node->quorum.voters));
	ck_assert(!is_asked(2, CHANGE_FREEZE));
}
END_TEST

START_TEST(an_interrupted_merge_goes_to_the_current_list_of_its_lineage)
{
	begin_234_to_567();
	lone_report(6, lone_list(OLDER_LINEAGE, 2, "6"));
	freeze_having_accepted(2, 1, lone_list(OLDER_LINEAGE, 1, "5"));
	complete("3", CHANGE_FREEZE);
	ck_assert(is_asked(6, CHANGE_FETCH));
	ck_assert(!is_asked(5, CHANGE_FETCH));
}
END_TEST

/* --- bad links --- */

START_TEST(only_the_first_attempt_does_without_lossy_parties)
{
	lone_member(4)->is_lossy = lone_member(7)->is_lossy = true;
	begin_234_to_567();
	complete("23", CHANGE_FREEZE);
	ck_assert(is_asked(6, CHANGE_FETCH));
	ck_assert(!is_asked(4, CHANGE_FREEZE));
	ck_assert(!is_asked(7, CHANGE_FETCH));
	lone_run_ms(5 * SECOND_MS);
	begin(CHANGE_KIND_NORMAL, lone_list(0, 0, "567"));
	complete("24", CHANGE_FREEZE);
	ck_assert(is_asked(7, CHANGE_FETCH));
}
END_TEST

START_TEST(a_lossy_party_is_asked_if_the_majority_needs_it)
{
	lone_member(3)->is_lossy = lone_member(4)->is_lossy = true;
	begin_234_to_567();
	ck_assert(is_asked(2, CHANGE_FREEZE));
	ck_assert(is_asked(3, CHANGE_FREEZE) || is_asked(4, CHANGE_FREEZE));
}
END_TEST

/* This node has accepted a list, and has to get it decided. */
START_TEST(a_lossy_coordinator_pauses_after_a_failure)
{
	struct message refusal;

	lone_set_voters("213");
	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, 10), CHANGE_DONE);
	ck_assert_int_eq(lone_change(2, CHANGE_ACCEPT, 10), CHANGE_DONE);
	lone_run_ms(FREEZE_US / MS_US + 50);
	for (unsigned from = 2; from <= 3; from++) {
		refusal = response_of(from, CHANGE_FREEZE);
		refusal.change.result = CHANGE_REJECTED;
		lone_tell(from, refusal);
	}
	lone.changes[2][CHANGE_FREEZE] = (struct message){};
	lone_run_ms(900);
	ck_assert(is_asked(2, CHANGE_FREEZE) == (_i == 0));
	lone_run_ms(200);
	ck_assert(is_asked(2, CHANGE_FREEZE));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("change");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, lone_set_up, lone_tear_down);
	tcase_add_test(rules, the_copy_comes_from_an_old_majority);
	tcase_add_test(rules, the_copy_goes_to_a_new_majority);
	tcase_add_test(rules, a_list_is_decided_when_a_majority_has_accepted);
	tcase_add_loop_test(rules, only_an_acceptance_of_this_ballot_counts, 0, 2);
	tcase_add_test(rules, a_voter_that_freezes_too_late_is_not_a_source);
	tcase_add_test(rules, a_repeated_response_does_not_count_for_a_later_step);
	tcase_add_test(rules, a_target_that_has_not_fetched_gets_no_leases);
	tcase_add_test(rules, a_void_voter_is_not_a_source);
	tcase_add_test(rules, a_late_response_does_not_void_a_vote_of_the_next_list);
	tcase_add_test(rules, the_promise_and_the_leases_of_a_source_are_passed_on);
	tcase_add_test(rules, a_copy_may_take_long_while_it_makes_progress);
	tcase_add_loop_test(rules, the_highest_accepted_list_is_proposed_again, 0, 2);
	tcase_add_test(rules, an_accepted_list_gets_a_new_copy);
	tcase_add_loop_test(rules, a_forced_list_waits_for_the_longest_lease, 0, 2);
	tcase_add_test(rules, a_forced_list_rejects_earlier_ballots);
	tcase_add_test(rules, a_repair_waits_for_the_host_of_every_voter);
	tcase_add_test(rules, a_leader_that_declines_to_vote_repairs_once_it_is_synced);
	tcase_add_test(rules, a_list_is_dropped_once_its_majority_has_another);
	tcase_add_test(rules, the_younger_list_hands_over_to_a_majority_of_the_older);
	tcase_add_test(rules, the_older_list_does_not_hand_over);
	tcase_add_test(
		rules, an_interrupted_merge_goes_to_the_current_list_of_its_lineage);
	tcase_add_test(rules, only_the_first_attempt_does_without_lossy_parties);
	tcase_add_test(rules, a_lossy_party_is_asked_if_the_majority_needs_it);
	tcase_add_loop_test(rules, a_lossy_coordinator_pauses_after_a_failure, 0, 2);
	return run_suite(suite);
}
