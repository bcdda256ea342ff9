/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>
#include <sys/time.h>
#include <time.h>

#include "base/now.h"

/* Returns the time on a clock of clock_gettime(2). The core gets a struct now instead.
 */
static inline uint64_t
clock_us(clockid_t clock)
{
	struct timespec time;

	clock_gettime(clock, &time);
	return (uint64_t)time.tv_sec * SECOND_US + (uint64_t)time.tv_nsec / 1000;
}

/* Returns the milliseconds since 1970. */
static inline uint64_t
clock_wall_ms(void)
{
	return clock_us(CLOCK_REALTIME) / MS_US;
}

/* Unlike the monotonic clock, this one advances while the host is suspended. */
static inline uint64_t
clock_boot_ms(void)
{
	return clock_us(CLOCK_BOOTTIME) / MS_US;
}

/* Half the range of a 32-bit time_t, 34 years: libevent adds the monotonic clock. */
#define SPAN_MAX_US ((UINT64_C(1) << 30) * SECOND_US)

/* Returns a span as libevent takes it, cut to SPAN_MAX_US. */
static inline struct timeval
timeval_of(uint64_t us)
{
	if (us > SPAN_MAX_US)
		us = SPAN_MAX_US;
	return (struct timeval){
		.tv_sec = (time_t)(us / SECOND_US),
		.tv_usec = (suseconds_t)(us % SECOND_US),
	};
}
