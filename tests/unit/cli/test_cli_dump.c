/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "program.h"
#include "run.h"

#define BEGIN                                                                   \
	"{\"dump\":\"begin\",\"format\":1,\"cluster\":\"c\",\"node\":\"web1\"," \
	"\"time\":\"2026-11-23T18:42:07.123Z\",\"count\":2}\n"
#define END(count) "{\"dump\":\"end\",\"count\":" #count "}\n"
#define INFO RESULT(1, "{\"node\":\"web1\",\"limits\":{\"value_bytes\":1024}}")
#define STATUS_OF(id, state)                                                           \
	RESULT(id,                                                                     \
		"{\"node\":{\"name\":\"web1\",\"cluster\":\"c\",\"state_id\":\"" state \
		"\"},"                                                                 \
		"\"keys\":2,\"initialized\":true,\"synced\":true}")
#define STATUS STATUS_OF(1, "")

/* The answer to kv.get, with what is compared. */
#define THERE(id, value, version) \
	RESULT(id,                \
		"{\"key\":\"k\",\"value\":\"" value "\",\"version\":\"" version "\"}")
/* And to kv.set with if_absent. */
#define THERE_NOT_ABSENT(id) ERROR(id, 5, "conflict", "it is there")
#define ABSENT(id) ERROR(id, 1, "not_found", "no such key")

/* --- dump --- */

/* The first line has the time of now. */
static const char *
after_first_line(const char *text)
{
	const char *end = strchr(text, '\n');

	ck_assert_ptr_nonnull(end);
	return end + 1;
}

START_TEST(a_dump_has_a_beginning_all_items_and_an_end)
{
	struct run run =
		RUN_WITH(ANSWERS(STATUS,
				 RESULT(2, "{\"items\":[{\"key\":\"a\",\"value\":\"1\","
					   "\"version\":"
					   "\"v\",\"origin\":\"o\",\"modified\":\"m\","
					   "\"ttl_ms\":5,"
					   "\"expires\":\"2027-01-01T00:00:00.000Z\"}],"
					   "\"next\":\"a\"}"),
				 RESULT(3, "{\"items\":[{\"key\":\"b\",\"value_b64\":"
					   "\"/w==\"}]}"),
				 STATUS_OF(4, "")),
			"dump");

	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(run.err, "");
	ck_assert_ptr_nonnull(strstr(run.out, "{\"dump\":\"begin\",\"format\":1,"
					      "\"cluster\":\"c\",\"node\":\"web1\","));
	ck_assert_ptr_nonnull(strstr(run.out, "Z\",\"count\":2}\n"));
	ck_assert_str_eq(after_first_line(run.out),
		"{\"key\":\"a\",\"value\":\"1\",\"version\":\"v\",\"origin\":\"o\","
		"\"modified\":\"m\",\"expires\":\"2027-01-01T00:00:00.000Z\"}\n"
		"{\"key\":\"b\",\"value_b64\":\"/w==\"}\n" END(2));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"all\":true"));
}
END_TEST

START_TEST(what_a_program_holds_is_not_dumped)
{
	struct run run = RUN_WITH(
		ANSWERS(STATUS,
			RESULT(2, "{\"items\":[{\"key\":\"a\",\"value\":\"1\"},"
				  "{\"key\":\"e\",\"value\":\"1\",\"ephemeral\":true}"
				  "]}"),
			STATUS_OF(3, "")),
		"dump");

	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(
		after_first_line(run.out), "{\"key\":\"a\",\"value\":\"1\"}\n" END(1));
}
END_TEST

START_TEST(a_dump_that_breaks_off_has_no_end)
{
	struct run run =
		RUN_WITH(ANSWERS(STATUS,
				 RESULT(2, "{\"items\":[{\"key\":\"a\",\"value\":\"1\"}"
					   "],\"next\":\"a\"}"),
				 HANG_UP),
			"dump", "a");

	ck_assert_int_eq(run.status, 3);
	ck_assert_str_eq(run.err, "rumor: rumord closed the connection\n");
	ck_assert_ptr_nonnull(strstr(run.out, "\"prefix\":\"a\"}\n"));
	ck_assert_str_eq(
		after_first_line(run.out), "{\"key\":\"a\",\"value\":\"1\"}\n");
}
END_TEST

START_TEST(a_dump_of_two_states_has_no_end)
{
	struct run run =
		RUN_WITH(ANSWERS(STATUS_OF(1, "old"), RESULT(2, "{\"items\":[]}"),
				 STATUS_OF(3, "new")),
			"dump");

	ck_assert_int_eq(run.status, 3);
	ck_assert_str_eq(run.err, "rumor: rumord lost its state during the dump\n");
	ck_assert_str_eq(after_first_line(run.out), "");
}
END_TEST

START_TEST(a_file_takes_the_place_of_the_old_one_when_it_is_whole)
{
	char folder[] = "/tmp/test_cli_dump.XXXXXX";
	char path[64];
	char content[512] = "";
	struct stat file;

	ck_assert_ptr_nonnull(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/d", folder);

	struct run run =
		RUN_WITH(ANSWERS(STATUS, RESULT(2, "{\"items\":[]}"), STATUS_OF(3, "")),
			"dump", "-o", path);

	ASSERT_RUN(run, 0, "", "");
	ck_assert_int_eq(stat(path, &file), 0);
	ck_assert_uint_eq(file.st_mode & 07777, 0600);
	run = RUN_WITH(ANSWERS(STATUS, HANG_UP), "dump", "--output", path);
	ck_assert_int_eq(run.status, 3);

	FILE *stream = fopen(path, "r");

	ck_assert_uint_gt(fread(content, 1, sizeof(content) - 1, stream), 0);
	fclose(stream);
	ck_assert_str_eq(after_first_line(content), END(0));
	unlink(path);
	/* Empty again: nothing was left beside it. */
	ck_assert_int_eq(rmdir(folder), 0);
}
END_TEST

/* --- load --- */

#define LOAD(answers, content, ...)      \
	(surroundings.input = (content), \
		run_with(answers, ANSWERS("load", "-", __VA_ARGS__)))

/* Without the reads that decide whether the node has to catch up with a majority. */
#define LOAD_LOCALLY(answers, content, ...) \
	LOAD(answers, content, "--wait", "local", __VA_ARGS__)

#define ITEM(key, value) \
	"{\"key\":\"" key "\",\"value\":\"" value "\",\"version\":\"5\"}\n"

START_TEST(what_is_absent_is_added_only_while_it_is)
{
	struct run run = LOAD_LOCALLY(ANSWERS(INFO, RESULT(2, "{}"), RESULT(3, "{}")),
		BEGIN ITEM("a", "1") ITEM("b", "2") END(2), "--json");

	ASSERT_RUN(run, 0,
		"{\"add\":2,\"change\":0,\"same\":0,\"keep\":0,\"expired\":0,"
		"\"foreign\":0,\"refused\":0,\"newer_here\":0}\n",
		"");
	ck_assert_uint_eq(fake.request_count, 3);
	ck_assert_ptr_nonnull(
		strstr(fake.requests[1], "{\"key\":\"a\",\"if_absent\":true,\"wait\":"
					 "\"local\",\"value\":\"1\"}"));
}
END_TEST

#define EARLY_INFO                                                               \
	RESULT(1, "{\"initialized\":false,\"synced\":false,\"limits\":{\"value_" \
		  "bytes\":1024}}")

START_TEST(a_load_waits_for_the_sync_and_one_quorum)
{
	struct run run = LOAD(ANSWERS(EARLY_INFO, RESULT(2, "{}"), ABSENT(3),
				      RESULT(4, "{}"), RESULT(5, "{}")),
		ITEM("a", "1"), NULL);

	ck_assert_int_eq(run.status, 0);
	ASSERT_REQUEST(fake, 1, "\"cluster.wait\"");
	ASSERT_REQUEST(fake, 3, "\"wait\":\"majority\"");
	ASSERT_REQUEST(fake, 4, "\"if_absent\":true,\"wait\":\"local\"");
}
END_TEST

START_TEST(a_load_without_a_cluster_needs_wait_local)
{
	struct run run = LOAD(ANSWERS(EARLY_INFO, ERROR(2, 4, "timeout", "no cluster")),
		ITEM("a", "1"), NULL);

	ck_assert_int_eq(run.status, 4);
	ck_assert_ptr_nonnull(strstr(run.err, "no cluster\nrumor: nothing was loaded"));
	ck_assert_ptr_nonnull(strstr(run.err, "--wait local"));
	run = LOAD(ANSWERS(EARLY_INFO, RESULT(2, "{}")), ITEM("a", "1"), "--wait",
		"local");
	ck_assert_int_eq(run.status, 0);
	ASSERT_REQUEST(fake, 1, "\"kv.set\"");
}
END_TEST

START_TEST(only_what_is_there_is_looked_at)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, THERE_NOT_ABSENT(2), RESULT(3, "{}"), THERE_NOT_ABSENT(4),
			THERE(5, "1", "6"), THERE(6, "old", "4")),
		BEGIN ITEM("a", "1") ITEM("b", "1") ITEM("c", "1") END(3), "--json");

	ck_assert_int_eq(run.status, 1);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":1,\"change\":0,\"same\":1,"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"keep\":1"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"newer_here\":0"));
	ck_assert_uint_eq(fake.request_count, 6);
	ck_assert_ptr_nonnull(strstr(fake.requests[4], "\"kv.get\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[4], "\"key\":\"a\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[5], "\"key\":\"c\""));
}
END_TEST

START_TEST(what_goes_while_it_is_looked_at_is_added)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, THERE_NOT_ABSENT(2), ABSENT(3), RESULT(4, "{}")),
		BEGIN ITEM("a", "1") END(1), "--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":1"));
	ck_assert_ptr_nonnull(strstr(fake.requests[3], "\"if_absent\":true"));
}
END_TEST

START_TEST(what_may_be_replaced_is_looked_at_first)
{
	struct run run = LOAD(ANSWERS(INFO, ABSENT(2), RESULT(3, "{}")),
		BEGIN ITEM("a", "1") END(1), "--overwrite", "--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"kv.get\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[2], "\"if_absent\":true"));
}
END_TEST

START_TEST(what_is_otherwise_is_replaced_only_where_that_is_asked_for)
{
	struct run run = LOAD(ANSWERS(INFO, THERE_NOT_ABSENT(2), THERE(3, "old", "6")),
		BEGIN ITEM("a", "1") END(1), "--json");

	ck_assert_int_eq(run.status, 1);
	ck_assert_ptr_nonnull(strstr(run.out, "\"keep\":1"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"newer_here\":1"));
	ck_assert_ptr_nonnull(strstr(run.err, "--overwrite"));
	ck_assert_uint_eq(fake.request_count, 3);

	run = LOAD(ANSWERS(INFO, THERE(2, "old", "6"), RESULT(3, "{}")),
		BEGIN ITEM("a", "1") END(1), "--overwrite");
	ASSERT_RUN(run, 0,
		"added 0, changed 1, same 0, kept 0, expired 0, facts of others 0, "
		"refused 0\n",
		"");
	ck_assert_ptr_nonnull(
		strstr(fake.requests[2], "{\"key\":\"a\",\"if_version\":\"6\",\"wait\":"
					 "\"local\",\"value\":\"1\"}"));
}
END_TEST

START_TEST(a_dry_run_tells_of_each_and_writes_nothing)
{
	struct run run = LOAD(ANSWERS(INFO, ABSENT(2), THERE(3, "1", "6"),
				      THERE(4, "2", "6"), ABSENT(5)),
		BEGIN ITEM("a", "1") ITEM("b", "1") ITEM("c", "1") ITEM("@web2/d", "1")
			END(4),
		"-n", "--overwrite");

	ck_assert_int_eq(run.status, 0);
	ck_assert_str_eq(run.out,
		"add     a\nsame    b\nchange  c\nforeign @web2/d\n"
		"would be: added 1, changed 1, same 1, kept 0, expired 0, facts of "
		"others 1, refused 0\n");
	ck_assert_uint_eq(fake.request_count, 5);
}
END_TEST

START_TEST(what_somebody_writes_meanwhile_stays)
{
	struct run run = LOAD_LOCALLY(ANSWERS(INFO, THERE_NOT_ABSENT(2), ABSENT(3),
					      ERROR(4, 5, "conflict", "somebody")),
		BEGIN ITEM("a", "1") END(1), "--json");

	ck_assert_int_eq(run.status, 1);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":0"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"keep\":1"));
}
END_TEST

START_TEST(what_is_refused_for_now_is_tried_again)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, RESULT(2, "{}"), ERROR(3, 7, "rate", "slower"),
			ERROR(4, 7, "busy", "later"), RESULT(5, "{}")),
		BEGIN ITEM("a", "1") ITEM("b", "1") END(2), "--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":2"));
	ck_assert_str_eq(run.err, "");
	ck_assert_uint_eq(fake.request_count, 5);
}
END_TEST

START_TEST(what_is_refused_for_ever_ends_the_loading)
{
	struct run run = LOAD(
		ANSWERS(INFO, ERROR(2, 7, "rate", "slower"),
			ERROR(3, 7, "rate", "slower"), ERROR(4, 7, "rate", "slower")),
		BEGIN ITEM("a", "1") END(1), "--timeout", "50ms");

	ck_assert_int_eq(run.status, 7);
	ck_assert_str_eq(
		run.err, "rumor: the daemon is not accepting writes: slower\n");
}
END_TEST

START_TEST(pauses_do_not_add_up_while_it_goes_on)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, ERROR(2, 7, "rate", "slower"), THERE_NOT_ABSENT(3),
			ABSENT(4), ERROR(5, 7, "rate", "slower"), RESULT(6, "{}")),
		BEGIN ITEM("a", "1") END(1), "--json", "--timeout", "90ms");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":1"));
}
END_TEST

START_TEST(one_key_that_is_refused_does_not_stop_the_others)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, ERROR(2, 7, "quota", "full"), RESULT(3, "{}")),
		BEGIN ITEM("a", "1") ITEM("b", "1") END(2), "--json");

	ck_assert_int_eq(run.status, 7);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":1"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"refused\":1"));
	ck_assert_str_eq(run.err, "rumor: standard input:2: a: full\n");
}
END_TEST

START_TEST(what_would_be_said_of_every_key_is_said_once)
{
	struct run run =
		LOAD(ANSWERS(INFO, ERROR(2, 7, "left", "the node is leaving"), SILENCE),
			BEGIN ITEM("a", "1") ITEM("b", "1") END(2), "--json");

	ck_assert_int_eq(run.status, 7);
	ck_assert_str_eq(run.err, "rumor: a: the node is leaving\n");
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":0"));
}
END_TEST

START_TEST(what_has_expired_is_left_out_and_what_will_is_written_so)
{
	struct run run = LOAD_LOCALLY(ANSWERS(INFO, RESULT(2, "{}")),
		BEGIN
		"{\"key\":\"a\",\"value\":\"1\",\"expires\":\"2001-01-01T00:00:00Z\"}\n"
		"{\"key\":\"b\",\"value_b64\":\"/w==\",\"expires\":"
		"\"9999-12-31T23:59:59.999Z\"}\n" END(2),
		"--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":1"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"expired\":1"));
	ck_assert_uint_eq(fake.request_count, 2);
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"ttl_ms\":25"));
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"value_b64\":\"/w==\""));
}
END_TEST

START_TEST(facts_of_this_node_are_its_own_to_write)
{
	struct run run = LOAD_LOCALLY(
		ANSWERS(INFO, RESULT(2, "{}"), ABSENT(3), ABSENT(4), RESULT(5, "{}")),
		BEGIN ITEM("@web1/a", "1") ITEM("@web12/a", "1") ITEM("@web/a", "1")
			ITEM("@self/b", "1") END(4),
		"--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":2"));
	ck_assert_ptr_nonnull(strstr(run.out, "\"foreign\":2"));
	ck_assert_uint_eq(fake.request_count, 5);
}
END_TEST

START_TEST(what_a_program_holds_is_not_loaded)
{
	struct run run = LOAD(ANSWERS(INFO),
		"{\"key\":\"e\",\"value\":\"1\",\"ephemeral\":true}\n", "--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

START_TEST(lines_of_json_need_no_beginning_and_no_end)
{
	struct run run = LOAD_LOCALLY(ANSWERS(INFO, RESULT(2, "{}"), RESULT(3, "{}")),
		"{\"key\":\"a\",\"value\":\"1\"}\n" ITEM("b", "2"), "--json");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":2"));
}
END_TEST

#define KEYS                                                                 \
	"{\"items\":[{\"key\":\"p/a\"},{\"key\":\"p/b\"},{\"key\":\"p/c\"}," \
	"{\"key\":\"p/lock\",\"ephemeral\":true}]}"

START_TEST(a_mirror_removes_what_was_not_read)
{
	const char *content = ITEM("p/a", "1") "{\"dump\":\"end\"}\n";
	struct run run = LOAD(ANSWERS(INFO, THERE(2, "1", "6"), RESULT(3, KEYS),
				      RESULT(4, "{}"), ABSENT(5)),
		content, "--mirror", "p/");

	ASSERT_RUN(run, 0,
		"added 0, changed 0, same 1, kept 0, expired 0, facts of others 0, "
		"refused 0, removed 1\n",
		"");
	ck_assert_ptr_nonnull(strstr(fake.requests[2], "\"prefix\":\"p/\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[3], "\"kv.delete\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[3], "{\"key\":\"p/b\"}"));
	ck_assert_ptr_nonnull(strstr(fake.requests[4], "{\"key\":\"p/c\"}"));

	run = LOAD(ANSWERS(INFO, THERE(2, "1", "6"), RESULT(3, KEYS)), content, "-n",
		"--mirror", "p/");
	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "remove  p/b\nremove  p/c\n"));
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

START_TEST(a_mirror_removes_nothing_without_an_end)
{
	struct run run = LOAD(ANSWERS(INFO), ITEM("p/a", "1"), "--mirror", "p/");

	ck_assert_int_eq(run.status, 2);
	ck_assert_str_eq(run.err,
		"rumor: standard input may be truncated, so nothing was "
		"loaded; end it with the line {\"dump\":\"end\"}\n");
	ck_assert_uint_eq(fake.request_count, 1);
	run = LOAD(ANSWERS(INFO), "", "--mirror", "p/");
	ck_assert_int_eq(run.status, 2);
	run = LOAD(ANSWERS(INFO), "{\"dump\":\"end\"}\n", "--mirror", "");
	ck_assert_int_eq(run.status, 2);
	ck_assert_uint_eq(fake.request_count, 0);
}
END_TEST

START_TEST(a_file_that_is_one_endless_line_is_refused)
{
	struct run run = RUN_WITH(ANSWERS(INFO), "load", "/dev/zero");

	ck_assert_int_eq(run.status, 2);
	ck_assert_str_eq(run.err,
		"rumor: /dev/zero:1: not UTF-8 text (NUL byte); if it is "
		"UTF-16, convert it with: iconv -f UTF-16 -t UTF-8\n");
}
END_TEST

START_TEST(what_cannot_be_read_is_refused)
{
	struct run run = RUN_WITH(ANSWERS(INFO), "load", "/tmp");

	ck_assert_int_eq(run.status, 2);
	ck_assert_str_eq(run.err, "rumor: cannot read /tmp: Is a directory\n");
	run = RUN_WITH(ANSWERS(INFO), "load", "/nowhere/at/all");
	ck_assert_int_eq(run.status, 2);
	ck_assert_str_eq(run.err,
		"rumor: cannot read /nowhere/at/all: No such file or directory\n");
}
END_TEST

START_TEST(the_last_line_needs_no_newline)
{
	struct run run = LOAD_LOCALLY(ANSWERS(INFO, RESULT(2, "{}")),
		BEGIN ITEM("a", "1") "{\"dump\":\"end\",\"count\":1}", "--json");

	ck_assert_str_eq(run.err, "");
	ck_assert_int_eq(run.status, 0);
}
END_TEST

START_TEST(nothing_is_loaded_before_a_broken_line)
{
	struct run run = LOAD(ANSWERS(INFO), BEGIN ITEM("a", "1") "{", "--json");

	ck_assert_int_eq(run.status, 2);
	ck_assert_ptr_nonnull(strstr(run.out, "\"add\":0"));
	ck_assert_ptr_nonnull(strstr(run.err, "standard input:3: invalid JSON"));
	ck_assert_uint_eq(fake.request_count, 1);
}
END_TEST

#define INFO_WITH_ACCESS                                       \
	RESULT(1, "{\"node\":\"web1\",\"access\":["            \
		  "{\"access\":\"read\",\"prefix\":\"p/\"},"   \
		  "{\"access\":\"write\",\"prefix\":\"p/a\"}," \
		  "{\"access\":\"write\",\"prefix\":\"@self\"}]}")

START_TEST(a_key_that_the_user_may_not_write_stops_all)
{
	struct run run = LOAD(ANSWERS(INFO_WITH_ACCESS),
		ITEM("p/a", "1") ITEM("@web1/a", "1") ITEM("p/b", "1"), "--json");

	ck_assert_int_eq(run.status, 6);
	ck_assert_str_eq(run.err,
		"rumor: standard input:3: p/b: this user may not write "
		"this key (use sudo, join the group rumord-write, or see "
		"control.rules)\n");
	ck_assert_uint_eq(fake.request_count, 1);

	run = LOAD(ANSWERS(INFO_WITH_ACCESS), ITEM("p/a", "1") ITEM("@web2/a", "1"),
		"--json");
	ck_assert_int_eq(run.status, 6);
	ck_assert_uint_eq(fake.request_count, 1);

	run = LOAD(ANSWERS(INFO_WITH_ACCESS, RESULT(2, KEYS)), ITEM("p/a", "1") END(1),
		"--mirror", "p/");
	ck_assert_int_eq(run.status, 6);
	ck_assert_ptr_nonnull(strstr(run.err, "p/b: this user may not remove"));
	ck_assert_uint_eq(fake.request_count, 2);
}
END_TEST

START_TEST(a_key_that_does_not_change_need_not_be_writable)
{
	struct run run = LOAD(ANSWERS(INFO_WITH_ACCESS, ABSENT(2), THERE(3, "1", "6"),
				      ABSENT(4), THERE(5, "1", "6"), RESULT(6, "{}")),
		ITEM("p/a", "1") ITEM("p/b", "1"), "--overwrite");

	ck_assert_int_eq(run.status, 0);
	run = LOAD(ANSWERS(INFO_WITH_ACCESS, ABSENT(2), THERE(3, "other", "6")),
		ITEM("p/a", "1") ITEM("p/b", "1"), "--overwrite");
	ck_assert_int_eq(run.status, 6);
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

START_TEST(a_removal_is_retried_if_the_daemon_is_busy)
{
	struct run run =
		LOAD(ANSWERS(INFO, RESULT(2, "{\"items\":[{\"key\":\"p/a\"}]}"),
			     ERROR(3, 7, "rate", "slower"), RESULT(4, "{}")),
			END(0), "--mirror", "p/");

	ck_assert_int_eq(run.status, 0);
	ck_assert_ptr_nonnull(strstr(run.out, "removed 1"));
}
END_TEST

START_TEST(a_mirror_does_not_rely_on_the_order_of_the_list)
{
	struct run run = LOAD(
		ANSWERS(INFO, THERE(2, "1", "6"),
			RESULT(3, "{\"items\":[{\"key\":\"p/b\"},{\"key\":\"p/a\"}]}")),
		ITEM("p/a", "1") END(1), "-n", "--mirror", "p/");

	ck_assert_ptr_nonnull(strstr(run.out, "remove  p/b\nwould be"));
}
END_TEST

START_TEST(a_key_is_escaped_in_rows_and_messages)
{
	struct run run = LOAD(ANSWERS(INFO), ITEM("a\\u001b[2J", "1"), "-n");

	ck_assert_int_eq(run.status, 7);
	ck_assert_ptr_nonnull(strstr(run.out, "refused a\\x1b[2J\n"));
	ck_assert_ptr_nonnull(strstr(run.err, "standard input:1: a\\x1b[2J: "));

	run = LOAD(ANSWERS(INFO), "{\"key\":\"/w==\",\"value\":\"\"}", "-n", "--json",
		"--format", "etcd");
	ck_assert_ptr_nonnull(
		strstr(run.out, "{\"key\":\"\\\\xff\",\"action\":\"refused\"}"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_dump");
	TCase *tcase = add_case(suite, "cli_dump");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_dump_has_a_beginning_all_items_and_an_end);
	tcase_add_test(tcase, what_a_program_holds_is_not_dumped);
	tcase_add_test(tcase, a_dump_that_breaks_off_has_no_end);
	tcase_add_test(tcase, a_dump_of_two_states_has_no_end);
	tcase_add_test(tcase, a_file_takes_the_place_of_the_old_one_when_it_is_whole);
	tcase_add_test(tcase, what_is_absent_is_added_only_while_it_is);
	tcase_add_test(tcase, a_load_waits_for_the_sync_and_one_quorum);
	tcase_add_test(tcase, a_load_without_a_cluster_needs_wait_local);
	tcase_add_test(tcase, only_what_is_there_is_looked_at);
	tcase_add_test(tcase, what_goes_while_it_is_looked_at_is_added);
	tcase_add_test(tcase, what_may_be_replaced_is_looked_at_first);
	tcase_add_test(
		tcase, what_is_otherwise_is_replaced_only_where_that_is_asked_for);
	tcase_add_test(tcase, a_dry_run_tells_of_each_and_writes_nothing);
	tcase_add_test(tcase, what_somebody_writes_meanwhile_stays);
	tcase_add_test(tcase, what_is_refused_for_now_is_tried_again);
	tcase_add_test(tcase, what_is_refused_for_ever_ends_the_loading);
	tcase_add_test(tcase, pauses_do_not_add_up_while_it_goes_on);
	tcase_add_test(tcase, one_key_that_is_refused_does_not_stop_the_others);
	tcase_add_test(tcase, what_would_be_said_of_every_key_is_said_once);
	tcase_add_test(tcase, what_has_expired_is_left_out_and_what_will_is_written_so);
	tcase_add_test(tcase, facts_of_this_node_are_its_own_to_write);
	tcase_add_test(tcase, what_a_program_holds_is_not_loaded);
	tcase_add_test(tcase, lines_of_json_need_no_beginning_and_no_end);
	tcase_add_test(tcase, a_mirror_removes_what_was_not_read);
	tcase_add_test(tcase, a_mirror_removes_nothing_without_an_end);
	tcase_add_test(tcase, a_file_that_is_one_endless_line_is_refused);
	tcase_add_test(tcase, what_cannot_be_read_is_refused);
	tcase_add_test(tcase, the_last_line_needs_no_newline);
	tcase_add_test(tcase, nothing_is_loaded_before_a_broken_line);
	tcase_add_test(tcase, a_key_that_the_user_may_not_write_stops_all);
	tcase_add_test(tcase, a_key_that_does_not_change_need_not_be_writable);
	tcase_add_test(tcase, a_removal_is_retried_if_the_daemon_is_busy);
	tcase_add_test(tcase, a_mirror_does_not_rely_on_the_order_of_the_list);
	tcase_add_test(tcase, a_key_is_escaped_in_rows_and_messages);
	return run_suite(suite);
}
