/* SPDX-License-Identifier: MIT */
#include "client/lease.h"

#include "client/lease_calls.h"
#include "client/session.h"
#include "run.h"
#include "told.h"

static unsigned id;

static void
begin_locked(const char *const *answers)
{
	begin(answers);
	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(
		rumor_lock(rumor, &(struct rumor_lock){.key = "k"}, &id), RUMOR_OK);
}

/* A quorum write of an ephemeral key takes a lock, too. */
static enum rumor_result
set_lock(void)
{
	const struct rumor_write write = {
		.key = "k",
		.if_absent = true,
		.ephemeral = true,
		.wait = RUMOR_MAJORITY,
	};

	rumor_set_notification_handler(rumor, take_notification, NULL);
	return rumor_set(rumor, &write, NULL);
}

static void
go_back(uint64_t *time_ms, uint64_t span_ms)
{
	*time_ms = *time_ms > span_ms ? *time_ms - span_ms : 0;
}

/* Has the same effect on the lease as if this much time had passed. */
static void
skip(uint64_t span_ms)
{
	go_back(&rumor->leases->deadline_ms, span_ms);
	go_back(&rumor->leases->sent_ms, span_ms);
	go_back(&rumor->leases->due_ms, span_ms);
	go_back(&rumor->leases->patience_ms, span_ms);
	(void)rumor_process(rumor); /* the daemon may be away */
}

static void
process_until_answered(json_int_t request)
{
	while (rumor->answered_id < request) {
		ck_assert(is_readable(scaled(5000)));
		(void)rumor_process(rumor); /* the daemon may be away */
	}
}

START_TEST(the_deadline_is_polled_after_each_renewal)
{
	begin_locked(ANSWERS(LEASE(1, "1", 14500), LEASE(2, "1", 15000), HANG_UP));

	const struct lease *lease = rumor->leases;

	ck_assert_uint_eq(lease->deadline_ms, lease->sent_ms + 14500);
	ck_assert_uint_eq(lease->due_ms, lease->sent_ms + 550);
	process_until_answered(2);
	ck_assert_uint_eq(lease->deadline_ms, lease->sent_ms + 15000);
	end();
	ASSERT_REQUEST(fake, 1, "\"lock.check\",\"params\":{\"key\":\"k\"}");
}
END_TEST

START_TEST(a_late_response_counts_from_its_request)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), LEASE(2, "1", 15000)));
	skip(1100);
	ck_assert_int_eq(rumor->id, 2);
	skip(1000);
	process_until_answered(2);
	ck_assert_uint_le(rumor_lock_remaining_ms(rumor, id), 14000);
	end();
}
END_TEST

START_TEST(a_hung_daemon_loses_the_lock_with_its_grace_period_left)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), SILENCE));
	skip(1100);
	ASSERT_TOLD("");
	skip(3700);
	process_until("kv.lost");
	ASSERT_TOLD("kv.lost:k ");
	ck_assert_uint_le(rumor_lock_remaining_ms(rumor, id), 10000);
	ck_assert_uint_gt(rumor_lock_remaining_ms(rumor, id), 0);
	ck_assert_int_eq(rumor_unlock(rumor, id), RUMOR_CONFLICT);
	ck_assert_str_eq(rumor_error_reason(rumor), "lost");
	end();
}
END_TEST

START_TEST(a_lock_that_was_declared_lost_is_released_after_its_deadline)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), LEASE(2, "1", 9000), DONE(3)));
	skip(1100);
	process_until("kv.lost");
	skip(1000);
	ck_assert_int_eq(rumor->id, 2);
	skip(15000);
	process_until_answered(3);
	end();
	ASSERT_REQUEST(fake, 2, "lock.release");
}
END_TEST

START_TEST(a_program_that_calls_rarely_keeps_its_lock)
{
	begin_locked(ANSWERS(
		LEASE(1, "1", 15000), LEASE(2, "1", 15000), LEASE(3, "1", 15000)));
	skip(30000);
	ck_assert(is_readable(scaled(5000)));
	skip(30000);
	process_until_answered(3);
	ASSERT_TOLD("");
	ck_assert_uint_gt(rumor_lock_remaining_ms(rumor, id), 0);
	end();
}
END_TEST

START_TEST(a_late_call_gives_a_hung_daemon_one_second)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), SILENCE));
	skip(30000);
	ASSERT_TOLD("");
	skip(1000);
	ASSERT_TOLD("kv.lost:k ");
	end();
}
END_TEST

START_TEST(the_daemon_reports_a_loss)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), LOST("k") DONE(2)));
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ASSERT_TOLD("");
	process_until("kv.lost");
	ck_assert_uint_le(rumor_lock_remaining_ms(rumor, id), 10000);
	skip(20000);
	ASSERT_TOLD("kv.lost:k ");
	end();
	ck_assert_uint_eq(fake.request_count, 2);
}
END_TEST

START_TEST(a_resume_is_repeated_while_the_daemon_stops_and_starts)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), HANG_UP,
		ERROR(3, 7, "left", "leaving"), HANG_UP,
		ERROR(5, 4, "unsettled", "not synced"), LEASE(6, "2", 15000)));
	skip(1100);
	process_until_answered(6);
	ASSERT_TOLD("");
	ck_assert_uint_eq(rumor_lock_token(rumor, id), 9007199254740993);
	end();
	ASSERT_REQUEST(fake, 5, "lock.acquire");
	ASSERT_REQUEST(fake, 5, "\"if_version\":\"1\"");
	ASSERT_REQUEST(fake, 5, "\"token\":\"9007199254740993\",\"grace_ms\":10000");
}
END_TEST

START_TEST(a_refused_resume_loses_the_lock)
{
	begin_locked(
		ANSWERS(LEASE(1, "1", 15000), HANG_UP, ERROR(3, 5, "held", "by db1")));
	skip(1100);
	process_until("kv.lost");
	end();
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

START_TEST(a_resume_that_completes_after_the_deadline_does_not_count)
{
	begin_locked(
		ANSWERS(LEASE(1, "1", 15000), HANG_UP, LEASE(3, "2", 60000), DONE(4)));
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ck_assert_int_eq(rumor->id, 3);
	ck_assert(is_readable(scaled(5000)));
	skip(15000);
	ASSERT_TOLD("kv.lost:k ");
	process_until_answered(4);
	end();
	ASSERT_REQUEST(fake, 3, "lock.release");
}
END_TEST

START_TEST(closing_the_socket_loses_the_lock_at_once)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000), "nonsense\n"));
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_uint_eq(rumor_lock_remaining_ms(rumor, id), 0);
	(void)rumor_process(rumor); /* it may or may not be time to reconnect */
	ASSERT_TOLD("kv.lost:k ");
	end();
}
END_TEST

START_TEST(a_lock_from_rumor_set_is_resumed_and_deleted_by_its_first_version)
{
	begin(ANSWERS(LEASE(1, "1", 15000), HANG_UP, LEASE(3, "2", 15000), DONE(4)));
	ck_assert_int_eq(set_lock(), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_delete(rumor, "k", "1"), RUMOR_OK);
	ck_assert_ptr_null(rumor->leases);
	ASSERT_TOLD("");
	end();
	ASSERT_REQUEST(fake, 2, "lock.acquire");
	ASSERT_REQUEST(fake, 3,
		"\"kv.delete\",\"params\":{\"key\":\"k\",\"if_version\":\"2\"}");
}
END_TEST

START_TEST(a_lock_is_not_resumed_after_a_failed_delete)
{
	begin(ANSWERS(LEASE(1, "1", 15000), HANG_UP, DONE(3)));
	ck_assert_int_eq(set_lock(), RUMOR_OK);
	ck_assert_int_eq(rumor_delete(rumor, "k", NULL), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	end();
	ASSERT_REQUEST(fake, 2, "\"x\"");
}
END_TEST

START_TEST(a_grant_that_comes_after_the_timeout_is_released)
{
	begin(ANSWERS(WATCHED(1), SILENCE, LEASE(2, "1", 15000) DONE(3), DONE(4)));
	ck_assert_int_eq(call("kv.watch"), RUMOR_OK); /* so the connection is kept */
	rumor_set_timeout(rumor, 1);
	ck_assert_int_eq(set_lock(), RUMOR_TIMEOUT);
	rumor_set_timeout(rumor, 0);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	process_until_answered(4);
	ASSERT_TOLD("");
	ck_assert_ptr_null(rumor->leases);
	end();
	ASSERT_REQUEST(fake, 3, "lock.release");
}
END_TEST

START_TEST(an_unanswered_ephemeral_write_ends_with_the_lease)
{
	const struct rumor_write write = {.key = "address", .ephemeral = true};

	begin_locked(ANSWERS(LEASE(1, "1", 15000), SILENCE));
	rumor_set_timeout(rumor, 1);
	ck_assert_int_eq(rumor_set(rumor, &write, nullptr), RUMOR_TIMEOUT);
	skip(1100);
	skip(5000);
	ASSERT_TOLD("kv.lost:k ");
	/* Hanging up would release the lock during its grace period. */
	ck_assert_int_ge(rumor->fd, 0);
	ck_assert_uint_eq(rumor->wake_ms, rumor->leases->deadline_ms);
	skip(10000);
	ck_assert_int_eq(rumor->fd, -1);
	end();
}
END_TEST

START_TEST(a_read_cannot_block_through_the_grace_period)
{
	begin_locked(ANSWERS(LEASE(1, "1", 15000)));

	json_t *quorum = json_pack("{ss}", "wait", "majority");

	ck_assert_uint_eq(lease_call_timeout_ms(rumor, "kv.get", NULL, 60000), 5000);
	ck_assert_uint_eq(lease_call_timeout_ms(rumor, "kv.get", NULL, 100), 100);
	ck_assert_uint_eq(lease_call_timeout_ms(rumor, "kv.get", quorum, 60000), 60000);
	ck_assert_uint_eq(
		lease_call_timeout_ms(rumor, "cluster.wait", NULL, 60000), 60000);
	json_decref(quorum);
	end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_lease");
	TCase *tcase = add_case(suite, "lease");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_set_timeout(tcase, 20);
	tcase_add_test(tcase, the_deadline_is_polled_after_each_renewal);
	tcase_add_test(tcase, a_late_response_counts_from_its_request);
	tcase_add_test(tcase, a_hung_daemon_loses_the_lock_with_its_grace_period_left);
	tcase_add_test(
		tcase, a_lock_that_was_declared_lost_is_released_after_its_deadline);
	tcase_add_test(tcase, a_program_that_calls_rarely_keeps_its_lock);
	tcase_add_test(tcase, a_late_call_gives_a_hung_daemon_one_second);
	tcase_add_test(tcase, the_daemon_reports_a_loss);
	tcase_add_test(tcase, a_resume_is_repeated_while_the_daemon_stops_and_starts);
	tcase_add_test(tcase, a_refused_resume_loses_the_lock);
	tcase_add_test(
		tcase, a_resume_that_completes_after_the_deadline_does_not_count);
	tcase_add_test(tcase, closing_the_socket_loses_the_lock_at_once);
	tcase_add_test(tcase,
		a_lock_from_rumor_set_is_resumed_and_deleted_by_its_first_version);
	tcase_add_test(tcase, a_lock_is_not_resumed_after_a_failed_delete);
	tcase_add_test(tcase, a_grant_that_comes_after_the_timeout_is_released);
	tcase_add_test(tcase, an_unanswered_ephemeral_write_ends_with_the_lease);
	tcase_add_test(tcase, a_read_cannot_block_through_the_grace_period);
	return run_suite(suite);
}
