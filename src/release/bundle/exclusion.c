/* SPDX-License-Identifier: MIT */
#include "release/bundle/exclusion.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/args/report.h"

/* Compares the first parts, and whether more follow. */
static bool
matches_part(const char *glob, const char *path)
{
	int glob_len = (int)strcspn(glob, "/");
	int len = (int)strcspn(path, "/");
	char *glob_part = mem_format("%.*s", glob_len, glob);
	char *part = mem_format("%.*s", len, path);
	bool is_match = glob[glob_len] == path[len] && fnmatch(glob_part, part, 0) == 0;

	free(glob_part);
	free(part);
	return is_match;
}

/* Returns NULL after the last. */
static const char *
next_part(const char *path)
{
	const char *slash = strchr(path, '/');

	return slash != nullptr ? slash + 1 : nullptr;
}

/* A part of two stars stands for any number of directories. After a mismatch, the last
 * such part takes one more. */
static bool
matches_path(const char *glob, const char *path)
{
	const char *retry_glob = nullptr;
	const char *retry_path = nullptr;

	while (glob != nullptr && path != nullptr && strcmp(glob, "**") != 0) {
		if (strncmp(glob, "**/", 3) == 0) {
			retry_glob = glob = next_part(glob);
			retry_path = path;
		} else if (matches_part(glob, path)) {
			glob = next_part(glob);
			path = next_part(path);
		} else if (retry_path != nullptr && next_part(retry_path) != nullptr) {
			glob = retry_glob;
			retry_path = path = next_part(retry_path);
		} else {
			return false;
		}
	}
	return true;
}

/* As in gitignore(5): a final slash selects directories, and a pattern with any other
 * slash is relative to the top. */
static bool
matches(const char *pattern, const char *path, bool is_directory)
{
	size_t len = strlen(pattern);
	bool needs_directory = len > 0 && pattern[len - 1] == '/';
	char *glob = mem_format("%.*s", (int)(len - needs_directory), pattern);
	const char *start = glob + (strncmp(glob, "./", 2) == 0 ? 2 : glob[0] == '/');
	const char *subject =
		strchr(glob, '/') != NULL ? path : path + file_name_parent_len(path);
	bool is_match =
		(is_directory || !needs_directory) && matches_path(start, subject);

	free(glob);
	return is_match;
}

bool
exclusion_matches(const json_t *patterns, const char *path, bool is_directory)
{
	for (size_t i = 0; i < json_array_size(patterns); i++)
		if (matches(json_string_value(json_array_get(patterns, i)), path,
			    is_directory))
			return true;
	return false;
}

static bool
is_root(const char *root, const char *path, size_t len)
{
	char *copy = mem_format("%.*s", (int)len, path);
	struct stat status;
	struct stat root_status;
	bool is_same = stat(copy, &status) == 0 && stat(root, &root_status) == 0 &&
		       status.st_dev == root_status.st_dev &&
		       status.st_ino == root_status.st_ino;

	free(copy);
	return is_same;
}

/* Whether a pattern has alternatives in braces, or is a list that names the path. */
static bool
is_list(const char *pattern, const char *path, bool is_directory)
{
	char *copy = mem_copy_string(pattern);
	bool is_found = fnmatch("*{*,*}*", pattern, 0) == 0;

	for (char *rest = copy; rest != nullptr && !is_found;)
		is_found = matches(strsep(&rest, ",| \n"), path, is_directory);
	free(copy);
	return is_found;
}

enum rumor_result
exclusion_check(
	const json_t *patterns, const char *root, const char *path, bool is_directory)
{
	for (size_t i = 0; i < json_array_size(patterns); i++) {
		const char *pattern = json_string_value(json_array_get(patterns, i));

		if (is_list(pattern, path, is_directory))
			return report(RUMOR_INVALID,
				"--exclude %s looks like a list; repeat the option for "
				"each pattern, or write ? for a separator within a "
				"name",
				pattern);
		for (const char *rest = pattern; (rest = strchr(rest, '/')) != nullptr;
			rest++)
			if (matches(rest, path, is_directory) &&
				is_root(root, pattern, (size_t)(rest - pattern)))
				return report(RUMOR_INVALID,
					"--exclude %s would not omit %s, because "
					"patterns are relative to %s; use --exclude %s",
					pattern, path, root, rest);
	}
	return RUMOR_OK;
}
