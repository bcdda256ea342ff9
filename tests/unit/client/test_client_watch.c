/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "client/session.h"
#include "client_side.h"
#include "run.h"
#include "told.h"

/* --- a watch --- */

START_TEST(what_is_there_is_told_first)
{
	static const char *const prefixes[] = {"app/", "db/"};
	struct rumor_watch watch = {
		.prefixes = prefixes,
		.prefix_count = 2,
		.all = true,
		.handler = take_change,
	};

	begin(ANSWERS(SET(1, "app/a", "1", "7") SET(1, "db/b", "2", "8") WATCHED(1)));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_OK);
	ASSERT_TOLD("app/a=1 db/b=2 ready ");
	ck_assert(!is_readable(0));
	end();
	ck_assert_str_eq(fake.requests[0],
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.watch\",\"params\":{"
		"\"prefix\":[\"app/\",\"db/\"],\"all\":true}}\n");
}
END_TEST

START_TEST(a_daemon_that_has_just_started_is_given_time)
{
	begin(ANSWERS(UNSYNCED(1), DONE(2), SYNCED(3), SET(4, "a", "1", "7") WATCHED(4),
		WATCHED(5)));
	rumor->node.is_synced = false;
	rumor_set_timeout(rumor, 0);
	watch_as(NULL);
	watch_as(NULL);
	ASSERT_TOLD("a=1 ready ready ");
	end();
	ASSERT_REQUEST(fake, 1,
		"\"cluster.wait\",\"params\":{\"synced\":true,\"timeout_ms\":10000}");
	ck_assert_uint_eq(fake.request_count, 5);
}
END_TEST

START_TEST(changes_are_told_by_process)
{
	begin(ANSWERS(
		SET(1, "a", "1", "7") WATCHED(1) SET(1, "b", "2", "8") GONE(1, "a")));
	watch_as(NULL);
	ASSERT_TOLD("a=1 ready ");
	process_until("-a ");
	ASSERT_TOLD("b=2 -a ");
	ck_assert(!is_readable(0));
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("");
	end();
}
END_TEST

START_TEST(changes_during_a_call_are_kept_for_process)
{
	begin(ANSWERS(WATCHED(1), SET(1, "a", "1", "7") DONE(2)));
	watch_as(NULL);
	ASSERT_TOLD("ready ");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ASSERT_TOLD("");
	ck_assert(is_readable(0));
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("a=1 ");
	ck_assert(!is_readable(0));
	end();
}
END_TEST

START_TEST(only_what_is_different_is_told)
{
	begin(ANSWERS(SET(1, "a", "1", "7") WATCHED(1),
		SET(1, "b", "2", "8") SET(1, "b", "3", "9") SET(1, "a", "1", "7")
			SET(1, "c", "4", "10") GONE(1, "c") GONE(1, "d") DONE(2)));
	watch_as(NULL);
	ASSERT_TOLD("a=1 ready ");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("b=3 ");
	end();
}
END_TEST

START_TEST(a_fact_and_keys_without_values_can_be_watched)
{
	struct rumor_watch watch = {
		.fact = "app/version",
		.keys_only = true,
		.handler = take_change,
	};

	begin(ANSWERS("{\"method\":\"kv.changed\",\"params\":{\"id\":1,\"key\":"
		      "\"@web1/app/version\",\"version\":\"7\"}}\n" WATCHED(1)));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_OK);
	ASSERT_TOLD("@web1/app/version=? ready ");
	end();
	ck_assert_ptr_nonnull(strstr(fake.requests[0],
		"\"params\":{\"fact\":\"app/version\",\"keys_only\":true}}\n"));
}
END_TEST

START_TEST(members_are_told_when_they_are_different)
{
	struct rumor_watch watch = {.members = true, .handler = take_change};

	begin(ANSWERS(MEMBER(1, "\"member\":{\"id\":\"01\",\"name\":\"web1\","
				"\"state\":\"alive\",\"rtt_ms\":1}") WATCHED(1)
			      MEMBER(1, "\"member\":{\"id\":\"01\",\"name\":\"web1\","
					"\"state\":\"alive\",\"rtt_ms\":2}"),
		MEMBER(1, "\"member\":{\"id\":\"01\",\"name\":\"web1\","
			  "\"state\":\"dead\"}") DONE(2),
		MEMBER(1, "\"member\":{\"id\":\"01\",\"name\":\"web1\"},\"gone\":true")
			DONE(3)));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_OK);
	ASSERT_TOLD("web1=alive ready ");
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("web1=dead ");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("-web1 ");
	end();
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"member.watch\""));
}
END_TEST

START_TEST(a_watch_that_is_refused_is_none)
{
	struct rumor_watch watch = {.handler = take_change};

	begin(ANSWERS(ERROR(1, 7, "quota", "too many watches"), SILENCE));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_REFUSED);
	ck_assert_str_eq(rumor_error_text(rumor), "too many watches");
	ck_assert_str_eq(rumor_error_reason(rumor), "quota");
	watch.handler = NULL;
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_INVALID);
	ASSERT_TOLD("");
	end();
}
END_TEST

START_TEST(after_its_end_a_watch_tells_nothing)
{
	begin(ANSWERS(WATCHED(1), SET(1, "a", "1", "7") DONE(2),
		SET(1, "b", "1", "8") DONE(3) SET(1, "c", "1", "9") DONE(4)));

	unsigned id = watch_as(NULL);

	rumor_set_notification_handler(rumor, take_notification, NULL);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	rumor_unwatch(rumor, id);
	rumor_unwatch(rumor, id);
	rumor_unwatch(rumor, 0);
	ck_assert_int_eq(call("x"), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("ready ");
	end();
	ck_assert_ptr_nonnull(
		strstr(fake.requests[2], "\"kv.unwatch\",\"params\":{\"id\":1}"));
}
END_TEST

/* More lines than are read at once. */
#define LINE_COUNT 5000

START_TEST(an_edge_triggered_event_loop_is_woken_for_all)
{
	static char answer[LINE_COUNT * 100] = WATCHED(1);
	char *rest = answer + strlen(answer);
	struct epoll_event event = {.events = EPOLLIN | EPOLLET};
	int loop = epoll_create1(0);

	for (int i = 0; i < LINE_COUNT; i++)
		rest += snprintf(rest, 100,
			"{\"method\":\"kv.changed\",\"params\":{\"id\":1,\"key\":\"a\","
			"\"value\":\"%d\",\"version\":\"%d\"}}\n",
			i, i);
	begin(ANSWERS(answer));
	ck_assert_int_eq(epoll_ctl(loop, EPOLL_CTL_ADD, rumor_fd(rumor), &event), 0);
	watch_as(NULL);
	while (strstr(told, "a=4999") == NULL) {
		ck_assert_int_eq(epoll_wait(loop, &event, 1, scaled(5000)), 1);
		ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	}
	close(loop);
	end();
}
END_TEST

/* --- what handlers may do --- */

static void
read_a_key(const struct rumor_change *change)
{
	void *value;
	size_t value_len;

	if (change->kind != RUMOR_SET)
		return;
	ck_assert_int_eq(rumor_get(rumor, "k", &value, &value_len, NULL), RUMOR_OK);
	tell("(", value, ")", "");
	free(value);
}

START_TEST(a_handler_may_make_calls)
{
	begin(ANSWERS(SET(1, "a", "1", "7") SET(1, "b", "2", "8") WATCHED(1),
		VALUE(2, "x"),
		SET(1, "c", "3", "9") VALUE(3, "y") SET(1, "d", "4", "9"),
		VALUE(4, "z"), VALUE(5, "w")));
	on_told = read_a_key;
	watch_as(NULL);
	ASSERT_TOLD("a=1 (x) b=2 (y) ready ");
	process_until("(w)");
	ASSERT_TOLD("c=3 (z) d=4 (w) ");
	end();
}
END_TEST

static void
watch_more(const struct rumor_change *change)
{
	static char name[] = "2:";

	on_told = NULL;
	ck_assert_int_eq(change->kind, RUMOR_SET);
	watch_as(name);
}

START_TEST(a_handler_may_begin_a_watch)
{
	begin(ANSWERS(WATCHED(1) SET(1, "a", "1", "7") SET(1, "b", "1", "7"),
		SET(2, "a", "1", "7") WATCHED(2)));
	watch_as(NULL);
	on_told = watch_more;
	process_until("b=1 ");
	ASSERT_TOLD("ready a=1 2:a=1 2:ready b=1 ");
	end();
}
END_TEST

static unsigned watch_id;

static void
end_watch(const struct rumor_change *change)
{
	(void)change;
	rumor_unwatch(rumor, watch_id);
}

START_TEST(a_handler_may_end_its_watch)
{
	begin(ANSWERS(WATCHED(1) SET(1, "a", "1", "7") SET(1, "b", "1", "7"), DONE(2)));
	watch_id = watch_as(NULL);
	on_told = end_watch;
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("ready a=1 ");
	end();
}
END_TEST

static void
close_connection(const struct rumor_change *change)
{
	rumor_close(rumor);
	/* What is told is still valid. */
	ck_assert_str_eq(change->key, "a");
	rumor = NULL;
}

START_TEST(a_handler_may_close_the_connection)
{
	struct rumor_watch watch = {.handler = take_change};

	begin(ANSWERS(WATCHED(1) SET(1, "a", "1", "7") SET(1, "b", "1", "7")));
	watch_as(NULL);
	on_told = close_connection;
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("ready a=1 ");
	ck_assert_ptr_null(rumor);
	end();
	fake_daemon_fini(&fake);

	begin(ANSWERS(SET(1, "a", "1", "7") SET(1, "b", "1", "7") WATCHED(1)));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_UNREACHABLE);
	ASSERT_TOLD("a=1 ");
	end();
}
END_TEST

static void
process_again(const struct rumor_change *change)
{
	(void)change;
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
}

START_TEST(process_does_nothing_inside_a_handler)
{
	begin(ANSWERS(WATCHED(1) SET(1, "a", "1", "7") SET(1, "b", "1", "7")));
	watch_as(NULL);
	on_told = process_again;
	process_until("b=1 ");
	ASSERT_TOLD("ready a=1 b=1 ");
	end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_watch");
	TCase *tcase = add_case(suite, "watch");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, what_is_there_is_told_first);
	tcase_add_test(tcase, a_daemon_that_has_just_started_is_given_time);
	tcase_add_test(tcase, changes_are_told_by_process);
	tcase_add_test(tcase, changes_during_a_call_are_kept_for_process);
	tcase_add_test(tcase, only_what_is_different_is_told);
	tcase_add_test(tcase, a_fact_and_keys_without_values_can_be_watched);
	tcase_add_test(tcase, members_are_told_when_they_are_different);
	tcase_add_test(tcase, a_watch_that_is_refused_is_none);
	tcase_add_test(tcase, after_its_end_a_watch_tells_nothing);
	tcase_add_test(tcase, an_edge_triggered_event_loop_is_woken_for_all);
	tcase = add_case(suite, "handler");
	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, a_handler_may_make_calls);
	tcase_add_test(tcase, a_handler_may_begin_a_watch);
	tcase_add_test(tcase, a_handler_may_end_its_watch);
	tcase_add_test(tcase, a_handler_may_close_the_connection);
	tcase_add_test(tcase, process_does_nothing_inside_a_handler);
	return run_suite(suite);
}
