/* SPDX-License-Identifier: MIT */
#include <assert.h>
#include <stdint.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"
#include "seal/handshake.h"
#include "seal/keyring.h"
#include "seal/noise.h"
#include "seal/sealed_stream.h"
#include "seal/stream_format.h"

/* The first message has no payload, and the second has the number of the key. */
#define OFFER_SIZE NOISE_OVERHEAD
#define NUMBER_SIZE 4
#define ANSWER_SIZE (NOISE_OVERHEAD + NUMBER_SIZE)

static_assert(GREETING_HELLO_SIZE == 2 + 2 + OFFER_SIZE &&
		      GREETING_ANSWER_SIZE == 1 + 2 + ANSWER_SIZE,
	"the simulator counts these sizes");
static_assert(2 + KEY_COUNT_MAX * (2 + OFFER_SIZE) <= GREETING_SIZE_MAX,
	"a greeting has room for all keys");

struct noise_stream {
	struct noise_keys keys;
	uint64_t sent_count;
	uint64_t received_count;

	/* The opener begins a handshake under each of its keys. */
	size_t offer_count;
	uint64_t names[KEY_COUNT_MAX];
	struct noise offers[KEY_COUNT_MAX];
};

static void
write_offer(void *state, const struct key *key, struct writer *hello)
{
	struct noise_stream *stream = state;
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup = handshake_stream_setup(key, prologue);
	uint8_t message[OFFER_SIZE];
	size_t place = stream->offer_count++;

	stream->names[place] = key->name;
	noise_write_first(&stream->offers[place], &setup, bytes_of(NULL, 0), message);
	write_raw(hello, bytes_of(message, sizeof(message)));
}

static enum err
take_offer(void *state, const struct key *key, struct bytes prefix, struct bytes offer,
	struct writer *answer)
{
	struct noise_stream *stream = state;
	uint8_t prologue[PROLOGUE_SIZE_MAX];
	struct noise_setup setup = handshake_stream_setup(key, prologue);
	uint8_t number[NUMBER_SIZE];
	struct writer payload = writer_of(number, sizeof(number));
	uint8_t message[ANSWER_SIZE];
	struct noise noise;
	uint8_t nothing;
	bool is_valid;

	(void)prefix;
	write_u32(&payload, key->number);
	is_valid = noise_read_first(&noise, &setup, offer, &nothing) &&
		   noise_write_second(
			   &noise, writer_bytes(&payload), message, &stream->keys);
	sodium_memzero(&noise, sizeof(noise));
	if (!is_valid)
		return ERR_FOREIGN;
	write_raw(answer, bytes_of(message, sizeof(message)));
	return ERR_OK;
}

static bool
take_answer(void *state, const struct key *key, struct reader *answer,
	struct writer *confirm, uint32_t *ret_number)
{
	struct noise_stream *stream = state;
	uint8_t number[NUMBER_SIZE];
	struct reader payload = reader_of(bytes_of(number, sizeof(number)));
	size_t place = 0;

	(void)confirm;
	while (place < stream->offer_count && stream->names[place] != key->name)
		place++;
	if (place == stream->offer_count ||
		!noise_read_second(&stream->offers[place],
			read_raw(answer, ANSWER_SIZE), number, &stream->keys))
		return false;
	sodium_memzero(stream->offers, sizeof(stream->offers));
	*ret_number = read_u32(&payload);
	return true;
}

static void
seal_chunk(void *state, struct bytes content, uint8_t *ret_sealed)
{
	struct noise_stream *stream = state;

	noise_encrypt(stream->keys.send, stream->sent_count++, bytes_of(NULL, 0),
		content, ret_sealed);
}

static bool
open_chunk(void *state, struct bytes sealed, uint8_t *ret_content)
{
	struct noise_stream *stream = state;

	return noise_decrypt(stream->keys.receive, stream->received_count++,
		bytes_of(NULL, 0), sealed, ret_content);
}

const struct stream_format noise_stream_format = {
	.hello_type = GREETING_HELLO,
	.answer_type = GREETING_HELLO + 1,
	.offer_size = OFFER_SIZE,
	.answer_size = ANSWER_SIZE,
	.tag_size = NOISE_TAG_SIZE,
	.state_size = sizeof(struct noise_stream),
	.write_offer = write_offer,
	.take_answer = take_answer,
	.take_offer = take_offer,
	.seal = seal_chunk,
	.open = open_chunk,
};
