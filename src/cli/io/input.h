/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include "base/buffer.h"
#include "base/text.h"
#include "client/rumor.h"

/* Files that are named on the command line; "-" means standard input. */

/* Returns the name of the file for messages. */
const char *input_name(const char *path);

/* Opens the file; fclose() it. If that fails, reports it and returns NULL. */
FILE *input_open(const char *path);

/* Appends the whole file to the buffer. Reports a failure: RUMOR_INVALID if the file
 * cannot be read, RUMOR_REFUSED if it is longer than the maximum of the buffer, which
 * the message calls `limit`. */
enum rumor_result input_read(
	const char *path, const char *limit, struct buffer *buffer);

/* Reads a small text that is not empty; messages call it `what`.
 * Reports a failure as input_read() does. In any case call text_fini(). */
enum rumor_result input_read_text(
	const char *path, const char *what, struct text *text);
