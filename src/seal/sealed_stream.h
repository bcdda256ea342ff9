/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "seal/keyring.h"
#include "seal/noise.h"

/*
 * Seals the bytes of one stream in both directions (docs/protocol.md, §15). The
 * greeting is a Noise handshake, and the chunks are its transport messages, under keys
 * of this stream alone. So a recorded stream is of no use.
 *
 *	HELLO    type, count; for each key its ID and a first Noise message
 *	ANSWER   type, the ID of one of these keys, the second Noise message
 *	CONFIRM  an empty chunk
 *	chunks   each with the length of its content first
 *
 * The keys of a stream only protect what the node has in its memory anyway, so they are
 * wiped, but not in locked memory like those of the cluster.
 */
struct sealed_stream;

/* The most bytes in one chunk, and by how much sealing makes it longer. */
#define CHUNK_LEN_MAX ((size_t)16 * 1024)
#define CHUNK_OVERHEAD (2 + NOISE_TAG_SIZE)

/* A chunk can only be read whole, which takes seconds on a slow link. So a stream
 * begins with chunks of this size. */
#define CHUNK_LEN_FIRST ((size_t)1024)

/* The first byte of a greeting. A host that seals nothing answers WIRE_VERSION. */
#define GREETING_HELLO 0x8b

/* The three messages of a greeting that offers one key. */
#define GREETING_HELLO_SIZE 52
#define GREETING_ANSWER_SIZE 55
#define GREETING_CONFIRM_SIZE CHUNK_OVERHEAD

/* The longest message of a greeting. */
#define GREETING_SIZE_MAX 512

/* The keyring is borrowed. If this side has opened the stream, the first message is
 * appended to `output`. */
struct sealed_stream *sealed_stream_new(
	const struct keyring *keyring, bool is_opener, struct buffer *output);
void sealed_stream_free(struct sealed_stream *stream);

/* Returns how many more bytes of the greeting are expected from the other side, as far
 * as that is known; 0 if the greeting is complete. */
size_t sealed_stream_greeting_left(const struct sealed_stream *stream);

/* Takes not more bytes than that, and appends the answer to `output`. After an error
 * the stream is of no use: ERR_VERSION if the other side seals nothing, ERR_FOREIGN if
 * it has no key of the keyring, ERR_MALFORMED if it is no rumord. ERR_DENIED means a
 * handshake from before Noise, which is no fault: 0.7 tries it after any refusal. */
enum err sealed_stream_greet(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *output);

/* After the greeting, for the opener: returns the name of the agreed key, and the
 * number that the other side has for it. */
uint64_t sealed_stream_key(
	const struct sealed_stream *stream, uint32_t *ret_their_number);

/* After the greeting: seals bytes and appends them to `output`. */
void sealed_stream_send(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *output);

/* After the greeting: takes bytes from the other side and appends what they contain to
 * `plain`. Returns ERR_MALFORMED if they were changed, or ERR_FOREIGN if its key was
 * revoked; the stream is then of no use. */
enum err sealed_stream_receive(
	struct sealed_stream *stream, struct bytes bytes, struct buffer *plain);
