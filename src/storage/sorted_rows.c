/* SPDX-License-Identifier: MIT */
#include "storage/sorted_rows.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/table.h"
#include "storage/file_window.h"
#include "storage/journal_format.h"

#define JOURNAL_COUNT 2

/* How much is read at once in a scan, and for a single row. */
#define SCAN_SIZE ((size_t)64 << 10)
#define LOOKUP_SIZE ((size_t)512)

struct place {
	uint64_t at; /* of the key, which the value follows */
	struct row_head head;
	uint8_t journal;
};

/* The last row with a key, if it came out of order. It replaces a row with the same key
 * that is in order, because that can only have come earlier. A small value is copied
 * during the scan, which saves a system call for each row. */
struct late_row {
	struct place place;
	uint16_t value_room; /* the value follows the key if it fits in so many bytes */
	uint8_t key[];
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
	uint64_t ordered_left; /* rows in order that the scan has not reached */
	bool has_ordered;      /* scan.ordered has yet to be returned */
	void **late;           /* struct late_row, in key order from `late_next` on */
	size_t late_count;
	size_t late_size;
	size_t late_next;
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
compare_late(const void *a, const void *b)
{
	return bytes_compare(late_key(*(void *const *)a), late_key(*(void *const *)b));
}

static bool
has_value(const struct late_row *late)
{
	return late->place.head.value_len <= late->value_room;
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
add_late(struct sorted_rows *sorted, struct table *by_hash, const struct place *place,
	const uint8_t *key)
{
	struct bytes bytes = bytes_of(key, place->head.key_len);
	uint64_t hash = hash_bytes(bytes, sorted->journals[0].journal.head.salt);
	struct late_row *late;

	/* A key whose hash is taken gets the next free one. */
	while ((late = table_find(by_hash, hash)) != NULL &&
		!bytes_equal(late_key(late), bytes))
		hash++;
	if (late == NULL) {
		size_t room =
			place->head.value_len < LOOKUP_SIZE ? place->head.value_len : 0;

		late = mem_new(sizeof(*late) + bytes.len + room);
		late->value_room = (uint16_t)room;
		memcpy(late->key, key, bytes.len);
		table_put(by_hash, hash, late);
		sorted->late = mem_grow(sorted->late, sorted->late_count,
			&sorted->late_size, sizeof(*sorted->late));
		sorted->late[sorted->late_count++] = late;
	}
	late->place = *place;
	if (!has_value(late))
		return;
	key = read_row(sorted, &sorted->scan.window, place);
	if (key != NULL)
		memcpy(late->key, key, bytes.len + place->head.value_len);
}

static const struct late_row *
take_late(struct sorted_rows *sorted)
{
	free(sorted->taken);
	sorted->taken = sorted->late[sorted->late_next++];
	return sorted->taken;
}

/* --- both together --- */

struct sorted_rows *
sorted_rows_new(enum kept table, struct journal_reader journals[2])
{
	struct sorted_rows *sorted = mem_new(sizeof(*sorted));
	struct table by_hash = {0};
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
			add_late(sorted, &by_hash, &place, key);
	table_fini(&by_hash);
	if (sorted->late_count > 0)
		qsort(sorted->late, sorted->late_count, sizeof(*sorted->late),
			compare_late);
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
					      ? sorted->late[sorted->late_next]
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
	return has_value(late) ? late->key
			       : read_row(sorted, &sorted->lookups[ret_place->journal],
					 ret_place);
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
	*ret_row = (struct row){
		.table = sorted->table,
		.key = bytes_of(key, place.head.key_len),
		.value = bytes_of(key + place.head.key_len, place.head.value_len),
	};
	return true;
}
