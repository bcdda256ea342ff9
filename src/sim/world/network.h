/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/heap.h"
#include "base/prng.h"
#include "base/table.h"

/* Virtual time: a queue of events. Whoever runs the world takes them out one by one.
 * The same seed gives the same events. */

enum event_kind {
	EVENT_TICK,         /* `to` has something due */
	EVENT_FLUSHED,      /* the disk of `to` has finished a flush */
	EVENT_DATAGRAM,     /* `bytes` arrive */
	EVENT_ACCEPT,       /* a stream is opened to `to` */
	EVENT_CONNECTED,    /* a stream that `to` opened is established */
	EVENT_STREAM_BYTES, /* `bytes` arrive on `stream` of `to` */
	EVENT_STREAM_END,   /* `stream` of `to` is gone */
	EVENT_STREAM_PUMP,  /* the link of `to` has room for more of `stream` */
	EVENT_STREAM_IDLE,  /* `stream` of `to` may have been idle for too long */
	EVENT_WRITTEN,  /* `to` has ended a write; `stream` is its key_output_kind */
	EVENT_RELOADED, /* the daemon of `to` runs again */
};

struct event {
	struct timer timer;
	enum event_kind kind;
	uint32_t from; /* index of a host */
	uint32_t to;
	uint32_t stream; /* number at `to`; of EVENT_ACCEPT at `from` */
	uint32_t len;
	uint64_t epoch; /* of the receiving host: an event of an earlier life is void */
	uint64_t from_epoch; /* of the one that opens a stream */
	uint8_t bytes[];
};

struct network {
	struct prng prng;
	struct heap events; /* by the time at which they happen */
	uint64_t now_us;
	uint64_t trace; /* hash of every event so far */
	uint64_t datagrams_sent;
	uint64_t handshake_datagrams_sent; /* of these */
	uint64_t datagrams_lost; /* by chance, by a full queue, or on a cut path */
	double bytes_sent;       /* with the headers of IP, UDP and TCP */
};

void network_init(struct network *network, uint64_t seed);

/* Frees what is on its way. */
void network_fini(struct network *network);

/* Whether something happens that has this chance. Draws no random number for 0. */
bool network_chance(struct network *network, double chance);

/* Makes an event with a copy of the bytes. Set its timer in `events`, which then owns
 * it. */
struct event *event_new(enum event_kind kind, uint32_t stream, struct bytes bytes);

/* Takes the next event not later than `until_us` and moves the clock to it. NULL, with
 * the clock at `until_us`, when there is none. */
struct event *network_next(struct network *network, uint64_t until_us);

/* --- delays --- */

/* How long a packet takes from one host to another: a distribution. */
struct delay {
	enum delay_kind {
		DELAY_UNIFORM,     /* between a and b; a constant when they are equal */
		DELAY_EXPONENTIAL, /* with mean a */
	} kind;
	uint64_t a_us;
	uint64_t b_us;
};

static inline struct delay
delay_uniform(uint64_t min_us, uint64_t max_us)
{
	return (struct delay){DELAY_UNIFORM, min_us, max_us};
}

uint64_t delay_draw(const struct delay *delay, struct prng *prng);

/* --- paths --- */

/* Properties of the paths between hosts: the usual ones, and others for single paths. A
 * path has a direction, so a to b may differ from b to a. */
struct path {
	struct delay delay;
	double loss;      /* share of datagrams that never come, 0 to 1 */
	double duplicate; /* share of datagrams that come twice */
	double reorder;   /* share of datagrams held back for so long: */
	uint64_t reorder_us;
	bool cut;                  /* nothing passes */
	bool blocks_datagrams;     /* only streams pass */
	uint64_t clogged_until_us; /* all that is sent before waits until then */
};

struct paths {
	struct path usual;
	struct table own; /* by path_key(): struct path */

	/* Hosts of regions a and b are `region_rtt_us[a * region_count + b]` further
	 * apart, there and back. Lent; NULL without regions. */
	const uint64_t *region_rtt_us;
	size_t region_count;

	/* Unless it is 0, so many of the first hosts are hubs, and there is no path
	 * between two others. */
	size_t hub_count;
};

void paths_init(struct paths *paths, const struct path *usual);
void paths_fini(struct paths *paths);

const struct path *paths_find(const struct paths *paths, size_t from, size_t to);

/* The properties of one path, to be changed. They begin as the usual ones. */
struct path *paths_own(struct paths *paths, size_t from, size_t to);

/* Blocks or unblocks datagrams and streams between two hosts, in both directions. */
void paths_set_cut(struct paths *paths, size_t a, size_t b, bool cut);

/* All paths have the usual properties again. */
void paths_clear(struct paths *paths);
