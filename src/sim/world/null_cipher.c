/* SPDX-License-Identifier: MIT */
#include "sim/world/null_cipher.h"

#include <assert.h>
#include <string.h>

#include "base/bytes.h"
#include "seal/noise.h"

static void
write_message(struct bytes payload, uint8_t *message)
{
	memset(message, 0, NOISE_OVERHEAD + payload.len);
	memcpy(message, payload.data, payload.len);
}

/* The payload of the second message is unique to a session. */
static void
make_keys(struct bytes payload, struct noise_keys *keys)
{
	assert(payload.len <= NOISE_TAG_SIZE);
	*keys = (struct noise_keys){0};
	memcpy(keys->send, payload.data, payload.len);
	memcpy(keys->receive, payload.data, payload.len);
}

static void
write_first(struct noise *noise, const struct noise_setup *setup, struct bytes payload,
	uint8_t *ret_message)
{
	(void)noise, (void)setup;
	write_message(payload, ret_message);
}

static bool
read_first(struct noise *noise, const struct noise_setup *setup, struct bytes message,
	uint8_t *ret_payload)
{
	(void)noise, (void)setup;
	memcpy(ret_payload, message.data, message.len - NOISE_OVERHEAD);
	return true;
}

static bool
write_second(const struct noise *noise, struct bytes payload, uint8_t *ret_message,
	struct noise_keys *ret_keys)
{
	(void)noise;
	write_message(payload, ret_message);
	make_keys(payload, ret_keys);
	return true;
}

static bool
read_second(const struct noise *noise, struct bytes message, uint8_t *ret_payload,
	struct noise_keys *ret_keys)
{
	struct bytes payload = bytes_of(message.data, message.len - NOISE_OVERHEAD);

	(void)noise;
	memcpy(ret_payload, payload.data, payload.len);
	make_keys(payload, ret_keys);
	return true;
}

static void
add_tag(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
	struct bytes plaintext, uint8_t *ret_ciphertext)
{
	(void)nonce, (void)ad;
	if (plaintext.len > 0)
		memcpy(ret_ciphertext, plaintext.data, plaintext.len);
	memcpy(ret_ciphertext + plaintext.len, key, NOISE_TAG_SIZE);
}

static bool
check_tag(const uint8_t *key, const uint8_t *nonce, struct bytes ad,
	struct bytes ciphertext, uint8_t *ret_plaintext)
{
	size_t len = ciphertext.len - NOISE_TAG_SIZE;

	(void)nonce, (void)ad;
	memcpy(ret_plaintext, ciphertext.data, len);
	return memcmp(ciphertext.data + len, key, NOISE_TAG_SIZE) == 0;
}

static void
fill_zeros(void *data, size_t len)
{
	memset(data, 0, len);
}

const struct cipher *
null_cipher(void)
{
	static const struct cipher cipher = {
		.write_first = write_first,
		.read_first = read_first,
		.write_second = write_second,
		.read_second = read_second,
		.encrypt = add_tag,
		.decrypt = check_tag,
		.random = fill_zeros,
	};

	return &cipher;
}
