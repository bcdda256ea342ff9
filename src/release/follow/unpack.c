/* SPDX-License-Identifier: MIT */
#include "release/follow/unpack.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"
#include "release/follow/displaced.h"
#include "release/format/control_value.h"
#include "release/format/sha256.h"

/* Returns the permissions that a directory may have; 0 if the bundle does not say. */
static mode_t
directory_limit(
	const struct unpacker *unpacker, const struct bundle *bundle, const char *name)
{
	int mode = bundle_directory_mode(bundle, name);
	int chosen = applier_chosen_mode(unpacker->applier);
	/* Those whom --mode lets read the files must be able to reach them. */
	mode_t readers = chosen >= 0 ? (mode_t)chosen & 0444 : 0;

	return mode < 0 ? 0 : (mode_t)mode | S_IRWXU | readers | readers >> 2;
}

/* A bundle of release 0.3 has no modes. Returning to it undoes those of a later one. */
static json_t *
directory_limits(const struct unpacker *unpacker, const struct bundle *bundle)
{
	const struct follower_state *state = unpacker->state;
	bool is_return = sha256_is_set(&state->installed) &&
			 control_value_precedes(
				 &state->control, &bundle->digest, &state->installed);
	json_t *limits = json_object();
	const char *name;
	json_t *mode;

	json_object_foreach(bundle->directories, name, mode)
	{
		mode_t limit = directory_limit(unpacker, bundle, name);

		json_object_set_new(limits, name,
			json_integer(limit == 0 && is_return ? 0777 : limit));
	}
	return limits;
}

/* Any member could otherwise publish a file of this host through a web root. */
static bool
check_links(const struct unpacker *unpacker, const struct bundle *bundle,
	const struct displaced *displaced, struct failure *failure)
{
	/* An abort must work although the option has been removed. */
	if (invocation_has(unpacker->invocation, "outside-links") ||
		sha256_equal(&bundle->digest, &unpacker->state->fallback))
		return true;
	for (size_t i = 0; i < bundle->file_count; i++) {
		const struct bundle_file *file = &bundle->files[i];

		if (!file->is_link || bundle_contains_target(bundle, file) ||
			displaced_has_link(displaced, file))
			continue;
		failure_report(failure, EPERM,
			"cannot create the link %s/%s -> %s: its target is not a "
			"relative path to a regular file of the release; change the "
			"link, omit it with --exclude, or run this follower with "
			"--outside-links",
			unpacker->invocation->operands[1], file->path,
			(const char *)file->content);
		return false;
	}
	return true;
}

/* Returns the length of the name of a directory that hides a file from others in the
 * release, if nothing would hide it on this host; otherwise 0. */
static int
find_open_directory(
	const struct unpacker *unpacker, const struct bundle *bundle, const char *path)
{
	char name[BUNDLE_PATH_LEN_MAX + 1];
	int found = 0;

	for (const char *at = path; (at = strchr(at, '/')) != nullptr; at++) {
		int len = snprintf(
			name, sizeof(name), "%.*s", (int)(at + 1 - path), path);
		mode_t limit = directory_limit(unpacker, bundle, name);
		bool is_private = limit != 0 && (limit & S_IXOTH) == 0;
		struct stat status;
		bool is_hosts = !ledger_owns(applier_ledger(unpacker->applier), name) &&
				fstatat(applier_directory(unpacker->applier), name,
					&status, 0) == 0;

		if (is_hosts ? (status.st_mode & S_IXOTH) == 0 : is_private)
			return 0;
		if (is_private)
			found = len;
	}
	return found;
}

/* The host's own directories keep their modes. */
static bool
check_directories(const struct unpacker *unpacker, const struct bundle *bundle,
	struct failure *failure)
{
	const char *top = unpacker->invocation->operands[1];
	struct stat status;

	/* --mode says who may read, and an abort must work in any case. */
	if (applier_chosen_mode(unpacker->applier) >= 0 ||
		sha256_equal(&bundle->digest, &unpacker->state->fallback) ||
		(file_access_umask() & S_IROTH) != 0 ||
		(stat(top, &status) == 0 && (status.st_mode & S_IXOTH) == 0))
		return true;
	for (size_t i = 0; i < bundle->file_count; i++) {
		const struct bundle_file *file = &bundle->files[i];
		int len = !file->is_link && (file->mode & S_IROTH) != 0
				  ? find_open_directory(unpacker, bundle, file->path)
				  : 0;

		if (len == 0)
			continue;
		failure_report(failure, EPERM,
			"cannot write %s/%s: its directory is private in the release, "
			"but open to all on this host; run chmod o= %s/%.*s, or change "
			"the modes in the source",
			top, file->path, top, len, file->path);
		return false;
	}
	return true;
}

static void
set_files(const struct unpacker *unpacker, const struct bundle *bundle)
{
	struct applier *applier = unpacker->applier;
	mode_t mask = file_access_umask();

	applier_unset_all(applier);
	for (size_t i = 0; i < bundle->file_count; i++) {
		const struct bundle_file *file = &bundle->files[i];

		if (file->is_link)
			applier_set_link(applier, file->path, file->content);
		else
			applier_set(applier, file->path,
				bytes_of(file->content, file->len),
				(int)(file->mode & ~mask));
	}
	applier_set_directory_modes(applier, directory_limits(unpacker, bundle));
}

static enum applier_outcome
replace_files(struct unpacker *unpacker, const struct bundle *bundle,
	struct displaced *displaced, struct failure *failure)
{
	struct applier *applier = unpacker->applier;

	if (!check_links(unpacker, bundle, displaced, failure) ||
		!check_directories(unpacker, bundle, failure))
		return APPLIER_FAILED;
	if (!displaced_save(displaced, bundle)) {
		failure_report(failure, errno,
			"cannot save the files that the release would replace: %s",
			strerror(errno));
		return APPLIER_FAILED;
	}
	set_files(unpacker, bundle);
	unpacker->is_provisional = displaced_restore(displaced, bundle);

	enum applier_outcome outcome = sha256_is_set(&bundle->digest)
					       ? applier_apply(applier)
					       : applier_force(applier);

	applier_discard(applier);
	snprintf(failure->text, sizeof(failure->text), "%s", applier_error(applier));
	return outcome;
}

enum applier_outcome
unpack_bundle(
	struct unpacker *unpacker, const struct bundle *bundle, struct failure *failure)
{
	struct displaced displaced;

	/* If the directory has been replaced, the files to save are those in the new
	 * one. */
	if (!applier_prepare(unpacker->applier)) {
		snprintf(failure->text, sizeof(failure->text), "%s",
			applier_error(unpacker->applier));
		return APPLIER_FAILED;
	}

	enum applier_outcome outcome = APPLIER_FAILED;

	if (displaced_init(&displaced, unpacker->applier, unpacker->state))
		outcome = replace_files(unpacker, bundle, &displaced, failure);
	else
		failure_report(failure, errno,
			"cannot read the host's own files in " DISPLACED_FILE
			": %s; repair that file, or remove it to give them up",
			errno == EBADMSG ? "it is damaged" : strerror(errno));
	displaced_fini(&displaced);
	return outcome;
}
