/* SPDX-License-Identifier: MIT */
#pragma once

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"

/* libsodium's base64 for struct bytes: RFC 4648 section 4, padded, without line breaks.
 */

/* Returns how many characters encode `len` bytes. */
static inline size_t
base64_encoded_len(size_t len)
{
	return sodium_base64_encoded_len(len, sodium_base64_VARIANT_ORIGINAL) - 1;
}

/* Writes base64_encoded_len(bytes.len) characters and a NUL to `text`. */
static inline void
base64_encode(struct bytes bytes, char *text)
{
	sodium_bin2base64(text, base64_encoded_len(bytes.len) + 1, bytes.data,
		bytes.len, sodium_base64_VARIANT_ORIGINAL);
}

/* Writes at most text.len / 4 * 3 bytes to `data`. Returns ERR_INVALID for text that
 * base64_encode() would not write. The contents of `data` are then undefined. */
static inline enum err
base64_decode(struct bytes text, uint8_t *data, size_t *ret_len)
{
	size_t len;

	/* libsodium 1.0.18 reads each of these bytes as "/". */
	for (size_t i = 0; i < text.len; i++)
		if (text.data[i] >= 0x80)
			return ERR_INVALID;
	if (sodium_base642bin(data, text.len / 4 * 3, (const char *)text.data, text.len,
		    nullptr, &len, nullptr, sodium_base64_VARIANT_ORIGINAL) != 0)
		return ERR_INVALID;
	*ret_len = len;
	return ERR_OK;
}
