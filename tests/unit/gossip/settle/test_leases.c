/* SPDX-License-Identifier: MIT */
/* When a voter grants, renews and ends a lease. */
#include <check.h>

#include "format/lease_terms.h"
#include "lone.h"
#include "run.h"

static void
set_up(void)
{
	lone_set_up();
	lone_set_voters("213");
}

/* A ballot above the ceiling that a restart inherits. */
#define HIGH 5000

static void
grant(unsigned holder, unsigned ballot)
{
	ck_assert_int_eq(lone_ask(holder, SETTLE_LOCK, ballot), PROMISE_GIVEN);
	ck_assert_int_eq(lone_ask(holder, SETTLE_HOLD, ballot), PROMISE_GIVEN);
}

/* A change brings the leases of n4 and n5, which have both asked for the lock. */
static void
copy_rival_leases(void)
{
	struct message copy = lone_change_request(CHANGE_WRITE, 1);

	copy.change.page = (struct lease_page){
		.count = 2, .leases = {lone_lease(4, 10), lone_lease(5, 20)}};
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_DONE);
}

START_TEST(a_lease_blocks_other_locks_until_it_expires)
{
	grant(4, 10);
	lone.ms += LOCK_LIFE_MS - 1;
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 20), PROMISE_LOCKED);
	lone.ms++;
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 20), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_renewal_extends_a_lease_and_a_copy_does_not_shorten_it)
{
	struct message copy = lone_change_request(CHANGE_WRITE, 1);

	grant(4, 10);
	lone.ms += LOCK_LIFE_MS - 1;
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_GIVEN);
	copy.change.page =
		(struct lease_page){.count = 1, .leases = {lone_lease(4, 10)}};
	copy.change.page.leases[0].left_ms = 1;
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_DONE);
	lone.ms += LOCK_LIFE_MS - 1;
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 20), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_lock_that_was_overwritten_is_not_renewed)
{
	grant(4, 10);
	lone_store(20, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_NEWER);
}
END_TEST

START_TEST(a_lock_needs_a_higher_ballot_than_the_last)
{
	grant(4, 20);
	lone_ask(4, SETTLE_RELEASE, 20);
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 10), PROMISE_LOW);
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 30), PROMISE_GIVEN);
}
END_TEST

/* Its lease would block the lock for 15 s. The key may have been in use just before. */
START_TEST(a_request_that_its_release_has_overtaken_gets_no_lease)
{
	if (_i == 1) {
		grant(5, 10);
		lone_ask(5, SETTLE_RELEASE, 10);
	}
	lone_ask(4, SETTLE_RELEASE, 20);
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 20), PROMISE_LOW);
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 30), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_release_does_not_outbid_the_rival_that_has_the_key)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_ASK, 10), PROMISE_GIVEN);
	lone_ask(5, SETTLE_RELEASE, 20);
	lone_store(10, "value");
	ck_assert_int_eq(lone_ask(4, SETTLE_CONFIRM, 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(a_rival_with_the_same_ballot_does_not_own_the_lease)
{
	grant(4, 10);
	ck_assert_int_eq(lone_ask(5, SETTLE_HOLD, 10), PROMISE_BUSY);
	lone_ask(5, SETTLE_RELEASE, 10);
	ck_assert_int_eq(lone_ask(6, SETTLE_LOCK, 20), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_granted_lease_survives_a_power_cut)
{
	/* This raises the ceiling, whose flush would also store the lease. */
	lone_ask(4, SETTLE_ASK, 1);
	lone.ms += PROMISE_LIFE_MS;
	ck_assert_int_eq(lone_ask(4, SETTLE_LOCK, 10), PROMISE_GIVEN);
	lone_cut_power();
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, HIGH), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_lease_from_a_renewal_survives_a_power_cut)
{
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_GIVEN);
	lone_cut_power();
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, HIGH), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_restart_gives_a_lease_its_full_length)
{
	grant(4, 10);
	/* A compaction stores it with one second left. The renewal is not stored. */
	lone.ms += LOCK_LIFE_MS - SECOND_MS;
	node_tell_all(lone.node);
	lone_run_ms(1);
	lone_flush();
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_GIVEN);
	lone_cut_power();
	lone.ms += LOCK_LIFE_MS - 1;
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, HIGH), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_truncated_row_restores_no_lease)
{
	struct leases *leases = lone.node->quorum.promises.leases;
	struct row row = {0};

	grant(4, 10);
	row.key = bytes_of(leases_first(leases, lease_key_of(LONE_KEY))->row_key,
		LEASE_ROW_KEY_LEN);
	leases_fill_row(leases, &row);
	ck_assert_int_eq(leases_restore(leases, &row), ERR_OK);
	/* Its ID still matches the key of the row. */
	row.value.len = sizeof(struct lease_id);
	ck_assert_int_eq(leases_restore(leases, &row), ERR_MALFORMED);
}
END_TEST

START_TEST(a_released_lock_is_not_resumed_while_leases_are_unknown)
{
	struct settle_request resume = {
		.step = SETTLE_LOCK,
		.proposal = lone_ballot(40),
		.stamp = lone_ballot(10),
		.hash = 1,
	};

	lone_store(20, NULL);
	leases_assume_unknown(&lone.node->quorum.leases);
	ck_assert_int_eq(lone_propose(4, resume), PROMISE_NEWER);
	resume.stamp = lone_ballot(30);
	ck_assert_int_eq(lone_propose(4, resume), PROMISE_GIVEN);
}
END_TEST

START_TEST(the_record_of_a_missed_resume_does_not_end_the_lease)
{
	const struct settle_request renewal = {
		.step = SETTLE_HOLD,
		.proposal = lone_ballot(20),
		.stamp = lone_ballot(20),
		.token = lone_ballot(10),
	};

	grant(4, 10);
	ck_assert_int_eq(lone_propose(4, renewal), PROMISE_GIVEN);
	lone_store(20, "resumed");
	/* A renewal ends earlier leases even if it is refused. */
	lone_store(25, "evicted");
	ck_assert_int_eq(lone_propose(4, renewal), PROMISE_NEWER);
	ck_assert_int_eq(lone_ask(5, SETTLE_ASK, 30), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_withdrawn_resume_leaves_the_first_lease)
{
	const struct settle_request resume = {
		.step = SETTLE_LOCK,
		.proposal = lone_ballot(20),
		.token = lone_ballot(10),
	};

	grant(4, 10);
	ck_assert_int_eq(lone_propose(4, resume), PROMISE_GIVEN);
	lone_ask(4, SETTLE_RELEASE, 20);
	ck_assert_int_eq(lone_ask(5, SETTLE_LOCK, 30), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_resume_of_another_lock_neither_takes_nor_ends_the_lease)
{
	const struct settle_request resume = {
		.step = SETTLE_LOCK,
		.proposal = lone_ballot(30),
		.stamp = lone_ballot(20),
		.hash = 1,
		.token = lone_ballot(20),
	};

	grant(4, 10);
	ck_assert_int_eq(lone_propose(5, resume), PROMISE_OLDER);
	ck_assert_int_eq(lone_ask(6, SETTLE_LOCK, 40), PROMISE_LOCKED);
}
END_TEST

START_TEST(copied_leases_with_one_ballot_outlast_a_release)
{
	struct message copy = lone_change_request(CHANGE_WRITE, 1);

	grant(4, 10);
	copy.change.page =
		(struct lease_page){.count = 1, .leases = {lone_lease(5, 10)}};
	ck_assert_int_eq(lone_send_change(2, copy), CHANGE_DONE);
	lone_ask(4, SETTLE_RELEASE, 10);
	ck_assert_int_eq(lone_ask(6, SETTLE_LOCK, 20), PROMISE_LOCKED);
}
END_TEST

START_TEST(a_lease_is_not_renewed_beside_a_rival)
{
	copy_rival_leases();
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_BUSY);
	lone_ask(5, SETTLE_RELEASE, 20);
	ck_assert_int_eq(lone_ask(4, SETTLE_HOLD, 10), PROMISE_GIVEN);
}
END_TEST

START_TEST(either_copied_lease_outlasts_the_release_of_the_other)
{
	copy_rival_leases();
	lone_ask(_i == 0 ? 4 : 5, SETTLE_RELEASE, _i == 0 ? 10 : 20);
	ck_assert_int_eq(lone_ask(6, SETTLE_LOCK, 30), PROMISE_LOCKED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("leases");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, lone_tear_down);
	tcase_add_test(rules, a_lease_blocks_other_locks_until_it_expires);
	tcase_add_test(rules, a_renewal_extends_a_lease_and_a_copy_does_not_shorten_it);
	tcase_add_test(rules, a_lock_that_was_overwritten_is_not_renewed);
	tcase_add_test(rules, a_lock_needs_a_higher_ballot_than_the_last);
	tcase_add_loop_test(
		rules, a_request_that_its_release_has_overtaken_gets_no_lease, 0, 2);
	tcase_add_test(rules, a_release_does_not_outbid_the_rival_that_has_the_key);
	tcase_add_test(rules, a_rival_with_the_same_ballot_does_not_own_the_lease);
	tcase_add_test(rules, a_granted_lease_survives_a_power_cut);
	tcase_add_test(rules, a_lease_from_a_renewal_survives_a_power_cut);
	tcase_add_test(rules, a_restart_gives_a_lease_its_full_length);
	tcase_add_test(rules, a_truncated_row_restores_no_lease);
	tcase_add_test(rules, a_released_lock_is_not_resumed_while_leases_are_unknown);
	tcase_add_test(rules, the_record_of_a_missed_resume_does_not_end_the_lease);
	tcase_add_test(rules, a_withdrawn_resume_leaves_the_first_lease);
	tcase_add_test(
		rules, a_resume_of_another_lock_neither_takes_nor_ends_the_lease);
	tcase_add_test(rules, copied_leases_with_one_ballot_outlast_a_release);
	tcase_add_test(rules, a_lease_is_not_renewed_beside_a_rival);
	tcase_add_loop_test(
		rules, either_copied_lease_outlasts_the_release_of_the_other, 0, 2);
	return run_suite(suite);
}
