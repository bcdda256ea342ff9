/* SPDX-License-Identifier: MIT */
/* Which votes a quorum write or read waits for. */
#include <check.h>

#include "lone.h"
#include "run.h"
#include "sample.h"

static void
set_up(void)
{
	lone_set_up();
	lone_set_voters("234");
}

static const struct settle set = {.kind = SETTLE_KIND_SET};
static const struct settle get = {.kind = SETTLE_KIND_GET};

static bool
is_written(void)
{
	return lone_version().hash != 0;
}

START_TEST(nothing_is_written_before_a_majority_has_promised)
{
	lone_begin(set);
	lone_agree("22", SETTLE_ASK);
	ck_assert(!is_written());
	lone_agree("3", SETTLE_ASK);
	ck_assert(is_written());
}
END_TEST

START_TEST(a_slow_promise_counts_if_nobody_has_objected)
{
	struct message slow;

	lone_begin(set);
	slow = lone_vote(3, SETTLE_ASK);
	lone_agree("2", SETTLE_ASK);
	lone_run_ms(1000);
	lone_tell(3, slow);
	ck_assert(is_written());
}
END_TEST

START_TEST(a_condition_is_checked_again_when_the_promises_arrive)
{
	struct settling *settling;
	struct version rival;

	lone_run_ms(20);
	settling = lone_begin((struct settle){.write.if_absent = true});
	rival = lone_store(10, "rival");
	lone_agree("23", SETTLE_ASK);
	ck_assert_uint_eq(lone_version().hash, rival.hash);
	ck_assert(!lone_is_done(settling));
}
END_TEST

START_TEST(a_write_is_done_when_a_majority_has_confirmed)
{
	struct settling *settling = lone_begin(set);

	lone_agree("23", SETTLE_ASK);
	lone_agree("22", SETTLE_CONFIRM);
	ck_assert(!lone_is_done(settling));
	lone_agree("4", SETTLE_CONFIRM);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(an_unfinished_write_reports_its_votes)
{
	struct settling *settling = lone_begin(set);
	struct settled result;

	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	result = node_settled(lone.node, settling);
	ck_assert(result.counts_voters);
	ck_assert_uint_eq(result.count, 1);
	ck_assert_uint_eq(result.enough, 2);
}
END_TEST

START_TEST(an_objection_is_not_a_confirmation)
{
	struct settling *settling = lone_begin(set);
	struct message vote;

	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	vote = lone_vote(3, SETTLE_CONFIRM);
	vote.promise.answer = (enum promise_answer)_i;
	lone_tell(3, vote);
	ck_assert_int_eq(lone_is_done(settling), _i == PROMISE_GIVEN);
}
END_TEST

START_TEST(a_late_promise_is_not_a_confirmation)
{
	struct settling *settling = lone_begin(set);

	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	lone_agree("4", SETTLE_ASK);
	ck_assert(!lone_is_done(settling));
}
END_TEST

START_TEST(a_write_that_a_rival_has_replaced_is_not_repeated)
{
	struct settling *settling = lone_begin(set);
	struct message vote;

	lone_agree("23", SETTLE_ASK);
	lone_store(20, "rival");
	vote = lone_vote(2, SETTLE_CONFIRM);
	vote.promise.answer = PROMISE_NEWER;
	lone_tell(2, vote);
	lone_tell(3, vote);
	lone_run_ms(1000);
	/* The rival may have read it, so the outcome is unknown. */
	ck_assert_int_eq(node_settled(lone.node, settling).failure, ERR_TIMEOUT);
}
END_TEST

START_TEST(a_conflict_is_reported_only_after_a_quorum_read)
{
	struct settling *settling;

	lone_store(10, "value");
	settling = lone_begin((struct settle){.write.if_absent = true});
	ck_assert_int_eq(node_settled(lone.node, settling).failure, ERR_OK);
	lone_agree("23", SETTLE_READ);
	ck_assert_int_eq(node_settled(lone.node, settling).failure, ERR_CONFLICT);
}
END_TEST

START_TEST(an_expired_quorum_write_still_replaces_lower_ballots)
{
	lone_run_ms(20);
	lone_begin((struct settle){.write.ttl_ms = 1000});
	lone_agree("23", SETTLE_ASK);
	lone_agree("23", SETTLE_CONFIRM);
	for (unsigned minute = 0; minute < 24 * 60; minute++) {
		lone.ms += 60 * SECOND_MS;
		lone_run_ms(1);
	}
	lone_store(10, "unconfirmed");
	ck_assert(!is_written());
}
END_TEST

START_TEST(a_read_is_done_when_a_majority_has_responded)
{
	struct settling *settling = lone_begin(get);

	lone_agree("22", SETTLE_READ);
	ck_assert(!lone_is_done(settling));
	lone_agree("3", SETTLE_READ);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(a_read_waits_for_the_newest_reported_version)
{
	struct settling *settling;
	struct message vote;

	lone_store(10, "old");
	settling = lone_begin(get);
	vote = lone_vote(2, SETTLE_READ);
	vote.promise.answer = PROMISE_NEWER;
	vote.promise.stamp = lone_ballot(20);
	lone_tell(2, vote);
	lone_agree("3", SETTLE_READ);
	ck_assert(!lone_is_done(settling));
	lone_store(20, NULL);
	lone_run_ms(10);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(votes_of_two_lists_do_not_add_up)
{
	struct settling *settling = lone_begin(set);

	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	lone_set_voters("567");
	lone_agree("5", SETTLE_CONFIRM);
	ck_assert(!lone_is_done(settling));
	lone_agree("6", SETTLE_CONFIRM);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(a_void_vote_does_not_count)
{
	struct settling *settling = lone_begin(get);
	struct message vote = lone_vote(2, SETTLE_READ);

	vote.promise.is_vote = false;
	lone_tell(2, vote);
	lone_agree("3", SETTLE_READ);
	ck_assert(!lone_is_done(settling));
	lone_agree("4", SETTLE_READ);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(voters_that_have_left_do_not_lower_the_quorum)
{
	for (unsigned number = 3; number <= 4; number++) {
		lone_depart(number, CLAIM_LEFT);
		ck_assert_int_eq(
			members_find(&lone.node->members, sample_short_id(number))
				->state,
			MEMBER_LEFT);
	}
	lone_begin(set);
	lone_agree("2", SETTLE_ASK);
	ck_assert(!is_written());
}
END_TEST

START_TEST(voters_that_have_expired_do_not_lower_the_quorum)
{
	struct settling *settling;

	/* n8 and n9 are not members. */
	lone_set_voters("289");
	settling = lone_begin(get);
	lone_agree("2", SETTLE_READ);
	ck_assert(!lone_is_done(settling));
	lone_begin(set);
	lone_agree("2", SETTLE_READ);
	ck_assert_int_eq(lone.proposals[2][SETTLE_ASK].type, 0);
	ck_assert(!is_written());
}
END_TEST

/* --- half-broken hosts --- */

static void
respond(unsigned from, enum settle_step step, enum promise_answer answer)
{
	struct message vote = lone_vote(from, step);

	vote.promise.answer = answer;
	lone_tell(from, vote);
}

/* It may never get the newer version, as without TCP. */
START_TEST(a_node_that_has_not_heard_the_voters_reads_first)
{
	lone.is_deaf = true;
	lone.ms += 2 * SECOND_MS;
	lone_begin(set);
	lone_run_ms(3 * SECOND_MS);
	respond(2, SETTLE_READ, PROMISE_NEWER);
	ck_assert_int_eq(lone.proposals[2][SETTLE_ASK].type, 0);
	respond(3, SETTLE_READ, PROMISE_NEWER);
	ck_assert_int_eq(lone.proposals[2][SETTLE_ASK].type, MESSAGE_PROPOSE);
}
END_TEST

START_TEST(an_attempt_ends_when_the_voters_fall_silent)
{
	lone_begin(set);
	lone_run_ms(SECOND_MS);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, 0);
	lone_run_ms(SECOND_MS);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, MESSAGE_PROPOSE);
	lone.proposals[2][SETTLE_ASK] = (struct message){};
	lone_run_ms(3 * SECOND_MS);
	ck_assert_int_eq(lone.proposals[2][SETTLE_ASK].type, 0);
}
END_TEST

/* The disk of n4 hangs, which it has not announced. */
START_TEST(a_write_is_retried_if_only_a_voter_with_a_bad_disk_could_confirm_it)
{
	lone_member(4)->has_failing_disk = _i == 0;
	lone_begin(set);
	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	lone_member(4)->heard_us = lone.node->now.mono_us;
	respond(3, SETTLE_CONFIRM, PROMISE_LOW);
	lone_run_ms(_i == 0 ? 0 : 2500);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, MESSAGE_PROPOSE);
}
END_TEST

START_TEST(a_write_is_retried_if_only_a_lossy_voter_could_confirm_it)
{
	lone_member(4)->is_lossy = _i == 0;
	lone_begin(set);
	lone_agree("23", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	lone_member(4)->heard_us = lone.node->now.mono_us;
	respond(3, SETTLE_CONFIRM, PROMISE_LOW);
	lone_run_ms(1500);
	ck_assert((lone.proposals[2][SETTLE_RELEASE].type != 0) == (_i == 0));
}
END_TEST

/* n4 fetches a large value, or is frozen. In the last case it has no TCP. */
START_TEST(a_write_waits_for_a_voter_that_will_soon_confirm_it)
{
	lone_member(4)->no_streams = _i == 2;
	lone_begin(set);
	lone_agree("24", SETTLE_ASK);
	lone_agree("2", SETTLE_CONFIRM);
	respond(4, SETTLE_CONFIRM, _i == 0 ? PROMISE_REFUSED : PROMISE_OLDER);
	respond(3, SETTLE_CONFIRM, PROMISE_LOW);
	lone_run_ms(200);
	ck_assert((lone.proposals[2][SETTLE_RELEASE].type != 0) == (_i == 2));
	lone_run_ms(400);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, MESSAGE_PROPOSE);
}
END_TEST

static void
fail_confirmation(void)
{
	lone_agree("23", SETTLE_ASK);
	lone.proposals[2][SETTLE_ASK] = (struct message){};
	respond(3, SETTLE_CONFIRM, PROMISE_LOW);
	respond(4, SETTLE_CONFIRM, PROMISE_LOW);
}

START_TEST(an_unconfirmed_write_is_retried_at_once_unless_the_node_is_lossy)
{
	uint64_t request;

	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	lone_begin(set);
	request = lone.proposals[2][SETTLE_ASK].settle.ballot;
	fail_confirmation();
	ck_assert((lone.proposals[2][SETTLE_ASK].type != 0) == (_i == 0));
	lone_run_ms(100);
	ck_assert(
		(lone.proposals[2][SETTLE_ASK].settle.ballot == request) == (_i == 0));
}
END_TEST

START_TEST(an_unconfirmed_write_keeps_its_reservations_while_it_pauses)
{
	lone_begin(set);
	fail_confirmation();
	lone.proposals[2][SETTLE_RELEASE] = (struct message){};
	lone_agree("2", SETTLE_ASK);
	respond(3, SETTLE_ASK, PROMISE_BUSY);
	respond(4, SETTLE_ASK, PROMISE_BUSY);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, 0);
	lone_run_ms(100);
	ck_assert_int_eq(lone.proposals[2][SETTLE_RELEASE].type, MESSAGE_PROPOSE);
}
END_TEST

START_TEST(a_lossy_node_repeats_its_requests_sooner)
{
	unsigned count = 0;

	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	lone_begin(get);
	lone_run_ms(SECOND_MS);
	for (unsigned ms = 0; ms < SECOND_MS; ms++) {
		lone.proposals[2][SETTLE_READ] = (struct message){};
		lone_run_ms(1);
		count += lone.proposals[2][SETTLE_READ].type != 0;
	}
	if (_i == 0)
		ck_assert_uint_eq(count, 4);
	else
		ck_assert_uint_ge(count, 15);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("proposer");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, lone_tear_down);
	tcase_add_test(rules, nothing_is_written_before_a_majority_has_promised);
	tcase_add_test(rules, a_slow_promise_counts_if_nobody_has_objected);
	tcase_add_test(rules, a_condition_is_checked_again_when_the_promises_arrive);
	tcase_add_test(rules, a_write_is_done_when_a_majority_has_confirmed);
	tcase_add_test(rules, an_unfinished_write_reports_its_votes);
	tcase_add_loop_test(
		rules, an_objection_is_not_a_confirmation, 0, VOTE_ANSWER_COUNT);
	tcase_add_test(rules, a_late_promise_is_not_a_confirmation);
	tcase_add_test(rules, a_write_that_a_rival_has_replaced_is_not_repeated);
	tcase_add_test(rules, a_conflict_is_reported_only_after_a_quorum_read);
	tcase_add_test(rules, an_expired_quorum_write_still_replaces_lower_ballots);
	tcase_add_test(rules, a_read_is_done_when_a_majority_has_responded);
	tcase_add_test(rules, a_read_waits_for_the_newest_reported_version);
	tcase_add_test(rules, votes_of_two_lists_do_not_add_up);
	tcase_add_test(rules, a_void_vote_does_not_count);
	tcase_add_test(rules, voters_that_have_left_do_not_lower_the_quorum);
	tcase_add_test(rules, voters_that_have_expired_do_not_lower_the_quorum);
	tcase_add_test(rules, a_node_that_has_not_heard_the_voters_reads_first);
	tcase_add_test(rules, an_attempt_ends_when_the_voters_fall_silent);
	tcase_add_loop_test(rules,
		a_write_is_retried_if_only_a_voter_with_a_bad_disk_could_confirm_it, 0,
		2);
	tcase_add_loop_test(
		rules, a_write_is_retried_if_only_a_lossy_voter_could_confirm_it, 0, 2);
	tcase_add_loop_test(
		rules, a_write_waits_for_a_voter_that_will_soon_confirm_it, 0, 3);
	tcase_add_loop_test(rules,
		an_unconfirmed_write_is_retried_at_once_unless_the_node_is_lossy, 0, 2);
	tcase_add_test(
		rules, an_unconfirmed_write_keeps_its_reservations_while_it_pauses);
	tcase_add_loop_test(rules, a_lossy_node_repeats_its_requests_sooner, 0, 2);
	return run_suite(suite);
}
