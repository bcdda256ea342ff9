/* SPDX-License-Identifier: MIT */
#include "release/follow/displaced.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/apply/file_name.h"
#include "cli/apply/file_set.h"
#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "os/file.h"
#include "release/format/control_value.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"

#define BUNDLE_NAME "displaced"

/* --- the directory --- */

static bool
is_owned(const struct displaced *displaced, const char *path)
{
	return ledger_owns(applier_ledger(displaced->applier), path);
}

/* Whether anything but a directory has the path. In any case call parent_close(). */
static bool
look(const struct displaced *displaced, const char *path, struct parent *parent,
	struct stat *ret_status)
{
	parent_init(parent, applier_directory(displaced->applier));
	return parent_open(parent, path) &&
	       fstatat(parent->fd, parent->leaf, ret_status, AT_SYMLINK_NOFOLLOW) ==
		       0 &&
	       !S_ISDIR(ret_status->st_mode);
}

static bool
belongs_to_host(const struct displaced *displaced, const char *path)
{
	struct parent parent;
	struct stat status;

	if (is_owned(displaced, path))
		return false;

	bool exists = look(displaced, path, &parent, &status);

	parent_close(&parent);
	return exists;
}

static bool
add_link(json_t *item, const struct parent *parent)
{
	char *target = link_read_at(parent->fd, parent->leaf);

	if (target == NULL)
		return false;
	json_object_set_new(item, "is_link", json_true());
	item_put_value(item, bytes_of_string(target));
	free(target);
	return true;
}

static bool
add_content(json_t *item, int fd, const struct stat *status)
{
	struct buffer content;

	/* Escapes make the file larger than its content. */
	buffer_init(&content, FOLLOWER_FILE_SIZE_MAX / 8);

	bool is_read = fd >= 0 && file_read_all(fd, &content);

	json_object_set_new(item, "mode", json_sprintf("%04o", status->st_mode & 0777));
	if (is_read)
		item_put_value(item, buffer_bytes(&content));
	buffer_fini(&content);
	return is_read;
}

/* Returns the item for what look() has found, or NULL with errno set. */
static json_t *
read_item(const char *path, const struct parent *parent, const struct stat *status)
{
	int fd = openat(parent->fd, parent->leaf,
		O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	json_t *item = json_pack("{ss}", "path", path);
	bool is_read = S_ISLNK(status->st_mode) ? add_link(item, parent)
						: add_content(item, fd, status);
	int error = errno;
	struct file_access *access = file_access_read(fd, status);
	char *text = file_access_format(access);

	json_object_set_new(item, "access", json_string(text));
	free(text);
	file_access_free(access);
	if (fd >= 0)
		close(fd);
	if (is_read)
		return item;
	json_decref(item);
	errno = error;
	return NULL;
}

/* --- the file --- */

/* Returns NULL with errno set if it cannot be read. */
static json_t *
read_document(int directory)
{
	json_t *document = NULL;
	struct buffer raw;
	struct text text;

	buffer_init(&raw, SIZE_MAX / 4);
	if (file_read_at(directory, DISPLACED_FILE, &raw)) {
		if (text_decode(&text, buffer_bytes(&raw), DISPLACED_FILE) == ERR_OK)
			document = layout_parse(bytes_of(text.data, text.len));
		text_fini(&text);
		errno = EBADMSG;
	}
	buffer_fini(&raw);
	return document;
}

static bool
save(struct displaced *displaced)
{
	int directory = applier_state_directory(displaced->applier);
	const char *path;
	json_t *item;

	if (!displaced->is_unsaved)
		return true;

	json_t *files = json_array();
	json_t *document = json_pack("{si ss so}", "format", RELEASE_FORMAT, "name",
		BUNDLE_NAME, "files", files);

	json_object_foreach(displaced->items, path, item)
		json_array_append(files, item);

	char *text = json_dumps(document, JSON_COMPACT);

	if (json_array_size(files) > 0)
		displaced->is_unsaved = !follower_file_write(
			directory, DISPLACED_FILE, bytes_of_string(text), true);
	else
		displaced->is_unsaved =
			unlinkat(directory, DISPLACED_FILE, 0) != 0 && errno != ENOENT;

	int error = errno;

	free(text);
	json_decref(document);
	errno = error;
	return !displaced->is_unsaved;
}

/* --- releases --- */

/* The history forgets a release, so this is recorded while it is known. The candidate
 * of a staged rollback is in the history from its earlier time. */
static void
note_promotion(struct displaced *displaced, json_t *item)
{
	const struct follower_state *state = displaced->state;
	struct sha256 by;

	if (field_is_true(item, "is_promoted") ||
		!sha256_parse(field_string(item, "by"), &by))
		return;
	if (sha256_equal(&state->control.stable, &by) ||
		sha256_equal(&state->fallback, &by) ||
		(!field_is_true(item, "is_rollback") &&
			control_value_has_promoted(&state->control, &by))) {
		json_object_set_new(item, "is_promoted", json_true());
		displaced->is_unsaved = true;
	}
}

static json_t *
releases_before(const struct follower_state *state, const struct sha256 *digest)
{
	const struct control_value *control = &state->control;
	char *text = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&text, &len);

	fprintf(stream, SHA256_SHORT, state->fallback.hex);
	for (size_t i = 0; i <= control->previous_count; i++) {
		const struct sha256 *other = i < control->previous_count
						     ? &control->previous[i].digest
						     : &control->stable;

		if (control_value_precedes(control, other, digest))
			fprintf(stream, " " SHA256_SHORT, other->hex);
	}
	(void)fclose(stream);

	json_t *older = json_string(text);

	free(text);
	return older;
}

/* Whether installing a release undoes the takeover. A host that was off may have missed
 * the rollback itself. */
static bool
is_undone_by(const struct displaced *displaced, const json_t *item,
	const struct sha256 *digest)
{
	char hash[SHA256_SHORT_LEN + 1];
	struct sha256 by;

	snprintf(hash, sizeof(hash), SHA256_SHORT, digest->hex);
	return !field_is_true(item, "is_promoted") ||
	       (sha256_is_set(digest) &&
		       strstr(field_text(item, "older"), hash) != NULL) ||
	       (sha256_parse(field_string(item, "by"), &by) &&
		       control_value_is_rolled_back(&displaced->state->control, &by));
}

static bool
is_candidate(const struct displaced *displaced, const struct bundle *bundle)
{
	return sha256_is_set(&bundle->digest) &&
	       sha256_equal(&bundle->digest, &displaced->state->control.candidate);
}

/* --- one change --- */

/* A takeover has failed or been undone, or the host has made a new file. */
static void
forget_returned(struct displaced *displaced)
{
	const char *path;
	json_t *item;
	void *next;

	json_object_foreach_safe(displaced->items, next, path, item)
	{
		if (belongs_to_host(displaced, path)) {
			json_object_del(displaced->items, path);
			displaced->is_unsaved = true;
		}
	}
}

bool
displaced_init(struct displaced *displaced, struct applier *applier,
	const struct follower_state *state)
{
	json_t *document = read_document(applier_state_directory(applier));
	const json_t *files = json_object_get(document, "files");
	int error = errno;

	*displaced = (struct displaced){applier, state, json_object(), false};
	for (size_t i = 0; i < json_array_size(files); i++) {
		json_t *item = json_array_get(files, i);
		const char *path = field_text(item, "path");

		/* Release 0.3 left the items of restored files in place. */
		if (bundle_check_path(path) == NULL &&
			(field_string(item, "older") != NULL ||
				is_owned(displaced, path))) {
			json_object_set(displaced->items, path, item);
			note_promotion(displaced, item);
		}
	}
	json_decref(document);
	errno = error;
	return document != NULL || error == ENOENT;
}

void
displaced_fini(struct displaced *displaced)
{
	forget_returned(displaced);
	/* Until the ledger has given a file up, a restart would remove it. */
	if (ledger_flush(applier_ledger(displaced->applier)))
		save(displaced);
	json_decref(displaced->items);
}

/* Returns false with errno set if there is a file that cannot be read. */
static bool
take_over(struct displaced *displaced, const char *path)
{
	struct parent parent;
	struct stat status;
	bool is_saved = true;

	if (look(displaced, path, &parent, &status) &&
		(S_ISREG(status.st_mode) || S_ISLNK(status.st_mode))) {
		json_t *item = read_item(path, &parent, &status);

		is_saved = item != NULL &&
			   json_object_set_new(displaced->items, path, item) == 0;
	}
	parent_close(&parent);
	return is_saved;
}

bool
displaced_save(struct displaced *displaced, const struct bundle *bundle)
{
	json_t *older = releases_before(displaced->state, &bundle->digest);
	bool is_rollback =
		is_candidate(displaced, bundle) &&
		control_value_has_promoted(&displaced->state->control, &bundle->digest);
	bool is_read = true;

	for (size_t i = 0; i < bundle->file_count && is_read; i++) {
		const char *path = bundle->files[i].path;

		is_read = is_owned(displaced, path) || take_over(displaced, path);

		json_t *item = json_object_get(displaced->items, path);

		if (item == NULL || !is_undone_by(displaced, item, &bundle->digest) ||
			strcmp(field_text(item, "by"), bundle->digest.hex) == 0)
			continue;
		json_object_update_new(
			item, json_pack("{ss sO sb sb}", "by", bundle->digest.hex,
				      "older", older, "is_rollback", is_rollback,
				      "is_promoted", false));
		displaced->is_unsaved = true;
	}
	json_decref(older);
	return is_read && save(displaced);
}

bool
displaced_has_link(const struct displaced *displaced, const struct bundle_file *link)
{
	const json_t *item = json_object_get(displaced->items, link->path);
	struct parent parent;
	struct stat status;
	char *target = look(displaced, link->path, &parent, &status)
			       ? link_read_at(parent.fd, parent.leaf)
			       : NULL;
	/* A link of an earlier release may lead elsewhere in this one. */
	bool has_link = (target != NULL && !is_owned(displaced, link->path) &&
				strcmp(target, link->content) == 0) ||
			(field_is_true(item, "is_link") &&
				strcmp(field_text(item, "value"), link->content) == 0);

	free(target);
	parent_close(&parent);
	return has_link;
}

/* Whoever can write to the directory can replace the file, so it grants no set-ID bits.
 */
static void
restore(struct applier *applier, const char *path, const json_t *item, bool is_final)
{
	bool is_link = field_is_true(item, "is_link");
	int mode =
		is_link ? -1 : (int)(strtoul(field_text(item, "mode"), NULL, 8) & 0777);
	void *content;
	size_t len;

	if (!item_value(item, &content, &len))
		return;

	struct file *file = file_new_foreign(
		path, bytes_of(content, len), mode, field_text(item, "access"));

	file->is_link = is_link;
	file->is_given_up = is_final;
	applier_set_foreign(applier, file);
	free(content);
}

bool
displaced_restore(const struct displaced *displaced, const struct bundle *bundle)
{
	bool is_final = !is_candidate(displaced, bundle);
	bool has_restored = false;
	const char *path;
	json_t *item;

	json_object_foreach(displaced->items, path, item)
	{
		if (bundle_occupies(bundle, path) || belongs_to_host(displaced, path) ||
			!is_undone_by(displaced, item, &bundle->digest))
			continue;
		restore(displaced->applier, path, item, is_final);
		has_restored = true;
	}
	return has_restored && !is_final;
}
