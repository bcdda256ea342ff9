/* SPDX-License-Identifier: MIT */
#include "rows.h"

#include <check.h>
#include <stdlib.h>

#include "base/mem.h"

void
rows_init(struct rows *rows)
{
	*rows = (struct rows){0};
}

static void
row_fini(struct row *row)
{
	free((void *)(uintptr_t)row->key.data);
	free((void *)(uintptr_t)row->value.data);
}

void
rows_fini(struct rows *rows)
{
	for (size_t i = 0; i < rows->count; i++)
		row_fini(&rows->rows[i]);
}

static size_t
place_of(const struct rows *rows, enum kept table, struct bytes key)
{
	size_t i = 0;

	while (i < rows->count &&
		(rows->rows[i].table != table || !bytes_equal(rows->rows[i].key, key)))
		i++;
	return i;
}

static struct bytes
copy(struct bytes bytes)
{
	return bytes.len == 0 ? bytes_of(NULL, 0)
			      : bytes_of(mem_copy(bytes.data, bytes.len), bytes.len);
}

void
rows_put(struct rows *rows, const struct row *row)
{
	size_t i = place_of(rows, row->table, row->key);

	ck_assert_uint_le(row->key.len, ROW_KEY_LEN_MAX);
	ck_assert_uint_gt(row->key.len, 0);
	rows->told++;
	rows->told_size += row->key.len + row->value.len;
	if (i < rows->count) {
		row_fini(&rows->rows[i]);
		rows->rows[i] = rows->rows[--rows->count];
	}
	if (row->removed)
		return;
	ck_assert_uint_lt(rows->count, ROWS_COUNT_MAX);
	rows->rows[rows->count++] = (struct row){
		.table = row->table,
		.key = copy(row->key),
		.value = copy(row->value),
	};
}

void
rows_take(struct rows *rows, struct disk_rows *disk_rows)
{
	struct row row;

	while (disk_rows_next(disk_rows, &row))
		rows_put(rows, &row);
}

const struct row *
rows_find(const struct rows *rows, enum kept table, struct bytes key)
{
	size_t i = place_of(rows, table, key);

	return i < rows->count ? &rows->rows[i] : NULL;
}

size_t
rows_count(const struct rows *rows, enum kept table)
{
	size_t count = 0;

	for (size_t i = 0; i < rows->count; i++)
		count += rows->rows[i].table == table;
	return count;
}
