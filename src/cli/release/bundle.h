/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "format/sha256.h"

/*
 * The files of a release, with its author, time and message. A bundle is untrusted
 * input. In one that has been accepted, every path stays within the directory, is
 * unique and is not the parent of another, and modes have only permission bits.
 */

#define BUNDLE_MESSAGE_LEN_MAX 1024
#define BUNDLE_PATH_LEN_MAX 1024
#define BUNDLE_DEPTH_MAX 32

struct bundle_file {
	char *path;
	unsigned mode;
	void *content;
	size_t len;
};

/* All zero is a bundle without files. */
struct bundle {
	struct sha256 digest; /* set by bundle_parse() and bundle_encode() */
	void *text;           /* what bundle_parse() has read; otherwise NULL */
	size_t text_len;
	char *author;
	char *time;
	char *message;
	struct bundle_file *files; /* sorted by path, after bundle_sort() */
	size_t file_count;
	size_t files_size;
};

/* Leaves the bundle all zero. */
void bundle_fini(struct bundle *bundle);

/* Returns NULL if a bundle can have this path, or else the reason. */
const char *bundle_check_path(const char *path);

/* Adds a file, and takes over `content`. */
void bundle_add(struct bundle *bundle, const char *path, unsigned mode, void *content,
	size_t len);
void bundle_sort(struct bundle *bundle);

/* Returns NULL if there is no such file. */
const struct bundle_file *bundle_find(const struct bundle *bundle, const char *path);

bool bundle_file_equal(const struct bundle_file *a, const struct bundle_file *b);
bool bundle_has_same_files(const struct bundle *a, const struct bundle *b);

/* Returns the value of its key; free() it. The three texts must be set, in UTF-8. */
char *bundle_encode(struct bundle *bundle, const char *name);

/* Reads the value of the key for `name` and `digest`, which is NULL for any. Returns
 * NULL, or what is wrong.
 */
const char *bundle_parse(struct bytes text, const char *name,
	const struct sha256 *digest, struct bundle *ret_bundle);
