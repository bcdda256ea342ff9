/* SPDX-License-Identifier: MIT */
/* How the holder acquires, renews and releases a lock. */
#include <check.h>

#include "format/lease_terms.h"
#include "lone.h"
#include "run.h"
#include "sample.h"

static void
set_up(void)
{
	lone_set_up();
	lone_set_voters("234");
}

static const struct settle lock = {.write.is_ephemeral = true};

static struct lock_view
look(void)
{
	return node_lock(lone.node, LONE_KEY);
}

static void
acquire(void)
{
	struct settling *settling = lone_begin(lock);

	lone_agree("23", SETTLE_LOCK);
	lone_agree("23", SETTLE_COMPARE);
	ck_assert(lone_is_done(settling));
	lone_agree("23", SETTLE_HOLD);
}

static void
release(void)
{
	node_release(lone.node, LONE_KEY, look().version, at_ms(lone.ms));
	lone_run_ms(1);
}

static bool
is_released(void)
{
	return lone_version().hash == 0 || lone.proposals[2][SETTLE_RELEASE].type != 0;
}

START_TEST(a_lease_counts_from_its_request)
{
	uint64_t sent_ms = lone.ms;

	lone_begin(lock);
	lone.ms += 2000;
	lone_agree("23", SETTLE_LOCK);
	ck_assert_uint_eq(look().until_us, at_ms(sent_ms + LOCK_LIFE_MS).mono_us);
	/* The first renewal follows at once. */
	sent_ms = lone.ms;
	lone.ms += 2000;
	lone_agree("23", SETTLE_HOLD);
	ck_assert_uint_eq(look().until_us, at_ms(sent_ms + LOCK_LIFE_MS).mono_us);
}
END_TEST

START_TEST(a_renewal_needs_a_majority)
{
	uint64_t until_us;

	acquire();
	until_us = look().until_us;
	lone_run_ms(1000);
	lone_agree("2", SETTLE_HOLD);
	ck_assert_uint_eq(look().until_us, until_us);
	lone_agree("3", SETTLE_HOLD);
	ck_assert_uint_gt(look().until_us, until_us);
}
END_TEST

START_TEST(a_renewal_that_was_refused_is_tried_again)
{
	uint64_t asked_ms;

	acquire();
	lone_run_ms(1000);
	for (unsigned from = 2; from <= 4; from++) {
		struct message vote = lone_vote(from, SETTLE_HOLD);

		vote.promise.answer = PROMISE_BUSY;
		lone_tell(from, vote);
	}
	asked_ms = lone.ms;
	lone_run_ms(1000);
	lone_agree("23", SETTLE_HOLD);
	ck_assert_uint_gt(look().until_us, at_ms(asked_ms + LOCK_LIFE_MS).mono_us);
}
END_TEST

START_TEST(a_renewal_after_the_deadline_does_not_count)
{
	uint64_t lost_ms =
		lone.ms + LOCK_LIFE_MS - lease_default_grace_ms(LOCK_LIFE_MS);

	acquire();
	lone_run_ms(1000);
	lone.ms = lost_ms;
	lone_agree("23", SETTLE_HOLD);
	ck_assert_int_eq(look().state, LOCK_LOST);
}
END_TEST

START_TEST(a_grant_after_the_deadline_writes_no_record)
{
	lone_begin(lock);
	lone.ms += LOCK_LIFE_MS;
	lone_agree("23", SETTLE_LOCK);
	ck_assert_uint_eq(lone_version().stamp, 0);
}
END_TEST

START_TEST(a_failed_resume_releases_nothing)
{
	/* With all members, a lock is confirmed after its record is written. */
	struct settle resume = {.write = lock.write, .asks_all = true};
	struct settling *settling;

	acquire();
	resume.token = look().token;
	resume.write.if_version = look().version;
	settling = lone_begin(resume);
	lone_agree("234567", SETTLE_LOCK);
	ck_assert_uint_gt(lone_version().stamp, resume.token);
	ck_assert(!lone_is_done(settling));
	node_end_settle(lone.node, settling, at_ms(lone.ms));
	lone_run_ms(LOCK_LIFE_MS - 1);
	ck_assert(!is_released());
}
END_TEST

START_TEST(a_resume_waits_for_voters_that_lack_the_record)
{
	struct settle resume = lock;
	struct settling *settling;

	acquire();
	resume.token = look().token;
	resume.write.if_version = look().version;
	settling = lone_begin(resume);
	for (unsigned from = 2; from <= 3; from++) {
		struct message vote = lone_vote(from, SETTLE_LOCK);

		vote.promise.answer = PROMISE_OLDER;
		lone_tell(from, vote);
	}
	ck_assert_int_eq(node_settled(lone.node, settling).failure, ERR_OK);
	lone_run_ms(1000);
	lone_agree("23", SETTLE_LOCK);
	ck_assert_uint_gt(lone_version().stamp, resume.token);
}
END_TEST

START_TEST(a_release_deletes_with_the_next_timestamp)
{
	uint64_t stamp;

	acquire();
	stamp = lone_version().stamp;
	lone_run_ms(100);
	release();
	lone_agree("23", SETTLE_HAND_OVER);
	ck_assert_uint_eq(lone_version().stamp, stamp + 1);
}
END_TEST

START_TEST(a_late_release_does_not_delete_the_next_version)
{
	struct version next;

	acquire();
	release();
	next = lone_store(20, "next");
	lone_agree("23", SETTLE_HAND_OVER);
	ck_assert_uint_eq(lone_version().hash, next.hash);
}
END_TEST

START_TEST(only_the_version_of_the_lock_releases_it)
{
	struct version other;

	acquire();
	other = look().version;
	other.hash++;
	node_release(lone.node, LONE_KEY, other, at_ms(lone.ms));
	ck_assert_int_eq(look().state, LOCK_HELD);
}
END_TEST

START_TEST(a_lost_lock_is_kept_through_its_grace_period)
{
	acquire();
	lone_run_ms(LOCK_LIFE_MS - 1);
	ck_assert_int_eq(look().state, LOCK_LOST);
	ck_assert(!is_released());
	lone_run_ms(1);
	ck_assert(is_released());
}
END_TEST

START_TEST(a_release_waits_until_a_majority_has_the_state)
{
	acquire();
	release();
	lone_agree("2", SETTLE_HAND_OVER);
	ck_assert(!is_released());
	lone_agree("3", SETTLE_HAND_OVER);
	ck_assert(is_released());
}
END_TEST

START_TEST(a_new_holder_waits_for_the_state_of_a_majority)
{
	struct settling *settling = lone_begin(lock);
	struct message vote;

	lone_agree("23", SETTLE_LOCK);
	ck_assert(!lone_is_done(settling));
	lone_agree("2", SETTLE_COMPARE);
	/* n4 has another state, which never arrives. */
	vote = lone_vote(4, SETTLE_COMPARE);
	vote.promise.answer = PROMISE_OLDER;
	lone_tell(4, vote);
	lone_run_ms(100);
	ck_assert(!lone_is_done(settling));
	lone_agree("3", SETTLE_COMPARE);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(a_voter_may_be_forgotten_during_the_sync)
{
	struct settling *settling = lone_begin(lock);
	struct message vote;
	size_t count;

	lone_agree("23", SETTLE_LOCK);
	lone_agree("2", SETTLE_COMPARE);
	vote = lone_vote(4, SETTLE_COMPARE);
	vote.promise.answer = PROMISE_OLDER;
	lone_tell(4, vote);
	lone_depart(4, CLAIM_LEFT);
	ck_assert_int_eq(
		node_forget(lone.node, bytes_of_string("n4"), at_ms(lone.ms), &count),
		ERR_OK);
	lone_run_ms(1000);
	ck_assert(!lone_is_done(settling));
	lone_agree("3", SETTLE_COMPARE);
	ck_assert(lone_is_done(settling));
}
END_TEST

START_TEST(a_lock_that_expires_before_the_sync_is_not_acquired)
{
	struct settling *settling = lone_begin(lock);

	lone_agree("23", SETTLE_LOCK);
	lone_agree("2", SETTLE_COMPARE);
	lone.ms += LOCK_LIFE_MS;
	lone_agree("3", SETTLE_COMPARE);
	ck_assert_int_eq(node_settled(lone.node, settling).failure, ERR_TIMEOUT);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("locks");
	TCase *rules = add_case(suite, "rules");

	tcase_add_checked_fixture(rules, set_up, lone_tear_down);
	tcase_add_test(rules, a_lease_counts_from_its_request);
	tcase_add_test(rules, a_renewal_needs_a_majority);
	tcase_add_test(rules, a_renewal_that_was_refused_is_tried_again);
	tcase_add_test(rules, a_renewal_after_the_deadline_does_not_count);
	tcase_add_test(rules, a_grant_after_the_deadline_writes_no_record);
	tcase_add_test(rules, a_failed_resume_releases_nothing);
	tcase_add_test(rules, a_resume_waits_for_voters_that_lack_the_record);
	tcase_add_test(rules, a_release_deletes_with_the_next_timestamp);
	tcase_add_test(rules, a_late_release_does_not_delete_the_next_version);
	tcase_add_test(rules, only_the_version_of_the_lock_releases_it);
	tcase_add_test(rules, a_lost_lock_is_kept_through_its_grace_period);
	tcase_add_test(rules, a_release_waits_until_a_majority_has_the_state);
	tcase_add_test(rules, a_new_holder_waits_for_the_state_of_a_majority);
	tcase_add_test(rules, a_voter_may_be_forgotten_during_the_sync);
	tcase_add_test(rules, a_lock_that_expires_before_the_sync_is_not_acquired);
	return run_suite(suite);
}
