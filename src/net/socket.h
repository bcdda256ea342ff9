/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/endpoint.h"
#include "base/err.h"

/* Opens a socket of `type` (SOCK_DGRAM or SOCK_STREAM), non-blocking and closed on
 * exec, and binds it. An IPv6 wildcard takes IPv4 too; on a host without IPv6 it
 * becomes the IPv4 wildcard. An address that the host does not have is bound all the
 * same, and serves as soon as it has it. `ret_address` is what was bound, with its
 * port. ERR_IO with errno set. */
enum err socket_bind(const struct endpoint *bind, int type, int *ret_socket,
	struct address *ret_address);

/* Binds the caller's socket in the same way, but only to exactly this address.
 * `interface` may be empty. */
[[nodiscard]] bool socket_bind_existing(
	int socket, const struct address *address, const char *interface);

/* Every IPv4 and IPv6 path carries segments of this size (RFC 9293). */
#define SOCKET_NARROW_SEGMENT_SIZE 536

/* Opens a stream socket as above and starts connecting it: writable means decided. It
 * leaves by the interface of `from`, and from its host unless that is a wildcard or of
 * the other family. `segment_size` limits both directions, unless it is 0. Returns -1
 * when it fails at once. */
[[nodiscard]] int socket_connect(
	const struct endpoint *from, const struct address *to, int segment_size);

/* What the system knows about a stream socket; 0 where it does not tell. */
struct socket_progress {
	size_t unacked_len; /* bytes that it has taken, and the peer has not */
	uint64_t round_trip_us;
	uint32_t segment_size;
	unsigned timeout_count; /* retransmission timeouts in a row */
	uint32_t segment_count; /* with data that have arrived, also after a gap */
};

struct socket_progress socket_progress(int socket);

/* The address of the host from which packets to `to` would leave now, by the interface
 * of `from`; nothing is sent. The port is 0. False when no way leads there. */
bool socket_route(const struct endpoint *from, const struct address *to,
	struct address *ret_source);

/* Whether the host has that address now. */
bool socket_has_address(const struct address *address);

/* Sets an option to a number. Nothing is lost if the system does not take it. */
void socket_set(int socket, int level, int option, int value);
