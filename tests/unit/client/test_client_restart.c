/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "client/session.h"
#include "client/standing.h"
#include "client_side.h"
#include "run.h"
#include "told.h"

/* --- restarts --- */

START_TEST(after_a_restart_only_what_is_different_is_told)
{
	begin(ANSWERS(SET(1, "a", "1", "7") SET(1, "b", "2", "8") SET(1, "c", "3", "9")
			      WATCHED(1),
		HANG_UP, SYNCED(3),
		SET(4, "c", "4", "10") SET(4, "d", "5", "11") SET(4, "a", "1", "7")
			WATCHED(4),
		SET(4, "d", "6", "12") DONE(5)));
	watch_as(NULL);
	ASSERT_TOLD("a=1 b=2 c=3 ready ");

	int fd = rumor_fd(rumor);

	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_UNREACHABLE);
	ck_assert_str_ne(rumor_error_text(rumor), "");
	process_until("ready ");
	ASSERT_TOLD("-b c=4 d=5 ready ");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("d=6 ");
	ck_assert_int_eq(rumor_fd(rumor), fd);
	end();
	ck_assert_ptr_nonnull(strstr(fake.requests[2], "\"cluster.status\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[3], "\"kv.watch\""));
}
END_TEST

START_TEST(a_daemon_that_is_not_synced_is_asked_again)
{
	begin(ANSWERS(SET(1, "a", "1", "7") WATCHED(1), HANG_UP, UNSYNCED(3),
		UNSYNCED(4), SYNCED(5), SET(6, "a", "1", "7") WATCHED(6)));
	watch_as(NULL);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	told[0] = '\0';
	process_until("ready ");
	ASSERT_TOLD("ready ");
	end();
}
END_TEST

/* The second daemon ends before it has told all that is there. */
START_TEST(half_an_answer_makes_nothing_gone)
{
	begin(ANSWERS(SET(1, "a", "1", "7") SET(1, "b", "2", "8") WATCHED(1), HANG_UP,
		SYNCED(3), SET(4, "a", "3", "9"), HANG_UP, SYNCED(6),
		SET(7, "b", "2", "8") SET(7, "a", "3", "9") WATCHED(7)));
	watch_as(NULL);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	told[0] = '\0';
	while (!json_is_object(json_object_get(rumor->standing->watch.news, "a"))) {
		ck_assert(is_readable(scaled(5000)));
		(void)rumor_process(rumor); /* the daemon may be away */
	}
	ASSERT_TOLD("");
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	process_until("ready ");
	ASSERT_TOLD("a=3 ready ");
	end();
}
END_TEST

START_TEST(a_watch_that_is_refused_after_a_restart_is_tried_again)
{
	begin(ANSWERS(WATCHED(1), HANG_UP, SYNCED(3), ERROR(4, 7, "quota", "too many"),
		DONE(5), WATCHED(5)));
	watch_as(NULL);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	told[0] = '\0';
	while (rumor_process(rumor) != RUMOR_REFUSED)
		ck_assert(is_readable(scaled(5000)));
	ck_assert_str_eq(rumor_error_text(rumor), "too many");
	process_until("ready ");
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	end();
}
END_TEST

START_TEST(process_connects_again_also_without_watches)
{
	begin(ANSWERS(HANG_UP));
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_UNREACHABLE);
	ck_assert(is_readable(scaled(5000)));
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ck_assert_int_ge(rumor->fd, 0);
	end();
}
END_TEST

START_TEST(a_call_connects_again)
{
	begin(ANSWERS(DONE(1), HANG_UP, DONE(3)));
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	end();
}
END_TEST

/* --- short memory --- */

/* The allocation that fails, counted from now on. */
static size_t fails_at;

static void *
allocate(size_t size)
{
	return fails_at-- == 0 ? NULL : mem_new(size);
}

/* Wherever the memory ends, what was told until then is right. */
START_TEST(short_memory_is_an_error)
{
	static const char all[] = "a=1 b=2 ready c=3 -a ";
	struct rumor_watch watch = {.handler = take_change};
	bool has_failed = true;
	size_t count;

	for (count = 0; has_failed; count++) {
		begin(ANSWERS(SET(1, "a", "1", "7") SET(1, "b", "2", "8") WATCHED(1)
				SET(1, "c", "3", "9") GONE(1, "a")));
		fails_at = count;
		json_set_alloc_funcs(allocate, free);

		enum rumor_result result = rumor_watch(rumor, &watch, NULL);

		if (result == RUMOR_OK)
			result = rumor_process(rumor);
		has_failed = fails_at > count;
		json_set_alloc_funcs(malloc, free);
		ck_assert_msg(strncmp(all, told, strlen(told)) == 0, "%s", told);
		ck_assert_msg(result != RUMOR_OK || strcmp(all, told) == 0,
			"%s after %zu", told, count);
		told[0] = '\0';
		end();
		fake_daemon_fini(&fake);
		set_up();
	}
	ck_assert_uint_gt(count, 50);
}
END_TEST

/* --- ephemeral keys --- */

static enum rumor_result
hold(const char *key, bool if_absent)
{
	struct rumor_write write = {
		.key = key,
		.value = "v",
		.value_len = 1,
		.if_absent = if_absent,
		.ephemeral = true,
	};

	return rumor_set(rumor, &write, NULL);
}

#define WRITTEN(id, version) RESULT(id, "{\"version\":\"" version "\"}")

START_TEST(ephemeral_keys_are_written_again)
{
	struct rumor_write plain = {.key = "b", .value = "v", .value_len = 1};

	begin(ANSWERS(WRITTEN(1, "1"), WRITTEN(2, "2"), WRITTEN(3, "3"), DONE(4),
		DONE(5), HANG_UP, WRITTEN(7, "4"), DONE(8)));
	ck_assert_int_eq(hold("a", false), RUMOR_OK);
	ck_assert_int_eq(hold("b", false), RUMOR_OK);
	ck_assert_int_eq(hold("c", false), RUMOR_OK);
	ck_assert_int_eq(rumor_set(rumor, &plain, NULL), RUMOR_OK);
	ck_assert_int_eq(rumor_delete(rumor, "c", NULL), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	end();
	ck_assert_uint_eq(fake.request_count, 8);
	ck_assert_str_eq(fake.requests[6],
		"{\"jsonrpc\":\"2.0\",\"id\":7,\"method\":\"kv.set\",\"params\":{"
		"\"key\":\"a\",\"ephemeral\":true,\"value\":\"v\",\"restores\":\"1\"}}"
		"\n");
}
END_TEST

START_TEST(an_ephemeral_key_is_lost_to_a_write_during_a_restart)
{
	begin(ANSWERS(WRITTEN(1, "1"), HANG_UP, WRITTEN(3, "2"), HANG_UP,
		ERROR(5, 5, "conflict", "later write"), DONE(6)));
	rumor_set_notification_handler(rumor, take_notification, nullptr);
	ck_assert_int_eq(hold("a", false), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	process_until("kv.lost");
	end();
	ASSERT_REQUEST(fake, 4, "\"restores\":\"2\"");
	ck_assert_uint_eq(fake.request_count, 6);
}
END_TEST

START_TEST(an_ephemeral_key_survives_a_downgrade)
{
	begin(ANSWERS(WRITTEN(1, "1"), HANG_UP,
		ERROR(3, -32602, "invalid_params", "unknown"), DONE(4),
		LOST("a") WRITTEN(5, "2")));
	rumor_set_notification_handler(rumor, take_notification, nullptr);
	ck_assert_int_eq(hold("a", false), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	process_until("kv.lost");
	end();
	ASSERT_REQUEST(fake, 4, "\"ephemeral\":true,\"value\":\"v\"}}");
}
END_TEST

START_TEST(a_key_with_a_condition_is_lost_with_the_connection)
{
	begin(ANSWERS(DONE(1), HANG_UP, DONE(3)));
	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(hold("a", true), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ASSERT_TOLD("");
	ck_assert(is_readable(0));
	(void)rumor_process(rumor); /* it may or may not be time to reconnect */
	ASSERT_TOLD("kv.lost:a ");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("");
	end();
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

START_TEST(a_key_that_was_lost_is_not_written_again)
{
	begin(ANSWERS(DONE(1), LOST("a") DONE(2), HANG_UP, DONE(4)));
	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(hold("a", false), RUMOR_OK);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("kv.lost:a ");
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	end();
	ck_assert_uint_eq(fake.request_count, 4);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_restart");
	TCase *tcase = add_case(suite, "restart");
	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, after_a_restart_only_what_is_different_is_told);
	tcase_add_test(tcase, a_daemon_that_is_not_synced_is_asked_again);
	tcase_add_test(tcase, half_an_answer_makes_nothing_gone);
	tcase_add_test(tcase, a_watch_that_is_refused_after_a_restart_is_tried_again);
	tcase_add_test(tcase, process_connects_again_also_without_watches);
	tcase_add_test(tcase, a_call_connects_again);
	tcase_add_test(tcase, short_memory_is_an_error);
	tcase_add_test(tcase, ephemeral_keys_are_written_again);
	tcase_add_test(tcase, an_ephemeral_key_is_lost_to_a_write_during_a_restart);
	tcase_add_test(tcase, an_ephemeral_key_survives_a_downgrade);
	tcase_add_test(tcase, a_key_with_a_condition_is_lost_with_the_connection);
	tcase_add_test(tcase, a_key_that_was_lost_is_not_written_again);
	return run_suite(suite);
}
