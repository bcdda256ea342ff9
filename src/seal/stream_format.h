/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"
#include "seal/keyring.h"

/*
 * The cryptography of a stream, for sealed_stream.c. Both formats have the same frame:
 *
 *	HELLO    type, count, prefix; for each key its ID and an offer
 *	ANSWER   type, the ID of one of these keys, an answer
 *	CONFIRM  a header, and an empty chunk
 *	chunks   each with the length of its content first
 *
 * The state of a stream starts as zeros. Readers have the sizes that are given here.
 */
struct stream_format {
	uint8_t hello_type;
	uint8_t answer_type;
	size_t prefix_size;
	size_t offer_size;
	size_t answer_size;
	size_t header_size;
	size_t tag_size; /* of a chunk */
	size_t state_size;

	/* For the opener. take_answer() also writes the header, and returns the number
	 * that the other side has for the key. */
	void (*write_prefix)(void *state, struct writer *hello); /* may be NULL */
	void (*write_offer)(void *state, const struct key *key, struct writer *hello);
	bool (*take_answer)(void *state, const struct key *key, struct reader *answer,
		struct writer *confirm, uint32_t *ret_number);

	/* For the other side. take_offer() returns ERR_FOREIGN if the offer is not
	 * authentic, and ERR_BUSY if the opener has to use another format. */
	enum err (*take_offer)(void *state, const struct key *key, struct bytes prefix,
		struct bytes offer, struct writer *answer);
	void (*take_header)(void *state, struct bytes header); /* may be NULL */

	void (*seal)(void *state, struct bytes content, uint8_t *ret_sealed);
	bool (*open)(void *state, struct bytes sealed, uint8_t *ret_content);
};

/* A plain Noise handshake, whose transport messages are the chunks. */
extern const struct stream_format noise_stream_format;

/* That of releases 0.2 and 0.3, which has no key exchange. This release marks its HELLO
 * and refuses a marked one, so two nodes that have Noise never use it. */
extern const struct stream_format compat_stream_format;
