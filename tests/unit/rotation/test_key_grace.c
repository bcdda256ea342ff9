/* SPDX-License-Identifier: MIT */
#include "rotation/key_grace.h"

#include <stdio.h>
#include <string.h>

#include "base/pack.h"
#include "run.h"

#define DAY_MS (GRACE_MS / 30)

START_TEST(a_key_is_held_until_all_absentees_are_released)
{
	struct graces graces = {0};

	graces_add(&graces, 1, "a");
	graces_add(&graces, 1, "b");
	ck_assert(!graces_hold(&graces, 2));
	ck_assert(graces_release(&graces, 1, "a"));
	ck_assert(graces_hold(&graces, 1));
	ck_assert(graces_release(&graces, 1, "b"));
	graces_add(&graces, 1, "b");
	ck_assert(!graces_hold(&graces, 1));
}
END_TEST

START_TEST(a_period_ends_after_30_days_and_is_not_renewed)
{
	struct graces graces = {0};
	struct graces fresh = {0};

	graces_add(&graces, 1, "a");
	graces_age(&graces, GRACE_MS - 1);
	ck_assert(graces_await(&graces, 1, "a"));
	graces_age(&graces, DAY_MS);
	graces_add(&graces, 1, "b");
	graces_add(&fresh, 1, "c");
	graces_merge(&graces, &fresh, 1);
	ck_assert(!graces_hold(&graces, 1));
}
END_TEST

START_TEST(a_closed_period_takes_absentees_only_from_other_members)
{
	struct graces graces = {0};
	struct graces other = {0};

	graces_add(&graces, 1, "a");
	graces_close(&graces, 1);
	graces_add(&graces, 1, "b");
	ck_assert(!graces_await(&graces, 1, "b"));
	graces_add(&other, 1, "b");
	graces_merge(&graces, &other, 1);
	ck_assert(graces_await(&graces, 1, "b"));
}
END_TEST

START_TEST(absentees_that_do_not_fit_hold_the_key_to_the_end)
{
	struct graces graces = {0};
	char name[16];

	for (int i = 0; i <= ABSENTEE_COUNT_MAX; i++) {
		snprintf(name, sizeof(name), "host%d", i);
		graces_add(&graces, 1, name);
		(void)graces_release(&graces, 1, name);
		ck_assert_int_eq(graces_hold(&graces, 1), i == ABSENTEE_COUNT_MAX);
	}
	graces_age(&graces, GRACE_MS);
	ck_assert(!graces_hold(&graces, 1));
}
END_TEST

START_TEST(merging_ends_with_equal_tables)
{
	struct graces a = {0};
	struct graces b = {0};
	uint64_t version;

	graces_add(&a, 1, "returned");
	graces_add(&a, 1, "away");
	graces_age(&a, 10 * DAY_MS);
	graces_add(&b, 1, "returned");
	ck_assert(graces_release(&b, 1, "returned"));
	graces_merge(&a, &b, 1);
	graces_merge(&b, &a, 1);
	ck_assert(!graces_await(&a, 1, "returned"));
	ck_assert(graces_await(&b, 1, "away"));
	ck_assert_uint_eq(graces_find(&b, 1)->left_ms, 20 * DAY_MS);
	version = a.version;
	graces_age(&b, 1000);
	graces_merge(&a, &b, 1);
	ck_assert_uint_eq(a.version, version);
}
END_TEST

static size_t
write_largest(uint8_t data[GRACES_SIZE_MAX])
{
	struct writer writer = writer_of(data, GRACES_SIZE_MAX);
	char name[WIRE_NAME_LEN_MAX + 1] = "";
	struct graces graces = {0};

	for (unsigned i = 0; i < ABSENTEE_COUNT_MAX; i++) {
		memset(name, (int)('a' + i), WIRE_NAME_LEN_MAX);
		graces_add(&graces, 1 + i % KEY_COUNT_MAX, name);
	}
	graces_write(&graces, &writer);
	ck_assert(!writer.failed);
	return writer.len;
}

START_TEST(the_largest_table_is_read_only_as_a_whole)
{
	uint8_t data[GRACES_SIZE_MAX];
	size_t whole = write_largest(data);
	struct graces graces = {0};

	for (size_t len = 0; len <= whole; len++) {
		struct reader reader = reader_of(bytes_of(data, len));

		ck_assert_int_eq(graces_read(&reader, &graces) == ERR_OK, len == whole);
	}
	ck_assert_uint_eq(graces.count, KEY_COUNT_MAX);
	ck_assert_uint_eq(graces.absentee_count, ABSENTEE_COUNT_MAX);
}
END_TEST

START_TEST(a_changed_table_is_refused_or_valid)
{
	static const uint8_t values[] = {0, 1, 9, 17, '\033', 0x80, 0xff};
	uint8_t data[GRACES_SIZE_MAX];
	size_t len = write_largest(data);

	for (size_t i = 0; i < len * sizeof(values); i++) {
		uint8_t *byte = &data[i / sizeof(values)];
		uint8_t before = *byte;
		struct reader reader = reader_of(bytes_of(data, len));
		struct graces graces = {0};
		bool is_valid = true;

		*byte = values[i % sizeof(values)];
		(void)!graces_read(&reader, &graces);
		*byte = before;
		for (size_t j = 0; j < graces.absentee_count; j++) {
			const struct absentee *absentee = &graces.absentees[j];
			const struct grace *grace = graces_find(&graces, absentee->key);

			is_valid &= grace != NULL && grace->left_ms <= GRACE_MS &&
				    !bytes_has_control(bytes_of_string(absentee->name));
		}
		ck_assert(is_valid);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_grace");
	TCase *tcase = add_case(suite, "key_grace");

	tcase_add_test(tcase, a_key_is_held_until_all_absentees_are_released);
	tcase_add_test(tcase, a_period_ends_after_30_days_and_is_not_renewed);
	tcase_add_test(tcase, a_closed_period_takes_absentees_only_from_other_members);
	tcase_add_test(tcase, absentees_that_do_not_fit_hold_the_key_to_the_end);
	tcase_add_test(tcase, merging_ends_with_equal_tables);
	tcase_add_test(tcase, the_largest_table_is_read_only_as_a_whole);
	tcase_add_test(tcase, a_changed_table_is_refused_or_valid);
	return run_suite(suite);
}
