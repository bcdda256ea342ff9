/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

/*
 * Consul's indexes, which number the changes in the order of their arrival at this
 * process. rumord's versions cannot serve: a delete has none that a watch reports, a
 * late write has an old one, and they are too large for JavaScript.
 *
 * Each process counts from its own first index, so that one from before a restart or
 * from another host equals none of ours. A query therefore blocks only while its index
 * equals the current one.
 */

/* Lua turns a number with more than 14 digits into text such as 1.8e+15. */
#define INDEX_LIMIT UINT64_C(100000000000000)

/*
 * Returns the first index of a process, which leaves room for 10^13 changes. `identity`
 * tells this server from all others. The times are those since 1970 and since the boot.
 *
 * The result rises with the uptime, faster than changes can arrive, so a restart
 * continues above all earlier indexes. Another identity, a reboot or a step of the wall
 * clock moves it to an unrelated one of 10^13 places.
 */
uint64_t index_first(const char *identity, uint64_t wall_us, uint64_t uptime_us);

/* What a query selects. */
struct summary {
	uint64_t index;    /* changes whenever the selection does */
	size_t size;       /* of the response, roughly */
	size_t value_size; /* the part of it that values of keys take */
};
