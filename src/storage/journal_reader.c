/* SPDX-License-Identifier: MIT */
#include "storage/journal_reader.h"

#include <byteswap.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"

/* How much is read at once. */
#define CHECK_SIZE ((size_t)256 << 10)

/* Reading over so many bytes of other tables is as fast as skipping them. */
#define EXTENT_GAP_MAX ((uint64_t)64 << 10)

#define ALL_TABLES ((UINT32_C(1) << KEPT_COUNT) - 1)

struct check {
	struct journal_reader *reader;
	struct file_window window;
	struct shadow shadows[READER_PATCH_MAX];
	uint64_t shadows_at[READER_PATCH_MAX];
	size_t shadow_count; /* the last one of the file comes first */
};

void
journal_window(
	const struct journal_reader *reader, struct file_window *window, size_t ahead)
{
	file_window_init(window, reader->journal.fd, ahead);
	window->patches = reader->patches;
	window->patch_count = reader->patch_count;
}

static void
reset_window(struct check *check, size_t ahead)
{
	file_window_fini(&check->window);
	journal_window(check->reader, &check->window, ahead);
	check->window.is_lenient = true;
}

static bool
read_into(struct file_window *window, uint64_t at, void *data, size_t size)
{
	const uint8_t *found = file_window_read(window, at, size);

	if (found != NULL)
		memcpy(data, found, size);
	return found != NULL;
}

static void
add_extent(struct extents *extents, uint64_t at, uint64_t end)
{
	extents->items = mem_grow(extents->items, extents->count, &extents->size,
		sizeof(*extents->items));
	extents->items[extents->count++] = (struct extent){at, end};
}

/* --- the head and its shadows --- */

static bool
is_head(const struct journal_head *head)
{
	return head->magic == JOURNAL_MAGIC && head->sum == head_sum(head);
}

/* A later format may have another head, so only the magic number and the version can be
 * relied on. But a flipped bit must not pass for one. */
static bool
is_newer(struct journal_head head)
{
	if (head.magic != JOURNAL_MAGIC || head.version <= JOURNAL_VERSION)
		return false;
	head.version = JOURNAL_VERSION;
	return !is_head(&head);
}

static bool
read_shadow(struct check *check, uint64_t at, struct shadow *shadow)
{
	const struct journal_reader *reader = check->reader;

	return read_into(&check->window, at, shadow, offsetof(struct shadow, copy)) &&
	       is_head(&shadow->head) && shadow->head.version == JOURNAL_VERSION &&
	       (!reader->has_head || shadow->head.salt == reader->journal.head.salt) &&
	       read_into(&check->window, at, shadow, shadow_size(shadow)) &&
	       shadow->sum ==
		       placed_sum(shadow->head.salt, at, shadow, shadow_size(shadow));
}

/* Searches backwards, so that a value cannot pose as the shadow of a lost head. */
static void
find_shadows(struct check *check)
{
	struct journal_reader *reader = check->reader;
	struct journal_head *head = &reader->journal.head;

	reset_window(check, 0);
	for (uint64_t at = block_start(reader->file_size);
		at > FIRST_BATCH && (!reader->has_head || at >= head->flushed) &&
		check->shadow_count < READER_PATCH_MAX;
		at -= JOURNAL_BLOCK) {
		struct shadow *shadow = &check->shadows[check->shadow_count];

		if (!read_shadow(check, at, shadow))
			continue;
		check->shadows_at[check->shadow_count++] = at;
		reader->is_repaired |= !reader->has_head;
		/* The head reaches the disk later than the commit that it records. */
		if (!reader->has_head || shadow->head.flushed > head->flushed)
			*head = shadow->head;
		reader->has_head = true;
	}
}

/* Bytes are never changed once they are appended, so every valid shadow is right. */
static void
patch_from(struct check *check, const struct shadow *shadow)
{
	struct journal_reader *reader = check->reader;
	uint64_t at = block_start(shadow->end);
	size_t len = (size_t)(shadow->end - at);
	const uint8_t *found =
		len == 0 ? NULL : file_window_read(&check->window, at, len);
	size_t same = 0;

	while (found != NULL && same < len && found[same] == shadow->copy[same])
		same++;
	if (same == len)
		return;
	reader->patches[reader->patch_count++] =
		(struct file_patch){at, len, mem_copy(shadow->copy, len)};
	reader->is_unfinished = true;
	reader->is_repaired |= at + same < reader->journal.head.flushed;
}

static enum err
read_head(struct check *check)
{
	struct journal_reader *reader = check->reader;
	struct journal_head *head = &reader->journal.head;
	struct stat status;

	if (fstat(reader->journal.fd, &status) != 0 || !S_ISREG(status.st_mode))
		return ERR_MALFORMED;
	reset_window(check, 0);
	reader->has_head =
		read_into(&check->window, 0, head, sizeof(*head)) && is_head(head);
	/* A running daemon may extend the file, and then the head. */
	if (fstat(reader->journal.fd, &status) != 0)
		return ERR_MALFORMED;
	reader->file_size = (uint64_t)status.st_size;
	if (head->magic == bswap_64(JOURNAL_MAGIC))
		return ERR_FOREIGN;
	find_shadows(check);
	if (is_newer(*head) && (!reader->has_head || is_head(head)))
		return ERR_VERSION;
	for (size_t i = 0; i < check->shadow_count; i++)
		patch_from(check, &check->shadows[i]);
	reset_window(check, CHECK_SIZE);
	return ERR_OK;
}

/* --- batches --- */

bool
journal_read_row_head(struct file_window *window, uint64_t at, uint64_t end,
	struct row_head *ret_head)
{
	return read_into(window, at, ret_head, sizeof(*ret_head)) &&
	       ret_head->key_len > 0 && ret_head->table < KEPT_COUNT &&
	       ret_head->removed <= 1 && at + row_size(ret_head) <= end;
}

static bool
is_well_formed(struct check *check, uint64_t at, const struct batch_head *head)
{
	uint64_t end = at + sizeof(*head) + head->size;
	uint32_t tables = head->tables & BATCH_CONTINUES;
	struct row_head row;

	for (at += sizeof(*head); at < end; at += row_size(&row)) {
		if (!journal_read_row_head(&check->window, at, end, &row))
			return false;
		tables |= 1U << row.table;
	}
	return tables == head->tables;
}

/* A damaged head can claim 4 GiB of rows, so a large batch is hashed in pieces. */
static bool
has_sum(struct check *check, uint64_t at, const struct batch_head *head)
{
	uint64_t salt = check->reader->journal.head.salt;
	uint64_t end = at + sizeof(*head) + head->size;
	struct hasher *hasher;
	const uint8_t *data;

	if (end - at <= CHECK_SIZE) {
		data = file_window_read(&check->window, at, (size_t)(end - at));
		return data != NULL &&
		       placed_sum(salt, at, data, (size_t)(end - at)) == head->sum;
	}
	hasher = hasher_new(salt + at);
	for (at += sizeof(head->sum); at < end; at += CHECK_SIZE) {
		size_t len = end - at < CHECK_SIZE ? (size_t)(end - at) : CHECK_SIZE;

		data = file_window_read(&check->window, at, len);
		if (data == NULL)
			break;
		hasher_add(hasher, bytes_of(data, len));
	}
	return hasher_finish(hasher) == head->sum && at >= end;
}

static bool
read_batch_head(struct check *check, uint64_t at, struct batch_head *head)
{
	return read_into(&check->window, at, head, sizeof(*head)) &&
	       (head->tables & ~(ALL_TABLES | BATCH_CONTINUES)) == 0 &&
	       at + sizeof(*head) + head->size <= check->reader->file_size;
}

/* Notes a valid batch, and returns its end. All batches from `run_at` on are valid. */
static uint64_t
add_batch(struct journal_reader *reader, uint64_t run_at, uint64_t at,
	const struct batch_head *head)
{
	uint64_t end = at + sizeof(*head) + head->size;

	for (size_t table = 0; table < KEPT_COUNT; table++) {
		struct extents *extents = &reader->tables[table];
		struct extent *last =
			extents->count > 0 ? &extents->items[extents->count - 1] : NULL;

		if ((head->tables & 1U << table) == 0)
			continue;
		if (last != NULL && last->at >= run_at &&
			at - last->end <= EXTENT_GAP_MAX)
			last->end = end;
		else
			add_extent(extents, at, end);
	}
	reader->batch_count++;
	return end;
}

static bool
is_in_shadow(const struct check *check, uint64_t at)
{
	for (size_t i = 0; i < check->shadow_count; i++)
		if (at - check->shadows_at[i] < SHADOW_ROOM)
			return true;
	return false;
}

/* Returns the end of the last byte from offset `at` on that is neither zero nor in a
 * shadow, or `at`. */
static uint64_t
find_used_end(struct check *check, uint64_t at)
{
	static const uint8_t zeros[JOURNAL_BLOCK];
	uint64_t size = check->reader->file_size;
	uint64_t used_end = at;

	for (; at < size; at = block_start(at) + JOURNAL_BLOCK) {
		uint64_t end = block_start(at) + JOURNAL_BLOCK;
		size_t len = (size_t)((end < size ? end : size) - at);
		const uint8_t *data = file_window_read(&check->window, at, len);

		if (data == NULL || is_in_shadow(check, at) ||
			memcmp(data, zeros, len) == 0)
			continue;
		while (data[len - 1] == 0)
			len--;
		used_end = at + len;
	}
	return used_end;
}

/* --- a file as a crash can leave it --- */

/* Finds out whether the last commit was finished, and prepares for the next one. */
static void
check_tail(struct check *check)
{
	struct journal_reader *reader = check->reader;
	struct journal *journal = &reader->journal;
	size_t len = (size_t)(journal->end % JOURNAL_BLOCK);
	uint64_t newest = 0;

	reader->dropped = find_used_end(check, journal->end) - journal->end;
	reader->is_unfinished |=
		reader->dropped > 0 || journal->end != journal->head.flushed;
	for (size_t i = 0; i < check->shadow_count; i++) {
		const struct shadow *shadow = &check->shadows[i];

		/* A shadow is written before its flush, and the head after it. */
		reader->is_unfinished |= shadow->head.flushed >= journal->end ||
					 shadow->pair_at != check->shadows[0].pair_at;
		if (shadow->end <= newest)
			continue;
		newest = shadow->end;
		journal->shadows_at = shadow->pair_at;
		journal->uses_second_shadow = check->shadows_at[i] == shadow->pair_at;
	}
	reader->is_unfinished |= check->shadow_count > 0 && newest != journal->end;
	if (len > 0 && !read_into(&check->window, journal->end - len,
			       journal->last_block, len))
		reader->is_unfinished = true;
	journal->needs_shadow = true;
}

static bool
is_large_batch(struct check *check, uint64_t at, const struct batch_head *head)
{
	struct row_head row;

	return head->size > BATCH_SIZE_MAX &&
	       read_into(&check->window, at + sizeof(*head), &row, sizeof(row)) &&
	       row_size(&row) < head->size;
}

static enum err
check_batches(struct check *check)
{
	struct journal_reader *reader = check->reader;
	struct journal *journal = &reader->journal;
	struct batch_head head;
	uint64_t at = FIRST_BATCH;

	if (!reader->has_head)
		return ERR_MALFORMED;
	journal->end = at;
	while (read_batch_head(check, at, &head) && has_sum(check, at, &head)) {
		reader->has_large_batch |= is_large_batch(check, at, &head);
		at = add_batch(reader, FIRST_BATCH, at, &head);
		if ((head.tables & BATCH_CONTINUES) == 0)
			journal->end = at;
	}
	if (journal->end < journal->head.flushed) {
		journal->end = at;
		return ERR_MALFORMED;
	}
	check_tail(check);
	return ERR_OK;
}

/* --- a damaged file --- */

static bool
is_salvageable(struct check *check, uint64_t at, struct batch_head *head)
{
	/* Without a checksum any bytes before eight zeros would be an empty batch. */
	if (!read_batch_head(check, at, head) || head->sum == 0 ||
		(check->reader->is_unverified && head->size == 0 &&
			at != check->reader->journal.end))
		return false;
	return is_well_formed(check, at, head) &&
	       (check->reader->is_unverified || has_sum(check, at, head));
}

/* Tries each offset behind an invalid batch, whose size cannot be trusted. */
static void
search_batches(struct check *check)
{
	struct journal_reader *reader = check->reader;
	struct journal *journal = &reader->journal;
	uint64_t run_at = FIRST_BATCH;
	uint64_t used_end = find_used_end(check, FIRST_BATCH);
	struct batch_head head;

	journal->end = FIRST_BATCH;
	for (uint64_t at = FIRST_BATCH; at < used_end;) {
		if (!is_salvageable(check, at, &head)) {
			at++;
			continue;
		}
		if (at > journal->end) {
			add_extent(&reader->gaps, journal->end, at);
			run_at = at;
		}
		at = journal->end = add_batch(reader, run_at, at, &head);
	}
	/* What follows the flushed part was promised to nobody. */
	if (reader->has_head)
		used_end = journal->head.flushed;
	if (used_end > journal->end)
		add_extent(&reader->gaps, journal->end, used_end);
}

/* The salt of a damaged head may still be right. */
static enum err
salvage_batches(struct check *check)
{
	struct journal_reader *reader = check->reader;

	search_batches(check);
	if (reader->has_head || reader->batch_count > 0)
		return ERR_OK;
	reader->gaps.count = 0;
	reader->is_unverified = true;
	search_batches(check);
	return ERR_OK;
}

/* --- both --- */

static enum err
load(struct journal_reader *reader, const char *path, enum err (*scan)(struct check *))
{
	/* O_NONBLOCK: opening a FIFO would wait for a writer. */
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	struct check *check;
	enum err err;

	*reader = (struct journal_reader){.journal = {.path = path}};
	if (fd < 0)
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	reader->journal.fd = fd;
	reader->journal.is_open = true;
	check = mem_new(sizeof(*check));
	check->reader = reader;
	err = read_head(check);
	if (err == ERR_OK)
		err = scan(check);
	file_window_fini(&check->window);
	free(check);
	if (err != ERR_OK)
		journal_unload(reader);
	return err;
}

enum err
journal_load(struct journal_reader *reader, const char *path)
{
	return load(reader, path, check_batches);
}

enum err
journal_salvage(struct journal_reader *reader, const char *path)
{
	return load(reader, path, salvage_batches);
}

void
journal_uncache(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	if (fd < 0)
		return;
	(void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	close(fd);
}

bool
journal_is_clean(const struct journal_reader *reader)
{
	return !reader->is_repaired && !reader->is_unfinished;
}

void
journal_unload(struct journal_reader *reader)
{
	journal_close(&reader->journal);
	for (size_t table = 0; table < KEPT_COUNT; table++) {
		free(reader->tables[table].items);
		reader->tables[table] = (struct extents){0};
	}
	free(reader->gaps.items);
	reader->gaps = (struct extents){0};
	while (reader->patch_count > 0)
		free(reader->patches[--reader->patch_count].data);
}
