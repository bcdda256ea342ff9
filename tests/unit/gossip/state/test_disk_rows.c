/* SPDX-License-Identifier: MIT */
#include "disk_rows_bench.h"

#include <stdio.h>

#include "base/prng.h"
#include "storage/journal_format.h"

/* --- telling --- */

START_TEST(a_write_is_a_row)
{
	put(10, "k", "v");
	rows_take(&disk, &disk_rows);
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(disk.told, 1);
	ck_assert_ptr_nonnull(find_row("k"));
}
END_TEST

START_TEST(a_row_without_its_expiry_time_is_malformed)
{
	struct row row;
	uint64_t stamp;

	put_for(10, "k", SECOND);
	check_disk();
	row = *find_row("k");
	while (row.value.len-- > 0)
		ck_assert_int_eq(
			disk_rows_restore(&disk_rows, &row, &stamp), ERR_MALFORMED);
}
END_TEST

/* The journal is compacted at a multiple of this estimate. */
START_TEST(the_estimated_size_is_near_that_on_disk)
{
	enum {
		PLAIN,
		EXPIRING,
		DELETED
	};
	uint64_t size = 0;
	char key[32];

	for (unsigned i = 1; i <= 100; i++) {
		struct record_view view;

		snprintf(key, sizeof(key), "config/key-%u", i);
		view = sample_shared(1, i, key, "v");
		if (_i == EXPIRING)
			view.life_ms = view.left_ms = view.tomb_ms = TOMBSTONE_LIFE_MS;
		if (_i == DELETED)
			erase(i, key);
		else
			apply(&store, &view);
	}
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(disk.count, 100);
	for (size_t i = 0; i < disk.count; i++)
		size += sizeof(struct row_head) + disk.rows[i].key.len +
			disk.rows[i].value.len;
	ck_assert_uint_ge(disk_rows_size(&disk_rows), size);
	ck_assert_uint_le(disk_rows_size(&disk_rows), size + size / 10);
}
END_TEST

START_TEST(a_key_stands_in_the_journal_once)
{
	for (uint64_t i = 1; i <= 100; i++)
		put(i, "k", "v");
	ck_assert_uint_eq(disk_rows.dirty.changes.noted, 1);
	erase(101, "k");
	ck_assert_uint_eq(disk_rows.dirty.changes.noted, 2);
	rows_take(&disk, &disk_rows);
	put(102, "k", "v");
	ck_assert_uint_eq(disk_rows.dirty.changes.noted, 4);
}
END_TEST

/* A write that counts as told is in a row, also when another has followed it. */
START_TEST(what_was_told_up_to_a_change_is_what_was_there)
{
	struct row row;

	put(10, "a", "1");
	put(11, "b", "1");
	put(12, "a", "2");
	ck_assert(disk_rows_next(&disk_rows, &row));
	ck_assert_uint_eq(disk_rows.dirty.changes.told, 1);
	ck_assert(bytes_equal(row.key, bytes_of_string("a")));
	ck_assert_ptr_nonnull(memchr(row.value.data, '2', row.value.len));
	rows_put(&disk, &row);
}
END_TEST

START_TEST(a_delete_is_a_tombstone_in_place_of_the_row)
{
	put(10, "k", "v");
	rows_take(&disk, &disk_rows);
	erase(11, "k");
	rows_take(&disk, &disk_rows);
	ck_assert_ptr_null(find_row("k"));
	ck_assert_uint_eq(rows_count(&disk, KEPT_TOMBSTONE), 1);
	put(12, "k", "again");
	rows_take(&disk, &disk_rows);
	ck_assert_ptr_nonnull(find_row("k"));
	ck_assert_uint_eq(rows_count(&disk, KEPT_TOMBSTONE), 0);
}
END_TEST

START_TEST(what_ends_is_told_to_be_removed)
{
	put_for(10, "k", 10 * SECOND);
	rows_take(&disk, &disk_rows);
	ck_assert_ptr_nonnull(find_row("k"));
	store_tick(&store, NOW_MS + 10 * SECOND);
	rows_take(&disk, &disk_rows);
	ck_assert_ptr_null(find_row("k"));
}
END_TEST

START_TEST(any_history_is_told_exactly)
{
	struct prng prng;

	prng_init(&prng, 100 + (uint64_t)_i);
	for (uint64_t i = 1; i <= 400; i++) {
		char key[8];
		struct record_view view;

		snprintf(key, sizeof(key), "%u", (unsigned)prng_below(&prng, 20));
		view = sample_shared(1 + (unsigned)prng_below(&prng, 3),
			1 + prng_below(&prng, 1000), key, "value");
		if (prng_below(&prng, 3) == 0)
			view = sample_deleted(view.stamp, key);
		else if (prng_below(&prng, 3) == 0)
			view.life_ms = view.left_ms = 1 + prng_below(&prng, 9000);
		apply(&store, &view);
		if (prng_below(&prng, 4) == 0)
			store_tick(&store, store.now_ms + prng_below(&prng, 2000));
		if (prng_below(&prng, 3) == 0)
			check_disk();
	}
}
END_TEST

START_TEST(without_a_disk_nothing_is_noted)
{
	struct store other;
	struct disk_rows none;
	struct row row;
	struct settings settings = sample_settings(1);
	struct record_view view = sample_shared(1, 10, "k", "v");

	make_store(&other);
	disk_rows_init(&none, &other, &settings, now_of(&other));
	apply(&other, &view);
	ck_assert_uint_eq(none.dirty.changes.noted, 0);
	ck_assert(!disk_rows_next(&none, &row));
	disk_rows_fini(&none);
	store_fini(&other);
}
END_TEST

START_TEST(long_keys_have_rows_of_their_own)
{
	static char keys[3][KEY_LEN_MAX + 1];

	for (size_t i = 0; i < 3; i++) {
		memset(keys[i], 'k', KEY_LEN_MAX - (i == 2));
		keys[i][KEY_LEN_MAX - 2] = (char)('a' + i);
		put(10, keys[i], "v");
	}
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(rows_count(&disk, KEPT_KEY), 3);
	check_disk();
	erase(11, keys[1]);
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(rows_count(&disk, KEPT_KEY), 2);
}
END_TEST

/* --- telling everything --- */

static void
put_many(unsigned count)
{
	for (unsigned i = 1; i <= count; i++) {
		char key[16];

		snprintf(key, sizeof(key), "key/%03u", i);
		put(i, key, "value");
	}
}

static void
lose_disk(void)
{
	rows_take(&disk, &disk_rows);
	rows_fini(&disk);
	rows_init(&disk);
	disk_rows_tell_all(&disk_rows);
}

START_TEST(everything_is_told_anew)
{
	put_many(200);
	erase(1000, "key/007");
	lose_disk();
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(disk.told, 200);
	ck_assert_uint_eq(disk_rows.dirty.changes.told, disk_rows.dirty.changes.noted);
	ck_assert_uint_eq(rows_count(&disk, KEPT_KEY), 199);
	ck_assert_uint_eq(rows_count(&disk, KEPT_TOMBSTONE), 1);
}
END_TEST

START_TEST(what_changes_meanwhile_is_told_as_well)
{
	struct prng prng;
	uint64_t stamp = 1000;
	struct row row;

	prng_init(&prng, (uint64_t)_i);
	put_many(100);
	lose_disk();
	put(999, "key/005", "new");
	disk_rows_tell_all(&disk_rows);
	while (disk_rows_next(&disk_rows, &row)) {
		char key[16];

		rows_put(&disk, &row);
		if (++stamp > 1200 || prng_below(&prng, 3) == 0)
			continue;
		snprintf(
			key, sizeof(key), "key/%03u", (unsigned)prng_below(&prng, 120));
		if (prng_below(&prng, 2) == 0)
			put(stamp, key, "new");
		else
			erase(stamp, key);
	}
}
END_TEST

static void
add_telling(Suite *suite)
{
	TCase *tcase = add_case(suite, "telling");

	tcase_add_checked_fixture(tcase, set_up_keep, tear_down_keep);
	tcase_add_test(tcase, a_write_is_a_row);
	tcase_add_test(tcase, a_row_without_its_expiry_time_is_malformed);
	tcase_add_loop_test(tcase, the_estimated_size_is_near_that_on_disk, 0, 3);
	tcase_add_test(tcase, a_key_stands_in_the_journal_once);
	tcase_add_test(tcase, what_was_told_up_to_a_change_is_what_was_there);
	tcase_add_test(tcase, a_delete_is_a_tombstone_in_place_of_the_row);
	tcase_add_test(tcase, what_ends_is_told_to_be_removed);
	tcase_add_loop_test(tcase, any_history_is_told_exactly, 0, 10);
	tcase_add_test(tcase, without_a_disk_nothing_is_noted);
	tcase_add_test(tcase, long_keys_have_rows_of_their_own);
}

static void
add_telling_everything(Suite *suite)
{
	TCase *tcase = add_case(suite, "telling everything");

	tcase_add_checked_fixture(tcase, set_up_keep, tear_down_keep);
	tcase_add_test(tcase, everything_is_told_anew);
	tcase_add_loop_test(tcase, what_changes_meanwhile_is_told_as_well, 0, 10);
}

int
main(void)
{
	Suite *suite = suite_create("disk rows");

	add_telling(suite);
	add_telling_everything(suite);
	return run_suite(suite);
}
