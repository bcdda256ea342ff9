/* SPDX-License-Identifier: MIT */
#include "base/line_separator.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define HIGH_BITS UINT64_C(0x8080808080808080)

/* Returns NULL unless the text begins with a separator. */
static const char *
find_escape(struct bytes text)
{
	if (text.len >= 2 && memcmp(text.data, "\xc2\x85", 2) == 0)
		return "\\u0085";
	if (text.len >= 3 && memcmp(text.data, "\u2028", 3) == 0)
		return "\\u2028";
	if (text.len >= 3 && memcmp(text.data, "\u2029", 3) == 0)
		return "\\u2029";
	return NULL;
}

/* Every string of every response passes here, so ASCII is skipped in words. */
static size_t
run_len(struct bytes text)
{
	size_t len = 0;

	while (len < text.len) {
		uint64_t word = HIGH_BITS;

		if (text.len - len >= sizeof(word))
			memcpy(&word, text.data + len, sizeof(word));
		if ((word & HIGH_BITS) == 0)
			len += sizeof(word);
		else if (text.data[len] < 0xc2 ||
			 find_escape(bytes_after(text, len)) == NULL)
			len++;
		else
			break;
	}
	return len;
}

struct bytes
line_separator_next(struct bytes *json)
{
	struct bytes run = bytes_of(json->data, run_len(*json));
	const char *escape = run.len == 0 ? find_escape(*json) : NULL;

	*json = bytes_after(*json, escape != NULL ? utf8_len(*json) : run.len);
	return escape != NULL ? bytes_of_string(escape) : run;
}

int
line_separator_write(const char *json, size_t len, void *stream)
{
	for (struct bytes rest = bytes_of(json, len); rest.len > 0;) {
		struct bytes piece = line_separator_next(&rest);

		if (fwrite(piece.data, 1, piece.len, stream) < piece.len)
			return -1;
	}
	return 0;
}
