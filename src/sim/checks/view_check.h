/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "sim/checks/run_log.h"
#include "sim/world/world.h"

/*
 * Checks how hosts see each other, after every input of every node.
 *
 * - Two healthy hosts that reach each other never see each other dead, and never hide
 *   each other's facts and ephemeral keys. This applies once they have seen each other
 *   alive, and not within VIEW_CHECK_RECOVERY_US after a fault of either.
 * - A host that reaches a healthy majority sees within VIEW_CHECK_DEATH_US that another
 *   one is down.
 * - A host that becomes synced hides the keys of each host that is down, if its peer
 *   knew of that death before this host started, and no other has shown them since.
 *
 * A host is healthy while it runs, is synced, is not leaving, has an ID of its own, and
 * is neither lossy, throttled nor degraded. Two hosts reach each other while both paths
 * between them are as usual, which may include loss. A host that most others cannot
 * reach is healthy only for those that hear none of them, as on one side of a
 * partition.
 */

#define VIEW_CHECK_RECOVERY_US (10 * SECOND_US)
#define VIEW_CHECK_DEATH_US (15 * SECOND_US)

/* Times are those of the world, and DEADLINE_NONE while the condition does not hold. */
struct view_host {
	uint64_t life; /* see host_life() */
	uint64_t id;   /* short ID and instance ID of the last life */
	uint64_t start;
	uint64_t life_us;    /* when it last started or stopped */
	uint64_t changed_us; /* the same, or when it changed its ID */
	uint64_t version;    /* of its members, when they were last checked */
	bool is_healthy;
	bool is_in_minority;   /* most running hosts cannot reach it */
	bool reaches_majority; /* of all hosts, which are healthy */
};

/* What one host should see of another. */
struct view_pair {
	uint64_t due_us;        /* from when the first rule applies */
	uint64_t undisputed_us; /* and from when the other is not outvoted either */
	uint64_t hidden_us; /* since when it holds the death of the other's last life */
	uint64_t stale_us;  /* since when it should notice that the other is down */
	uint64_t shown_us;  /* when it last showed the keys of the other; 0 = never */
	bool was_shown;     /* since `due_us` */
};

struct view_check {
	struct observer observer;
	struct world *world;
	struct run_log *log;
	struct view_host *hosts; /* by index */
	struct view_pair *pairs; /* by the indexes of viewer and subject */
};

/* Observes a world that has had no fault yet, and gets no more hosts. */
void view_check_init(
	struct view_check *check, struct world *world, struct run_log *log);
void view_check_fini(struct view_check *check);

/* Returns false if a rule was violated. Call it from time to time, and before any time
 * passes after a host has started or stopped or the network has changed. */
bool view_check_look(struct view_check *check);
