/* SPDX-License-Identifier: MIT */
#include "daemon/disk/file_writer.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <event2/event.h>
#include <sodium.h>

#include "base/mem.h"
#include "os/thread.h"
#include "storage/folder.h"

/* What is added to the name of a file while it is written. */
#define BESIDE ".new"

/* --- one file --- */

/* Opens the file that is written first, and locks it. Whoever had the lock before may
 * have put it in place, and then it is another file. */
static int
open_beside(const char *beside)
{
	struct stat opened;
	struct stat there;

	for (;;) {
		int fd =
			open(beside, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

		if (fd < 0)
			return -1;
		if (flock(fd, LOCK_EX) != 0 || fstat(fd, &opened) != 0) {
			close(fd);
			return -1;
		}
		if (stat(beside, &there) == 0 && opened.st_ino == there.st_ino)
			return fd;
		close(fd);
	}
}

static bool
write_all(int fd, const char *text)
{
	size_t len = strlen(text);

	if (fchmod(fd, 0600) != 0 || ftruncate(fd, 0) != 0)
		return false;
	/* If less is written than asked for, this is why. */
	errno = ENOSPC;
	return write(fd, text, len) == (ssize_t)len && fsync(fd) == 0;
}

static enum err
put_in_place(const char *beside, const struct file *file, char *reason)
{
	int result =
		file->is_new ? link(beside, file->path) : rename(beside, file->path);

	if (result == 0)
		return ERR_OK;
	if (errno != EEXIST)
		return explain_errno(reason, "write", file->path);
	explain(reason, "there is a file %s already", file->path);
	return ERR_DUPLICATE;
}

enum err
file_write(const struct file *file, char reason[STORAGE_REASON_SIZE])
{
	char *beside = mem_format("%s" BESIDE, file->path);
	int fd = open_beside(beside);
	enum err err = ERR_OK;

	if (fd < 0 && errno == ENOENT) {
		explain(reason, "the folder of %s is missing", file->path);
		err = ERR_INVALID;
	} else if (fd < 0 || !write_all(fd, file->text)) {
		err = explain_errno(reason, "write", beside);
	}
	if (err == ERR_OK)
		err = put_in_place(beside, file, reason);
	if (fd >= 0 && (file->is_new || err != ERR_OK))
		unlink(beside);
	if (fd >= 0)
		close(fd);
	if (err == ERR_OK && !folder_flush_parent(file->path))
		err = explain_errno(reason, "flush the directory of", file->path);
	free(beside);
	return err;
}

void
file_clean(const char *path)
{
	char *beside = mem_format("%s" BESIDE, path);
	int fd = open(beside, O_WRONLY | O_CLOEXEC | O_NOFOLLOW);

	if (fd >= 0) {
		if (flock(fd, LOCK_EX | LOCK_NB) == 0)
			unlink(beside);
		close(fd);
	}
	free(beside);
}

void
file_fini(struct file *file)
{
	free(file->path);
	sodium_free(file->text);
	*file = (struct file){0};
}

/* --- in a thread --- */

struct file_writer {
	struct event *written;
	int fd; /* an eventfd: the thread has finished */
	pthread_t thread;
	bool has_thread;
	bool is_busy;

	/* Of the thread while it runs. */
	struct file files[FILES_MAX];
	enum err result;
	char reason[STORAGE_REASON_SIZE];

	void (*done)(void *context, enum err result, const char *reason);
	void *context;
};

static void *
run(void *context)
{
	struct file_writer *writer = context;

	for (size_t i = 0; i < FILES_MAX && writer->result == ERR_OK; i++)
		if (writer->files[i].path != NULL)
			writer->result = file_write(&writer->files[i], writer->reason);
	eventfd_write(writer->fd, 1);
	return NULL;
}

static void
join(struct file_writer *writer)
{
	if (writer->has_thread)
		pthread_join(writer->thread, NULL);
	for (size_t i = 0; i < FILES_MAX; i++)
		file_fini(&writer->files[i]);
	writer->is_busy = false;
}

static void
on_written(evutil_socket_t fd, short what, void *context)
{
	struct file_writer *writer = context;
	eventfd_t count;

	(void)what;
	eventfd_read(fd, &count);
	join(writer);
	writer->done(writer->context, writer->result, writer->reason);
}

struct file_writer *
file_writer_new(struct event_base *base,
	void (*done)(void *context, enum err result, const char *reason), void *context)
{
	struct file_writer *writer = mem_new(sizeof(*writer));

	writer->done = done;
	writer->context = context;
	writer->fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	if (writer->fd < 0)
		abort();
	writer->written =
		event_new(base, writer->fd, EV_READ | EV_PERSIST, on_written, writer);
	event_add(writer->written, NULL);
	return writer;
}

void
file_writer_free(struct file_writer *writer)
{
	if (writer == NULL)
		return;
	if (writer->is_busy)
		join(writer);
	event_free(writer->written);
	close(writer->fd);
	free(writer);
}

bool
file_writer_is_busy(const struct file_writer *writer)
{
	return writer->is_busy;
}

void
file_writer_start(struct file_writer *writer, const struct file files[FILES_MAX])
{
	int error;

	assert(!writer->is_busy);
	memcpy(writer->files, files, sizeof(writer->files));
	writer->result = ERR_OK;
	writer->is_busy = true;
	error = thread_start(&writer->thread, run, writer);
	writer->has_thread = error == 0;
	if (error != 0) {
		explain(writer->reason, "no thread to write %s: %s", files[0].path,
			strerror(error));
		writer->result = ERR_IO;
		eventfd_write(writer->fd, 1);
	}
}
