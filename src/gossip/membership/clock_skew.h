/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"

#include <stdbool.h>
#include <stddef.h>

/*
 * How far the wall clock of this host is from those of the others, so that an operator
 * can be told. Nothing else follows from it. The clocks of those heard last are kept
 * against the own monotonic one, so that a step of the own wall clock shows at once.
 */
#define CLOCK_SKEW_COUNT 9

struct clock_skew {
	struct clock_sample {
		uint64_t member;     /* short id */
		uint64_t ahead_ms;   /* its wall clock minus our monotonic one, modulo
					2^64 */
	} samples[CLOCK_SKEW_COUNT]; /* heard last comes last */
	size_t count;
	bool is_off;
};

/* A member's wall clock shows that much now. */
void clock_skew_hear(struct clock_skew *clock_skew, uint64_t member, uint64_t wall_ms,
	struct now now);

/* The median of the others' clocks minus the own one, 0 without any. Of an even number
 * the own one is counted in, so that one wrong clock of three does not make two. */
int64_t clock_skew_offset_ms(const struct clock_skew *clock_skew, struct now now);

/* That offset if the own clock is off, otherwise 0. Also 0 with only one other clock,
 * since either may be the wrong one. */
int64_t clock_skew_error_ms(const struct clock_skew *clock_skew, struct now now);

/* Judges the own clock anew; true when `is_off` has changed. */
bool clock_skew_judge(struct clock_skew *clock_skew, struct now now);
