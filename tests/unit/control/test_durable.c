/* SPDX-License-Identifier: MIT */
#include "control/methods/methods.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "one_world.h"
#include "run.h"

#define DURABLE_SET(id, key)                                      \
	"{\"jsonrpc\":\"2.0\",\"id\":" id                         \
	",\"method\":\"kv.set\",\"params\":{\"key\":\"" key "\"," \
	"\"value\":\"v\",\"durable\":true}}\n"

static void
check_version_told(json_t *answer)
{
	check_result(answer);
	ck_assert_ptr_nonnull(text_at(json_object_get(answer, "result"), "version"));
	json_decref(answer);
}

static void
reach_disk(uint64_t number)
{
	world.disk.committed = number;
	control_wake(world.control);
}

START_TEST(is_answered_when_it_is_on_disk)
{
	int fd = world_begin(&world, DURABLE_SET("1", "k"));

	ck_assert_uint_eq(world.commit_count, 1);
	ck_assert(!world_has_answer(&world, fd));
	reach_disk(0);
	ck_assert(!world_has_answer(&world, fd));
	reach_disk(1);
	check_version_told(world_hear(&world, fd));
	close(fd);
}
END_TEST

START_TEST(other_writes_do_not_wait)
{
	int fd = world_begin(&world, SET("1", "k", "v") "\n");

	ck_assert_uint_eq(world.commit_count, 0);
	check_version_told(world_hear(&world, fd));
	close(fd);
}
END_TEST

START_TEST(all_wait_where_all_are_to_be_durable)
{
	control_free(world.control);
	world.is_always_durable = true;
	world_start(&world);

	int fd = world_begin(&world, SET("1", "k", "v") "\n");

	ck_assert(!world_has_answer(&world, fd));
	reach_disk(world.commit_count);
	check_version_told(world_hear(&world, fd));
	close(fd);
}
END_TEST

START_TEST(touching_and_deleting_wait_as_well)
{
	static const char *const requests[] = {
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.touch\",\"params\":"
		"{\"key\":\"k\",\"ttl_ms\":9000,\"durable\":true}}\n",
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.delete\",\"params\":"
		"{\"key\":\"k\",\"durable\":true}}\n",
	};

	world_do(&world, "kv.set", "{\"key\":\"k\",\"value\":\"v\"}");
	for (size_t i = 0; i < 2; i++) {
		int fd = world_begin(&world, requests[i]);

		ck_assert(!world_has_answer(&world, fd));
		reach_disk(world.commit_count);
		check_version_told(world_hear(&world, fd));
		close(fd);
	}
}
END_TEST

START_TEST(answers_stay_in_order)
{
	int fd = world_begin(&world, DURABLE_SET("1", "k") GET("2", "k") "\n");

	ck_assert(!world_has_answer(&world, fd));
	reach_disk(1);

	char *text = world_read_lines(&world, fd, 2);
	json_t *lines = parse_lines(text);

	ck_assert_int_eq(number_at(answer_at(lines, 0), "id"), 1);
	ck_assert_int_eq(number_at(answer_at(lines, 1), "id"), 2);
	json_decref(lines);
	free(text);
	close(fd);
}
END_TEST

START_TEST(nothing_is_written_while_the_disk_refuses)
{
	json_t *answer;

	world.disk.failing = true;
	world.disk.reason = "No space left on device";
	answer = world_call(
		&world, "kv.set", "{\"key\":\"k\",\"value\":\"v\",\"durable\":true}");
	check_error(answer, 7, "io");
	ck_assert_ptr_nonnull(strstr(
		text_at(json_object_get(answer, "error"), "message"), "No space"));
	json_decref(answer);
	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"k\"}"), 1);
	world_do(&world, "kv.set", "{\"key\":\"k\",\"value\":\"v\"}");
}
END_TEST

START_TEST(a_disk_that_fails_meanwhile_is_told_with_the_version)
{
	int fd = world_begin(&world, DURABLE_SET("1", "k"));
	json_t *answer;

	world.disk.failing = true;
	world.disk.reason = "Input/output error";
	control_wake(world.control);
	answer = world_hear(&world, fd);
	check_error(answer, 7, "io");
	ck_assert_ptr_nonnull(strstr(
		text_at(json_object_get(answer, "error"), "message"), "written as"));
	json_decref(answer);
	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"k\"}"), 0);
	close(fd);
}
END_TEST

START_TEST(a_disk_that_hangs_is_not_waited_for_for_ever)
{
	int fd = world_begin(&world, DURABLE_SET("1", "k"));
	json_t *answer;

	world.now.mono_us += DURABLE_TIMEOUT_MS * MS_US;
	control_wake(world.control);
	answer = world_hear(&world, fd);
	check_error(answer, 4, "timeout");
	json_decref(answer);
	close(fd);
}
END_TEST

START_TEST(a_node_that_keeps_nothing_refuses)
{
	world.disk.path = NULL;
	ck_assert_int_eq(world_code(&world, "kv.set",
				 "{\"key\":\"k\",\"value\":\"v\",\"durable\":true}"),
		2);
}
END_TEST

START_TEST(a_notification_is_taken_to_the_disk_and_not_answered)
{
	int fd = world_begin(&world,
		"{\"jsonrpc\":\"2.0\",\"method\":\"kv.set\",\"params\":"
		"{\"key\":\"k\",\"value\":\"v\",\"durable\":true}}\n" GET(
			"2", "k") "\n");
	json_t *answer = world_hear(&world, fd);

	ck_assert_int_eq(number_at(answer, "id"), 2);
	json_decref(answer);
	ck_assert_uint_eq(world.commit_count, 1);
	close(fd);
}
END_TEST

/* --- by default --- */

#define EPHEMERAL_SET(id, key)                                    \
	"{\"jsonrpc\":\"2.0\",\"id\":" id                         \
	",\"method\":\"kv.set\",\"params\":{\"key\":\"" key "\"," \
	"\"value\":\"v\",\"ephemeral\":true}}\n"

static void
set_up_always(void)
{
	world_init(&world);
	world.is_always_durable = true;
	world_start(&world);
}

static bool
has(const char *key)
{
	struct item item;

	return node_get(world.node, bytes_of_string(key), false, &item) == ERR_OK;
}

static void
fail_disk(void)
{
	world.disk.failing = true;
	world.disk.reason = "Input/output error";
	control_wake(world.control);
}

static json_t *
hear_lines(int fd, size_t count)
{
	char *text = world_read_lines(&world, fd, count);
	json_t *lines = parse_lines(text);

	free(text);
	return lines;
}

START_TEST(a_pipeline_shares_one_flush)
{
	enum {
		COUNT = 2000
	};
	int fd = world_connect(&world);
	char line[128];

	for (int i = 0; i < COUNT; i++) {
		int len =
			snprintf(line, sizeof(line), SET("%d", "k%d", "v") "\n", i, i);

		world_send(&world, fd, line, (size_t)len);
	}
	ck_assert(has("k1999"));
	ck_assert(!world_has_answer(&world, fd));
	reach_disk(world.commit_count);

	json_t *lines = hear_lines(fd, COUNT);

	check_ids_in_order(lines, COUNT);
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(the_held_output_has_a_limit)
{
	int fd = world_connect(&world);
	char line[128];

	for (int i = 0; i < 3100; i++) {
		int len =
			snprintf(line, sizeof(line), SET("%d", "k%d", "v") "\n", i, i);

		world_send(&world, fd, line, (size_t)len);
	}
	ck_assert(!has("k3099"));
	reach_disk(world.commit_count);
	free(world_read_lines(&world, fd, 3000));
	world_turn(&world);
	ck_assert(has("k3099"));
	close(fd);
}
END_TEST

START_TEST(a_failed_flush_fails_only_its_writes)
{
	static const char later[] =
		SET("1", "b", "v") "\n" GET("2", "b") "\n" SET("3", "c", "v") "\n";
	int fd = world_begin(&world, SET("0", "a", "v") "\n");

	world_send(&world, fd, later, strlen(later));
	world.disk.committed = 1;
	fail_disk();

	json_t *lines = hear_lines(fd, 4);
	const json_t *error = json_object_get(answer_at(lines, 3), "error");

	check_ids_in_order(lines, 4);
	check_result(answer_at(lines, 0));
	check_error(answer_at(lines, 1), 7, "io");
	check_result(answer_at(lines, 2));
	check_error(answer_at(lines, 3), 7, "io");
	ck_assert_ptr_nonnull(
		strstr(text_at(error, "message"), "other hosts may have"));
	json_decref(lines);
	close(fd);
}
END_TEST

/* Their responses rest on the writes of another client. */
static const char *const no_ops[] = {
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.flush\"}\n",
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.delete\",\"params\":"
	"{\"key\":\"absent\"}}\n",
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":"
	"{\"key\":\"k\",\"value\":\"v\",\"if_absent\":true,\"wait\":\"local\"}}\n",
};

START_TEST(a_write_that_changes_nothing_waits_too)
{
	static const int codes[] = {0, 1, 5};
	int writer = world_begin(&world, SET("1", "k", "v") "\n");
	int fd = world_begin(&world, no_ops[_i]);

	ck_assert(!world_has_answer(&world, fd));
	reach_disk(world.commit_count);

	json_auto_t *answer = world_hear(&world, fd);
	const json_t *error = json_object_get(answer, "error");

	ck_assert_int_eq(json_integer_value(json_object_get(error, "code")), codes[_i]);
	close(fd);
	close(writer);
}
END_TEST

START_TEST(a_write_that_changes_nothing_fails_with_the_flush)
{
	int writer = world_begin(&world, SET("1", "k", "v") "\n");
	int fd = world_begin(&world, no_ops[_i]);

	fail_disk();

	json_auto_t *answer = world_hear(&world, fd);

	check_error(answer, 7, "io");
	close(fd);
	close(writer);
}
END_TEST

START_TEST(a_batch_stays_one_array_when_its_flush_fails)
{
	int fd = world_begin(&world,
		"[" SET("0", "a", "v") "," GET("1", "a") "," SET("2", "b", "v") "]\n");

	fail_disk();

	json_t *answers = world_hear(&world, fd);

	check_ids_in_order(answers, 3);
	check_error(answer_at(answers, 0), 7, "io");
	check_result(answer_at(answers, 1));
	check_error(answer_at(answers, 2), 7, "io");
	json_decref(answers);
	close(fd);
}
END_TEST

START_TEST(a_failing_disk_stops_no_ephemeral_key_fact_or_delete)
{
	int fd;

	fail_disk();
	fd = world_begin(&world, EPHEMERAL_SET("1", "e"));
	check_version_told(world_hear(&world, fd));
	world_do(&world, "kv.delete", "{\"key\":\"e\"}");
	ck_assert_int_eq(
		world_code(&world, "kv.set", "{\"key\":\"@self/f\",\"value\":\"v\"}"),
		7);
	ck_assert(has("@self/f"));
	world_put(&world, "large", "v");
	ck_assert_int_eq(world_code(&world, "kv.delete", "{\"key\":\"large\"}"), 7);
	ck_assert(!has("large"));
	close(fd);
}
END_TEST

START_TEST(the_loss_of_a_key_does_not_wait_for_the_disk)
{
	int fd = world_begin(&world, EPHEMERAL_SET("1", "e") SET("2", "a", "v") "\n");
	json_t *line;

	check_version_told(world_hear(&world, fd));
	control_lost(world.control, bytes_of_string("e"));
	line = world_hear(&world, fd);
	ck_assert_str_eq(text_at(line, "method"), "kv.lost");
	reach_disk(world.commit_count);
	check_version_told(world_hear(&world, fd));
	json_decref(line);
	close(fd);
}
END_TEST

START_TEST(the_loss_of_a_key_follows_its_grant)
{
	int fd = world_begin(&world, SET("1", "a", "v") "\n" EPHEMERAL_SET("2", "e"));

	control_lost(world.control, bytes_of_string("e"));
	ck_assert(!world_has_answer(&world, fd));
	reach_disk(world.commit_count);

	json_t *lines = hear_lines(fd, 3);

	ck_assert_str_eq(text_at(answer_at(lines, 2), "method"), "kv.lost");
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(a_reload_waits_for_held_responses)
{
	int fd = world_begin(&world, SET("1", "a", "v") "\n");

	(void)control_expects_requests(world.control);
	ck_assert(control_expects_requests(world.control));
	reach_disk(world.commit_count);
	check_version_told(world_hear(&world, fd));
	ck_assert(!control_expects_requests(world.control));
	close(fd);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("durable");
	TCase *tcase = add_case(suite, "durable writes");

	tcase_add_checked_fixture(tcase, world_set_up, world_tear_down);
	tcase_add_test(tcase, is_answered_when_it_is_on_disk);
	tcase_add_test(tcase, other_writes_do_not_wait);
	tcase_add_test(tcase, all_wait_where_all_are_to_be_durable);
	tcase_add_test(tcase, touching_and_deleting_wait_as_well);
	tcase_add_test(tcase, answers_stay_in_order);
	tcase_add_test(tcase, nothing_is_written_while_the_disk_refuses);
	tcase_add_test(tcase, a_disk_that_fails_meanwhile_is_told_with_the_version);
	tcase_add_test(tcase, a_disk_that_hangs_is_not_waited_for_for_ever);
	tcase_add_test(tcase, a_node_that_keeps_nothing_refuses);
	tcase_add_test(tcase, a_notification_is_taken_to_the_disk_and_not_answered);

	tcase = add_case(suite, "durable by default");
	tcase_add_checked_fixture(tcase, set_up_always, world_tear_down);
	tcase_add_test(tcase, a_pipeline_shares_one_flush);
	tcase_add_test(tcase, the_held_output_has_a_limit);
	tcase_add_test(tcase, a_failed_flush_fails_only_its_writes);
	tcase_add_loop_test(
		tcase, a_write_that_changes_nothing_waits_too, 0, countof(no_ops));
	tcase_add_loop_test(tcase, a_write_that_changes_nothing_fails_with_the_flush, 0,
		countof(no_ops));
	tcase_add_test(tcase, a_batch_stays_one_array_when_its_flush_fails);
	tcase_add_test(tcase, a_failing_disk_stops_no_ephemeral_key_fact_or_delete);
	tcase_add_test(tcase, the_loss_of_a_key_does_not_wait_for_the_disk);
	tcase_add_test(tcase, the_loss_of_a_key_follows_its_grant);
	tcase_add_test(tcase, a_reload_waits_for_held_responses);
	return run_suite(suite);
}
