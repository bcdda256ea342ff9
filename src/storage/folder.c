/* SPDX-License-Identifier: MIT */
#include "storage/folder.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/mem.h"
#include "os/file.h"

#define FOLDER_MODE 0750

/* --- reasons --- */

void
explain(char reason[STORAGE_REASON_SIZE], const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(reason, STORAGE_REASON_SIZE, format, arguments);
	va_end(arguments);
}

#define USER_SIZE 64

/* "rumord (uid 998)", or the number alone when nobody has it. */
static const char *
format_user(uid_t uid, char text[USER_SIZE])
{
	const struct passwd *user = getpwuid(uid);

	if (user != NULL) {
		snprintf(
			text, USER_SIZE, "%s (uid %ju)", user->pw_name, (uintmax_t)uid);
	} else {
		snprintf(text, USER_SIZE, "uid %ju", (uintmax_t)uid);
	}
	return text;
}

enum err
explain_errno(char reason[STORAGE_REASON_SIZE], const char *what, const char *path)
{
	int error = errno;
	char owner[USER_SIZE];
	char asker[USER_SIZE];
	struct stat status;

	explain(reason, "cannot %s %s: %s", what, path, strerror(error));
	if (error == ENOTDIR || error == ELOOP || error == ENAMETOOLONG)
		return ERR_INVALID;
	if (error != EACCES && error != EPERM)
		return ERR_IO;
	if (stat(path, &status) == 0) {
		explain(reason,
			"cannot %s %s: %s; it is owned by %s with mode %04o, and "
			"rumord runs as %s",
			what, path, strerror(error), format_user(status.st_uid, owner),
			(unsigned)status.st_mode & 07777,
			format_user(geteuid(), asker));
	}
	return ERR_DENIED;
}

enum err
explain_load(char reason[STORAGE_REASON_SIZE], enum err err, const char *path)
{
	if (err == ERR_IO)
		return explain_errno(reason, "read", path);
	if (err == ERR_NOT_FOUND)
		explain(reason, "%s does not exist", path);
	if (err == ERR_VERSION)
		explain(reason,
			"%s has a newer format than this version of rumord supports",
			path);
	if (err == ERR_FOREIGN)
		explain(reason,
			"%s was written on a host with a different byte order "
			"(%s-endian); run `rumor dump` on such a host, and `rumor "
			"load` here with an empty state directory",
			path, BYTE_ORDER == LITTLE_ENDIAN ? "big" : "little");
	if (err == ERR_MALFORMED)
		explain(reason,
			"%s is damaged or unreadable; move it aside to start as a new "
			"node that gets all keys from the other nodes",
			path);
	return err;
}

enum err
folder_check_owner(int fd, const char *path, char reason[STORAGE_REASON_SIZE])
{
	char owner[USER_SIZE];
	struct stat status;

	if (fstat(fd, &status) != 0)
		return explain_errno(reason, "stat", path);
	/* Whoever else may write there has been given that on purpose. */
	if (geteuid() != 0 || status.st_uid == 0)
		return ERR_OK;
	format_user(status.st_uid, owner);
	explain(reason,
		"%s is owned by %s, who could not use files created by root; run "
		"rumord as %s",
		path, owner, owner);
	return ERR_DENIED;
}

/* --- the folder --- */

static enum err
create(const struct folder *folder, char reason[STORAGE_REASON_SIZE])
{
	enum err err;

	if (mkdir(folder->path, FOLDER_MODE) == 0) {
		if (directory_flush_parent(folder->path))
			return ERR_OK;
		err = explain_errno(reason, "create the state directory", folder->path);
		rmdir(folder->path);
		return err;
	}
	if (errno == EEXIST)
		return ERR_OK;
	if (errno != ENOENT)
		return explain_errno(
			reason, "create the state directory", folder->path);
	explain(reason,
		"cannot create the state directory %s: its parent does not exist",
		folder->path);
	return ERR_NOT_FOUND;
}

static enum err
lock(struct folder *folder, char reason[STORAGE_REASON_SIZE])
{
	if (flock(folder->fd, LOCK_EX | LOCK_NB) == 0)
		return ERR_OK;
	if (errno != EWOULDBLOCK)
		return explain_errno(reason, "lock the state directory", folder->path);
	explain(reason, "another rumord is using the state directory %s", folder->path);
	return ERR_BUSY;
}

enum err
folder_open_unlocked(struct folder *folder, char reason[STORAGE_REASON_SIZE])
{
	folder->fd = open(folder->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (folder->fd < 0 && errno == ENOENT) {
		explain(reason, "the state directory %s does not exist", folder->path);
		return ERR_NOT_FOUND;
	}
	if (folder->fd < 0)
		return explain_errno(reason, "open the state directory", folder->path);
	return ERR_OK;
}

static enum err
open_locked(struct folder *folder, bool makes, char reason[STORAGE_REASON_SIZE])
{
	enum err err = makes ? create(folder, reason) : ERR_OK;

	if (err == ERR_OK)
		err = folder_open_unlocked(folder, reason);
	if (err == ERR_OK && makes)
		err = folder_check_owner(folder->fd, folder->path, reason);
	return err == ERR_OK ? lock(folder, reason) : err;
}

enum err
folder_open(struct folder *folder, bool makes, char reason[STORAGE_REASON_SIZE])
{
	enum err err = open_locked(folder, makes, reason);

	if (err != ERR_OK && folder->fd >= 0) {
		close(folder->fd);
		folder->fd = -1;
	}
	return err;
}

uint64_t
folder_free_size(const struct folder *folder)
{
	struct statvfs status;

	if (fstatvfs(folder->fd, &status) != 0 || status.f_blocks == 0)
		return UINT64_MAX;
	return (uint64_t)status.f_bavail * status.f_frsize;
}

void
folder_close(struct folder *folder)
{
	if (folder->fd >= 0)
		close(folder->fd);
	free(folder->path);
	*folder = (struct folder){.fd = -1};
}

char *
folder_file(const struct folder *folder, const char *name)
{
	size_t size = strlen(folder->path) + 1 + strlen(name) + 1;
	char *path = mem_new(size);

	snprintf(path, size, "%s/%s", folder->path, name);
	return path;
}
