/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/prng.h"
#include "gossip/sync/exchanges.h"

/*
 * Finds out who is at the addresses through which this node can reach its cluster, and
 * syncs with those that are unknown.
 *
 * Each address is pinged. A node that is not synced fetches the state of the first
 * unknown node that answers, and asks the next one if that stalls. Those that are
 * still unknown afterwards are contacted too, because they may be another part of the
 * cluster. An address that does not answer pings is tried over a stream, unless it is
 * only a hint: so nobody can make this node connect to others.
 *
 * A load balancer sends all datagrams of this node to one backend, perhaps to the node
 * itself. Each stream has a new source port, and can reach any backend. So an address
 * that leads to a node without being its own is dialled again now and then.
 */

/* Beyond this a lookup replaces addresses that have been tried. */
#define SEED_COUNT_MAX 4096

#define HINT_COUNT_MAX 16

/* How many addresses are pinged at a time. */
#define SEED_ASKED_COUNT_MAX 64

enum seed_kind {
	SEED_HINT,   /* of an unknown node that has sent a ping, or of a lost peer */
	SEED_PEER,   /* of a member from before the start */
	SEED_LISTED, /* from a lookup; only these stay after they were tried */
};

enum seed_state {
	SEED_NEW,
	SEED_ASKED,    /* a ping was sent */
	SEED_ANSWERED, /* to be contacted if the node is unknown */
	SEED_SILENT,   /* to be tried over a stream */
	SEED_TRIED,
	SEED_STATE_COUNT, /* not a state */
};

struct seed {
	struct address address;
	enum seed_kind kind;
	enum seed_state state;
	uint64_t start;  /* of the node that answered last, also this one; 0 for none */
	uint64_t lookup; /* the number of the last one that returned it */
	uint64_t asked_us;      /* when it was pinged, */
	uint64_t round_trip_us; /* and how long the answer took; 0 for none */
	bool is_quick;          /* this time it gets fewer pings, and no stream */
};

struct seeds {
	const struct settings *settings;
	struct exchanges *exchanges;
	struct prng *prng;
	struct seed *items; /* those that have waited longest come first */
	size_t count;
	size_t size;
	size_t state_count[SEED_STATE_COUNT];
	bool is_restored;       /* members were known from before the start */
	uint64_t tried_us;      /* when the last one was contacted, */
	uint64_t tried_start;   /* who responded to its ping, or 0, */
	uint64_t round_trip_us; /* and how long that had taken */
	uint64_t late_start; /* of a node that answered after it was given up, or 0 */
	struct {
		uint64_t number;
		size_t done_count; /* how many values of cluster.join are resolved */
		bool has_failed;
		size_t quick_left; /* how many missing addresses may still be pinged */
		bool is_quick;
		bool is_behind; /* addresses of earlier lookups still wait for a ping */
	} lookup;               /* the last one */
	bool is_resolved;       /* the last lookup that has ended resolved every seed */
};

void seeds_init(struct seeds *seeds, const struct settings *settings,
	struct exchanges *exchanges, struct prng *prng);
void seeds_fini(struct seeds *seeds);

/* Has the seeds resolved. A quick lookup tries only new addresses and a few of those
 * that do not lead to a live member. */
void seeds_look_up(struct seeds *seeds, bool is_quick);

/* Handles the addresses of a seed. There are none if the lookup has failed. */
void seeds_on_resolved(
	struct seeds *seeds, const struct address *addresses, size_t count);

/* Tries an address once. `kind` is SEED_HINT or SEED_PEER. */
void seeds_try(struct seeds *seeds, const struct address *address, enum seed_kind kind);

/* Handles a ping from an unknown node, which has this node as a member. So a node that
 * has lost its state finds the others again. */
void seeds_on_stranger(struct seeds *seeds, const struct address *address);

/* Handles the outcome of a ping: the start of the node that has answered, which may be
 * this one, or 0 for none. */
void seeds_on_answer(
	struct seeds *seeds, const struct address *address, uint64_t start);

/* Returns whether there is no seed other than this node. */
bool seeds_are_self(const struct seeds *seeds);

/* Returns the round trip to the seed that was contacted last. A later measurement
 * corrects a first one that included a stall. */
uint64_t seeds_round_trip_us(const struct seeds *seeds);

/* Returns whether a seed may yet lead to a node that is no member. */
bool seeds_are_pending(const struct seeds *seeds, uint64_t now_us);

/* Returns whether a seed may come back without finding the cluster by itself. */
bool seeds_are_missing(const struct seeds *seeds);

/* Returns whether the last lookup has ended, and each address has responded or failed.
 */
bool seeds_are_tried(const struct seeds *seeds);

/* Opens a stream to one of the addresses that may belong to a load balancer. */
void seeds_redial(struct seeds *seeds);

/* Returns how to begin an exchange that fetches the whole state. */
size_t seeds_symbol_count(const struct seeds *seeds);

void seeds_tick(struct seeds *seeds);
uint64_t seeds_deadline(const struct seeds *seeds);

/* Asserts the invariants. */
void seeds_check(const struct seeds *seeds);
