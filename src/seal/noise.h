/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"

/*
 * Noise_NNpsk0_25519_ChaChaPoly_BLAKE2b, as in The Noise Protocol Framework, revision
 * 34, and nothing of rumord. Section numbers refer to that specification.
 *
 *	-> psk, e
 *	<- e, ee
 *
 * The first message can be replayed, and its payload has no forward secrecy (§7.7). So
 * the responder must not trust it before a transport message has arrived.
 */

#define NOISE_KEY_SIZE 32 /* of cipher keys, the PSK and Curve25519 keys */
#define NOISE_HASH_SIZE 64
#define NOISE_TAG_SIZE 16

/* By how much either handshake message is longer than its payload. */
#define NOISE_OVERHEAD (NOISE_KEY_SIZE + NOISE_TAG_SIZE)

/* What both sides must agree on beforehand. */
struct noise_setup {
	struct bytes prologue;
	const uint8_t *psk;
};

/* The state between the two messages. It is secret, and its owner wipes it. */
struct noise {
	uint8_t ck[NOISE_HASH_SIZE];
	uint8_t h[NOISE_HASH_SIZE];
	uint8_t k[NOISE_KEY_SIZE];
	uint8_t e[NOISE_KEY_SIZE];  /* the private key */
	uint8_t re[NOISE_KEY_SIZE]; /* the other side's public key */
};

/* The result of a handshake. */
struct noise_keys {
	uint8_t send[NOISE_KEY_SIZE];
	uint8_t receive[NOISE_KEY_SIZE];
};

/* Each function returns false if the message is not authentic, or if the other side's
 * public key is invalid. The outputs are then undefined. */

void noise_write_first(struct noise *noise, const struct noise_setup *setup,
	struct bytes payload, uint8_t *ret_message);
[[nodiscard]] bool noise_read_first(struct noise *noise,
	const struct noise_setup *setup, struct bytes message, uint8_t *ret_payload);

/* These leave the state unchanged, so a forged message does not end a handshake. */
[[nodiscard]] bool noise_write_second(const struct noise *noise, struct bytes payload,
	uint8_t *ret_message, struct noise_keys *ret_keys);
[[nodiscard]] bool noise_read_second(const struct noise *noise, struct bytes message,
	uint8_t *ret_payload, struct noise_keys *ret_keys);

/* ENCRYPT() and DECRYPT() of §4.2. A transport message has no associated data, and `n`
 * counts the messages of its direction from 0. */
void noise_encrypt(const uint8_t k[NOISE_KEY_SIZE], uint64_t n, struct bytes ad,
	struct bytes plaintext, uint8_t *ret_ciphertext);
[[nodiscard]] bool noise_decrypt(const uint8_t k[NOISE_KEY_SIZE], uint64_t n,
	struct bytes ad, struct bytes ciphertext, uint8_t *ret_plaintext);
