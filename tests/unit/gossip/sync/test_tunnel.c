/* SPDX-License-Identifier: MIT */
/* Node 1 as the relay or the target of streams that member 2 opens. */
#include "gossip/sync/tunnel.h"

#include <stdcountof.h>
#include <string.h>

#include "gossip/sync/exchange.h"
#include "run.h"
#include "stream_bench.h"

#define STRANGER 9

static void
set_up(void)
{
	stream_bench_init(NULL);
	bench_join_up_to(&bench, 4);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static void
say_relay(unsigned target, uint8_t hops)
{
	struct message message = {.type = MESSAGE_RELAY,
		.relay = {.hops = hops,
			.target = sample_short_id(target),
			.origin = sample_start(4)}};

	message_write(&writer, &message);
}

static void
say_text(const char *text)
{
	write_raw(&writer, bytes_of_string(text));
}

/* Returns what the node sends on that stream, until the next call. */
static struct reader
take(uint32_t stream)
{
	static uint8_t bytes[4096];
	size_t len = node_stream_fill(bench.node, stream, bytes, sizeof(bytes));

	bench_take(&bench);
	return reader_of(bytes_of(bytes, len));
}

static void
expect_header(struct reader *reader)
{
	struct header header;

	ck_assert_int_eq(header_read(reader, &header), ERR_OK);
	ck_assert_uint_eq(header.sender, sample_start(1));
}

static void
expect_rest(struct reader *reader, const char *text)
{
	ck_assert_uint_eq(reader_left(reader), strlen(text));
	ck_assert_mem_eq(reader->data + reader->pos, text, strlen(text));
}

static uint32_t
opened_stream(unsigned to)
{
	const struct output *open = sent_output(sent, OUTPUT_STREAM_OPEN);
	struct address address = sample_address(to);

	ck_assert(address_equal(&open->address, &address));
	return open->stream;
}

static size_t
stream_count(void)
{
	return table_count(&exchanges->by_stream);
}

/* Member 2 asks for a stream to member 3, and sends "early" at once. */
static void
request(uint32_t *ret_in, uint32_t *ret_out)
{
	*ret_in = bench_accept(&bench, 2);
	say_header(2);
	say_relay(3, 0);
	say_text("early");
	ck_assert_int_eq(hear(*ret_in), ERR_OK);
	*ret_out = opened_stream(3);
}

static void
expect_request(struct reader *reader)
{
	struct message message;

	expect_header(reader);
	ck_assert_int_eq(message_read(reader, 100, &message), MESSAGE_TAKEN);
	ck_assert_int_eq(message.type, MESSAGE_RELAY);
	ck_assert_uint_eq(message.relay.hops, 1);
	ck_assert_uint_eq(message.relay.target, sample_short_id(3));
	ck_assert_uint_eq(message.relay.origin, sample_start(4));
	expect_rest(reader, "early");
}

static void
connect_legs(uint32_t *ret_in, uint32_t *ret_out)
{
	struct reader reader;

	request(ret_in, ret_out);
	node_stream_connected(bench.node, *ret_out, bench_now(&bench));
	reader = take(*ret_out);
	expect_request(&reader);
	say_header(3);
	say_text("reply");
	ck_assert_int_eq(hear(*ret_out), ERR_OK);
	reader = take(*ret_in);
	expect_header(&reader);
	expect_rest(&reader, "reply");
}

START_TEST(what_one_end_sent_before_it_closed_is_delivered)
{
	uint32_t legs[2];
	struct reader reader;

	connect_legs(&legs[0], &legs[1]);
	say_text("last");
	ck_assert_int_eq(hear(legs[_i]), ERR_OK);
	node_stream_closed(bench.node, legs[_i], bench_now(&bench));
	reader = take(legs[1 - _i]);
	expect_rest(&reader, "last");
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, legs[1 - _i]);
	ck_assert_uint_eq(stream_count(), 0);
}
END_TEST

START_TEST(a_target_behind_a_nat_is_called)
{
	struct message call;
	struct reader reader;
	uint32_t in;
	uint32_t out;

	bench_tell(&bench, 3, &(struct message){.type = MESSAGE_PRUNE});
	request(&in, &out);
	node_stream_closed(bench.node, out, bench_now(&bench));
	bench_take(&bench);
	call = sent_message(sent, MESSAGE_CALL, 3);
	out = bench_accept(&bench, 3);
	say_header(3);
	message_write(&writer, &call);
	ck_assert_int_eq(hear(out), ERR_OK);
	reader = take(out);
	expect_request(&reader);
	say_text("reply");
	ck_assert_int_eq(hear(out), ERR_OK);
	reader = take(in);
	expect_header(&reader);
	expect_rest(&reader, "reply");
}
END_TEST

START_TEST(an_unreachable_target_closes_the_stream)
{
	uint32_t in;
	uint32_t out;

	request(&in, &out);
	for (int i = 0; i < 30 && table_find(&exchanges->by_stream, out) != NULL; i++)
		bench_pass_us(&bench, 100 * MS_US);
	ck_assert_uint_eq(fill(in), WIRE_HEADER_SIZE);
	ck_assert_ptr_null(table_find(&exchanges->by_stream, in));
}
END_TEST

START_TEST(a_sender_that_is_too_far_ahead_is_cut_off_but_loses_nothing)
{
	static const uint8_t bytes[65536];
	size_t accepted = 0;
	uint32_t in;
	uint32_t out;

	connect_legs(&in, &out);
	while (accepted < ((size_t)64 << 20) &&
		node_stream_receive(bench.node, in, bytes_of(bytes, sizeof(bytes)),
			bench_now(&bench)) == ERR_OK) {
		accepted += sizeof(bytes);
		bench_take(&bench);
	}
	ck_assert_uint_eq(accepted, (size_t)16 << 20);
	ck_assert_uint_eq(fill(out), accepted);
	ck_assert_uint_eq(stream_count(), 0);
}
END_TEST

static const struct {
	unsigned from;
	unsigned target;
	uint8_t hops;
} refused[] = {
	{STRANGER, 3, 0},
	{2, STRANGER, 0},
	{2, 2, 0},
	{2, 3, WIRE_RELAY_HOPS_MAX},
};

START_TEST(a_request_that_cannot_be_served_opens_nothing)
{
	uint32_t stream = bench_accept(&bench, refused[_i].from);

	say_header(refused[_i].from);
	say_relay(refused[_i].target, refused[_i].hops);
	ck_assert_int_ne(hear(stream), ERR_OK);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_OPEN), 0);
	ck_assert_uint_eq(stream_count(), 0);
}
END_TEST

START_TEST(the_target_has_an_exchange_with_the_origin)
{
	uint32_t stream = bench_accept(&bench, 2);
	struct reader reader;

	say_header(2);
	say_relay(1, 1);
	say_header(4);
	ck_assert_int_eq(hear(stream), ERR_OK);
	ck_assert_ptr_eq(exchange_peer(table_find(&exchanges->by_stream, stream)),
		bench_member(&bench, 4));
	reader = take(stream);
	expect_header(&reader);
	expect_header(&reader);

	/* Tunnels do not nest. */
	say_relay(3, 0);
	ck_assert_int_eq(hear(stream), ERR_MALFORMED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("tunnel");
	TCase *tcase = add_case(suite, "tunnel");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, what_one_end_sent_before_it_closed_is_delivered, 0, 2);
	tcase_add_test(tcase, a_target_behind_a_nat_is_called);
	tcase_add_test(tcase, an_unreachable_target_closes_the_stream);
	tcase_add_test(
		tcase, a_sender_that_is_too_far_ahead_is_cut_off_but_loses_nothing);
	tcase_add_loop_test(tcase, a_request_that_cannot_be_served_opens_nothing, 0,
		(int)countof(refused));
	tcase_add_test(tcase, the_target_has_an_exchange_with_the_origin);
	return run_suite(suite);
}
