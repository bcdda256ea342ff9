/* SPDX-License-Identifier: MIT */
#include "seal/sealed_stream.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/pack.h"
#include "seal/stream_format.h"
#include "wire/limits.h"

/* Chunks grow by this part of what has been sent. */
#define CHUNK_GROWTH_SHARE 8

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
	enum stream_role role;
	const struct stream_format *format; /* NULL until the first byte of a HELLO */
	void *state;                        /* of the format */
	struct buffer input;                /* the beginning of a message or chunk */
	size_t sent_len; /* counted until the chunks have their full size */
};

/* --- chunks --- */

static size_t
chunk_overhead(const struct sealed_stream *stream)
{
	return 2 + stream->format->tag_size;
}

static void
send_chunk(struct sealed_stream *stream, struct bytes bytes, struct buffer *output)
{
	size_t len = bytes.len + chunk_overhead(stream);
	uint8_t *room = buffer_reserve(output, len);
	struct writer writer = writer_of(room, 2);

	assert(bytes.len <= CHUNK_LEN_MAX && room != NULL);
	write_u16(&writer, (uint16_t)bytes.len);
	stream->format->seal(stream->state, bytes, room + 2);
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
chunk_size(const struct sealed_stream *stream, struct bytes beginning)
{
	struct reader reader = reader_of(beginning);
	size_t len = read_u16(&reader);

	return reader.failed ? 2 : len + chunk_overhead(stream);
}

/* Writes the content of a whole chunk to `room`. */
static enum err
open_chunk(struct sealed_stream *stream, struct bytes chunk, uint8_t *room)
{
	return stream->format->open(stream->state, bytes_after(chunk, 2), room)
		       ? ERR_OK
		       : ERR_MALFORMED;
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
	size_t overhead = chunk_overhead(stream);

	assert(stream->phase == PHASE_CHUNKS);
	if (keyring_revocations(stream->keyring) != stream->revocations &&
		keyring_find(stream->keyring, stream->key) == NULL)
		return ERR_FOREIGN;
	for (;;) {
		struct bytes kept = buffer_bytes(&stream->input);
		struct bytes chunk = kept.len > 0 ? kept : bytes;
		size_t size = chunk_size(stream, chunk);

		if (size > CHUNK_LEN_MAX + overhead)
			return ERR_MALFORMED;
		if (chunk.len >= size) {
			uint8_t *room = buffer_reserve(plain, size - overhead);

			assert(room != NULL);
			if (open_chunk(stream, bytes_of(chunk.data, size), room) !=
				ERR_OK)
				return ERR_MALFORMED;
			buffer_commit(plain, size - overhead);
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
choose_format(struct sealed_stream *stream, const struct stream_format *format)
{
	stream->format = format;
	stream->state = mem_new(format->state_size);
}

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
send_hello(struct sealed_stream *stream, struct buffer *output)
{
	const struct stream_format *format = stream->format;
	uint8_t data[GREETING_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint8_t count = 0;

	write_u8(&writer, format->hello_type);
	write_u8(&writer, 0);
	if (format->write_prefix != NULL)
		format->write_prefix(stream->state, &writer);
	for (size_t i = 0; i < keyring_count(stream->keyring); i++) {
		const struct key *key = keyring_at(stream->keyring, i);

		if (!key_is_used(key))
			continue;
		write_u16(&writer, key_id(key));
		format->write_offer(stream->state, key, &writer);
		count++;
	}
	data[1] = count;
	write_out(output, &writer);
}

static enum err
take_offer(struct sealed_stream *stream, struct bytes prefix, struct reader *reader,
	struct buffer *output)
{
	const struct stream_format *format = stream->format;
	const struct key *key = keyring_find_id(stream->keyring, read_u16(reader));
	struct bytes offer = read_raw(reader, format->offer_size);
	uint8_t data[GREETING_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	enum err err;

	if (key == NULL)
		return ERR_FOREIGN;
	write_u8(&writer, format->answer_type);
	write_u16(&writer, key_id(key));
	err = format->take_offer(stream->state, key, prefix, offer, &writer);
	if (err != ERR_OK)
		return err;
	if (format != &noise_stream_format && stream->role == STREAM_ACCEPTS_NOISE)
		return ERR_DENIED;
	agree(stream, key);
	write_out(output, &writer);
	stream->phase = PHASE_CONFIRM;
	return ERR_OK;
}

/* Takes the best key that both sides have. The offers begin with the best one. */
static enum err
take_hello(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	enum err err = ERR_FOREIGN;
	struct bytes prefix;

	(void)read_u8(reader); /* how many offers there are */
	prefix = read_raw(reader, stream->format->prefix_size);
	while (err == ERR_FOREIGN && reader_left(reader) > 0)
		err = take_offer(stream, prefix, reader, output);
	return err;
}

static enum err
take_answer(struct sealed_stream *stream, struct reader *reader, struct buffer *output)
{
	const struct key *key = keyring_find_id(stream->keyring, read_u16(reader));
	uint8_t header[GREETING_SIZE_MAX];
	struct writer writer = writer_of(header, sizeof(header));

	if (key == NULL || !stream->format->take_answer(stream->state, key, reader,
				   &writer, &stream->their_number))
		return ERR_FOREIGN;
	agree(stream, key);
	write_out(output, &writer);
	send_chunk(stream, bytes_of(NULL, 0), output);
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Only who has the key can have made the chunk, and only for this stream. */
static enum err
take_confirm(struct sealed_stream *stream, struct reader *reader)
{
	const struct stream_format *format = stream->format;
	struct bytes header = read_raw(reader, format->header_size);
	struct bytes chunk = read_raw(reader, chunk_overhead(stream));
	uint8_t nothing;

	if (format->take_header != NULL)
		format->take_header(stream->state, header);
	if (chunk_size(stream, chunk) != chunk.len ||
		open_chunk(stream, chunk, &nothing) != ERR_OK)
		return ERR_MALFORMED;
	stream->phase = PHASE_CHUNKS;
	return ERR_OK;
}

/* Returns the size of the message that comes next, as far as its beginning tells it. */
static size_t
message_size(const struct sealed_stream *stream)
{
	const struct stream_format *format = stream->format;
	struct bytes input = buffer_bytes(&stream->input);

	switch (stream->phase) {
	case PHASE_HELLO:
		if (input.len < 2)
			return COMPAT_HELLO_SIZE; /* the shortest */
		return 2 + format->prefix_size +
		       input.data[1] * (2 + format->offer_size);
	case PHASE_ANSWER:
		return 1 + 2 + format->answer_size;
	case PHASE_CONFIRM:
		return format->header_size + chunk_overhead(stream);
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

/* Returns an error as soon as it is clear that this is no message of a greeting. The
 * first byte of a HELLO chooses the format. */
static enum err
check_beginning(struct sealed_stream *stream, struct bytes input)
{
	uint8_t type = input.data[0];

	if (stream->phase == PHASE_CONFIRM)
		return ERR_OK;
	if (type == WIRE_VERSION)
		return ERR_VERSION;
	if (stream->phase == PHASE_ANSWER)
		return type == stream->format->answer_type ? ERR_OK : ERR_MALFORMED;
	if (!greeting_is_hello(type) ||
		(input.len >= 2 &&
			(input.data[1] == 0 || input.data[1] > KEY_COUNT_MAX)))
		return ERR_MALFORMED;
	if (stream->format == NULL)
		choose_format(stream, type == GREETING_HELLO ? &noise_stream_format
							     : &compat_stream_format);
	return ERR_OK;
}

static enum err
take_message(struct sealed_stream *stream, struct bytes message, struct buffer *output)
{
	struct reader reader = reader_of(message);

	if (stream->phase == PHASE_CONFIRM)
		return take_confirm(stream, &reader);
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
	assert(stream_role_opens(stream->role) && stream->phase == PHASE_CHUNKS);
	*ret_their_number = stream->their_number;
	return stream->key;
}

/* --- life --- */

struct sealed_stream *
sealed_stream_new(
	const struct keyring *keyring, enum stream_role role, struct buffer *output)
{
	struct sealed_stream *stream = mem_new(sizeof(*stream));

	stream->keyring = keyring;
	stream->role = role;
	buffer_init(&stream->input, CHUNK_LEN_MAX + CHUNK_OVERHEAD_MAX);
	if (stream_role_opens(role)) {
		stream->phase = PHASE_ANSWER;
		choose_format(stream, role == STREAM_OPENS_NOISE
					      ? &noise_stream_format
					      : &compat_stream_format);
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
	if (stream->format != NULL)
		sodium_memzero(stream->state, stream->format->state_size);
	free(stream->state);
	free(stream);
}
