/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/membership/members.h"
#include "wire/message.h"

/*
 * How far away members are, by the round trips of pings.
 *
 * Load makes round trips longer, but not each of them by the same time. So a member is
 * near after one short round trip, and far after several that are long and alike.
 *
 * Timeouts follow the round trip. A member that has not been measured may be the
 * farthest in the cluster, so nodes gossip that round trip if it is long enough to
 * matter. A newcomer may be farther still until its neighbours have measured it.
 */

/* The longest that a response is awaited, unless a setting allows more. */
#define RESPONSE_TIME_MAX_US (8 * SECOND_US)

/* Takes one round trip into the smoothed estimate (RFC 6298 §2) and the
 * shortest. */
void member_measured(struct member *member, uint64_t rtt_us);

/* Returns the time within which a datagram to the member is normally answered,
 * including a handshake if it has not been measured. `member` may be NULL for an
 * unknown node. Returns 0 if nothing suggests a slow link. */
uint64_t members_response_time_us(
	const struct members *members, const struct member *member, uint64_t now_us);

/* The time in which a newcomer is measured, and the result spreads. */
#define NEWCOMER_US (12 * SECOND_US)

/* Returns until when a member is a newcomer. If it has not been measured, it may be
 * silent for so long merely because it is far away. */
uint64_t member_is_new_until_us(const struct member *member);

/* Notes that some node measured this round trip `age_us` ago. */
void members_note_round_trip(
	struct members *members, uint64_t rtt_us, uint64_t age_us, uint64_t now_us);

/* Notes the shortest round trip of a member that this node has just measured. Load
 * passes and distance stays, so the value lasts only for as long as it has been
 * observed. */
void members_note_distance(
	struct members *members, const struct member *member, uint64_t now_us);

/* Makes a FARTHEST message; false if no round trip is long enough to matter. */
bool members_tell_farthest(
	const struct members *members, uint64_t now_us, struct message *ret_message);

/* Whether its round trip is unknown, or may be much shorter than the estimate. */
bool member_needs_measuring(const struct member *member);

/* Returns the next live member whose long response time may be due to a stall, because
 * it is near, has few samples, or has not responded since a late response; NULL if
 * there is none. `*cursor` may begin anywhere. */
const struct member *members_find_inflated(
	const struct members *members, size_t *cursor, uint64_t now_us);

/* Less than 5 ms away, there and back. */
bool member_is_near(const struct member *member);

/* At least 10 ms away, as far as is known, or for sure. */
bool member_may_be_far(const struct member *member);
bool member_is_far(const struct member *member);

/* Whether it is known how far away it is. */
bool member_is_located(const struct member *member);
