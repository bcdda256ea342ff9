/* SPDX-License-Identifier: MIT */
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/session.h"
#include "run.h"
#include "told.h"

static void
note_response(void *context, const struct rumor_response *response)
{
	const char *value =
		json_string_value(json_object_get(response->object, "value"));

	(void)context;
	ck_assert((response->result == RUMOR_OK) == (response->object != NULL));
	tell(response->error_reason, value != NULL ? value : "", "", "");
}

static void
note_notification(void *context, const char *method, const json_t *params)
{
	const char *key = json_string_value(json_object_get(params, "key"));

	(void)context;
	tell(key != NULL ? key : method, "", "", "");
}

static uint64_t
start_with(const char *method, unsigned timeout_ms, rumor_response_handler handler)
{
	const struct rumor_request request = {
		.method = method,
		.timeout_ms = timeout_ms,
		.handler = handler,
		.notification_handler = note_notification,
	};
	uint64_t id = 0;

	ck_assert_int_eq(rumor_call_async(rumor, &request, &id), RUMOR_OK);
	ck_assert_uint_ne(id, 0);
	return id;
}

static uint64_t
start(const char *method)
{
	return start_with(method, 0, note_response);
}

static enum rumor_result
try_request(const char *method, json_t *params)
{
	const struct rumor_request request = {
		.method = method, .params = params, .handler = note_response};
	enum rumor_result result = rumor_call_async(rumor, &request, NULL);

	json_decref(params);
	return result;
}

START_TEST(responses_wait_for_rumor_process_and_keep_their_order)
{
	begin(ANSWERS(VALUE(1, "a"), ERROR(2, 1, "not_found", "no such key"),
		VALUE(3, "c"), DONE(4)));
	for (int i = 0; i < 3; i++)
		start("kv.get");
	ck_assert_int_eq(call("server.info"), RUMOR_OK);
	ASSERT_TOLD("");
	process_until("c");
	ASSERT_TOLD("a not_found c ");
	ck_assert(!is_readable(0));
	end();
}
END_TEST

START_TEST(a_lost_connection_completes_each_call_once)
{
	begin(ANSWERS(SET(1, "a", "1", "1") WATCHED(1) GONE(1, "b"), SILENCE, HANG_UP,
		VALUE(4, "again")));
	start("kv.watch");
	start("kv.get");
	start("kv.get");
	process_until("unreachable");
	start("kv.get");
	process_until("again");
	ASSERT_TOLD("a watch.ready b unreachable unreachable unreachable again ");
	end();
	ck_assert_uint_eq(fake.request_count, 4);
}
END_TEST

START_TEST(each_call_has_its_own_timeout)
{
	begin(ANSWERS(WATCHED(1), SILENCE, SILENCE,
		VALUE(2, "slow") VALUE(3, "late") VALUE(4, "last")));
	start_with("kv.watch", 20, note_response);
	while (!connection_has_line(rumor))
		ck_assert_int_eq(connection_exchange(rumor, &(bool){false}), RUMOR_OK);
	start("kv.get");
	start_with("kv.get", 30, note_response);
	process_until("timeout");
	start("kv.get");
	process_until("last");
	ASSERT_TOLD("watch.ready timeout slow last ");
	end();
}
END_TEST

START_TEST(canceled_calls_reach_no_handler)
{
	begin(ANSWERS(WATCHED(1), VALUE(2, "a"), DONE(3), GONE(1, "late") DONE(4),
		VALUE(5, "b"), VALUE(6, "last")));
	rumor_set_notification_handler(rumor, note_notification, NULL);

	uint64_t watch = start("kv.watch");
	uint64_t answered = start("kv.get");

	ck_assert_int_eq(call("server.info"), RUMOR_OK);
	rumor_cancel(rumor, watch);
	rumor_cancel(rumor, watch);
	rumor_cancel(rumor, answered);
	rumor_cancel(rumor, start("kv.get"));
	start("kv.get");
	process_until("last");
	ASSERT_TOLD("last ");
	ck_assert_uint_eq(rumor->async.call_count, 0);
	end();
	ASSERT_REQUEST(fake, 3, "\"kv.unwatch\",\"params\":{\"id\":1}");
}
END_TEST

static void
close_connection(void *context, const struct rumor_response *response)
{
	rumor_close(rumor);
	rumor = NULL;
	note_response(context, response);
}

START_TEST(a_handler_may_close_the_connection)
{
	begin(ANSWERS(SILENCE, SILENCE, VALUE(1, "a") VALUE(2, "b")));
	start_with("kv.get", 0, close_connection);
	start("kv.get");
	start("kv.get");
	process_until("a");
	ASSERT_TOLD("a ");
	end();
}
END_TEST

static void
retry(void *context, const struct rumor_response *response)
{
	start_with("kv.get", 0, retry);
	note_response(context, response);
}

START_TEST(an_absent_daemon_is_reported_to_the_handler)
{
	ck_assert_int_eq(rumor_open_async("/dev/null/absent", 0, &rumor), RUMOR_OK);
	start_with("kv.get", 0, retry);
	ASSERT_TOLD("");
	process_until("unreachable");
	ASSERT_TOLD("unreachable ");
	rumor_close(rumor);
}
END_TEST

START_TEST(a_full_backlog_does_not_block)
{
	struct rumor *first;

	fake.answers = ANSWERS(SYNCED(1), SET(2, "a", "1", "1") WATCHED(2));
	fake_daemon_listen(&fake);
	ck_assert_int_eq(listen(fake.listener, 0), 0);
	ck_assert_int_eq(rumor_open(fake.path, 0, &first), RUMOR_OK);
	ck_assert_int_eq(rumor_open_async(fake.path, UINT32_MAX, &rumor), RUMOR_OK);
	ck_assert_int_eq(rumor_watch_async(rumor,
				 &(struct rumor_watch){.handler = take_change}, NULL),
		RUMOR_OK);
	start("kv.get");
	process_until("unreachable");
	rumor_close(first);
	fake_daemon_serve(&fake);
	process_until("ready");
	ASSERT_TOLD("unreachable a=1 ready ");
	end();
}
END_TEST

START_TEST(the_queue_is_bounded_by_count_and_size)
{
	int value_len = _i == 0 ? 1 : 1 << 20;
	unsigned count = 0;

	fake.hangs_up = true;
	fake_daemon_listen(&fake);
	ck_assert_int_eq(rumor_open(fake.path, 0, &rumor), RUMOR_OK);
	while (try_request("kv.set", json_pack("{so}", "value",
					     json_sprintf("%*s", value_len, ""))) ==
		RUMOR_OK)
		count++;
	ck_assert_str_eq(rumor_error_reason(rumor), "queue_full");
	ck_assert(_i == 0 ? count == RUMOR_ASYNC_COUNT_MAX : count >= 16 && count < 32);
	fake_daemon_serve(&fake);
	process_until("unreachable");
	start("kv.get");
	end();
}
END_TEST

START_TEST(undelivered_notifications_are_bounded)
{
	begin(ANSWERS(WATCHED(1), DONE(2)));
	start("kv.watch");
	process_until("ready");
	for (int i = 0; i < 4; i++) {
		json_t *message =
			json_pack("{ss s{si}}", "method", "big", "params", "id", 1);

		ck_assert(async_take_notification(rumor, message, 8 << 20));
		json_decref(message);
	}
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	ASSERT_TOLD("watch.ready big big overflow ");
	end();
}
END_TEST

START_TEST(ephemeral_keys_and_locks_are_rejected)
{
	begin(ANSWERS(DONE(1)));
	ck_assert_int_eq(
		rumor_set(rumor, &(struct rumor_write){.key = "k", .ephemeral = true},
			NULL),
		RUMOR_OK);
	ck_assert_int_eq(
		try_request("kv.delete", json_pack("{ss}", "key", "k")), RUMOR_INVALID);
	ck_assert_int_eq(try_request("kv.set", json_pack("{sb}", "ephemeral", 1)),
		RUMOR_INVALID);
	ck_assert_int_eq(try_request("lock.acquire", NULL), RUMOR_INVALID);
	ck_assert_int_eq(try_request("kv.watch", NULL), RUMOR_INVALID);
	ck_assert_int_eq(try_request(NULL, NULL), RUMOR_INVALID);
	end();
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

static void
note_error_text(void *context, const struct rumor_response *response)
{
	(void)context;
	tell(response->error_text, "", "", "");
}

START_TEST(an_asynchronous_write_is_awaited_only_on_request)
{
	const struct rumor_request awaited = {
		.method = "kv.set", .handler = note_response, .is_awaited = true};

	begin(ANSWERS(SILENCE));
	start_with("kv.set", 20, note_error_text);
	ck_assert_int_eq(rumor_call_async(rumor, &awaited, NULL), RUMOR_OK);
	process_until("may still take effect");
	end();
	ASSERT_REQUEST(fake, 0, "\"kv.set\"}");
	ASSERT_REQUEST(fake, 1, "\"awaited\":true,\"method\":\"kv.set\"}");
}
END_TEST

static void
time_out_a_write(void)
{
	rumor_set_timeout(rumor, 50);
	ck_assert_int_eq(set_key("v", 1), RUMOR_TIMEOUT);
	ck_assert_str_eq(rumor_error_text(rumor),
		"no answer within 50 ms; the request may still take effect");
	rumor_set_timeout(rumor, 0);
}

START_TEST(a_write_that_times_out_ends_the_connection)
{
	begin(ANSWERS(SILENCE, DONE(2)));
	rumor_set_notification_handler(rumor, note_notification, nullptr);
	time_out_a_write();
	assert_lost("timeout");
	ck_assert_int_eq(set_key("v", 1), RUMOR_OK);
	end();
}
END_TEST

START_TEST(a_timeout_that_the_daemon_reports_keeps_the_connection)
{
	begin(ANSWERS(ERROR(1, 4, "unsettled", "no quorum")));
	ck_assert_int_eq(set_key("v", 1), RUMOR_TIMEOUT);
	ck_assert_int_ge(rumor->fd, 0);
	end();
}
END_TEST

/* The daemon is busy with the first connection, so a second one is still waiting. */
static bool
has_second_connection(void)
{
	return poll(&(struct pollfd){.fd = fake.listener, .events = POLLIN}, 1, 0) == 1;
}

START_TEST(a_timeout_costs_no_lock_key_or_generic_watch)
{
	const struct rumor_write key = {.key = "e", .ephemeral = true};
	char request[200] = "";
	unsigned id;

	begin(ANSWERS(_i == 0 ? LEASE(1, "1", 60000) : DONE(1)));
	if (_i == 0)
		ck_assert_int_eq(
			rumor_lock(rumor, &(struct rumor_lock){.key = "l"}, &id),
			RUMOR_OK);
	else if (_i == 1)
		ck_assert_int_eq(rumor_set(rumor, &key, NULL), RUMOR_OK);
	else
		ck_assert_int_eq(call("kv.watch"), RUMOR_OK);
	time_out_a_write();
	ck_assert_int_ge(rumor->fd, 0);
	ck_assert(has_second_connection());

	int second = accept(fake.listener, nullptr, nullptr);

	ck_assert_int_ge(second, 0);
	ck_assert_int_gt(recv(second, request, sizeof(request) - 1, MSG_DONTWAIT), 0);
	ck_assert_ptr_nonnull(strstr(request, "\"awaited\":true"));
	ck_assert_int_eq(recv(second, request, sizeof(request), MSG_DONTWAIT), 0);
	close(second);
	end();
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(a_write_overtakes_no_earlier_call)
{
	begin(ANSWERS(DONE(1), SILENCE));
	ck_assert_int_eq(call("x"), RUMOR_OK);
	start("kv.set");
	rumor_set_timeout(rumor, 50);
	ck_assert_int_eq(set_key("v", 1), RUMOR_TIMEOUT);
	ck_assert_int_ge(rumor->fd, 0);
	ck_assert(!has_second_connection());
	end();
	ck_assert_uint_eq(fake.request_count, 2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_async");
	TCase *tcase = add_case(suite, "client_async");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, responses_wait_for_rumor_process_and_keep_their_order);
	tcase_add_test(tcase, a_lost_connection_completes_each_call_once);
	tcase_add_test(tcase, each_call_has_its_own_timeout);
	tcase_add_test(tcase, canceled_calls_reach_no_handler);
	tcase_add_test(tcase, a_handler_may_close_the_connection);
	tcase_add_test(tcase, an_absent_daemon_is_reported_to_the_handler);
	tcase_add_test(tcase, a_full_backlog_does_not_block);
	tcase_add_loop_test(tcase, the_queue_is_bounded_by_count_and_size, 0, 2);
	tcase_add_test(tcase, undelivered_notifications_are_bounded);
	tcase_add_test(tcase, ephemeral_keys_and_locks_are_rejected);
	tcase_add_test(tcase, an_asynchronous_write_is_awaited_only_on_request);
	tcase_add_test(tcase, a_write_that_times_out_ends_the_connection);
	tcase_add_test(tcase, a_timeout_that_the_daemon_reports_keeps_the_connection);
	tcase_add_loop_test(tcase, a_timeout_costs_no_lock_key_or_generic_watch, 0, 3);
	tcase_add_test(tcase, a_write_overtakes_no_earlier_call);
	return run_suite(suite);
}
