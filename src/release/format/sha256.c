/* SPDX-License-Identifier: MIT */
#include "release/format/sha256.h"

#include <string.h>

#include <sodium.h>

struct sha256
sha256_compute(struct bytes bytes)
{
	unsigned char sum[crypto_hash_sha256_BYTES];
	struct sha256 digest;

	/* These have one implementation and no state, so they need no sodium_init(). */
	crypto_hash_sha256(sum, bytes.data, bytes.len);
	sodium_bin2hex(digest.hex, sizeof(digest.hex), sum, sizeof(sum));
	return digest;
}

bool
sha256_parse(const char *text, struct sha256 *ret_digest)
{
	if (text == NULL || strspn(text, "0123456789abcdef") != SHA256_LEN ||
		text[SHA256_LEN] != '\0')
		return false;
	memcpy(ret_digest->hex, text, SHA256_LEN + 1);
	return true;
}

bool
sha256_from_json(const json_t *value, struct sha256 *ret_digest)
{
	if (!json_is_null(value))
		return sha256_parse(json_string_value(value), ret_digest);
	*ret_digest = (struct sha256){0};
	return true;
}

json_t *
sha256_to_json(const struct sha256 *digest)
{
	return sha256_is_set(digest) ? json_string(digest->hex) : json_null();
}

bool
sha256_is_set(const struct sha256 *digest)
{
	return digest->hex[0] != '\0';
}

bool
sha256_equal(const struct sha256 *a, const struct sha256 *b)
{
	return strcmp(a->hex, b->hex) == 0;
}
