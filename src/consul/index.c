/* SPDX-License-Identifier: MIT */
#include "consul/index.h"

#include "base/bytes.h"
#include "base/hash.h"
#include "base/now.h"

#define PLACE_COUNT (INDEX_LIMIT / 10)

/* 2.5 years. */
#define UPTIME_PERIOD_US (8 * PLACE_COUNT)

uint64_t
index_first(const char *identity, uint64_t wall_us, uint64_t uptime_us)
{
	/* The unit's sandbox hides the boot ID. */
	uint64_t booted_s = (wall_us - uptime_us) / SECOND_US;
	uint64_t place = hash_bytes(bytes_of_string(identity), booted_s) % PLACE_COUNT;

	return 1 + place + uptime_us % UPTIME_PERIOD_US;
}
