/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <string.h>

#include "program.h"
#include "run.h"

/* The commands for the key of the cluster: invite, accept, keys. */

#define STATUS "{\"node\":{\"cluster\":\"blue\"},\"members\":{\"alive\":2}}"

START_TEST(an_invitation_is_one_line)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"invitation\":\"rumor-1 x\"}")), "invite");

	ASSERT_RUN(run, 0, "rumor-1 x\n", "");
}
END_TEST

START_TEST(accept_repeats_its_request_until_the_daemon_has_joined)
{
	struct run run;

	surroundings.input = "rumor-1 x\n";
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"action\":\"import\",\"dump\":\"/d\"}"),
			       RESULT(2, "{\"action\":\"none\",\"import\":{\"added\":"
					 "{\"count\":3,\"keys\":[\"a\"]}}}"),
			       RESULT(3, STATUS)),
		"accept");
	ASSERT_RUN(run, 0, "joined blue: 2 members\n",
		"rumor: saved this host's keys in /d\n"
		"rumor: added: a\n"
		"rumor: added: 2 more keys\n");
	for (size_t i = 0; i < 2; i++)
		ck_assert_ptr_nonnull(
			strstr(fake.requests[i], "\"invitation\":\"rumor-1 x\\n\""));
}
END_TEST

START_TEST(accept_gives_up_on_a_daemon_that_never_joins)
{
	struct run run;

	surroundings.input = "rumor-1 x\n";
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"action\":\"rejoin\"}"),
			       RESULT(2, "{\"action\":\"rejoin\"}"),
			       RESULT(3, "{\"action\":\"rejoin\"}"),
			       RESULT(4, "{\"action\":\"rejoin\"}")),
		"accept");
	ASSERT_RUN(run, 7, "",
		"rumor: rumord keeps restarting without joining; see its log\n");
}
END_TEST

START_TEST(without_an_invitation_nothing_is_asked)
{
	struct run run = RUN("accept");

	ASSERT_RUN(run, 2, "",
		"rumor: standard input is empty; expected the invitation from rumor "
		"invite\n");
}
END_TEST

#define SECRET "ASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8="
#define INVITATION "rumor-invitation-1 blue 1:" SECRET " 10.0.0.1:7117"
#define JOINED ANSWERS(RESULT(1, "{\"action\":\"none\"}"), RESULT(2, STATUS))

static void
expect_joined(struct run run)
{
	ASSERT_RUN(run, 0, "joined blue: 2 members\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"" INVITATION "\""));
}

START_TEST(a_pasted_invitation_is_sent_as_a_plain_line)
{
	surroundings.input =
		"\ufeffGrüß dich,\r\n> rumor-invitation-1 blue\r\n> 1:" SECRET
		"\r\n> 10.0.0.1:7117\r\n";
	expect_joined(RUN_WITH(JOINED, "accept"));
	expect_joined(RUN_WITH(JOINED, "accept", "/dev/stdin"));
	surroundings.input = "";
	expect_joined(RUN_WITH(JOINED, "accept", INVITATION));
	expect_joined(RUN_WITH(JOINED, "accept", "rumor-invitation-1", "blue",
		("1:" SECRET), "10.0.0.1:7117"));
}
END_TEST

START_TEST(a_damaged_invitation_is_reported_without_its_key)
{
	struct run run;

	surroundings.input = "\nrumor-invitation-1 blue 1:" SECRET;
	run = RUN("accept");
	ASSERT_RUN(run, 2, "",
		"rumor: standard input:2: invalid invitation: the addresses are "
		"missing, truncated or damaged\n");
	run = RUN("accept", "/dev/zero");
	ASSERT_RUN(run, 7, "", "rumor: /dev/zero: larger than 64KiB\n");
}
END_TEST

START_TEST(a_pasted_key_is_sent_bare_on_its_line)
{
	struct run run;

	surroundings.input = "\ufeff# new\r\n`3\u00a0" SECRET "` # gr\xfc\xdf\r\n";
	run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "keys", "add");
	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"\\n3 " SECRET "\\n\""));
	surroundings.input = "3 " SECRET "\n4 " SECRET;
	run = RUN("keys", "add");
	ASSERT_RUN(run, 2, "", "rumor: standard input:2: more than one cluster key\n");
}
END_TEST

START_TEST(keys_are_listed_with_who_has_them)
{
	static const char answer[] = RESULT(1,
		"{\"items\":[{\"number\":2,\"name\":\"aa\",\"kind\":\"by-hand\","
		"\"best\":true,\"members\":1,\"lacking\":[\"web2\",\"web3\"]},"
		"{\"number\":1,\"name\":\"bb\",\"kind\":\"shared\",\"best\":false,"
		"\"members\":2}]}");
	struct run run = RUN_WITH(ANSWERS(answer), "keys", "list");

	ASSERT_RUN(
		run, 0, "2  aa  by-hand  1/3  web2,web3\n1  bb  shared   2/3  -\n", "");
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"items\":[]}")), "keys", "list");
	ASSERT_RUN(run, 1, "", "rumor: no cluster keys: encryption is disabled\n");
}
END_TEST

START_TEST(keys_are_changed)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "keys", "rotate");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "keys.rotate"));
	run = RUN_WITH(ANSWERS(ERROR(1, 7, "busy", "writing"), RESULT(2, "{}")), "keys",
		"use", "2");
	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"key\":\"2\""));
	run = RUN_WITH(ANSWERS(ERROR(1, 1, "not_found", "there is no key 9")), "keys",
		"remove", "9");
	ASSERT_RUN(run, 1, "", "rumor: there is no key 9\n");
	surroundings.input = "3 SECRET\n";
	run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "keys", "add");
	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"key\":\"3 SECRET\\n\""));
}
END_TEST

START_TEST(a_wrong_action_is_a_mistake)
{
	static const char *const wrong[][4] = {
		{"keys", "drop"},
		{"keys", "use"},
		{"keys", "rotate", "2"},
		{"keys"},
	};

	for (size_t i = 0; i < countof(wrong); i++) {
		struct run run = run_alone(wrong[i]);

		ck_assert_int_eq(run.status, 2);
		ck_assert_ptr_nonnull(strstr(run.err, "see rumor help keys"));
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_sealed");
	TCase *tcase = add_case(suite, "sealed");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_invitation_is_one_line);
	tcase_add_test(tcase, accept_repeats_its_request_until_the_daemon_has_joined);
	tcase_add_test(tcase, a_pasted_invitation_is_sent_as_a_plain_line);
	tcase_add_test(tcase, a_damaged_invitation_is_reported_without_its_key);
	tcase_add_test(tcase, a_pasted_key_is_sent_bare_on_its_line);
	tcase_add_test(tcase, accept_gives_up_on_a_daemon_that_never_joins);
	tcase_add_test(tcase, without_an_invitation_nothing_is_asked);
	tcase_add_test(tcase, keys_are_listed_with_who_has_them);
	tcase_add_test(tcase, keys_are_changed);
	tcase_add_test(tcase, a_wrong_action_is_a_mistake);
	return run_suite(suite);
}
