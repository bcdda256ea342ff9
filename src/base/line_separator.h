/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/bytes.h"

/*
 * Escapes U+0085, U+2028 and U+2029 in JSON text. JSON allows them in a string, but
 * readers such as Node's readline and Python's splitlines() end a line at them.
 */

/* Removes the next piece from `json`, which must not be empty. Returns a run of other
 * characters, borrowed from `json`, or the escape of one separator. */
struct bytes line_separator_next(struct bytes *json);

/* Writes escaped text to the FILE `stream`. A callback for json_dump_callback(), which
 * never splits a character. Returns 0, or -1 if the write fails. */
int line_separator_write(const char *json, size_t len, void *stream);
