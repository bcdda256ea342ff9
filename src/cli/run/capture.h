/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/buffer.h"

/* A pipe for the output of programs, and the end of what they have written to it. All
 * zero is a closed one. */
struct capture {
	int reader;
	int writer;  /* for `output` in struct child_setup; 0 while it is closed */
	bool echoes; /* the output is also copied to standard error */
	struct buffer tail;
	bool is_truncated; /* more was written than `tail` holds */
};

/* Keeps up to `size` bytes. Sets errno if it fails. */
[[nodiscard]] bool capture_open(struct capture *capture, size_t size, bool echoes);

/* Can be repeated. */
void capture_close(struct capture *capture);

/* Takes what the pipe holds now, so a program that never stops writing delays nothing.
 */
void capture_read(struct capture *capture);

/* Discards all that has been written so far. */
void capture_clear(struct capture *capture);
