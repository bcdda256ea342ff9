/* SPDX-License-Identifier: MIT */
#include "run.h"

#include <ftw.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/printable.h"
#include "base/prng.h"
#include "conf/keys.h"
#include "conf/load.h"
#include "conf_fixture.h"

#define PATH_SIZE 256

static char folder[64];
static char main_path[PATH_SIZE];

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *where)
{
	(void)status;
	(void)type;
	(void)where;
	return remove(path);
}

static void
setup_folder(void)
{
	char path[PATH_SIZE];

	conf_setup();
	snprintf(folder, sizeof(folder), "/tmp/test_conf.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/conf.d", folder);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	snprintf(main_path, sizeof(main_path), "%s/main.conf", folder);
}

static void
teardown_folder(void)
{
	nftw(folder, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
	conf_teardown();
}

static void
write_file(const char *name, const char *text)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", folder, name);

	FILE *file = fopen(path, "w");

	ck_assert_ptr_nonnull(file);
	fputs(text, file);
	ck_assert_int_eq(fclose(file), 0);
}

/* Reads a file with this text, which messages name "F". Whether there was no error. */
static bool
parse(const char *text)
{
	size_t before = count_errors();

	conf_read(conf, "F", text);
	return count_errors() == before;
}

static bool
load(const char *path)
{
	size_t before = count_errors();

	conf_load(conf, path);
	return count_errors() == before;
}

START_TEST(words_need_no_quotes)
{
	ck_assert(!parse("node { bind = [::1]:7118 name = \"web\\x31\" }\n"
			 "storage { path = /srv//x y=1 }"));
	ck_assert_uint_eq(conf->node.bind.address.port, 7118);
	ck_assert_str_eq(conf->settings.name, "web1");
	ck_assert_str_eq(conf->storage.path, "/srv//x");
	assert_messages("F:2: unknown setting `storage.y`");
	ck_assert_str_eq(conf_origin(conf, conf_key_find("storage.path")), "F:2");
}
END_TEST

START_TEST(quotes_hold_escapes_and_variables)
{
	ck_assert_int_eq(setenv("RUMORD_TEST", "a b", 1), 0);
	ck_assert(!parse("storage { path = \"\\x41\\102\\\\\\\"\\\n${RUMORD_TEST}\" }\n"
			 "control { socket = '\\${#}' }\n"
			 "node { name = x${NO_SUCH:-y}${NO_SUCH} zone = ? }"));
	ck_assert_str_eq(conf->storage.path, "AB\\\"a b");
	ck_assert_str_eq(conf->control.path, "\\${#}");
	ck_assert_str_eq(conf->settings.name, "xy");
	assert_messages("F:4: the variable `NO_SUCH` is not set; set it for rumord, "
			"or write `${NO_SUCH:-default}`",
		"F:4: node.zone: `?` may contain only letters, digits, `.`, `_` and "
		"`-`");
}
END_TEST

START_TEST(comments_are_anywhere_and_move_no_line)
{
	ck_assert(!parse("# one { \" '\n"
			 "// two\n"
			 "node { /* three\n"
			 "\n"
			 "five } */ name = a# six\n"
			 "}\n"
			 "cluster { join = { a, # seven\n"
			 "/* eight */ \"b#\", c } }"));
	ck_assert_str_eq(conf->settings.name, "a");
	ck_assert_str_eq(conf_origin(conf, conf_key_find("node.name")), "F:5");
	assert_messages("F:8: cluster.join: `b#` is not an address or a host name, "
			"such as 192.0.2.1, [2001:db8::1]:7117, node1 or node1:7117");
}
END_TEST

START_TEST(every_error_is_told_in_the_order_of_the_lines)
{
	ck_assert(!parse("failure {\n"
			 "	prob_interval = 1s\n"
			 "	probe_timeout = 5\n"
			 "	ihave_interval = 1s\n"
			 "}\n"
			 "gosip {\n"
			 "	what = { ever, it }\n"
			 "	graft_timeout = 1s\n"
			 "}\n"
			 "level = debug\n"
			 "nonsense { }\n"
			 "log { level = 9 }\n"
			 "node { name = ok }\n"));
	assert_messages("F:2: unknown setting `failure.prob_interval`; did you mean "
			"`failure.probe_interval`?",
		"F:3: failure.probe_timeout: `5` is not a duration, such as 500ms, 1s, "
		"5min, 1h or 1d",
		"F:4: unknown setting `failure.ihave_interval`; did you mean "
		"`gossip.ihave_interval`?",
		"F:6: unknown section `gosip`; did you mean `gossip`?",
		"F:10: `level` must be inside a section: write `log { level = ... }`",
		"F:11: unknown section `nonsense`",
		"F:12: log.level: `9` is not one of error, warning, notice, info, "
		"debug");
	ck_assert_str_eq(conf->settings.name, "ok");
	ck_assert_uint_eq(conf->settings.graft_timeout_us, 5 * MS_US);
}
END_TEST

START_TEST(keys_of_earlier_versions_are_told_and_do_no_harm)
{
	ck_assert(parse("security {\n"
			"	legacy = false\n"
			"	insecure = true\n"
			"}\n"));
	assert_messages("F:2: warning: security.legacy is obsolete and has no effect");
	ck_assert(conf->security.insecure);
}
END_TEST

START_TEST(they_hide_no_mistake)
{
	ck_assert(!parse("security { legacy = false }\n"
			 "limits { clock_drift_max = 1s }\n"));
	assert_messages("F:1: warning: security.legacy is obsolete and has no effect",
		"F:2: unknown setting `limits.clock_drift_max`");
}
END_TEST

static const struct {
	const char *text;
	const char *error;
} broken[] = {
	{"\nnode {\n name = a\n", "F:2: unterminated `{`"},
	{"cluster { join = { a\n", "F:1: unterminated `{`"},
	{"node { }\n/* foo\n\n", "F:2: unterminated comment"},
	{"\nnode { name = \"a }\n", "F:2: unterminated quoted string"},
	{"node { name = 'a\\", "F:1: unterminated quoted string"},
	{"node { } }", "F:1: unexpected `}` (quote values that contain spaces or "
		       "special characters)"},
	{"node { name = }", "F:1: unexpected `}` (quote values that contain spaces or "
			    "special characters)"},
	{"node { name = { a } }", "F:1: unexpected `{` (quote values that contain "
				  "spaces or special characters)"},
	{"node { name += a }", "F:1: node.name: cannot append with `+=`: not a list"},
	{"node a", "F:1: expected `{` after `node`"},
	{"node { name a }",
		"F:1: expected `=` after `name` (quote values that contain spaces)"},
	{"node { name = a*b }", "F:1: unexpected `*` (quote values that contain spaces "
				"or special characters)"},
	{"node {\n\tzone = a b\n}",
		"F:2: expected `=` after `b` (quote values that contain spaces)"},
	{"node|name = a", "F:1: `node|name` must be inside a section"},
	{"log.level = a", "F:1: `log.level` must be inside a section: write `log { "
			  "level = ... }`"},
	{"cluster { join = { a b } }", "F:1: unexpected `b` (quote values that contain "
				       "spaces or special characters)"},
	{"node { name = ${HOME\n }", "F:1: unterminated `${`"},
	{"node { name = \"a\\0b\" }", "F:1: value is too long or contains a NUL byte"},
	{"\n{{{{{", "F:2: unexpected `{` (quote values that contain spaces or special "
		    "characters)"},
	{"node { name = a\033 }", "F:1: unexpected `\\x1b` (quote values that contain "
				  "spaces or special characters)"},
	{"node { \"\\x1b\\xff\" = a }", "F:1: unknown setting `node.\\x1b\\xff`"},
};

START_TEST(broken_syntax_is_told_with_its_line)
{
	ck_assert(!parse(broken[_i].text));
	assert_messages(broken[_i].error);
}
END_TEST

START_TEST(what_is_cut_off_or_garbled_does_no_harm)
{
	static const char text[] = "# c\nnode { name = \"a\\x41\" bind = [::]:1 }\n"
				   "/* c */ cluster { join = { a, b:1 } join += c }\n"
				   "gosip { x = { y } } nme = 'b' // c\n"
				   "limits { state_size_max = 2GiB q = 1 }\n";
	struct prng prng;

	prng_init(&prng, 1);
	for (size_t len = 0; len < sizeof(text); len++) {
		for (size_t flips = 0; flips < 8; flips++) {
			char garbled[sizeof(text)] = "";

			memcpy(garbled, text, len);
			for (size_t i = 0; i < flips && len > 0; i++) {
				garbled[prng_below(&prng, len)] ^=
					(char)(1 << prng_below(&prng, 7));
			}

			conf_teardown();
			conf_setup();

			bool is_right = parse(garbled);

			ck_assert_int_ne(is_right, conf->has_error);
			for (size_t i = 0; i < conf->message_count; i++) {
				const char *line = conf->messages[i].text;
				char *printable = printable_string(line);

				ck_assert_str_eq(line, printable);
				free(printable);
			}
		}
	}
}
END_TEST

/* --- folders --- */

START_TEST(only_a_file_that_must_exist_may_not_be_missing)
{
	char wanted[PATH_SIZE + 64];

	ck_assert(load(NULL));
	ck_assert_uint_eq(conf->message_count, 0);
	ck_assert(!load(main_path));
	snprintf(wanted, sizeof(wanted), "%s: No such file or directory", main_path);
	assert_messages(wanted);
	ck_assert(!load(folder));
	ck_assert_ptr_nonnull(strstr(conf->messages[1].text, ": Is a directory"));
}
END_TEST

START_TEST(later_files_win_in_the_order_of_their_names)
{
	char origin[PATH_SIZE];

	write_file("main.conf", "node { name = main zone = main }");
	write_file("conf.d/20.conf", "node { zone = last }");
	write_file("conf.d/10.conf", "node { zone = first name = first }");
	write_file("conf.d/30.conf.orig", "node { zone = orig }");
	write_file("conf.d/.40.conf", "node { zone = hidden }");
	ck_assert(load(main_path));
	ck_assert_str_eq(conf->settings.name, "first");
	ck_assert_str_eq(conf->settings.zone, "last");
	snprintf(origin, sizeof(origin), "%s/conf.d/20.conf:1", folder);
	ck_assert_str_eq(conf_origin(conf, conf_key_find("node.zone")), origin);
}
END_TEST

START_TEST(later_lists_replace_unless_they_add)
{
	write_file("main.conf", "cluster { join = { a, b } }");
	ck_assert(load(main_path));
	assert_join("a, b");
	write_file("conf.d/1.conf", "cluster { join += c join += { d } } x = 1");
	ck_assert(!load(main_path));
	assert_join("a, b, c, d");
	write_file("conf.d/2.conf", "cluster { join = e }");
	ck_assert(!load(main_path));
	assert_join("e");
	write_file("conf.d/3.conf", "cluster { join = {} }");
	ck_assert(!load(main_path));
	assert_join("");
}
END_TEST

START_TEST(errors_of_all_files_are_told)
{
	char wanted[3][PATH_SIZE + 64];

	write_file("main.conf", "\nnode { name = \"\x01\" }");
	write_file("conf.d/1.conf", "log { level = debug }");
	write_file("conf.d/2.conf", "}");
	ck_assert(!load(main_path));
	ck_assert_int_eq(LOG_ERR + conf->log.level, LOG_DEBUG);
	snprintf(wanted[0], sizeof(wanted[0]),
		"%s:2: node.name: `\\x01` contains a control character", main_path);
	snprintf(wanted[1], sizeof(wanted[1]),
		"%s/conf.d/2.conf:1: unexpected `}` (quote values that contain spaces "
		"or special characters)",
		folder);
	assert_messages(wanted[0], wanted[1]);
}
END_TEST

START_TEST(a_file_that_is_no_text_is_refused)
{
	char path[PATH_SIZE];
	char *text = mem_new(CONF_FILE_SIZE_MAX + 2);

	memset(text, '\n', CONF_FILE_SIZE_MAX + 1);
	text[CONF_FILE_SIZE_MAX] = '\0';
	write_file("main.conf", text);
	ck_assert(load(main_path));
	text[CONF_FILE_SIZE_MAX] = '\n';
	write_file("main.conf", text);
	ck_assert(!load(main_path));
	ck_assert_ptr_nonnull(strstr(conf->messages[0].text, "larger than 1MiB"));
	snprintf(path, sizeof(path), "%s/zero.conf", folder);
	ck_assert_int_eq(symlink("/dev/zero", path), 0);
	ck_assert(!load(path));
	write_file("main.conf", "");
	ck_assert_int_eq(truncate(main_path, 1), 0);
	ck_assert(!load(main_path));
	ck_assert_ptr_nonnull(strstr(conf->messages[2].text, "NUL byte"));
	free(text);
}
END_TEST

/* --- the whole --- */

START_TEST(keys_that_contradict_each_other_are_told_with_their_origin)
{
	ck_assert(parse("failure { probe_interval = 100ms\n"
			"probe_timeout_min = 1s }"));
	ck_assert(set("control.line_size_max=1MiB"));
	ck_assert(set("control.socket=/s"));
	ck_assert(set("control.read_only_socket=/s"));
	ck_assert(set("node.advertise=0.0.0.0"));
	ck_assert_int_eq(conf_check(conf), ERR_INVALID);
	assert_messages("F:2: failure.probe_timeout_min (1s) exceeds "
			"failure.probe_timeout (500ms)",
		"F:1: failure.probe_timeout (500ms) exceeds failure.probe_interval "
		"(100ms)",
		"command line: control.line_size_max (1MiB) is too small for a value "
		"of limits.value_size_max (1MiB)",
		"command line: control.read_only_socket (/s) is the same as "
		"control.socket (/s)",
		"command line: node.advertise: must not be a wildcard address");
}
END_TEST

START_TEST(an_advertised_address_has_the_port_bound_to)
{
	ck_assert(set("node.advertise=192.0.2.1"));
	ck_assert(set("node.bind=[::]:7118"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_uint_eq(conf->settings.address.port, 7118);
	ck_assert(set("node.advertise=192.0.2.1:1"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_uint_eq(conf->settings.address.port, 1);
}
END_TEST

/* --- what rumor accept has left --- */

static void
load_accepted(const char *text)
{
	char path[PATH_SIZE];

	write_file(CONF_ACCEPTED_FILE, text);
	snprintf(path, sizeof(path), "storage.path=%s", folder);
	ck_assert(set(path));
	conf_load_accepted(conf);
}

START_TEST(an_accepted_cluster_counts)
{
	load_accepted("cluster { name = blue join = { \"10.0.0.1:7117\" } }");
	ck_assert_uint_eq(count_errors(), 0);
	ck_assert_str_eq(conf->settings.cluster, "blue");
	assert_join("10.0.0.1:7117");
	ck_assert_str_eq(
		conf_origin(conf, conf_key_find("cluster.name")), CONF_ACCEPTED);
}
END_TEST

START_TEST(its_seeds_join_the_others)
{
	ck_assert(set("cluster.name=blue"));
	ck_assert(set("cluster.join=web1"));
	load_accepted("cluster { name = blue join = web2 }");
	assert_join("web1, web2");
	ck_assert_str_eq(
		conf_origin(conf, conf_key_find("cluster.name")), CONF_COMMAND_LINE);
}
END_TEST

START_TEST(another_name_makes_it_void)
{
	ck_assert(set("cluster.name=green"));
	load_accepted("cluster { name = blue join = web2 }");
	ck_assert_str_eq(conf->settings.cluster, "green");
	assert_join("");
}
END_TEST

START_TEST(a_damaged_one_is_told)
{
	load_accepted("cluster { name = ");
	ck_assert_uint_ne(count_errors(), 0);
}
END_TEST

START_TEST(without_one_nothing_changes)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "storage.path=%s/missing", folder);
	ck_assert(set(path));
	conf_load_accepted(conf);
	ck_assert_uint_eq(count_errors(), 0);
	ck_assert_str_eq(conf->settings.cluster, "default");
}
END_TEST

static void
add_file_tests(Suite *suite)
{
	TCase *tcase = add_case(suite, "files");

	tcase_add_checked_fixture(tcase, conf_setup, conf_teardown);
	tcase_add_test(tcase, words_need_no_quotes);
	tcase_add_test(tcase, quotes_hold_escapes_and_variables);
	tcase_add_test(tcase, comments_are_anywhere_and_move_no_line);
	tcase_add_test(tcase, every_error_is_told_in_the_order_of_the_lines);
	tcase_add_test(tcase, keys_of_earlier_versions_are_told_and_do_no_harm);
	tcase_add_test(tcase, they_hide_no_mistake);
	tcase_add_loop_test(
		tcase, broken_syntax_is_told_with_its_line, 0, countof(broken));
	tcase_add_test(tcase, what_is_cut_off_or_garbled_does_no_harm);
	tcase_add_test(
		tcase, keys_that_contradict_each_other_are_told_with_their_origin);
	tcase_add_test(tcase, an_advertised_address_has_the_port_bound_to);
}

static void
add_folder_tests(Suite *suite)
{
	TCase *tcase = add_case(suite, "folders");

	tcase_add_checked_fixture(tcase, setup_folder, teardown_folder);
	tcase_add_test(tcase, an_accepted_cluster_counts);
	tcase_add_test(tcase, its_seeds_join_the_others);
	tcase_add_test(tcase, another_name_makes_it_void);
	tcase_add_test(tcase, a_damaged_one_is_told);
	tcase_add_test(tcase, without_one_nothing_changes);
	tcase_add_test(tcase, only_a_file_that_must_exist_may_not_be_missing);
	tcase_add_test(tcase, later_files_win_in_the_order_of_their_names);
	tcase_add_test(tcase, later_lists_replace_unless_they_add);
	tcase_add_test(tcase, errors_of_all_files_are_told);
	tcase_add_test(tcase, a_file_that_is_no_text_is_refused);
}

int
main(void)
{
	Suite *suite = suite_create("conf files");

	add_file_tests(suite);
	add_folder_tests(suite);
	return run_suite(suite);
}
