/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

/*
 * What a client needs of cluster.status to decide whether a key that the daemon lacks
 * is absent or merely unknown. All zero stands for a daemon that has not been asked.
 */
#define STATE_ID_SIZE 65
#define NODE_NAME_SIZE 65
#define SOURCE_SIZE (STATE_ID_SIZE + 1)

struct node_state {
	json_t *status;         /* see node_state_read() */
	char id[STATE_ID_SIZE]; /* of the state; it changes when the state is lost */
	char name[NODE_NAME_SIZE];
	bool is_initialized; /* it has bootstrapped a cluster or synced with one */
	bool is_synced;      /* it has caught up since the daemon started */
	bool is_from_peer;   /* it has had a complete sync from a peer */
	bool is_cut_off;     /* it reaches nobody of its cluster */
	bool is_alone;       /* it is the only live member, and may yet join others */
	bool matches_peer;   /* it is synced, and has the same data as a peer */
	bool has_tombstones;
	char reason[512]; /* why it is not synced; empty if it is */
};

/* Reads the result of cluster.status, without keeping it. */
void node_state_parse(struct node_state *state, const json_t *status);

/* The same in place of an earlier state, and keeps a reference. */
void node_state_read(struct node_state *state, json_t *status);

/* Leaves the state all zero. */
void node_state_fini(struct node_state *state);

/* Whether a notification of a watch is about something that ends with its host: a
 * member, a fact or an ephemeral key. */
bool item_is_transient(const json_t *item);

/* A source says where something was last seen: the id of a state, with a mark if that
 * thing is transient. Returns `source`. */
const char *source_make(char source[SOURCE_SIZE], const char *id, bool is_transient);

/* Whether something that was seen in `source`, and that this state lacks, has been
 * deleted. If not, this state may never have heard of it. For transient things any
 * cluster will do, even an empty one: the live hosts have them.
 *
 * `source` is empty for data of release 0.2, which recorded none. Tombstones then stand
 * in for it: a state that has just been created has none. */
bool node_state_succeeds(const struct node_state *state, const char *source);
