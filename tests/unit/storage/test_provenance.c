/* SPDX-License-Identifier: MIT */
#include "storage/provenance.h"

#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/kept.h"
#include "run.h"
#include "storage/journal.h"
#include "storage/journals.h"
#include "storage/salvage.h"
#include "storage/storage.h"
#include "storage_bench.h"

#define COPY_REASON "is a copy or a restored backup"

/* Birth times come from a clock that advances at least this often. */
#define CLOCK_TICK_MS 20

static struct storage_bench bench;

static void
set_up(void)
{
	storage_bench_init(&bench);
}

static void
tear_down(void)
{
	storage_bench_fini(&bench);
}

static void
expect_reason(const char *wanted)
{
	struct storage *storage = NULL;
	size_t rows[KEPT_COUNT];

	ck_assert_int_eq(
		storage_inspect(bench.folder, false, bench.reason, &storage), ERR_OK);
	ck_assert_int_eq(storage_count(storage, bench.reason, rows), ERR_OK);
	ck_assert_pstr_eq(storage_lost_writes(storage), wanted);
	storage_close(storage);
}

static void
replace_with_copy(void)
{
	FILE *from = fopen(storage_path(&bench, JOURNAL_FILE), "rb");
	FILE *to;

	ck_assert_ptr_nonnull(from);
	ck_assert_int_eq(unlink(storage_path(&bench, JOURNAL_FILE)), 0);
	ck_assert_int_eq(poll(NULL, 0, CLOCK_TICK_MS), 0);
	to = fopen(storage_path(&bench, JOURNAL_FILE), "wb");
	ck_assert_ptr_nonnull(to);
	for (int byte; (byte = getc(from)) != EOF;)
		(void)putc(byte, to);
	ck_assert_int_eq(fclose(from) | fclose(to), 0);
}

START_TEST(a_journal_of_release_0_2_is_identified_by_its_next_commit)
{
	struct journal journal = {0};
	struct batches none;

	batches_init(&none);
	ck_assert_int_eq(
		journal_create(&journal, storage_path(&bench, JOURNAL_FILE)), ERR_OK);
	ck_assert_int_eq(journal_append(&journal, &none, true), ERR_OK);
	ck_assert_int_eq(journal_complete(&journal), ERR_OK);
	journal_close(&journal);
	batches_fini(&none);
	expect_reason(NULL);
	ck_assert_int_eq(try_storage(&bench), ERR_OK);
	flush_storage(&bench);
	close_storage(&bench);
	expect_reason(NULL);
	replace_with_copy();
	expect_reason(COPY_REASON);
}
END_TEST

START_TEST(a_copy_is_reported_until_a_rewrite_has_ended)
{
	open_storage(&bench);
	close_storage(&bench);
	replace_with_copy();
	open_storage(&bench);
	flush_storage(&bench);
	storage_begin_rewrite(bench.storage);
	storage_commit(bench.storage, &(struct commit){.flushes = true});
	ck_assert(storage_wait(bench.storage));
	storage_close(bench.storage);
	bench.storage = NULL;
	expect_reason(COPY_REASON);
	open_storage(&bench);
	close_storage(&bench);
	expect_reason(NULL);
}
END_TEST

static void
ignore_file(const struct salvage_file *file)
{
	(void)file;
}

static bool
agree(void)
{
	return true;
}

static void
destroy_head_and_salvage(void)
{
	const struct salvage_listener listener = {.file = ignore_file, .end = agree};
	const struct row lossy = {.table = KEPT_OWN, .key = bytes_of_string("lossy")};
	FILE *file = fopen(storage_path(&bench, JOURNAL_FILE), "r+b");
	struct salvage_result result;

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs("damage", file), 0);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(
		salvage(bench.folder, &lossy, &listener, bench.reason, &result),
		ERR_OK);
}

/* Twice, as the daemon and the node both read the table. */
static void
expect_only_row(const struct row *wanted)
{
	struct storage *storage = NULL;
	struct row row;

	ck_assert_int_eq(
		storage_inspect(bench.folder, false, bench.reason, &storage), ERR_OK);
	for (int i = 0; i < 2; i++) {
		ck_assert(storage_next(storage, KEPT_OWN, &row));
		ck_assert(bytes_equal(row.key, wanted->key));
		ck_assert(bytes_equal(row.value, wanted->value));
		ck_assert(!storage_next(storage, KEPT_OWN, &row));
	}
	storage_close(storage);
}

START_TEST(other_rows_of_the_table_survive_a_salvage_which_is_reported)
{
	const struct row kept = {.table = KEPT_OWN,
		.key = bytes_of("quorum/\0\377", 9),
		.value = bytes_of("\0v", 2)};
	struct row removed = {.table = KEPT_OWN, .key = bytes_of("quorum/\0\0", 9)};

	open_storage(&bench);
	storage_put(bench.storage, &kept);
	storage_put(bench.storage, &removed);
	flush_storage(&bench);
	removed.removed = true;
	storage_put(bench.storage, &removed);
	close_storage(&bench);
	expect_only_row(&kept);
	destroy_head_and_salvage();
	expect_only_row(&kept);
	expect_reason("was salvaged");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("provenance");
	TCase *tcase = add_case(suite, "provenance");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(
		tcase, a_journal_of_release_0_2_is_identified_by_its_next_commit);
	tcase_add_test(tcase, a_copy_is_reported_until_a_rewrite_has_ended);
	tcase_add_test(
		tcase, other_rows_of_the_table_survive_a_salvage_which_is_reported);
	return run_suite(suite);
}
