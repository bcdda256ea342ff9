/* SPDX-License-Identifier: MIT */
#include "cli/apply/file_name.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"

bool
file_name_is_valid_entry(const char *name)
{
	if (strncmp(name, FILE_NAME_RESERVED, strlen(FILE_NAME_RESERVED)) == 0 ||
		strchr(name, '\n') != NULL)
		return false;
	do {
		size_t len = strcspn(name, "/");

		if (len <= 2 && strspn(name, ".") == len)
			return false;
		name += len + (name[len] == '/');
	} while (*name != '\0');
	return true;
}

bool
file_name_is_valid(const char *name)
{
	return file_name_is_valid_entry(name) && !file_name_is_directory(name);
}

bool
file_name_is_directory(const char *name)
{
	return name[0] != '\0' && name[strlen(name) - 1] == '/';
}

size_t
file_name_parent_len(const char *name)
{
	size_t len = strlen(name) - file_name_is_directory(name);

	while (len > 0 && name[len - 1] != '/')
		len--;
	return len;
}

void
parent_init(struct parent *parent, int root)
{
	*parent = (struct parent){.root = root, .fd = -1};
}

void
parent_close(struct parent *parent)
{
	int error = errno;

	if (parent->fd >= 0 && parent->fd != parent->root)
		close(parent->fd);
	free(parent->name);
	free(parent->leaf);
	parent->fd = -1;
	parent->name = parent->leaf = NULL;
	errno = error;
}

static char *
copy_part(const char *text, size_t len)
{
	return memcpy(mem_new(len + 1), text, len);
}

static bool
descend(struct parent *parent, const char *name, size_t len)
{
	parent->name = copy_part(name, len);
	parent->fd = parent->root;
	for (char *part = parent->name; *part != '\0' && parent->fd >= 0;) {
		char *slash = strchr(part, '/');
		int above = parent->fd;

		*slash = '\0';
		parent->fd = openat(
			above, part, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
		*slash = '/';
		part = slash + 1;

		int error = errno;

		if (above != parent->root)
			close(above);
		errno = error;
	}
	return parent->fd >= 0;
}

bool
parent_open(struct parent *parent, const char *name)
{
	size_t len = file_name_parent_len(name);

	if (parent->fd < 0 || strlen(parent->name) != len ||
		memcmp(parent->name, name, len) != 0) {
		parent_close(parent);
		if (!descend(parent, name, len))
			return false;
	}
	free(parent->leaf);
	parent->leaf = copy_part(name + len, strcspn(name + len, "/"));
	return true;
}
