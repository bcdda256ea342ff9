/* SPDX-License-Identifier: MIT */
#include "gossip/sync/transfer.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "exchange_bench.h"
#include "gossip/request.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/fetches.h"

/* Node 1 takes, node 2 gives, unless said otherwise. */

#define VALUE_LEN 100000

static char value[WIRE_VALUE_LEN_MAX + 1];
static struct fetch fetch;

/* The record as it travels. */
static uint8_t record[WIRE_BODY_LEN_MAX];
static size_t record_size;

/* Node 2 writes a value of that length, which is to be fetched. */
static void
write_large(size_t len)
{
	const struct record *held;
	struct record_view view;
	struct writer writer = writer_of(record, sizeof(record));

	memset(value, 'v', len);
	value[len] = '\0';
	set(&two, "k", value);
	held = store_find(&two.node->store, SPACE_KEYS, bytes_of_string("k"));
	view = record_view(&two.node->store, held);
	record_write(&writer, &view);
	record_size = writer.len;
	fetch.hash = held->hash;
}

static void
set_up_large(void)
{
	set_up();
	fetch = (struct fetch){0};
	write_large(VALUE_LEN);
}

static void
tear_down_large(void)
{
	tear_down();
	free(fetch.data);
}

static void
open_to_two(void)
{
	struct address one_address = sample_address(1);
	struct address two_address = sample_address(OTHER);

	finish(&one);
	finish(&two);
	one.exchange =
		exchange_new(&one.node->exchanges.host, 7, &two_address, true, true);
	two.exchange =
		exchange_new(&two.node->exchanges.host, 8, &one_address, false, true);
	exchange_set_task(one.exchange, &(struct task){.fetch = &fetch});
	two.sent_size = 0;
	exchange_begin(one.exchange);
}

static void
carry_to_the_end(void)
{
	bool moved = true;

	while (moved) {
		moved = carry(&one, &two, 4096);
		moved |= carry(&two, &one, 4096);
	}
}

/* Node 1 hears anything of somebody whom it asks. */
static void
begin_taking(void)
{
	struct address address = sample_address(OTHER);

	begin(false, 0);
	finish(&one);
	one.exchange = exchange_new(&one.node->exchanges.host, 7, &address, true, true);
	exchange_set_task(one.exchange, &(struct task){.fetch = &fetch});
	exchange_begin(one.exchange);
}

static void
say_part(uint64_t size, uint64_t offset, const uint8_t *data, size_t len)
{
	say(&(struct message){.type = MESSAGE_PART,
		.part = {
			.size = size, .offset = offset, .bytes = bytes_of(data, len)}});
}

static void
say_fetch(uint64_t hash, uint64_t offset)
{
	say(&(struct message){
		.type = MESSAGE_FETCH, .fetch = {.hash = hash, .offset = offset}});
}

static void
assert_nothing_came(void)
{
	ck_assert(!fetch.complete);
	ck_assert_ptr_null(fetch.data);
	ck_assert_uint_eq(fetch.len, 0);
	ck_assert_uint_eq(fetch.size, 0);
	ck_assert(lacks(&one, "k"));
}

/* --- taking and giving --- */

START_TEST(a_large_record_comes_in_parts)
{
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
	ck_assert(fetch.complete);
	ck_assert_uint_eq(fetch.stream, 0);
	ck_assert(!exchange_is_done(one.exchange));
	ck_assert(exchange_is_done(two.exchange));
	ck_assert_uint_lt(two.sent_size, record_size + 200);
}
END_TEST

/* Comparisons would not show it a winner that is hidden. */
START_TEST(the_holder_of_a_record_that_loses_is_given_the_winner)
{
	static struct sent sent;

	erase(&two, "k");
	begin_with(0);
	write_large(VALUE_LEN);
	pass_ms(1);
	set(&one, "k", "later");
	sent_take(&sent, one.node);
	pass_ms(400);
	sent_take(&sent, one.node);
	open_to_two();
	carry_to_the_end();
	sent_take(&sent, one.node);
	ck_assert(has(&one, "k", "later"));
	ck_assert_uint_eq(sent_count(&sent, MESSAGE_GIVE, OTHER), 1);
}
END_TEST

/* Node 2 has so many other takers, which have asked for the same. */
static void
occupy(struct upload *uploads, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		uploads[i] =
			(struct upload){.stream = 100, .host = i, .size = record_size};
		ck_assert(uploads_add(&two.node->uploads, &uploads[i], 0));
	}
}

static void
vacate(struct upload *uploads, size_t count)
{
	for (size_t i = 0; i < count; i++)
		uploads_remove(&two.node->uploads, &uploads[i]);
}

START_TEST(a_taker_waits_for_its_turn)
{
	struct upload other;

	open_to_two();
	occupy(&other, 1);
	carry_to_the_end();
	ck_assert_uint_ne(fetch.queued_us, 0);
	ck_assert_uint_eq(fetch.len, 0);
	ck_assert(!exchange_is_done(two.exchange));
	vacate(&other, 1);
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
	ck_assert_uint_eq(fetch.queued_us, 0);
}
END_TEST

START_TEST(a_full_queue_closes_the_stream_after_busy)
{
	struct upload others[9];

	open_to_two();
	occupy(others, 9);
	carry_to_the_end();
	ck_assert_uint_ne(fetch.queued_us, 0);
	ck_assert(exchange_is_done(two.exchange));
	vacate(others, 9);
}
END_TEST

START_TEST(a_record_that_is_replaced_while_the_taker_waits_is_not_sent)
{
	struct upload other;

	open_to_two();
	occupy(&other, 1);
	carry_to_the_end();
	set(&two, "k", "newer");
	vacate(&other, 1);
	carry_to_the_end();
	ck_assert_uint_eq(fetch.len, 0);
	ck_assert(exchange_is_done(two.exchange));
}
END_TEST

START_TEST(records_of_one_part_do_not_wait)
{
	struct upload other;

	write_large(WIRE_UNQUEUED_SIZE_MAX - 100);
	open_to_two();
	occupy(&other, 1);
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
	ck_assert(exchange_is_done(one.exchange));
	ck_assert(exchange_is_done(two.exchange));
	vacate(&other, 1);
}
END_TEST

START_TEST(so_does_the_largest)
{
	write_large(WIRE_VALUE_LEN_MAX);
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
}
END_TEST

START_TEST(what_a_stream_began_another_one_ends)
{
	open_to_two();
	while (fetch.len < record_size / 2) {
		carry(&one, &two, 4096);
		carry(&two, &one, 4096);
	}
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
	ck_assert_uint_lt(two.sent_size, record_size / 2 + 200);
}
END_TEST

START_TEST(the_last_byte_may_be_all_that_is_left)
{
	begin_taking();
	say_part(record_size, 0, record, record_size - 1);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(!fetch.complete);
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
	ck_assert_uint_lt(two.sent_size, 64);
}
END_TEST

START_TEST(what_is_not_held_is_not_given)
{
	fetch.hash++;
	open_to_two();
	carry_to_the_end();
	ck_assert(exchange_is_done(two.exchange));
	ck_assert(!exchange_is_done(one.exchange));
	assert_nothing_came();
}
END_TEST

START_TEST(what_is_deleted_is_not_given)
{
	erase(&two, "k");
	open_to_two();
	carry_to_the_end();
	ck_assert(exchange_is_done(two.exchange));
	assert_nothing_came();
}
END_TEST

START_TEST(what_is_superseded_meanwhile_is_given_to_its_end)
{
	open_to_two();
	carry(&one, &two, 4096);
	carry(&two, &one, 4096);
	set(&two, "k", "other");
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
}
END_TEST

/* There is no use in asking for it again. */
START_TEST(what_does_not_count_any_more_is_complete)
{
	set(&one, "k", "newer");
	open_to_two();
	carry_to_the_end();
	ck_assert(fetch.complete);
	ck_assert(has(&one, "k", "newer"));
	ck_assert_ptr_null(fetch.data);
}
END_TEST

START_TEST(what_is_left_of_its_life_comes_along)
{
	struct touch touch = {.key = bytes_of_string("k"), .ttl_ms = 60000};
	const struct record *held;

	ck_assert_int_eq(node_touch(two.node, &touch, at_us(0), NULL), ERR_OK);
	held = store_find(&two.node->store, SPACE_KEYS, touch.key);
	fetch.hash = held->hash;
	pass_ms(1000);
	open_to_two();
	carry_to_the_end();
	held = store_find(&one.node->store, SPACE_KEYS, touch.key);
	ck_assert_uint_eq(record_view(&one.node->store, held).left_ms, 59000);
}
END_TEST

/* --- who gives hears anything --- */

START_TEST(from_beyond_the_end_it_is_given_from_the_beginning)
{
	begin(false, 0);
	set(&one, "k", value);
	say_fetch(store_find(&one.node->store, SPACE_KEYS, bytes_of_string("k"))->hash,
		_i == 0 ? record_size : UINT64_MAX);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(one.exchange->transfer->upload.sent, 0);
	ck_assert_uint_ge(one.exchange->transfer->upload.size, VALUE_LEN);
}
END_TEST

START_TEST(one_record_is_asked_for_on_a_stream)
{
	begin(false, 0);
	say_fetch(fetch.hash, 0);
	ck_assert_int_eq(hear(), ERR_OK);
	say_fetch(fetch.hash, 0);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(who_gives_is_given_nothing)
{
	begin(false, 0);
	say_fetch(fetch.hash, 0);
	say_part(10, 0, record, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(false, 0);
	say_part(10, 0, record, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

/* --- who takes hears anything --- */

START_TEST(who_takes_is_asked_for_nothing)
{
	static const enum message_type types[] = {MESSAGE_FETCH, MESSAGE_RECORD,
		MESSAGE_LIST, MESSAGE_SKETCH, MESSAGE_READY, MESSAGE_DONE};

	begin_taking();
	if (types[_i] == MESSAGE_FETCH)
		say_fetch(fetch.hash, 0);
	else if (types[_i] == MESSAGE_RECORD)
		say(&(struct message){.type = MESSAGE_RECORD,
			.record.view = sample_shared(2, stamp_at_ms(0), "x", "v")});
	else
		say_type(types[_i]);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

static const struct {
	uint64_t size;
	uint64_t offset;
	size_t len;
} wrong_parts[] = {
	{0, 0, 0},
	{0, 0, 5},
	{1000, 0, 0},
	{1000, 1, 5},
	{1000, 0, 1001},
	{1000, UINT64_MAX, 5},
	{WIRE_BODY_LEN_MAX + 1, 0, 5},
	{1000000000, 0, 5},
	{UINT64_MAX, 0, 5},
};

#define WRONG_PART_COUNT ((int)countof(wrong_parts))

START_TEST(the_first_part_begins_a_record_of_some_size)
{
	begin_taking();
	say_part(wrong_parts[_i].size, wrong_parts[_i].offset, record,
		wrong_parts[_i].len);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	assert_nothing_came();
}
END_TEST

static const struct {
	uint64_t offset;
	size_t len;
} wrong_next_parts[] = {{0, 10}, {99, 10}, {101, 10}, {100, 0}, {100, 901}};

START_TEST(parts_come_one_after_the_other)
{
	begin_taking();
	say_part(1000, 0, record, 100);
	ck_assert_int_eq(hear(), ERR_OK);
	say_part(1000, wrong_next_parts[_i].offset, record, wrong_next_parts[_i].len);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	ck_assert_uint_eq(fetch.len, 100);
}
END_TEST

/* One of both is wrong, and it may be the first. */
START_TEST(parts_of_another_size_end_what_came)
{
	begin_taking();
	say_part(1000, 0, record, 100);
	ck_assert_int_eq(hear(), ERR_OK);
	begin_taking();
	say_part(record_size, 100, record + 100, 100);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	assert_nothing_came();
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
}
END_TEST

START_TEST(a_record_that_is_damaged_is_forgotten)
{
	record[0] ^= 0x80;
	begin_taking();
	say_part(record_size, 0, record, record_size);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	assert_nothing_came();
	open_to_two();
	carry_to_the_end();
	ck_assert(has(&one, "k", value));
}
END_TEST

START_TEST(so_is_one_with_something_after_it)
{
	begin_taking();
	say_part(record_size + 1, 0, record, record_size + 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	assert_nothing_came();
}
END_TEST

START_TEST(so_is_a_record_of_another_hash)
{
	fetch.hash++;
	begin_taking();
	say_part(record_size, 0, record, record_size);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	assert_nothing_came();
}
END_TEST

START_TEST(nothing_comes_after_the_last_part)
{
	begin_taking();
	say_part(record_size, 0, record, record_size);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(has(&one, "k", value));
	say_part(record_size, 0, record, 10);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

static void
add_well(Suite *suite)
{
	TCase *tcase = add_case(suite, "as meant");

	tcase_add_checked_fixture(tcase, set_up_large, tear_down_large);
	tcase_add_test(tcase, a_large_record_comes_in_parts);
	tcase_add_test(tcase, the_holder_of_a_record_that_loses_is_given_the_winner);
	tcase_add_test(tcase, a_taker_waits_for_its_turn);
	tcase_add_test(tcase, a_full_queue_closes_the_stream_after_busy);
	tcase_add_test(
		tcase, a_record_that_is_replaced_while_the_taker_waits_is_not_sent);
	tcase_add_test(tcase, records_of_one_part_do_not_wait);
	tcase_add_test(tcase, so_does_the_largest);
	tcase_add_test(tcase, what_a_stream_began_another_one_ends);
	tcase_add_test(tcase, the_last_byte_may_be_all_that_is_left);
	tcase_add_test(tcase, what_is_not_held_is_not_given);
	tcase_add_test(tcase, what_is_deleted_is_not_given);
	tcase_add_test(tcase, what_is_superseded_meanwhile_is_given_to_its_end);
	tcase_add_test(tcase, what_does_not_count_any_more_is_complete);
	tcase_add_test(tcase, what_is_left_of_its_life_comes_along);
}

static void
add_hostile(Suite *suite)
{
	TCase *tcase = add_case(suite, "anything");

	tcase_add_checked_fixture(tcase, set_up_large, tear_down_large);
	tcase_add_loop_test(
		tcase, from_beyond_the_end_it_is_given_from_the_beginning, 0, 2);
	tcase_add_test(tcase, one_record_is_asked_for_on_a_stream);
	tcase_add_test(tcase, who_gives_is_given_nothing);
	tcase_add_loop_test(tcase, who_takes_is_asked_for_nothing, 0, 6);
	tcase_add_loop_test(tcase, the_first_part_begins_a_record_of_some_size, 0,
		WRONG_PART_COUNT);
	tcase_add_loop_test(tcase, parts_come_one_after_the_other, 0, 5);
	tcase_add_test(tcase, parts_of_another_size_end_what_came);
	tcase_add_test(tcase, a_record_that_is_damaged_is_forgotten);
	tcase_add_test(tcase, so_is_one_with_something_after_it);
	tcase_add_test(tcase, so_is_a_record_of_another_hash);
	tcase_add_test(tcase, nothing_comes_after_the_last_part);
}

int
main(void)
{
	Suite *suite = suite_create("transfer");

	add_well(suite);
	add_hostile(suite);
	return run_suite(suite);
}
