/* SPDX-License-Identifier: MIT */
#include "gossip/sync/exchanges.h"

#include "bench.h"
#include "run.h"

#define STREAM_COUNT_MAX 4

static struct bench bench;
static struct sent *sent = &bench.sent;
static struct exchanges *exchanges;
static uint32_t streams[STREAM_COUNT_MAX];

static enum err
accept_from(unsigned number, uint32_t *ret_stream)
{
	struct address address = sample_address(number);
	enum err err =
		node_stream_accept(bench.node, &address, bench_now(&bench), ret_stream);

	bench_take(&bench);
	return err;
}

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.stream_count_max = STREAM_COUNT_MAX;
	bench_init(&bench, &settings);
	exchanges = &bench.node->exchanges;
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		ck_assert_int_eq(accept_from(2 + i, &streams[i]), ERR_OK);
		bench.time_us += MS_US;
	}
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* The peer says who it is, and where asked to that it has nothing. */
static void
speak(uint32_t stream, unsigned from, bool ready)
{
	uint8_t bytes[64];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = bench.node->header;

	header.sender = sample_start(from);
	header_write(&writer, &header);
	if (ready) {
		message_write(&writer, &(struct message){.type = MESSAGE_MORE,
					       .more = {.range = WIRE_RANGE_ITEMS}});
		message_write(&writer, &(struct message){.type = MESSAGE_READY});
	}
	ck_assert_int_eq(node_stream_receive(bench.node, stream, writer_bytes(&writer),
				 bench_now(&bench)),
		ERR_OK);
	bench_take(&bench);
}

/* The next one who comes takes the place of `stream`. */
static void
expect_replaced(uint32_t stream)
{
	uint32_t added;

	ck_assert_int_eq(accept_from(9, &added), ERR_OK);
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, stream);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 1);
	ck_assert_uint_eq(table_count(&exchanges->by_stream), STREAM_COUNT_MAX);
	node_stream_closed(bench.node, added, bench_now(&bench));
}

static void
expect_busy(void)
{
	uint32_t added;

	ck_assert_int_eq(accept_from(9, &added), ERR_BUSY);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 0);
}

START_TEST(who_has_just_come_keeps_its_place)
{
	bench.time_us += 900 * MS_US;
	expect_busy();
}
END_TEST

START_TEST(who_does_not_say_who_it_is_makes_place_for_others)
{
	bench.time_us += 2 * SECOND_US;
	expect_replaced(streams[0]);
	ck_assert_int_eq(accept_from(9, &streams[0]), ERR_OK);
	expect_replaced(streams[1]);
	ck_assert_uint_eq(bench.node->drops.counts[DROP_STREAM_LIMIT], 2);
}
END_TEST

START_TEST(who_said_nothing_goes_before_who_said_something)
{
	speak(streams[0], 2, false);
	speak(streams[1], 3, true);
	bench.time_us += 3 * SECOND_US;
	expect_replaced(streams[2]);
}
END_TEST

START_TEST(who_says_no_more_goes_as_well)
{
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		speak(streams[i], 2 + i, true);
		bench.time_us += MS_US;
	}
	bench.time_us += 1900 * MS_US;
	expect_busy();
	bench.time_us += 200 * MS_US;
	expect_replaced(streams[0]);
}
END_TEST

/* Each says that much once a second, for so long. */
static void
go_on_with(unsigned seconds, unsigned message_count)
{
	uint8_t bytes[1024];
	struct writer writer = writer_of(bytes, sizeof(bytes));

	for (unsigned i = 0; i < message_count; i++)
		message_write(&writer, &(struct message){.type = MESSAGE_STATE});
	ck_assert(!writer.failed);
	for (unsigned i = 0; i < seconds * STREAM_COUNT_MAX; i++) {
		if (i % STREAM_COUNT_MAX == 0)
			bench.time_us += SECOND_US;
		ck_assert_int_eq(
			node_stream_receive(bench.node, streams[i % STREAM_COUNT_MAX],
				writer_bytes(&writer), bench_now(&bench)),
			ERR_OK);
	}
	bench_take(&bench);
}

static void
go_on(unsigned seconds)
{
	go_on_with(seconds, 25);
}

START_TEST(who_says_a_little_now_and_then_goes_as_well)
{
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		speak(streams[i], 2 + i, true);
		bench.time_us += MS_US;
	}
	go_on_with(3, 1);
	expect_replaced(streams[0]);
}
END_TEST

START_TEST(who_never_says_what_it_has_goes_as_well)
{
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++)
		speak(streams[i], 2 + i, false);
	go_on(4);
	expect_busy();
	go_on(2);
	expect_replaced(streams[0]);
}
END_TEST

START_TEST(who_never_ends_goes_in_the_end)
{
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++)
		speak(streams[i], 2 + i, true);
	go_on(50);
	expect_busy();
	go_on(11);
	expect_replaced(streams[0]);
}
END_TEST

START_TEST(nobody_has_to_go_while_there_is_room)
{
	uint32_t added;

	node_stream_closed(bench.node, streams[3], bench_now(&bench));
	bench.time_us += 100 * SECOND_US;
	ck_assert_int_eq(accept_from(9, &added), ERR_OK);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 0);
}
END_TEST

/* Closes all, and lets as many come from one host. */
static void
fill_from(unsigned number)
{
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++)
		node_stream_closed(bench.node, streams[i], bench_now(&bench));
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		ck_assert_int_eq(accept_from(number, &streams[i]), ERR_OK);
		bench.time_us += MS_US;
	}
}

START_TEST(who_has_most_places_makes_room_for_others)
{
	uint32_t added;

	fill_from(2);
	for (unsigned i = 0; i < STREAM_COUNT_MAX / 2; i++) {
		ck_assert_int_eq(accept_from(3, &added), ERR_OK);
		ck_assert_uint_eq(
			sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, streams[i]);
	}
	ck_assert_int_eq(accept_from(3, &added), ERR_BUSY);
	ck_assert_int_eq(accept_from(2, &added), ERR_BUSY);
	ck_assert_int_eq(accept_from(4, &added), ERR_OK);
}
END_TEST

/* They accept the connection, and say a byte a second. */
START_TEST(slow_peers_do_not_keep_the_streams_that_this_node_opened)
{
	uint8_t bytes[WIRE_HEADER_SIZE];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = bench.node->header;

	header.sender = sample_start(7);
	header_write(&writer, &header);
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		struct address address = sample_address(20 + i);

		node_stream_closed(bench.node, streams[i], bench_now(&bench));
		ck_assert(exchanges_open(exchanges, &address, 0));
		bench_take(&bench);
		streams[i] = sent_output(sent, OUTPUT_STREAM_OPEN)->stream;
		node_stream_connected(bench.node, streams[i], bench_now(&bench));
		bench.time_us += 10 * MS_US;
	}
	for (unsigned second = 0; second < 5; second++) {
		for (unsigned i = 0; i < STREAM_COUNT_MAX; i++)
			ck_assert_int_eq(
				node_stream_receive(bench.node, streams[i],
					bytes_of(bytes + second, 1), bench_now(&bench)),
				ERR_OK);
		bench.time_us += SECOND_US;
	}
	bench_take(&bench);
	expect_replaced(streams[0]);
}
END_TEST

#define BATCH_COUNT WIRE_HASH_COUNT_MAX

/* The peer says that it has so many records, and this node notes each. */
static enum err
offer(uint32_t stream, enum message_type type, uint64_t first)
{
	static uint8_t bytes[BATCH_COUNT * sizeof(uint64_t) + 16];
	uint8_t hashes[BATCH_COUNT * sizeof(uint64_t)];
	struct message message = {.type = type, .hashes = hash_list_of(hashes)};
	struct writer writer = writer_of(bytes, sizeof(bytes));

	for (uint64_t i = 0; i < BATCH_COUNT; i++)
		hash_list_add(&message.hashes, first + i);
	message_write(&writer, &message);
	ck_assert(!writer.failed);
	return node_stream_receive(
		bench.node, stream, writer_bytes(&writer), bench_now(&bench));
}

/* One host has three streams, another one has one. */
START_TEST(who_takes_most_memory_loses_it)
{
	size_t closed = 0;
	bool is_kept;

	exchanges->size_max = (size_t)1024 * 1024;
	fill_from(2);
	node_stream_closed(bench.node, streams[3], bench_now(&bench));
	ck_assert_int_eq(accept_from(3, &streams[3]), ERR_OK);
	for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
		speak(streams[i], i == 3 ? 3 : 2, false);
		ck_assert_int_eq(offer(streams[i], MESSAGE_LIST, 1), ERR_OK);
	}
	for (uint64_t round = 1; round < 20; round++) {
		for (unsigned i = 0; i < STREAM_COUNT_MAX; i++) {
			if (i == 3 && round > 5)
				continue;
			(void)!offer(
				streams[i], MESSAGE_OFFER, 1 + round * BATCH_COUNT);
			ck_assert_uint_le(exchanges->size, exchanges->size_max + 1024);
		}
		bench_take(&bench);
		closed += sent_output_count(sent, OUTPUT_STREAM_CLOSE);
	}
	is_kept = table_find(&exchanges->by_stream, streams[3]) != NULL;
	ck_assert(is_kept);
	ck_assert_uint_ge(closed, 1);
}
END_TEST

START_TEST(own_exchanges_find_a_place_too_and_keep_it)
{
	struct address address = sample_address(9);

	bench.time_us += 2 * SECOND_US;
	node_tick(bench.node, bench_now(&bench));
	ck_assert(exchanges_open(exchanges, &address, 0));
	bench_take(&bench);
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, streams[0]);
	for (unsigned i = 1; i < STREAM_COUNT_MAX; i++) {
		expect_replaced(streams[i]);
		ck_assert_int_eq(accept_from(2 + i, &streams[i]), ERR_OK);
	}
	bench.time_us += 100 * MS_US;
	expect_busy();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stream_limit");
	TCase *tcase = add_case(suite, "limit");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_has_just_come_keeps_its_place);
	tcase_add_test(tcase, who_does_not_say_who_it_is_makes_place_for_others);
	tcase_add_test(tcase, who_said_nothing_goes_before_who_said_something);
	tcase_add_test(tcase, who_says_no_more_goes_as_well);
	tcase_add_test(tcase, who_never_says_what_it_has_goes_as_well);
	tcase_add_test(tcase, who_never_ends_goes_in_the_end);
	tcase_add_test(tcase, nobody_has_to_go_while_there_is_room);
	tcase_add_test(tcase, who_says_a_little_now_and_then_goes_as_well);
	tcase_add_test(tcase, who_has_most_places_makes_room_for_others);
	tcase_add_test(tcase, slow_peers_do_not_keep_the_streams_that_this_node_opened);
	tcase_add_test(tcase, who_takes_most_memory_loses_it);
	tcase_add_test(tcase, own_exchanges_find_a_place_too_and_keep_it);
	return run_suite(suite);
}
