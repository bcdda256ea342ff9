/* SPDX-License-Identifier: MIT */
#include "control/health/figures.h"

#include <ctype.h>
#include <errno.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include <event2/buffer.h>

#include "base/mem.h"
#include "control/health/figure_table.h"
#include "one_world.h"
#include "run.h"

/* What server.metrics gives now; free() it. */
static char *
metrics(void)
{
	json_t *result = world_result(&world, "server.metrics", "{}");
	char *text = mem_copy_string(text_at(result, "text"));

	ck_assert_str_eq(text_at(result, "content_type"),
		"text/plain; version=0.0.4; charset=utf-8");
	json_decref(result);
	return text;
}

/* --- a reader of the format --- */

#define FAMILY_COUNT_MAX 100
#define SAMPLE_COUNT_MAX 200
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_"

struct exposed {
	char *families[FAMILY_COUNT_MAX];
	size_t family_count;
	bool has_type; /* of the last family */
	bool is_counter;
	char *samples[SAMPLE_COUNT_MAX]; /* names with their labels */
	size_t sample_count;
	size_t sample_count_before; /* when the last family began */
};

static char *
cut(const char *text, size_t len)
{
	char *copy = mem_new(len + 1);

	memcpy(copy, text, len);
	return copy;
}

static void
add_once(char **list, size_t *count, size_t count_max, char *text)
{
	for (size_t i = 0; i < *count; i++)
		ck_assert_str_ne(list[i], text);
	ck_assert_uint_lt(*count, count_max);
	list[(*count)++] = text;
}

static bool
ends_with(const char *text, const char *end)
{
	size_t len = strlen(text);
	size_t end_len = strlen(end);

	return len >= end_len && strcmp(text + len - end_len, end) == 0;
}

static void
check_family_has_samples(const struct exposed *exposed)
{
	if (exposed->family_count > 0) {
		ck_assert_msg(exposed->sample_count > exposed->sample_count_before,
			"no sample of %s",
			exposed->families[exposed->family_count - 1]);
	}
}

static void
read_help(struct exposed *exposed, const char *line)
{
	size_t name_len = strspn(line, NAME_CHARACTERS);

	check_family_has_samples(exposed);
	ck_assert_msg(strncmp(line, "rumord_", 7) == 0, "%s", line);
	ck_assert_int_eq(line[name_len], ' ');
	ck_assert_msg(ends_with(line, ".") && strlen(line) > name_len + 3, "%s", line);
	add_once(exposed->families, &exposed->family_count, FAMILY_COUNT_MAX,
		cut(line, name_len));
	exposed->has_type = false;
	exposed->sample_count_before = exposed->sample_count;
}

static void
read_type(struct exposed *exposed, const char *line)
{
	const char *family = exposed->families[exposed->family_count - 1];
	size_t name_len = strlen(family);

	ck_assert_uint_gt(exposed->family_count, 0);
	ck_assert_msg(!exposed->has_type, "%s", line);
	ck_assert_msg(strncmp(line, family, name_len) == 0, "%s", line);
	exposed->is_counter = strcmp(line + name_len, " counter") == 0;
	ck_assert(exposed->is_counter || strcmp(line + name_len, " gauge") == 0);
	ck_assert_msg(ends_with(family, "_total") == exposed->is_counter, "%s", family);
	exposed->has_type = true;
}

/* Where the labels end. */
static const char *
read_labels(const char *at)
{
	while (*at == '{' || *at == ',') {
		size_t name_len = strspn(at + 1, NAME_CHARACTERS);

		ck_assert_uint_gt(name_len, 0);
		at += 1 + name_len;
		ck_assert_int_eq(strncmp(at, "=\"", 2), 0);
		for (at += 2; *at != '"'; at++) {
			ck_assert_int_ne(*at, '\0');
			if (*at == '\\') {
				at++;
				ck_assert_ptr_nonnull(strchr("\\\"n", *at));
			}
		}
		at++;
	}
	if (at[0] == '}')
		at++;
	return at;
}

static void
read_sample(struct exposed *exposed, const char *line)
{
	const char *family = exposed->families[exposed->family_count - 1];
	size_t name_len = strspn(line, NAME_CHARACTERS);
	const char *end = read_labels(line + name_len);
	char *rest;

	ck_assert(exposed->has_type);
	ck_assert_uint_eq(name_len, strlen(family));
	ck_assert_int_eq(strncmp(line, family, name_len), 0);
	ck_assert_msg(*end == ' ', "%s", line);
	ck_assert_msg(isdigit((unsigned char)end[1]) || end[1] == '-', "%s", line);
	errno = 0;

	double value = strtod(end + 1, &rest);

	ck_assert_msg(*rest == '\0' && errno == 0, "%s", line);
	ck_assert_msg(value >= 0 || !exposed->is_counter, "%s", line);
	add_once(exposed->samples, &exposed->sample_count, SAMPLE_COUNT_MAX,
		cut(line, (size_t)(end - line)));
}

/* Everything that is wrong with the text fails. */
static void
read_exposed(struct exposed *exposed, char *text)
{
	*exposed = (struct exposed){0};
	ck_assert(ends_with(text, "\n"));
	for (char *line = text; *line != '\0';) {
		char *end = strchr(line, '\n');

		*end = '\0';
		if (strncmp(line, "# HELP ", 7) == 0)
			read_help(exposed, line + 7);
		else if (strncmp(line, "# TYPE ", 7) == 0)
			read_type(exposed, line + 7);
		else
			read_sample(exposed, line);
		line = end + 1;
	}
	check_family_has_samples(exposed);
}

static void
forget(struct exposed *exposed)
{
	for (size_t i = 0; i < exposed->family_count; i++)
		free(exposed->families[i]);
	for (size_t i = 0; i < exposed->sample_count; i++)
		free(exposed->samples[i]);
}

/* --- the method --- */

START_TEST(each_sample_is_described_once_and_is_a_number)
{
	char *text = metrics();
	struct exposed exposed;

	read_exposed(&exposed, text);
	ck_assert_uint_gt(exposed.family_count, 40);
	ck_assert_uint_gt(exposed.sample_count,
		exposed.family_count + MEMBER_STATE_COUNT + DROP_COUNT - 1);
	forget(&exposed);
	free(text);
}
END_TEST

static void
check_line(const char *text, const char *line)
{
	size_t len = strlen(line);
	const char *at = text;

	while (strncmp(at, line, len) != 0 || at[len] != '\n') {
		const char *end = strchr(at, '\n');

		ck_assert_msg(end != NULL, "no line %s", line);
		at = end + 1;
	}
}

START_TEST(the_samples_tell_what_the_status_tells)
{
	static const char *const lines[] = {
		"rumord_info{node=\"web1\",cluster=\"test\",version=\"0.0.1\"} 1",
		"rumord_start_time_seconds 1799999995.123000",
		"rumord_tombstones_left_out_total 0",
		"rumord_members{state=\"alive\"} 1",
		"rumord_members{state=\"dead\"} 0",
		"rumord_keys 1",
		"rumord_loop_delay_max_seconds 0.020500",
		"rumord_loop_delay_recent_seconds 0.001250",
		"rumord_clock_offset_seconds 0.000000",
		"rumord_drops_total{reason=\"malformed\"} 0",
		"rumord_drops_total{reason=\"oversized\"} 3",
		"rumord_drops_total{reason=\"unsent\"} 4",
		"rumord_control_requests_total 2",
		"rumord_control_lines_malformed_total 1",
	};

	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"x\"}");
	json_decref(world_ask(&world, "nonsense\n"));

	char *text = metrics();

	for (size_t i = 0; i < countof(lines); i++)
		check_line(text, lines[i]);
	free(text);
}
END_TEST

START_TEST(the_disk_is_told_of_with_its_troubles)
{
	static const char *const lines[] = {
		"rumord_storage_kept 1",
		"rumord_storage_failing 1",
		"rumord_storage_waiting 4096",
		"rumord_storage_file_bytes 18446744073709551615",
		"rumord_storage_commits_total 17",
		"rumord_storage_failures_total 5",
		"rumord_storage_commit_last_seconds 0.001500",
		"rumord_storage_commit_max_seconds 2.000001",
		"rumord_stale_since_timestamp_seconds 0.000000",
	};

	world.disk = (struct disk){
		.path = "/var/lib/rumord",
		.failing = true,
		.reason = "no space",
		.waiting = 4096,
		.file_size = UINT64_MAX,
		.commit_count = 17,
		.failure_count = 5,
		.commit_last_us = 1500,
		.commit_longest_us = 2000001,
		.stale_since_ms = 1699999999001,
	};

	char *text = metrics();

	for (size_t i = 0; i < countof(lines); i++)
		check_line(text, lines[i]);
	free(text);
}
END_TEST

START_TEST(an_old_state_is_told_with_its_time)
{
	static const struct figures figures = {
		.status = {.name = "web1", .cluster = "test"},
		.control = {.host = {.software = "0.0.1"}},
		.disk = {.stale_since_ms = 1699999999001},
	};
	struct evbuffer *text = evbuffer_new();

	figures_write_metrics(&figures, text);
	evbuffer_add(text, "", 1);
	check_line((const char *)evbuffer_pullup(text, -1),
		"rumord_stale_since_timestamp_seconds 1699999999.001000");
	evbuffer_free(text);
}
END_TEST

START_TEST(the_verdict_has_a_sample_for_each_reason)
{
	static const char *const lines[] = {
		"rumord_ok 0",
		"rumord_reason{reason=\"disk\",kind=\"problem\"} 1",
		"rumord_reason{reason=\"alone\",kind=\"problem\"} 0",
		"rumord_reason{reason=\"clock\",kind=\"note\"} 0",
	};

	world.disk.failing = true;

	char *text = metrics();

	for (size_t i = 0; i < countof(lines); i++)
		check_line(text, lines[i]);
	free(text);
}
END_TEST

START_TEST(without_a_disk_there_is_nothing_to_tell_of_it)
{
	struct exposed exposed;

	world.disk = (struct disk){.reason = ""};

	char *text = metrics();

	check_line(text, "rumord_storage_kept 0");
	ck_assert_ptr_null(strstr(text, "rumord_storage_failing"));
	ck_assert_ptr_null(strstr(text, "rumord_storage_commits_total"));
	read_exposed(&exposed, text);
	forget(&exposed);
	free(text);
}
END_TEST

START_TEST(metrics_are_given_on_the_read_only_socket)
{
	json_t *answers = world_ask_at(&world, world.read_only_path,
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"server.metrics\"}\n");

	check_result(answer_at(answers, 0));
	json_decref(answers);
}
END_TEST

/* --- the format --- */

START_TEST(labels_are_escaped_and_times_keep_their_sign)
{
	struct evbuffer *text = evbuffer_new();
	const char *wanted = "x=\"quo\\\"te\\\\and\\nline\" y=\"\" -1.500000 "
			     "-9223372036854.775808";

	metrics_put_label(text, "x", "quo\"te\\and\nline");
	evbuffer_add(text, " ", 1);
	metrics_put_label(text, "y", "");
	evbuffer_add(text, " ", 1);
	metrics_put_time(text, -1500000);
	evbuffer_add(text, " ", 1);
	metrics_put_time(text, INT64_MIN);
	evbuffer_add(text, "", 1);
	ck_assert_str_eq((const char *)evbuffer_pullup(text, -1), wanted);
	evbuffer_free(text);
}
END_TEST

static void
add_metrics(Suite *suite)
{
	TCase *tcase = add_case(suite, "metrics");

	tcase_add_checked_fixture(tcase, world_set_up, world_tear_down);
	tcase_add_test(tcase, each_sample_is_described_once_and_is_a_number);
	tcase_add_test(tcase, the_samples_tell_what_the_status_tells);
	tcase_add_test(tcase, the_disk_is_told_of_with_its_troubles);
	tcase_add_test(tcase, an_old_state_is_told_with_its_time);
	tcase_add_test(tcase, the_verdict_has_a_sample_for_each_reason);
	tcase_add_test(tcase, without_a_disk_there_is_nothing_to_tell_of_it);
	tcase_add_test(tcase, metrics_are_given_on_the_read_only_socket);
}

static void
add_format(Suite *suite)
{
	tcase_add_test(add_case(suite, "format"),
		labels_are_escaped_and_times_keep_their_sign);
}

int
main(void)
{
	Suite *suite = suite_create("metrics");

	add_metrics(suite);
	add_format(suite);
	return run_suite(suite);
}
