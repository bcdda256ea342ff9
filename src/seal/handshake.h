/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/keyring.h"
#include "seal/noise.h"
#include "seal/session.h"

/*
 * What both sides of a datagram handshake share (docs/protocol.md, §15):
 *
 *	INIT      type, key ID, initiator's index, tick, 0, first message, [cookie,] MAC
 *	RESPONSE  type, initiator's index, tick, second message, MAC
 *	COOKIE    type, initiator's index, cookie
 *
 * The MAC only lets the receiver drop forged packets before they cost a key exchange.
 * The security of a session does not depend on it.
 */

/* The longest round trip, queueing included, over which a handshake succeeds. */
#define HANDSHAKE_US (8 * SECOND_US)

/* The payloads: the sender's start, and for the responder its index. */
#define FIRST_PAYLOAD_SIZE 8
#define SECOND_PAYLOAD_SIZE (8 + SESSION_INDEX_SIZE)
#define FIRST_MESSAGE_SIZE (NOISE_OVERHEAD + FIRST_PAYLOAD_SIZE)
#define SECOND_MESSAGE_SIZE (NOISE_OVERHEAD + SECOND_PAYLOAD_SIZE)

#define HANDSHAKE_MAC_SIZE 8
#define COOKIE_SIZE 8
#define INIT_SIZE \
	(1 + 2 + SESSION_INDEX_SIZE + 1 + 1 + FIRST_MESSAGE_SIZE + HANDSHAKE_MAC_SIZE)
#define RESPONSE_SIZE \
	(1 + SESSION_INDEX_SIZE + 1 + SECOND_MESSAGE_SIZE + HANDSHAKE_MAC_SIZE)

#define PROLOGUE_SIZE_MAX 32

/* Returns the setup for the initiator's index; its prologue is in `room`. */
struct noise_setup handshake_setup(
	const struct key *key, uint32_t index, uint8_t room[PROLOGUE_SIZE_MAX]);

/* The same for a stream, whose handshake has neither an index nor a MAC. */
struct noise_setup handshake_stream_setup(
	const struct key *key, uint8_t room[PROLOGUE_SIZE_MAX]);

/* Appends the MAC of what was written, and returns the packet. */
struct bytes handshake_sign(const struct key *key, struct writer *writer);

/* Returns whether the packet ends with its MAC. */
bool handshake_is_signed(const struct key *key, struct bytes packet);
