/* SPDX-License-Identifier: MIT */
#include "seal/sealer.h"

#include <string.h>

#include <sodium.h>

#include "base/now.h"
#include "base/pack.h"
#include "wire/limits.h"

#include "run.h"

#define SIDE_COUNT 3
#define QUEUE_COUNT 64

/* A node's side of the wire: what it hands out goes to the others at once. */
struct side {
	struct keyring *keyring;
	struct sealer *sealer;
	struct seal_drops drops[SEAL_DROP_COUNT];
	struct header header;
	struct address address;
	size_t received_count;
	uint8_t last[WIRE_DATAGRAM_SIZE_MAX];
	size_t last_len;
};

struct wired {
	size_t from;
	size_t to;
	size_t len;
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX];
};

static const uint8_t secret[KEY_SECRET_SIZE] = {1, 2, 3};
static struct side sides[SIDE_COUNT];
static struct wired queue[QUEUE_COUNT]; /* all that was sent, in order */
static size_t sent_count;
static size_t delivered_count;
static uint64_t now_us;

static void
start_side(size_t index, uint64_t start)
{
	struct side *side = &sides[index];

	sealer_free(side->sealer);
	side->header = (struct header){.version = WIRE_VERSION,
		.cluster = header_cluster("test"),
		.sender = start};
	side->address = (struct address){
		.family = 4, .ip = {192, 0, 2, (uint8_t)index}, .port = 7117};
	memset(side->drops, 0, sizeof(side->drops));
	side->sealer = sealer_new(side->keyring, &side->header, 8, side->drops);
	side->received_count = 0;
}

static void
set_up(void)
{
	now_us = 100 * SECOND_US;
	sent_count = 0;
	delivered_count = 0;
	for (size_t i = 0; i < SIDE_COUNT; i++) {
		sides[i].keyring = keyring_new("test");
		ck_assert_int_eq(
			keyring_add(sides[i].keyring, 1, KEY_SHARED, secret), ERR_OK);
		keyring_keep(sides[i].keyring);
		start_side(i, i + 1);
	}
}

static void
tear_down(void)
{
	for (size_t i = 0; i < SIDE_COUNT; i++) {
		sealer_free(sides[i].sealer);
		sides[i].sealer = NULL;
		keyring_free(sides[i].keyring);
	}
}

static void
put(size_t from, size_t to, struct bytes packet)
{
	struct wired *wired = &queue[sent_count++];

	ck_assert_uint_lt(sent_count, QUEUE_COUNT);
	*wired = (struct wired){.from = from, .to = to, .len = packet.len};
	memcpy(wired->data, packet.data, packet.len);
}

/* Sends a datagram with that text. */
static void
say(size_t from, size_t to, const char *text)
{
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	const struct bytes *packets;
	size_t count;

	header_write(&writer, &sides[from].header);
	write_raw(&writer, bytes_of_string(text));
	count = sealer_seal(sides[from].sealer, &sides[to].address,
		writer_bytes(&writer), now_us, &packets);
	for (size_t i = 0; i < count; i++)
		put(from, to, packets[i]);
}

static void
take(struct side *side, struct bytes datagram)
{
	if (datagram.len == 0)
		return;
	side->received_count++;
	memcpy(side->last, datagram.data, datagram.len);
	side->last_len = datagram.len;
}

/* Delivers one packet of the wire, which stays there as a recording. */
static void
deliver(size_t index)
{
	struct wired wired = queue[index];
	struct side *to = &sides[wired.to];
	const struct address *from = &sides[wired.from].address;
	struct opened opened;
	struct address held_from;
	struct bytes held;

	sealer_open(to->sealer, from, bytes_of(wired.data, wired.len), now_us, &opened);
	if (opened.reply.len > 0)
		put(wired.to, wired.from, opened.reply);
	take(to, opened.datagram);
	while (sealer_next_held(to->sealer, &held_from, &held)) {
		ck_assert(address_equal(&held_from, from));
		take(to, held);
	}
}

static void
deliver_all(void)
{
	while (delivered_count < sent_count)
		deliver(delivered_count++);
}

static void
assert_heard(size_t index, size_t count, const char *text)
{
	const struct side *side = &sides[index];

	ck_assert_uint_eq(side->received_count, count);
	ck_assert_uint_eq(side->last_len, WIRE_HEADER_SIZE + strlen(text));
	ck_assert_mem_eq(side->last + WIRE_HEADER_SIZE, text, strlen(text));
}

static uint64_t
drops(size_t index, enum seal_drop why)
{
	return sides[index].drops[why].count;
}

static const char ping[] = "a ping has 21 bytes..";

START_TEST(the_first_datagram_arrives_after_a_question)
{
	say(0, 1, ping);
	ck_assert_uint_eq(sent_count, 1);
	deliver(delivered_count++);
	ck_assert_uint_eq(sides[1].received_count, 0);
	deliver_all();
	assert_heard(1, 1, ping);
	/* Both have proved to be alive now. */
	ck_assert_uint_eq(sent_count, 4);
	say(1, 0, "answer");
	say(0, 1, "more");
	deliver_all();
	ck_assert_uint_eq(sent_count, 6);
	assert_heard(0, 1, "answer");
	assert_heard(1, 2, "more");
}
END_TEST

/* Delivers what is on its way after that time, but not the replies. */
static void
deliver_after(uint64_t delay_us)
{
	size_t count = sent_count;

	now_us += delay_us;
	while (delivered_count < count)
		deliver(delivered_count++);
}

START_TEST(the_first_datagram_survives_a_long_round_trip)
{
	uint64_t one_way_us = (uint64_t)_i * 250 * MS_US;

	say(0, 1, ping);
	deliver_after(one_way_us);
	deliver_after(one_way_us);
	/* Another sender makes the receiver look for expired datagrams. */
	now_us += one_way_us;
	say(2, 1, ping);
	deliver(--sent_count);
	sent_count--;
	deliver_after(0);
	assert_heard(1, 1, ping);
	deliver_after(one_way_us);
	say(1, 0, "back");
	deliver_after(one_way_us);
	assert_heard(0, 1, "back");
}
END_TEST

START_TEST(a_late_answer_releases_nothing)
{
	say(0, 1, ping);
	deliver_after(0);
	deliver_after(0);
	deliver_after(9 * SECOND_US);
	deliver_all();
	ck_assert_uint_eq(sides[1].received_count, 0);
}
END_TEST

START_TEST(old_packets_count_only_where_they_were_sent)
{
	say(0, 2, ping);
	queue[0].to = 1;
	deliver_after(3 * SECOND_US);
	deliver_all();
	ck_assert_uint_eq(sides[1].received_count, 0);
}
END_TEST

START_TEST(a_replayed_answer_releases_nothing)
{
	size_t elsewhere;

	say(0, 1, ping);
	deliver_all();
	elsewhere = sent_count;
	say(0, 2, ping);
	/* The sender dies. */
	queue[elsewhere].to = 1;
	now_us += SECOND_US;
	deliver(elsewhere);
	deliver(2);
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(a_datagram_right_after_the_answer_is_not_lost)
{
	static const char second[] = "sent before the handshake is over";

	say(0, 1, ping);
	deliver_after(MS_US);
	deliver_after(MS_US);
	say(0, 1, second);
	deliver_all();
	assert_heard(1, 2, second);
}
END_TEST

START_TEST(a_short_first_datagram_arrives)
{
	const char *text = ping + _i;

	say(0, 1, text);
	deliver_all();
	assert_heard(1, 1, text);
	say(1, 0, text);
	deliver_after(0);
	assert_heard(0, 1, text);
}
END_TEST

START_TEST(the_header_is_that_of_the_sender)
{
	struct reader reader;
	struct header header;

	say(0, 1, ping);
	deliver_all();
	reader = reader_of(bytes_of(sides[1].last, sides[1].last_len));
	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	ck_assert_uint_eq(header.sender, sides[0].header.sender);
	ck_assert_uint_eq(header.cluster, sides[0].header.cluster);
}
END_TEST

START_TEST(nothing_counts_twice)
{
	say(0, 1, ping);
	say(0, 1, "second");
	deliver_all();
	for (size_t i = 0; i < delivered_count; i++)
		if (queue[i].to == 1)
			deliver(i);
	assert_heard(1, 2, "second");
	ck_assert_uint_gt(drops(1, SEAL_DROP_REPEATED), 0);
}
END_TEST

START_TEST(a_recording_counts_for_no_later_start)
{
	size_t recorded_count;

	say(0, 1, ping);
	say(1, 0, ping);
	deliver_all();
	recorded_count = sent_count;

	/* Both go on under new starts. */
	start_side(0, 10);
	start_side(1, 11);
	now_us += 5 * SECOND_US;
	for (size_t i = 0; i < recorded_count; i++)
		deliver(i);
	deliver_all();
	ck_assert_uint_eq(sides[0].received_count, 0);
	ck_assert_uint_eq(sides[1].received_count, 0);
}
END_TEST

START_TEST(old_packets_of_a_living_start_do_not_count_after_a_restart)
{
	say(0, 1, ping);
	deliver_all();
	start_side(1, 11);
	now_us += 5 * SECOND_US;
	deliver(0);
	deliver_all();
	ck_assert_uint_eq(sides[1].received_count, 0);
	say(0, 1, "new");
	deliver_all();
	assert_heard(1, 1, "new");
}
END_TEST

START_TEST(nobody_gets_more_than_came_from_its_address)
{
	static const char *const texts[] = {"", "1", "12345678", ping};

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		size_t before = sent_count;

		start_side(0, 100 + i);
		start_side(1, 200 + i);
		say(0, 1, texts[i]);
		/* Each packet by itself, the shortest first. */
		for (size_t j = sent_count; j-- > before;) {
			size_t replies = sent_count;

			deliver(j);
			for (size_t k = replies; k < sent_count; k++)
				ck_assert_uint_le(queue[k].len, queue[j].len);
		}
		delivered_count = sent_count;
	}
}
END_TEST

START_TEST(what_was_changed_is_dropped)
{
	say(0, 1, ping);
	deliver_all();
	sent_count = 1;
	for (size_t i = 0; i < queue[0].len; i++) {
		say(0, 1, ping);
		queue[1].data[i] ^= 0x10;
		deliver(1);
		sent_count = 1;
	}
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(another_key_and_open_datagrams_are_told_apart)
{
	static const uint8_t other[KEY_SECRET_SIZE] = {9};
	const struct key *key = keyring_at(sides[0].keyring, 0);

	keyring_remove(sides[0].keyring, key->name);
	ck_assert_int_eq(keyring_add(sides[0].keyring, 1, KEY_SHARED, other), ERR_OK);
	keyring_keep(sides[0].keyring);
	say(0, 1, ping);
	deliver_all();
	ck_assert_uint_eq(drops(1, SEAL_DROP_FOREIGN), 1);
	queue[0].data[0] = WIRE_VERSION;
	deliver(0);
	ck_assert_uint_eq(drops(1, SEAL_DROP_OPEN), 1);
	ck_assert_uint_eq(sent_count, 1);
}
END_TEST

START_TEST(who_was_put_back_with_its_memory_learns_it)
{
	for (size_t i = 0; i < 20; i++)
		say(0, 1, ping);
	deliver_all();
	/* The same start again, which counts from the beginning. */
	start_side(0, 1);
	for (size_t i = 0; i < 2; i++) {
		ck_assert(!sealer_was_put_back(sides[0].sealer));
		now_us += 2 * SECOND_US;
		say(0, 1, ping);
		deliver_all();
	}
	ck_assert(sealer_was_put_back(sides[0].sealer));
	ck_assert(!sealer_was_put_back(sides[1].sealer));
	/* It is heard again at once. */
	say(0, 1, "back");
	deliver_all();
	assert_heard(1, 21, "back");
}
END_TEST

START_TEST(another_address_has_to_be_proved)
{
	struct address own = sides[0].address;

	say(0, 1, ping);
	deliver_all();

	/* Somebody has caught a packet and sends it from elsewhere. */
	say(0, 1, "caught");
	sides[0].address.ip[0]++;
	deliver(delivered_count);
	delivered_count = sent_count;
	assert_heard(1, 1, ping);

	/* The host really moves. */
	now_us += 1 * SECOND_US;
	say(0, 1, "from a new address");
	deliver_all();
	assert_heard(1, 3, "from a new address");
	sides[0].address = own;
	say(0, 1, "from the old one");
	deliver_all();
	assert_heard(1, 4, "from the old one");
}
END_TEST

START_TEST(what_was_sent_to_others_does_not_count)
{
	say(0, 1, ping);
	say(0, 2, ping);
	deliver_all();
	say(0, 2, "for another one");
	queue[delivered_count].to = 1;
	deliver_all();
	assert_heard(1, 1, ping);
	ck_assert_uint_eq(drops(1, SEAL_DROP_UNPROVED), 1);
}
END_TEST

START_TEST(who_repeats_a_packet_elsewhere_uses_up_no_question)
{
	say(0, 1, ping);
	put(2, 1, bytes_of(queue[0].data, queue[0].len));
	deliver(1);
	ck_assert_uint_eq(sent_count, 3);
	delivered_count = 3;
	deliver(0);
	deliver_all();
	assert_heard(1, 1, ping);
}
END_TEST

START_TEST(who_repeats_a_packet_keeps_nobody_from_a_new_key)
{
	size_t repeated;

	say(1, 0, ping);
	deliver_all();
	repeated = sent_count;
	say(1, 0, ping);
	deliver_all();
	ck_assert_int_eq(keyring_make(sides[0].keyring), ERR_OK);
	keyring_keep(sides[0].keyring);
	now_us += 2 * SECOND_US;
	deliver(repeated);
	ck_assert_uint_eq(sent_count, repeated + 2);
	say(1, 0, ping);
	deliver_all();
	ck_assert(sealer_has_new_key(sides[1].sealer));
}
END_TEST

START_TEST(a_new_start_is_learnt_from_its_question)
{
	say(0, 1, ping);
	deliver_all();
	start_side(1, 11);
	say(0, 1, "this goes to the old start");
	deliver_all();
	ck_assert_uint_eq(sides[1].received_count, 0);
	say(0, 1, "to the new one");
	deliver_all();
	assert_heard(1, 1, "to the new one");
}
END_TEST

START_TEST(a_late_packet_of_a_former_start_costs_one_datagram)
{
	size_t late;

	say(1, 0, ping);
	deliver_all();
	late = delivered_count++;
	say(1, 0, "from the old start");
	start_side(1, 11);
	say(1, 0, ping);
	deliver_all();
	deliver(late);
	assert_heard(0, 3, "from the old start");
	say(0, 1, "this goes to the old start");
	deliver_all();
	say(0, 1, "to the new one");
	deliver_all();
	assert_heard(1, 1, "to the new one");
}
END_TEST

START_TEST(a_new_key_comes_over_the_old_one)
{
	say(0, 1, ping);
	deliver_all();
	ck_assert_int_eq(keyring_make(sides[0].keyring), ERR_OK);
	keyring_keep(sides[0].keyring);
	say(0, 1, "still the old one");
	deliver_all();
	assert_heard(1, 2, "still the old one");
	say(1, 0, "answer");
	deliver_all();
	ck_assert(sealer_has_new_key(sides[1].sealer));
	/* It is not used before it is on disk. */
	say(1, 0, "between");
	deliver_all();
	assert_heard(0, 2, "between");
	keyring_keep(sides[1].keyring);
	say(1, 0, "under the new one");
	deliver_all();
	assert_heard(0, 3, "under the new one");
	ck_assert_uint_eq(sealer_key_of(sides[0].sealer, 2),
		keyring_best(sides[0].keyring)->name);
	/* The third one is not known to have it, and gets both. */
	say(0, 2, ping);
	deliver_all();
	assert_heard(2, 1, ping);
}
END_TEST

START_TEST(a_key_that_the_other_one_has_is_used_while_a_better_one_is_written)
{
	static const uint8_t second[KEY_SECRET_SIZE] = {2};
	static const uint8_t third[KEY_SECRET_SIZE] = {3};
	static const uint8_t fourth[KEY_SECRET_SIZE] = {4};
	struct keyring *keyring = sides[0].keyring;

	say(0, 1, ping);
	deliver_all();
	/* Both have been given another key, and the first one takes none now. */
	ck_assert_int_eq(keyring_add(keyring, 3, KEY_SHARED, third), ERR_OK);
	keyring_keep(keyring);
	ck_assert_int_eq(keyring_add(keyring, 4, KEY_SHARED, fourth), ERR_OK);
	ck_assert_int_eq(keyring_add(sides[1].keyring, 2, KEY_SHARED, second), ERR_OK);
	keyring_keep(sides[1].keyring);
	say(1, 0, "a question that is long enough to be answered with a key");
	deliver_all();
	ck_assert(sealer_has_new_key(sides[1].sealer));
	say(1, 0, "between");
	deliver_all();
	assert_heard(0, 2, "between");
}
END_TEST

START_TEST(a_key_that_is_not_on_disk_is_not_counted_on)
{
	static const char long_text[] =
		"this leaves room for a question in the answer to a question";
	uint64_t old = keyring_best(sides[1].keyring)->name;

	say(0, 1, ping);
	deliver_all();
	ck_assert_int_eq(keyring_make(sides[0].keyring), ERR_OK);
	keyring_keep(sides[0].keyring);
	say(1, 0, "answer");
	deliver_all();
	ck_assert(sealer_has_new_key(sides[1].sealer));
	/* Whoever starts now does not know which keys the others have. */
	start_side(0, 11);
	say(0, 1, long_text);
	deliver_all();
	assert_heard(1, 2, long_text);
	say(1, 0, ping);
	deliver_all();
	assert_heard(0, 1, ping);
	ck_assert_uint_eq(sealer_key_of(sides[0].sealer, 2), old);
}
END_TEST

static bool
count_notice(void *context, const struct key *over, struct bytes body,
	struct writer *response)
{
	ck_assert_uint_eq(over->number, 1);
	write_raw(response, body);
	++*(size_t *)context;
	return true;
}

START_TEST(a_notice_needs_a_proved_peer_and_counts_once)
{
	struct sealer *sealer = sides[0].sealer;
	struct bytes body = bytes_of_string("notice");
	size_t counts[2] = {0};
	struct address to;
	size_t notice;

	ck_assert_uint_eq(sealer_seal_notice(sealer, 2, 7, body, now_us, &to).len, 0);
	say(0, 1, ping);
	deliver_all();
	sealer_on_notice(sealer, count_notice, &counts[0]);
	put(0, 1, sealer_seal_notice(sealer, 2, 7, body, now_us, &to));
	deliver_all();
	ck_assert_uint_eq(sealer_response_of(sealer, 2), 0);

	sealer_on_notice(sides[1].sealer, count_notice, &counts[1]);
	notice = sent_count;
	put(0, 1, sealer_seal_notice(sealer, 2, 8, body, now_us, &to));
	deliver_all();
	deliver(notice);
	deliver_all();
	ck_assert(address_equal(&to, &sides[1].address));
	ck_assert_uint_eq(sealer_response_of(sealer, 2), 8);
	ck_assert_uint_eq(counts[0], 1);
	ck_assert_uint_eq(counts[1], 1);
}
END_TEST

static Suite *
sealer_suite(void)
{
	Suite *suite = suite_create("sealer");
	TCase *tests = add_case(suite, "sealer");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, the_first_datagram_arrives_after_a_question);
	tcase_add_loop_test(
		tests, the_first_datagram_survives_a_long_round_trip, 0, 17);
	tcase_add_test(tests, a_late_answer_releases_nothing);
	tcase_add_test(tests, old_packets_count_only_where_they_were_sent);
	tcase_add_test(tests, a_replayed_answer_releases_nothing);
	tcase_add_test(tests, a_datagram_right_after_the_answer_is_not_lost);
	tcase_add_loop_test(tests, a_short_first_datagram_arrives, 0, sizeof(ping));
	tcase_add_test(tests, the_header_is_that_of_the_sender);
	tcase_add_test(tests, nothing_counts_twice);
	tcase_add_test(tests, a_recording_counts_for_no_later_start);
	tcase_add_test(
		tests, old_packets_of_a_living_start_do_not_count_after_a_restart);
	tcase_add_test(tests, nobody_gets_more_than_came_from_its_address);
	tcase_add_test(tests, what_was_changed_is_dropped);
	tcase_add_test(tests, another_key_and_open_datagrams_are_told_apart);
	tcase_add_test(tests, who_was_put_back_with_its_memory_learns_it);
	tcase_add_test(tests, another_address_has_to_be_proved);
	tcase_add_test(tests, what_was_sent_to_others_does_not_count);
	tcase_add_test(tests, who_repeats_a_packet_elsewhere_uses_up_no_question);
	tcase_add_test(tests, who_repeats_a_packet_keeps_nobody_from_a_new_key);
	tcase_add_test(tests, a_new_start_is_learnt_from_its_question);
	tcase_add_test(tests, a_late_packet_of_a_former_start_costs_one_datagram);
	tcase_add_test(tests, a_new_key_comes_over_the_old_one);
	tcase_add_test(tests,
		a_key_that_the_other_one_has_is_used_while_a_better_one_is_written);
	tcase_add_test(tests, a_key_that_is_not_on_disk_is_not_counted_on);
	tcase_add_test(tests, a_notice_needs_a_proved_peer_and_counts_once);
	return suite;
}

int
main(void)
{
	return run_suite(sealer_suite());
}
