/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/buffer.h"
#include "base/now.h"
#include "base/tree.h"
#include "control/api/control.h"
#include "control/api/settings.h"
#include "control/clients/ephemeral.h"
#include "control/clients/feed.h"
#include "control/clients/queue.h"
#include "control/clients/seats.h"
#include "control/clients/topics.h"
#include "os/socket_file.h"

/* One of the two sockets. */
struct listener {
	struct control *control;
	bool read_only;
	struct socket_file file;
	struct seats seats;
	struct event *readable; /* NULL when there is no such socket */
	struct event *retry;
	struct queue queue;
};

struct control_counters {
	uint64_t connections;
	uint64_t connections_displaced; /* closed to make room for another */
	uint64_t connections_stalled;   /* closed as the client did not read */
	uint64_t requests;
	uint64_t requests_failed; /* answered with an error */
	uint64_t lines_too_long;
	uint64_t lines_malformed;
};

/* The inside of the control protocol's server, which all connections share. */
struct control {
	struct event_base *base;
	struct control_settings settings;
	struct control_host host;
	const struct method *methods; /* ends with one without a name */
	struct control_counters counters;
	struct listener listeners[2];
	LIST_HEAD(, connection) connections;
	size_t connection_count;
	LIST_HEAD(, holds) holding; /* the responses that wait for the disk */
	struct buffer spare_input;  /* memory for the next connection that has a turn */
	struct buffer spare_output;
	struct arena *spare_arena;
	struct event *serving; /* fires while a connection waits for its turn */
	bool is_serving;       /* that is going on now */
	bool is_changed;       /* requests may have changed the node meanwhile */
	bool wants_commit;     /* and some of them have to be flushed */
	size_t wait_count;     /* requests that wait for the node to change */
	struct event *looking; /* fires every `look_ms` while any request waits */
	uint64_t asked_us;     /* when a wait last asked for fingerprints */
	struct tree ephemeral; /* the ephemeral keys of all connections */
	struct ephemeral_keys returning; /* from before a reload; their clients may
					    connect again for them */
	struct event *return_end;        /* when the time for that is over */
	struct topics topics;
	struct feed feed;            /* what has changed, for connections that watch */
	LIST_HEAD(, watches) behind; /* those of them that have yet to read it */
	bool was_asked;              /* since the last control_expects_requests() */
	bool is_handing_over;        /* ephemeral keys outlast their connections */
	bool is_ending;              /* nobody is told of changes any more */
	bool is_synced;              /* see control_is_synced() */

	/* A connection is closed when its client has not read for so long, with output
	 * waiting. */
	uint64_t stall_ms;

	/* How often waiting requests are checked for progress, timeouts and lost
	 * clients. */
	uint64_t look_ms;
};

/* After this time a turn of the event loop counts as long: no further connection is
 * served, and of those to each socket only one is. */
#define CONTROL_TURN_US (5 * MS_US)

#define CONTROL_STALL_MS (60 * SECOND_MS)
#define CONTROL_LOOK_MS (1 * SECOND_MS)
