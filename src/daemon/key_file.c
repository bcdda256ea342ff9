/* SPDX-License-Identifier: MIT */
#include "daemon/key_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <sodium.h>

#include "base/bytes.h"
#include "seal/keyring.h"
#include "storage/folder.h"

/* Larger than any file that is meant to have keys. */
#define FILE_SIZE_MAX ((size_t)64 * 1024)

static const char heading[] = "# Who holds a key of this file can enter the cluster, "
			      "read and write. See rumord(8).\n";

/* --- reading --- */

/* Root may let a group read a file that it owns. */
static enum err
check_rights(int fd, const struct key_file *file, char *reason)
{
	const char *path = file->path;
	struct stat status;

	if (fstat(fd, &status) != 0)
		return explain_errno(reason, "look at the key file", path);
	if (!S_ISREG(status.st_mode)) {
		explain(reason, "the key file %s is not a file", path);
		return ERR_INVALID;
	}
	if (status.st_uid != 0 && status.st_uid != file->uid) {
		explain(reason,
			"the key file %s belongs to another user (uid %ju), who knows "
			"the keys; use: chown %ju %s",
			path, (uintmax_t)status.st_uid, (uintmax_t)file->uid, path);
		return ERR_INVALID;
	}
	if ((status.st_mode & S_IWOTH) != 0) {
		explain(reason,
			"the key file %s is world-writable (mode %04o); if nobody "
			"changed or read it, use: chmod 600 %s",
			path, (unsigned)status.st_mode & 07777, path);
		return ERR_INVALID;
	}
	if (file->permissions == KEY_FILE_STRICT &&
		(status.st_mode & (status.st_uid == 0 ? 0027 : 0077)) != 0) {
		explain(reason,
			"others can read or write the key file %s (mode %04o); for a "
			"secret mounted in a container, set "
			"security.key_file_permissions = relaxed; otherwise, if nobody "
			"did, use: chown %ju %s; chmod 600 %s",
			path, (unsigned)status.st_mode & 07777, (uintmax_t)file->uid,
			path, path);
		return ERR_INVALID;
	}
	return ERR_OK;
}

static enum err
read_line(struct keyring *keyring, struct bytes line, const char *path, size_t number,
	char *reason)
{
	const char *why;
	enum err err = keyring_read(keyring, line, &why);

	if (err == ERR_INVALID)
		explain(reason, "%s:%zu: this is no key: %s", path, number, why);
	else if (err == ERR_DUPLICATE)
		explain(reason, "%s:%zu: this key is there twice", path, number);
	else if (err == ERR_TOO_LARGE)
		explain(reason, "%s:%zu: there are more than %d keys", path, number,
			KEY_COUNT_MAX);
	return err == ERR_OK ? ERR_OK : ERR_INVALID;
}

enum err
key_file_parse(const char *text, const char *path, struct keyring *keyring,
	char reason[STORAGE_REASON_SIZE])
{
	enum err err = ERR_OK;

	for (size_t number = 1; err == ERR_OK && *text != '\0'; number++) {
		struct bytes line = bytes_of(text, strcspn(text, "\n"));
		size_t blank = strspn(text, " \t\r");

		if (blank < line.len && text[blank] != '#')
			err = read_line(keyring, line, path, number, reason);
		text += line.len + (text[line.len] == '\n');
	}
	if (err == ERR_OK && keyring_count(keyring) == 0) {
		explain(reason, "there is no key in %s", path);
		err = ERR_INVALID;
	}
	return err;
}

static enum err
read_text(struct keyring *keyring, const char *text, const char *path, char *reason)
{
	char why[STORAGE_REASON_SIZE];

	if (key_file_parse(text, path, keyring, why) != ERR_OK) {
		explain(reason,
			"%s; copy the file of another host of the cluster, or remove "
			"it to start with a new key",
			why);
		return ERR_INVALID;
	}
	keyring_keep(keyring);
	if (keyring_best(keyring) != NULL)
		return ERR_OK;
	explain(reason,
		"all keys in %s are spare: remove this word from the line of the one "
		"that the cluster uses",
		path);
	return ERR_INVALID;
}

static enum err
read_open(int fd, const char *path, struct keyring *keyring, char *reason)
{
	char *text;
	ssize_t len;
	enum err err;

	text = sodium_malloc(FILE_SIZE_MAX + 1);
	if (text == NULL)
		abort();
	len = read(fd, text, FILE_SIZE_MAX);
	if (len < 0) {
		err = explain_errno(reason, "read the key file", path);
	} else {
		text[len] = '\0';
		err = read_text(keyring, text, path, reason);
	}
	sodium_free(text);
	return err;
}

/* Root often owns a file that was copied by hand. */
static enum err
explain_closed(const struct key_file *file, char *reason)
{
	const char *path = file->path;
	bool is_denied = errno == EACCES;
	enum err err = explain_errno(reason, "open the key file", path);
	size_t len = strlen(reason);
	struct stat status;

	if (is_denied && stat(path, &status) == 0 && status.st_uid != file->uid)
		snprintf(reason + len, STORAGE_REASON_SIZE - len, "; use: chown %ju %s",
			(uintmax_t)file->uid, path);
	return err;
}

enum err
key_file_read(const struct key_file *file, struct keyring *keyring,
	char reason[STORAGE_REASON_SIZE])
{
	const char *path = file->path;
	/* Something else than a file must not make the daemon wait. */
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	enum err err;

	if (fd < 0 && errno == ENOENT) {
		explain(reason, "there is no key file %s", path);
		return ERR_NOT_FOUND;
	}
	if (fd < 0)
		return explain_closed(file, reason);
	err = check_rights(fd, file, reason);
	if (err == ERR_OK)
		err = read_open(fd, path, keyring, reason);
	close(fd);
	return err;
}

char *
key_file_text(const struct keyring *keyring)
{
	size_t size = sizeof(heading) + KEY_COUNT_MAX * KEY_TEXT_SIZE;
	char *text = sodium_malloc(size);
	size_t len = strlen(heading);

	if (text == NULL)
		abort();
	memcpy(text, heading, sizeof(heading));
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		key_format(keyring_at(keyring, i), text + len);
		len += strlen(text + len);
		memcpy(text + len, "\n", 2);
		len++;
	}
	return text;
}
