/* SPDX-License-Identifier: MIT */
/* What the history's thread discards, and the gaps that it reports instead. */
#include "storage/history.h"

#include <poll.h>
#include <stdio.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "format/revision.h"
#include "os/clock.h"
#include "run.h"
#include "storage_bench.h"

#define VALUE_LEN_MAX 8000

static struct storage_bench bench;
static struct history_settings settings;
static struct history *history;
static struct history_job job; /* the next one */

static void
start(void)
{
	ck_assert_int_eq(history_open(&settings, &history), ERR_OK);
	buffer_init(&job.queue, SIZE_MAX / 2);
}

static void
stop(void)
{
	ck_assert(history_close(history, job.queue, 0));
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	settings = (struct history_settings){
		.directory = bench.folder,
		.is_enabled = true,
		.version_count_max = 10,
		.age_max_ms = 3600 * SECOND_MS,
		.size_max = 2 << 20,
		.is_new_state = true,
	};
	start();
}

static void
tear_down(void)
{
	stop();
	storage_bench_fini(&bench);
}

static void
queue_change(const char *key, size_t value_len)
{
	static const uint8_t value[VALUE_LEN_MAX];
	const struct revision revision = {
		.key = bytes_of_string(key),
		.op = REVISION_CHANGE,
		.time_ms = clock_wall_ms(),
		.seen_ms = clock_wall_ms(),
		.before.stamp = 1,
		.after.stamp = 2,
		.value = bytes_of(value, value_len),
	};

	revision_put(&job.queue, &revision);
}

struct result {
	bool has_revision;
	bool has_gap[GAP_REASON_COUNT];
	struct history_stats stats;
};

/* Submits the job, with a query for the key. */
static struct result
query(const char *key)
{
	struct pollfd done = {.fd = history_fd(history), .events = POLLIN};
	struct result result = {0};
	struct history_page page;
	enum history_kind kind;
	struct bytes gaps;
	struct bytes data;
	struct gap gap;

	job.has_request = true;
	job.request = (struct history_request){
		.action = HISTORY_LIST, .key = bytes_of_string(key)};
	history_submit(history, &job);
	buffer_init(&job.queue, SIZE_MAX / 2);
	while (!history_poll(history, &page))
		ck_assert_int_eq(poll(&done, 1, -1), 1);
	ck_assert_int_eq(page.err, ERR_OK);
	result.has_revision = buffer_len(&page.revisions) > 0;
	gaps = buffer_bytes(&page.gaps);
	while (history_next(&gaps, &kind, &data) && gap_read(data, &gap))
		result.has_gap[gap.reason] = true;
	history_page_fini(&page);
	history_stats(history, &result.stats);
	return result;
}

START_TEST(a_queued_gap_is_reported)
{
	ck_assert(!query("key").has_gap[GAP_OVERFLOW]);
	gap_put(&job.queue,
		&(struct gap){.reason = GAP_OVERFLOW, .until_ms = clock_wall_ms()});
	ck_assert(query("key").has_gap[GAP_OVERFLOW]);
}
END_TEST

START_TEST(queries_do_not_make_the_file_grow)
{
	uint64_t size;

	queue_change("key", 1);
	size = query("key").stats.file_size;
	query("key");
	ck_assert_uint_eq(query("key").stats.file_size, size);
}
END_TEST

START_TEST(a_busy_prefix_does_not_evict_the_larger_value_of_another)
{
	char key[32];

	queue_change("quiet/key", VALUE_LEN_MAX);
	for (int i = 0; i < 600; i++) {
		snprintf(key, sizeof(key), "busy/%d", i);
		queue_change(key, VALUE_LEN_MAX / 2);
	}
	ck_assert(query("busy/0").has_gap[GAP_SIZE]);
	ck_assert(query("quiet/key").has_revision);
}
END_TEST

START_TEST(a_newly_excluded_prefix_is_removed_from_the_file)
{
	static const char *const excluded[] = {"secret/"};

	queue_change("secret/key", 1);
	queue_change("other/key", 1);
	ck_assert_uint_eq(query("other/key").stats.revision_count, 2);
	stop();
	settings.excluded = excluded;
	settings.excluded_count = 1;
	start();
	ck_assert_uint_eq(query("other/key").stats.revision_count, 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("history_limits");
	TCase *tcase = add_case(suite, "history_limits");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_queued_gap_is_reported);
	tcase_add_test(tcase, queries_do_not_make_the_file_grow);
	tcase_add_test(tcase, a_busy_prefix_does_not_evict_the_larger_value_of_another);
	tcase_add_test(tcase, a_newly_excluded_prefix_is_removed_from_the_file);
	return run_suite(suite);
}
