/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "storage/storage.h"

/* The state folder, and the texts that say why it cannot be used. */
struct folder {
	char *path;
	int fd; /* -1 while it is closed */
};

/* Opens the folder and locks it against other processes. If it is missing it is
 * created, or the result is ERR_NOT_FOUND if `makes` is false or the parent is missing,
 * as before a mount. The other errors are ERR_BUSY, ERR_DENIED, ERR_INVALID if it
 * cannot exist at that path, and ERR_IO if the disk fails, which may pass; each with a
 * reason. */
enum err folder_open(
	struct folder *folder, bool makes, char reason[STORAGE_REASON_SIZE]);

/* Opens an existing folder that a daemon may be using. */
enum err folder_open_unlocked(struct folder *folder, char reason[STORAGE_REASON_SIZE]);

/* Returns how many bytes its file system has room for, or UINT64_MAX if it tells no
 * limit. */
uint64_t folder_free_size(const struct folder *folder);

/* Frees the path as well. The folder may be closed already. */
void folder_close(struct folder *folder);

/* Returns the path of a file in the folder; the caller frees it. */
char *folder_file(const struct folder *folder, const char *name);

/* Returns ERR_DENIED if the open file belongs to another user and this process is root:
 * what root writes there its owner could not use. */
enum err folder_check_owner(int fd, const char *path, char reason[STORAGE_REASON_SIZE]);

/* Writes "cannot `what` `path`" and errno into the reason. If permissions are the cause
 * it also names the owner of the path and the user of this process. Returns ERR_DENIED,
 * ERR_INVALID if the path itself is wrong, or ERR_IO. */
enum err explain_errno(
	char reason[STORAGE_REASON_SIZE], const char *what, const char *path);

/* Writes a reason for an error of journal_load(), and returns the error. */
enum err explain_load(char reason[STORAGE_REASON_SIZE], enum err err, const char *path);

void explain(char reason[STORAGE_REASON_SIZE], const char *format, ...)
	__attribute__((format(printf, 2, 3)));
