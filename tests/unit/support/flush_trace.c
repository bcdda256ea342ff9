/* SPDX-License-Identifier: MIT */
#include "flush_trace.h"

#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "os/file.h"

bool flushes_fail;

static char directory[] = "/tmp/flush_trace.XXXXXX";
static char trace[1024];

void
flush_trace_set_up(void)
{
	ck_assert_ptr_nonnull(mkdtemp(directory));
	ck_assert_int_eq(chdir(directory), 0);
}

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk)
{
	(void)status;
	(void)type;
	(void)walk;
	return remove(path);
}

void
flush_trace_tear_down(void)
{
	ck_assert_int_eq(nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS), 0);
}

void
clear_trace(void)
{
	trace[0] = '\0';
}

void
expect_trace(const char *pattern)
{
	ck_assert_msg(
		fnmatch(pattern, trace, 0) == 0, "expected %s, got %s", pattern, trace);
	clear_trace();
}

static const char *
base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

static void
record(const char *call, const char *path)
{
	const char *name = base_name(path);
	size_t len = strlen(trace);

	snprintf(trace + len, sizeof(trace) - len, "%s %s; ", call,
		strcmp(name, base_name(directory)) == 0 ? "." : name);
}

static int
record_flush(const char *call, int fd)
{
	char link[32];
	char *path;

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	path = link_read_at(AT_FDCWD, link);
	ck_assert_ptr_nonnull(path);
	record(call, path);
	free(path);
	errno = EIO;
	return flushes_fail ? -1 : 0;
}

// NOLINTBEGIN(bugprone-reserved-identifier): ld --wrap requires these names
int __wrap_fsync(int fd);
int __wrap_fdatasync(int fd);
int __wrap_syncfs(int fd);
int __wrap_rename(const char *from, const char *to);
int __wrap_renameat(int from_fd, const char *from, int to_fd, const char *to);
int __real_renameat(int from_fd, const char *from, int to_fd, const char *to);

int
__wrap_fsync(int fd)
{
	return record_flush("flush", fd);
}

int
__wrap_fdatasync(int fd)
{
	return record_flush("flush", fd);
}

int
__wrap_syncfs(int fd)
{
	return record_flush("syncfs", fd);
}

int
__wrap_rename(const char *from, const char *to)
{
	return __wrap_renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int
__wrap_renameat(int from_fd, const char *from, int to_fd, const char *to)
{
	record("rename to", to);
	return __real_renameat(from_fd, from, to_fd, to);
}
// NOLINTEND(bugprone-reserved-identifier)
