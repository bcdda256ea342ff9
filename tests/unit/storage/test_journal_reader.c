/* SPDX-License-Identifier: MIT */
#include "storage/journal_reader.h"

#include <fcntl.h>
#include <stddef.h>
#include <unistd.h>

#include "run.h"
#include "storage/journals.h"
#include "storage_bench.h"

#define LARGE_LEN 300000 /* more than the reader verifies at once */

static struct storage_bench bench;
static struct journal journal;
static struct journal_reader reader;

static void
append(size_t row_count, size_t value_len, bool flushes)
{
	static uint8_t value[LARGE_LEN];
	const struct row row = {
		.table = KEPT_KEY,
		.key = bytes_of_string("k"),
		.value = bytes_of(value, value_len),
	};
	struct batches batches;

	batches_init(&batches);
	for (size_t i = 0; i < row_count; i++)
		batches_put(&batches, &row);
	ck_assert_int_eq(journal_append(&journal, &batches, flushes), ERR_OK);
	batches_fini(&batches);
}

static void
damage(uint64_t at)
{
	int fd = open(journal.path, O_WRONLY | O_CLOEXEC);

	ck_assert_int_eq(pwrite(fd, "x", 1, (off_t)at), 1);
	close(fd);
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	ck_assert_int_eq(
		journal_create(&journal, storage_path(&bench, JOURNAL_FILE)), ERR_OK);
	append(1, 100, true);
}

static void
tear_down(void)
{
	journal_unload(&reader);
	journal_close(&journal);
	storage_bench_fini(&bench);
}

START_TEST(damage_in_a_large_batch_is_detected)
{
	append(1, LARGE_LEN, true);
	damage(journal.end - LARGE_LEN / 2);
	ck_assert_int_eq(journal_load(&reader, journal.path), ERR_MALFORMED);
}
END_TEST

START_TEST(a_damaged_shadow_does_not_replace_an_intact_block)
{
	uint64_t shadow_at =
		journal.shadows_at + (journal.uses_second_shadow ? 0 : SHADOW_ROOM);

	damage(shadow_at + offsetof(struct shadow, copy) + 50);
	ck_assert_int_eq(journal_load(&reader, journal.path), ERR_OK);
	ck_assert(!reader.is_repaired);
}
END_TEST

START_TEST(a_torn_commit_is_dropped_with_its_intact_batches)
{
	append(2, BATCH_SIZE_MAX, false);
	damage(journal.end - 1);
	ck_assert_int_eq(journal_load(&reader, journal.path), ERR_OK);
	ck_assert_uint_eq(reader.journal.end, journal.head.flushed);
}
END_TEST

START_TEST(a_journal_with_a_torn_tail_is_not_continued)
{
	struct storage_state state;

	append(1, 100, false);
	damage(journal.end - 1);
	ck_assert_int_eq(try_storage(&bench), ERR_OK);
	storage_state(bench.storage, &state);
	ck_assert(state.is_lost);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("journal_reader");
	TCase *tests = add_case(suite, "journal_reader");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, damage_in_a_large_batch_is_detected);
	tcase_add_test(tests, a_damaged_shadow_does_not_replace_an_intact_block);
	tcase_add_test(tests, a_torn_commit_is_dropped_with_its_intact_batches);
	tcase_add_test(tests, a_journal_with_a_torn_tail_is_not_continued);
	return run_suite(suite);
}
