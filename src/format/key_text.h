/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

/*
 * Splits the text of a key file into entries for keyring_read(). It removes what
 * editing and pasting add: comments, quotation marks, the "> " of a mail reply, and
 * line breaks within a key.
 */

/* More than the longest valid entry needs; a longer one is cut and stays invalid. */
#define KEY_ENTRY_SIZE 128

struct key_text {
	const char *at;
	unsigned line_count; /* before `at` */
};

struct key_entry {
	char words[KEY_ENTRY_SIZE]; /* separated by one space; the caller wipes them */
	unsigned first_line;
	unsigned last_line;
};

/* Returns false at the end of the text. */
bool key_text_next(struct key_text *text, struct key_entry *ret_entry);

/* Returns the comment in a line of text_next_line(), with its "#" or "//". */
struct bytes key_text_comment(struct bytes line);
