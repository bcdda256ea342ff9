/* SPDX-License-Identifier: MIT */
#include "cli/io/folder.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/err.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "os/file.h"

#define LIST_NAME ".rumor-mirror"
#define TEMPORARY_NAME ".rumor-mirror.new"

/* A line "INODE NAME" has the source of the last such line before it. Release 0.2 skips
 * these lines. */
#define SOURCE_WORD "state "

/* The list is written anew when it has this many lines more than twice what it needs.
 */
#define STALE_LINE_COUNT 100

#define READ_SIZE 65536

/* Reads a file from its beginning. Returns false if that fails. */
static bool
read_file(int fd, struct buffer *content)
{
	uint8_t data[READ_SIZE];
	ssize_t got;
	off_t at = 0;

	while ((got = pread(fd, data, sizeof(data), at)) > 0) {
		at += got;
		if (buffer_append(content, bytes_of(data, (size_t)got)) != ERR_OK)
			return false;
	}
	return got == 0;
}

/* --- the list --- */

static void
write_source(FILE *stream, const char **last, const char *source)
{
	if (strcmp(*last, source) != 0)
		fprintf(stream, SOURCE_WORD "%s\n", source);
	*last = source;
}

static void
remember_source(struct folder *folder, const char *source)
{
	json_decref(folder->source);
	folder->source = json_string_nocheck(source);
}

static void
remember(struct folder *folder, const char *name, json_int_t inode)
{
	if (inode == 0) {
		json_object_del(folder->made, name);
		json_object_del(folder->sources, name);
	} else {
		json_object_set_new_nocheck(folder->made, name, json_integer(inode));
		json_object_set_nocheck(folder->sources, name, folder->source);
	}
}

/* Writes the list over the old one. After a crash in between there can be lines of
 * both. */
static bool
write_list(struct folder *folder)
{
	char *text = NULL;
	size_t text_len = 0;
	FILE *stream = open_memstream(&text, &text_len);
	const char *source = "";
	const char *name;
	json_t *inode;

	json_object_foreach(folder->made, name, inode)
	{
		write_source(stream, &source, folder_source_of(folder, name));
		fprintf(stream, "%" JSON_INTEGER_FORMAT " %s\n",
			json_integer_value(inode), name);
	}
	write_source(stream, &source, json_string_value(folder->source));
	fclose(stream);

	bool is_done = lseek(folder->list, 0, SEEK_SET) == 0 &&
		       file_write_all(folder->list, bytes_of(text, text_len)) &&
		       ftruncate(folder->list, (off_t)text_len) == 0;

	free(text);
	folder->line_count = json_object_size(folder->made);
	return is_done;
}

/* Notes which inode the folder is about to give to a name; 0 = it has removed it. */
static bool
note(struct folder *folder, const char *name, ino_t inode)
{
	char *line = mem_format("%ju %s\n", (uintmax_t)inode, name);
	bool is_done = file_write_all(folder->list, bytes_of_string(line));

	free(line);
	remember(folder, name, (json_int_t)inode);
	if (++folder->line_count <=
		2 * json_object_size(folder->made) + STALE_LINE_COUNT)
		return is_done;
	return write_list(folder);
}

static bool
is_made(const struct folder *folder, const char *name, const struct stat *there)
{
	const json_t *inode = json_object_get(folder->made, name);

	return inode != NULL && (ino_t)json_integer_value(inode) == there->st_ino;
}

static void
read_lines(struct folder *folder, char *line)
{
	for (char *end; (end = strchr(line, '\n')) != NULL; line = end + 1) {
		char *name;
		json_int_t inode = (json_int_t)strtoumax(line, &name, 10);

		*end = '\0';
		if (strncmp(line, SOURCE_WORD, strlen(SOURCE_WORD)) == 0)
			remember_source(folder, line + strlen(SOURCE_WORD));
		else if (name[0] == ' ' && name[1] != '\0')
			remember(folder, name + 1, inode);
	}
}

/* Locks the list and reads it. */
static enum rumor_result
open_list(struct folder *folder)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
	struct buffer text;

	folder->list = openat(
		folder->fd, LIST_NAME, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (folder->list < 0) {
		return report(RUMOR_INVALID, "cannot write to %s: %s", folder->path,
			strerror(errno));
	}
	/* Unlike with flock(2), a program that is started does not have this lock. */
	if (fcntl(folder->list, F_SETLK, &lock) != 0) {
		return report(RUMOR_CONFLICT, "another rumor mirror is using %s",
			folder->path);
	}
	buffer_init(&text, SIZE_MAX / 2);

	bool is_read = read_file(folder->list, &text) &&
		       buffer_append(&text, bytes_of("", 1)) == ERR_OK;

	if (is_read)
		read_lines(folder, (char *)text.data);
	buffer_fini(&text);
	return is_read && write_list(folder)
		       ? RUMOR_OK
		       : report(RUMOR_INVALID, "cannot read or write %s/%s: %s",
				 folder->path, LIST_NAME, strerror(errno));
}

/* --- opening and closing --- */

enum rumor_result
folder_open(struct folder *folder, const char *path)
{
	*folder = (struct folder){.path = path, .list = -1};
	if (mkdir(path, 0777) != 0 && errno != EEXIST) {
		return report(
			RUMOR_INVALID, "cannot create %s: %s", path, strerror(errno));
	}
	folder->fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (folder->fd < 0) {
		return report(
			RUMOR_INVALID, "cannot open %s: %s", path, strerror(errno));
	}
	folder->made = json_object();
	folder->sources = json_object();
	remember_source(folder, "");

	enum rumor_result result = open_list(folder);

	if (result != RUMOR_OK)
		folder_close(folder);
	return result;
}

void
folder_close(struct folder *folder)
{
	if (folder->list >= 0)
		close(folder->list);
	close(folder->fd);
	json_decref(folder->made);
	json_decref(folder->sources);
	json_decref(folder->source);
}

/* --- sources --- */

bool
folder_set_source(struct folder *folder, const char *source)
{
	if (strcmp(json_string_value(folder->source), source) == 0)
		return true;

	char *line = mem_format(SOURCE_WORD "%s\n", source);
	bool is_done = file_write_all(folder->list, bytes_of_string(line));

	free(line);
	remember_source(folder, source);
	folder->line_count++;
	return is_done;
}

const char *
folder_source_of(const struct folder *folder, const char *name)
{
	const char *source = json_string_value(json_object_get(folder->sources, name));

	return source != NULL ? source : "";
}

bool
folder_adopt(struct folder *folder, const char *name)
{
	const json_t *inode = json_object_get(folder->made, name);

	return inode == NULL ||
	       json_equal(json_object_get(folder->sources, name), folder->source) ||
	       note(folder, name, (ino_t)json_integer_value(inode));
}

/* --- names --- */

bool
folder_can_have(const char *name)
{
	size_t len;

	if (strncmp(name, LIST_NAME, strlen(LIST_NAME)) == 0)
		return false;
	do {
		len = strcspn(name, "/");
		if (len == 0 || (len == 1 && name[0] == '.') ||
			(len == 2 && strncmp(name, "..", 2) == 0))
			return false;
		name += len + 1;
	} while (name[-1] == '/');
	return true;
}

/* Makes a subfolder, whose name ends with a slash. */
static bool
make_subfolder(struct folder *folder, int parent, const char *part, const char *name)
{
	struct stat made;

	return mkdirat(parent, part, 0777) == 0 &&
	       fstatat(parent, part, &made, AT_SYMLINK_NOFOLLOW) == 0 &&
	       note(folder, name, made.st_ino);
}

/* Opens the subfolder that a file is in; close() it. Returns -1 with errno set if that
 * fails. Sets `*ret_leaf` to the last part of the name. */
static int
open_parent(
	struct folder *folder, const char *name, bool can_make, const char **ret_leaf)
{
	const int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
	int parent = openat(folder->fd, ".", flags);
	const char *part = name;
	const char *slash;

	while (parent >= 0 && (slash = strchr(part, '/')) != NULL) {
		char *until = mem_format("%.*s", (int)(slash + 1 - name), name);
		char *only = mem_format("%.*s", (int)(slash - part), part);
		int next = openat(parent, only, flags);

		if (next < 0 && errno == ENOENT && can_make &&
			make_subfolder(folder, parent, only, until))
			next = openat(parent, only, flags);

		int error = errno;

		free(until);
		free(only);
		close(parent);
		errno = error;
		parent = next;
		part = slash + 1;
	}
	*ret_leaf = part;
	return parent;
}

/* --- files --- */

/* Tells errors that concern only this name from those of the disk. */
static enum rumor_result
result_of(int error)
{
	static const int refusals[] = {
		EEXIST, EINVAL, EILSEQ, EISDIR, ELOOP, ENAMETOOLONG, ENOTDIR, EXDEV};

	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++)
		if (refusals[i] == error)
			return RUMOR_REFUSED;
	return RUMOR_INVALID;
}

/* Whether there is a file of the folder, or of somebody else, with this content. */
static bool
has_content(int parent, const char *leaf, struct bytes content)
{
	int fd = openat(parent, leaf, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct buffer found;

	if (fd < 0)
		return false;
	buffer_init(&found, content.len);

	bool is_same =
		read_file(fd, &found) && bytes_equal(buffer_bytes(&found), content);

	buffer_fini(&found);
	close(fd);
	return is_same;
}

/* Flushes before note(), which disowns `old`: the file that it replaces, or NULL. */
static bool
write_new(struct folder *folder, int parent, const char *leaf, const char *name,
	struct bytes content, const struct stat *old)
{
	struct atomic_file file;
	struct stat made;

	/* The directory is locked, so whatever has this name is stale. */
	unlinkat(folder->fd, TEMPORARY_NAME, 0);

	bool is_done =
		atomic_file_open(&file, folder->fd, TEMPORARY_NAME, 0666) &&
		(old == NULL || (fchown(file.fd, old->st_uid, old->st_gid) == 0 &&
					fchmod(file.fd, old->st_mode & 07777) == 0)) &&
		file_write_all(file.fd, content) && atomic_file_flush(&file) &&
		fstat(file.fd, &made) == 0 && note(folder, name, made.st_ino) &&
		atomic_file_commit(&file, parent, leaf, true);

	atomic_file_close(&file);
	return is_done;
}

static enum rumor_result
replace(struct folder *folder, int parent, const char *leaf, const char *name,
	struct bytes content, bool *ret_is_new)
{
	struct stat there;
	bool is_there = fstatat(parent, leaf, &there, AT_SYMLINK_NOFOLLOW) == 0;

	if (!is_there && errno != ENOENT)
		return result_of(errno);
	if (is_there && S_ISDIR(there.st_mode))
		return result_of(errno = EISDIR);
	if (is_there && has_content(parent, leaf, content)) {
		*ret_is_new = false;
		return RUMOR_OK;
	}
	if (is_there && !is_made(folder, name, &there) && !folder->overwrites)
		return result_of(errno = EEXIST);
	if (!write_new(folder, parent, leaf, name, content, is_there ? &there : NULL))
		return result_of(errno);
	*ret_is_new = true;
	return RUMOR_OK;
}

bool
folder_has(const struct folder *folder, const char *name)
{
	return json_object_get(folder->made, name) != NULL;
}

bool
folder_has_subfolder(const struct folder *folder, const char *name)
{
	char *made_as = mem_format("%s/", name);
	bool has_it = folder_has(folder, made_as);

	free(made_as);
	return has_it;
}

enum rumor_result
folder_put(
	struct folder *folder, const char *name, struct bytes content, bool *ret_is_new)
{
	const char *leaf;

	if (!folder_can_have(name))
		return result_of(errno = EINVAL);

	int parent = open_parent(folder, name, true, &leaf);

	if (parent < 0)
		return result_of(errno);

	enum rumor_result result =
		replace(folder, parent, leaf, name, content, ret_is_new);
	int error = errno;

	close(parent);
	errno = error;
	return result;
}

/* Removes a file, or with AT_REMOVEDIR an empty subfolder. `made_as` is its name in the
 * list. */
static enum rumor_result
remove_made(struct folder *folder, const char *name, const char *made_as, int flags)
{
	const char *leaf;
	struct stat there;

	if (!folder_has(folder, made_as))
		return RUMOR_OK;

	int parent = open_parent(folder, name, false, &leaf);
	bool is_gone =
		parent < 0 || fstatat(parent, leaf, &there, AT_SYMLINK_NOFOLLOW) != 0 ||
		!is_made(folder, made_as, &there) || unlinkat(parent, leaf, flags) == 0;
	int error = errno;

	if (parent >= 0)
		close(parent);
	errno = error;
	return is_gone && note(folder, made_as, 0) ? RUMOR_OK : result_of(errno);
}

enum rumor_result
folder_remove(struct folder *folder, const char *name)
{
	enum rumor_result result = remove_made(folder, name, name, 0);
	char *subfolder = mem_copy_string(name);
	char *slash = strrchr(subfolder, '/');

	/* One that is not empty stays, and so do those above it. */
	while (result == RUMOR_OK && slash != NULL) {
		*slash = '\0';

		char *made_as = mem_format("%s/", subfolder);
		bool is_gone = remove_made(folder, subfolder, made_as, AT_REMOVEDIR) ==
			       RUMOR_OK;

		free(made_as);
		slash = is_gone ? strrchr(subfolder, '/') : NULL;
	}
	free(subfolder);
	return result;
}
