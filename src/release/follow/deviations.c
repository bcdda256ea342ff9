/* SPDX-License-Identifier: MIT */
#include "release/follow/deviations.h"

#include <fcntl.h>
#include <stdbool.h>
#include <sys/stat.h>

#include "cli/apply/file_name.h"
#include "cli/apply/warnings.h"
#include "cli/io/file_access.h"
#include "client/rumor.h"
#include "release/format/sha256.h"

static bool
look(const struct deviation_search *search, const char *name, struct stat *ret_status)
{
	struct parent parent;

	parent_init(&parent, applier_directory(search->applier));

	bool exists =
		parent_open(&parent, name) &&
		fstatat(parent.fd, parent.leaf, ret_status, AT_SYMLINK_NOFOLLOW) == 0;

	parent_close(&parent);
	return exists;
}

/* --- access --- */

static void
check_access(const struct deviation_search *search, const char *name, mode_t source,
	json_t *warnings)
{
	bool is_chosen = applier_chosen_mode(search->applier) >= 0;
	/* It is the purpose of --mode to hide files, and of the umask to protect them
	 * from writes. */
	mode_t needed = source & (is_chosen ? S_IXUSR : 0555);
	struct stat status;

	if (!look(search, name, &status))
		return;

	mode_t mode = status.st_mode & 0777;
	bool is_wider = (mode & ~source & 0077) != 0;

	if (S_ISDIR(status.st_mode) && is_wider)
		warnings_add(warnings, WARNING_ACCESS,
			"the directory %s has mode %04o on this host, but %04o in the "
			"release; narrow it with chmod",
			name, mode, source);
	else if (S_ISREG(status.st_mode) && (is_wider || (needed & ~mode) != 0))
		warnings_add(warnings, WARNING_ACCESS,
			"%s has mode %04o on this host, but %04o in the release; "
			"change the source or the follower's %s",
			name, mode, source, is_chosen ? "--mode" : "umask");
	else if ((source & S_IROTH) == 0 && (mode & S_IRWXG) != 0 &&
		 file_access_has_acl(search->path, name))
		warnings_add(warnings, WARNING_ACCESS,
			"%s is private in the release, but has an ACL on this host; "
			"check it with getfacl",
			name);
}

/* --- dropped files --- */

/* Gets a new reference to the paths of a release; NULL if its bundle is missing or
 * invalid. Returns false if the call failed. */
static bool
read_paths(const struct deviation_search *search, const struct sha256 *digest,
	json_t **ret_paths)
{
	*ret_paths = json_incref(json_object_get(search->cache, digest->hex));
	if (*ret_paths != NULL)
		return true;

	struct bundle bundle;
	const char *error;
	enum rumor_result result =
		repository_get_bundle(search->repository, digest, &bundle, &error);

	if (result != RUMOR_OK)
		return result == RUMOR_NEGATIVE || result == RUMOR_INVALID;
	*ret_paths = json_array();
	for (size_t i = 0; i < bundle.file_count; i++)
		json_array_append_new(*ret_paths, json_string(bundle.files[i].path));
	bundle_fini(&bundle);
	return true;
}

static void
check_dropped(
	const struct deviation_search *search, const json_t *paths, json_t *warnings)
{
	for (size_t i = 0; i < json_array_size(paths); i++) {
		const char *path = json_string_value(json_array_get(paths, i));
		struct stat status;

		if (!bundle_occupies(search->bundle, path) &&
			look(search, path, &status))
			warnings_add(warnings, WARNING_CONTENT,
				"%s was dropped from the release, but this host has "
				"its own; remove it unless it is needed",
				path);
	}
}

/* A rollback returns files to the host on purpose, so those releases do not count. */
static bool
check_history(const struct deviation_search *search, json_t *warnings)
{
	const struct control_value *control = search->control;
	json_t *used = json_object();
	bool is_complete = true;

	for (size_t i = 0; i <= control->previous_count; i++) {
		const struct sha256 *digest = i < control->previous_count
						      ? &control->previous[i].digest
						      : &control->stable;

		if (!sha256_is_set(digest) ||
			control_value_is_rolled_back(control, digest) ||
			!control_value_precedes(
				control, digest, &search->bundle->digest))
			continue;

		json_t *paths;

		is_complete &= read_paths(search, digest, &paths);
		check_dropped(search, paths, warnings);
		json_object_set_new(used, digest->hex, paths);
	}
	json_object_clear(search->cache);
	json_object_update_new(search->cache, used);
	return is_complete;
}

bool
deviations_find(const struct deviation_search *search, json_t *warnings)
{
	const struct bundle *bundle = search->bundle;
	const char *name;
	json_t *mode;

	json_object_foreach(bundle->directories, name, mode)
	{
		if (json_integer_value(mode) >= 0)
			check_access(search, name, (mode_t)json_integer_value(mode),
				warnings);
	}
	for (size_t i = 0; i < bundle->file_count; i++)
		if (!bundle->files[i].is_link)
			check_access(search, bundle->files[i].path,
				bundle->files[i].mode, warnings);
	return check_history(search, warnings);
}
