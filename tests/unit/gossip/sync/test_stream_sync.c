/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include <stdcountof.h>
#include <stdio.h>

#include "exchange_bench.h"

/* Symbols that do for a few records, and so many that ranges are told at once. */
#define FEW 32
#define BY_RANGE (SKETCH_LENGTH + 1)

/* False when nothing moves any more. */
static bool
carry_both(size_t chunk_size)
{
	bool there = carry(&one, &two, chunk_size);
	bool back = carry(&two, &one, chunk_size);

	return there || back;
}

static size_t
sent_in_all(void)
{
	return one.sent_size + two.sent_size;
}

/* --- what differs --- */

START_TEST(equal_states_take_nothing_but_symbols)
{
	begin_with(1000);
	reconcile_with(FEW);
	ck_assert(agree());
	ck_assert_uint_lt(sent_in_all(), 2 * WIRE_HEADER_SIZE + FEW * 12 + 80);
	ck_assert_uint_eq(two.node->merge.duplicates, 0);
}
END_TEST

START_TEST(empty_states_are_compared_too)
{
	reconcile_with(FEW);
	ck_assert(agree());
	ck_assert_uint_eq(one.node->store.live_count[SPACE_MEMBERS], 2);
	ck_assert_uint_eq(two.node->store.live_count[SPACE_MEMBERS], 2);
}
END_TEST

START_TEST(each_side_gets_what_it_lacks)
{
	begin_with(1000);
	set(&one, "a", "1");
	set(&two, "b", "2");
	reconcile_with(FEW);
	ck_assert(has(&one, "a", "1") && has(&one, "b", "2"));
	ck_assert(has(&two, "a", "1") && has(&two, "b", "2"));
	ck_assert(agree());
	ck_assert_uint_lt(sent_in_all(), 1000);
}
END_TEST

START_TEST(the_later_write_wins_on_both_sides)
{
	begin_with(100);
	set(&one, "k", "old");
	time_us += MS_US;
	set(&two, "k", "new");
	reconcile_with(FEW);
	ck_assert(has(&one, "k", "new"));
	ck_assert(has(&two, "k", "new"));
	ck_assert(agree());
	ck_assert_uint_eq(two.node->store.tombstones.count, 0);
}
END_TEST

START_TEST(one_symbol_is_a_beginning)
{
	begin_with(100);
	set_many(&one, "ours", 3);
	set_many(&two, "theirs", 3);
	reconcile_with(1);
	ck_assert(agree());
	ck_assert_ptr_nonnull(one.exchange->stream_sync);
}
END_TEST

START_TEST(portions_may_be_as_small_as_a_byte)
{
	begin_with(20);
	set_many(&one, "ours", 10);
	set_many(&two, "theirs", 10);
	connect_with(16);
	carry_all(1);
	ck_assert(agree());
}
END_TEST

/* --- what is gone --- */

START_TEST(what_the_other_has_deleted_is_dropped)
{
	begin_with(100);
	erase_many(&two, "common", 5);
	reconcile_with(FEW);
	ck_assert(lacks(&one, "common0") && lacks(&one, "common4"));
	ck_assert(has(&one, "common5", "v"));
	ck_assert(agree());
	ck_assert_uint_eq(one.node->store.tombstones.count, 5);
}
END_TEST

START_TEST(what_each_has_deleted_is_dropped_by_the_other)
{
	begin_with(100);
	erase(&one, "common1");
	erase(&two, "common2");
	reconcile_with(FEW);
	ck_assert(lacks(&two, "common1") && lacks(&one, "common2"));
	ck_assert(agree());
}
END_TEST

START_TEST(deleted_and_written_anew_meanwhile_is_taken)
{
	begin_with(10);
	erase(&one, "common1");
	pass_ms(TOMBSTONE_LIFE_MS);
	set(&one, "common1", "second");
	reconcile_with(FEW);
	ck_assert(has(&two, "common1", "second"));
	ck_assert(agree());
}
END_TEST

/* A write that knew of the delete, and one that did not. */
START_TEST(a_later_value_counts_more_than_a_delete_and_an_older_one_less)
{
	begin_with(10);
	set(&two, "common1", "older");
	set(&two, "common2", "older");
	time_us += SECOND_US;
	erase(&one, "common1");
	erase(&one, "common2");
	time_us += SECOND_US;
	set(&two, "common2", "later");
	reconcile_with(FEW);
	ck_assert(lacks(&one, "common1") && lacks(&two, "common1"));
	ck_assert(has(&one, "common2", "later"));
	ck_assert(agree());
}
END_TEST

/* In doubt data stays. */
START_TEST(what_nobody_knows_to_be_deleted_any_more_comes_back)
{
	begin_with(10);
	erase(&one, "common1");
	ck_assert(lacks(&one, "common1"));
	for (int i = 0; i < TOMBSTONE_PART_COUNT; i++)
		tombstones_sweep(&one.node->store.tombstones, UINT64_MAX);
	reconcile_with(FEW);
	ck_assert(has(&one, "common1", "v"));
	ck_assert(agree());
}
END_TEST

/* --- large values --- */

START_TEST(large_values_that_were_deleted_go)
{
	static char large[10000];

	memset(large, 'v', sizeof(large) - 1);
	begin_with(100);
	for (unsigned i = 0; i < 10; i++)
		set(i % 2 == 0 ? &one : &two, key_of("large", i), large);
	reconcile();
	ck_assert(agree());

	erase_many(&one, "large", 5);
	reconcile_with(FEW);
	erase(&two, "large9");
	reconcile_with(FEW);
	ck_assert(agree());
	ck_assert(lacks(&two, "large0") && lacks(&two, "large4"));
	ck_assert(lacks(&one, "large9") && has(&one, "large8", large));
}
END_TEST

START_TEST(large_values_come_to_who_lacks_them)
{
	static char large[10000];

	memset(large, 'v', sizeof(large) - 1);
	begin_with(100);
	for (unsigned i = 0; i < 6; i++)
		set(i % 2 == 0 ? &one : &two, key_of("large", i), large);
	reconcile_with(FEW);
	ck_assert(agree());
	ck_assert(has(&two, "large0", large) && has(&one, "large5", large));
	ck_assert_uint_lt(sent_in_all(), 6 * sizeof(large) + 2500);
	ck_assert_uint_gt(sent_in_all(), 6 * sizeof(large));
}
END_TEST

START_TEST(the_largest_record_passes)
{
	static char value[WIRE_VALUE_LEN_MAX + 1];

	memset(value, 'v', sizeof(value) - 1);
	begin_with(10);
	set(&two, "k", value);
	reconcile_with(FEW);
	ck_assert(has(&one, "k", value));
}
END_TEST

/* --- more symbols --- */

/* However many were begun with, and whether the guess was too low or far too high. */
static const struct {
	unsigned our_count;
	unsigned their_count;
	size_t symbol_count;
	bool by_range;
} sizes[] = {
	{100, 100, 4, false},
	{100, 0, 1000, false},
	{0, 100, 1000, false},
	{700, 500, 96, false},
	{700, 500, 2000, false},
	{20, 20, SKETCH_LENGTH, false},
	{2000, 2000, 3000, true},
	{2000, 2000, BY_RANGE, true},
	{3, 3, BY_RANGE, true},
	{6000, 6000, 1000000, true},
};

#define SIZE_COUNT ((int)countof(sizes))

START_TEST(as_many_symbols_are_told_as_it_takes)
{
	begin_with(1000);
	set_many(&one, "ours", sizes[_i].our_count);
	set_many(&two, "theirs", sizes[_i].their_count);
	connect_with(sizes[_i].symbol_count);
	carry_all(700);
	ck_assert(agree());
	ck_assert_uint_eq(one.node->store.live_count[SPACE_KEYS],
		1000 + sizes[_i].our_count + sizes[_i].their_count);
	ck_assert_ptr_nonnull(one.exchange->stream_sync);
	ck_assert_ptr_nonnull(two.exchange->stream_sync);
	ck_assert(two.exchange->stream_sync->ranges.by_range == sizes[_i].by_range);
}
END_TEST

START_TEST(few_symbols_more_are_told_than_it_takes)
{
	begin_with(1000);
	set_many(&two, "theirs", 400);
	reconcile_with(FEW);
	ck_assert(agree());
	ck_assert_uint_lt(one.sent_size, 400 * 2 * 14 + 400);
}
END_TEST

/* --- beyond all symbols --- */

/* No number of symbols does when they do not fit the records. Twice changes nothing. */
static void
corrupt(struct end *end, uint64_t item)
{
	struct store *store = &end->node->store;

	store_prepare_sketch(store, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	store->sketch.symbols[(item >> 60) * SKETCH_LENGTH].sum ^= item;
}

static bool
is_by_list(void)
{
	return two.exchange->stream_sync != NULL &&
	       two.exchange->stream_sync->by_list && one.exchange->stream_sync->lists;
}

START_TEST(what_no_symbols_tell_is_told_by_lists)
{
	begin_with(100);
	set_many(&one, "ours", 500);
	set_many(&two, "theirs", 500);
	connect_with(FEW);
	corrupt(&one, 1);
	while (!is_by_list())
		ck_assert(carry_both(512));
	corrupt(&one, 1);
	carry_all(512);
	ck_assert(agree());
}
END_TEST

START_TEST(what_was_found_before_it_comes_to_lists_is_not_in_their_way)
{
	begin_with(100);
	set_many(&one, "ours", 1000);
	set_many(&two, "theirs", 1000);
	connect_with(BY_RANGE);
	corrupt(&one, UINT64_MAX);
	while (!is_by_list()) {
		carry(&two, &one, 4096);
		carry(&one, &two, 300);
		carry(&one, &two, 300);
	}
	corrupt(&one, UINT64_MAX);
	carry_all(300);
	ck_assert(agree());
}
END_TEST

/* --- changes meanwhile --- */

START_TEST(what_changes_meanwhile_is_not_lost)
{
	begin_with(300);
	set_many(&one, "ours", 200);
	set_many(&two, "theirs", 200);
	connect_with(FEW);
	for (unsigned i = 0; carry_both(100); i++) {
		if (i < 100)
			set(i % 2 == 0 ? &one : &two, key_of("new", i), "v");
		if (i < 50) {
			erase(&one, key_of("ours", i));
			erase(&two, key_of("common", i));
			set(&one, key_of("common", i + 100), "w");
			set(&two, key_of("theirs", i), "w");
		}
	}
	ck_assert(exchange_is_done(one.exchange) && exchange_is_done(two.exchange));
	node_check(one.node);
	node_check(two.node);
	reconcile_with(FEW);
	ck_assert(agree());
	for (unsigned i = 0; i < 100; i++)
		ck_assert(has(&one, key_of("new", i), "v"));
	for (unsigned i = 0; i < 50; i++) {
		ck_assert(lacks(&two, key_of("ours", i)));
		ck_assert(lacks(&one, key_of("common", i)));
		ck_assert(has(&two, key_of("common", i + 100), "w"));
		ck_assert(has(&one, key_of("theirs", i), "w"));
	}
	ck_assert(has(&two, "ours199", "v") && has(&one, "theirs199", "v"));
}
END_TEST

/* A record that is asked for comes by another way and is deleted before it arrives. */
/* A third node passes on deleted keys after the list was sent, and so before their
 * tombstones arrive. They are more than are looked at in one step. */
START_TEST(tombstones_delete_what_has_arrived_since_the_list)
{
	const int count = 5000;
	struct record_view view = {
		.kind = RECORD_SHARED, .writer = 1, .value = bytes_of_string("v")};
	char key[32];

	set_many(&two, "k", (unsigned)count);
	view.stamp =
		store_find(&two.node->store, SPACE_KEYS, bytes_of_string("k0"))->stamp;
	erase_many(&two, "k", (unsigned)count);
	connect_with(EXCHANGE_TELL);
	carry(&one, &two, 4096);
	ck_assert(one.exchange->stream_sync->is_listed);
	for (int i = 0; i <= count; i++) {
		snprintf(key, sizeof(key), "k%d", i);
		view.key = bytes_of_string(key);
		ck_assert_int_eq(store_apply(&one.node->store, &view,
					 store_hash(&one.node->store, &view)),
			STORE_APPLIED);
	}
	time_us += MS_US;
	set(&one, "k1", "later");
	carry_all(4096);
	ck_assert(has(&one, "k1", "later") && has(&one, key, "v"));
	ck_assert_uint_eq(one.node->store.live_count[SPACE_KEYS], 2);
}
END_TEST

START_TEST(what_is_gone_when_it_comes_does_not_break_the_end)
{
	static char large[1000];
	const struct record *record;
	struct record_view view;

	memset(large, 'v', sizeof(large) - 1);
	begin_with(10);
	set(&one, "k", large);
	record = store_find(&one.node->store, SPACE_KEYS, bytes_of_string("k"));
	view = record_view(&one.node->store, record);
	connect_with(FEW);
	while (!two.exchange->stream_sync || !two.exchange->stream_sync->done_said) {
		carry(&one, &two, 64);
		carry(&two, &one, 64);
	}
	sample_tell_record(two.node, 1, &view, at_us(time_us));
	erase(&two, "k");
	carry_all(64);
	reconcile_with(FEW);
	ck_assert(lacks(&one, "k"));
	ck_assert(agree());
}
END_TEST

START_TEST(a_stream_that_breaks_is_made_up_for)
{
	begin_with(100);
	erase_many(&two, "common", 50);
	set_many(&one, "ours", 100);
	for (unsigned steps = 0; steps < 40; steps++) {
		connect_with(FEW);
		for (unsigned i = 0; i < steps; i++) {
			carry(&one, &two, 64);
			carry(&two, &one, 64);
		}
		finish(&one);
		finish(&two);
		ck_assert(has(&one, "common50", "v") && has(&one, "ours0", "v"));
	}
	reconcile_with(FEW);
	ck_assert(lacks(&one, "common0") && has(&two, "ours99", "v"));
	ck_assert(agree());
}
END_TEST

/* A limit of one node would be a difference that stays. */
START_TEST(what_is_beyond_the_own_limit_is_taken_all_the_same)
{
	static char large[4000];

	memset(large, 'v', sizeof(large) - 1);
	begin_with(10);
	two.node->store.size_max = 3000;
	set(&one, "large", large);
	reconcile_with(FEW);
	ck_assert(has(&two, "large", large));
	ck_assert(agree());
}
END_TEST

static void
add_differences(Suite *suite)
{
	TCase *tcase = add_case(suite, "what differs");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, equal_states_take_nothing_but_symbols);
	tcase_add_test(tcase, empty_states_are_compared_too);
	tcase_add_test(tcase, each_side_gets_what_it_lacks);
	tcase_add_test(tcase, the_later_write_wins_on_both_sides);
	tcase_add_test(tcase, one_symbol_is_a_beginning);
	tcase_add_test(tcase, portions_may_be_as_small_as_a_byte);
	tcase_add_test(tcase, what_the_other_has_deleted_is_dropped);
	tcase_add_test(tcase, what_each_has_deleted_is_dropped_by_the_other);
	tcase_add_test(tcase, deleted_and_written_anew_meanwhile_is_taken);
	tcase_add_test(
		tcase, a_later_value_counts_more_than_a_delete_and_an_older_one_less);
	tcase_add_test(tcase, what_nobody_knows_to_be_deleted_any_more_comes_back);
	tcase_add_test(tcase, large_values_that_were_deleted_go);
	tcase_add_test(tcase, large_values_come_to_who_lacks_them);
	tcase_add_test(tcase, the_largest_record_passes);
}

static void
add_symbols(Suite *suite)
{
	TCase *tcase = add_case(suite, "symbols");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, as_many_symbols_are_told_as_it_takes, 0, SIZE_COUNT);
	tcase_add_test(tcase, few_symbols_more_are_told_than_it_takes);
	tcase_add_test(tcase, what_no_symbols_tell_is_told_by_lists);
	tcase_add_test(
		tcase, what_was_found_before_it_comes_to_lists_is_not_in_their_way);
}

static void
add_changes(Suite *suite)
{
	TCase *tcase = add_case(suite, "changes and refusals");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_changes_meanwhile_is_not_lost);
	tcase_add_test(tcase, what_is_gone_when_it_comes_does_not_break_the_end);
	tcase_add_test(tcase, tombstones_delete_what_has_arrived_since_the_list);
	tcase_add_test(tcase, a_stream_that_breaks_is_made_up_for);
	tcase_add_test(tcase, what_is_beyond_the_own_limit_is_taken_all_the_same);
}

int
main(void)
{
	Suite *suite = suite_create("stream sync");

	add_differences(suite);
	add_symbols(suite);
	add_changes(suite);
	return run_suite(suite);
}
