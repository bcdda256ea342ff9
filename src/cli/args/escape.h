/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include "base/bytes.h"

/*
 * Writes bytes of unknown origin as text on one line, in a format that
 * scripts rely on. A backslash becomes \\; tab, newline and carriage return
 * become \t, \n and \r; each byte of any other control character (C0, DEL, C1) and each
 * byte that is not part of UTF-8 becomes \xHH. The original bytes can be restored from
 * the text.
 */
void escape(struct bytes bytes, FILE *stream);

#define ESCAPE_SIZE sizeof("\\xHH")

/* Removes the next piece from `bytes`, which must not be empty, and returns its escaped
 * form: plain text borrowed from `bytes`, or the escape of one byte in `space`. */
struct bytes escape_next(struct bytes *bytes, char space[ESCAPE_SIZE]);

/* Returns the escaped form as a string; free() it. */
char *escape_string(struct bytes bytes);

/* The same, with the further escapes of base/printable.h. */
char *escape_for_terminal(struct bytes bytes);
