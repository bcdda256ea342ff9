/* SPDX-License-Identifier: MIT */
#include "cli/args/words.h"

#include <check.h>
#include <jansson.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "run.h"

static const struct option_entry options[] = {
	{.name = "all", .letter = 'a', .summary = "-"},
	{.name = "time", .letter = 't', .argument = "TIME", .summary = "-"},
	{0},
};

static const struct command list = {
	.name = "listing", .operands = "[PREFIX]", .options = options};
static const struct command store = {.name = "store",
	.operands = "KEY [VALUE] [-- PROGRAM...]",
	.text_operand = 1,
	.options = options};
static const struct command lock = {
	.name = "lock", .operands = "KEY -- PROGRAM...", .options = options};

#define WORD_COUNT_MAX 16

static char *text;
static size_t text_len;

static void
tear_down(void)
{
	free(text);
	text = NULL;
}

/* Splits the line, and returns what was read: options, a slash, operands, and after a
 * bar the program. After a mistake returns "wrong". Valid until the next call. */
static const char *
read_as(const struct command *command, const char *line)
{
	char *words[WORD_COUNT_MAX] = {NULL};
	const char *operands[WORD_COUNT_MAX];
	struct invocation invocation = {
		.command = command, .operands = operands, .options = json_object()};
	const char *name;
	json_t *argument;

	for (size_t i = 0; *line != '\0'; i++) {
		size_t len = strcspn(line, " ");

		words[i] = mem_copy(line, len + 1);
		words[i][len] = '\0';
		line += len + (line[len] == ' ');
	}
	free(text);

	FILE *stream = open_memstream(&text, &text_len);
	bool is_right = words_read(&invocation, words) != NULL;

	json_object_foreach(invocation.options, name, argument)
		fprintf(stream, "%s=%s ", name, json_string_value(argument));
	fprintf(stream, "/");
	for (size_t i = 0; i < invocation.operand_count; i++)
		fprintf(stream, " %s", operands[i]);
	fprintf(stream, "%s", invocation.command_line != NULL ? " |" : "");
	for (char *const *at = invocation.command_line; at != NULL && *at != NULL; at++)
		fprintf(stream, " %s", *at);
	fclose(stream);
	json_decref(invocation.options);
	for (size_t i = 0; i < WORD_COUNT_MAX; i++)
		free(words[i]);
	return is_right ? text : "wrong";
}

START_TEST(options_stand_anywhere)
{
	ck_assert_str_eq(read_as(&list, "-a x --time 5"), "all= time=5 / x");
	ck_assert_str_eq(read_as(&list, "x -at5"), "all= time=5 / x");
	ck_assert_str_eq(read_as(&list, "x --time=5=6 y"), "time=5=6 / x y");
	ck_assert_str_eq(read_as(&list, "--time --"), "time=-- /");
	ck_assert_str_eq(read_as(&list, "- -- -a --"), "/ - -a --");
	ck_assert_str_eq(read_as(&list, "-x"), "wrong");
	ck_assert_str_eq(read_as(&list, "-ax"), "wrong");
	ck_assert_str_eq(read_as(&list, "--al"), "wrong");
	ck_assert_str_eq(read_as(&list, "--all="), "wrong");
	ck_assert_str_eq(read_as(&list, "-t"), "wrong");
}
END_TEST

START_TEST(a_program_follows_the_operands)
{
	ck_assert_str_eq(
		read_as(&lock, "-a k -- run -a -- b"), "all= / k | run -a -- b");
	ck_assert_str_eq(read_as(&lock, "-- -k -- run"), "/ -k | run");
	ck_assert_str_eq(read_as(&lock, "k"), "/ k");
	ck_assert_str_eq(read_as(&lock, "k --"), "/ k |");
	ck_assert_str_eq(read_as(&lock, "k -x -- run"), "wrong");
}
END_TEST

START_TEST(a_text_can_be_any)
{
	static const char *const texts[] = {
		"-", "--", "-5", "-----BEGIN", "--1", "-ax", "@/etc/hostname", "-z=1"};
	char line[64];
	char wanted[64];

	for (size_t i = 0; i < countof(texts); i++) {
		snprintf(line, sizeof(line), "k %s", texts[i]);
		snprintf(wanted, sizeof(wanted), "/ k %s", texts[i]);
		ck_assert_str_eq(read_as(&store, line), wanted);
	}
	ck_assert_str_eq(read_as(&store, "-- k -a"), "/ k -a");
	ck_assert_str_eq(read_as(&store, "-- k --"), "/ k --");
	ck_assert_str_eq(read_as(&store, "-- k -a -- run"), "/ k -a | run");
	ck_assert_str_eq(read_as(&store, "k -5 -- run"), "/ k -5 | run");
	ck_assert_str_eq(read_as(&store, "-5 v"), "wrong");
	ck_assert_str_eq(read_as(&store, "k --alll"), "wrong");
}
END_TEST

START_TEST(an_option_in_place_of_a_text_is_refused)
{
	ck_assert_str_eq(read_as(&store, "k -a"), "wrong");
	ck_assert_str_eq(read_as(&store, "k --time=5"), "wrong");
	ck_assert_str_eq(read_as(&store, "k --time 5"), "time=5 / k");
	ck_assert_str_eq(read_as(&store, "k -a v"), "all= / k v");
	ck_assert_str_eq(read_as(&store, "-a k"), "all= / k");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("words");
	TCase *tcase = add_case(suite, "words");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, options_stand_anywhere);
	tcase_add_test(tcase, a_program_follows_the_operands);
	tcase_add_test(tcase, a_text_can_be_any);
	tcase_add_test(tcase, an_option_in_place_of_a_text_is_refused);
	return run_suite(suite);
}
