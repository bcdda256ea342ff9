/* SPDX-License-Identifier: MIT */
#include "gossip/sync/patience.h"

#include "base/now.h"

#define PATIENCE_US (2 * SECOND_US)
#define BYTE_US (PATIENCE_US / PATIENCE_SEGMENT_SIZE)

/* Enough for TCP to retransmit a segment twice. */
#define ROUND_TRIP_COUNT 4
#define PAUSE_COUNT 2
#define ALLOWANCE_MAX_US (28 * SECOND_US)

void
patience_begin(struct patience *patience, uint64_t now_us)
{
	*patience =
		(struct patience){.until_us = now_us + PATIENCE_US, .moved_us = now_us};
}

void
patience_extend(struct patience *patience, size_t len, uint64_t now_us)
{
	uint64_t most_us = now_us + PATIENCE_US;

	if (len < PATIENCE_SEGMENT_SIZE) {
		patience->until_us += len * BYTE_US;
		if (patience->until_us > most_us)
			patience->until_us = most_us;
		return;
	}
	if (now_us - patience->moved_us > patience->pause_us)
		patience->pause_us = now_us - patience->moved_us;
	patience->moved_us = now_us;
	patience->until_us = most_us;
}

uint64_t
patience_end_us(const struct patience *patience, uint64_t round_trip_us)
{
	uint64_t pauses_us = PAUSE_COUNT * patience->pause_us;
	uint64_t more_us = ROUND_TRIP_COUNT * round_trip_us +
			   (pauses_us > PATIENCE_US ? pauses_us - PATIENCE_US : 0);

	return patience->until_us +
	       (more_us < ALLOWANCE_MAX_US ? more_us : ALLOWANCE_MAX_US);
}
