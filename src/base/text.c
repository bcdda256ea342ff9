/* SPDX-License-Identifier: MIT */
#include "base/text.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

/* --- characters --- */

size_t
text_char_len(const char *at)
{
	size_t len = *at != '\0' ? utf8_len(bytes_of(at, strnlen(at, 4))) : 0;

	return len == 0 && *at != '\0' ? 1 : len;
}

/* A byte that is not UTF-8 stands for itself, as in Latin-1. */
static uint32_t
code_at(const char *at)
{
	return *at != '\0' ? utf8_code(bytes_of(at, text_char_len(at))) : 0;
}

static bool
is_between(uint32_t code, uint32_t first, uint32_t last)
{
	return code >= first && code <= last;
}

static bool
is_unicode_space(uint32_t code)
{
	return code == 0xa0 || code == 0xad || is_between(code, 0x2000, 0x200f) ||
	       is_between(code, 0x2028, 0x202f) || is_between(code, 0x205f, 0x2069) ||
	       code == 0x3000 || code == 0xfeff;
}

size_t
text_line_end_len(const char *at)
{
	/* Converting a file to CRLF twice gives CR CR LF. */
	size_t len = at[0] != '\r' ? 0 : at[1] != '\r' ? 1 : 2;

	return at[len] == '\n' ? len + 1 : len > 0;
}

size_t
text_space_len(const char *at)
{
	uint32_t code = code_at(at);

	return code == ' ' || code == '\t' || is_unicode_space(code) ? text_char_len(at)
								     : 0;
}

size_t
text_curly_quote_len(const char *at)
{
	uint32_t code = code_at(at);
	/* 0x91 to 0x94 are the quotation marks of Windows-1252. */
	bool is_quote = is_between(code, 0x2018, 0x201f) || code == 0xab ||
			code == 0xbb || is_between(code, 0x91, 0x94);

	return is_quote ? text_char_len(at) : 0;
}

struct bytes
text_next_line(const char **at)
{
	struct bytes line = bytes_of(*at, strcspn(*at, "\r\n"));

	*at += line.len;
	*at += text_line_end_len(*at);
	return line;
}

struct bytes
text_trim(struct bytes part)
{
	const char *at = (const char *)part.data;
	const char *limit = at + part.len;

	while (at < limit && text_space_len(at) > 0)
		at += text_space_len(at);

	const char *start = at;
	const char *end = at;

	for (; at < limit; at += text_char_len(at))
		if (text_space_len(at) == 0)
			end = at + text_char_len(at);
	return bytes_of(start, (size_t)(end - start));
}

bool
text_simplify(char *text)
{
	char *to = text;
	bool has_unicode_space = false;

	for (const char *at = text; *at != '\0';) {
		size_t line_end_len = text_line_end_len(at);
		size_t len = line_end_len > 0 ? line_end_len : text_char_len(at);

		if (line_end_len > 0 || text_space_len(at) > 0) {
			has_unicode_space |= (unsigned char)*at >= 0x80;
			*to++ = line_end_len > 0 ? '\n' : ' ';
		} else {
			memmove(to, at, len);
			to += len;
		}
		at += len;
	}
	*to = '\0';
	return has_unicode_space;
}

/* --- decoding --- */

/* Reports an error at the end of what has been decoded. */
static enum err
refuse(struct text *text, const char *name, const char *reason)
{
	const char *at = text->data;
	size_t line = 1;

	while (*(at += strcspn(at, "\r\n")) != '\0') {
		at += text_line_end_len(at);
		line++;
	}
	text->error = mem_format("%s:%zu: %s", name, line, reason);
	return ERR_MALFORMED;
}

static size_t
put_utf8(char *to, uint32_t code)
{
	static const uint8_t leads[] = {0x00, 0xc0, 0xe0, 0xf0};
	int rest = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
	size_t len = 0;

	to[len++] = (char)(leads[rest] | code >> 6 * rest);
	while (rest-- > 0)
		to[len++] = (char)(0x80 | (code >> 6 * rest & 0x3f));
	return len;
}

/* Returns 0 beyond the end. */
static uint32_t
utf16_unit(struct bytes raw, size_t offset, bool is_big_endian)
{
	if (offset + 2 > raw.len)
		return 0;
	return (uint32_t)raw.data[offset + !is_big_endian] << 8 |
	       raw.data[offset + is_big_endian];
}

/* Without a byte order mark, UTF-16 shows in the NULs of two ASCII characters. */
static bool
is_utf16(struct bytes raw, bool is_big_endian)
{
	uint32_t first = utf16_unit(raw, 0, is_big_endian);
	uint32_t second = utf16_unit(raw, 2, is_big_endian);

	return first == 0xfeff ||
	       (is_between(first, 1, 0x7f) && is_between(second, 1, 0x7f));
}

/* iconv(3) would need modules that small containers lack. */
static size_t
from_utf16(struct bytes *raw, bool is_big_endian, char *to)
{
	size_t len = 0;

	for (;;) {
		uint32_t code = utf16_unit(*raw, 0, is_big_endian);
		uint32_t low = utf16_unit(*raw, 2, is_big_endian);
		size_t size = 2;

		if (is_between(code, 0xd800, 0xdbff) &&
			is_between(low, 0xdc00, 0xdfff)) {
			code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
			size = 4;
		} else if (code == 0 || is_between(code, 0xd800, 0xdfff)) {
			return len;
		}
		len += put_utf8(to + len, code);
		*raw = bytes_after(*raw, size);
	}
}

enum text_encoding
text_detect(struct bytes *raw)
{
	bool is_big_endian = is_utf16(*raw, true);

	if (bytes_has_prefix(*raw, bytes_of("\xff\xfe\0\0", 4)) ||
		bytes_has_prefix(*raw, bytes_of("\0\0\xfe\xff", 4)))
		return TEXT_UTF32;
	if (is_big_endian || is_utf16(*raw, false)) {
		if (utf16_unit(*raw, 0, is_big_endian) == 0xfeff)
			*raw = bytes_after(*raw, 2);
		return is_big_endian ? TEXT_UTF16_BE : TEXT_UTF16_LE;
	}
	if (bytes_has_prefix(*raw, bytes_of_string("\xef\xbb\xbf")))
		*raw = bytes_after(*raw, 3);
	return TEXT_UTF8;
}

const char *
text_failure(enum text_encoding encoding)
{
	if (encoding == TEXT_UTF8)
		return "not a text file (contains a NUL byte)";
	return encoding == TEXT_UTF32
		       ? "UTF-32 is not supported; save the file as UTF-8"
		       : "invalid UTF-16; save the file as UTF-8";
}

size_t
text_convert(struct bytes *raw, enum text_encoding encoding, char *to)
{
	if (encoding == TEXT_UTF32 || raw->len == 0)
		return 0;
	if (encoding != TEXT_UTF8)
		return from_utf16(raw, encoding == TEXT_UTF16_BE, to);

	size_t len = strnlen((const char *)raw->data, raw->len);

	memcpy(to, raw->data, len);
	*raw = bytes_after(*raw, len);
	return len;
}

enum err
text_decode(struct text *text, struct bytes raw, const char *name)
{
	size_t raw_len = raw.len;
	enum text_encoding encoding = text_detect(&raw);

	/* Two bytes of UTF-16 become at most three. */
	*text = (struct text){
		.data = mem_new(raw.len + raw.len / 2 + 1),
		.is_converted = encoding != TEXT_UTF8 || raw.len < raw_len,
	};
	text->len = text_convert(&raw, encoding, text->data);
	return raw.len == 0 ? ERR_OK : refuse(text, name, text_failure(encoding));
}

void
text_fini(struct text *text)
{
	if (text->data != NULL)
		explicit_bzero(text->data, text->len);
	free(text->data);
	free(text->error);
	*text = (struct text){0};
}
