/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/text.h"
#include "daemon/keyring/key_comments.h"
#include "format/key_text.h"
#include "os/text_file.h"
#include "seal/keyring.h"
#include "storage/folder.h"

/* Larger than any file that is meant to have keys. */
#define FILE_SIZE_MAX ((size_t)64 * 1024)

static const char heading[] = "# Anyone who has one of these keys has full access to "
			      "the cluster. See rumord(8).\n";

/* --- reading --- */

/* Root may let a group read a file that it owns. */
static enum err
check_rights(int fd, const struct key_file *file, char *reason)
{
	const char *path = file->path;
	struct stat status;

	if (fstat(fd, &status) != 0)
		return explain_errno(reason, "stat the key file", path);
	if (!S_ISREG(status.st_mode)) {
		explain(reason, "the key file %s is not a regular file", path);
		return ERR_INVALID;
	}
	if (status.st_uid != 0 && status.st_uid != file->uid) {
		explain(reason,
			"the key file %s is owned by another user (uid %ju), who can "
			"read the keys; run: chown %ju %s",
			path, (uintmax_t)status.st_uid, (uintmax_t)file->uid, path);
		return ERR_INVALID;
	}
	if ((status.st_mode & S_IWOTH) != 0) {
		explain(reason,
			"the key file %s is world-writable (mode %04o); if nobody has "
			"changed or read it, run: chmod 600 %s",
			path, (unsigned)status.st_mode & 07777, path);
		return ERR_INVALID;
	}
	if (file->permissions == KEY_FILE_STRICT &&
		(status.st_mode & (status.st_uid == 0 ? 0027 : 0077)) != 0) {
		explain(reason,
			"the key file %s is accessible to other users (mode %04o); for "
			"a secret mounted in a container, set "
			"security.key_file_permissions = relaxed; otherwise, if nobody "
			"has accessed it, run: chown %ju %s; chmod 600 %s",
			path, (unsigned)status.st_mode & 07777, (uintmax_t)file->uid,
			path, path);
		return ERR_INVALID;
	}
	return ERR_OK;
}

/* The reason never quotes the entry, which may be a valid key with a typo. */
static enum err
read_entry(struct keyring *keyring, const struct key_entry *entry, const char *path,
	char *reason)
{
	const char *why;
	enum err err = keyring_read(keyring, bytes_of_string(entry->words), &why);
	unsigned line = entry->first_line;

	if (err == ERR_INVALID && strchr(entry->words, ';') != NULL)
		explain(reason, "%s:%u: unexpected `;` (comments begin with `#`)", path,
			line);
	else if (err == ERR_INVALID && strchr(entry->words, '$') != NULL)
		explain(reason,
			"%s:%u: variables such as `${NAME}` are not expanded here",
			path, line);
	else if (err == ERR_INVALID)
		explain(reason, "%s:%u: invalid cluster key: %s", path, line, why);
	else if (err == ERR_DUPLICATE)
		explain(reason, "%s:%u: duplicate cluster key", path, line);
	else if (err == ERR_TOO_LARGE)
		explain(reason, "%s:%u: more than %d cluster keys", path, line,
			KEY_COUNT_MAX);
	return err == ERR_OK ? ERR_OK : ERR_INVALID;
}

enum err
key_file_parse(const char *text, const char *path, struct keyring *keyring,
	char reason[STORAGE_REASON_SIZE])
{
	struct key_text entries = {.at = text};
	struct key_entry entry;
	enum err err = ERR_OK;

	while (err == ERR_OK && key_text_next(&entries, &entry))
		err = read_entry(keyring, &entry, path, reason);
	sodium_memzero(&entry, sizeof(entry));
	if (err == ERR_OK && keyring_count(keyring) == 0) {
		explain(reason, "no cluster key in %s", path);
		err = ERR_INVALID;
	}
	return err;
}

/* Version 0.2 ignored the rest of a line after a CR, and the rest of the file after a
 * NUL or FILE_SIZE_MAX. */
static bool
parse_as_0_2(const struct text *text, struct keyring *keyring)
{
	const char *why;

	if (text->has_bom)
		return false;
	for (const char *at = text->data; *at != '\0';) {
		struct bytes line = bytes_of(at, strcspn(at, "\n"));
		size_t blank = strspn(at, " \t\r");

		if (blank < line.len && at[blank] != '#' &&
			keyring_read(keyring, line, &why) != ERR_OK)
			return false;
		at += line.len + (at[line.len] == '\n');
	}
	return keyring_count(keyring) > 0;
}

static enum err
parse_file(const struct text *text, const char *path, struct keyring *keyring,
	char *reason)
{
	struct keyring *trial = keyring_copy(keyring);
	char why[STORAGE_REASON_SIZE];
	enum err err = ERR_INVALID;

	if (text->error != NULL)
		explain(why, "%s", text->error);
	else
		err = key_file_parse(text->data, path, trial, why);
	if (err == ERR_OK) {
		keyring_replace(keyring, trial);
	} else if (parse_as_0_2(text, keyring)) {
		explain(reason,
			"%s; ignoring that part of the file, as version 0.2 did", why);
		err = ERR_OK;
	} else {
		explain(reason, "%s; fix the file, or copy it from another member",
			why);
	}
	keyring_free(trial);
	return err;
}

static enum err
read_open(int fd, const struct key_file *file, struct keyring *keyring, char *reason)
{
	struct text text;
	enum err err = text_read(&text, fd, file->path, FILE_SIZE_MAX);

	/* Only the keys matter, and a rewritten file keeps comments in any encoding. */
	if (err == ERR_INVALID) {
		free(text.error);
		text.error = NULL;
	}
	if (err == ERR_IO)
		explain(reason, "cannot read the key file %s", text.error);
	else
		err = parse_file(&text, file->path, keyring, reason);
	keyring_keep(keyring);
	if (err == ERR_OK && keyring_best(keyring) == NULL) {
		explain(reason,
			"all keys in %s are marked spare; remove that word from the "
			"key that the cluster uses",
			file->path);
		err = ERR_INVALID;
	}
	if (err == ERR_OK && file->ret_comments != NULL)
		*file->ret_comments = key_comments_new(text.data, keyring);
	text_fini(&text);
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
		snprintf(reason + len, STORAGE_REASON_SIZE - len, "; run: chown %ju %s",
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

	reason[0] = '\0';
	if (fd < 0 && errno == ENOENT) {
		explain(reason, "the key file %s does not exist", path);
		return ERR_NOT_FOUND;
	}
	if (fd < 0)
		return explain_closed(file, reason);
	err = check_rights(fd, file, reason);
	if (err == ERR_OK)
		err = read_open(fd, file, keyring, reason);
	close(fd);
	return err;
}

/* --- writing --- */

char *
key_file_text(const struct keyring *keyring, const struct key_comments *comments)
{
	char *text = sodium_malloc(sizeof(heading) + KEY_COMMENTS_SIZE_MAX + 1 +
				   KEY_COUNT_MAX * KEY_TEXT_SIZE);
	size_t len;

	if (text == NULL)
		abort();
	len = key_comments_write(comments, 0, text);
	if (len == 0) {
		len = strlen(heading);
		memcpy(text, heading, len);
	}
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);
		size_t comment_len =
			key_comments_write(comments, key->name, text + len);

		/* An empty line ends the heading. */
		if (i == 0 && comment_len > 0) {
			memmove(text + len + 1, text + len, comment_len);
			text[len++] = '\n';
		}
		len += comment_len;
		key_format(key, text + len);
		len += strlen(text + len);
		text[len++] = '\n';
	}
	text[len] = '\0';
	return text;
}
