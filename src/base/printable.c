/* SPDX-License-Identifier: MIT */
#include "base/printable.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

/* completions/ has the same list for each shell. */
static const struct {
	uint32_t first;
	uint32_t last;
} unsafe_ranges[] = {
	{0x0000, 0x0008}, /* C0 below tab */
	{0x000a, 0x001f}, /* C0 above tab */
	{0x007f, 0x009f}, /* DEL and C1 */
	{0x061c, 0x061c}, /* Arabic letter mark */
	{0x200e, 0x200f}, /* left-to-right and right-to-left marks */
	{0x2028, 0x202e}, /* line and paragraph separators, embeddings, overrides */
	{0x2066, 0x2069}, /* isolates */
};

static bool
is_safe(uint32_t code)
{
	for (size_t i = 0; i < countof(unsafe_ranges); i++)
		if (code <= unsafe_ranges[i].last)
			return code < unsafe_ranges[i].first;
	return true;
}

static size_t
safe_run_len(struct bytes text)
{
	size_t run_len = 0;

	while (run_len < text.len) {
		struct bytes rest = bytes_after(text, run_len);
		size_t len = utf8_len(rest);

		if (len == 0 || !is_safe(utf8_code(bytes_of(rest.data, len))))
			break;
		run_len += len;
	}
	return run_len;
}

/* Returns how many bytes of `text` the escape stands for. */
static size_t
escape_first(struct bytes text, char escape[PRINTABLE_ESCAPE_SIZE])
{
	uint8_t first = text.data[0];
	size_t len = utf8_len(text);

	if (first == '\n' || first == '\r')
		snprintf(escape, PRINTABLE_ESCAPE_SIZE, first == '\n' ? "\\n" : "\\r");
	else if (len == 0 || first < 0x20)
		snprintf(escape, PRINTABLE_ESCAPE_SIZE, "\\x%02x", first);
	else
		snprintf(escape, PRINTABLE_ESCAPE_SIZE, "\\u%04x",
			(uint16_t)utf8_code(bytes_of(text.data, len)));
	return len > 0 ? len : 1;
}

struct bytes
printable_next(struct bytes *text, char escape[PRINTABLE_ESCAPE_SIZE])
{
	size_t len = safe_run_len(*text);
	struct bytes piece = bytes_of(text->data, len);

	if (len == 0) {
		len = escape_first(*text, escape);
		piece = bytes_of_string(escape);
	}
	*text = bytes_after(*text, len);
	return piece;
}

size_t
printable_copy(char *to, size_t size, struct bytes text)
{
	size_t len = 0;

	while (text.len > 0) {
		char escape[PRINTABLE_ESCAPE_SIZE];
		const uint8_t *start = text.data;
		struct bytes piece = printable_next(&text, escape);

		if (piece.len > size - len) {
			if (piece.data != start)
				break;
			piece.len = safe_run_len(bytes_of(start, size - len));
			text.len = 0;
		}
		memcpy(to + len, piece.data, piece.len);
		len += piece.len;
	}
	return len;
}

char *
printable_string(const char *text)
{
	struct bytes bytes = bytes_of_string(text);
	char *printable = mem_new_array(bytes.len + 1, PRINTABLE_ESCAPE_SIZE);

	printable[printable_copy(printable, bytes.len * PRINTABLE_ESCAPE_SIZE, bytes)] =
		'\0';
	return printable;
}
