/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/address.h"

/*
 * What a node is told at its start. Each knob is explained in rumord.conf(5) under the
 * name given here; values are taken as checked.
 */

#define NODE_ID_SIZE 16
#define NODE_NAME_LEN_MAX 64
#define KEY_LEN_MAX 512

/* How writes are spread: gossip.strategy. */
enum strategy {
	STRATEGY_PLUMTREE, /* along a tree that mends itself (plumtree.h) */
	STRATEGY_PUSH, /* to some by chance, a bounded number of times (mongering.h) */
	STRATEGY_PUSH_PULL, /* compared with one by chance, both ways */
	STRATEGY_PULL,      /* asked for from one by chance */
};

/* Whether a node votes, and what becomes of its vote when it stops: node.voter. */
enum voter_role {
	VOTER_ROLE_AUTO,      /* it hands the vote over if the quorum depends on it */
	VOTER_ROLE_PERMANENT, /* it keeps the vote, as if it had crashed */
	VOTER_ROLE_NEVER, /* it only keeps a seat that it has, until there is a spare */
};

/* How a state came to be initialized. The numbers are stored with it. */
enum init_state {
	INIT_UNRECORDED, /* it is new, or from a release that did not record this */
	INIT_NONE,
	INIT_LOCAL,  /* by a bootstrap, or from a peer that was seen uninitialized */
	INIT_JOINED, /* it has had a complete sync from such a cluster */
	INIT_JOINED_EMPTY, /* from one without shared keys and tombstones */
};

/* Who this node is. */
struct identity {
	uint8_t id[NODE_ID_SIZE]; /* random, kept by the caller: see OUTPUT_IDENTITY */
	uint64_t former;          /* the short id under its last name, 0 = none; kept */
	uint64_t start;           /* random, new at each start; not 0 */
};

struct settings {
	struct identity identity;
	const char *name; /* node.name */
	const char *zone; /* node.zone */
	enum voter_role voter_role;
	const char *software;
	struct address address; /* where other nodes reach this one, as far as known */
	bool is_advertised;     /* that is node.advertise, and stays */
	const char *cluster;    /* cluster.name */
	size_t seed_count;      /* names and addresses in cluster.join */
	uint64_t join_interval_us;
	uint64_t rejoin_interval_us;

	enum init_state init; /* as it was kept */
	bool is_provisional; /* 0.7 has bootstrapped it by itself, and it had no peer */
	bool keeps;          /* whether node_next_row() is to tell */
	uint64_t stamp_last; /* the largest stamp known when the state was kept */
	uint64_t up_ms;   /* for how long nodes ran on the state before this start, */
	uint64_t off_ms;  /* and for how long none did, */
	uint64_t away_ms; /* the last time */
	/* The state may lack writes that were flushed, so its vote is void. */
	bool has_lost_writes;

	uint64_t seed; /* of all randomness of this node */

	enum strategy strategy;
	uint64_t gossip_interval_us;
	size_t fanout;
	size_t retransmit_factor;
	size_t feedback; /* 0: none */
	size_t packet_size_max;
	uint64_t forward_interval_us;
	size_t byte_budget; /* per second; 0 = as many as there are */
	uint64_t ihave_interval_us;
	uint64_t graft_timeout_us;
	size_t neighbour_rings;
	size_t direct_count_max;
	uint64_t repair_interval_us;

	uint64_t probe_interval_us;
	uint64_t probe_timeout_us;
	uint64_t probe_timeout_min_us;
	size_t indirect_count;
	size_t probe_attempts;
	size_t verifier_count;
	uint64_t suspicion_min_us;
	size_t suspicion_max_factor;
	size_t health_max;

	size_t key_size_max; /* of keys written here */
	size_t value_size_max;
	uint64_t state_size_max;
	size_t member_count_max;
	size_t stream_count_max;
	size_t fetch_count_max; /* large records on their way in at a time */
	size_t write_rate_max;  /* of programs here, per second; 0 = any number */
	/* Of the tombstones of ephemeral keys, members and quorum writes with a TTL,
	 * and of lost peers. Only tests and the simulator change it. */
	uint64_t tombstone_life_ms;
	uint64_t forget_after_ms; /* how long the dead are remembered */
};
