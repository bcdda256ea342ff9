/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "base/prng.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/first_sync.h"
#include "gossip/sync/seeds.h"

/*
 * Finds the members of a cluster, and those that were lost.
 *
 * A node that is alone or not synced tries its seeds and remembered peers. Later it
 * still tries dead members, lost peers and seeds that are not members, at a rate that
 * does not grow with the cluster. So partitions heal, and a node can be started before
 * its seeds.
 */
struct join {
	const struct settings *settings;
	const struct readiness *readiness;
	struct first_sync *first_sync;
	struct members *members;
	struct exchanges *exchanges;
	struct prng *prng;
	struct seeds seeds;
	uint64_t seeds_at_us; /* when to look up and try the seeds again */
	uint64_t quick_at_us; /* no quick lookup happens before */
	uint64_t merge_at_us; /* nor a call of seeds_redial() after the sync */
	uint64_t lost_at_us;  /* nor an attempt to reach a lost peer */
	size_t lost_next;     /* the index of the remembered peer to try next */
	uint64_t fail_count;  /* how many lookups in a row have found no other node */
	uint64_t alone_us;    /* since when no seed has answered */
	bool told_alone;      /* this was reported by NOTICE_UNANSWERED */
};

void join_init(struct join *join, struct first_sync *first_sync,
	const struct settings *settings, struct exchanges *exchanges,
	struct prng *prng);
void join_fini(struct join *join);

/* Call this after the state and the remembered peers were restored from disk. Some of
 * the members that were alive are tried like seeds; if there are none, some of the
 * others. */
void join_restore(struct join *join);

/* Looks for dead members, lost peers and missing seeds. To be called once in each
 * interval of probes. */
void join_on_round(struct join *join);

/* Tries all seeds and lost peers without waiting for their turn. */
void join_look_now(struct join *join);

void join_tick(struct join *join, struct now now);
uint64_t join_deadline(const struct join *join);
