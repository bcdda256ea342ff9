/* SPDX-License-Identifier: MIT */
#include "base/buffer.h"
#include "base/err.h"
#include "base/pack.h"
#include "fuzz.h"
#include "seal/keyring.h"
#include "seal/sealed_stream.h"
#include "steady.h"

/*
 * Both sides of a sealed stream, with a stranger in between who passes on what they
 * send in any portions, changes it, leaves some out, repeats it, and adds bytes of its
 * own.
 *
 * Whatever happens, what a side reads is the beginning of what the other one has
 * written, and nothing once something was changed.
 */

enum step {
	STEP_SEND,  /* who; bytes */
	STEP_PASS,  /* who has sent it, how many bytes */
	STEP_ALTER, /* the same; and how it changes the first one */
	STEP_SKIP,  /* the same; they are lost */
	STEP_ADD,   /* who it seems to be from; bytes */
	STEP_COUNT,
};

#define STEP_COUNT_MAX 512
#define BUFFER_SIZE ((size_t)1024 * 1024)

struct side {
	struct keyring *keyring;
	struct sealed_stream *stream;
	struct buffer output;  /* that was not passed on yet */
	struct buffer written; /* before sealing */
	struct buffer read;
	bool is_broken;
};

static struct side sides[2]; /* the first one has opened the stream */

/* --- the two sides --- */

/* Each has a key that the other one lacks, before or after the one that both have. */
static void
add_keys(struct keyring *keyring, uint8_t own, unsigned flags)
{
	const uint8_t common[KEY_SECRET_SIZE] = {1};
	const uint8_t secret[KEY_SECRET_SIZE] = {own};

	if ((flags & 1) != 0)
		MUST(keyring_add(keyring, 2, KEY_SHARED, common) == ERR_OK);
	if ((flags & 2) != 0)
		MUST(keyring_add(keyring, own, KEY_SHARED, secret) == ERR_OK);
	keyring_keep(keyring);
}

static void
set_up(unsigned flags)
{
	steady_random();
	for (size_t i = 0; i < 2; i++) {
		struct side *side = &sides[i];

		*side = (struct side){.keyring = keyring_new("fuzz")};
		add_keys(side->keyring, (uint8_t)(3 - i), flags >> 2 * i);
		buffer_init(&side->output, BUFFER_SIZE);
		buffer_init(&side->written, BUFFER_SIZE);
		buffer_init(&side->read, BUFFER_SIZE);
		side->stream = sealed_stream_new(side->keyring, i == 0, &side->output);
	}
}

static void
tear_down(void)
{
	for (size_t i = 0; i < 2; i++) {
		struct side *side = &sides[i];

		sealed_stream_free(side->stream);
		buffer_fini(&side->output);
		buffer_fini(&side->written);
		buffer_fini(&side->read);
		keyring_free(side->keyring);
	}
}

static bool
is_greeting(const struct side *side)
{
	return sealed_stream_greeting_left(side->stream) > 0;
}

static void
send(struct side *side, struct bytes text)
{
	if (side->is_broken || is_greeting(side) ||
		buffer_append(&side->written, text) != ERR_OK)
		return;
	sealed_stream_send(side->stream, text, &side->output);
}

/* --- what must hold --- */

static void
check_read(const struct side *side, const struct side *other)
{
	struct bytes read = buffer_bytes(&side->read);
	struct bytes written = buffer_bytes(&other->written);

	MUST(read.len <= written.len);
	MUST(bytes_equal(read, bytes_of(written.data, read.len)));
}

/* Gives the side bytes that seem to come from the other one. */
static void
receive(struct side *side, struct bytes bytes)
{
	enum err err = ERR_OK;

	while (!side->is_broken && bytes.len > 0 && is_greeting(side)) {
		size_t left = sealed_stream_greeting_left(side->stream);
		size_t len = bytes.len < left ? bytes.len : left;

		MUST(left <= GREETING_SIZE_MAX);
		err = sealed_stream_greet(
			side->stream, bytes_of(bytes.data, len), &side->output);
		bytes = bytes_of(bytes.data + len, bytes.len - len);
		side->is_broken = err != ERR_OK;
	}
	if (!side->is_broken && bytes.len > 0)
		err = sealed_stream_receive(side->stream, bytes, &side->read);
	side->is_broken |= err != ERR_OK;
	check_read(side, &sides[side == &sides[0]]);
}

/* --- the stranger --- */

static void
pass_on(struct reader *input, enum step step, struct side *from, struct side *to)
{
	size_t wanted = read_u16(input);
	size_t len = buffer_len(&from->output);
	struct buffer passed;

	if (wanted != 0 && wanted < len)
		len = wanted;
	if (len == 0)
		return;
	buffer_init(&passed, BUFFER_SIZE);
	MUST(buffer_append(&passed, bytes_of(buffer_bytes(&from->output).data, len)) ==
		ERR_OK);
	buffer_consume(&from->output, len);
	if (step == STEP_ALTER)
		passed.data[passed.start] ^= read_u8(input);
	if (step != STEP_SKIP)
		receive(to, buffer_bytes(&passed));
	buffer_fini(&passed);
}

static void
take_step(struct reader *input)
{
	enum step step = read_u8(input) % STEP_COUNT;
	size_t who = read_u8(input) % 2;

	if (step == STEP_SEND)
		send(&sides[who], read_blob(input, CHUNK_LEN_MAX));
	else if (step == STEP_ADD)
		receive(&sides[1 - who], read_blob(input, SIZE_MAX));
	else
		pass_on(input, step, &sides[who], &sides[1 - who]);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader input = reader_of(bytes_of(data, size));

	set_up(read_u8(&input));
	for (size_t i = 0; i < STEP_COUNT_MAX && reader_left(&input) > 0; i++)
		take_step(&input);
	tear_down();
	return 0;
}
