/* SPDX-License-Identifier: MIT */
#include "seal/noise.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

#include <sodium.h>

#define PROTOCOL_NAME "Noise_NNpsk0_25519_ChaChaPoly_BLAKE2b"
#define BLOCK_SIZE 128 /* of BLAKE2b */

static_assert(sizeof(PROTOCOL_NAME) <= NOISE_HASH_SIZE, "the name is padded, §5.2");

/* --- §12.3: the ChaChaPoly cipher functions --- */

#define NONCE_SIZE crypto_aead_chacha20poly1305_ietf_NPUBBYTES

/* 32 bits of zeros, then n in little-endian. The highest n is reserved (§5.1). */
static void
make_nonce(uint64_t n, uint8_t nonce[NONCE_SIZE])
{
	assert(n != UINT64_MAX);
	memset(nonce, 0, 4);
	for (size_t i = 0; i < 8; i++)
		nonce[4 + i] = (uint8_t)(n >> 8 * i);
}

void
noise_encrypt(const uint8_t k[NOISE_KEY_SIZE], uint64_t n, struct bytes ad,
	struct bytes plaintext, uint8_t *ret_ciphertext)
{
	uint8_t nonce[NONCE_SIZE];

	make_nonce(n, nonce);
	(void)crypto_aead_chacha20poly1305_ietf_encrypt(ret_ciphertext, NULL,
		plaintext.data, plaintext.len, ad.data, ad.len, NULL, nonce, k);
}

bool
noise_decrypt(const uint8_t k[NOISE_KEY_SIZE], uint64_t n, struct bytes ad,
	struct bytes ciphertext, uint8_t *ret_plaintext)
{
	uint8_t nonce[NONCE_SIZE];

	make_nonce(n, nonce);
	return crypto_aead_chacha20poly1305_ietf_decrypt(ret_plaintext, NULL, NULL,
		       ciphertext.data, ciphertext.len, ad.data, ad.len, nonce, k) == 0;
}

/* --- §4.3: hash functions --- */

/* HASH(first || second). The output may overlap the input. */
static void
hash(struct bytes first, struct bytes second, uint8_t output[NOISE_HASH_SIZE])
{
	crypto_generichash_state state;

	(void)crypto_generichash_init(&state, NULL, 0, NOISE_HASH_SIZE);
	(void)crypto_generichash_update(&state, first.data, first.len);
	(void)crypto_generichash_update(&state, second.data, second.len);
	(void)crypto_generichash_final(&state, output, NOISE_HASH_SIZE);
	sodium_memzero(&state, sizeof(state));
}

/* RFC 2104. Noise does not use the keyed mode of BLAKE2b. */
static void
hmac(const uint8_t key[NOISE_HASH_SIZE], struct bytes data,
	uint8_t output[NOISE_HASH_SIZE])
{
	uint8_t pad[BLOCK_SIZE] = {0};

	memcpy(pad, key, NOISE_HASH_SIZE);
	for (size_t i = 0; i < BLOCK_SIZE; i++)
		pad[i] ^= 0x36;
	hash(bytes_of(pad, BLOCK_SIZE), data, output);
	for (size_t i = 0; i < BLOCK_SIZE; i++)
		pad[i] ^= 0x36 ^ 0x5c;
	hash(bytes_of(pad, BLOCK_SIZE), bytes_of(output, NOISE_HASH_SIZE), output);
	sodium_memzero(pad, sizeof(pad));
}

static void
hkdf(const uint8_t chaining_key[NOISE_HASH_SIZE], struct bytes input, size_t count,
	uint8_t outputs[][NOISE_HASH_SIZE])
{
	uint8_t temp_key[NOISE_HASH_SIZE];
	uint8_t previous[NOISE_HASH_SIZE + 1]; /* the last output, and a counter */
	size_t len = 0;

	hmac(chaining_key, input, temp_key);
	for (size_t i = 0; i < count; i++) {
		previous[len] = (uint8_t)(i + 1);
		hmac(temp_key, bytes_of(previous, len + 1), outputs[i]);
		memcpy(previous, outputs[i], NOISE_HASH_SIZE);
		len = NOISE_HASH_SIZE;
	}
	sodium_memzero(temp_key, sizeof(temp_key));
	sodium_memzero(previous, sizeof(previous));
}

/* --- §5.2: the SymmetricState ---
 *
 * In this pattern each k encrypts one payload, so its nonce is always 0. */

static void
mix_hash(struct noise *noise, struct bytes data)
{
	hash(bytes_of(noise->h, NOISE_HASH_SIZE), data, noise->h);
}

static void
mix_key(struct noise *noise, const uint8_t input[NOISE_KEY_SIZE])
{
	uint8_t outputs[2][NOISE_HASH_SIZE];

	hkdf(noise->ck, bytes_of(input, NOISE_KEY_SIZE), 2, outputs);
	memcpy(noise->ck, outputs[0], NOISE_HASH_SIZE);
	memcpy(noise->k, outputs[1], NOISE_KEY_SIZE);
	sodium_memzero(outputs, sizeof(outputs));
}

static void
mix_key_and_hash(struct noise *noise, const uint8_t input[NOISE_KEY_SIZE])
{
	uint8_t outputs[3][NOISE_HASH_SIZE];

	hkdf(noise->ck, bytes_of(input, NOISE_KEY_SIZE), 3, outputs);
	memcpy(noise->ck, outputs[0], NOISE_HASH_SIZE);
	mix_hash(noise, bytes_of(outputs[1], NOISE_HASH_SIZE));
	memcpy(noise->k, outputs[2], NOISE_KEY_SIZE);
	sodium_memzero(outputs, sizeof(outputs));
}

static void
encrypt_and_hash(struct noise *noise, struct bytes plaintext, uint8_t *ciphertext)
{
	noise_encrypt(noise->k, 0, bytes_of(noise->h, NOISE_HASH_SIZE), plaintext,
		ciphertext);
	mix_hash(noise, bytes_of(ciphertext, plaintext.len + NOISE_TAG_SIZE));
}

static bool
decrypt_and_hash(struct noise *noise, struct bytes ciphertext, uint8_t *plaintext)
{
	if (!noise_decrypt(noise->k, 0, bytes_of(noise->h, NOISE_HASH_SIZE), ciphertext,
		    plaintext))
		return false;
	mix_hash(noise, ciphertext);
	return true;
}

static void
split(const struct noise *noise, uint8_t *initiator_key, uint8_t *responder_key)
{
	uint8_t outputs[2][NOISE_HASH_SIZE];

	hkdf(noise->ck, bytes_of(NULL, 0), 2, outputs);
	memcpy(initiator_key, outputs[0], NOISE_KEY_SIZE);
	memcpy(responder_key, outputs[1], NOISE_KEY_SIZE);
	sodium_memzero(outputs, sizeof(outputs));
}

/* --- §5.3 and §9.2: the HandshakeState, and the tokens --- */

static void
initialize(struct noise *noise, struct bytes prologue)
{
	*noise = (struct noise){.ck = PROTOCOL_NAME, .h = PROTOCOL_NAME};
	mix_hash(noise, prologue);
}

/* With a PSK, an ephemeral key is also mixed into the cipher key. */
static void
mix_e(struct noise *noise, const uint8_t public_key[NOISE_KEY_SIZE])
{
	mix_hash(noise, bytes_of(public_key, NOISE_KEY_SIZE));
	mix_key(noise, public_key);
}

static void
write_e(struct noise *noise, uint8_t *message)
{
	randombytes_buf(noise->e, NOISE_KEY_SIZE);
	(void)crypto_scalarmult_base(message, noise->e);
	mix_e(noise, message);
}

static bool
read_e(struct noise *noise, struct bytes message)
{
	if (message.len < NOISE_OVERHEAD)
		return false;
	memcpy(noise->re, message.data, NOISE_KEY_SIZE);
	mix_e(noise, noise->re);
	return true;
}

/* libsodium rejects a public key that gives a result of zeros, as §12.1 allows. */
static bool
mix_ee(struct noise *noise)
{
	uint8_t shared[NOISE_KEY_SIZE];

	if (crypto_scalarmult(shared, noise->e, noise->re) != 0)
		return false;
	mix_key(noise, shared);
	sodium_memzero(shared, sizeof(shared));
	return true;
}

/* --- -> psk, e --- */

void
noise_write_first(struct noise *noise, const struct noise_setup *setup,
	struct bytes payload, uint8_t *ret_message)
{
	initialize(noise, setup->prologue);
	mix_key_and_hash(noise, setup->psk);
	write_e(noise, ret_message);
	encrypt_and_hash(noise, payload, ret_message + NOISE_KEY_SIZE);
}

bool
noise_read_first(struct noise *noise, const struct noise_setup *setup,
	struct bytes message, uint8_t *ret_payload)
{
	initialize(noise, setup->prologue);
	mix_key_and_hash(noise, setup->psk);
	return read_e(noise, message) &&
	       decrypt_and_hash(
		       noise, bytes_after(message, NOISE_KEY_SIZE), ret_payload);
}

/* --- <- e, ee --- */

bool
noise_write_second(const struct noise *noise, struct bytes payload,
	uint8_t *ret_message, struct noise_keys *ret_keys)
{
	struct noise next = *noise;
	bool is_valid;

	write_e(&next, ret_message);
	is_valid = mix_ee(&next);
	if (is_valid) {
		encrypt_and_hash(&next, payload, ret_message + NOISE_KEY_SIZE);
		split(&next, ret_keys->receive, ret_keys->send);
	}
	sodium_memzero(&next, sizeof(next));
	return is_valid;
}

bool
noise_read_second(const struct noise *noise, struct bytes message, uint8_t *ret_payload,
	struct noise_keys *ret_keys)
{
	struct noise next = *noise;
	bool is_valid = read_e(&next, message) && mix_ee(&next) &&
			decrypt_and_hash(&next, bytes_after(message, NOISE_KEY_SIZE),
				ret_payload);

	if (is_valid)
		split(&next, ret_keys->send, ret_keys->receive);
	sodium_memzero(&next, sizeof(next));
	return is_valid;
}
