/* SPDX-License-Identifier: MIT */
#include "gossip/sync/datagram_sync.h"

#include <stdcountof.h>
#include <stdio.h>

#include "pair.h"

/* --- single messages --- */

/* A message with one hash. */
static struct message
hash_message(enum message_type type, uint64_t hash)
{
	static uint8_t bytes[sizeof(uint64_t)];
	struct message message = {.type = type, .hashes = hash_list_of(bytes)};

	hash_list_add(&message.hashes, hash);
	return message;
}

static void
tell_offer(uint64_t hash)
{
	struct message message = hash_message(MESSAGE_OFFER, hash);

	bench_tell(&ours, 2, &message);
}

START_TEST(an_offer_of_what_is_held_has_no_answer)
{
	tell_offer(write_together("k", "v"));
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	bench_pass_us(&ours, 0);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
}
END_TEST

START_TEST(an_offer_of_what_is_lacked_is_asked_for)
{
	tell_offer(775);
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_GRAFT, 2), 1);
	tell_offer(775);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	bench_pass_us(&ours, 0);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
}
END_TEST

static void
tell_want(size_t count, uint64_t hash)
{
	uint8_t bytes[(WIRE_SYMBOL_COUNT_MAX + 1) * sizeof(uint64_t)];
	struct message message = {.type = MESSAGE_WANT, .hashes = hash_list_of(bytes)};

	for (size_t i = 0; i < count; i++)
		hash_list_add(&message.hashes, hash);
	bench_tell(&ours, 2, &message);
}

START_TEST(only_what_is_held_is_given)
{
	uint64_t held = write_together("held", "v");
	uint64_t deleted = write_together("deleted", "v");

	delete_alone(&ours, "deleted");
	bench_pass_us(&ours, 0);
	tell_want(1, deleted);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	tell_want(1, 12345);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	tell_want(0, 0);
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	tell_want(1, held);
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_GIVE, 2), 1);
}
END_TEST

START_TEST(no_more_is_given_than_a_sketch_tells)
{
	uint64_t held = write_together("k", "v");

	pass_us(LATELY_US);
	tell_want(WIRE_SYMBOL_COUNT_MAX + 1, held);
	ck_assert_uint_eq(
		sent_count(&ours.sent, MESSAGE_GIVE, 2), WIRE_SYMBOL_COUNT_MAX);
}
END_TEST

/* Of the same key: the sender is told what counts. */
START_TEST(a_gift_that_does_not_count_is_answered_with_what_does)
{
	uint64_t held = write_together("k", "v");
	struct record_view old = sample_shared(3, stamp_at_ms(0) - 1, "k", "old");
	struct message gift = {.type = MESSAGE_GIVE, .record.view = old};
	struct message answer;

	pass_us(LATELY_US);
	bench_tell(&ours, 2, &gift);
	answer = sent_message(&ours.sent, MESSAGE_GIVE, 2);
	ck_assert_uint_eq(bench_hash(&ours, &answer.record.view), held);
	ck_assert(holds(&ours, "k", "v"));
}
END_TEST

/* --- who is answered --- */

/* Each has an answer, or an effect, when it comes from member 2. */

static struct message
empty_sketch(void)
{
	return (struct message){
		.type = MESSAGE_SKETCH, .sketch.row.count = SYMBOL_COUNT};
}

static struct message
question_for_held(void)
{
	return hash_message(MESSAGE_WANT, find(&ours, "k")->hash);
}

static struct message
offer_of_lacked(void)
{
	return hash_message(MESSAGE_OFFER, 775);
}

static struct message
outdated_gift(void)
{
	return (struct message){.type = MESSAGE_GIVE,
		.record.view = sample_shared(3, stamp_at_ms(0) - 1, "k", "old")};
}

static struct message (*const messages[])(void) = {
	empty_sketch, question_for_held, offer_of_lacked, outdated_gift};

#define MESSAGE_COUNT ((int)countof(messages))

/* Whether a message from that sender, at the address of that member, has an answer or
 * an effect. */
static bool
is_taken(struct message message, unsigned sender, unsigned at)
{
	uint8_t datagram[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(datagram, sizeof(datagram));
	struct address address = sample_address(at);
	struct header header = ours.node->header;

	header.sender = sample_start(sender);
	header_write(&writer, &header);
	message_write(&writer, &message);
	ck_assert(!writer.failed);
	node_receive(ours.node, &address, writer_bytes(&writer), bench_now(&ours));
	bench_pass_us(&ours, 0);
	/* It may be asked whether it is there. */
	return ours.sent.packet_count > sent_count(&ours.sent, MESSAGE_PING, 0) ||
	       !holds(&ours, "k", "v");
}

START_TEST(members_are_answered)
{
	write_together("k", "v");
	pass_us(LATELY_US);
	ck_assert(is_taken(messages[_i](), 2, 2));
}
END_TEST

START_TEST(strangers_are_not_answered)
{
	write_together("k", "v");
	ck_assert(!is_taken(messages[_i](), 9, 9));
	ck_assert(!is_taken(messages[_i](), 9, 2));
}
END_TEST

START_TEST(members_at_another_address_are_not_answered)
{
	write_together("k", "v");
	ck_assert(!is_taken(messages[_i](), 2, 9));
}
END_TEST

START_TEST(the_dead_are_not_answered)
{
	write_together("k", "v");
	bench_bury(&ours, 2, MEMBER_DEAD);
	ck_assert(!is_taken(messages[_i](), 2, 2));
}
END_TEST

/* --- sketches --- */

START_TEST(a_sketch_that_asks_has_levels_and_one_that_answers_has_none)
{
	struct address address = sample_address(2);
	struct message message;

	tell();
	message = sent_message(&ours.sent, MESSAGE_SKETCH, 2);
	ck_assert_uint_eq(message.sketch.levels.len, 0);
	ck_assert(message.sketch.last);
	datagram_sync_tell(&ours.node->datagram_sync, &address, 4, true);
	bench_take(&ours);
	message = sent_message(&ours.sent, MESSAGE_SKETCH, 2);
	ck_assert_uint_eq(message.sketch.levels.len, 8);
	ck_assert_uint_eq(message.sketch.row.count, 4);
}
END_TEST

/* Those come over streams. */
START_TEST(parts_of_a_sketch_are_not_answered)
{
	struct message message = empty_sketch();

	message.sketch.row.range = 1;
	bench_tell(&ours, 2, &message);
	ck_assert_uint_eq(ours.sent.packet_count + ours.sent.output_count, 0);
	message.sketch.row = (struct symbol_row){.first = 1, .count = SYMBOL_COUNT};
	bench_tell(&ours, 2, &message);
	ck_assert_uint_eq(ours.sent.packet_count + ours.sent.output_count, 0);
	message.sketch.row = (struct symbol_row){0};
	bench_tell(&ours, 2, &message);
	ck_assert_uint_eq(ours.sent.packet_count + ours.sent.output_count, 0);
}
END_TEST

static void
assert_told(size_t count)
{
	struct message message = sent_message(&ours.sent, MESSAGE_SKETCH, 2);

	ck_assert_uint_eq(message.sketch.row.count, count);
	ck_assert_uint_eq(
		message.sketch.item_count, ours.node->store.sketch.item_count);
}

START_TEST(a_full_sketch_fits_in_every_packet)
{
	struct address address = sample_address(2);
	static const size_t record_counts[] = {100, 200, 20000};
	char key[24];

	for (size_t i = 0, made = 0; i < 3; i++) {
		for (; made < record_counts[i]; made++) {
			snprintf(key, sizeof(key), "%zu", made);
			write_alone(&ours, key, "v");
		}
		for (size_t size = 512; size <= WIRE_DATAGRAM_SIZE_MAX; size++) {
			size_t count;

			ours.node->settings.packet_size_max = size;
			ours.node->outbox.packet_size_max = size;
			count = datagram_sync_symbols_max(&ours.node->datagram_sync);
			tell_symbols(&ours, 2, SIZE_MAX);
			assert_told(count);
			datagram_sync_tell(
				&ours.node->datagram_sync, &address, SIZE_MAX, true);
			bench_take(&ours);
			assert_told(count);
			ck_assert_uint_ge(count, 29);
			ck_assert(size < 1400 || count >= 88);
		}
	}
}
END_TEST

static void
add_offers(Suite *suite)
{
	TCase *tcase = add_case(suite, "offers and questions");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_offer_of_what_is_held_has_no_answer);
	tcase_add_test(tcase, an_offer_of_what_is_lacked_is_asked_for);
	tcase_add_test(tcase, only_what_is_held_is_given);
	tcase_add_test(tcase, no_more_is_given_than_a_sketch_tells);
	tcase_add_test(tcase, a_gift_that_does_not_count_is_answered_with_what_does);
	tcase_add_test(tcase, a_full_sketch_fits_in_every_packet);
	tcase_add_test(
		tcase, a_sketch_that_asks_has_levels_and_one_that_answers_has_none);
	tcase_add_test(tcase, parts_of_a_sketch_are_not_answered);
}

static void
add_askers(Suite *suite)
{
	TCase *tcase = add_case(suite, "who is answered");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, members_are_answered, 0, MESSAGE_COUNT);
	tcase_add_loop_test(tcase, strangers_are_not_answered, 0, MESSAGE_COUNT);
	tcase_add_loop_test(
		tcase, members_at_another_address_are_not_answered, 0, MESSAGE_COUNT);
	tcase_add_loop_test(tcase, the_dead_are_not_answered, 0, MESSAGE_COUNT);
}

int
main(void)
{
	Suite *suite = suite_create("datagram sync limits");

	add_offers(suite);
	add_askers(suite);
	return run_suite(suite);
}
