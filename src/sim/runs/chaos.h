/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/checks/history.h"
#include "sim/runs/faults.h"
#include "sim/setup/options.h"
#include "sim/world/world.h"

/* The faults of a sweep. The seed of a run decides which kinds of faults it has, when
 * they come, and whether they strike one host, several, half or all. */
struct chaos {
	struct faults faults;
	struct history *history;
	unsigned kinds; /* a bit for each kind that this run has */
	bool is_mild;   /* these kinds leave all hosts reachable, so that no death is
			   right */
};

/* A cluster that has just started, with a network and settings drawn by the seed where
 * the command line does not set them. */
struct world *chaos_world(const struct options *options, uint64_t seed);

void chaos_init(struct chaos *chaos, struct history *history, uint64_t seed);

/* Causes one fault, or ends one. */
void chaos_strike(struct chaos *chaos);

/* Ends all faults: all hosts run, and the network loses nothing. Clocks stay wrong. */
void chaos_heal(struct chaos *chaos);
