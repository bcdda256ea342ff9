/* SPDX-License-Identifier: MIT */
#include "wire/voters.h"

#include <check.h>
#include <stdbool.h>
#include <stdcountof.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "base/prng.h"
#include "codec.h"
#include "run.h"
#include "wire/limits.h"
#include "wire/message.h"

/* The quorum messages, and their voter lists and leases. */

#define SAMPLE_COUNT 200

/* The lowest value of gossip.packet_size_max. */
#define PACKET_SIZE_MIN 512

static const enum message_type types[] = {
	MESSAGE_PROPOSE, MESSAGE_VOTE, MESSAGE_VOTERS, MESSAGE_CHANGE, MESSAGE_CHANGED};

#define TYPE_COUNT ((int)countof(types))

static const uint8_t long_key[WIRE_KEY_LEN_MAX + 1];

/* --- random valid messages --- */

/* NULL draws the highest value everywhere. */
static struct prng *prng;

static uint64_t
draw_up_to(uint64_t max)
{
	return prng == NULL ? max : prng_below(prng, max + 1);
}

/* Of any length as a varint. */
static uint64_t
draw_number(void)
{
	unsigned bits = (unsigned)draw_up_to(64);

	if (bits == 0)
		return 0;
	return (prng == NULL ? UINT64_MAX : prng_next(prng)) >> (64 - bits);
}

static struct list_id
draw_list_id(void)
{
	if (draw_up_to(3) == 0)
		return (struct list_id){0};
	return (struct list_id){draw_number() | 1, draw_number() | 1};
}

static struct voter_list
draw_list(void)
{
	struct voter_list list = {.id = draw_list_id()};

	list.count = list.id.epoch == 0 ? 0 : (size_t)draw_up_to(WIRE_VOTER_COUNT_MAX);
	for (size_t i = 0; i < list.count; i++)
		list.voters[i] =
			(struct voter){draw_number() << 3 | (i + 1), draw_number() | 1};
	return list;
}

static void
draw_propose(struct message *message)
{
	message->settle = (struct settle_request){
		.ballot = draw_number(),
		.round = (uint32_t)draw_number(),
		.step = (enum settle_step)draw_up_to(PROPOSE_STEP_COUNT - 1),
		.life_ms = draw_up_to(WIRE_PROMISE_MAX_MS),
		.stamp = draw_number(),
		.hash = draw_number(),
		.key = bytes_of(long_key, 1 + (size_t)draw_up_to(WIRE_KEY_LEN_MAX - 1)),
		.list = draw_list_id(),
		.ignores_list = draw_up_to(1) != 0,
		.is_blind = draw_up_to(1) != 0,
		.proposal = draw_number(),
		.token = draw_number(),
		.fingerprint = draw_number(),
		.ticket = draw_number(),
	};
}

static void
draw_vote(struct message *message)
{
	message->promise.ballot = draw_number();
	message->promise.round = (uint32_t)draw_number();
	message->promise.answer =
		(enum promise_answer)draw_up_to(VOTE_ANSWER_COUNT - 1);
	message->promise.stamp = draw_number();
	message->promise.holder = draw_number();
	message->promise.is_vote = draw_up_to(1) != 0;
	message->promise.hash = draw_number();
	message->promise.ticket = draw_number();
}

static void
draw_voters(struct message *message)
{
	message->voters.wants_reply = draw_up_to(1) != 0;
	message->voters.has_quorum = draw_up_to(1) != 0;
	message->voters.candidacy = (enum candidacy)draw_up_to(CANDIDACY_COUNT - 1);
	message->voters.vote = draw_number();
	message->voters.list = draw_list();
	message->voters.retired_count = (size_t)draw_up_to(WIRE_RETIRED_COUNT_MAX);
	for (size_t i = 0; i < message->voters.retired_count; i++)
		message->voters.retired[i] = draw_list_id();
}

static void
draw_change(struct message *message)
{
	struct lease_page *page = &message->change.page;

	message->change.step = (enum change_step)draw_up_to(CHANGE_STEP_COUNT - 1);
	message->change.ballot = draw_number();
	message->change.list = draw_list_id();
	message->change.next = draw_list();
	message->change.stamp = draw_number();
	message->change.ticket = draw_number();
	message->change.cursor = (struct lease_id){draw_number(), draw_number()};
	message->change.result =
		(enum change_result)draw_up_to(CHANGE_RESULT_COUNT - 1);
	message->change.is_vote = draw_up_to(1) != 0;
	message->change.fingerprint = draw_number();
	page->count = (size_t)draw_up_to(WIRE_LEASE_COUNT_MAX);
	page->has_more = page->count > 0 && draw_up_to(1) != 0;
	for (size_t i = 0; i < page->count; i++)
		page->leases[i] = (struct lease_view){
			.id = {draw_number(), draw_number() | 1},
			.token = draw_number(),
			.holder = draw_number(),
			.left_ms = draw_up_to(WIRE_PROMISE_MAX_MS),
		};
}

static struct message
draw(enum message_type type, struct prng *source)
{
	struct message message = {.type = type};

	prng = source;
	if (type == MESSAGE_PROPOSE)
		draw_propose(&message);
	else if (type == MESSAGE_VOTE)
		draw_vote(&message);
	else if (type == MESSAGE_VOTERS)
		draw_voters(&message);
	else
		draw_change(&message);
	prng = NULL;
	return message;
}

static struct message
largest(enum message_type type)
{
	return draw(type, NULL);
}

/* --- bodies --- */

static struct bytes
encode_body(uint8_t data[WIRE_DATAGRAM_SIZE_MAX], const struct message *message)
{
	struct reader reader =
		reader_of(encode_message(data, WIRE_DATAGRAM_SIZE_MAX, message));

	read_u8(&reader);
	return read_blob(&reader, WIRE_BODY_LEN_MAX);
}

/* The message is valid until the next call. */
static enum message_result
decode_body(enum message_type type, struct bytes body, struct message *ret_message)
{
	static uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	write_u8(&writer, (uint8_t)type);
	write_blob(&writer, body);
	ck_assert(!writer.failed);
	return decode_message(writer_bytes(&writer), ret_message);
}

/* Also with up to 20 trailing bytes of a later feature level. */
static void
assert_survives(const struct message *message)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message back;
	struct bytes body;

	memset(data, 0xff, sizeof(data));
	body = encode_body(data, message);
	for (int i = 0; i < 3; i++, body.len += 10) {
		ck_assert_int_eq(
			decode_body(message->type, body, &back), MESSAGE_TAKEN);
		assert_same_message(&back, message);
	}
}

static void
assert_rejected(const struct message *message)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message back;

	ck_assert_int_eq(decode_body(message->type, encode_body(data, message), &back),
		MESSAGE_BAD);
}

/* Changes one field of the largest message of a type. */
#define ASSERT_REJECTED(type, field, value)             \
	do {                                            \
		struct message altered = largest(type); \
                                                        \
		altered.field = (value);                \
		assert_rejected(&altered);              \
	} while (0)

/* Increments the byte at `at` of the largest body, which must be `highest`. A negative
 * offset counts from the end. Zeros follow, so that the body is not too short. */
static void
assert_highest(enum message_type type, int at, uint8_t highest)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX] = {0};
	struct message message = largest(type);
	struct bytes body = encode_body(data, &message);
	uint8_t *byte = data + (body.data - data) + (at < 0 ? body.len : 0) + at;

	ck_assert_uint_eq(*byte, highest);
	++*byte;
	body.len += 100;
	ck_assert_int_eq(decode_body(type, body, &message), MESSAGE_BAD);
}

/* --- tests --- */

START_TEST(messages_survive_with_and_without_trailing_bytes)
{
	struct message message = largest(types[_i]);
	struct prng source;

	assert_survives(&message);
	prng_init(&source, (uint64_t)_i);
	for (int i = 0; i < SAMPLE_COUNT; i++) {
		message = draw(types[_i], &source);
		assert_survives(&message);
	}
}
END_TEST

START_TEST(the_length_of_a_lease_follows_the_key)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message message = largest(MESSAGE_PROPOSE);
	size_t plain_len = encode_body(data, &message).len;
	struct message back;
	struct bytes body;

	message.settle.lease_ms = 5000;
	body = encode_body(data, &message);
	ck_assert_uint_eq(body.len, plain_len + 2);
	ck_assert_mem_eq(body.data + plain_len, "\x88\x27", 2);
	ck_assert_int_eq(decode_body(MESSAGE_PROPOSE, body, &back), MESSAGE_TAKEN);
	ck_assert_uint_eq(back.settle.lease_ms, 5000);
}
END_TEST

START_TEST(truncated_bodies_are_rejected)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message message = largest(types[_i]);
	struct bytes body = encode_body(data, &message);

	while (body.len-- > 0)
		ck_assert_int_eq(decode_body(types[_i], body, &message), MESSAGE_BAD);
}
END_TEST

START_TEST(messages_without_a_key_fit_in_the_smallest_packet)
{
	for (int i = 0; i < TYPE_COUNT; i++) {
		uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
		struct message message = largest(types[i]);

		if (types[i] != MESSAGE_PROPOSE)
			ck_assert_uint_le(
				encode_message(data, sizeof(data), &message).len,
				PACKET_SIZE_MIN - WIRE_HEADER_SIZE);
	}
}
END_TEST

START_TEST(a_request_exceeds_its_key_by_at_most_the_stated_overhead)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message message = largest(MESSAGE_PROPOSE);

	ck_assert_uint_le(encode_message(data, sizeof(data), &message).len,
		WIRE_KEY_LEN_MAX + PROPOSE_OVERHEAD_MAX);
}
END_TEST

START_TEST(the_largest_list_and_lease_have_their_stated_lengths)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct message message = largest(MESSAGE_CHANGE);
	struct writer writer = writer_of(data, sizeof(data));

	voter_list_write(&writer, &message.change.next);
	ck_assert_uint_eq(writer.len, VOTER_LIST_LEN_MAX);
	lease_write(&writer, &message.change.page.leases[0]);
	ck_assert_uint_eq(writer.len, VOTER_LIST_LEN_MAX + LEASE_LEN_MAX);
}
END_TEST

START_TEST(requests_have_limits)
{
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.step, PROPOSE_STEP_COUNT);
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.life_ms, WIRE_PROMISE_MAX_MS + 1);
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.key.len, 0);
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.key.len, WIRE_KEY_LEN_MAX + 1);
	ASSERT_REJECTED(MESSAGE_VOTE, promise.answer, VOTE_ANSWER_COUNT);
	ASSERT_REJECTED(MESSAGE_VOTERS, voters.candidacy, CANDIDACY_COUNT);
	ASSERT_REJECTED(MESSAGE_CHANGE, change.step, CHANGE_STEP_COUNT);
	ASSERT_REJECTED(MESSAGE_CHANGED, change.result, CHANGE_RESULT_COUNT);
}
END_TEST

START_TEST(the_answers_after_the_retired_one_keep_their_numbers)
{
	struct message vote = largest(MESSAGE_VOTE);
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	const size_t answer_at = 2 + 8 + 4;

	vote.promise.answer = PROMISE_REFUSED;
	ck_assert_uint_eq(encode_message(data, sizeof(data), &vote).data[answer_at], 6);
	vote.promise.answer = PROMISE_LOW;
	ck_assert_uint_eq(encode_message(data, sizeof(data), &vote).data[answer_at], 7);
}
END_TEST

START_TEST(flags_are_0_or_1)
{
	assert_highest(MESSAGE_PROPOSE, 50, 1);
	assert_highest(MESSAGE_PROPOSE, 51, 1);
	assert_highest(MESSAGE_VOTE, 29, 1);
	assert_highest(MESSAGE_VOTERS, 0, 1);
	assert_highest(MESSAGE_VOTERS, 1, 1);
	assert_highest(MESSAGE_CHANGED, -9, 1);
}
END_TEST

START_TEST(counts_have_limits)
{
	int list_at = 3 + 8;
	int page_at = 1 + 8 + VOTER_LIST_LEN_MAX + 8 + 10 + 16;

	assert_highest(MESSAGE_VOTERS, list_at + 18, WIRE_VOTER_COUNT_MAX);
	assert_highest(
		MESSAGE_VOTERS, list_at + VOTER_LIST_LEN_MAX, WIRE_RETIRED_COUNT_MAX);
	assert_highest(MESSAGE_CHANGE, page_at, WIRE_LEASE_COUNT_MAX << 1 | 1);
}
END_TEST

START_TEST(lineage_and_epoch_are_zero_together)
{
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.list.lineage, 0);
	ASSERT_REJECTED(MESSAGE_PROPOSE, settle.list.epoch, 0);
	ASSERT_REJECTED(MESSAGE_VOTERS, voters.retired[3].epoch, 0);
	ASSERT_REJECTED(MESSAGE_CHANGE, change.list.lineage, 0);
}
END_TEST

START_TEST(voters_are_distinct_and_have_votes_and_a_list_id)
{
	uint64_t first = largest(MESSAGE_VOTERS).voters.list.voters[0].member;

	ASSERT_REJECTED(MESSAGE_VOTERS, voters.list.voters[4].member, first);
	ASSERT_REJECTED(MESSAGE_VOTERS, voters.list.voters[4].member, 0);
	ASSERT_REJECTED(MESSAGE_VOTERS, voters.list.voters[4].vote, 0);
	ASSERT_REJECTED(MESSAGE_VOTERS, voters.list.id, (struct list_id){0});
}
END_TEST

START_TEST(leases_have_a_timestamp_and_a_limited_time)
{
	ASSERT_REJECTED(MESSAGE_CHANGE, change.page.leases[5].id.stamp, 0);
	ASSERT_REJECTED(
		MESSAGE_CHANGE, change.page.leases[5].left_ms, WIRE_PROMISE_MAX_MS + 1);
}
END_TEST

/* Its last lease is the cursor of the next one. */
START_TEST(a_page_that_is_continued_is_not_empty)
{
	ASSERT_REJECTED(MESSAGE_CHANGED, change.page.count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("voters");
	TCase *valid = add_case(suite, "valid");
	TCase *invalid = add_case(suite, "invalid");

	tcase_add_test(valid, the_length_of_a_lease_follows_the_key);
	tcase_add_loop_test(
		valid, messages_survive_with_and_without_trailing_bytes, 0, TYPE_COUNT);
	tcase_add_test(valid, messages_without_a_key_fit_in_the_smallest_packet);
	tcase_add_test(valid, a_request_exceeds_its_key_by_at_most_the_stated_overhead);
	tcase_add_test(valid, the_largest_list_and_lease_have_their_stated_lengths);
	tcase_add_loop_test(invalid, truncated_bodies_are_rejected, 0, TYPE_COUNT);
	tcase_add_test(invalid, requests_have_limits);
	tcase_add_test(invalid, the_answers_after_the_retired_one_keep_their_numbers);
	tcase_add_test(invalid, flags_are_0_or_1);
	tcase_add_test(invalid, counts_have_limits);
	tcase_add_test(invalid, lineage_and_epoch_are_zero_together);
	tcase_add_test(invalid, voters_are_distinct_and_have_votes_and_a_list_id);
	tcase_add_test(invalid, leases_have_a_timestamp_and_a_limited_time);
	tcase_add_test(invalid, a_page_that_is_continued_is_not_empty);
	return run_suite(suite);
}
