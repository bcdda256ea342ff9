/* SPDX-License-Identifier: MIT */
#include "cli/io/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/io/file_access.h"
#include "os/file.h"

#define OPEN_FLAGS (O_APPEND | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)

static bool
lock(int fd, enum state_lock kind)
{
	struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};

	if (kind == STATE_UNLOCKED ||
		(kind == STATE_LOCK_OWN ? fcntl(fd, F_SETLK, &whole)
					: flock(fd, LOCK_EX | LOCK_NB)) == 0)
		return true;
	errno = errno == EACCES ? EAGAIN : errno;
	return false;
}

/* Preserves errno. */
static void
remove_replacement(const struct state_file *file)
{
	int error = errno;
	char *name = mem_format("%s%s", file->name, file->suffix);

	unlinkat(file->directory, name, 0);
	free(name);
	errno = error;
}

bool
state_file_is_in_place(const struct state_file *file)
{
	struct stat opened;
	struct stat named;

	return file->is_open && fstat(file->fd, &opened) == 0 &&
	       fstatat(file->directory, file->name, &named, AT_SYMLINK_NOFOLLOW) == 0 &&
	       opened.st_dev == named.st_dev && opened.st_ino == named.st_ino &&
	       opened.st_size == file->size;
}

bool
state_file_open(struct state_file *file)
{
	int flags = file->lock == STATE_UNLOCKED ? O_RDONLY : O_RDWR | O_CREAT;

	file->fd = openat(file->directory, file->name, flags | OPEN_FLAGS, file->mode);
	file->is_open = file->fd >= 0;
	if (file->is_open && lock(file->fd, file->lock)) {
		file->size = lseek(file->fd, 0, SEEK_END);
		if (file->lock == STATE_UNLOCKED || state_file_is_in_place(file)) {
			remove_replacement(file);
			return true;
		}
		/* The holder of the lock has just replaced the file. */
		errno = EAGAIN;
	}
	state_file_close(file);
	return false;
}

void
state_file_close(struct state_file *file)
{
	int error = errno;

	if (file->is_open)
		close(file->fd);
	free(file->error);
	file->error = NULL;
	file->is_open = file->is_intact = false;
	errno = error;
}

/* --- reading --- */

/* After a power loss, an append may have left zeros instead of its lines. */
static bool
ends_in_torn_line(struct bytes raw)
{
	const uint8_t *zero = raw.len > 0 ? memchr(raw.data, '\0', raw.len) : NULL;

	return text_wide_encoding(raw) == NULL && zero != NULL &&
	       memchr(zero, '\n', (size_t)(raw.data + raw.len - zero)) == NULL;
}

static void
read_lines(char *text, bool (*reader)(void *, const struct state_line *), void *context)
{
	struct state_line line = {.text = text};

	for (line.number = 1; *line.text != '\0'; line.number++) {
		char *end = line.text + strcspn(line.text, "\r\n");
		char *next = end + text_line_end_len(end);

		line.is_complete = next > end;
		*end = '\0';
		while (text_space_len(line.text) > 0)
			line.text += text_space_len(line.text);
		if (*line.text != '\0' && !reader(context, &line))
			return;
		line.text = next;
	}
}

bool
state_file_read(struct state_file *file,
	bool (*reader)(void *context, const struct state_line *line), void *context)
{
	struct buffer raw;
	struct text text;

	buffer_init(&raw, SIZE_MAX / 4);
	if (!file_read_all(file->fd, &raw)) {
		buffer_fini(&raw);
		return false;
	}

	/* A ledger has paths, which need not be UTF-8. */
	bool is_whole =
		text_decode(&text, buffer_bytes(&raw), file->name) != ERR_MALFORMED;

	if (!is_whole && !ends_in_torn_line(buffer_bytes(&raw)))
		file->error = mem_copy_string(text.error);
	buffer_fini(&raw);
	/* A replacement needs free space, so an intact file is continued. */
	file->is_intact = file->lock != STATE_UNLOCKED && is_whole && !text.has_bom &&
			  strchr(text.data, '\r') == NULL &&
			  (text.len == 0 || text.data[text.len - 1] == '\n');
	read_lines(text.data, reader, context);
	text_fini(&text);
	errno = EILSEQ;
	return file->error == NULL;
}

json_t *
state_line_parse(const struct state_line *line)
{
	struct bytes text = text_trim(bytes_of_string(line->text));
	json_t *object = json_loadb(
		(const char *)text.data, text.len, JSON_REJECT_DUPLICATES, NULL);

	if (json_is_object(object))
		return object;
	json_decref(object);
	return NULL;
}

/* --- writing --- */

bool
state_file_append(struct state_file *file, struct bytes lines, bool is_durable)
{
	struct stat status;

	if (file->is_intact && lines.len == 0)
		return true;
	/* A hard link may be a backup, which must not change. */
	if (!file->is_intact || !state_file_is_in_place(file) ||
		fstat(file->fd, &status) != 0 || status.st_nlink != 1)
		return false;
	file->is_intact = file_write_all(file->fd, lines) &&
			  (!is_durable || fdatasync(file->fd) == 0);
	file->size = lseek(file->fd, 0, SEEK_END);
	return file->is_intact;
}

/* A run as root must not take the file away from the user of a service. One that is not
 * open may be absent, or be replaced because it is unreadable. */
static bool
keep_access(const struct state_file *file, int fd)
{
	if (file->is_open)
		return file_access_keep(fd, file->fd, "");
	file_access_keep(fd, file->directory, file->name);
	return true;
}

/* Returns the descriptor, or -1. The file is locked before it has its name. */
static int
write_replacement(const struct state_file *file, struct bytes lines, bool is_durable)
{
	char *name = mem_format("%s%s", file->name, file->suffix);

	remove_replacement(file);

	int fd = openat(
		file->directory, name, O_RDWR | O_CREAT | O_EXCL | OPEN_FLAGS, 0600);
	bool is_renamed =
		fd >= 0 && keep_access(file, fd) && lock(fd, file->lock) &&
		file_write_all(fd, lines) && (!is_durable || fsync(fd) == 0) &&
		renameat(file->directory, name, file->directory, file->name) == 0;
	int error = errno;

	if (!is_renamed && fd >= 0) {
		close(fd);
		remove_replacement(file);
	}
	free(name);
	errno = error;
	return is_renamed ? fd : -1;
}

bool
state_file_replace(struct state_file *file, struct bytes lines, bool is_durable)
{
	int fd = write_replacement(file, lines, is_durable);

	file->is_intact = false;
	if (fd < 0)
		return false;
	state_file_close(file);
	file->is_open = true;
	file->fd = fd;
	file->size = (off_t)lines.len;
	file->is_intact =
		!is_durable ||
		(file->directory == AT_FDCWD ? directory_flush_parent(file->name)
					     : directory_flush(file->directory));
	return file->is_intact;
}
