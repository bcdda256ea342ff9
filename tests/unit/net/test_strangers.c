/* SPDX-License-Identifier: MIT */
#include "net/strangers.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>
#include <event2/listener.h>

#include "base/now.h"
#include "loop.h"
#include "net/tcp_stream.h"
#include "run.h"
#include "seal/keyring.h"
#include "tcp_side.h"
#include "wire/limits.h"

#define LEFT 1
#define RIGHT 2

/* Connections of somebody without net/, some more than there are places. */
#define PLAIN_COUNT (STRANGER_COUNT_MAX + 4)

static struct event_base *base;
static struct side left;
static struct side right;
static struct keyring *keyring; /* of the other cluster */
static int plain[PLAIN_COUNT];
static size_t plain_count;

static void
open_side(struct side *side, uint32_t number, const struct tcp_settings *settings)
{
	side_open(side, base, settings, number);
}

static void
set_up(void)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	base = event_base_new();
	open_side(&left, LEFT, &settings);
	open_side(&right, RIGHT, &settings);
	keyring = keyring_new("other");
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	keyring_keep(keyring);
}

static void
tear_down(void)
{
	while (plain_count > 0)
		close(plain[--plain_count]);
	tcp_free(left.tcp);
	tcp_free(right.tcp);
	event_base_free(base);
	keyring_free(keyring);
}

static void
open_with(struct side *side, uint32_t number, const struct keyring *its_keyring)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	settings.keyring = its_keyring;
	open_side(side, number, &settings);
}

static int
connect_stranger(void)
{
	ck_assert_uint_lt(plain_count, PLAIN_COUNT);
	plain[plain_count] = plain_connect(&left, 0);
	return plain[plain_count++];
}

static void
say(int socket, struct bytes bytes)
{
	ck_assert_int_eq(
		send(socket, bytes.data, bytes.len, MSG_NOSIGNAL), (ssize_t)bytes.len);
}

static uint64_t
drop_count(const struct side *side, enum seal_drop why)
{
	return side->drops[why].count;
}

static uint64_t
all_drop_count(const struct side *side)
{
	uint64_t count = 0;

	for (enum seal_drop why = 0; why < SEAL_DROP_COUNT; why++)
		count += drop_count(side, why);
	return count;
}

static bool
left_dropped(void)
{
	return all_drop_count(&left) > 0;
}

static bool
right_closed(void)
{
	return right.closed_count > 0;
}

static bool
left_took_all(void)
{
	return left.taken_len == right.give_len;
}

/* --- keys --- */

/* Both are told, each with the address of the other one. */
static void
assert_refused(enum seal_drop left_why, enum seal_drop right_why)
{
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, right_closed));
	ck_assert(loop_until(base, left_dropped));
	ck_assert_uint_eq(drop_count(&left, left_why), 1);
	ck_assert_uint_eq(drop_count(&right, right_why), 1);
	ck_assert(address_equal(&right.drops[right_why].from, &left.tcp->address));
	ck_assert(address_is_loopback(&left.drops[left_why].from));
	ck_assert_uint_eq(left.received_count + right.connected_count, 0);
}

START_TEST(another_key_is_told_to_both)
{
	open_with(&right, RIGHT, keyring);
	assert_refused(SEAL_DROP_FOREIGN, SEAL_DROP_UNPROVED);
	for (int count = 2; count <= 3; count++) {
		right.closed_count = 0;
		side_connect(&right, RIGHT, &left);
		ck_assert(loop_until(base, right_closed));
		ck_assert_uint_eq(drop_count(&right, SEAL_DROP_FOREIGN), count == 3);
	}
	ck_assert_uint_eq(left.accepted_count, 0);
}
END_TEST

START_TEST(a_host_that_seals_nothing_is_told_to_who_greets_it)
{
	open_with(&left, LEFT, NULL);
	assert_refused(SEAL_DROP_FOREIGN, SEAL_DROP_OPEN);
	ck_assert_uint_eq(left.closed_count, left.accepted_count);
}
END_TEST

START_TEST(only_refusals_in_a_row_from_one_address_count)
{
	struct refusals *refusals = &right.tcp->refusals;

	for (int i = 1; i < REFUSAL_COUNT_MIN; i++)
		ck_assert(!refusals_add(refusals, &left.tcp->address));
	ck_assert(!refusals_add(refusals, &right.tcp->address));
	right.give_len = 1;
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, left_took_all));
	ck_assert(!refusals_add(refusals, &left.tcp->address));
}
END_TEST

/* A busy host evicts a connection whose opener is too busy to send its handshake. */
START_TEST(a_connection_that_is_closed_before_the_handshake_refuses_no_key)
{
	int listener = evconnlistener_get_fd(left.tcp->listener);

	for (int i = 0; i < 2 * REFUSAL_COUNT_MIN; i++) {
		struct pollfd waiting = {.fd = listener, .events = POLLIN};

		right.closed_count = 0;
		side_connect(&right, RIGHT, &left);
		ck_assert_int_eq(poll(&waiting, 1, 10000), 1);
		ck_assert_int_eq(close(accept(listener, NULL, NULL)), 0);
		ck_assert(loop_until(base, right_closed));
	}
	ck_assert_uint_eq(drop_count(&right, SEAL_DROP_FOREIGN), 0);
}
END_TEST

START_TEST(what_is_not_sealed_is_not_accepted)
{
	static const uint8_t header[] = {WIRE_VERSION, 1, 2, 3};

	say(connect_stranger(), bytes_of(header, sizeof(header)));
	ck_assert(loop_until(base, left_dropped));
	ck_assert_uint_eq(drop_count(&left, SEAL_DROP_OPEN), 1);
	ck_assert_uint_eq(left.accepted_count, 0);
}
END_TEST

/* --- strangers --- */

static bool
places_are_taken(void)
{
	return drop_count(&left, SEAL_DROP_UNPROVED) ==
	       PLAIN_COUNT - STRANGER_COUNT_MAX;
}

static bool
was_answered(void)
{
	uint8_t byte;

	return recv(plain[0], &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1;
}

static bool
left_accepted(void)
{
	return left.accepted_count > 0;
}

START_TEST(silent_strangers_keep_out_no_member)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	settings.stream_count_max = 1;
	open_side(&left, LEFT, &settings);
	for (size_t i = 0; i < PLAIN_COUNT; i++)
		(void)connect_stranger();
	ck_assert(loop_until(base, places_are_taken));
	side_connect(&right, RIGHT, &left);
	side_give(&right, RIGHT, 1000);
	ck_assert(loop_until(base, left_took_all));
	ck_assert_uint_eq(left.accepted_count, 1);
}
END_TEST

static bool
stranger_is_closed(void)
{
	return poll(&(struct pollfd){.fd = plain[0], .events = POLLIN}, 1, 0) == 1;
}

START_TEST(the_second_attempt_of_0_7_is_closed_without_being_counted)
{
	say(connect_stranger(), bytes_of_string("\x83\x01"));
	ck_assert(loop_until(base, stranger_is_closed));
	ck_assert_uint_eq(left.tcp->strangers.count, 0);
	ck_assert_uint_eq(all_drop_count(&left), 0);
}
END_TEST

START_TEST(a_greeting_that_takes_too_long_is_ended)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	settings.connect_timeout_us = 20 * MS_US;
	open_side(&left, LEFT, &settings);
	say(connect_stranger(), bytes_of_string("\x8b\x01"));
	ck_assert(loop_until(base, left_dropped));
	ck_assert_uint_eq(drop_count(&left, SEAL_DROP_UNPROVED), 1);
	ck_assert_uint_eq(left.tcp->strangers.count, 0);
}
END_TEST

/* --- what somebody says who greets like a member --- */

/* Says the first message and takes the answer. `said` is that message, and the next one
 * behind it, which is not sent. */
static struct sealed_stream *
greet(struct buffer *said, size_t *ret_sent_len)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");
	int socket = connect_stranger();
	struct sealed_stream *stream;
	uint8_t answer[GREETING_SIZE_MAX];
	ssize_t len;

	buffer_init(said, 10 * GREETING_SIZE_MAX);
	stream = sealed_stream_new(settings.keyring, true, said);
	say(socket, buffer_bytes(said));
	*ret_sent_len = buffer_len(said);
	ck_assert(loop_until(base, was_answered));
	len = recv(socket, answer, sizeof(answer), 0);
	ck_assert_int_eq(len, (ssize_t)sealed_stream_greeting_left(stream));
	ck_assert_int_eq(
		sealed_stream_greet(stream, bytes_of(answer, (size_t)len), said),
		ERR_OK);
	return stream;
}

START_TEST(who_has_shown_a_key_keeps_the_place)
{
	struct buffer said;
	size_t sent_len;
	struct sealed_stream *stream = greet(&said, &sent_len);

	while (plain_count < PLAIN_COUNT)
		(void)connect_stranger();
	ck_assert(loop_until(base, places_are_taken));
	buffer_consume(&said, sent_len);
	say(plain[0], buffer_bytes(&said));
	ck_assert(loop_until(base, left_accepted));
	sealed_stream_free(stream);
	buffer_fini(&said);
}
END_TEST

START_TEST(a_recorded_stream_does_nothing)
{
	struct buffer said;
	size_t sent_len;
	struct sealed_stream *stream = greet(&said, &sent_len);

	sealed_stream_send(stream, bytes_of_string("anything"), &said);
	say(connect_stranger(), buffer_bytes(&said));
	ck_assert(loop_until(base, left_dropped));
	ck_assert_uint_eq(drop_count(&left, SEAL_DROP_DAMAGED), 1);
	ck_assert_uint_eq(left.accepted_count, 0);
	sealed_stream_free(stream);
	buffer_fini(&said);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("strangers");
	TCase *tcase = add_case(suite, "strangers");

	tcase_add_unchecked_fixture(tcase, sides_seal, sides_unseal);
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, another_key_is_told_to_both);
	tcase_add_test(tcase, a_host_that_seals_nothing_is_told_to_who_greets_it);
	tcase_add_test(tcase, only_refusals_in_a_row_from_one_address_count);
	tcase_add_test(
		tcase, a_connection_that_is_closed_before_the_handshake_refuses_no_key);
	tcase_add_test(tcase, what_is_not_sealed_is_not_accepted);
	tcase_add_test(tcase, silent_strangers_keep_out_no_member);
	tcase_add_test(tcase, a_greeting_that_takes_too_long_is_ended);
	tcase_add_test(
		tcase, the_second_attempt_of_0_7_is_closed_without_being_counted);
	tcase_add_test(tcase, who_has_shown_a_key_keeps_the_place);
	tcase_add_test(tcase, a_recorded_stream_does_nothing);
	return run_suite(suite);
}
