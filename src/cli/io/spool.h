/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"

/*
 * Bytes that are appended and then read back. What exceeds a bound goes to a temporary
 * file, which has mode 0600 and no name, so it disappears however the process ends. The
 * file is in $TMPDIR, or else in /var/tmp, which unlike /tmp is rarely in memory.
 *
 * The first failure is kept in `error`, and all later calls fail.
 */
struct spool {
	int error;             /* an errno, or 0 */
	const char *directory; /* of the file; NULL until one is needed */

	int fd;
	uint64_t file_size;
	struct buffer tail; /* the bytes after those in the file */
};

void spool_init(struct spool *spool, size_t memory_size_max);
void spool_fini(struct spool *spool);

uint64_t spool_size(const struct spool *spool);

bool spool_append(struct spool *spool, struct bytes bytes);

/* Replaces one byte that was appended. */
bool spool_patch(struct spool *spool, uint64_t offset, uint8_t byte);

/* Reads a range of a spool from its start to its end. */
struct spool_reader {
	struct spool *spool;
	uint64_t offset; /* of the first byte that is not buffered */
	uint64_t end;
	struct buffer buffer;
};

void spool_reader_init(
	struct spool_reader *reader, struct spool *spool, uint64_t start, uint64_t end);
void spool_reader_fini(struct spool_reader *reader);

/* Returns the next `len` bytes, which are valid until the next call. Returns false at
 * the end of the range, or after a failure. */
bool spool_read(struct spool_reader *reader, size_t len, struct bytes *ret_bytes);
