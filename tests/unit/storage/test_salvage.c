/* SPDX-License-Identifier: MIT */
#include "storage/salvage.h"

#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/prng.h"
#include "faulty_disk.h"
#include "format/kept.h"
#include "rows.h"
#include "run.h"
#include "storage/journal_format.h"
#include "storage/storage.h"
#include "storage_bench.h"

#define KEY_COUNT 300
#define VALUE_LEN 100

/* Rows of this size that fit into a batch. */
#define BATCH_KEYS_MAX ((size_t)BATCH_SIZE_MAX / (8 + 7 + VALUE_LEN))

static const char *const names[] = {"state.journal", "state.journal.new"};

static struct storage_bench bench;
static struct bytes files[2];
static uint8_t *data[2];

static struct {
	struct salvage_result result;
	size_t gap_count;
	bool is_unverified;
	bool is_named[KEY_COUNT];
} told;

/* --- a state in two files, as during a compaction --- */

static struct bytes
key_of(unsigned n, char text[16])
{
	return bytes_of(text, (size_t)snprintf(text, 16, "key/%03u", n));
}

static struct bytes
value_of(unsigned n, uint8_t value[VALUE_LEN])
{
	memset(value, (int)(1 + n % 250), VALUE_LEN);
	return bytes_of(value, VALUE_LEN);
}

static void
put_keys(unsigned from, unsigned to, bool ends_rewrite)
{
	uint8_t value[VALUE_LEN];
	char text[16];

	for (unsigned n = from; n < to; n++)
		put_row(&bench, KEPT_KEY, key_of(n, text), value_of(n, value));
	storage_commit(bench.storage,
		&(struct commit){.flushes = true, .ends_rewrite = ends_rewrite});
	ck_assert(storage_wait(bench.storage));
}

static void
read_file(size_t index)
{
	int fd = open(storage_path(&bench, names[index]), O_RDONLY | O_CLOEXEC);

	ck_assert_int_ge(fd, 0);

	size_t size = (size_t)lseek(fd, 0, SEEK_END);

	data[index] = mem_new(size);
	ck_assert_int_eq(pread(fd, data[index], size, 0), (ssize_t)size);
	files[index] = bytes_of(data[index], size);
	close(fd);
}

static void
write_files(void)
{
	unlink(storage_path(&bench, "state.journal.damaged"));
	unlink(storage_path(&bench, "state.journal.new.damaged"));
	for (size_t i = 0; i < 2; i++) {
		int fd;

		unlink(storage_path(&bench, names[i]));
		fd = open(storage_path(&bench, names[i]),
			O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
		ck_assert_int_eq(
			write(fd, data[i], files[i].len), (ssize_t)files[i].len);
		close(fd);
	}
}

static uint64_t
flushed_of(size_t index)
{
	struct journal_head head;

	memcpy(&head, data[index], sizeof(head));
	return head.flushed;
}

/* As release 0.2 writes them. */
static void
drop_shadows(void)
{
	for (size_t i = 0; i < 2; i++)
		files[i].len = (size_t)flushed_of(i);
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	open_storage(&bench);
	put_keys(0, 150, true);
	for (unsigned n = 150; n < 200; n++)
		put_keys(n, n + 1, true);
	storage_begin_rewrite(bench.storage);
	put_keys(200, 280, false);
	put_keys(280, KEY_COUNT, false);
	storage_close(bench.storage);
	bench.storage = NULL;
	read_file(0);
	read_file(1);
}

static void
tear_down(void)
{
	free(data[0]);
	free(data[1]);
	storage_bench_fini(&bench);
}

/* --- what is left of it --- */

static void
on_file(const struct salvage_file *file)
{
	told.is_unverified |= file->is_unverified;
}

static void
on_gap(const struct salvage_gap *gap)
{
	told.gap_count += gap->len > 0;
}

static void
on_row(const struct row *row)
{
	char text[16];

	for (unsigned n = 0; n < KEY_COUNT; n++)
		told.is_named[n] |= bytes_equal(row->key, key_of(n, text));
}

static bool
on_end(void)
{
	return true;
}

static enum err
salvage_in(struct storage_bench *in)
{
	static const struct salvage_listener listener = {
		on_file, on_gap, on_row, on_end};
	const struct row mark = {.table = KEPT_OWN, .key = bytes_of_string("lossy")};

	memset(&told, 0, sizeof(told));
	return salvage(in->folder, &mark, &listener, in->reason, &told.result);
}

struct outcome {
	enum err err;
	bool is_reported;
	size_t lost;    /* keys */
	size_t unnamed; /* of them, by the last salvage */
};

/* Fails if a value is wrong. */
static struct outcome
inspect(struct storage_bench *in)
{
	struct storage *storage = NULL;
	struct outcome outcome = {
		.err = storage_inspect(in->folder, false, in->reason, &storage)};
	uint8_t value[VALUE_LEN];
	char text[16];
	struct row row;
	bool has_row;

	outcome.is_reported =
		outcome.err != ERR_OK || storage_warning(storage, 0) != NULL;
	if (outcome.err != ERR_OK)
		return outcome;
	has_row = storage_next(storage, KEPT_KEY, &row);
	for (unsigned n = 0; n < KEY_COUNT; n++) {
		if (!has_row || !bytes_equal(row.key, key_of(n, text))) {
			outcome.lost++;
			outcome.unnamed += !told.is_named[n];
			continue;
		}
		if (!bytes_equal(row.value, value_of(n, value)))
			ck_abort_msg("key %u has a wrong value", n);
		has_row = storage_next(storage, KEPT_KEY, &row);
	}
	ck_assert(!has_row);
	storage_close(storage);
	return outcome;
}

static void
expect_kept(size_t index, const char *name)
{
	uint8_t *kept = mem_new(files[index].len + 1);
	int fd = open(storage_path(&bench, name), O_RDONLY | O_CLOEXEC);
	struct stat status;

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(
		read(fd, kept, files[index].len + 1), (ssize_t)files[index].len);
	ck_assert(memcmp(kept, data[index], files[index].len) == 0);
	ck_assert_int_eq(fstat(fd, &status), 0);
	ck_assert_uint_eq(status.st_mode & 0777, 0600);
	close(fd);
	free(kept);
}

/* --- tests --- */

static void
try_flipped_bit(size_t index, size_t at, unsigned bit)
{
	bool is_used = at < sizeof(struct journal_head) ||
		       (at >= FIRST_BATCH && at < flushed_of(index));
	struct outcome outcome;

	data[index][at] ^= (uint8_t)(1U << bit);
	write_files();
	data[index][at] ^= (uint8_t)(1U << bit);
	outcome = inspect(&bench);
	ck_assert_msg(outcome.is_reported || !is_used, "byte %zu is not reported", at);
	ck_assert_uint_eq(outcome.lost, 0);
	if (outcome.err == ERR_OK)
		return;
	ck_assert_int_eq(outcome.err, ERR_MALFORMED);
	ck_assert_ptr_nonnull(strstr(bench.reason, names[index]));
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	outcome = inspect(&bench);
	ck_assert(!outcome.is_reported);
	ck_assert_uint_eq(told.gap_count, at >= FIRST_BATCH);
	ck_assert_uint_le(outcome.lost, at >= FIRST_BATCH ? BATCH_KEYS_MAX : 0);
	ck_assert_uint_eq(told.result.rows[KEPT_KEY], KEY_COUNT - outcome.lost);
}

START_TEST(a_flipped_bit_is_reported_or_harmless_and_costs_one_batch)
{
	struct prng prng;

	if (_i == 1)
		drop_shadows();
	prng_init(&prng, (uint64_t)_i);
	for (size_t i = 0; i < 1000; i++) {
		size_t index = i % 2;
		uint64_t at = prng_below(&prng, flushed_of(index));

		if (i % 10 < 2)
			at = prng_below(&prng, sizeof(struct journal_head));
		else if (i % 10 < 4)
			at = files[index].len - 1 -
			     prng_below(&prng, SHADOW_PAIR_ROOM - 4096);
		try_flipped_bit(index, (size_t)at, (unsigned)prng_below(&prng, 8));
	}
}
END_TEST

static void
damage_value(unsigned n)
{
	char text[16];
	uint8_t *key = memmem(data[0], files[0].len, key_of(n, text).data, 7);

	key[7 + VALUE_LEN / 2] ^= 1;
}

START_TEST(salvage_names_the_lost_keys_and_keeps_the_files)
{
	struct outcome outcome;

	damage_value(3);
	damage_value(160);
	write_files();
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	outcome = inspect(&bench);
	ck_assert_uint_eq(outcome.lost, BATCH_KEYS_MAX + 1);
	ck_assert_uint_eq(outcome.unnamed, 0);
	ck_assert_uint_eq(told.gap_count, 2);
	ck_assert(told.result.is_lossy && !told.is_unverified);
	expect_kept(0, "state.journal.damaged");
	expect_kept(1, "state.journal.new.damaged");
	ck_assert_int_eq(salvage_in(&bench), ERR_DUPLICATE);
	open_storage(&bench);
	expect_text(&bench, KEPT_OWN, "lossy", "");
}
END_TEST

START_TEST(a_second_salvage_keeps_the_file_of_the_first)
{
	int fd;

	damage_value(3);
	write_files();
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	fd = open(storage_path(&bench, names[0]), O_WRONLY | O_CLOEXEC);
	ck_assert_int_eq(pwrite(fd, "x", 1, FIRST_BATCH + 100), 1);
	close(fd);
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	expect_kept(0, "state.journal.damaged");
	ck_assert_int_eq(
		access(storage_path(&bench, "state.journal.damaged.2"), F_OK), 0);
}
END_TEST

START_TEST(a_destroyed_head_is_restored_from_a_shadow)
{
	struct outcome outcome;

	memset(data[_i], 0, JOURNAL_BLOCK);
	write_files();
	outcome = inspect(&bench);
	ck_assert(outcome.err == ERR_OK && outcome.is_reported && outcome.lost == 0);
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	ck_assert(!told.result.is_lossy && !told.is_unverified);
}
END_TEST

START_TEST(without_head_and_shadows_the_batches_are_found_by_their_form)
{
	drop_shadows();
	memset(data[_i], 0, JOURNAL_BLOCK);
	write_files();
	ck_assert_int_eq(inspect(&bench).err, ERR_MALFORMED);
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	ck_assert(told.is_unverified);
	ck_assert_uint_eq(inspect(&bench).lost, 0);
}
END_TEST

/* A disk can answer for a torn sector with an error. */
START_TEST(an_unreadable_head_or_last_block_costs_nothing)
{
	struct outcome outcome;

	faulty_disk_break_block(
		storage_path(&bench, names[0]), _i == 0 ? 0 : flushed_of(0));
	outcome = inspect(&bench);
	ck_assert(outcome.err == ERR_OK && outcome.is_reported && outcome.lost == 0);
	faulty_disk_stop();
}
END_TEST

START_TEST(another_unreadable_block_costs_the_batches_in_it)
{
	faulty_disk_break_block(
		storage_path(&bench, names[0]), (uint64_t)2 * JOURNAL_BLOCK);
	ck_assert_int_eq(inspect(&bench).err, ERR_MALFORMED);
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	ck_assert_uint_eq(inspect(&bench).lost, 2 * BATCH_KEYS_MAX);
	faulty_disk_stop();
}
END_TEST

START_TEST(a_truncated_file_gives_its_whole_batches)
{
	files[0].len = FIRST_BATCH + 2 * 4096 + 500;
	write_files();
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	ck_assert_uint_eq(told.gap_count, 1);
	ck_assert_uint_eq(inspect(&bench).lost, 200 - 2 * BATCH_KEYS_MAX);
}
END_TEST

START_TEST(files_without_any_batch_are_left_alone)
{
	struct prng prng;

	prng_init(&prng, 1);
	for (size_t i = 0; i < 2; i++)
		for (size_t at = 0; at < files[i].len; at++)
			data[i][at] = (uint8_t)prng_next(&prng);
	write_files();
	ck_assert_int_eq(salvage_in(&bench), ERR_MALFORMED);
	ck_assert_int_eq(
		access(storage_path(&bench, "state.journal.damaged"), F_OK), -1);
	ck_assert_int_eq(inspect(&bench).err, ERR_MALFORMED);
}
END_TEST

START_TEST(a_sound_state_and_one_in_use_are_left_alone)
{
	ck_assert_int_eq(salvage_in(&bench), ERR_DUPLICATE);
	/* As after a commit that a power cut has interrupted. */
	data[1][flushed_of(1) + 100] = 1;
	write_files();
	ck_assert_int_eq(salvage_in(&bench), ERR_DUPLICATE);
	open_storage(&bench);
	ck_assert_int_eq(salvage_in(&bench), ERR_BUSY);
}
END_TEST

static struct storage_bench image;
static size_t operations_left;

static void
expect_salvageable(struct storage_bench *in)
{
	struct outcome outcome = inspect(in);

	if (outcome.err != ERR_OK) {
		ck_assert_int_eq(salvage_in(in), ERR_OK);
		outcome = inspect(in);
	}
	ck_assert(outcome.err == ERR_OK && outcome.lost == 1);
	ck_assert_int_eq(access(storage_path(in, "state.journal.damaged"), F_OK), 0);
}

static bool
cut_power_and_count(void)
{
	faulty_disk_cut(image.folder);
	expect_salvageable(&image);
	return operations_left-- == 0;
}

START_TEST(an_interrupted_salvage_can_be_repeated)
{
	enum err err = ERR_IO;
	size_t at;

	damage_value(160);
	storage_bench_init(&image);
	for (at = 0; err != ERR_OK; at++) {
		write_files();
		operations_left = at;
		faulty_disk_start(bench.folder, at, cut_power_and_count);
		err = salvage_in(&bench);
		faulty_disk_stop();
		expect_salvageable(&bench);
	}
	ck_assert_uint_gt(at, 10);
	storage_bench_fini(&image);
}
END_TEST

static bool
cut_power_after_the_report(void)
{
	if (told.gap_count > 0) {
		faulty_disk_cut(image.folder);
		ck_assert_int_eq(
			access(storage_path(&image, "state.journal.damaged"), F_OK), 0);
	}
	return false;
}

START_TEST(the_kept_file_is_durable_before_the_state_is_replaced)
{
	damage_value(160);
	write_files();
	storage_bench_init(&image);
	faulty_disk_start(bench.folder, 1, cut_power_after_the_report);
	ck_assert_int_eq(salvage_in(&bench), ERR_OK);
	ck_assert_uint_eq(told.gap_count, 1);
	faulty_disk_stop();
	storage_bench_fini(&image);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("salvage");
	TCase *tcase = add_case(suite, "salvage");

	tcase_set_timeout(tcase, 300);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, a_flipped_bit_is_reported_or_harmless_and_costs_one_batch, 0, 2);
	tcase_add_test(tcase, salvage_names_the_lost_keys_and_keeps_the_files);
	tcase_add_test(tcase, a_second_salvage_keeps_the_file_of_the_first);
	tcase_add_loop_test(tcase, a_destroyed_head_is_restored_from_a_shadow, 0, 2);
	tcase_add_loop_test(tcase,
		without_head_and_shadows_the_batches_are_found_by_their_form, 0, 2);
	tcase_add_loop_test(
		tcase, an_unreadable_head_or_last_block_costs_nothing, 0, 2);
	tcase_add_test(tcase, another_unreadable_block_costs_the_batches_in_it);
	tcase_add_test(tcase, a_truncated_file_gives_its_whole_batches);
	tcase_add_test(tcase, files_without_any_batch_are_left_alone);
	tcase_add_test(tcase, a_sound_state_and_one_in_use_are_left_alone);
	tcase_add_test(tcase, an_interrupted_salvage_can_be_repeated);
	tcase_add_test(tcase, the_kept_file_is_durable_before_the_state_is_replaced);
	return run_suite(suite);
}
