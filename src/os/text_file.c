/* SPDX-License-Identifier: MIT */
#include "os/text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"

#define WRITER_WAIT_MS 3000

static enum err
fail(struct text *text, const char *name, const char *reason, enum err err)
{
	*text = (struct text){
		.data = mem_new(1),
		.error = mem_format("%s: %s", name, reason),
	};
	return err;
}

/* Returns the number of bytes, which is less than `size` only at the end, or -1. */
static ssize_t
read_fully(int fd, uint8_t *data, size_t size)
{
	size_t len = 0;

	while (len < size) {
		ssize_t got = read(fd, data + len, size - len);

		if (got == 0)
			break;
		if (got > 0)
			len += (size_t)got;
		else if (errno == EAGAIN)
			(void)poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, -1);
		else if (errno != EINTR)
			return -1;
	}
	return (ssize_t)len;
}

static enum err
refuse_size(struct text *text, const char *name, size_t size_max)
{
	bool is_mib = size_max % (1 << 20) == 0;

	free(text->error);
	text->error = mem_format("%s: larger than %zu%s", name,
		size_max >> (is_mib ? 20 : 10), is_mib ? "MiB" : "KiB");
	return ERR_TOO_LARGE;
}

enum err
text_read(struct text *text, int fd, const char *name, size_t size_max)
{
	uint8_t *raw = mem_new(size_max + 1);
	ssize_t len = read_fully(fd, raw, size_max + 1);
	size_t used = len >= 0 && (size_t)len <= size_max ? (size_t)len : size_max;
	enum err err = len < 0 ? fail(text, name, strerror(errno), ERR_IO)
			       : text_decode(text, bytes_of(raw, used), name);

	if (len > (ssize_t)size_max)
		err = refuse_size(text, name, size_max);
	explicit_bzero(raw, used);
	free(raw);
	return err;
}

/* Returns whether this is a FIFO that has stayed silent. Until a writer opens it,
 * read(2) would report the end of the file. */
static bool
await_writer(int fd)
{
	struct pollfd readable = {.fd = fd, .events = POLLIN};
	struct stat status;

	return fstat(fd, &status) == 0 && S_ISFIFO(status.st_mode) &&
	       poll(&readable, 1, WRITER_WAIT_MS) <= 0;
}

enum err
text_read_file(struct text *text, const char *path, size_t size_max)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	bool is_silent;
	enum err err;

	if (fd < 0) {
		err = errno == ENOENT   ? ERR_NOT_FOUND
		      : errno == EACCES ? ERR_DENIED
					: ERR_IO;
		return fail(text, path, strerror(errno), err);
	}
	is_silent = await_writer(fd);
	err = text_read(text, fd, path, size_max);
	/* A writer that was merely slow has left a hangup. */
	if (err == ERR_OK && is_silent && text->len == 0 &&
		poll(&(struct pollfd){.fd = fd}, 1, 0) == 0) {
		text_fini(text);
		err = fail(text, path, "this FIFO has no writer", ERR_TIMEOUT);
	}
	close(fd);
	return err;
}
