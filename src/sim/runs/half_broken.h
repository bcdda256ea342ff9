/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "sim/runs/faults.h"
#include "sim/world/world.h"

/* The lasting faults of a host that keeps running. */
enum breakage {
	BREAKAGE_LOSS_IN, /* of 80 % of the packets */
	BREAKAGE_LOSS_OUT,
	BREAKAGE_DEAF, /* it receives nothing */
	BREAKAGE_NO_UDP_IN,
	BREAKAGE_NO_UDP_OUT,
	BREAKAGE_NO_UDP,
	BREAKAGE_NO_TCP,
	BREAKAGE_STALLS, /* of up to 2 s, again and again */
	BREAKAGE_FULL_DISK,
	BREAKAGE_HUNG_DISK,
	BREAKAGE_COUNT,
};

struct half_broken {
	struct faults *faults;
	struct host *host;
	enum breakage breakage;
	const char *text; /* describes it, after the name of the host */
	uint64_t began_us;
	uint64_t stall_max_us;
	uint64_t
		next_us; /* when a stall begins or ends, or the disk reports an error */
};

/* Breaks a running host. */
void half_broken_begin(struct half_broken *bad, struct faults *faults,
	struct host *host, enum breakage breakage);

/* Changes the new fault to a severity from 0, harmless, to 1, total. It is the share of
 * lost packets, of 20 s that a stall may take, or of 6 s that a flush takes. A deaf
 * host below 1 has that loss in both directions. Other faults have no degrees. */
void half_broken_vary(struct half_broken *bad, double severity);

/* To be called several times a second. */
void half_broken_step(struct half_broken *bad);
