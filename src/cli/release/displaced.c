/* SPDX-License-Identifier: MIT */
#include "cli/release/displaced.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/release/follower_state.h"
#include "os/file.h"

#define DISPLACED_FILE FOLLOWER_STATE_FILE ".displaced"
#define BUNDLE_NAME "displaced"

/* Adds the saved files that still count, except those in `excluded`, which may be NULL.
 */
static void
load(struct applier *applier, const struct bundle *excluded, struct bundle *files)
{
	struct bundle saved = {0};

	follower_file_read(
		applier_directory(applier), DISPLACED_FILE, BUNDLE_NAME, &saved);
	for (size_t i = 0; i < saved.file_count; i++) {
		struct bundle_file *file = &saved.files[i];

		if (ledger_owns(applier_ledger(applier), file->path) &&
			(excluded == NULL ||
				bundle_find(excluded, file->path) == NULL)) {
			bundle_add(files, file->path, file->mode, file->content,
				file->len);
			file->content = NULL;
		}
	}
	bundle_fini(&saved);
}

/* Adds the file at a path, if there is a regular one. */
static bool
add_existing(struct bundle *files, struct parent *parent, const char *path)
{
	struct stat status;
	struct buffer content;

	if (!parent_open(parent, path) ||
		fstatat(parent->fd, parent->leaf, &status, AT_SYMLINK_NOFOLLOW) != 0 ||
		!S_ISREG(status.st_mode))
		return true;
	buffer_init(&content, FOLLOWER_FILE_SIZE_MAX);

	bool is_read = file_read_at(parent->fd, parent->leaf, &content);
	struct bytes bytes = buffer_bytes(&content);

	if (is_read)
		bundle_add(files, path, status.st_mode & 0777,
			mem_copy(bytes.data, bytes.len), bytes.len);
	buffer_fini(&content);
	return is_read;
}

bool
displaced_save(struct applier *applier, const struct bundle *bundle)
{
	struct bundle files = {.author = mem_copy_string(""),
		.time = mem_copy_string(""),
		.message = mem_copy_string("")};
	struct parent parent;
	bool is_saved = true;

	load(applier, NULL, &files);

	size_t former_count = files.file_count;

	parent_init(&parent, applier_directory(applier));
	for (size_t i = 0; i < bundle->file_count && is_saved; i++)
		if (!ledger_owns(applier_ledger(applier), bundle->files[i].path))
			is_saved = add_existing(&files, &parent, bundle->files[i].path);
	parent_close(&parent);

	char *text = is_saved && files.file_count > former_count
			     ? bundle_encode(&files, BUNDLE_NAME)
			     : NULL;

	if (text != NULL)
		is_saved = follower_file_write(applier_directory(applier),
			DISPLACED_FILE, bytes_of_string(text), true);
	else if (is_saved && former_count == 0)
		displaced_forget(applier);

	int error = errno;

	free(text);
	bundle_fini(&files);
	errno = error;
	return is_saved;
}

void
displaced_restore(
	struct applier *applier, const struct bundle *bundle, struct bundle *restored)
{
	load(applier, bundle, restored);
	for (size_t i = 0; i < restored->file_count; i++) {
		const struct bundle_file *file = &restored->files[i];

		applier_set(applier, file->path, bytes_of(file->content, file->len),
			(int)file->mode);
	}
}

void
displaced_disown(struct applier *applier, const struct bundle *restored)
{
	/* The applier does not remove a file that it does not own. */
	for (size_t i = 0; i < restored->file_count; i++) {
		ledger_set_inode(applier_ledger(applier), restored->files[i].path, 0);
		applier_unset(applier, restored->files[i].path);
	}
	if (restored->file_count > 0)
		applier_apply(applier);
}

void
displaced_forget(struct applier *applier)
{
	unlinkat(applier_directory(applier), DISPLACED_FILE, 0);
}
