/* SPDX-License-Identifier: MIT */
#include "cli/args/literal.h"

#include <fcntl.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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
	/* An abbreviation is not an option, so in place of the value it is the value.
	 */
	{{"set", "k", "--dur"}, "{} k --dur"},
	{{"set", "k", "--tt=5s"}, "{} k --tt=5s"},
	{{"set", "k", "--dur", "-v", "--ttl", "5s"}, "{\"ttl_ms\":5000} k --dur"},
	{{"set", "--ephemeral", "k", "--dur", "--", "p"}, EPHEMERAL " k --dur | p"},
	{{"set", "k", "--dur", "--ephemeral", "--", "p"}, EPHEMERAL " k --dur | p"},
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

/* --- warnings --- */

static const struct {
	const char *value;
	const char *advice; /* NULL for no warning */
} literals[] = {
	{"-", "omit the value: rumor set KEY; to store the literal without this "
	      "warning: printf %s - | rumor set KEY\n"},
	{"@-", "omit the value"},
	{"@/dev/null", "rumor set KEY <FILE; to store the literal without this "
		       "warning: printf %s @FILE | rumor set KEY\n"},
	{"@/nowhere/file", NULL},
	{"@/", NULL},
	{"@", NULL},
	{"/dev/null", NULL},
};

START_TEST(the_literal_is_stored_with_a_warning)
{
	char wanted[64];

	surroundings.input = "content";

	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, "{}")), "set", "k", literals[_i].value);

	snprintf(wanted, sizeof(wanted), "\"value\":\"%s\"", literals[_i].value);
	ck_assert_ptr_nonnull(strstr(fake.requests[0], wanted));
	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(run.out, "");
	if (literals[_i].advice == NULL)
		ck_assert_str_eq(run.err, "");
	else
		ck_assert_msg(
			strstr(run.err, literals[_i].advice) != NULL, "%s", run.err);
}
END_TEST

START_TEST(a_literal_on_standard_input_causes_no_warning)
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

/* Whether the value "-" causes a warning with this standard input. */
static bool
warns_with_input(int fd)
{
	int err[2];
	char byte;

	ck_assert_int_eq(pipe2(err, O_NONBLOCK), 0);
	ck_assert_int_eq(dup2(fd, STDIN_FILENO), STDIN_FILENO);
	ck_assert_int_eq(dup2(err[1], STDERR_FILENO), STDERR_FILENO);
	literal_warn_of_source("-");

	bool has_warned = read(err[0], &byte, 1) == 1;

	close(err[0]);
	close(err[1]);
	return has_warned;
}

START_TEST(a_pipe_causes_the_warning_and_a_device_does_not)
{
	int ends[2];
	int device = open("/dev/null", O_RDONLY);

	ck_assert_int_ge(device, 0);
	ck_assert_int_eq(pipe(ends), 0);
	ck_assert(warns_with_input(ends[0]));
	ck_assert(!warns_with_input(device));
	close(ends[0]);
	close(ends[1]);
	close(device);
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
		tcase, the_literal_is_stored_with_a_warning, 0, countof(literals));
	tcase_add_test(tcase, a_literal_on_standard_input_causes_no_warning);
	tcase_add_test(tcase, a_pipe_causes_the_warning_and_a_device_does_not);
	return run_suite(suite);
}
