/* SPDX-License-Identifier: MIT */
#include "os/log.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/now.h"
#include "daemon/loop/notices.h"
#include "gossip/types.h"
#include "run.h"

/* Each test is a process of its own, so its standard error can be this pipe. */
static int reader;
static FILE *log_text;

static void
set_up(void)
{
	int ends[2];

	ck_assert_int_eq(pipe(ends), 0);
	ck_assert_int_eq(dup2(ends[1], STDERR_FILENO), STDERR_FILENO);
	close(ends[1]);
	reader = ends[0];
	log_text = fdopen(reader, "r");
}

static void
tear_down(void)
{
	fclose(log_text);
}

/* The next line without its time, and "" at the end. */
static const char *
next_line(void)
{
	static char line[256];
	char *text;

	if (fgets(line, sizeof(line), log_text) == NULL)
		return "";
	line[strcspn(line, "\n")] = '\0';
	text = strchr(line, ' ');
	ck_assert_ptr_nonnull(text);
	return text + 1;
}

START_TEST(lines_have_their_time_and_level)
{
	char line[64];

	log_message(LOG_WARNING, "%d is %s", 1, "one");
	ck_assert_ptr_nonnull(fgets(line, sizeof(line), log_text));
	ck_assert_uint_eq(
		strlen(line), strlen("2026-12-17T22:00:00.000Z warning: 1 is one\n"));
	ck_assert_str_eq(line + 23, "Z warning: 1 is one\n");
}
END_TEST

START_TEST(the_journal_gets_priorities)
{
	struct stat status;
	char stream[64];
	char line[64];

	ck_assert_int_eq(fstat(STDERR_FILENO, &status), 0);
	snprintf(stream, sizeof(stream), "%ju:%ju", (uintmax_t)status.st_dev,
		(uintmax_t)status.st_ino);
	setenv("JOURNAL_STREAM", stream, 1);
	log_message(LOG_ERR, "wrong");
	ck_assert_str_eq(fgets(line, sizeof(line), log_text), "<3>wrong\n");
	log_mistake(LOG_ERR, "a mistake");
	ck_assert_str_eq(fgets(line, sizeof(line), log_text), "<3>a mistake\n");
}
END_TEST

START_TEST(less_urgent_lines_are_left_out)
{
	log_set_level(LOG_WARNING);
	log_message(LOG_NOTICE, "left out");
	log_message(LOG_WARNING, "told");
	ck_assert_str_eq(next_line(), "warning: told");
}
END_TEST

START_TEST(control_characters_are_escaped)
{
	log_message(LOG_INFO, "member %s joined", "a\nb\x1b[2J\x9b\xc2\x9b\u200fü");
	ck_assert_str_eq(
		next_line(), "info: member a\\nb\\x1b[2J\\x9b\\u009b\\u200fü joined");
}
END_TEST

START_TEST(a_long_line_is_cut_between_escapes)
{
	char text[2 * PIPE_BUF] = "";

	memset(text, '\x1b', sizeof(text) - 1);
	log_message(LOG_INFO, "%s", text);
	ck_assert_ptr_nonnull(fgets(text, sizeof(text), log_text));
	ck_assert_uint_le(strlen(text), PIPE_BUF);
	ck_assert_str_eq(text + strlen(text) - strlen("\\x1b\n"), "\\x1b\n");
}
END_TEST

/* More than the pipe and all buffers take, while nobody reads. */
#define LINE_COUNT 20000

/* What was told and what was dropped is all that there was, in its order. */
START_TEST(nobody_waits_for_the_reader)
{
	static const char line[] = "info: line ";
	static const char notice[] =
		"warning: cannot write the log; messages dropped: ";
	uint64_t dropped;
	uint64_t told = 0;
	uint64_t count = 0;
	uint64_t next = 0;

	for (int i = 0; i < LINE_COUNT; i++)
		log_message(LOG_INFO, "line %d", i);
	log_flush();
	dropped = log_dropped_count();
	ck_assert_uint_gt(dropped, 0);
	ck_assert_uint_lt(dropped, LINE_COUNT);

	while (count + told < LINE_COUNT) {
		const char *text = next_line();

		if (strncmp(text, notice, strlen(notice)) == 0) {
			told += strtoul(text + strlen(notice), NULL, 10);
			continue;
		}
		ck_assert_int_eq(strncmp(text, line, strlen(line)), 0);
		ck_assert_uint_ge(strtoul(text + strlen(line), NULL, 10), next);
		next = strtoul(text + strlen(line), NULL, 10) + 1;
		count++;
	}
	ck_assert_uint_eq(count + told, LINE_COUNT);
	ck_assert_uint_eq(told, dropped);
	log_message(LOG_INFO, "on it goes");
	ck_assert_str_eq(next_line(), "info: on it goes");
}
END_TEST

START_TEST(a_shared_stream_may_be_told_not_to_wait)
{
	int flags = fcntl(STDERR_FILENO, F_GETFL);

	ck_assert_int_eq(fcntl(STDERR_FILENO, F_SETFL, flags | O_NONBLOCK), 0);
	fcntl(STDERR_FILENO, F_SETPIPE_SZ, 4096);
	for (int i = 0; i < 1000; i++)
		log_message(LOG_INFO, "line %d", i);
	for (int i = 0; i < 1000; i++) {
		char line[64];

		snprintf(line, sizeof(line), "info: line %d", i);
		ck_assert_str_eq(next_line(), line);
	}
	ck_assert_uint_eq(log_dropped_count(), 0);
}
END_TEST

/* A disk without room. */
START_TEST(what_cannot_be_written_is_told_later)
{
	int pipe_end = dup(STDERR_FILENO);
	int full = open("/dev/full", O_WRONLY);

	ck_assert_int_ge(full, 0);
	dup2(full, STDERR_FILENO);
	log_message(LOG_INFO, "lost");
	log_flush();
	ck_assert_uint_eq(log_dropped_count(), 1);
	dup2(pipe_end, STDERR_FILENO);
	log_message(LOG_INFO, "written");
	ck_assert_str_eq(next_line(), "info: written");
	ck_assert_str_eq(
		next_line(), "warning: cannot write the log; messages dropped: 1");
}
END_TEST

/* More than a kind has in a row, of a minute. */
static void
notice_many(struct notices *notices, enum notice_kind kind, uint64_t now_us)
{
	struct notice notice = {.kind = kind, .member = "web1"};

	for (int i = 0; i < NOTICE_ROW_COUNT + 1000; i++)
		notices_log(notices, &notice, now_us);
}

static size_t
count_lines(const char *end)
{
	size_t count = 0;

	log_message(LOG_INFO, "%s", end);
	while (strstr(next_line(), end) == NULL)
		count++;
	return count;
}

START_TEST(members_do_not_fill_the_log)
{
	struct notice notice = {.kind = NOTICE_MEMBER_DEAD, .member = "web1"};
	struct notices notices;

	notices_init(&notices);
	notice_many(&notices, NOTICE_MEMBER_DEAD, SECOND_US);
	ck_assert_uint_eq(count_lines("first"), NOTICE_ROW_COUNT + 1);
	notice_many(&notices, NOTICE_MEMBER_LEFT, SECOND_US);
	ck_assert_uint_eq(count_lines("second"), NOTICE_ROW_COUNT + 1);
	notices_log(&notices, &notice, 61 * SECOND_US);
	ck_assert_ptr_nonnull(strstr(
		next_line(), "no node can reach it (999 similar messages suppressed)"));
	for (uint64_t s = 62; s < 3662; s++)
		notices_log(&notices, &notice, s * SECOND_US);
	ck_assert_uint_le(count_lines("hour"), 61);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("log");
	TCase *tcase = add_case(suite, "log");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, lines_have_their_time_and_level);
	tcase_add_test(tcase, the_journal_gets_priorities);
	tcase_add_test(tcase, less_urgent_lines_are_left_out);
	tcase_add_test(tcase, control_characters_are_escaped);
	tcase_add_test(tcase, a_long_line_is_cut_between_escapes);
	tcase_add_test(tcase, nobody_waits_for_the_reader);
	tcase_add_test(tcase, a_shared_stream_may_be_told_not_to_wait);
	tcase_add_test(tcase, what_cannot_be_written_is_told_later);
	tcase_add_test(tcase, members_do_not_fill_the_log);
	return run_suite(suite);
}
