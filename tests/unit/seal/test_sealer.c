/* SPDX-License-Identifier: MIT */
/* Datagrams between nodes that have Noise, with an attacker who has no key. */
#include "seal/sealer.h"

#include <string.h>

#include "base/now.h"
#include "base/pack.h"
#include "base/prng.h"
#include "seal/responder.h"
#include "seal/sealer_parts.h"
#include "seal/session.h"
#include "seal/window.h"
#include "wire/limits.h"

#include "run.h"
#include "sealers.h"

#define HOUR_US (3600 * SECOND_US)

static const char ping[] = "a ping has 21 bytes..";

static struct address
elsewhere(size_t number)
{
	return (struct address){
		.family = 4, .ip = {198, 51, 100, 7}, .port = (uint16_t)(1 + number)};
}

/* --- handshakes --- */

START_TEST(the_first_datagram_is_the_third_packet)
{
	say(0, 1, ping);
	deliver_after(0);
	deliver_after(0);
	ck_assert_uint_eq(ends[1].received_count, 0);
	deliver_all();
	assert_heard(1, 1, ping);
	ck_assert_uint_eq(sent_count, 3);
	say(1, 0, "answer");
	say(0, 1, "");
	deliver_all();
	ck_assert_uint_eq(sent_count, 5);
	assert_heard(0, 1, "answer");
	assert_heard(1, 2, "");
}
END_TEST

START_TEST(the_header_is_that_of_the_sender)
{
	struct reader reader;
	struct header header;

	meet(0, 1);
	reader = reader_of(bytes_of(ends[1].last, ends[1].last_len));
	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	ck_assert_uint_eq(header.sender, ends[0].start);
	ck_assert_uint_eq(header.cluster, header_cluster("test"));
}
END_TEST

START_TEST(the_largest_datagram_arrives)
{
	char text[SEALER_DATAGRAM_SIZE_MAX - WIRE_HEADER_SIZE + 1] = {0};

	memset(text, 'x', sizeof(text) - 1);
	sealer_go_on(ends[0].sealer, UINT64_C(1) << 62);
	say(0, 1, text);
	deliver_all();
	assert_heard(1, 1, text);
}
END_TEST

START_TEST(the_first_datagram_survives_a_long_round_trip)
{
	uint64_t one_way_us = (uint64_t)_i * 250 * MS_US;

	say(0, 1, ping);
	for (size_t i = 0; i < 3; i++) {
		deliver_after(one_way_us);
		sealer_tick(ends[0].sealer, now_us);
		sealer_tick(ends[1].sealer, now_us);
	}
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(a_late_response_releases_nothing)
{
	say(0, 1, ping);
	deliver_after(0);
	deliver_after(9 * SECOND_US);
	deliver_all();
	ck_assert_uint_eq(ends[1].received_count, 0);
}
END_TEST

/* Its response would look like a round trip of a second. */
START_TEST(a_datagram_whose_init_was_lost_is_not_delivered_late)
{
	say(0, 1, "old");
	lose_all();
	now_us += SECOND_US;
	say(0, 1, "new");
	deliver_all();
	assert_heard(1, 1, "new");
}
END_TEST

START_TEST(a_burst_waits_for_one_handshake)
{
	for (size_t i = 0; i < 500; i++)
		say(0, 1, ping);
	deliver_all();
	assert_heard(1, 500, ping);
	ck_assert_uint_eq(count_type(0, PACKET_INIT), 1);
}
END_TEST

START_TEST(a_full_queue_loses_the_oldest_datagrams)
{
	char text[1200] = {0};

	memset(text, 'x', sizeof(text) - 1);
	for (size_t i = 0; i < 1000; i++)
		say(0, 1, text);
	say(0, 1, "last");
	deliver_all();
	assert_heard(1, ends[1].received_count, "last");
	ck_assert_uint_gt(ends[1].received_count, 100);
	ck_assert_uint_lt(ends[1].received_count, 300);
}
END_TEST

START_TEST(the_loss_of_any_handshake_packet_costs_one_datagram)
{
	say(0, 1, "first");
	for (int i = 0; i < _i; i++)
		deliver_after(0);
	lose_all();
	now_us += SECOND_US;
	say(0, 1, "second");
	deliver_all();
	assert_heard(1, 1, "second");
}
END_TEST

START_TEST(a_repeated_init_costs_no_second_key_exchange)
{
	say(0, 1, ping);
	deliver(0);
	deliver(0);
	ck_assert(bytes_equal(recorded_bytes(1), recorded_bytes(2)));
}
END_TEST

START_TEST(a_session_is_confirmed_by_a_much_later_packet)
{
	say(0, 1, "first");
	deliver_after(0);
	deliver_after(0);
	lose_all();
	now_us += HOUR_US;
	sealer_tick(ends[1].sealer, now_us);
	say(0, 1, "second");
	deliver_all();
	assert_heard(1, 1, "second");
}
END_TEST

START_TEST(the_responder_sends_no_data_before_the_third_packet)
{
	say(0, 1, ping);
	deliver_after(0);
	say(1, 0, "secret");
	ck_assert_uint_eq(count_type(0, PACKET_DATA), 0);
	ck_assert(!sealer_has_peer_at(ends[1].sealer, &ends[0].address));
}
END_TEST

/* The parameter chooses the order of the packets. */
START_TEST(both_sides_may_begin_at_once)
{
	bool is_delivered[32] = {false};
	struct prng prng;

	prng_init(&prng, (uint64_t)_i + 1);
	say(0, 1, "from 0");
	say(1, 0, "from 1");
	for (size_t done = 0; done < sent_count;) {
		size_t place = (size_t)prng_below(&prng, sent_count);

		if (is_delivered[place])
			continue;
		is_delivered[place] = true;
		done++;
		deliver(place);
	}
	lose_all();
	say(0, 1, "and more");
	say(1, 0, "and more");
	deliver_all();
	assert_heard(0, 2, "and more");
	assert_heard(1, 2, "and more");
	ck_assert_uint_eq(sent_count, 8);
}
END_TEST

START_TEST(a_node_can_reach_itself)
{
	say(0, 0, ping);
	deliver_all();
	say(0, 0, "again");
	deliver_all();
	assert_heard(0, 2, "again");
	ck_assert(!sealer_was_put_back(ends[0].sealer));
}
END_TEST

/* --- replays --- */

START_TEST(nothing_counts_twice)
{
	say(0, 1, ping);
	say(0, 1, "second");
	deliver_all();
	for (size_t i = 0; i < delivered_count; i++)
		deliver(i);
	deliver_all();
	assert_heard(1, 2, "second");
	ck_assert_uint_eq(drop_count(1, SEAL_DROP_REPEATED), 2);
}
END_TEST

START_TEST(a_replay_from_before_the_window_is_dropped)
{
	size_t first;

	meet(0, 1);
	first = sent_count;
	say(0, 1, "first");
	deliver_all();
	for (int i = 0; i < 64 * WINDOW_WORD_COUNT; i++)
		say(0, 1, "lost");
	lose_all();
	say(0, 1, "last");
	deliver_all();
	deliver(first);
	assert_heard(1, 2, "last");
}
END_TEST

/* The parameter says who restarts. */
START_TEST(a_recording_counts_for_no_later_start)
{
	size_t count;

	meet(0, 1);
	count = sent_count;
	end_restart(1, 11);
	if (_i == 1)
		end_restart(0, 10);
	for (size_t i = 0; i < count; i++)
		deliver(i);
	deliver_all();
	ck_assert_uint_eq(ends[0].received_count + ends[1].received_count, 0);
}
END_TEST

START_TEST(what_was_sent_to_others_does_not_count)
{
	size_t first;

	meet(0, 1);
	first = sent_count;
	meet(0, 2);
	for (size_t i = first, count = sent_count; i < count; i++) {
		recorded[i].to = ends[1].address;
		deliver(i);
	}
	deliver_all();
	ck_assert_uint_eq(ends[1].received_count, 0);
	ck_assert_uint_gt(drop_count(1, SEAL_DROP_UNPROVED), 0);
}
END_TEST

/* Of all packets of a session, shortened to any length, to ends that know it or not. */
START_TEST(nobody_gets_more_than_came_from_its_address)
{
	const struct address victim = elsewhere(0);
	size_t count;
	size_t replied = 0;

	meet(0, 1);
	say(0, 1, "");
	count = sent_count;
	for (size_t i = 0; i < count * END_COUNT; i++) {
		for (size_t len = 0; len <= recorded[i % count].len; len++) {
			sent_count = count;
			sealer_receive(ends[i / count].sealer, &victim,
				bytes_of(recorded[i % count].data, len), now_us);
			ck_assert_uint_le(sent_count, count + 1);
			ck_assert(sent_count == count || recorded[count].len <= len);
			replied += sent_count - count;
		}
	}
	ck_assert_uint_gt(replied, 0);
}
END_TEST

/* The parameter is the packet: INIT, RESPONSE or data. */
START_TEST(any_change_is_noticed)
{
	struct recorded *packet = &recorded[_i];
	size_t to = _i == 1 ? 0 : 1;

	say(0, 1, ping);
	for (int i = 0; i < _i; i++)
		deliver_after(0);
	for (size_t bit = 0; bit < 8 * packet->len; bit++) {
		/* A RESPONSE with the type of a COOKIE is a forged one, see below. */
		if (_i == 1 && bit == 0)
			continue;
		packet->data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		deliver((size_t)_i);
		packet->data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		ck_assert_uint_eq(count_type((size_t)_i + 1, PACKET_UNKNOWN),
			sent_count - (size_t)_i - 1);
		sent_count = (size_t)_i + 1;
	}
	ck_assert_uint_eq(ends[1].received_count, 0);
	ck_assert_uint_gt(drop_count(to, SEAL_DROP_DAMAGED), 0);
	deliver_all();
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(another_key_and_open_datagrams_are_told_apart)
{
	uint16_t id = key_id(end_add_key(0, 9, KEY_SHARED));

	keyring_remove(ends[0].keyring, keyring_at(ends[0].keyring, 1)->name);
	say(0, 1, ping);
	deliver_all();
	ck_assert_uint_eq(drop_count(1, SEAL_DROP_FOREIGN), 1);
	ck_assert_uint_eq(ends[1].drops[SEAL_DROP_FOREIGN].claimed_id, id);
	recorded[0].data[0] = WIRE_VERSION;
	deliver(0);
	ck_assert_uint_eq(drop_count(1, SEAL_DROP_OPEN), 1);
	ck_assert_uint_eq(sent_count, 1);
}
END_TEST

START_TEST(a_legacy_datagram_is_counted_and_a_probe_of_0_7_is_not)
{
	const uint8_t packet[40] = {_i == 0 ? 0x81 : 0x82};

	sealer_receive(ends[1].sealer, &ends[0].address,
		bytes_of(packet, sizeof(packet)), now_us);
	for (enum seal_drop why = 0; why < SEAL_DROP_COUNT; why++)
		ck_assert_uint_eq(
			drop_count(1, why), _i == 0 && why == SEAL_DROP_LEGACY);
	ck_assert_uint_eq(sent_count, 0);
}
END_TEST

START_TEST(replayed_inits_cost_bounded_work_and_block_no_join)
{
	const size_t flood_count = 2 * (size_t)HALF_OPEN_FREE_COUNT;

	say(2, 1, ping);
	for (size_t i = 0; i < flood_count; i++) {
		recorded[0].from = elsewhere(i);
		deliver(0);
	}
	ck_assert_uint_eq(count_type(0, PACKET_RESPONSE), HALF_OPEN_FREE_COUNT);
	ck_assert_uint_eq(count_type(0, PACKET_COOKIE), HALF_OPEN_FREE_COUNT);
	lose_all();
	say(0, 1, "a newcomer");
	for (size_t i = 0; i < 5; i++)
		deliver_after(200 * MS_US);
	assert_heard(1, 1, "a newcomer");
	ck_assert_uint_eq(count_type(0, PACKET_COOKIE), HALF_OPEN_FREE_COUNT + 1);
	/* Its cookie is of no use at another address. */
	recorded[sent_count - 3].from = elsewhere(flood_count);
	deliver(sent_count - 3);
	ck_assert_uint_eq(recorded[sent_count - 1].data[0], PACKET_COOKIE);
	/* The slots become free again. */
	now_us += 9 * SECOND_US;
	recorded[0].from = elsewhere(flood_count);
	deliver(0);
	ck_assert_uint_eq(recorded[sent_count - 1].data[0], PACKET_RESPONSE);
}
END_TEST

static void
forge(size_t to, size_t from, uint8_t type, const uint8_t *index)
{
	const uint8_t packet[12] = {type, index[0], index[1], index[2], 1};

	sealer_receive(ends[to].sealer, &ends[from].address,
		bytes_of(packet, sizeof(packet)), now_us);
}

START_TEST(forged_cookies_block_nothing_and_cause_one_packet)
{
	say(0, 1, ping);
	forge(0, 2, PACKET_COOKIE, recorded[0].data + 3);
	ck_assert_uint_eq(sent_count, 1);
	for (size_t i = 0; i < 10; i++)
		forge(0, 1, PACKET_COOKIE, recorded[0].data + 3);
	ck_assert_uint_eq(sent_count, 2);
	deliver_all();
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(forged_requests_end_no_session_and_cause_one_handshake)
{
	size_t first;

	meet(0, 1);
	first = sent_count;
	say(0, 1, ping);
	for (size_t i = 0; i < 10; i++) {
		forge(0, 1, PACKET_UNKNOWN, recorded[first].data + 1);
		now_us += SECOND_US;
	}
	ck_assert_uint_eq(count_type(first, PACKET_INIT), 1);
	lose_all();
	say(0, 1, "in the old session");
	deliver_after(0);
	assert_heard(1, 1, "in the old session");
}
END_TEST

/* --- addresses --- */

START_TEST(a_packet_from_elsewhere_does_not_count)
{
	meet(0, 1);
	say(0, 1, "caught");
	recorded[delivered_count].from = elsewhere(0);
	deliver_all();
	ck_assert_uint_eq(ends[1].received_count, 0);
	ck_assert(!sealer_has_peer_at(ends[1].sealer, &recorded[sent_count - 1].to));
	/* The copy has not used up the original. */
	recorded[sent_count - 2].from = ends[0].address;
	deliver(sent_count - 2);
	assert_heard(1, 1, "caught");
}
END_TEST

START_TEST(a_new_nat_port_loses_no_datagram)
{
	struct address own = ends[0].address;

	meet(0, 1);
	ends[0].address.port++;
	say(0, 1, "from a new port");
	deliver_all();
	assert_heard(1, 1, "from a new port");
	say(1, 0, "back");
	deliver_all();
	assert_heard(0, 1, "back");
	ends[0].address = own;
	say(0, 1, "from the old one");
	deliver_after(0);
	assert_heard(1, 2, "from the old one");
}
END_TEST

START_TEST(a_load_balancer_may_choose_another_backend)
{
	const struct address service = ends[1].address;

	meet(0, 1);
	ends[1].address = elsewhere(0);
	ends[2].address = service;
	say_at(0, &service, "this is for the former backend");
	deliver_all();
	say_at(0, &service, "to the new one");
	deliver_all();
	assert_heard(2, 1, "to the new one");
}
END_TEST

/* End 1 receives at its address and at `source`, and sends from there. */
static void
ping_with_source(const struct address *source, size_t count)
{
	const struct address own = ends[1].address;

	for (size_t i = 0; i < count; i++) {
		now_us += SECOND_US;
		say(0, 1, ping);
		if (ends[1].received_count > 0)
			say(1, 0, ping);
		for (; delivered_count < sent_count; delivered_count++) {
			struct recorded *packet = &recorded[delivered_count];

			if (address_equal(&packet->from, &own))
				packet->from = *source;
			if (address_equal(&packet->to, source))
				packet->to = own;
			deliver(delivered_count);
		}
	}
}

START_TEST(a_peer_may_send_from_another_address_also_after_a_restart)
{
	const struct address source = elsewhere(0);

	ping_with_source(&source, 4);
	ck_assert_uint_ge(ends[1].received_count, 3);
	ck_assert_uint_ge(ends[0].received_count, 1);
	end_restart(1, 11);
	ping_with_source(&source, 4);
	ck_assert_uint_ge(ends[1].received_count, 2);
}
END_TEST

/* The parameter is the end that the attacker relays the INIT to: its sender, or
 * another. */
START_TEST(a_faster_response_from_elsewhere_blocks_no_join)
{
	const struct address attacker = elsewhere(0);

	say(0, 1, ping);
	sealer_receive(
		ends[2 * (size_t)_i].sealer, &attacker, recorded_bytes(0), now_us);
	sealer_receive(ends[0].sealer, &attacker, recorded_bytes(1), now_us);
	deliver_all();
	assert_heard(1, 1, ping);
}
END_TEST

/* --- restarts, reloads and snapshots --- */

START_TEST(a_restart_costs_one_datagram)
{
	meet(0, 1);
	end_restart(1, 11);
	say(0, 1, "this goes to the old start");
	deliver_all();
	say(0, 1, "to the new one");
	deliver_after(0);
	assert_heard(1, 1, "to the new one");
}
END_TEST

START_TEST(a_late_packet_of_a_former_start_costs_one_datagram)
{
	size_t late;

	meet(1, 0);
	late = delivered_count++;
	say(1, 0, "from the old start");
	end_restart(1, 11);
	meet(1, 0);
	deliver(late);
	assert_heard(0, 1, "from the old start");
	say(0, 1, "this goes to the old start");
	deliver_all();
	say(0, 1, "to the new one");
	deliver_all();
	assert_heard(1, 1, "to the new one");
}
END_TEST

START_TEST(sessions_and_replay_windows_survive_a_reload)
{
	size_t first;

	meet(0, 1);
	meet(2, 1);
	first = sent_count;
	end_reload(1);
	say(0, 1, "to it");
	say(1, 2, "from it");
	deliver_all();
	ck_assert_uint_eq(sent_count, first + 2);
	assert_heard(2, 1, "from it");
	for (size_t i = 0; i < first; i++)
		deliver(i);
	assert_heard(1, 1, "to it");
}
END_TEST

START_TEST(a_truncated_handover_only_costs_handshakes)
{
	uint64_t number;
	struct buffer saved;

	meet(0, 1);
	sealer_save(ends[1].sealer, &saved);
	for (size_t len = 0; len < buffer_len(&saved); len += 7) {
		number = sealer_number(ends[1].sealer);
		end_restart(1, ends[1].start);
		sealer_go_on(ends[1].sealer, number);
		sealer_restore(
			ends[1].sealer, bytes_of(buffer_bytes(&saved).data, len));
		now_us += SECOND_US;
		say(1, 0, "this may use a session that was displaced");
		deliver_all();
		ends[0].received_count = 0;
		say(1, 0, ping);
		deliver_all();
		assert_heard(0, 1, ping);
	}
	buffer_fini(&saved);
}
END_TEST

/* The parameter: 1 if its session is gone, 2 if it is a clone at another address. */
START_TEST(who_was_put_back_with_its_memory_learns_it)
{
	struct buffer snapshot;
	uint64_t number;

	meet(0, 1);
	number = sealer_number(ends[0].sealer);
	sealer_save(ends[0].sealer, &snapshot);
	for (size_t i = 0; i < 20; i++)
		say(0, 1, ping);
	deliver_all();
	end_restart(0, ends[0].start);
	sealer_go_on(ends[0].sealer, number);
	if (_i != 1)
		sealer_restore(ends[0].sealer, buffer_bytes(&snapshot));
	buffer_fini(&snapshot);
	if (_i == 2)
		ends[0].address = elsewhere(0);
	say(0, 1, "with a used number");
	deliver_all();
	ck_assert(sealer_was_put_back(ends[0].sealer));
	ck_assert(!sealer_was_put_back(ends[1].sealer));
	/* It is heard again at once. */
	say(0, 1, "back");
	deliver_all();
	assert_heard(1, 21, "back");
}
END_TEST

START_TEST(a_clone_is_noticed_by_its_original)
{
	end_restart(1, ends[0].start);
	sealer_go_on(ends[1].sealer, 1000);
	say(1, 0, ping);
	deliver_all();
	ck_assert(sealer_was_put_back(ends[0].sealer));
}
END_TEST

START_TEST(a_session_is_replaced_within_a_day_without_loss)
{
	size_t first;

	meet(0, 1);
	first = sent_count;
	for (size_t hour = 1; hour <= 30; hour++) {
		now_us += HOUR_US;
		say(0, 1, ping);
		deliver_after(0);
		assert_heard(1, hour, ping);
		deliver_all();
		ck_assert(hour >= 18 || count_type(first, PACKET_INIT) == 0);
	}
	ck_assert_uint_eq(count_type(first, PACKET_INIT), 1);
}
END_TEST

/* The parameter says whether the session was handed over in between. */
START_TEST(the_keys_of_a_session_are_gone_after_a_day)
{
	struct buffer before;
	struct buffer after;

	meet(0, 1);
	say(0, 1, "held back");
	now_us += 12 * HOUR_US;
	if (_i == 1)
		end_reload(1);
	now_us += 12 * HOUR_US;
	deliver_after(0);
	ck_assert_uint_eq(ends[1].received_count, 0);
	sealer_save(ends[1].sealer, &before);
	sealer_tick(ends[1].sealer, now_us);
	sealer_save(ends[1].sealer, &after);
	ck_assert_uint_ge(
		buffer_len(&before), buffer_len(&after) + sizeof(struct noise_keys));
	buffer_fini(&before);
	buffer_fini(&after);
}
END_TEST

/* --- cluster keys --- */

static void
exchange(size_t count)
{
	for (size_t i = 0; i < count; i++) {
		size_t before = ends[0].received_count + ends[1].received_count;

		now_us += SECOND_US;
		say(i % 2, 1 - i % 2, ping);
		deliver_all();
		ck_assert_uint_eq(
			ends[0].received_count + ends[1].received_count, before + 1);
	}
}

START_TEST(a_new_key_comes_in_a_session_and_gets_its_own)
{
	uint64_t old = keyring_best(ends[0].keyring)->name;
	uint64_t new = end_add_key(0, 2, KEY_SHARED)->name;

	exchange(4);
	ck_assert(sealer_has_new_key(ends[1].sealer));
	/* It is not used before it is on disk. */
	ck_assert_uint_eq(sealer_key_of(ends[0].sealer, ends[1].start), old);
	keyring_keep(ends[1].keyring);
	exchange(4);
	ck_assert_uint_eq(sealer_key_of(ends[0].sealer, ends[1].start), new);
	ck_assert_uint_eq(sealer_key_of(ends[1].sealer, ends[0].start), new);
	keyring_remove(ends[0].keyring, old);
	exchange(2);
}
END_TEST

START_TEST(a_received_key_is_wiped_from_the_packet_buffer)
{
	const struct key *key = end_add_key(0, 2, KEY_SHARED);
	const struct sealer *sealer = ends[1].sealer;

	for (int round = 0; round < 4; round++) {
		say(0, 1, ping);
		say(1, 0, ping);
		while (delivered_count < sent_count) {
			deliver(delivered_count++);
			ck_assert_ptr_null(memmem(sealer->plain, sizeof(sealer->plain),
				key->secret, KEY_SECRET_SIZE));
		}
		now_us += SECOND_US;
	}
	ck_assert(sealer_has_new_key(ends[1].sealer));
}
END_TEST

START_TEST(a_manually_added_key_is_not_sent)
{
	uint64_t manual = end_add_key(0, 2, KEY_BY_HAND)->name;

	exchange(4);
	ck_assert_ptr_null(keyring_find(ends[1].keyring, manual));
}
END_TEST

START_TEST(a_key_that_is_not_on_disk_is_not_counted_on)
{
	uint64_t old = keyring_best(ends[0].keyring)->name;

	(void)end_add_key(0, 2, KEY_SHARED);
	exchange(2);
	ck_assert(sealer_has_new_key(ends[1].sealer));
	end_restart(0, 11);
	exchange(4);
	ck_assert_uint_eq(sealer_key_of(ends[0].sealer, ends[1].start), old);
}
END_TEST

START_TEST(a_key_that_the_other_one_has_is_used_while_a_better_one_is_written)
{
	static const uint8_t fourth[KEY_SECRET_SIZE] = {4};

	meet(0, 1);
	(void)end_add_key(0, 3, KEY_SHARED);
	ck_assert_int_eq(keyring_add(ends[0].keyring, 4, KEY_SHARED, fourth), ERR_OK);
	(void)end_add_key(1, 2, KEY_SHARED);
	exchange(6);
	ck_assert(sealer_has_new_key(ends[1].sealer));
}
END_TEST

START_TEST(a_staged_key_is_used_once_a_peer_uses_it)
{
	uint64_t new = end_add_key(0, 2, KEY_BY_HAND)->name;

	(void)end_add_key(1, 2, KEY_SPARE);
	keyring_remove(ends[0].keyring, keyring_at(ends[0].keyring, 1)->name);
	say(0, 1, ping);
	deliver_after(0);
	/* The INIT may be a replay. */
	ck_assert_uint_ne(keyring_best(ends[1].keyring)->name, new);
	deliver_all();
	ck_assert_uint_eq(keyring_best(ends[1].keyring)->name, new);
}
END_TEST

START_TEST(a_session_ends_with_its_key)
{
	uint64_t old = keyring_best(ends[1].keyring)->name;

	meet(0, 1);
	(void)end_add_key(1, 2, KEY_BY_HAND);
	keyring_revoke(ends[1].keyring, old);
	if (_i == 1)
		end_reload(1);
	for (size_t i = 0; i < 4; i++) {
		now_us += SECOND_US;
		say(i % 2, 1 - i % 2, ping);
		deliver_all();
	}
	ck_assert_uint_eq(ends[0].received_count + ends[1].received_count, 0);
	ck_assert_uint_gt(drop_count(1, SEAL_DROP_FOREIGN), 0);
}
END_TEST

START_TEST(who_repeats_a_packet_keeps_nobody_from_a_new_key)
{
	meet(1, 0);
	(void)end_add_key(0, 2, KEY_SHARED);
	for (size_t i = 0, count = sent_count; i < count; i++)
		deliver(i);
	say(1, 0, ping);
	deliver_all();
	ck_assert(sealer_has_new_key(ends[1].sealer));
}
END_TEST

/* --- notices --- */

static bool
count_notice(void *context, const struct key *over, struct bytes body,
	struct writer *response)
{
	ck_assert_uint_eq(over->number, 1);
	write_raw(response, body);
	++*(size_t *)context;
	return true;
}

static struct bytes
seal_notice(uint64_t token, struct address *ret_to)
{
	return sealer_seal_notice(ends[0].sealer, ends[1].start, token,
		bytes_of_string("notice"), now_us, ret_to);
}

START_TEST(a_notice_needs_a_session_and_counts_once)
{
	size_t counts[2] = {0};
	struct address to;
	size_t notice;

	ck_assert_uint_eq(seal_notice(7, &to).len, 0);
	meet(0, 1);
	sealer_on_notice(ends[0].sealer, count_notice, &counts[0]);
	record(&ends[0].address, &ends[1].address, seal_notice(7, &to));
	deliver_all();
	ck_assert_uint_eq(sealer_response_of(ends[0].sealer, ends[1].start), 0);

	sealer_on_notice(ends[1].sealer, count_notice, &counts[1]);
	notice = sent_count;
	record(&ends[0].address, &ends[1].address, seal_notice(8, &to));
	deliver_all();
	deliver(notice);
	deliver_all();
	ck_assert(address_equal(&to, &ends[1].address));
	ck_assert_uint_eq(sealer_response_of(ends[0].sealer, ends[1].start), 8);
	ck_assert_uint_eq(counts[0], 1);
	ck_assert_uint_eq(counts[1], 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sealer");
	TCase *tests = add_case(suite, "sealer");

	tcase_add_checked_fixture(tests, ends_set_up, ends_tear_down);
	tcase_add_test(tests, the_first_datagram_is_the_third_packet);
	tcase_add_test(tests, the_header_is_that_of_the_sender);
	tcase_add_test(tests, the_largest_datagram_arrives);
	tcase_add_loop_test(
		tests, the_first_datagram_survives_a_long_round_trip, 0, 16);
	tcase_add_test(tests, a_late_response_releases_nothing);
	tcase_add_test(tests, a_datagram_whose_init_was_lost_is_not_delivered_late);
	tcase_add_test(tests, a_burst_waits_for_one_handshake);
	tcase_add_test(tests, a_full_queue_loses_the_oldest_datagrams);
	tcase_add_loop_test(
		tests, the_loss_of_any_handshake_packet_costs_one_datagram, 0, 3);
	tcase_add_test(tests, a_repeated_init_costs_no_second_key_exchange);
	tcase_add_test(tests, a_session_is_confirmed_by_a_much_later_packet);
	tcase_add_test(tests, the_responder_sends_no_data_before_the_third_packet);
	tcase_add_loop_test(tests, both_sides_may_begin_at_once, 0, 20);
	tcase_add_test(tests, a_node_can_reach_itself);
	tcase_add_test(tests, nothing_counts_twice);
	tcase_add_test(tests, a_replay_from_before_the_window_is_dropped);
	tcase_add_loop_test(tests, a_recording_counts_for_no_later_start, 0, 2);
	tcase_add_test(tests, what_was_sent_to_others_does_not_count);
	tcase_add_test(tests, nobody_gets_more_than_came_from_its_address);
	tcase_add_loop_test(tests, any_change_is_noticed, 0, 3);
	tcase_add_test(tests, another_key_and_open_datagrams_are_told_apart);
	tcase_add_loop_test(
		tests, a_legacy_datagram_is_counted_and_a_probe_of_0_7_is_not, 0, 2);
	tcase_add_test(tests, replayed_inits_cost_bounded_work_and_block_no_join);
	tcase_add_test(tests, forged_cookies_block_nothing_and_cause_one_packet);
	tcase_add_test(tests, forged_requests_end_no_session_and_cause_one_handshake);
	tcase_add_test(tests, a_packet_from_elsewhere_does_not_count);
	tcase_add_test(tests, a_new_nat_port_loses_no_datagram);
	tcase_add_test(tests, a_load_balancer_may_choose_another_backend);
	tcase_add_test(
		tests, a_peer_may_send_from_another_address_also_after_a_restart);
	tcase_add_loop_test(
		tests, a_faster_response_from_elsewhere_blocks_no_join, 0, 2);
	tcase_add_test(tests, a_restart_costs_one_datagram);
	tcase_add_test(tests, a_late_packet_of_a_former_start_costs_one_datagram);
	tcase_add_test(tests, sessions_and_replay_windows_survive_a_reload);
	tcase_add_test(tests, a_truncated_handover_only_costs_handshakes);
	tcase_add_loop_test(tests, who_was_put_back_with_its_memory_learns_it, 0, 3);
	tcase_add_test(tests, a_clone_is_noticed_by_its_original);
	tcase_add_test(tests, a_session_is_replaced_within_a_day_without_loss);
	tcase_add_loop_test(tests, the_keys_of_a_session_are_gone_after_a_day, 0, 2);
	tcase_add_test(tests, a_new_key_comes_in_a_session_and_gets_its_own);
	tcase_add_test(tests, a_received_key_is_wiped_from_the_packet_buffer);
	tcase_add_test(tests, a_manually_added_key_is_not_sent);
	tcase_add_test(tests, a_key_that_is_not_on_disk_is_not_counted_on);
	tcase_add_test(tests,
		a_key_that_the_other_one_has_is_used_while_a_better_one_is_written);
	tcase_add_test(tests, a_staged_key_is_used_once_a_peer_uses_it);
	tcase_add_loop_test(tests, a_session_ends_with_its_key, 0, 2);
	tcase_add_test(tests, who_repeats_a_packet_keeps_nobody_from_a_new_key);
	tcase_add_test(tests, a_notice_needs_a_session_and_counts_once);
	return run_suite(suite);
}
