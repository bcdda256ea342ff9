/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "format/kept.h"
#include "storage/file_window.h"
#include "storage/journal.h"
#include "storage/journal_format.h"

/* A range of a file. */
struct extent {
	uint64_t at;
	uint64_t end;
};

/* In the order of the file. */
struct extents {
	struct extent *items;
	size_t count;
	size_t size;
};

/* Two pairs exist while the shadows move. */
#define READER_PATCH_MAX 4

/*
 * Checks a journal and finds its batches, for storage/sorted_rows.h. It never changes
 * the file: what a shadow restores is read from the shadow.
 */
struct journal_reader {
	struct journal journal; /* open while the reader is loaded */
	uint64_t file_size;
	struct extents
		tables[KEPT_COUNT]; /* valid batches, among them all of the table */
	struct file_patch patches[READER_PATCH_MAX];
	size_t patch_count;

	bool has_head;        /* valid, in the file or in a shadow */
	bool is_repaired;     /* a shadow stands in for the head or for flushed bytes */
	bool is_unfinished;   /* a commit was begun, and is not known to be flushed */
	uint64_t dropped;     /* bytes behind the last whole commit */
	bool has_large_batch; /* of many rows, as version 0.2 writes them */
	bool is_unreadable;   /* a row could not be read after the check */

	/* Only after journal_salvage(). */
	struct extents gaps; /* where there is no valid batch */
	uint64_t batch_count;
	bool is_unverified; /* the salt is lost, so checksums were ignored */
};

/* Opens the file and checks all of it. Returns ERR_NOT_FOUND, ERR_VERSION if it has a
 * newer format, ERR_FOREIGN if it has the other byte order, ERR_MALFORMED if flushed
 * data is damaged or the disk cannot read it, or ERR_IO with errno if it cannot be
 * opened. After ERR_MALFORMED, `journal.end` is the offset of the damage. */
enum err journal_load(struct journal_reader *reader, const char *path);

/* Like journal_load(), but finds every valid batch of a damaged file. Returns
 * ERR_MALFORMED only if it is no regular file. */
enum err journal_salvage(struct journal_reader *reader, const char *path);

/* Evicts the file from the page cache, so that a check reads what the disk holds. */
void journal_uncache(const char *path);

/* Whether rows can be appended to the file. Otherwise it has to be rewritten. */
bool journal_is_clean(const struct journal_reader *reader);

/* Prepares a window on the file, with the patches. */
void journal_window(
	const struct journal_reader *reader, struct file_window *window, size_t ahead);

/* Reads the head of the row at offset `at`. Returns false unless it is well formed, and
 * the row ends at or before `end`. */
bool journal_read_row_head(struct file_window *window, uint64_t at, uint64_t end,
	struct row_head *ret_head);

/* Closes the journal and frees the rest. The reader may be unloaded already. */
void journal_unload(struct journal_reader *reader);
