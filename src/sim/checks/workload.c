/* SPDX-License-Identifier: MIT */
#include "sim/checks/workload.h"

#include <stdio.h>
#include <string.h>

#include "base/now.h"

/* One write in so many is a fact. */
#define FACT_EVERY 4

/* One write in so many is a delete, is a touch, has a TTL, or is large. */
#define DELETE_EVERY 4
#define TOUCH_EVERY 8
#define TTL_EVERY 4
#define LARGE_EVERY 16

/* Half of the TTLs last longer than any run, the others end during it. */
#define TTL_LONG_MS (SECOND_MS * 24 * 3600)
#define TTL_MIN_MS 500
#define TTL_SPREAD_MS (20 * SECOND_MS)

bool
workload_is_fact(unsigned key)
{
	return key >= HISTORY_SHARED_COUNT;
}

size_t
workload_owner(unsigned key)
{
	return (key - HISTORY_SHARED_COUNT) / HISTORY_FACT_COUNT;
}

void
workload_name(unsigned key, char name[HISTORY_KEY_SIZE])
{
	if (workload_is_fact(key))
		snprintf(name, HISTORY_KEY_SIZE, "@n%zu/fact/%u", workload_owner(key),
			(key - HISTORY_SHARED_COUNT) % HISTORY_FACT_COUNT);
	else
		snprintf(name, HISTORY_KEY_SIZE, "key/%02u", key);
}

unsigned
workload_draw_key(size_t host, struct prng *prng)
{
	if (host < HISTORY_OWNER_COUNT && prng_below(prng, FACT_EVERY) == 0)
		return HISTORY_SHARED_COUNT + (unsigned)host * HISTORY_FACT_COUNT +
		       (unsigned)prng_below(prng, HISTORY_FACT_COUNT);
	return (unsigned)prng_below(prng, HISTORY_SHARED_COUNT);
}

static uint64_t
draw_ttl_ms(struct prng *prng)
{
	if (prng_below(prng, TTL_EVERY) != 0)
		return 0;
	if (prng_below(prng, 2) == 0)
		return TTL_LONG_MS;
	return TTL_MIN_MS + prng_below(prng, TTL_SPREAD_MS);
}

static struct bytes
draw_value(size_t number, char value[WORKLOAD_VALUE_SIZE], struct prng *prng)
{
	size_t len = (size_t)snprintf(value, WORKLOAD_VALUE_SIZE, "%zu", number);

	if (prng_below(prng, LARGE_EVERY) == 0) {
		memset(value + len, '.', WORKLOAD_VALUE_SIZE - len);
		len = WORKLOAD_VALUE_SIZE;
	}
	return bytes_of(value, len);
}

struct input
workload_draw(
	size_t number, bool is_fact, char value[WORKLOAD_VALUE_SIZE], struct prng *prng)
{
	struct input input = {.kind = INPUT_SET, .number = draw_ttl_ms(prng)};

	input.bytes = draw_value(number, value, prng);
	if (prng_below(prng, DELETE_EVERY) == 0)
		input.kind = INPUT_DELETE;
	else if (!is_fact && prng_below(prng, TOUCH_EVERY) == 0)
		input.kind = INPUT_TOUCH;
	return input;
}

size_t
workload_number(struct bytes value)
{
	size_t number = 0;

	for (size_t i = 0; i < value.len && value.data[i] != '.'; i++)
		number = 10 * number + (size_t)(value.data[i] - '0');
	return number;
}
