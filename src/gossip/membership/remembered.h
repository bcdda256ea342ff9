/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gossip/types.h"

struct member;
struct members;

/*
 * Remembered peers: a sample of the live members, and the members that were lost most
 * recently. The list is stored apart from the records and outlives them, so a node
 * knows that it belongs to a cluster after it has lost its journal, and after the
 * records of its peers have expired.
 *
 * A peer that has died counts towards the cluster's size until its record has expired
 * and a majority is present. Expiry therefore never turns a minority into a majority.
 *
 * A lost peer expires when nodes have run without it for `life_ms`, as its address is
 * probably somebody else's by then. It is no longer contacted, but stays in the list
 * while this node is alone or has no majority.
 */
struct remembered {
	/* One more, for an entry that is added before another one is evicted. */
	struct remembered_peer peers[PEER_COUNT_MAX + 1];
	size_t count;
	bool is_active;     /* false until this node knows of an initialized state */
	uint64_t life_ms;   /* of a lost peer */
	uint64_t version;   /* changes with the list, except for the ages */
	uint64_t unaged_ms; /* not yet added to the ages of the lost peers */
};

/* Adds a stored peer. One that was live is missing until it is a live member again. */
void remembered_restore(struct members *members, const struct remembered_peer *peer);

/* Starts to remember peers, beginning with those that are live now. */
void remembered_activate(struct members *members);

/* Notes that a member has become live, or has died or left. */
void remembered_note(struct members *members, const struct member *member);

/* Removes the peer with this short id, if there is one. */
void remembered_forget(struct members *members, uint64_t short_id);

/* Stops counting lost peers towards the size. They are still contacted. */
void remembered_release(struct members *members);

/* Ages the lost peers, in constant time. */
void remembered_age(struct members *members, uint64_t elapsed_ms, bool is_synced);

/* Returns a copy of an entry, with its present age. */
struct remembered_peer remembered_at(const struct members *members, size_t index);

/* Expires lost peers, and updates the others. `is_synced` says whether the members are
 * known well enough to tell that a majority is present. */
void remembered_tick(struct members *members, bool is_synced);

/* Returns whether the peer is lost and has not expired. */
bool remembered_is_sought(
	const struct members *members, const struct remembered_peer *peer);

/* Returns how many peers remembered_is_sought() holds for. */
size_t remembered_sought_count(const struct members *members);

/* Returns the size of the cluster: the live members, and the
 * dead ones that no live member with the same name has replaced. */
size_t remembered_cluster_size(const struct members *members);
