/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "run.h"
#include "storage/journal_format.h"
#include "storage_bench.h"

#define FILE_NAME "state.journal"

/* What is at the beginning, and where the rows begin. */
#define HEAD_SIZE 48
#define ROWS_AT 4096

#define ROW_COUNT 400
#define DAMAGES 900

static struct storage_bench bench;
static uint8_t *file;
static size_t file_size;

/* --- a file with a bit of everything in it --- */

static struct bytes
key_of(char *text, size_t size, unsigned n)
{
	return bytes_of(
		text, (size_t)snprintf(text, size, "app/key/%05u", n * 7919 % 99991));
}

static struct bytes
value_of(uint8_t *data, unsigned n)
{
	size_t len = n % 97 == 0 ? 9000 : n % 11 == 0 ? 2100 : n % 300;

	memset(data, (int)n, len);
	return bytes_of(data, len);
}

static void
put_rows(void)
{
	static uint8_t data[9000];
	char text[64];

	for (unsigned n = 0; n < ROW_COUNT; n++) {
		put_row(&bench, KEPT_KEY, key_of(text, sizeof(text), n),
			value_of(data, n));
	}
	put_text(&bench, KEPT_OWN, "id", "0123456789abcdef");
	put_text(&bench, KEPT_TOMBSTONE, "writer", "1-1000");
	put_text(&bench, KEPT_MEMBER, "web1", "192.0.2.1:7117");
}

/* In some batches, with rows that have gone again. */
static void
make_file(void)
{
	char text[64];

	open_storage(&bench);
	for (unsigned n = 0; n < 2 * ROW_COUNT; n++) {
		put_row(&bench, KEPT_KEY, key_of(text, sizeof(text), n),
			bytes_of_string("a value that goes again"));
		if (n % 100 == 0)
			flush_storage(&bench);
	}
	for (unsigned n = ROW_COUNT; n < 2 * ROW_COUNT; n++) {
		key_of(text, sizeof(text), n);
		remove_text(&bench, KEPT_KEY, text);
	}
	flush_storage(&bench);
	put_rows();
	close_storage(&bench);
}

/* Up to the end of its last batch, so without the shadows that could repair it. */
static void
read_file(void)
{
	int fd = open(storage_path(&bench, FILE_NAME), O_RDONLY);
	struct stat status;

	ck_assert_int_eq(fstat(fd, &status), 0);
	file_size = (size_t)status.st_size;
	file = mem_new(file_size);
	ck_assert_int_eq(read(fd, file, file_size), (ssize_t)file_size);
	close(fd);
	file_size -= SHADOW_PAIR_ROOM;
	while (file[file_size - 1] == 0)
		file_size--;
}

static void
write_file(const uint8_t *data, size_t len)
{
	int fd = open(
		storage_path(&bench, FILE_NAME), O_WRONLY | O_CREAT | O_TRUNC, 0640);

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(write(fd, data, len), (ssize_t)len);
	close(fd);
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	make_file();
	read_file();
}

static void
tear_down(void)
{
	free(file);
	storage_bench_fini(&bench);
}

/* --- what is to be seen of it --- */

static void
expect_all_rows(void)
{
	static uint8_t data[9000];
	char text[64];

	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), ROW_COUNT);
	for (unsigned n = 0; n < ROW_COUNT; n++)
		ck_assert(bytes_equal(
			read_row(&bench, KEPT_KEY, key_of(text, sizeof(text), n)),
			value_of(data, n)));
	expect_text(&bench, KEPT_OWN, "id", "0123456789abcdef");
	expect_text(&bench, KEPT_TOMBSTONE, "writer", "1-1000");
	expect_text(&bench, KEPT_MEMBER, "web1", "192.0.2.1:7117");
}

/* Either it is refused with a reason, or all rows are there and can be changed. */
static bool
is_refused(void)
{
	enum err err = try_storage(&bench);

	if (err != ERR_OK) {
		ck_assert_msg(err == ERR_MALFORMED || err == ERR_VERSION, "%s: %s",
			err_name(err), bench.reason);
		ck_assert_ptr_nonnull(strstr(bench.reason, FILE_NAME));
		return true;
	}
	storage_close(bench.storage);
	open_storage(&bench);
	expect_all_rows();
	put_text(&bench, KEPT_OWN, "id", "other");
	close_storage(&bench);
	open_storage(&bench);
	expect_text(&bench, KEPT_OWN, "id", "other");
	put_text(&bench, KEPT_OWN, "id", "0123456789abcdef");
	close_storage(&bench);
	open_storage(&bench);
	expect_all_rows();
	close_storage(&bench);
	return false;
}

static uint64_t
next_random(uint64_t *state)
{
	*state = *state * UINT64_C(6364136223846793005) + 1442695040888963407u;
	return *state >> 33;
}

/* --- damages --- */

START_TEST(a_whole_file_is_taken)
{
	size_t rows[KEPT_COUNT];

	ck_assert_int_eq(verify_storage(&bench, rows), ERR_OK);
	ck_assert_uint_eq(rows[KEPT_OWN], 1);
	ck_assert_uint_eq(rows[KEPT_TOMBSTONE], 1);
	ck_assert_uint_eq(rows[KEPT_MEMBER], 1);
	ck_assert_uint_eq(rows[KEPT_KEY], ROW_COUNT);
	write_file(file, file_size);
	ck_assert(!is_refused());
}
END_TEST

START_TEST(a_flipped_bit_is_noticed)
{
	uint64_t random = (uint64_t)_i;

	for (size_t i = 0; i < DAMAGES; i++) {
		size_t size = i % 3 == 0 ? HEAD_SIZE : file_size;
		size_t bit = (size_t)(next_random(&random) % (8 * size));
		bool is_used = bit / 8 < HEAD_SIZE || bit / 8 >= ROWS_AT;

		file[bit / 8] ^= (uint8_t)(1U << bit % 8);
		write_file(file, file_size);
		ck_assert_int_eq(is_refused(), is_used);
		file[bit / 8] ^= (uint8_t)(1U << bit % 8);
	}
}
END_TEST

START_TEST(a_truncated_file_is_refused)
{
	for (size_t i = 0; i < 60; i++) {
		write_file(file, file_size * i / 60);
		ck_assert(is_refused());
		write_file(file, file_size - 1 - i);
		ck_assert(is_refused());
	}
}
END_TEST

/* What a crash leaves of a batch that nobody was promised. */
START_TEST(what_was_cut_short_is_dropped)
{
	const struct commit commit = {.number = 1};
	size_t flushed_size = file_size;

	open_storage(&bench);
	put_text(&bench, KEPT_OWN, "id", "not flushed");
	storage_commit(bench.storage, &commit);
	ck_assert(storage_wait(bench.storage));
	storage_close(bench.storage);
	bench.storage = NULL;
	free(file);
	read_file();
	ck_assert_uint_gt(file_size, flushed_size);
	for (size_t len = flushed_size; len < file_size; len++) {
		write_file(file, len);
		ck_assert(!is_refused());
	}
	write_file(file, file_size);
	open_storage(&bench);
	expect_text(&bench, KEPT_OWN, "id", "not flushed");
	memset(file + flushed_size, 0, file_size - flushed_size);
	close_storage(&bench);
	write_file(file, file_size);
	ck_assert(!is_refused());
}
END_TEST

START_TEST(overwritten_ranges_lose_nothing_in_silence)
{
	uint64_t random = (uint64_t)_i;
	uint8_t *copy = mem_new(file_size);

	for (size_t i = 0; i < DAMAGES / 3; i++) {
		size_t from = (size_t)(next_random(&random) % file_size);
		size_t len =
			1 + (size_t)(next_random(&random) % (i % 2 == 0 ? 40 : 8000));
		size_t other = (size_t)(next_random(&random) % file_size);

		memcpy(copy, file, file_size);
		for (size_t j = from; j < from + len && j < file_size; j++) {
			switch (i % 4) {
			case 0:
				copy[j] = 0;
				break;
			case 1:
				copy[j] = 0xff;
				break;
			case 2:
				copy[j] = (uint8_t)next_random(&random);
				break;
			default:
				copy[j] = file[(other + j - from) % file_size];
			}
		}
		write_file(copy, file_size);
		is_refused();
	}
	free(copy);
}
END_TEST

START_TEST(blocks_that_change_places_lose_nothing_in_silence)
{
	const size_t block = 512;
	size_t count = file_size / block;
	uint64_t random = (uint64_t)_i;
	uint8_t *copy = mem_new(file_size);

	for (size_t i = 0; i < DAMAGES / 3; i++) {
		size_t from = (size_t)(next_random(&random) % count) * block;
		size_t to = (size_t)(next_random(&random) % count) * block;

		memcpy(copy, file, file_size);
		memcpy(copy + to, file + from, block);
		write_file(copy, file_size);
		is_refused();
	}
	free(copy);
}
END_TEST

/* --- what is no state file at all --- */

START_TEST(a_file_of_another_kind_is_refused)
{
	static const char text[] = "key = value\n";
	uint8_t *zeros = mem_new(file_size);

	write_file((const uint8_t *)text, sizeof(text));
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	write_file(zeros, 0);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	write_file(zeros, file_size);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	free(zeros);
	ck_assert_ptr_nonnull(strstr(bench.reason, "move it aside"));
}
END_TEST

START_TEST(a_newer_format_is_refused_as_such)
{
	struct journal_head head;

	/* A flipped bit of the version is damage. */
	file[8] ^= 4;
	write_file(file, file_size);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	memcpy(&head, file, sizeof(head));
	head.sum = head_sum(&head);
	memcpy(file, &head, sizeof(head));
	write_file(file, file_size);
	ck_assert_int_eq(try_storage(&bench), ERR_VERSION);
	ck_assert_ptr_nonnull(strstr(bench.reason, "newer format than this version"));
}
END_TEST

START_TEST(a_folder_or_a_fifo_in_its_place_is_refused)
{
	char path[512];

	snprintf(path, sizeof(path), "%s", storage_path(&bench, FILE_NAME));
	unlink(path);
	ck_assert_int_eq(mkdir(path, 0755), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	rmdir(path);
	ck_assert_int_eq(mkfifo(path, 0644), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_MALFORMED);
	ck_assert_ptr_nonnull(strstr(bench.reason, "move it aside"));
}
END_TEST

START_TEST(a_file_moved_away_gives_a_new_one)
{
	unlink(storage_path(&bench, FILE_NAME));
	open_storage(&bench);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 0);
	flush_storage(&bench);
}
END_TEST

/* --- verification --- */

START_TEST(verification_finds_what_opening_finds)
{
	size_t rows[KEPT_COUNT];

	uint8_t *value = memmem(file, file_size, "192.0.2.1:7117", 14);

	*value ^= 1;
	write_file(file, file_size);
	ck_assert_int_eq(verify_storage(&bench, rows), ERR_MALFORMED);
	ck_assert_ptr_nonnull(strstr(bench.reason, "damaged"));
}
END_TEST

START_TEST(verification_of_nothing_is_not_found)
{
	size_t rows[KEPT_COUNT];

	unlink(storage_path(&bench, FILE_NAME));
	ck_assert_int_eq(verify_storage(&bench, rows), ERR_NOT_FOUND);
	ck_assert_int_eq(access(storage_path(&bench, FILE_NAME), F_OK), -1);
	ck_assert_int_eq(
		storage_inspect("/nonexistent", false, bench.reason, &bench.storage),
		ERR_NOT_FOUND);
}
END_TEST

START_TEST(a_folder_in_use_is_busy)
{
	size_t rows[KEPT_COUNT];

	open_storage(&bench);
	ck_assert_int_eq(verify_storage(&bench, rows), ERR_BUSY);
	ck_assert_int_eq(try_storage(&bench), ERR_BUSY);
	ck_assert_ptr_nonnull(strstr(bench.reason, "another rumord"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("storage_damage");
	TCase *tcase = add_case(suite, "storage_damage");

	tcase_set_timeout(tcase, 300);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_whole_file_is_taken);
	tcase_add_loop_test(tcase, a_flipped_bit_is_noticed, 0, 2);
	tcase_add_test(tcase, a_truncated_file_is_refused);
	tcase_add_test(tcase, what_was_cut_short_is_dropped);
	tcase_add_loop_test(tcase, overwritten_ranges_lose_nothing_in_silence, 0, 2);
	tcase_add_loop_test(
		tcase, blocks_that_change_places_lose_nothing_in_silence, 0, 2);
	tcase_add_test(tcase, a_file_of_another_kind_is_refused);
	tcase_add_test(tcase, a_newer_format_is_refused_as_such);
	tcase_add_test(tcase, a_folder_or_a_fifo_in_its_place_is_refused);
	tcase_add_test(tcase, a_file_moved_away_gives_a_new_one);
	tcase_add_test(tcase, verification_finds_what_opening_finds);
	tcase_add_test(tcase, verification_of_nothing_is_not_found);
	tcase_add_test(tcase, a_folder_in_use_is_busy);
	return run_suite(suite);
}
