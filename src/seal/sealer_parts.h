/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"
#include "seal/held.h"
#include "seal/initiator.h"
#include "seal/keyring.h"
#include "seal/peers.h"
#include "seal/responder.h"
#include "seal/sealer.h"
#include "seal/session.h"
#include "wire/limits.h"

/* The inside of a sealer, for the files of seal/ that implement it. */
struct sealer {
	struct sealer_settings settings;
	uint64_t number; /* of the last packet sent */
	uint64_t now_us; /* of the current call */
	uint64_t tick_at_us;
	struct sessions sessions;
	struct initiator initiator;
	struct responder responder;
	struct peers peers;
	struct held moved; /* authentic datagrams from addresses that are unverified */
	sealer_notice_handler on_notice;
	void *notice_context;
	bool has_new_key;
	bool was_put_back;
	uint8_t out[SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX];
	uint8_t plain[SEALER_DATAGRAM_SIZE_MAX]; /* of the last packet that came in */
};

/* The body of a packet is decrypted behind the room for a datagram's header. */
#define SEALER_BODY_SIZE_MAX (SEALER_DATAGRAM_SIZE_MAX - WIRE_HEADER_SIZE)

/* An authentic packet. */
struct arrival {
	const struct address *from;
	const struct key *key;
	uint64_t number;
	bool is_control;
	struct bytes body; /* in `plain` */
};

/* Passes a packet to the hook, unless it is empty. */
void sealer_emit(
	const struct sealer *sealer, const struct address *to, struct bytes packet);

/* Returns a packet for a peer, in `out`. It is empty if there is no session with the
 * peer. */
struct bytes sealer_seal(
	struct sealer *sealer, struct peer *peer, bool is_control, struct bytes body);

/* Takes the session that an attempt has produced, sends the datagrams that have waited
 * for it since `tick`, and ends the attempt. */
void sealer_complete(struct sealer *sealer, struct attempt *attempt,
	struct session *session, uint8_t tick);
