/* SPDX-License-Identifier: MIT */
#include "control/call/call.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "control/clients/server.h"
#include "one_world.h"
#include "run.h"

#define REQUEST(id, method) \
	"{\"jsonrpc\":\"2.0\",\"id\":" id ",\"method\":\"" method "\"}"
#define NOTIFICATION(key)                                                       \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.set\",\"params\":{\"key\":\"" key \
	"\",\"value\":\"x\"}}"

/* The answers to a batch, which are one line. */
static json_t *
ask_batch(const char *line)
{
	json_t *lines = world_ask(&world, line);

	ck_assert_uint_eq(json_array_size(lines), 1);

	json_t *answers = json_incref(json_array_get(lines, 0));

	ck_assert(json_is_array(answers));
	json_decref(lines);
	return answers;
}

START_TEST(requests_in_an_array_are_answered_in_one)
{
	json_t *answers = ask_batch("[" SET("0", "a", "x") "," NOTIFICATION(
		"b") "," GET("1", "b") "," GET("2", "none") "]\n");

	check_ids_in_order(answers, 3);
	check_result(answer_at(answers, 0));
	ck_assert_str_eq(
		text_at(json_object_get(answer_at(answers, 1), "result"), "value"),
		"x");
	check_error(answer_at(answers, 2), 1, "not_found");
	json_decref(answers);
	ck_assert_uint_eq(world.control->counters.requests, 4);
}
END_TEST

START_TEST(what_is_no_request_is_refused_by_itself)
{
	json_t *answers = ask_batch("[1,[]," GET("0", "a") ",{}]\n");

	ck_assert_uint_eq(json_array_size(answers), 4);
	for (size_t i = 0; i < 4; i++) {
		const json_t *answer = answer_at(answers, i);

		ck_assert_int_eq(json_is_null(json_object_get(answer, "id")), i != 2);
		if (i != 2)
			check_error(answer, -32600, "invalid_request");
	}
	json_decref(answers);
}
END_TEST

START_TEST(notifications_alone_are_not_answered)
{
	json_t *lines = world_ask(&world,
		"[" NOTIFICATION("a") "," NOTIFICATION("b") "]\n" GET("1", "b") "\n");

	ck_assert_uint_eq(json_array_size(lines), 1);
	check_result(answer_at(lines, 0));
	json_decref(lines);
}
END_TEST

START_TEST(answers_of_several_lines_are_refused)
{
	json_t *answers = ask_batch("[" REQUEST("0", "kv.watch") "," REQUEST("1",
		"member.watch") ",{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"kv.list\","
				"\"params\":{\"stream\":true}},"
				"{\"jsonrpc\":\"2.0\",\"id\":3,\"method\":"
				"\"cluster.diff\",\"params\":{\"node\":\"web2\"}}]\n");

	ck_assert_uint_eq(json_array_size(answers), 4);
	for (size_t i = 0; i < 4; i++)
		check_error(answer_at(answers, i), -32600, "invalid_request");
	json_decref(answers);
}
END_TEST

/* So many requests for a long value, whose answers do not fit in any buffer. */
static char *
long_batch(size_t count)
{
	size_t size = count * sizeof(GET("1000", "big")) + 4;
	char *text = mem_new(size);
	size_t len = 0;

	for (size_t i = 0; i < count; i++)
		len += (size_t)snprintf(text + len, size - len, "%s" GET("%zu", "big"),
			i == 0 ? "[" : ",", i);
	snprintf(text + len, size - len, "]\n");
	return text;
}

static void
store_long_value(void)
{
	char value[20001];
	char *params;

	memset(value, 'v', sizeof(value) - 1);
	value[sizeof(value) - 1] = '\0';
	ck_assert_int_gt(
		asprintf(&params, "{\"key\":\"big\",\"value\":\"%s\"}", value), 0);
	world_do(&world, "kv.set", params);
	free(params);
}

START_TEST(a_long_answer_waits_for_its_reader)
{
	char *request = long_batch(500);
	int fd;

	store_long_value();
	fd = world_connect(&world);
	world_send(&world, fd, request, strlen(request));
	for (int i = 0; i < 100; i++)
		world_turn(&world);
	ck_assert_uint_lt(world.control->counters.requests, 400);

	char *line = world_read_lines(&world, fd, 1);
	json_t *lines = parse_lines(line);

	check_ids_in_order(json_array_get(lines, 0), 500);
	json_decref(lines);
	free(line);
	free(request);
	close(fd);
}
END_TEST

#define WATCH                                                                    \
	"{\"jsonrpc\":\"2.0\",\"id\":\"k\",\"method\":\"kv.watch\",\"params\":{" \
	"\"prefix\":\"a\"}}\n"

START_TEST(changes_are_told_before_or_after_it)
{
	char *request = long_batch(300);
	int fd = world_connect(&world);

	store_long_value();
	world_send(&world, fd, WATCH, strlen(WATCH));
	free(world_read_lines(&world, fd, 1));

	/* The answer is begun and not complete when the key changes. */
	world_send(&world, fd, request, strlen(request));
	for (int i = 0; i < 100; i++)
		world_turn(&world);
	ck_assert_uint_lt(world.control->counters.requests, 300);
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"x\"}");

	char *text = world_read_lines(&world, fd, 2);
	json_t *lines = parse_lines(text);

	ck_assert_uint_eq(json_array_size(lines), 2);
	check_ids_in_order(json_array_get(lines, 0), 300);
	ck_assert_str_eq(text_at(json_array_get(lines, 1), "method"), "kv.changed");
	json_decref(lines);
	free(text);
	free(request);
	close(fd);
}
END_TEST

START_TEST(a_client_may_go_in_the_middle)
{
	char *request = long_batch(500);
	int fd;

	store_long_value();
	fd = world_connect(&world);
	world_send(&world, fd, request, strlen(request));
	close(fd);
	for (int i = 0; i < 10; i++)
		world_turn(&world);
	ck_assert_uint_eq(world.control->connection_count, 0);
	free(request);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_batch");
	TCase *tcase = add_case(suite, "control_batch");

	tcase_add_checked_fixture(tcase, world_set_up, world_tear_down);
	tcase_add_test(tcase, requests_in_an_array_are_answered_in_one);
	tcase_add_test(tcase, what_is_no_request_is_refused_by_itself);
	tcase_add_test(tcase, notifications_alone_are_not_answered);
	tcase_add_test(tcase, answers_of_several_lines_are_refused);
	tcase_add_test(tcase, a_long_answer_waits_for_its_reader);
	tcase_add_test(tcase, changes_are_told_before_or_after_it);
	tcase_add_test(tcase, a_client_may_go_in_the_middle);
	return run_suite(suite);
}
