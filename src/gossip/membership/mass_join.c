/* SPDX-License-Identifier: MIT */
#include "gossip/membership/mass_join.h"

#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/state/readiness.h"

/* A leaky bucket: it takes ten starts at once, or over two a second. */
#define START_US (500 * MS_US)
#define BURST_US (10 * START_US)

/* The response time for each live member, and at most. */
#define DELAY_EACH_US (2 * MS_US)
#define DELAY_MAX_US (2 * SECOND_US)

/* It lasts so long after the last start, and up to so many response times more. Nodes
 * differ in that, or their postponed work would overload them all at once. */
#define LINGER_US (5 * SECOND_US)
#define SPREAD_COUNT 8

/* After a bootstrap, the first voter asks every member before it chooses the others.
 * That keeps it busy for so many response times. */
#define FOUNDING_COUNT 8

uint64_t
mass_join_response_us(const struct members *members)
{
	uint64_t us = DELAY_EACH_US * members->live_count;

	return us < DELAY_MAX_US ? us : DELAY_MAX_US;
}

static void
linger(struct members *members, uint64_t from_us)
{
	uint64_t place = members->self->short_id % (SPREAD_COUNT + 1);
	uint64_t until_us =
		from_us + LINGER_US + place * mass_join_response_us(members);

	if (members->mass_join.until_us < until_us)
		members->mass_join.until_us = until_us;
}

void
mass_join_note(struct members *members, uint64_t now_us)
{
	struct mass_join *join = &members->mass_join;

	join->empty_at_us =
		(join->empty_at_us > now_us ? join->empty_at_us : now_us) + START_US;
	if (join->empty_at_us < now_us + BURST_US)
		return;
	join->empty_at_us = now_us + BURST_US;
	linger(members, now_us);
}

void
mass_join_note_waiting(struct members *members, uint64_t now_us)
{
	if (members->live_count > MASS_JOIN_SMALL_COUNT)
		linger(members,
			now_us + FOUNDING_COUNT * mass_join_response_us(members));
}

bool
mass_join_is_assumed(const struct members *members)
{
	return members->live_count > MASS_JOIN_SMALL_COUNT &&
	       members->mass_join.readiness != NULL &&
	       members->mass_join.readiness->state == READINESS_INITIALIZED;
}

bool
mass_join_is_on(const struct members *members, uint64_t now_us)
{
	return mass_join_is_assumed(members) ||
	       (members->live_count > MASS_JOIN_SMALL_COUNT &&
		       now_us < members->mass_join.until_us);
}

uint64_t
mass_join_delay_us(const struct members *members, uint64_t now_us)
{
	return mass_join_is_on(members, now_us) ? mass_join_response_us(members) : 0;
}
