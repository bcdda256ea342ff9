/* SPDX-License-Identifier: MIT */
#include "cli/run/events.h"

#include <stdcountof.h>
#include <string.h>

#include "format/event_key.h"
#include "program.h"
#include "run.h"

/* --- facts --- */

#define FACT(node, value) "{\"key\":\"@" node "/load\",\"value\":\"" value "\"}"

/* Two members have the fact with these values. */
#define TWO_FACTS(one, two) \
	RESULT(1, "{\"items\":[" FACT("n1", one) "," FACT("n2", two) "]}")

#define MEMBER(name, state) "{\"name\":\"" name "\",\"state\":\"" state "\"}"

START_TEST(facts_are_asked_for_by_name)
{
	struct run run =
		RUN_WITH(ANSWERS(TWO_FACTS("1", "a\\tb")), "facts", "-q", "load");

	ASSERT_RUN(run, 0, "n1\t1\nn2\ta\\tb\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"fact\":\"load\""));
}
END_TEST

START_TEST(live_members_without_a_fact_are_named)
{
	const char *members = RESULT(2, "{\"items\":[" MEMBER("n1", "alive") "," MEMBER(
						"n3", "suspect") "," MEMBER("n4",
						"dead") "," MEMBER("n5", "alive") "]}");
	struct run run =
		RUN_WITH(ANSWERS(TWO_FACTS("1", "2"), members), "facts", "load");

	ASSERT_RUN(run, 0, "n1\t1\nn2\t2\n",
		"rumor: live members without the fact load: n3, n5\n");
}
END_TEST

START_TEST(only_numbers_are_computed_with)
{
	static const struct {
		const char *answer;
		const char *sum;
	} cases[] = {
		{TWO_FACTS("1", "2"), "3\n"},
		{TWO_FACTS("0.1", "0.2"), "0.3\n"},
		{TWO_FACTS("-1.5", " 1e3\\n"), "998.5\n"},
		{TWO_FACTS("9007199254740993", "1"), "9007199254740994\n"},
		{TWO_FACTS("9223372036854775806", "1"), "9223372036854775807\n"},
		{TWO_FACTS("1", ""), NULL},
		{TWO_FACTS("1", "inf"), NULL},
		{TWO_FACTS("1", "0x10"), NULL},
		{TWO_FACTS("1", "5 ms"), NULL},
		{TWO_FACTS("1", "1 2"), NULL},
		{TWO_FACTS("1", "1e9999"), NULL},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		struct run run = RUN_WITH(
			ANSWERS(cases[i].answer, RESULT(2, "{\"synced\":true}")),
			"facts", "-q", "--sum", "load");

		ck_assert_str_eq(run.out, cases[i].sum != NULL ? cases[i].sum : "");
		ck_assert_int_eq(run.status, cases[i].sum != NULL ? 0 : 1);
		ck_assert_int_eq(strncmp(run.err, "rumor: load on n2 is not a number: ",
					 cases[i].sum != NULL ? 0 : 35),
			0);
	}
}
END_TEST

/* --- events --- */

START_TEST(an_event_is_a_key_with_a_lifetime)
{
	const char *const *done = ANSWERS(RESULT(1, "{\"version\":\"7-1\"}"));
	struct run run = RUN_WITH(done, "event", "--", "deploy", "--force");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"key\":\"event/deploy/2"));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"value\":\"--force\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"ttl_ms\":3600000"));
	run = RUN_WITH(done, "event", "--ttl", "5s", "deploy");
	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"value\":\"\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"ttl_ms\":5000"));
}
END_TEST

START_TEST(ids_are_different_and_in_the_order_of_time)
{
	char first[EVENT_ID_SIZE];
	char second[EVENT_ID_SIZE];

	event_make_id(first);
	event_make_id(second);
	ck_assert_str_ne(first, second);
	ck_assert_int_le(strncmp(first, second, strlen("2026-12-24T09:30:00.123Z")), 0);
}
END_TEST

START_TEST(keys_of_longer_names_are_others)
{
	ck_assert_str_eq(event_rest("event/a/1", EVENT_ROOT, "a"), "1");
	ck_assert_str_eq(event_rest("ask/a/b/1", QUESTION_ROOT, "a/b"), "1");
	ck_assert_ptr_null(event_rest("event/a/b/1", EVENT_ROOT, "a"));
}
END_TEST

/* --- completions --- */

START_TEST(a_command_line_can_go_on)
{
	static const struct {
		const char *words[6];
		const char *offered;
	} cases[] = {
		{{"tou"}, "touch\tchange when a key expires\n"},
		{{"get", "--de"}, "--default\tprint VALUE if the key does not exist\n"},
		{{"get", "--", "--de"}, ""},
		{{"get", "--default", "--de"}, ""},
		{{"--vers"}, "--version\tprint the version and exit\n"},
		{{"touch", "--vers"}, ""},
		{{"help", "tou"}, "touch\tchange when a key expires\n"},
		{{"help", "touch", "tou"}, ""},
		{{"dump", "-o", "x"}, "\tfiles\n"},
		{{"dump", "--output=x"}, "\tfiles\n"},
		{{"--socket", "x"}, "\tfiles\n"},
		{{"answer", "--", "x"}, ""},
		{{"answer", "a", "--", "x"}, "\tcommands\n"},
		{{"answer", "a", "--", "x", "y"}, "\tfiles\n"},
		{{"set", "a", "tou"}, ""},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		const char *arguments[9] = {"complete", "--"};

		memcpy(arguments + 2, cases[i].words, sizeof(cases[i].words));

		struct run run = run_alone(arguments);

		ASSERT_RUN(run, 0, cases[i].offered, "");
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_events");
	TCase *tcase = add_case(suite, "cli_events");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, facts_are_asked_for_by_name);
	tcase_add_test(tcase, live_members_without_a_fact_are_named);
	tcase_add_test(tcase, only_numbers_are_computed_with);
	tcase_add_test(tcase, an_event_is_a_key_with_a_lifetime);
	tcase_add_test(tcase, ids_are_different_and_in_the_order_of_time);
	tcase_add_test(tcase, keys_of_longer_names_are_others);
	tcase_add_test(tcase, a_command_line_can_go_on);
	return run_suite(suite);
}
