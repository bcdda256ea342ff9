/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/invocation.h"
#include "cli/cli.h"
#include "program.h"
#include "run.h"

#define WORD_COUNT_MAX 12

/* --- whole command lines --- */

/* Returns the params, the operands and, after a bar, the program; or
 * "invalid". The caller frees it. */
static char *
parse(const char *const *arguments)
{
	char *argv[WORD_COUNT_MAX + 2] = {mem_copy_string("rumor")};
	int argc = 1;
	struct invocation invocation;
	char *text = NULL;
	size_t len = 0;
	FILE *stream = open_memstream(&text, &len);

	ck_assert_ptr_nonnull(stream);
	for (; *arguments != NULL; arguments++)
		argv[argc++] = mem_copy_string(*arguments);
	if (invocation_init(&invocation, argc, argv) != RUMOR_OK) {
		fputs("invalid", stream);
	} else {
		json_object_del(invocation.params, "key");
		json_dumpf(invocation.params, stream, JSON_COMPACT | JSON_SORT_KEYS);
		for (size_t i = 0; i < invocation.operand_count; i++)
			fprintf(stream, " %s", invocation.operands[i]);
		if (invocation.command_line != NULL)
			fprintf(stream, " | %s", invocation.command_line[0]);
	}
	ck_assert_int_eq(fclose(stream), 0);
	invocation_fini(&invocation);
	while (argc > 0)
		free(argv[--argc]);
	return text;
}

#define DURABLE "{\"durable\":true}"
#define EPHEMERAL "{\"ephemeral\":true}"

static const struct {
	const char *arguments[WORD_COUNT_MAX];
	const char *wanted;
} lines[] = {
	/* Only a word that is not shaped like a long option can be the value. */
	{{"set", "k", "--dur"}, "invalid"},
	{{"set", "k", "--tt=5s"}, "invalid"},
	{{"set", "k", "-dur", "-v", "--ttl", "5s"}, "{\"ttl_ms\":5000} k -dur"},
	{{"set", "--ephemeral", "k", "--a b", "--", "p"}, EPHEMERAL " k --a b | p"},
	{{"set", "k", "---", "--ephemeral", "--", "p"}, EPHEMERAL " k --- | p"},
	{{"set", "--durable", "--", "k", "--verbose"}, DURABLE " k --verbose"},
	{{"set", "k", "--dur", "v"}, "invalid"},
	{{"set", "k", "v", "--dur"}, "invalid"},
	{{"set", "--dur", "k", "v"}, "invalid"},

	/* An option is never the value. */
	{{"set", "k", "--if-changed"}, "invalid"},
	{{"set", "k", "--non-empty"}, "invalid"},
	{{"set", "k", "--members=3"}, "invalid"},

	/* The separator. */
	{{"set", "k", "v", "--"}, "invalid"},
	{{"set", "--ephemeral", "--", "k", "-5"}, EPHEMERAL " k -5"},
	{{"set", "--ephemeral", "k", "v", "--", "p"}, EPHEMERAL " k v | p"},
	{{"set", "k", "--"}, "{} k --"},
	{{"lock", "k", "--"}, "invalid"},
	{{"render", "--with=cat", "f", "--", "-a/", "--", "p"}, "{} f -a/ | p"},

	/* Numbers. */
	{{"wait", "--members", "  +3"}, "invalid"},
	{{"--timeout", "2147483647ms", "status"}, "invalid"},
	{{"touch", "--ttl", "9007199254740991ms", "k"}, "invalid"},
};

START_TEST(command_lines_have_their_meaning)
{
	ck_assert_ptr_nonnull(freopen("/dev/null", "r", stdin));
	ck_assert_ptr_nonnull(freopen("/dev/null", "w", stderr));

	char *text = parse(lines[_i].arguments);

	ck_assert_str_eq(text, lines[_i].wanted);
	free(text);
}
END_TEST

START_TEST(an_abbreviation_gets_the_full_name)
{
	struct run run = RUN("get", "--def", "x", "k");

	ASSERT_RUN(run, 2, "",
		"rumor: get: unknown option --def; did you mean --default? (see rumor "
		"help get)\n");
}
END_TEST

START_TEST(an_ephemeral_value_must_precede_the_separator)
{
	struct run run = RUN("set", "--ephemeral", "k", "--", "v");

	ASSERT_RUN(run, 2, "",
		"rumor: set: expected VALUE before -- (see rumor help set)\n");
}
END_TEST

/* --- values that seem to name a source --- */

static const struct {
	const char *value;
	const char *advice; /* NULL if it is stored */
} literals[] = {
	{"-", "read if you omit the value; to store this text, put -- before the key"},
	{"@-", "omit the value"},
	{"@/dev/null",
		"rumor set KEY <FILE; to store this text, put -- before the key"},
	{"@/nowhere/file", NULL},
	{"@/", NULL},
	{"@", NULL},
	{"/dev/null", NULL},
};

START_TEST(the_literal_is_stored_or_refused)
{
	const char *advice = literals[_i].advice;
	char wanted[64];

	surroundings.input = "content";

	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, "{}")), "set", "k", literals[_i].value);

	if (advice != NULL) {
		ck_assert_int_eq(run.status, 2);
		ck_assert_msg(strstr(run.err, advice) != NULL, "%s", run.err);
		return;
	}
	snprintf(wanted, sizeof(wanted), "\"value\":\"%s\"", literals[_i].value);
	ck_assert_ptr_nonnull(strstr(fake.requests[0], wanted));
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

START_TEST(a_literal_on_standard_input_is_stored)
{
	surroundings.input = "@/dev/null";

	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, "{\"limits\":{\"value_bytes\":64}}"),
				 RESULT(2, "{}")),
			"set", "k");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"value\":\"@/dev/null\""));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_literal");
	TCase *tcase = add_case(suite, "literal");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_abbreviation_gets_the_full_name);
	tcase_add_test(tcase, an_ephemeral_value_must_precede_the_separator);
	tcase_add_loop_test(tcase, command_lines_have_their_meaning, 0, countof(lines));
	tcase_add_loop_test(
		tcase, the_literal_is_stored_or_refused, 0, countof(literals));
	tcase_add_test(tcase, a_literal_on_standard_input_is_stored);
	return run_suite(suite);
}
