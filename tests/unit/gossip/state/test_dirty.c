/* SPDX-License-Identifier: MIT */
#include "gossip/state/dirty.h"

#include "run.h"

static struct dirty dirty;

static void
set_up(void)
{
	dirty_init(&dirty, (size_t)32 << 20);
}

static void
tear_down(void)
{
	dirty_fini(&dirty);
}

static void
note(enum kept table, const char *name)
{
	dirty_note(&dirty, table, bytes_of_string(name));
}

static void
expect(enum kept table, const char *name)
{
	enum kept found;
	struct bytes bytes;

	ck_assert(dirty_next(&dirty, &found, &bytes));
	ck_assert_int_eq(found, table);
	ck_assert(bytes_equal(bytes, bytes_of_string(name)));
}

static void
expect_nothing(void)
{
	enum kept table;
	struct bytes name;

	ck_assert(!dirty_next(&dirty, &table, &name));
	ck_assert_uint_eq(dirty.changes.told, dirty.changes.noted);
}

START_TEST(a_new_one_has_nothing_to_tell)
{
	expect_nothing();
	ck_assert_uint_eq(dirty.changes.noted, 0);
}
END_TEST

START_TEST(names_are_told_in_order_and_counted)
{
	note(KEPT_KEY, "a");
	note(KEPT_MEMBER, "b");
	expect(KEPT_KEY, "a");
	ck_assert_uint_eq(dirty.changes.told, 1);
	note(KEPT_TOMBSTONE, "c");
	ck_assert_uint_eq(dirty.changes.noted, 3);
	expect(KEPT_MEMBER, "b");
	expect(KEPT_TOMBSTONE, "c");
	expect_nothing();
}
END_TEST

START_TEST(names_of_every_length_are_told)
{
	uint8_t data[512];
	enum kept table;
	struct bytes name;

	memset(data, 'k', sizeof(data));
	for (size_t len = 1; len <= sizeof(data); len++)
		dirty_note(&dirty, KEPT_KEY, bytes_of(data, len));
	for (size_t len = 1; len <= sizeof(data); len++) {
		ck_assert(dirty_next(&dirty, &table, &name));
		ck_assert(bytes_equal(name, bytes_of(data, len)));
	}
	expect_nothing();
}
END_TEST

START_TEST(too_many_names_are_lost_and_their_memory_is_free)
{
	uint8_t data[512] = {0};

	for (size_t i = 0; !dirty.changes.lost; i++) {
		ck_assert_uint_lt(i, 1 << 20);
		dirty_note(&dirty, KEPT_KEY, bytes_of(data, sizeof(data)));
	}
	expect_nothing();
	ck_assert_uint_eq(dirty.names.size, 0);
	note(KEPT_KEY, "later");
	ck_assert(dirty.changes.lost);
	dirty_begin(&dirty);
	ck_assert(!dirty.changes.lost);
	expect_nothing();
	note(KEPT_KEY, "after");
	expect(KEPT_KEY, "after");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("dirty");
	TCase *tcase = add_case(suite, "names");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_new_one_has_nothing_to_tell);
	tcase_add_test(tcase, names_are_told_in_order_and_counted);
	tcase_add_test(tcase, names_of_every_length_are_told);
	tcase_add_test(tcase, too_many_names_are_lost_and_their_memory_is_free);
	return run_suite(suite);
}
