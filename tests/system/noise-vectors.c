/* SPDX-License-Identifier: MIT */

/*
 * Plays both sides of the handshakes on standard input, and prints how many there were.
 * Exits with 1 at the first difference.
 *
 * A line has hexadecimal fields, each followed by a comma: the prologue, the PSK, the
 * ephemeral private keys of initiator and responder, and then a payload and its
 * ciphertext for each message. The two sides send in turn.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "seal/noise.h"

#define FIELD_SIZE_MAX 4096

static size_t line_number;
static char *rest;
static const uint8_t *next_random;

static void
require(bool holds, const char *what)
{
	if (holds)
		return;
	(void)fprintf(stderr, "line %zu: wrong %s\n", line_number, what);
	exit(1);
}

/* Decodes the next field in place. */
static struct bytes
next_field(void)
{
	char *text = strsep(&rest, ",");
	size_t len = 0;

	require(rest != NULL && sodium_hex2bin((uint8_t *)text, FIELD_SIZE_MAX, text,
					strlen(text), NULL, &len, NULL) == 0,
		"field");
	return bytes_of(text, len);
}

static void
draw(void *data, size_t size)
{
	if (next_random != NULL)
		memcpy(data, next_random, size);
	else
		memset(data, 0, size);
}

static bool
is_in(const uint8_t *room, struct bytes expected)
{
	return memcmp(room, expected.data, expected.len) == 0;
}

static void
check_handshake(struct noise_keys keys[2])
{
	struct bytes prologue = next_field();
	struct noise_setup setup = {prologue, next_field().data};
	const uint8_t *initiator_key = next_field().data;
	const uint8_t *responder_key = next_field().data;
	struct bytes payload = next_field();
	struct bytes message = next_field();
	uint8_t room[FIELD_SIZE_MAX + NOISE_OVERHEAD];
	struct noise initiator;
	struct noise responder;

	next_random = initiator_key;
	noise_write_first(&initiator, &setup, payload, room);
	require(is_in(room, message), "first message");
	require(noise_read_first(&responder, &setup, message, room) &&
			is_in(room, payload),
		"first payload");
	payload = next_field();
	message = next_field();
	next_random = responder_key;
	require(noise_write_second(&responder, payload, room, &keys[1]) &&
			is_in(room, message),
		"second message");
	require(noise_read_second(&initiator, message, room, &keys[0]) &&
			is_in(room, payload),
		"second payload");
}

static void
check_transport(const struct noise_keys keys[2])
{
	struct bytes none = bytes_of(NULL, 0);
	uint8_t room[FIELD_SIZE_MAX + NOISE_TAG_SIZE];

	for (uint64_t i = 0; strchr(rest, ',') != NULL; i++) {
		struct bytes payload = next_field();
		struct bytes message = next_field();

		noise_encrypt(keys[i % 2].send, i / 2, none, payload, room);
		require(is_in(room, message), "transport message");
		require(noise_decrypt(
				keys[1 - i % 2].receive, i / 2, none, message, room) &&
				is_in(room, payload),
			"transport payload");
	}
}

int
main(void)
{
	static randombytes_implementation source = {.buf = draw};
	char *line = NULL;
	size_t size = 0;

	require(randombytes_set_implementation(&source) == 0 && sodium_init() >= 0,
		"libsodium");
	while (getline(&line, &size, stdin) > 0) {
		struct noise_keys keys[2];

		line_number++;
		rest = line;
		check_handshake(keys);
		check_transport(keys);
	}
	free(line);
	printf("%zu\n", line_number);
	return 0;
}
