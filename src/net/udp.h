/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/err.h"

struct event_base;

/*
 * One UDP port on the event loop, which receives and sends datagrams in batches
 * (recvmmsg, sendmmsg). An answer that is sent while a datagram is handed over leaves
 * from the address that the datagram was sent to.
 *
 * No destination delays another. The kernel charges a datagram to its socket while it
 * waits for address resolution or in an interface queue, so dead or slow destinations
 * can fill the send buffer. While it is full, each destination sends through a spare
 * socket on the same port, and a datagram that does not fit there either is dropped.
 * See docs/decisions/0025-dead-neighbours.md.
 */
struct udp;

/* The largest datagram taken in; a longer one is dropped and counted. */
#define UDP_DATAGRAM_SIZE_MAX 2048

/* The most datagrams handed over in one call and sent in one system call. */
#define UDP_BATCH_COUNT 64

/* The main socket and the spare ones. Each has room for the queues of two dead
 * neighbours, and a node sends a write to at most 64 members directly. */
#define UDP_SOCKET_COUNT 32

struct udp_datagram {
	struct address peer; /* sender of what is received, receiver of what is sent */
	struct bytes bytes;
};

/* Datagrams that came in together; they are valid during the call only. The handler may
 * call udp_send() and udp_flush(), but not udp_free(). */
typedef void (*udp_receive_handler)(
	void *context, const struct udp_datagram *datagrams, size_t count);

/* Datagrams since udp_new(). */
struct udp_counters {
	uint64_t received;
	uint64_t received_bytes;
	uint64_t sent;
	uint64_t sent_bytes;
	uint64_t unsent;    /* no room in a send buffer, or refused by the system */
	uint64_t oversized; /* came in longer than UDP_DATAGRAM_SIZE_MAX */
};

/* Binds and starts receiving, as socket_bind() says (net/socket.h); when the interface
 * is not there, as soon as it is, and until then nothing leaves. ERR_IO with errno set
 * when the address cannot be bound. Port 0 takes any free port, see udp_address(). */
enum err udp_new(struct event_base *base, const struct endpoint *bind,
	udp_receive_handler handler, void *context, struct udp **ret_udp);

/* What is still queued is lost; see udp_flush(). */
void udp_free(struct udp *udp);

/* The address in use, with the port the system chose. */
struct address udp_address(const struct udp *udp);

/* Whether the host has the interface and the address that it is bound to now. */
bool udp_is_attached(const struct udp *udp);

/* From which address of the host datagrams to `to` leave now, with the port in use.
 * False when no way leads there. */
bool udp_route(
	const struct udp *udp, const struct address *to, struct address *ret_source);

/* Queues a copy; it leaves at udp_flush() or when the batch is full. */
void udp_send(struct udp *udp, const struct address *to, struct bytes bytes);

/* Sends what is queued. What cannot be sent now is dropped and counted. */
void udp_flush(struct udp *udp);

const struct udp_counters *udp_counters(const struct udp *udp);
