/* SPDX-License-Identifier: MIT */
#include "release/bundle/bundle.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "release/format/layout.h"

void
bundle_fini(struct bundle *bundle)
{
	for (size_t i = 0; i < bundle->file_count; i++) {
		free(bundle->files[i].path);
		free(bundle->files[i].content);
	}
	free(bundle->files);
	json_decref(bundle->directories);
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
		(struct bundle_file){mem_copy_string(path), mode, content, len, false};
}

const char *
bundle_add_link(struct bundle *bundle, const char *path, const char *target)
{
	struct bytes bytes = bytes_of_string(target);

	if (bytes.len == 0 || bytes.len > BUNDLE_PATH_LEN_MAX ||
		!bytes_is_utf8(bytes) || bytes_has_control(bytes))
		return "the target of a link is not 1 to 1024 bytes of UTF-8 without "
		       "control characters";
	bundle_add(bundle, path, 0777, mem_copy_string(target), bytes.len);
	bundle->files[bundle->file_count - 1].is_link = true;
	return NULL;
}

void
bundle_add_directory(struct bundle *bundle, const char *path, unsigned mode)
{
	char *name = mem_format("%s/", path);

	if (bundle->directories == NULL)
		bundle->directories = json_object();
	json_object_set_new(bundle->directories, name, json_integer(mode));
	free(name);
}

int
bundle_directory_mode(const struct bundle *bundle, const char *name)
{
	const json_t *mode = json_object_get(bundle->directories, name);

	return mode != NULL ? (int)json_integer_value(mode) : -1;
}

static void
select_parents(struct bundle *bundle)
{
	json_t *parents = json_object();
	char name[BUNDLE_PATH_LEN_MAX + 1];

	for (size_t i = 0; i < bundle->file_count; i++) {
		const char *path = bundle->files[i].path;

		for (const char *at = path; (at = strchr(at, '/')) != NULL; at++) {
			snprintf(
				name, sizeof(name), "%.*s", (int)(at + 1 - path), path);
			json_object_set_new(parents, name,
				json_integer(bundle_directory_mode(bundle, name)));
		}
	}
	json_decref(bundle->directories);
	bundle->directories = parents;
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
	select_parents(bundle);
}

const struct bundle_file *
bundle_find(const struct bundle *bundle, const char *path)
{
	if (bundle->file_count == 0)
		return NULL;
	return bsearch(path, bundle->files, bundle->file_count, sizeof(*bundle->files),
		compare_path);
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

bool
bundle_occupies(const struct bundle *bundle, const char *path)
{
	char *directory = mem_format("%s/", path);
	bool is_parent = json_object_get(bundle->directories, directory) != NULL;

	free(directory);
	return is_parent || bundle_find(bundle, path) != NULL ||
	       has_file_as_parent(bundle, path);
}

static bool
has_links(const struct bundle *bundle)
{
	for (size_t i = 0; i < bundle->file_count; i++)
		if (bundle->files[i].is_link)
			return true;
	return false;
}

/* The rest of the target must equal a path of the bundle, so it has no further dots. */
bool
bundle_contains_target(const struct bundle *bundle, const struct bundle_file *link)
{
	const char *target = link->content;
	char directory[BUNDLE_PATH_LEN_MAX + 1];

	snprintf(directory, sizeof(directory), "%.*s",
		(int)file_name_parent_len(link->path), link->path);
	if (strncmp(target, "./", 2) == 0)
		target += 2;
	for (; strncmp(target, "../", 3) == 0 && directory[0] != '\0'; target += 3)
		directory[file_name_parent_len(directory)] = '\0';

	char *path = mem_format("%s%s", directory, target);
	const struct bundle_file *file = bundle_find(bundle, path);

	free(path);
	return file != NULL && !file->is_link;
}

bool
bundle_directory_equal(const struct bundle *a, const struct bundle *b, const char *name)
{
	int a_mode = bundle_directory_mode(a, name);
	int b_mode = bundle_directory_mode(b, name);

	return a_mode < 0 || b_mode < 0 ? (a_mode & b_mode & 0755) == 0755
					: a_mode == b_mode;
}

bool
bundle_file_equal(const struct bundle_file *a, const struct bundle_file *b)
{
	return strcmp(a->path, b->path) == 0 && a->mode == b->mode &&
	       a->is_link == b->is_link &&
	       bytes_equal(bytes_of(a->content, a->len), bytes_of(b->content, b->len));
}

bool
bundle_has_same_files(const struct bundle *a, const struct bundle *b, unsigned ignored)
{
	const char *name;
	json_t *mode;

	if (a->file_count != b->file_count)
		return false;
	for (size_t i = 0; i < a->file_count; i++) {
		struct bundle_file file = b->files[i];

		file.mode = (file.mode & ~ignored) | (a->files[i].mode & ignored);
		if (!bundle_file_equal(&a->files[i], &file))
			return false;
	}
	json_object_foreach(a->directories, name, mode)
	{
		int difference =
			(int)json_integer_value(mode) ^ bundle_directory_mode(b, name);

		if (!bundle_directory_equal(a, b, name) &&
			((unsigned)difference & ~ignored) != 0)
			return false;
	}
	return true;
}

static json_t *
encode_files(const struct bundle *bundle)
{
	json_t *files = json_array();

	for (size_t i = 0; i < bundle->file_count; i++) {
		const struct bundle_file *file = &bundle->files[i];
		json_t *item = json_pack("{ss}", "path", file->path);

		if (file->is_link) {
			json_object_set_new(item, "link", json_string(file->content));
		} else {
			json_object_set_new(
				item, "mode", json_sprintf("%04o", file->mode));
			item_put_value(item, bytes_of(file->content, file->len));
		}
		json_array_append_new(files, item);
	}
	return files;
}

static json_t *
encode_directories(const struct bundle *bundle)
{
	json_t *directories = json_array();
	const char *name;
	json_t *mode;

	json_object_foreach(bundle->directories, name, mode)
	{
		if (json_integer_value(mode) >= 0)
			json_array_append_new(directories,
				json_pack("{ss% so}", "path", name, strlen(name) - 1,
					"mode",
					json_sprintf("%04o",
						(unsigned)json_integer_value(mode))));
	}
	return directories;
}

struct sha256
bundle_hash_files(const struct bundle *bundle)
{
	json_auto_t *files = encode_files(bundle);
	char *text = json_dumps(files, JSON_COMPACT);
	struct sha256 digest = sha256_compute(bytes_of_string(text));

	free(text);
	return digest;
}

char *
bundle_encode(struct bundle *bundle, const char *name)
{
	json_auto_t *document = json_pack("{si ss ss ss ss so so}", "format",
		has_links(bundle) ? RELEASE_FORMAT_LINKS : RELEASE_FORMAT, "name", name,
		"author", bundle->author, "time", bundle->time, "message",
		bundle->message, "files", encode_files(bundle), "directories",
		encode_directories(bundle));
	char *text = json_dumps(document, JSON_COMPACT);

	assert(text != NULL);
	bundle->digest = sha256_compute(bytes_of_string(text));
	return text;
}

static const char *
read_mode(const json_t *item, unsigned *ret_mode)
{
	const char *mode = field_text(item, "mode");

	if (mode[0] != '0' || strspn(mode, "01234567") != 4 || mode[4] != '\0')
		return "a mode is not from 0000 to 0777";
	*ret_mode = (unsigned)strtoul(mode, NULL, 8);
	return NULL;
}

static const char *
read_file(struct bundle *bundle, const json_t *item, bool may_be_link)
{
	const char *path = field_text(item, "path");
	const char *error = bundle_check_path(path);
	bool has_text = json_object_get(item, "value") != NULL;
	bool has_base64 = json_object_get(item, "value_b64") != NULL;
	unsigned mode = 0;
	void *content;
	size_t len;

	if (error == NULL && may_be_link && !has_text && !has_base64)
		return bundle_add_link(bundle, path, field_text(item, "link"));
	if (error == NULL)
		error = read_mode(item, &mode);
	if (error != NULL)
		return error;
	if (has_text == has_base64 || !item_value(item, &content, &len))
		return "a file has no valid content";
	bundle_add(bundle, path, mode, content, len);
	return NULL;
}

static const char *
read_directories(struct bundle *bundle, const json_t *directories)
{
	for (size_t i = 0; i < json_array_size(directories); i++) {
		const json_t *item = json_array_get(directories, i);
		unsigned mode = 0;
		const char *error = read_mode(item, &mode);

		if (error != NULL)
			return error;
		bundle_add_directory(bundle, field_text(item, "path"), mode);
	}
	return NULL;
}

static const char *
read_files(struct bundle *bundle, const json_t *document)
{
	const json_t *files = json_object_get(document, "files");
	bool may_have_links = field_count(document, "format") >= RELEASE_FORMAT_LINKS;

	if (!json_is_array(files))
		return "it has no list of files";
	for (size_t i = 0; i < json_array_size(files); i++) {
		const char *error =
			read_file(bundle, json_array_get(files, i), may_have_links);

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

	json_auto_t *document = layout_parse(text);
	const char *error = layout_check(document, name, RELEASE_FORMAT_LINKS);

	if (error == NULL)
		error = read_directories(
			&bundle, json_object_get(document, "directories"));
	if (error == NULL)
		error = read_files(&bundle, document);
	if (error != NULL) {
		bundle_fini(&bundle);
		return error;
	}
	bundle.author = mem_copy_string(field_text(document, "author"));
	bundle.time = mem_copy_string(field_text(document, "time"));
	bundle.message = mem_copy_string(field_text(document, "message"));
	bundle.text = mem_copy(text.data, text.len);
	bundle.text_len = text.len;
	*ret_bundle = bundle;
	return NULL;
}
