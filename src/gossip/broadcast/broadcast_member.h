/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/budget.h"
#include "gossip/membership/members.h"

/* See congestion.h. */
struct answer_backoff {
	uint64_t us;
	uint64_t doubled_us;   /* the answers after a stall double it only once */
	uint64_t confirmed_us; /* when a late answer last justified it */
};

/* The broadcast state of a member, which outlasts its restarts. See member_extension.
 */
struct broadcast_member {
	struct member member;
	struct budget demand; /* see demand.h */
	struct answer_backoff backoff;
	uint64_t relieved_until_us; /* this node forwards for it; see stripes.h */
	uint64_t relief_asked_us;   /* when it was last sent a RELIEVE; 0 for never */
};

static inline const struct broadcast_member *
broadcast_member_of(const struct member *member)
{
	return (const struct broadcast_member *)member;
}

static inline struct broadcast_member *
broadcast_member_edit(struct member *member)
{
	return (struct broadcast_member *)member;
}
