/* SPDX-License-Identifier: MIT */
#include "daemon/disk/file_writer.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <event2/event.h>
#include <sodium.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "os/file.h"
#include "os/thread.h"
#include "storage/folder.h"

/* What is added to the name of a file while it is written. */
#define BESIDE ".new"

/* --- one file --- */

enum err
file_write(const struct file *file, char reason[STORAGE_REASON_SIZE])
{
	char *beside = mem_format("%s" BESIDE, file->path);
	struct atomic_file atomic;
	bool is_open = atomic_file_open(&atomic, AT_FDCWD, beside, 0600);
	enum err err = ERR_OK;

	if (!is_open && errno == ENOENT) {
		explain(reason, "the directory of %s does not exist", file->path);
		err = ERR_IO;
	} else if (!is_open || fchmod(atomic.fd, 0600) != 0 ||
		   !file_write_all(atomic.fd, bytes_of_string(file->text))) {
		err = explain_errno(reason, "write", beside);
	} else if (!atomic_file_commit(&atomic, AT_FDCWD, file->path, !file->is_new)) {
		bool exists = errno == EEXIST;

		err = explain_errno(reason, "write", file->path);
		err = exists ? ERR_DUPLICATE : err;
	}
	atomic_file_close(&atomic);
	if (err == ERR_OK && !directory_flush_parent(file->path))
		err = explain_errno(reason, "flush the directory of", file->path);
	free(beside);
	return err;
}

void
file_clean(const char *path)
{
	char *beside = mem_format("%s" BESIDE, path);

	atomic_file_clean(AT_FDCWD, beside);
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
		explain(writer->reason, "cannot create a thread to write %s: %s",
			files[0].path, strerror(error));
		writer->result = ERR_IO;
		eventfd_write(writer->fd, 1);
	}
}
