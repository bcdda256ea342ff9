/* SPDX-License-Identifier: MIT */
#include "os/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "run.h"

#define WRITER_COUNT 4
#define WRITE_COUNT 25

static char directory[] = "/tmp/rumord-file.XXXXXX";
static unsigned flush_count;

// NOLINTBEGIN(bugprone-reserved-identifier): ld --wrap requires these names
int __real_fsync(int fd);
int __wrap_fsync(int fd);

int
__wrap_fsync(int fd)
{
	flush_count++;
	return __real_fsync(fd);
}
// NOLINTEND(bugprone-reserved-identifier)

static void
set_up(void)
{
	ck_assert_ptr_nonnull(mkdtemp(directory));
	ck_assert_int_eq(chdir(directory), 0);
}

/* Fails if a temporary file is left. */
static void
tear_down(void)
{
	unlink("a");
	ck_assert_int_eq(rmdir(directory), 0);
}

static void
begin(struct atomic_file *file, const char *text)
{
	ck_assert(atomic_file_open(file, AT_FDCWD, "a.new", 0600));
	ck_assert(file_write_all(file->fd, bytes_of_string(text)));
}

static void
put(const char *text)
{
	struct atomic_file file;

	begin(&file, text);
	ck_assert(atomic_file_commit(&file, AT_FDCWD, "a", true));
	atomic_file_close(&file);
}

static void
expect(const char *text)
{
	char found[16] = "";
	int fd = open("a", O_RDONLY | O_CLOEXEC);

	ck_assert_int_ge(read(fd, found, sizeof(found) - 1), 0);
	ck_assert_str_eq(found, text);
	close(fd);
}

START_TEST(the_old_file_stays_until_the_commit)
{
	struct atomic_file file;

	put("old");
	begin(&file, "abandoned");
	expect("old");
	atomic_file_close(&file);
	expect("old");
	put("new");
	expect("new");
}
END_TEST

START_TEST(a_file_is_flushed_once)
{
	struct atomic_file file;

	put("old");
	ck_assert_uint_eq(flush_count, 1);
	begin(&file, "new");
	ck_assert(atomic_file_flush(&file));
	ck_assert_uint_eq(flush_count, 2);
	ck_assert(atomic_file_commit(&file, AT_FDCWD, "a", true));
	atomic_file_close(&file);
	ck_assert_uint_eq(flush_count, 2);
	expect("new");
}
END_TEST

START_TEST(a_commit_can_refuse_to_replace)
{
	struct atomic_file file;

	begin(&file, "first");
	ck_assert(atomic_file_commit(&file, AT_FDCWD, "a", false));
	atomic_file_close(&file);
	begin(&file, "second");
	ck_assert(!atomic_file_commit(&file, AT_FDCWD, "a", false));
	atomic_file_close(&file);
	ck_assert_int_eq(errno, EEXIST);
	expect("first");
}
END_TEST

/* A process that is killed after a commit without replacement leaves both names. */
START_TEST(a_stale_link_to_the_file_is_not_written_through)
{
	struct atomic_file file;

	put("old");
	ck_assert_int_eq(link("a", "a.new"), 0);
	begin(&file, "new");
	atomic_file_close(&file);
	expect("old");
}
END_TEST

START_TEST(a_symbolic_link_is_not_followed)
{
	struct atomic_file file;

	put("old");
	ck_assert_int_eq(symlink("a", "a.new"), 0);
	ck_assert(!atomic_file_open(&file, AT_FDCWD, "a.new", 0600));
	atomic_file_close(&file);
	expect("old");
	ck_assert_int_eq(unlink("a.new"), 0);
}
END_TEST

START_TEST(cleaning_spares_a_file_that_is_being_written)
{
	struct atomic_file file;

	begin(&file, "new");
	atomic_file_clean(AT_FDCWD, "a.new");
	ck_assert(atomic_file_commit(&file, AT_FDCWD, "a", true));
	atomic_file_close(&file);
	expect("new");
}
END_TEST

START_TEST(unique_names_do_not_collide)
{
	struct atomic_file files[2];

	ck_assert(atomic_file_open_unique(&files[0], "a"));
	ck_assert(atomic_file_open_unique(&files[1], "a"));
	ck_assert(file_write_all(files[0].fd, bytes_of_string("one")));
	ck_assert(file_write_all(files[1].fd, bytes_of_string("another")));
	ck_assert(atomic_file_commit(&files[0], AT_FDCWD, "a", true));
	atomic_file_close(&files[0]);
	atomic_file_close(&files[1]);
	expect("one");
}
END_TEST

static bool
write_repeatedly(void)
{
	bool is_ok = true;

	for (int i = 0; i < WRITE_COUNT && is_ok; i++) {
		struct atomic_file file;

		is_ok = atomic_file_open(&file, AT_FDCWD, "a.new", 0600) &&
			file_write_all(file.fd, bytes_of_string("whole")) &&
			atomic_file_commit(&file, AT_FDCWD, "a", true);
		atomic_file_close(&file);
	}
	return is_ok;
}

START_TEST(concurrent_writers_all_succeed)
{
	int status;

	for (int i = 0; i < WRITER_COUNT; i++)
		if (fork() == 0)
			_exit(write_repeatedly() ? 0 : 1);
	for (int i = 0; i < WRITER_COUNT; i++) {
		ck_assert_int_gt(wait(&status), 0);
		ck_assert_int_eq(status, 0);
	}
	expect("whole");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("file");
	TCase *tcase = add_case(suite, "file");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_old_file_stays_until_the_commit);
	tcase_add_test(tcase, a_file_is_flushed_once);
	tcase_add_test(tcase, a_commit_can_refuse_to_replace);
	tcase_add_test(tcase, a_stale_link_to_the_file_is_not_written_through);
	tcase_add_test(tcase, a_symbolic_link_is_not_followed);
	tcase_add_test(tcase, cleaning_spares_a_file_that_is_being_written);
	tcase_add_test(tcase, unique_names_do_not_collide);
	tcase_add_test(tcase, concurrent_writers_all_succeed);
	return run_suite(suite);
}
