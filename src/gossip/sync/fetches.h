/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/address.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/settings.h"

struct exchange_host;
struct exchanges;

/*
 * Fetches large records that this node lacks from members that have them. Each gets a
 * stream of its own, so that small records do not wait for it. Only a few are fetched
 * at a time. If a stream breaks or stalls, the bytes that arrived are kept, and another
 * member is asked for the rest.
 *
 * Records wait in a queue for each host that they are fetched from. The host from which
 * the fewest are being fetched comes next, and one with at least two more gives one up
 * for it. So no host can hold up what others have, however much it announces and
 * however slowly it sends.
 *
 * Parallel streams only hide latency; where the bandwidth is the limit, they cause loss
 * and long queues. So a host gives one record at a time unless its last one came
 * quickly. Until then its records are taken in random order, so that its peers fetch
 * different ones and pass them on to each other. holders.h chooses among the members
 * that have a record, and uploads.h decides whom they serve.
 */
TAILQ_HEAD(fetch_queue, fetch);

/* A host with members that have records. */
struct giver {
	TAILQ_ENTRY(giver) entry;
	struct address host; /* the port does not count */
	struct fetch_queue waiting;
	struct fetch_queue under_way;
	size_t waiting_count;
	size_t under_way_count;
};

struct fetches {
	const struct settings *settings;
	const struct members *members;
	const struct store *store;
	struct exchanges *exchanges;
	struct table by_hash;
	TAILQ_HEAD(, giver) givers;
	size_t under_way_count;
	size_t kept_size; /* of what has arrived of records that wait */
};

void fetches_init(struct fetches *fetches, const struct settings *settings,
	const struct exchange_host *host, struct exchanges *exchanges);
void fetches_fini(struct fetches *fetches);

/* Notes that a member has a large record. If there are too many, the host that has
 * announced the most loses one, or this does nothing. Anti-entropy finds the record
 * later. */
void fetches_add(
	struct fetches *fetches, uint64_t hash, uint64_t member, uint64_t now_us);

/* Notes that a member has a record but may be busy, if that record is being fetched.
 * Returns whether it is. */
bool fetches_note_holder(struct fetches *fetches, uint64_t hash, uint64_t member);

/* Starts fetches if there is room, and ends those that are complete or impossible. */
void fetches_tick(struct fetches *fetches, struct now now);
uint64_t fetches_deadline(const struct fetches *fetches);

/* Asserts the invariants. */
void fetches_check(const struct fetches *fetches);
