/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

/*
 * The cipher for the datagrams of releases 0.2 and 0.3.
 *
 * Encrypts a packet so that nobody without the key can read or change it. The nonce is
 * made from the packet itself (a synthetic initialization vector: Rogaway and Shrimpton
 * 2006, RFC 5297), with keyed BLAKE2b and XChaCha20. So it does no harm to seal two
 * packets with the same number, as a machine does that is put back with its memory.
 */

/* 80 bits are what SRTP uses as well (RFC 3711 §5.2). */
#define SIV_SIZE 10
#define SIV_SALT_SIZE 14

struct siv_key {
	uint8_t hash[32];
	uint8_t cipher[32];
};

/* Encrypts `len` bytes in place and writes their vector. `head` is sent in clear and
 * protected as well. `salt` should be different for each packet. */
void siv_seal(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	uint8_t ret_vector[SIV_SIZE]);

/* Decrypts `len` bytes in place. Returns false, with the bytes undefined, if anything
 * differs from what was sealed. */
bool siv_open(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	const uint8_t vector[SIV_SIZE]);
