/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/prng.h"
#include "sim/checks/history.h"
#include "sim/setup/options.h"
#include "sim/world/world.h"

/* Random faults. The seed of a run decides which kinds of faults it has, and when they
 * come. */
struct chaos {
	struct world *world;
	struct history *history;
	struct prng prng;
	unsigned kinds; /* a bit for each kind that this run has */
	bool is_mild;   /* these kinds leave all hosts reachable, so that no death is
			   right */
};

/* A cluster that has just started, with a network and settings drawn by the seed where
 * the command line does not set them. */
struct world *chaos_world(const struct options *options, uint64_t seed);

void chaos_init(struct chaos *chaos, struct history *history, uint64_t seed);

/* Starts a host that is down on the disk that it has, perhaps at another address, after
 * a reboot, or with another time. */
void chaos_start(struct chaos *chaos, struct host *host);

/* Causes one fault, or ends one. */
void chaos_strike(struct chaos *chaos);

/* Ends all faults: all hosts run, and the network loses nothing. Clocks stay wrong. */
void chaos_heal(struct chaos *chaos);
