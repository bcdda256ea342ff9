/* SPDX-License-Identifier: MIT */
#include "net/tcp_stream.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/now.h"
#include "loop.h"
#include "run.h"
#include "tcp_side.h"

#define LEFT 1
#define RIGHT 2
#define MANY UINT64_C(1000000)

static struct event_base *base;
static struct side left;
static struct side right;

/* A socket without net/ behind it, and what came to it. */
static struct {
	int socket;
	struct event *readable;
	uint64_t taken_len;
	uint64_t wrong_count;
	bool ended;
	bool broken;
} plain;

/* When set, a call of send() is interrupted, refused or takes little, in turn. */
static bool send_is_stubborn;

ssize_t
send(int fd, const void *data, size_t len, int flags)
{
	static unsigned call_count;

	if (!send_is_stubborn)
		return sendto(fd, data, len, flags, NULL, 0);
	switch (call_count++ % 3) {
	case 0:
		errno = EINTR;
		return -1;
	case 1:
		errno = EAGAIN;
		return -1;
	default:
		return sendto(fd, data, len < 20000 ? len : 20000, flags, NULL, 0);
	}
}

static void
set_up(void)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	base = event_base_new();
	side_open(&left, base, &settings, LEFT);
	side_open(&right, base, &settings, RIGHT);
	plain.socket = -1;
}

static void
close_plain(void)
{
	if (plain.readable != NULL) {
		event_free(plain.readable);
		plain.readable = NULL;
	}
	if (plain.socket >= 0) {
		close(plain.socket);
		plain.socket = -1;
	}
}

static void
tear_down(void)
{
	close_plain();
	tcp_free(left.tcp);
	tcp_free(right.tcp);
	event_base_free(base);
}

/* A little at a time, so that the sender has to wait. */
static void
read_plain(evutil_socket_t socket, short what, void *context)
{
	uint8_t data[8192];
	ssize_t len = recv(socket, data, sizeof(data), MSG_DONTWAIT);

	(void)what;
	(void)context;
	for (ssize_t i = 0; i < len; i++)
		plain.wrong_count += data[i] != pattern_at(plain.taken_len++);
	plain.ended = len == 0;
	plain.broken = len < 0 && errno != EAGAIN;
	if (plain.ended || plain.broken)
		event_del(plain.readable);
}

static void
start_reading_plain(void)
{
	plain.readable =
		event_new(base, plain.socket, EV_READ | EV_PERSIST, read_plain, NULL);
	event_add(plain.readable, NULL);
}

static bool
plain_accepted(void)
{
	return left.accepted_count == 1;
}

static void
connect_plain(void)
{
	plain.socket = plain_connect(&left, 16384);
	ck_assert(loop_until(base, plain_accepted));
}

static bool
connected(void)
{
	return right.connected_count == 1 && left.accepted_count == 1;
}

static void
connect_sides(void)
{
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, connected));
}

static bool
plain_ended(void)
{
	return plain.ended || plain.broken;
}

static bool
left_closed(void)
{
	return left.closed_count > 0;
}

static bool
right_closed(void)
{
	return right.closed_count > 0;
}

static bool
left_received(void)
{
	return left.received_count > 0;
}

static bool
no_stream_is_left(void)
{
	return left.tcp->stream_count + right.tcp->stream_count == 0;
}

static void
restart_left(uint64_t idle_timeout_us)
{
	struct tcp_settings settings = side_settings("127.0.0.1:0");

	settings.idle_timeout_us = idle_timeout_us;
	side_open(&left, base, &settings, LEFT);
}

static void
close_right(struct side *side)
{
	tcp_close(side->tcp, RIGHT);
}

static void
close_left(struct side *side)
{
	tcp_close(side->tcp, LEFT);
}

static bool
close_left_and_stay(struct side *side)
{
	tcp_close(side->tcp, LEFT);
	return true;
}

static bool
drop(struct side *side)
{
	(void)side;
	return false;
}

/* --- filling --- */

START_TEST(ten_megabytes_pass_a_slow_reader_and_little_waits)
{
	const struct tcp_stream *stream;
	uint64_t sent_len;
	unsigned fill_count;

	connect_plain();
	stream = LIST_FIRST(&left.tcp->all);
	side_give(&left, LEFT, 10 * MANY);
	tcp_close(left.tcp, LEFT);
	/* A delayed ACK can make room in a socket that was full. */
	do {
		sent_len = stream->sent_len;
		fill_count = left.fill_count;
		loop_settle(base);
		ck_assert_uint_lt(left.given_len, 10 * MANY);
	} while (stream->sent_len != sent_len);
	ck_assert_uint_eq(left.fill_count, fill_count);
	start_reading_plain();
	ck_assert(loop_until(base, plain_ended));
	ck_assert(!plain.broken);
	ck_assert_uint_eq(plain.taken_len, 10 * MANY);
	ck_assert_uint_eq(plain.wrong_count, 0);
	ck_assert_uint_eq(left.fill_excess_count, 0);
}
END_TEST

START_TEST(small_portions_are_joined_and_all_taken)
{
	connect_plain();
	start_reading_plain();
	left.portion_len = 333;
	side_give(&left, LEFT, MANY);
	tcp_close(left.tcp, LEFT);
	ck_assert(loop_until(base, plain_ended));
	ck_assert_uint_eq(plain.taken_len, MANY);
	ck_assert_uint_eq(plain.wrong_count, 0);
	ck_assert_uint_eq(left.fill_excess_count, 0);
}
END_TEST

START_TEST(a_stubborn_socket_gets_every_byte_once)
{
	connect_plain();
	start_reading_plain();
	send_is_stubborn = true;
	side_give(&left, LEFT, MANY);
	tcp_close(left.tcp, LEFT);
	ck_assert(loop_until(base, plain_ended));
	ck_assert_uint_eq(plain.taken_len, MANY);
	ck_assert_uint_eq(plain.wrong_count, 0);
	ck_assert_uint_eq(left.fill_excess_count, 0);
}
END_TEST

/* --- closing --- */

START_TEST(closing_before_connected_still_sends_all)
{
	side_connect(&right, RIGHT, &left);
	side_give(&right, RIGHT, MANY);
	tcp_close(right.tcp, RIGHT);
	ck_assert(loop_until(base, left_closed));
	ck_assert_uint_eq(left.taken_len, MANY);
	ck_assert_uint_eq(left.wrong_count, 0);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(right.connected_count + right.closed_count, 0);
}
END_TEST

START_TEST(closing_when_connected_sends_all)
{
	right.on_connected = close_right;
	right.give_len = MANY;
	connect_sides();
	ck_assert(loop_until(base, left_closed));
	ck_assert_uint_eq(left.taken_len, MANY);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(right.closed_count, 0);
}
END_TEST

START_TEST(closing_while_filling_sends_all)
{
	right.on_fill = close_right;
	right.give_len = MANY;
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, left_closed));
	ck_assert_uint_eq(left.taken_len, MANY);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(right.closed_count, 0);
}
END_TEST

START_TEST(closing_when_received_hands_over_no_more)
{
	left.on_received = close_left_and_stay;
	left.give_len = 500;
	right.give_len = MANY;
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, right_closed));
	ck_assert_uint_eq(left.received_count, 1);
	ck_assert_uint_eq(left.closed_count, 0);
	ck_assert(loop_until(base, no_stream_is_left));
}
END_TEST

START_TEST(closing_when_closed_does_nothing)
{
	left.on_closed = close_left;
	connect_sides();
	tcp_close(right.tcp, RIGHT);
	ck_assert(loop_until(base, left_closed));
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(left.closed_count, 1);
}
END_TEST

START_TEST(closing_on_both_sides_at_once_ends_in_silence)
{
	connect_sides();
	tcp_close(left.tcp, LEFT);
	tcp_close(right.tcp, RIGHT);
	tcp_close(right.tcp, RIGHT);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(left.closed_count + right.closed_count, 0);
}
END_TEST

/* A socket closed with input unread resets the connection, and the peer would lose what
 * it has not read yet. */
START_TEST(closing_while_the_peer_sends_loses_nothing_sent)
{
	right.give_len = 5 * MANY;
	left.on_received = close_left_and_stay;
	left.give_len = MANY;
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, right_closed));
	ck_assert_uint_eq(right.taken_len, MANY);
	ck_assert_uint_eq(right.wrong_count, 0);
}
END_TEST

START_TEST(a_peer_that_never_closes_is_left_after_the_idle_timeout)
{
	restart_left(20 * MS_US);
	connect_plain();
	start_reading_plain();
	tcp_close(left.tcp, LEFT);
	ck_assert(loop_until(base, plain_ended));
	ck_assert(plain.ended);
	ck_assert_uint_eq(left.tcp->stream_count, 1);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(left.closed_count, 0);
}
END_TEST

START_TEST(a_peer_that_never_reads_is_left_after_the_idle_timeout)
{
	restart_left(20 * MS_US);
	connect_plain();
	side_give(&left, LEFT, 20 * MANY);
	tcp_close(left.tcp, LEFT);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_lt(left.given_len, 20 * MANY);
	ck_assert_uint_eq(left.closed_count, 0);
}
END_TEST

static bool
second_is_connected(void)
{
	return right.connected_count == 2 && left.accepted_count == 2;
}

START_TEST(the_number_of_a_closing_stream_can_be_given_at_once)
{
	connect_sides();
	tcp_close(right.tcp, RIGHT);
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, second_is_connected));
	side_give(&right, RIGHT, 1000);
	tcp_close(right.tcp, RIGHT);
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(left.closed_count, 2);
	ck_assert_uint_eq(left.taken_len, 1000);
	ck_assert_uint_eq(left.wrong_count, 0);
}
END_TEST

START_TEST(a_number_in_use_is_a_mistake)
{
	connect_sides();
	side_connect(&right, RIGHT, &left);
}
END_TEST

static void
connect_again(struct side *side)
{
	side->on_closed = NULL;
	side_connect(side, RIGHT, &left);
}

START_TEST(the_number_is_free_when_closed_is_called)
{
	right.on_closed = connect_again;
	connect_sides();
	tcp_close(left.tcp, LEFT);
	ck_assert(loop_until(base, second_is_connected));
	ck_assert_uint_eq(right.closed_count, 1);
}
END_TEST

START_TEST(an_owner_who_wants_no_more_drops_the_stream_at_once)
{
	left.on_received = drop;
	connect_sides();
	side_give(&right, RIGHT, 100);
	ck_assert(loop_until(base, right_closed));
	ck_assert(loop_until(base, no_stream_is_left));
	ck_assert_uint_eq(left.received_count, 1);
	ck_assert_uint_eq(left.closed_count, 0);
}
END_TEST

/* --- the peer ends --- */

START_TEST(a_half_closed_stream_is_delivered_answered_and_then_closed)
{
	uint8_t data[10000];

	for (size_t i = 0; i < sizeof(data); i++)
		data[i] = pattern_at(i);
	connect_plain();
	left.give_len = 10 * MANY;
	ck_assert_int_eq(
		send(plain.socket, data, sizeof(data), 0), (ssize_t)sizeof(data));
	ck_assert_int_eq(shutdown(plain.socket, SHUT_WR), 0);
	ck_assert(loop_until(base, left_received));
	loop_settle(base);
	ck_assert_uint_eq(left.taken_len, sizeof(data));
	ck_assert_uint_eq(left.closed_count, 0);
	start_reading_plain();
	ck_assert(loop_until(base, plain_ended));
	ck_assert(plain.ended);
	ck_assert_uint_eq(plain.taken_len, 10 * MANY);
	ck_assert_uint_eq(plain.wrong_count + left.wrong_count, 0);
	ck_assert_uint_eq(left.closed_count, 1);
}
END_TEST

START_TEST(a_megabyte_then_the_end_is_delivered_before_closed)
{
	connect_sides();
	side_give(&right, RIGHT, MANY);
	tcp_close(right.tcp, RIGHT);
	ck_assert(loop_until(base, left_closed));
	ck_assert_uint_eq(left.taken_len, MANY);
}
END_TEST

START_TEST(a_reset_breaks_the_stream)
{
	struct linger at_once = {.l_onoff = 1, .l_linger = 0};

	connect_plain();
	side_give(&left, LEFT, 20 * MANY);
	loop_settle(base);
	setsockopt(plain.socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	close_plain();
	ck_assert(loop_until(base, left_closed));
	ck_assert(no_stream_is_left());
}
END_TEST

START_TEST(writing_to_a_peer_that_is_gone_raises_no_signal)
{
	connect_plain();
	left.give_len = 20 * MANY;
	shutdown(plain.socket, SHUT_WR);
	loop_settle(base);
	close_plain();
	ck_assert(loop_until(base, left_closed));
}
END_TEST

/* --- time --- */

START_TEST(a_stream_where_nothing_moves_times_out)
{
	restart_left(20 * MS_US);
	connect_sides();
	ck_assert(loop_until(base, left_closed));
	ck_assert(loop_until(base, right_closed));
}
END_TEST

static void
give_some(evutil_socket_t socket, short what, void *context)
{
	const size_t *len = context;

	(void)socket;
	(void)what;
	side_give(&right, RIGHT, *len);
}

static bool
left_closed_or_took_enough(void)
{
	return left.closed_count > 0 || left.taken_len >= 20 * TCP_MOVE_SIZE_MIN;
}

/* One side sends `len` bytes after each pause, until that is enough or too little. */
static void
send_now_and_then(uint64_t idle_timeout_us, size_t len)
{
	static const struct timeval pause = {.tv_usec = 20000};
	struct tcp_settings settings = side_settings("127.0.0.1:0");
	struct event *timer = event_new(base, -1, EV_PERSIST, give_some, &len);

	settings.idle_timeout_us = idle_timeout_us;
	side_open(&left, base, &settings, LEFT);
	side_open(&right, base, &settings, RIGHT);
	connect_sides();
	event_add(timer, &pause);
	ck_assert(loop_until(base, left_closed_or_took_enough));
	event_free(timer);
}

START_TEST(bytes_in_one_direction_keep_both_ends_open)
{
	send_now_and_then(400 * MS_US, TCP_MOVE_SIZE_MIN);
	ck_assert_uint_eq(left.closed_count + right.closed_count, 0);
}
END_TEST

START_TEST(a_byte_now_and_then_keeps_no_place)
{
	send_now_and_then(100 * MS_US, 1);
	ck_assert_uint_gt(left.taken_len, 0);
	ck_assert_uint_eq(left.closed_count, 1);
}
END_TEST

/* The socket takes all of it at once, so only acknowledgements show progress. */
static void
read_slowly(evutil_socket_t socket, short what, void *context)
{
	(void)socket;
	read_plain(plain.socket, what, context);
}

START_TEST(acknowledged_bytes_keep_the_sender_open)
{
	static const struct timeval pause = {.tv_usec = 20000};
	struct event *timer = event_new(base, -1, EV_PERSIST, read_slowly, NULL);

	restart_left(400 * MS_US);
	connect_plain();
	plain.readable = timer;
	side_give(&left, LEFT, 500000);
	event_add(timer, &pause);
	ck_assert(loop_until(base, left_closed));
	ck_assert_uint_gt(plain.taken_len, 450000);
	ck_assert_uint_gt(left.moved_count, 1);
}
END_TEST

START_TEST(a_peer_that_sends_on_after_the_close_is_reset)
{
	restart_left(12 * SECOND_US);
	left.on_received = close_left_and_stay;
	right.give_len = UINT64_MAX;
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, left_received));
	ck_assert(loop_until(base, no_stream_is_left));
}
END_TEST

static int
segment_size_of(const struct side *side, uint32_t number)
{
	const struct tcp_stream *stream = table_find(&side->tcp->streams, number);
	socklen_t len = sizeof(int);
	int size = 0;

	ck_assert_int_eq(
		getsockopt(stream->socket, IPPROTO_TCP, TCP_MAXSEG, &size, &len), 0);
	return size;
}

START_TEST(after_a_stall_both_directions_use_small_segments)
{
	restart_left(1500 * MS_US);
	connect_sides();
	ck_assert_int_gt(segment_size_of(&left, LEFT), 536);
	ck_assert(loop_until(base, right_closed));
	side_connect(&right, RIGHT, &left);
	ck_assert(loop_until(base, second_is_connected));
	ck_assert_int_le(segment_size_of(&right, RIGHT), 536);
	ck_assert_int_le(segment_size_of(&left, LEFT + 1), 536);
}
END_TEST

/* Without a keyring and with one. */
static void
add_tests(TCase *tcase)
{
	tcase_add_test(tcase, closing_before_connected_still_sends_all);
	tcase_add_test(tcase, closing_when_connected_sends_all);
	tcase_add_test(tcase, closing_while_filling_sends_all);
	tcase_add_test(tcase, closing_when_received_hands_over_no_more);
	tcase_add_test(tcase, closing_when_closed_does_nothing);
	tcase_add_test(tcase, closing_on_both_sides_at_once_ends_in_silence);
	tcase_add_test(tcase, closing_while_the_peer_sends_loses_nothing_sent);
	tcase_add_test(tcase, the_number_of_a_closing_stream_can_be_given_at_once);
	tcase_add_test_raise_signal(tcase, a_number_in_use_is_a_mistake, SIGABRT);
	tcase_add_test(tcase, the_number_is_free_when_closed_is_called);
	tcase_add_test(tcase, an_owner_who_wants_no_more_drops_the_stream_at_once);
	tcase_add_test(tcase, a_megabyte_then_the_end_is_delivered_before_closed);
	tcase_add_test(tcase, a_stream_where_nothing_moves_times_out);
	tcase_add_test(tcase, bytes_in_one_direction_keep_both_ends_open);
	tcase_add_test(tcase, a_byte_now_and_then_keeps_no_place);
}

int
main(void)
{
	Suite *suite = suite_create("tcp_stream");
	TCase *open = add_case(suite, "open");
	TCase *sealed = add_case(suite, "sealed");

	tcase_add_checked_fixture(open, set_up, tear_down);
	tcase_add_unchecked_fixture(sealed, sides_seal, sides_unseal);
	tcase_add_checked_fixture(sealed, set_up, tear_down);
	add_tests(open);
	add_tests(sealed);
	tcase_add_test(open, ten_megabytes_pass_a_slow_reader_and_little_waits);
	tcase_add_test(open, small_portions_are_joined_and_all_taken);
	tcase_add_test(open, a_stubborn_socket_gets_every_byte_once);
	tcase_add_test(open, a_peer_that_never_closes_is_left_after_the_idle_timeout);
	tcase_add_test(open, a_peer_that_never_reads_is_left_after_the_idle_timeout);
	tcase_add_test(
		open, a_half_closed_stream_is_delivered_answered_and_then_closed);
	tcase_add_test(open, a_reset_breaks_the_stream);
	tcase_add_test(open, writing_to_a_peer_that_is_gone_raises_no_signal);
	tcase_add_test(open, acknowledged_bytes_keep_the_sender_open);
	tcase_add_test(open, a_peer_that_sends_on_after_the_close_is_reset);
	tcase_add_test(open, after_a_stall_both_directions_use_small_segments);
	return run_suite(suite);
}
