/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/checks/run_log.h"
#include "sim/world/world.h"

/*
 * Compares what hosts report with what happens to them, whatever the cause. These rules
 * have no exemptions.
 *
 * - If the quorum writes or the locks of a host have timed out for 10 s, it reports
 *   that they stall.
 * - If a member has received nothing for 20 s, no host shows its ephemeral keys that
 *   has known it and been healthy for as long: running, synced, and neither lossy,
 *   throttled nor degraded.
 */
struct outcome_host {
	uint64_t life;         /* see host_life() */
	uint64_t id;           /* its last short ID */
	uint64_t received_us;  /* or when it started */
	uint64_t unhealthy_us; /* when it last was */
	uint64_t freed_count;  /* of member records, when they were last checked */

	/* For its quorum writes and its locks. */
	uint64_t result_us[2];  /* of the last one that did not time out */
	uint64_t failing_us[2]; /* since when all have timed out, or 0 */
	uint64_t timeout_us[2]; /* when the last one did */
};

struct outcome_check {
	struct observer observer;
	struct run_log *log;
	size_t host_count_max;
	struct outcome_host *hosts; /* by index */
	uint64_t *unknown_us;       /* when one host last did not know another */
};

/* The world may grow to `host_count_max` hosts. It is observed until it is freed. */
void outcome_check_init(struct outcome_check *check, struct world *world,
	size_t host_count_max, struct run_log *log);
void outcome_check_fini(struct outcome_check *check);

/* Call these when a quorum write or a lock that began at `began_us` has timed out, and
 * when one has had any other result. */
void outcome_check_timeout(struct outcome_check *check, const struct host *host,
	bool is_lock, uint64_t began_us);
void outcome_check_result(
	struct outcome_check *check, const struct host *host, bool is_lock);

/* Returns false if a rule was violated. Call it several times a second. */
bool outcome_check_look(struct outcome_check *check);
