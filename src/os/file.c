/* SPDX-License-Identifier: MIT */
#include "os/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/err.h"
#include "base/mem.h"

bool
file_write_all(int fd, struct bytes content)
{
	for (size_t done = 0; done < content.len;) {
		ssize_t len = write(fd, content.data + done, content.len - done);

		if (len < 0 && errno != EINTR)
			return false;
		done += len > 0 ? (size_t)len : 0;
	}
	return true;
}

bool
file_read_all(int fd, struct buffer *content)
{
	uint8_t data[16384];
	ssize_t len;

	for (off_t at = 0; (len = pread(fd, data, sizeof(data), at)) > 0; at += len) {
		if (buffer_append(content, bytes_of(data, (size_t)len)) != ERR_OK) {
			errno = EFBIG;
			return false;
		}
	}
	return len == 0;
}

static bool
open_and_read(int directory, const char *name, int flags, struct buffer *content)
{
	int fd = openat(directory, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC | flags);
	bool is_read = fd >= 0 && file_read_all(fd, content);
	int error = errno;

	if (fd >= 0)
		close(fd);
	errno = error;
	return is_read;
}

bool
file_read(const char *path, struct buffer *content)
{
	return open_and_read(AT_FDCWD, path, 0, content);
}

bool
file_read_at(int directory, const char *name, struct buffer *content)
{
	return open_and_read(directory, name, O_NOFOLLOW, content);
}

char *
link_read_at(int directory, const char *name)
{
	char target[PATH_MAX];
	ssize_t len = readlinkat(directory, name, target, sizeof(target));

	return len >= 0 ? mem_format("%.*s", (int)len, target) : NULL;
}

bool
directory_flush(int fd)
{
	/* Some file systems cannot flush a directory. */
	return fsync(fd) == 0 || errno == EINVAL;
}

bool
directory_flush_parent(const char *path)
{
	char *copy = mem_copy_string(path);
	int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	/* A directory can be writable without being readable. */
	bool is_flushed = fd >= 0 ? directory_flush(fd) : errno == EACCES;
	int error = errno;

	if (fd >= 0)
		close(fd);
	free(copy);
	errno = error;
	return is_flushed;
}

/* Locks an open temporary file. Fails with ENOENT if the previous holder of the lock
 * has renamed or removed it. */
static bool
lock(int fd, int directory, const char *name, int operation)
{
	struct stat opened;
	struct stat named;

	if (flock(fd, operation) != 0 || fstat(fd, &opened) != 0 ||
		fstatat(directory, name, &named, AT_SYMLINK_NOFOLLOW) != 0)
		return false;
	errno = ENOENT;
	return opened.st_ino == named.st_ino;
}

/* Returns whether that file is gone. */
static bool
remove_unused(int directory, const char *name, int flags)
{
	int fd =
		openat(directory, name, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	bool is_removed = fd >= 0 && lock(fd, directory, name, LOCK_EX | flags) &&
			  unlinkat(directory, name, 0) == 0;
	int error = errno;

	if (fd >= 0)
		close(fd);
	errno = error;
	return is_removed || error == ENOENT;
}

bool
atomic_file_open(
	struct atomic_file *file, int directory, const char *temporary, mode_t mode)
{
	*file = (struct atomic_file){.fd = -1, .directory = directory};
	for (;;) {
		file->fd = openat(directory, temporary,
			O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
		if (file->fd < 0) {
			if (errno != EEXIST || !remove_unused(directory, temporary, 0))
				return false;
		} else if (lock(file->fd, directory, temporary, LOCK_EX) ||
			   errno != ENOENT) {
			/* Where locks fail, no other process can remove the file. */
			file->temporary = mem_copy_string(temporary);
			return true;
		} else {
			close(file->fd);
		}
	}
}

bool
atomic_file_open_unique(struct atomic_file *file, const char *prefix)
{
	char *name = mem_format("%s.XXXXXX", prefix);

	*file = (struct atomic_file){
		.fd = mkostemp(name, O_CLOEXEC),
		.directory = AT_FDCWD,
		.temporary = name,
	};
	if (file->fd >= 0)
		return true;
	file->temporary = NULL;
	free(name);
	return false;
}

bool
atomic_file_flush(struct atomic_file *file)
{
	if (!file->is_flushed)
		file->is_flushed = fsync(file->fd) == 0;
	return file->is_flushed;
}

/* inotify reports the close of a writable descriptor as a change. After the rename,
 * that would make a program such as dnsmasq read the file a second time. A read-only
 * descriptor takes the lock over, if the file's mode and the file system allow it. */
static bool
close_for_writing(struct atomic_file *file)
{
	int reader = openat(
		file->directory, file->temporary, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);

	if (reader < 0)
		return true;

	bool is_shared = lock(file->fd, file->directory, file->temporary, LOCK_SH) &&
			 lock(reader, file->directory, file->temporary, LOCK_SH);
	bool is_lost = !is_shared && errno == ENOENT;

	close(is_shared ? file->fd : reader);
	if (is_shared)
		file->fd = reader;
	if (is_lost) {
		/* flock(2) may release a lock while it converts it. */
		free(file->temporary);
		file->temporary = NULL;
		errno = EAGAIN;
	}
	return !is_lost;
}

bool
atomic_file_commit(
	struct atomic_file *file, int directory, const char *path, bool replaces)
{
	if (!atomic_file_flush(file) || !close_for_writing(file))
		return false;
	if (!replaces)
		return linkat(file->directory, file->temporary, directory, path, 0) ==
		       0;
	if (renameat(file->directory, file->temporary, directory, path) != 0)
		return false;
	free(file->temporary);
	file->temporary = NULL;
	return true;
}

void
atomic_file_close(struct atomic_file *file)
{
	int error = errno;

	if (file->temporary != NULL)
		unlinkat(file->directory, file->temporary, 0);
	if (file->fd >= 0)
		close(file->fd);
	free(file->temporary);
	errno = error;
}

void
atomic_file_clean(int directory, const char *temporary)
{
	(void)remove_unused(directory, temporary, LOCK_NB);
}
