/* SPDX-License-Identifier: MIT */
#include <assert.h>
#include <stdint.h>
#include <string.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"
#include "seal/sealed_stream.h"
#include "seal/stream_format.h"

/*
 * The prefix is the opener's nonce, and an offer is a proof. An answer has the other
 * nonce, a header of libsodium's secretstream, and a proof.
 */
#define NONCE_SIZE 24
#define PROOF_SIZE 16
#define NUMBER_SIZE 8 /* the answer's nonce ends with the key's number, encrypted */
#define RANDOM_SIZE (NONCE_SIZE - NUMBER_SIZE)
#define HEADER_SIZE crypto_secretstream_xchacha20poly1305_HEADERBYTES
#define TAG_SIZE crypto_secretstream_xchacha20poly1305_ABYTES

/* The end of the opener's nonce, which the proofs cover, if the opener has Noise. */
static const uint8_t mark[NONCE_SIZE - RANDOM_SIZE] = {
	'h', 'a', 's', 'N', 'o', 'i', 's', 'e'};

static_assert(2 + TAG_SIZE <= CHUNK_OVERHEAD_MAX, "buffers have room for a chunk");

struct compat_stream {
	bool is_opener;
	uint8_t nonces[2][NONCE_SIZE]; /* that of the opener first */
	crypto_secretstream_xchacha20poly1305_state out;
	crypto_secretstream_xchacha20poly1305_state in;
	uint8_t in_key[crypto_secretstream_xchacha20poly1305_KEYBYTES];
};

/* --- proofs and keys --- */

/* What a hash is for, so that none can be used in place of another. */
enum purpose {
	FOR_HELLO,
	FOR_ANSWER,
	FOR_OPENER_KEY,
	FOR_OTHER_KEY,
	FOR_NUMBER,
};

/* Hashes both nonces. In a HELLO the second one is still zero. */
static void
make_hash(const struct compat_stream *stream, const struct key *key,
	enum purpose purpose, struct bytes header, uint8_t *hash, size_t size)
{
	crypto_generichash_state state;
	const uint8_t first = (uint8_t)purpose;

	(void)crypto_generichash_init(&state, key->streams, sizeof(key->streams), size);
	(void)crypto_generichash_update(&state, &first, 1);
	(void)crypto_generichash_update(
		&state, stream->nonces[0], sizeof(stream->nonces));
	(void)crypto_generichash_update(&state, header.data, header.len);
	(void)crypto_generichash_final(&state, hash, size);
}

static bool
is_proof(const struct compat_stream *stream, const struct key *key,
	enum purpose purpose, struct bytes header, struct bytes proof)
{
	uint8_t expected[PROOF_SIZE];

	make_hash(stream, key, purpose, header, expected, sizeof(expected));
	return sodium_memcmp(proof.data, expected, PROOF_SIZE) == 0;
}

/* Returns what encrypts the key's number, which must still be zero in the nonce. */
static uint64_t
number_mask(const struct compat_stream *stream, const struct key *key)
{
	uint8_t hash[PROOF_SIZE];
	struct reader reader = reader_of(bytes_of(hash, sizeof(hash)));

	make_hash(stream, key, FOR_NUMBER, bytes_of(NULL, 0), hash, sizeof(hash));
	return read_u64(&reader);
}

static void
make_answer_nonce(struct compat_stream *stream, const struct key *key)
{
	struct writer writer = writer_of(stream->nonces[1] + RANDOM_SIZE, NUMBER_SIZE);

	randombytes_buf(stream->nonces[1], RANDOM_SIZE);
	write_u64(&writer, key->number ^ number_mask(stream, key));
}

/* Returns the key's number, or 0. The nonce of release 0.2 is all random, which gives a
 * number out of range. */
static uint32_t
take_answer_nonce(
	struct compat_stream *stream, const struct key *key, struct bytes nonce)
{
	struct reader reader = reader_of(bytes_after(nonce, RANDOM_SIZE));
	uint64_t number;

	memcpy(stream->nonces[1], nonce.data, RANDOM_SIZE);
	number = read_u64(&reader) ^ number_mask(stream, key);
	memcpy(stream->nonces[1], nonce.data, NONCE_SIZE);
	return number <= UINT32_MAX ? (uint32_t)number : 0;
}

/* Both nonces are known: makes the keys of both directions and the header of this one.
 */
static void
agree(struct compat_stream *stream, const struct key *key, uint8_t header[HEADER_SIZE])
{
	uint8_t out_key[sizeof(stream->in_key)];
	struct bytes none = bytes_of(NULL, 0);

	make_hash(stream, key, stream->is_opener ? FOR_OPENER_KEY : FOR_OTHER_KEY, none,
		out_key, sizeof(out_key));
	make_hash(stream, key, stream->is_opener ? FOR_OTHER_KEY : FOR_OPENER_KEY, none,
		stream->in_key, sizeof(stream->in_key));
	(void)crypto_secretstream_xchacha20poly1305_init_push(
		&stream->out, header, out_key);
	sodium_memzero(out_key, sizeof(out_key));
}

/* Takes the header of the other side. */
static void
take_header(void *state, struct bytes header)
{
	struct compat_stream *stream = state;

	(void)crypto_secretstream_xchacha20poly1305_init_pull(
		&stream->in, header.data, stream->in_key);
	sodium_memzero(stream->in_key, sizeof(stream->in_key));
}

/* --- greeting --- */

static void
write_prefix(void *state, struct writer *hello)
{
	struct compat_stream *stream = state;

	stream->is_opener = true;
	randombytes_buf(stream->nonces[0], RANDOM_SIZE);
	memcpy(stream->nonces[0] + RANDOM_SIZE, mark, sizeof(mark));
	write_raw(hello, bytes_of(stream->nonces[0], NONCE_SIZE));
}

static void
write_offer(void *state, const struct key *key, struct writer *hello)
{
	uint8_t proof[PROOF_SIZE];

	make_hash(state, key, FOR_HELLO, bytes_of(NULL, 0), proof, sizeof(proof));
	write_raw(hello, bytes_of(proof, sizeof(proof)));
}

static enum err
take_offer(void *state, const struct key *key, struct bytes prefix, struct bytes offer,
	struct writer *answer)
{
	struct compat_stream *stream = state;
	uint8_t header[HEADER_SIZE];
	uint8_t proof[PROOF_SIZE];

	memcpy(stream->nonces[0], prefix.data, NONCE_SIZE);
	if (!is_proof(stream, key, FOR_HELLO, bytes_of(NULL, 0), offer))
		return ERR_FOREIGN;
	if (memcmp(prefix.data + RANDOM_SIZE, mark, sizeof(mark)) == 0)
		return ERR_BUSY;
	make_answer_nonce(stream, key);
	agree(stream, key, header);
	make_hash(stream, key, FOR_ANSWER, bytes_of(header, sizeof(header)), proof,
		sizeof(proof));
	write_raw(answer, bytes_of(stream->nonces[1], NONCE_SIZE));
	write_raw(answer, bytes_of(header, sizeof(header)));
	write_raw(answer, bytes_of(proof, sizeof(proof)));
	return ERR_OK;
}

static bool
take_answer(void *state, const struct key *key, struct reader *answer,
	struct writer *confirm, uint32_t *ret_number)
{
	struct compat_stream *stream = state;
	struct bytes nonce = read_raw(answer, NONCE_SIZE);
	struct bytes header = read_raw(answer, HEADER_SIZE);
	struct bytes proof = read_raw(answer, PROOF_SIZE);
	uint8_t own_header[HEADER_SIZE];

	*ret_number = take_answer_nonce(stream, key, nonce);
	if (!is_proof(stream, key, FOR_ANSWER, header, proof))
		return false;
	agree(stream, key, own_header);
	take_header(stream, header);
	write_raw(confirm, bytes_of(own_header, sizeof(own_header)));
	return true;
}

/* --- chunks --- */

static void
seal_chunk(void *state, struct bytes content, uint8_t *ret_sealed)
{
	struct compat_stream *stream = state;

	(void)crypto_secretstream_xchacha20poly1305_push(
		&stream->out, ret_sealed, NULL, content.data, content.len, NULL, 0, 0);
}

static bool
open_chunk(void *state, struct bytes sealed, uint8_t *ret_content)
{
	struct compat_stream *stream = state;

	return crypto_secretstream_xchacha20poly1305_pull(&stream->in, ret_content,
		       NULL, NULL, sealed.data, sealed.len, NULL, 0) == 0;
}

const struct stream_format compat_stream_format = {
	.hello_type = COMPAT_HELLO,
	.answer_type = COMPAT_HELLO + 1,
	.prefix_size = NONCE_SIZE,
	.offer_size = PROOF_SIZE,
	.answer_size = NONCE_SIZE + HEADER_SIZE + PROOF_SIZE,
	.header_size = HEADER_SIZE,
	.tag_size = TAG_SIZE,
	.state_size = sizeof(struct compat_stream),
	.write_prefix = write_prefix,
	.write_offer = write_offer,
	.take_answer = take_answer,
	.take_offer = take_offer,
	.take_header = take_header,
	.seal = seal_chunk,
	.open = open_chunk,
};
