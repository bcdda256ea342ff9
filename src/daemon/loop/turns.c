/* SPDX-License-Identifier: MIT */
#include "daemon/loop/turns.h"

#include "base/min_max.h"
#include "base/now.h"

#define MINUTE_US (60 * SECOND_US)

void
turns_begin(struct turns *turns, uint64_t now_us)
{
	if (turns->began_us == 0)
		turns->began_us = now_us;
}

static void
enter_minute(struct turns *turns, uint64_t minute)
{
	if (turns->minute == minute)
		return;
	turns->longest_last_minute_us =
		turns->minute + 1 == minute ? turns->longest_this_minute_us : 0;
	turns->longest_this_minute_us = 0;
	turns->minute = minute;
}

void
turns_end(struct turns *turns, uint64_t now_us)
{
	uint64_t took_us;

	if (turns->began_us == 0)
		return;
	took_us = now_us - turns->began_us;
	turns->began_us = 0;
	enter_minute(turns, now_us / MINUTE_US);
	turns->longest_us = max(turns->longest_us, took_us);
	turns->longest_this_minute_us = max(turns->longest_this_minute_us, took_us);
}

uint64_t
turns_longest_lately_us(const struct turns *turns, uint64_t now_us)
{
	struct turns now = *turns;

	enter_minute(&now, now_us / MINUTE_US);
	return max(now.longest_this_minute_us, now.longest_last_minute_us);
}
