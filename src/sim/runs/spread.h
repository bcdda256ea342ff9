/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/table.h"
#include "sim/checks/sample.h"
#include "sim/world/world.h"

/* Follows writes through a cluster: when each host has them, and what is sent for them.
 * A datagram counts as broadcasting, with all its bytes, if it has a followed write in
 * it, an announcement, a question, or an answer to one. So does a handshake that such a
 * datagram causes. */
struct spread {
	struct observer observer;
	struct world *world;
	char prefix[32];      /* of its keys, which no other spread has */
	size_t ignored_count; /* so many of the first hosts do not count */
	uint64_t *look_at_us; /* by host: when to look next for writes that came by
				 stream */
	struct update *updates;
	size_t update_count;
	size_t update_size;
	size_t complete_count;
	struct table contacts; /* pairs of hosts whose handshake counts */

	uint64_t copies;     /* times that a followed write was sent */
	uint64_t duplicates; /* times that one came to a host that had it */
	uint64_t digests;    /* writes named in announcements and questions */
	uint64_t bytes;      /* with IP and UDP headers */
	uint64_t datagrams;

	/* What of it crossed a border; see link_crosses(). */
	uint64_t border_copies;
	uint64_t border_names; /* datagrams with announcements or questions */
	uint64_t border_bytes;
};

/* How a write came to a host. */
struct arrival {
	uint32_t host;
	uint32_t from;     /* the host that sent it; itself where that is not known */
	uint64_t after_us; /* the write */
};

/* One write. The hosts that ran when it was made are to have it. */
struct update {
	uint64_t began_us;
	uint8_t *has;             /* by host; also of those that do not count */
	struct arrival *arrivals; /* in order, the host that wrote first */
	size_t count;
	size_t wanted; /* hosts that are to have it */
};

void spread_init(struct spread *spread, struct world *world, size_t ignored_count);
void spread_fini(struct spread *spread);

/* Writes a key of that size on a host and follows it. */
void spread_write(struct spread *spread, size_t host, size_t value_size);

/* A host that has crashed need not get any write that it lacks. */
void spread_excuse(struct spread *spread, size_t host);

/* Looks for writes that came by stream. */
void spread_look(struct spread *spread);

/* The write that came to some host the latest after it was made. */
const struct update *spread_slowest(const struct spread *spread);

/* Prints by way of whom that write came to that host, in a line on standard error. */
void spread_print_way(const struct spread *spread, uint64_t seed);

/* Prints on standard error when 2, 4, 8 and so on hosts had that write. */
void spread_print_doubling(const struct spread *spread, uint64_t seed);

/* Whether all hosts have all of them. For world_run_until(). */
bool spread_is_complete(const struct world *world, const void *spread);

/* How many pairs of a write and a host there are where the host lacks the write. */
uint64_t spread_missed(const struct spread *spread);

/* The milliseconds until that share of the hosts had the write; NAN when they do not.
 */
double update_time_ms(const struct update *update, double share);

/* The same for each write that so many hosts have. */
void spread_times(const struct spread *spread, double share, struct sample *sample);

/* For each host and each write that it has, the milliseconds until it came. The host
 * that wrote counts, with 0. */
void spread_pairs(const struct spread *spread, struct sample *sample);
