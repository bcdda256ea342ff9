/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/table.h"
#include "net/greeting.h"
#include "net/interface.h"
#include "net/refusals.h"
#include "net/strangers.h"
#include "net/tcp.h"
#include "seal/sealed_stream.h"

/*
 * The inner part of tcp: the life of one stream. Streams end in a callback of the event
 * loop, never within a call of the owner.
 */

struct event;
struct evconnlistener;

#define TCP_RECEIVE_SIZE ((size_t)64 * 1024)

/* What is received may complete a chunk, and what is sent is longer when it is sealed.
 */
#define TCP_PLAIN_SIZE_MAX (TCP_RECEIVE_SIZE + CHUNK_LEN_MAX)
#define TCP_OUTPUT_SIZE_MAX \
	(TCP_FILL_SIZE_MAX + TCP_FILL_SIZE_MAX / CHUNK_LEN_FIRST * CHUNK_OVERHEAD)

enum tcp_stream_state {
	TCP_STREAM_CONNECTING, /* and greeting */
	TCP_STREAM_OPEN,
	TCP_STREAM_LINGERING, /* all is sent, and the peer has to close */
};

struct tcp_stream {
	LIST_ENTRY(tcp_stream) link;
	struct tcp *tcp;
	struct event *readable;
	struct event *writable;
	struct event *timer;
	struct greeting greeting;
	struct sealed_stream *seal; /* NULL if nothing is sealed */
	struct buffer output; /* what `fill` gave and the socket has not taken yet */
	enum tcp_stream_state state;
	bool closing;     /* the owner gave it up */
	bool nameless;    /* its number is free or another's: `fill` is not called */
	bool is_heard;    /* the peer has said something */
	bool input_ended; /* the peer sends no more */
	uint32_t number;
	struct address peer;
	uint64_t sent_len;  /* taken by the socket, */
	uint64_t acked_len; /* and by the peer, when the timer last fired */
	size_t moved_len;   /* since the last progress */
	uint64_t moved_us;  /* when that was, on the monotonic clock */
	uint64_t active_us; /* when any byte was last sent, received or acknowledged */
	uint32_t segment_count; /* see socket_progress(), when the timer last fired */
	bool has_received;      /* since then */
	bool is_flooded;        /* bytes have arrived since it began to linger */
	int socket;             /* -1 when there was none to connect with */
};

/* A host that gets small segments. */
struct narrow_path {
	struct address host;
	uint64_t until_us; /* monotonic */
};

#define NARROW_PATH_COUNT 64

struct tcp {
	struct event_base *base;
	struct tcp_settings settings;
	struct tcp_handlers handlers;
	void *context;
	struct interface interface;
	struct address address;
	struct evconnlistener *listener; /* NULL while the interface is not there */
	struct event *listener_pause;
	unsigned accepted_count;
	struct table streams; /* those with a number, by it */
	LIST_HEAD(, tcp_stream) all;
	size_t stream_count;
	struct strangers strangers;
	struct refusals refusals;
	struct narrow_path narrow_paths[NARROW_PATH_COUNT];
	uint8_t received[TCP_RECEIVE_SIZE];
	struct buffer plain; /* what is being sealed, or was received */
};

/* Returns the segment size for a new connection to that address; 0 for the default. */
int tcp_segment_size(struct tcp *tcp, const struct address *to);

/* Takes ownership of the socket. A stream that is closing and has the same number loses
 * it. */
struct tcp_stream *tcp_stream_new(
	struct tcp *tcp, int socket, uint32_t number, const struct address *peer);

/* Closes the socket and forgets the stream; tells nobody. */
void tcp_stream_free(struct tcp_stream *stream);

/* The socket is connecting: waits for that. If there is none the stream ends in the
 * next turn of the event loop. */
void tcp_stream_await(struct tcp_stream *stream);

/* The socket is connected: starts to receive and to fill. Takes ownership of `seal`,
 * which is NULL if nothing is sealed. */
void tcp_stream_open(struct tcp_stream *stream, struct sealed_stream *seal);

/* Has `fill` called as soon as the socket can take something. */
void tcp_stream_wake(struct tcp_stream *stream);
