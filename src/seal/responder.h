/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/table.h"
#include "seal/cipher.h"
#include "seal/handshake.h"
#include "seal/keyring.h"
#include "seal/session.h"

/*
 * Answers INIT packets, and keeps the half-open sessions until a packet confirms them.
 * Any INIT may be a replay from a spoofed address. So no reply is longer than it, and
 * once HALF_OPEN_FREE_COUNT recent sessions are unconfirmed, an initiator has to repeat
 * its INIT with a cookie, which takes both the cluster key and the address.
 */

#define HALF_OPEN_FREE_COUNT 256

struct half_open;

struct responder {
	struct sessions *sessions;
	uint8_t cookie_secret[CIPHER_HASH_KEY_SIZE];
	struct table by_init;
	TAILQ_HEAD(half_open_list, half_open) order; /* the oldest first */
	size_t count_max;                            /* of those with a cookie too */
};

void responder_init(
	struct responder *responder, struct sessions *sessions, size_t count_max);
void responder_fini(struct responder *responder);

/* Frees the sessions that have ended. */
void responder_expire(struct responder *responder, uint64_t now_us);

struct init_outcome {
	struct bytes reply; /* a RESPONSE or a COOKIE in `room`; may be empty */
	uint16_t key_id;    /* also of a foreign key */
	uint8_t room[RESPONSE_SIZE];
};

/* Reads an INIT. Returns ERR_FOREIGN if the keyring lacks its key, and ERR_MALFORMED if
 * it is not authentic. */
enum err responder_take_init(struct responder *responder, const struct address *from,
	struct bytes packet, uint64_t now_us, struct init_outcome *ret_outcome);

/* An authentic packet has arrived in a half-open session, which the caller now owns.
 * Returns the address at which the handshake has shown the initiator to be. */
struct address responder_confirm(struct responder *responder, struct session *session);
