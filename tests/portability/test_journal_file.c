/* SPDX-License-Identifier: MIT */
/* State files that are very large, or that come from another kind of host. */
#include <byteswap.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "run.h"
#include "storage_bench.h"
#include "base/hash.h"
#include "base/mem.h"
#include "storage/journal.h"
#include "storage/journal_format.h"

#define GIB (UINT64_C(1) << 30)
#define FILLER_SIZE ((size_t)16 << 20)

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

static const char *
journal_path(void)
{
	return storage_path(&bench, "state.journal");
}

static void
write_file(const char *path, const void *data, size_t size, uint64_t at)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	ck_assert_int_eq(pwrite(fd, data, size, (off_t)at), (ssize_t)size);
	close(fd);
}

static void
append_key(struct journal *journal, const char *key, const char *value)
{
	struct row row = {
		.table = KEPT_KEY,
		.removed = value == NULL,
		.key = bytes_of_string(key),
		.value = bytes_of_string(value != NULL ? value : ""),
	};
	struct batches batch;

	batches_init(&batch);
	batches_put(&batch, &row);
	ck_assert_int_eq(journal_append(journal, &batch, true), ERR_OK);
	batches_fini(&batch);
}

/* Appends rows with the key "f" until the journal is longer than `size`. Their values
 * are zeros that are left as holes, so the file takes no space. */
static void
append_fillers(struct journal *journal, uint64_t size)
{
	const size_t key_at = sizeof(struct batch_head) + sizeof(struct row_head);
	struct row_head row = {(uint32_t)(FILLER_SIZE - key_at - 1), 1, KEPT_KEY, 0};
	struct batch_head head = {0, FILLER_SIZE - sizeof(head), 1U << KEPT_KEY};
	uint8_t *batch = mem_new(FILLER_SIZE);

	ck_assert_int_eq(truncate(journal->path, (off_t)journal->end), 0);
	memcpy(batch, &head, sizeof(head));
	memcpy(batch + sizeof(head), &row, sizeof(row));
	batch[key_at] = 'f';
	for (; journal->end <= size; journal->end += FILLER_SIZE) {
		head.sum = hash_bytes(bytes_of(batch + sizeof(head.sum),
					      FILLER_SIZE - sizeof(head.sum)),
			journal->head.salt + journal->end);
		memcpy(batch, &head, sizeof(head));
		write_file(journal->path, batch, key_at + 1, journal->end);
	}
	ck_assert_int_eq(truncate(journal->path, (off_t)journal->end), 0);
	journal->shadows_at = 0;
	memset(journal->last_block, 0, sizeof(journal->last_block));
	free(batch);
}

START_TEST(rows_beyond_2_and_4_gib_are_written_and_read)
{
	struct journal journal = {0};

	ck_assert_int_eq(journal_create(&journal, journal_path()), ERR_OK);
	append_key(&journal, "changed", "old");
	append_key(&journal, "deleted", "old");
	append_key(&journal, "early", "0");
	append_fillers(&journal, 2 * GIB);
	append_key(&journal, "middle", "2");
	append_key(&journal, "between", "2");
	append_fillers(&journal, 4 * GIB);
	append_key(&journal, "top", "4");
	append_key(&journal, "changed", "new");
	append_key(&journal, "deleted", NULL);
	append_key(&journal, "f", NULL);
	journal_close(&journal);

	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "between", "2");
	expect_text(&bench, KEPT_KEY, "changed", "new");
	expect_text(&bench, KEPT_KEY, "deleted", NULL);
	expect_text(&bench, KEPT_KEY, "early", "0");
	expect_text(&bench, KEPT_KEY, "f", NULL);
	expect_text(&bench, KEPT_KEY, "middle", "2");
	expect_text(&bench, KEPT_KEY, "top", "4");
}
END_TEST

static void
write_state(void)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "key", "value");
	close_storage(&bench);
}

/* The lower 32 bits of the last size say that the file ends before its first batch. */
static const uint64_t file_sizes[] = {2 * GIB, 3 * GIB, 4 * GIB + FIRST_BATCH};

START_TEST(a_file_with_gigabytes_of_zeros_at_its_end_opens)
{
	write_state();
	ck_assert_int_eq(truncate(journal_path(), (off_t)file_sizes[_i]), 0);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "key", "value");
}
END_TEST

START_TEST(rows_that_cannot_be_read_after_the_check_prevent_the_start)
{
	struct row row;

	write_state();
	ck_assert_int_eq(
		storage_open(bench.folder, bench.reason, &bench.storage), ERR_OK);
	ck_assert_int_eq(truncate(journal_path(), FIRST_BATCH), 0);
	ck_assert(!storage_next(bench.storage, KEPT_KEY, &row));
	ck_assert_int_eq(storage_start(bench.storage, bench.reason), ERR_MALFORMED);
	storage_close(bench.storage);
	bench.storage = NULL;
}
END_TEST

static void
expect_foreign_reason(const char *name)
{
	ck_assert_ptr_nonnull(strstr(bench.reason, name));
	ck_assert_ptr_nonnull(strstr(bench.reason, "byte order"));
	ck_assert_ptr_nonnull(strstr(bench.reason, "`rumor dump`"));
	ck_assert_ptr_nonnull(strstr(bench.reason, "`rumor load`"));
	ck_assert_ptr_null(strstr(bench.reason, "damaged"));
}

/* The file has these bytes, is refused, and still has them. */
static void
expect_refused(const char *name, const void *data, size_t size)
{
	size_t rows[KEPT_COUNT];
	uint8_t *after = mem_new(size + 1);
	int fd;

	write_file(storage_path(&bench, name), data, size, 0);
	ck_assert_int_eq(try_storage(&bench), ERR_FOREIGN);
	expect_foreign_reason(name);
	bench.reason[0] = '\0';
	ck_assert_int_eq(verify_storage(&bench, rows), ERR_FOREIGN);
	expect_foreign_reason(name);
	fd = open(storage_path(&bench, name), O_RDONLY | O_CLOEXEC);
	ck_assert_int_eq(read(fd, after, size + 1), (ssize_t)size);
	ck_assert_mem_eq(after, data, size);
	close(fd);
	free(after);
}

static void
expect_swapped_journal_refused(const char *name)
{
	const struct journal_head head = {
		.magic = bswap_64(UINT64_C(0x0a0d64726f6d7572)),
		.version = bswap_32(3),
	};
	uint8_t file[FIRST_BATCH] = {0};

	memcpy(file, &head, sizeof(head));
	expect_refused(name, file, sizeof(file));
}

START_TEST(a_journal_of_the_other_byte_order_is_named_and_kept)
{
	expect_swapped_journal_refused("state.journal");
}
END_TEST

START_TEST(an_unfinished_rewrite_of_the_other_byte_order_is_named_and_kept)
{
	write_state();
	expect_swapped_journal_refused("state.journal.new");
}
END_TEST

#ifdef HAVE_LMDB
/* Bit 0 of the index stands for the other word size, bit 1 for the other byte order. */
START_TEST(an_lmdb_file_of_another_kind_of_host_is_named_and_kept)
{
	size_t word_size = (_i & 1) != 0 ? 12 - sizeof(size_t) : sizeof(size_t);
	uint32_t file[2048] = {0};

	file[(word_size + 8) / 4] = (_i & 2) != 0 ? bswap_32(0xbeefc0de) : 0xbeefc0de;
	expect_refused("state.mdb", file, sizeof(file));
}
END_TEST

START_TEST(a_damaged_lmdb_file_is_not_blamed_on_another_host)
{
	const uint8_t zeros[8192] = {0};

	write_file(storage_path(&bench, "state.mdb"), zeros, sizeof(zeros), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
}
END_TEST
#endif

int
main(void)
{
	Suite *suite = suite_create("journal file");
	TCase *large = add_case(suite, "large");
	TCase *foreign = add_case(suite, "foreign");

	tcase_add_checked_fixture(large, set_up, tear_down);
	/* It hashes 8 GiB, also under the sanitizers. */
	tcase_set_timeout(large, 300);
	tcase_add_test(large, rows_beyond_2_and_4_gib_are_written_and_read);
	tcase_add_loop_test(large, a_file_with_gigabytes_of_zeros_at_its_end_opens, 0,
		(int)(sizeof(file_sizes) / sizeof(file_sizes[0])));
	tcase_add_test(
		large, rows_that_cannot_be_read_after_the_check_prevent_the_start);
	tcase_add_checked_fixture(foreign, set_up, tear_down);
	tcase_add_test(foreign, a_journal_of_the_other_byte_order_is_named_and_kept);
	tcase_add_test(foreign,
		an_unfinished_rewrite_of_the_other_byte_order_is_named_and_kept);
#ifdef HAVE_LMDB
	tcase_add_loop_test(
		foreign, an_lmdb_file_of_another_kind_of_host_is_named_and_kept, 1, 4);
	tcase_add_test(foreign, a_damaged_lmdb_file_is_not_blamed_on_another_host);
#endif
	return run_suite(suite);
}
