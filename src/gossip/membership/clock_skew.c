/* SPDX-License-Identifier: MIT */
#include "gossip/membership/clock_skew.h"

#include <assert.h>
#include <string.h>

/* From here on a clock is off, and up to there it is well again. */
#define OFF_MS 5000
#define WELL_MS 2000

/* The end of the year 9999. */
#define WALL_MS_MAX UINT64_C(253402300799999)

static void
forget(struct clock_skew *clock_skew, size_t index)
{
	struct clock_sample *sample = &clock_skew->samples[index];

	assert(index < clock_skew->count);
	clock_skew->count--;
	memmove(sample, sample + 1, (clock_skew->count - index) * sizeof(*sample));
}

void
clock_skew_hear(struct clock_skew *clock_skew, uint64_t member, uint64_t wall_ms,
	struct now now)
{
	size_t index = 0;

	/* A member may tell any time. */
	if (wall_ms > WALL_MS_MAX)
		wall_ms = WALL_MS_MAX;
	assert(clock_skew->count <= CLOCK_SKEW_COUNT);
	while (index < clock_skew->count && clock_skew->samples[index].member != member)
		index++;
	if (index < clock_skew->count)
		forget(clock_skew, index);
	else if (clock_skew->count == CLOCK_SKEW_COUNT)
		forget(clock_skew, 0);
	clock_skew->samples[clock_skew->count++] =
		(struct clock_sample){member, wall_ms - now.mono_us / MS_US};
}

int64_t
clock_skew_offset_ms(const struct clock_skew *clock_skew, struct now now)
{
	int64_t offsets[CLOCK_SKEW_COUNT] = {0};
	/* This node's own clock counts as well when there would be no median otherwise.
	 */
	size_t count = clock_skew->count % 2 == 0;

	for (size_t i = 0; i < clock_skew->count; i++) {
		int64_t offset_ms = (int64_t)(clock_skew->samples[i].ahead_ms +
					      now.mono_us / MS_US - now.wall_ms);
		size_t place = count++;

		for (; place > 0 && offsets[place - 1] > offset_ms; place--)
			offsets[place] = offsets[place - 1];
		offsets[place] = offset_ms;
	}
	/* So one of them is in the middle. */
	assert(count % 2 == 1);
	return offsets[count / 2];
}

int64_t
clock_skew_error_ms(const struct clock_skew *clock_skew, struct now now)
{
	return clock_skew->is_off && clock_skew->count > 1
		       ? clock_skew_offset_ms(clock_skew, now)
		       : 0;
}

bool
clock_skew_judge(struct clock_skew *clock_skew, struct now now)
{
	int64_t offset_ms = clock_skew_offset_ms(clock_skew, now);
	int64_t limit_ms = clock_skew->is_off ? WELL_MS : OFF_MS;
	bool was_off = clock_skew->is_off;

	clock_skew->is_off = offset_ms > limit_ms || offset_ms < -limit_ms;
	return clock_skew->is_off != was_off;
}
