/* SPDX-License-Identifier: MIT */
#include "net/udp.h"

#include <errno.h>
#include <stdlib.h>
#include <netinet/in.h>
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
#define SOCKET_BUFFER_SIZE (4 * 1024 * 1024)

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

struct udp {
	udp_receive_handler handler;
	void *context;
	struct event_base *base;
	struct endpoint bind;
	struct interface interface;
	struct address own[OWN_COUNT_MAX]; /* those of a named interface */
	size_t own_count;
	struct event *readable;
	struct event *writable;
	struct address address;
	int socket; /* -1 while there is none */
	struct udp_counters counters;

	/* A ring. `bytes` has the contents of all its datagrams, end to end. */
	struct queued queue[UDP_QUEUE_COUNT_MAX];
	size_t queue_first;
	size_t queue_count;
	struct buffer bytes;
	bool waiting; /* for the socket to be writable */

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

/* Reads one batch only, so that other sockets get their turn. An error is about a
 * datagram that was sent before, and is gone once it is read. */
static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	struct udp *udp = context;
	int count = recvmmsg(
		socket, udp->inbox.headers, UDP_BATCH_COUNT, MSG_DONTWAIT, NULL);

	(void)what;
	udp->inbox.count = count < 0 ? 0 : sort_batch(udp, (size_t)count);
	if (udp->inbox.count > 0)
		udp->handler(udp->context, udp->inbox.datagrams, udp->inbox.count);
	udp->inbox.count = 0;
}

/* --- out --- */

static struct queued *
queued_at(struct udp *udp, size_t index)
{
	return &udp->queue[(udp->queue_first + index) % UDP_QUEUE_COUNT_MAX];
}

static unsigned
fill_outbox(struct udp *udp, struct outbox *outbox)
{
	int family = sockaddr_family(&udp->address);
	const uint8_t *data = buffer_bytes(&udp->bytes).data;
	size_t offset = 0;
	unsigned count = 0;

	while (count < UDP_BATCH_COUNT && count < udp->queue_count) {
		const struct queued *queued = queued_at(udp, count);
		struct sockaddr_storage *peer = &outbox->peers[count];

		outbox->slices[count] = (struct iovec){
			.iov_base = queued->len > 0 ? (void *)(uintptr_t)(data + offset)
						    : NULL,
			.iov_len = queued->len,
		};
		outbox->headers[count].msg_hdr = (struct msghdr){
			.msg_name = peer,
			.msg_namelen = sockaddr_of(&queued->to, family, peer),
			.msg_iov = &outbox->slices[count],
			.msg_iovlen = 1,
		};
		if (!address_is_none(&queued->from))
			packet_info_write(&outbox->headers[count].msg_hdr,
				outbox->controls[count], family, &queued->from);
		offset += queued->len;
		count++;
	}
	return count;
}

static void
drop_first(struct udp *udp)
{
	buffer_consume(&udp->bytes, queued_at(udp, 0)->len);
	udp->queue_count--;
	udp->queue_first =
		udp->queue_count > 0 ? (udp->queue_first + 1) % UDP_QUEUE_COUNT_MAX : 0;
}

/* The system refuses the first datagram. The host may have lost the address that it was
 * to leave from, so it is tried once more without one. */
static void
on_refused(struct udp *udp)
{
	struct queued *first = queued_at(udp, 0);

	if (!address_is_none(&first->from)) {
		first->from = (struct address){0};
		return;
	}
	udp->counters.unsent++;
	drop_first(udp);
}

/* Returns whether to go on: false when the socket is full. sendmmsg() stops at the
 * first datagram that the system refuses and fails only when that is the first of the
 * batch. */
static bool
send_batch(struct udp *udp)
{
	struct outbox outbox;
	unsigned count = fill_outbox(udp, &outbox);
	int sent_count = sendmmsg(udp->socket, outbox.headers, count, MSG_DONTWAIT);

	if (sent_count < 0) {
		if (errno == EAGAIN)
			return false;
		if (errno != EINTR)
			on_refused(udp);
		return true;
	}
	for (int i = 0; i < sent_count; i++) {
		udp->counters.sent++;
		udp->counters.sent_bytes += queued_at(udp, 0)->len;
		drop_first(udp);
	}
	return true;
}

void
udp_flush(struct udp *udp)
{
	while (!udp->waiting && udp->queue_count > 0) {
		if (!send_batch(udp)) {
			udp->waiting = event_add(udp->writable, NULL) == 0;
			return;
		}
	}
}

static void
on_writable(evutil_socket_t socket, short what, void *context)
{
	struct udp *udp = context;

	(void)socket;
	(void)what;
	udp->waiting = false;
	udp_flush(udp);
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
	if (udp->queue_count == UDP_QUEUE_COUNT_MAX ||
		buffer_append(&udp->bytes, bytes) != ERR_OK) {
		udp->counters.unsent++;
		return;
	}
	*queued_at(udp, udp->queue_count++) =
		(struct queued){*to, find_asked(udp, to), bytes.len};
	if (udp->queue_count >= UDP_BATCH_COUNT)
		udp_flush(udp);
}

/* --- life --- */

static bool
start(void *context)
{
	struct udp *udp = context;

	if (socket_bind(&udp->bind, SOCK_DGRAM, &udp->socket, &udp->address) != ERR_OK)
		return false;
	socket_set(udp->socket, SOL_SOCKET, SO_RCVBUF, SOCKET_BUFFER_SIZE);
	socket_set(udp->socket, SOL_SOCKET, SO_SNDBUF, SOCKET_BUFFER_SIZE);
	/* Routers may fragment datagrams that are too large. Otherwise these get lost
	 * behind firewalls that drop the ICMP errors. */
	socket_set(udp->socket, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT);
	socket_set(udp->socket, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_DONT);
	/* For packet_info_read(). */
	if (sockaddr_family(&udp->address) == AF_INET6)
		socket_set(udp->socket, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
	else
		socket_set(udp->socket, IPPROTO_IP, IP_PKTINFO, 1);
	udp->readable = event_new(
		udp->base, udp->socket, EV_READ | EV_PERSIST, on_readable, udp);
	udp->writable = event_new(udp->base, udp->socket, EV_WRITE, on_writable, udp);
	return udp->readable != NULL && udp->writable != NULL &&
	       event_add(udp->readable, NULL) == 0;
}

static void
stop(void *context)
{
	struct udp *udp = context;

	if (udp->readable != NULL)
		event_free(udp->readable);
	if (udp->writable != NULL)
		event_free(udp->writable);
	if (udp->socket >= 0)
		close(udp->socket);
	udp->readable = NULL;
	udp->writable = NULL;
	udp->socket = -1;
	udp->waiting = false;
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
	udp->socket = -1;
	prepare_headers(&udp->inbox, UDP_BATCH_COUNT);
	buffer_init(&udp->bytes, UDP_QUEUE_SIZE_MAX);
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
