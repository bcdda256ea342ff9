/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/settings.h"
#include "wire/message.h"

struct exchange;
struct exchanges;
struct member;

/*
 * How far the state of this node can be trusted, and how syncs change that.
 *
 * A state is initialized once, by a bootstrap or by a complete sync from an initialized
 * peer, and that is stored with it. A node is synced once in each start, when it has
 * received everything that a synced member has. Only an initialized node is synced.
 *
 * A sync is not complete if keys were rejected. The first one also has to bring the
 * tombstones, which only a comparison by lists does, so equal fingerprints are not
 * enough for it. join.h decides with whom to sync, and when to bootstrap.
 */
struct readiness {
	enum init_state init; /* never INIT_UNRECORDED */
	bool may_bootstrap;   /* cluster.bootstrap allows it */
	bool knows_cluster;   /* it remembers peers, or has heard an initialized node */
	bool has_tombstones;  /* of an initialized peer, since this start */
	bool is_rejecting;    /* the last sync was incomplete */
	uint64_t attempt_count; /* of syncs that may be repeated for ever */
	uint64_t retry_at_us;   /* no such sync begins before */
	uint64_t agreed_us; /* the node has all that a member had at this time, or 0 */
	uint64_t agreed_id; /* the short id of that member */
};

/* Sets both levels, and tells the peers from now on. */
void readiness_set(struct exchanges *exchanges, enum init_state init, bool is_synced);

/* Notes that an initialized state exists somewhere, so this node must not bootstrap. */
void readiness_note_cluster(struct exchanges *exchanges);

/* Handles the state summary of a member, or of an unknown node for NULL. */
void readiness_on_state(struct exchanges *exchanges, struct member *member,
	const struct state_summary *state);

/* Handles the end of a repair with a member, which has sent everything. */
void readiness_on_exchange(struct exchanges *exchanges, struct member *member,
	const struct exchange *exchange);

/* Handles a member whose last state summary has the fingerprint of this node. */
void readiness_on_agreement(struct exchanges *exchanges, struct member *member);

/* Notes that this node has all that the member had at that time. */
void readiness_note_agreed(
	struct exchanges *exchanges, const struct member *member, uint64_t at_us);

/* Postpones the next sync, for longer each time. */
void readiness_back_off(struct exchanges *exchanges);
