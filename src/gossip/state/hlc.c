/* SPDX-License-Identifier: MIT */
#include "gossip/state/hlc.h"

#include <assert.h>
#include <stdbool.h>

#include "base/min_max.h"

#define COUNTER_MASK ((UINT64_C(1) << HLC_COUNTER_BITS) - 1)

/* A wall clock that shows a time before this version was made, or more than 15 years
 * after it, was never set and is ignored. 2026-12-14 UTC, to be raised with each
 * version. */
#define MADE_MS UINT64_C(1797206400000)
#define SPAN_MS (UINT64_C(15) * 365 * 24 * 3600 * 1000)

/* Clocks that are set differ by less, and a voter's restart adds at most this. */
#define LEAD_MS 1000

static bool
shows_time(uint64_t wall_ms)
{
	return wall_ms >= MADE_MS && wall_ms - MADE_MS < SPAN_MS;
}

uint64_t
hlc_issue(struct hlc *hlc, uint64_t wall_ms, uint64_t above)
{
	uint64_t stamp = hlc->last + 1;

	if (shows_time(wall_ms) && wall_ms << HLC_COUNTER_BITS > stamp)
		stamp = wall_ms << HLC_COUNTER_BITS;
	if (stamp <= above)
		stamp = above == UINT64_MAX ? UINT64_MAX : above + 1;
	assert(stamp > above || above == UINT64_MAX);
	assert(stamp > hlc->last);
	hlc_observe(hlc, stamp);
	return stamp;
}

void
hlc_observe(struct hlc *hlc, uint64_t stamp)
{
	if (stamp > hlc->last && stamp < HLC_STAMP_MAX)
		hlc->last = stamp;
}

void
hlc_advance(struct hlc *hlc, uint64_t wall_ms, uint64_t from_ms, uint64_t to_ms)
{
	if (hlc_stamp_ms(hlc->last) > wall_ms + LEAD_MS)
		hlc_observe(hlc,
			hlc->last + ((to_ms / 2 - from_ms / 2) << HLC_COUNTER_BITS));
}

uint64_t
hlc_told(const struct hlc *hlc)
{
	assert(hlc->last < HLC_STAMP_MAX);
	return (hlc->last + COUNTER_MASK) & ~COUNTER_MASK;
}

uint64_t
hlc_stamp_ms(uint64_t stamp)
{
	return stamp >> HLC_COUNTER_BITS;
}

uint64_t
hlc_age_ms(const struct hlc *hlc, uint64_t stamp, uint64_t wall_ms)
{
	uint64_t now_ms = max(wall_ms, hlc_stamp_ms(hlc->last));

	return now_ms - min(now_ms, hlc_stamp_ms(stamp));
}
