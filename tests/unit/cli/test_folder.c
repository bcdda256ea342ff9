/* SPDX-License-Identifier: MIT */
#include "cli/io/folder.h"

#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "client/rumor.h"
#include "run.h"

/* The folder is the subfolder `in` of this one; nothing may change beside it. */
static char around[] = "/tmp/test-folder-XXXXXX";
static struct folder folder;

/* The error of the next fsync() or flock(), or 0. */
static int flush_error;
static int lock_error;

int
fsync(int fd)
{
	errno = flush_error;
	flush_error = 0;
	return errno != 0 ? -1 : (int)syscall(SYS_fsync, fd);
}

int
flock(int fd, int operation)
{
	errno = lock_error;
	lock_error = 0;
	return errno != 0 ? -1 : (int)syscall(SYS_flock, fd, operation);
}

static void
set_up(void)
{
	ck_assert_ptr_nonnull(mkdtemp(around));
	ck_assert_int_eq(chdir(around), 0);
	ck_assert_int_eq(folder_open(&folder, "in"), RUMOR_OK);
}

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *at)
{
	(void)status;
	(void)type;
	(void)at;
	return remove(path);
}

static void
tear_down(void)
{
	folder_close(&folder);
	nftw(around, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
}

static void
reopen(void)
{
	folder_close(&folder);
	ck_assert_int_eq(folder_open(&folder, "in"), RUMOR_OK);
}

static enum rumor_result
put(const char *name, const char *content)
{
	bool is_new = false;
	enum rumor_result result =
		folder_put(&folder, name, bytes_of_string(content), &is_new);

	ck_assert(result != RUMOR_OK || is_new);
	return result;
}

static void
write_beside(const char *path, const char *content)
{
	FILE *file = fopen(path, "we");

	ck_assert_ptr_nonnull(file);
	fputs(content, file);
	ck_assert_int_eq(fclose(file), 0);
}

/* Returns the content of a file, NULL if there is none. */
static const char *
content_of(const char *path)
{
	static char content[64];
	int fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return NULL;

	ssize_t len = read(fd, content, sizeof(content) - 1);

	ck_assert_int_ge(len, 0);
	content[len] = '\0';
	close(fd);
	return content;
}

START_TEST(files_are_made_replaced_and_removed)
{
	struct stat before;
	struct stat after;
	bool is_new;

	ck_assert_int_eq(put("a", "1"), RUMOR_OK);
	ck_assert_int_eq(chmod("in/a", 0600), 0);
	ck_assert_int_eq(stat("in/a", &before), 0);
	ck_assert_int_eq(put("a", "22"), RUMOR_OK);
	ck_assert_str_eq(content_of("in/a"), "22");
	ck_assert_int_eq(stat("in/a", &after), 0);
	ck_assert_uint_ne(before.st_ino, after.st_ino);
	ck_assert_uint_eq(before.st_mode, after.st_mode);

	ck_assert_int_eq(
		folder_put(&folder, "a", bytes_of_string("22"), &is_new), RUMOR_OK);
	ck_assert(!is_new);
	ck_assert_int_eq(folder_remove(&folder, "a"), RUMOR_OK);
	ck_assert_ptr_null(content_of("in/a"));
	ck_assert_int_eq(folder_remove(&folder, "a"), RUMOR_OK);
}
END_TEST

START_TEST(subfolders_go_with_their_last_file)
{
	ck_assert_int_eq(put("a/b/1", "1"), RUMOR_OK);
	ck_assert_int_eq(put("a/b/2", "2"), RUMOR_OK);
	ck_assert(folder_has_subfolder(&folder, "a/b"));
	ck_assert(!folder_has(&folder, "a/b"));
	ck_assert_int_eq(folder_remove(&folder, "a/b/1"), RUMOR_OK);
	ck_assert_str_eq(content_of("in/a/b/2"), "2");
	reopen();
	ck_assert_int_eq(folder_remove(&folder, "a/b/2"), RUMOR_OK);
	ck_assert_int_ne(access("in/a", F_OK), 0);
	ck_assert(!folder_has_subfolder(&folder, "a"));

	/* One that was there before stays. */
	ck_assert_int_eq(mkdir("in/other", 0755), 0);
	ck_assert_int_eq(put("other/1", "1"), RUMOR_OK);
	ck_assert_int_eq(folder_remove(&folder, "other/1"), RUMOR_OK);
	ck_assert_int_eq(access("in/other", F_OK), 0);
}
END_TEST

START_TEST(nothing_outside_is_touched)
{
	static const char *const names[] = {"..", ".", "", "/", "/x", "x/", "a//b",
		"../x", "a/../../x", "a/./b", "link/x", "file-link", ".rumor-mirror",
		".rumor-mirror.new", ".rumor-mirror/x"};

	ck_assert_int_eq(mkdir("out", 0755), 0);
	write_beside("out/file", "outside");
	ck_assert_int_eq(symlink("../out", "in/link"), 0);
	ck_assert_int_eq(symlink("../out/file", "in/file-link"), 0);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		ck_assert_int_eq(put(names[i], "bad"), RUMOR_REFUSED);
		ck_assert_int_eq(folder_remove(&folder, names[i]), RUMOR_OK);
	}
	ck_assert_str_eq(content_of("out/file"), "outside");
	ck_assert_int_ne(access("out/x", F_OK), 0);
	ck_assert_int_ne(access("x", F_OK), 0);
	ck_assert_int_eq(access("in/file-link", F_OK), 0);

	/* Replacing a link does not write through it. */
	folder.overwrites = true;
	ck_assert_int_eq(put("file-link", "mine"), RUMOR_OK);
	ck_assert_str_eq(content_of("in/file-link"), "mine");
	ck_assert_str_eq(content_of("out/file"), "outside");
}
END_TEST

START_TEST(names_that_no_file_can_have_are_refused)
{
	char name[300];

	memset(name, 'n', sizeof(name));
	name[sizeof(name) - 1] = '\0';
	ck_assert_int_eq(put(name, "1"), RUMOR_REFUSED);
	ck_assert_int_eq(errno, ENAMETOOLONG);
	ck_assert_int_eq(put("a", "1"), RUMOR_OK);
	ck_assert_int_eq(put("a/b", "1"), RUMOR_REFUSED);
	ck_assert_int_eq(errno, ENOTDIR);
	ck_assert_int_eq(put("b/c", "1"), RUMOR_OK);
	ck_assert_int_eq(put("b", "1"), RUMOR_REFUSED);
	ck_assert_int_eq(errno, EISDIR);
}
END_TEST

START_TEST(what_others_have_made_stays)
{
	bool is_new;

	write_beside("in/theirs", "theirs");
	ck_assert_int_eq(put("theirs", "ours"), RUMOR_REFUSED);
	ck_assert_int_eq(errno, EEXIST);
	ck_assert_int_eq(
		folder_put(&folder, "theirs", bytes_of_string("theirs"), &is_new),
		RUMOR_OK);
	ck_assert(!is_new);
	ck_assert_int_eq(folder_remove(&folder, "theirs"), RUMOR_OK);
	ck_assert_str_eq(content_of("in/theirs"), "theirs");

	/* Also in place of one that was made here. */
	ck_assert_int_eq(put("a", "ours"), RUMOR_OK);
	write_beside("in/new", "theirs");
	ck_assert_int_eq(rename("in/new", "in/a"), 0);
	ck_assert_int_eq(put("a", "changed"), RUMOR_REFUSED);
	ck_assert_int_eq(folder_remove(&folder, "a"), RUMOR_OK);
	ck_assert_str_eq(content_of("in/a"), "theirs");
}
END_TEST

START_TEST(what_was_made_is_known_after_a_restart)
{
	for (int i = 0; i < 300; i++) {
		char content[16];

		snprintf(content, sizeof(content), "%d", i);
		ck_assert_int_eq(put("often", content), RUMOR_OK);
	}
	ck_assert_int_eq(put("gone", "1"), RUMOR_OK);
	ck_assert_int_eq(folder_remove(&folder, "gone"), RUMOR_OK);
	reopen();
	ck_assert(folder_has(&folder, "often"));
	ck_assert(!folder_has(&folder, "gone"));
	ck_assert_uint_lt(strlen(content_of("in/.rumor-mirror")), 40);
	ck_assert_int_eq(folder_remove(&folder, "often"), RUMOR_OK);
	ck_assert_ptr_null(content_of("in/often"));
}
END_TEST

START_TEST(a_file_can_be_replaced_after_a_failed_flush)
{
	ck_assert_int_eq(put("a", "1"), RUMOR_OK);
	flush_error = ENOSPC;
	ck_assert_int_ne(put("a", "2"), RUMOR_OK);
	ck_assert_int_eq(errno, ENOSPC);
	reopen();
	ck_assert_int_eq(put("a", "2"), RUMOR_OK);
}
END_TEST

START_TEST(a_file_system_without_flock_works)
{
	lock_error = ENOLCK;
	ck_assert_int_eq(put("a", "1"), RUMOR_OK);
	ck_assert_int_eq(lock_error, 0);
}
END_TEST

START_TEST(only_one_process_keeps_a_folder)
{
	int status;
	pid_t other = fork();

	ck_assert_int_ge(other, 0);
	if (other == 0) {
		struct folder same;

		_exit((int)folder_open(&same, "in"));
	}
	ck_assert_int_eq(waitpid(other, &status, 0), other);
	ck_assert_int_eq(WEXITSTATUS(status), RUMOR_CONFLICT);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("folder");
	TCase *tcase = add_case(suite, "folder");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, files_are_made_replaced_and_removed);
	tcase_add_test(tcase, subfolders_go_with_their_last_file);
	tcase_add_test(tcase, nothing_outside_is_touched);
	tcase_add_test(tcase, names_that_no_file_can_have_are_refused);
	tcase_add_test(tcase, what_others_have_made_stays);
	tcase_add_test(tcase, what_was_made_is_known_after_a_restart);
	tcase_add_test(tcase, a_file_can_be_replaced_after_a_failed_flush);
	tcase_add_test(tcase, a_file_system_without_flock_works);
	tcase_add_test(tcase, only_one_process_keeps_a_folder);
	return run_suite(suite);
}
