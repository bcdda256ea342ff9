/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/address.h"
#include "base/table.h"
#include "seal/window.h"

/*
 * The starts that have proved to be alive, by answering a question that nobody could
 * answer before (see sealer.h), and at which addresses. When there are too many, the
 * one that was silent for the longest time is forgotten, and has to answer again.
 */

/* A host may use several of its addresses in turn. */
#define PEER_ADDRESS_COUNT 4

struct peer {
	TAILQ_ENTRY(peer) link;
	uint64_t start;
	struct address addresses[PEER_ADDRESS_COUNT]; /* that it was last heard from */
	struct window window;
	uint64_t key;      /* the name of the best key that it is known to have, */
	uint64_t uses;     /* and of the best that its packets to this node came with */
	uint64_t response; /* the token of the last notice that it has responded to */

	/* When it was last sent these unasked; 0 = never. Each has a time of its own,
	 * since a stranger can have the first one sent by repeating packets. */
	uint64_t told_reached_us;
	uint64_t gave_key_us;
};

struct peers {
	struct table by_start;
	struct table by_address;           /* by address_hash() */
	TAILQ_HEAD(peer_list, peer) order; /* the one that was heard last comes first */
	size_t count_max;
};

void peers_init(struct peers *peers, size_t count_max);
void peers_fini(struct peers *peers);

/* Returns NULL if there is none. */
struct peer *peers_find(const struct peers *peers, uint64_t start);
struct peer *peers_find_at(const struct peers *peers, const struct address *address);

/* Returns whether the peer has proved to be at that address. */
bool peer_is_at(const struct peer *peer, const struct address *address);

/* Adds a start that is not there. Packets below `first` count as received. */
struct peer *peers_add(struct peers *peers, uint64_t start, uint64_t first);

/* The peer was heard from that address, where it has proved to be. */
void peers_heard(struct peers *peers, struct peer *peer, const struct address *from);
