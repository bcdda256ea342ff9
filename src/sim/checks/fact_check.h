/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/checks/run_log.h"
#include "sim/checks/workload.h"
#include "sim/world/world.h"

/*
 * Checks the facts under a node's own name, after each of its inputs. These rules also
 * hold for writes that sim/checks/history.h excuses as lost.
 *
 * - A fact of the node yields neither to a record of another ID nor to a stale delete.
 * - The node soon adopts a fact that it holds from another ID.
 */

/* What a node held before its current input. */
struct held_fact {
	uint64_t life;   /* see host_life() */
	uint64_t writer; /* 0 for no record */
	uint64_t stamp;
	uint64_t defended_below;
	bool was_deleted; /* during the input, by a delete that may be a later write */
	uint64_t end_ms;  /* of its TTL, on the clock of the store; or DEADLINE_NONE */
	uint64_t foreign_us;  /* since when it is of another ID, or DEADLINE_NONE */
	uint64_t orphaned_us; /* likewise, and no live member has the node's name */
};

struct fact_check {
	struct observer observer;
	struct run_log *log;
	char names[HISTORY_KEY_COUNT][HISTORY_KEY_SIZE];
	struct held_fact held[HISTORY_KEY_COUNT];
};

/* The check must last for as long as the world runs. */
void fact_check_init(
	struct fact_check *check, struct world *world, struct run_log *log);
