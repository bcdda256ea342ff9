/* SPDX-License-Identifier: MIT */
#pragma once

#include "rows.h"
#include "storage/storage.h"

/* A state folder, in memory where that can be, and a storage in it. */
struct storage_bench {
	char folder[64];
	struct storage *storage; /* NULL while closed */
	struct rows read;        /* what was in it when it was opened, in that order */
	uint64_t number;         /* of the last commit */
	bool is_complete;        /* whether the last close_storage() had written all */
	char reason[STORAGE_REASON_SIZE];
};

/* A folder without files. */
void storage_bench_init(struct storage_bench *bench);

/* Closes the storage and removes the folder. */
void storage_bench_fini(struct storage_bench *bench);

/* Opens it, reads all rows and starts it; what that returns. Closed when it fails. */
enum err try_storage(struct storage_bench *bench);

/* The same, which must work; begins a rewrite with all rows if the file is lost. */
void open_storage(struct storage_bench *bench);

/* Reads and counts the rows like `rumord --check-state`. */
enum err verify_storage(struct storage_bench *bench, size_t ret_rows[KEPT_COUNT]);

/* Puts the rows that were read, as a rewrite needs them. */
void put_read_rows(struct storage_bench *bench);

/* Writes what was put, and closes it. */
void close_storage(struct storage_bench *bench);

/* The path of a file in the folder, until the next call. */
const char *storage_path(const struct storage_bench *bench, const char *name);

void put_row(struct storage_bench *bench, enum kept table, struct bytes key,
	struct bytes value);
void put_text(struct storage_bench *bench, enum kept table, const char *key,
	const char *value);
void remove_text(struct storage_bench *bench, enum kept table, const char *key);

/* --- what was read --- */

/* The value under the key, which must be there. */
struct bytes read_row(
	const struct storage_bench *bench, enum kept table, struct bytes key);

/* Fails unless the row was there with that value, NULL for none. */
void expect_text(const struct storage_bench *bench, enum kept table, const char *key,
	const char *value);

/* Gives what was put to the thread. */
void commit_storage(struct storage_bench *bench);

/* And waits until it is flushed. */
void flush_storage(struct storage_bench *bench);

/* Waits until so many attempts have failed, or the file was lost. */
struct storage_state wait_for_failures(struct storage_bench *bench, uint64_t count);

/* Fails unless a replay of the closed storage leaves the rows that storage_next()
 * gives. */
void expect_same_replay(struct storage_bench *bench, enum kept table);
