/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "program.h"
#include "run.h"

/* A read that fails must not be taken for an empty or negative response. */

#define FAILED(id) ERROR(id, 7, "busy", "try later")
#define ABSENT(id) ERROR(id, 1, "not_found", "no such key")
#define EMPTY(id) RESULT(id, "{\"items\":[]}")
#define INFO(id)                                                                       \
	RESULT(id, "{\"node\":\"a\",\"limits\":{\"key_bytes\":512,\"value_bytes\":64}" \
		   "}")

START_TEST(a_key_with_an_empty_part_is_not_written_unless_it_exists)
{
	struct run run = RUN_WITH(ANSWERS(FAILED(1), EMPTY(2)), "set", "a//k", "v");

	ASSERT_RUN(run, 7, "", "rumor: try later\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(leave_needs_to_know_whether_the_host_is_alone)
{
	struct run run = RUN_WITH(ANSWERS(FAILED(1), EMPTY(2)), "leave");

	ASSERT_RUN(run, 7, "", "rumor: try later\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(a_status_without_reach_is_judged_by_its_quorum)
{
	struct run run = RUN_WITH(
		ANSWERS(EMPTY(1),
			RESULT(2, "{\"synced\":true,\"quorum\":{\"available\":false}}"),
			EMPTY(3)),
		"revert", "k");

	ck_assert_int_eq(run.status, 4);
	ck_assert_uint_eq(fake.request_count, 2);
}
END_TEST

START_TEST(join_needs_the_members_to_recognize_a_new_one)
{
	struct run run =
		RUN_WITH(ANSWERS(FAILED(1), EMPTY(2), EMPTY(3)), "join", "127.0.0.1");

	ASSERT_RUN(run, 7, "", "rumor: try later\n");
}
END_TEST

START_TEST(forget_needs_the_names_of_the_members)
{
	struct run run =
		RUN_WITH(ANSWERS(FAILED(1), EMPTY(2), EMPTY(3), EMPTY(4), EMPTY(5)),
			"forget", "0c");

	ASSERT_RUN(run, 7, "", "rumor: try later\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(forget_reports_what_it_could_not_clean_up)
{
	struct run run = RUN_WITH(
		ANSWERS(EMPTY(1), EMPTY(2), FAILED(3), FAILED(4)), "forget", "b");

	ASSERT_RUN(run, 0, "",
		"rumor: warning: cannot check for hosts that are down: try later\n"
		"rumor: warning: the service keys of forgotten nodes remain: try "
		"later\n");
}
END_TEST

START_TEST(a_purge_of_nothing_fails_if_the_key_may_be_a_prefix)
{
	struct run run = RUN_WITH(
		ANSWERS(EMPTY(1), FAILED(2), EMPTY(3)), "history", "--purge", "app");

	ck_assert_str_eq(run.err, "rumor: try later\n");
	ck_assert_int_eq(run.status, 7);
	run = RUN_WITH(
		ANSWERS(EMPTY(1), EMPTY(2), FAILED(3)), "history", "--purge", "app");
	ck_assert_str_eq(run.err, "rumor: try later\n");
	ck_assert_int_eq(run.status, 7);
}
END_TEST

START_TEST(edit_does_not_create_a_key_that_may_be_a_prefix)
{
	ck_assert_int_eq(setenv("VISUAL", "true", 1), 0);

	struct run run =
		RUN_WITH(ANSWERS(EMPTY(1), INFO(2), ABSENT(3), FAILED(4), EMPTY(5)),
			"edit", "app");

	ASSERT_RUN(run, 7, "", "rumor: try later\n");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_failed_reads");
	TCase *tcase = add_case(suite, "failed reads");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_key_with_an_empty_part_is_not_written_unless_it_exists);
	tcase_add_test(tcase, leave_needs_to_know_whether_the_host_is_alone);
	tcase_add_test(tcase, a_status_without_reach_is_judged_by_its_quorum);
	tcase_add_test(tcase, join_needs_the_members_to_recognize_a_new_one);
	tcase_add_test(tcase, forget_needs_the_names_of_the_members);
	tcase_add_test(tcase, forget_reports_what_it_could_not_clean_up);
	tcase_add_test(tcase, a_purge_of_nothing_fails_if_the_key_may_be_a_prefix);
	tcase_add_test(tcase, edit_does_not_create_a_key_that_may_be_a_prefix);
	return run_suite(suite);
}
