/* SPDX-License-Identifier: MIT */
#include "os/option.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "run.h"

static const struct option_entry table[] = {
	{"set", "VALUE", "", .letter = 's'},
	{"settle", NULL, "", .letter = 't'},
	{"silent", NULL, "", .letter = 'q'},
	{"sideways", NULL, "", .letter = '\0'},
	{0},
};

/* A command line, and its options as "name=argument " followed by the error. */
static const struct {
	const char *words[5];
	const char *result;
} lines[] = {
	{{NULL}, ""},
	{{"--set", "a", "--set=b=c", "--set="}, "set=a set=b=c set= "},
	{{"-sa", "-s", "b"}, "set=a set=b "},
	{{"-tq", "-qst"}, "settle= silent= silent= set=t "},
	{{"-qs", "--settle"}, "silent= set=--settle "},
	{{"--set", "--", "-q"}, "set=-- silent= "},
	{{"--sil"}, "unknown option --sil; did you mean --silent?"},
	{{"--side=1"}, "unknown option --side; did you mean --sideways?"},
	{{"--se=1"}, "unknown option --se"},
	{{"--=1"}, "unknown option --"},
	{{"-qx"}, "silent= unknown option -x"},
	{{"-q-"}, "silent= unknown option --"},
	{{"--set"}, "option --set requires an argument"},
	{{"-qs"}, "silent= option -s requires an argument"},
	{{"--silent="}, "option --silent takes no argument"},
	{{"a", "b", "-q"}, "silent= unexpected argument 'a'"},
	{{"-"}, "unexpected argument '-'"},
	{{""}, "unexpected argument ''"},
	{{"-q", "--"}, "silent= "},
	{{"--", "-q"}, "unexpected argument '-q'"},
	{{"--", "--"}, "unexpected argument '--'"},
};

START_TEST(command_lines_are_read)
{
	struct option_parser parser = {
		.tables = {NULL, table},
		.words = lines[_i].words,
	};
	char result[3 * OPTION_TEXT_SIZE];
	size_t len = 0;

	while (parser.words[parser.count] != NULL)
		parser.count++;
	while (option_next(&parser))
		len += (size_t)snprintf(result + len, sizeof(result) - len, "%s=%s ",
			parser.entry->name, parser.argument);
	snprintf(result + len, sizeof(result) - len, "%s%s", parser.error,
		parser.advice);
	ck_assert_str_eq(result, lines[_i].result);
}
END_TEST

START_TEST(long_names_are_aligned_in_the_help)
{
	char text[OPTION_TEXT_SIZE];

	ck_assert_str_eq(option_format(&table[0], text), "-s, --set VALUE");
	ck_assert_str_eq(option_format(&table[3], text), "    --sideways");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("option");
	TCase *tcase = add_case(suite, "option");

	tcase_add_loop_test(tcase, command_lines_are_read, 0, countof(lines));
	tcase_add_test(tcase, long_names_are_aligned_in_the_help);
	return run_suite(suite);
}
