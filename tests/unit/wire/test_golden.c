/* SPDX-License-Identifier: MIT */
#include "golden.h"

#include "codec.h"
#include "golden_messages.h"
#include "run.h"
#include "wire/header.h"

/*
 * The packets of docs/protocol.md: what is sent is what they show, what they show is
 * understood, and whatever is missing or wrong in them is noticed or makes another
 * packet that is right.
 */

/* --- the packets and what is sent and understood --- */

START_TEST(the_golden_message_is_what_is_sent)
{
	struct golden golden = golden_load(golden_messages[_i].name);
	uint8_t data[GOLDEN_LEN_MAX];
	struct room room;
	struct message message = golden_messages[_i].compose(&room);

	assert_same_bytes(
		encode_message(data, sizeof(data), &message), golden_bytes(&golden));
}
END_TEST

START_TEST(the_golden_message_is_understood)
{
	struct golden golden = golden_load(golden_messages[_i].name);
	struct room room;
	struct message message = golden_messages[_i].compose(&room);
	struct message back;

	ck_assert_int_eq(decode_message(golden_bytes(&golden), &back), MESSAGE_TAKEN);
	assert_same_message(&back, &message);
}
END_TEST

/* Several types have bodies of one form. */
START_TEST(every_type_has_a_body_like_a_golden_one)
{
	for (size_t type = 1; type < MESSAGE_TYPE_COUNT; type++) {
		bool is_shown = false;

		if (!message_type_is_known((unsigned)type))
			continue;
		for (int i = 0; i < GOLDEN_MESSAGE_COUNT; i++) {
			struct golden golden = golden_load(golden_messages[i].name);
			uint8_t data[2 * GOLDEN_LEN_MAX];
			struct message back;

			golden.data[0] = (uint8_t)type;
			is_shown |= decode_message(golden_bytes(&golden), &back) ==
					    MESSAGE_TAKEN &&
				    encode_message(data, sizeof(data), &back).len ==
					    golden.len;
		}
		ck_assert_msg(is_shown, "type %zu", type);
	}
}
END_TEST

START_TEST(the_golden_header_is_sent_and_understood)
{
	struct golden golden = golden_load("header");
	struct reader reader = reader_of(golden_bytes(&golden));
	uint8_t data[WIRE_HEADER_SIZE];
	struct writer writer = writer_of(data, sizeof(data));
	struct header header;

	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	ck_assert_uint_eq(reader_left(&reader), 0);
	ck_assert_uint_eq(header.version, WIRE_VERSION);
	ck_assert_uint_eq(header.features, WIRE_FEATURES);
	ck_assert_uint_eq(header.cluster, header_cluster("default"));
	ck_assert_uint_eq(header.sender, WEB1_START);
	header_write(&writer, &header);
	assert_same_bytes(writer_bytes(&writer), golden_bytes(&golden));
}
END_TEST

START_TEST(the_golden_member_is_sent_and_understood)
{
	struct golden golden = golden_load("member_info");
	struct member_info info = db1_info();
	struct member_info back;
	uint8_t data[MEMBER_INFO_LEN_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	ck_assert_int_eq(member_info_read(golden_bytes(&golden), &back), ERR_OK);
	assert_same_info(&back, &info);
	member_info_write(&writer, &info);
	assert_same_bytes(writer_bytes(&writer), golden_bytes(&golden));
}
END_TEST

START_TEST(the_short_id_is_the_beginning_of_the_id)
{
	ck_assert_uint_eq(short_id_of(web1_id), WEB1_SHORT_ID);
}
END_TEST

/* The records are all shown, so whoever reads the document can work it out. */
START_TEST(the_fingerprint_is_the_sum_of_the_hashes_of_the_records)
{
	static const char *const names[GOLDEN_RECORD_COUNT] = {
		"record_member", "record_shared", "record_fact", "record_ephemeral"};
	struct golden ping = golden_load("ping");
	struct message message;
	uint64_t sum = 0;

	for (size_t i = 0; i < GOLDEN_RECORD_COUNT; i++) {
		struct golden golden = golden_load(names[i]);

		ck_assert_int_eq(
			decode_message(golden_bytes(&golden), &message), MESSAGE_TAKEN);
		sum += record_hash(&message.record.view, header_cluster("default"));
	}
	ck_assert_int_eq(decode_message(golden_bytes(&ping), &message), MESSAGE_TAKEN);
	ck_assert_uint_eq(message.ping.state.fingerprint, sum);
	ck_assert_uint_eq(message.ping.state.record_count, GOLDEN_RECORD_COUNT);
}
END_TEST

/* --- packets that are cut or changed --- */

static struct bytes
body_of(struct bytes message)
{
	struct reader reader = reader_of(message);

	read_u8(&reader);
	return read_blob(&reader, WIRE_BODY_LEN_MAX);
}

/* Reads one message. One that is taken must be what its bytes say and nothing else:
 * encoding it gives its body back, apart from an extension at the end. */
static enum message_result
read_strictly(struct bytes bytes)
{
	struct reader reader = reader_of(bytes);
	uint8_t data[2 * GOLDEN_LEN_MAX];
	struct message message;
	enum message_result result =
		message_read(&reader, WIRE_DATAGRAM_SIZE_MAX, &message);

	if (result == MESSAGE_TAKEN) {
		struct bytes body =
			body_of(encode_message(data, sizeof(data), &message));

		ck_assert_uint_eq(data[0], bytes.data[0]);
		ck_assert_uint_le(body.len, body_of(bytes).len);
		assert_same_bytes(body, bytes_of(body_of(bytes).data, body.len));
	}
	if (result == MESSAGE_PARTIAL)
		ck_assert_uint_eq(reader.pos, 0);
	return result;
}

START_TEST(a_message_cut_short_is_not_taken)
{
	struct golden golden = golden_load(golden_messages[_i].name);

	for (size_t len = 0; len < golden.len; len++)
		ck_assert_int_eq(
			read_strictly(bytes_of(golden.data, len)), MESSAGE_PARTIAL);
}
END_TEST

/* The length says that the body ends early. */
START_TEST(a_body_cut_short_is_bad_or_another_message)
{
	struct golden golden = golden_load(golden_messages[_i].name);
	size_t body_len = golden.len - 2;

	ck_assert_uint_eq(golden.data[1], body_len);
	for (size_t len = 0; len < body_len; len++) {
		enum message_result result;

		golden.data[1] = (uint8_t)len;
		result = read_strictly(bytes_of(golden.data, 2 + len));
		ck_assert(result == MESSAGE_BAD || result == MESSAGE_TAKEN);
	}
}
END_TEST

START_TEST(a_message_with_a_wrong_bit_is_bad_or_another_message)
{
	struct golden golden = golden_load(golden_messages[_i].name);

	for (size_t bit = 0; bit < 8 * golden.len; bit++) {
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		read_strictly(golden_bytes(&golden));
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
}
END_TEST

START_TEST(a_header_with_a_wrong_bit_is_another_version_or_sender)
{
	struct golden golden = golden_load("header");

	for (size_t bit = 0; bit < 8 * golden.len; bit++) {
		uint8_t data[WIRE_HEADER_SIZE];
		struct writer writer = writer_of(data, sizeof(data));
		struct reader reader = reader_of(golden_bytes(&golden));
		struct header header;
		enum err err;

		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		err = header_read(&reader, &header);
		ck_assert_int_eq(err, bit < 8 ? ERR_VERSION : ERR_OK);
		if (err == ERR_OK) {
			header_write(&writer, &header);
			assert_same_bytes(writer_bytes(&writer), golden_bytes(&golden));
		}
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
}
END_TEST

START_TEST(a_member_cut_short_is_malformed)
{
	struct golden golden = golden_load("member_info");
	struct member_info info;

	for (size_t len = 0; len < golden.len; len++)
		ck_assert_int_eq(member_info_read(bytes_of(golden.data, len), &info),
			ERR_MALFORMED);
}
END_TEST

START_TEST(a_member_with_a_wrong_bit_is_malformed_or_another)
{
	struct golden golden = golden_load("member_info");

	for (size_t bit = 0; bit < 8 * golden.len; bit++) {
		uint8_t data[MEMBER_INFO_LEN_MAX];
		struct writer writer = writer_of(data, sizeof(data));
		struct member_info info;

		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		if (member_info_read(golden_bytes(&golden), &info) == ERR_OK) {
			member_info_write(&writer, &info);
			assert_same_bytes(writer_bytes(&writer), golden_bytes(&golden));
		}
		golden.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("golden");
	TCase *good = add_case(suite, "as specified");
	TCase *bad = add_case(suite, "cut or changed");

	tcase_add_loop_test(
		good, the_golden_message_is_what_is_sent, 0, GOLDEN_MESSAGE_COUNT);
	tcase_add_loop_test(
		good, the_golden_message_is_understood, 0, GOLDEN_MESSAGE_COUNT);
	tcase_add_test(good, every_type_has_a_body_like_a_golden_one);
	tcase_add_test(good, the_golden_header_is_sent_and_understood);
	tcase_add_test(good, the_golden_member_is_sent_and_understood);
	tcase_add_test(good, the_short_id_is_the_beginning_of_the_id);
	tcase_add_test(good, the_fingerprint_is_the_sum_of_the_hashes_of_the_records);
	tcase_add_loop_test(
		bad, a_message_cut_short_is_not_taken, 0, GOLDEN_MESSAGE_COUNT);
	tcase_add_loop_test(bad, a_body_cut_short_is_bad_or_another_message, 0,
		GOLDEN_MESSAGE_COUNT);
	tcase_add_loop_test(bad, a_message_with_a_wrong_bit_is_bad_or_another_message,
		0, GOLDEN_MESSAGE_COUNT);
	tcase_add_test(bad, a_header_with_a_wrong_bit_is_another_version_or_sender);
	tcase_add_test(bad, a_member_cut_short_is_malformed);
	tcase_add_test(bad, a_member_with_a_wrong_bit_is_malformed_or_another);
	return run_suite(suite);
}
