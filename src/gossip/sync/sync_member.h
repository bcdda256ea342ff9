/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/broadcast/broadcast_member.h"
#include "gossip/membership/members.h"

/* Whether the bandwidth limits transfers; see fetches.h. */
enum link_speed {
	SPEED_SLOW = -1,
	SPEED_UNKNOWN, /* or in between */
	SPEED_FAST,
};

/* What anti-entropy and joining know about a member. See member_extension. */
struct sync_member {
	struct broadcast_member broadcast;
	uint64_t told_fingerprint; /* the last one that it reported */
	uint64_t told_us;          /* the time of that report */
	uint64_t gap;              /* this node's fingerprint minus that one */
	uint64_t gap_since_us;     /* when the gap last changed */
	uint64_t repaired_gap;     /* the gap at the last repair */
	uint64_t repair_at_us;     /* the earliest time for the next repair */
	uint64_t repair_count;     /* since the fingerprints were last equal */
	uint64_t pull_us;          /* when the last pull from it began; see pull.h */
	uint64_t pulled_us;        /* the last one that was complete, */
	uint64_t pulled_all_us;    /* and the last one with tombstones */
	uint64_t absent_ms;        /* since when it is not alive, or 0; see outage.h */
	uint64_t answered_us;      /* when the last ping that it answered was sent */
	uint64_t streamed_us;      /* when a stream with it last made progress */
	uint64_t response_peak_us; /* its longest response time during a first sync */
	uint64_t stream_relay;     /* short id of a relay for streams only; tunnel.h */
	uint64_t stream_relay_until_us;
	enum link_speed speed;        /* of the last fetch from it */
	uint64_t fetch_rate;          /* of the last slow one, in bytes per second, */
	uint64_t fetch_rate_until_us; /* and until when that is believed */
	bool is_uninitialized;        /* as reported with its fingerprint */
	bool is_synced;               /* likewise */
	bool agreement_known;         /* it has reported a fingerprint */
	bool was_uninitialized;       /* so its state may have come from this node */
	bool has_sent_tombstones;     /* to this node, while it was initialized */
	bool has_direct_streams;      /* the last direct one was established */
	bool is_taken;                /* this node has received its complete state */
	bool is_missed; /* it did not respond when all states were collected */
};

static inline const struct sync_member *
sync_member_of(const struct member *member)
{
	return (const struct sync_member *)member;
}

static inline struct sync_member *
sync_member_edit(struct member *member)
{
	return (struct sync_member *)member;
}

/* Discards what only applied to the member's previous instance. */
static inline void
sync_member_reset(struct member *member)
{
	struct sync_member *sync = sync_member_edit(member);

	sync->agreement_known = false;
	sync->gap = 0;
	sync->is_synced = false;
	sync->is_uninitialized = false;
	sync->is_taken = false;
	sync->repair_at_us = 0;
	sync->repair_count = 0;
	sync->stream_relay_until_us = 0;
}

/* Whether another member is live, and has been heard since this node started. */
static inline bool
sync_member_answers(const struct members *members, const struct member *member)
{
	return member != members->self && member_is_live(member) &&
	       member->heard_us != 0;
}
