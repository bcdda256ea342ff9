/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "client/rumor.h"
#include "run.h"
#include "told.h"

#define HELD(id) ERROR(id, 5, "held", "db1 holds it")

static unsigned id;

#define LOCK(...) rumor_lock(rumor, &(struct rumor_lock){__VA_ARGS__}, &id)

START_TEST(a_lock_takes_one_request_and_so_does_its_release)
{
	begin(ANSWERS(LEASE(1, "1", 60000), DONE(2)));
	ck_assert_int_eq(LOCK(.key = "k", .value = "v", .value_len = 1,
				 .grace_ms = 6000, .wait_ms = UINT64_MAX),
		RUMOR_OK);
	ck_assert_uint_eq(rumor_lock_token(rumor, id), 9007199254740993);
	ck_assert_uint_eq(rumor_lock_slot(rumor, id), 1);
	ck_assert_str_eq(rumor_lock_key(rumor, id), "k");
	ck_assert_int_eq(json_integer_value(json_object_get(
				 rumor_lock_object(rumor, id), "lease_ms")),
		60000);
	ck_assert_int_eq(rumor_unlock(rumor, id), RUMOR_OK);
	ck_assert_uint_eq(rumor_lock_token(rumor, id), 0);
	ck_assert_ptr_null(rumor_lock_key(rumor, id));
	ck_assert_ptr_null(rumor_lock_object(rumor, id));
	ck_assert_int_eq(rumor_unlock(rumor, id), RUMOR_INVALID);
	end();
	ck_assert_uint_eq(fake.request_count, 2);
	ASSERT_REQUEST(fake, 0,
		"\"lock.acquire\",\"params\":{\"key\":\"k\",\"grace_ms\":6000,"
		"\"timeout_ms\":5000,\"value\":\"v\"}");
	ASSERT_REQUEST(fake, 1,
		"\"lock.release\",\"params\":{\"key\":\"k\",\"timeout_ms\":5000}");
}
END_TEST

START_TEST(a_cluster_size_is_refused)
{
	const struct rumor_write write = {
		.key = "k", .wait = RUMOR_MAJORITY, .members = 3};

	begin(ANSWERS(DONE(1)));
	ck_assert_int_eq(LOCK(.key = "k", .members = 3), RUMOR_INVALID);
	ck_assert_int_eq(rumor_set(rumor, &write, nullptr), RUMOR_INVALID);
	ck_assert_ptr_nonnull(strstr(rumor_error_text(rumor), "the voters decide"));
	end();
	ck_assert_uint_eq(fake.request_count, 0);
}
END_TEST

START_TEST(invalid_locks_are_rejected)
{
	begin(ANSWERS(SILENCE));
	ck_assert_int_eq(LOCK(.key = NULL), RUMOR_INVALID);
	ck_assert_int_eq(LOCK(.key = "\xff"), RUMOR_INVALID);
	ck_assert_int_eq(LOCK(.key = "k", .limit = 1001), RUMOR_INVALID);
	ck_assert_int_eq(LOCK(.key = "k", .grace_ms = 12001), RUMOR_INVALID);
	ck_assert_int_eq(LOCK(.key = "k", .lease_ms = 4999), RUMOR_INVALID);
	ck_assert_int_eq(LOCK(.key = "k", .lease_ms = 15001), RUMOR_INVALID);
	ck_assert_int_eq(
		LOCK(.key = "k", .lease_ms = 5000, .grace_ms = 1999), RUMOR_INVALID);
	ck_assert_int_eq(
		LOCK(.key = "k", .lease_ms = 5000, .grace_ms = 2001), RUMOR_INVALID);
	end();
	ck_assert_uint_eq(fake.request_count, 0);
}
END_TEST

static bool
count_down(void *context)
{
	int *left = context;

	return --*left < 0;
}

START_TEST(a_client_contends_only_while_it_is_eligible)
{
	int left = 3;

	begin(ANSWERS(WATCHED(1), LEASE(2, "1", 5000), DONE(3)));
	ck_assert_int_eq(LOCK(.key = "k", .is_eligible = count_down, .context = &left),
		RUMOR_CONFLICT);
	ck_assert_str_eq(rumor_error_reason(rumor), "ineligible");
	ck_assert_int_eq(LOCK(.key = "k", .is_eligible = count_down, .context = &left,
				 .wait_ms = 60000, .lease_ms = 5000),
		RUMOR_OK);
	ck_assert_int_eq(left, -1);
	end();
	ASSERT_REQUEST(fake, 1, "\"grace_ms\":2000,");
	ASSERT_REQUEST(fake, 1, "\"lease_ms\":5000");
}
END_TEST

START_TEST(a_semaphore_takes_the_first_free_slot)
{
	begin(ANSWERS(HELD(1), HELD(2), HELD(3), HELD(4), LEASE(5, "1", 60000)));
	ck_assert_int_eq(LOCK(.key = "k", .limit = 2), RUMOR_CONFLICT);
	ck_assert_str_eq(rumor_error_reason(rumor), "held");
	ck_assert_int_eq(LOCK(.key = "k", .limit = 4), RUMOR_OK);
	ck_assert_uint_eq(rumor_lock_slot(rumor, id), 3);
	ck_assert_str_eq(rumor_lock_key(rumor, id), "k#3");
	end();
	ASSERT_REQUEST(fake, 2, "\"key\":\"k\"");
	ASSERT_REQUEST(fake, 3, "\"key\":\"k#2\"");
}
END_TEST

START_TEST(a_waiter_takes_the_slot_that_is_released)
{
	begin(ANSWERS(HELD(1), HELD(2),
		SET(3, "k", "", "1") SET(3, "k#2", "", "1") WATCHED(3) GONE(3, "k#2"),
		LEASE(4, "1", 60000), DONE(5)));
	ck_assert_int_eq(LOCK(.key = "k", .limit = 2, .wait_ms = 60000), RUMOR_OK);
	ck_assert_uint_eq(rumor_lock_slot(rumor, id), 2);
	end();
	ASSERT_REQUEST(fake, 4, "kv.unwatch");
}
END_TEST

START_TEST(a_waiter_polls_for_the_lock_of_a_dead_holder)
{
	begin(ANSWERS(HELD(1), WATCHED(2), HELD(3), LEASE(4, "1", 60000), DONE(5)));
	ck_assert_int_eq(LOCK(.key = "k", .wait_ms = 4000), RUMOR_OK);
	end();
}
END_TEST

START_TEST(a_wait_ends_with_the_last_refusal)
{
	begin(ANSWERS(HELD(1), SET(2, "k", "", "1") WATCHED(2), DONE(3)));
	ck_assert_int_eq(LOCK(.key = "k", .wait_ms = 50), RUMOR_TIMEOUT);
	ck_assert_str_eq(rumor_error_reason(rumor), "held");
	ck_assert_str_eq(rumor_error_text(rumor), "db1 holds it");
	end();
}
END_TEST

START_TEST(the_loss_of_one_lock_is_reported_while_waiting_for_another)
{
	begin(ANSWERS(LEASE(1, "1", 60000), LOST("a") HELD(2), WATCHED(3),
		LEASE(4, "1", 60000), DONE(5)));
	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(LOCK(.key = "a"), RUMOR_OK);
	ck_assert_int_eq(LOCK(.key = "b", .wait_ms = 60000), RUMOR_OK);
	ASSERT_TOLD("kv.lost:a ");
	end();
}
END_TEST

START_TEST(a_grant_that_has_run_out_is_not_returned)
{
	begin(ANSWERS(LEASE(1, "1", 9000), ERROR(2, 1, "not_found", "not held")));
	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(LOCK(.key = "k"), RUMOR_TIMEOUT);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("");
	end();
}
END_TEST

START_TEST(a_release_waits_for_the_resume)
{
	begin(ANSWERS(LEASE(1, "1", 60000), HANG_UP, LEASE(3, "2", 60000), DONE(4)));
	ck_assert_int_eq(LOCK(.key = "k"), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_unlock(rumor, id), RUMOR_OK);
	end();
	ASSERT_REQUEST(fake, 3, "lock.release");
}
END_TEST

START_TEST(reads_and_deletes_can_have_a_quorum)
{
	void *value;
	size_t value_len;

	begin(ANSWERS(VALUE(1, "v"), DONE(2)));
	ck_assert_int_eq(
		rumor_quorum_get(rumor, "k", RUMOR_MAJORITY, &value, &value_len, NULL),
		RUMOR_OK);
	ck_assert_str_eq(value, "v");
	free(value);
	ck_assert_int_eq(rumor_quorum_delete(rumor, "k", "1", RUMOR_ALL), RUMOR_OK);
	end();
	ASSERT_REQUEST(fake, 0,
		"\"kv.get\",\"params\":{\"key\":\"k\",\"wait\":\"majority\",\"timeout_"
		"ms\":5000}");
	ASSERT_REQUEST(
		fake, 1, "\"if_version\":\"1\",\"wait\":\"all\",\"timeout_ms\":5000}");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_lock");
	TCase *tcase = add_case(suite, "lock");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_set_timeout(tcase, 20);
	tcase_add_test(tcase, a_lock_takes_one_request_and_so_does_its_release);
	tcase_add_test(tcase, a_cluster_size_is_refused);
	tcase_add_test(tcase, invalid_locks_are_rejected);
	tcase_add_test(tcase, a_client_contends_only_while_it_is_eligible);
	tcase_add_test(tcase, a_semaphore_takes_the_first_free_slot);
	tcase_add_test(tcase, a_waiter_takes_the_slot_that_is_released);
	tcase_add_test(tcase, a_waiter_polls_for_the_lock_of_a_dead_holder);
	tcase_add_test(tcase, a_wait_ends_with_the_last_refusal);
	tcase_add_test(
		tcase, the_loss_of_one_lock_is_reported_while_waiting_for_another);
	tcase_add_test(tcase, a_grant_that_has_run_out_is_not_returned);
	tcase_add_test(tcase, a_release_waits_for_the_resume);
	tcase_add_test(tcase, reads_and_deletes_can_have_a_quorum);
	return run_suite(suite);
}
