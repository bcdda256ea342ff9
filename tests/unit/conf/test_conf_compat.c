/* SPDX-License-Identifier: MIT */
#include "conf/compat.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "conf/load.h"
#include "conf_fixture.h"
#include "run.h"

#define WARNING                                                                    \
	"F: warning: this file uses the deprecated quoting rules of version 0.1; " \
	"see DEPRECATED in rumord.conf(5)"

struct sample {
	const char *text;
	const char *path;
};

static const struct sample old[] = {
	{"storage { path = '/a\\'b' }", "/a'b"},
	{"storage { path = '/a\\'' }", "/a'"},
	{"storage { path = '/a\\'b\\'c' }", "/a'b'c"},
	{"storage { path = '/a\\'b' } # it's", "/a'b"},
	{"/* it's */ // \"\nstorage { path = '/a\\'b' }\nnode { name = 'x' }", "/a'b"},
	{"node { name = x } storage { path = /a//b path = '/a\\'b' }", "/a'b"},
	{"storage { path = '/\\'\\\\\\n\"${HOME}' }", "/'\\\\n\"${HOME}"},
	{"storage { path = \"/it's\\\"\" path = '/a\\'b' }", "/a'b"},
	{"storage { path = '/a\\\nb' }", "/ab"},
	{"storage { path = \"/a\\xz\\x41\" }", "/axzA"},
	{"storage { path = ${UNSET_NAME:-/a}// it's\n}", "/a"},
	{"storage { path = ${UNSET_NAME:-/a}sync = never }", "/a"},
};

START_TEST(old_syntax_is_read_with_a_warning)
{
	compat_read(conf, "F", old[_i].text);
	assert_messages(WARNING);
	ck_assert_uint_eq(count_errors(), 0);
	ck_assert_str_eq(conf->storage.path, old[_i].path);
}
END_TEST

static const struct sample current[] = {
	{"storage { path = '/a\\' }", "/a\\"},
	{"storage { path = '/a\\' } # it's", "/a\\"},
	{"storage { path = '/a\\\\b' }", "/a\\\\b"},
	{"storage { path = ${UNSET_NAME:-/a}//b }", "/a//b"},
};

START_TEST(valid_syntax_keeps_its_meaning)
{
	compat_read(conf, "F", current[_i].text);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert_str_eq(conf->storage.path, current[_i].path);
}
END_TEST

START_TEST(every_truncated_file_is_an_error)
{
	const char *whole = old[_i].text;
	const char *section = strstr(whole, "storage {");

	for (const char *end = section + 1; *end != '}'; end++) {
		char text[128];
		size_t before = count_errors();

		snprintf(text, sizeof(text), "%.*s", (int)(end - whole), whole);
		compat_read(conf, "F", text);
		ck_assert_msg(count_errors() > before, "%s", text);
	}
}
END_TEST

START_TEST(a_file_in_old_syntax_keeps_its_line_numbers)
{
	char path[] = "/tmp/test_conf_compat.XXXXXX";
	char file[64];
	char origin[80];

	ck_assert_ptr_nonnull(mkdtemp(path));
	snprintf(file, sizeof(file), "%s/F", path);

	FILE *stream = fopen(file, "w");

	ck_assert_ptr_nonnull(stream);
	fputs("storage { path = '/a\\\n\\'b' }\nnode { name = x }\n", stream);
	ck_assert_int_eq(fclose(stream), 0);
	conf_load(conf, file);
	unlink(file);
	rmdir(path);
	snprintf(origin, sizeof(origin), "%s:3", file);
	ck_assert_str_eq(conf->storage.path, "/a'b");
	ck_assert_str_eq(conf_origin(conf, conf_key_find("node.name")), origin);
}
END_TEST

START_TEST(a_variable_can_have_a_long_default)
{
	char text[512];

	snprintf(
		text, sizeof(text), "storage { path = \"${UNSET_NAME:-/%0300d}\" }", 0);
	compat_read(conf, "F", text);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert_uint_eq(strlen(conf->storage.path), 301);
}
END_TEST

START_TEST(a_small_connection_limit_is_raised)
{
	char assignment[64];
	char warning[128];

	snprintf(assignment, sizeof(assignment), "control.connection_count_max=%d", _i);
	snprintf(warning, sizeof(warning),
		"command line: warning: control.connection_count_max: %d is below the "
		"minimum; using 8",
		_i);
	ck_assert(set(assignment));
	assert_messages(warning);
	ck_assert_uint_eq(conf->control.connection_count_max, 8);
}
END_TEST

START_TEST(other_limits_are_unchanged)
{
	ck_assert(set("control.connection_count_max=8"));
	ck_assert(set("control.pending_count_max=4"));
	ck_assert_uint_eq(conf->control.pending_count_max, 4);
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert(!set("control.connection_count_max=0"));
}
END_TEST

#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))

int
main(void)
{
	Suite *suite = suite_create("conf_compat");
	TCase *tcase = add_case(suite, "version 0.1");

	tcase_add_checked_fixture(tcase, conf_setup, conf_teardown);
	tcase_add_loop_test(tcase, old_syntax_is_read_with_a_warning, 0, COUNT(old));
	tcase_add_loop_test(tcase, valid_syntax_keeps_its_meaning, 0, COUNT(current));
	tcase_add_loop_test(tcase, every_truncated_file_is_an_error, 0, COUNT(old));
	tcase_add_test(tcase, a_file_in_old_syntax_keeps_its_line_numbers);
	tcase_add_test(tcase, a_variable_can_have_a_long_default);
	tcase_add_loop_test(tcase, a_small_connection_limit_is_raised, 1, 8);
	tcase_add_test(tcase, other_limits_are_unchanged);
	return run_suite(suite);
}
