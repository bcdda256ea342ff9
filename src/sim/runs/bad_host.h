/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "sim/checks/outcome_check.h"
#include "sim/runs/faults.h"
#include "sim/runs/half_broken.h"
#include "sim/world/world.h"

/*
 * The end of a run of either sweep. One host has a lasting fault of any severity, and
 * another may stop or crash. The bad host and a healthy one keep writing and locking
 * keys of their own. Nothing has to succeed, but outcome_check.h has to hold.
 */
struct bad_host_client {
	struct host *host;
	bool is_lock;
	char key[32];
	struct settling *settling; /* NULL between operations */
	uint64_t began_us;
};

struct bad_host_run {
	struct outcome_check *check;
	struct half_broken bad;
	struct bad_host_client clients[4];
	struct host *leaver; /* has no client; may be NULL */
	uint64_t leave_us;   /* when it announces that, */
	uint64_t stop_us;    /* and when it is down */
	uint64_t timeout_us; /* of the operations */
};

/* Two hosts or more must exist, and all must run. */
void bad_host_init(
	struct bad_host_run *run, struct faults *faults, struct outcome_check *check);

/* To be called several times a second. Returns false at the end. */
bool bad_host_step(struct bad_host_run *run);
