/* SPDX-License-Identifier: MIT */
#include "seal/cipher.h"

#include <assert.h>

#include <sodium.h>

#include "base/pack.h"

static_assert(CIPHER_NONCE_SIZE == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
	"the nonce has the size of libsodium's");
static_assert(CIPHER_HASH_KEY_SIZE == crypto_shorthash_KEYBYTES, "and so has this key");

static void
xchacha_encrypt(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
	struct bytes plaintext, uint8_t *ret_ciphertext)
{
	(void)crypto_aead_xchacha20poly1305_ietf_encrypt(ret_ciphertext, NULL,
		plaintext.data, plaintext.len, ad.data, ad.len, NULL, nonce, key);
}

static bool
xchacha_decrypt(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
	struct bytes ciphertext, uint8_t *ret_plaintext)
{
	return crypto_aead_xchacha20poly1305_ietf_decrypt(ret_plaintext, NULL, NULL,
		       ciphertext.data, ciphertext.len, ad.data, ad.len, nonce,
		       key) == 0;
}

const struct cipher cipher_sodium = {
	.write_first = noise_write_first,
	.read_first = noise_read_first,
	.write_second = noise_write_second,
	.read_second = noise_read_second,
	.encrypt = xchacha_encrypt,
	.decrypt = xchacha_decrypt,
	.random = randombytes_buf,
};

uint64_t
cipher_hash(const uint8_t key[CIPHER_HASH_KEY_SIZE], struct bytes data)
{
	uint8_t hash[crypto_shorthash_BYTES];
	struct reader reader = reader_of(bytes_of(hash, sizeof(hash)));

	(void)crypto_shorthash(hash, data.data, data.len, key);
	return read_u64(&reader);
}
