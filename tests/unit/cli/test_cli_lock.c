/* SPDX-License-Identifier: MIT */
#include <signal.h>
#include <string.h>

#include "program.h"
#include "run.h"

#define INFO RESULT(1, "{\"node\":\"web1\"}")
#define HELD "{\"version\":\"7-1\"}"

/* --- locks --- */

START_TEST(a_lock_is_asked_for_before_its_program_runs)
{
	struct run run = RUN_WITH(ANSWERS(INFO, LEASE(2, "1", 60000), RESULT(3, "{}")),
		"lock", "k", "--", "sh", "-c",
		"echo $RUMOR_LOCK_TOKEN $RUMOR_LOCK_SLOT; exit 42");

	ASSERT_RUN(run, 42, "9007199254740993 1\n", "");
	ASSERT_REQUEST(fake, 1,
		"\"lock.acquire\",\"params\":{\"key\":\"k\",\"grace_ms\":6000");
	ASSERT_REQUEST(fake, 1, "\"value\":\"web1 pid ");
	ASSERT_REQUEST(fake, 2,
		"\"lock.release\",\"params\":{\"key\":\"k\",\"timeout_ms\":5000}");
}
END_TEST

START_TEST(warnings_keep_the_status_of_the_program)
{
	struct run run = RUN_WITH(ANSWERS(INFO,
					  RESULT(2, "{\"version\":\"1\",\"lease_ms\":"
						    "60000}"),
					  ERROR(3, 4, "timeout", "no quorum")),
		"lock", "k", "--", "true");

	ASSERT_RUN(run, 0, "",
		"rumor: warning: the release of the lock was not confirmed, so its "
		"next holder may have to wait or miss recent writes: no quorum\n");
}
END_TEST

START_TEST(a_loss_that_only_the_release_reveals_is_a_failure)
{
	struct run run = RUN_WITH(ANSWERS(INFO, LEASE(2, "1", 60000),
					  ERROR(3, 1, "not_found", "not held")),
		"lock", "k", "--", "true");

	ASSERT_RUN(run, 5, "", "rumor: lost the lock k before true exited\n");
}
END_TEST

/* The library closes the socket, which releases the lock: no time is left. */
START_TEST(a_program_is_killed_before_the_lease_expires)
{
	signal(SIGTERM, SIG_IGN);

	struct run run = RUN_WITH(ANSWERS(INFO, LEASE(2, "1", 14000), "nonsense\n"),
		"lock", "k", "--", "sleep", "4");

	signal(SIGTERM, SIG_DFL);
	ASSERT_RUN(run, 128 + SIGKILL, "", "rumor: lost the lock k; stopping sleep\n");
}
END_TEST

START_TEST(the_guard_enforces_the_lease_while_the_command_is_suspended)
{
	struct run run = RUN_WITH(ANSWERS(INFO, LEASE(2, "1", 7500), SILENCE), "lock",
		"k", "--", "sh", "-c",
		"read -r _ _ _ command _ </proc/$PPID/stat; trap 'kill -CONT $command; "
		"exit 0' TERM; kill -STOP $command; sleep 60 & wait");

	ASSERT_RUN(run, 5, "", "rumor: lost the lock k; stopping sh\n");
}
END_TEST

START_TEST(a_semaphore_has_slots)
{
	struct run run = RUN_WITH(ANSWERS(INFO, ERROR(2, 5, "held", "held"),
					  LEASE(3, "1", 60000), RESULT(4, "{}")),
		"lock", "--limit", "2", "k", "--", "sh", "-c", "echo $RUMOR_LOCK_SLOT");

	ASSERT_RUN(run, 0, "2\n", "");
	run = RUN_WITH(
		ANSWERS(INFO, ERROR(2, 5, "held", "held"), ERROR(3, 5, "held", "held")),
		"lock", "--limit", "2", "k", "--", "echo", "run");
	ASSERT_RUN(run, 5, "", "rumor: all 2 slots of k are taken\n");
	run = RUN("lock", "--limit", "1001", "k", "--", "true");
	ASSERT_RUN(run, 2, "",
		"rumor: lock: --limit must be from 1 to 1000 (see rumor help lock)\n");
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
	run = RUN_WITH(ANSWERS(INFO, ERROR(2, 5, "conflict", "the key does not exist"),
			       ERROR(3, 1, "not_found", "no such key")),
		"lock", "k", "--", "echo", "run");
	ASSERT_RUN(run, 5, "",
		"rumor: k is not free until its last holder's lease expires\n");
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
	struct run run =
		RUN_WITH(ANSWERS(INFO, ERROR(2, 7, "left", "this node is leaving"),
				 LEASE(3, "1", 60000), RESULT(4, "{}")),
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
		"--ephemeral", "--if-version", "1", "k", "v", "--", "echo", "run");
	ASSERT_RUN(run, 5, "", "rumor: the key exists\n");
	run = RUN("set", "--ephemeral", "--if-absent", "k", "v", "--", "echo", "run");
	ck_assert_int_eq(run.status, 2);
	ck_assert_ptr_nonnull(strstr(run.err, "use rumor lock KEY"));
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
	tcase_add_test(tcase, warnings_keep_the_status_of_the_program);
	tcase_add_test(tcase, a_loss_that_only_the_release_reveals_is_a_failure);
	tcase_add_test(tcase, a_program_is_killed_before_the_lease_expires);
	tcase_add_test(
		tcase, the_guard_enforces_the_lease_while_the_command_is_suspended);
	tcase_add_test(tcase, a_semaphore_has_slots);
	tcase_add_test(tcase, who_has_the_lock_is_told);
	tcase_add_test(tcase, without_enough_members_there_is_no_lock);
	tcase_add_test(tcase, who_waits_for_a_lock_does_so_while_the_daemon_is_stopped);
	tcase_add_test(tcase, a_lock_needs_a_program);
	tcase_add_test(tcase, an_ephemeral_key_is_there_before_its_program);
	tcase_add_test(tcase, a_program_that_is_not_there_is_told);
	return run_suite(suite);
}
