/* SPDX-License-Identifier: MIT */
#include "cli/args/escape.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/printable.h"

/* Returns the length of the first character, or 0 if its first byte needs an escape. */
static size_t
plain_len(struct bytes bytes)
{
	uint8_t first = bytes.data[0];

	if (first < 0x80)
		return first >= 0x20 && first != 0x7f && first != '\\';

	size_t len = utf8_len(bytes);

	return len == 2 && first == 0xc2 && bytes.data[1] < 0xa0 ? 0 : len;
}

static struct bytes
escape_byte(uint8_t byte, char space[ESCAPE_SIZE])
{
	static const char named[] = "\\\t\n\r";
	const char *found = memchr(named, byte, sizeof(named) - 1);

	if (found != NULL)
		snprintf(space, ESCAPE_SIZE, "\\%c", "\\tnr"[found - named]);
	else
		snprintf(space, ESCAPE_SIZE, "\\x%02x", byte);
	return bytes_of_string(space);
}

struct bytes
escape_next(struct bytes *bytes, char space[ESCAPE_SIZE])
{
	struct bytes piece = bytes_of(bytes->data, 0);
	size_t len;

	while (bytes->len > 0 && (len = plain_len(*bytes)) > 0) {
		piece.len += len;
		*bytes = bytes_after(*bytes, len);
	}
	if (piece.len > 0)
		return piece;
	*bytes = bytes_after(*bytes, 1);
	return escape_byte(piece.data[0], space);
}

void
escape(struct bytes bytes, FILE *stream)
{
	while (bytes.len > 0) {
		char space[ESCAPE_SIZE];
		struct bytes piece = escape_next(&bytes, space);

		fwrite(piece.data, 1, piece.len, stream);
	}
}

char *
escape_string(struct bytes bytes)
{
	char *escaped = NULL;
	size_t escaped_len;
	FILE *stream = mem_open_stream(&escaped, &escaped_len);

	escape(bytes, stream);
	fclose(stream);
	return escaped;
}

char *
escape_for_terminal(struct bytes bytes)
{
	char *escaped = escape_string(bytes);
	char *printable = printable_string(escaped);

	free(escaped);
	return printable;
}
