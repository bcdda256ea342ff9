/* SPDX-License-Identifier: MIT */
/*
 * When the format of releases 0.2 and 0.3 is used. The test plays a host of these, at
 * the address and with the start of end 1; tests/compat runs the real ones.
 */
#include "seal/compat_datagrams.h"

#include "base/now.h"
#include "base/pack.h"
#include "seal/compat_packet.h"
#include "seal/peer_control.h"
#include "seal/session.h"

#include "run.h"
#include "sealers.h"

static const char ping[] = "a ping has 21 bytes..";

static uint64_t old_number = 1000;

static void
old_sends_to(uint16_t to, enum packet_kind kind, struct bytes body)
{
	uint8_t room[SEALER_DATAGRAM_SIZE_MAX];
	const struct packet packet = {
		.kind = kind,
		.key = keyring_best(ends[1].keyring),
		.to = to,
		.start = ends[1].start,
		.number = ++old_number,
		.body = body,
	};

	record(&ends[1].address, &ends[0].address,
		packet_seal(&packet, room, sizeof(room)));
}

static void
old_sends(enum packet_kind kind, struct bytes body)
{
	old_sends_to(packet_to(ends[0].start), kind, body);
}

static void
old_says(const char *text)
{
	old_sends(COMPAT_DATAGRAM, bytes_of_string(text));
}

/* Returns the last packet that was sent, which must have this control type. The reader
 * is behind the type. */
static struct reader
last_control(enum control_type type)
{
	static uint8_t room[SEALER_DATAGRAM_SIZE_MAX];
	struct packet packet;
	struct reader reader;

	ck_assert_int_eq(packet_open(ends[1].keyring, recorded_bytes(sent_count - 1),
				 room, sizeof(room), &packet),
		ERR_OK);
	ck_assert_int_eq(packet.kind, COMPAT_CONTROL);
	reader = reader_of(packet.body);
	ck_assert_uint_eq(read_u8(&reader), type);
	return reader;
}

/* Answers a challenge, or receives a datagram. */
static void
old_receives(struct bytes bytes)
{
	uint8_t room[SEALER_DATAGRAM_SIZE_MAX];
	uint8_t answer[COMPAT_PADDED_SIZE];
	struct writer writer = writer_of(answer, sizeof(answer));
	struct packet packet;
	struct reader reader;

	if (packet_open(ends[1].keyring, bytes, room, sizeof(room), &packet) != ERR_OK)
		return;
	ends[1].received_count += packet.kind == COMPAT_DATAGRAM;
	reader = reader_of(packet.body);
	if (packet.kind != COMPAT_CONTROL || read_u8(&reader) != CONTROL_ASK)
		return;
	write_u8(&writer, CONTROL_ANSWER);
	write_u64(&writer, read_u64(&reader));
	write_varint(&writer, 1);
	old_sends(COMPAT_CONTROL, writer_bytes(&writer));
}

static void
deliver_one_with_old(void)
{
	size_t place = delivered_count++;

	if (address_equal(&recorded[place].to, &ends[1].address))
		old_receives(recorded_bytes(place));
	else
		deliver(place);
}

static void
deliver_with_old(void)
{
	while (delivered_count < sent_count)
		deliver_one_with_old();
}

static void
meet_old(void)
{
	ends[0].level = 2;
	say(0, 1, ping);
	deliver_with_old();
	ck_assert_uint_eq(ends[1].received_count, 1);
	now_us += SECOND_US;
}

/* The host reloads into this release. */
static void
upgrade(void)
{
	end_restart(1, ends[1].start);
	sealer_go_on(ends[1].sealer, old_number);
}

static size_t
count_old(size_t first)
{
	return count_type(first, COMPAT_DATAGRAM) + count_type(first, COMPAT_CONTROL);
}

/* --- with older releases --- */

START_TEST(a_member_of_an_older_release_gets_only_its_format)
{
	meet_old();
	ck_assert_uint_eq(sent_count, 3);
	old_says("back");
	deliver_with_old();
	assert_heard(0, 1, "back");
	ck_assert_uint_eq(count_old(0), sent_count);
	ck_assert_int_eq(sealer_stream_offer(ends[0].sealer, &ends[1].address),
		STREAM_LEGACY_FIRST);
}
END_TEST

START_TEST(an_unknown_address_is_challenged_when_it_ignores_noise)
{
	ends[0].level = 0;
	say(0, 1, ping);
	ck_assert_uint_eq(count_old(0), 0);
	now_us += 200 * MS_US;
	say(0, 1, ping);
	deliver_with_old();
	ck_assert_uint_eq(ends[1].received_count, 1);
}
END_TEST

START_TEST(an_older_release_counts_once_it_has_answered)
{
	old_says(ping);
	deliver_one_with_old();
	ck_assert_uint_eq(ends[0].received_count, 0);
	ck_assert_uint_le(recorded[1].len, recorded[0].len);
	deliver_with_old();
	deliver(0);
	deliver(2);
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(a_recording_of_an_older_release_counts_for_no_later_start)
{
	old_says(ping);
	deliver_with_old();
	end_restart(0, 10);
	for (size_t i = 0, count = sent_count; i < count; i++)
		if (address_equal(&recorded[i].to, &ends[0].address))
			deliver(i);
	deliver_with_old();
	ck_assert_uint_eq(ends[0].received_count, 0);
	ck_assert_uint_eq(ends[0].sought_count, 1);
}
END_TEST

/* A first datagram names no recipient, so only the challenge prevents its replay. */
START_TEST(a_response_to_an_earlier_challenge_proves_nothing)
{
	old_sends_to(TO_ANYBODY, COMPAT_DATAGRAM, bytes_of_string(ping));
	deliver_with_old();
	assert_heard(0, 1, ping);
	end_restart(0, 10);
	deliver(0);
	deliver(2);
	ck_assert_uint_eq(ends[0].received_count, 0);
}
END_TEST

START_TEST(the_setting_refuses_an_older_release)
{
	size_t first;

	meet_old();
	ends[0].refuses_legacy = true;
	end_reload(0);
	first = sent_count;
	for (size_t i = 0; i < 3; i++) {
		now_us += SECOND_US;
		say(0, 1, ping);
		old_says(ping);
		deliver_with_old();
	}
	ck_assert_uint_eq(count_old(first), 3);
	ck_assert_uint_eq(ends[0].received_count, 0);
	ck_assert_uint_eq(drop_count(0, SEAL_DROP_LEGACY), 3);
	ck_assert_int_eq(sealer_stream_offer(ends[0].sealer, &ends[1].address),
		STREAM_NOISE_ONLY);
}
END_TEST

/* --- the guarantees of the old format --- */

START_TEST(a_short_first_datagram_arrives)
{
	ends[0].level = 2;
	say(0, 1, ping + _i);
	deliver_with_old();
	ck_assert_uint_eq(ends[1].received_count, 1);
}
END_TEST

/* The parameter is the round trip in seconds. */
START_TEST(the_first_datagram_waits_8_s_for_the_answer)
{
	old_says(ping);
	deliver_one_with_old();
	now_us += (uint64_t)_i * SECOND_US;
	deliver_with_old();
	ck_assert_uint_eq(ends[0].received_count, _i <= 8);
}
END_TEST

START_TEST(packets_from_before_the_answer_do_not_count)
{
	old_says("recorded long ago");
	lose_all();
	old_says(ping);
	deliver_with_old();
	deliver(0);
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(a_replayed_answer_releases_nothing)
{
	old_says(ping);
	deliver_with_old();
	/* The sender dies after a first packet to another host, which is redirected. */
	now_us += SECOND_US;
	old_sends_to(TO_ANYBODY, COMPAT_DATAGRAM, bytes_of_string(ping));
	deliver(sent_count - 1);
	deliver(2);
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(what_was_sent_to_others_does_not_count)
{
	meet_old();
	old_sends_to(packet_to(ends[2].start), COMPAT_DATAGRAM, bytes_of_string(ping));
	deliver_with_old();
	ck_assert_uint_eq(ends[0].received_count, 0);
	ck_assert_uint_eq(drop_count(0, SEAL_DROP_UNPROVED), 1);
}
END_TEST

/* The parameter is the length of the body. */
START_TEST(nobody_gets_more_than_came_from_its_address)
{
	const uint8_t body[2 * COMPAT_PADDED_SIZE] = {CONTROL_ASK};

	for (size_t i = 0; i < 2; i++) {
		size_t place = sent_count;

		old_sends(i == 0 ? COMPAT_DATAGRAM : COMPAT_CONTROL,
			bytes_of(body, (size_t)_i));
		deliver(place);
		ck_assert_uint_le(sent_count, place + 2);
		ck_assert_uint_le(recorded[sent_count - 1].len, recorded[place].len);
	}
	ck_assert(_i < COMPAT_PADDED_SIZE || sent_count == 4);
}
END_TEST

START_TEST(any_change_is_noticed)
{
	size_t place;

	meet_old();
	place = sent_count;
	old_says(ping);
	for (size_t i = 0; i < recorded[place].len; i++) {
		recorded[place].data[i] ^= 0x10;
		deliver(place);
		recorded[place].data[i] ^= 0x10;
	}
	ck_assert_uint_eq(ends[0].received_count, 0);
	deliver(place);
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(another_address_has_to_be_proved)
{
	meet_old();
	ends[1].address.port++;
	old_says(ping);
	deliver_one_with_old();
	ck_assert_uint_eq(ends[0].received_count, 0);
	deliver_with_old();
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(who_repeats_a_packet_elsewhere_uses_up_no_challenge)
{
	old_says(ping);
	record(&ends[2].address, &ends[0].address, recorded_bytes(0));
	deliver(1);
	ck_assert_uint_eq(sent_count, 3);
	lose_all();
	deliver(0);
	deliver_with_old();
	assert_heard(0, 1, ping);
}
END_TEST

START_TEST(a_restored_snapshot_is_told_how_far_it_had_counted)
{
	struct reader reader;

	meet_old();
	for (size_t i = 0; i < 20; i++)
		old_says(ping);
	deliver_with_old();
	old_number -= 10;
	old_says("after the restore");
	deliver_with_old();
	assert_heard(0, 20, ping);
	reader = last_control(CONTROL_REACHED);
	ck_assert_uint_eq(read_varint(&reader), old_number + 9);
}
END_TEST

START_TEST(a_late_packet_of_a_former_start_is_undone_by_a_challenge)
{
	uint8_t ask[COMPAT_PADDED_SIZE] = {CONTROL_ASK};
	struct reader reader;
	size_t late;

	meet_old();
	late = delivered_count++;
	old_says("from the old start");
	ends[1].start = 11;
	old_says(ping);
	deliver_with_old();
	deliver(late);
	assert_heard(0, 2, "from the old start");
	/* The new start challenges the sender of a packet for the old one. */
	old_sends(COMPAT_CONTROL, bytes_of(ask, sizeof(ask)));
	deliver_with_old();
	reader = last_control(CONTROL_ANSWER);
	(void)read_u64(&reader);
	(void)read_varint(&reader);
	ck_assert_uint_eq(reader_left(&reader), 8);
}
END_TEST

START_TEST(a_new_key_is_sent_under_the_old_one)
{
	const struct key *key;
	struct reader reader;

	meet_old();
	key = end_add_key(0, 2, KEY_SHARED);
	say(0, 1, ping);
	old_says(ping);
	deliver_with_old();
	ck_assert_uint_eq(ends[1].received_count, 2);
	reader = last_control(CONTROL_KEY);
	ck_assert_uint_eq(read_u32(&reader), 2);
	ck_assert_uint_eq(read_u64(&reader), key->name);
	(void)end_add_key(1, 2, KEY_SHARED);
	old_says(ping);
	deliver_with_old();
	ck_assert_uint_eq(sealer_key_of(ends[0].sealer, ends[1].start), key->name);
}
END_TEST

START_TEST(a_key_that_is_not_on_disk_gets_no_reply)
{
	const struct key *key = end_add_key(1, 2, KEY_SHARED);

	ck_assert_int_eq(
		keyring_add(ends[0].keyring, 2, KEY_SHARED, key->secret), ERR_OK);
	old_says(ping);
	deliver_with_old();
	ck_assert_uint_eq(sent_count, 1);
	keyring_keep(ends[0].keyring);
	old_says(ping);
	deliver_with_old();
	assert_heard(0, 1, ping);
}
END_TEST

/* --- between nodes that have Noise --- */

/* The parameter says whether they have had a session. */
START_TEST(silence_causes_no_fallback)
{
	if (_i == 1)
		meet(0, 1);
	for (size_t i = 0; i < 50; i++) {
		now_us += 3600 * SECOND_US;
		say(0, 1, ping);
	}
	ck_assert_uint_eq(count_old(0), 0);
	ck_assert_int_eq(sealer_stream_offer(ends[0].sealer, &ends[1].address),
		STREAM_NOISE_ONLY);
}
END_TEST

/* The parameter is the level that both wrongly assume. */
START_TEST(dropping_all_noise_packets_gets_no_data_in_the_old_format)
{
	ends[0].level = ends[1].level = (unsigned)_i;
	for (size_t i = 0; i < 20; i++) {
		now_us += SECOND_US;
		say(i % 2, 1 - i % 2, ping);
		for (; delivered_count < sent_count; delivered_count++)
			if (recorded[delivered_count].data[0] < PACKET_INIT)
				deliver(delivered_count);
	}
	ck_assert_uint_gt(count_type(0, COMPAT_CONTROL), 0);
	ck_assert_uint_eq(count_type(0, COMPAT_DATAGRAM), 0);
}
END_TEST

/* As after a cluster was stopped, upgraded and started. */
START_TEST(nodes_that_take_each_other_for_older_use_noise)
{
	ends[0].level = ends[1].level = 2;
	ends[1].refuses_legacy = _i == 1;
	end_restart(1, 11);
	say(0, 1, ping);
	deliver_all();
	assert_heard(1, 1, ping);
	ck_assert_uint_eq(count_type(0, COMPAT_DATAGRAM), 0);
}
END_TEST

/* --- a reload changes the release, and keeps the start --- */

START_TEST(an_upgrade_costs_one_datagram)
{
	meet_old();
	ends[1].refuses_legacy = _i == 1;
	upgrade();
	say(0, 1, "in the old format");
	deliver_all();
	say(0, 1, "in a session");
	deliver_all();
	assert_heard(1, 1, "in a session");
	ck_assert_uint_eq(count_type(0, COMPAT_DATAGRAM), 2);
}
END_TEST

START_TEST(an_announced_upgrade_ends_the_old_format_at_once)
{
	size_t first;

	meet_old();
	first = sent_count;
	ends[0].level = 3;
	say(0, 1, ping);
	ck_assert_uint_eq(count_old(first), 0);
}
END_TEST

START_TEST(an_answer_from_before_an_upgrade_does_not_undo_it)
{
	size_t late;

	old_says(ping);
	deliver_one_with_old();
	deliver_one_with_old();
	late = delivered_count++;
	upgrade();
	meet(1, 0);
	deliver(late);
	say(0, 1, ping);
	deliver_all();
	assert_heard(1, 1, ping);
	ck_assert_uint_eq(count_type(late, COMPAT_DATAGRAM), 0);
}
END_TEST

START_TEST(a_snapshot_from_before_an_upgrade_learns_that_it_was_restored)
{
	struct reader reader;

	sealer_go_on(ends[1].sealer, old_number + 5000);
	meet(1, 0);
	old_says(ping);
	deliver_with_old();
	reader = last_control(CONTROL_REACHED);
	ck_assert_uint_eq(read_varint(&reader), sealer_number(ends[1].sealer));
}
END_TEST

START_TEST(the_old_format_ends_when_another_start_may_be_at_the_address)
{
	size_t first;

	meet_old();
	first = sent_count;
	/* The member has restarted with level 3; or it has died since. */
	ends[0].knows_starts = false;
	ends[0].level = _i == 0 ? 3 : 0;
	now_us += _i == 0 ? 0 : 10 * SECOND_US;
	say(0, 1, ping);
	ck_assert_uint_eq(count_old(first), 0);
	ck_assert_uint_eq(count_type(first, PACKET_INIT), 1);
}
END_TEST

START_TEST(a_downgrade_is_noticed_by_its_packets)
{
	meet(0, 1);
	old_says(ping);
	deliver_with_old();
	assert_heard(0, 1, ping);
	/* Its member record still says level 3. */
	say(0, 1, ping);
	say(0, 1, ping);
	deliver_with_old();
	ck_assert_uint_eq(ends[1].received_count, 2);
}
END_TEST

/* The parameter: 0 if the member is dead, 1 if its record announces the downgrade. */
START_TEST(a_silent_downgrade_costs_one_datagram)
{
	meet(0, 1);
	now_us += 10 * SECOND_US;
	ends[0].level = 2 * (unsigned)_i;
	for (size_t i = 0; i < 2; i++) {
		say(0, 1, ping);
		deliver_with_old();
	}
	ck_assert_uint_eq(ends[1].received_count, 1);
}
END_TEST

START_TEST(an_absent_peer_gets_the_old_format_less_often)
{
	size_t first;

	ends[0].level = 0;
	say(0, 1, "ping");
	now_us += 30 * SECOND_US;
	first = sent_count;
	for (int i = 0; i < 8; i++) {
		say(0, 1, "ping");
		now_us += 250 * MS_US;
	}
	ck_assert_uint_eq(count_type(first, PACKET_INIT), 8);
	ck_assert_uint_eq(count_type(first, COMPAT_CONTROL), 2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("compat_datagrams");
	TCase *tests = add_case(suite, "compat_datagrams");

	tcase_add_checked_fixture(tests, ends_set_up, ends_tear_down);
	tcase_add_test(tests, a_member_of_an_older_release_gets_only_its_format);
	tcase_add_test(tests, an_unknown_address_is_challenged_when_it_ignores_noise);
	tcase_add_test(tests, an_older_release_counts_once_it_has_answered);
	tcase_add_test(
		tests, a_recording_of_an_older_release_counts_for_no_later_start);
	tcase_add_test(tests, a_response_to_an_earlier_challenge_proves_nothing);
	tcase_add_test(tests, the_setting_refuses_an_older_release);
	tcase_add_loop_test(tests, a_short_first_datagram_arrives, 0, sizeof(ping));
	tcase_add_loop_test(tests, the_first_datagram_waits_8_s_for_the_answer, 0, 12);
	tcase_add_test(tests, packets_from_before_the_answer_do_not_count);
	tcase_add_test(tests, a_replayed_answer_releases_nothing);
	tcase_add_test(tests, what_was_sent_to_others_does_not_count);
	tcase_add_loop_test(tests, nobody_gets_more_than_came_from_its_address, 0,
		2 * COMPAT_PADDED_SIZE);
	tcase_add_test(tests, any_change_is_noticed);
	tcase_add_test(tests, another_address_has_to_be_proved);
	tcase_add_test(tests, who_repeats_a_packet_elsewhere_uses_up_no_challenge);
	tcase_add_test(tests, a_restored_snapshot_is_told_how_far_it_had_counted);
	tcase_add_test(tests, a_late_packet_of_a_former_start_is_undone_by_a_challenge);
	tcase_add_test(tests, a_new_key_is_sent_under_the_old_one);
	tcase_add_test(tests, a_key_that_is_not_on_disk_gets_no_reply);
	tcase_add_loop_test(tests, silence_causes_no_fallback, 0, 2);
	tcase_add_loop_test(
		tests, dropping_all_noise_packets_gets_no_data_in_the_old_format, 0, 3);
	tcase_add_loop_test(
		tests, nodes_that_take_each_other_for_older_use_noise, 0, 2);
	tcase_add_loop_test(tests, an_upgrade_costs_one_datagram, 0, 2);
	tcase_add_test(tests, an_announced_upgrade_ends_the_old_format_at_once);
	tcase_add_test(tests, an_answer_from_before_an_upgrade_does_not_undo_it);
	tcase_add_test(tests, a_downgrade_is_noticed_by_its_packets);
	tcase_add_loop_test(tests, a_silent_downgrade_costs_one_datagram, 0, 2);
	tcase_add_test(tests, an_absent_peer_gets_the_old_format_less_often);
	tcase_add_test(
		tests, a_snapshot_from_before_an_upgrade_learns_that_it_was_restored);
	tcase_add_loop_test(tests,
		the_old_format_ends_when_another_start_may_be_at_the_address, 0, 2);
	return run_suite(suite);
}
