/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "format/kept.h"

/*
 * Keeps rows of a few tables on disk, in the file "state.journal" of the state folder.
 * The folder is locked while the storage is open. This module does not know what the
 * rows mean.
 *
 * The caller first reads all rows, then starts the storage and writes. A thread does
 * the writing, so the event loop never waits for the disk. The thread takes one batch
 * of rows at a time and retries until the disk accepts it. The caller can give the next
 * batch only after that, so a disk that fails costs the memory of one batch.
 *
 * The file only grows. When much of it is out of date the caller rewrites it: all rows
 * go to a second file, in many batches, and with the last batch that file replaces the
 * first one. Until then both files count, so a crash during a rewrite loses nothing.
 * The caller also rewrites a file that cannot be relied on; see `is_lost`.
 */
struct storage;

/* The size of the text that says why a call failed, with its NUL. */
#define STORAGE_REASON_SIZE 512

/* Locks the folder, which is created with mode 0750 if it is missing, and checks the
 * state in it. On an error `reason` gets a sentence for operators: ERR_BUSY if another
 * process uses the folder, ERR_VERSION if the state has a newer format, ERR_MALFORMED
 * if it is damaged, ERR_INVALID if the folder cannot exist at that path, ERR_NOT_FOUND
 * if its parent is missing, ERR_DENIED if the permissions are wrong, ERR_IO if the
 * state cannot be read. A disk that is full or read-only is not an error;
 * storage_state() tells it later. */
enum err storage_open(const char *folder, char reason[STORAGE_REASON_SIZE],
	struct storage **ret_storage);

/* Opens the state for reading only, and changes nothing. Unless a daemon
 * `may_be_running`, the folder is locked. Returns the errors of storage_open(), and
 * ERR_NOT_FOUND if there is no state. */
enum err storage_inspect(const char *folder, bool may_be_running,
	char reason[STORAGE_REASON_SIZE], struct storage **ret_storage);

/* Makes the next storage_inspect() read the disk instead of the page cache. */
void storage_uncache(const char *folder);

/* Returns ERR_DENIED, with a reason, if this user could not write the inspected state.
 */
enum err storage_check_access(
	const struct storage *storage, char reason[STORAGE_REASON_SIZE]);

/* Returns what the operator should know about files or parts of them that were not
 * read, or NULL after the last such warning. */
const char *storage_warning(const struct storage *storage, size_t index);

/* Whether a file has damage that does not prevent a start. */
bool storage_has_damage(const struct storage *storage);

/* --- reading: before storage_start() --- */

/* Returns the rows of the table one after another, in key order, and false at the end.
 * A row is valid until the next call. A call after the end, or for another table than
 * the last one, starts at the first row. A read error ends the rows early, and
 * storage_start() then returns ERR_MALFORMED. Keys of KEPT_OWN that begin with "file/"
 * are reserved for storage/provenance.h. */
bool storage_next(struct storage *storage, enum kept table, struct row *ret_row);

/* Passes all rows of a table to `take` in the order of writing, including removals and
 * rows that were replaced later, and returns its first error. That is faster for keys
 * without an order. Read errors are as above. Not for KEPT_OWN. */
enum err storage_replay(struct storage *storage, enum kept table,
	enum err (*take)(void *context, const struct row *row), void *context);

/* Returns why the state may lack commits that were flushed, as the end of a sentence
 * about it, or NULL. All rows of KEPT_OWN must have been read. Each start gets a reason
 * until a rewrite has ended. */
const char *storage_lost_writes(const struct storage *storage);

/* Reads all rows and counts them. Returns ERR_MALFORMED, with a reason, after a read
 * error. */
enum err storage_count(struct storage *storage, char reason[STORAGE_REASON_SIZE],
	size_t ret_rows[KEPT_COUNT]);

/* --- writing: after storage_start() --- */

/* Ends the reading and starts the thread. Returns ERR_IO, with a reason, if the system
 * allows no thread. */
enum err storage_start(struct storage *storage, char reason[STORAGE_REASON_SIZE]);

/* A descriptor that is readable after the thread has finished an attempt to write,
 * until the next call of storage_state(). */
int storage_fd(const struct storage *storage);

struct storage_state {
	bool busy;         /* the thread has a batch that is not on disk yet */
	bool is_scrubbing; /* it is busy with storage_scrub() instead */
	uint64_t flushed;  /* the highest `number` of a commit that has been flushed */
	/* There is no file to add rows to: this is a new node, the file has an older
	 * format, was removed, replaced or damaged, a flush has failed, or the last
	 * process has left a write unfinished. The last batch is discarded, and the
	 * caller has to rewrite the file next. No commit counts as flushed until that
	 * rewrite ends. */
	bool is_lost;
	bool is_rebuilding; /* that rewrite is under way */
	/* Much of the file is out of date, so the caller should rewrite it. */
	bool is_long;
	/* Damage would cost many rows, until the file is rewritten. */
	bool has_large_batch;
	bool failing; /* the last attempt to write failed, or has not returned for long
		       */
	char reason[STORAGE_REASON_SIZE]; /* why it is failing, or was lost */
	uint64_t commit_count;
	uint64_t failure_count;
	uint64_t commit_last_us;
	uint64_t commit_longest_us;
	uint64_t file_size;
	uint64_t free_size; /* of its file system */
};

void storage_state(struct storage *storage, struct storage_state *ret_state);

/* Adds a row to the next batch. Returns false when the batch is large enough to be
 * written. Must not be called while the storage is busy. */
bool storage_put(struct storage *storage, const struct row *row);

/* Starts a rewrite with the next batch: from then on the caller gives all rows, until a
 * commit that `ends_rewrite`. Must not be called while the storage is busy. */
void storage_begin_rewrite(struct storage *storage);

struct commit {
	uint64_t number; /* becomes `flushed` when this batch has been flushed */
	bool flushes; /* otherwise a power cut can lose the batch, but no crash of the
			 process */
	uint64_t state_size; /* about how many bytes all rows take; 0 if unknown */
	bool ends_rewrite;   /* this is the last batch of a rewrite, if there is one */
};

/* Gives the batch to the thread. It may be empty. */
void storage_commit(struct storage *storage, const struct commit *commit);

/* Has the thread verify the checksums of the file on the disk, which `is_lost` if it is
 * damaged. Must not be called while the storage is busy or lost, or during a rewrite.
 */
void storage_scrub(struct storage *storage);

/* Waits until the storage is not busy. Returns false if the disk still fails after a
 * few attempts, or does not answer for several seconds. */
bool storage_wait(struct storage *storage);

/* Ends the thread, even if it has a batch that is not on disk, and unlocks the folder.
 * The storage may be NULL. */
void storage_close(struct storage *storage);
