/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "base/prng.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"

/* The parts of this node that the modules in this directory use. */
struct quorum_host {
	const struct settings *settings;
	const struct now *now; /* the current time */
	struct store *store;
	struct hlc *hlc;
	const struct readiness *readiness;
	struct own_writes *own_writes;
	struct dirty *dirty; /* the rows that are not on disk yet */
	struct members *members;
	const struct roster *roster;
	struct self *self;
	struct probes *probes;
	const struct loss *loss;
	struct exchanges *exchanges;
	struct outbox *outbox;
	struct outputs *outputs;

	/* Set by quorum_init(). */
	struct prng *prng;
};
