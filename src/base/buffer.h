/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"

/*
 * A queue of bytes that grows as needed, up to a maximum. Bytes are appended at the
 * back and consumed from the front.
 */
struct buffer {
	uint8_t *data; /* start of the allocation */
	size_t start;  /* the first byte that is not consumed yet */
	size_t end;    /* one past the last byte */
	size_t size;   /* of the allocation */
	size_t len_max;
	bool is_secret; /* memory is wiped before it is freed; until buffer_fini() */
};

void buffer_init(struct buffer *buffer, size_t len_max);
void buffer_fini(struct buffer *buffer);

/* Removes the content but keeps the memory. */
void buffer_clear(struct buffer *buffer);

size_t buffer_len(const struct buffer *buffer);

/* Returns the content, which is valid until the next call that changes the buffer. */
struct bytes buffer_bytes(const struct buffer *buffer);

/* Appends nothing and returns ERR_TOO_LARGE if the bytes exceed the maximum. */
enum err buffer_append(struct buffer *buffer, struct bytes bytes);

/* Returns room for `len` more bytes at the back, or NULL if they exceed the maximum.
 * The bytes only become part of the content with buffer_commit(). */
uint8_t *buffer_reserve(struct buffer *buffer, size_t len);

/* Adds `len` bytes, which were written to the reserved room, to the content. */
void buffer_commit(struct buffer *buffer, size_t len);

/* Removes `len` bytes, which must be there, from the front. */
void buffer_consume(struct buffer *buffer, size_t len);

/* --- as a queue of numbers --- */

/* Appends nothing and returns false if the number exceeds the maximum. */
bool buffer_push(struct buffer *buffer, uint64_t number);

/* Returns false if the queue is empty. */
bool buffer_pop(struct buffer *buffer, uint64_t *ret_number);
