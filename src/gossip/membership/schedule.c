/* SPDX-License-Identifier: MIT */
#include "gossip/membership/schedule.h"

#include <assert.h>
#include <stdbool.h>

#include "base/now.h"
#include "base/prng.h"
#include "gossip/state/hlc.h"

/* With several zones, three of four distances are this part of what they would be. */
#define SHORT_SHARE 8
#define LONG_INTERVAL 4

/* The targets of a node in a new cluster. Two are added after each so many periods. */
#define FIRST_TARGET_COUNT 64

/* The phases of the nodes are spread over this part of a period: evenly, because two
 * nodes that ping each other at once both start a repair. They are corrected when they
 * are off by that part. */
#define WINDOW_SHARE 3
#define TOLERANCE_SHARE 32

/* A member record is rewritten at each start, when the handshakes are repeated too. */
static uint64_t
mean_age_ms(const struct members *members, uint64_t wall_ms)
{
	uint64_t sum_ms = 0;

	for (size_t i = 0; i < members->live_count; i++) {
		uint64_t written_ms = hlc_stamp_ms(members->live[i]->stamp);

		sum_ms += wall_ms > written_ms ? wall_ms - written_ms : 0;
	}
	return members->live_count == 0 ? 0 : sum_ms / members->live_count;
}

size_t
schedule_length(const struct members *members, uint64_t interval_us, uint64_t wall_ms)
{
	size_t others = members_other_live_count(members);
	uint64_t periods;
	uint64_t count;

	assert(interval_us > 0);
	if (others <= FIRST_TARGET_COUNT)
		return others;
	periods = mean_age_ms(members, wall_ms) * MS_US / interval_us;
	count = FIRST_TARGET_COUNT + 2 * (periods / FIRST_TARGET_COUNT);
	return count < others ? (size_t)count : others;
}

/* Permutes the numbers below `count`: a · x + b, with `a` and `count` coprime. */
static uint64_t
shuffled(struct prng *prng, uint64_t number, size_t count)
{
	uint64_t stride = prng_stride(prng, count);

	return (stride * number + prng_below(prng, count)) % count;
}

/* Each half of a round has every distance once, one forwards and one backwards. So a
 * node has met all its targets after half a round, as the sender or the receiver. The
 * member opposite to it, if there is one, comes last. */
const struct member *
schedule_target(const struct members *members, uint64_t interval_us, uint64_t wall_ms)
{
	size_t others = members_other_live_count(members);
	uint64_t period = wall_ms * MS_US / interval_us;
	size_t length =
		schedule_length(members, interval_us, period * interval_us / MS_US);
	size_t half = length / 2;
	struct prng prng;
	uint64_t index;
	uint64_t offset;
	bool is_backwards;

	if (length == 0)
		return NULL;
	if (half == 0 || period % length == 2 * (uint64_t)half)
		return members_after_self(members, half + 1);
	prng_init(&prng, period / length);
	index = shuffled(&prng, period % length, half);
	is_backwards = period % length / half == prng_below(&prng, 2);

	/* The first distances are spread, and stay as more are added. */
	prng_init(&prng, others / 2);
	offset = index * prng_stride(&prng, others / 2) % (others / 2);
	/* Which ones are long varies only once that adds no targets. */
	if (length == others)
		index += period / length;
	if (members_have_zones(members) && index % LONG_INTERVAL != 0)
		offset /= SHORT_SHARE;
	return members_after_self(
		members, is_backwards ? others - (size_t)offset : 1 + (size_t)offset);
}

uint64_t
schedule_advance_us(
	const struct members *members, uint64_t interval_us, uint64_t wall_ms)
{
	uint64_t window_us = interval_us / WINDOW_SHARE;
	uint64_t tolerance_us = interval_us / TOLERANCE_SHARE + MS_US;
	uint64_t phase_us = (interval_us - window_us) / 2 +
			    window_us * members_place(members, members->self) /
				    (members_other_live_count(members) + 1);
	uint64_t late_us = (wall_ms * MS_US + interval_us - phase_us) % interval_us;

	/* A member with a single prober is pinged regularly in any phase. */
	if (members_other_live_count(members) < 2 || late_us <= tolerance_us ||
		interval_us - late_us <= tolerance_us)
		return 0;
	return late_us < interval_us / 2 ? late_us : interval_us / 2;
}
