/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/err.h"
#include "storage/storage.h"

struct event_base;

/*
 * Writes small files that only their owner may read. Each is written as a whole, or
 * left as it was.
 */

struct file {
	char *path;  /* free() */
	char *text;  /* sodium_free(), since it may have keys */
	bool is_new; /* if there is such a file already, leave it */
};

/* Waits for the disk. Returns ERR_DUPLICATE if a new file is there already. On an error
 * `reason` gets a sentence for operators. If only its directory could not be flushed,
 * the file is in place but may not survive a power cut. */
enum err file_write(const struct file *file, char reason[STORAGE_REASON_SIZE]);

/* Removes what a process has left that was killed while it wrote this file. */
void file_clean(const char *path);

void file_fini(struct file *file);

#define FILES_MAX 2

/* Does the same in a thread, so that the event loop does not wait. */
struct file_writer;

/* `done` is called from the event loop after each file_writer_start(), with a reason
 * unless the result is ERR_OK. */
struct file_writer *file_writer_new(struct event_base *base,
	void (*done)(void *context, enum err result, const char *reason),
	void *context);

/* Waits until all is written, without a call of `done`. */
void file_writer_free(struct file_writer *writer);

bool file_writer_is_busy(const struct file_writer *writer);

/* Writes the files in this order, and ends after the first that fails. Takes over what
 * they point to, and the others of the FILES_MAX are zero. Must not be called while the
 * writer is busy. */
void file_writer_start(struct file_writer *writer, const struct file files[FILES_MAX]);
