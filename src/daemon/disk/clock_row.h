/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"

/*
 * What the daemon saves about time together with the state: the largest stamp, for how
 * long nodes have run on this state, for how long none has, and the time of the commit.
 * From this the next start computes for how long no node has run. If the host has not
 * been rebooted it uses the clock that counts since the boot, and otherwise the wall
 * clock, which can be wrong. On disk the row is this struct as it is in memory.
 */
struct clock_row {
	uint64_t stamp;
	uint64_t wall_ms;
	uint64_t boot_ms; /* time since the boot, including suspends */
	uint64_t boot;  /* hash of the id that Linux gives each boot, 0 if it is unknown
			 */
	uint64_t up_ms; /* for how long nodes have run on the state */
	uint64_t off_ms; /* for how long none has */
};

/* Returns a row with the current time. The fields that depend on the state are 0.
 * Logs a warning if the boot id cannot be read. */
struct clock_row clock_row_at(struct now now);

/* How much time lies between two rows, at least 0. */
uint64_t clock_row_gap_ms(const struct clock_row *then, const struct clock_row *now);
