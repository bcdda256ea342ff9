/* SPDX-License-Identifier: MIT */
#include "wire/message.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "base/mem.h"
#include "codec.h"
#include "run.h"

/* Bodies that a message must not have. How they are framed is in test_message.c. */

#define SMALL_SIZE 4096

static const struct address ipv4 = {.family = 4, .ip = {192, 0, 2, 1}, .port = 7117};
static const struct address ipv6 = {
	.family = 6, .ip = {0x20, 1, 0xd, 0xb8, [15] = 1}, .port = UINT16_MAX};

/* Written as it is, it must not be readable. */
static void
assert_refused(const struct message *message)
{
	uint8_t data[SMALL_SIZE];
	struct message back;

	ck_assert_int_eq(
		decode_message(encode_message(data, sizeof(data), message), &back),
		MESSAGE_BAD);
}

/* A message of that type whose body is `body`. */
static enum message_result
read_body(unsigned type, const void *body, size_t len)
{
	uint8_t data[SMALL_SIZE];
	struct writer writer = writer_of(data, sizeof(data));
	struct message back;

	write_u8(&writer, (uint8_t)type);
	write_blob(&writer, bytes_of(body, len));
	ck_assert(!writer.failed);
	return decode_message(writer_bytes(&writer), &back);
}

START_TEST(acks_need_an_address)
{
	struct message message = {
		.type = MESSAGE_ACK,
		.ping = {.probe = 1, .seen = ipv4},
	};

	message.ping.seen.port = 0;
	assert_refused(&message);
	for (unsigned family = 0; family <= UINT8_MAX; family++) {
		message.ping.seen = ipv6;
		message.ping.seen.family = (uint8_t)family;
		if (family != 4 && family != 6)
			assert_refused(&message);
	}
}
END_TEST

START_TEST(bad_records_are_refused)
{
	static const enum message_type types[] = {
		MESSAGE_RECORD, MESSAGE_GIVE, MESSAGE_HEAD};

	for (size_t i = 0; i < 3; i++)
		assert_refused(&(struct message){
			.type = types[i],
			.record.view = {.kind = RECORD_SHARED, .stamp = 1, .writer = 1},
		});
}
END_TEST

START_TEST(no_more_is_left_of_a_life_than_it_is_long)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record.view = {.kind = RECORD_SHARED,
			.stamp = 1,
			.writer = 1,
			.life_ms = 1000,
			.key = bytes_of_string("key"),
			.left_ms = 1000},
	};
	uint8_t data[SMALL_SIZE];
	struct message back;

	ck_assert_int_eq(
		decode_message(encode_message(data, sizeof(data), &message), &back),
		MESSAGE_TAKEN);
	message.record.view.left_ms++;
	assert_refused(&message);
	message.record.view.left_ms = 0;
	message.record.view.tomb_ms = WIRE_LIFE_MAX_MS + 1;
	assert_refused(&message);
}
END_TEST

static const enum message_type lists[] = {MESSAGE_IHAVE, MESSAGE_GRAFT, MESSAGE_LARGE,
	MESSAGE_LIST, MESSAGE_WANT, MESSAGE_OFFER};

#define LIST_TYPE_COUNT ((int)countof(lists))

START_TEST(lists_of_hashes_have_a_limit)
{
	size_t size = sizeof(uint64_t) * (WIRE_HASH_COUNT_MAX + 1);
	size_t data_size = size + WIRE_MESSAGE_OVERHEAD_MAX;
	uint8_t *hashes = mem_new(size);
	uint8_t *data = mem_new(data_size);
	struct message message = {.type = lists[_i]};
	struct message back;

	message.hashes.bytes = bytes_of(hashes, size - sizeof(uint64_t));
	ck_assert_int_eq(
		decode_message(encode_message(data, data_size, &message), &back),
		MESSAGE_TAKEN);
	ck_assert_uint_eq(back.hashes.count, WIRE_HASH_COUNT_MAX);
	message.hashes.bytes = bytes_of(hashes, size);
	ck_assert_int_eq(
		decode_message(encode_message(data, data_size, &message), &back),
		MESSAGE_BAD);
	free(hashes);
	free(data);
}
END_TEST

START_TEST(tombstones_cut_short_are_refused)
{
	uint8_t body[2 * TOMBSTONE_LEN_MAX];
	struct writer writer = writer_of(body, sizeof(body));
	size_t first_len;

	tombstone_write(&writer, &(struct tombstone){.stamp = 1, .left_ms = 300});
	first_len = writer.len;
	tombstone_write(&writer, &(struct tombstone){.stamp = 1, .left_ms = 300});
	ck_assert_int_eq(read_body(MESSAGE_TOMBSTONES, body, first_len), MESSAGE_TAKEN);
	ck_assert_int_eq(
		read_body(MESSAGE_TOMBSTONES, body, first_len - 1), MESSAGE_BAD);
	ck_assert_int_eq(
		read_body(MESSAGE_TOMBSTONES, body, writer.len), MESSAGE_TAKEN);
	ck_assert_int_eq(
		read_body(MESSAGE_TOMBSTONES, body, writer.len - 1), MESSAGE_BAD);
}
END_TEST

START_TEST(tombstones_have_a_stamp_and_a_life_within_the_limit)
{
	static const struct {
		struct tombstone tombstone;
		enum message_result result;
	} cases[] = {
		{{.stamp = 1, .left_ms = 0}, MESSAGE_TAKEN},
		{{.stamp = 1, .left_ms = WIRE_LIFE_MAX_MS}, MESSAGE_TAKEN},
		{{.stamp = 1, .left_ms = WIRE_LIFE_MAX_MS + 1}, MESSAGE_BAD},
		{{.stamp = 1, .left_ms = UINT64_MAX}, MESSAGE_BAD},
		{{.stamp = 0, .left_ms = 1}, MESSAGE_BAD},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		uint8_t body[TOMBSTONE_LEN_MAX];
		struct writer writer = writer_of(body, sizeof(body));

		tombstone_write(&writer, &cases[i].tombstone);
		ck_assert(!writer.failed);
		ck_assert_int_eq(read_body(MESSAGE_TOMBSTONES, body, writer.len),
			cases[i].result);
	}
}
END_TEST

/* The body of a SKETCH of that row, which has `count` symbols. */
struct sketch_body {
	unsigned range;
	uint64_t first;
	uint64_t count_said;
	size_t count;
	unsigned last;
	uint64_t item_count;
	size_t levels_len;
};

static enum message_result
read_sketch(struct sketch_body sketch)
{
	static const uint8_t levels[2 * WIRE_LEVELS_SIZE_MAX];
	uint8_t body[SMALL_SIZE];
	struct writer writer = writer_of(body, sizeof(body));

	write_u8(&writer, (uint8_t)sketch.range);
	write_varint(&writer, sketch.first);
	write_varint(&writer, sketch.count_said);
	write_u8(&writer, (uint8_t)sketch.last);
	write_varint(&writer, sketch.item_count);
	write_blob(&writer, bytes_of(levels, sketch.levels_len));
	for (size_t i = 0; i < sketch.count; i++) {
		write_u64(&writer, 1);
		write_u32(&writer, 2);
	}
	ck_assert(!writer.failed);
	return read_body(MESSAGE_SKETCH, body, writer.len);
}

static enum message_result
read_symbols(uint64_t count_said, size_t count)
{
	return read_sketch(
		(struct sketch_body){.count_said = count_said, .count = count});
}

START_TEST(sketches_have_a_limit)
{
	size_t count_max = WIRE_SYMBOL_COUNT_MAX;

	ck_assert_int_eq(read_symbols(count_max, count_max), MESSAGE_TAKEN);
	ck_assert_int_eq(read_symbols(count_max + 1, count_max + 1), MESSAGE_BAD);
}
END_TEST

START_TEST(sketches_are_not_shorter_than_they_say)
{
	static const uint64_t counts[] = {3, 112, 127, 1000000000, UINT64_MAX};

	ck_assert_int_eq(read_symbols(2, 2), MESSAGE_TAKEN);
	for (size_t i = 0; i < countof(counts); i++)
		ck_assert_int_eq(read_symbols(counts[i], 2), MESSAGE_BAD);
}
END_TEST

START_TEST(sketches_are_of_one_of_sixteen_ranges_or_all)
{
	for (unsigned range = 0; range < 256; range++)
		ck_assert_int_eq(read_sketch((struct sketch_body){.range = range}),
			range <= 16 ? MESSAGE_TAKEN : MESSAGE_BAD);
}
END_TEST

START_TEST(no_symbols_come_after_the_last)
{
	static const struct {
		uint64_t first;
		size_t count;
		enum message_result result;
	} rows[] = {
		{4096, 0, MESSAGE_TAKEN},
		{4095, 1, MESSAGE_TAKEN},
		{3984, 112, MESSAGE_TAKEN},
		{3985, 112, MESSAGE_BAD},
		{4096, 1, MESSAGE_BAD},
		{4097, 0, MESSAGE_BAD},
		{65536, 0, MESSAGE_BAD},
		{UINT64_MAX, 1, MESSAGE_BAD},
	};

	for (size_t i = 0; i < countof(rows); i++)
		ck_assert_int_eq(
			read_sketch((struct sketch_body){.first = rows[i].first,
				.count_said = rows[i].count,
				.count = rows[i].count}),
			rows[i].result);
}
END_TEST

START_TEST(the_last_is_said_by_0_or_1)
{
	ck_assert_int_eq(read_sketch((struct sketch_body){.last = 1}), MESSAGE_TAKEN);
	ck_assert_int_eq(read_sketch((struct sketch_body){.last = 2}), MESSAGE_BAD);
	ck_assert_int_eq(read_sketch((struct sketch_body){.last = 255}), MESSAGE_BAD);
}
END_TEST

START_TEST(levels_have_a_limit)
{
	ck_assert_int_eq(
		read_sketch((struct sketch_body){.levels_len = WIRE_LEVELS_SIZE_MAX}),
		MESSAGE_TAKEN);
	ck_assert_int_eq(read_sketch((struct sketch_body){
				 .levels_len = WIRE_LEVELS_SIZE_MAX + 1}),
		MESSAGE_BAD);
}
END_TEST

START_TEST(items_are_counted_with_63_bits)
{
	ck_assert_int_eq(read_sketch((struct sketch_body){.item_count = INT64_MAX}),
		MESSAGE_TAKEN);
	ck_assert_int_eq(
		read_sketch((struct sketch_body){.item_count = UINT64_C(1) << 63}),
		MESSAGE_BAD);
	ck_assert_int_eq(read_sketch((struct sketch_body){.item_count = UINT64_MAX}),
		MESSAGE_BAD);
}
END_TEST

static enum message_result
read_more(unsigned range, uint64_t first, uint64_t count)
{
	uint8_t body[SMALL_SIZE];
	struct writer writer = writer_of(body, sizeof(body));
	enum message_result result;

	write_u8(&writer, (uint8_t)range);
	write_varint(&writer, first);
	write_varint(&writer, count);
	result = read_body(MESSAGE_MORE, body, writer.len);
	ck_assert_int_eq(read_body(MESSAGE_LOOK, body, writer.len), result);
	return result;
}

START_TEST(no_more_symbols_are_asked_for_than_there_are)
{
	ck_assert_int_eq(read_more(0, 0, 4096), MESSAGE_TAKEN);
	ck_assert_int_eq(read_more(16, 4000, 96), MESSAGE_TAKEN);
	ck_assert_int_eq(read_more(WIRE_RANGE_ITEMS, 0, 0), MESSAGE_TAKEN);
	ck_assert_int_eq(read_more(WIRE_RANGE_ITEMS + 1, 0, 0), MESSAGE_BAD);
	ck_assert_int_eq(read_more(0, 0, 4097), MESSAGE_BAD);
	ck_assert_int_eq(read_more(0, 4000, 97), MESSAGE_BAD);
	ck_assert_int_eq(read_more(0, 4097, 0), MESSAGE_BAD);
	ck_assert_int_eq(read_more(0, UINT64_MAX, 1), MESSAGE_BAD);
	ck_assert_int_eq(read_more(0, 1, UINT64_MAX), MESSAGE_BAD);
}
END_TEST

/* --- parts --- */

START_TEST(tombstones_are_read_one_by_one)
{
	uint8_t data[3 * TOMBSTONE_LEN_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	struct tombstone back;
	struct reader reader;

	for (uint8_t i = 1; i <= 3; i++)
		tombstone_write(
			&writer, &(struct tombstone){
					 .key = {i}, .stamp = i, .left_ms = 1000 * i});
	reader = reader_of(writer_bytes(&writer));
	for (uint8_t i = 1; i <= 3; i++) {
		ck_assert(tombstone_next(&reader, &back));
		ck_assert_uint_eq(back.key[0], i);
		ck_assert_uint_eq(back.stamp, i);
		ck_assert_uint_eq(back.left_ms, 1000 * i);
	}
	ck_assert(!tombstone_next(&reader, &back));
	ck_assert(!reader.failed);
}
END_TEST

START_TEST(hashes_are_found_by_their_place)
{
	uint64_t room[3];
	struct hash_list list = hash_list_of(room);

	hash_list_add(&list, 0);
	hash_list_add(&list, UINT64_MAX);
	hash_list_add(&list, 0x0102030405060708);
	ck_assert_uint_eq(list.count, 3);
	ck_assert_uint_eq(list.bytes.len, sizeof(room));
	ck_assert_uint_eq(hash_at(&list, 0), 0);
	ck_assert_uint_eq(hash_at(&list, 1), UINT64_MAX);
	ck_assert_uint_eq(hash_at(&list, 2), 0x0102030405060708);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("message limits");
	TCase *bad = add_case(suite, "what is refused");
	TCase *parts = add_case(suite, "parts");

	tcase_add_test(bad, acks_need_an_address);
	tcase_add_test(bad, bad_records_are_refused);
	tcase_add_test(bad, no_more_is_left_of_a_life_than_it_is_long);
	tcase_add_loop_test(bad, lists_of_hashes_have_a_limit, 0, LIST_TYPE_COUNT);
	tcase_add_test(bad, tombstones_cut_short_are_refused);
	tcase_add_test(bad, tombstones_have_a_stamp_and_a_life_within_the_limit);
	tcase_add_test(bad, sketches_have_a_limit);
	tcase_add_test(bad, sketches_are_not_shorter_than_they_say);
	tcase_add_test(bad, sketches_are_of_one_of_sixteen_ranges_or_all);
	tcase_add_test(bad, no_symbols_come_after_the_last);
	tcase_add_test(bad, the_last_is_said_by_0_or_1);
	tcase_add_test(bad, levels_have_a_limit);
	tcase_add_test(bad, items_are_counted_with_63_bits);
	tcase_add_test(bad, no_more_symbols_are_asked_for_than_there_are);
	tcase_add_test(parts, tombstones_are_read_one_by_one);
	tcase_add_test(parts, hashes_are_found_by_their_place);
	return run_suite(suite);
}
