/* SPDX-License-Identifier: MIT */
#include "net/udp.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <event2/event.h>

#include "loop.h"
#include "net/sockaddr.h"
#include "run.h"

#define TAKEN_COUNT_MAX 5000

/* The mock kernel keeps datagrams that start with HELD, as it would for a dead
 * neighbour or a blocked interface. A send buffer has room for this many. */
#define HELD 0xff
#define HELD_COUNT_MAX 20
#define FD_COUNT_MAX 1024

/* One end of a conversation and what came to it. */
struct end {
	struct udp *udp;
	struct address from;
	bool echoing;
	size_t call_count;
	size_t batch_count_max;
	size_t taken_count;
	size_t lens[TAKEN_COUNT_MAX];
	uint8_t firsts[TAKEN_COUNT_MAX];
};

static struct event_base *base;
static struct end left;
static struct end right;
static size_t expected_count;

/* --- the system as the tests want it --- */

static struct {
	bool lacks_ipv6;
	bool lacks_descriptors; /* after the next socket */
	size_t socket_count;
	int held_counts[FD_COUNT_MAX];
	size_t call_count; /* of sendmmsg() and ioctl() */
	int refusal;       /* errno for datagrams that start with 'x' */
	bool input_is_endless;
	size_t input_count;
} host;

int
socket(int domain, int type, int protocol)
{
	if (host.lacks_ipv6 && domain == AF_INET6) {
		errno = EAFNOSUPPORT;
		return -1;
	}
	if (host.lacks_descriptors && host.socket_count++ > 0) {
		errno = EMFILE;
		return -1;
	}
	return (int)syscall(SYS_socket, domain, type, protocol);
}

static bool
starts_with(const struct mmsghdr *header, uint8_t first)
{
	const struct iovec *slice = header->msg_hdr.msg_iov;

	return slice->iov_len > 0 && *(const uint8_t *)slice->iov_base == first;
}

/* The C libraries declare these parameters differently. */
#ifdef __GLIBC__
#define FLAGS int
#define REQUEST unsigned long
#else
#define FLAGS unsigned
#define REQUEST int
#endif

static bool
send_one(int fd, struct mmsghdr *header, FLAGS flags)
{
	if (host.held_counts[fd] == HELD_COUNT_MAX) {
		errno = EAGAIN;
		return false;
	}
	if (host.refusal != 0 && starts_with(header, 'x')) {
		errno = host.refusal;
		return false;
	}
	if (!starts_with(header, HELD))
		return syscall(SYS_sendmmsg, fd, header, 1, flags) == 1;
	host.held_counts[fd]++;
	header->msg_len = (unsigned)header->msg_hdr.msg_iov->iov_len;
	return true;
}

/* As the kernel has it: stops at the first that is refused, fails if that is the first.
 */
int
sendmmsg(int fd, struct mmsghdr *headers, unsigned count, FLAGS flags)
{
	unsigned sent_count = 0;

	host.call_count++;
	while (sent_count < count && send_one(fd, &headers[sent_count], flags))
		sent_count++;
	return sent_count > 0 ? (int)sent_count : -1;
}

int
ioctl(int fd, REQUEST request, ...)
{
	va_list arguments;
	int *argument;

	va_start(arguments, request);
	argument = va_arg(arguments, int *);
	va_end(arguments);
	host.call_count++;
	if (request != TIOCOUTQ)
		return (int)syscall(SYS_ioctl, fd, request, argument);
	*argument = host.held_counts[fd];
	return 0;
}

int
recvmmsg(int fd, struct mmsghdr *headers, unsigned count, FLAGS flags,
	struct timespec *timeout)
{
	if (!host.input_is_endless)
		return (int)syscall(SYS_recvmmsg, fd, headers, count, flags, timeout);
	for (unsigned i = 0; i < count; i++) {
		struct sockaddr *peer = headers[i].msg_hdr.msg_name;

		peer->sa_family = AF_INET;
		headers[i].msg_len = 1;
	}
	host.input_count += count;
	return (int)count;
}

/* --- the two ends --- */

static void
take(void *context, const struct udp_datagram *datagrams, size_t count)
{
	struct end *end = context;

	end->call_count++;
	if (count > end->batch_count_max)
		end->batch_count_max = count;
	for (size_t i = 0; i < count; i++) {
		struct bytes bytes = datagrams[i].bytes;

		end->from = datagrams[i].peer;
		if (end->taken_count < TAKEN_COUNT_MAX) {
			end->lens[end->taken_count] = bytes.len;
			end->firsts[end->taken_count] = bytes.len > 0 ? *bytes.data : 0;
			end->taken_count++;
		}
		if (end->echoing)
			udp_send(end->udp, &datagrams[i].peer, bytes);
	}
	if (end->echoing)
		udp_flush(end->udp);
}

static void
open_end(struct end *end, const char *bind)
{
	struct address address = address_of(bind);

	udp_free(end->udp);
	struct endpoint place = {.address = address};

	ck_assert_int_eq(udp_new(base, &place, take, end, &end->udp), ERR_OK);
}

static void
set_up(void)
{
	base = event_base_new();
	open_end(&left, "127.0.0.1:0");
	open_end(&right, "127.0.0.1:0");
}

static void
tear_down(void)
{
	udp_free(left.udp);
	udp_free(right.udp);
	event_base_free(base);
}

static bool
right_has_all(void)
{
	return right.taken_count >= expected_count;
}

static bool
left_has_all(void)
{
	return left.taken_count >= expected_count;
}

static bool
right_takes(size_t count)
{
	expected_count = count;
	return loop_until(base, right_has_all);
}

static bool
left_takes(size_t count)
{
	expected_count = count;
	return loop_until(base, left_has_all);
}

static struct bytes
bytes_with(uint8_t first, size_t len)
{
	static uint8_t data[70000];

	data[0] = first;
	return bytes_of(data, len);
}

static void
send_to(const struct address *to, uint8_t first, size_t len)
{
	udp_send(left.udp, to, bytes_with(first, len));
}

static void
send_to_right(uint8_t first, size_t len)
{
	struct address to = udp_address(right.udp);

	send_to(&to, first, len);
}

/* Sends datagrams that the kernel keeps, to the destination of that number. */
static void
send_held(uint16_t number, size_t count)
{
	struct address to = address_of("127.0.0.1:1");

	to.port += number;
	for (size_t i = 0; i < count; i++)
		send_to(&to, HELD, 1);
	udp_flush(left.udp);
}

/* --- tests --- */

START_TEST(many_datagrams_go_and_come_back_in_order)
{
	const size_t count = 200;

	right.echoing = true;
	for (size_t i = 0; i < count; i++)
		send_to_right((uint8_t)i, 1 + i);
	udp_flush(left.udp);
	ck_assert(left_takes(count));
	for (size_t i = 0; i < count; i++) {
		ck_assert_uint_eq(left.lens[i], 1 + i);
		ck_assert_uint_eq(left.firsts[i], (uint8_t)i);
	}
	ck_assert_uint_eq(right.taken_count, count);
	ck_assert_uint_gt(right.batch_count_max, 1);
	ck_assert_uint_le(right.batch_count_max, UDP_BATCH_COUNT);

	struct address address = udp_address(left.udp);

	ck_assert(address_equal(&right.from, &address));
	ck_assert_uint_eq(udp_counters(left.udp)->sent, count);
	ck_assert_uint_eq(udp_counters(left.udp)->sent_bytes, count * (count + 1) / 2);
	ck_assert_uint_eq(udp_counters(right.udp)->received, count);
	ck_assert_uint_eq(
		udp_counters(right.udp)->received_bytes, count * (count + 1) / 2);
}
END_TEST

START_TEST(datagrams_leave_when_flushed_or_when_the_batch_is_full)
{
	const struct udp_counters *counters = udp_counters(left.udp);

	for (size_t i = 0; i < UDP_BATCH_COUNT - 1; i++)
		send_to_right(0, 1);
	ck_assert_uint_eq(counters->sent, 0);
	send_to_right(0, 1);
	ck_assert_uint_eq(counters->sent, UDP_BATCH_COUNT);
	send_to_right(0, 1);
	ck_assert_uint_eq(counters->sent, UDP_BATCH_COUNT);
	udp_flush(left.udp);
	ck_assert_uint_eq(counters->sent, UDP_BATCH_COUNT + 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(counters->sent, UDP_BATCH_COUNT + 1);
}
END_TEST

START_TEST(the_largest_datagram_arrives_and_a_longer_one_is_counted)
{
	send_to_right('a', UDP_DATAGRAM_SIZE_MAX + 1);
	send_to_right('b', UDP_DATAGRAM_SIZE_MAX);
	send_to_right('c', 60000);
	send_to_right('d', 1);
	udp_flush(left.udp);
	ck_assert(right_takes(2));
	loop_settle(base);
	ck_assert_uint_eq(right.taken_count, 2);
	ck_assert_uint_eq(right.firsts[0], 'b');
	ck_assert_uint_eq(right.lens[0], UDP_DATAGRAM_SIZE_MAX);
	ck_assert_uint_eq(right.firsts[1], 'd');

	const struct udp_counters *counters = udp_counters(right.udp);

	ck_assert_uint_eq(counters->oversized, 2);
}
END_TEST

START_TEST(an_empty_datagram_arrives)
{
	struct address to = udp_address(right.udp);

	udp_send(left.udp, &to, bytes_of(NULL, 0));
	send_to_right('a', 1);
	udp_send(left.udp, &to, bytes_of(NULL, 0));
	udp_flush(left.udp);
	ck_assert(right_takes(3));
	ck_assert_uint_eq(right.lens[0], 0);
	ck_assert_uint_eq(right.lens[1], 1);
	ck_assert_uint_eq(right.lens[2], 0);
}
END_TEST

START_TEST(what_the_system_refuses_does_not_stop_the_rest)
{
	struct address no_port = address_of("127.0.0.1:0");
	struct address plumtree = address_of("255.255.255.255:7117");
	struct address none = {0};

	send_to(&no_port, 'a', 1);
	send_to_right('b', 1);
	send_to(&plumtree, 'c', 1);
	send_to(&none, 'd', 1);
	send_to_right('e', 66000);
	send_to_right('f', 1);
	send_to(&no_port, 'g', 1);
	udp_flush(left.udp);
	ck_assert(right_takes(2));
	ck_assert_uint_eq(right.firsts[0], 'b');
	ck_assert_uint_eq(right.firsts[1], 'f');
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 5);
	ck_assert_uint_eq(udp_counters(left.udp)->sent, 2);
}
END_TEST

START_TEST(any_refusal_skips_that_datagram_only)
{
	static const int refusals[] = {ECONNREFUSED, EPERM, ENETUNREACH, EHOSTUNREACH};

	host.refusal = refusals[_i];
	for (size_t i = 0; i < 130; i++)
		send_to_right(i % 10 == 0 ? 'x' : 'y', 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 13);
	ck_assert_uint_eq(udp_counters(left.udp)->sent, 117);
	ck_assert(right_takes(117));
}
END_TEST

START_TEST(a_peer_that_is_gone_does_not_stop_the_others)
{
	struct address gone = udp_address(right.udp);

	open_end(&right, "127.0.0.1:0");
	for (size_t i = 0; i < 3; i++) {
		send_to(&gone, 'a', 1);
		send_to_right('b', 1);
		udp_flush(left.udp);
	}
	right.echoing = true;
	send_to_right('c', 1);
	udp_flush(left.udp);
	ck_assert(right_takes(4));
	ck_assert(left_takes(1));
	ck_assert_uint_eq(right.firsts[3], 'c');
}
END_TEST

START_TEST(a_batch_takes_one_system_call_and_an_empty_one_none)
{
	udp_flush(left.udp);
	for (size_t i = 0; i < UDP_BATCH_COUNT; i++)
		send_to_right('a', 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(host.call_count, 1);
}
END_TEST

START_TEST(a_full_socket_delays_nobody_and_the_source_stays)
{
	struct address address = udp_address(left.udp);

	right.echoing = true;
	send_held(0, HELD_COUNT_MAX);
	for (size_t i = 0; i < 100; i++)
		send_to_right((uint8_t)i, 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(udp_counters(left.udp)->sent, HELD_COUNT_MAX + 100);
	ck_assert(left_takes(100));
	for (size_t i = 0; i < 100; i++)
		ck_assert_uint_eq(left.firsts[i], i);
	ck_assert(address_equal(&right.from, &address));
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 0);
}
END_TEST

/* A neighbour queue is half as large as a send buffer. */
START_TEST(many_dead_neighbours_delay_nobody)
{
	for (size_t round = 0; round < HELD_COUNT_MAX / 2; round++) {
		for (uint16_t dead = 0; dead < 60; dead++)
			send_held(dead, 1);
		send_to_right('a', 1);
		udp_flush(left.udp);
		ck_assert(right_takes(round + 1));
	}
}
END_TEST

START_TEST(blocked_destinations_fill_one_spare_socket_each)
{
	const size_t blocked_count = _i == 0 ? 1 : UDP_SOCKET_COUNT - 2;
	const size_t round_count = (size_t)(UDP_SOCKET_COUNT + 1) * HELD_COUNT_MAX;

	for (size_t round = 0; round < round_count; round++) {
		for (uint16_t blocked = 0; blocked < blocked_count; blocked++)
			send_held(blocked, 1);
		send_to_right('a', 1);
		udp_flush(left.udp);
		ck_assert(right_takes(round + 1));
	}
	ck_assert_uint_eq(udp_counters(left.udp)->unsent,
		blocked_count * round_count - (blocked_count + 1) * HELD_COUNT_MAX);
}
END_TEST

START_TEST(when_all_sockets_are_full_datagrams_are_dropped_until_one_drains)
{
	for (uint16_t blocked = 0; blocked < UDP_SOCKET_COUNT; blocked++)
		send_held(blocked, HELD_COUNT_MAX);
	send_to_right('a', 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 1);

	int fd = FD_COUNT_MAX - 1;

	while (host.held_counts[fd] == 0)
		fd--;
	host.held_counts[fd] = 0;
	send_to_right('b', 1);
	udp_flush(left.udp);
	ck_assert(right_takes(1));
	ck_assert_uint_eq(right.firsts[0], 'b');
}
END_TEST

START_TEST(a_destination_that_returns_is_reached_at_once)
{
	for (size_t i = 0; i < 2 * HELD_COUNT_MAX + 3; i++)
		send_to_right(HELD, 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 3);
	memset(host.held_counts, 0, sizeof(host.held_counts));
	host.call_count = 0;
	send_to_right('a', 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(host.call_count, 1);
	ck_assert(right_takes(1));
}
END_TEST

START_TEST(the_port_works_without_spare_sockets)
{
	host.lacks_descriptors = true;
	open_end(&left, "127.0.0.1:0");
	send_to_right('a', 1);
	send_held(0, HELD_COUNT_MAX + 3);
	ck_assert(right_takes(1));
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 3);
}
END_TEST

START_TEST(no_other_socket_can_share_the_port)
{
	open_end(&left, _i < 2 ? "127.0.0.1:0" : "[::]:0");
	send_held(0, HELD_COUNT_MAX + 1);
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 0);

	struct address address = address_of(_i % 2 == 0 ? "127.0.0.1:0" : "0.0.0.0:0");
	struct sockaddr_storage local;
	int fd = socket(AF_INET, SOCK_DGRAM, 0);
	int on = 1;

	address.port = udp_address(left.udp).port;

	socklen_t len = sockaddr_of(&address, AF_INET, &local);

	ck_assert_int_eq(setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof(on)), 0);
	ck_assert_int_eq(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)), 0);
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&local, len), -1);
	ck_assert_int_eq(errno, EADDRINUSE);
	close(fd);
}
END_TEST

START_TEST(the_loop_gets_its_turn_while_datagrams_keep_coming)
{
	host.input_is_endless = true;
	send_to_right('a', 1);
	udp_flush(left.udp);
	ck_assert(right_takes(1));
	host.input_is_endless = false;
	ck_assert_uint_ge(host.input_count, 8 * UDP_BATCH_COUNT);
	ck_assert_uint_le(host.input_count, 64 * UDP_BATCH_COUNT);
}
END_TEST

START_TEST(a_port_in_use_is_an_error_with_errno)
{
	struct endpoint used = {.address = udp_address(left.udp)};
	struct udp *udp = NULL;

	ck_assert_int_eq(udp_new(base, &used, take, &left, &udp), ERR_IO);
	ck_assert_int_eq(errno, EADDRINUSE);
	ck_assert_ptr_null(udp);
}
END_TEST

/* It may have it later, as that of a VPN. */
START_TEST(an_address_that_the_host_does_not_have_is_bound_and_told)
{
	struct endpoint foreign = {.address = address_of("192.0.2.77:0")};
	struct udp *udp = NULL;

	ck_assert(udp_is_attached(left.udp));
	ck_assert_int_eq(udp_new(base, &foreign, take, &left, &udp), ERR_OK);
	ck_assert(!udp_is_attached(udp));
	udp_free(udp);
}
END_TEST

START_TEST(an_interface_that_is_not_there_is_waited_for)
{
	struct endpoint absent = {
		.address = address_of("[::]:7999"), .interface = "not-there"};
	struct address to = udp_address(left.udp);
	struct address source;
	struct udp *udp = NULL;

	ck_assert_int_eq(udp_new(base, &absent, take, &left, &udp), ERR_OK);
	ck_assert(!udp_is_attached(udp));
	ck_assert(!udp_route(udp, &to, &source));
	udp_send(udp, &to, bytes_of("a", 1));
	udp_flush(udp);
	ck_assert_uint_eq(udp_counters(udp)->unsent, 1);
	ck_assert_uint_eq(udp_address(udp).port, 7999);
	udp_free(udp);
}
END_TEST

START_TEST(an_ipv4_socket_refuses_ipv6_receivers)
{
	struct address to = address_of("[::1]:7117");

	send_to(&to, 'a', 1);
	udp_flush(left.udp);
	ck_assert_uint_eq(udp_counters(left.udp)->unsent, 1);
	ck_assert_uint_eq(udp_counters(left.udp)->sent, 0);
}
END_TEST

START_TEST(without_ipv6_the_wildcard_is_ipv4)
{
	host.lacks_ipv6 = true;
	open_end(&right, "[::]:0");

	struct address address = udp_address(right.udp);

	ck_assert_uint_eq(address.family, 4);
	ck_assert(address_is_wildcard(&address));
	ck_assert_uint_ne(address.port, 0);
}
END_TEST

START_TEST(without_ipv6_an_ipv6_address_is_an_error)
{
	struct endpoint loopback = {.address = address_of("[::1]:0")};
	struct udp *udp = NULL;

	host.lacks_ipv6 = true;
	ck_assert_int_eq(udp_new(base, &loopback, take, &left, &udp), ERR_IO);
	ck_assert_int_eq(errno, EAFNOSUPPORT);
}
END_TEST

START_TEST(ipv4_comes_to_the_ipv6_wildcard_as_ipv4_and_is_answered)
{
	open_end(&right, "[::]:0");

	struct address address = udp_address(right.udp);
	struct address to = address_of("127.0.0.1:0");

	ck_assert_uint_eq(address.family, 6);
	to.port = address.port;
	right.echoing = true;
	send_to(&to, 'a', 10);
	udp_flush(left.udp);
	ck_assert(left_takes(1));

	struct address sender = udp_address(left.udp);

	ck_assert(address_equal(&right.from, &sender));
	ck_assert(address_equal(&left.from, &to));
}
END_TEST

START_TEST(ipv6_goes_and_comes_back)
{
	open_end(&left, "[::1]:0");
	open_end(&right, "[::]:0");

	struct address to = address_of("[::1]:0");

	to.port = udp_address(right.udp).port;
	right.echoing = true;
	send_to(&to, 'a', 10);
	udp_flush(left.udp);
	ck_assert(left_takes(1));

	struct address sender = udp_address(left.udp);

	ck_assert(address_equal(&right.from, &sender));
	ck_assert(address_equal(&left.from, &to));
}
END_TEST

START_TEST(what_is_queued_may_be_freed)
{
	send_to_right('a', 100);
	udp_free(left.udp);
	left.udp = NULL;
	udp_free(NULL);
	loop_settle(base);
	ck_assert_uint_eq(right.taken_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("udp");
	TCase *tcase = add_case(suite, "udp");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, many_datagrams_go_and_come_back_in_order);
	tcase_add_test(tcase, datagrams_leave_when_flushed_or_when_the_batch_is_full);
	tcase_add_test(tcase, the_largest_datagram_arrives_and_a_longer_one_is_counted);
	tcase_add_test(tcase, an_empty_datagram_arrives);
	tcase_add_test(tcase, what_the_system_refuses_does_not_stop_the_rest);
	tcase_add_loop_test(tcase, any_refusal_skips_that_datagram_only, 0, 4);
	tcase_add_test(tcase, a_peer_that_is_gone_does_not_stop_the_others);
	tcase_add_test(tcase, a_batch_takes_one_system_call_and_an_empty_one_none);
	tcase_add_test(tcase, a_full_socket_delays_nobody_and_the_source_stays);
	tcase_add_test(tcase, many_dead_neighbours_delay_nobody);
	tcase_add_loop_test(
		tcase, blocked_destinations_fill_one_spare_socket_each, 0, 2);
	tcase_add_test(tcase,
		when_all_sockets_are_full_datagrams_are_dropped_until_one_drains);
	tcase_add_test(tcase, a_destination_that_returns_is_reached_at_once);
	tcase_add_test(tcase, the_port_works_without_spare_sockets);
	tcase_add_loop_test(tcase, no_other_socket_can_share_the_port, 0, 4);
	tcase_add_test(tcase, the_loop_gets_its_turn_while_datagrams_keep_coming);
	tcase_add_test(tcase, a_port_in_use_is_an_error_with_errno);
	tcase_add_test(tcase, an_address_that_the_host_does_not_have_is_bound_and_told);
	tcase_add_test(tcase, an_interface_that_is_not_there_is_waited_for);
	tcase_add_test(tcase, an_ipv4_socket_refuses_ipv6_receivers);
	tcase_add_test(tcase, without_ipv6_the_wildcard_is_ipv4);
	tcase_add_test(tcase, without_ipv6_an_ipv6_address_is_an_error);
	if (host_has_ipv6()) {
		tcase_add_test(
			tcase, ipv4_comes_to_the_ipv6_wildcard_as_ipv4_and_is_answered);
		tcase_add_test(tcase, ipv6_goes_and_comes_back);
	}
	tcase_add_test(tcase, what_is_queued_may_be_freed);
	return run_suite(suite);
}
