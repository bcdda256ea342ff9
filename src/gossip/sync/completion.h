/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "wire/message.h"

struct exchange;
struct exchanges;
struct member;

/*
 * Decides when a sync is complete, and advances state/readiness.h then.
 *
 * A sync is not complete if keys were rejected. The first one also has to bring the
 * tombstones, which only a comparison by lists does, so equal fingerprints are not
 * enough for it.
 */
struct completion {
	bool has_tombstones;    /* of an initialized peer, since this start */
	bool is_rejecting;      /* the last sync was incomplete */
	uint64_t attempt_count; /* of syncs that may be repeated for ever */
	uint64_t retry_at_us;   /* no such sync begins before */
	uint64_t agreed_us; /* the node has all that a member had at this time, or 0 */
	uint64_t agreed_id; /* the short id of that member */
};

/* Notes that an initialized state exists somewhere, so peers are worth remembering. */
void completion_note_cluster(struct exchanges *exchanges);

/* Handles the state summary of a member, or of an unknown node for NULL. */
void completion_on_state(struct exchanges *exchanges, struct member *member,
	const struct state_summary *state);

/* Handles the end of a repair with a member, which has sent everything. */
void completion_on_exchange(struct exchanges *exchanges, struct member *member,
	const struct exchange *exchange);

/* Handles a member whose last state summary has the fingerprint of this node. */
void completion_on_agreement(struct exchanges *exchanges, struct member *member);

/* Notes that this node has all that the member had at that time. */
void completion_note_agreed(
	struct exchanges *exchanges, const struct member *member, uint64_t at_us);

/* Postpones the next sync, for longer each time. */
void completion_back_off(struct exchanges *exchanges);
