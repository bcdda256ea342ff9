/* SPDX-License-Identifier: MIT */
#include "seal/sealed_stream.h"

#include <string.h>

#include "base/pack.h"

#include "run.h"

#define BUFFER_SIZE ((size_t)1024 * 1024)

/* The opener, and the one that it connects to. */
struct side {
	struct keyring *keyring;
	struct sealed_stream *stream;
	struct buffer output;
	struct buffer plain;
	size_t taken_len; /* of the output, which stays as a recording */
};

static const uint8_t secret[KEY_SECRET_SIZE] = {1, 2, 3};
static const uint8_t other[KEY_SECRET_SIZE] = {3, 2, 1};
static struct side sides[2];

static void
add_key(size_t index, uint32_t number, const uint8_t bytes[KEY_SECRET_SIZE])
{
	ck_assert_int_eq(
		keyring_add(sides[index].keyring, number, KEY_SHARED, bytes), ERR_OK);
	keyring_keep(sides[index].keyring);
}

static void
begin(void)
{
	for (size_t i = 0; i < 2; i++) {
		struct side *side = &sides[i];

		sealed_stream_free(side->stream);
		buffer_clear(&side->output);
		buffer_clear(&side->plain);
		side->taken_len = 0;
		side->stream = sealed_stream_new(side->keyring, i == 0, &side->output);
	}
}

static void
set_up(void)
{
	for (size_t i = 0; i < 2; i++) {
		sides[i].keyring = keyring_new("test");
		buffer_init(&sides[i].output, BUFFER_SIZE);
		buffer_init(&sides[i].plain, BUFFER_SIZE);
	}
}

static void
tear_down(void)
{
	for (size_t i = 0; i < 2; i++) {
		sealed_stream_free(sides[i].stream);
		sides[i].stream = NULL;
		buffer_fini(&sides[i].output);
		buffer_fini(&sides[i].plain);
		keyring_free(sides[i].keyring);
	}
}

static struct bytes
next_piece(const struct side *from, size_t size)
{
	struct bytes bytes = buffer_bytes(&from->output);
	size_t left = bytes.len - from->taken_len;

	return bytes_of(bytes.data + from->taken_len, left < size ? left : size);
}

/* Hands over what one side has sent since the last time, in pieces. */
static enum err
carry(size_t from, size_t piece_size)
{
	struct side *to = &sides[1 - from];
	enum err err = ERR_OK;

	while (err == ERR_OK &&
		sides[from].taken_len < buffer_len(&sides[from].output)) {
		size_t left = sealed_stream_greeting_left(to->stream);
		struct bytes bytes = next_piece(&sides[from],
			left == 0 || left > piece_size ? piece_size : left);

		err = left == 0 ? sealed_stream_receive(to->stream, bytes, &to->plain)
				: sealed_stream_greet(to->stream, bytes, &to->output);
		sides[from].taken_len += bytes.len;
	}
	return err;
}

static void
send(size_t from, const char *text)
{
	sealed_stream_send(
		sides[from].stream, bytes_of_string(text), &sides[from].output);
}

static void
assert_heard(size_t index, const char *text)
{
	ck_assert(
		bytes_equal(buffer_bytes(&sides[index].plain), bytes_of_string(text)));
}

static bool
is_open(size_t index)
{
	return sealed_stream_greeting_left(sides[index].stream) == 0;
}

static void
greet(size_t piece_size)
{
	ck_assert_int_eq(carry(0, piece_size), ERR_OK);
	ck_assert(!is_open(0) && !is_open(1));
	ck_assert_int_eq(carry(1, piece_size), ERR_OK);
	ck_assert(is_open(0) && !is_open(1));
	ck_assert_int_eq(carry(0, piece_size), ERR_OK);
	ck_assert(is_open(1));
}

static void
add_same_keys(void)
{
	add_key(0, 1, secret);
	add_key(1, 1, secret);
}

START_TEST(both_sides_hear_each_other_in_pieces_of_any_size)
{
	static const size_t pieces[] = {1, 7, 100, 20000, 100000};
	static char large[3 * CHUNK_LEN_MAX + 2];

	memset(large, 'x', sizeof(large) - 1);
	add_same_keys();
	begin();
	greet(pieces[_i]);
	send(0, "hello");
	send(0, large);
	send(1, "and ");
	send(1, "back");
	ck_assert_int_eq(carry(0, pieces[_i]), ERR_OK);
	ck_assert_int_eq(carry(1, pieces[_i]), ERR_OK);
	assert_heard(0, "and back");
	ck_assert_uint_eq(buffer_len(&sides[1].plain), 5 + strlen(large));
	buffer_consume(&sides[1].plain, 5);
	assert_heard(1, large);
}
END_TEST

START_TEST(the_first_segment_is_readable_and_later_chunks_are_large)
{
	static char large[CHUNK_LEN_MAX + 1];

	memset(large, 'x', sizeof(large) - 1);
	add_same_keys();
	begin();
	greet(100);
	send(0, large);
	ck_assert_int_eq(sealed_stream_receive(sides[1].stream,
				 next_piece(&sides[0], 1200), &sides[1].plain),
		ERR_OK);
	ck_assert_uint_ge(buffer_len(&sides[1].plain), 1000);
	for (int i = 0; i < 10; i++) {
		buffer_clear(&sides[0].output);
		send(0, large);
	}
	ck_assert_uint_eq(buffer_len(&sides[0].output), CHUNK_LEN_MAX + CHUNK_OVERHEAD);
}
END_TEST

START_TEST(they_take_the_key_that_both_have)
{
	add_key(0, 2, other);
	add_key(0, 1, secret);
	add_key(1, 1, secret);
	begin();
	greet(BUFFER_SIZE);
}
END_TEST

START_TEST(the_opener_learns_the_number_of_the_key)
{
	static const uint32_t numbers[] = {1, 7, UINT32_MAX};
	uint32_t number;

	add_key(0, 3, secret);
	add_key(1, numbers[_i], secret);
	begin();
	greet(BUFFER_SIZE);
	ck_assert_uint_eq(sealed_stream_key(sides[0].stream, &number),
		keyring_best(sides[0].keyring)->name);
	ck_assert_uint_eq(number, numbers[_i]);
}
END_TEST

START_TEST(another_key_is_foreign)
{
	add_key(0, 1, secret);
	add_key(1, 1, other);
	begin();
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_FOREIGN);
	ck_assert_uint_eq(buffer_len(&sides[1].output), 0);
}
END_TEST

static enum err
greet_with(size_t index, const char *text)
{
	begin();
	return sealed_stream_greet(
		sides[index].stream, bytes_of_string(text), &sides[index].output);
}

START_TEST(who_does_not_greet_is_known_by_the_first_byte)
{
	add_same_keys();
	for (size_t i = 0; i < 2; i++) {
		ck_assert_int_eq(greet_with(i, "\2"), ERR_VERSION);
		ck_assert_int_eq(greet_with(i, "G"), ERR_MALFORMED);
	}
	ck_assert_int_eq(greet_with(1, "\x83"), ERR_DENIED);
	ck_assert_int_eq(greet_with(1, "\x8b\x09"), ERR_MALFORMED);
}
END_TEST

START_TEST(all_keys_of_a_full_keyring_are_offered)
{
	for (uint8_t number = 1; number <= KEY_COUNT_MAX; number++)
		add_key(0, number, (const uint8_t[KEY_SECRET_SIZE]){number});
	add_key(1, 1, (const uint8_t[KEY_SECRET_SIZE]){1});
	begin();
	greet(BUFFER_SIZE);
}
END_TEST

START_TEST(a_recorded_stream_says_nothing)
{
	struct buffer recorded;

	add_same_keys();
	begin();
	greet(BUFFER_SIZE);
	send(0, "hello");
	recorded = sides[0].output;
	buffer_init(&sides[0].output, BUFFER_SIZE);
	begin();
	buffer_fini(&sides[0].output);
	sides[0].output = recorded;
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_MALFORMED);
	ck_assert(!is_open(1));
}
END_TEST

START_TEST(a_repeated_chunk_ends_the_stream)
{
	size_t handshake_len;

	add_same_keys();
	begin();
	greet(BUFFER_SIZE);
	handshake_len = sides[0].taken_len;
	send(0, "once");
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_OK);
	sides[0].taken_len = handshake_len;
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_MALFORMED);
	assert_heard(1, "once");
}
END_TEST

/* Both have a key; the first messages are exchanged, and after the greeting there is
 * something to say. Returns who speaks next. */
static size_t
begin_and_exchange(int message_count)
{
	begin();
	for (int i = 0; i < message_count; i++)
		ck_assert_int_eq(carry((size_t)i % 2, BUFFER_SIZE), ERR_OK);
	if (message_count == 3)
		send(1, "12345");
	return (size_t)message_count % 2;
}

START_TEST(what_was_changed_ends_the_stream)
{
	size_t len = 1;

	add_same_keys();
	for (size_t position = 0; position < len; position++) {
		size_t from = begin_and_exchange(_i);
		struct bytes said = next_piece(&sides[from], BUFFER_SIZE);
		bool is_longer = _i == 3 && position == 1;

		len = said.len;
		((uint8_t *)(uintptr_t)said.data)[position] ^= 1;
		/* With a longer length there is only more to come. */
		ck_assert_int_eq(carry(from, BUFFER_SIZE) == ERR_OK, is_longer);
		ck_assert_uint_eq(buffer_len(&sides[1 - from].plain), 0);
	}
	ck_assert_uint_ge(len, GREETING_CONFIRM_SIZE);
}
END_TEST

START_TEST(a_stream_ends_when_its_key_is_revoked)
{
	struct keyring *keyring = sides[1].keyring;

	add_same_keys();
	add_key(1, 2, other);
	begin();
	greet(BUFFER_SIZE);
	/* A rotation interrupts nothing. */
	keyring_remove(keyring, keyring_at(keyring, 1)->name);
	send(0, "before");
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_OK);
	add_key(1, 3, (const uint8_t[KEY_SECRET_SIZE]){9});
	keyring_revoke(keyring, keyring_at(keyring, 1)->name);
	send(0, "after");
	ck_assert_int_eq(carry(0, BUFFER_SIZE), ERR_FOREIGN);
	assert_heard(1, "before");
}
END_TEST

static Suite *
sealed_stream_suite(void)
{
	Suite *suite = suite_create("sealed_stream");
	TCase *tests = add_case(suite, "sealed_stream");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_loop_test(
		tests, both_sides_hear_each_other_in_pieces_of_any_size, 0, 5);
	tcase_add_test(tests, the_first_segment_is_readable_and_later_chunks_are_large);
	tcase_add_test(tests, they_take_the_key_that_both_have);
	tcase_add_loop_test(tests, the_opener_learns_the_number_of_the_key, 0, 3);
	tcase_add_test(tests, another_key_is_foreign);
	tcase_add_test(tests, who_does_not_greet_is_known_by_the_first_byte);
	tcase_add_test(tests, all_keys_of_a_full_keyring_are_offered);
	tcase_add_test(tests, a_recorded_stream_says_nothing);
	tcase_add_test(tests, a_repeated_chunk_ends_the_stream);
	tcase_add_loop_test(tests, what_was_changed_ends_the_stream, 0, 4);
	tcase_add_test(tests, a_stream_ends_when_its_key_is_revoked);
	return suite;
}

int
main(void)
{
	return run_suite(sealed_stream_suite());
}
