/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/session.h"
#include "client_side.h"
#include "run.h"

/* The two halves of a call, so that several can be outstanding. */
static enum rumor_result
call_send(struct rumor *session, const char *method, json_t *params)
{
	enum rumor_result result = call_begin(session);

	return result == RUMOR_OK ? call_queue(session, method, params) : result;
}

static enum rumor_result
call_receive(struct rumor *session, json_t **ret_result)
{
	return call_wait(session, session->answered_id + 1, session->timeout_ms, false,
		ret_result);
}

static void
expect(json_int_t number)
{
	json_t *result;

	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_OK);
	ck_assert_int_eq(json_integer_value(json_object_get(result, "n")), number);
	json_decref(result);
}

START_TEST(answers_come_in_the_order_of_the_calls)
{
	begin(ANSWERS(RESULT(1, "{\"n\":10}"), RESULT(2, "{\"n\":20}"),
		RESULT(3, "{\"n\":30}")));
	for (size_t i = 0; i < 3; i++)
		ck_assert_int_eq(call_send(rumor, "server.info", NULL), RUMOR_OK);
	expect(10);
	expect(20);
	expect(30);
	end();
	ck_assert_uint_eq(fake.request_count, 3);
	ck_assert_str_eq(fake.requests[2],
		"{\"jsonrpc\":\"2.0\",\"id\":3,\"method\":\"server.info\"}\n");
}
END_TEST

START_TEST(an_error_is_one_answer_among_others)
{
	json_t *result = NULL;

	begin(ANSWERS(
		ERROR(1, 1, "not_found", "no such key"), RESULT(2, "{\"n\":20}")));
	ck_assert_int_eq(call_send(rumor, "kv.get", NULL), RUMOR_OK);
	ck_assert_int_eq(call_send(rumor, "kv.get", NULL), RUMOR_OK);
	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_NEGATIVE);
	ck_assert_ptr_null(result);
	ck_assert_str_eq(rumor_error_reason(rumor), "not_found");
	expect(20);
	ck_assert_str_eq(rumor_error_reason(rumor), "");
	end();
}
END_TEST

START_TEST(a_line_that_could_not_be_read_is_answered_in_its_place)
{
	json_t *result = NULL;

	begin(ANSWERS(
		"{\"jsonrpc\":\"2.0\",\"id\":null,\"error\":{\"code\":7,"
		"\"message\":\"too long\",\"data\":{\"reason\":\"too_large\"}}}\n",
		RESULT(2, "{\"n\":20}")));
	ck_assert_int_eq(call_send(rumor, "kv.set", NULL), RUMOR_OK);
	ck_assert_int_eq(call_send(rumor, "kv.set", NULL), RUMOR_OK);
	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_REFUSED);
	ck_assert_str_eq(rumor_error_reason(rumor), "too_large");
	expect(20);
	end();
}
END_TEST

START_TEST(a_call_by_itself_may_follow)
{
	json_t *result;

	begin(ANSWERS(RESULT(1, "{\"n\":10}"), RESULT(2, "{\"n\":20}"),
		RESULT(3, "{\"n\":30}")));
	ck_assert_int_eq(call_send(rumor, "server.info", NULL), RUMOR_OK);
	expect(10);
	ck_assert_int_eq(rumor_call(rumor, "server.info", NULL, &result), RUMOR_OK);
	ck_assert_int_eq(json_integer_value(json_object_get(result, "n")), 20);
	json_decref(result);
	ck_assert_int_eq(call_send(rumor, "server.info", NULL), RUMOR_OK);
	expect(30);
	end();
}
END_TEST

/* More than any socket takes at once. */
#define LONG_LEN ((size_t)1 << 20)
#define LONG_COUNT 12

/* The daemon of this test reads nothing while it is owed to be read. */
START_TEST(neither_side_waits_for_the_other_to_read)
{
	static const char *answers[LONG_COUNT + 1];
	char *padding = mem_new(LONG_LEN + 1);
	json_t *params = json_object();

	memset(padding, 'x', LONG_LEN);
	padding[LONG_LEN] = '\0';
	json_object_set_new(params, "value", json_string(padding));
	for (int i = 0; i < LONG_COUNT; i++) {
		char *answer;

		ck_assert_int_gt(
			asprintf(&answer,
				"{\"jsonrpc\":\"2.0\",\"id\":%d,\"result\":{\"n\":%d,"
				"\"value\":\"%s\"}}\n",
				i + 1, i, padding),
			0);
		answers[i] = answer;
	}
	begin(answers);
	for (size_t i = 0; i < LONG_COUNT; i++)
		ck_assert_int_eq(call_send(rumor, "kv.set", params), RUMOR_OK);
	for (size_t i = 0; i < LONG_COUNT; i++)
		expect((json_int_t)i);
	end();
	ck_assert_uint_eq(fake.request_count, LONG_COUNT);
	json_decref(params);
	free(padding);
}
END_TEST

START_TEST(a_daemon_that_goes_away_ends_all_of_them)
{
	json_t *result;

	begin(ANSWERS(RESULT(1, "{\"n\":10}"), HANG_UP));
	for (size_t i = 0; i < 3; i++)
		ck_assert_int_eq(call_send(rumor, "server.info", NULL), RUMOR_OK);
	expect(10);
	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_UNREACHABLE);
	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_UNREACHABLE);
	end();
}
END_TEST

START_TEST(an_answer_that_does_not_come_is_a_timeout)
{
	json_t *result;

	begin(ANSWERS(SILENCE));
	rumor_set_timeout(rumor, 50);
	ck_assert_int_eq(call_send(rumor, "server.info", NULL), RUMOR_OK);
	ck_assert_int_eq(call_receive(rumor, &result), RUMOR_TIMEOUT);
	end();
}
END_TEST

/* On a 32-bit system, a request of 2 GiB is that large. */
START_TEST(a_queue_whose_size_would_overflow_does_not_grow)
{
	struct queue queue = {0};

	ck_assert_ptr_nonnull(queue_reserve(&queue, 16));
	queue.end += 16;
	ck_assert_ptr_null(queue_reserve(&queue, SIZE_MAX / 2));
	ck_assert_ptr_null(queue_reserve(&queue, SIZE_MAX));
	ck_assert_uint_eq(queue.end, 16);
	free(queue.data);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_calls");
	TCase *tcase = add_case(suite, "client_calls");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, answers_come_in_the_order_of_the_calls);
	tcase_add_test(tcase, an_error_is_one_answer_among_others);
	tcase_add_test(tcase, a_line_that_could_not_be_read_is_answered_in_its_place);
	tcase_add_test(tcase, a_call_by_itself_may_follow);
	tcase_add_test(tcase, neither_side_waits_for_the_other_to_read);
	tcase_add_test(tcase, a_daemon_that_goes_away_ends_all_of_them);
	tcase_add_test(tcase, an_answer_that_does_not_come_is_a_timeout);
	tcase_add_test(tcase, a_queue_whose_size_would_overflow_does_not_grow);
	return run_suite(suite);
}
