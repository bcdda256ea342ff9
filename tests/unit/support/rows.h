/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/state/disk_rows.h"

/*
 * A disk for tests: the rows that were told and not removed, in no order.
 */
#define ROWS_COUNT_MAX 4096

struct rows {
	struct row rows[ROWS_COUNT_MAX]; /* own their bytes */
	size_t count;
	size_t told; /* rows and removals, in all */
	size_t told_size;
};

void rows_init(struct rows *rows);
void rows_fini(struct rows *rows);

/* Puts a row, or removes it. */
void rows_put(struct rows *rows, const struct row *row);

/* Takes all that there is to be told. */
void rows_take(struct rows *rows, struct disk_rows *disk_rows);

/* NULL when there is none. */
const struct row *rows_find(const struct rows *rows, enum kept table, struct bytes key);

size_t rows_count(const struct rows *rows, enum kept table);
