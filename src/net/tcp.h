/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/err.h"

struct event_base;
struct keyring;
struct seal_drops;

/*
 * A TCP listener and its streams, in and out, on the event loop. A stream is known by a
 * number that the owner chooses. Bytes to send are pulled from the owner when the
 * socket can take them, so that nothing piles up here. A stream is closed if less than
 * TCP_MOVE_SIZE_MIN bytes arrive or are acknowledged in `idle_timeout_us` plus some
 * round trips.
 *
 * A path may drop full-sized segments without an ICMP message (RFC 2923). So after a
 * stream has stalled, later connections to that host announce a small segment size,
 * which applies to both directions.
 *
 * With a keyring all streams are sealed. The owner sees plain bytes, and no stream
 * before the other side has proved that it has a key.
 */
struct tcp;

/* The most bytes `fill` is asked for, and the most that wait here for a slow peer. */
#define TCP_FILL_SIZE_MAX ((size_t)64 * 1024)

/* A peer that only says a byte now and then does not keep its place for ever. */
#define TCP_MOVE_SIZE_MIN ((size_t)512)

/* Called from the event loop, never from within a tcp_ function. The owner may call any
 * of those in them but tcp_free(). After tcp_close() only `fill` is called for a
 * stream, after `closed` nothing is. */
struct tcp_handlers {
	/* Somebody connected. Gives the stream its number and returns true, or returns
	 * false to have it closed at once. */
	bool (*accepted)(
		void *context, const struct address *from, uint32_t *ret_stream);

	/* A stream of tcp_connect() is established. */
	void (*connected)(void *context, uint32_t stream);

	/* Bytes arrived. Returns false to have the stream closed at once; `closed` is
	 * then not called. */
	bool (*received)(void *context, uint32_t stream, struct bytes bytes);

	/* The stream has made progress that `received` does not show: it is connected
	 * and the handshake begins, or TCP_MOVE_SIZE_MIN bytes were acknowledged or
	 * have arrived behind a gap or as part of an encrypted chunk. May be NULL. */
	void (*moved)(void *context, uint32_t stream);

	/* The socket can take up to `size` bytes: writes them and returns how many, 0
	 * for none now. Called once the stream is established, again after each success
	 * and after tcp_wake(). */
	size_t (*fill)(void *context, uint32_t stream, uint8_t *data, size_t size);

	/* The stream is gone, its number free again: the peer has sent all it wanted
	 * and `fill` had no more for it, or the stream could not connect or is broken.
	 */
	void (*closed)(void *context, uint32_t stream);

	/* Returns the monotonic time. May be called from anywhere. */
	uint64_t (*now_us)(void *context);
};

struct tcp_settings {
	struct endpoint bind;
	uint64_t connect_timeout_us;
	uint64_t idle_timeout_us;
	size_t stream_count_max; /* in and out together, and those still closing */
	const struct keyring *keyring; /* borrowed; NULL to seal nothing */
	struct seal_drops *drops; /* borrowed: counts streams that are closed before
				     they begin, by `enum seal_drop` */
};

/* Binds and listens, as socket_bind() says (net/socket.h); when the interface is not
 * there, as soon as it is, and until then connecting fails. ERR_IO with errno set when
 * the address cannot be bound. Port 0 takes any free port. */
enum err tcp_new(struct event_base *base, const struct tcp_settings *settings,
	const struct tcp_handlers *handlers, void *context, struct tcp **ret_tcp);

/* Breaks off every stream without calling handlers. */
void tcp_free(struct tcp *tcp);

/* Starts a stream under a number that is not in use, from the host that is bound unless
 * that is a wildcard. The outcome comes later as `connected` or `closed`. */
void tcp_connect(struct tcp *tcp, const struct address *to, uint32_t stream);

/* The owner has bytes to send on that stream. Unknown numbers are ignored. */
void tcp_wake(struct tcp *tcp, uint32_t stream);

/* Sends what `fill` gives until it gives 0, and what is in flight, then closes; nothing
 * received is handed over any more. A stream that is not connected yet does all that
 * once it is. It takes as long as the peer reads, with the same idle timeout. The
 * number may be given to a new stream at once, which ends the filling of the old one.
 * Unknown numbers are ignored. */
void tcp_close(struct tcp *tcp, uint32_t stream);
