/* SPDX-License-Identifier: MIT */
#include "cli/io/spool.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/err.h"
#include "base/mem.h"

/* Small, because a merge has a reader for each run. */
#define READ_SIZE ((size_t)8 << 10)

void
spool_init(struct spool *spool, size_t memory_size_max)
{
	*spool = (struct spool){.fd = -1};
	buffer_init(&spool->tail, memory_size_max);
}

void
spool_fini(struct spool *spool)
{
	if (spool->fd >= 0)
		close(spool->fd);
	buffer_fini(&spool->tail);
}

uint64_t
spool_size(const struct spool *spool)
{
	return spool->file_size + buffer_len(&spool->tail);
}

/* --- writing --- */

static bool
create_in(struct spool *spool, const char *directory)
{
	char *path = mem_format("%s/rumor.XXXXXX", directory);

	spool->directory = directory;
	spool->fd = mkostemp(path, O_CLOEXEC);
	spool->error = spool->fd < 0 || unlink(path) != 0 ? errno : 0;
	free(path);
	return spool->fd >= 0;
}

static void
create_file(struct spool *spool)
{
	const char *directory = getenv("TMPDIR");

	/* Exceeding RLIMIT_FSIZE should be an error with a message. */
	signal(SIGXFSZ, SIG_IGN);
	if (directory != NULL && directory[0] != '\0')
		create_in(spool, directory);
	else if (!create_in(spool, "/var/tmp"))
		create_in(spool, "/tmp");
}

static bool
write_at(struct spool *spool, uint64_t offset, struct bytes bytes)
{
	size_t done = 0;

	while (spool->error == 0 && done < bytes.len) {
		ssize_t len = pwrite(spool->fd, bytes.data + done, bytes.len - done,
			(off_t)(offset + done));

		if (len >= 0)
			done += (size_t)len;
		else if (errno != EINTR)
			spool->error = errno;
	}
	return spool->error == 0;
}

static bool
append_to_file(struct spool *spool, struct bytes bytes)
{
	if (!write_at(spool, spool->file_size, bytes))
		return false;
	spool->file_size += bytes.len;
	return true;
}

bool
spool_append(struct spool *spool, struct bytes bytes)
{
	if (spool->error != 0)
		return false;
	if (buffer_append(&spool->tail, bytes) == ERR_OK)
		return true;
	if (spool->fd < 0)
		create_file(spool);
	if (!append_to_file(spool, buffer_bytes(&spool->tail)))
		return false;
	buffer_clear(&spool->tail);
	return append_to_file(spool, bytes);
}

bool
spool_patch(struct spool *spool, uint64_t offset, uint8_t byte)
{
	if (offset < spool->file_size)
		return write_at(spool, offset, bytes_of(&byte, 1));
	spool->tail.data[spool->tail.start + (size_t)(offset - spool->file_size)] =
		byte;
	return spool->error == 0;
}

/* --- reading --- */

void
spool_reader_init(
	struct spool_reader *reader, struct spool *spool, uint64_t start, uint64_t end)
{
	*reader = (struct spool_reader){.spool = spool, .offset = start, .end = end};
	buffer_init(&reader->buffer, SIZE_MAX / 2);
}

void
spool_reader_fini(struct spool_reader *reader)
{
	buffer_fini(&reader->buffer);
}

/* Buffers at most `len` more bytes. */
static void
fill(struct spool_reader *reader, size_t len)
{
	struct spool *spool = reader->spool;
	uint64_t left = reader->end - reader->offset;
	uint8_t *room;

	len = left < len ? (size_t)left : len;
	room = buffer_reserve(&reader->buffer, len);
	if (reader->offset >= spool->file_size) {
		memcpy(room,
			buffer_bytes(&spool->tail).data +
				(size_t)(reader->offset - spool->file_size),
			len);
	} else {
		ssize_t got = pread(spool->fd, room, len, (off_t)reader->offset);

		if (got == 0 || (got < 0 && errno != EINTR))
			spool->error = got == 0 ? EIO : errno;
		len = got > 0 ? (size_t)got : 0;
	}
	buffer_commit(&reader->buffer, len);
	reader->offset += len;
}

bool
spool_read(struct spool_reader *reader, size_t len, struct bytes *ret_bytes)
{
	struct buffer *buffer = &reader->buffer;

	while (buffer_len(buffer) < len && reader->offset < reader->end &&
		reader->spool->error == 0)
		fill(reader, len > READ_SIZE ? len - buffer_len(buffer) : READ_SIZE);
	if (reader->spool->error != 0 || buffer_len(buffer) < len)
		return false;
	*ret_bytes = bytes_of(buffer_bytes(buffer).data, len);
	buffer_consume(buffer, len);
	return true;
}
