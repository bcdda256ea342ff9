/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/types.h>

#include "base/err.h"
#include "storage/storage.h"

struct key_comments;
struct keyring;

/*
 * The file with the keys of the cluster: one in each line, as in seal/keyring.h, in the
 * syntax of format/key_text.h. The daemon writes it with mode 0600.
 *
 * On an error `reason` gets a sentence for operators that says what to do.
 */

/* The values of security.key_file_permissions. */
enum key_file_permissions {
	KEY_FILE_STRICT,  /* the owner, and read access for the group of root's file */
	KEY_FILE_RELAXED, /* anything but world-writable */
};

struct key_file {
	const char *path;
	enum key_file_permissions permissions;
	uid_t uid;                          /* of the daemon */
	struct key_comments **ret_comments; /* NULL if they are not wanted */
};

/* Adds the keys in the file to the keyring. Returns ERR_NOT_FOUND if there is no file,
 * ERR_INVALID if it has no keys or the wrong owner or mode, ERR_IO or ERR_DENIED if it
 * cannot be read. With ERR_OK, `reason` is empty or a warning. */
enum err key_file_read(const struct key_file *file, struct keyring *keyring,
	char reason[STORAGE_REASON_SIZE]);

/* Adds the keys in the text of such a file, which `path` names for messages. Returns
 * ERR_INVALID if there are none, or something else. */
enum err key_file_parse(const char *text, const char *path, struct keyring *keyring,
	char reason[STORAGE_REASON_SIZE]);

/* Returns the text of a file with these keys, to be freed with sodium_free().
 * `comments` may be NULL. */
char *key_file_text(const struct keyring *keyring, const struct key_comments *comments);
