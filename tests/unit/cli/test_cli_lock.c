/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "program.h"
#include "run.h"

#define INFO RESULT(1, "{\"node\":\"web1\"}")
#define HELD "{\"version\":\"7-1\"}"

/* --- locks --- */

START_TEST(a_lock_is_asked_for_before_its_program_runs)
{
	struct run run = RUN_WITH(ANSWERS(INFO, RESULT(2, HELD)), "lock", "k",
		"--members", "5", "--", "sh", "-c", "echo run; exit 42");

	ASSERT_RUN(run, 42, "run\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"key\":\"k\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"value\":\"web1 pid "));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"if_absent\":true"));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"ephemeral\":true"));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"wait\":\"majority\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"members\":5"));
}
END_TEST

START_TEST(who_has_the_lock_is_told)
{
	struct run run = RUN_WITH(
		ANSWERS(INFO, ERROR(2, 5, "held", "db1 holds it"),
			RESULT(3, "{\"key\":\"k\",\"value\":\"db1 pid 7\",\"version\":"
				  "\"7-1\"}")),
		"lock", "k", "--", "echo", "run");

	ASSERT_RUN(run, 5, "", "rumor: k is held by db1 pid 7\n");
	run = RUN_WITH(ANSWERS(INFO, ERROR(2, 5, "held", "db1 held it until now"),
			       ERROR(3, 1, "not_found", "no such key")),
		"lock", "k", "--", "echo", "run");
	ASSERT_RUN(run, 5, "", "rumor: k: db1 held it until now\n");
	run = RUN_WITH(
		ANSWERS(INFO, ERROR(2, 5, "conflict", "k has version 7-1"),
			RESULT(3, "{\"key\":\"k\",\"value\":\"blue\",\"version\":"
				  "\"7-1\"}")),
		"lock", "k", "--", "echo", "run");
	ASSERT_RUN(run, 5, "", "rumor: k is not a lock (its value is blue)\n");
}
END_TEST

START_TEST(without_enough_members_there_is_no_lock)
{
	struct run run = RUN_WITH(
		ANSWERS(INFO, ERROR(2, 4, "unsettled", "1 of 3 members answered")),
		"lock", "k", "--", "echo", "run");

	ck_assert_int_eq(run.status, 4);
	ck_assert_str_eq(run.out, "");
	ck_assert_ptr_nonnull(strstr(run.err, "k: 1 of 3 members answered"));
}
END_TEST

START_TEST(who_waits_for_a_lock_does_so_while_the_daemon_is_stopped)
{
	struct run run = RUN_WITH(
		ANSWERS(INFO, RESULT(2, "{\"synced\":true}"),
			RESULT(3, "{\"count\":0}"),
			ERROR(4, 7, "left", "this node is leaving"), RESULT(5, HELD)),
		"lock", "--wait", "10s", "k", "--", "echo", "run");

	ASSERT_RUN(run, 0, "run\n", "");
}
END_TEST

START_TEST(a_lock_needs_a_program)
{
	struct run run = RUN("lock", "k");

	ASSERT_RUN(run, 2, "",
		"rumor: lock: expected KEY -- PROGRAM... (see rumor help lock)\n");
	run = RUN("lock", "k", "backup");
	ASSERT_RUN(run, 2, "",
		"rumor: lock: unexpected argument backup; put -- before the program "
		"(see rumor help lock)\n");
}
END_TEST

/* --- ephemeral keys --- */

START_TEST(an_ephemeral_key_is_there_before_its_program)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, HELD)), "set", "--ephemeral", "k",
		"-", "--", "sh", "-c", "echo run; exit 3");

	ASSERT_RUN(run, 3, "run\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"value\":\"-\""));
	run = RUN_WITH(ANSWERS(ERROR(1, 5, "conflict", "the key exists")), "set",
		"--ephemeral", "--if-absent", "k", "v", "--", "echo", "run");
	ASSERT_RUN(run, 5, "", "rumor: the key exists\n");
}
END_TEST

START_TEST(a_program_that_is_not_there_is_told)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, HELD)), "set", "--ephemeral", "k",
		"v", "--", "/nowhere/program");

	ASSERT_RUN(run, 127, "",
		"rumor: cannot run /nowhere/program: No such file or directory\n");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_lock");
	TCase *tcase = add_case(suite, "lock");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_lock_is_asked_for_before_its_program_runs);
	tcase_add_test(tcase, who_has_the_lock_is_told);
	tcase_add_test(tcase, without_enough_members_there_is_no_lock);
	tcase_add_test(tcase, who_waits_for_a_lock_does_so_while_the_daemon_is_stopped);
	tcase_add_test(tcase, a_lock_needs_a_program);
	tcase_add_test(tcase, an_ephemeral_key_is_there_before_its_program);
	tcase_add_test(tcase, a_program_that_is_not_there_is_told);
	return run_suite(suite);
}
