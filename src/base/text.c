/* SPDX-License-Identifier: MIT */
#include "base/text.h"

#include <stdint.h>
#include <stdio.h>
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

/* A byte that is not UTF-8 stands for itself, since a stored key file may have the
 * spaces and quotation marks of Windows-1252. */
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

struct bytes
text_skip_bom(struct bytes raw)
{
	const struct bytes bom = bytes_of_string("\xef\xbb\xbf");

	return bytes_has_prefix(raw, bom) ? bytes_after(raw, bom.len) : raw;
}

const char *
text_wide_encoding(struct bytes raw)
{
	const uint8_t *at = raw.data;

	if (bytes_has_prefix(raw, bytes_of("\xff\xfe\0\0", 4)) ||
		bytes_has_prefix(raw, bytes_of("\0\0\xfe\xff", 4)))
		return "UTF-32";
	if (bytes_has_prefix(raw, bytes_of_string("\xff\xfe")) ||
		bytes_has_prefix(raw, bytes_of_string("\xfe\xff")))
		return "UTF-16";
	/* Without a byte order mark, it shows in the NULs of two ASCII characters. */
	if (raw.len >= 4 && at[0] != 0 && at[1] == 0 && at[2] != 0 && at[3] == 0)
		return "UTF-16LE";
	if (raw.len >= 4 && at[0] == 0 && at[1] != 0 && at[2] == 0 && at[3] != 0)
		return "UTF-16BE";
	return nullptr;
}

size_t
text_valid_len(struct bytes raw)
{
	size_t len = 0;

	while (len < raw.len && raw.data[len] != 0) {
		size_t char_len = utf8_len(bytes_after(raw, len));

		if (char_len == 0)
			break;
		len += char_len;
	}
	return len;
}

const char *
text_explain(struct bytes raw, char reason[TEXT_REASON_SIZE])
{
	const char *encoding = text_wide_encoding(raw);
	size_t offset = text_valid_len(raw);
	uint8_t byte = offset < raw.len ? raw.data[offset] : 0;
	char cause[16] = "NUL byte";

	if (byte != 0)
		snprintf(cause, sizeof(cause), "byte 0x%02x", byte);
	if (encoding == nullptr)
		encoding = byte != 0 ? "WINDOWS-1252" : "UTF-16";
	snprintf(reason, TEXT_REASON_SIZE,
		"not UTF-8 text (%s); if it is %s, convert it with: iconv -f %s -t "
		"UTF-8",
		cause, encoding, encoding);
	return reason;
}

/* Returns the offset of the first byte that is neither UTF-8 nor in a comment, or else
 * the length of the string. */
static size_t
find_invalid(const char *text)
{
	const char *at = text;

	while (*at != '\0' && utf8_len(bytes_of(at, text_char_len(at))) > 0) {
		bool is_comment = *at == '#' &&
				  (at == text || strchr(" \t\r\n", at[-1]) != nullptr);

		at += is_comment ? strcspn(at, "\r\n") : text_char_len(at);
	}
	return (size_t)(at - text);
}

static size_t
line_number(const char *text, size_t offset)
{
	size_t line = 1;

	for (const char *at = text; (at += strcspn(at, "\r\n")) < text + offset; line++)
		at += text_line_end_len(at);
	return line;
}

enum err
text_decode(struct text *text, struct bytes raw, const char *name)
{
	struct bytes body = text_skip_bom(raw);
	char reason[TEXT_REASON_SIZE];

	*text = (struct text){
		.data = mem_new(body.len + 1), .has_bom = body.len < raw.len};
	if (body.len > 0 && text_wide_encoding(raw) == nullptr) {
		text->len = strnlen((const char *)body.data, body.len);
		memcpy(text->data, body.data, text->len);
	}

	bool is_whole = text->len == body.len;
	size_t offset = is_whole ? find_invalid(text->data) : text->len;

	if (offset == body.len)
		return ERR_OK;
	text->error = mem_format("%s:%zu: %s", name, line_number(text->data, offset),
		text_explain(bytes_after(body, offset), reason));
	return is_whole ? ERR_INVALID : ERR_MALFORMED;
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
