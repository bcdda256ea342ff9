/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "seal/compat_siv.h"
#include "seal/keyring.h"

/*
 * One packet of releases 0.2 and 0.3: a head in clear, what proves all of it, and the
 * encrypted body (docs/protocol.md, §15).
 */

/* The first byte of a packet. That of a plain datagram is its version. */
enum packet_kind {
	COMPAT_DATAGRAM = 0x81, /* of the node */
	COMPAT_CONTROL = 0x82,  /* between the sealers themselves */
};

struct packet {
	enum packet_kind kind;
	const struct key *key; /* that it is sealed with */
	uint16_t key_id;       /* set by packet_open(), also for a foreign key */
	uint16_t to;           /* packet_to() of the receiver, or TO_ANYBODY */
	uint64_t start;        /* of the sender */
	uint64_t number;       /* the sender counts its packets */
	struct bytes body;
};

/* Returns the part of a start that is in the packets to it. So what was sent to one
 * node does not count at others. */
uint16_t packet_to(uint64_t start);
#define TO_ANYBODY 0 /* the start of the receiver is not known */

/* By how much a packet with that number is longer than its body. */
size_t packet_overhead(uint64_t number);
#define PACKET_OVERHEAD_MAX (1 + 2 + 2 + 8 + 10 + SIV_SIZE)

/* Seals a packet into `room`, which is large enough, and returns it. */
struct bytes packet_seal(const struct packet *packet, uint8_t *room, size_t size);

/* Opens a packet; `room` gets its body. Returns ERR_FOREIGN if the keyring does not
 * have its key, ERR_MALFORMED if it was changed, or is no packet, or too long. */
MUST_CHECK enum err packet_open(const struct keyring *keyring, struct bytes bytes,
	uint8_t *room, size_t size, struct packet *ret_packet);
