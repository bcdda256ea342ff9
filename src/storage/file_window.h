/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Bytes that are read in place of those of the file. They begin with a block. */
struct file_patch {
	uint64_t at;
	size_t len;
	uint8_t *data;
};

/*
 * Reads a file of any size through a buffer. A memory map would limit the file to the
 * address space, and would turn a read error into SIGBUS.
 */
struct file_window {
	int fd;       /* borrowed */
	size_t ahead; /* each read asks for at least this many bytes */

	/* These may be set before the first read. */
	const struct file_patch *patches; /* borrowed */
	size_t patch_count;
	bool is_lenient; /* a block that the disk cannot read reads as the byte below */

	uint8_t *data;
	size_t size; /* of `data` */
	uint64_t at; /* the offset of `data` in the file */
	size_t len;  /* how much of `data` is valid */
};

/* Not zero, which would look like unused space. */
#define FILE_WINDOW_UNREADABLE 0xff

void file_window_init(struct file_window *window, int fd, size_t ahead);
void file_window_fini(struct file_window *window);

/* Fills the buffer from offset `at`, for file_window_read(). */
const uint8_t *file_window_move(struct file_window *window, uint64_t at, size_t len);

/* Returns `len` bytes from offset `at`, which are valid until the next call. Returns
 * NULL if the file ends before their end or cannot be read. A start calls this several
 * times for each row. */
static inline const uint8_t *
file_window_read(struct file_window *window, uint64_t at, size_t len)
{
	if (at < window->at || at + len > window->at + window->len)
		return file_window_move(window, at, len);
	// NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): it is not empty
	return window->data + (size_t)(at - window->at);
}
