/* SPDX-License-Identifier: MIT */
#include "storage/journal.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"

/* How many zeros are written behind the last batch when the file has to grow. */
#define ROOM_SIZE ((size_t)256 << 10)

/* So much may be added to a journal, and half of what it was when it was complete,
 * before it is long. With more a start would take longer. */
#define ADDED_SIZE_MAX (UINT64_C(32) << 20)

static_assert(sizeof(struct journal_head) == 48, "the head has no padding");
static_assert(sizeof(struct batch_head) == 16, "a batch head has no padding");
static_assert(sizeof(struct row_head) == 8, "a row head has no padding");
static_assert(offsetof(struct shadow, copy) == 72, "a shadow has no padding");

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
write_zeros(int fd, size_t size, uint64_t at)
{
	uint8_t *zeros = mem_new(size);
	enum err err = write_at(fd, zeros, size, at);

	free(zeros);
	return err;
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

/* For steps after which the state of the file is unknown if they fail. */
static enum err
break_on_error(struct journal *journal, enum err err)
{
	journal->is_broken |= err != ERR_OK;
	return err;
}

enum err
journal_flush(struct journal *journal)
{
	return break_on_error(journal, fdatasync(journal->fd) == 0 ? ERR_OK : ERR_IO);
}

enum err
journal_create(struct journal *journal, const char *path)
{
	int fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, JOURNAL_MODE);
	struct journal_head head = {.magic = JOURNAL_MAGIC, .version = JOURNAL_VERSION};
	enum err err = ERR_IO;

	assert(!journal->is_open);
	if (getrandom(&head.salt, sizeof(head.salt), 0) != sizeof(head.salt))
		abort();
	*journal = (struct journal){.path = path, .end = FIRST_BATCH};
	if (fd < 0)
		return ERR_IO;
	journal->fd = open(path, O_RDONLY | O_CLOEXEC);
	journal->is_open = journal->fd >= 0;
	if (journal->is_open)
		err = write_head(journal, fd, head);
	close(fd);
	return err;
}

void
journal_close(struct journal *journal)
{
	if (journal->is_open)
		close(journal->fd);
	journal->is_open = false;
}

/* --- rows and batches --- */

static uint8_t *
add_room(struct buffer *buffer, size_t size)
{
	uint8_t *room = buffer_reserve(buffer, size);

	assert(room != NULL);
	buffer_commit(buffer, size);
	return room;
}

void
batches_init(struct batches *batches)
{
	*batches = (struct batches){0};
	buffer_init(&batches->bytes, SIZE_MAX / 2);
}

void
batches_fini(struct batches *batches)
{
	buffer_fini(&batches->bytes);
	batches_init(batches);
}

static void
begin_batch(struct batches *batches)
{
	batches->last_at = buffer_len(&batches->bytes);
	memset(add_room(&batches->bytes, sizeof(struct batch_head)), 0,
		sizeof(struct batch_head));
}

/* Adds the row to the head of the last batch, or of a new one if that is full. */
static void
count_row(struct batches *batches, const struct row_head *row)
{
	struct batch_head head;

	if (buffer_len(&batches->bytes) == 0)
		begin_batch(batches);
	memcpy(&head, batches->bytes.data + batches->last_at, sizeof(head));
	if (head.size > 0 && head.size + row_size(row) > BATCH_SIZE_MAX) {
		head.tables |= BATCH_CONTINUES;
		memcpy(batches->bytes.data + batches->last_at, &head, sizeof(head));
		begin_batch(batches);
		head = (struct batch_head){0};
	}
	head.size += (uint32_t)row_size(row);
	head.tables |= 1U << row->table;
	memcpy(batches->bytes.data + batches->last_at, &head, sizeof(head));
}

void
batches_put(struct batches *batches, const struct row *row)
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
	count_row(batches, &head);
	room = add_room(&batches->bytes, (size_t)row_size(&head));
	memcpy(room, &head, sizeof(head));
	memcpy(room + sizeof(head), row->key.data, row->key.len);
	if (row->value.len > 0)
		memcpy(room + sizeof(head) + row->key.len, row->value.data,
			row->value.len);
}

/* Sets the checksums for the end of the journal, and returns the bytes. */
static struct bytes
add_sums(const struct journal *journal, struct batches *batches)
{
	struct batch_head head;

	if (buffer_len(&batches->bytes) == 0)
		begin_batch(batches);
	for (size_t at = 0; at <= batches->last_at; at += sizeof(head) + head.size) {
		uint8_t *batch = batches->bytes.data + at;

		memcpy(&head, batch, sizeof(head));
		head.sum = placed_sum(journal->head.salt, journal->end + at, batch,
			sizeof(head) + head.size);
		memcpy(batch, &head.sum, sizeof(head.sum));
	}
	return buffer_bytes(&batches->bytes);
}

/* --- shadows --- */

/* Returns the shadow of the file as it is once `added` has been appended. */
static struct shadow
shadow_after(const struct journal *journal, struct bytes added)
{
	struct shadow shadow = {
		.head = journal->head,
		.pair_at = journal->shadows_at,
		.end = journal->end + added.len,
	};
	size_t len = (size_t)(shadow.end % JOURNAL_BLOCK);
	size_t new_len = added.len < len ? added.len : len;

	memcpy(shadow.copy, journal->last_block, len - new_len);
	if (new_len > 0)
		memcpy(shadow.copy + len - new_len, added.data + added.len - new_len,
			new_len);
	return shadow;
}

static enum err
write_shadow(const struct journal *journal, int fd, struct shadow *shadow)
{
	uint64_t at = shadow->pair_at + (journal->uses_second_shadow ? SHADOW_ROOM : 0);

	shadow->sum = placed_sum(journal->head.salt, at, shadow, shadow_size(shadow));
	return write_at(fd, shadow, shadow_size(shadow), at);
}

/* Relies on the shadow from now on, and erases the previous pair if it has moved. */
static enum err
adopt_shadow(struct journal *journal, int fd, const struct shadow *shadow)
{
	uint64_t before = journal->shadows_at;

	journal->shadows_at = shadow->pair_at;
	journal->uses_second_shadow = !journal->uses_second_shadow;
	if (before == 0 || before == shadow->pair_at)
		return ERR_OK;
	return break_on_error(journal, write_zeros(fd, SHADOW_PAIR_ROOM, before));
}

/* Extends the file for `len` bytes, `ahead` more and some room, and sets the offset of
 * the next shadows. All of it is allocated, so that a full disk leaves no partial
 * commit. Flushing a file that has just grown takes much longer, as the file system has
 * to write its own journal then. So small commits get blocks that have been written. */
static enum err
grow(const struct journal *journal, int fd, size_t len, size_t ahead,
	struct shadow *shadow)
{
	uint64_t from = block_round_up(journal->end + len);
	uint64_t pair_at = block_round_up(from + ahead + ROOM_SIZE);
	uint64_t size = pair_at + SHADOW_PAIR_ROOM - journal->end;

	if (fallocate(fd, 0, (off_t)journal->end, (off_t)size) != 0 &&
		errno != EOPNOTSUPP && errno != ENOSYS && errno != EINVAL)
		return ERR_IO;
	if (journal->shadows_at != 0 && from < journal->shadows_at + SHADOW_PAIR_ROOM)
		from = journal->shadows_at + SHADOW_PAIR_ROOM;
	size = pair_at - from < 2 * ROOM_SIZE ? pair_at - from : ROOM_SIZE;
	if (write_zeros(fd, (size_t)size, from) != ERR_OK ||
		write_zeros(fd, SHADOW_PAIR_ROOM, pair_at) != ERR_OK)
		return ERR_IO;
	shadow->pair_at = pair_at;
	return ERR_OK;
}

/* The next `len` bytes would overwrite the shadows. */
static enum err
move_shadows(struct journal *journal, int fd, size_t len)
{
	struct shadow shadow = shadow_after(journal, bytes_of(NULL, 0));
	enum err err = grow(journal, fd, len, 0, &shadow);

	if (err == ERR_OK)
		err = write_shadow(journal, fd, &shadow);
	if (err == ERR_OK && journal->needs_shadow)
		err = journal_flush(journal);
	if (err != ERR_OK)
		return err;
	/* Without this, commits that ask for no flush would get one for each move. */
	journal->needs_shadow = block_start(journal->end) < journal->head.flushed;
	return adopt_shadow(journal, fd, &shadow);
}

/* --- commits --- */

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

/* Returns ERR_NOT_FOUND if the batches went to an exact copy of the file, which is not
 * the one that gets flushed. After fstat() each write would update the file's
 * timestamp. */
static enum err
check_written(const struct journal *journal, struct bytes batches)
{
	struct batch_head head;
	ssize_t len = pread(journal->fd, &head, sizeof(head), (off_t)journal->end);

	if (len < 0)
		return ERR_IO;
	return len == (ssize_t)sizeof(head) &&
			       memcmp(&head, batches.data, sizeof(head)) == 0
		       ? ERR_OK
		       : ERR_NOT_FOUND;
}

/* Moving the shadows together with a commit saves the next one a flush, if the disk has
 * room. */
static enum err
flush_commit(struct journal *journal, int fd, struct shadow *shadow)
{
	size_t len = (size_t)(shadow->end - journal->end);
	struct journal_head head = journal->head;
	enum err err;

	if (shadow->end + len > journal->shadows_at &&
		grow(journal, fd, len, len + len / 4, shadow) != ERR_OK && errno == EIO)
		return ERR_IO;
	err = write_shadow(journal, fd, shadow);
	if (err == ERR_OK)
		err = journal_flush(journal);
	if (err == ERR_OK)
		err = adopt_shadow(journal, fd, shadow);
	if (err != ERR_OK)
		return err;
	journal->needs_shadow = true;
	head.flushed = shadow->end;
	return break_on_error(journal, write_head(journal, fd, head));
}

static enum err
append(struct journal *journal, int fd, struct bytes batches, bool flushes)
{
	enum err err = check_file(journal, fd);
	struct shadow shadow;

	if (err == ERR_OK && journal->end + batches.len > journal->shadows_at)
		err = move_shadows(journal, fd, batches.len);
	if (err == ERR_OK)
		err = write_at(fd, batches.data, batches.len, journal->end);
	if (err == ERR_OK)
		err = check_written(journal, batches);
	shadow = shadow_after(journal, batches);
	if (err == ERR_OK && flushes)
		err = flush_commit(journal, fd, &shadow);
	if (err != ERR_OK)
		return err;
	journal->end = shadow.end;
	memcpy(journal->last_block, shadow.copy, sizeof(shadow.copy));
	return ERR_OK;
}

/* The file is opened for each commit. This notices a file that was removed or replaced,
 * and works again after the disk was missing or read-only. */
enum err
journal_append(struct journal *journal, struct batches *batches, bool flushes)
{
	int fd = open(journal->path, O_RDWR | O_CLOEXEC);
	enum err err;

	assert(!journal->is_broken);
	if (fd < 0)
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	err = append(journal, fd, add_sums(journal, batches), flushes);
	/* A bad block would fail each retry. */
	journal->is_broken |= err == ERR_IO && errno == EIO;
	close(fd);
	return err;
}

enum err
journal_complete(struct journal *journal)
{
	int fd = open(journal->path, O_RDWR | O_CLOEXEC);
	struct journal_head head = journal->head;
	enum err err;

	assert(head.flushed == journal->end);
	if (fd < 0)
		return ERR_IO;
	head.complete = journal->end;
	err = check_file(journal, fd) == ERR_OK ? write_head(journal, fd, head)
						: ERR_IO;
	close(fd);
	return break_on_error(journal, err) == ERR_OK ? journal_flush(journal) : err;
}

bool
journal_is_long(const struct journal *journal)
{
	uint64_t complete = journal->head.complete;

	return journal->end > complete + complete / 2 + ADDED_SIZE_MAX;
}
