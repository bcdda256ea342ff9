/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/checks/sample.h"
#include "sim/world/world.h"

/*
 * Counts deaths that hosts tell of, and finds out whether they are true.
 *
 * A death begins when the first host declares a node dead, and ends when no host
 * does any more. It is false if the node ran and answered. A node that stands still,
 * did so within the last seconds, or is degraded cannot be told from a dead one, so
 * those deaths are counted apart.
 */
struct death_check {
	struct observer observer;
	bool *views;    /* by target and host: whether the host declares it dead */
	bool *detected; /* by target: whether its crash is in `detected_ms` */
	uint64_t false_deaths;
	uint64_t unwell_deaths;
	struct sample detected_ms; /* from each crash until all hosts that are well knew
				      of it */
};

void death_check_init(struct death_check *deaths, struct world *world);
void death_check_fini(struct death_check *deaths);
