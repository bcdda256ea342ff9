/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "base/err.h"

#define ENV_VARIABLE_CHARACTERS \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

/*
 * Decodes small texts that people edit or paste: configuration, keys, invitations.
 *
 * A byte order mark is removed and UTF-16 is converted to UTF-8. Other bytes are kept,
 * valid UTF-8 or not, because a comment or a path may be in any encoding. Parsers
 * recognize line ends and white space with the functions at the end.
 */
struct text {
	char *data; /* a string; after an error, what precedes the error */
	size_t len;
	bool is_converted; /* it had a byte order mark or was UTF-16 */
	char *error;       /* NULL, or "name: reason" or "name:line: reason" */
};

/* Initializes `text`, also if it fails; call text_fini(). `name` is for the error
 * message. Returns ERR_MALFORMED for a NUL, damaged UTF-16, or UTF-32. */
MUST_CHECK enum err text_decode(struct text *text, struct bytes raw, const char *name);

/* Wipes the data, which may be secret. */
void text_fini(struct text *text);

enum text_encoding {
	TEXT_UTF8, /* or any other in which ASCII is itself */
	TEXT_UTF16_LE,
	TEXT_UTF16_BE,
	TEXT_UTF32,
};

/* For a text that is read in parts: recognizes the encoding by its start, and removes a
 * byte order mark from that. */
enum text_encoding text_detect(struct bytes *raw);

/* Returns why a text in this encoding cannot be read on. */
const char *text_failure(enum text_encoding encoding);

/* Converts to UTF-8 up to the end, a NUL, or invalid or incomplete UTF-16, and removes
 * that much from `raw`. `to` has room for 1.5 times its length. Returns the length of
 * the UTF-8. */
size_t text_convert(struct bytes *raw, enum text_encoding encoding, char *to);

/* --- characters; `at` points to the start of one, in a string --- */

/* Returns the length of the character: 0 at the end, and 1 for invalid UTF-8. */
size_t text_char_len(const char *at);

/* Returns the length of the line end (LF, CRLF or CR), or 0 if there is none. */
size_t text_line_end_len(const char *at);

/* Returns the length of the space, tab, no-break space, other Unicode space or
 * zero-width character, or 0 if there is none. */
size_t text_space_len(const char *at);

/* Returns the length of the typographic quotation mark, or 0 if there is none. */
size_t text_curly_quote_len(const char *at);

/* Returns the line at `*at` without its line end, and advances to the next one. */
struct bytes text_next_line(const char **at);

/* Returns a part of a string without the spaces of text_space_len() at its ends. */
struct bytes text_trim(struct bytes part);

/* Replaces each space by " " and each line end by "\n". Returns whether a space was not
 * ASCII. */
bool text_simplify(char *text);
