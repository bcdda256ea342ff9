/* SPDX-License-Identifier: MIT */
#include "gossip/sync/exchange.h"

#include <stdcountof.h>

#include "exchange_bench.h"

/* How two nodes come to what they do on a stream, message by message. */

static void
say_symbols(size_t range, size_t first, size_t count)
{
	struct message message = {
		.type = MESSAGE_SKETCH,
		.sketch = {.row = {(uint8_t)range, (uint16_t)first, (uint16_t)count}},
	};

	say(&message);
}

/* The type of the first message that node 1 says after the header and its state, 0 for
 * none. */
static unsigned
first_type(void)
{
	static uint8_t data[64 * 1024];
	size_t len = exchange_fill(one.exchange, data, sizeof(data));
	struct reader reader = reader_of(bytes_of(data, len));
	struct header header;
	struct message message;

	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	do
		if (message_read(&reader, WIRE_BODY_LEN_MAX, &message) != MESSAGE_TAKEN)
			return 0;
	while (message.type == MESSAGE_STATE);
	return message.type;
}

START_TEST(who_opens_a_stream_begins_in_one_of_three_ways)
{
	begin(true, EXCHANGE_TELL);
	/* There are so few records that they come ahead of the list. */
	ck_assert_uint_eq(first_type(), MESSAGE_RECORD);
	begin(true, 1);
	ck_assert_uint_eq(first_type(), MESSAGE_SKETCH);
	begin(true, EXCHANGE_ASK);
	ck_assert_uint_eq(first_type(), MESSAGE_MORE);
}
END_TEST

START_TEST(who_accepts_a_stream_says_a_header_and_waits)
{
	uint8_t byte;

	begin(false, 0);
	ck_assert_uint_eq(exchange_fill(one.exchange, &byte, 1), 0);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(first_type(), 0);
}
END_TEST

START_TEST(both_say_what_their_state_was)
{
	struct message message = {
		.type = MESSAGE_STATE,
		.state = {.record_count = 7,
			.stamp = stamp_at_ms(5000),
			.synced = true},
	};

	begin(false, 0);
	say(&message);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(one.exchange->state.synced);
	ck_assert_uint_eq(one.exchange->state.record_count, 7);
	ck_assert_uint_ge(one.node->hlc.last, stamp_at_ms(5000));
}
END_TEST

START_TEST(a_list_is_answered_with_what_is_not_on_it)
{
	begin(false, 0);
	say_type(MESSAGE_LIST);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(first_type(), MESSAGE_RECORD);
}
END_TEST

START_TEST(symbols_are_answered_with_what_they_lack)
{
	struct message message = {.type = MESSAGE_SKETCH};

	begin(false, 0);
	message.sketch.row.count = 1;
	message.sketch.last = true;
	say(&message);
	ck_assert_int_eq(hear(), ERR_OK);
	/* The own member record is the one that is lacked there. */
	ck_assert_uint_eq(first_type(), MESSAGE_RECORD);
}
END_TEST

START_TEST(a_question_is_answered_with_a_list_or_symbols)
{
	struct message message = {
		.type = MESSAGE_MORE,
		.more = {.range = WIRE_RANGE_ITEMS},
	};

	begin(false, 0);
	say(&message);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(first_type(), MESSAGE_RECORD);
	begin(false, 0);
	message.more = (struct symbol_row){.count = 5};
	say(&message);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert_uint_eq(first_type(), MESSAGE_SKETCH);
}
END_TEST

START_TEST(nothing_else_comes_first)
{
	static const enum message_type types[] = {MESSAGE_PRUNE, MESSAGE_READY,
		MESSAGE_DONE, MESSAGE_PULL, MESSAGE_WANT, MESSAGE_OFFER, MESSAGE_GRAFT,
		MESSAGE_TOMBSTONES, MESSAGE_PING};

	for (size_t i = 0; i < countof(types); i++) {
		begin(false, 0);
		say_type(types[i]);
		ck_assert_int_eq(hear(), ERR_MALFORMED);
	}
}
END_TEST

START_TEST(who_tells_is_not_told)
{
	begin(true, EXCHANGE_TELL);
	say_symbols(SKETCH_RANGE_ALL, 0, 1);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
	begin(true, 16);
	say_type(MESSAGE_LIST);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(symbols_are_followed_by_a_list_when_the_peer_asks_for_it)
{
	struct message message = {
		.type = MESSAGE_MORE,
		.more = {.range = WIRE_RANGE_ITEMS},
	};

	begin(true, 16);
	ck_assert_uint_eq(first_type(), MESSAGE_SKETCH);
	say(&message);
	ck_assert_int_eq(hear(), ERR_OK);
	ck_assert(one.exchange->stream_sync->lists);
	say(&message);
	ck_assert_int_eq(hear(), ERR_MALFORMED);
}
END_TEST

START_TEST(messages_of_datagrams_have_no_place)
{
	static const enum message_type types[] = {MESSAGE_PRUNE, MESSAGE_PULL,
		MESSAGE_IHAVE, MESSAGE_PING, MESSAGE_NACK, MESSAGE_SUSPECT,
		MESSAGE_GRAFT, MESSAGE_INTEREST};

	for (size_t i = 0; i < 2 * countof(types); i++) {
		begin(true, i % 2 == 0 ? EXCHANGE_TELL : 16);
		say_type(types[i / 2]);
		ck_assert_int_eq(hear(), ERR_MALFORMED);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("exchange");
	TCase *tcase = add_case(suite, "ways");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_opens_a_stream_begins_in_one_of_three_ways);
	tcase_add_test(tcase, who_accepts_a_stream_says_a_header_and_waits);
	tcase_add_test(tcase, both_say_what_their_state_was);
	tcase_add_test(tcase, a_list_is_answered_with_what_is_not_on_it);
	tcase_add_test(tcase, symbols_are_answered_with_what_they_lack);
	tcase_add_test(tcase, a_question_is_answered_with_a_list_or_symbols);
	tcase_add_test(tcase, nothing_else_comes_first);
	tcase_add_test(tcase, who_tells_is_not_told);
	tcase_add_test(tcase, symbols_are_followed_by_a_list_when_the_peer_asks_for_it);
	tcase_add_test(tcase, messages_of_datagrams_have_no_place);
	return run_suite(suite);
}
