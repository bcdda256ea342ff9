/* SPDX-License-Identifier: MIT */
#include "base/bytes.h"

int
bytes_compare(struct bytes a, struct bytes b)
{
	size_t len = a.len < b.len ? a.len : b.len;
	int order = len > 0 ? memcmp(a.data, b.data, len) : 0;

	return order != 0 ? order : (a.len > b.len) - (a.len < b.len);
}

bool
bytes_equal(struct bytes a, struct bytes b)
{
	return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

bool
bytes_has_prefix(struct bytes bytes, struct bytes prefix)
{
	return bytes.len >= prefix.len &&
	       bytes_equal(bytes_of(bytes.data, prefix.len), prefix);
}

static bool
is_in_range(uint8_t byte, uint8_t first, uint8_t last)
{
	return byte >= first && byte <= last;
}

/* The conditions are the rows of the table in RFC 3629, section 4. */
size_t
utf8_len(struct bytes bytes)
{
	uint8_t lead = bytes.data[0];
	uint8_t first = 0x80;
	uint8_t last = 0xbf;
	size_t len = 4;

	if (lead < 0x80)
		return 1;
	if (lead < 0xe0) {
		len = 2;
	} else if (lead < 0xf0) {
		len = 3;
		first = lead == 0xe0 ? 0xa0 : first;
		last = lead == 0xed ? 0x9f : last;
	} else {
		first = lead == 0xf0 ? 0x90 : first;
		last = lead == 0xf4 ? 0x8f : last;
	}
	if (lead < 0xc2 || lead > 0xf4 || len > bytes.len ||
		!is_in_range(bytes.data[1], first, last))
		return 0;
	for (size_t i = 2; i < len; i++)
		if (!is_in_range(bytes.data[i], 0x80, 0xbf))
			return 0;
	return len;
}

uint32_t
utf8_code(struct bytes character)
{
	uint32_t code = character.data[0];

	if (character.len > 1)
		code &= 0x7fU >> character.len;
	for (size_t i = 1; i < character.len; i++)
		code = code << 6 | (character.data[i] & 0x3fU);
	return code;
}

static bool
is_ascii_word(const uint8_t *text)
{
	uint64_t word;

	memcpy(&word, text, sizeof(word));
	return (word & UINT64_C(0x8080808080808080)) == 0;
}

bool
bytes_is_utf8(struct bytes bytes)
{
	while (bytes.len > 0) {
		size_t len = 1;

		if (bytes.len >= sizeof(uint64_t) && is_ascii_word(bytes.data))
			len = sizeof(uint64_t);
		else if (bytes.data[0] >= 0x80)
			len = utf8_len(bytes);
		if (len == 0)
			return false;
		bytes = bytes_after(bytes, len);
	}
	return true;
}

bool
bytes_has_control(struct bytes bytes)
{
	for (size_t i = 0; i < bytes.len; i++)
		if (bytes.data[i] < 0x20 || bytes.data[i] == 0x7f)
			return true;
	return false;
}
