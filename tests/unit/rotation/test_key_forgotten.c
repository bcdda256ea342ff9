/* SPDX-License-Identifier: MIT */
#include "rotation/key_forgotten.h"

#include <stdio.h>

#include "base/bytes.h"
#include "run.h"

static struct now
at(uint64_t mono_us, uint64_t wall_ms)
{
	return (struct now){.mono_us = mono_us, .wall_ms = wall_ms};
}

/* Adds m0, m1 and so on, one more than fit. The clock runs backwards. */
static void
overfill(struct forgotten *list)
{
	for (unsigned i = 0; i <= FORGOTTEN_COUNT_MAX; i++) {
		char name[16];

		snprintf(name, sizeof(name), "m%u", i);
		forgotten_add(list, name, at(0, 1000 - i));
	}
}

START_TEST(only_a_later_sign_of_life_is_a_return)
{
	struct forgotten list = {0};

	forgotten_add(&list, "x", at(10, 5));
	ck_assert(!forgotten_hear(&list, "x", 10, at(20, 6)));
	ck_assert(!forgotten_hear(&list, "y", 11, at(20, 6)));
	ck_assert(forgotten_has(&list, "x"));
	ck_assert(forgotten_hear(&list, "x", 11, at(20, 6)));
	ck_assert(!forgotten_has(&list, "x"));
}
END_TEST

START_TEST(the_later_change_wins_a_merge_despite_the_clocks)
{
	struct forgotten first = {0};
	struct forgotten second = {0};
	uint64_t version;

	forgotten_add(&first, "x", at(1, 9000));
	forgotten_merge(&second, &first, at(1, 5));
	ck_assert(forgotten_hear(&second, "x", 2, at(2, 5)));
	version = second.version;
	forgotten_merge(&second, &first, at(3, 5));
	ck_assert_uint_eq(second.version, version);
	forgotten_merge(&first, &second, at(3, 9000));
	ck_assert(!forgotten_has(&first, "x"));
	forgotten_add(&second, "x", at(4, 1));
	forgotten_merge(&first, &second, at(4, 9000));
	ck_assert(forgotten_has(&first, "x"));
}
END_TEST

START_TEST(the_oldest_entry_is_dropped_and_does_not_come_back)
{
	struct forgotten list = {0};
	struct forgotten old = {0};

	overfill(&list);
	forgotten_add(&old, "m0", at(0, 1000));
	forgotten_merge(&list, &old, at(0, 0));
	ck_assert(!forgotten_has(&list, "m0"));
	ck_assert(forgotten_has(&list, "m1"));
	ck_assert(forgotten_has(&list, "m32"));
}
END_TEST

START_TEST(the_newest_entries_that_fit_are_written_and_read_as_a_whole)
{
	uint8_t data[2 * FORGOTTEN_ENTRY_SIZE];
	struct writer writer = writer_of(data, sizeof(data));
	struct forgotten list = {0};

	overfill(&list);
	forgotten_write(&list, sizeof(data), &writer);
	ck_assert(!writer.failed);
	for (size_t len = 0; len <= writer.len; len++) {
		struct reader reader = reader_of(bytes_of(data, len));

		ck_assert_int_eq(forgotten_read(&reader, at(0, 0), &list) == ERR_OK,
			len == writer.len);
	}
	ck_assert_uint_eq(list.count, 1);
	ck_assert(forgotten_has(&list, "m32"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_forgotten");
	TCase *tcase = add_case(suite, "key_forgotten");

	tcase_add_test(tcase, only_a_later_sign_of_life_is_a_return);
	tcase_add_test(tcase, the_later_change_wins_a_merge_despite_the_clocks);
	tcase_add_test(tcase, the_oldest_entry_is_dropped_and_does_not_come_back);
	tcase_add_test(
		tcase, the_newest_entries_that_fit_are_written_and_read_as_a_whole);
	return run_suite(suite);
}
