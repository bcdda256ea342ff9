/* SPDX-License-Identifier: MIT */
#include "storage/journal.h"

#include <assert.h>
#include <byteswap.h>
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "storage/file_window.h"
#include "storage/journal_format.h"

#define FILE_MODE 0640

/* "rumord" and a line break, which changes if somebody copies the file as text. */
#define MAGIC UINT64_C(0x0a0d64726f6d7572)
#define FORMAT_VERSION 3

/* How many zeros are written behind the last batch when the file has to grow. */
#define ROOM_SIZE ((size_t)256 << 10)

/* So much may be added to a journal, and half of what it was when it was complete,
 * before it is long. With more a start would take longer. */
#define ADDED_SIZE_MAX (UINT64_C(32) << 20)

/* How much is read at once to check a file. */
#define CHECK_SIZE ((size_t)256 << 10)

static_assert(sizeof(struct journal_head) == 48, "the head has no padding");
static_assert(sizeof(struct batch_head) == 16, "a batch head has no padding");
static_assert(sizeof(struct row_head) == 8, "a row head has no padding");

static uint64_t
head_sum(const struct journal_head *head)
{
	return hash_bytes(bytes_of(head, offsetof(struct journal_head, sum)), 0);
}

/* The position is part of the checksum, so a batch that was moved is wrong. */
static uint64_t
batch_sum(const struct journal *journal, uint64_t at, const uint8_t *batch, size_t size)
{
	const size_t skipped = sizeof(uint64_t);

	return hash_bytes(
		bytes_of(batch + skipped, size - skipped), journal->head.salt + at);
}

/* --- writing --- */

static enum err
write_at(int fd, const void *data, size_t size, uint64_t at)
{
	const uint8_t *bytes = data;

	while (size > 0) {
		ssize_t len = pwrite(fd, bytes, size, (off_t)at);

		if (len < 0 && errno == EINTR)
			continue;
		if (len < 0)
			return ERR_IO;
		bytes += len;
		size -= (size_t)len;
		at += (uint64_t)len;
	}
	return ERR_OK;
}

static enum err
write_head(struct journal *journal, int fd, struct journal_head head)
{
	enum err err;

	head.sum = head_sum(&head);
	err = write_at(fd, &head, sizeof(head), 0);
	if (err == ERR_OK)
		journal->head = head;
	return err;
}

enum err
journal_create(struct journal *journal, const char *path)
{
	int fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, FILE_MODE);
	struct journal_head head = {.magic = MAGIC, .version = FORMAT_VERSION};
	enum err err;

	if (getrandom(&head.salt, sizeof(head.salt), 0) != sizeof(head.salt))
		abort();
	*journal = (struct journal){.path = path, .end = FIRST_BATCH};
	if (fd < 0)
		return ERR_IO;
	err = write_head(journal, fd, head);
	close(fd);
	return err;
}

static uint8_t *
add_room(struct buffer *batch, size_t size)
{
	uint8_t *room = buffer_reserve(batch, size);

	assert(room != NULL);
	buffer_commit(batch, size);
	return room;
}

static struct batch_head *
batch_head_of(struct buffer *batch)
{
	void *head;

	if (buffer_len(batch) == 0)
		memset(add_room(batch, sizeof(struct batch_head)), 0,
			sizeof(struct batch_head));
	head = batch->data;
	return head;
}

void
journal_put(struct buffer *batch, const struct row *row)
{
	const struct row_head head = {
		.value_len = (uint32_t)row->value.len,
		.key_len = (uint16_t)row->key.len,
		.table = (uint8_t)row->table,
		.removed = row->removed,
	};
	uint8_t *room;

	assert(row->key.len > 0 && row->key.len <= UINT16_MAX);
	assert(row->value.len <= JOURNAL_VALUE_LEN_MAX);
	batch_head_of(batch)->tables |= 1U << row->table;
	room = add_room(batch, sizeof(head) + row->key.len + row->value.len);
	memcpy(room, &head, sizeof(head));
	memcpy(room + sizeof(head), row->key.data, row->key.len);
	if (row->value.len > 0)
		memcpy(room + sizeof(head) + row->key.len, row->value.data,
			row->value.len);
}

/* Returns ERR_NOT_FOUND if the open file is another one, or an older copy of this one.
 */
static enum err
check_file(const struct journal *journal, int fd)
{
	struct journal_head head;
	ssize_t len = pread(fd, &head, sizeof(head), 0);
	off_t size = lseek(fd, 0, SEEK_END);

	if (len < 0 || size < 0)
		return ERR_IO;
	if (len < (ssize_t)sizeof(head) ||
		memcmp(&head, &journal->head, sizeof(head)) != 0 ||
		(journal->end > FIRST_BATCH && (uint64_t)size < journal->end))
		return ERR_NOT_FOUND;
	return ERR_OK;
}

/* Makes the file longer than `end`, the end of the next batch, by some zeros. Flushing
 * a file that has just grown takes much longer, as the file system has to write its own
 * journal then. What a crash has left behind the last batch is cut off first: it must
 * not look like a batch that follows the next one. */
static enum err
make_room(struct journal *journal, int fd, uint64_t end)
{
	uint8_t *zeros;
	enum err err;

	if (end <= journal->size)
		return ERR_OK;
	if (journal->size == 0 && ftruncate(fd, (off_t)journal->end) != 0)
		return ERR_IO;
	zeros = mem_new(ROOM_SIZE);
	err = write_at(fd, zeros, ROOM_SIZE, end);
	free(zeros);
	if (err == ERR_OK)
		journal->size = end + ROOM_SIZE;
	return err;
}

static enum err
append(struct journal *journal, int fd, struct buffer *batch, bool flushes)
{
	struct batch_head *batch_head = batch_head_of(batch);
	struct journal_head head = journal->head;
	struct bytes bytes = buffer_bytes(batch);
	uint64_t end = journal->end + bytes.len;
	enum err err = check_file(journal, fd);

	if (err == ERR_OK)
		err = make_room(journal, fd, end);
	if (err != ERR_OK)
		return err;
	assert(bytes.len - sizeof(*batch_head) <= UINT32_MAX);
	batch_head->size = (uint32_t)(bytes.len - sizeof(*batch_head));
	batch_head->sum = batch_sum(journal, journal->end, bytes.data, bytes.len);
	err = write_at(fd, bytes.data, bytes.len, journal->end);
	if (err == ERR_OK && flushes) {
		if (fdatasync(fd) != 0)
			return ERR_IO;
		head.flushed = end;
		err = write_head(journal, fd, head);
	}
	if (err == ERR_OK)
		journal->end = end;
	return err;
}

/* The file is opened for each batch. This notices a file that was removed or replaced,
 * and works again after the disk was missing or read-only. */
enum err
journal_append(struct journal *journal, struct buffer *batch, bool flushes)
{
	int fd = open(journal->path, O_RDWR | O_CLOEXEC);
	enum err err;

	if (fd < 0)
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	err = append(journal, fd, batch, flushes);
	close(fd);
	return err;
}

/* The head is not flushed here. If it is lost in a power cut the next start only begins
 * a rewrite that is not needed. */
enum err
journal_complete(struct journal *journal, const char *path, int folder)
{
	int fd = open(journal->path, O_RDWR | O_CLOEXEC);
	struct journal_head head = journal->head;
	enum err err;

	if (fd < 0)
		return ERR_IO;
	head.complete = journal->end;
	err = write_head(journal, fd, head);
	close(fd);
	if (err != ERR_OK || rename(journal->path, path) != 0 || fsync(folder) != 0)
		return ERR_IO;
	journal->path = path;
	return ERR_OK;
}

bool
journal_is_long(const struct journal *journal)
{
	uint64_t complete = journal->head.complete;

	return journal->end > complete + complete / 2 + ADDED_SIZE_MAX;
}

/* --- reading --- */

/* A damaged head can claim 4 GiB of rows, so a large batch is hashed in pieces. */
static enum err
read_batch_sum(const struct journal *journal, struct file_window *window, uint64_t size,
	uint64_t *ret_sum)
{
	uint64_t at = journal->end + sizeof(uint64_t);
	uint64_t end = journal->end + size;
	struct hasher *hasher;
	const uint8_t *data;
	uint64_t sum;

	if (size <= CHECK_SIZE) {
		data = file_window_read(window, journal->end, (size_t)size);
		if (data == NULL)
			return ERR_MALFORMED;
		*ret_sum = batch_sum(journal, journal->end, data, (size_t)size);
		return ERR_OK;
	}
	hasher = hasher_new(journal->head.salt + journal->end);
	while (at < end) {
		size_t len = end - at < CHECK_SIZE ? (size_t)(end - at) : CHECK_SIZE;

		data = file_window_read(window, at, len);
		if (data == NULL)
			break;
		hasher_add(hasher, bytes_of(data, len));
		at += len;
	}
	sum = hasher_finish(hasher);
	if (at < end)
		return ERR_MALFORMED;
	*ret_sum = sum;
	return ERR_OK;
}

/* Moves the end of the journal over each batch that has the right checksum. */
static enum err
check_batches(struct journal *journal, struct file_window *window, uint64_t file_size)
{
	journal->end = FIRST_BATCH;
	while (file_size - journal->end >= sizeof(struct batch_head)) {
		struct batch_head head;
		const uint8_t *data =
			file_window_read(window, journal->end, sizeof(head));
		uint64_t size;
		uint64_t sum;

		if (data == NULL)
			return ERR_MALFORMED;
		memcpy(&head, data, sizeof(head));
		size = (uint64_t)sizeof(head) + head.size;
		if (size > file_size - journal->end)
			break;
		if (read_batch_sum(journal, window, size, &sum) != ERR_OK)
			return ERR_MALFORMED;
		if (sum != head.sum)
			break;
		journal->end += size;
	}
	return journal->end < journal->head.flushed ? ERR_MALFORMED : ERR_OK;
}

static enum err
check_contents(struct journal *journal, struct file_window *window)
{
	struct journal_head head;
	struct stat status;
	const uint8_t *data;

	if (fstat(window->fd, &status) != 0 || !S_ISREG(status.st_mode))
		return ERR_MALFORMED;
	data = file_window_read(window, 0, sizeof(head));
	if (data == NULL)
		return ERR_MALFORMED;
	memcpy(&head, data, sizeof(head));
	if (head.magic == bswap_64(MAGIC))
		return ERR_FOREIGN;
	if (status.st_size < FIRST_BATCH)
		return ERR_MALFORMED;
	journal->head = head;
	if (head.magic != MAGIC)
		return ERR_MALFORMED;
	if (head.version > FORMAT_VERSION)
		return ERR_VERSION;
	if (head.sum != head_sum(&head))
		return ERR_MALFORMED;
	return check_batches(journal, window, (uint64_t)status.st_size);
}

enum err
journal_load(struct journal *journal, const char *path)
{
	/* O_NONBLOCK: opening a FIFO would wait for a writer. */
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	struct file_window window;
	enum err err;

	*journal = (struct journal){.path = path};
	if (fd < 0)
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	journal->is_loaded = true;
	journal->fd = fd;
	file_window_init(&window, fd, CHECK_SIZE);
	err = check_contents(journal, &window);
	file_window_fini(&window);
	if (err != ERR_OK)
		journal_unload(journal);
	return err;
}

void
journal_unload(struct journal *journal)
{
	if (journal->is_loaded)
		close(journal->fd);
	journal->is_loaded = false;
}
