/* SPDX-License-Identifier: MIT */
#include "storage/import_receipt.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "os/file.h"

#define TEMPORARY_FILE IMPORT_RECEIPT_FILE ".new"
#define FILE_MODE 0640

/* Each LMDB transaction rewrites one of the first two pages, of at most 64 KiB each. */
#define FINGERPRINTED_SIZE ((size_t)128 << 10)

/* The fingerprint in hexadecimal digits, and a newline. */
#define RECEIPT_LEN 17

/* Returns the number of bytes read, or -1. */
static ssize_t
read_start(const struct folder *folder, const char *name, void *data, size_t size)
{
	int fd = openat(folder->fd, name, O_RDONLY | O_CLOEXEC);
	ssize_t len;

	if (fd < 0)
		return -1;
	len = read(fd, data, size);
	close(fd);
	return len;
}

static void
format_receipt(uint64_t fingerprint, char text[RECEIPT_LEN + 1])
{
	(void)snprintf(text, RECEIPT_LEN + 1, "%016" PRIx64 "\n", fingerprint);
}

static bool
receipt_matches(const struct folder *folder, const char *name, uint64_t fingerprint)
{
	char expected[RECEIPT_LEN + 1];
	char found[RECEIPT_LEN];

	format_receipt(fingerprint, expected);
	return read_start(folder, name, found, sizeof(found)) == RECEIPT_LEN &&
	       memcmp(found, expected, RECEIPT_LEN) == 0;
}

enum import_status
import_status(const struct folder *folder, bool has_journal, uint64_t *ret_fingerprint)
{
	void *start = mem_new(FINGERPRINTED_SIZE);
	ssize_t len = read_start(folder, IMPORT_FILE, start, FINGERPRINTED_SIZE);

	if (len >= 0)
		*ret_fingerprint = hash_bytes(bytes_of(start, (size_t)len), 0);
	free(start);
	if (len < 0)
		return IMPORT_ABSENT;
	if (receipt_matches(folder, IMPORT_RECEIPT_FILE, *ret_fingerprint) ||
		(has_journal &&
			receipt_matches(folder, TEMPORARY_FILE, *ret_fingerprint)))
		return IMPORT_DONE;
	return IMPORT_PENDING;
}

enum err
import_receipt_prepare(const struct folder *folder, uint64_t fingerprint)
{
	int fd = openat(folder->fd, TEMPORARY_FILE,
		O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, FILE_MODE);
	char text[RECEIPT_LEN + 1];
	bool is_written;

	if (fd < 0)
		return ERR_IO;
	format_receipt(fingerprint, text);
	is_written = file_write_all(fd, bytes_of(text, RECEIPT_LEN)) && fsync(fd) == 0;
	close(fd);
	return is_written && directory_flush(folder->fd) ? ERR_OK : ERR_IO;
}

void
import_receipt_commit(const struct folder *folder)
{
	/* The receipt counts under both names, so a failed flush loses nothing. */
	if (renameat(folder->fd, TEMPORARY_FILE, folder->fd, IMPORT_RECEIPT_FILE) == 0)
		(void)fsync(folder->fd);
}
