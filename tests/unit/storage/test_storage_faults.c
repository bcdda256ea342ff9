/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "run.h"
#include "storage_bench.h"

/*
 * The disk that refuses is a limit on the size of files (RLIMIT_FSIZE): writing beyond
 * it fails with EFBIG as it fails with ENOSPC on a full disk.
 */
static struct storage_bench bench;

static void
limit_files(rlim_t size)
{
	struct rlimit limit = {.rlim_cur = size, .rlim_max = RLIM_INFINITY};

	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0);
}

static void
set_up(void)
{
	storage_bench_init(&bench);
	/* Each test is in a process of its own. */
	signal(SIGXFSZ, SIG_IGN);
}

static void
tear_down(void)
{
	limit_files(RLIM_INFINITY);
	storage_bench_fini(&bench);
}

static void
fill_disk(void)
{
	struct storage_state state;

	storage_state(bench.storage, &state);
	limit_files(state.file_size);
}

/* A value that needs pages of its own, so that the file has to grow. */
static void
put_large(unsigned n)
{
	static uint8_t data[100000];
	char key[16];

	memset(data, (int)n, sizeof(data));
	snprintf(key, sizeof(key), "large%05u", n);
	put_row(&bench, KEPT_KEY, bytes_of_string(key), bytes_of(data, sizeof(data)));
}

static void
expect_large(unsigned n)
{
	struct bytes value;
	char key[16];

	snprintf(key, sizeof(key), "large%05u", n);
	value = read_row(&bench, KEPT_KEY, bytes_of_string(key));
	ck_assert_uint_eq(value.len, 100000);
	ck_assert_uint_eq(value.data[0], (uint8_t)n);
	ck_assert_uint_eq(value.data[99999], (uint8_t)n);
}

START_TEST(what_the_disk_refused_is_written_later)
{
	struct storage_state state;

	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	flush_storage(&bench);
	fill_disk();
	for (unsigned n = 0; n < 10; n++)
		put_large(n);
	commit_storage(&bench);
	state = wait_for_failures(&bench, 3);
	ck_assert(state.failing && state.busy);
	ck_assert_uint_lt(state.flushed, bench.number);
	ck_assert_ptr_nonnull(strstr(state.reason, "File too large"));
	ck_assert_ptr_nonnull(strstr(state.reason, bench.folder));

	limit_files(RLIM_INFINITY);
	ck_assert(storage_wait(bench.storage));
	storage_state(bench.storage, &state);
	ck_assert(!state.failing && !state.busy);
	ck_assert_uint_eq(state.flushed, bench.number);
	ck_assert_str_eq(state.reason, "");
	close_storage(&bench);
	ck_assert(bench.is_complete);
	open_storage(&bench);
	for (unsigned n = 0; n < 10; n++)
		expect_large(n);
}
END_TEST

START_TEST(what_the_disk_still_refuses_at_the_end_is_lost_as_a_whole)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	flush_storage(&bench);
	fill_disk();
	put_text(&bench, KEPT_KEY, "a", "2");
	put_large(1);
	commit_storage(&bench);
	close_storage(&bench);
	ck_assert(!bench.is_complete);
	limit_files(RLIM_INFINITY);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "1");
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), 1);
}
END_TEST

START_TEST(a_new_state_that_the_disk_refuses_leaves_the_old_one)
{
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	flush_storage(&bench);
	fill_disk();
	storage_begin_rewrite(bench.storage);
	put_large(1);
	commit_storage(&bench);
	wait_for_failures(&bench, 2);
	limit_files(RLIM_INFINITY);
	close_storage(&bench);
	ck_assert(bench.is_complete);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", NULL);
	expect_large(1);
}
END_TEST

START_TEST(a_disk_that_is_full_at_the_first_start_is_used_later)
{
	struct storage_state state;

	limit_files(0);
	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	commit_storage(&bench);
	state = wait_for_failures(&bench, 2);
	ck_assert(state.failing);
	limit_files(RLIM_INFINITY);
	close_storage(&bench);
	ck_assert(bench.is_complete);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "1");
}
END_TEST

/* --- the folder --- */

START_TEST(a_folder_that_cannot_be_made_is_told)
{
	ck_assert_int_eq(
		storage_open("/nonexistent/state", bench.reason, &bench.storage),
		ERR_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(bench.reason, "/nonexistent/state"));
	ck_assert_int_ne(
		storage_open("/proc/state", bench.reason, &bench.storage), ERR_OK);
}
END_TEST

START_TEST(a_missing_folder_is_made_for_its_owner_alone_to_change)
{
	struct stat status;

	umask(0022);
	ck_assert_int_eq(rmdir(bench.folder), 0);
	open_storage(&bench);
	flush_storage(&bench);
	ck_assert_int_eq(stat(bench.folder, &status), 0);
	ck_assert_uint_eq(status.st_mode & 07777, 0750);
	ck_assert_int_eq(stat(storage_path(&bench, "state.journal"), &status), 0);
	ck_assert_uint_eq(status.st_mode & 07777, 0600);
}
END_TEST

START_TEST(what_belongs_to_somebody_else_is_left_alone)
{
	if (geteuid() != 0)
		return;
	open_storage(&bench);
	close_storage(&bench);
	ck_assert_int_eq(chown(storage_path(&bench, "state.journal"), 65534, 65534), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_DENIED);
	ck_assert_ptr_nonnull(strstr(bench.reason, "65534"));
	ck_assert_int_eq(chown(bench.folder, 65534, 65534), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_DENIED);
	ck_assert_ptr_nonnull(strstr(bench.reason, "root"));

	/* And the other way round. */
	ck_assert_int_eq(chown(storage_path(&bench, "state.journal"), 0, 0), 0);
	ck_assert_int_eq(seteuid(65534), 0);
	ck_assert_int_eq(try_storage(&bench), ERR_DENIED);
	ck_assert_ptr_nonnull(strstr(bench.reason, "is owned by root"));
	ck_assert_int_eq(seteuid(0), 0);
}
END_TEST

/* What is written into a file without a name is on no disk. */
START_TEST(a_file_removed_while_in_use_is_lost_and_made_anew)
{
	struct storage_state state;

	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	flush_storage(&bench);
	ck_assert_int_eq(unlink(storage_path(&bench, "state.journal")), 0);
	put_text(&bench, KEPT_KEY, "a", "2");
	commit_storage(&bench);
	state = wait_for_failures(&bench, 1);
	ck_assert(state.is_lost && !state.busy);
	ck_assert_uint_lt(state.flushed, bench.number);
	ck_assert_int_eq(access(storage_path(&bench, "state.journal"), F_OK), -1);

	storage_begin_rewrite(bench.storage);
	put_text(&bench, KEPT_KEY, "a", "2");
	flush_storage(&bench);
	close_storage(&bench);
	open_storage(&bench);
	expect_text(&bench, KEPT_KEY, "a", "2");
}
END_TEST

static size_t
copy_state(uint8_t *data, size_t size, const char *mode)
{
	FILE *file = fopen(storage_path(&bench, "state.journal"), mode);
	size_t len = mode[0] == 'r' && mode[1] == '\0' ? fread(data, 1, size, file)
						       : fwrite(data, 1, size, file);

	ck_assert_int_eq(fclose(file), 0);
	return len;
}

START_TEST(an_older_state_put_into_the_file_is_noticed_as_well)
{
	static uint8_t data[1 << 20];
	size_t len;

	open_storage(&bench);
	put_text(&bench, KEPT_KEY, "a", "1");
	flush_storage(&bench);
	len = copy_state(data, sizeof(data), "r");
	ck_assert_uint_lt(len, sizeof(data));
	put_text(&bench, KEPT_KEY, "a", "2");
	flush_storage(&bench);
	copy_state(data, len, "r+");
	put_text(&bench, KEPT_KEY, "a", "3");
	commit_storage(&bench);
	ck_assert(wait_for_failures(&bench, 1).is_lost);
}
END_TEST

/* The flush would go to the file that it has replaced. */
START_TEST(so_is_an_exact_copy_in_its_place)
{
	static uint8_t data[1 << 20];
	size_t len;

	open_storage(&bench);
	flush_storage(&bench);
	len = copy_state(data, sizeof(data), "r");
	ck_assert_int_eq(unlink(storage_path(&bench, "state.journal")), 0);
	copy_state(data, len, "w");
	put_text(&bench, KEPT_KEY, "a", "1");
	commit_storage(&bench);
	ck_assert(wait_for_failures(&bench, 1).is_lost);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("storage_faults");
	TCase *tcase = add_case(suite, "storage_faults");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_the_disk_refused_is_written_later);
	tcase_add_test(
		tcase, what_the_disk_still_refuses_at_the_end_is_lost_as_a_whole);
	tcase_add_test(tcase, a_new_state_that_the_disk_refuses_leaves_the_old_one);
	tcase_add_test(tcase, a_disk_that_is_full_at_the_first_start_is_used_later);
	tcase_add_test(tcase, a_folder_that_cannot_be_made_is_told);
	tcase_add_test(tcase, a_missing_folder_is_made_for_its_owner_alone_to_change);
	tcase_add_test(tcase, what_belongs_to_somebody_else_is_left_alone);
	tcase_add_test(tcase, a_file_removed_while_in_use_is_lost_and_made_anew);
	tcase_add_test(tcase, an_older_state_put_into_the_file_is_noticed_as_well);
	tcase_add_test(tcase, so_is_an_exact_copy_in_its_place);
	return run_suite(suite);
}
