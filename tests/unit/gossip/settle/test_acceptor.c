/* SPDX-License-Identifier: MIT */
/* What a voter promises and confirms. */
#include <check.h>

#include "lone.h"
#include "run.h"
#include "sample.h"

static void
set_up(void)
{
	lone_set_up();
	lone_set_voters("213");
}

static enum promise_answer
ask_to_replace(struct version base)
{
	const struct settle_request request = {
		.step = SETTLE_ASK,
		.proposal = lone_ballot(30),
		.stamp = base.stamp,
		.hash = base.hash,
	};

	return lone_propose(4, request);
}

START_TEST(a_write_on_an_old_base_gets_no_promise)
{
	struct version old = lone_store(10, "old");
	struct version current = lone_store(20, "current");

	ck_assert_int_eq(ask_to_replace(old), PROMISE_NEWER);
	ck_assert_int_eq(ask_to_replace(current), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_write_on_a_deleted_base_gets_no_promise)
{
	struct version old = lone_store(10, "old");
	struct version tombstone = lone_store(20, NULL);

	ck_assert_int_eq(ask_to_replace(old), PROMISE_NEWER);
	ck_assert_int_eq(ask_to_replace(tombstone), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_voter_that_lacks_the_base_still_promises)
{
	lone_store(10, "old");
	ck_assert_int_eq(
		ask_to_replace((struct version){lone_ballot(20), 1}), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_ballot_is_promised_to_one_attempt)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone.ms += PROMISE_LIFE_MS;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 10), PROMISE_LOW);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 11), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_ballot_must_exceed_the_stored_timestamp)
{
	lone_store(10, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_LOW);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 11), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_promise_survives_a_power_cut)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 20), PROMISE_GIVEN);
	lone_cut_power();
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 10), PROMISE_LOW);
}
END_TEST

START_TEST(a_promise_outlives_its_entry_in_the_table)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 20), PROMISE_GIVEN);
	while (table_count(&lone.node->quorum.promises.by_key) > 0) {
		lone.ms += PROMISE_LIFE_MS;
		ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 10), PROMISE_LOW);
	}
	/* A late release creates a new entry. */
	lone_ask(6, SETTLE_RELEASE, 5);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 10), PROMISE_LOW);
}
END_TEST

START_TEST(a_write_below_a_promise_is_not_confirmed)
{
	lone_store(10, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_GIVEN);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_GIVEN);
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_LOW);
}
END_TEST

START_TEST(only_the_stored_version_is_confirmed)
{
	lone_store(20, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_NEWER);
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 30), PROMISE_OLDER);
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 20), PROMISE_GIVEN);
}
END_TEST

/* All deletes have the hash of an absent key, so only the timestamp tells them apart.
 */
START_TEST(only_the_stored_delete_is_confirmed)
{
	const struct settle_request request = {
		.step = SETTLE_CONFIRM, .stamp = lone_ballot(20)};

	ck_assert_int_eq(lone_propose(4, request), PROMISE_OLDER);
	lone_store(10, NULL);
	ck_assert_int_eq(lone_propose(4, request), PROMISE_OLDER);
	lone_store(20, NULL);
	ck_assert_int_eq(lone_propose(4, request), PROMISE_GIVEN);
}
END_TEST

START_TEST(another_write_with_the_same_timestamp_is_not_confirmed)
{
	struct version stored = lone_store(10, "value");
	struct settle_request request = {.step = SETTLE_CONFIRM, .stamp = stored.stamp};

	request.hash = stored.hash - 1;
	ck_assert_int_eq(lone_propose(4, request), PROMISE_NEWER);
	request.hash = stored.hash + 1;
	ck_assert_int_eq(lone_propose(4, request), PROMISE_OLDER);
}
END_TEST

START_TEST(a_voter_is_silent_while_its_disk_fails)
{
	uint64_t flushed = node_changes(lone.node).noted;
	const struct message request = {
		.type = MESSAGE_PROPOSE,
		.settle = {.step = SETTLE_ASK,
			.key = LONE_KEY,
			.list = lone_list_id(),
			.proposal = lone_ballot(10)},
	};

	lone.is_disk_stuck = true;
	node_flushed(lone.node, flushed, true, at_ms(lone.ms));
	lone_tell(4, request);
	ck_assert_int_eq(lone.response.type, 0);
	/* The disk recovers, but has yet to write the promise. */
	node_flushed(lone.node, flushed, false, at_ms(lone.ms));
	lone_run_ms(0);
	ck_assert_int_eq(lone.response.type, 0);
	lone_flush();
	lone_run_ms(0);
	ck_assert_int_eq(lone.response.type, MESSAGE_VOTE);
}
END_TEST

START_TEST(a_confirmed_write_survives_a_power_cut)
{
	struct version confirmed = lone_store(10, "confirmed");

	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_GIVEN);
	lone_store(20, "not flushed");
	lone_cut_power();
	ck_assert_uint_eq(lone_version().hash, confirmed.hash);
}
END_TEST

START_TEST(a_reader_is_told_of_a_newer_version)
{
	lone_store(20, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_READ, 10), PROMISE_NEWER);
	ck_assert_int_eq(lone_ask(4, SETTLE_READ, 20), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_handover_waits_while_the_states_differ)
{
	const struct settle_request request = {
		.step = _i == 0 ? SETTLE_HAND_OVER : SETTLE_COMPARE,
		.stamp = lone_ballot(5), /* of the lock */
		.fingerprint = lone.node->store.fingerprint,
		.ticket = 1, /* starts a pull */
	};

	ck_assert_int_eq(lone_propose(4, request), PROMISE_GIVEN);
	lone_store(10, "value");
	ck_assert_int_eq(lone_propose(4, request), PROMISE_OLDER);
}
END_TEST

START_TEST(a_handover_survives_a_power_cut)
{
	struct version written = lone_store(10, "value");

	ck_assert_int_eq(lone_ask(4, SETTLE_HAND_OVER, 10), PROMISE_GIVEN);
	lone_cut_power();
	ck_assert_uint_eq(lone_version().hash, written.hash);
}
END_TEST

START_TEST(a_voter_votes_only_in_its_current_list)
{
	const struct settle_request request = {
		.step = SETTLE_ASK,
		.proposal = lone_ballot(10),
		.list = lone_list_id(),
	};

	ck_assert_int_eq(lone_propose(4, request), PROMISE_GIVEN);
	lone_set_voters("214");
	ck_assert_int_eq(lone_propose(4, request), PROMISE_REFUSED);
}
END_TEST

START_TEST(a_voter_never_returns_to_an_earlier_list)
{
	lone_set_voters("21");
	lone_cut_power();
	lone_report(3, lone_list(LONE_LINEAGE, 1, "213"));
	ck_assert_uint_eq(lone_list_id().epoch, 2);
}
END_TEST

START_TEST(a_voter_promises_nothing_while_a_rival_list_has_a_quorum)
{
	lone_report(5, lone_list(LONE_LINEAGE + 1, 1, "567"));
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_REFUSED);
}
END_TEST

START_TEST(a_voter_that_has_lost_writes_has_no_vote)
{
	lone_cut_power();
	lone_ask(4, SETTLE_READ, 10);
	ck_assert(lone.response.promise.is_vote);
	lone.settings.has_lost_writes = true;
	lone_cut_power();
	lone_ask(4, SETTLE_READ, 10);
	ck_assert(!lone.response.promise.is_vote);
}
END_TEST

/* --- half-broken proposers --- */

START_TEST(a_proposer_that_responds_to_no_probe_reserves_nothing)
{
	lone_member(4)->is_unanswered = true;
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 10), PROMISE_REFUSED);
	lone_member(4)->is_unanswered = false;
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(only_a_lossy_writer_loses_its_reservation_to_a_rival)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone.ms += 300;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_BUSY);
	lone_member(4)->is_lossy = lone_member(5)->is_lossy = true;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_BUSY);
	ck_assert_int_eq(lone_ask(6, SETTLE_ASK, 30), PROMISE_GIVEN);
	lone_store(10, "late");
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_LOW);
}
END_TEST

START_TEST(a_lossy_voter_does_not_blame_a_writer_for_a_failed_probe)
{
	lone.node->loss.lossy_until_us = _i == 0 ? 0 : UINT64_MAX;
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone_run_ms(300);
	lone_member(4)->failed_us = lone.node->now.mono_us;
	ck_assert_int_eq(
		lone_ask(5, SETTLE_ASK, 20), _i == 0 ? PROMISE_GIVEN : PROMISE_BUSY);
	lone_member(4)->is_lossy = true;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_GIVEN);
}
END_TEST

/* All requests of a member have the same ID here. */
START_TEST(a_retry_does_not_yield_to_a_rival)
{
	const struct message release = {
		.type = MESSAGE_PROPOSE,
		.settle = {.step = SETTLE_RELEASE,
			.key = LONE_KEY,
			.ballot = 4,
			.proposal = lone_ballot(10),
			.list = lone_list_id()},
	};

	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone_store(10, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_GIVEN);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_BUSY);
	lone_tell(4, release);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 30), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_repeated_request_does_not_keep_a_rival_waiting)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone.ms += PROMISE_LIFE_MS / 2;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_BUSY);
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone.ms += PROMISE_LIFE_MS / 2;
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 20), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_lossy_holder_keeps_its_lease)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 10), PROMISE_GIVEN);
	lone_member(4)->is_lossy = true;
	lone.ms += 300;
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 20), PROMISE_BUSY);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("acceptor");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, lone_tear_down);
	tcase_add_test(rules, a_write_on_an_old_base_gets_no_promise);
	tcase_add_test(rules, a_write_on_a_deleted_base_gets_no_promise);
	tcase_add_test(rules, a_voter_that_lacks_the_base_still_promises);
	tcase_add_test(rules, a_ballot_is_promised_to_one_attempt);
	tcase_add_test(rules, a_ballot_must_exceed_the_stored_timestamp);
	tcase_add_test(rules, a_promise_survives_a_power_cut);
	tcase_add_test(rules, a_promise_outlives_its_entry_in_the_table);
	tcase_add_test(rules, a_write_below_a_promise_is_not_confirmed);
	tcase_add_test(rules, only_the_stored_version_is_confirmed);
	tcase_add_test(rules, only_the_stored_delete_is_confirmed);
	tcase_add_test(rules, another_write_with_the_same_timestamp_is_not_confirmed);
	tcase_add_test(rules, a_voter_is_silent_while_its_disk_fails);
	tcase_add_test(rules, a_confirmed_write_survives_a_power_cut);
	tcase_add_test(rules, a_reader_is_told_of_a_newer_version);
	tcase_add_loop_test(rules, a_handover_waits_while_the_states_differ, 0, 2);
	tcase_add_test(rules, a_handover_survives_a_power_cut);
	tcase_add_test(rules, a_voter_votes_only_in_its_current_list);
	tcase_add_test(rules, a_voter_never_returns_to_an_earlier_list);
	tcase_add_test(rules, a_voter_promises_nothing_while_a_rival_list_has_a_quorum);
	tcase_add_test(rules, a_voter_that_has_lost_writes_has_no_vote);
	tcase_add_test(rules, a_proposer_that_responds_to_no_probe_reserves_nothing);
	tcase_add_test(rules, only_a_lossy_writer_loses_its_reservation_to_a_rival);
	tcase_add_test(rules, a_lossy_holder_keeps_its_lease);
	tcase_add_loop_test(
		rules, a_lossy_voter_does_not_blame_a_writer_for_a_failed_probe, 0, 2);
	tcase_add_test(rules, a_retry_does_not_yield_to_a_rival);
	tcase_add_test(rules, a_repeated_request_does_not_keep_a_rival_waiting);
	return run_suite(suite);
}
