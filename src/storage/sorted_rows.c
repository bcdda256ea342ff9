/* SPDX-License-Identifier: MIT */
#include "storage/sorted_rows.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "storage/file_window.h"
#include "storage/journal_format.h"

#define JOURNAL_COUNT 2

/* So few rows, or keys with so long a common beginning, are compared as a whole. */
#define PART_SORT_COUNT_MIN 16
#define PART_SORT_DEPTH_MAX 128

/* Late rows that repeat a key are dropped when they take half of the memory, and at
 * least so much. A bit for each hash tells which rows may do so; an exact hash table
 * would make a start a tenth slower. */
#define REPEATED_SIZE_MIN ((size_t)1 << 20)
#define SEEN_BITS ((size_t)1 << 23)

/* How many late rows ahead of their turn are fetched into the cache. */
#define PREFETCH_DISTANCE 8

/* How much is read at once in a scan, and for a single row. */
#define SCAN_SIZE ((size_t)64 << 10)
#define LOOKUP_SIZE ((size_t)512)

struct place {
	uint64_t at; /* of the key, which the value follows */
	struct row_head head;
	uint8_t journal;
};

/* A row that came out of order. It replaces a row with the same key that is in order,
 * because that can only have come earlier. A small value is copied during the scan,
 * which saves a system call for each row. */
struct late_row {
	struct place place;
	uint8_t key[];
};

/* Sorting by a part of the key that is at hand avoids a cache miss for each comparison.
 */
struct late_entry {
	uint64_t part; /* 8 bytes of the key, as a big-endian number */
	struct late_row *row;
};

/* A pass over all rows of the table, in the order of the files. */
struct scan {
	uint8_t journal;
	size_t next_extent;
	uint64_t extent_end;
	uint64_t at;
	uint64_t batch_end;
	struct file_window window;
	struct place ordered; /* the row with the highest key so far */
	uint8_t ordered_key[UINT16_MAX];
};

struct sorted_rows {
	enum kept table;
	struct journal_reader *journals;
	struct scan scan;
	uint64_t ordered_left;   /* rows in order that the scan has not reached */
	bool has_ordered;        /* scan.ordered has yet to be returned */
	struct late_entry *late; /* in key order from `late_next` on */
	size_t late_count;
	size_t late_size;
	size_t late_next;
	size_t late_memory;
	size_t repeated_memory; /* of late rows since the last sort that may repeat a
				   key */
	struct late_row *taken; /* the last one, which the caller may still use */
	struct file_window lookups[JOURNAL_COUNT];
};

static bool
has_failed(const struct sorted_rows *sorted)
{
	return sorted->journals[0].is_unreadable || sorted->journals[1].is_unreadable;
}

/* --- the order of the files --- */

static void
scan_enter(struct sorted_rows *sorted, uint8_t journal)
{
	struct scan *scan = &sorted->scan;

	scan->journal = journal;
	scan->next_extent = 0;
	scan->at = scan->batch_end = scan->extent_end = 0;
	file_window_fini(&scan->window);
	journal_window(&sorted->journals[journal], &scan->window, SCAN_SIZE);
}

static void
scan_begin(struct sorted_rows *sorted)
{
	sorted->scan.ordered = (struct place){0};
	scan_enter(sorted, 0);
}

static const uint8_t *
scan_read(struct sorted_rows *sorted, size_t len)
{
	struct scan *scan = &sorted->scan;
	const uint8_t *data = file_window_read(&scan->window, scan->at, len);

	sorted->journals[scan->journal].is_unreadable |= data == NULL;
	scan->at += len;
	return data;
}

/* Goes to the next range of batches with rows of the table; false if there is none. */
static bool
scan_next_extent(struct sorted_rows *sorted)
{
	struct scan *scan = &sorted->scan;
	const struct journal_reader *reader = &sorted->journals[scan->journal];
	const struct extents *extents = &reader->tables[sorted->table];
	const struct extent *extent;

	if (scan->next_extent == extents->count) {
		if (scan->journal + 1 == JOURNAL_COUNT)
			return false;
		scan_enter(sorted, (uint8_t)(scan->journal + 1));
		return true;
	}
	extent = &extents->items[scan->next_extent++];
	scan->at = scan->batch_end = extent->at;
	/* The batches of an incomplete commit do not count. */
	scan->extent_end =
		extent->end < reader->journal.end ? extent->end : reader->journal.end;
	return true;
}

/* Goes to the next row of a batch that has rows of the table; false if there is none.
 */
static bool
scan_seek(struct sorted_rows *sorted)
{
	struct scan *scan = &sorted->scan;

	while (scan->at == scan->batch_end) {
		struct batch_head head;
		const uint8_t *data;

		if (scan->at >= scan->extent_end) {
			if (!scan_next_extent(sorted))
				return false;
			continue;
		}
		data = scan_read(sorted, sizeof(head));
		if (data == NULL)
			return false;
		memcpy(&head, data, sizeof(head));
		scan->batch_end = scan->at + head.size;
		if ((head.tables & 1U << sorted->table) == 0)
			scan->at = scan->batch_end;
	}
	return true;
}

/* Returns the key of the next row of the table; NULL at the end. */
static const uint8_t *
scan_next(struct sorted_rows *sorted, struct place *ret_place)
{
	struct scan *scan = &sorted->scan;

	while (!has_failed(sorted) && scan_seek(sorted)) {
		const uint8_t *data = scan_read(sorted, sizeof(struct row_head));
		struct place place = {.at = scan->at, .journal = scan->journal};
		uint64_t end;

		if (data == NULL)
			break;
		memcpy(&place.head, data, sizeof(place.head));
		end = place.at + place.head.key_len + place.head.value_len;
		if (place.head.key_len == 0 ||
			place.head.value_len > JOURNAL_VALUE_LEN_MAX ||
			end > scan->batch_end) {
			sorted->journals[scan->journal].is_unreadable = true;
			break;
		}
		data = place.head.table == sorted->table
			       ? scan_read(sorted, place.head.key_len)
			       : NULL;
		scan->at = end;
		if (data != NULL) {
			*ret_place = place;
			return data;
		}
	}
	return NULL;
}

static struct bytes
ordered_key(const struct scan *scan)
{
	return bytes_of(scan->ordered_key, scan->ordered.head.key_len);
}

/* A row is in order if its key is higher than all before it. */
static bool
take_if_ordered(struct scan *scan, const struct place *place, const uint8_t *key)
{
	if (bytes_compare(bytes_of(key, place->head.key_len), ordered_key(scan)) <= 0)
		return false;
	scan->ordered = *place;
	memcpy(scan->ordered_key, key, place->head.key_len);
	return true;
}

/* --- rows that came out of order --- */

static struct bytes
late_key(const struct late_row *late)
{
	return bytes_of(late->key, late->place.head.key_len);
}

static int
compare_keys(const void *a, const void *b)
{
	const struct late_entry *one = a;
	const struct late_entry *other = b;
	const struct place *first = &one->row->place;
	const struct place *second = &other->row->place;
	int order = bytes_compare(late_key(one->row), late_key(other->row));

	if (order == 0)
		order = first->journal - second->journal;
	return order != 0 ? order : (first->at > second->at) - (first->at < second->at);
}

static int
compare_parts(const void *a, const void *b)
{
	const struct late_entry *one = a;
	const struct late_entry *other = b;

	return (one->part > other->part) - (one->part < other->part);
}

static bool
has_value(const struct place *place)
{
	return place->head.value_len < LOOKUP_SIZE;
}

static size_t
late_size(const struct place *place)
{
	return sizeof(struct late_row) + place->head.key_len +
	       (has_value(place) ? place->head.value_len : 0);
}

/* Sorts rows by their whole keys. Frees each row that a later one replaces, and leaves
 * NULL for it. */
static void
sort_whole(struct sorted_rows *sorted, struct late_entry *entries, size_t count)
{
	qsort(entries, count, sizeof(*entries), compare_keys);
	for (size_t i = 0; i + 1 < count; i++) {
		if (!bytes_equal(
			    late_key(entries[i].row), late_key(entries[i + 1].row)))
			continue;
		sorted->late_memory -= late_size(&entries[i].row->place);
		free(entries[i].row);
		entries[i].row = NULL;
	}
}

/* The same for rows whose keys have the same first `depth` bytes. */
static void
// NOLINTNEXTLINE(misc-no-recursion): PART_SORT_DEPTH_MAX bounds it
sort_parts(struct sorted_rows *sorted, struct late_entry *entries, size_t count,
	size_t depth)
{
	bool is_sorted = true;

	if (count < PART_SORT_COUNT_MIN || depth >= PART_SORT_DEPTH_MAX) {
		sort_whole(sorted, entries, count);
		return;
	}
	for (size_t i = 0; i < count; i++) {
		struct bytes key = late_key(entries[i].row);
		uint64_t part = 0;

		for (size_t at = depth; at < depth + sizeof(part); at++)
			part = part << 8 | (at < key.len ? key.data[at] : 0);
		entries[i].part = part;
		is_sorted &= i == 0 || entries[i - 1].part <= part;
	}
	if (!is_sorted)
		qsort(entries, count, sizeof(*entries), compare_parts);
	for (size_t from = 0, to = 1; from < count; from = to++) {
		while (to < count && entries[to].part == entries[from].part)
			to++;
		if (to - from > 1)
			sort_parts(sorted, entries + from, to - from,
				depth + sizeof(uint64_t));
	}
}

static void
sort_late(struct sorted_rows *sorted)
{
	size_t count = sorted->late_count;

	if (count > 0)
		sort_parts(sorted, sorted->late, count, 0);
	sorted->late_count = sorted->repeated_memory = 0;
	for (size_t i = 0; i < count; i++)
		if (sorted->late[i].row != NULL)
			sorted->late[sorted->late_count++] = sorted->late[i];
}

/* Returns the key of the row, followed by its value; NULL after a read error. */
static const uint8_t *
read_row(struct sorted_rows *sorted, struct file_window *window,
	const struct place *place)
{
	const uint8_t *row = file_window_read(
		window, place->at, (size_t)place->head.key_len + place->head.value_len);

	sorted->journals[place->journal].is_unreadable |= row == NULL;
	return row;
}

static void
add_late(struct sorted_rows *sorted, uint8_t *seen, const struct place *place,
	const uint8_t *key)
{
	uint64_t salt = sorted->journals[0].journal.head.salt;
	size_t bit = (size_t)(hash_bytes(bytes_of(key, place->head.key_len), salt) %
			      SEEN_BITS);
	size_t size = late_size(place);
	struct late_row *late;

	if (has_value(place))
		key = read_row(sorted, &sorted->scan.window, place);
	if (key == NULL)
		return;
	late = mem_resize(NULL, size, 1);
	late->place = *place;
	memcpy(late->key, key, size - sizeof(*late));
	sorted->late = mem_grow(sorted->late, sorted->late_count, &sorted->late_size,
		sizeof(*sorted->late));
	sorted->late[sorted->late_count++].row = late;
	sorted->late_memory += size;
	if ((seen[bit / 8] & 1U << bit % 8) != 0)
		sorted->repeated_memory += size;
	seen[bit / 8] |= (uint8_t)(1U << bit % 8);
	if (sorted->repeated_memory > REPEATED_SIZE_MIN &&
		sorted->repeated_memory > sorted->late_memory / 2)
		sort_late(sorted);
}

static const struct late_row *
take_late(struct sorted_rows *sorted)
{
	free(sorted->taken);
	if (sorted->late_next + PREFETCH_DISTANCE < sorted->late_count) {
		const char *ahead =
			(void *)sorted->late[sorted->late_next + PREFETCH_DISTANCE].row;

		for (size_t line = 0; line < 4; line++)
			__builtin_prefetch(ahead + line * 64);
	}
	sorted->taken = sorted->late[sorted->late_next++].row;
	return sorted->taken;
}

/* --- both together --- */

struct sorted_rows *
sorted_rows_new(enum kept table, struct journal_reader journals[2])
{
	struct sorted_rows *sorted = mem_new(sizeof(*sorted));
	uint8_t *seen = mem_new(SEEN_BITS / 8);
	struct place place;
	const uint8_t *key;

	sorted->table = table;
	sorted->journals = journals;
	for (size_t i = 0; i < JOURNAL_COUNT; i++)
		journal_window(&journals[i], &sorted->lookups[i], LOOKUP_SIZE);
	scan_begin(sorted);
	while ((key = scan_next(sorted, &place)) != NULL)
		if (take_if_ordered(&sorted->scan, &place, key))
			sorted->ordered_left++;
		else
			add_late(sorted, seen, &place, key);
	free(seen);
	sort_late(sorted);
	scan_begin(sorted);
	return sorted;
}

void
sorted_rows_free(struct sorted_rows *sorted)
{
	if (sorted == NULL)
		return;
	while (sorted->late_next < sorted->late_count)
		take_late(sorted);
	free(sorted->taken);
	free(sorted->late);
	for (size_t i = 0; i < JOURNAL_COUNT; i++)
		file_window_fini(&sorted->lookups[i]);
	file_window_fini(&sorted->scan.window);
	free(sorted);
}

static void
find_ordered(struct sorted_rows *sorted)
{
	struct place place;
	const uint8_t *key;

	while (!sorted->has_ordered && sorted->ordered_left > 0 &&
		(key = scan_next(sorted, &place)) != NULL)
		if (take_if_ordered(&sorted->scan, &place, key)) {
			sorted->has_ordered = true;
			sorted->ordered_left--;
		}
}

/* Takes the row with the lowest key. Returns that key, followed by the value; NULL at
 * the end. */
static const uint8_t *
take_lowest(struct sorted_rows *sorted, struct place *ret_place)
{
	const struct late_row *late = sorted->late_next < sorted->late_count
					      ? sorted->late[sorted->late_next].row
					      : NULL;
	int order = 1;

	find_ordered(sorted);
	if (has_failed(sorted) || (late == NULL && !sorted->has_ordered))
		return NULL;
	if (sorted->has_ordered)
		order = late == NULL ? -1
				     : bytes_compare(ordered_key(&sorted->scan),
					       late_key(late));
	if (order <= 0)
		sorted->has_ordered = false;
	if (order < 0) {
		*ret_place = sorted->scan.ordered;
		return read_row(sorted, &sorted->scan.window, ret_place);
	}
	late = take_late(sorted);
	*ret_place = late->place;
	return has_value(&late->place)
		       ? late->key
		       : read_row(sorted, &sorted->lookups[ret_place->journal],
				 ret_place);
}

static struct row
row_of(enum kept table, const struct place *place, const uint8_t *key)
{
	return (struct row){
		.table = table,
		.removed = place->head.removed,
		.key = bytes_of(key, place->head.key_len),
		.value = bytes_of(key + place->head.key_len, place->head.value_len),
	};
}

bool
sorted_rows_next(struct sorted_rows *sorted, struct row *ret_row)
{
	struct place place;
	const uint8_t *key;

	do
		key = take_lowest(sorted, &place);
	while (key != NULL && place.head.removed);
	if (key == NULL)
		return false;
	*ret_row = row_of(sorted->table, &place, key);
	return true;
}

enum err
rows_replay(enum kept table, struct journal_reader journals[2],
	enum err (*take)(void *context, const struct row *row), void *context)
{
	struct sorted_rows *sorted = mem_new(sizeof(*sorted));
	enum err err = ERR_OK;
	struct place place;
	const uint8_t *key;

	sorted->table = table;
	sorted->journals = journals;
	scan_begin(sorted);
	while (err == ERR_OK && scan_next(sorted, &place) != NULL &&
		(key = read_row(sorted, &sorted->scan.window, &place)) != NULL) {
		struct row row = row_of(table, &place, key);

		err = take(context, &row);
	}
	sorted_rows_free(sorted);
	return err;
}
