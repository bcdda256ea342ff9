/* SPDX-License-Identifier: MIT */
#include "cli/release/bundle_scan.h"

#include <errno.h>
#include <fcntl.h>
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/args/report.h"

struct scan {
	struct bundle *bundle;
	const char *root;
	int root_fd;
	size_t size_max;
	size_t size;         /* of the paths and contents so far */
	json_t *directories; /* all that were found; each is "" or ends with a slash */
};

enum rumor_result
bundle_refuse_size(const char *directory, size_t size_max)
{
	return report(RUMOR_REFUSED,
		"the bundle of %s is larger than limits.value_size_max (%zu bytes); "
		"split the release, or raise that limit on all hosts",
		directory, size_max);
}

static enum rumor_result
refuse(const struct scan *scan, const char *path, const char *reason)
{
	return report(RUMOR_INVALID, "%s/%s: %s", scan->root, path, reason);
}

static enum rumor_result
read_file(struct scan *scan, int fd, const char *path, const struct stat *status)
{
	size_t size = (size_t)status->st_size;
	size_t len = 0;
	ssize_t got = 1;

	if ((uint64_t)status->st_size + strlen(path) > scan->size_max - scan->size)
		return bundle_refuse_size(scan->root, scan->size_max);

	/* The extra byte detects a file that has grown. */
	char *content = mem_new(size + 1);

	while (len <= size && (got = read(fd, content + len, size + 1 - len)) > 0)
		len += (size_t)got;

	const char *reason = got < 0 ? strerror(errno) : "it changed while it was read";

	if (got < 0 || len != size) {
		free(content);
		return refuse(scan, path, reason);
	}
	scan->size += size + strlen(path);
	bundle_add(scan->bundle, path, status->st_mode & 0777, content, len);
	return RUMOR_OK;
}

static enum rumor_result
add_entry(struct scan *scan, const char *path)
{
	const char *error = bundle_check_path(path);
	struct stat status;

	if (error != NULL)
		return refuse(scan, path, error);
	if (fstatat(scan->root_fd, path, &status, AT_SYMLINK_NOFOLLOW) != 0)
		return refuse(scan, path, strerror(errno));
	if (S_ISDIR(status.st_mode)) {
		json_array_append_new(scan->directories, json_sprintf("%s/", path));
		return RUMOR_OK;
	}
	if (S_ISLNK(status.st_mode))
		return refuse(scan, path,
			"a release cannot hold a symbolic link; push a copy made with "
			"cp -rL");
	if (!S_ISREG(status.st_mode))
		return refuse(scan, path, "a release can hold only regular files");
	if ((status.st_mode & (S_ISUID | S_ISGID)) != 0)
		return refuse(scan, path,
			"a release cannot hold a set-user-ID or set-group-ID file");

	int fd = openat(
		scan->root_fd, path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return refuse(scan, path, strerror(errno));

	enum rumor_result result = read_file(scan, fd, path, &status);

	close(fd);
	return result;
}

static int
is_included(const struct dirent *entry)
{
	const char *name = entry->d_name;

	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
	       strcmp(name, ".git") != 0 &&
	       !bytes_has_prefix(
		       bytes_of_string(name), bytes_of_string(FILE_NAME_RESERVED));
}

static enum rumor_result
add_directory(struct scan *scan, const char *directory)
{
	char *location = mem_format("%s/%s", scan->root, directory);
	struct dirent **entries = NULL;
	int count = scandir(location, &entries, is_included, alphasort);
	enum rumor_result result =
		count >= 0 ? RUMOR_OK : refuse(scan, directory, strerror(errno));

	for (int i = 0; i < count; i++) {
		char *path = mem_format("%s%s", directory, entries[i]->d_name);

		if (result == RUMOR_OK)
			result = add_entry(scan, path);
		free(path);
		free(entries[i]);
	}
	free(entries);
	free(location);
	return result;
}

enum rumor_result
bundle_scan(struct bundle *bundle, const char *directory, size_t size_max)
{
	struct scan scan = {
		.bundle = bundle,
		.root = directory,
		.root_fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC),
		.size_max = size_max,
	};
	enum rumor_result result = RUMOR_OK;

	if (scan.root_fd < 0)
		return report(RUMOR_INVALID, "cannot read the directory %s: %s",
			directory, strerror(errno));
	scan.directories = json_pack("[s]", "");
	for (size_t i = 0; i < json_array_size(scan.directories) && result == RUMOR_OK;
		i++)
		result = add_directory(
			&scan, json_string_value(json_array_get(scan.directories, i)));
	json_decref(scan.directories);
	close(scan.root_fd);
	bundle_sort(bundle);
	return result;
}
