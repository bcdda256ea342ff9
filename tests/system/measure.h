/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdlib.h>

/* What programs that use or measure a daemon share. */

/* Says what failed, with errno, and ends. */
_Noreturn void die(const char *what);

/* Monotonic. */
double now_ms(void);

/* Multiplies a time limit by $TEST_TIME_FACTOR, which tests/waits.sh has validated. */
static inline int
scaled(int limit)
{
	const char *factor = getenv("TEST_TIME_FACTOR");

	return factor == NULL || *factor == '\0'
		       ? limit
		       : limit * (int)strtol(factor, NULL, 10);
}

/* Returns a connected socket, or ends. */
int connect_to(const char *path);

/* Returns -1 if nobody listens there any more. */
int try_to_connect(const char *path);

void sort_times(double *times, size_t count);
