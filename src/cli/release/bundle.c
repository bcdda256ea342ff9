/* SPDX-License-Identifier: MIT */
#include "cli/release/bundle.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/release/hashing.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/layout.h"

void
bundle_fini(struct bundle *bundle)
{
	for (size_t i = 0; i < bundle->file_count; i++) {
		free(bundle->files[i].path);
		free(bundle->files[i].content);
	}
	free(bundle->files);
	free(bundle->author);
	free(bundle->time);
	free(bundle->message);
	free(bundle->text);
	*bundle = (struct bundle){0};
}

const char *
bundle_check_path(const char *path)
{
	struct bytes bytes = bytes_of_string(path);
	size_t depth = 0;

	if (!bytes_is_utf8(bytes) || bytes_has_control(bytes))
		return "a path has a control character or is not UTF-8";
	/* A subdirectory may be that of another follower. */
	if (!file_name_is_valid(path) || strstr(path, "/" FILE_NAME_RESERVED) != NULL)
		return "a path is absolute, or has an empty, reserved, . or .. "
		       "component";
	if (bytes.len > BUNDLE_PATH_LEN_MAX)
		return "a path is longer than 1024 bytes";
	for (const char *at = path; *at != '\0'; at += *at == '/') {
		size_t len = strcspn(at, "/");

		if (len > NAME_MAX)
			return "a file name is longer than 255 bytes";
		if (++depth > BUNDLE_DEPTH_MAX)
			return "a path has more than 32 components";
		at += len;
	}
	return NULL;
}

void
bundle_add(struct bundle *bundle, const char *path, unsigned mode, void *content,
	size_t len)
{
	bundle->files = mem_grow(bundle->files, bundle->file_count, &bundle->files_size,
		sizeof(*bundle->files));
	bundle->files[bundle->file_count++] =
		(struct bundle_file){mem_copy_string(path), mode, content, len};
}

static int
compare_files(const void *a, const void *b)
{
	return strcmp(((const struct bundle_file *)a)->path,
		((const struct bundle_file *)b)->path);
}

static int
compare_path(const void *path, const void *file)
{
	return strcmp(path, ((const struct bundle_file *)file)->path);
}

void
bundle_sort(struct bundle *bundle)
{
	if (bundle->file_count > 0)
		qsort(bundle->files, bundle->file_count, sizeof(*bundle->files),
			compare_files);
}

const struct bundle_file *
bundle_find(const struct bundle *bundle, const char *path)
{
	if (bundle->file_count == 0)
		return NULL;
	return bsearch(path, bundle->files, bundle->file_count, sizeof(*bundle->files),
		compare_path);
}

bool
bundle_file_equal(const struct bundle_file *a, const struct bundle_file *b)
{
	return strcmp(a->path, b->path) == 0 && a->mode == b->mode &&
	       bytes_equal(bytes_of(a->content, a->len), bytes_of(b->content, b->len));
}

bool
bundle_has_same_files(const struct bundle *a, const struct bundle *b)
{
	if (a->file_count != b->file_count)
		return false;
	for (size_t i = 0; i < a->file_count; i++)
		if (!bundle_file_equal(&a->files[i], &b->files[i]))
			return false;
	return true;
}

char *
bundle_encode(struct bundle *bundle, const char *name)
{
	json_t *files = json_array();

	for (size_t i = 0; i < bundle->file_count; i++) {
		const struct bundle_file *file = &bundle->files[i];
		json_t *item = json_pack("{ss so}", "path", file->path, "mode",
			json_sprintf("%04o", file->mode));
		bool is_complete = rumor_value_put(item, file->content, file->len) &&
				   json_array_append_new(files, item) == 0;

		assert(is_complete);
	}

	json_t *document = json_pack("{si ss ss ss ss so}", "format", RELEASE_FORMAT,
		"name", name, "author", bundle->author, "time", bundle->time, "message",
		bundle->message, "files", files);
	char *text = json_dumps(document, JSON_COMPACT);

	assert(text != NULL);
	json_decref(document);
	bundle->digest = sha256_compute(bytes_of_string(text));
	return text;
}

static const char *
read_file(struct bundle *bundle, const json_t *item)
{
	const char *path = field_text(item, "path");
	const char *mode = field_text(item, "mode");
	const char *error = bundle_check_path(path);
	bool has_text = json_object_get(item, "value") != NULL;
	bool has_base64 = json_object_get(item, "value_b64") != NULL;
	void *content;
	size_t len;

	if (error != NULL)
		return error;
	if (mode[0] != '0' || strspn(mode, "01234567") != 4 || mode[4] != '\0')
		return "a mode is not from 0000 to 0777";
	if (has_text == has_base64 || !item_value(item, &content, &len))
		return "a file has no valid content";
	bundle_add(bundle, path, (unsigned)strtoul(mode, NULL, 8), content, len);
	return NULL;
}

static bool
has_file_as_parent(const struct bundle *bundle, const char *path)
{
	char parent[BUNDLE_PATH_LEN_MAX + 1];

	for (const char *at = strchr(path, '/'); at != NULL; at = strchr(at + 1, '/')) {
		snprintf(parent, sizeof(parent), "%.*s", (int)(at - path), path);
		if (bundle_find(bundle, parent) != NULL)
			return true;
	}
	return false;
}

static const char *
read_files(struct bundle *bundle, const json_t *files)
{
	if (!json_is_array(files))
		return "it has no list of files";
	for (size_t i = 0; i < json_array_size(files); i++) {
		const char *error = read_file(bundle, json_array_get(files, i));

		if (error != NULL)
			return error;
	}
	bundle_sort(bundle);
	for (size_t i = 0; i < bundle->file_count; i++) {
		if (i > 0 &&
			compare_files(&bundle->files[i - 1], &bundle->files[i]) == 0)
			return "a path occurs twice";
		if (has_file_as_parent(bundle, bundle->files[i].path))
			return "a path is both a file and a directory";
	}
	return NULL;
}

const char *
bundle_parse(struct bytes text, const char *name, const struct sha256 *digest,
	struct bundle *ret_bundle)
{
	struct bundle bundle = {.digest = sha256_compute(text)};

	if (digest != NULL && !sha256_equal(&bundle.digest, digest))
		return "its content does not match its hash";

	json_t *document = layout_parse(text);
	const char *error = layout_check(document, name, RELEASE_FORMAT);

	if (error == NULL)
		error = read_files(&bundle, json_object_get(document, "files"));
	if (error == NULL) {
		bundle.author = mem_copy_string(field_text(document, "author"));
		bundle.time = mem_copy_string(field_text(document, "time"));
		bundle.message = mem_copy_string(field_text(document, "message"));
		bundle.text = mem_copy(text.data, text.len);
		bundle.text_len = text.len;
		*ret_bundle = bundle;
	} else {
		bundle_fini(&bundle);
	}
	json_decref(document);
	return error;
}
