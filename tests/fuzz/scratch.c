/* SPDX-License-Identifier: MIT */
#include "scratch.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "fuzz.h"

static char *path;
static DIR *directory;

static void
remove_directory(void)
{
	for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
		unlinkat(scratch_directory(), entry->d_name, 0);
	closedir(directory);
	rmdir(path);
}

int
scratch_directory(void)
{
	if (directory == NULL) {
		const char *parent = getenv("TMPDIR");

		path = mem_format(
			"%s/rumord-fuzz.XXXXXX", parent != NULL ? parent : "/tmp");
		MUST(mkdtemp(path) != NULL);
		directory = opendir(path);
		MUST(directory != NULL);
		MUST(atexit(remove_directory) == 0);
	}

	int fd = dirfd(directory);

	MUST(fd >= 0);
	return fd;
}

const char *
scratch_write(const char *name, struct bytes content)
{
	static char *file_path;
	int fd;

	/* ext4 would flush a file that is truncated and written again. */
	unlinkat(scratch_directory(), name, 0);
	fd = openat(scratch_directory(), name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	MUST(fd >= 0);
	MUST(write(fd, content.data, content.len) == (ssize_t)content.len);
	close(fd);
	free(file_path);
	file_path = mem_format("%s/%s", path, name);
	return file_path;
}
