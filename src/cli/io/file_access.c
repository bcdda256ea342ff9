/* SPDX-License-Identifier: MIT */
#include "cli/io/file_access.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"

enum attribute {
	ACL,
	DEFAULT_ACL,
	NFS4_ACL,
	SELINUX_LABEL
};

static const char *const attribute_names[FILE_ACCESS_ATTRIBUTE_COUNT] = {
	[ACL] = "system.posix_acl_access",
	[DEFAULT_ACL] = "system.posix_acl_default",
	[NFS4_ACL] = "system.nfs4_acl",
	[SELINUX_LABEL] = "security.selinux",
};

void
file_access_free(struct file_access *access)
{
	for (size_t i = 0; access != NULL && i < FILE_ACCESS_ATTRIBUTE_COUNT; i++)
		free(access->attributes[i].data);
	free(access);
}

/* --- reading --- */

static void
read_attribute(struct file_access *access, int fd, size_t index)
{
	ssize_t len = fgetxattr(fd, attribute_names[index], NULL, 0);
	uint8_t *data;

	if (len <= 0)
		return;
	data = mem_new((size_t)len);
	len = fgetxattr(fd, attribute_names[index], data, (size_t)len);
	if (len <= 0) {
		access->mode &= ~(mode_t)S_IRWXG;
		free(data);
		return;
	}
	access->attributes[index].data = data;
	access->attributes[index].len = (size_t)len;
}

struct file_access *
file_access_read(int fd, const struct stat *status)
{
	struct file_access *access = mem_new(sizeof(*access));

	access->mode = status->st_mode & 07777;
	access->uid = status->st_uid;
	access->gid = status->st_gid;
	if (fd < 0)
		access->mode &= ~(mode_t)S_IRWXG;
	else if (flistxattr(fd, NULL, 0) != 0)
		for (size_t i = 0; i < FILE_ACCESS_ATTRIBUTE_COUNT; i++)
			read_attribute(access, fd, i);
	return access;
}

/* Returns the permissions that the directories above `target` grant, except for those
 * that are also above `directory`. Both paths are canonical. Overwrites `target`. */
static mode_t
granted_by_directories(char *target, const char *directory, gid_t gid)
{
	mode_t granted = 0777;
	struct stat status;

	for (char *slash; (slash = strrchr(target, '/')) > target;) {
		size_t len = (size_t)(slash - target);

		*slash = '\0';
		if (strncmp(directory, target, len) == 0 &&
			(directory[len] == '/' || directory[len] == '\0'))
			break;
		if (stat(target, &status) != 0)
			return S_IRWXU;
		if ((status.st_mode & S_IXOTH) == 0) {
			granted &=
				status.st_gid == gid && (status.st_mode & S_IXGRP) != 0
					? S_IRWXU | S_IRWXG
					: S_IRWXU;
		}
	}
	return granted;
}

struct file_access *
file_access_of_link(const char *path)
{
	char *copy = mem_copy_string(path);
	char *directory = realpath(dirname(copy), NULL);
	char *target = realpath(path, NULL);
	struct file_access *access = NULL;
	struct stat status;

	if (directory != NULL && target != NULL && stat(target, &status) == 0 &&
		S_ISREG(status.st_mode)) {
		int fd = open(target, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

		access = file_access_read(fd, &status);
		access->mode &= granted_by_directories(target, directory, access->gid);
		/* The label belongs to the target's location. */
		free(access->attributes[SELINUX_LABEL].data);
		access->attributes[SELINUX_LABEL].data = NULL;
		if (fd >= 0)
			close(fd);
	}
	free(copy);
	free(directory);
	free(target);
	return access;
}

/* --- writing --- */

static bool
apply_attribute(int fd, const struct file_access *access, size_t index)
{
	const char *name = attribute_names[index];

	if (access->attributes[index].data == NULL) {
		/* The file may have inherited an ACL. */
		return index > DEFAULT_ACL || fgetxattr(fd, name, NULL, 0) <= 0 ||
		       fremovexattr(fd, name) == 0;
	}
	/* A policy or a mount option may forbid relabelling. */
	return fsetxattr(fd, name, access->attributes[index].data,
		       access->attributes[index].len, 0) == 0 ||
	       index == SELINUX_LABEL;
}

bool
file_access_apply(int fd, const struct file_access *access, struct access_choice choice)
{
	if (access != NULL) {
		choice.mode = choice.mode >= 0 ? choice.mode : (int)access->mode;
		choice.uid = choice.uid != (uid_t)-1 ? choice.uid : access->uid;
		choice.gid = choice.gid != (gid_t)-1 ? choice.gid : access->gid;
	}
	if ((choice.uid != (uid_t)-1 || choice.gid != (gid_t)-1) &&
		fchown(fd, choice.uid, choice.gid) != 0)
		return false;
	for (size_t i = 0; access != NULL && i < FILE_ACCESS_ATTRIBUTE_COUNT; i++)
		if (!apply_attribute(fd, access, i))
			return false;
	return choice.mode < 0 || fchmod(fd, (mode_t)choice.mode) == 0;
}

/* Drops an owner or group that the file cannot get, if that changes no reader. */
static void
relax_owner(int fd, struct file_access *access)
{
	mode_t readers = access->mode & 0444;

	if (access->attributes[ACL].data != NULL ||
		access->attributes[NFS4_ACL].data != NULL)
		return;
	if (readers == 0444 && fchown(fd, access->uid, (gid_t)-1) != 0)
		access->uid = (uid_t)-1;
	if ((readers == 0444 || (access->mode & 0077) == 0) &&
		fchown(fd, (uid_t)-1, access->gid) != 0)
		access->gid = (gid_t)-1;
}

bool
file_access_keep(int fd, int directory, const char *name)
{
	struct stat status;

	if (fstatat(directory, name, &status, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW) != 0)
		return false;
	if (!S_ISREG(status.st_mode)) {
		errno = EINVAL;
		return false;
	}

	/* Closing a second descriptor would release the caller's fcntl(2) lock. */
	int former = name[0] == '\0'
			     ? directory
			     : openat(directory, name,
				       O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct file_access *access = file_access_read(former, &status);

	if (name[0] != '\0' && former >= 0)
		close(former);
	relax_owner(fd, access);

	bool is_kept = file_access_apply(fd, access, ACCESS_NOT_CHOSEN);

	file_access_free(access);
	return is_kept;
}

/* --- comparing --- */

mode_t
file_access_umask(void)
{
	mode_t mask = umask(0);

	umask(mask);
	return mask;
}

bool
file_access_is_default(const struct file_access *access, bool is_directory,
	const struct file_access *parent, struct access_choice choice, mode_t withheld)
{
	mode_t inherited = parent->mode & S_ISGID;
	mode_t mode = (is_directory ? 0777 | inherited : 0666) & ~file_access_umask() &
		      ~withheld;

	return access->attributes[ACL].data == NULL &&
	       access->attributes[DEFAULT_ACL].data == NULL &&
	       access->attributes[NFS4_ACL].data == NULL &&
	       parent->attributes[DEFAULT_ACL].data == NULL &&
	       (choice.mode >= 0 || access->mode == mode) &&
	       ((access->mode | withheld) & 0044) == 0044 &&
	       (choice.uid != (uid_t)-1 || access->uid == geteuid()) &&
	       (choice.gid != (gid_t)-1 ||
		       access->gid == (inherited != 0 ? parent->gid : getegid()));
}

bool
access_choice_is_met(struct access_choice choice, const struct stat *status)
{
	return (choice.mode < 0 || (mode_t)choice.mode == (status->st_mode & 07777)) &&
	       (choice.uid == (uid_t)-1 || choice.uid == status->st_uid) &&
	       (choice.gid == (gid_t)-1 || choice.gid == status->st_gid);
}

char *
access_choice_describe(struct access_choice choice, const struct stat *status)
{
	mode_t old_mode = status->st_mode & 07777;
	uid_t uid = choice.uid != (uid_t)-1 ? choice.uid : status->st_uid;
	gid_t gid = choice.gid != (gid_t)-1 ? choice.gid : status->st_gid;
	char *mode = NULL;

	if (choice.mode >= 0 && (mode_t)choice.mode != old_mode)
		mode = mem_format(
			"mode from %04o to %04o", old_mode, (mode_t)choice.mode);
	if (uid == status->st_uid && gid == status->st_gid)
		return mode;

	char *text = mem_format("owner and group from %u:%u to %u:%u%s%s",
		status->st_uid, status->st_gid, uid, gid,
		mode != NULL ? ", and its " : "", mode != NULL ? mode : "");

	free(mode);
	return text;
}

bool
file_access_has_acl(const char *directory, const char *name)
{
	char *path = mem_format("%s/%s", directory, name);
	bool has_acl = lgetxattr(path, attribute_names[ACL], NULL, 0) > 0;

	free(path);
	return has_acl;
}

/* --- as text: MODE:UID:GID, then a colon and base64 for each attribute --- */

char *
file_access_format(const struct file_access *access)
{
	char *text = mem_format("%o:%u:%u", (unsigned)access->mode,
		(unsigned)access->uid, (unsigned)access->gid);

	for (size_t i = 0; i < FILE_ACCESS_ATTRIBUTE_COUNT; i++) {
		const uint8_t *data = access->attributes[i].data;
		size_t len = data != NULL ? access->attributes[i].len : 0;
		size_t at = strlen(text);
		size_t end = at + 1 + base64_encoded_len(len);

		text = mem_resize(text, end + 1, 1);
		text[at] = ':';
		base64_encode(bytes_of(data, len), text + at + 1);
	}
	return text;
}

/* These read one field and the colon after it, and return the rest or NULL. */

static const char *
parse_number(const char *text, int base, unsigned long *ret_number)
{
	char *end = NULL;

	if (text != NULL)
		*ret_number = strtoul(text, &end, base);
	return end != NULL && end != text && *end == ':' ? end + 1 : NULL;
}

static const char *
parse_attribute(const char *text, struct file_access *access, size_t index)
{
	size_t len = strcspn(text, ":");

	if (len > 0) {
		access->attributes[index].data = mem_new(len);
		if (base64_decode(bytes_of(text, len), access->attributes[index].data,
			    &access->attributes[index].len) != ERR_OK)
			return NULL;
	}
	return text + len + (text[len] == ':');
}

struct file_access *
file_access_parse(const char *text)
{
	unsigned long mode = 0;
	unsigned long uid = 0;
	unsigned long gid = 0;
	struct file_access *access;

	text = parse_number(
		parse_number(parse_number(text, 8, &mode), 10, &uid), 10, &gid);
	if (text == NULL)
		return NULL;
	access = mem_new(sizeof(*access));
	access->mode = (mode_t)mode & 07777;
	access->uid = (uid_t)uid;
	access->gid = (gid_t)gid;
	for (size_t i = 0; text != NULL && i < FILE_ACCESS_ATTRIBUTE_COUNT; i++)
		text = parse_attribute(text, access, i);
	if (text != NULL)
		return access;
	file_access_free(access);
	return NULL;
}
