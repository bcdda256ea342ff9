/* SPDX-License-Identifier: MIT */
#include "sim/world/disk.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "base/table.h"
#include "format/kept.h"
#include "gossip/node_parts.h"
#include "gossip/state/digest.h"
#include "gossip/state/store.h"

struct disk_row {
	struct tree_node node;
	bool removed; /* the row is gone */
	size_t key_len;
	size_t value_len;
	uint8_t bytes[]; /* table and key, by which rows are sorted, then the value */
};

static struct bytes
key_of(const struct tree_node *node)
{
	const struct disk_row *row = tree_element(node, struct disk_row, node);

	return bytes_of(row->bytes, row->key_len);
}

void
disk_init(struct disk *disk)
{
	*disk = (struct disk){.commit_at_us = DEADLINE_NONE};
	tree_init(&disk->rows, key_of);
	tree_init(&disk->changes, key_of);
}

static struct disk_row *
take_first(struct tree *rows)
{
	struct tree_node *node = tree_first(rows);

	if (node != NULL)
		tree_remove(rows, node);
	return tree_element(node, struct disk_row, node);
}

void
disk_fini(struct disk *disk)
{
	struct disk_row *row;

	disk_crash(disk);
	while ((row = take_first(&disk->rows)) != NULL)
		free(row);
}

/* --- keeping --- */

static struct disk_row *
row_new(const struct row *row)
{
	size_t value_len = row->removed ? 0 : row->value.len;
	struct disk_row *copy = mem_new(sizeof(*copy) + 1 + row->key.len + value_len);

	copy->removed = row->removed;
	copy->key_len = 1 + row->key.len;
	copy->value_len = value_len;
	copy->bytes[0] = (uint8_t)row->table;
	memcpy(copy->bytes + 1, row->key.data, row->key.len);
	if (value_len != 0)
		memcpy(copy->bytes + copy->key_len, row->value.data, value_len);
	return copy;
}

/* Puts the row in the place of the one with its key. */
static void
replace(struct tree *rows, struct disk_row *row)
{
	struct tree_node *old = tree_find(rows, key_of(&row->node));

	if (old != NULL) {
		tree_remove(rows, old);
		free(tree_element(old, struct disk_row, node));
	}
	tree_insert(rows, &row->node);
}

void
disk_put(struct disk *disk, const struct row *row, const struct disk_clocks *clocks,
	uint64_t now_us)
{
	disk_commit_due(disk, now_us);
	if (disk->commit_at_us == DEADLINE_NONE)
		disk->commit_at_us = now_us + DISK_INTERVAL_US;
	disk->clocks = *clocks;
	replace(&disk->changes, row_new(row));
}

void
disk_commit(struct disk *disk)
{
	struct disk_row *change;

	disk->clocks_committed = disk->clocks;
	while ((change = take_first(&disk->changes)) != NULL)
		replace(&disk->rows, change);
	disk->commit_at_us = DEADLINE_NONE;
}

void
disk_commit_due(struct disk *disk, uint64_t now_us)
{
	if (now_us >= disk->commit_at_us)
		disk_commit(disk);
}

void
disk_crash(struct disk *disk)
{
	struct disk_row *row;

	disk->clocks = disk->clocks_committed;
	while ((row = take_first(&disk->changes)) != NULL)
		free(row);
	disk->commit_at_us = DEADLINE_NONE;
}

/* --- taking back --- */

const struct disk_row *
disk_next(const struct disk *disk, const struct disk_row *row, struct row *ret_row)
{
	do
		row = tree_element(
			row == NULL ? tree_first(&disk->rows) : tree_next(&row->node),
			struct disk_row, node);
	while (row != NULL && row->removed);
	if (row != NULL)
		*ret_row = (struct row){
			.table = (enum kept)row->bytes[0],
			.key = bytes_of(row->bytes + 1, row->key_len - 1),
			.value = bytes_of(row->bytes + row->key_len, row->value_len),
		};
	return row;
}

static void
copy_rows(struct tree *rows, const struct tree *others)
{
	const struct tree_node *node;

	for (node = tree_first(others); node != NULL; node = tree_next(node)) {
		const struct disk_row *row = tree_element(node, struct disk_row, node);

		replace(rows,
			mem_copy(row, sizeof(*row) + row->key_len + row->value_len));
	}
}

void
disk_copy(struct disk *disk, const struct disk *other)
{
	disk_fini(disk);
	disk_init(disk);
	copy_rows(&disk->rows, &other->rows);
	disk->clocks = disk->clocks_committed = other->clocks_committed;
	disk->identity = other->identity;
	memcpy(disk->peers, other->peers, sizeof(disk->peers));
	disk->peer_count = other->peer_count;
}

static bool
find(const struct disk *disk, enum kept table, struct bytes key,
	struct reader *ret_value)
{
	uint8_t text[1 + ROW_KEY_LEN_MAX] = {(uint8_t)table};
	const struct disk_row *row;

	memcpy(text + 1, key.data, key.len);
	row = tree_element(tree_find(&disk->rows, bytes_of(text, 1 + key.len)),
		struct disk_row, node);
	if (row == NULL || row->removed)
		return false;
	*ret_value = reader_of(bytes_of(row->bytes + row->key_len, row->value_len));
	return true;
}

/* See gossip/state/disk_rows.h for what the rows are. */
bool
disk_find(const struct disk *disk, struct bytes key, struct record_view *ret_record)
{
	struct digest digest = digest_of(key);
	struct reader reader;

	if (find(disk, KEPT_KEY, key, &reader))
		return record_read(&reader, ret_record) == ERR_OK;
	if (!find(disk, KEPT_TOMBSTONE, bytes_of(digest.bytes, sizeof(digest.bytes)),
		    &reader))
		return false;
	*ret_record = (struct record_view){.deleted = true, .stamp = read_u64(&reader)};
	return true;
}

/* --- checking --- */

/* The sum of the hashes of all records. The fingerprint of the store leaves some out.
 */
static uint64_t
sum_of(const struct store *store)
{
	const struct record *record;
	size_t cursor = 0;
	uint64_t sum = 0;

	while ((record = table_next(&store->by_hash, &cursor)) != NULL)
		if (!record->deleted)
			sum += record->hash;
	return sum;
}

void
disk_check(const struct disk *disk, const struct node *node)
{
	const struct store *store = &node->store;
	const struct disk_row *place = NULL;
	size_t tombstone_count = 0;
	struct disk told;
	uint64_t sum = 0;
	struct row row;

	disk_init(&told);
	copy_rows(&told.rows, &disk->rows);
	copy_rows(&told.rows, &disk->changes);
	while ((place = disk_next(&told, place, &row)) != NULL) {
		struct reader reader = reader_of(row.value);
		struct record_view view;
		enum err err;

		tombstone_count += row.table == KEPT_TOMBSTONE;
		if (row.table == KEPT_TOMBSTONE || row.table == KEPT_OWN)
			continue;
		err = record_read(&reader, &view);
		assert(err == ERR_OK);
		sum += store_hash(store, &view);
	}
	assert(sum == sum_of(store));
	assert(tombstone_count == store->tombstones.count);
	disk_fini(&told);
}

/* --- time --- */

/* 0 when the clock was set back, as on a machine that was put back to a snapshot. */
static uint64_t
ms_since(uint64_t then_ms, uint64_t now_ms)
{
	return now_ms > then_ms ? now_ms - then_ms : 0;
}

uint64_t
disk_off_ms(const struct disk *disk, uint64_t boot, struct now now)
{
	const struct disk_clocks *then = &disk->clocks_committed;

	if (then->boot == 0)
		return 0;
	if (then->boot == boot)
		return ms_since(then->now.mono_us / MS_US, now.mono_us / MS_US);
	return ms_since(then->now.wall_ms, now.wall_ms);
}
