/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/prng.h"
#include "run.h"
#include "storage_bench.h"

/*
 * A process that writes generation after generation, and is killed in the middle. A
 * generation is a batch: each of a few rows holds its number, and one row more has come
 * and another has gone.
 */
#define ROUND_COUNT 200

/* More than this would only make the file longer to read. */
#define GENERATIONS_MAX 200
#define ROW_COUNT 40

/* Shared with the process. */
struct progress {
	_Atomic uint64_t given;
	_Atomic uint64_t committed;
};

static struct storage_bench bench;
static struct progress *progress;

static void
set_up(void)
{
	storage_bench_init(&bench);
	progress = mmap(NULL, sizeof(*progress), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	ck_assert_ptr_ne(progress, MAP_FAILED);
}

static void
tear_down(void)
{
	munmap(progress, sizeof(*progress));
	storage_bench_fini(&bench);
}

static struct bytes
row_key(char key[16], const char *name, uint64_t n)
{
	snprintf(key, 16, "%s%06u", name, (unsigned)n);
	return bytes_of_string(key);
}

static void
put_generation(uint64_t n)
{
	struct bytes value = bytes_of(&n, sizeof(n));
	char key[16];

	for (unsigned i = 0; i < ROW_COUNT; i++)
		put_row(&bench, KEPT_KEY, row_key(key, "row", i), value);
	put_row(&bench, KEPT_TOMBSTONE, row_key(key, "has", n), value);
	row_key(key, "has", n - 1);
	remove_text(&bench, KEPT_TOMBSTONE, key);
	commit_storage(&bench);
	storage_wait(bench.storage);
}

/* Until it is killed: whatever is committed is told. The first generation is all there
 * is of a new file. */
static _Noreturn void
write_on(uint64_t last)
{
	open_storage(&bench);
	storage_begin_rewrite(bench.storage);
	for (uint64_t n = last + 1; n <= last + GENERATIONS_MAX; n++) {
		progress->given = n;
		put_generation(n);
		progress->committed = n;
	}
	for (;;)
		pause();
}

/* Kills a writer at some time after it has begun, or has committed something: so many
 * generations more, and then so many looks at how far it is. */
static void
kill_writer(uint64_t last, bool commits, uint64_t more, uint64_t looks)
{
	pid_t child = fork();
	int status;

	if (child == 0)
		write_on(last);
	while (progress->given < last + more ||
		(commits && progress->committed == last))
		ck_assert_int_eq(waitpid(child, &status, WNOHANG), 0);
	for (uint64_t i = 0; i < looks; i++)
		ck_assert_uint_gt(progress->given, last);
	kill(child, SIGKILL);
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
}

static uint64_t
read_number(enum kept table, struct bytes key)
{
	struct bytes value = read_row(&bench, table, key);
	uint64_t n;

	ck_assert_uint_eq(value.len, sizeof(n));
	memcpy(&n, value.data, sizeof(n));
	return n;
}

/* Which generation is there, as a whole. */
static uint64_t
read_generation(void)
{
	char key[16];
	uint64_t n;

	if (rows_count(&bench.read, KEPT_KEY) == 0) {
		ck_assert_uint_eq(rows_count(&bench.read, KEPT_TOMBSTONE), 0);
		return 0;
	}
	n = read_number(KEPT_KEY, row_key(key, "row", 0));
	for (unsigned i = 1; i < ROW_COUNT; i++)
		ck_assert_uint_eq(read_number(KEPT_KEY, row_key(key, "row", i)), n);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_KEY), ROW_COUNT);
	ck_assert_uint_eq(rows_count(&bench.read, KEPT_TOMBSTONE), 1);
	ck_assert_uint_eq(read_number(KEPT_TOMBSTONE, row_key(key, "has", n)), n);
	return n;
}

START_TEST(who_is_killed_while_writing_finds_all_that_was_committed)
{
	struct prng prng;
	uint64_t last = 0;
	unsigned written = 0;

	prng_init(&prng, 1);
	for (unsigned round = 0; round < ROUND_COUNT; round++) {
		uint64_t begin = last;

		open_storage(&bench);
		storage_close(bench.storage);
		bench.storage = NULL;
		last = read_generation();
		ck_assert_uint_ge(last, progress->committed);
		ck_assert_uint_le(last, progress->given);
		written += last > begin;
		progress->given = last;
		progress->committed = last;
		kill_writer(last, round % 2 == 0, 1 + prng_below(&prng, 50),
			prng_below(&prng, UINT64_C(1) << prng_below(&prng, 16)));
	}
	ck_assert_uint_ge(written, ROUND_COUNT / 2 - 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("storage_kill");
	TCase *tcase = add_case(suite, "storage_kill");

	tcase_set_timeout(tcase, 60);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_is_killed_while_writing_finds_all_that_was_committed);
	return run_suite(suite);
}
