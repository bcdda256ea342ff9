/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "format/kept.h"
#include "storage/journal_reader.h"

/*
 * The current rows of one table, in key order. A rewrite puts the rows into a journal
 * in this order, so most are read straight from the file. Only rows that were
 * appended out of order are held in memory, without large values, until they have been
 * returned. Replaced ones take at most as much again.
 */
struct sorted_rows;

/* Sorts the rows of both journals, which must stay loaded until sorted_rows_free(). One
 * that is not loaded has no rows. If a key is in both, the row of the second counts. */
struct sorted_rows *sorted_rows_new(enum kept table, struct journal_reader journals[2]);
void sorted_rows_free(struct sorted_rows *sorted);

/* Returns the next row, which is valid until the next call. Returns false at the end,
 * and after a read error, which sets `is_unreadable` of the journal. */
bool sorted_rows_next(struct sorted_rows *sorted, struct row *ret_row);

/* Skips the sorting; see storage_replay(). */
enum err rows_replay(enum kept table, struct journal_reader journals[2],
	enum err (*take)(void *context, const struct row *row), void *context);
