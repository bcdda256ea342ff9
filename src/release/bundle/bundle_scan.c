/* SPDX-License-Identifier: MIT */
#include "release/bundle/bundle_scan.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/args/report.h"
#include "cli/io/file_access.h"
#include "os/file.h"
#include "release/bundle/exclusion.h"

/* The highest setting of limits.value_size_max. */
#define VALUE_SIZE_MAX ((size_t)1 << 20)

struct scan {
	struct bundle *bundle;
	const char *root;
	int root_fd;
	struct stat root_status;
	const json_t *excluded;
	size_t size_max;
	size_t size;         /* of the paths and contents so far */
	json_t *directories; /* all that were found; each is "" or ends with a slash */
};

enum rumor_result
bundle_refuse_size(const char *directory, size_t size_max)
{
	return report(RUMOR_REFUSED,
		"the bundle of %s is larger than limits.value_size_max (%zu bytes); "
		"split the release, or omit files with --exclude%s",
		directory, size_max,
		size_max < VALUE_SIZE_MAX
			? ", or raise that limit on all hosts, to at most 1MiB"
			: "");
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
read_link(struct scan *scan, const char *path)
{
	char *target = link_read_at(scan->root_fd, path);
	const char *error = target != NULL ? bundle_add_link(scan->bundle, path, target)
					   : strerror(errno);

	free(target);
	return error == NULL ? RUMOR_OK : refuse(scan, path, error);
}

/* A bundle has only permission bits. What a file shares with the top directory comes
 * from the place of the checkout, and was not chosen for it. */
static void
warn_of_lost_access(
	const struct scan *scan, const char *path, const struct stat *status)
{
	const struct stat *root = &scan->root_status;
	bool is_private = (status->st_mode & S_IROTH) == 0;
	const char *lost = NULL;

	if (file_access_has_acl(scan->root, path) &&
		(is_private || !file_access_has_acl(scan->root, ".")))
		lost = "ACL";
	else if (S_ISDIR(status->st_mode) &&
		 (status->st_mode & ~root->st_mode & 07000) != 0)
		lost = "set-ID or sticky bit";
	else if (is_private && status->st_uid != root->st_uid &&
		 status->st_uid != geteuid())
		lost = "owner";
	else if (is_private && (status->st_mode & S_IRWXG) != 0 &&
		 status->st_gid != root->st_gid && status->st_gid != getegid())
		lost = "group";
	if (lost != NULL)
		report_note(
			"warning: %s/%s: the release has its mode %04o, but not its "
			"%s; set that on the hosts",
			scan->root, path, status->st_mode & 0777, lost);
}

/* mktemp(1) makes every directory private, whatever it is for. */
static bool
is_temporary(const struct scan *scan)
{
	const char *path = getenv("TMPDIR");
	struct stat parent;
	struct stat temporary;

	return fstatat(scan->root_fd, "..", &parent, 0) == 0 &&
	       ((parent.st_mode & S_ISVTX) != 0 ||
		       (path != nullptr && stat(path, &temporary) == 0 &&
			       temporary.st_dev == parent.st_dev &&
			       temporary.st_ino == parent.st_ino));
}

/* Whether only the top directory hides a file from others. Its mode is not released. */
static bool
is_hidden_by_root(const struct scan *scan, const char *path, mode_t mode)
{
	bool is_hidden =
		(scan->root_status.st_mode & S_IXOTH) == 0 && (mode & S_IROTH) != 0;

	for (const char *at = path; is_hidden && (at = strchr(at, '/')) != nullptr;
		at++) {
		char *name = mem_format("%.*s", (int)(at + 1 - path), path);

		is_hidden = (bundle_directory_mode(scan->bundle, name) & S_IXOTH) != 0;
		free(name);
	}
	return is_hidden && !is_temporary(scan);
}

static enum rumor_result
add_entry(struct scan *scan, const char *path)
{
	const char *error = bundle_check_path(path);
	struct stat status = {0};

	if (fstatat(scan->root_fd, path, &status, AT_SYMLINK_NOFOLLOW) != 0)
		error = strerror(errno);
	if (exclusion_matches(scan->excluded, path, S_ISDIR(status.st_mode)))
		return RUMOR_OK;
	if (error != NULL)
		return refuse(scan, path, error);
	if (exclusion_check(scan->excluded, scan->root, path,
		    S_ISDIR(status.st_mode)) != RUMOR_OK)
		return RUMOR_INVALID;
	warn_of_lost_access(scan, path, &status);
	if (S_ISDIR(status.st_mode)) {
		json_array_append_new(scan->directories, json_sprintf("%s/", path));
		bundle_add_directory(scan->bundle, path, status.st_mode & 0777);
		return RUMOR_OK;
	}
	if (S_ISLNK(status.st_mode))
		return read_link(scan, path);
	if (!S_ISREG(status.st_mode))
		return refuse(scan, path,
			"a release can hold only regular files and symbolic links; "
			"omit it with --exclude");
	if ((status.st_mode & (S_ISUID | S_ISGID)) != 0)
		return refuse(scan, path,
			"a release cannot hold a set-user-ID or set-group-ID file; "
			"omit it with --exclude");
	if (is_hidden_by_root(scan, path, status.st_mode))
		return report(RUMOR_INVALID,
			"all users of the hosts could read %s, which only the mode of "
			"%s hides here; run chmod -R o= on that directory, or chmod "
			"o+x if its files are public",
			path, scan->root);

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
bundle_scan(struct bundle *bundle, const char *directory, const json_t *excluded,
	size_t size_max)
{
	struct scan scan = {
		.bundle = bundle,
		.root = directory,
		.root_fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC),
		.excluded = excluded,
		.size_max = size_max,
	};
	enum rumor_result result = RUMOR_OK;

	if (scan.root_fd < 0)
		return report(RUMOR_INVALID, "cannot read the directory %s: %s%s",
			directory, strerror(errno),
			errno == ENOENT || errno == ENOTDIR
				? "; give the name of the release, then the directory "
				  "with its files"
				: "");
	fstat(scan.root_fd, &scan.root_status);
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
