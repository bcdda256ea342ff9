/* SPDX-License-Identifier: MIT */
#include "cli/args/compat.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/args/words.h"
#include "cli/cli.h"
#include "cli/commands/table.h"
#include "program.h"
#include "run.h"

#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))
#define WORD_COUNT_MAX 12

/* --- abbreviations --- */

/* The options of each command in 0.1. A "|" ends the shortest unique prefix. */
static const struct {
	const char *command;
	const char *options[11];
} released[] = {
	{NULL, {"s|ocket", "t|imeout", "h|elp", "v|ersion"}},
	{"get", {"s|ocket", "t|imeout", "h|elp", "d|efault", "m|eta", "a|ll", "j|son"}},
	{"set", {"s|ocket", "ti|meout", "h|elp", "tt|l", "e|phemeral", "if-v|ersion",
			"if-a|bsent", "d|urable", "j|son", "v|erbose"}},
	{"touch", {"s|ocket", "ti|meout", "h|elp", "tt|l", "i|f-version", "d|urable",
			  "v|erbose"}},
	{"del", {"s|ocket", "t|imeout", "h|elp", "p|refix", "i|f-version", "d|urable",
			"j|son"}},
	{"list", {"s|ocket", "t|imeout", "h|elp", "k|eys", "v|alues", "n|ull", "a|ll",
			 "j|son"}},
	{"dump", {"s|ocket", "t|imeout", "h|elp", "o|utput"}},
	{"load", {"s|ocket", "t|imeout", "h|elp", "d|ry-run", "o|verwrite", "j|son"}},
	{"members", {"so|cket", "t|imeout", "h|elp", "st|ate", "j|son"}},
	{"status", {"s|ocket", "t|imeout", "h|elp", "j|son"}},
	{"wait", {"so|cket", "t|imeout", "h|elp", "sy|nced", "c|onverged", "m|embers",
			 "k|ey", "v|alue", "j|son"}},
	{"diff", {"s|ocket", "t|imeout", "h|elp", "j|son"}},
	{"join", {"s|ocket", "t|imeout", "h|elp", "j|son"}},
	{"leave", {"s|ocket", "t|imeout", "h|elp", "j|son"}},
	{"metrics", {"s|ocket", "t|imeout", "h|elp"}},
	{"call", {"s|ocket", "t|imeout", "h|elp", "j|son"}},
	{"help", {"s|ocket", "t|imeout", "h|elp"}},
	{"version", {"s|ocket", "t|imeout", "h|elp"}},
};

/* Whether the command reads this word as the option with that name. */
static bool
selects(const char *command, char *word, const char *name)
{
	char argument[] = "1";
	char *words[] = {word, argument, NULL};
	const char *operands[2];
	struct invocation invocation = {
		.command = command != NULL ? command_find(command) : NULL,
		.operands = operands,
		.options = json_object(),
	};
	bool is_selected = words_read(&invocation, words) != NULL &&
			   json_object_get(invocation.options, name) != NULL;

	json_decref(invocation.options);
	return is_selected;
}

/* This also fails if a new option has one of these prefixes as its full name. */
START_TEST(exactly_the_unique_prefixes_select_their_option)
{
	ck_assert_ptr_nonnull(freopen("/dev/null", "w", stderr));
	for (const char *const *option = released[_i].options; *option != NULL;
		option++) {
		int shortest = (int)strcspn(*option, "|");
		char name[16];
		char word[20];

		snprintf(name, sizeof(name), "%.*s%s", shortest, *option,
			*option + shortest + 1);
		for (int len = 1; len <= (int)strlen(name); len++) {
			snprintf(word, sizeof(word), "--%.*s", len, name);
			ck_assert_msg(selects(released[_i].command, word, name) ==
					      (len >= shortest),
				"%s for --%s", word, name);
		}
	}
}
END_TEST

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
	/* Abbreviations where the value is expected. */
	{{"set", "k", "--dur", "v"}, DURABLE " k v"},
	{{"set", "k", "--dur", "-v", "v"}, DURABLE " k v"},
	{{"set", "k", "--dur", "--", "-5"}, DURABLE " k | -5"},
	{{"set", "k", "--tt", "5s", "v"}, "{\"ttl_ms\":5000} k v"},
	{{"set", "k", "--tt=5s", "v"}, "{\"ttl_ms\":5000} k v"},
	{{"set", "k", "--dur", "--tt", "5s", "v"},
		"{\"durable\":true,\"ttl_ms\":5000} k v"},
	{{"set", "--eph", "k", "--verb", "--", "v"}, EPHEMERAL " k v"},
	{{"set", "k", "v", "--dur"}, DURABLE " k v"},
	{{"set", "--dur", "k", "--verb"}, "invalid"},

	/* These are valid without abbreviations. */
	{{"set", "k", "--dur"}, "{} k --dur"},
	{{"set", "k", "--tt=5s"}, "{} k --tt=5s"},
	{{"set", "k", "--dur", "-v", "--ttl", "5s"}, "{\"ttl_ms\":5000} k --dur"},
	{{"set", "--ephemeral", "k", "--dur", "--", "p"}, EPHEMERAL " k --dur | p"},
	{{"set", "k", "--dur", "--ephemeral", "--", "p"}, EPHEMERAL " k --dur | p"},
	{{"set", "--dur", "--", "k", "--verb"}, DURABLE " k --verb"},

	/* Later options and commands have no abbreviations. */
	{{"list", "--allow"}, "invalid"},
	{{"watch", "--js"}, "invalid"},
	{{"set", "--durablee", "k", "v"}, "invalid"},
	{{"set", "--dur=1", "k", "v"}, "invalid"},

	/* The separator. */
	{{"set", "k", "v", "--"}, "{} k v"},
	{{"set", "--ephemeral", "k", "v", "--"}, EPHEMERAL " k v"},
	{{"set", "--ephemeral", "k", "--", "-5"}, EPHEMERAL " k -5"},
	{{"set", "--ephemeral", "k", "--", "--"}, EPHEMERAL " k --"},
	{{"set", "--ephemeral", "k", "v", "--", "p"}, EPHEMERAL " k v | p"},
	{{"set", "k", "--"}, "{} k --"},
	{{"lock", "k", "--"}, "invalid"},

	/* Numbers. */
	{{"wait", "--members", "  +3"}, "{\"members\":3}"},
	{{"wait", "--members", "-3"}, "invalid"},
	{{"--timeout", "2147483647ms", "status"}, "{}"},
	{{"--timeout", "2147483648ms", "status"}, "invalid"},
	{{"touch", "--ttl", "9007199254740991ms", "k"},
		"{\"ttl_ms\":8640000000000000} k"},
	{{"touch", "--ttl", "9007199254740992ms", "k"}, "invalid"},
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
		RUN_WITH(ANSWERS(RESULT(1, "{}"), RESULT(2, "{}")), "set", "k");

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
	compat_warn_of_literal("-");

	bool has_warned = read(err[0], &byte, 1) == 1;

	close(err[0]);
	close(err[1]);
	return has_warned;
}

START_TEST(a_pipe_causes_the_warning_and_a_device_does_not)
{
	int ends[2];
	int device = open("/dev/null", O_RDONLY);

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
	Suite *suite = suite_create("cli_compat");
	TCase *tcase = add_case(suite, "version 0.1");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, exactly_the_unique_prefixes_select_their_option, 0,
		COUNT(released));
	tcase_add_loop_test(tcase, command_lines_have_their_meaning, 0, COUNT(lines));
	tcase_add_loop_test(
		tcase, the_literal_is_stored_with_a_warning, 0, COUNT(literals));
	tcase_add_test(tcase, a_literal_on_standard_input_causes_no_warning);
	tcase_add_test(tcase, a_pipe_causes_the_warning_and_a_device_does_not);
	return run_suite(suite);
}
