/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "program.h"
#include "run.h"

#define CHANGED(params)                                                               \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.changed\",\"params\":{\"id\":2," params \
	"}}\n"
#define A_1 CHANGED("\"key\":\"a\",\"value\":\"1\",\"version\":\"7-1\"")
#define B_2 CHANGED("\"key\":\"b\\\\\",\"value\":\"x\\ty\",\"version\":\"7-2\"")
#define A_GONE CHANGED("\"key\":\"a\",\"gone\":true")
#define READY RESULT(2, "{\"count\":1}")

/* The answer to the question whether the daemon has all keys, which comes before. */
#define SYNCED RESULT(1, "{\"synced\":true,\"initialized\":true}")

START_TEST(the_first_change_is_told_in_the_form_that_is_asked_for)
{
	static const struct {
		const char *answer;
		const char *arguments[8];
		const char *out;
	} cases[] = {
		{A_1 READY B_2, {"watch", "--once"}, "set\tb\\\\\tx\\ty\n"},
		{A_1 READY B_2, {"watch", "--once", "--keys"}, "set\tb\\\\\n"},
		{A_1 READY A_GONE B_2, {"watch", "--once"}, "gone\ta\n"},
		{A_1 READY B_2, {"watch", "--once", "--json"},
			"{\"key\":\"b\\\\\",\"value\":\"x\\ty\",\"version\":\"7-2\"}"
			"\n"},
		{A_1 READY A_GONE, {"watch", "--once", "--json"},
			"{\"key\":\"a\",\"gone\":true}\n"},
		{A_1 READY B_2, {"watch", "--once", "--", "cat"},
			"set\tb\\\\\tx\\ty\n"},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		struct run run =
			run_with(ANSWERS(SYNCED, cases[i].answer), cases[i].arguments);

		ASSERT_RUN(run, 0, cases[i].out, "");
	}
}
END_TEST

START_TEST(several_prefixes_are_one_watch)
{
	struct run run = RUN_WITH(ANSWERS(SYNCED, READY A_1), "watch", "--once", "a",
		"b/", "--keys", "--", "true");

	ASSERT_RUN(run, 0, "", "");
	/* These look for other spellings of the prefixes. */
	ASSERT_REQUEST(fake, 2, "kv.list");
	ASSERT_REQUEST(fake, 3, "kv.list");
	ck_assert_uint_eq(fake.request_count, 4);
	ck_assert_ptr_nonnull(
		strstr(fake.requests[1], "\"kv.watch\",\"params\":{\"prefix\":[\"a\","
					 "\"b/\"],\"keys_only\":true"));
}
END_TEST

START_TEST(a_program_sees_what_changed_and_its_exit_status_is_returned)
{
	struct run run =
		RUN_WITH(ANSWERS(SYNCED, A_1 READY A_GONE B_2), "watch", "--once", "-0",
			"--", "sh", "-c", "tr '\\0' '|'; echo $RUMOR_RUN; exit 42");

	ASSERT_RUN(run, 42, "gone\ta|set\tb\\\tx\ty|1\n", "");
}
END_TEST

START_TEST(a_watch_ends_with_its_reader)
{
	surroundings.is_output_unread = true;

	struct run run = RUN_WITH(ANSWERS(SYNCED, READY), "watch", "--once");

	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(run.err, "");
}
END_TEST

START_TEST(what_the_daemon_refuses_is_told)
{
	struct run run = RUN_WITH(
		ANSWERS(SYNCED, ERROR(2, 7, "quota", "too many watches")), "watch");

	ASSERT_RUN(run, 7, "", "rumor: too many watches\n");
	run = RUN("watch", "--members", "a");
	ASSERT_RUN(run, 2, "",
		"rumor: watch: --members takes no PREFIX; put -- before a program (see "
		"rumor help watch)\n");
	run = RUN("watch", "a*");
	ASSERT_RUN(run, 2, "",
		"rumor: watch: a* is a prefix, not a pattern; omit the * (see rumor "
		"help watch)\n");
	run = RUN("watch", "--members", "--keys");
	ASSERT_RUN(run, 2, "",
		"rumor: watch: --members and --keys are mutually exclusive (see rumor "
		"help watch)\n");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_watch");
	TCase *tcase = add_case(suite, "watch");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_first_change_is_told_in_the_form_that_is_asked_for);
	tcase_add_test(tcase, several_prefixes_are_one_watch);
	tcase_add_test(
		tcase, a_program_sees_what_changed_and_its_exit_status_is_returned);
	tcase_add_test(tcase, a_watch_ends_with_its_reader);
	tcase_add_test(tcase, what_the_daemon_refuses_is_told);
	return run_suite(suite);
}
