/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "gossip/settings.h"

/*
 * How far the state of this node can be trusted. Only this module stores that:
 *
 *	UNINITIALIZED --> INITIALIZED --> SYNCED
 *
 * A state is initialized once, by `rumor bootstrap` or by a complete sync from an
 * initialized peer, and that is stored with it. A node is synced once in each start,
 * when it has received everything that a synced member has, or has found that there is
 * none.
 *
 * sync/completion.h decides when a sync is complete, and sync/first_sync.h with whom to
 * sync.
 */
enum readiness_state {
	READINESS_UNINITIALIZED,
	READINESS_INITIALIZED,
	READINESS_SYNCED,
};

struct readiness {
	enum readiness_state state;
	enum init_state origin; /* see readiness_origin() */
	bool knows_cluster; /* it remembers peers, or has heard an initialized node */
	bool is_held;       /* local programs are told that it is uninitialized */
};

/* Enters the first state, from what was `stored`. A node that `is_single` has neither
 * seeds nor former peers to wait for. Call it again once the state has been restored.
 */
void readiness_begin(
	struct readiness *readiness, enum init_state stored, bool is_single);

/* Initializes the state, or corrects the origin of one that is initialized. */
void readiness_initialize(struct readiness *readiness, enum init_state origin);

/* The state must be initialized. */
void readiness_become_synced(struct readiness *readiness);

/* Returns how the state was initialized; INIT_NONE if it is not. */
enum init_state readiness_origin(const struct readiness *readiness);

static inline bool
readiness_is_initialized(const struct readiness *readiness)
{
	return readiness->state != READINESS_UNINITIALIZED;
}

static inline bool
readiness_is_synced(const struct readiness *readiness)
{
	return readiness->state == READINESS_SYNCED;
}
