/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/settings.h"
#include "gossip/state/store.h"

/*
 * Takes over the facts that this node wrote under another id or name: those under its
 * name that no live member has written, as after its disk was lost, and those that it
 * wrote before it was renamed. It writes them again as its own, some of them a turn.
 *
 * When another node is heard under the former id, this one runs on a copy of that
 * node's disk, and leaves the facts alone from then on.
 */
struct facts {
	struct store *store;
	struct own_writes *own_writes;
	const struct members *members;
	struct outputs *outputs;
	struct store_scan scan;
	uint64_t former;       /* the short id under the last name, 0 for none */
	uint64_t former_at_us; /* its facts are not taken over before */
	uint8_t prefix[NODE_NAME_LEN_MAX + 2]; /* of the keys that are looked at */
	size_t prefix_len;
	bool is_scanning;
	uint64_t look_at_us;
	uint64_t id_seen; /* the short id of this node then */
	uint64_t seen;    /* a checksum of the keys and members at the last look */
};

void facts_init(struct facts *facts, const struct identity *identity,
	struct store *store, struct own_writes *own_writes,
	const struct members *members, struct outputs *outputs, struct now now);

void facts_tick(struct facts *facts, struct now now);
uint64_t facts_deadline(const struct facts *facts);
