/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "gossip/membership/members.h"

/*
 * Who pings whom. In each period all nodes draw the same distance, and each pings the
 * member that follows it at this distance in the order of the live. So while they know
 * the same members, each member is pinged once in a period. All pings fall into the
 * middle of the period, so no member goes much longer than one period without.
 *
 * In a cluster without zones each node pings all others in turn. With zones, whose
 * members are side by side in that order, three of four distances are short. So few
 * pings cross a border, but some do in every period, and a border that is cut is
 * noticed as soon as before.
 *
 * The first ping of a member costs a handshake, which is larger than the probe. So in a
 * large cluster the turn is at first among a subset, which grows with the mean age of
 * the members until it has them all.
 */

/* Returns among how many members this node takes turns. */
size_t schedule_length(
	const struct members *members, uint64_t interval_us, uint64_t wall_ms);

/* The member that this node pings in the period of this instant; NULL when nobody else
 * is live. */
const struct member *schedule_target(
	const struct members *members, uint64_t interval_us, uint64_t wall_ms);

/* For a ping at this instant, returns how much earlier than a period later the next one
 * is due: 0 if this node is in phase, and at most half a period. */
uint64_t schedule_advance_us(
	const struct members *members, uint64_t interval_us, uint64_t wall_ms);
