/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "seal/compat_datagrams.h"
#include "seal/held.h"
#include "seal/initiator.h"
#include "seal/keyring.h"
#include "seal/peers.h"
#include "seal/questions.h"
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
	struct questions questions;
	struct held moved; /* authentic datagrams from addresses that are unverified */
	struct compat_datagrams compat;
	sealer_notice_handler on_notice;
	void *notice_context;
	bool has_new_key;
	bool was_put_back;
	uint8_t out[SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX];
	uint8_t plain[SEALER_DATAGRAM_SIZE_MAX]; /* of the last packet that came in */
};

/* The body of a packet is decrypted behind the room for a datagram's header. */
#define SEALER_BODY_SIZE_MAX (SEALER_DATAGRAM_SIZE_MAX - WIRE_HEADER_SIZE)

/* An authentic packet of either format. */
struct arrival {
	const struct address *from;
	const struct key *key;
	uint64_t start;
	uint64_t number;
	bool is_control;
	struct bytes body; /* in `plain` */
};

/* Passes a packet to the hook, unless it is empty. */
void sealer_emit(
	const struct sealer *sealer, const struct address *to, struct bytes packet);

/* Returns a packet for a peer, in `out`. It is empty if there is no session with the
 * peer, or for the old format no common key. */
struct bytes sealer_seal(
	struct sealer *sealer, struct peer *peer, bool is_control, struct bytes body);

/* Sends the datagrams that have waited for an attempt, and ends it. `session` is the
 * attempt's result, or NULL in the old format. */
void sealer_flush(struct sealer *sealer, struct attempt *attempt, struct peer *peer,
	uint8_t tick, struct session *session);

/* Handles a packet from an address at which its peer is verified. Returns false if it
 * is a replay. */
bool sealer_accept(
	struct sealer *sealer, struct peer *peer, const struct arrival *arrival);

/* Keeps a datagram until sealer_release() is called for its sender and address. */
void sealer_hold(
	struct sealer *sealer, struct held *held, const struct arrival *arrival);
void sealer_release(struct sealer *sealer, struct held *held, struct peer *peer,
	const struct address *from);

/* Counts a packet that could not be decrypted. The key ID matters for ERR_FOREIGN. */
void sealer_reject(const struct sealer *sealer, enum err err,
	const struct address *from, uint16_t key_id);
