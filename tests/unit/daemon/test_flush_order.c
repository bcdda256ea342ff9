/* SPDX-License-Identifier: MIT */
/* The order of flushes and renames that makes the daemon's files durable. For the
 * journal, test_storage_power.c shows that this order suffices. */
#include <stdio.h>

#include "bench.h"
#include "daemon/disk/dump_file.h"
#include "daemon/disk/file_writer.h"
#include "flush_trace.h"
#include "run.h"
#include "storage/import_receipt.h"
#include "storage/journals.h"

#define LARGE_LEN 400000 /* more than the room before the shadows */

static struct journals journals;
static char reason[STORAGE_REASON_SIZE];

static void
open_journals(const char *path)
{
	journals_init(&journals, path);
	ck_assert_int_eq(journals_open(&journals, reason), ERR_OK);
	journals_end_reading(&journals);
}

static enum err
commit_row(size_t value_len, struct commit commit)
{
	static uint8_t value[LARGE_LEN];
	const struct row row = {
		.table = KEPT_KEY,
		.key = bytes_of_string("k"),
		.value = bytes_of(value, value_len),
	};
	struct batches batches;
	enum err err;

	batches_init(&batches);
	batches_put(&batches, &row);
	err = journals_commit(&journals, &batches, &commit, reason);
	batches_fini(&batches);
	return err;
}

static void
rewrite(void)
{
	ck_assert_int_eq(journals_begin_rewrite(&journals, 0, reason), ERR_OK);
	ck_assert_int_eq(commit_row(1, (struct commit){.ends_rewrite = true}), ERR_OK);
}

static void
set_up(void)
{
	flush_trace_set_up();
	open_journals("state");
	rewrite();
	clear_trace();
}

static void
tear_down(void)
{
	journals_fini(&journals);
	flush_trace_tear_down();
}

START_TEST(the_parent_of_a_new_state_directory_is_flushed)
{
	journals_fini(&journals);
	open_journals("other");
	expect_trace("flush .; *");
}
END_TEST

START_TEST(a_commit_is_flushed_once)
{
	ck_assert_int_eq(commit_row(1, (struct commit){.flushes = true}), ERR_OK);
	expect_trace("flush state.journal; ");
}
END_TEST

START_TEST(moved_shadows_are_flushed)
{
	ck_assert_int_eq(commit_row(LARGE_LEN, (struct commit){0}), ERR_OK);
	expect_trace("flush state.journal; ");
}
END_TEST

START_TEST(a_rewrite_flushes_rows_header_and_directory)
{
	rewrite();
	expect_trace("flush state.journal.tmp; flush state.journal.tmp; "
		     "rename to state.journal; flush state; ");
}
END_TEST

START_TEST(a_compaction_begins_by_flushing_both_journals)
{
	ck_assert_int_eq(commit_row(1, (struct commit){0}), ERR_OK);
	ck_assert_int_eq(journals_begin_rewrite(&journals, 0, reason), ERR_OK);
	ck_assert_int_eq(commit_row(1, (struct commit){0}), ERR_OK);
	expect_trace("flush state.journal; flush state.journal.tmp; "
		     "rename to state.journal.new; flush state; ");
}
END_TEST

START_TEST(the_first_commit_after_a_restart_flushes_the_directory)
{
	journals_fini(&journals);
	open_journals("state");
	clear_trace();
	ck_assert_int_eq(commit_row(1, (struct commit){.flushes = true}), ERR_OK);
	expect_trace("flush state; flush state.journal; ");
}
END_TEST

START_TEST(a_failed_flush_is_not_retried)
{
	flushes_fail = true;
	ck_assert_int_eq(commit_row(1, (struct commit){.flushes = true}), ERR_IO);
	ck_assert_int_eq(journals.stage, JOURNALS_LOST);
}
END_TEST

START_TEST(no_compaction_begins_after_a_failed_flush)
{
	ck_assert_int_eq(commit_row(1, (struct commit){0}), ERR_OK);
	flushes_fail = true;
	ck_assert_int_eq(journals_begin_rewrite(&journals, 0, reason), ERR_IO);
	expect_trace("flush state.journal; ");
}
END_TEST

START_TEST(an_import_receipt_is_flushed_with_its_directory)
{
	ck_assert_int_eq(import_receipt_prepare(&journals.folder, 1), ERR_OK);
	import_receipt_commit(&journals.folder);
	expect_trace("flush state.mdb.imported.*; flush state; "
		     "rename to state.mdb.imported; flush state; ");
}
END_TEST

START_TEST(an_import_receipt_takes_effect_with_the_journal)
{
	const struct folder *folder = &journals.folder;
	FILE *database = fopen("state/" IMPORT_FILE, "w");
	uint64_t fingerprint;

	ck_assert_ptr_nonnull(database);
	ck_assert_int_eq(fclose(database), 0);
	ck_assert_int_eq(import_status(folder, true, &fingerprint), IMPORT_PENDING);
	ck_assert_int_eq(import_receipt_prepare(folder, fingerprint), ERR_OK);
	ck_assert_int_eq(import_status(folder, false, &fingerprint), IMPORT_PENDING);
	ck_assert_int_eq(import_status(folder, true, &fingerprint), IMPORT_DONE);
	import_receipt_commit(folder);
	ck_assert_int_eq(import_status(folder, false, &fingerprint), IMPORT_DONE);
}
END_TEST

START_TEST(a_key_file_is_flushed_with_its_directory)
{
	char path[] = "state/key";
	char text[] = "secret";

	ck_assert_int_eq(
		file_write(&(struct file){.path = path, .text = text}, reason), ERR_OK);
	expect_trace("flush key.new; rename to key; flush state; ");
}
END_TEST

START_TEST(a_dump_is_flushed_with_its_directory)
{
	struct bench bench;

	bench_init(&bench, NULL);
	ck_assert_int_eq(
		dump_file_write(bench.node, "state/dump", bench_now(&bench), reason),
		ERR_OK);
	expect_trace("flush dump; flush state; ");
	bench_fini(&bench);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("flush_order");
	TCase *tests = add_case(suite, "flush_order");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, the_parent_of_a_new_state_directory_is_flushed);
	tcase_add_test(tests, a_commit_is_flushed_once);
	tcase_add_test(tests, moved_shadows_are_flushed);
	tcase_add_test(tests, a_rewrite_flushes_rows_header_and_directory);
	tcase_add_test(tests, a_compaction_begins_by_flushing_both_journals);
	tcase_add_test(tests, the_first_commit_after_a_restart_flushes_the_directory);
	tcase_add_test(tests, a_failed_flush_is_not_retried);
	tcase_add_test(tests, no_compaction_begins_after_a_failed_flush);
	tcase_add_test(tests, an_import_receipt_is_flushed_with_its_directory);
	tcase_add_test(tests, an_import_receipt_takes_effect_with_the_journal);
	tcase_add_test(tests, a_key_file_is_flushed_with_its_directory);
	tcase_add_test(tests, a_dump_is_flushed_with_its_directory);
	return run_suite(suite);
}
