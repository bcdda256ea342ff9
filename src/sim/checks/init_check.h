/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "sim/checks/run_log.h"
#include "sim/world/world.h"

/*
 * Checks when nodes become initialized and synced.
 *
 * - A node never bootstraps by itself.
 * - A new state syncs from a peer within INIT_CHECK_SYNC_US if a healthy
 *   cluster has it as a seed, or it has a member of that cluster as one. If two hosts
 *   shared an ID meanwhile, it may record that state as its own instead of as joined.
 * - A node is synced INIT_CHECK_SYNC_US after its initialization on a healthy network,
 *   and after INIT_CHECK_ALONE_US alone: without a link to a running host, and
 *   without a live member that has answered since its start.
 *
 * The network is healthy while no host is stalled, cut off, degraded or throttled and
 * no path is cut or clogged; the usual loss of the paths does not count. A cluster is
 * healthy for a node if the network has been healthy since the start of that node, and
 * another host has been synced and not leaving for all that time.
 */

#define INIT_CHECK_ALONE_US (10 * SECOND_US)
#define INIT_CHECK_SYNC_US (30 * SECOND_US)

/* Times are those of the world, and DEADLINE_NONE while the condition does not hold. */
struct init_host {
	uint64_t life; /* see host_life() */
	uint64_t start_us;
	uint64_t uninitialized_us; /* its last input in that state */
	uint64_t initialized_us;
	uint64_t synced_us;   /* since when it is synced */
	uint64_t isolated_us; /* since when it waits without a link */
	uint64_t alone_us;    /* and without a live member that has answered */
	bool is_new;          /* it started on an empty state */
	bool is_in_input;     /* so a bootstrap is not the operator's */
};

struct init_check {
	struct observer observer;
	struct world *world;
	struct run_log *log;
	struct init_host *hosts; /* by index */
	uint64_t healthy_us;     /* since when the network is healthy */
	uint64_t cloned_us;      /* when a node last gave up a shared ID */
};

/* Observes a world that gets no more hosts. */
void init_check_init(
	struct init_check *check, struct world *world, struct run_log *log);
void init_check_fini(struct init_check *check);

/* Returns false if a rule is violated. Call it from time to time, and before any time
 * passes after a host has started or stopped or the network has changed. */
bool init_check_look(struct init_check *check);
