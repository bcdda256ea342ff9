/* SPDX-License-Identifier: MIT */
#include "cli/args/program_name.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/mem.h"

static bool
is_executable(const char *path)
{
	struct stat file;

	return stat(path, &file) == 0 && S_ISREG(file.st_mode) &&
	       (file.st_mode & 0111) != 0;
}

bool
program_name_is_likely(const char *text)
{
	int len = (int)strcspn(text, " ");
	const char *directories =
		memchr(text, '/', (size_t)len) != NULL ? "" : getenv("PATH");
	bool is_found = false;

	while (directories != NULL && !is_found) {
		int directory_len = (int)strcspn(directories, ":");
		char *path = mem_format("%.*s%s%.*s", directory_len, directories,
			directory_len > 0 ? "/" : "", len, text);

		is_found = is_executable(path);
		free(path);
		directories = directories[directory_len] == ':'
				      ? directories + directory_len + 1
				      : NULL;
	}
	return is_found;
}
