/* SPDX-License-Identifier: MIT */
#include "seal/compat_siv.h"

#include <assert.h>

#include <sodium.h>

static_assert(SIV_SIZE + SIV_SALT_SIZE == crypto_stream_xchacha20_NONCEBYTES,
	"the vector and the salt are the nonce");

static void
make_vector(const struct siv_key *key, struct bytes head, const uint8_t *data,
	size_t len, uint8_t ret_vector[SIV_SIZE])
{
	uint8_t hash[crypto_generichash_BYTES_MIN];
	crypto_generichash_state state;

	static_assert(sizeof(hash) >= SIV_SIZE, "the vector is the beginning");
	(void)crypto_generichash_init(
		&state, key->hash, sizeof(key->hash), sizeof(hash));
	(void)crypto_generichash_update(&state, head.data, head.len);
	(void)crypto_generichash_update(&state, data, len);
	(void)crypto_generichash_final(&state, hash, sizeof(hash));
	memcpy(ret_vector, hash, SIV_SIZE);
}

static void
encrypt_or_decrypt(const struct siv_key *key, const uint8_t vector[SIV_SIZE],
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len)
{
	uint8_t nonce[SIV_SIZE + SIV_SALT_SIZE];

	memcpy(nonce, vector, SIV_SIZE);
	memcpy(nonce + SIV_SIZE, salt, SIV_SALT_SIZE);
	(void)crypto_stream_xchacha20_xor(data, data, len, nonce, key->cipher);
}

void
siv_seal(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	uint8_t ret_vector[SIV_SIZE])
{
	make_vector(key, head, data, len, ret_vector);
	encrypt_or_decrypt(key, ret_vector, salt, data, len);
}

bool
siv_open(const struct siv_key *key, struct bytes head,
	const uint8_t salt[SIV_SALT_SIZE], uint8_t *data, size_t len,
	const uint8_t vector[SIV_SIZE])
{
	uint8_t expected[SIV_SIZE];

	encrypt_or_decrypt(key, vector, salt, data, len);
	make_vector(key, head, data, len, expected);
	return sodium_memcmp(vector, expected, SIV_SIZE) == 0;
}
