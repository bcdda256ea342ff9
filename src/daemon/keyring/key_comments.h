/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct keyring;

/*
 * The comments of a key file, kept for when the daemon rewrites it. A comment beside or
 * above a key is removed with that key, except for the heading of the file. Those below
 * the last key join the heading. They are written on lines of their own.
 */

/* In bytes, with line ends. Comments beyond it are dropped, so that the file stays
 * below its maximum size. */
#define KEY_COMMENTS_SIZE_MAX ((size_t)32 * 1024)

/* In protected memory, since a key may have been commented out. */
struct key_comments;

/* Collects the comments of a text whose keys are in the keyring. */
struct key_comments *key_comments_new(const char *text, const struct keyring *keyring);
void key_comments_free(struct key_comments *comments);

/* Writes the lines of the key with this name, or for 0 the heading, without a NUL.
 * Returns their length. `comments` may be NULL. */
size_t key_comments_write(const struct key_comments *comments, uint64_t name, char *to);
