/* SPDX-License-Identifier: MIT */
#include "net/udp.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/buffer.h"
#include "base/mem.h"
#include "net/sockaddr.h"
#include "net/host_addresses.h"
#include "net/interface.h"
#include "net/packet_info.h"
#include "net/socket.h"

/* The system may give less. */
#define RECEIVE_BUFFER_SIZE (4 * 1024 * 1024)

/* The default of net.core.wmem_max, so every host grants it. The kernel doubles it. A
 * larger buffer would only lengthen the queue in front of a slow link. */
#define SEND_BUFFER_SIZE (208 * 1024)

/* A full batch of the largest datagrams that UDP can carry. */
#define QUEUE_SIZE_MAX ((size_t)UDP_BATCH_COUNT * 64 * 1024)

/* After so many batches, other sockets get their turn. With one, pings would queue for
 * seconds on a seed that serves dozens of streams in each turn. */
#define TURN_BATCH_COUNT 8

/* How many addresses of a named interface are kept track of. */
#define OWN_COUNT_MAX 16

/* What recvmmsg() fills. */
struct inbox {
	struct mmsghdr headers[UDP_BATCH_COUNT];
	struct iovec slices[UDP_BATCH_COUNT];
	struct sockaddr_storage peers[UDP_BATCH_COUNT];
	_Alignas(struct cmsghdr) uint8_t controls[UDP_BATCH_COUNT][PACKET_INFO_SIZE];
	struct udp_datagram datagrams[UDP_BATCH_COUNT];
	struct address asked[UDP_BATCH_COUNT]; /* the local address of each */
	size_t count;                          /* of those that are handed over now */
	uint8_t data[UDP_BATCH_COUNT][UDP_DATAGRAM_SIZE_MAX];
};

/* What sendmmsg() reads. */
struct outbox {
	struct mmsghdr headers[UDP_BATCH_COUNT];
	struct iovec slices[UDP_BATCH_COUNT];
	struct sockaddr_storage peers[UDP_BATCH_COUNT];
	_Alignas(struct cmsghdr) uint8_t controls[UDP_BATCH_COUNT][PACKET_INFO_SIZE];
};

struct queued {
	struct address to;
	struct address from; /* none: as the system chooses */
	size_t len;
};

struct udp_socket {
	int fd;
	struct event *readable;
	struct address owner; /* the only destination that a spare socket sends to */
};

struct udp {
	udp_receive_handler handler;
	void *context;
	struct event_base *base;
	struct endpoint bind;
	struct interface interface;
	struct address own[OWN_COUNT_MAX]; /* those of a named interface */
	size_t own_count;
	struct address address;
	struct udp_counters counters;

	/* The main socket, then the spare ones. None while the interface is absent. */
	struct udp_socket sockets[UDP_SOCKET_COUNT];
	size_t socket_count;
	size_t last_spare; /* the index of the one that was assigned last */

	/* `bytes` has the contents of all queued datagrams, end to end. */
	struct queued queue[UDP_BATCH_COUNT];
	unsigned queue_count;
	struct buffer bytes;

	struct inbox inbox;
};

/* --- in --- */

/* Prepares the first `count` headers. The system has changed those that were filled. */
static void
prepare_headers(struct inbox *inbox, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		inbox->slices[i] = (struct iovec){
			.iov_base = inbox->data[i],
			.iov_len = UDP_DATAGRAM_SIZE_MAX,
		};
		inbox->headers[i].msg_hdr = (struct msghdr){
			.msg_name = &inbox->peers[i],
			.msg_namelen = sizeof(inbox->peers[i]),
			.msg_iov = &inbox->slices[i],
			.msg_iovlen = 1,
			.msg_control = inbox->controls[i],
			.msg_controllen = sizeof(inbox->controls[i]),
		};
	}
}

/* Makes datagrams of the first `count` received and returns how many are good. */
static size_t
sort_batch(struct udp *udp, size_t count)
{
	struct inbox *inbox = &udp->inbox;
	size_t good_count = 0;

	for (size_t i = 0; i < count; i++) {
		if ((inbox->headers[i].msg_hdr.msg_flags & MSG_TRUNC) != 0) {
			udp->counters.oversized++;
			continue;
		}

		const struct sockaddr *peer = (const struct sockaddr *)&inbox->peers[i];

		udp->counters.received++;
		udp->counters.received_bytes += inbox->headers[i].msg_len;
		inbox->asked[good_count] = packet_info_read(&inbox->headers[i].msg_hdr);
		inbox->datagrams[good_count++] = (struct udp_datagram){
			.peer = sockaddr_address(peer),
			.bytes = bytes_of(inbox->data[i], inbox->headers[i].msg_len),
		};
	}
	prepare_headers(inbox, count);
	return good_count;
}

/* Returns whether the batch was full. An error is about a datagram that was sent
 * before, and is gone once it is read. */
static bool
read_batch(struct udp *udp, int socket)
{
	int count = recvmmsg(
		socket, udp->inbox.headers, UDP_BATCH_COUNT, MSG_DONTWAIT, NULL);

	udp->inbox.count = count < 0 ? 0 : sort_batch(udp, (size_t)count);
	if (udp->inbox.count > 0)
		udp->handler(udp->context, udp->inbox.datagrams, udp->inbox.count);
	udp->inbox.count = 0;
	return count == UDP_BATCH_COUNT;
}

static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	(void)what;
	for (int i = 0; i < TURN_BATCH_COUNT && read_batch(context, socket); i++)
		;
}

/* --- sockets --- */

/* Takes ownership of a bound socket. Every socket is read, because the kernel chooses
 * which of them receives. */
static bool
add_socket(struct udp *udp, int fd)
{
	struct event *readable =
		event_new(udp->base, fd, EV_READ | EV_PERSIST, on_readable, udp);

	if (readable == NULL || event_add(readable, NULL) != 0) {
		if (readable != NULL)
			event_free(readable);
		close(fd);
		return false;
	}
	udp->sockets[udp->socket_count++] =
		(struct udp_socket){.fd = fd, .readable = readable};
	return true;
}

static void
configure(const struct udp *udp, int fd)
{
	socket_set(fd, SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_SIZE);
	socket_set(fd, SOL_SOCKET, SO_SNDBUF, SEND_BUFFER_SIZE);
	/* Routers may fragment datagrams that are too large. Otherwise these get lost
	 * behind firewalls that drop the ICMP errors. */
	socket_set(fd, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT);
	socket_set(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_DONT);
	/* For packet_info_read(). */
	if (sockaddr_family(&udp->address) == AF_INET6)
		socket_set(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
	else
		socket_set(fd, IPPROTO_IP, IP_PKTINFO, 1);
}

/* Returns a socket that is bound exactly like the main one, or -1. */
static int
open_spare(const struct udp *udp)
{
	int family = sockaddr_family(&udp->address);
	int fd = socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -1;
	configure(udp, fd);
	socket_set(fd, SOL_SOCKET, SO_REUSEPORT, 1);
	if (!socket_bind_existing(fd, &udp->address, udp->bind.interface)) {
		close(fd);
		return -1;
	}
	return fd;
}

/* Not before they are needed, because the kernel looks at each of them for every
 * datagram that arrives. SO_REUSEPORT is cleared again, so no other process can join
 * the sockets. Spares that the system refuses are not fatal. */
static void
open_spares(struct udp *udp)
{
	socket_set(udp->sockets[0].fd, SOL_SOCKET, SO_REUSEPORT, 1);
	while (udp->socket_count < UDP_SOCKET_COUNT) {
		int fd = open_spare(udp);

		if (fd < 0 || !add_socket(udp, fd))
			break;
	}
	for (size_t i = 0; i < udp->socket_count; i++)
		socket_set(udp->sockets[i].fd, SOL_SOCKET, SO_REUSEPORT, 0);
}

/* --- out --- */

static void
fill_outbox(const struct udp *udp, struct outbox *outbox)
{
	int family = sockaddr_family(&udp->address);
	const uint8_t *data = buffer_bytes(&udp->bytes).data;
	size_t offset = 0;

	for (unsigned i = 0; i < udp->queue_count; i++) {
		const struct queued *queued = &udp->queue[i];
		struct sockaddr_storage *peer = &outbox->peers[i];

		outbox->slices[i] = (struct iovec){
			.iov_base = queued->len > 0 ? (void *)(uintptr_t)(data + offset)
						    : NULL,
			.iov_len = queued->len,
		};
		outbox->headers[i].msg_hdr = (struct msghdr){
			.msg_name = peer,
			.msg_namelen = sockaddr_of(&queued->to, family, peer),
			.msg_iov = &outbox->slices[i],
			.msg_iovlen = 1,
		};
		if (!address_is_none(&queued->from))
			packet_info_write(&outbox->headers[i].msg_hdr,
				outbox->controls[i], family, &queued->from);
		offset += queued->len;
	}
}

/* Sends datagrams until the socket is full, and returns how many were sent or refused.
 * sendmmsg() stops at the first datagram that the system refuses, and fails only when
 * that is the first of the call. */
static unsigned
send_until_full(struct udp *udp, int fd, struct mmsghdr *headers, unsigned count)
{
	unsigned done = 0;

	while (done < count) {
		struct msghdr *first = &headers[done].msg_hdr;
		int sent_count =
			sendmmsg(fd, &headers[done], count - done, MSG_DONTWAIT);

		for (int i = 0; i < sent_count; i++) {
			udp->counters.sent++;
			udp->counters.sent_bytes += headers[done++].msg_len;
		}
		if (sent_count >= 0 || errno == EINTR)
			continue;
		if (errno == EAGAIN)
			break;
		if (first->msg_controllen > 0) {
			/* The host may have lost the source address. */
			first->msg_control = NULL;
			first->msg_controllen = 0;
		} else {
			udp->counters.unsent++;
			done++;
		}
	}
	return done;
}

/* The bytes that the kernel still charges to the socket. TIOCOUTQ is SIOCOUTQ, but
 * needs no kernel headers. */
static int
backlog_size(const struct udp_socket *socket)
{
	int size;

	return ioctl(socket->fd, TIOCOUTQ, &size) == 0 ? size : 0;
}

/* The spare socket that a destination owns, or else the emptiest; NULL if there are
 * none. Empty ones are taken in rotation, so that healthy destinations keep theirs. */
static struct udp_socket *
choose_spare(struct udp *udp, const struct address *to)
{
	struct udp_socket *best = NULL;
	int best_size = INT_MAX;
	size_t index = udp->last_spare;

	for (size_t i = 1; i < udp->socket_count; i++)
		if (address_equal(&udp->sockets[i].owner, to))
			return &udp->sockets[i];
	for (size_t i = 1; i < udp->socket_count && best_size > 0; i++) {
		index = index % (udp->socket_count - 1) + 1;

		int size = backlog_size(&udp->sockets[index]);

		if (size < best_size) {
			best = &udp->sockets[index];
			best_size = size;
			udp->last_spare = index;
		}
	}
	return best;
}

static void
send_on_spare(struct udp *udp, const struct address *to, struct mmsghdr *header)
{
	struct udp_socket *spare = choose_spare(udp, to);

	if (spare != NULL && send_until_full(udp, spare->fd, header, 1) == 1)
		spare->owner = *to;
	else
		udp->counters.unsent++;
}

void
udp_flush(struct udp *udp)
{
	/* Clearing its 15 KiB would cost more than a datagram does. */
	__attribute__((uninitialized)) struct outbox outbox;
	unsigned done = 0;

	fill_outbox(udp, &outbox);
	if (udp->socket_count > 0)
		done = send_until_full(
			udp, udp->sockets[0].fd, outbox.headers, udp->queue_count);
	if (done < udp->queue_count && udp->socket_count == 1)
		open_spares(udp);
	for (; done < udp->queue_count; done++)
		send_on_spare(udp, &udp->queue[done].to, &outbox.headers[done]);
	udp->queue_count = 0;
	buffer_clear(&udp->bytes);
}

/* An interface without an address borrows that of another one. Peers would keep using
 * it as long as answers come from there, also when the interface has its own. */
static bool
is_borrowed(const struct udp *udp, struct address address)
{
	bool has_own = false;

	address.port = udp->bind.address.port;
	for (size_t i = 0; i < udp->own_count; i++) {
		if (address_equal(&udp->own[i], &address))
			return false;
		has_own |= udp->own[i].family == address.family;
	}
	return has_own && udp->own_count < OWN_COUNT_MAX;
}

/* The address that a peer has sent to now, for the answer to leave from: a firewall may
 * let no other one through. */
static struct address
find_asked(const struct udp *udp, const struct address *peer)
{
	for (size_t i = 0; i < udp->inbox.count; i++)
		if (address_equal(&udp->inbox.datagrams[i].peer, peer) &&
			!is_borrowed(udp, udp->inbox.asked[i]))
			return udp->inbox.asked[i];
	return (struct address){0};
}

void
udp_send(struct udp *udp, const struct address *to, struct bytes bytes)
{
	if (buffer_append(&udp->bytes, bytes) != ERR_OK) {
		udp->counters.unsent++;
		return;
	}
	udp->queue[udp->queue_count++] =
		(struct queued){*to, find_asked(udp, to), bytes.len};
	if (udp->queue_count == UDP_BATCH_COUNT)
		udp_flush(udp);
}

/* --- life --- */

/* The main socket is bound without SO_REUSEPORT, so a port in use is an error. */
static bool
start(void *context)
{
	struct udp *udp = context;
	int fd;

	if (socket_bind(&udp->bind, SOCK_DGRAM, &fd, &udp->address) != ERR_OK)
		return false;
	configure(udp, fd);
	return add_socket(udp, fd);
}

static void
stop(void *context)
{
	struct udp *udp = context;

	for (size_t i = 0; i < udp->socket_count; i++) {
		event_free(udp->sockets[i].readable);
		close(udp->sockets[i].fd);
	}
	udp->socket_count = 0;
}

static void
refresh(void *context)
{
	struct udp *udp = context;

	udp->own_count = host_addresses(&udp->bind, udp->own, OWN_COUNT_MAX);
}

enum err
udp_new(struct event_base *base, const struct endpoint *bind,
	udp_receive_handler handler, void *context, struct udp **ret_udp)
{
	struct udp *udp = mem_new(sizeof(*udp));

	udp->handler = handler;
	udp->context = context;
	udp->base = base;
	udp->bind = *bind;
	udp->address = bind->address;
	prepare_headers(&udp->inbox, UDP_BATCH_COUNT);
	buffer_init(&udp->bytes, QUEUE_SIZE_MAX);
	udp->interface = (struct interface){
		.name = udp->bind.interface,
		.start = start,
		.stop = stop,
		.refresh = refresh,
		.context = udp,
	};
	if (!interface_watch(&udp->interface, base)) {
		udp_free(udp);
		return ERR_IO;
	}
	*ret_udp = udp;
	return ERR_OK;
}

void
udp_free(struct udp *udp)
{
	if (udp == NULL)
		return;
	interface_unwatch(&udp->interface);
	buffer_fini(&udp->bytes);
	free(udp);
}

struct address
udp_address(const struct udp *udp)
{
	return udp->address;
}

bool
udp_is_attached(const struct udp *udp)
{
	return interface_is_there(&udp->interface) &&
	       (address_is_wildcard(&udp->address) ||
		       socket_has_address(&udp->address));
}

bool
udp_route(const struct udp *udp, const struct address *to, struct address *ret_source)
{
	struct address source = udp->address;

	if (address_is_wildcard(&source) && !socket_route(&udp->bind, to, &source))
		return false;
	source.port = udp->address.port;
	*ret_source = source;
	return true;
}

const struct udp_counters *
udp_counters(const struct udp *udp)
{
	return &udp->counters;
}
