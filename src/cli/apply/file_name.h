/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/*
 * Names are paths below the applier's directory. The name of a subdirectory ends with a
 * slash. Symbolic links are never followed, so no valid name leads outside.
 */

/* The applier's own files begin with this. */
#define FILE_NAME_RESERVED ".rumor-mirror"

/* Whether a path can name a file: it is relative and not reserved, and has no newline
 * and no component that is empty, "." or "..". */
bool file_name_is_valid(const char *name);

/* The same, but the name may also be that of a subdirectory. */
bool file_name_is_valid_entry(const char *name);

bool file_name_is_directory(const char *name);

/* Returns the length of the parent's name, with its slash; 0 at the top. */
size_t file_name_parent_len(const char *name);

/* Opens the parents of names, and keeps the last one open for the next name. */
struct parent {
	int root;
	int fd;     /* -1 if there is none */
	char *name; /* of `fd` */
	char *leaf; /* the last component of the last name, without a slash */
};

void parent_init(struct parent *parent, int root);

/* Closes what is open, and preserves errno. The struct can be used again. */
void parent_close(struct parent *parent);

/* Sets `fd` and `leaf` for a name. Returns false with errno set if that fails. */
bool parent_open(struct parent *parent, const char *name);
