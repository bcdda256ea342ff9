/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/err.h"
#include "format/kept.h"
#include "storage/journal_format.h"

/*
 * Appends rows to a file. If several rows have the same table and key the last one
 * counts. storage/journal_reader.h reads the file.
 *
 * A commit is split into small batches with a checksum each, so that damage costs few
 * rows. After a flush the head records how far the file has been flushed. An invalid
 * batch before that offset is damage; behind it, it is a commit that a crash has
 * interrupted.
 */
struct journal {
	const char *path; /* borrowed */
	struct journal_head head;
	uint64_t end;                      /* of the last batch */
	uint8_t last_block[JOURNAL_BLOCK]; /* the file from block_start(end) to `end` */
	uint64_t shadows_at;               /* 0 if the file has none */
	bool uses_second_shadow;           /* for the next flush */
	bool needs_shadow;       /* blocks with flushed data may be written again */
	uint64_t flush_recorded; /* see provenance_record_flush() */

	/* A flush has failed. Linux then treats the cached pages as clean, so a later
	 * flush can succeed although the disk lacks them. The file takes no more rows,
	 * as after any I/O error.
	 */
	bool is_broken;

	/* Read-only. It keeps the inode cached, and with it the error of a write in the
	 * background, until the next flush reports it. */
	bool is_open;
	int fd;
};

/* The journal has all keys, also those that control.rules denies to the group. */
#define JOURNAL_MODE 0600

/* Errors are ERR_IO with errno. Unless `is_broken` is set, the call can be repeated. */

/* Creates an empty file, or empties one. The journal must be closed. */
enum err journal_create(struct journal *journal, const char *path);

/* The rows of one commit, as the batches that they become. */
struct batches {
	struct buffer bytes;
	size_t last_at; /* the offset of the last batch */
};

/* batches_fini() leaves them empty and ready for more rows. */
void batches_init(struct batches *batches);
void batches_fini(struct batches *batches);
void batches_put(struct batches *batches, const struct row *row);

/* Appends the rows as one commit, and flushes the file if `flushes`. Returns
 * ERR_NOT_FOUND if somebody has removed the file or replaced it. */
enum err journal_append(struct journal *journal, struct batches *batches, bool flushes);

/* Flushes the head, which otherwise reaches the disk with the next commit. */
enum err journal_flush(struct journal *journal);

/* Records durably that the file has a whole state. All rows must have been flushed. */
enum err journal_complete(struct journal *journal);

/* Whether the file has grown so much since its rewrite that the next one is due. */
bool journal_is_long(const struct journal *journal);

/* The journal may be closed already. */
void journal_close(struct journal *journal);
