/* SPDX-License-Identifier: MIT */
#include "daemon/disk/file_writer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <event2/event.h>
#include <sodium.h>

#include "base/mem.h"
#include "run.h"

static char folder[] = "/tmp/test_file_writer.XXXXXX";
static struct event_base *base;
static struct file_writer *writer;
static size_t done_count;
static enum err last_result;
static char last_reason[STORAGE_REASON_SIZE];

static void
on_done(void *context, enum err result, const char *reason)
{
	(void)context;
	done_count++;
	last_result = result;
	snprintf(last_reason, sizeof(last_reason), "%s", reason);
}

static void
set_up(void)
{
	ck_assert_int_ge(sodium_init(), 0);
	ck_assert_ptr_nonnull(mkdtemp(folder));
	base = event_base_new();
	writer = file_writer_new(base, on_done, NULL);
}

static void
tear_down(void)
{
	char path[64];

	file_writer_free(writer);
	event_base_free(base);
	snprintf(path, sizeof(path), "%s/a", folder);
	(void)unlink(path);
	snprintf(path, sizeof(path), "%s/b", folder);
	(void)unlink(path);
	/* Nothing else was left behind. */
	ck_assert_int_eq(rmdir(folder), 0);
}

static struct file
file_of(const char *name, const char *text, bool is_new)
{
	char *copy = sodium_malloc(strlen(text) + 1);

	ck_assert_ptr_nonnull(copy);
	memcpy(copy, text, strlen(text) + 1);
	return (struct file){
		.path = mem_format("%s/%s", folder, name),
		.text = copy,
		.is_new = is_new,
	};
}

static void
check_file(const char *name, const char *text)
{
	char *path = mem_format("%s/%s", folder, name);
	FILE *file = fopen(path, "r");
	char read[64] = "";
	struct stat status;

	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fstat(fileno(file), &status), 0);
	ck_assert_uint_eq(status.st_mode & 07777, 0600);
	ck_assert_uint_eq(fread(read, 1, sizeof(read) - 1, file), strlen(text));
	ck_assert_str_eq(read, text);
	fclose(file);
	free(path);
}

START_TEST(a_file_is_replaced_as_a_whole)
{
	struct file file = file_of("a", "one\n", false);

	ck_assert_int_eq(file_write(&file, last_reason), ERR_OK);
	check_file("a", "one\n");
	file_fini(&file);
	file = file_of("a", "2\n", false);
	ck_assert_int_eq(file_write(&file, last_reason), ERR_OK);
	check_file("a", "2\n");
	file_fini(&file);
}
END_TEST

START_TEST(a_new_file_replaces_none)
{
	struct file first = file_of("a", "first", true);
	struct file second = file_of("a", "second", true);

	ck_assert_int_eq(file_write(&first, last_reason), ERR_OK);
	ck_assert_int_eq(file_write(&second, last_reason), ERR_DUPLICATE);
	check_file("a", "first");
	file_fini(&first);
	file_fini(&second);
}
END_TEST

START_TEST(what_a_crash_has_left_is_removed)
{
	struct file left = file_of("a.new", "half a key", false);
	struct file file = file_of("a", "one", false);

	ck_assert_int_eq(file_write(&left, last_reason), ERR_OK);
	file_clean(file.path);
	ck_assert_int_eq(access(left.path, F_OK), -1);
	ck_assert_int_eq(file_write(&left, last_reason), ERR_OK);
	ck_assert_int_eq(file_write(&file, last_reason), ERR_OK);
	check_file("a", "one");
	ck_assert_int_eq(access(left.path, F_OK), -1);
	file_fini(&left);
	file_fini(&file);
}
END_TEST

START_TEST(a_thread_writes_files_in_their_order)
{
	const struct file files[FILES_MAX] = {
		file_of("a", "A", false), file_of("b", "B", false)};

	file_writer_start(writer, files);
	ck_assert(file_writer_is_busy(writer));
	while (done_count == 0)
		event_base_loop(base, EVLOOP_ONCE);
	ck_assert_uint_eq(done_count, 1);
	ck_assert_int_eq(last_result, ERR_OK);
	ck_assert(!file_writer_is_busy(writer));
	check_file("a", "A");
	check_file("b", "B");
}
END_TEST

START_TEST(it_ends_at_the_first_that_fails)
{
	const struct file files[FILES_MAX] = {
		file_of("missing/a", "A", false), file_of("b", "B", true)};

	file_writer_start(writer, files);
	while (done_count == 0)
		event_base_loop(base, EVLOOP_ONCE);
	ck_assert_int_eq(last_result, ERR_IO);
	ck_assert_ptr_nonnull(strstr(last_reason, "missing/a does not exist"));
}
END_TEST

START_TEST(the_end_waits_for_the_disk)
{
	const struct file files[FILES_MAX] = {file_of("a", "A", false)};

	file_writer_start(writer, files);
	file_writer_free(writer);
	writer = NULL;
	check_file("a", "A");
	ck_assert_uint_eq(done_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("file_writer");
	TCase *tcase = add_case(suite, "file_writer");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_file_is_replaced_as_a_whole);
	tcase_add_test(tcase, a_new_file_replaces_none);
	tcase_add_test(tcase, what_a_crash_has_left_is_removed);
	tcase_add_test(tcase, a_thread_writes_files_in_their_order);
	tcase_add_test(tcase, it_ends_at_the_first_that_fails);
	tcase_add_test(tcase, the_end_waits_for_the_disk);
	return run_suite(suite);
}
