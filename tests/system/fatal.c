/* SPDX-License-Identifier: MIT */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * To be preloaded into a daemon: kills it before the Nth call that renames or removes a
 * file, where N is the size of the file that $FATAL_FILE names. The countdown is kept
 * in that file, so it continues when the daemon restarts in place.
 */

static void
count_down(void)
{
	const char *path = getenv("FATAL_FILE");
	struct stat status;

	if (path == NULL || stat(path, &status) != 0 || status.st_size == 0)
		return;
	if (truncate(path, status.st_size - 1) == 0 && status.st_size == 1)
		kill(getpid(), SIGKILL);
}

int
renameat(int from_directory, const char *from, int to_directory, const char *to)
{
	count_down();
	return (int)syscall(SYS_renameat2, from_directory, from, to_directory, to, 0);
}

int
rename(const char *from, const char *to)
{
	return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int
unlinkat(int directory, const char *name, int flags)
{
	count_down();
	return (int)syscall(SYS_unlinkat, directory, name, flags);
}
