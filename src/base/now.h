/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/*
 * The current time. The program that runs the core reads the clocks once for each event
 * and passes the time down, because the core has no clock of its own.
 */
struct now {
	uint64_t mono_us; /* on a monotonic clock; only differences have a meaning */
	uint64_t wall_ms; /* since 1970-01-01 UTC; can jump in both directions */
};

#define MS_US UINT64_C(1000)
#define SECOND_US UINT64_C(1000000)
#define SECOND_MS UINT64_C(1000)

/* Returns the earlier of two times, where 0 stands for never. */
static inline uint64_t
earlier_ms(uint64_t a_ms, uint64_t b_ms)
{
	return a_ms == 0 || (b_ms != 0 && b_ms < a_ms) ? b_ms : a_ms;
}
