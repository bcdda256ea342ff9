/* SPDX-License-Identifier: MIT */
#include "gossip/membership/distance.h"

#include "base/now.h"
#include "gossip/membership/mass_join.h"

/* The wide margin between the two keeps a member from being now near and now far. */
#define NEAR_US (5 * MS_US)
#define FAR_US (10 * MS_US)

/* So many round trips in a row are alike if the way is what takes the time. */
#define STEADY_COUNT 4

/* By which part of the excess the shortest round trip grows with each longer one, and
 * by which part of it others differ that are about as long. */
#define LOW_SHARE 64
#define STEADY_SHARE 16

/* The first samples may have waited for a handshake, which takes long under packet
 * loss. A shorter one among so many replaces the estimate. */
#define EARLY_COUNT 4

/* A near sample below this part of the estimate shows that stalls have inflated it. A
 * longer sample may be an idle moment of a link that queues. */
#define INFLATED_SHARE 8

/* A longer response time extends the default probe. */
#define INFLATED_US (250 * MS_US)

/* After three long samples in a row the link is congested, and more pings only load it.
 * The shortest round trip cannot tell: one long stall lifts it above NEAR_US. */
#define RECENT_BITS 7U

/* Up to this round trip, a handshake and a ping fit in the default probe timeout. */
#define FARTHEST_MIN_US (200 * MS_US)
#define FARTHEST_LIFE_US (60 * SECOND_US)

/* It lasts at least for so many hops, of a second and a round trip each. */
#define FARTHEST_HOP_COUNT 5

static void
learn_shortest(struct member *member, uint64_t rtt_us)
{
	uint64_t low_us = member->rtt_low_us;
	uint64_t off_us = rtt_us > low_us ? rtt_us - low_us : low_us - rtt_us;

	member->rtt_steady_count =
		off_us <= low_us / STEADY_SHARE ? member->rtt_steady_count + 1 : 1;
	if (low_us == 0 || rtt_us < low_us)
		member->rtt_low_us = rtt_us == 0 ? 1 : rtt_us;
	else
		member->rtt_low_us += off_us / LOW_SHARE;
}

void
member_measured(struct member *member, uint64_t rtt_us)
{
	bool is_early = member->rtt_count == 1 || member_needs_measuring(member);
	bool was_inflated = rtt_us < NEAR_US && member->rtt_us >= NEAR_US &&
			    rtt_us < member->rtt_us / INFLATED_SHARE;
	uint64_t off;

	learn_shortest(member, rtt_us);
	member->near_bits = (uint8_t)(member->near_bits << 1 | (rtt_us < NEAR_US));
	member->late_us = 0;
	member->rtt_count += member->rtt_count < EARLY_COUNT;
	if (member->rtt_us == 0 || was_inflated ||
		(is_early && rtt_us < member->rtt_us)) {
		member->rtt_us = rtt_us == 0 ? 1 : rtt_us;
		member->rtt_deviation_us = rtt_us / 2;
		return;
	}
	off = rtt_us > member->rtt_us ? rtt_us - member->rtt_us
				      : member->rtt_us - rtt_us;
	member->rtt_deviation_us = (3 * member->rtt_deviation_us + off) / 4;
	member->rtt_us = (7 * member->rtt_us + rtt_us) / 8;
	if (member->rtt_us == 0)
		member->rtt_us = 1;
}

uint64_t
members_response_time_us(
	const struct members *members, const struct member *member, uint64_t now_us)
{
	uint64_t guess_us = members->seed_rtt_us;
	uint64_t time_us;

	if (now_us < members->farthest_until_us && guess_us < members->farthest_us)
		guess_us = members->farthest_us;
	if (member != NULL && member->rtt_us != 0)
		time_us = member->rtt_us + 4 * member->rtt_deviation_us;
	else
		time_us = 2 * guess_us + guess_us / 2;
	if (member != NULL && time_us < member->late_us + member->late_us / 2)
		time_us = member->late_us + member->late_us / 2;
	if (time_us < mass_join_delay_us(members, now_us))
		time_us = mass_join_delay_us(members, now_us);
	return time_us < RESPONSE_TIME_MAX_US ? time_us : RESPONSE_TIME_MAX_US;
}

uint64_t
member_is_new_until_us(const struct member *member)
{
	return member->arrived_us != 0 ? member->arrived_us + NEWCOMER_US : 0;
}

void
members_note_round_trip(
	struct members *members, uint64_t rtt_us, uint64_t age_us, uint64_t now_us)
{
	uint64_t farthest_us =
		now_us < members->farthest_until_us ? members->farthest_us : 0;
	uint64_t margin_us = farthest_us / 4;
	uint64_t until_us = now_us + FARTHEST_LIFE_US - age_us;

	if (rtt_us < FARTHEST_MIN_US || age_us >= FARTHEST_LIFE_US)
		return;
	/* A newer sample of about the same length renews the value. */
	if (rtt_us > farthest_us + margin_us ||
		(rtt_us + margin_us >= farthest_us &&
			until_us > members->farthest_until_us)) {
		members->farthest_us =
			rtt_us < RESPONSE_TIME_MAX_US ? rtt_us : RESPONSE_TIME_MAX_US;
		members->farthest_until_us = until_us;
	}
}

void
members_note_distance(
	struct members *members, const struct member *member, uint64_t now_us)
{
	uint64_t life_us = FARTHEST_HOP_COUNT * (SECOND_US + member->rtt_low_us);

	if (life_us < now_us - member->measured_us)
		life_us = now_us - member->measured_us;
	members->seed_rtt_us = 0;
	members_note_round_trip(members, member->rtt_low_us,
		life_us < FARTHEST_LIFE_US ? FARTHEST_LIFE_US - life_us : 0, now_us);
}

bool
members_tell_farthest(
	const struct members *members, uint64_t now_us, struct message *ret_message)
{
	if (now_us >= members->farthest_until_us)
		return false;

	uint64_t age_us = now_us + FARTHEST_LIFE_US - members->farthest_until_us;

	/* The time in transit counts, or the value would never expire. */
	*ret_message = (struct message){
		.type = MESSAGE_FARTHEST,
		.farthest = {.rtt_ms = members->farthest_us / MS_US,
			.age_ms = (age_us + members->farthest_us) / MS_US},
	};
	return true;
}

bool
member_needs_measuring(const struct member *member)
{
	return member->rtt_count < EARLY_COUNT && !member_is_near(member);
}

static bool
may_have_stalled(const struct member *member)
{
	if (member->late_us != 0)
		return true;
	return member->rtt_us != 0 && ((member->near_bits & RECENT_BITS) != 0 ||
					      member_needs_measuring(member));
}

const struct member *
members_find_inflated(const struct members *members, size_t *cursor, uint64_t now_us)
{
	for (size_t i = 0; i < members->live_count; i++) {
		const struct member *member =
			members->live[(*cursor)++ % members->live_count];

		if (may_have_stalled(member) &&
			members_response_time_us(members, member, now_us) > INFLATED_US)
			return member;
	}
	return NULL;
}

bool
member_is_near(const struct member *member)
{
	return member->rtt_low_us != 0 && member->rtt_low_us < NEAR_US;
}

bool
member_may_be_far(const struct member *member)
{
	return member->rtt_low_us >= FAR_US;
}

bool
member_is_far(const struct member *member)
{
	return member_may_be_far(member) && member->rtt_steady_count >= STEADY_COUNT;
}

bool
member_is_located(const struct member *member)
{
	return member_is_near(member) || member->rtt_steady_count >= STEADY_COUNT;
}
