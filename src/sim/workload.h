/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/prng.h"
#include "sim/recording.h"

/* The random requests of a sweep: sets, deletes and touches, with or without a TTL. */

/* The size of the largest value, which does not fit into a datagram. */
#define WORKLOAD_VALUE_SIZE 40000

/* Draws a request, which has no key yet. Its value is written to `value` and encodes
 * `number`. Facts are never touched. */
struct input workload_draw(size_t number, bool is_fact, char value[WORKLOAD_VALUE_SIZE],
	struct prng *prng);

/* Returns the number that such a value encodes. */
size_t workload_number(struct bytes value);
