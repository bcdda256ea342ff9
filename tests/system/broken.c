/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/*
 * To be preloaded into a daemon: its disk is broken as long as the file is there that
 * $BROKEN_FILE names. What fails stands in it: "write", or "flush"; or it says "hang",
 * and what is written comes to no end as long as it does; or "slow", and that takes
 * 100 ms, or as many as follow the word. Or the power goes while a file is replaced:
 * before what is new is on the disk ("unflushed"), before it has its name ("unnamed"),
 * or just after that ("named").
 */
ssize_t pwrite(int fd, const void *data, size_t size, off_t offset);
ssize_t writev(int fd, const struct iovec *parts, int count);
int fdatasync(int fd);
int fsync(int fd);
int rename(const char *from, const char *to);

/* The number after the word, 0 if there is none, or -1 if the file lacks the word. */
static long
level_of(const char *what)
{
	const char *path = getenv("BROKEN_FILE");
	int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	char text[16] = "";

	if (fd < 0)
		return -1;
	if (read(fd, text, sizeof(text) - 1) < 0)
		text[0] = '\0';
	close(fd);
	if (strncmp(text, what, strlen(what)) != 0)
		return -1;
	return strtol(text + strlen(what), NULL, 10);
}

static bool
says(const char *what)
{
	return level_of(what) >= 0;
}

static bool
fails(const char *what)
{
	while (says("hang"))
		poll(NULL, 0, 10);

	long delay_ms = level_of("slow");

	if (delay_ms >= 0)
		poll(NULL, 0, delay_ms > 0 ? (int)delay_ms : 100);
	errno = EIO;
	return says(what);
}

static bool
is_file(int fd)
{
	struct stat status;

	return fstat(fd, &status) == 0 && S_ISREG(status.st_mode);
}

ssize_t
pwrite(int fd, const void *data, size_t size, off_t offset)
{
	return fails("write") ? -1 : syscall(SYS_pwrite64, fd, data, size, offset);
}

/* Sockets are written so as well. */
ssize_t
writev(int fd, const struct iovec *parts, int count)
{
	return is_file(fd) && fails("write") ? -1
					     : syscall(SYS_writev, fd, parts, count);
}

int
fdatasync(int fd)
{
	return fails("flush") ? -1 : (int)syscall(SYS_fdatasync, fd);
}

static void
lose_power(const char *when)
{
	if (says(when))
		kill(getpid(), SIGKILL);
}

int
fsync(int fd)
{
	lose_power("unflushed");
	return (int)syscall(SYS_fsync, fd);
}

int
renameat(int from_directory, const char *from, int to_directory, const char *to)
{
	int result;

	lose_power("unnamed");
	result = (int)syscall(SYS_renameat2, from_directory, from, to_directory, to, 0);
	lose_power("named");
	return result;
}

int
rename(const char *from, const char *to)
{
	return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
