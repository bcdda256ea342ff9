/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"
#include "base/table.h"
#include "seal/cipher.h"
#include "seal/keyring.h"
#include "seal/noise.h"

/*
 * A session holds the keys of one Noise handshake, and encrypts packets with them
 * (docs/protocol.md, §15). Each side knows it by an index of its own choice, which the
 * other side puts into its packets. The keys are wiped when a session is freed.
 */

/* A packet that begins with one of these is never decrypted. Only releases without
 * Noise send the first. 0.7 adds the second when its INIT gets no quick response. */
static constexpr uint8_t LEGACY_DATAGRAM = 0x81;
static constexpr uint8_t LEGACY_PROBE = 0x82;

/* The first byte of a packet. */
enum packet_type {
	PACKET_INIT = 0x85,
	PACKET_RESPONSE = 0x86,
	PACKET_COOKIE = 0x87,
	PACKET_UNKNOWN = 0x88,
	PACKET_DATA = 0x89,    /* a datagram of the node */
	PACKET_CONTROL = 0x8a, /* between the sealers themselves */
};

#define SESSION_INDEX_SIZE 3
#define SESSION_OVERHEAD_MAX (1 + SESSION_INDEX_SIZE + 10 + 4 + NOISE_TAG_SIZE)

#define SESSION_LIFE_US (SECOND_US * 24 * 3600)

enum session_state {
	SESSION_INITIATING, /* it has no keys yet; see initiator.h */
	SESSION_HALF_OPEN,  /* it must not be sent on yet; see responder.h */
	SESSION_OPEN,       /* it belongs to a peer; see peers.h */
};

struct session {
	struct noise_keys keys;
	uint64_t key;   /* the name of its cluster key */
	uint64_t start; /* of the other side */
	uint64_t since_us;
	void *owner; /* the handshake or the peer, depending on the state */
	uint32_t index;
	uint32_t remote_index;
	enum session_state state;
};

struct sessions {
	const struct keyring *keyring;
	const struct cipher *cipher;
	uint64_t start; /* of this node */
	struct table by_index;
	uint8_t secret[CIPHER_HASH_KEY_SIZE];
	uint64_t drawn_count;
};

/* The keyring is borrowed. All sessions are freed before sessions_fini(). */
void sessions_init(
	struct sessions *sessions, const struct keyring *keyring, uint64_t start);
void sessions_fini(struct sessions *sessions);

/* Returns NULL if there is none. */
struct session *sessions_find(const struct sessions *sessions, uint32_t index);

/* Returns a session in its first state. It gets the given index unless that is 0 or in
 * use. */
struct session *session_new(struct sessions *sessions, uint32_t index);
void session_free(struct sessions *sessions, struct session *session);

/* Returns its cluster key, or NULL if the session has ended: it is too old, or that key
 * was removed. */
const struct key *session_key(const struct sessions *sessions,
	const struct session *session, uint64_t now_us);

/* Returns whether it is time to replace the session: from an age of 18 to 22 h on. */
bool session_is_old(const struct session *session, uint64_t now_us);

/* --- packets --- */

/* Indexes are never 0. */
void write_index(struct writer *writer, uint32_t index);
uint32_t read_index(struct reader *reader);

struct session_packet {
	enum packet_type type; /* PACKET_DATA or PACKET_CONTROL */
	uint64_t number;       /* the sender counts all its packets */
	struct bytes body;
};

/* By how much a packet with that number is longer than its body. */
size_t session_overhead(uint64_t number);

/* Encrypts a packet into `room`, which is large enough, and returns it. */
struct bytes session_seal(const struct sessions *sessions,
	const struct session *session, const struct session_packet *packet,
	uint8_t *room);

/* Decrypts a packet for this session; `room` gets its body. Returns false if it was
 * changed or is too long. Does not detect replays. */
[[nodiscard]] bool session_open(const struct sessions *sessions,
	const struct session *session, struct bytes bytes, uint8_t *room, size_t size,
	struct session_packet *ret_packet);
