/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/prng.h"
#include "sim/world/recording.h"

/* The random requests of a sweep: sets, deletes and touches, with or without a TTL. */

/* Keys that all hosts write, and facts that the first hosts have of themselves. */
#define HISTORY_SHARED_COUNT 24
#define HISTORY_OWNER_COUNT 8
#define HISTORY_FACT_COUNT 2
#define HISTORY_KEY_COUNT \
	(HISTORY_SHARED_COUNT + HISTORY_OWNER_COUNT * HISTORY_FACT_COUNT)

#define HISTORY_KEY_SIZE 24

/* The size of the largest value, which does not fit into a datagram. */
#define WORKLOAD_VALUE_SIZE 40000

/* Keys are numbered from 0. The owner of a fact is the index of a host. */
bool workload_is_fact(unsigned key);
size_t workload_owner(unsigned key);
void workload_name(unsigned key, char name[HISTORY_KEY_SIZE]);

/* Draws a key that the host with this index may write. */
unsigned workload_draw_key(size_t host, struct prng *prng);

/* Draws a request, which has no key yet. Its value is written to `value` and encodes
 * `number`. Facts are never touched. */
struct input workload_draw(size_t number, bool is_fact, char value[WORKLOAD_VALUE_SIZE],
	struct prng *prng);

/* Returns the number that such a value encodes. */
size_t workload_number(struct bytes value);
