/* SPDX-License-Identifier: MIT */
#include "gossip/state/tombstones.h"

#include "base/now.h"
#include "base/prng.h"
#include "run.h"

#define PLENTY ((size_t)64 * 1024 * 1024)

static struct tombstones tombstones;

static void
set_up(void)
{
	tombstones_init(&tombstones, PLENTY, 1);
}

static void
tear_down(void)
{
	tombstones_check(&tombstones);
	tombstones_fini(&tombstones);
}

static struct digest
key_of(uint64_t number)
{
	return digest_of(bytes_of(&number, sizeof(number)));
}

static void
put(uint64_t number, uint64_t stamp, uint64_t until_ms)
{
	struct digest key = key_of(number);

	tombstones_put(&tombstones, &key, stamp, until_ms);
}

/* 0 when there is none. */
static uint64_t
stamp_of(uint64_t number)
{
	struct digest key = key_of(number);
	struct tomb tomb;

	return tombstones_find(&tombstones, &key, &tomb) ? tomb.stamp : 0;
}

/* Every part is looked at once. */
static void
sweep(uint64_t now_ms)
{
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		tombstones_sweep(&tombstones, now_ms);
}

START_TEST(what_was_put_is_found)
{
	struct digest key = key_of(1);
	struct tomb tomb;

	ck_assert_uint_eq(stamp_of(1), 0);
	put(1, 7, 5 * SECOND_MS);
	ck_assert(tombstones_find(&tombstones, &key, &tomb));
	ck_assert_uint_eq(tomb.stamp, 7);
	ck_assert_uint_ge(tomb.until_s, 5);
	ck_assert_uint_eq(stamp_of(2), 0);
	ck_assert_uint_eq(tombstones.count, 1);
}
END_TEST

START_TEST(the_later_stamp_and_the_later_time_count)
{
	struct digest key = key_of(1);
	struct tomb first;
	struct tomb tomb;

	put(1, 7, 100 * SECOND_MS);
	ck_assert(tombstones_find(&tombstones, &key, &first));
	put(1, 9, 50 * SECOND_MS);
	put(1, 8, 60 * SECOND_MS);
	ck_assert(tombstones_find(&tombstones, &key, &tomb));
	ck_assert_uint_eq(tomb.stamp, 9);
	ck_assert_uint_eq(tomb.until_s, first.until_s);
	ck_assert_uint_eq(tombstones.count, 1);
}
END_TEST

START_TEST(one_is_removed_and_may_come_again)
{
	struct digest key = key_of(1);

	tombstones_remove(&tombstones, &key);
	put(1, 7, SECOND_MS);
	put(2, 8, SECOND_MS);
	tombstones_remove(&tombstones, &key);
	tombstones_remove(&tombstones, &key);
	ck_assert_uint_eq(stamp_of(1), 0);
	ck_assert_uint_eq(stamp_of(2), 8);
	put(1, 3, SECOND_MS);
	ck_assert_uint_eq(stamp_of(1), 3);
}
END_TEST

START_TEST(each_is_forgotten_when_its_time_has_passed_and_not_before)
{
	for (uint64_t i = 1; i <= 3000; i++)
		put(i, i, i * SECOND_MS);
	sweep(1500 * SECOND_MS);
	for (uint64_t i = 1; i <= 3000; i++)
		ck_assert_uint_eq(stamp_of(i), i < 1500 ? 0 : i);
	tombstones_check(&tombstones);
	sweep(4000 * SECOND_MS);
	ck_assert_uint_eq(tombstones.count, 0);
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		ck_assert_ptr_null(tombstones.parts[i].places);
}
END_TEST

START_TEST(all_are_visited_once)
{
	static bool seen[5001];
	struct tomb_cursor cursor = {0};
	struct tomb tomb;
	size_t count = 0;

	for (uint64_t i = 1; i <= 5000; i++)
		put(i, i, SECOND_MS);
	while (tombstones_next(&tombstones, &cursor, &tomb)) {
		ck_assert(!seen[tomb.stamp]);
		seen[tomb.stamp] = true;
		count++;
	}
	ck_assert_uint_eq(count, 5000);
}
END_TEST

START_TEST(each_change_is_noted)
{
	struct dirty dirty;
	struct digest key = key_of(1);
	struct bytes name;
	enum kept table;

	dirty_init(&dirty, SIZE_MAX / 2);
	tombstones.dirty = &dirty;
	put(1, 7, SECOND_MS);
	tombstones_remove(&tombstones, &key);
	put(1, 8, SECOND_MS);
	sweep(10 * SECOND_MS);
	for (int i = 0; i < 4; i++) {
		ck_assert(dirty_next(&dirty, &table, &name));
		ck_assert_int_eq(table, KEPT_TOMBSTONE);
		ck_assert(bytes_equal(name, bytes_of(key.bytes, DIGEST_SIZE)));
	}
	ck_assert(!dirty_next(&dirty, &table, &name));
	dirty_fini(&dirty);
}
END_TEST

/* A peer reads the ranges of the sketch one after another, and then asks for items. */
START_TEST(a_raised_entry_keeps_its_range_and_is_found_by_its_former_item)
{
	struct symbol former;
	struct symbol raised;
	struct tomb tomb;

	put(1, 7, SECOND_MS);
	tombstones_prepare_sketch(&tombstones, 1);
	former = tombstones.sketch.symbols[0];
	put(1, 8, SECOND_MS);
	raised = tombstones.sketch.symbols[0];
	ck_assert_uint_ne(former.sum, raised.sum);
	ck_assert_uint_eq((former.sum ^ raised.sum) >> (64 - SKETCH_RANGE_BITS), 0);
	ck_assert_uint_eq(tombstones_find_item(&tombstones, former.sum, &tomb, 1), 1);
	ck_assert_uint_eq(tomb.stamp, 8);
}
END_TEST

START_TEST(a_sketch_that_is_built_in_pieces_follows_changes)
{
	for (uint64_t i = 1; i <= 40000; i++)
		put(i, 1, SECOND_MS);
	ck_assert_uint_eq(tombstones.sketch.item_count, 0);
	for (uint64_t step = 1; step <= 3; step++) {
		ck_assert_uint_lt(tombstones.sketch.item_count, tombstones.count);
		tombstones_advance_sketch(&tombstones);
		for (uint64_t i = 1; i <= 100; i++) {
			struct digest key = key_of(1000 * step + i);

			put(i, 1 + step, SECOND_MS);
			tombstones_remove(&tombstones, &key);
		}
		tombstones_check(&tombstones);
	}
	ck_assert_uint_eq(tombstones.sketch.item_count, tombstones.count);
}
END_TEST

/* --- limits --- */

/* Stamps go up, so the numbers tell their age. */
START_TEST(without_room_the_oldest_go_first)
{
	size_t size_max = 20000 * sizeof(struct tomb);
	size_t old_count = 0;
	size_t new_count = 0;

	tombstones_fini(&tombstones);
	tombstones_init(&tombstones, size_max, 1);
	for (uint64_t i = 1; i <= 60000; i++)
		put(i, i, SECOND_MS);
	ck_assert_uint_le(tombstones.count * sizeof(struct tomb), size_max);
	ck_assert_uint_gt(tombstones.count, 15000);
	ck_assert_uint_eq(tombstones.left_out, 60000 - tombstones.count);
	for (uint64_t i = 1; i <= 30000; i++)
		old_count += stamp_of(i) != 0;
	for (uint64_t i = 50001; i <= 60000; i++)
		new_count += stamp_of(i) != 0;
	ck_assert_uint_eq(old_count, 0);
	ck_assert_uint_eq(new_count, 10000);
}
END_TEST

START_TEST(there_is_room_among_the_highest_stamps)
{
	tombstones_fini(&tombstones);
	tombstones_init(&tombstones, 0, 1);
	for (uint64_t i = 1; i <= 20000; i++)
		put(i, UINT64_MAX, SECOND_MS);
	ck_assert_uint_eq(stamp_of(20000), UINT64_MAX);
	ck_assert_uint_eq(tombstones.left_out, 20000 - tombstones.count);
}
END_TEST

#define LONG_MS (SECOND_MS * 90 * 24 * 3600)

/* Fills a table of that many entries a part with long-lived ones, numbered from 1. */
static uint64_t
fill(size_t part_count)
{
	size_t count_max = part_count * TOMBSTONE_PART_COUNT;
	uint64_t last = 0;

	tombstones_fini(&tombstones);
	tombstones_init(&tombstones, count_max * sizeof(struct tomb), 1);
	while (tombstones.count < count_max) {
		last++;
		put(last, last, LONG_MS);
	}
	return last;
}

/* In the second run, a part is larger than the sample. */
START_TEST(short_lived_entries_displace_each_other)
{
	uint64_t last = fill(_i == 0 ? 14 : 200);
	size_t kept_count = 0;

	for (uint64_t i = last + 1; i <= last + 20000; i++) {
		put(i, i, 2 * SECOND_MS);
		ck_assert(stamp_of(i) == i);
	}
	for (uint64_t i = 1; i <= last; i++)
		kept_count += stamp_of(i) != 0;
	ck_assert_uint_eq(kept_count, tombstones.count - TOMBSTONE_PART_COUNT);
}
END_TEST

/* The permanent ones come first, and then last. Both exceed the limit. */
START_TEST(expiring_entries_never_evict_a_permanent_one)
{
	size_t count_max = 16 * TOMBSTONE_PART_COUNT;
	size_t permanent_count = 0;

	tombstones_fini(&tombstones);
	tombstones_init(&tombstones, count_max * sizeof(struct tomb), 1);
	for (uint64_t i = 1; i <= 40000; i++)
		put(i, i, (i <= 20000) == (_i == 0) ? TOMBSTONE_PERMANENT : LONG_MS);
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		permanent_count += tombstones.parts[i].permanent_count;
	ck_assert_uint_eq(permanent_count, count_max);
	ck_assert_uint_eq(tombstones.count, count_max + count_max / 8);
	ck_assert_uint_eq(stamp_of(40000), 40000);
}
END_TEST

/* In the first run, the journal removes the excess again. */
START_TEST(the_limit_applies_to_what_a_journal_leaves)
{
	uint64_t last = fill(14);
	size_t count = tombstones.count;

	tombstones.is_restoring = true;
	for (uint64_t i = last + 1; i <= last + 5000; i++)
		put(i, i, LONG_MS);
	for (uint64_t i = last + 1; _i == 0 && i <= last + 5000; i++) {
		struct digest key = key_of(i);

		tombstones_remove(&tombstones, &key);
	}
	tombstones_end_restoring(&tombstones);
	ck_assert_uint_eq(tombstones.count, count);
}
END_TEST

START_TEST(an_update_evicts_nothing)
{
	uint64_t last = fill(14);
	size_t count = tombstones.count;

	put(last, last + 1, LONG_MS);
	ck_assert_uint_eq(stamp_of(last), last + 1);
	ck_assert_uint_eq(tombstones.count, count);
}
END_TEST

START_TEST(an_expired_entry_is_not_reported_as_discarded_early)
{
	uint64_t last = fill(14);
	uint64_t left_out = tombstones.left_out;

	tombstones_sweep(&tombstones, LONG_MS + SECOND_MS);
	for (uint64_t i = last + 1; i <= last + 100; i++)
		put(i, i, 2 * LONG_MS);
	ck_assert_uint_eq(tombstones.left_out, left_out);
}
END_TEST

/* The most neighbouring places in use, which a search may have to pass. */
static size_t
longest_run(const struct tomb_part *part)
{
	size_t longest = 0;
	size_t run = 0;

	for (size_t i = 0; i < part->size; i++) {
		run = part->places[i].stamp == 0 ? 0 : run + 1;
		longest = run > longest ? run : longest;
	}
	return longest;
}

/* A sync and a journal deliver the entries in the order of another table. */
START_TEST(a_copy_in_progress_does_not_crowd_its_entries)
{
	static struct tombstones copy;
	struct tomb_cursor cursor = {0};
	struct tomb tomb;

	for (uint64_t i = 1; i <= 8000; i++) {
		struct digest key = key_of(i);

		key.bytes[0] = 0;
		tombstones_put(&tombstones, &key, i, SECOND_MS);
	}
	tombstones_init(&copy, PLENTY, 1);
	while (copy.count < 4000 && tombstones_next(&tombstones, &cursor, &tomb)) {
		struct digest key = tomb.key;

		tombstones_put(&copy, &key, tomb.stamp, SECOND_MS);
	}
	ck_assert_uint_lt(longest_run(&copy.parts[0]), 1000);
	tombstones_fini(&copy);
}
END_TEST

/* A million deleted keys: at most 40 MB. */
START_TEST(an_entry_takes_little_more_than_its_28_bytes)
{
	size_t size = 0;

	ck_assert_uint_eq(sizeof(struct tomb), 28);
	for (uint64_t i = 1; i <= 200000; i++)
		put(i, i, SECOND_MS);
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		size += tombstones.parts[i].size * sizeof(struct tomb);
	ck_assert_uint_le(size, 200000 * 40);
}
END_TEST

/* --- against a model --- */

#define KEY_COUNT 3000

START_TEST(it_does_what_a_plain_array_does)
{
	static uint64_t model[KEY_COUNT];
	struct prng prng;

	memset(model, 0, sizeof(model));
	prng_init(&prng, (uint64_t)_i);
	for (uint64_t step = 1; step <= 30000; step++) {
		uint64_t number = prng_below(&prng, KEY_COUNT);
		struct digest key = key_of(number);

		if (prng_below(&prng, 5) < 3) {
			put(number, step, SECOND_MS);
			model[number] = step;
		} else {
			tombstones_remove(&tombstones, &key);
			model[number] = 0;
		}
	}
	for (uint64_t i = 0; i < KEY_COUNT; i++)
		ck_assert_uint_eq(stamp_of(i), model[i]);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("tombstones");
	TCase *tcase = add_case(suite, "entries");
	TCase *limits = add_case(suite, "limits");
	TCase *model = add_case(suite, "model");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_checked_fixture(limits, set_up, tear_down);
	tcase_add_checked_fixture(model, set_up, tear_down);
	tcase_add_test(tcase, what_was_put_is_found);
	tcase_add_test(tcase, the_later_stamp_and_the_later_time_count);
	tcase_add_test(tcase, one_is_removed_and_may_come_again);
	tcase_add_test(
		tcase, each_is_forgotten_when_its_time_has_passed_and_not_before);
	tcase_add_test(tcase, all_are_visited_once);
	tcase_add_test(tcase, each_change_is_noted);
	tcase_add_test(
		tcase, a_raised_entry_keeps_its_range_and_is_found_by_its_former_item);
	tcase_add_test(tcase, a_sketch_that_is_built_in_pieces_follows_changes);
	tcase_add_test(limits, without_room_the_oldest_go_first);
	tcase_add_test(limits, there_is_room_among_the_highest_stamps);
	tcase_add_loop_test(limits, short_lived_entries_displace_each_other, 0, 2);
	tcase_add_loop_test(limits, the_limit_applies_to_what_a_journal_leaves, 0, 2);
	tcase_add_loop_test(limits, expiring_entries_never_evict_a_permanent_one, 0, 2);
	tcase_add_test(limits, an_update_evicts_nothing);
	tcase_add_test(limits, an_expired_entry_is_not_reported_as_discarded_early);
	tcase_add_test(limits, a_copy_in_progress_does_not_crowd_its_entries);
	tcase_add_test(limits, an_entry_takes_little_more_than_its_28_bytes);
	tcase_add_loop_test(model, it_does_what_a_plain_array_does, 0, 5);
	return run_suite(suite);
}
