/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdio.h>

/*
 * Memory allocation that never returns NULL. If there is no memory the process writes
 * that to standard error and ends with quick_exit(). Peers and clients cannot cause
 * this, because all that they can make grow has a limit.
 */

/* The exit status if there is no memory. */
#define MEM_EXHAUSTED 8

/* Ends the process in that way, when a library has run out of memory. */
_Noreturn void mem_fail(void);

/* Like malloc(3), as the allocator of a library. */
void *mem_allocate(size_t size);

/* Returns `size` zeroed bytes; free() them. */
void *mem_new(size_t size);

/* Returns an array of `count` zeroed elements; free() it. */
void *mem_new_array(size_t count, size_t size);

/* Changes the size of an array to `count` elements. New elements are not zeroed. */
void *mem_resize(void *array, size_t count, size_t size);

/* Returns an array with room for one element after `count` others: the same one, or a
 * larger one in its place. `*size` is how many elements it has room for. */
void *mem_grow(void *array, size_t count, size_t *size, size_t element_size);

/* Returns a copy of `size` bytes; free() it. */
void *mem_copy(const void *data, size_t size);

/* Returns a copy of a string; free() it. */
char *mem_copy_string(const char *string);

/* Returns formatted text; free() it. */
char *mem_format(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Like open_memstream(3), which drops what does not fit without an error. */
FILE *mem_open_stream(char **text, size_t *len);
