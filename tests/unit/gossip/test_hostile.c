/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include <stdcountof.h>

#include "golden.h"
#include "gossip/node_parts.h"
#include "run.h"
#include "sample.h"
#include "victim.h"

/* Packets that are well-formed and make no sense, and some that were spoilt on the way:
 * they do no harm. */

/* --- numbers that are out of all proportion --- */

START_TEST(the_longest_ages_are_never_due)
{
	struct record_view view = sample_shared(2, stamp_at_ms(0), "k", "v");
	struct record_view deleted = sample_deleted(stamp_at_ms(0), "l");
	uint64_t year_ms = 365 * 24 * 3600 * SECOND_MS;

	view.life_ms = view.left_ms = view.tomb_ms = WIRE_LIFE_MAX_MS;
	deleted.tomb_ms = WIRE_LIFE_MAX_MS;
	sample_tell_record(victim.node, 2, &view, at_ms(0));
	sample_tell_record(victim.node, 2, &deleted, at_ms(0));
	victim_drain();
	ck_assert_uint_gt(
		store_deadline_ms(&victim.node->store), at_ms(year_ms).mono_us / MS_US);
	ck_assert_uint_eq(victim_dropped_in_all(), 0);
}
END_TEST

/* Until it pings, then for three milliseconds. */
static uint32_t
wait_for_ping(struct now *ret_now)
{
	for (uint64_t ms = 0; ms < 3000; ms++) {
		node_tick(victim.node, at_ms(ms));
		sent_take(&victim.sent, victim.node);
		if (sent_count(&victim.sent, MESSAGE_PING, 2) > 0) {
			*ret_now = at_ms(ms + 3);
			return sent_message(&victim.sent, MESSAGE_PING, 2).ping.probe;
		}
	}
	ck_abort_msg("no ping");
}

START_TEST(absurd_clocks_do_no_harm)
{
	static const uint64_t offsets_ms[] = {
		INT64_MAX, UINT64_C(1) << 63, UINT64_MAX, INT64_MAX - 1};

	for (size_t i = 0; i < countof(offsets_ms); i++) {
		struct now now;
		uint32_t probe = wait_for_ping(&now);
		struct message ack = {.type = MESSAGE_ACK,
			.ping = {.probe = probe,
				.wall_ms = now.wall_ms + offsets_ms[i]}};
		struct status status;

		sample_tell(victim.node, 2, &ack, now);
		node_status(victim.node, &status);
		victim_renew();
	}
}
END_TEST

static struct version
set(const char *key)
{
	struct write write = {.key = bytes_of_string(key)};
	struct version version;

	ck_assert_int_eq(node_set(victim.node, &write, at_ms(0), &version), ERR_OK);
	return version;
}

START_TEST(the_largest_stamp_spoils_one_key_and_no_clock)
{
	struct record_view view = sample_shared(2, UINT64_MAX, "k", "for ever");
	struct message ping = {.type = MESSAGE_PING, .ping.state.stamp = UINT64_MAX};
	struct write write = {.key = view.key};

	sample_tell_record(victim.node, 2, &view, at_ms(0));
	sample_tell(victim.node, 2, &ping, at_ms(0));
	ck_assert_int_eq(node_set(victim.node, &write, at_ms(0), NULL), ERR_CONFLICT);
	ck_assert_uint_eq(hlc_stamp_ms(set("other").stamp), at_ms(0).wall_ms);
}
END_TEST

/* Somebody who knows the name of the cluster has chosen the value for this. */
START_TEST(a_record_whose_hash_is_0_does_no_harm)
{
	struct record_view view = sample_shared(
		2, stamp_at_ms(0), "k", "\x96\xc2\x83\x08\xa8\xbe\xb9\x81");
	struct write write = {.key = view.key, .value = view.value};

	ck_assert_uint_eq(store_hash(&victim.node->store, &view), 0);
	sample_tell_record(victim.node, 2, &view, at_ms(0));
	victim_drain();
	node_check(victim.node);
	ck_assert_ptr_null(store_find(&victim.node->store, SPACE_KEYS, view.key));
	ck_assert_int_eq(node_set(victim.node, &write, at_ms(0), NULL), ERR_OK);
}
END_TEST

/* --- differences that are none --- */

static struct symbol
random_symbol(struct prng *prng)
{
	uint64_t item = prng_next(prng);
	bool is_pure = prng_below(prng, 2) == 0;

	return (struct symbol){
		.sum = item,
		.check = is_pure ? sketch_walk(&victim.node->store.sketch, item)
					   .one.check
				 : (uint32_t)prng_next(prng),
	};
}

/* An item that is in one symbol and not in its others would go round for ever. */
START_TEST(symbols_of_no_set_do_no_harm)
{
	static const uint8_t levels[SKETCH_LEVELS_SIZE] = {0x12, 0x34};
	struct message message = {.type = MESSAGE_SKETCH};
	struct status before;
	struct status after;
	struct prng prng;

	prng_init(&prng, 1);
	node_status(victim.node, &before);
	for (int round = 0; round < 1000; round++) {
		message.sketch.row.range = (uint8_t)(prng_below(&prng, 10) == 0);
		message.sketch.row.first = (uint16_t)(prng_below(&prng, 10) == 0);
		message.sketch.item_count = prng_below(&prng, 1000);
		message.sketch.levels =
			bytes_of(levels, (size_t)prng_below(&prng, sizeof(levels) + 1));
		message.sketch.row.count =
			(uint16_t)prng_below(&prng, WIRE_SYMBOL_COUNT_MAX + 1);
		for (size_t i = 0; i < message.sketch.row.count; i++)
			message.sketch.symbols[i] = random_symbol(&prng);
		sample_tell(victim.node, 2, &message, at_ms(0));
		sent_take(&victim.sent, victim.node);
		ck_assert_uint_le(victim.sent.packet_count, 1);
		node_check(victim.node);
	}
	node_status(victim.node, &after);
	ck_assert_uint_eq(after.fingerprint, before.fingerprint);
	ck_assert_uint_eq(victim_dropped_in_all(), 0);
}
END_TEST

static const struct record *
own_record(void)
{
	const struct member *self = victim.node->members.self;

	return store_find(
		&victim.node->store, SPACE_MEMBERS, bytes_of(self->id, NODE_ID_SIZE));
}

START_TEST(a_node_that_is_told_that_it_is_forgotten_tells_itself_anew)
{
	struct record_view view = record_view(&victim.node->store, own_record());
	uint64_t stamp = view.stamp + 1;

	view.stamp = stamp;
	view.deleted = true;
	view.value.len = 0;
	view.tomb_ms = 1000000;
	sample_tell_record(victim.node, 2, &view, at_ms(0));
	node_check(victim.node);
	ck_assert_ptr_nonnull(own_record());
	ck_assert_uint_gt(own_record()->stamp, stamp);
}
END_TEST

#define OFFER_COUNT 100

/* Returns how many requests the victim sends in that time. Node 2 answers its pings,
 * so that it stays a member that can be asked. */
static size_t
count_requests(uint64_t from_ms, uint64_t until_ms)
{
	size_t count = 0;

	for (uint64_t ms = from_ms; ms < until_ms; ms += 10) {
		struct message ack = {.type = MESSAGE_ACK};

		node_tick(victim.node, at_ms(ms));
		sent_take(&victim.sent, victim.node);
		count += sent_count(&victim.sent, MESSAGE_GRAFT, 0);
		if (sent_count(&victim.sent, MESSAGE_PING, 2) == 0)
			continue;
		ack.ping = sent_message(&victim.sent, MESSAGE_PING, 2).ping;
		sample_tell(victim.node, 2, &ack, at_ms(ms));
	}
	return count;
}

START_TEST(offers_of_what_nobody_has_are_given_up)
{
	uint8_t bytes[OFFER_COUNT * sizeof(uint64_t)];
	struct message message = {
		.type = MESSAGE_OFFER,
		.hashes = hash_list_of(bytes),
	};

	for (uint64_t i = 1; i <= OFFER_COUNT; i++)
		hash_list_add(&message.hashes, i);
	sample_tell(victim.node, 2, &message, at_ms(0));
	ck_assert_uint_ge(count_requests(0, 10), OFFER_COUNT / WIRE_HASH_BATCH_COUNT);
	ck_assert_uint_gt(count_requests(10, 30000), 0);
	ck_assert_uint_eq(count_requests(30000, 60000), 0);
	ck_assert_uint_eq(table_count(&victim.node->plumtree.missing.by_hash), 0);
	ck_assert_uint_eq(victim.node->members.live_count, 2);
	node_check(victim.node);
}
END_TEST

/* --- golden packets with errors --- */

/* These messages after a header of node 2. */
static struct golden
compose(const char *const *names, size_t count)
{
	struct golden whole = {0};
	struct writer writer = writer_of(whole.data, sizeof(whole.data));
	struct header header = header_of_peer();

	header_write(&writer, &header);
	for (size_t i = 0; i < count; i++) {
		struct golden golden = golden_load(names[i]);

		write_raw(&writer, golden_bytes(&golden));
	}
	ck_assert(!writer.failed);
	whole.len = writer.len;
	return whole;
}

START_TEST(no_cut_or_wrong_bit_in_a_datagram_does_harm)
{
	static const char *const names[] = {"ping", "record_shared", "ihave", "sketch",
		"record_member", "suspect", "record_deleted"};
	struct golden golden = compose(names, 7);

	for (size_t len = 0; len < golden.len; len++)
		victim_receive(bytes_of(golden.data, len));
	victim_drain();
	ck_assert_uint_gt(victim_dropped(DROP_MALFORMED), golden.len / 2);
	for (size_t bit = 0; bit < 8 * golden.len; bit++) {
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		victim_receive(golden_bytes(&golden));
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		victim_drain();
		node_check(victim.node);
	}
	/* Any bit of the version, and the one of level 4. */
	ck_assert_uint_eq(victim_dropped(DROP_VERSION), 8 + 1);
	ck_assert_uint_eq(victim_dropped(DROP_FOREIGN), 64);
}
END_TEST

START_TEST(no_cut_or_wrong_bit_in_a_stream_does_harm)
{
	static const char *const names[] = {
		"state", "record_shared", "record_member", "record_deleted"};
	struct golden golden = compose(names, 4);

	for (size_t len = 0; len < golden.len; len++)
		ck_assert_int_eq(
			victim_receive_stream(bytes_of(golden.data, len)), ERR_OK);
	ck_assert_uint_eq(victim_dropped(DROP_STREAM), 0);
	for (size_t bit = 0; bit < 8 * golden.len; bit++) {
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		(void)!victim_receive_stream(golden_bytes(&golden));
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		victim_drain();
		node_check(victim.node);
	}
	/* Any bit of the version, and the one of level 4. */
	ck_assert_uint_eq(victim_dropped(DROP_VERSION), 8 + 1);
	ck_assert_uint_eq(victim_dropped(DROP_FOREIGN), 64);
	ck_assert_uint_gt(victim_dropped(DROP_STREAM), 0);
}
END_TEST

static void
add_numbers(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "numbers");

	tcase_add_test(tcase, the_longest_ages_are_never_due);
	tcase_add_test(tcase, absurd_clocks_do_no_harm);
	tcase_add_test(tcase, the_largest_stamp_spoils_one_key_and_no_clock);
	tcase_add_test(tcase, a_record_whose_hash_is_0_does_no_harm);
}

static void
add_differences(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "differences");

	tcase_add_test(tcase, symbols_of_no_set_do_no_harm);
	tcase_add_test(
		tcase, a_node_that_is_told_that_it_is_forgotten_tells_itself_anew);
	tcase_add_test(tcase, offers_of_what_nobody_has_are_given_up);
}

static void
add_golden_packets(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "golden packets");

	tcase_add_test(tcase, no_cut_or_wrong_bit_in_a_datagram_does_harm);
	tcase_add_test(tcase, no_cut_or_wrong_bit_in_a_stream_does_harm);
}

int
main(void)
{
	Suite *suite = suite_create("hostile");

	add_numbers(suite);
	add_differences(suite);
	add_golden_packets(suite);
	return run_suite(suite);
}
