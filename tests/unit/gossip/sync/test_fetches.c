/* SPDX-License-Identifier: MIT */
#include "gossip/sync/fetches.h"

#include "bench.h"
#include "gossip/membership/members.h"
#include "gossip/node.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/sync_member.h"
#include "run.h"

/* One node that hears of large records from members 2 to 7. */

#define AGAIN_US (50 * MS_US)
#define PATIENCE_US (2 * SECOND_US)
#define FETCH_COUNT_MAX 16384
#define ASK_COUNT_MAX 3
#define RECORD_SIZE 1000

static struct bench bench;
static struct sent *sent = &bench.sent;
static struct fetches *fetches;

static void
set_speed(unsigned number, enum link_speed speed)
{
	sync_member_edit(bench_member(&bench, number))->speed = speed;
}

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.probe_interval_us = 3600 * SECOND_US;
	bench_init(&bench, &settings);
	bench_join_up_to(&bench, 7);
	fetches = &bench.node->fetches;
	for (unsigned i = 2; i <= 7; i++)
		set_speed(i, SPEED_FAST);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* The record with that number. */
static struct record_view
view_of(unsigned number)
{
	return sample_shared(2, stamp_at_ms(0), sample_name(number), "value");
}

static uint64_t
hash_of(unsigned number)
{
	struct record_view view = view_of(number);

	return bench_hash(&bench, &view);
}

/* It has come in another way. */
static void
hold(unsigned number)
{
	struct record_view view = view_of(number);

	ck_assert_int_eq(
		store_apply(&bench.node->store, &view, hash_of(number)), STORE_APPLIED);
}

/* That member holds the record. */
static void
tell(unsigned from, unsigned number)
{
	bench_tell_hash(&bench, from, MESSAGE_LARGE, hash_of(number));
}

/* Hears of it, and does what is due. */
static void
tell_now(unsigned from, unsigned number)
{
	tell(from, number);
	bench_pass_us(&bench, 0);
}

static size_t
opened(void)
{
	return sent_output_count(sent, OUTPUT_STREAM_OPEN);
}

static void
assert_opened_to(unsigned number)
{
	struct address address = sample_address(number);

	ck_assert_uint_eq(opened(), 1);
	ck_assert(address_equal(
		&sent_output(sent, OUTPUT_STREAM_OPEN)->address, &address));
}

static uint32_t
stream(void)
{
	return sent_output(sent, OUTPUT_STREAM_OPEN)->stream;
}

static const struct fetch *
fetch_of(uint32_t number)
{
	const struct exchange *exchange =
		table_find(&bench.node->exchanges.by_stream, number);

	return exchange->task.fetch;
}

/* Nor does the peer open one when it is asked to. */
static void
close_stream(uint32_t number)
{
	for (int i = 0; i < 2; i++)
		node_stream_closed(bench.node, number, bench_now(&bench));
	bench_take(&bench);
}

static void
connect_stream(uint32_t number)
{
	node_stream_connected(bench.node, number, bench_now(&bench));
	bench_take(&bench);
}

/* Streams do not connect, and the peers do not respond to the calls. */
static void
wait_in_vain(void)
{
	bench_pass_us(&bench, PATIENCE_US / 3);
	bench_pass_us(&bench, PATIENCE_US - PATIENCE_US / 3);
}

/* Some bytes of the record come over that stream, a header before the first. */
static enum err
hear_part(uint32_t number, unsigned from, size_t offset, size_t len)
{
	static const uint8_t zeros[RECORD_SIZE];
	uint8_t bytes[2 * RECORD_SIZE];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = bench.node->header;
	struct exchange *exchange =
		table_find(&bench.node->exchanges.by_stream, number);
	enum err err;

	header.sender = sample_start(from);
	if (!exchange->header_seen)
		header_write(&writer, &header);
	message_write(&writer, &(struct message){.type = MESSAGE_PART,
				       .part = {.size = RECORD_SIZE,
					       .offset = offset,
					       .bytes = bytes_of(zeros, len)}});
	err = node_stream_receive(
		bench.node, number, writer_bytes(&writer), bench_now(&bench));
	bench_take(&bench);
	return err;
}

/* --- whom to ask --- */

START_TEST(a_large_record_is_fetched_from_whoever_tells_of_it)
{
	tell_now(3, 1);
	assert_opened_to(3);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
}
END_TEST

START_TEST(strangers_are_not_believed)
{
	tell_now(9, 1);
	ck_assert_uint_eq(opened(), 0);
	ck_assert_ptr_null(TAILQ_FIRST(&fetches->givers));
}
END_TEST

START_TEST(it_is_fetched_from_one_at_a_time)
{
	tell_now(3, 1);
	tell_now(4, 1);
	ck_assert_uint_eq(opened(), 0);
	bench_pass_us(&bench, PATIENCE_US - 1);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(what_is_held_is_not_fetched)
{
	hold(1);
	tell_now(3, 1);
	ck_assert_uint_eq(opened(), 0);
	ck_assert_ptr_null(TAILQ_FIRST(&fetches->givers));
}
END_TEST

START_TEST(when_a_holder_refuses_the_next_one_is_asked)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell(4, 1);
	close_stream(first);
	bench_pass_us(&bench, AGAIN_US - 1);
	ck_assert_uint_eq(opened(), 0);
	bench_pass_us(&bench, 1);
	assert_opened_to(4);
}
END_TEST

START_TEST(when_nothing_comes_the_stream_is_given_up)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell(4, 1);
	connect_stream(first);
	bench_pass_us(&bench, PATIENCE_US - 1);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, first);
	assert_opened_to(4);
}
END_TEST

START_TEST(so_is_one_that_does_not_connect)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	wait_in_vain();
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, first);
	assert_opened_to(3);
	node_stream_connected(bench.node, first, bench_now(&bench));
	node_check(bench.node);
}
END_TEST

START_TEST(what_came_is_kept_for_the_next_one)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell(4, 1);
	connect_stream(first);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_int_eq(hear_part(first, 3, 0, 400), ERR_OK);
	bench_pass_us(&bench, PATIENCE_US - 1);
	ck_assert_uint_eq(opened(), 0);
	bench_pass_us(&bench, 1);
	assert_opened_to(4);
	ck_assert_uint_eq(fetch_of(stream())->len, 400);
}
END_TEST

START_TEST(each_holder_is_asked_so_many_times)
{
	size_t asked_count = 0;

	tell(3, 1);
	tell(4, 1);
	for (int i = 0; i < 100; i++) {
		bench_pass_us(&bench, AGAIN_US);
		if (opened() == 0)
			continue;
		asked_count++;
		close_stream(stream());
	}
	ck_assert_uint_eq(asked_count, 2 * ASK_COUNT_MAX);
	bench_pass_us(&bench, 0);
	ck_assert_ptr_null(TAILQ_FIRST(&fetches->givers));
	tell_now(3, 1);
	assert_opened_to(3);
}
END_TEST

START_TEST(holders_that_are_forgotten_are_passed_over)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell(4, 1);
	tell(5, 1);
	bench_bury(&bench, 4, MEMBER_DEAD);
	members_remove(&bench.node->members, bench_member(&bench, 4));
	close_stream(first);
	bench_pass_us(&bench, AGAIN_US);
	assert_opened_to(5);
}
END_TEST

START_TEST(who_answers_with_nothing_is_not_asked_again)
{
	uint8_t bytes[WIRE_HEADER_SIZE];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = bench.node->header;
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	connect_stream(first);
	header.sender = sample_start(3);
	header_write(&writer, &header);
	ck_assert_int_eq(node_stream_receive(bench.node, first, writer_bytes(&writer),
				 bench_now(&bench)),
		ERR_OK);
	close_stream(first);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(table_count(&fetches->by_hash), 0);
}
END_TEST

/* They take their turns. */
START_TEST(what_cannot_be_had_holds_up_nothing_for_long)
{
	size_t count = bench.node->settings.fetch_count_max;
	struct address honest = sample_address(4);

	for (unsigned i = 1; i <= count; i++)
		tell(3, i);
	tell_now(4, (unsigned)count + 1);
	ck_assert_uint_eq(opened(), count);
	wait_in_vain();
	ck_assert_uint_eq(opened(), count);
	ck_assert(address_equal(
		&sent_output(sent, OUTPUT_STREAM_OPEN)->address, &honest));
}
END_TEST

START_TEST(new_holders_displace_old_ones)
{
	for (unsigned i = 2; i <= 7; i++) {
		tell(i, 1);
		tell(i, 1);
	}
	ck_assert_uint_eq(table_count(&fetches->by_hash), 1);
	for (unsigned i = 0; i < HOLDER_COUNT_MAX; i++) {
		bench_pass_us(&bench, 8 * AGAIN_US);
		assert_opened_to(i == 0 ? 7 : 3 + i);
		close_stream(stream());
	}
	bench_pass_us(&bench, 8 * AGAIN_US);
	assert_opened_to(7);
}
END_TEST

/* --- how many --- */

START_TEST(a_few_are_fetched_at_a_time_in_their_order)
{
	size_t count_max = bench.node->settings.fetch_count_max;

	for (unsigned i = 1; i <= count_max + 2; i++)
		tell(2 + i % 6, i);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(opened(), count_max);
	for (size_t i = 0; i < sent->output_count; i++) {
		const struct output *output = &sent->outputs[i].output;

		ck_assert_int_eq(output->kind, OUTPUT_STREAM_OPEN);
		ck_assert_uint_eq(
			fetch_of(output->stream)->hash, hash_of(1 + (unsigned)i));
	}
}
END_TEST

START_TEST(when_one_has_come_the_next_one_begins)
{
	size_t count_max = bench.node->settings.fetch_count_max;

	for (unsigned i = 1; i <= count_max + 1; i++)
		tell(3, i);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(opened(), count_max);
	hold(2);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 1);
	assert_opened_to(3);
}
END_TEST

START_TEST(only_so_many_are_noted)
{
	for (unsigned i = 1; i <= FETCH_COUNT_MAX + 10; i++)
		tell(3, i);
	ck_assert_uint_eq(table_count(&fetches->by_hash), FETCH_COUNT_MAX);
}
END_TEST

START_TEST(without_a_place_for_a_stream_it_waits)
{
	unsigned count_max = (unsigned)bench.node->settings.stream_count_max;
	uint32_t streams[64];

	ck_assert_uint_le(count_max, 64);
	for (unsigned i = 0; i < count_max; i++)
		streams[i] = bench_accept(&bench, 99 + i);
	tell_now(3, 1);
	ck_assert_uint_eq(opened(), 0);
	close_stream(streams[0]);
	bench_pass_us(&bench, AGAIN_US);
	assert_opened_to(3);
}
END_TEST

/* --- fairness --- */

/* Where streams are opened to now, and which of them are closed. */
static size_t
opened_to(unsigned number)
{
	struct address address = sample_address(number);
	size_t count = 0;

	for (size_t i = 0; i < sent->output_count; i++) {
		const struct output *output = &sent->outputs[i].output;

		count += output->kind == OUTPUT_STREAM_OPEN &&
			 address_equal(&output->address, &address);
	}
	return count;
}

START_TEST(who_announces_much_holds_up_nobody)
{
	size_t count_max = bench.node->settings.fetch_count_max;

	for (unsigned i = 1; i <= 1000; i++)
		tell(3, i);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(opened_to(3), count_max);
	for (unsigned i = 1001; i <= 1010; i++)
		tell(4, i);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(opened_to(4), count_max / 2);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), count_max / 2);
	bench_pass_us(&bench, AGAIN_US);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

/* Else one could have all fetches broken off again and again by invented members. */
START_TEST(who_cannot_be_reached_interrupts_nobody)
{
	struct exchanges *exchanges = &bench.node->exchanges;

	for (unsigned i = 1; i <= 10; i++)
		tell(3, i);
	bench_pass_us(&bench, 0);
	members_find(&bench.node->members, sample_short_id(4))->answers = false;
	budget_spend(&exchanges->told, 1000, bench_now(&bench).mono_us);
	tell_now(4, 11);
	ck_assert_uint_eq(opened_to(4), 0);
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_CLOSE), 0);
}
END_TEST

START_TEST(who_announces_too_much_leaves_places_for_others)
{
	for (unsigned i = 1; i <= FETCH_COUNT_MAX + 10; i++)
		tell(3, i);
	tell(4, FETCH_COUNT_MAX + 11);
	ck_assert_uint_eq(table_count(&fetches->by_hash), FETCH_COUNT_MAX);
	ck_assert_ptr_nonnull(
		table_find(&fetches->by_hash, hash_of(FETCH_COUNT_MAX + 11)));
}
END_TEST

START_TEST(who_sends_a_byte_now_and_then_is_given_up)
{
	uint32_t first;
	size_t len = 0;

	tell_now(3, 1);
	first = stream();
	connect_stream(first);
	while (len < 10 &&
		table_find(&bench.node->exchanges.by_stream, first) != NULL) {
		ck_assert_int_eq(hear_part(first, 3, len++, 1), ERR_OK);
		bench_pass_us(&bench, SECOND_US);
	}
	ck_assert_uint_le(len, 3);
}
END_TEST

/* --- slow links --- */

static bool
is_open(uint32_t number)
{
	return table_find(&bench.node->exchanges.by_stream, number) != NULL;
}

static uint32_t
begin_fetch(unsigned from)
{
	uint32_t number;

	tell_now(from, 1);
	number = stream();
	connect_stream(number);
	return number;
}

START_TEST(an_incomplete_chunk_is_progress)
{
	uint32_t first = begin_fetch(3);

	for (int i = 0; i < 100; i++) {
		bench_pass_us(&bench, SECOND_US);
		ck_assert_int_eq(node_stream_receive(bench.node, first,
					 bytes_of(NULL, 0), bench_now(&bench)),
			ERR_OK);
	}
}
END_TEST

START_TEST(a_distant_holder_has_more_time)
{
	uint32_t first;

	bench_member(&bench, 3)->rtt_us = 2 * SECOND_US;
	first = begin_fetch(3);
	bench_pass_us(&bench, PATIENCE_US + 8 * SECOND_US - 1);
	ck_assert(is_open(first));
	bench_pass_us(&bench, SECOND_US);
	ck_assert(!is_open(first));
}
END_TEST

START_TEST(the_attempt_after_a_stall_has_more_time)
{
	uint32_t second;

	(void)begin_fetch(3);
	bench_pass_us(&bench, PATIENCE_US);
	second = stream();
	connect_stream(second);
	bench_pass_us(&bench, 2 * PATIENCE_US - 1);
	ck_assert(is_open(second));
	bench_pass_us(&bench, 1);
	ck_assert(!is_open(second));
}
END_TEST

START_TEST(other_messages_do_not_keep_a_fetch_going)
{
	uint32_t first = begin_fetch(3);
	uint8_t bytes[1024];
	struct writer writer = writer_of(bytes, sizeof(bytes));

	ck_assert_int_eq(hear_part(first, 3, 0, 1), ERR_OK);
	while (writer.len < 900)
		message_write(&writer, &(struct message){.type = MESSAGE_STATE});
	for (int i = 0; i < 100 && is_open(first); i++) {
		ck_assert_int_eq(node_stream_receive(bench.node, first,
					 writer_bytes(&writer), bench_now(&bench)),
			ERR_OK);
		bench_pass_us(&bench, SECOND_US);
	}
	ck_assert(!is_open(first));
}
END_TEST

START_TEST(a_host_that_is_not_known_to_be_fast_gives_one_at_a_time)
{
	set_speed(3, _i == 0 ? SPEED_UNKNOWN : SPEED_SLOW);
	for (unsigned i = 1; i <= 10; i++)
		tell(3, i);
	bench_pass_us(&bench, 0);
	assert_opened_to(3);
	ck_assert_uint_gt(fetches_deadline(fetches), bench_now(&bench).mono_us);
}
END_TEST

START_TEST(a_waiting_record_moves_to_a_faster_host)
{
	set_speed(3, SPEED_SLOW);
	(void)begin_fetch(3);
	tell_now(3, 2);
	ck_assert_uint_eq(opened(), 0);
	tell_now(4, 2);
	assert_opened_to(4);
}
END_TEST

/* --- busy holders --- */

static void
hear_busy(uint32_t number, unsigned from)
{
	uint8_t bytes[WIRE_HEADER_SIZE + WIRE_MESSAGE_OVERHEAD_MAX];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct header header = bench.node->header;
	const struct exchange *exchange =
		table_find(&bench.node->exchanges.by_stream, number);

	header.sender = sample_start(from);
	if (!exchange->header_seen)
		header_write(&writer, &header);
	message_write(&writer, &(struct message){.type = MESSAGE_BUSY});
	ck_assert_int_eq(node_stream_receive(bench.node, number, writer_bytes(&writer),
				 bench_now(&bench)),
		ERR_OK);
	bench_take(&bench);
}

/* Member 2 has queued the fetch, and member 3 has the record too. */
static uint32_t
wait_at_two(void)
{
	uint32_t number = begin_fetch(2);

	hear_busy(number, 2);
	tell_now(3, 1);
	ck_assert(is_open(number));
	return number;
}

START_TEST(busy_is_neither_a_denial_nor_an_attempt)
{
	tell_now(2, 1);
	for (unsigned i = 0; i < 3 * ASK_COUNT_MAX; i++) {
		uint32_t number = stream();

		connect_stream(number);
		hear_busy(number, 2);
		close_stream(number);
		bench_pass_us(&bench, 0);
		bench_pass_us(&bench, 200 * MS_US);
		ck_assert_uint_eq(opened(), 0);
		bench_pass_us(&bench, 16 * SECOND_US);
		assert_opened_to(2);
	}
}
END_TEST

START_TEST(a_queue_is_left_after_ten_seconds)
{
	uint32_t number = begin_fetch(2);

	for (int i = 0; i < 10; i++) {
		ck_assert(is_open(number));
		hear_busy(number, 2);
		bench_pass_us(&bench, SECOND_US);
	}
	ck_assert(!is_open(number));
	assert_opened_to(2);
}
END_TEST

START_TEST(a_queued_fetch_moves_to_a_holder_with_a_free_slot)
{
	uint32_t number = wait_at_two();

	bench_pass_us(&bench, 50 * MS_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_INTEREST, 3), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_INTEREST, 2), 0);
	ck_assert(is_open(number));
	tell_now(3, 1);
	ck_assert(!is_open(number));
	assert_opened_to(3);
}
END_TEST

START_TEST(who_announces_and_then_fails_cannot_keep_a_fetch_from_its_turn)
{
	uint32_t number = wait_at_two();

	for (unsigned i = 0; i < ASK_COUNT_MAX; i++) {
		bench_pass_us(&bench, 50 * MS_US);
		tell_now(3, 1);
		assert_opened_to(3);
		close_stream(stream());
		bench_pass_us(&bench, 8 * AGAIN_US);
		assert_opened_to(2);
		number = stream();
		connect_stream(number);
		hear_busy(number, 2);
	}
	bench_pass_us(&bench, 50 * MS_US);
	tell_now(3, 1);
	ck_assert(is_open(number));
}
END_TEST

START_TEST(a_record_that_is_being_fetched_is_not_requested)
{
	uint32_t number = begin_fetch(2);

	bench_tell_hash(&bench, 3, _i == 0 ? MESSAGE_IHAVE : MESSAGE_OFFER, hash_of(1));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 0);
	bench_pass_us(&bench, 100 * MS_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 0);
	ck_assert_uint_eq(fetch_of(number)->holder_count, 2);
}
END_TEST

START_TEST(a_slow_fetch_moves_but_not_back_to_a_holder_that_was_no_faster)
{
	uint32_t number = begin_fetch(2);

	ck_assert_int_eq(hear_part(number, 2, 0, 100), ERR_OK);
	bench_pass_us(&bench, 600 * MS_US);
	tell_now(3, 1);
	assert_opened_to(3);
	number = stream();
	ck_assert_uint_eq(fetch_of(number)->len, 100);
	connect_stream(number);
	ck_assert_int_eq(hear_part(number, 3, 100, 200), ERR_OK);
	bench_pass_us(&bench, 1200 * MS_US);
	tell_now(2, 1);
	ck_assert(is_open(number));
	tell_now(4, 1);
	assert_opened_to(4);
}
END_TEST

START_TEST(a_fetch_that_is_nearly_complete_stays)
{
	uint32_t number = begin_fetch(2);

	ck_assert_int_eq(hear_part(number, 2, 0, RECORD_SIZE - 100), ERR_OK);
	bench_pass_us(&bench, 600 * MS_US);
	tell_now(3, 1);
	ck_assert(is_open(number));
}
END_TEST

START_TEST(only_a_holder_with_a_free_slot_responds_to_interest)
{
	struct upload upload = {.stream = 1, .size = WIRE_VALUE_LEN_MAX};

	bench_tell_hash(&bench, 2, MESSAGE_INTEREST, hash_of(1));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_LARGE, 2), 0);
	hold(1);
	ck_assert(uploads_add(&bench.node->uploads, &upload, 0));
	bench_tell_hash(&bench, 2, MESSAGE_INTEREST, hash_of(1));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_LARGE, 2), 0);
	uploads_remove(&bench.node->uploads, &upload);
	bench_tell_hash(&bench, 2, MESSAGE_INTEREST, hash_of(1));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_LARGE, 2), 1);
}
END_TEST

/* --- the end --- */

START_TEST(what_came_in_another_way_is_not_fetched_any_further)
{
	struct record_view view = view_of(1);
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	connect_stream(first);
	bench_tell_record(&bench, 4, &view);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_CLOSE)->stream, first);
	ck_assert_ptr_null(TAILQ_FIRST(&fetches->givers));
	ck_assert_uint_eq(table_count(&fetches->by_hash), 0);
}
END_TEST

START_TEST(what_turns_out_wrong_is_asked_of_another_from_the_beginning)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell(4, 1);
	connect_stream(first);
	ck_assert_int_eq(hear_part(first, 3, 0, RECORD_SIZE), ERR_MALFORMED);
	ck_assert_uint_eq(bench.node->drops.counts[DROP_STREAM], 1);
	bench_pass_us(&bench, AGAIN_US);
	assert_opened_to(4);
	ck_assert_uint_eq(fetch_of(stream())->len, 0);
}
END_TEST

START_TEST(a_node_may_go_while_it_fetches)
{
	uint32_t first;

	tell_now(3, 1);
	first = stream();
	tell_now(3, 2);
	connect_stream(first);
	ck_assert_int_eq(hear_part(first, 3, 0, 10), ERR_OK);
}
END_TEST

START_TEST(nothing_is_due_when_nothing_is_wanted)
{
	ck_assert_uint_eq(fetches_deadline(fetches), DEADLINE_NONE);
	tell(3, 1);
	ck_assert_uint_le(fetches_deadline(fetches), bench_now(&bench).mono_us);
	bench_pass_us(&bench, 0);
	connect_stream(stream());
	ck_assert_uint_eq(
		fetches_deadline(fetches), bench_now(&bench).mono_us + PATIENCE_US);
}
END_TEST

static void
add_busy(Suite *suite)
{
	TCase *busy = add_case(suite, "busy holders");

	tcase_add_checked_fixture(busy, set_up, tear_down);
	tcase_add_test(busy, busy_is_neither_a_denial_nor_an_attempt);
	tcase_add_test(busy, a_queue_is_left_after_ten_seconds);
	tcase_add_test(busy, a_queued_fetch_moves_to_a_holder_with_a_free_slot);
	tcase_add_test(
		busy, who_announces_and_then_fails_cannot_keep_a_fetch_from_its_turn);
	tcase_add_loop_test(
		busy, a_record_that_is_being_fetched_is_not_requested, 0, 2);
	tcase_add_test(
		busy, a_slow_fetch_moves_but_not_back_to_a_holder_that_was_no_faster);
	tcase_add_test(busy, a_fetch_that_is_nearly_complete_stays);
	tcase_add_test(busy, only_a_holder_with_a_free_slot_responds_to_interest);
}

int
main(void)
{
	Suite *suite = suite_create("fetches");
	TCase *whom = add_case(suite, "whom to ask");
	TCase *many = add_case(suite, "how many");
	TCase *fairness = add_case(suite, "fairness");
	TCase *slow = add_case(suite, "slow links");
	TCase *end = add_case(suite, "the end");

	tcase_add_checked_fixture(whom, set_up, tear_down);
	tcase_add_test(whom, a_large_record_is_fetched_from_whoever_tells_of_it);
	tcase_add_test(whom, strangers_are_not_believed);
	tcase_add_test(whom, it_is_fetched_from_one_at_a_time);
	tcase_add_test(whom, what_is_held_is_not_fetched);
	tcase_add_test(whom, when_a_holder_refuses_the_next_one_is_asked);
	tcase_add_test(whom, when_nothing_comes_the_stream_is_given_up);
	tcase_add_test(whom, so_is_one_that_does_not_connect);
	tcase_add_test(whom, what_came_is_kept_for_the_next_one);
	tcase_add_test(whom, each_holder_is_asked_so_many_times);
	tcase_add_test(whom, holders_that_are_forgotten_are_passed_over);
	tcase_add_test(whom, who_answers_with_nothing_is_not_asked_again);
	tcase_add_test(whom, what_cannot_be_had_holds_up_nothing_for_long);
	tcase_add_test(whom, new_holders_displace_old_ones);
	tcase_add_checked_fixture(many, set_up, tear_down);
	tcase_add_test(many, a_few_are_fetched_at_a_time_in_their_order);
	tcase_add_test(many, when_one_has_come_the_next_one_begins);
	tcase_add_test(many, only_so_many_are_noted);
	tcase_add_test(many, without_a_place_for_a_stream_it_waits);
	tcase_add_checked_fixture(fairness, set_up, tear_down);
	tcase_add_test(fairness, who_announces_much_holds_up_nobody);
	tcase_add_test(fairness, who_cannot_be_reached_interrupts_nobody);
	tcase_add_test(fairness, who_announces_too_much_leaves_places_for_others);
	tcase_add_test(fairness, who_sends_a_byte_now_and_then_is_given_up);
	tcase_add_checked_fixture(slow, set_up, tear_down);
	tcase_add_test(slow, an_incomplete_chunk_is_progress);
	tcase_add_test(slow, a_distant_holder_has_more_time);
	tcase_add_test(slow, the_attempt_after_a_stall_has_more_time);
	tcase_add_test(slow, other_messages_do_not_keep_a_fetch_going);
	tcase_add_loop_test(
		slow, a_host_that_is_not_known_to_be_fast_gives_one_at_a_time, 0, 2);
	tcase_add_test(slow, a_waiting_record_moves_to_a_faster_host);
	tcase_add_checked_fixture(end, set_up, tear_down);
	tcase_add_test(end, what_came_in_another_way_is_not_fetched_any_further);
	tcase_add_test(
		end, what_turns_out_wrong_is_asked_of_another_from_the_beginning);
	tcase_add_test(end, a_node_may_go_while_it_fetches);
	tcase_add_test(end, nothing_is_due_when_nothing_is_wanted);
	add_busy(suite);
	return run_suite(suite);
}
