/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "seal/held.h"
#include "seal/keyring.h"
#include "seal/packet.h"
#include "seal/peers.h"
#include "seal/questions.h"
#include "seal/sealer.h"
#include "wire/header.h"

/* The inside of a sealer, for sealer.c and sealer_notices.c. */

/* The first byte in a control packet. */
enum control {
	CONTROL_ASK = 1,     /* u64 question; then zeros, to make room for the answer */
	CONTROL_ANSWER = 2,  /* u64 question, varint age; u64 question, or nothing */
	CONTROL_REACHED = 3, /* varint number of your last packet that has arrived */
	CONTROL_KEY = 4,     /* u32 number, u64 name; the secret, or nothing */
	CONTROL_NOTICE = 5,  /* u64 token, body */
	CONTROL_RESPONSE = 6, /* u64 token of the notice, body */
};

#define PACKET_SIZE_MAX (SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX)

/* The first packet that was sent in a second. */
struct first {
	uint64_t second;
	uint64_t number;
};

struct sealer {
	struct keyring *keyring;
	struct header header;
	uint64_t number; /* of the last packet sent */
	struct first firsts[2];
	struct questions questions;
	struct peers peers;
	struct held held;
	struct seal_drops *drops;
	sealer_notice_handler on_notice;
	void *context;
	bool has_new_key;
	bool was_put_back;
	struct bytes packets[KEY_COUNT_MAX];
	uint8_t out[KEY_COUNT_MAX][PACKET_SIZE_MAX];
	uint8_t plain[SEALER_DATAGRAM_SIZE_MAX]; /* of the last packet that came in */
};

/* Seals a control packet for a peer; empty if there is no common key. */
struct bytes sealer_seal_control(struct sealer *sealer, const struct peer *peer,
	struct bytes body, uint64_t now_us);

/* Handles an authenticated notice or response. Returns the packet to send back, which
 * may be empty. */
struct bytes sealer_take_notice(struct sealer *sealer, struct peer *peer,
	const struct packet *packet, uint64_t now_us);
