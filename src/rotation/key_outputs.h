/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/address.h"
#include "base/bytes.h"

/* What a rotation wants its owner to do, in order. A zeroed queue is empty. */

enum key_output_kind {
	KEY_OUTPUT_KEYS,    /* write `next` of the rotation to the key file */
	KEY_OUTPUT_HISTORY, /* write the bytes to the history file */
	KEY_OUTPUT_PACKET,  /* send the bytes, which are encrypted, to the address */
	KEY_OUTPUT_PINGED,  /* take the outputs of the node */
	KEY_OUTPUT_INFO,    /* log the bytes, which are text, at this level */
	KEY_OUTPUT_NOTICE,
	KEY_OUTPUT_WARNING,
};

struct key_output {
	struct key_output *next;
	enum key_output_kind kind;
	struct address to;
	size_t len;
	uint8_t bytes[]; /* followed by a NUL */
};

struct key_outputs {
	struct key_output *first;
	struct key_output *last;
};

/* Appends an output with a copy of the bytes, and returns it. */
struct key_output *key_outputs_add(
	struct key_outputs *outputs, enum key_output_kind kind, struct bytes bytes);

/* Appends a message for the log. */
void key_outputs_log(struct key_outputs *outputs, enum key_output_kind level,
	const char *format, ...) __attribute__((format(printf, 3, 4)));

/* Removes the first output and returns it, or NULL; free() it. */
struct key_output *key_outputs_take(struct key_outputs *outputs);
