/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include <stdlib.h>

#include "base/mem.h"
#include "golden.h"
#include "run.h"
#include "sample.h"
#include "victim.h"

/*
 * What is refused, as in the table of docs/protocol.md: it is counted under its reason
 * and under no other.
 */

static void
receive_messages(const void *messages, size_t len)
{
	struct header header = header_of_peer();

	victim_receive_from(&header, bytes_of(messages, len));
}

/* --- datagrams that are dropped as a whole --- */

START_TEST(headers_cut_short_are_malformed)
{
	struct golden golden = golden_load("header");

	for (size_t len = 0; len < golden.len; len++)
		victim_receive(bytes_of(golden.data, len));
	assert_only_dropped(DROP_MALFORMED, golden.len);
}
END_TEST

START_TEST(other_versions_are_counted_and_told_of_once)
{
	struct header header = header_of_peer();

	header.version = WIRE_VERSION + 1;
	victim_receive_from(&header, bytes_of(NULL, 0));
	header.version = WIRE_VERSION - 1;
	victim_receive_from(&header, bytes_of_string("anything"));
	assert_only_dropped(DROP_VERSION, 2);
	sent_take(&victim.sent, victim.node);
	ck_assert_uint_eq(sent_notice_count(&victim.sent, NOTICE_OTHER_VERSION, ""), 1);
	ck_assert_uint_eq(victim.sent.packet_count, 0);
}
END_TEST

START_TEST(other_clusters_are_counted_and_told_of_once)
{
	struct header header = header_of_peer();

	header.cluster++;
	victim_receive_from(&header, bytes_of_string("anything"));
	victim_receive_from(&header, bytes_of(NULL, 0));
	assert_only_dropped(DROP_FOREIGN, 2);
	sent_take(&victim.sent, victim.node);
	ck_assert_uint_eq(
		sent_notice_count(&victim.sent, NOTICE_FOREIGN_CLUSTER, ""), 1);
	ck_assert_uint_eq(victim.sent.packet_count, 0);
}
END_TEST

START_TEST(own_packets_that_come_back_are_counted)
{
	struct header header = header_of_peer();

	header.sender = sample_start(1);
	victim_receive_from(&header, bytes_of(NULL, 0));
	assert_only_dropped(DROP_REFLECTED, 1);
}
END_TEST

START_TEST(a_header_alone_is_harmless)
{
	receive_messages(NULL, 0);
	ck_assert_uint_eq(victim_dropped_in_all(), 0);
}
END_TEST

static bool
is_for_streams(unsigned type)
{
	return type == MESSAGE_FETCH || type == MESSAGE_PART || type == MESSAGE_MORE ||
	       type == MESSAGE_LIST ||
	       (type >= MESSAGE_TOMBSTONES && message_type_is_known(type) &&
		       type != MESSAGE_INTEREST);
}

START_TEST(messages_of_streams_are_malformed_in_datagrams)
{
	size_t count = 0;

	for (unsigned type = MESSAGE_FETCH; type < MESSAGE_TYPE_COUNT; type++) {
		uint8_t message[] = {(uint8_t)type, 0};

		if (!is_for_streams(type))
			continue;
		receive_messages(message, sizeof(message));
		count++;
	}
	assert_only_dropped(DROP_MALFORMED, count);
}
END_TEST

/* What stands before the bad message counts, what stands after it does not. */
START_TEST(a_bad_message_ends_its_datagram)
{
	static const uint8_t messages[] = {MESSAGE_SUSPECT, 0, 200, 0};
	uint8_t pings[64];
	struct writer writer = writer_of(pings, sizeof(pings));
	struct message ping = {.type = MESSAGE_PING};

	message_write(&writer, &ping);
	write_raw(&writer, bytes_of(messages, sizeof(messages)));
	message_write(&writer, &ping);
	receive_messages(pings, writer.len);
	assert_only_dropped(DROP_MALFORMED, 1);
	sent_take(&victim.sent, victim.node);
	ck_assert_uint_eq(sent_count(&victim.sent, MESSAGE_ACK, 2), 1);
}
END_TEST

START_TEST(messages_of_unknown_types_are_passed_over)
{
	uint8_t messages[64];
	struct writer writer = writer_of(messages, sizeof(messages));

	write_raw(&writer, bytes_of("\xc8\x03"
				    "abc",
				   5));
	message_write(&writer, &(struct message){.type = MESSAGE_PING});
	receive_messages(messages, writer.len);
	ck_assert_uint_eq(victim_dropped_in_all(), 0);
	sent_take(&victim.sent, victim.node);
	ck_assert_uint_eq(sent_count(&victim.sent, MESSAGE_ACK, 2), 1);
}
END_TEST

/* --- records that are refused --- */

static struct record_view
good_record(void)
{
	return sample_shared(2, stamp_at_ms(0), "k", "v");
}

static void
assert_refused(const struct record_view *view)
{
	struct record_view good = good_record();
	struct item item;

	sample_tell_record(victim.node, 2, view, at_ms(0));
	assert_only_dropped(DROP_RECORD, 1);
	sample_tell_record(victim.node, 2, &good, at_ms(0));
	assert_only_dropped(DROP_RECORD, 1);
	ck_assert_int_eq(
		node_get(victim.node, bytes_of_string("k"), false, &item), ERR_OK);
}

START_TEST(keys_against_the_rules_are_refused)
{
	struct record_view view = good_record();

	view.key = bytes_of_string("line\nbreak");
	assert_refused(&view);
}
END_TEST

START_TEST(keys_must_be_of_the_kind_they_look_like)
{
	struct record_view view = good_record();

	view.key = bytes_of_string("@n2/role");
	assert_refused(&view);
}
END_TEST

START_TEST(facts_must_look_like_it)
{
	struct record_view view = good_record();

	view.kind = RECORD_FACT;
	assert_refused(&view);
}
END_TEST

START_TEST(members_must_be_readable)
{
	struct member_space space;
	struct member_info info = sample_info(2);
	struct record_view view = sample_member(stamp_at_ms(0), 2, &info, &space);

	view.value.len--;
	assert_refused(&view);
}
END_TEST

START_TEST(who_is_alive_has_no_end)
{
	struct member_space space;
	struct member_info info = sample_info(2);
	struct record_view view = sample_member(stamp_at_ms(0), 2, &info, &space);

	view.life_ms = view.left_ms = 1000;
	assert_refused(&view);
}
END_TEST

/* --- streams that are dropped --- */

static struct bytes
compose_stream(uint8_t *data, size_t size, const struct header *header,
	const struct message *message)
{
	struct writer writer = writer_of(data, size);

	header_write(&writer, header);
	message_write(&writer, message);
	ck_assert(!writer.failed);
	return writer_bytes(&writer);
}

START_TEST(streams_of_others_are_refused_for_the_same_reasons)
{
	static const struct message ready = {.type = MESSAGE_READY};
	uint8_t data[64];
	struct header header = header_of_peer();

	header.version++;
	ck_assert_int_eq(victim_receive_stream(
				 compose_stream(data, sizeof(data), &header, &ready)),
		ERR_VERSION);
	ck_assert_uint_eq(victim_dropped(DROP_VERSION), 1);
	header = header_of_peer();
	header.cluster++;
	ck_assert_int_eq(victim_receive_stream(
				 compose_stream(data, sizeof(data), &header, &ready)),
		ERR_FOREIGN);
	ck_assert_uint_eq(victim_dropped(DROP_FOREIGN), 1);
	header = header_of_peer();
	header.sender = sample_start(1);
	ck_assert_int_eq(victim_receive_stream(
				 compose_stream(data, sizeof(data), &header, &ready)),
		ERR_DUPLICATE);
	ck_assert_uint_eq(victim_dropped(DROP_REFLECTED), 1);
	ck_assert_uint_eq(victim_dropped_in_all(), 3);
}
END_TEST

START_TEST(messages_of_datagrams_are_malformed_on_streams)
{
	uint8_t data[64];
	struct header header = header_of_peer();
	struct message messages[] = {{.type = MESSAGE_PING}, {.type = MESSAGE_PRUNE},
		{.type = MESSAGE_NACK}, {.type = MESSAGE_SUSPECT},
		{.type = MESSAGE_GRAFT}};

	for (size_t i = 0; i < 5; i++)
		ck_assert_int_eq(victim_receive_stream(compose_stream(
					 data, sizeof(data), &header, &messages[i])),
			ERR_MALFORMED);
	assert_only_dropped(DROP_STREAM, 5);
}
END_TEST

START_TEST(nothing_follows_the_end)
{
	uint8_t data[128];
	struct writer writer = writer_of(data, sizeof(data));
	struct header header = header_of_peer();

	header_write(&writer, &header);
	message_write(&writer, &(struct message){.type = MESSAGE_MORE,
				       .more = {.range = WIRE_RANGE_ITEMS}});
	message_write(&writer, &(struct message){.type = MESSAGE_READY});
	message_write(&writer, &(struct message){.type = MESSAGE_DONE});
	ck_assert_int_eq(victim_receive_stream(writer_bytes(&writer)), ERR_OK);
	message_write(&writer, &(struct message){.type = MESSAGE_DONE});
	ck_assert_int_eq(victim_receive_stream(writer_bytes(&writer)), ERR_MALFORMED);
	assert_only_dropped(DROP_STREAM, 1);
}
END_TEST

START_TEST(a_stream_says_first_what_it_is_for)
{
	static const enum message_type types[] = {
		MESSAGE_READY, MESSAGE_DONE, MESSAGE_WANT, MESSAGE_TOMBSTONES};
	uint8_t data[64];
	struct header header = header_of_peer();

	for (size_t i = 0; i < 4; i++) {
		struct message message = {.type = types[i]};

		ck_assert_int_eq(victim_receive_stream(compose_stream(
					 data, sizeof(data), &header, &message)),
			ERR_MALFORMED);
	}
	assert_only_dropped(DROP_STREAM, 4);
}
END_TEST

START_TEST(streams_beyond_the_limit_are_counted)
{
	struct address from = sample_address(2);
	uint32_t stream;

	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(
			node_stream_accept(victim.node, &from, at_ms(0), &stream),
			ERR_OK);
	ck_assert_int_eq(
		node_stream_accept(victim.node, &from, at_ms(0), &stream), ERR_BUSY);
	assert_only_dropped(DROP_STREAM_LIMIT, 1);
}
END_TEST

static void
add_datagrams(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "datagrams");

	tcase_add_test(tcase, headers_cut_short_are_malformed);
	tcase_add_test(tcase, other_versions_are_counted_and_told_of_once);
	tcase_add_test(tcase, other_clusters_are_counted_and_told_of_once);
	tcase_add_test(tcase, own_packets_that_come_back_are_counted);
	tcase_add_test(tcase, a_header_alone_is_harmless);
	tcase_add_test(tcase, messages_of_streams_are_malformed_in_datagrams);
	tcase_add_test(tcase, a_bad_message_ends_its_datagram);
	tcase_add_test(tcase, messages_of_unknown_types_are_passed_over);
}

static void
add_records(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "records");

	tcase_add_test(tcase, keys_against_the_rules_are_refused);
	tcase_add_test(tcase, keys_must_be_of_the_kind_they_look_like);
	tcase_add_test(tcase, facts_must_look_like_it);
	tcase_add_test(tcase, members_must_be_readable);
	tcase_add_test(tcase, who_is_alive_has_no_end);
}

static void
add_streams(Suite *suite)
{
	TCase *tcase = add_victim_case(suite, "streams");

	tcase_add_test(tcase, streams_of_others_are_refused_for_the_same_reasons);
	tcase_add_test(tcase, messages_of_datagrams_are_malformed_on_streams);
	tcase_add_test(tcase, nothing_follows_the_end);
	tcase_add_test(tcase, a_stream_says_first_what_it_is_for);
	tcase_add_test(tcase, streams_beyond_the_limit_are_counted);
}

int
main(void)
{
	Suite *suite = suite_create("refused");

	add_datagrams(suite);
	add_records(suite);
	add_streams(suite);
	return run_suite(suite);
}
