/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "seal/noise.h"

/*
 * The costly cryptography of datagrams. The simulator replaces it by functions that
 * give the same sizes, and runs everything else as the daemon does.
 */

#define CIPHER_NONCE_SIZE 24

struct cipher {
	/* See noise.h. */
	void (*write_first)(struct noise *noise, const struct noise_setup *setup,
		struct bytes payload, uint8_t *ret_message);
	bool (*read_first)(struct noise *noise, const struct noise_setup *setup,
		struct bytes message, uint8_t *ret_payload);
	bool (*write_second)(const struct noise *noise, struct bytes payload,
		uint8_t *ret_message, struct noise_keys *ret_keys);
	bool (*read_second)(const struct noise *noise, struct bytes message,
		uint8_t *ret_payload, struct noise_keys *ret_keys);

	/* An AEAD. A ciphertext is NOISE_TAG_SIZE longer than its plaintext. */
	void (*encrypt)(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
		struct bytes plaintext, uint8_t *ret_ciphertext);
	bool (*decrypt)(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
		struct bytes ciphertext, uint8_t *ret_plaintext);

	void (*random)(void *data, size_t len);
};

/* Noise, XChaCha20-Poly1305 and the system's random numbers. */
extern const struct cipher cipher_sodium;

/* SipHash-2-4. */
#define CIPHER_HASH_KEY_SIZE 16
uint64_t cipher_hash(const uint8_t key[CIPHER_HASH_KEY_SIZE], struct bytes data);
