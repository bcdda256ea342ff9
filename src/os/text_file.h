/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/text.h"

/* Reads a struct text from a file. Both functions initialize `text`, also if they fail.
 */

/* Reads to the end of the file, but at most one byte more than `size_max`. Returns
 * ERR_TOO_LARGE, ERR_IO, or an error of text_decode(). */
enum err text_read(struct text *text, int fd, const char *name, size_t size_max);

/* As text_read(). Also returns ERR_NOT_FOUND, ERR_DENIED, and ERR_TIMEOUT for a FIFO
 * that no process opens for writing within a few seconds. */
enum err text_read_file(struct text *text, const char *path, size_t size_max);
