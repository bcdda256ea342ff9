/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "sim/runs/sweep.h"
#include "sim/setup/options.h"

/*
 * One run, decided by its seed alone: clients use quorum operations and locks
 * (quorum_clients.h) under random faults (quorum_faults.h). After healing, quorum
 * writes and locks must be available in time, and all nodes must have one voter list.
 * They must then stay available beside a half-broken host (quorum_progress.h).
 */
void quorum_run(
	const struct options *options, uint64_t seed, struct sweep_result *ret_result);
