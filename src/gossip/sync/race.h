/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "gossip/sync/exchanges.h"

/* Two first syncs that run side by side, until it is clear which one is faster. */
struct race {
	uint32_t streams[2]; /* the older one first */
	uint64_t lens[2];    /* what each had received at the beginning */
	uint64_t end_us;     /* 0 if there is no race */
	uint64_t count;      /* of second syncs that were opened for one */
	uint64_t next_us;    /* no further one is opened before */
};

/* Opens a second sync beside a slow one, with a first sketch of `symbol_count`. Of two
 * that bring the same records, ends the later one unless it is much faster. */
void race_advance(struct race *race, struct exchanges *exchanges, size_t symbol_count);
