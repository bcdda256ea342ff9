/* SPDX-License-Identifier: MIT */
#include "storage/history.h"

#include <stdio.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/prng.h"
#include "format/revision.h"
#include "run.h"
#include "storage/history_compaction.h"
#include "storage/history_file.h"
#include "storage/history_gaps.h"
#include "storage/history_search.h"
#include "storage_bench.h"

#define KEY_COUNT 60
#define WRITE_COUNT 1500
#define VALUE_LEN_MAX 8000

static struct storage_bench bench;
static struct history_settings settings;
static struct history_file file;
static struct history_index saved;

static void
compact(uint64_t now_ms, const struct history_request *purge)
{
	ck_assert_int_eq(history_compact(&file, &(struct compaction){.now_ms = now_ms,
							.purge = purge}),
		ERR_OK);
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	settings = (struct history_settings){
		.directory = bench.folder,
		.is_enabled = true,
		.version_count_max = 10,
		.age_max_ms = 1000,
		.size_max = 2 << 20,
		.is_new_state = true,
	};
	history_file_open(&file, &settings);
	compact(0, NULL);
}

static void
tear_down(void)
{
	history_index_clear(&saved);
	history_file_close(&file);
	storage_bench_fini(&bench);
}

/* Versions are numbered by their time, and a value is filled with its version. */
static void
record(const char *key, uint64_t time_ms, uint64_t before, size_t value_len)
{
	static uint8_t value[VALUE_LEN_MAX];
	struct buffer queue;

	memset(value, (uint8_t)before, value_len);
	buffer_init(&queue, SIZE_MAX / 2);
	revision_put(
		&queue, &(struct revision){
				.key = bytes_of_string(key),
				.op = before != 0 ? REVISION_CHANGE : REVISION_CREATE,
				.time_ms = time_ms,
				.seen_ms = time_ms,
				.after = {.stamp = time_ms},
				.before = {.stamp = before},
				.value = bytes_of(value, before != 0 ? value_len : 0),
			});
	ck_assert_int_eq(history_file_append(&file, buffer_bytes(&queue)), ERR_OK);
	buffer_fini(&queue);
}

static struct history_page
search(struct history_request request, uint64_t now_ms)
{
	struct history_page page = {0};

	buffer_init(&page.revisions, SIZE_MAX / 2);
	buffer_init(&page.gaps, SIZE_MAX / 2);
	history_search(&file, &saved, &request, now_ms, &page);
	ck_assert_int_eq(page.err, ERR_OK);
	return page;
}

static bool
has_gap(const struct buffer *gaps, uint64_t time_ms)
{
	struct bytes rest = buffer_bytes(gaps);
	enum history_kind kind;
	struct bytes data;
	struct gap gap;

	while (history_next(&rest, &kind, &data))
		if (gap_read(data, &gap) && time_ms < gap.until_ms)
			return true;
	return false;
}

static bool
next_revision(struct bytes *queue, struct revision *ret_revision)
{
	enum history_kind kind;
	struct bytes data;

	return history_next(queue, &kind, &data) && revision_read(data, ret_revision);
}

/* --- against a model --- */

/* The key that was written at each time. */
static size_t written[WRITE_COUNT + 1];

static const char *
name_of(size_t key)
{
	static const char *const prefixes[] = {
		"big/", "big/", "small/", "other/", "bare"};
	static char name[32];

	snprintf(name, sizeof(name), "%s%zu", prefixes[key % 5], key);
	return name;
}

static uint64_t
version_at(size_t key, uint64_t time_ms)
{
	while (time_ms > 0 && written[time_ms] != key)
		time_ms--;
	return time_ms;
}

/* Returns whether the history has an answer, which must be right. */
static bool
check_version(size_t key, uint64_t time_ms, uint64_t now_ms)
{
	struct history_page page =
		search((struct history_request){.action = HISTORY_SINCE,
			       .key = bytes_of_string(name_of(key)),
			       .time_ms = time_ms},
			now_ms);
	struct bytes rest = buffer_bytes(&page.revisions);
	struct revision revision = {.before.stamp = version_at(key, now_ms)};
	bool is_known;

	next_revision(&rest, &revision);
	is_known = !revision.is_cut && !has_gap(&page.gaps, time_ms);
	if (is_known)
		ck_assert_uint_eq(revision.before.stamp, version_at(key, time_ms));
	for (size_t i = 0; i < revision.value.len; i += revision.value.len / 2 + 1)
		ck_assert_uint_eq(
			revision.value.data[i], (uint8_t)revision.before.stamp);
	history_page_fini(&page);
	return is_known;
}

START_TEST(an_earlier_state_is_right_or_in_a_gap)
{
	const struct history_request purge = {
		.key = bytes_of_string("other/"), .is_prefix = true};
	size_t known_count = 0;
	struct prng prng;

	prng_init(&prng, (uint64_t)_i + 1);
	settings.age_max_ms = _i == 0 ? 300 : 1000;
	settings.size_max = 1 << 20;
	for (uint64_t now_ms = 1; now_ms <= WRITE_COUNT; now_ms++) {
		size_t key = (size_t)prng_below(&prng, KEY_COUNT);

		record(name_of(key), now_ms, version_at(key, now_ms - 1),
			key % 5 < 2 ? VALUE_LEN_MAX : key);
		written[now_ms] = key;
		if (now_ms % 150 == 0)
			compact(now_ms, now_ms == 900 ? &purge : NULL);
		if (now_ms % 450 == 0) {
			history_file_close(&file);
			history_file_open(&file, &settings);
		}
		if (now_ms % 5 == 0)
			known_count += check_version(
				(size_t)prng_below(&prng, KEY_COUNT),
				now_ms - prng_below(&prng, now_ms < 700 ? now_ms : 700),
				now_ms);
	}
	ck_assert_uint_gt(known_count, 100);
	ck_assert_uint_lt(known_count, WRITE_COUNT / 5 - 30);
}
END_TEST

/* --- pages --- */

START_TEST(pages_have_each_key_once_and_in_order)
{
	struct history_request request = {.action = HISTORY_SINCE, .is_prefix = true};
	const size_t count = 13000;
	size_t page_count = 0;
	size_t found = 0;
	char after[REVISION_KEY_LEN_MAX];
	char key[32];

	for (size_t i = count; i-- > 0;) {
		snprintf(key, sizeof(key), "k/%05zu", i);
		record(key, 2, 1, i < 200 ? VALUE_LEN_MAX : 1);
	}
	do {
		struct history_page page = search(request, 2);
		struct bytes rest = buffer_bytes(&page.revisions);
		struct revision revision;

		ck_assert_uint_lt(rest.len, (1 << 20) + 2 * VALUE_LEN_MAX);
		while (next_revision(&rest, &revision)) {
			snprintf(key, sizeof(key), "k/%05zu", found++);
			if (!bytes_equal(revision.key, bytes_of_string(key)))
				ck_abort_msg("%s is missing", key);
		}
		memcpy(after, page.next, page.next_len);
		request.after = bytes_of(after, page.next_len);
		history_page_fini(&page);
		page_count++;
	} while (request.after.len > 0);
	ck_assert_uint_eq(found, count);
	ck_assert_uint_gt(page_count, 3);
}
END_TEST

/* Only a second scan would find the key that is recorded between the pages. */
START_TEST(a_query_scans_the_file_once)
{
	struct history_request request = {.action = HISTORY_SINCE,
		.key = bytes_of_string("k/"),
		.is_prefix = true};
	struct history_page first;
	struct history_page page;
	char key[32];

	for (size_t i = 0; i < 200; i++) {
		snprintf(key, sizeof(key), "k/%03zu", i);
		record(key, 2, 1, VALUE_LEN_MAX);
	}
	first = search(request, 2);
	record("k/late", 2, 1, 1);
	page = search((struct history_request){.key = bytes_of_string("k/late")}, 2);
	ck_assert_uint_gt(buffer_len(&page.revisions), 0);
	history_page_fini(&page);
	request.after = bytes_of(first.next, first.next_len);
	for (int is_repeat = 0; is_repeat < 2; is_repeat++) {
		page = search(request, 2);
		ck_assert_uint_eq(page.next_len, 0);
		ck_assert_uint_eq(saved.count, 0);
		ck_assert_int_eq(
			memmem(buffer_bytes(&page.revisions).data,
				buffer_len(&page.revisions), "k/late", 6) != NULL,
			is_repeat);
		history_page_fini(&page);
	}
	history_page_fini(&first);
}
END_TEST

static void
record_damaged_value(const char *key, uint64_t time_ms)
{
	FILE *stream = fopen(file.path, "r+");

	record(key, time_ms, 1, VALUE_LEN_MAX);
	ck_assert_ptr_nonnull(stream);
	ck_assert_int_eq(
		fseek(stream, (long)file.reader.journal.end - VALUE_LEN_MAX / 2,
			SEEK_SET),
		0);
	fputs("damage", stream);
	ck_assert_int_eq(fclose(stream), 0);
}

START_TEST(a_scan_returns_no_damaged_value)
{
	struct history_scan scan;
	struct revision revision;
	struct bytes data;

	record_damaged_value("k", 2);
	history_scan_init(&scan, &file);
	ck_assert(!history_scan_next(&scan, &revision, &data));
	ck_assert(scan.is_damaged);
	history_scan_fini(&scan);
}
END_TEST

START_TEST(a_compaction_salvages_a_damaged_file_and_notes_the_gap)
{
	struct history_page page;

	record_damaged_value("lost", 2);
	record("intact", 3, 1, 1);
	compact(4, NULL);
	ck_assert_uint_eq(file.stats.revision_count, 1);
	page = search((struct history_request){.action = HISTORY_LIST,
			      .key = bytes_of_string("lost")},
		4);
	ck_assert(has_gap(&page.gaps, 2));
	history_page_fini(&page);
}
END_TEST

/* --- gaps --- */

static bool
is_unknown(const struct gaps *gaps, const char *key, uint64_t time_ms)
{
	struct buffer queue;
	bool is_in_gap;

	buffer_init(&queue, SIZE_MAX / 2);
	gaps_select(gaps, bytes_of_string(key), false, &queue);
	is_in_gap = has_gap(&queue, time_ms);
	buffer_fini(&queue);
	return is_in_gap;
}

START_TEST(a_prefix_keeps_the_gap_of_its_time_in_the_pool)
{
	const struct bytes spared[] = {bytes_of_string("a/"), bytes_of_string("b/")};
	struct gaps gaps = {0};

	gaps_evict_pool(&gaps, 10, spared, 1);
	gaps_evict_pool(&gaps, 20, spared, 2);
	ck_assert(!is_unknown(&gaps, "a/k", 0));
	ck_assert(is_unknown(&gaps, "b/k", 9) && !is_unknown(&gaps, "b/k", 10));
	ck_assert(is_unknown(&gaps, "c/k", 19) && !is_unknown(&gaps, "bare", 0));
	gaps_evict_pool(&gaps, 30, spared + 1, 1);
	ck_assert(is_unknown(&gaps, "a/k", 29));
	gaps_fini(&gaps);
}
END_TEST

START_TEST(the_gap_of_a_bucket_concerns_its_keys_and_wider_prefixes)
{
	const struct bytes key = bytes_of_string("app/k");
	uint64_t until_ms[HISTORY_BUCKET_COUNT] = {0};
	struct gaps gaps = {0};
	struct buffer queue;

	until_ms[history_bucket(key)] = 10;
	gaps_add_buckets(&gaps, until_ms, GAP_OVERFLOW);
	ck_assert(is_unknown(&gaps, "app/other", 9));
	ck_assert(!is_unknown(&gaps, "db/k", 9) && !is_unknown(&gaps, "ap", 9));
	buffer_init(&queue, SIZE_MAX / 2);
	gaps_select(&gaps, bytes_of_string("ap"), true, &queue);
	ck_assert(has_gap(&queue, 9));
	buffer_fini(&queue);
	gaps_fini(&gaps);
}
END_TEST

START_TEST(a_full_list_widens_old_gaps_and_loses_none)
{
	struct gaps gaps = {0};
	char name[32];

	for (uint64_t i = 1; i <= 2100; i++) {
		snprintf(name, sizeof(name), "%u/", (unsigned)i);
		gaps_add_prefix(&gaps, bytes_of_string(name), GAP_PURGED, i);
	}
	ck_assert_uint_le(gaps.count, 2048);
	ck_assert(is_unknown(&gaps, "1/k", 0) && is_unknown(&gaps, "50/k", 49));
	ck_assert(
		is_unknown(&gaps, "2100/k", 2099) && !is_unknown(&gaps, "other", 100));
	gaps_fini(&gaps);
}
END_TEST

/* Stores an entry that says since when the node is cut off, and starts again. */
static void
restart_after(struct checkpoint checkpoint, uint64_t start_ms)
{
	struct buffer queue;

	buffer_init(&queue, SIZE_MAX / 2);
	checkpoint_put(&queue, &checkpoint);
	ck_assert_int_eq(history_file_append(&file, buffer_bytes(&queue)), ERR_OK);
	buffer_fini(&queue);
	compact(start_ms, NULL);
	history_file_close(&file);
	settings.start_ms = start_ms;
	history_file_open(&file, &settings);
}

/* Records a change that may hide others since that time, and returns what a query makes
 * of that time. */
static uint64_t
behind_ms_of(uint64_t behind_ms, uint64_t dead_sum)
{
	struct revision revision = {.key = bytes_of_string("k"),
		.time_ms = 900,
		.seen_ms = 900,
		.behind_ms = behind_ms,
		.after = {.stamp = behind_ms}};
	struct history_page page;
	struct buffer queue;
	struct bytes rest;

	buffer_init(&queue, SIZE_MAX / 2);
	revision_put(&queue, &revision);
	ck_assert_int_eq(history_file_append(&file, buffer_bytes(&queue)), ERR_OK);
	buffer_fini(&queue);
	page = search((struct history_request){.action = HISTORY_UNDO,
			      .key = revision.key,
			      .dead_sum = dead_sum},
		900);
	rest = buffer_bytes(&page.revisions);
	ck_assert(next_revision(&rest, &revision));
	ck_assert(!has_gap(&page.gaps, 150));
	history_page_fini(&page);
	return revision.behind_ms;
}

START_TEST(an_outage_goes_on_across_restarts)
{
	restart_after((struct checkpoint){.apart_ms = 100}, 200);
	restart_after((struct checkpoint){.apart_ms = 190}, 300);
	restart_after((struct checkpoint){.apart_ms = 0}, 400);
	ck_assert_uint_eq(behind_ms_of(290, 0), 100);
	ck_assert_uint_eq(behind_ms_of(390, 0), 390);
}
END_TEST

START_TEST(a_dead_member_extends_an_outage_only_if_it_has_returned)
{
	restart_after((struct checkpoint){.dead_ms = 100, .dead_sum = 7}, 200);
	restart_after((struct checkpoint){.dead_ms = 190, .dead_sum = 7}, 300);
	ck_assert_uint_eq(behind_ms_of(290, 7), 290);
	ck_assert_uint_eq(behind_ms_of(290, 0), 100);
}
END_TEST

START_TEST(the_file_of_another_state_is_discarded)
{
	record("k", 2, 1, 1);
	history_file_close(&file);
	settings.state_id = 1;
	history_file_open(&file, &settings);
	ck_assert_uint_eq(file.stats.revision_count, 1);
	history_file_close(&file);
	settings.node_id = 1;
	history_file_open(&file, &settings);
	compact(2, NULL);
	ck_assert_uint_eq(file.stats.revision_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("history");
	TCase *tcase = add_case(suite, "history");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, an_earlier_state_is_right_or_in_a_gap, 0, 2);
	tcase_add_test(tcase, pages_have_each_key_once_and_in_order);
	tcase_add_test(tcase, a_query_scans_the_file_once);
	tcase_add_test(tcase, a_scan_returns_no_damaged_value);
	tcase_add_test(tcase, a_compaction_salvages_a_damaged_file_and_notes_the_gap);
	tcase_add_test(tcase, a_prefix_keeps_the_gap_of_its_time_in_the_pool);
	tcase_add_test(tcase, the_gap_of_a_bucket_concerns_its_keys_and_wider_prefixes);
	tcase_add_test(tcase, a_full_list_widens_old_gaps_and_loses_none);
	tcase_add_test(tcase, an_outage_goes_on_across_restarts);
	tcase_add_test(tcase, a_dead_member_extends_an_outage_only_if_it_has_returned);
	tcase_add_test(tcase, the_file_of_another_state_is_discarded);
	return run_suite(suite);
}
