/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * An idle timeout that follows the link. A peer has two seconds of credit, and each
 * 256 bytes restore one of them. So a slow peer is waited for, but not one that sends a
 * byte now and then. A bounded allowance is added for the round trip, and for the
 * longest pause after which data has arrived again.
 */
struct patience {
	uint64_t until_us; /* without the allowance */
	uint64_t moved_us; /* when a segment last arrived */
	uint64_t pause_us; /* the longest time between two segments */
};

/* So many bytes count as a segment, and restore the whole credit. */
#define PATIENCE_SEGMENT_SIZE 512

void patience_begin(struct patience *patience, uint64_t now_us);

/* Notes that so many bytes have arrived. */
void patience_extend(struct patience *patience, size_t len, uint64_t now_us);

/* Returns when the timeout expires on a link whose round trips take up to so long. */
uint64_t patience_end_us(const struct patience *patience, uint64_t round_trip_us);
