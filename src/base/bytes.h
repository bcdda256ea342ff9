/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Bytes that belong to somebody else. `data` can be NULL if `len` is 0. */
struct bytes {
	const uint8_t *data;
	size_t len;
};

static inline struct bytes
bytes_of(const void *data, size_t len)
{
	return (struct bytes){data, len};
}

/* Returns the bytes of a string without its NUL. */
static inline struct bytes
bytes_of_string(const char *string)
{
	return bytes_of(string, strlen(string));
}

/* Returns what follows the first `len` bytes, which must exist. */
static inline struct bytes
bytes_after(struct bytes bytes, size_t len)
{
	/* Adding to NULL is undefined, even if the offset is 0. */
	return len == 0 ? bytes : bytes_of(bytes.data + len, bytes.len - len);
}

/* Returns a number below 0, 0, or a number above 0, like strcmp(3). */
int bytes_compare(struct bytes a, struct bytes b);

bool bytes_equal(struct bytes a, struct bytes b);

bool bytes_has_prefix(struct bytes bytes, struct bytes prefix);

/* Returns the length of the UTF-8 character at the beginning (RFC 3629), or 0 if there
 * is none. Surrogates, overlong forms and codes above U+10FFFF are not valid. */
size_t utf8_len(struct bytes bytes);

/* Returns the code point of one valid UTF-8 character, or the value of a single byte.
 */
uint32_t utf8_code(struct bytes character);

bool bytes_is_utf8(struct bytes bytes);

/* Returns whether there is a control character: a byte below 0x20, or 0x7f. */
bool bytes_has_control(struct bytes bytes);
