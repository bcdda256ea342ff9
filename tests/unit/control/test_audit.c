/* SPDX-License-Identifier: MIT */
#include "control/call/audit.h"

#include <stdio.h>
#include <unistd.h>

#include "one_world.h"
#include "run.h"

static void
set_up(void)
{
	world_init(&world);
	world.settings.audits = true;
	world_start(&world);
}

/* The lines since the last time are these: what follows the caller, who is this
 * process. */
static void
expect(const char *const *wanted)
{
	char text[sizeof(world.audited)];
	size_t len = 0;

	text[0] = '\0';
	for (; *wanted != NULL; wanted++)
		len += (size_t)snprintf(text + len, sizeof(text) - len,
			"{\"user\":%u,\"process\":%d,\"program\":\"test_audit\",%s}\n",
			getuid(), getpid(), *wanted);
	ck_assert_str_eq(world.audited, text);
	world.audited[0] = '\0';
}

#define EXPECT(...) expect((const char *const[]){__VA_ARGS__, NULL})

START_TEST(each_change_has_a_line_without_its_value)
{
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"secret\"}");
	world_do(&world, "kv.touch", "{\"key\":\"a\",\"ttl_ms\":0}");
	world_do(&world, "kv.delete", "{\"key\":\"a\"}");
	world_do(&world, "member.join", "{\"addresses\":[\"web2\"]}");
	EXPECT("\"method\":\"kv.set\",\"key\":\"a\",\"result\":\"ok\"",
		"\"method\":\"kv.touch\",\"key\":\"a\",\"result\":\"ok\"",
		"\"method\":\"kv.delete\",\"key\":\"a\",\"result\":\"ok\"",
		"\"method\":\"member.join\",\"result\":\"ok\"");
}
END_TEST

START_TEST(a_key_of_the_cluster_is_in_no_line)
{
	json_decref(world_ask_at(&world, world.read_only_path,
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"keys.add\",\"params\":"
		"{\"key\":\"2 secret\"}}\n"
		"{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"cluster.accept\","
		"\"params\":"
		"{\"invitation\":\"secret\"}}\n"));
	EXPECT("\"method\":\"keys.add\",\"result\":\"read_only\"",
		"\"method\":\"cluster.accept\",\"result\":\"read_only\"");
}
END_TEST

START_TEST(what_only_reads_has_none)
{
	world_put(&world, "a", "1");
	world_do(&world, "kv.get", "{\"key\":\"a\"}");
	world_do(&world, "cluster.status", "{}");
	world_do(&world, "cluster.wait", "{\"members\":1}");
	ck_assert_str_eq(world.audited, "");
}
END_TEST

START_TEST(a_change_that_failed_has_its_reason)
{
	ck_assert_int_eq(world_code(&world, "kv.delete", "{\"key\":\"a\"}"), 1);
	ck_assert_int_eq(world_code(&world, "member.forget", "{\"node\":\"web2\"}"), 1);
	json_decref(
		world_ask_at(&world, world.read_only_path, SET("1", "a", "1") "\n"));
	EXPECT("\"method\":\"kv.delete\",\"key\":\"a\",\"result\":\"not_found\"",
		"\"method\":\"member.forget\",\"node\":\"web2\",\"result\":\"not_"
		"found\"",
		"\"method\":\"kv.set\",\"key\":\"a\",\"result\":\"read_only\"");
}
END_TEST

START_TEST(notifications_and_batches_have_lines_too)
{
	json_decref(world_ask(&world,
		"[" SET("1", "a", "1") ",{\"jsonrpc\":\"2.0\",\"method\":\"kv.delete\","
				       "\"params\":{\"key\":\"a\"}}]\n"));
	EXPECT("\"method\":\"kv.set\",\"key\":\"a\",\"result\":\"ok\"",
		"\"method\":\"kv.delete\",\"key\":\"a\",\"result\":\"ok\"");
}
END_TEST

START_TEST(an_answer_that_nobody_waited_for_is_dropped)
{
	int fd = world_begin(&world, "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv."
				     "set\",\"params\":{\"key\":"
				     "\"a\",\"value\":\"1\",\"wait\":\"all\"}}\n");

	ck_assert_str_eq(world.audited, "");
	close(fd);
	control_wake(world.control);
	world_turn(&world);
	EXPECT("\"method\":\"kv.set\",\"key\":\"a\",\"result\":\"dropped\"");
}
END_TEST

START_TEST(a_key_cannot_forge_lines_or_command_a_terminal)
{
	ck_assert_int_eq(world_code(&world, "kv.set",
				 "{\"key\":\"a\\n\\u001b[2J\\u007f\\u009b2J\\u00fc\","
				 "\"value\":\"\"}"),
		2);
	EXPECT("\"method\":\"kv.set\",\"key\":\"a\\n\\u001b[2J???2J\u00fc\","
	       "\"result\":\"invalid\"");
}
END_TEST

START_TEST(without_the_setting_there_are_none)
{
	world_tear_down();
	world_open(&world);
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"1\"}");
	ck_assert_str_eq(world.audited, "");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("audit");
	TCase *tcase = add_case(suite, "audit");

	tcase_add_checked_fixture(tcase, set_up, world_tear_down);
	tcase_add_test(tcase, each_change_has_a_line_without_its_value);
	tcase_add_test(tcase, a_key_of_the_cluster_is_in_no_line);
	tcase_add_test(tcase, what_only_reads_has_none);
	tcase_add_test(tcase, a_change_that_failed_has_its_reason);
	tcase_add_test(tcase, notifications_and_batches_have_lines_too);
	tcase_add_test(tcase, an_answer_that_nobody_waited_for_is_dropped);
	tcase_add_test(tcase, a_key_cannot_forge_lines_or_command_a_terminal);
	tcase_add_test(tcase, without_the_setting_there_are_none);
	return run_suite(suite);
}
