/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/heap.h"
#include "gossip/membership/members.h"

/*
 * This node's suspicions that wait to be confirmed or refuted (SWIM §4.2, Lifeguard
 * §IV.B).
 *
 * A suspicion begins with a long timeout and shortens with each further accuser:
 * max − (max − min) · log(c + 1) / log(k + 1) after c of k confirmations, where
 * max = factor · max(1, log10 n) · min. The minimum does not grow with the cluster as
 * in Lifeguard, since every suspicion makes several others look at the suspect at once:
 * docs/decisions/0004-suspicions-stay-local.md.
 */

/* Independent confirmations that bring the timeout down to its minimum. */
#define CONFIRMATION_COUNT 3

struct suspicion {
	struct timer timer;
	struct member *member;
	uint64_t start_us;
	bool began_joining;   /* this node was not initialized then */
	uint64_t verified_us; /* when others were asked last, 0 = never */
	uint64_t accusers[CONFIRMATION_COUNT + 1];
	size_t accuser_count;
};

struct suspicions {
	const struct settings *settings;
	struct heap timers;
};

void suspicions_init(struct suspicions *suspicions, const struct settings *settings);
void suspicions_fini(struct suspicions *suspicions);

/* Notes that `accuser` could not reach the member either. The suspicion is due no
 * earlier than now. */
void suspicions_accuse(struct suspicions *suspicions, struct member *member,
	uint64_t accuser, size_t live_count, uint64_t now_us);

/* A node that receives packets, but no confirmation, probably has a bad link itself.
 * Its timeout restarts with each packet from any member, up to the longest that local
 * health could make it. Unless it finds that it loses packets, the timeout only
 * doubles, since the members that could confirm may be the bad ones. Returns when it
 * ends, or 0 if no confirmation is missing. */
uint64_t suspicions_unconfirmed_until_us(const struct suspicions *suspicions,
	const struct members *members, const struct member *member);

/* Ends the suspicion of that member, if there is one. */
void suspicions_clear(struct suspicions *suspicions, struct member *member);

/* A member whose time to refute has run out, still under suspicion; NULL when there is
 * none. The caller clears the suspicion, or sets its timer again. */
struct member *suspicions_next_due(struct suspicions *suspicions, uint64_t now_us);

/* Gives all suspects so much more time, since this node did not run and has heard
 * nothing meanwhile. None gets more than its whole timeout, because queued packets may
 * have begun or confirmed a suspicion since. */
void suspicions_delay(struct suspicions *suspicions, const struct members *members,
	uint64_t us, uint64_t now_us);
