/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

/*
 * Consul's indexes, which number the changes in the order of their arrival at this
 * process. rumord's versions cannot serve: a delete has none that a watch reports, a
 * late write has an old one, and they are too large for JavaScript.
 *
 * An index follows the clock, so that one from before a restart or from another host
 * equals none of ours. A query therefore blocks only while its index equals the current
 * one.
 */

/* Leaves 2^48 changes below 2^53, even if the clock is centuries ahead. */
#define INDEX_TIME_MAX ((UINT64_C(1) << 53) - (UINT64_C(1) << 48))

static inline uint64_t
index_next(uint64_t last, uint64_t wall_us)
{
	uint64_t time = wall_us < INDEX_TIME_MAX ? wall_us : INDEX_TIME_MAX;

	return time > last ? time : last + 1;
}

/* What a query selects. */
struct summary {
	uint64_t index;    /* changes whenever the selection does */
	size_t size;       /* of the response, roughly */
	size_t value_size; /* the part of it that values of keys take */
};
