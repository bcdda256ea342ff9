/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

/*
 * Recognizes .env syntax on which sh, systemd, Docker Compose and the dotenv libraries
 * of Node and Python disagree. Which of them a file was written for is unknown, so any
 * reading would be wrong for some. Values that are common and evidently literal pass:
 * JSON, Windows paths, regular expressions, options and apostrophes.
 *
 * The checks return NULL, or an error message. Values are parts of a string.
 */

struct env_line {
	bool is_exported;     /* it begins with "export", and so is meant for sh too */
	bool is_last;         /* only white space follows it */
	bool expands;         /* "\$" is a dollar sign */
	struct bytes comment; /* the rest of the line after the value */
};

/* `value` is trimmed, has no comment, and does not begin with a quote. */
const char *env_check_unquoted(struct bytes value, struct env_line line);

/* `backslash` is a backslash in the double quotes whose content begins at `value`. */
const char *env_check_escape(const char *value, const char *backslash);

/* Returns the quote with which sh, systemd, python-dotenv, Node and `load` all read
 * this value: "", "'" or "\"". NULL if there is none. Node neither joins quoted strings
 * nor removes the escapes of sh, so no other spelling can serve. */
const char *env_portable_quote(const char *value);
