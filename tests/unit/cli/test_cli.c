/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "program.h"
#include "run.h"

#include "cli/commands/table.h"

#define VALUE(key, value)                                                   \
	"{\"key\":\"" key "\",\"value\":\"" value "\",\"version\":\"7-1\"," \
	"\"origin\":\"web1\",\"modified\":\"2026-11-23T18:42:07.123Z\"}"

/* --- usage --- */

static const struct {
	const char *arguments[6];
	const char *error;
} usage_errors[] = {
	{{NULL}, "missing command, such as status or list (see rumor help)"},
	{{"--timeout"}, "option --timeout requires an argument (see rumor help)"},
	{{"gte", "a"}, "unknown command gte; did you mean get? (see rumor help)"},
	{{"delete", "a"}, "unknown command delete; did you mean del? (see rumor help)"},
	{{"mem"}, "unknown command mem; did you mean members? (see rumor help)"},
	{{"frobnicate"}, "unknown command frobnicate (see rumor help)"},
	{{"a\nb"}, "unknown command a\\nb (see rumor help)"},
	{{"help", "lst"}, "unknown command lst; did you mean list? (see rumor help)"},
	{{"get"}, "get: expected KEY (see rumor help get)"},
	{{"get", "a", "b"}, "get: unexpected argument b; for several keys, use "
			    "rumor list PREFIX (see rumor help get)"},
	{{"-v", "set", "a", "b"}, "unknown option -v; put command options "
				  "after the command name (see rumor help)"},
	{{"get", "a", "--jsn"},
		"get: unknown option --jsn; did you mean --json? (see rumor help get)"},
	{{"get", "-5"}, "get: unknown option -5; put -- before a value that "
			"begins with - (see rumor help get)"},
	{{"touch", "a"}, "touch: expected --ttl TIME, or --ttl none for no "
			 "expiry (see rumor help touch)"},
	{{"put", "a", "b"}, "unknown command put; did you mean set? (see rumor help)"},
	{{"get", "a", "--json=yes"},
		"get: option --json takes no argument (see rumor help get)"},
	{{"get", "a", "--default"}, "get: option --default requires an "
				    "argument (see rumor help get)"},
	{{"get", "a", "--meta", "--default", "x"},
		"get: --default and --meta are mutually exclusive (see rumor "
		"help get)"},
	{{"get", "\xff"}, "get: \\xff is not valid UTF-8 (see rumor help get)"},
	{{"get", "a", "--timeout", "5"},
		"get: --timeout: `5` is not a duration, such as 500ms, 1s, "
		"5min, 1h or 1d (see rumor help get)"},
	{{"set", "a", "b", "--ttl", "0s"},
		"set: --ttl: `0s` is below the minimum of 1ms (see rumor help "
		"set)"},
	{{"set", "a", "b", "--if-absent", "--if-version=1"},
		"set: --if-version and --if-absent are mutually exclusive (see "
		"rumor help set)"},
	{{"set", "a", "b", "--if-version=1", "--if-version=2"},
		"set: --if-version is given twice, with 1 and 2; it takes only one "
		"VERSION (see rumor help set)"},
	{{"service", "disable", "web", "--node=a", "--node=b"},
		"service disable: --node is given twice, with a and b; it takes only "
		"one NODE (see rumor help service disable)"},
	{{"release", "log", "site", "--allowed-signers=a", "--allowed-signers=b"},
		"release log: --allowed-signers is given twice, with a and b; it takes "
		"only one FILE (see rumor help release log)"},
	{{"del", "a", "b", "--if-version", "7-1"},
		"del: --if-version requires a single KEY (see rumor help del)"},
	{{"del", "--prefix", ""}, "del: an empty prefix would delete every key "
				  "(see rumor help del)"},
	{{"list", "--keys", "--values"},
		"list: --keys and --values are mutually exclusive (see rumor "
		"help list)"},
	{{"members", "--state", "alive,,dead"},
		"members: invalid state '': expected alive, suspect, dead or "
		"left (see rumor help members)"},
	{{"ask", "", "x"}, "ask: NAME is empty (see rumor help ask)"},
	{{"answer", "", "--", "x"}, "answer: NAME is empty (see rumor help answer)"},
	{{"call", "x", "[]"}, "PARAMS is not a JSON object"},
};

START_TEST(wrong_usage_is_told_in_one_line)
{
	for (size_t i = 0; i < countof(usage_errors); i++) {
		struct run run = run_alone(usage_errors[i].arguments);
		char err[256];

		snprintf(err, sizeof(err), "rumor: %s\n", usage_errors[i].error);
		ASSERT_RUN(run, 2, "", err);
	}
}
END_TEST

static const struct {
	const char *arguments[6];
	const char *advice; /* NULL if only the help can help */
} guesses[] = {
	{{"status", "--short"}, NULL},
	{{"dump", "--pretty", "app/"}, NULL},
	{{"get", "--limit", "5"}, NULL},
	{{"get", "-x", "a"}, NULL},
	{{"get", "a", "-5"}, NULL},
	{{"history", "--page", "a"}, NULL},
	{{"get", "-key"}, "-key; put -- before a value"},
	{{"status", "-json"}, "-json; did you mean --json?"},
	{{"members", "-status=alive"}, "-status; did you mean --state?"},
	{{"del", "--dry", "a"}, "did you mean --dry-run?"},
	{{"watch", "a", "b", "--jsn"}, "did you mean --json?"},
	{{"--verison"}, "did you mean --version?"},
	{{"members", "--tag", "role=web"}, "use rumor facts"},
	{{"members", "-format=json"}, "use --json"},
	{{"get", "--rev=3", "a"}, "use --version"},
	{{"del", "--recursive", "a"}, "use --prefix"},
	{{"history", "-f", "a"}, "use rumor watch"},
	{{"--endpoints=a:2379", "get", "a"}, "--socket"},
	{{"-p", "6379", "get", "a"}, "--socket"},
	{{"members", "-http-addr=a"}, "--socket"},
	{{"service", "--json", "list"}, "after the subcommand"},
	{{"lock", "a", "make", "--check-all"}, "put -- before the program"},
};

START_TEST(an_unknown_option_gets_only_advice_that_can_help)
{
	struct run run = run_alone(guesses[_i].arguments);
	const char *advice = guesses[_i].advice;

	ck_assert_int_eq(run.status, 2);
	ck_assert_ptr_nonnull(strstr(run.err, "(see rumor help"));
	ck_assert_msg(advice != NULL ? strstr(run.err, advice) != NULL
				     : strchr(run.err, ';') == NULL,
		"%s", run.err);
}
END_TEST

/* Options that are settings, so that a later argument may replace an earlier one. A
 * condition, check, filter or list gets a flag in its struct option_entry instead. */
static const char *const settings[] = {"address IP", "batch N", "default VALUE",
	"domain DOMAIN", "fall N", "format FORMAT", "format SYNTAX", "format TYPE",
	"limit N", "members N", "message TEXT", "mode MODE", "output FILE",
	"owner USER[:GROUP]", "port N", "prefix PREFIX", "rise N", "sign SSH_KEY",
	"socket PATH", "state FILE", "state-dir DIRECTORY", "strip PREFIX",
	"ttl TIME|none", "version VERSION", "wait MODE", "with COMMAND"};

static bool
is_classified(const struct option_entry *entry)
{
	char text[OPTION_TEXT_SIZE];

	if (entry->argument == NULL || entry->is_list || entry->is_repeatable ||
		entry->is_single || strcmp(entry->argument, "TIME") == 0)
		return true;
	snprintf(text, sizeof(text), "%s %s", entry->name, entry->argument);
	for (size_t i = 0; i < countof(settings); i++)
		if (strcmp(settings[i], text) == 0)
			return true;
	return false;
}

static void
assert_classified(const char *command, const struct option_entry *entry)
{
	for (; entry != NULL && entry->name != NULL; entry++)
		ck_assert_msg(is_classified(entry),
			"%s: a second --%s drops the first; flag it, or list it in "
			"settings[]",
			command, entry->name);
}

START_TEST(only_a_setting_is_replaced_when_it_is_repeated)
{
	assert_classified("rumor", program_options);
	for (size_t i = 0; commands[i] != NULL; i++) {
		const struct command *const *at = commands[i]->subcommands;

		assert_classified(commands[i]->name, commands[i]->options);
		for (; at != NULL && *at != NULL; at++)
			assert_classified((*at)->name, (*at)->options);
	}
}
END_TEST

START_TEST(help_lists_every_command_and_explains_each)
{
	struct run run = RUN("help");

	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(run.err, "");
	for (size_t i = 0; commands[i] != NULL; i++) {
		const struct command *command = commands[i];
		char row[64];

		snprintf(row, sizeof(row), "\n  %s ", command->name);
		ck_assert_ptr_nonnull(strstr(run.out, row));

		struct run by_name = RUN("help", command->name);
		struct run by_option = RUN(command->name, "--help");

		ck_assert_str_eq(by_name.out, by_option.out);
		ck_assert_int_eq(by_name.status, 0);
		for (const struct option_entry *entry = command->options;
			entry != NULL && entry->name != NULL; entry++) {
			snprintf(row, sizeof(row), "--%s ", entry->name);
			ck_assert_ptr_nonnull(strstr(by_name.out, row));
		}
	}
}
END_TEST

START_TEST(help_has_a_heading_before_each_group)
{
	struct run run = RUN("help");
	const char *rest = run.out;

	ck_assert_ptr_eq(command_groups[0].first, commands[0]);
	for (size_t i = 0; command_groups[i].first != NULL; i++) {
		char start[80];

		snprintf(start, sizeof(start), "\n\n%s:\n  %s ",
			command_groups[i].heading, command_groups[i].first->name);
		rest = strstr(rest, start);
		ck_assert_ptr_nonnull(rest);
	}
}
END_TEST

START_TEST(help_fits_a_terminal)
{
	for (size_t i = 0; commands[i] != NULL; i++) {
		struct run run = RUN("help", commands[i]->name);
		const char *line = run.out;

		while (*line != '\0') {
			size_t len = strcspn(line, "\n");

			ck_assert_uint_le(len, 80);
			line += len + 1;
		}
	}
}
END_TEST

START_TEST(options_may_stand_anywhere_until_two_hyphens)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"version\":\"8-1\"}")),
		"--timeout", "2s", "set", "--ttl=1min", "k", "-v", "--", "--json");

	ASSERT_RUN(run, 0, "8-1\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0],
		"{\"key\":\"k\",\"ttl_ms\":60000,\"value\":\"--json\"}"));
}
END_TEST

START_TEST(options_may_stand_anywhere_for_posix_too)
{
	setenv("POSIXLY_CORRECT", "1", 1);

	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"version\":\"8-1\"}")), "set",
		"k", "v", "--verbose");

	ASSERT_RUN(run, 0, "8-1\n", "");
}
END_TEST

/* --- the daemon --- */

START_TEST(no_daemon_is_told_with_the_path)
{
	struct run run = RUN("get", "a");

	ASSERT_RUN(run, 3, "", missing_socket_error("/nowhere/socket"));
	run = RUN("get", "a", "--socket", "/nowhere/other");
	ASSERT_RUN(run, 3, "", missing_socket_error("/nowhere/other"));
}
END_TEST

START_TEST(a_silent_daemon_times_out)
{
	struct run run = RUN_WITH(NULL, "get", "a", "--timeout", "50ms");

	ASSERT_RUN(run, 4, "",
		"rumor: no answer within 50 ms (is rumord overloaded or stopped? try a "
		"longer --timeout)\n");
}
END_TEST

START_TEST(errors_of_the_daemon_are_exit_statuses)
{
	static const struct {
		const char *answer;
		int status;
	} cases[] = {
		{ERROR(1, 2, "r", "why"), 2},
		{ERROR(1, 5, "r", "why"), 5},
		{ERROR(1, 6, "r", "why"), 6},
		{ERROR(1, 7, "r", "why"), 7},
		{ERROR(1, -32602, "r", "why"), 2},
		{ERROR(1, -32603, "r", "why"), 7},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		struct run run = RUN_WITH(ANSWERS(cases[i].answer), "set", "k", "v");

		ASSERT_RUN(run, cases[i].status, "", "rumor: why\n");
	}
}
END_TEST

/* --- standard output --- */

START_TEST(output_that_cannot_be_written_is_an_error)
{
	surroundings.output = "/dev/full";

	struct run run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "k");

	ck_assert_int_eq(run.status, 2);
	ck_assert_str_eq(run.err,
		"rumor: cannot write to standard output: No space left on device\n");
}
END_TEST

START_TEST(closed_output_is_an_error_only_when_there_is_some)
{
	surroundings.is_output_closed = true;

	struct run run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "k");

	ASSERT_RUN(run, 2, "",
		"rumor: cannot write to standard output: Bad file descriptor\n");
	run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "set", "k", "v");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

START_TEST(output_is_never_taken_for_a_request)
{
	static char answer[20000];
	static char value[sizeof(answer) - 200];

	memset(value, 'x', sizeof(value) - 1);
	value[100] = '\\';
	value[101] = 'n';
	snprintf(answer, sizeof(answer), "{\"id\":1,\"result\":{\"value\":\"%s\"}}\n",
		value);
	surroundings.is_output_closed = true;

	struct run run = RUN_WITH(ANSWERS(answer), "get", "k");

	ASSERT_RUN(run, 2, "",
		"rumor: cannot write to standard output: Bad file descriptor\n");
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(output_that_nobody_reads_any_more_ends_it_quietly)
{
	surroundings.is_output_unread = true;

	struct run run = RUN_WITH(ANSWERS(RESULT(1, VALUE("k", "v"))), "get", "k");

	ASSERT_RUN(run, 0, "", "");
}
END_TEST

static void
add_program_tests(Suite *suite)
{
	TCase *tcase = add_case(suite, "program");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, wrong_usage_is_told_in_one_line);
	tcase_add_test(tcase, only_a_setting_is_replaced_when_it_is_repeated);
	tcase_add_loop_test(tcase, an_unknown_option_gets_only_advice_that_can_help, 0,
		(int)countof(guesses));
	tcase_add_test(tcase, help_lists_every_command_and_explains_each);
	tcase_add_test(tcase, help_has_a_heading_before_each_group);
	tcase_add_test(tcase, help_fits_a_terminal);
	tcase_add_test(tcase, options_may_stand_anywhere_until_two_hyphens);
	tcase_add_test(tcase, options_may_stand_anywhere_for_posix_too);
	tcase_add_test(tcase, no_daemon_is_told_with_the_path);
	tcase_add_test(tcase, a_silent_daemon_times_out);
	tcase_add_test(tcase, errors_of_the_daemon_are_exit_statuses);
	tcase_add_test(tcase, output_that_cannot_be_written_is_an_error);
	tcase_add_test(tcase, closed_output_is_an_error_only_when_there_is_some);
	tcase_add_test(tcase, output_is_never_taken_for_a_request);
	tcase_add_test(tcase, output_that_nobody_reads_any_more_ends_it_quietly);
}

int
main(void)
{
	Suite *suite = suite_create("cli");

	add_program_tests(suite);
	return run_suite(suite);
}
