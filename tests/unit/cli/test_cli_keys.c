/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "program.h"
#include "run.h"

#define VALUE(key, value)                                                   \
	"{\"key\":\"" key "\",\"value\":\"" value "\",\"version\":\"7-1\"," \
	"\"origin\":\"web1\",\"modified\":\"2026-11-23T18:42:07.123Z\"}"

/* --- touch --- */

START_TEST(touch_sends_the_time_and_no_value)
{
	const char *const *done = ANSWERS(RESULT(1, "{\"version\":\"7-1\"}"));
	struct run run =
		RUN_WITH(done, "touch", "k", "--ttl", "60s", "--if-version", "6-1");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0],
		"\"kv.touch\",\"params\":{\"key\":\"k\",\"ttl_ms\":60000,"
		"\"if_version\":\"6-1\"}"));
	run = RUN_WITH(done, "touch", "-v", "k", "--ttl", "none");
	ASSERT_RUN(run, 0, "7-1\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"ttl_ms\":0}"));
	run = RUN_WITH(ANSWERS(ERROR(1, 1, "not_found", "no such key")), "touch", "k",
		"--ttl=1s");
	ASSERT_RUN(run, 1, "", "rumor: no such key: k\n");
	run = RUN("touch", "k", "--ttl", "soon");
	ck_assert_int_eq(run.status, 2);
}
END_TEST

/* --- ephemeral keys --- */

START_TEST(an_ephemeral_key_has_no_other_time_to_live)
{
	struct run run = RUN("set", "--ephemeral", "--ttl", "1s", "k", "v");

	ASSERT_RUN(run, 2, "",
		"rumor: set: --ephemeral and --ttl are mutually exclusive (see rumor "
		"help set)\n");
}
END_TEST

START_TEST(an_ephemeral_key_that_cannot_be_set_ends_the_command)
{
	struct run run = RUN_WITH(ANSWERS(ERROR(1, 7, "left", "the node is leaving")),
		"set", "--ephemeral", "k", "v");

	ASSERT_RUN(run, 7, "", "rumor: the node is leaving\n");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"ephemeral\":true"));
}
END_TEST

/* --- quorum operations --- */

#define SETTLED(id) RESULT(id, "{\"value\":\"v\"}")

START_TEST(quorum_options_reach_the_daemon)
{
	static const char *const commands[][2] = {
		{"get", "--all"}, {"set", "v"}, {"del", "--durable"}};
	struct run run = RUN_WITH(ANSWERS(SETTLED(1)), commands[_i][0], "k",
		commands[_i][1], "--wait", "all", "--timeout", "7s");

	ASSERT_RUN(run, 0, _i == 0 ? "v" : "", "");
	ASSERT_REQUEST(fake, 0, "\"wait\":\"all\"");
	ASSERT_REQUEST(fake, 0, "\"timeout_ms\":7000");
	run = RUN(commands[_i][0], "k", commands[_i][1], "--wait", "most");
	ck_assert_int_eq(run.status, 2);
	ck_assert_ptr_nonnull(strstr(run.err, "--wait must be local, majority or all"));
}
END_TEST

START_TEST(a_cluster_size_is_a_usage_error)
{
	static const char *const commands[] = {"get", "set", "del", "edit", "lock"};

	for (size_t i = 0; i < countof(commands); i++) {
		struct run run = RUN(commands[i], "--members", "3", "k");

		ck_assert_int_eq(run.status, 2);
		ck_assert_ptr_nonnull(strstr(run.err, "remove it, since the voters"));
		/* `set` must not store it as the value. */
		run = RUN(commands[i], "k", "--members=3");
		ck_assert_int_eq(run.status, 2);
		ck_assert_ptr_nonnull(strstr(run.err, "remove it, since the voters"));
	}
}
END_TEST

START_TEST(a_default_replaces_a_missing_key_but_not_a_quorum)
{
	struct run run = RUN_WITH(ANSWERS(ERROR(1, 1, "not_found", "no such key")),
		"get", "k", "--wait", "majority", "--default", "0");

	ASSERT_RUN(run, 0, "0", "");
	run = RUN_WITH(ANSWERS(ERROR(1, 4, "unsettled", "no quorum")), "get", "k",
		"--wait", "majority", "--default", "0");
	ASSERT_RUN(run, 4, "", "rumor: no quorum\n");
}
END_TEST

START_TEST(a_quorum_delete_takes_keys_but_no_prefix)
{
	struct run run = RUN_WITH(
		ANSWERS(SETTLED(1), SETTLED(2), ERROR(3, 4, "unsettled", "no quorum")),
		"del", "--wait", "majority", "a", "b", "c", "d");

	ASSERT_RUN(run, 4, "", "rumor: c: no quorum\n");
	ASSERT_REQUEST(fake, 1, "\"key\":\"b\",\"wait\":\"majority\"");
	run = RUN("del", "--wait", "majority", "--prefix", "a");
	ASSERT_RUN(run, 2, "",
		"rumor: del: --prefix and --wait majority are mutually exclusive (see "
		"rumor "
		"help del)\n");
}
END_TEST

START_TEST(an_option_with_an_argument_can_precede_the_value)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "set", "k", "--ttl", "3s",
		"v", "--wait", "all");

	ASSERT_RUN(run, 0, "", "");
	ASSERT_REQUEST(fake, 0, "\"ttl_ms\":3000");
}
END_TEST

/* --- get and set --- */

START_TEST(get_writes_the_exact_bytes)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "a\\tb"))), "get", "k");

	ASSERT_RUN(run, 0, "a\tb", "");
}
END_TEST

START_TEST(get_ends_the_line_on_a_terminal)
{
	surroundings.terminal = "xterm";

	struct run run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "k");

	ASSERT_RUN(run, 0, "v\n", "");
	run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "v\\n"))), "get", "k");
	ASSERT_RUN(run, 0, "v\n", "");
}
END_TEST

START_TEST(an_absent_key_is_told)
{
	const char *const *absent = ANSWERS(ERROR(1, 1, "not_found", "no such key"));
	struct run run = RUN_WITH(absent, "get", "k");

	ASSERT_RUN(run, 1, "", "rumor: no such key: k\n");
}
END_TEST

START_TEST(an_absent_key_can_have_a_default)
{
	const char *const *absent = ANSWERS(ERROR(1, 1, "not_found", "no such key"),
		ERROR(1, 1, "not_found", "no such key"));
	struct run run = RUN_WITH(absent, "get", "k", "--default", "d");

	ASSERT_RUN(run, 0, "d", "");
	run = RUN_WITH(absent, "get", "k", "--default=", "--json");
	ASSERT_RUN(run, 0, "{\"key\":\"k\",\"value\":\"\"}\n", "");
}
END_TEST

START_TEST(get_writes_the_object_of_the_protocol)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "--json", "--all", "k");

	ASSERT_RUN(run, 0, VALUE("k", "v") "\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "{\"key\":\"k\",\"all\":true}"));
}
END_TEST

START_TEST(meta_is_what_is_known_about_a_value)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"key\":\"k\",\"value_b64\":\"AP8=\",\"version\":"
				  "\"7-1\",\"origin\":\"web\\u001b\",\"modified\":"
				  "\"2026\",\"ttl_ms\":61000}")),
		"get", "k", "--meta");

	ASSERT_RUN(run, 0,
		"key       k\n"
		"length    2\n"
		"version   7-1\n"
		"origin    web\\x1b\n"
		"modified  2026\n"
		"ttl       1m1s\n",
		"");
}
END_TEST

#define INFO(limit) "{\"limits\":{\"value_bytes\":" #limit "}}"

START_TEST(set_reads_standard_input_up_to_the_limit)
{
	surroundings.input = "four";

	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, INFO(4)), RESULT(2, "{}")), "set", "k");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"value\":\"four\""));
	run = RUN_WITH(ANSWERS(RESULT(1, INFO(3)), RESULT(2, "{}")), "set", "k");
	ASSERT_RUN(run, 7, "",
		"rumor: standard input exceeds 3 bytes (limits.value_size_max)\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(a_value_is_taken_as_it_is)
{
	static const char *const values[] = {"--", "@/nowhere/file", "-5", " ",
		"-----BEGIN CERTIFICATE-----", "a=b", "$(id)"};

	for (size_t i = 0; i < countof(values); i++) {
		struct run run =
			RUN_WITH(ANSWERS(RESULT(1, "{}")), "set", "k", values[i]);
		char wanted[64];

		ASSERT_RUN(run, 0, "", "");
		snprintf(wanted, sizeof(wanted), "\"value\":\"%s\"", values[i]);
		ck_assert_ptr_nonnull(strstr(fake.requests[0], wanted));
	}
}
END_TEST

START_TEST(an_option_of_two_words_is_no_value)
{
	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, "{}")), "event", "deploy", "--ttl", "1min");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"ttl_ms\":60000"));
}
END_TEST

START_TEST(set_says_what_would_have_been_right)
{
	static const struct {
		const char *arguments[7];
		const char *error;
	} cases[] = {
		{{"set", "a", "-v"}, "ambiguous argument -v after a; put options "
				     "before a, or -- before a if it is the value"},
		{{"set", "a=b"},
			"separate the key and the value with a space: rumor set a b"},
		{{"set", "a", "b", "c"}, "unexpected argument c; give one key and one "
					 "value, and quote a value with spaces"},
		{{"set", "a", "--", "b", "c"}, "unexpected argument c"},
		{{"set", "a", "b", "--", "c"}, "-- PROGRAM requires --ephemeral"},
		{{"set", "a", "--ephemeral", "--", "c", "d"},
			"expected VALUE before --"},
		{{"set", "--ephemeral", "--", "a", "b", "c"},
			"unexpected argument c; put -- before the program"},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		struct run run = run_alone(cases[i].arguments);
		char err[256];

		snprintf(err, sizeof(err), "rumor: set: %s (see rumor help set)\n",
			cases[i].error);
		ASSERT_RUN(run, 2, "", err);
	}
}
END_TEST

START_TEST(writes_tell_the_version)
{
	const char *const *answers = ANSWERS(RESULT(1, "{\"version\":\"6-1\"}"));
	struct run run = RUN_WITH(answers, "set", "k", "v", "-v");

	ASSERT_RUN(run, 0, "6-1\n", "");
	run = RUN_WITH(answers, "set", "k", "v", "--json");
	ASSERT_RUN(run, 0, "{\"version\":\"6-1\"}\n", "");
	run = RUN_WITH(answers, "touch", "k", "--ttl=1s", "--json");
	ASSERT_RUN(run, 0, "{\"version\":\"6-1\"}\n", "");
}
END_TEST

/* --- del --- */

START_TEST(del_is_done_when_any_key_was_there)
{
	const char *const *answers = ANSWERS(ERROR(1, 1, "not_found", "no such key"),
		RESULT(2, "{}"), ERROR(1, 1, "not_found", "no such key"));
	struct run run = RUN_WITH(answers, "del", "a", "b");

	ASSERT_RUN(run, 0, "", "rumor: no such key: a\n");
	ASSERT_REQUEST(fake, 1, "\"kv.delete\",\"params\":{\"key\":\"b\"");
	/* The third looks for another spelling of the absent key. */
	ASSERT_REQUEST(fake, 2, "kv.get");
	ck_assert_uint_eq(fake.request_count, 3);
	run = RUN_WITH(ANSWERS(ERROR(1, 1, "not_found", "no such key")), "del", "a");
	ASSERT_RUN(run, 1, "", "rumor: no such key: a\n");
	run = RUN_WITH(ANSWERS(ERROR(1, 1, "not_found", "no such key")), "del", "a",
		"--allow-empty");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

START_TEST(del_stops_at_the_first_key_it_may_not_delete)
{
	struct run run = RUN_WITH(ANSWERS(ERROR(1, 6, "not_owner", "not yours")), "del",
		"@web2/role", "b");

	ASSERT_RUN(run, 6, "", "rumor: @web2/role: not yours\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(del_by_prefix_deletes_what_is_listed)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"items\":[{\"key\":\"p/1\"},{\"key\":\"p/2\"}]}"),
			ERROR(2, 1, "not_found", "gone meanwhile"), RESULT(3, "{}")),
		"del", "--prefix", "p");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_uint_eq(fake.request_count, 3);
	ck_assert_ptr_nonnull(strstr(fake.requests[2], "{\"key\":\"p/2\"}"));
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"items\":[]}")), "del", "--prefix", "p");
	ASSERT_RUN(run, 1, "", "rumor: no key begins with p\n");
}
END_TEST

START_TEST(del_by_prefix_skips_ephemeral_keys)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"items\":[{\"key\":\"p/1\",\"ephemeral\":true},"
				  "{\"key\":\"p/2\"}]}"),
			RESULT(2, "{}")),
		"del", "--prefix", "p");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.err, "skipped 1 ephemeral key "));
	ASSERT_REQUEST(fake, 1, "{\"key\":\"p/2\"}");
}
END_TEST

START_TEST(del_by_prefix_continues_on_a_failing_disk)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"items\":[{\"key\":\"p\"}]}"),
					  ERROR(2, 7, "io", "disk full"),
					  RESULT(3, "{\"items\":[{\"key\":\"q\"}]}"),
					  ERROR(4, 7, "io", "disk full")),
		"del", "--prefix", "p", "q");

	ASSERT_RUN(run, 7, "", "rumor: p: disk full\n");
	ASSERT_REQUEST(fake, 3, "{\"key\":\"q\"}");
}
END_TEST

/* The daemon responds only once it has both deletes. */
START_TEST(del_by_prefix_counts_the_deletes_behind_a_refusal)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"items\":[{\"key\":\"p/1\"},{\"key\":\"p/2\"}]}"),
			"", ERROR(2, 6, "denied", "no") RESULT(3, "{}")),
		"del", "--prefix", "p");

	ASSERT_RUN(run, 6, "", "rumor: p/1: no\nrumor: stopped after deleting 1 key\n");
}
END_TEST

START_TEST(a_quorum_confirms_the_version_of_an_unchanged_key)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"reach\":\"majority\"}"),
					  ERROR(2, 4, "unsettled", "no quorum")),
		"set", "--if-changed", "--if-version", "1", "k", "v");

	ASSERT_RUN(run, 4, "", "rumor: no quorum\n");
	ASSERT_REQUEST(
		fake, 1, "\"kv.get\",\"params\":{\"key\":\"k\",\"wait\":\"majority\"");
}
END_TEST

START_TEST(a_minority_cannot_tell_that_a_value_is_unchanged)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"reach\":\"minority\"}"),
					  RESULT(2, "{\"version\":\"1\"}")),
		"set", "--if-changed", "k", "v");

	ASSERT_REQUEST(fake, 1, "\"kv.set\"");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

START_TEST(the_daemon_gives_up_before_the_timeout_and_says_why)
{
	struct run run = RUN_WITH(ANSWERS(ERROR(1, 4, "not_ready", "no cluster")),
		"get", "--default", "x", "--timeout", "8s", "k");

	ASSERT_RUN(run, 4, "", "rumor: no cluster\n");
	ASSERT_REQUEST(fake, 0, "\"timeout_ms\":7500,\"method\"");
	run = RUN_WITH(
		ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "--wait", "local", "k");
	ASSERT_RUN(run, 0, "v", "");
	ASSERT_REQUEST(fake, 0, "\"wait\":\"local\"");
	ck_assert_ptr_null(strstr(fake.requests[0], "timeout_ms"));
}
END_TEST

/* --- list --- */

#define PAGE_A "{\"items\":[" VALUE("a", "1") "],\"next\":\"a\"}"
#define PAGE_B "{\"items\":[" VALUE("b\\\\", "x\\ny\\u009b") "]}"

START_TEST(a_row_is_one_line_whatever_is_in_it)
{
	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, PAGE_A), RESULT(2, PAGE_B)), "list", "p");

	ASSERT_RUN(run, 0, "a\t1\nb\\\\\tx\\ny\\xc2\\x9b\n", "");
}
END_TEST

START_TEST(keys_and_values_alone_are_as_they_are)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, PAGE_A), RESULT(2, PAGE_B)), "list", "--values");

	ASSERT_RUN(run, 0, "1\nx\ny\xc2\x9b\n", "");
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"items\":[{\"key\":\"b\\\\\"}]}")), "list",
		"--keys", "--all");
	ASSERT_RUN(run, 0, "b\\\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"all\":true"));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"keys_only\":true"));
}
END_TEST

START_TEST(rows_of_json_are_the_objects_of_the_protocol)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, PAGE_A), RESULT(2, PAGE_B)), "list", "--json");

	ASSERT_RUN(
		run, 0, VALUE("a", "1") "\n" VALUE("b\\\\", "x\\ny\xc2\x9b") "\n", "");
}
END_TEST

START_TEST(an_empty_list_is_a_negative_answer)
{
	const char *const *none = ANSWERS(RESULT(1, "{\"items\":[]}"));
	struct run run = RUN_WITH(none, "list");

	ASSERT_RUN(run, 1, "", "rumor: no keys found\n");
	run = RUN_WITH(none, "list", "p*");
	ASSERT_RUN(run, 1, "",
		"rumor: no key begins with p*; prefixes are not patterns, so omit the "
		"*\n");
	run = RUN_WITH(none, "list", "p", "--allow-empty");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

static void
add_key_tests(Suite *suite)
{
	TCase *tcase = add_case(suite, "keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, touch_sends_the_time_and_no_value);
	tcase_add_test(tcase, an_ephemeral_key_has_no_other_time_to_live);
	tcase_add_test(tcase, an_ephemeral_key_that_cannot_be_set_ends_the_command);
	tcase_add_loop_test(tcase, quorum_options_reach_the_daemon, 0, 3);
	tcase_add_test(tcase, a_cluster_size_is_a_usage_error);
	tcase_add_test(tcase, a_default_replaces_a_missing_key_but_not_a_quorum);
	tcase_add_test(tcase, a_quorum_delete_takes_keys_but_no_prefix);
	tcase_add_test(tcase, an_option_with_an_argument_can_precede_the_value);
	tcase_add_test(tcase, get_writes_the_exact_bytes);
	tcase_add_test(tcase, get_ends_the_line_on_a_terminal);
	tcase_add_test(tcase, an_absent_key_is_told);
	tcase_add_test(tcase, an_absent_key_can_have_a_default);
	tcase_add_test(tcase, get_writes_the_object_of_the_protocol);
	tcase_add_test(tcase, meta_is_what_is_known_about_a_value);
	tcase_add_test(tcase, set_reads_standard_input_up_to_the_limit);
	tcase_add_test(tcase, a_value_is_taken_as_it_is);
	tcase_add_test(tcase, an_option_of_two_words_is_no_value);
	tcase_add_test(tcase, set_says_what_would_have_been_right);
	tcase_add_test(tcase, writes_tell_the_version);
	tcase_add_test(tcase, del_is_done_when_any_key_was_there);
	tcase_add_test(tcase, del_stops_at_the_first_key_it_may_not_delete);
	tcase_add_test(tcase, del_by_prefix_deletes_what_is_listed);
	tcase_add_test(tcase, del_by_prefix_skips_ephemeral_keys);
	tcase_add_test(tcase, del_by_prefix_continues_on_a_failing_disk);
	tcase_add_test(tcase, del_by_prefix_counts_the_deletes_behind_a_refusal);
	tcase_add_test(tcase, a_quorum_confirms_the_version_of_an_unchanged_key);
	tcase_add_test(tcase, a_minority_cannot_tell_that_a_value_is_unchanged);
	tcase_add_test(tcase, the_daemon_gives_up_before_the_timeout_and_says_why);
	tcase_add_test(tcase, a_row_is_one_line_whatever_is_in_it);
	tcase_add_test(tcase, keys_and_values_alone_are_as_they_are);
	tcase_add_test(tcase, rows_of_json_are_the_objects_of_the_protocol);
	tcase_add_test(tcase, an_empty_list_is_a_negative_answer);
}

int
main(void)
{
	Suite *suite = suite_create("cli_keys");

	add_key_tests(suite);
	return run_suite(suite);
}
