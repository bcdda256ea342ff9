/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/tree.h"

/* A file that a directory should have, or the removal of one. */
struct file {
	struct tree_node node;
	struct bytes content; /* followed by a NUL */
	int mode;             /* -1 for any */
	bool is_removal;
	bool is_link;       /* a symbolic link, whose content is its target */
	bool is_foreign;    /* the host's own file, to which no option applies */
	bool is_given_up;   /* it is no longer owned once it is in place */
	const char *access; /* of a foreign file, from file_access_format(); or "" */
	int refusal;        /* the errno last reported for why it cannot exist, or 0 */
	uint64_t signature; /* of its inode when that was last found correct, or 0 */
	char name[];
};

/* Returns a file with a copy of the content; free() it. */
struct file *file_new(const char *name, struct bytes content, int mode);
struct file *file_new_foreign(
	const char *name, struct bytes content, int mode, const char *access);
struct file *file_new_removal(const char *name);

/* Files in the order of their names. The set owns them. */
struct file_set {
	struct tree tree;
};

void file_set_init(struct file_set *set);

/* Frees all files. The set can be used again. */
void file_set_clear(struct file_set *set);

/* Adds a file in place of one with the same name. */
void file_set_put(struct file_set *set, struct file *file);

/* Removes a file, which then belongs to the caller. Returns it. */
struct file *file_set_take(struct file_set *set, struct file *file);

/* These return NULL if there is no such file. */
struct file *file_set_find(const struct file_set *set, const char *name);
struct file *file_set_first(const struct file_set *set);
struct file *file_set_next(const struct file *file);

/* Returns the first file whose name begins with `prefix` and, unless `after` is NULL,
 * follows that file. */
struct file *file_set_next_below(
	const struct file_set *set, const char *prefix, const struct file *after);
