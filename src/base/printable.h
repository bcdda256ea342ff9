/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/bytes.h"

/*
 * Makes bytes of any origin safe to show on a UTF-8 terminal, by escaping what could
 * command the terminal or reorder the text:
 *
 *   \n, \r, \xHH   the C0 controls except tab, and bytes that are not valid UTF-8
 *   \uHHHH         DEL, the C1 controls, the bidirectional controls, and the line and
 *                  paragraph separators
 *
 * A JSON string can hold only the second group unescaped, so a line of JSON stays valid
 * and keeps its meaning. For the same reason a backslash is left alone, which means
 * that other text cannot always be restored.
 */

#define PRINTABLE_ESCAPE_SIZE sizeof("\\uHHHH")

/* Removes the next piece from `text`, which must not be empty, and returns its
 * printable form: a run of safe characters, borrowed from `text`, or the escape of one
 * character, stored in `escape`. */
struct bytes printable_next(struct bytes *text, char escape[PRINTABLE_ESCAPE_SIZE]);

/* Copies as much of the printable form as fits into `size` bytes, without splitting a
 * character or an escape. Returns its length; no NUL is appended. */
size_t printable_copy(char *to, size_t size, struct bytes text);

/* Returns the printable form of a string; free() it. */
char *printable_string(const char *text);
