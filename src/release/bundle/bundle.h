/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "release/format/sha256.h"

/*
 * The files of a release, with its author, time and message. A bundle is untrusted
 * input. In one that has been accepted, every path stays within the directory, is
 * unique and is not the parent of another, and modes have only permission bits. A
 * symbolic link can have any target; see bundle_contains_target().
 */

#define BUNDLE_MESSAGE_LEN_MAX 1024
#define BUNDLE_PATH_LEN_MAX 1024
#define BUNDLE_DEPTH_MAX 32

struct bundle_file {
	char *path;
	unsigned mode;
	void *content;
	size_t len;
	bool is_link; /* so the content is its target, as a string */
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

	/* The mode of each directory by its name, such as "a/b/"; may be NULL. After
	 * bundle_sort() it has exactly the parents of the files, with -1 for a mode
	 * that is unknown. */
	json_t *directories;
};

/* Leaves the bundle all zero. */
void bundle_fini(struct bundle *bundle);

/* Returns NULL if a bundle can have this path, or else the reason. */
const char *bundle_check_path(const char *path);

/* Adds a file, and takes over `content`. */
void bundle_add(struct bundle *bundle, const char *path, unsigned mode, void *content,
	size_t len);
/* Returns NULL, or why a bundle cannot have this target. */
const char *bundle_add_link(
	struct bundle *bundle, const char *path, const char *target);
void bundle_add_directory(struct bundle *bundle, const char *path, unsigned mode);
void bundle_sort(struct bundle *bundle);

/* Returns NULL if there is no such file. */
const struct bundle_file *bundle_find(const struct bundle *bundle, const char *path);

/* Whether a file at this path would be one of the bundle, a parent of one, or below
 * one.
 */
bool bundle_occupies(const struct bundle *bundle, const char *path);

/* Whether a link leads to a regular file of the bundle, whatever else the host has: its
 * target is relative, and has ".." only at its start. */
bool bundle_contains_target(
	const struct bundle *bundle, const struct bundle_file *link);

/* Returns -1 if it is unknown. */
int bundle_directory_mode(const struct bundle *bundle, const char *name);

/* An unknown mode equals any that lets everybody read. */
bool bundle_directory_equal(
	const struct bundle *a, const struct bundle *b, const char *name);
bool bundle_file_equal(const struct bundle_file *a, const struct bundle_file *b);

/* The modes may differ in the bits `ignored`. */
bool bundle_has_same_files(
	const struct bundle *a, const struct bundle *b, unsigned ignored);

/* Returns a hash of the files alone. */
struct sha256 bundle_hash_files(const struct bundle *bundle);

/* Returns the value of its key; free() it. The three texts must be set, in UTF-8. */
char *bundle_encode(struct bundle *bundle, const char *name);

/* Reads the value of the key for `name` and `digest`, which is NULL for any. Returns
 * NULL, or what is wrong.
 */
const char *bundle_parse(struct bytes text, const char *name,
	const struct sha256 *digest, struct bundle *ret_bundle);
