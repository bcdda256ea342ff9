/* SPDX-License-Identifier: MIT */
#include "disk_rows_bench.h"

#include <stdio.h>

/* --- taking back --- */

START_TEST(what_was_taken_back_is_not_told_again)
{
	struct row row;

	put(10, "k", "v");
	put_for(11, "l", 100 * SECOND);
	erase(12, "m");
	start_again(0);
	ck_assert(!disk_rows_next(&keep_again, &row));
	end_again();
}
END_TEST

START_TEST(a_value_ages_while_nobody_runs_and_a_tombstone_does_not)
{
	struct record_view deleted = sample_deleted(12, "m");
	struct record_view late = sample_shared(1, 11, "m", "v");
	const struct record *record;

	deleted.tomb_ms = 50 * SECOND;
	put_for(10, "short", 50 * SECOND);
	put_for(11, "long", 500 * SECOND);
	apply(&store, &deleted);
	store_tick(&store, NOW_MS + 10 * SECOND);
	start_again(100 * SECOND);
	ck_assert_ptr_null(store_find(&again, SPACE_KEYS, bytes_of_string("short")));
	record = store_find(&again, SPACE_KEYS, bytes_of_string("long"));
	ck_assert_uint_eq(record_view(&again, record).left_ms, 390 * SECOND);
	store_tick(&again, LATER_MS + 39 * SECOND);
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		tombstones_sweep(&again.tombstones, again.now_ms);
	ck_assert_int_eq(apply(&again, &late), STORE_OBSOLETE);
	end_again();
}
END_TEST

START_TEST(what_has_ended_meanwhile_is_removed_and_outdoes_older_records)
{
	struct record_view old = sample_shared(1, 9, "k", "old");
	struct row row;

	put(9, "k", "old");
	put_for(10, "k", 50 * SECOND);
	start_again(100 * SECOND);
	ck_assert_ptr_null(store_find(&again, SPACE_KEYS, bytes_of_string("k")));
	ck_assert(disk_rows_next(&keep_again, &row));
	ck_assert_int_eq(row.table, KEPT_TOMBSTONE);
	ck_assert(disk_rows_next(&keep_again, &row));
	ck_assert(row.removed);
	ck_assert_int_eq(row.table, KEPT_KEY);
	ck_assert(bytes_equal(row.key, bytes_of_string("k")));
	ck_assert_int_eq(apply(&again, &old), STORE_OBSOLETE);
	end_again();
}
END_TEST

START_TEST(only_permanent_tombstones_are_restored_as_such)
{
	struct record_view deleted = sample_shared(1, 9, "deleted", "v");
	struct record_view replaced = sample_shared(1, 9, "replaced", "v");

	apply(&store, &deleted);
	apply(&store, &replaced);
	put_for(9, "brief", 50 * SECOND);
	put_for(10, "replaced", 50 * SECOND);
	erase(10, "deleted");
	erase(10, "brief");
	store_tick(&store, NOW_MS + 10 * SECOND);
	start_again(0);
	store_tick(&again, WIRE_LIFE_MAX_MS);
	tombstones_sweep_all(&again.tombstones, again.now_ms);
	ck_assert_uint_eq(again.tombstones.count, 2);
	ck_assert_int_eq(apply(&again, &deleted), STORE_OBSOLETE);
	ck_assert_int_eq(apply(&again, &replaced), STORE_OBSOLETE);
	end_again();
}
END_TEST

START_TEST(a_later_row_removes_a_tombstone)
{
	struct digest key = digest_of(bytes_of_string("m"));
	struct row row = {.table = KEPT_TOMBSTONE,
		.removed = true,
		.key = bytes_of(key.bytes, DIGEST_SIZE)};
	uint64_t stamp;

	erase(12, "m");
	start_again(0);
	ck_assert_uint_eq(again.tombstones.count, 1);
	ck_assert_int_eq(disk_rows_restore(&keep_again, &row, &stamp), ERR_OK);
	ck_assert_uint_eq(again.tombstones.count, 0);
	ck_assert(!disk_rows_next(&keep_again, &row));
	end_again();
}
END_TEST

START_TEST(times_hold_over_several_lives)
{
	struct settings settings;
	const struct record *record;

	put_for(10, "k", 100 * SECOND);
	store_tick(&store, NOW_MS + 10 * SECOND);
	start_again(20 * SECOND);
	store_tick(&again, LATER_MS + 5 * SECOND);
	ck_assert_uint_eq(disk_rows_up_ms(&keep_again), 15 * SECOND);
	record = store_find(&again, SPACE_KEYS, bytes_of_string("k"));
	ck_assert_uint_eq(record_view(&again, record).left_ms, 65 * SECOND);
	settings = settings_of(disk_rows_up_ms(&keep_again), 30 * SECOND);
	end_again();
	make_store(&again);
	disk_rows_init(&keep_again, &again, &settings, now_of(&again));
	restore_table(KEPT_KEY);
	record = store_find(&again, SPACE_KEYS, bytes_of_string("k"));
	ck_assert_uint_eq(record_view(&again, record).left_ms, 55 * SECOND);
	end_again();
}
END_TEST

/* Member 2 is alive, and has a fact. */
static void
put_fact(void)
{
	struct member_space space;
	struct member_info info = sample_info(2);
	struct record_view member = sample_member(1, 2, &info, &space);
	struct record_view fact = sample_shared(2, 10, "@n2/role", "web");

	fact.kind = RECORD_FACT;
	ck_assert_int_eq(apply(&store, &member), STORE_APPLIED);
	ck_assert_int_eq(apply(&store, &fact), STORE_APPLIED);
}

START_TEST(facts_come_back_with_their_node)
{
	put_fact();
	start_again(0);
	ck_assert_ptr_nonnull(
		store_find(&again, SPACE_KEYS, bytes_of_string("@n2/role")));
	ck_assert_uint_eq(rows_count(&disk, KEPT_MEMBER), 1);
	end_again();
}
END_TEST

/* The row of one record, with its ages as times of the state. */
static struct row
row_of(const struct record_view *view, uint8_t space[1024])
{
	struct writer writer = writer_of(space, 1024);

	record_write(&writer, view);
	record_ages_write(&writer, view);
	return (struct row){
		.table = view->kind == RECORD_MEMBER ? KEPT_MEMBER : KEPT_KEY,
		.key = view->key,
		.value = writer_bytes(&writer),
	};
}

static enum err
restore(const struct row *row)
{
	uint64_t stamp;

	return disk_rows_restore(&disk_rows, row, &stamp);
}

/* A delete, or a write after one, may have been cut short. */
START_TEST(the_later_of_a_row_and_its_tombstone_counts)
{
	struct digest digest = digest_of(bytes_of_string("k"));

	for (uint64_t stamp = 9; stamp <= 11; stamp += 2) {
		struct record_view view = sample_shared(1, stamp, "k", "v");
		struct record_view deleted = sample_deleted(10, "k");
		uint8_t space[1024];
		struct row row = row_of(&view, space);
		uint64_t found;

		start_again(0);
		apply(&again, &deleted);
		ck_assert_int_eq(disk_rows_restore(&keep_again, &row, &found), ERR_OK);
		ck_assert_int_eq(
			store_find(&again, SPACE_KEYS, view.key) != NULL, stamp == 11);
		ck_assert_int_eq(
			tombstones_find(&again.tombstones, &digest, &(struct tomb){0}),
			stamp == 9);
		end_again();
	}
}
END_TEST

START_TEST(what_belongs_to_nobody_who_is_known_is_removed)
{
	struct record_view fact = sample_shared(2, 10, "@n2/role", "web");
	uint8_t space[1024];
	struct row row;

	fact.kind = RECORD_FACT;
	row = row_of(&fact, space);
	rows_put(&disk, &row);
	ck_assert_int_eq(restore(&row), ERR_OK);
	ck_assert_ptr_null(find("@n2/role"));
	rows_take(&disk, &disk_rows);
	ck_assert_uint_eq(disk.count, 0);
}
END_TEST

/* An ephemeral key that took the place of another, and whose start is over. */
START_TEST(what_went_with_its_start_outdoes_older_records)
{
	struct record_view view = sample_shared(2, 10, "k", "v");
	uint8_t space[1024];
	struct row row;

	view.kind = RECORD_EPHEMERAL;
	view.tomb_ms = 3600 * SECOND;
	row = row_of(&view, space);
	rows_put(&disk, &row);
	ck_assert_int_eq(restore(&row), ERR_OK);
	ck_assert_ptr_null(find("k"));
	ck_assert_int_eq(put(9, "k", "old"), STORE_OBSOLETE);
}
END_TEST

START_TEST(the_stamp_of_a_row_is_to_be_observed)
{
	struct record_view view = sample_shared(1, 12345, "k", "v");
	uint8_t space[1024];
	struct row row = row_of(&view, space);
	uint64_t stamp;

	rows_put(&disk, &row);
	ck_assert_int_eq(disk_rows_restore(&disk_rows, &row, &stamp), ERR_OK);
	ck_assert_uint_eq(stamp, 12345);
}
END_TEST

/* Its end has passed in the first run, and is absurd in the last. */
START_TEST(a_tombstone_of_an_earlier_release_is_permanent)
{
	static const uint64_t ends[] = {0, 80 * 24 * 3600 * SECOND, UINT64_MAX};
	uint8_t value[18];
	struct writer writer = writer_of(value, sizeof(value));
	struct digest digest = digest_of(bytes_of_string("k"));
	struct row row = {
		.table = KEPT_TOMBSTONE,
		.key = bytes_of(digest.bytes, DIGEST_SIZE),
	};
	struct tomb tomb;

	write_u64(&writer, 10);
	write_varint(&writer, ends[_i]);
	row.value = writer_bytes(&writer);
	rows_put(&disk, &row);
	ck_assert_int_eq(restore(&row), ERR_OK);
	ck_assert(tombstones_find(&store.tombstones, &digest, &tomb));
	ck_assert_uint_eq(tomb_end_ms(&tomb), TOMBSTONE_PERMANENT);
	ck_assert_int_eq(put(9, "k", "old"), STORE_OBSOLETE);
}
END_TEST

START_TEST(what_is_no_row_is_malformed)
{
	struct record_view view = sample_shared(1, 10, "k", "v");
	uint8_t space[1024];
	struct row row = row_of(&view, space);
	struct row bad = row;

	for (bad.value.len = 0; bad.value.len < row.value.len; bad.value.len++)
		ck_assert_int_eq(restore(&bad), ERR_MALFORMED);
	bad.value.len = row.value.len + 1;
	ck_assert_int_eq(restore(&bad), ERR_MALFORMED);
	bad = row;
	bad.table = KEPT_MEMBER;
	ck_assert_int_eq(restore(&bad), ERR_MALFORMED);
	bad.table = KEPT_TOMBSTONE;
	ck_assert_int_eq(restore(&bad), ERR_MALFORMED);
	view.key = bytes_of_string("@no-owner/k");
	row = row_of(&view, space);
	ck_assert_int_eq(restore(&row), ERR_MALFORMED);
	view = sample_deleted(10, "k");
	row = row_of(&view, space);
	ck_assert_int_eq(restore(&row), ERR_MALFORMED);
	ck_assert_uint_eq(store.live_count[SPACE_KEYS], 0);
}
END_TEST

static void
add_taking_back(Suite *suite)
{
	TCase *tcase = add_case(suite, "taking back");

	tcase_add_checked_fixture(tcase, set_up_keep, tear_down_keep);
	tcase_add_test(tcase, what_was_taken_back_is_not_told_again);
	tcase_add_test(tcase, a_value_ages_while_nobody_runs_and_a_tombstone_does_not);
	tcase_add_test(
		tcase, what_has_ended_meanwhile_is_removed_and_outdoes_older_records);
	tcase_add_test(tcase, times_hold_over_several_lives);
	tcase_add_test(tcase, a_later_row_removes_a_tombstone);
	tcase_add_test(tcase, facts_come_back_with_their_node);
	tcase_add_test(tcase, the_later_of_a_row_and_its_tombstone_counts);
	tcase_add_test(tcase, what_belongs_to_nobody_who_is_known_is_removed);
	tcase_add_test(tcase, what_went_with_its_start_outdoes_older_records);
	tcase_add_test(tcase, the_stamp_of_a_row_is_to_be_observed);
	tcase_add_loop_test(
		tcase, a_tombstone_of_an_earlier_release_is_permanent, 0, 3);
	tcase_add_test(tcase, only_permanent_tombstones_are_restored_as_such);
	tcase_add_test(tcase, what_is_no_row_is_malformed);
}

int
main(void)
{
	Suite *suite = suite_create("disk rows restored");

	add_taking_back(suite);
	return run_suite(suite);
}
