/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

/* The extended attributes that control access: ACLs and the SELinux label. */
#define FILE_ACCESS_ATTRIBUTE_COUNT 4

/* Who may use a file or directory. */
struct file_access {
	mode_t mode; /* without the file type */
	uid_t uid;
	gid_t gid;
	struct {
		uint8_t *data; /* NULL if the file lacks it */
		size_t len;
	} attributes[FILE_ACCESS_ATTRIBUTE_COUNT];
};

/* The parts that the user has chosen; each is -1 otherwise. */
struct access_choice {
	int mode;
	uid_t uid;
	gid_t gid;
};

#define ACCESS_NOT_CHOSEN ((struct access_choice){-1, (uid_t) - 1, (gid_t) - 1})

/* Does nothing for NULL. */
void file_access_free(struct file_access *access);

/* Reads the access of an open file. With `fd` -1, for a file that cannot be opened, the
 * group gets none: its bits may be the mask of an ACL. */
struct file_access *file_access_read(int fd, const struct stat *status);

/* Returns the access for a file that replaces the symbolic link `path`: that of the
 * target, less what the target's directories withhold. NULL if it is no regular file.
 */
struct file_access *file_access_of_link(const char *path);

/* Gives an open file `access`, unless that is NULL, and then `choice`. Returns false
 * with errno set if that fails. */
bool file_access_apply(
	int fd, const struct file_access *access, struct access_choice choice);

/* Gives an open file the access of the one that it is to replace: `name` in
 * `directory`, or with the name "" the open file `directory` itself. The owner and
 * group may stay as they are only if that changes no reader. Returns false with
 * errno set if that fails, or if there is no such regular file. */
bool file_access_keep(int fd, int directory, const char *name);

#define FILE_ACCESS_ADVICE                                                       \
	"its owner and permissions cannot be kept; run as its owner and in its " \
	"group, or remove it"

mode_t file_access_umask(void);

/* Whether a new file or directory in `parent` would get this access anyway, if it never
 * gets the permissions `withheld`. A more private one never counts, since the umask or
 * the choice may change. */
bool file_access_is_default(const struct file_access *access, bool is_directory,
	const struct file_access *parent, struct access_choice choice, mode_t withheld);

bool access_choice_is_met(struct access_choice choice, const struct stat *status);

/* Describes what a choice changes, as in "mode from 0600 to 0644"; free() it. Returns
 * NULL if it is met. */
char *access_choice_describe(struct access_choice choice, const struct stat *status);

/* Whether a file or directory has a POSIX ACL. */
bool file_access_has_acl(const char *directory, const char *name);

/* Returns one word without spaces; free() it. */
char *file_access_format(const struct file_access *access);

/* Reads that word. Returns NULL if it is NULL or malformed. */
struct file_access *file_access_parse(const char *text);
