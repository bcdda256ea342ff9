/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/checks/rules.h"
#include "sim/checks/run_log.h"
#include "sim/setup/options.h"

/* What a quorum run has checked. */
enum sweep_count {
	SWEEP_CHANGES, /* of the voters, after the first list */
	SWEEP_MERGES,
	SWEEP_WRITES,
	SWEEP_READS,
	SWEEP_LOCKS,
	SWEEP_RESUMES,
	SWEEP_COUNT_COUNT,
};

struct sweep_result {
	uint64_t counts[SWEEP_COUNT_COUNT];
	struct rule_counts cases;
	uint64_t trace;
	char fault[RUN_FAULT_SIZE]; /* "" when all was well */
};

/*
 * One run, decided by its seed alone: a cluster under random faults (sim/runs/chaos.h)
 * and operator actions (sim/runs/admin.h) with random writes, which is then healed and
 * left alone. The invariants of all nodes are checked, what they show
 * (sim/checks/history.h, sim/checks/fact_check.h, sim/checks/ledger.h), how they see
 * each other (sim/checks/view_check.h), and when they become synced
 * (sim/checks/init_check.h). In the end all nodes must agree, know exactly who runs,
 * and send little. If all nodes could be reached all the time, none may have been
 * declared dead. All must have a quorum once the absent voters are forgotten.
 */
void sweep_run(
	const struct options *options, uint64_t seed, struct sweep_result *ret_result);

typedef void (*sweep_runner)(
	const struct options *options, uint64_t seed, struct sweep_result *ret_result);

/* Does a run for each seed, and prints those that fail and what was excused. Returns
 * the exit status. */
int sweep_all(const struct options *options, sweep_runner run);
