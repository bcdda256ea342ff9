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
 * Text is UTF-8, and its byte order mark is removed. Only a comment that begins with
 * "#" may have other bytes, since no parser uses it. Parsers recognize line ends and
 * white space with the functions at the end.
 */
struct text {
	char *data; /* a string, also after an error; it ends at the first NUL */
	size_t len;
	bool has_bom;
	char *error; /* NULL, or "name: reason" or "name:line: reason" */
};

/* Initializes `text`, also if it fails; call text_fini(). `name` is for the error
 * message. Returns ERR_MALFORMED for a NUL, UTF-16 or UTF-32. For other bytes that
 * are not UTF-8 it returns ERR_INVALID, and `data` is whole, so that a reader of stored
 * state can continue. */
enum err text_decode(struct text *text, struct bytes raw, const char *name);

/* Wipes the data, which may be secret. */
void text_fini(struct text *text);

/* --- for readers that do not use text_decode() --- */

/* Returns the text without its UTF-8 byte order mark, if it has one. */
struct bytes text_skip_bom(struct bytes raw);

/* Returns the name of the encoding if the text begins like UTF-16 or UTF-32, or NULL.
 */
const char *text_wide_encoding(struct bytes raw);

/* Returns the length of the initial part that is UTF-8 without a NUL. */
size_t text_valid_len(struct bytes raw);

#define TEXT_REASON_SIZE 128

/* Names the first byte after that part, and the iconv command that converts the text.
 * Returns `reason`. */
const char *text_explain(struct bytes raw, char reason[TEXT_REASON_SIZE]);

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
