/* SPDX-License-Identifier: MIT */
#include "seal/sealed_stream.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/pack.h"
#include "seal/handshake.h"
#include "seal/keyring.h"
#include "seal/noise.h"
#include "wire/limits.h"

/* Chunks grow by this part of what has been sent. */
#define CHUNK_GROWTH_SHARE 8

static constexpr uint8_t GREETING_ANSWER = 0x8c;
static constexpr uint8_t LEGACY_HELLO = 0x83;

/* The first Noise message has no payload, and the second has the number of the key. */
static constexpr size_t NUMBER_SIZE = 4;
static constexpr size_t FIRST_SIZE = NOISE_OVERHEAD;
static constexpr size_t SECOND_SIZE = NOISE_OVERHEAD + NUMBER_SIZE;

static_assert(GREETING_HELLO_SIZE == 2 + 2 + FIRST_SIZE &&
		      GREETING_ANSWER_SIZE == 1 + 2 + SECOND_SIZE,
	"the simulator counts these sizes");
static_assert(2 + KEY_COUNT_MAX * (2 + FIRST_SIZE) <= GREETING_SIZE_MAX,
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
	uint32_t their_number; /* of that key; only the opener learns it */
	enum phase phase;
	struct noise_keys keys;
	uint64_t sent_count; /* of chunks */
	uint64_t received_count;
	struct buffer input; /* the beginning of a message or chunk */
	size_t sent_len;     /* counted until the chunks have their full size */

	/* The opener begins a handshake under each of its keys. */
	size_t offer_count;
	uint64_t offer_keys[KEY_COUNT_MAX];
	struct noise offers[KEY_COUNT_MAX];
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
	noise_encrypt(stream->keys.send, stream->sent_count++, bytes_of(NULL, 0), bytes,
		room + 2);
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

/* Writes the content of a whole chunk to `room`. Returns false if it was changed. */
static bool
open_chunk(struct sealed_stream *stream, struct bytes chunk, uint8_t *room)
{
	return noise_decrypt(stream->keys.receive, stream->received_count++,
		bytes_of(NULL, 0), bytes_after(chunk, 2), room);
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
			if (!open_chunk(stream, bytes_of(chunk.data, size), room))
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

/* --- greeting --- */

static void
agree(struct sealed_stream *stream, const struct key *key)
{
	stream->key = key->name;
	stream->revocations = keyring_revocations(stream->keyring);
}

static void
write_out(struct buffer *output, const struct writer *writer)
{
	enum err err = buffer_append(output, writer_bytes(writer));

	assert(!writer->failed && err == ERR_OK);
}

static void
write_offer(struct sealed_stream *stream, const struct key *key, struct writer *hello)
{
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup = handshake_stream_setup(key, prologue);
	uint8_t message[FIRST_SIZE];
	size_t index = stream->offer_count++;

	stream->offer_keys[index] = key->name;
	noise_write_first(&stream->offers[index], &setup, bytes_of(NULL, 0), message);
	write_u16(hello, key_id(key));
	write_raw(hello, bytes_of(message, sizeof(message)));
}

static void
send_hello(struct sealed_stream *stream, struct buffer *output)
{
	uint8_t data[GREETING_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	write_u8(&writer, GREETING_HELLO);
	write_u8(&writer, 0);
	for (size_t i = 0; i < keyring_count(stream->keyring); i++)
		if (key_is_used(keyring_at(stream->keyring, i)))
			write_offer(stream, keyring_at(stream->keyring, i), &writer);
	data[1] = (uint8_t)stream->offer_count;
	write_out(output, &writer);
}

/* Does the responder's half of the handshake. Returns false if the offer is not
 * authentic. */
static bool
exchange_keys(struct sealed_stream *stream, const struct key *key, struct bytes offer,
	uint8_t ret_message[SECOND_SIZE])
{
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup = handshake_stream_setup(key, prologue);
	uint8_t number[NUMBER_SIZE];
	struct writer payload = writer_of(number, sizeof(number));
	struct noise noise;
	uint8_t nothing;
	bool is_valid;

	write_u32(&payload, key->number);
	is_valid = noise_read_first(&noise, &setup, offer, &nothing) &&
		   noise_write_second(
			   &noise, writer_bytes(&payload), ret_message, &stream->keys);
	sodium_memzero(&noise, sizeof(noise));
	return is_valid;
}

/* Takes the best key that both sides have. The offers begin with the best one. */
static enum err
take_hello(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	uint8_t data[GREETING_ANSWER_SIZE];
	struct writer writer = writer_of(data, sizeof(data));
	uint8_t message[SECOND_SIZE];

	for (uint8_t left = read_u8(reader); left > 0; left--) {
		const struct key *key =
			keyring_find_id(stream->keyring, read_u16(reader));
		struct bytes offer = read_raw(reader, FIRST_SIZE);

		if (key == nullptr || !exchange_keys(stream, key, offer, message))
			continue;
		agree(stream, key);
		write_u8(&writer, GREETING_ANSWER);
		write_u16(&writer, key_id(key));
		write_raw(&writer, bytes_of(message, sizeof(message)));
		write_out(output, &writer);
		stream->phase = PHASE_CONFIRM;
		return ERR_OK;
	}
	return ERR_FOREIGN;
}

static const struct noise *
find_offer(const struct sealed_stream *stream, const struct key *key)
{
	for (size_t i = 0; i < stream->offer_count; i++)
		if (stream->offer_keys[i] == key->name)
			return &stream->offers[i];
	return nullptr;
}

static enum err
take_answer(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	const struct key *key = keyring_find_id(stream->keyring, read_u16(reader));
	const struct noise *offer = key != nullptr ? find_offer(stream, key) : nullptr;
	uint8_t number[NUMBER_SIZE];
	struct reader payload = reader_of(bytes_of(number, sizeof(number)));

	if (offer == nullptr || !noise_read_second(offer, read_raw(reader, SECOND_SIZE),
					number, &stream->keys))
		return ERR_FOREIGN;
	sodium_memzero(stream->offers, sizeof(stream->offers));
	stream->their_number = read_u32(&payload);
	agree(stream, key);
	send_chunk(stream, bytes_of(NULL, 0), output);
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Only who has the key can have made the chunk, and only for this stream. */
static enum err
take_confirm(struct sealed_stream *stream, struct bytes chunk)
{
	uint8_t nothing;

	if (chunk_size(chunk) != chunk.len || !open_chunk(stream, chunk, &nothing))
		return ERR_MALFORMED;
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Returns the size of the message that comes next, as far as its beginning tells it. */
static size_t
message_size(const struct sealed_stream *stream)
{
	struct bytes input = buffer_bytes(&stream->input);

	switch (stream->phase) {
	case PHASE_HELLO:
		if (input.len < 2)
			return GREETING_HELLO_SIZE; /* the shortest */
		return 2 + input.data[1] * (2 + FIRST_SIZE);
	case PHASE_ANSWER:
		return GREETING_ANSWER_SIZE;
	case PHASE_CONFIRM:
		return GREETING_CONFIRM_SIZE;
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
	uint8_t type = input.data[0];

	if (stream->phase == PHASE_CONFIRM)
		return ERR_OK;
	if (type == WIRE_VERSION)
		return ERR_VERSION;
	if (stream->phase == PHASE_ANSWER)
		return type == GREETING_ANSWER ? ERR_OK : ERR_MALFORMED;
	if (type == LEGACY_HELLO)
		return ERR_DENIED;
	if (type != GREETING_HELLO ||
		(input.len >= 2 &&
			(input.data[1] == 0 || input.data[1] > KEY_COUNT_MAX)))
		return ERR_MALFORMED;
	return ERR_OK;
}

static enum err
take_message(struct sealed_stream *stream, struct bytes message, struct buffer *output)
{
	struct reader reader = reader_of(message);

	if (stream->phase == PHASE_CONFIRM)
		return take_confirm(stream, message);
	(void)read_u8(&reader); /* its type */
	return stream->phase == PHASE_ANSWER ? take_answer(stream, &reader, output)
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
	assert(stream->offer_count > 0 && stream->phase == PHASE_CHUNKS);
	*ret_their_number = stream->their_number;
	return stream->key;
}

/* --- life --- */

struct sealed_stream *
sealed_stream_new(const struct keyring *keyring, bool is_opener, struct buffer *output)
{
	struct sealed_stream *stream = mem_new(sizeof(*stream));

	stream->keyring = keyring;
	buffer_init(&stream->input, CHUNK_LEN_MAX + CHUNK_OVERHEAD);
	if (is_opener) {
		stream->phase = PHASE_ANSWER;
		send_hello(stream, output);
	}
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
