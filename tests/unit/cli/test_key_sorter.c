/* SPDX-License-Identifier: MIT */
#include "cli/io/key_sorter.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "cli/io/spool.h"
#include "run.h"

#define RUN_SIZE 2048
#define KEY_COUNT 5000

static struct bytes
key_of(uint64_t number, char text[16])
{
	snprintf(text, 16, "%u", (unsigned)(number * 7919 % 1009));
	return bytes_of_string(text);
}

static void
assert_sorted(struct key_sorter *sorter, uint64_t count_wanted)
{
	char text[16];
	char previous[16];
	uint64_t previous_number = 0;
	uint64_t count = 0;
	struct bytes key;
	uint64_t number;

	ck_assert(key_sorter_rewind(sorter));
	for (; key_sorter_next(sorter, &key, &number); previous_number = number) {
		int order = bytes_compare(key_of(previous_number, previous), key);

		if (!bytes_equal(key, key_of(number, text)) ||
			(count++ > 0 && (order > 0 || (order == 0 && previous_number >=
									     number))))
			ck_abort_msg("key %ju is out of order", (uintmax_t)count);
	}
	ck_assert_uint_eq(count, count_wanted);
}

static const uint64_t counts[] = {0, 1, 100, KEY_COUNT};

START_TEST(keys_come_back_sorted_and_then_by_number)
{
	struct key_sorter sorter;
	char text[16];

	key_sorter_init(&sorter, RUN_SIZE);
	for (uint64_t i = 0; i < counts[_i]; i++)
		key_sorter_add(&sorter, key_of(i, text), i);
	assert_sorted(&sorter, counts[_i]);
	assert_sorted(&sorter, counts[_i]);
	key_sorter_fini(&sorter);
}
END_TEST

START_TEST(a_spool_reads_and_patches_across_file_and_memory)
{
	struct spool spool;
	struct spool_reader reader;
	struct bytes bytes;
	struct stat file;

	spool_init(&spool, 4);
	ck_assert(spool_append(&spool, bytes_of_string("abc")));
	ck_assert_int_eq(spool.fd, -1);
	ck_assert(spool_append(&spool, bytes_of_string("defghi")));
	ck_assert(spool_append(&spool, bytes_of_string("jk")));
	ck_assert_int_eq(fstat(spool.fd, &file), 0);
	ck_assert_uint_eq(file.st_nlink, 0);
	ck_assert_uint_eq(file.st_mode & 0777, 0600);
	ck_assert(spool_patch(&spool, 8, 'I'));
	ck_assert(spool_patch(&spool, 9, 'J'));

	spool_reader_init(&reader, &spool, 1, spool_size(&spool));
	ck_assert(spool_read(&reader, 10, &bytes));
	ck_assert(bytes_equal(bytes, bytes_of_string("bcdefghIJk")));
	ck_assert(!spool_read(&reader, 1, &bytes));
	ck_assert_int_eq(spool.error, 0);
	spool_reader_fini(&reader);
	spool_fini(&spool);
}
END_TEST

START_TEST(a_missing_directory_is_an_error_that_stays)
{
	struct key_sorter sorter;
	char text[16];
	uint64_t count = 0;

	setenv("TMPDIR", "/nowhere/at/all", 1);
	key_sorter_init(&sorter, RUN_SIZE);
	while (count < KEY_COUNT && key_sorter_add(&sorter, key_of(count, text), count))
		count++;
	unsetenv("TMPDIR");
	ck_assert_uint_lt(count, KEY_COUNT);
	ck_assert_int_eq(sorter.spool.error, ENOENT);
	ck_assert(!key_sorter_rewind(&sorter));
	key_sorter_fini(&sorter);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_sorter");
	TCase *tcase = add_case(suite, "key_sorter");

	tcase_add_loop_test(tcase, keys_come_back_sorted_and_then_by_number, 0,
		(int)(sizeof(counts) / sizeof(counts[0])));
	tcase_add_test(tcase, a_spool_reads_and_patches_across_file_and_memory);
	tcase_add_test(tcase, a_missing_directory_is_an_error_that_stays);
	return run_suite(suite);
}
