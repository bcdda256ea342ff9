/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "base/now.h"
#include "gossip/state/readiness.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/race.h"
#include "gossip/sync/seeds.h"
#include "gossip/types.h"

/*
 * Brings a node from its start to READINESS_SYNCED, with the members that join.h finds.
 *
 * An uninitialized node syncs from any initialized member, and waits until there is
 * one. It never starts a cluster by itself: a new host looks like one that has lost its
 * disk.
 *
 * An initialized node syncs from a synced member. If there is none, as after a power
 * cut, the node with the smallest id collects the states of all members that answer,
 * and the others sync from it. It begins after some seconds, or as soon as all nodes
 * that it knows of have responded. Members that were gone before its start may have
 * returned, so once a majority has responded, it contacts them too, and waits a second
 * for them.
 */
struct first_sync {
	const struct settings *settings;
	struct readiness *readiness;
	struct members *members;
	struct exchanges *exchanges;
	struct seeds *seeds;
	struct race race;
	uint64_t start_us;
	uint64_t looked_us;        /* when a synced member was last sought */
	uint64_t uninitialized_us; /* the last look in that state, or 0 */
	uint64_t redial_at_us;     /* seeds_redial() is not called before */
	uint64_t probe_at_us;      /* a silent member is not probed before */
	uint64_t ask_at_us;        /* nor are all that were never heard */
	uint64_t members_version;  /* as they were restored from disk */
	uint64_t tried_gone_us; /* when those that were gone were contacted; 0 if not */
	bool is_collecting;     /* at the last look */
	bool has_woken;         /* it has told waiting members that it is synced */
};

void first_sync_init(struct first_sync *first, const struct settings *settings,
	struct exchanges *exchanges, struct seeds *seeds);

/* Enters the first state of readiness again, after the state was restored from disk. */
void first_sync_begin(struct first_sync *first);

/* Returns whether this node is not synced, but may be soon without the operator. */
bool first_sync_is_looking(const struct first_sync *first);

/* Initializes the state as it is, which must not be initialized yet. Returns
 * ERR_CONFLICT if a member responds that is initialized, or may be. */
enum err first_sync_bootstrap(struct first_sync *first);

/* Handles the state summary of a member. */
void first_sync_on_state(struct first_sync *first, const struct member *member);

/* Returns why this node is not synced. */
enum sync_state first_sync_state(const struct first_sync *first);

/* Returns whether this node is synced, and knows of others of which none answers. */
bool first_sync_is_stale(const struct first_sync *first);

void first_sync_tick(struct first_sync *first, struct now now);
uint64_t first_sync_deadline(const struct first_sync *first);
