/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/err.h"
#include "base/kept.h"

/*
 * A file that rows are appended to. If several rows have the same table and key the
 * last one counts.
 *
 * Rows are appended in batches, each with a checksum. After a batch has been flushed
 * the head of the file says so. This tells damage from a batch that a crash has cut
 * short: a wrong checksum in the flushed part means that the file is damaged, while a
 * wrong batch behind it is dropped, because nobody was told that it is on disk.
 *
 * Integers are in the byte order of the host. The word size makes no difference.
 */
struct journal {
	const char *path; /* borrowed */
	struct journal_head {
		uint64_t magic;
		uint32_t version;
		uint32_t unused;   /* 0 */
		uint64_t salt;     /* random, so that batches of other files have wrong
				      checksums */
		uint64_t complete; /* the size after the rewrite that made this file, 0
				      until it ends */
		uint64_t flushed;  /* how much of the file has been flushed */
		uint64_t sum;      /* checksum of the fields above */
	} head;
	uint64_t end;  /* of the last batch */
	uint64_t size; /* of the file, as far as it is known to have zeros from there on
			*/

	bool is_loaded;
	int fd;             /* for reading, while it is loaded */
	bool is_unreadable; /* a row could not be read after it was loaded */
};

/* --- writing: errors are ERR_IO with errno, and the same call can be tried again ---
 */

/* Creates an empty file. If there is one already its rows are deleted. */
MUST_CHECK enum err journal_create(struct journal *journal, const char *path);

/* Adds the row to a batch. A new batch is an empty buffer. */
void journal_put(struct buffer *batch, const struct row *row);

/* Writes the batch to the end of the file, and flushes it if `flushes`. Returns
 * ERR_NOT_FOUND if somebody has removed the file or replaced it. */
MUST_CHECK enum err journal_append(
	struct journal *journal, struct buffer *batch, bool flushes);

/* Renames the file to `path`, after a rewrite that has put all rows into it and has
 * flushed them. `folder` is the descriptor of the folder that holds both. */
MUST_CHECK enum err journal_complete(
	struct journal *journal, const char *path, int folder);

/* Whether the file has grown so much since its rewrite that the next one is due. */
bool journal_is_long(const struct journal *journal);

/* --- reading --- */

/* Opens the file for reading (storage/sorted_rows.h) and checks all of it. Returns
 * ERR_NOT_FOUND, ERR_VERSION if it has a newer format, ERR_FOREIGN if it has the other
 * byte order, ERR_MALFORMED if it is damaged or the disk cannot read it, or ERR_IO with
 * errno if it cannot be opened. */
MUST_CHECK enum err journal_load(struct journal *journal, const char *path);

/* Closes the file, if it is loaded. */
void journal_unload(struct journal *journal);
