/* SPDX-License-Identifier: MIT */
/* The part of an old or a new voter in a voter change. */
#include <stdcountof.h>

#include <check.h>

#include "gossip/settle/freeze.h"
#include "lone.h"
#include "run.h"

static void
set_up(void)
{
	lone_set_up();
	lone_set_voters("213");
}

/* n2 coordinates the change with this ballot. */
#define BALLOT 50

#define FREEZE_MS (FREEZE_US / MS_US)

static void
complete(enum change_step step)
{
	ck_assert_int_eq(lone_change(2, step, BALLOT), CHANGE_DONE);
}

static void
accept_next_list(void)
{
	complete(CHANGE_FREEZE);
	complete(CHANGE_READ);
	complete(CHANGE_ACCEPT);
}

/* --- what a source refuses --- */

static const enum settle_step votes[] = {
	SETTLE_ASK, SETTLE_LOCK, SETTLE_CONFIRM, SETTLE_HAND_OVER};

START_TEST(a_frozen_voter_does_not_vote_until_it_thaws)
{
	if (votes[_i] == SETTLE_CONFIRM)
		lone_store(10, "value");
	complete(CHANGE_FREEZE);
	ck_assert_int_eq(lone_ask(4, votes[_i], 10), PROMISE_REFUSED);
	lone.ms += FREEZE_MS;
	ck_assert_int_eq(lone_ask(4, votes[_i], 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(renewals_end_when_the_leases_are_read)
{
	complete(CHANGE_FREEZE);
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_GIVEN);
	complete(CHANGE_READ);
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_REFUSED);
}
END_TEST

START_TEST(reads_and_pulls_end_when_the_next_list_is_accepted)
{
	enum settle_step step = _i == 0 ? SETTLE_READ : SETTLE_COMPARE;

	complete(CHANGE_FREEZE);
	ck_assert_int_eq(lone_ask(4, step, 10), PROMISE_GIVEN);
	accept_next_list();
	ck_assert_int_eq(lone_ask(4, step, 10), PROMISE_REFUSED);
}
END_TEST

START_TEST(a_voter_that_has_accepted_does_not_thaw)
{
	accept_next_list();
	lone.ms += FREEZE_MS;
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_REFUSED);
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_REFUSED);
	complete(CHANGE_DECIDE);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_voter_that_has_accepted_is_frozen_after_a_power_cut)
{
	accept_next_list();
	lone_cut_power();
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_REFUSED);
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_REFUSED);
}
END_TEST

/* --- ballots --- */

START_TEST(only_a_frozen_voter_accepts)
{
	ck_assert_int_eq(lone_change(2, CHANGE_ACCEPT, BALLOT), CHANGE_REJECTED);
	complete(CHANGE_FREEZE);
	complete(CHANGE_READ);
	lone.ms += FREEZE_MS;
	ck_assert_int_eq(lone_change(2, CHANGE_ACCEPT, BALLOT), CHANGE_REJECTED);
}
END_TEST

START_TEST(a_thawed_voter_needs_a_higher_ballot)
{
	complete(CHANGE_FREEZE);
	lone.ms += FREEZE_MS;
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, BALLOT), CHANGE_REJECTED);
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, BALLOT + 1), CHANGE_DONE);
}
END_TEST

START_TEST(a_restarted_voter_needs_a_higher_ballot)
{
	complete(CHANGE_FREEZE);
	lone_cut_power();
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, BALLOT), CHANGE_REJECTED);
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, BALLOT + 1), CHANGE_DONE);
}
END_TEST

START_TEST(a_replaced_list_cannot_be_changed_again)
{
	struct message late = lone_change_request(CHANGE_FREEZE, BALLOT);

	lone_set_voters("214");
	ck_assert_int_eq(lone_send_change(2, late), CHANGE_REJECTED);
	complete(CHANGE_FREEZE);
}
END_TEST

START_TEST(two_coordinators_cannot_share_a_ballot)
{
	complete(CHANGE_FREEZE);
	ck_assert_int_eq(lone_change(3, CHANGE_FREEZE, BALLOT), CHANGE_REJECTED);
	ck_assert_int_eq(lone_change(3, CHANGE_ACCEPT, BALLOT), CHANGE_REJECTED);
}
END_TEST

START_TEST(a_list_below_the_promise_is_not_accepted)
{
	complete(CHANGE_FREEZE);
	ck_assert_int_eq(lone_change(2, CHANGE_ACCEPT, BALLOT - 1), CHANGE_REJECTED);
}
END_TEST

START_TEST(an_accepted_list_is_reported_after_a_power_cut)
{
	accept_next_list();
	lone_cut_power();
	ck_assert_int_eq(lone_change(3, CHANGE_FREEZE, BALLOT + 1), CHANGE_DONE);
	ck_assert_uint_eq(lone.response.change.stamp, lone_ballot(BALLOT));
	ck_assert_uint_eq(lone.response.change.next.id.epoch, 2);
}
END_TEST

/* --- the copy --- */

START_TEST(a_source_reports_its_promise_and_its_leases)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 10), PROMISE_GIVEN);
	complete(CHANGE_FREEZE);
	complete(CHANGE_READ);
	ck_assert_uint_eq(lone.response.change.stamp, lone_ballot(10));
	ck_assert_uint_eq(lone.response.change.page.count, 1);
	ck_assert_uint_eq(lone.response.change.page.leases[0].token, lone_ballot(10));
}
END_TEST

START_TEST(a_copy_survives_a_power_cut)
{
	struct message copy = lone_change_request(CHANGE_WRITE, BALLOT);
	struct version fetched = lone_store(10, "value");

	copy.change.page =
		(struct lease_page){.count = 1, .leases = {lone_lease(4, 10)}};
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_DONE);
	lone_cut_power();
	ck_assert_uint_eq(lone_version().hash, fetched.hash);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_LOCKED);
}
END_TEST

START_TEST(fetched_keys_survive_a_power_cut_before_the_next_step)
{
	struct message fetch = lone_change_request(CHANGE_FETCH, BALLOT);
	struct version fetched = lone_store(10, "value");

	fetch.change.stamp = store_checksum(&lone.node->store);
	ck_assert_int_eq(lone_send_change(2, fetch), CHANGE_DONE);
	lone_cut_power();
	ck_assert_uint_eq(lone_version().hash, fetched.hash);
}
END_TEST

START_TEST(a_target_with_another_vote_id_tells_the_coordinator)
{
	struct message copy = lone_change_request(CHANGE_FETCH, BALLOT);

	copy.change.next.voters[0].vote++;
	lone.reports[2] = (struct message){};
	lone_send_change(2, copy);
	ck_assert_uint_eq(lone.reports[2].voters.vote, lone.node->quorum.voters.vote);
}
END_TEST

START_TEST(a_target_with_another_vote_id_refuses_the_copy)
{
	struct message copy = lone_change_request(CHANGE_WRITE, BALLOT);

	copy.change.next.voters[0].vote++;
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_REJECTED);
}
END_TEST

START_TEST(a_target_keeps_the_copied_promise)
{
	struct message copy = lone_change_request(CHANGE_WRITE, BALLOT);

	copy.change.stamp = lone_ballot(20);
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_DONE);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_LOW);
}
END_TEST

START_TEST(a_late_copy_for_the_first_list_is_refused)
{
	struct message copy = lone_change_request(CHANGE_WRITE, BALLOT);

	copy.change.next.id = copy.change.list;
	copy.change.list = (struct list_id){0};
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_REJECTED);
}
END_TEST

/* --- other lineages --- */

/* The first list of a younger lineage sends its copy to the list with this id. */
static enum change_result
copy_from_younger(uint64_t lineage, uint64_t epoch)
{
	struct message copy = lone_change_request(CHANGE_WRITE, BALLOT);

	copy.change.list = (struct list_id){LONE_LINEAGE + 1, 1};
	copy.change.next.id = (struct list_id){lineage, epoch};
	return lone_send_change(5, copy);
}

START_TEST(a_frozen_voter_refuses_the_copy_of_a_merge)
{
	ck_assert_int_eq(copy_from_younger(LONE_LINEAGE, 1), CHANGE_DONE);
	complete(CHANGE_FREEZE);
	ck_assert_int_eq(copy_from_younger(LONE_LINEAGE, 1), CHANGE_REJECTED);
}
END_TEST

START_TEST(a_merge_into_a_replaced_list_is_refused)
{
	lone_set_voters("213");
	ck_assert_int_eq(copy_from_younger(LONE_LINEAGE, 1), CHANGE_REJECTED);
	ck_assert_int_eq(copy_from_younger(LONE_LINEAGE, 2), CHANGE_DONE);
}
END_TEST

START_TEST(an_ordinary_copy_of_another_lineage_is_refused)
{
	ck_assert_int_eq(copy_from_younger(LONE_LINEAGE + 1, 2), CHANGE_REJECTED);
}
END_TEST

/* --- a slow coordinator --- */

#define ATTEMPT_MS 2100

/* Returns for how long the coordinator can keep the node frozen. */
static uint64_t
keep_frozen_ms(unsigned ballot)
{
	uint64_t began_ms = lone.ms;

	while (lone_change(2, CHANGE_FREEZE, ballot) == CHANGE_DONE) {
		ck_assert_uint_lt(lone.ms - began_ms, 60 * SECOND_MS);
		lone.ms += 100;
	}
	return lone.ms - began_ms;
}

START_TEST(a_freeze_ends_although_the_coordinator_repeats_it)
{
	ck_assert_uint_eq(keep_frozen_ms(BALLOT), ATTEMPT_MS);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(another_coordinator_goes_first_after_that)
{
	keep_frozen_ms(BALLOT);
	ck_assert_int_eq(lone_change(2, CHANGE_FREEZE, BALLOT + 1), CHANGE_REJECTED);
	ck_assert_int_eq(lone_change(3, CHANGE_FREEZE, BALLOT + 2), CHANGE_DONE);
}
END_TEST

START_TEST(a_lossy_coordinator_is_preempted_by_a_healthy_one)
{
	complete(CHANGE_FREEZE);
	lone_member(2)->is_lossy = lone_member(3)->is_lossy = true;
	ck_assert_int_eq(lone_change(3, CHANGE_FREEZE, BALLOT + 1), CHANGE_REJECTED);
	ck_assert_int_eq(lone_change(4, CHANGE_FREEZE, BALLOT + 2), CHANGE_DONE);
	ck_assert_int_eq(lone_change(2, CHANGE_ACCEPT, BALLOT), CHANGE_REJECTED);
}
END_TEST

START_TEST(each_attempt_that_ran_out_of_time_doubles_the_next)
{
	for (unsigned i = 0; i < 3; i++) {
		ck_assert_uint_eq(keep_frozen_ms(BALLOT + i), ATTEMPT_MS << i);
		lone.ms += FREEZE_MS;
	}
	lone_set_voters("213");
	ck_assert_uint_eq(keep_frozen_ms(BALLOT + 3), ATTEMPT_MS);
}
END_TEST

/* In the second case, this node may be the lossy one. */
START_TEST(a_coordinator_with_a_bad_link_gets_less_time)
{
	lone_member(2)->is_lossy = true;
	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	ck_assert_uint_eq(keep_frozen_ms(BALLOT), _i == 0 ? 600 : ATTEMPT_MS);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("freeze");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, lone_tear_down);
	tcase_add_loop_test(
		rules, a_frozen_voter_does_not_vote_until_it_thaws, 0, countof(votes));
	tcase_add_test(rules, renewals_end_when_the_leases_are_read);
	tcase_add_loop_test(
		rules, reads_and_pulls_end_when_the_next_list_is_accepted, 0, 2);
	tcase_add_test(rules, a_voter_that_has_accepted_does_not_thaw);
	tcase_add_test(rules, a_voter_that_has_accepted_is_frozen_after_a_power_cut);
	tcase_add_test(rules, only_a_frozen_voter_accepts);
	tcase_add_test(rules, a_thawed_voter_needs_a_higher_ballot);
	tcase_add_test(rules, a_restarted_voter_needs_a_higher_ballot);
	tcase_add_test(rules, a_replaced_list_cannot_be_changed_again);
	tcase_add_test(rules, two_coordinators_cannot_share_a_ballot);
	tcase_add_test(rules, a_list_below_the_promise_is_not_accepted);
	tcase_add_test(rules, an_accepted_list_is_reported_after_a_power_cut);
	tcase_add_test(rules, a_source_reports_its_promise_and_its_leases);
	tcase_add_test(rules, a_copy_survives_a_power_cut);
	tcase_add_test(rules, fetched_keys_survive_a_power_cut_before_the_next_step);
	tcase_add_test(rules, a_target_with_another_vote_id_tells_the_coordinator);
	tcase_add_test(rules, a_target_with_another_vote_id_refuses_the_copy);
	tcase_add_test(rules, a_target_keeps_the_copied_promise);
	tcase_add_test(rules, a_frozen_voter_refuses_the_copy_of_a_merge);
	tcase_add_test(rules, a_late_copy_for_the_first_list_is_refused);
	tcase_add_test(rules, a_merge_into_a_replaced_list_is_refused);
	tcase_add_test(rules, an_ordinary_copy_of_another_lineage_is_refused);
	tcase_add_test(rules, a_freeze_ends_although_the_coordinator_repeats_it);
	tcase_add_test(rules, each_attempt_that_ran_out_of_time_doubles_the_next);
	tcase_add_test(rules, another_coordinator_goes_first_after_that);
	tcase_add_test(rules, a_lossy_coordinator_is_preempted_by_a_healthy_one);
	tcase_add_loop_test(rules, a_coordinator_with_a_bad_link_gets_less_time, 0, 2);
	return run_suite(suite);
}
