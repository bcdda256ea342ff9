/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/address.h"
#include "base/table.h"
#include "seal/keyring.h"
#include "seal/session.h"
#include "seal/window.h"

/*
 * The starts that have completed a handshake, with their sessions and the addresses
 * that these have verified. When there are too many, the one that was silent for the
 * longest time is forgotten, and needs another handshake.
 */

/* If both sides begin a handshake at once, both sessions stay valid. The third is the
 * one that replaces them. */
#define PEER_SESSION_COUNT 3

/* A host may use several of its addresses in turn. */
#define PEER_ADDRESS_COUNT 4

struct peer {
	TAILQ_ENTRY(peer) link;
	uint64_t start;
	struct address addresses[PEER_ADDRESS_COUNT]; /* that it was last heard from */
	struct session *sessions[PEER_SESSION_COUNT]; /* the newest first; or NULL */
	struct window window; /* of all its packets, in any session */
	bool has_sent;     /* this node has, since the last request for a handshake */
	uint64_t key;      /* the name of the best key that it is known to have, */
	uint64_t uses;     /* and of the best that its packets to this node came with */
	uint64_t response; /* the token of the last notice that it has responded to */

	/* When it was last sent these unasked; 0 = never. Each has a time of its own,
	 * since a stranger can have the first one sent by repeating packets. */
	uint64_t told_reached_us;
	uint64_t gave_key_us;
};

struct peers {
	struct sessions *sessions;
	struct table by_start;
	struct table by_address;           /* by address_hash() */
	TAILQ_HEAD(peer_list, peer) order; /* the one that was heard last comes first */
	size_t count_max;
};

void peers_init(struct peers *peers, struct sessions *sessions, size_t count_max);
void peers_fini(struct peers *peers);

/* Frees the sessions that have ended. */
void peers_expire(struct peers *peers, uint64_t now_us);

/* Returns NULL if there is none. */
struct peer *peers_find(const struct peers *peers, uint64_t start);
struct peer *peers_find_at(const struct peers *peers, const struct address *address);

/* Returns whether the peer has proved to be at that address. */
bool peer_is_at(const struct peer *peer, const struct address *address);

/* Adds a start that is not there. */
struct peer *peers_add(struct peers *peers, uint64_t start);

/* The peer was heard from that address, where it has proved to be. */
void peers_heard(struct peers *peers, struct peer *peer, const struct address *from);

/* Takes a session whose handshake has verified that address. Returns its peer, which
 * may be new. */
struct peer *peers_open(
	struct peers *peers, struct session *session, const struct address *verified);

/* Takes a session, which displaces the oldest one if there are too many. */
void peer_add_session(struct peers *peers, struct peer *peer, struct session *session);

/* Returns the session to send on: the newest one with the best key, or NULL. */
struct session *peer_session(
	const struct peers *peers, const struct peer *peer, uint64_t now_us);

/* Returns a key that is used here and that the peer has as well, or NULL. While the
 * best that it has is not on disk here yet, this is the one that its packets come with.
 */
const struct key *peer_common_key(
	const struct peer *peer, const struct keyring *keyring);

/* Replaces `*name` unless it is that of a key that is at least as good. */
void key_note_better(
	const struct keyring *keyring, uint64_t *name, const struct key *key);
