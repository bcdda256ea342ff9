/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/bytes.h"
#include "client/rumor.h"

/*
 * A folder of files that a command keeps, beside others that it leaves alone. It knows
 * its own, also after a restart, by a list in the hidden file .rumor-mirror: their
 * names and inodes. So a file that somebody else has put in place of one is not taken
 * for it. The list also has the source of each file: the id of the node's state in
 * which its key was last seen.
 *
 * A name is a path below the folder. Nothing outside is ever touched: symbolic links
 * are not followed, and names that lead elsewhere are refused.
 */
struct folder {
	const char *path;
	bool overwrites; /* may be set: somebody else's files are replaced, too */
	int fd;
	int list;          /* descriptor of the list, which is locked */
	json_t *made;      /* the inode of each file, and of each subfolder with a slash
			      after its name */
	json_t *sources;   /* the source of each name in `made` */
	json_t *source;    /* of what is written now */
	size_t line_count; /* of the list; for each name the last one counts */
};

/* Opens a folder, and makes it if there is none. Only one process can have it open. A
 * failure is reported. Call folder_close() only after success. */
enum rumor_result folder_open(struct folder *folder, const char *path);
void folder_close(struct folder *folder);

/* Whether a file can have this name: it leads to a place below the folder, and not to
 * the list. */
bool folder_can_have(const char *name);

/* Whether the folder has made a file or subfolder of this name. */
bool folder_has(const struct folder *folder, const char *name);
bool folder_has_subfolder(const struct folder *folder, const char *name);

/* Sets the source of the files that are written or adopted from now on. False, with
 * errno set, if the disk fails. */
bool folder_set_source(struct folder *folder, const char *source);

/* Returns the source of a file; "" if none is recorded. */
const char *folder_source_of(const struct folder *folder, const char *name);

/* Gives a file of the folder the current source; does nothing for other names. Fails
 * like folder_set_source(). */
bool folder_adopt(struct folder *folder, const char *name);

/* Makes a file or replaces it whole. Sets `*ret_is_new` unless it has this content. If
 * there can be no such file, or somebody else's is there with another content, returns
 * RUMOR_REFUSED, or if the disk fails RUMOR_INVALID; both with errno set, to EEXIST for
 * somebody else's file. */
enum rumor_result folder_put(struct folder *folder, const char *name,
	struct bytes content, bool *ret_is_new);

/* Removes a file and the subfolders that are empty then, if they belong to the folder.
 * Results are those of folder_put(). */
enum rumor_result folder_remove(struct folder *folder, const char *name);
