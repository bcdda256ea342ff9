/* SPDX-License-Identifier: MIT */
/* Disks that cannot allocate space in advance, or are slow to read. */
#include "storage/storage.h"

#include <errno.h>
#include <poll.h>
#include <sys/types.h>

#include "run.h"
#include "storage/journal.h"
#include "storage/journals.h"
#include "storage_bench.h"

/* A write that takes this long counts as blocked. */
#define SLOW_MS 3100

static struct storage_bench bench;
static int allocation_error;
static bool is_slow;
static struct storage_state late_in_scrub;

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's
int __wrap_fallocate(int fd, int mode, off_t at, off_t size);
int __wrap_fallocate64(int fd, int mode, off_t at, off_t size);
void __wrap_journal_uncache(const char *path);

int
__wrap_fallocate(int fd, int mode, off_t at, off_t size)
{
	(void)fd;
	(void)mode;
	(void)at;
	(void)size;
	errno = allocation_error;
	return -1;
}

int
__wrap_fallocate64(int fd, int mode, off_t at, off_t size)
{
	return __wrap_fallocate(fd, mode, at, size);
}

void
__wrap_journal_uncache(const char *path)
{
	(void)path;
	if (!is_slow)
		return;
	(void)poll(NULL, 0, SLOW_MS);
	storage_state(bench.storage, &late_in_scrub);
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

static void
set_up(void)
{
	allocation_error = EOPNOTSUPP;
	storage_bench_init(&bench);
}

static void
tear_down(void)
{
	storage_bench_fini(&bench);
}

static enum err
commit_with(int error)
{
	struct journal journal = {0};
	struct batches batches;
	enum err err;

	ck_assert_int_eq(
		journal_create(&journal, storage_path(&bench, JOURNAL_FILE)), ERR_OK);
	batches_init(&batches);
	batches_put(&batches,
		&(struct row){.table = KEPT_KEY, .key = bytes_of_string("key")});
	allocation_error = error;
	err = journal_append(&journal, &batches, true);
	batches_fini(&batches);
	journal_close(&journal);
	return err;
}

START_TEST(a_commit_needs_free_space_but_not_fallocate)
{
	ck_assert_int_eq(commit_with(EOPNOTSUPP), ERR_OK);
	ck_assert_int_eq(commit_with(ENOSYS), ERR_OK);
	ck_assert_int_eq(commit_with(EINVAL), ERR_OK);
	ck_assert_int_eq(commit_with(ENOSPC), ERR_IO);
}
END_TEST

START_TEST(a_slow_scrub_is_not_a_disk_failure)
{
	open_storage(&bench);
	flush_storage(&bench);
	is_slow = true;
	storage_scrub(bench.storage);
	ck_assert(storage_wait(bench.storage));
	ck_assert(late_in_scrub.is_scrubbing);
	ck_assert(!late_in_scrub.failing);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("storage_disks");
	TCase *tcase = add_case(suite, "storage_disks");

	tcase_set_timeout(tcase, 60);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_commit_needs_free_space_but_not_fallocate);
	tcase_add_test(tcase, a_slow_scrub_is_not_a_disk_failure);
	return run_suite(suite);
}
