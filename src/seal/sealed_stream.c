/* SPDX-License-Identifier: MIT */
#include "seal/sealed_stream.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/pack.h"
#include "wire/limits.h"

/*
 * The opener sends:  HELLO, count, nonce; for each key its id and a proof
 * the other one:     ANSWER, the id of one of these keys, nonce, header, a proof
 * then the opener:   header, and an empty chunk, which is its proof
 * and both:          chunks, each with the length of its content first
 */
#define ANSWER 0x84

#define NONCE_SIZE 24
#define PROOF_SIZE 16
#define NUMBER_SIZE 8 /* the answer's nonce ends with the key's number, encrypted */
#define RANDOM_SIZE (NONCE_SIZE - NUMBER_SIZE)
#define HEADER_SIZE crypto_secretstream_xchacha20poly1305_HEADERBYTES
#define OFFER_SIZE (2 + PROOF_SIZE)
#define HELLO_SIZE (2 + NONCE_SIZE) /* without offers */
#define ANSWER_SIZE (1 + 2 + NONCE_SIZE + HEADER_SIZE + PROOF_SIZE)
#define CONFIRM_SIZE (HEADER_SIZE + CHUNK_OVERHEAD)

/* Chunks grow by this part of what has been sent. */
#define CHUNK_GROWTH_SHARE 8

static_assert(CHUNK_OVERHEAD == 2 + crypto_secretstream_xchacha20poly1305_ABYTES,
	"a chunk is its length, the content and what proves it");
static_assert(GREETING_HELLO_SIZE == HELLO_SIZE + OFFER_SIZE &&
		      GREETING_ANSWER_SIZE == ANSWER_SIZE &&
		      GREETING_CONFIRM_SIZE == CONFIRM_SIZE,
	"the simulator counts these sizes");
static_assert(HELLO_SIZE + KEY_COUNT_MAX * OFFER_SIZE <= GREETING_SIZE_MAX,
	"a greeting has room for all keys");

/* What comes next from the other side. */
enum phase {
	PHASE_HELLO,
	PHASE_ANSWER,
	PHASE_CONFIRM,
	PHASE_CHUNKS,
};

struct sealed_stream {
	const struct keyring *keyring;
	uint64_t key;          /* the name of the one that both sides have agreed on */
	uint64_t revocations;  /* of the keyring at that time */
	uint32_t their_number; /* of that key; 0 if it is unknown */
	enum phase phase;
	bool is_opener;
	uint8_t nonces[2][NONCE_SIZE]; /* that of the opener first */
	crypto_secretstream_xchacha20poly1305_state out;
	crypto_secretstream_xchacha20poly1305_state in;
	uint8_t in_key[crypto_secretstream_xchacha20poly1305_KEYBYTES];
	struct buffer input; /* the beginning of a message or chunk */
	size_t sent_len;     /* counted until the chunks have their full size */
};

/* --- chunks --- */

static void
send_chunk(struct sealed_stream *stream, struct bytes bytes, struct buffer *output)
{
	size_t len = bytes.len + CHUNK_OVERHEAD;
	uint8_t *room = buffer_reserve(output, len);
	struct writer writer = writer_of(room, 2);

	assert(bytes.len <= CHUNK_LEN_MAX && room != NULL);
	write_u16(&writer, (uint16_t)bytes.len);
	(void)crypto_secretstream_xchacha20poly1305_push(
		&stream->out, room + 2, NULL, bytes.data, bytes.len, NULL, 0, 0);
	buffer_commit(output, len);
}

void
sealed_stream_send(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *output)
{
	assert(stream->phase == PHASE_CHUNKS);
	while (bytes.len > 0) {
		size_t len_max =
			CHUNK_LEN_FIRST + stream->sent_len / CHUNK_GROWTH_SHARE;
		size_t len;

		if (len_max > CHUNK_LEN_MAX)
			len_max = CHUNK_LEN_MAX;
		len = bytes.len < len_max ? bytes.len : len_max;
		if (len_max < CHUNK_LEN_MAX)
			stream->sent_len += len;
		send_chunk(stream, bytes_of(bytes.data, len), output);
		bytes = bytes_after(bytes, len);
	}
}

/* Returns the size of the chunk that begins with these bytes, or how many of them tell
 * it. */
static size_t
chunk_size(struct bytes beginning)
{
	struct reader reader = reader_of(beginning);
	size_t len = read_u16(&reader);

	return reader.failed ? 2 : len + CHUNK_OVERHEAD;
}

/* Writes the content of a whole chunk to `room`. */
static enum err
open_chunk(struct sealed_stream *stream, struct bytes chunk, uint8_t *room)
{
	int outcome = crypto_secretstream_xchacha20poly1305_pull(
		&stream->in, room, NULL, NULL, chunk.data + 2, chunk.len - 2, NULL, 0);

	return outcome == 0 ? ERR_OK : ERR_MALFORMED;
}

/* Keeps up to `len` bytes until the others of their message or chunk are here. Returns
 * the rest. */
static struct bytes
keep(struct sealed_stream *stream, struct bytes bytes, size_t len)
{
	size_t kept_len = bytes.len < len ? bytes.len : len;
	enum err err = buffer_append(&stream->input, bytes_of(bytes.data, kept_len));

	assert(err == ERR_OK);
	return bytes_after(bytes, kept_len);
}

/* A chunk that is here as a whole is opened where it is. */
enum err
sealed_stream_receive(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *plain)
{
	assert(stream->phase == PHASE_CHUNKS);
	if (keyring_revocations(stream->keyring) != stream->revocations &&
		keyring_find(stream->keyring, stream->key) == NULL)
		return ERR_FOREIGN;
	for (;;) {
		struct bytes kept = buffer_bytes(&stream->input);
		struct bytes chunk = kept.len > 0 ? kept : bytes;
		size_t size = chunk_size(chunk);

		if (size > CHUNK_LEN_MAX + CHUNK_OVERHEAD)
			return ERR_MALFORMED;
		if (chunk.len >= size) {
			uint8_t *room = buffer_reserve(plain, size - CHUNK_OVERHEAD);

			assert(room != NULL);
			if (open_chunk(stream, bytes_of(chunk.data, size), room) !=
				ERR_OK)
				return ERR_MALFORMED;
			buffer_commit(plain, size - CHUNK_OVERHEAD);
			if (kept.len > 0)
				buffer_clear(&stream->input);
			else
				bytes = bytes_after(bytes, size);
		} else if (bytes.len > 0) {
			bytes = keep(stream, bytes, size - kept.len);
		} else {
			return ERR_OK;
		}
	}
}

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
make_hash(const struct sealed_stream *stream, const struct key *key,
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
is_proof(const struct sealed_stream *stream, const struct key *key,
	enum purpose purpose, struct bytes header, struct bytes proof)
{
	uint8_t expected[PROOF_SIZE];

	make_hash(stream, key, purpose, header, expected, sizeof(expected));
	return sodium_memcmp(proof.data, expected, PROOF_SIZE) == 0;
}

/* Returns what encrypts the key's number, which must still be zero in the nonce. */
static uint64_t
number_mask(const struct sealed_stream *stream, const struct key *key)
{
	uint8_t hash[PROOF_SIZE];
	struct reader reader = reader_of(bytes_of(hash, sizeof(hash)));

	make_hash(stream, key, FOR_NUMBER, bytes_of(NULL, 0), hash, sizeof(hash));
	return read_u64(&reader);
}

static void
make_answer_nonce(struct sealed_stream *stream, const struct key *key)
{
	struct writer writer = writer_of(stream->nonces[1] + RANDOM_SIZE, NUMBER_SIZE);

	randombytes_buf(stream->nonces[1], RANDOM_SIZE);
	write_u64(&writer, key->number ^ number_mask(stream, key));
}

/* The nonce of release 0.2 is all random, which gives a number out of range. */
static void
take_answer_nonce(
	struct sealed_stream *stream, const struct key *key, struct bytes nonce)
{
	struct reader reader = reader_of(bytes_after(nonce, RANDOM_SIZE));
	uint64_t number;

	memcpy(stream->nonces[1], nonce.data, RANDOM_SIZE);
	number = read_u64(&reader) ^ number_mask(stream, key);
	stream->their_number = number <= UINT32_MAX ? (uint32_t)number : 0;
	memcpy(stream->nonces[1], nonce.data, NONCE_SIZE);
}

/* Both nonces are known: makes the keys of both directions and the header of this one.
 */
static void
agree(struct sealed_stream *stream, const struct key *key, uint8_t header[HEADER_SIZE])
{
	uint8_t out_key[sizeof(stream->in_key)];
	struct bytes none = bytes_of(NULL, 0);

	stream->key = key->name;
	stream->revocations = keyring_revocations(stream->keyring);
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
begin_input(struct sealed_stream *stream, struct bytes header)
{
	(void)crypto_secretstream_xchacha20poly1305_init_pull(
		&stream->in, header.data, stream->in_key);
	sodium_memzero(stream->in_key, sizeof(stream->in_key));
}

/* --- greeting --- */

static void
write_out(struct buffer *output, const struct writer *writer)
{
	enum err err = buffer_append(output, writer_bytes(writer));

	assert(!writer->failed && err == ERR_OK);
}

static void
send_hello(struct sealed_stream *stream, struct buffer *output)
{
	uint8_t data[GREETING_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint8_t count = 0;

	randombytes_buf(stream->nonces[0], NONCE_SIZE);
	write_u8(&writer, GREETING_HELLO);
	write_u8(&writer, 0);
	write_raw(&writer, bytes_of(stream->nonces[0], NONCE_SIZE));
	for (size_t i = 0; i < keyring_count(stream->keyring); i++) {
		const struct key *key = keyring_at(stream->keyring, i);
		uint8_t proof[PROOF_SIZE];

		if (!key_is_used(key))
			continue;
		make_hash(stream, key, FOR_HELLO, bytes_of(NULL, 0), proof,
			sizeof(proof));
		write_u16(&writer, key_id(key));
		write_raw(&writer, bytes_of(proof, sizeof(proof)));
		count++;
	}
	data[1] = count;
	write_out(output, &writer);
}

static void
send_answer(struct sealed_stream *stream, const struct key *key, struct buffer *output)
{
	uint8_t data[ANSWER_SIZE];
	uint8_t header[HEADER_SIZE];
	uint8_t proof[PROOF_SIZE];
	struct writer writer = writer_of(data, sizeof(data));

	make_answer_nonce(stream, key);
	agree(stream, key, header);
	make_hash(stream, key, FOR_ANSWER, bytes_of(header, sizeof(header)), proof,
		sizeof(proof));
	write_u8(&writer, ANSWER);
	write_u16(&writer, key_id(key));
	write_raw(&writer, bytes_of(stream->nonces[1], NONCE_SIZE));
	write_raw(&writer, bytes_of(header, sizeof(header)));
	write_raw(&writer, bytes_of(proof, sizeof(proof)));
	write_out(output, &writer);
}

/* Takes the best key that both sides have. The offers begin with the best one. */
static enum err
take_hello(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	(void)read_u8(reader); /* how many offers there are */
	memcpy(stream->nonces[0], read_raw(reader, NONCE_SIZE).data, NONCE_SIZE);
	while (reader_left(reader) > 0) {
		const struct key *key =
			keyring_find_id(stream->keyring, read_u16(reader));
		struct bytes proof = read_raw(reader, PROOF_SIZE);

		if (key != NULL &&
			is_proof(stream, key, FOR_HELLO, bytes_of(NULL, 0), proof)) {
			send_answer(stream, key, output);
			stream->phase = PHASE_CONFIRM;
			return ERR_OK;
		}
	}
	return ERR_FOREIGN;
}

static enum err
take_answer(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	const struct key *key = keyring_find_id(stream->keyring, read_u16(reader));
	struct bytes nonce = read_raw(reader, NONCE_SIZE);
	struct bytes header = read_raw(reader, HEADER_SIZE);
	struct bytes proof = read_raw(reader, PROOF_SIZE);
	uint8_t own_header[HEADER_SIZE];

	if (key == NULL)
		return ERR_FOREIGN;
	take_answer_nonce(stream, key, nonce);
	if (!is_proof(stream, key, FOR_ANSWER, header, proof))
		return ERR_FOREIGN;
	agree(stream, key, own_header);
	begin_input(stream, header);
	if (buffer_append(output, bytes_of(own_header, sizeof(own_header))) != ERR_OK)
		abort();
	send_chunk(stream, bytes_of(NULL, 0), output);
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Only who has the key can have made the chunk, and only for this stream. */
static enum err
take_confirm(struct sealed_stream *stream, struct reader *reader)
{
	struct bytes header = read_raw(reader, HEADER_SIZE);
	struct bytes chunk = read_raw(reader, CHUNK_OVERHEAD);
	uint8_t nothing;

	begin_input(stream, header);
	if (chunk_size(chunk) != CHUNK_OVERHEAD ||
		open_chunk(stream, chunk, &nothing) != ERR_OK)
		return ERR_MALFORMED;
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Returns the size of the message that comes next, as far as its beginning tells it. */
static size_t
message_size(const struct sealed_stream *stream)
{
	struct bytes input = buffer_bytes(&stream->input);
	size_t offer_count = input.len < 2 ? 1 : input.data[1];

	switch (stream->phase) {
	case PHASE_HELLO:
		return HELLO_SIZE + offer_count * OFFER_SIZE;
	case PHASE_ANSWER:
		return ANSWER_SIZE;
	case PHASE_CONFIRM:
		return CONFIRM_SIZE;
	case PHASE_CHUNKS:
		break;
	}
	return 0;
}

size_t
sealed_stream_greeting_left(const struct sealed_stream *stream)
{
	return stream->phase == PHASE_CHUNKS
		       ? 0
		       : message_size(stream) - buffer_len(&stream->input);
}

/* Returns an error as soon as it is clear that this is no message of a greeting. */
static enum err
check_beginning(const struct sealed_stream *stream, struct bytes input)
{
	if (stream->phase == PHASE_CONFIRM)
		return ERR_OK;
	if (input.data[0] == WIRE_VERSION)
		return ERR_VERSION;
	if (input.data[0] != (stream->is_opener ? ANSWER : GREETING_HELLO))
		return ERR_MALFORMED;
	if (stream->phase == PHASE_HELLO && input.len >= 2 &&
		(input.data[1] == 0 || input.data[1] > KEY_COUNT_MAX))
		return ERR_MALFORMED;
	return ERR_OK;
}

static enum err
take_message(struct sealed_stream *stream, struct bytes message, struct buffer *output)
{
	struct reader reader = reader_of(message);

	if (stream->phase == PHASE_CONFIRM)
		return take_confirm(stream, &reader);
	(void)read_u8(&reader); /* its type */
	return stream->is_opener ? take_answer(stream, &reader, output)
				 : take_hello(stream, &reader, output);
}

enum err
sealed_stream_greet(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *output)
{
	struct bytes input;
	enum err err;

	assert(bytes.len > 0 && bytes.len <= sealed_stream_greeting_left(stream));
	(void)keep(stream, bytes, bytes.len);
	input = buffer_bytes(&stream->input);
	err = check_beginning(stream, input);
	if (err == ERR_OK && sealed_stream_greeting_left(stream) == 0) {
		err = take_message(stream, input, output);
		buffer_clear(&stream->input);
	}
	return err;
}

uint64_t
sealed_stream_key(const struct sealed_stream *stream, uint32_t *ret_their_number)
{
	assert(stream->is_opener && stream->phase == PHASE_CHUNKS);
	*ret_their_number = stream->their_number;
	return stream->key;
}

/* --- life --- */

struct sealed_stream *
sealed_stream_new(const struct keyring *keyring, bool is_opener, struct buffer *output)
{
	struct sealed_stream *stream = mem_new(sizeof(*stream));

	stream->keyring = keyring;
	stream->is_opener = is_opener;
	stream->phase = is_opener ? PHASE_ANSWER : PHASE_HELLO;
	buffer_init(&stream->input, CHUNK_LEN_MAX + CHUNK_OVERHEAD);
	if (is_opener)
		send_hello(stream, output);
	return stream;
}

void
sealed_stream_free(struct sealed_stream *stream)
{
	if (stream == NULL)
		return;
	buffer_fini(&stream->input);
	sodium_memzero(stream, sizeof(*stream));
	free(stream);
}
