/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

/*
 * What a client needs of cluster.status to decide whether a key that the daemon lacks
 * is absent or merely unknown. All zero stands for a daemon that has not been asked.
 */
#define STATE_ID_SIZE 65

struct node_state {
	char id[STATE_ID_SIZE]; /* of the state; it changes when the state is lost */
	bool is_initialized;    /* it has bootstrapped a cluster or synced with one */
	bool is_synced;         /* it has caught up since the daemon started */
	bool is_from_peer;      /* it has had a complete sync from a peer */
	bool is_isolated;       /* it is stale, or the only live member */
	bool has_tombstones;
	char reason[512]; /* why it is not synced; empty if it is */
};

/* Reads the result of cluster.status, also that of release 0.2. */
void node_state_read(struct node_state *state, const json_t *status);

/* Whether something that was seen in the state `id`, and that this state lacks, has
 * been deleted. If not, this state may never have heard of it.
 *
 * `id` is empty for data of release 0.2, which recorded none. Tombstones then stand in
 * for it: a state that has just been created has none. */
bool node_state_succeeds(const struct node_state *state, const char *id);
