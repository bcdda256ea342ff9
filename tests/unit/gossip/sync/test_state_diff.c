/* SPDX-License-Identifier: MIT */
#include "gossip/sync/state_diff.h"

#include <stdcountof.h>
#include <stdio.h>

#include "store_bench.h"

/* Names of records: of equal stamps the higher one counts. */
#define THEIR_HASH 9

static struct state_diff *diff;

static void
begin(void)
{
	set_up();
	diff = state_diff_new();
}

static void
end(void)
{
	state_diff_free(diff);
	tear_down();
}

static void
hold(uint64_t stamp, const char *key)
{
	const struct record *record;
	struct record_view view;

	ck_assert_int_eq(put(stamp, key, "ours"), STORE_APPLIED);
	record = find(key);
	view = record_view(&store, record);
	ck_assert(state_diff_add(diff, &view, record->hash, true));
}

static void
hear(uint64_t stamp, const char *key)
{
	struct record_view view = sample_shared(2, stamp, key, "");

	ck_assert(state_diff_add(diff, &view, THEIR_HASH, false));
}

/* It was deleted there, or here. */
static void
add_delete(uint64_t stamp, const char *key, bool is_ours)
{
	struct record_view view = sample_deleted(stamp, key);

	ck_assert(state_diff_add(diff, &view, 0, is_ours));
}

static const struct discrepancy *
only_item(void)
{
	state_diff_end(diff, ERR_OK);
	ck_assert_uint_eq(diff->count, 1);
	return &diff->items[0];
}

static void
expect_key(const struct discrepancy *item, const char *key)
{
	ck_assert_msg(bytes_equal(item->key, bytes_of_string(key)), "%.*s, not %s",
		(int)item->key.len, (const char *)item->key.data, key);
}

/* --- merging --- */

START_TEST(nothing_differs_when_nothing_was_added)
{
	ck_assert_int_eq(diff->state, DIFF_RUNNING);
	state_diff_end(diff, ERR_OK);
	ck_assert_int_eq(diff->state, DIFF_COMPLETE);
	ck_assert_uint_eq(diff->count, 0);
}
END_TEST

START_TEST(what_only_we_hold_is_ours)
{
	hold(100, "k");

	const struct discrepancy *item = only_item();

	expect_key(item, "k");
	ck_assert_ptr_null(item->member.data);
	ck_assert_uint_eq(item->ours.stamp, 100);
	ck_assert_uint_eq(item->theirs.stamp, 0);
	ck_assert(item->ours_is_newer);
}
END_TEST

START_TEST(what_only_they_hold_is_theirs)
{
	hear(100, "k");

	const struct discrepancy *item = only_item();

	ck_assert_uint_eq(item->ours.stamp, 0);
	ck_assert_uint_eq(item->theirs.stamp, 100);
	ck_assert_uint_eq(item->theirs.hash, THEIR_HASH);
	ck_assert(!item->ours_is_newer);
}
END_TEST

static const struct {
	uint64_t ours;
	uint64_t theirs;
	bool is_ours;
} stamps[] = {
	{100, 101, false},
	{101, 100, true},
	/* The higher hash counts. */
	{100, 100, true},
};

START_TEST(two_versions_of_a_key_are_one_item)
{
	hold(stamps[_i].ours, "k");
	hear(stamps[_i].theirs, "k");

	const struct discrepancy *item = only_item();

	ck_assert_uint_eq(item->ours.stamp, stamps[_i].ours);
	ck_assert_uint_eq(item->theirs.stamp, stamps[_i].theirs);
	ck_assert_int_eq(item->ours_is_newer, stamps[_i].is_ours);
}
END_TEST

START_TEST(what_was_deleted_counts_by_its_stamp)
{
	hear(100, "here");
	add_delete(101, "here", true);
	hear(100, "here before");
	add_delete(99, "here before", true);
	hold(100, "there");
	add_delete(101, "there", false);
	state_diff_end(diff, ERR_OK);
	ck_assert_uint_eq(diff->count, 3);
	ck_assert_uint_eq(diff->items[0].ours.stamp, 0);
	ck_assert(diff->items[0].ours_is_newer);
	ck_assert(!diff->items[1].ours_is_newer);
	ck_assert_uint_eq(diff->items[2].theirs.stamp, 0);
	ck_assert(!diff->items[2].ours_is_newer);
}
END_TEST

/* It was written while the two were compared. */
START_TEST(of_two_versions_of_one_side_the_later_is_told)
{
	hear(101, "k");
	hear(100, "k");
	ck_assert_uint_eq(only_item()->theirs.stamp, 101);
}
END_TEST

START_TEST(keys_are_in_byte_order_whoever_holds_them)
{
	static const char *const keys[] = {"a", "a/b", "aa", "b", "\xc3\xa9"};

	hear(1, "aa");
	hold(1, "\xc3\xa9");
	hold(1, "a");
	hear(1, "b");
	hold(1, "a/b");
	hear(2, "a");
	state_diff_end(diff, ERR_OK);
	ck_assert_uint_eq(diff->count, countof(keys));
	for (size_t i = 0; i < diff->count; i++)
		expect_key(&diff->items[i], keys[i]);
}
END_TEST

START_TEST(a_record_lives_on_in_the_diff_when_it_is_deleted)
{
	hold(100, "k");
	ck_assert_int_eq(erase(200, "k"), STORE_APPLIED);

	const struct discrepancy *item = only_item();

	expect_key(item, "k");
	ck_assert_uint_eq(item->ours.stamp, 100);
}
END_TEST

/* --- members --- */

static void
hear_of_member(unsigned number, uint64_t stamp)
{
	struct member_info info = sample_info(number);
	struct member_space space;
	struct record_view view = sample_member(stamp, number, &info, &space);

	ck_assert(state_diff_add(diff, &view, THEIR_HASH, false));
}

START_TEST(members_come_after_keys)
{
	hear_of_member(1, 1);
	hear(100, "\xef\xbf\xbf");
	state_diff_end(diff, ERR_OK);
	ck_assert_uint_eq(diff->count, 2);
	ck_assert_ptr_null(diff->items[0].member.data);
	ck_assert(bytes_equal(diff->items[1].member, sample_info(1).name));
}
END_TEST

/* --- the end --- */

START_TEST(the_first_end_counts)
{
	state_diff_end(diff, ERR_TIMEOUT);
	state_diff_end(diff, ERR_OK);
	ck_assert_int_eq(diff->state, DIFF_FAILED);
	ck_assert_int_eq(diff->failure, ERR_TIMEOUT);
}
END_TEST

START_TEST(what_is_complete_does_not_fail_any_more)
{
	state_diff_end(diff, ERR_OK);
	state_diff_end(diff, ERR_UNREACHABLE);
	ck_assert_int_eq(diff->state, DIFF_COMPLETE);
	ck_assert_int_eq(diff->failure, ERR_OK);
}
END_TEST

START_TEST(there_is_room_for_so_many_and_no_more)
{
	struct record_view view = sample_shared(2, 1, "k", "");
	size_t count = 0;

	hold(1, "a");
	while (state_diff_add(diff, &view, THEIR_HASH, false))
		count++;
	ck_assert_uint_eq(count + 1, 2 * WIRE_RANGE_COUNT * WIRE_SKETCH_LENGTH_MAX);
	ck_assert(!state_diff_add(diff, &view, THEIR_HASH, true));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("state diff");
	TCase *tcase = add_case(suite, "differences");

	tcase_add_checked_fixture(tcase, begin, end);
	tcase_add_test(tcase, nothing_differs_when_nothing_was_added);
	tcase_add_test(tcase, what_only_we_hold_is_ours);
	tcase_add_test(tcase, what_only_they_hold_is_theirs);
	tcase_add_loop_test(
		tcase, two_versions_of_a_key_are_one_item, 0, (int)countof(stamps));
	tcase_add_test(tcase, what_was_deleted_counts_by_its_stamp);
	tcase_add_test(tcase, of_two_versions_of_one_side_the_later_is_told);
	tcase_add_test(tcase, keys_are_in_byte_order_whoever_holds_them);
	tcase_add_test(tcase, a_record_lives_on_in_the_diff_when_it_is_deleted);
	tcase_add_test(tcase, members_come_after_keys);
	tcase_add_test(tcase, the_first_end_counts);
	tcase_add_test(tcase, what_is_complete_does_not_fail_any_more);
	tcase_add_test(tcase, there_is_room_for_so_many_and_no_more);
	return run_suite(suite);
}
