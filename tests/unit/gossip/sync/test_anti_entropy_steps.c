/* SPDX-License-Identifier: MIT */
#include "gossip/sync/anti_entropy.h"

#include <stdcountof.h>

#include "gossip/node.h"
#include "gossip/state/sketch.h"
#include "gossip/sync/exchange.h"
#include "anti_entropy_bench.h"

START_TEST(a_second_difference_in_a_row_is_told_by_a_sketch)
{
	struct message message;

	look_twice(2, other_state());
	ck_assert_uint_eq(opened(), 0);
	ck_assert_uint_eq(sketched(0), 1);
	message = sent_message(sent, MESSAGE_SKETCH, 2);
	ck_assert_uint_eq(message.sketch.row.count, SYMBOL_COUNT_MIN);
	ck_assert_uint_eq(message.sketch.row.range, SKETCH_RANGE_ALL);
	ck_assert_uint_eq(message.sketch.row.first, 0);
	ck_assert_uint_eq(message.sketch.item_count, own_state().record_count);
	ck_assert_uint_gt(message.sketch.levels.len, 0);
	for (size_t i = 0; i < SYMBOL_COUNT_MIN; i++) {
		const struct symbol *told = &message.sketch.symbols[i];
		const struct symbol *kept = &bench.node->store.sketch.symbols[i];

		ck_assert_uint_eq(told->sum, kept->sum);
		ck_assert_uint_eq(told->check, kept->check);
	}
}
END_TEST

START_TEST(a_sketch_has_two_symbols_more_for_each_record_more)
{
	look_twice(2, state_with(5, 1));
	ck_assert_uint_eq(sent_message(sent, MESSAGE_SKETCH, 2).sketch.row.count,
		SYMBOL_COUNT_MIN + 5 * SYMBOL_COUNT_EACH);
	look_twice(3, state_with((uint64_t)-3, 1));
	ck_assert_uint_eq(sent_message(sent, MESSAGE_SKETCH, 3).sketch.row.count,
		SYMBOL_COUNT_MIN + 3 * SYMBOL_COUNT_EACH);
	look_twice(4, state_with(MORE_MAX, 1));
	ck_assert_uint_eq(sent_message(sent, MESSAGE_SKETCH, 4).sketch.row.count,
		SYMBOL_COUNT_MIN + MORE_MAX * SYMBOL_COUNT_EACH);
}
END_TEST

/* Symbols that cannot do would be in vain, and it is for the levels to say how many. */
START_TEST(a_sketch_is_small_when_no_packet_holds_all_that_it_takes)
{
	for (unsigned i = 0; i < 200; i++)
		bench_set(&bench, sample_name(i), "v");
	look_twice(2, state_with(60, 1));
	ck_assert_uint_eq(sent_message(sent, MESSAGE_SKETCH, 2).sketch.row.count,
		SYMBOL_COUNT_MIN);
	ck_assert_uint_eq(opened(), 0);
	look_twice(3, state_with(102, 1));
	ck_assert_uint_eq(sketched(3), 1);
}
END_TEST

START_TEST(half_as_many_records_again_are_exchanged_whole)
{
	for (unsigned i = 0; i < 200; i++)
		bench_set(&bench, sample_name(i), "v");
	look_twice(2, state_with(103, 1));
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), EXCHANGE_TELL);
}
END_TEST

/* Whoever has less tells it. */
START_TEST(who_has_far_more_asks_for_the_list_of_the_other)
{
	for (unsigned i = 0; i < 200; i++)
		bench_set(&bench, sample_name(i), "v");
	look_twice(2, state_with((uint64_t)-150, 1));
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), EXCHANGE_ASK);
}
END_TEST

START_TEST(a_larger_difference_in_number_starts_an_exchange)
{
	struct address address = sample_address(2);

	look_twice(2, far_state());
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), EXCHANGE_TELL);
	ck_assert(address_equal(
		&sent_output(sent, OUTPUT_STREAM_OPEN)->address, &address));
}
END_TEST

START_TEST(so_does_any_other_number)
{
	static const uint64_t counts[] = {
		0, 100, 1000000, UINT64_C(1) << 31, UINT64_C(1) << 62, UINT64_MAX >> 1};

	for (size_t i = 0; i < countof(counts); i++) {
		struct state_summary state = other_state();

		state.record_count = counts[i];
		bench.time_us += EXCHANGE_INTERVAL_US;
		look_twice(2, state);
		ck_assert_uint_eq(sketched(0), counts[i] == 0 ? 1 : 0);
		ck_assert_uint_eq(opened(), counts[i] == 0 ? 0 : 1);
		if (counts[i] != 0)
			fail_stream();
		compare(2, PROBE_ROUND, own_state());
	}
}
END_TEST

START_TEST(smaller_packets_hold_smaller_sketches)
{
	size_t symbol_count;

	bench_fini(&bench);
	set_up_with(512);
	symbol_count = datagram_sync_symbols_max(&bench.node->datagram_sync);
	ck_assert_uint_eq(symbol_count, 35);
	look_twice(2, state_with(symbol_count / 2 - 1, 1));
	ck_assert_uint_eq(
		sent_message(sent, MESSAGE_SKETCH, 2).sketch.row.count, symbol_count);
	look_twice(3, state_with(symbol_count / 2, 1));
	ck_assert_uint_eq(sent_message(sent, MESSAGE_SKETCH, 3).sketch.row.count,
		SYMBOL_COUNT_MIN);
}
END_TEST

/* The first symbols of one who lacks `less` records of this node, in the order of a
 * table, and has so many that this node lacks. */
static void
tell_sketch(size_t less, size_t more, size_t symbol_count, bool asks)
{
	const struct store *store = &bench.node->store;
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row.count = (uint16_t)symbol_count, .last = true},
	};
	uint8_t levels[SKETCH_LEVELS_SIZE];
	const struct record *record;
	struct sketch sketch;
	size_t cursor = 0;

	sketch_init(&sketch, store->seed);
	sketch_reset(&sketch, SKETCH_LENGTH, 1);
	while ((record = table_next(&store->by_hash, &cursor)) != NULL)
		if (less > 0)
			less--;
		else
			sketch_add(&sketch, record->hash);
	for (uint64_t i = 1; i <= more; i++)
		sketch_add(&sketch, i * UINT64_C(0x9e3779b97f4a7c15));
	if (asks)
		message.sketch.levels =
			bytes_of(levels, sketch_levels(&sketch, levels));
	message.sketch.item_count = sketch.item_count;
	memcpy(message.sketch.symbols, sketch.symbols,
		symbol_count * sizeof(struct symbol));
	sketch_fini(&sketch);
	bench_tell(&bench, 2, &message);
}

/* Told when the difference is estimated as that: for a quarter more. */
static size_t
symbols_for(uint64_t datagram_sync)
{
	return 12 + (size_t)(1.46 * 1.25 * (double)datagram_sync);
}

START_TEST(too_few_symbols_are_answered_with_as_many_as_it_takes)
{
	struct message message;

	tell_sketch(0, 30, SYMBOL_COUNT_MIN, true);
	message = sent_message(sent, MESSAGE_SKETCH, 2);
	ck_assert_uint_ge(message.sketch.row.count, symbols_for(30));
	ck_assert_uint_le(message.sketch.row.count, symbols_for(42));
	ck_assert_uint_eq(message.sketch.levels.len, 0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_WANT, 0), 0);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

/* The numbers of records say nothing then. */
START_TEST(what_both_lack_is_estimated_by_levels)
{
	size_t count;

	for (unsigned i = 0; i < 200; i++)
		bench_set(&bench, sample_name(i), "v");
	tell_sketch(12, 12, SYMBOL_COUNT_MIN, true);
	count = sent_message(sent, MESSAGE_SKETCH, 2).sketch.row.count;
	ck_assert_uint_ge(count, symbols_for(15));
	ck_assert_uint_le(count, symbols_for(40));
	tell_sketch(100, 100, SYMBOL_COUNT_MIN, true);
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_ge(symbols_of_stream(), symbols_for(120));
	ck_assert_uint_le(symbols_of_stream(), symbols_for(330));
}
END_TEST

START_TEST(no_more_is_estimated_than_there_is)
{
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row.count = 1, .item_count = 10},
	};
	uint8_t levels[20];

	memset(levels, 0x5a, sizeof(levels));
	message.sketch.levels = bytes_of(levels, sizeof(levels));
	message.sketch.symbols[0] = (struct symbol){1, 1};
	bench_tell(&bench, 2, &message);
	ck_assert_uint_le(sent_message(sent, MESSAGE_SKETCH, 2).sketch.row.count,
		symbols_for(own_state().record_count + 10));
}
END_TEST

START_TEST(more_than_a_packet_of_symbols_goes_over_a_stream)
{
	tell_sketch(0, 100, SYMBOL_COUNT_MIN, true);
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_ge(symbols_of_stream(), symbols_for(100));
	fail_stream();
	bench.time_us += EXCHANGE_INTERVAL_US - 1;
	tell_sketch(0, 100, SYMBOL_COUNT_MIN, true);
	ck_assert_uint_eq(opened(), 0);
	bench.time_us += 1;
	tell_sketch(0, 100, SYMBOL_COUNT_MIN, true);
	ck_assert_uint_eq(opened(), 1);
}
END_TEST

START_TEST(an_answer_that_is_too_short_goes_on_over_a_stream)
{
	tell_sketch(0, 30, 16, false);
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), symbols_for(30));
}
END_TEST

/* However many it is said to be. */
START_TEST(counts_that_lie_lead_to_a_stream_at_most)
{
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row.count = 1, .item_count = INT32_MAX},
	};

	message.sketch.symbols[0] = (struct symbol){1, 1};
	bench_tell(&bench, 2, &message);
	ck_assert_uint_eq(opened(), 1);
	node_stream_connected(bench.node, sent_output(sent, OUTPUT_STREAM_OPEN)->stream,
		bench_now(&bench));
	node_check(bench.node);
}
END_TEST

START_TEST(symbols_that_do_are_answered_with_questions)
{
	tell_sketch(0, 3, 16, true);
	ck_assert_uint_eq(sent_message(sent, MESSAGE_WANT, 2).hashes.count, 3);
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(after_four_sketches_comes_an_exchange)
{
	for (uint64_t i = 1; i <= 4; i++) {
		look_twice_at(2, other_state(), i * SECOND_US);
		ck_assert_uint_eq(sketched(2), 1);
	}
	look_twice_at(2, other_state(), 5 * SECOND_US);
	ck_assert_uint_eq(sketched(2), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), EXCHANGE_TELL);
}
END_TEST

START_TEST(who_comes_back_from_the_dead_is_reconciled_with_at_once)
{
	compare(2, PROBE_CONTACT, other_state());
	ck_assert_uint_eq(sketched(2), 1);
}
END_TEST

/* It would not take a sketch from a node that it holds for dead as well. */
START_TEST(with_who_is_dead_still_it_takes_an_exchange)
{
	bench_bury(&bench, 2, MEMBER_DEAD);
	compare(2, PROBE_CONTACT, other_state());
	ck_assert_uint_eq(sketched(2), 0);
	ck_assert_uint_eq(opened(), 1);
	ck_assert_uint_eq(symbols_of_stream(), EXCHANGE_TELL);
}
END_TEST

/* --- a state with many tombstones, which a list would bring --- */

static void
add_tombstones(void)
{
	struct store *store = &bench.node->store;

	for (unsigned i = 0; i < 1000; i++)
		store_bury(store, RECORD_SHARED, bytes_of(&i, sizeof(i)), 1,
			store->now_ms + store->tombstone_life_ms);
}

static bool
stream_has_list(void)
{
	ck_assert_uint_eq(opened(), 1);
	return symbols_of_stream() == EXCHANGE_TELL ||
	       symbols_of_stream() == EXCHANGE_ASK;
}

START_TEST(only_a_difference_that_stays_the_same_gets_a_long_list)
{
	bool is_same = _i != 0;

	add_tombstones();
	for (uint64_t i = 1; i <= 5; i++)
		look_twice_at(2, state_with(0, is_same ? 1 : i), i * SECOND_US);
	ck_assert(stream_has_list() == is_same);
}
END_TEST

START_TEST(a_burst_of_new_keys_gets_no_long_list)
{
	add_tombstones();
	look_twice(2, far_state());
	ck_assert_uint_eq(sketched(2), 1);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(a_healed_partition_gets_no_long_list)
{
	add_tombstones();
	bench_bury(&bench, 2, MEMBER_DEAD);
	compare(2, PROBE_CONTACT, other_state());
	ck_assert(!stream_has_list());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("anti entropy steps");
	TCase *tcase = add_case(suite, "sketches and exchanges");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_second_difference_in_a_row_is_told_by_a_sketch);
	tcase_add_test(tcase, a_sketch_has_two_symbols_more_for_each_record_more);
	tcase_add_test(tcase, a_sketch_is_small_when_no_packet_holds_all_that_it_takes);
	tcase_add_test(tcase, half_as_many_records_again_are_exchanged_whole);
	tcase_add_test(tcase, who_has_far_more_asks_for_the_list_of_the_other);
	tcase_add_test(tcase, a_larger_difference_in_number_starts_an_exchange);
	tcase_add_test(tcase, so_does_any_other_number);
	tcase_add_test(tcase, smaller_packets_hold_smaller_sketches);
	tcase_add_test(tcase, too_few_symbols_are_answered_with_as_many_as_it_takes);
	tcase_add_test(tcase, what_both_lack_is_estimated_by_levels);
	tcase_add_test(tcase, no_more_is_estimated_than_there_is);
	tcase_add_test(tcase, more_than_a_packet_of_symbols_goes_over_a_stream);
	tcase_add_test(tcase, an_answer_that_is_too_short_goes_on_over_a_stream);
	tcase_add_test(tcase, counts_that_lie_lead_to_a_stream_at_most);
	tcase_add_test(tcase, symbols_that_do_are_answered_with_questions);
	tcase_add_test(tcase, after_four_sketches_comes_an_exchange);
	tcase_add_test(tcase, who_comes_back_from_the_dead_is_reconciled_with_at_once);
	tcase_add_test(tcase, with_who_is_dead_still_it_takes_an_exchange);
	tcase_add_loop_test(
		tcase, only_a_difference_that_stays_the_same_gets_a_long_list, 0, 2);
	tcase_add_test(tcase, a_burst_of_new_keys_gets_no_long_list);
	tcase_add_test(tcase, a_healed_partition_gets_no_long_list);
	return run_suite(suite);
}
