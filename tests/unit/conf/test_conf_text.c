/* SPDX-License-Identifier: MIT */
#include "run.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "conf/load.h"
#include "conf_fixture.h"

/* Configuration files as editors save them and as people paste them. */

#define NBSP "\u00a0"

static char directory[] = "/tmp/test_conf_text.XXXXXX";

static void
set_up(void)
{
	conf_setup();
	ck_assert_ptr_nonnull(mkdtemp(directory));
	ck_assert_int_eq(chdir(directory), 0);
}

static void
tear_down(void)
{
	ck_assert_int_eq(unlink("F"), 0);
	ck_assert_int_eq(rmdir(directory), 0);
	conf_teardown();
}

static void
load(const char *text)
{
	FILE *file = fopen("F", "we");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
	conf_load(conf, "F");
}

static void
expect_first(const char *start)
{
	ck_assert_uint_gt(conf->message_count, 0);
	ck_assert_msg(strncmp(conf->messages[0].text, start, strlen(start)) == 0, "%s",
		conf->messages[0].text);
}

static const char *const harmless[] = {
	"\ufeff# c\nstorage { path = /voilà }",
	"# c\rstorage { path = /voilà } // c\r",
	"# c\r\nstorage { path = \"/voi\\\r\nlà\" }\r\n",
	"# gr\xfc\xdf\n" NBSP "storage" NBSP "{ path" NBSP "=" NBSP "'/voilà'" NBSP "}",
	"\n\ufeffstorage\u00a0{ path = /voilà \u200b}",
	"\nstorage { path = '/a;“$B' path = \"${NO_SUCH:-}/voilà\" }",
	"\nstorage { path = \"/a\\xc2\\xa0\" path = /voilà }",
};

START_TEST(encodings_and_spaces_do_not_matter)
{
	load(harmless[_i]);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert_str_eq(conf->storage.path, "/voilà");
	ck_assert_str_eq(conf_origin(conf, conf_key_find("storage.path")), "F:2");
}
END_TEST

START_TEST(a_check_only_warns_of_an_unset_variable)
{
	conf->has_foreign_environment = true;
	load("storage { path = \"${NO_SUCH}/s\" }");
	ck_assert(!conf->has_error);
	expect_first("F:1: warning: the variable `NO_SUCH` is not set");
}
END_TEST

static const char *const wrong[][2] = {
	{"\nstorage { path = /s; }", "F:2: unexpected `;` in this value"},
	{"history { exclude = “secret/” }", "F:1: curly quotes"},
	{"storage { path = `pwd` }", "F:1: curly quotes"},
	{"storage { path = $HOME/s }", "F:1: `$NAME` is not expanded"},
	{"control { rules = 'all deny secret/" NBSP "' }",
		"F:1: this value contains a no-break"},
	{"control { rules = \"all read ${NO_SUCH}\" }",
		"F:1: the variable `NO_SUCH` is not set"},
	{"node { name = \"a\"; }", "F:1: unexpected `;`"},
	{"node { }\n; a comment\n", "F:2: unexpected `;`"},
	{"storage { path = “/a b” }", "F:1: curly quotes"},
	{"storage { path = /a" NBSP "b }", "F:1: storage.path: there is a no-break"},
	{"storage { path = /s" NBSP "}", "F:1: storage.path: there is a no-break"},
	{"storage { path =" NBSP "/s }", "F:1: storage.path: there is a no-break"},
	{"\nsecurity { key_file = /k\u200b\n}",
		"F:2: security.key_file: there is a no-break"},
	{"# a\rb\nstorage { path = /s }\n", "F:2: expected `{` after `b`"},
	{"storage { path = '/a\\'b' }", "F:1: expected `=` after `b`"},
	{"control { connection_count_max = 7 }", "F:1: control.connection_count_max: "},
	{"# c\rnode { nme = a }\r", "F:2: unknown setting"},
	{"node {\nname =", "F:2: unexpected end of file: expected a value"},
	{"\nASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8=",
		"F:2: this looks like a cluster key"},
};

START_TEST(errors_name_their_cause)
{
	load(wrong[_i][0]);
	ck_assert(conf->has_error);
	expect_first(wrong[_i][1]);
}
END_TEST

START_TEST(a_no_break_space_separates_the_items_of_an_option)
{
	load("");
	conf_set(conf, "cluster.join=a," NBSP "b");
	conf_set(conf, "control.rules=all" NBSP "read");
	ck_assert(!conf->has_error);
	assert_join("a, b");
}
END_TEST

static const char *const literal[][2] = {
	{"storage { path = '/a\\' } # it's", "/a\\"},
	{"storage { path = '/a\\\\b' }", "/a\\\\b"},
	{"storage { path = ${UNSET_NAME:-/a}//b }", "/a//b"},
};

START_TEST(backslashes_and_slashes_are_kept)
{
	load(literal[_i][0]);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert_str_eq(conf->storage.path, literal[_i][1]);
}
END_TEST

START_TEST(a_variable_can_have_a_long_default)
{
	char text[512];

	snprintf(
		text, sizeof(text), "storage { path = \"${UNSET_NAME:-/%0300d}\" }", 0);
	load(text);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert_uint_eq(strlen(conf->storage.path), 301);
}
END_TEST

START_TEST(messages_are_limited_and_hide_no_error)
{
	static const char line[] = "security { legacy = false }\n";
	size_t count = (size_t)2 * CONF_MESSAGE_COUNT_MAX;
	size_t len = strlen(line);
	char *text = mem_new(count * len + 2);

	for (size_t i = 0; i < count; i++)
		memcpy(text + i * len, line, sizeof(line));
	text[count * len] = '}';
	load(text);
	ck_assert_uint_eq(conf->message_count, CONF_MESSAGE_COUNT_MAX + 2);
	ck_assert_uint_eq(count_errors(), 1);
	free(text);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("conf text");
	TCase *tcase = add_case(suite, "conf text");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, encodings_and_spaces_do_not_matter, 0, countof(harmless));
	tcase_add_test(tcase, a_check_only_warns_of_an_unset_variable);
	tcase_add_loop_test(tcase, errors_name_their_cause, 0, countof(wrong));
	tcase_add_test(tcase, a_no_break_space_separates_the_items_of_an_option);
	tcase_add_loop_test(
		tcase, backslashes_and_slashes_are_kept, 0, countof(literal));
	tcase_add_test(tcase, a_variable_can_have_a_long_default);
	tcase_add_test(tcase, messages_are_limited_and_hide_no_error);
	return run_suite(suite);
}
