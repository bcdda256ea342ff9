/* SPDX-License-Identifier: MIT */
#include "gossip/state/disk_rows.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/min_max.h"
#include "base/pack.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/record.h"

#define TOMBSTONE_VALUE_SIZE (8 + 10)

/* Marks the end of a tombstone that expires; see disk_rows.h. */
#define END_EXPIRES (UINT64_C(1) << 48)

/* Typical sizes on disk: of a time of up to a year, and of a row besides its key and
 * the key, value and times of its record. A record that expires has three times. */
#define TIME_SIZE 5
#define RECORD_ROW_OVERHEAD 30
#define TOMBSTONE_ROW_SIZE (8 + DIGEST_SIZE + 8 + 7)

/* Memory for larger values is freed when there are no more rows. */
#define VALUE_SIZE_KEPT ((size_t)64 * 1024)

/* For the names of rows that are not on disk yet. */
#define DIRTY_SIZE_MAX ((size_t)32 << 20)

void
disk_rows_init(struct disk_rows *disk_rows, struct store *store,
	const struct settings *settings, struct now now)
{
	*disk_rows = (struct disk_rows){
		.store = store,
		.start_ms = now.mono_us / MS_US,
		.up_ms = settings->up_ms,
		.off_ms = settings->off_ms,
	};
	buffer_init(&disk_rows->value, SIZE_MAX / 2);
	dirty_init(&disk_rows->dirty, DIRTY_SIZE_MAX);
	if (settings->keeps)
		store_set_dirty(store, &disk_rows->dirty);
}

void
disk_rows_fini(struct disk_rows *disk_rows)
{
	dirty_fini(&disk_rows->dirty);
	buffer_fini(&disk_rows->value);
}

/* --- the clocks of the state --- */

uint64_t
disk_rows_up_ms(const struct disk_rows *disk_rows)
{
	assert(disk_rows->store->now_ms >= disk_rows->start_ms);
	return disk_rows->up_ms + disk_rows->store->now_ms - disk_rows->start_ms;
}

/* How much time is left until then, by the clock for records or the one for tombstones.
 */
static uint64_t
left_of(const struct disk_rows *disk_rows, uint64_t at_ms, bool of_value)
{
	uint64_t now_ms =
		disk_rows_up_ms(disk_rows) + (of_value ? disk_rows->off_ms : 0);

	return at_ms > now_ms ? at_ms - now_ms : 0;
}

/* Returns the record with the times at which its ages end, in place of what is left of
 * them.
 */
static struct record_view
with_times(const struct disk_rows *disk_rows, const struct record *record)
{
	struct record_view view = record_view(disk_rows->store, record);
	uint64_t up_ms = disk_rows_up_ms(disk_rows);

	view.left_ms += up_ms + disk_rows->off_ms;
	view.tomb_ms = min(view.tomb_ms + up_ms, WIRE_LIFE_MAX_MS);
	return view;
}

/* --- telling --- */

static struct writer
value_room(struct disk_rows *disk_rows, size_t size)
{
	buffer_clear(&disk_rows->value);
	return writer_of(buffer_reserve(&disk_rows->value, size), size);
}

static void
record_row(
	struct disk_rows *disk_rows, const struct record *record, struct row *ret_row)
{
	struct record_view view = with_times(disk_rows, record);
	struct writer value =
		value_room(disk_rows, record_len(&view) + RECORD_AGES_LEN_MAX);

	record_write(&value, &view);
	record_ages_write(&value, &view);
	assert(!value.failed);
	*ret_row = (struct row){
		.table = view.kind == RECORD_MEMBER ? KEPT_MEMBER : KEPT_KEY,
		.key = view.key,
		.value = writer_bytes(&value),
	};
}

static void
tombstone_row(struct disk_rows *disk_rows, const struct tomb *tomb, struct row *ret_row)
{
	struct writer value = value_room(disk_rows, TOMBSTONE_VALUE_SIZE);
	uint64_t until_ms = tomb_end_ms(tomb);
	uint64_t end = WIRE_LIFE_MAX_MS;

	if (until_ms != TOMBSTONE_PERMANENT)
		end = END_EXPIRES | tombstone_left_ms(until_ms + disk_rows->up_ms,
					    disk_rows->start_ms);
	write_u64(&value, tomb->stamp);
	write_varint(&value, end);
	assert(!value.failed);
	disk_rows->digest = tomb->key;
	*ret_row = (struct row){
		.table = KEPT_TOMBSTONE,
		.key = bytes_of(disk_rows->digest.bytes, DIGEST_SIZE),
		.value = writer_bytes(&value),
	};
}

/* Makes the row for a name from the current state. */
static void
name_row(struct disk_rows *disk_rows, enum kept table, struct bytes name,
	struct row *ret_row)
{
	struct record *record;
	struct digest digest;
	struct tomb tomb;

	*ret_row = (struct row){.table = table, .removed = true, .key = name};
	if (table == KEPT_OWN)
		return;
	if (table == KEPT_TOMBSTONE) {
		memcpy(digest.bytes, name.data, DIGEST_SIZE);
		if (tombstones_find(&disk_rows->store->tombstones, &digest, &tomb))
			tombstone_row(disk_rows, &tomb, ret_row);
		return;
	}
	record = store_find_in_order(disk_rows->store,
		table == KEPT_MEMBER ? SPACE_MEMBERS : SPACE_KEYS, name);
	if (record == NULL || !bytes_equal(record_key(record), name))
		return;
	record->noted = false;
	record_row(disk_rows, record, ret_row);
}

/* Returns the next of all rows. */
static bool
next_of_all(struct disk_rows *disk_rows, struct row *ret_row)
{
	struct record *record;
	struct tomb tomb;

	assert(disk_rows->tells_all);
	if (tombstones_next(&disk_rows->store->tombstones, &disk_rows->tombs, &tomb)) {
		tombstone_row(disk_rows, &tomb, ret_row);
		return true;
	}
	disk_rows->store->tombstones.is_visited = false;
	record = store_scan_next(&disk_rows->scan);
	disk_rows->tells_all = record != NULL;
	if (record == NULL)
		return false;
	record->noted = false;
	record_row(disk_rows, record, ret_row);
	return true;
}

bool
disk_rows_next(struct disk_rows *disk_rows, struct row *ret_row)
{
	enum kept table;
	struct bytes name;

	if (dirty_next(&disk_rows->dirty, &table, &name)) {
		name_row(disk_rows, table, name, ret_row);
		return true;
	}
	if (disk_rows->tells_all && next_of_all(disk_rows, ret_row))
		return true;
	if (disk_rows->value.size > VALUE_SIZE_KEPT)
		buffer_fini(&disk_rows->value);
	return false;
}

void
disk_rows_tell_all(struct disk_rows *disk_rows)
{
	assert(disk_rows->store->dirty != NULL);
	if (disk_rows->dirty.changes.lost)
		dirty_begin(&disk_rows->dirty);
	disk_rows->tells_all = true;
	disk_rows->tombs = (struct tomb_cursor){0};
	disk_rows->store->tombstones.is_visited = true;
	store_scan_init(
		&disk_rows->scan, disk_rows->store, SPACE_MEMBERS, bytes_of(NULL, 0));
}

uint64_t
disk_rows_size(const struct disk_rows *disk_rows)
{
	const struct store *store = disk_rows->store;
	uint64_t records =
		store->live_count[SPACE_KEYS] + store->live_count[SPACE_MEMBERS];

	return (uint64_t)store->size + store->key_size + records * RECORD_ROW_OVERHEAD +
	       (uint64_t)store->ends.count * 3 * TIME_SIZE +
	       (uint64_t)store->tombstones.count * TOMBSTONE_ROW_SIZE;
}

/* --- taking back --- */

static enum err
restore_tombstone(
	struct disk_rows *disk_rows, const struct row *row, uint64_t *ret_stamp)
{
	struct reader value = reader_of(row->value);
	uint64_t stamp = read_u64(&value);
	uint64_t end = read_varint(&value);
	uint64_t until_ms = TOMBSTONE_PERMANENT;
	struct digest key;

	if (row->key.len != DIGEST_SIZE)
		return row->removed ? ERR_OK : ERR_MALFORMED;
	if (!row->removed && (value.failed || reader_left(&value) != 0 || stamp == 0))
		return ERR_MALFORMED;
	memcpy(key.bytes, row->key.data, DIGEST_SIZE);
	if ((end & END_EXPIRES) != 0)
		until_ms =
			tombstone_end_ms(left_of(disk_rows, end & ~END_EXPIRES, false),
				disk_rows->store->now_ms);
	disk_rows->store->tombstones.is_restoring = true;
	disk_rows->store->tombstones.dirty = NULL;
	if (row->removed)
		tombstones_remove(&disk_rows->store->tombstones, &key);
	else
		tombstones_put(&disk_rows->store->tombstones, &key, stamp, until_ms);
	disk_rows->store->tombstones.dirty = disk_rows->store->dirty;
	*ret_stamp = stamp;
	return ERR_OK;
}

/* Reads the ages of a row, which are times on the clocks of the state. */
static void
read_times(struct disk_rows *disk_rows, struct reader *reader, struct record_view *view)
{
	struct record_view times = *view;

	/* A time can be larger than any life, which record_ages_read() would refuse. */
	times.life_ms = view->life_ms == 0 ? 0 : UINT64_MAX;
	record_ages_read(reader, &times);
	view->left_ms = left_of(disk_rows, times.left_ms, true);
	if (view->left_ms > view->life_ms)
		view->left_ms = view->life_ms;
	view->tomb_ms = left_of(disk_rows, times.tomb_ms, false);
}

static enum err
restore_record(struct disk_rows *disk_rows, const struct row *row, uint64_t *ret_stamp)
{
	struct reader reader = reader_of(row->value);
	struct dirty *dirty = disk_rows->store->dirty;
	struct record_view view;
	struct member_info info;
	enum store_result result;
	bool has_ended;

	if (record_read(&reader, &view) != ERR_OK)
		return ERR_MALFORMED;
	read_times(disk_rows, &reader, &view);
	if (reader.failed || reader_left(&reader) != 0 || view.deleted ||
		!record_is_sound(&view, &info) ||
		(row->table == KEPT_MEMBER) != (view.kind == RECORD_MEMBER))
		return ERR_MALFORMED;
	has_ended = view.life_ms != 0 && view.left_ms == 0;
	disk_rows->store->dirty = NULL;
	result = store_apply(
		disk_rows->store, &view, store_hash(disk_rows->store, &view));
	disk_rows->store->dirty = dirty;
	/* The record belonged to a start that is over. What it had replaced must not
	 * come back. */
	if (result == STORE_REFUSED)
		store_bury(disk_rows->store, view.kind, view.key, view.stamp,
			tombstone_end_ms(view.tomb_ms, disk_rows->store->now_ms));
	if (has_ended || result != STORE_APPLIED)
		dirty_note(&disk_rows->dirty, row->table, view.key);
	*ret_stamp = view.stamp;
	return ERR_OK;
}

enum err
disk_rows_restore(
	struct disk_rows *disk_rows, const struct row *row, uint64_t *ret_stamp)
{
	*ret_stamp = 0;
	return row->table == KEPT_TOMBSTONE
		       ? restore_tombstone(disk_rows, row, ret_stamp)
		       : restore_record(disk_rows, row, ret_stamp);
}
