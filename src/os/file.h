/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/buffer.h"
#include "base/bytes.h"

/* Durable writes. The functions that return bool set errno when they fail. */

/* Retries short and interrupted writes. */
[[nodiscard]] bool file_write_all(int fd, struct bytes content);

/* Appends a whole regular file to `content`; EFBIG if it does not fit. */
[[nodiscard]] bool file_read_all(int fd, struct buffer *content);

/* The same for a path. Follows a symbolic link, and waits for no FIFO. */
[[nodiscard]] bool file_read(const char *path, struct buffer *content);

/* The same for a name in a directory, but follows no symbolic link. */
[[nodiscard]] bool file_read_at(
	int directory, const char *name, struct buffer *content);

/* Returns the target of a symbolic link, or NULL; free() it. */
char *link_read_at(int directory, const char *name);

/* Makes the entries of an open directory durable. */
[[nodiscard]] bool directory_flush(int fd);

/* The same for the directory that contains the path. */
[[nodiscard]] bool directory_flush_parent(const char *path);

/* A file that is written under a temporary name, and gets its final name only when it
 * is complete and on disk. Call atomic_file_close() after either open function, also if
 * it fails. */
struct atomic_file {
	int fd;
	int directory;   /* or AT_FDCWD */
	char *temporary; /* NULL while there is none to remove */
	bool is_flushed;
};

/* Creates `temporary`, with `mode` less the umask. Waits for another process that uses
 * that name, and replaces a file that a killed one has left. */
[[nodiscard]] bool atomic_file_open(
	struct atomic_file *file, int directory, const char *temporary, mode_t mode);

/* Creates a file with mode 0600 and an unused name that begins with `prefix`. */
[[nodiscard]] bool atomic_file_open_unique(
	struct atomic_file *file, const char *prefix);

/* For a caller that needs the content on disk before the commit. Write nothing more. */
[[nodiscard]] bool atomic_file_flush(struct atomic_file *file);

/* Flushes the file and gives it its final name. Unless it `replaces`, an existing file
 * is EEXIST. The name is durable once the caller has flushed the directory. */
[[nodiscard]] bool atomic_file_commit(
	struct atomic_file *file, int directory, const char *path, bool replaces);

/* Removes the temporary name, if it is still there. Preserves errno. */
void atomic_file_close(struct atomic_file *file);

/* Removes a temporary file of atomic_file_open() unless a process is writing it. */
void atomic_file_clean(int directory, const char *temporary);
