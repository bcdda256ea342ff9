/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

#include "base/backoff.h"
#include "base/buffer.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/thread.h"
#include "storage/folder.h"
#include "storage/import.h"
#include "storage/import_receipt.h"
#include "storage/journal.h"
#include "storage/sorted_rows.h"

#define FILE_NAME "state.journal"
#define NEW_FILE_NAME "state.journal.new"

/* A batch is written when it has so many bytes. */
#define BATCH_SIZE ((size_t)4 << 20)

#define RETRY_FIRST_US (10 * MS_US)
#define RETRY_MAX_US (1000 * MS_US)

/* The storage counts as failing when one attempt to write takes longer. */
#define HANG_US (3 * SECOND_US)

/* storage_wait() gives up when one attempt takes longer. */
#define WAIT_US (8 * SECOND_US)

struct storage {
	struct folder folder;
	char *path;
	char *new_path;
	bool was_closed; /* the folder could not be opened by storage_open() */
	char warning[STORAGE_REASON_SIZE];
	enum kept table; /* whose rows are being read; KEPT_COUNT for none */
	struct sorted_rows *rows;
	int fd; /* an eventfd: the thread has finished an attempt to write */
	pthread_t thread;
	bool has_thread;

	/* Belongs to the thread while the state says `busy`, and to the caller
	 * otherwise. */
	struct buffer batch;
	struct commit commit;
	bool begins_rewrite;

	/* Belongs to the thread once it runs. */
	struct journal journals[2];
	bool is_rewriting; /* rows go to the second one, which takes the place of the
			    * first
			    */
	uint64_t failures_in_a_row;
	bool is_importing; /* the rows are from the database, which has no receipt yet
			    */
	uint64_t import_fingerprint;

	/* Shared, protected by the mutex. */
	pthread_mutex_t mutex;
	pthread_cond_t changed;
	struct storage_state state;
	uint64_t busy_since; /* when the attempt to write began; 0 for none */
	uint64_t retry_at;
	bool hurries; /* storage_wait() is waiting: retry at once */
	bool ends;
};

/* --- opening --- */

static struct storage *
storage_new(const char *folder)
{
	struct storage *storage = mem_new(sizeof(*storage));
	pthread_condattr_t attributes;

	*storage = (struct storage){
		.folder = {.path = mem_copy_string(folder), .fd = -1},
		.table = KEPT_COUNT,
		.fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC),
	};
	if (storage->fd < 0)
		abort();
	storage->path = folder_file(&storage->folder, FILE_NAME);
	storage->new_path = folder_file(&storage->folder, NEW_FILE_NAME);
	buffer_init(&storage->batch, SIZE_MAX / 2);
	pthread_mutex_init(&storage->mutex, NULL);
	pthread_condattr_init(&attributes);
	pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
	pthread_cond_init(&storage->changed, &attributes);
	pthread_condattr_destroy(&attributes);
	return storage;
}

/* There is no journal. */
static enum err
load_database(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	const struct folder *folder = &storage->folder;
	enum err err;

	if (import_status(folder, false, &storage->import_fingerprint) == IMPORT_DONE) {
		explain(storage->warning,
			"%s/" IMPORT_FILE " is not imported a second time, because its "
			"keys may be outdated; to import it anyway, stop rumord and "
			"remove " FILE_NAME " and " IMPORT_RECEIPT_FILE,
			folder->path);
		return explain_load(reason, ERR_NOT_FOUND, storage->path);
	}
	err = import_load(&storage->journals[0], folder, reason);
	storage->is_importing = err == ERR_OK;
	return err;
}

/* There is a journal, which takes precedence. */
static void
check_database(struct storage *storage)
{
	uint64_t fingerprint;

	if (import_status(&storage->folder, true, &fingerprint) == IMPORT_PENDING)
		explain(storage->warning,
			"%s/" IMPORT_FILE
			" has changes by rumord 0.1 that are not in " FILE_NAME
			", and is ignored; to import it, stop rumord and "
			"move " FILE_NAME " away; otherwise remove " IMPORT_FILE,
			storage->folder.path);
}

static enum err
load_journals(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	struct journal *new_journal = &storage->journals[1];
	enum err err = journal_load(&storage->journals[0], storage->path);

	if (err == ERR_NOT_FOUND)
		return load_database(storage, reason);
	if (err != ERR_OK)
		return explain_load(reason, err, storage->path);
	check_database(storage);
	/* Only a rewrite that was cut short leaves both files. */
	err = journal_load(new_journal, storage->new_path);
	storage->is_rewriting = err == ERR_OK;
	/* A crash while the file was created can leave one without a head. */
	if (err == ERR_NOT_FOUND ||
		(err == ERR_MALFORMED && new_journal->head.flushed == 0))
		return ERR_OK;
	return explain_load(reason, err, storage->new_path);
}

static enum err
check_writable(const char *path, char reason[STORAGE_REASON_SIZE])
{
	int fd = open(path, O_RDWR | O_CLOEXEC);
	enum err err;

	if (fd < 0)
		return errno == EROFS ? ERR_OK : explain_errno(reason, "write", path);
	err = folder_check_owner(fd, path, reason);
	close(fd);
	return err;
}

/* If the disk is full or read-only the thread creates the folder later. */
static enum err
open_state(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	struct folder *folder = &storage->folder;
	struct storage_state *state = &storage->state;
	enum err err = folder_open(folder, true, reason);

	storage->was_closed = state->is_lost = err == ERR_IO;
	if (err != ERR_OK)
		return err == ERR_IO ? ERR_OK : err;
	if (faccessat(folder->fd, ".", W_OK, AT_EACCESS) != 0 && errno != EROFS)
		return explain_errno(reason, "write to", folder->path);
	err = load_journals(storage, reason);
	state->is_lost = storage->journals[0].path == NULL;
	state->is_long =
		storage->is_rewriting || journal_is_long(&storage->journals[0]);
	if (err == ERR_OK && !state->is_lost)
		err = check_writable(storage->path, reason);
	if (err == ERR_OK && !state->is_lost)
		import_receipt_commit(folder);
	return err == ERR_NOT_FOUND ? ERR_OK : err;
}

enum err
storage_open(const char *folder, char reason[STORAGE_REASON_SIZE],
	struct storage **ret_storage)
{
	struct storage *storage = storage_new(folder);
	enum err err = open_state(storage, reason);

	if (err == ERR_OK)
		*ret_storage = storage;
	else
		storage_close(storage);
	return err;
}

const char *
storage_warning(const struct storage *storage)
{
	return storage->warning[0] == '\0' ? NULL : storage->warning;
}

/* --- reading --- */

bool
storage_next(struct storage *storage, enum kept table, struct row *ret_row)
{
	if (storage->table != table) {
		sorted_rows_free(storage->rows);
		storage->rows = sorted_rows_new(table, storage->journals);
		storage->table = table;
	}
	return sorted_rows_next(storage->rows, ret_row);
}

/* storage_next() also returns false after a read error, with rows missing. */
static enum err
check_reading(const struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	if (storage->journals[0].is_unreadable)
		return explain_load(reason, ERR_MALFORMED, storage->path);
	if (storage->journals[1].is_unreadable)
		return explain_load(reason, ERR_MALFORMED, storage->new_path);
	return ERR_OK;
}

static void
end_reading(struct storage *storage)
{
	sorted_rows_free(storage->rows);
	storage->rows = NULL;
	journal_unload(&storage->journals[0]);
	journal_unload(&storage->journals[1]);
}

enum err
storage_verify(
	const char *path, char reason[STORAGE_REASON_SIZE], size_t ret_rows[KEPT_COUNT])
{
	struct storage *storage = storage_new(path);
	enum err err = folder_open(&storage->folder, false, reason);
	struct row row;

	if (err == ERR_OK)
		err = load_journals(storage, reason);
	for (int table = 0; table < KEPT_COUNT && err == ERR_OK; table++) {
		ret_rows[table] = 0;
		while (storage_next(storage, (enum kept)table, &row))
			ret_rows[table]++;
		err = check_reading(storage, reason);
	}
	storage_close(storage);
	return err;
}

/* --- giving batches to the thread --- */

bool
storage_put(struct storage *storage, const struct row *row)
{
	journal_put(&storage->batch, row);
	return buffer_len(&storage->batch) < BATCH_SIZE;
}

void
storage_begin_rewrite(struct storage *storage)
{
	storage->begins_rewrite = true;
	pthread_mutex_lock(&storage->mutex);
	assert(!storage->state.busy);
	storage->state.is_lost = storage->state.is_long = false;
	pthread_mutex_unlock(&storage->mutex);
}

void
storage_commit(struct storage *storage, const struct commit *commit)
{
	pthread_mutex_lock(&storage->mutex);
	assert(!storage->state.busy);
	storage->commit = *commit;
	storage->state.busy = true;
	pthread_cond_broadcast(&storage->changed);
	pthread_mutex_unlock(&storage->mutex);
}

int
storage_fd(const struct storage *storage)
{
	return storage->fd;
}

/* Only the caller can notice that the thread hangs. */
static void
note_hanging(const struct storage *storage, struct storage_state *state)
{
	uint64_t since = storage->busy_since;
	uint64_t us = since == 0 ? 0 : clock_us(CLOCK_MONOTONIC) - since;

	if (us < HANG_US)
		return;
	state->failing = true;
	snprintf(state->reason, sizeof(state->reason),
		"writing to %s hangs for %" PRIu64 " s", storage->folder.path,
		us / SECOND_US);
}

void
storage_state(struct storage *storage, struct storage_state *ret_state)
{
	eventfd_t count;

	eventfd_read(storage->fd, &count);
	pthread_mutex_lock(&storage->mutex);
	*ret_state = storage->state;
	note_hanging(storage, ret_state);
	pthread_mutex_unlock(&storage->mutex);
}

/* The mutex must be held, as for pthread_cond_wait(). */
static void
wait_until(struct storage *storage, uint64_t at_us)
{
	struct timespec time = {
		.tv_sec = (time_t)(at_us / SECOND_US),
		.tv_nsec = (long)(at_us % SECOND_US * 1000),
	};

	pthread_cond_timedwait(&storage->changed, &storage->mutex, &time);
}

/* The first failure may be of an attempt that began before this call, so the disk gets
 * a second chance. */
bool
storage_wait(struct storage *storage)
{
	const struct storage_state *state = &storage->state;
	uint64_t failures;
	bool is_done;

	pthread_mutex_lock(&storage->mutex);
	failures = state->failure_count + 2;
	storage->hurries = true;
	pthread_cond_broadcast(&storage->changed);
	while (state->busy && state->failure_count < failures &&
		(storage->busy_since == 0 ||
			clock_us(CLOCK_MONOTONIC) - storage->busy_since < WAIT_US))
		wait_until(storage, clock_us(CLOCK_MONOTONIC) + SECOND_US);
	storage->hurries = false;
	is_done = !state->busy;
	pthread_mutex_unlock(&storage->mutex);
	return is_done;
}

/* --- the thread: one attempt to write the batch --- */

/* If the disk was missing at the start there can be a state on it. It was not read, so
 * it must not be replaced. */
static enum err
reopen_folder(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	struct folder *folder = &storage->folder;
	enum err err = ERR_OK;

	if (folder->fd < 0)
		err = folder_open(folder, true, reason);
	if (err == ERR_OK && storage->was_closed &&
		(faccessat(folder->fd, FILE_NAME, F_OK, 0) == 0 ||
			faccessat(folder->fd, IMPORT_FILE, F_OK, 0) == 0)) {
		explain(reason,
			"%s has a state that could not be read at the start: restart "
			"rumord to use it",
			folder->path);
		err = ERR_BUSY;
	}
	return err;
}

/* If a rewrite was cut short its file has rows that are not in the first journal, so
 * the new rewrite appends to it. */
static enum err
begin_new_journal(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	enum err err = reopen_folder(storage, reason);

	if (err != ERR_OK)
		return err;
	if (!storage->is_rewriting) {
		unlinkat(storage->folder.fd, NEW_FILE_NAME, 0);
		if (journal_create(&storage->journals[1], storage->new_path) !=
				ERR_OK ||
			fsync(storage->folder.fd) != 0)
			return explain_errno(reason, "write", storage->new_path);
	}
	storage->begins_rewrite = false;
	storage->is_rewriting = true;
	return ERR_OK;
}

static enum err
end_new_journal(struct storage *storage)
{
	const struct folder *folder = &storage->folder;
	enum err err = storage->is_importing ? import_receipt_prepare(folder,
						       storage->import_fingerprint)
					     : ERR_OK;

	if (err == ERR_OK)
		err = journal_complete(
			&storage->journals[1], storage->path, folder->fd);
	if (err != ERR_OK)
		return err;
	storage->journals[0] = storage->journals[1];
	if (storage->is_importing)
		import_receipt_commit(folder);
	storage->is_rewriting = storage->was_closed = storage->is_importing = false;
	return ERR_OK;
}

static struct journal *
journal_in_use(struct storage *storage)
{
	return &storage->journals[storage->is_rewriting];
}

/* Returns ERR_NOT_FOUND if somebody has removed or replaced the file. */
static enum err
attempt(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	const struct commit *commit = &storage->commit;
	enum err err =
		storage->begins_rewrite ? begin_new_journal(storage, reason) : ERR_OK;
	bool ends = storage->is_rewriting && commit->ends_rewrite;

	if (err != ERR_OK)
		return err;
	err = journal_append(
		journal_in_use(storage), &storage->batch, commit->flushes || ends);
	if (err == ERR_OK && ends)
		err = end_new_journal(storage);
	return err == ERR_IO ? explain_errno(reason, "write", storage->path) : err;
}

/* --- the thread: what it shares --- */

/* Waits for a batch, and after a failure for the time to retry. Returns false when the
 * thread has to end. */
static bool
take_work(struct storage *storage)
{
	bool ends;

	pthread_mutex_lock(&storage->mutex);
	storage->busy_since = 0;
	while (!storage->ends && !storage->state.busy)
		pthread_cond_wait(&storage->changed, &storage->mutex);
	while (!storage->ends && !storage->hurries &&
		storage->retry_at > clock_us(CLOCK_MONOTONIC))
		wait_until(storage, storage->retry_at);
	storage->busy_since = clock_us(CLOCK_MONOTONIC);
	ends = storage->ends;
	pthread_mutex_unlock(&storage->mutex);
	return !ends;
}

static void
note_success(struct storage *storage, struct storage_state *state)
{
	const struct journal *journal = journal_in_use(storage);

	storage->retry_at = 0;
	storage->failures_in_a_row = 0;
	state->failing = false;
	state->reason[0] = '\0';
	state->commit_count++;
	state->commit_last_us = clock_us(CLOCK_MONOTONIC) - storage->busy_since;
	if (state->commit_last_us > state->commit_longest_us)
		state->commit_longest_us = state->commit_last_us;
	if (journal->head.flushed == journal->end &&
		storage->commit.number > state->flushed)
		state->flushed = storage->commit.number;
	state->is_long = !storage->is_rewriting && journal_is_long(journal);
	state->file_size = journal->end;
}

static void
note_failure(struct storage *storage, struct storage_state *state,
	const char reason[STORAGE_REASON_SIZE])
{
	storage->retry_at =
		clock_us(CLOCK_MONOTONIC) +
		backoff_us(RETRY_FIRST_US, RETRY_MAX_US, storage->failures_in_a_row++);
	state->failing = true;
	state->failure_count++;
	memcpy(state->reason, reason, STORAGE_REASON_SIZE);
}

static void
publish(struct storage *storage, enum err err, const char reason[STORAGE_REASON_SIZE])
{
	struct storage_state *state = &storage->state;

	pthread_mutex_lock(&storage->mutex);
	if (err == ERR_OK) {
		note_success(storage, state);
	} else if (err == ERR_NOT_FOUND) {
		state->is_lost = true;
		state->flushed = 0;
		storage->is_rewriting = false;
	} else {
		note_failure(storage, state, reason);
	}
	state->busy = err != ERR_OK && err != ERR_NOT_FOUND;
	storage->busy_since = clock_us(CLOCK_MONOTONIC);
	pthread_cond_broadcast(&storage->changed);
	pthread_mutex_unlock(&storage->mutex);
	eventfd_write(storage->fd, 1);
}

static void *
run(void *context)
{
	struct storage *storage = context;
	char reason[STORAGE_REASON_SIZE] = "";

	while (take_work(storage)) {
		enum err err = attempt(storage, reason);

		if (err == ERR_OK || err == ERR_NOT_FOUND)
			buffer_fini(&storage->batch);
		publish(storage, err, reason);
	}
	return NULL;
}

/* --- starting and ending the thread --- */

enum err
storage_start(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	enum err err = check_reading(storage, reason);
	int error;

	end_reading(storage);
	if (err != ERR_OK)
		return err;
	error = thread_start(&storage->thread, run, storage);
	storage->has_thread = error == 0;
	if (error == 0)
		return ERR_OK;
	explain(reason, "no thread for the storage: %s", strerror(error));
	return ERR_IO;
}

/* Returns false if the thread hangs in a system call. */
static bool
end_thread(struct storage *storage)
{
	struct timespec until;

	pthread_mutex_lock(&storage->mutex);
	storage->ends = true;
	pthread_cond_broadcast(&storage->changed);
	pthread_mutex_unlock(&storage->mutex);
	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec++;
	return pthread_timedjoin_np(storage->thread, NULL, &until) == 0;
}

void
storage_close(struct storage *storage)
{
	/* A thread that hangs may still use all of this. */
	if (storage == NULL || (storage->has_thread && !end_thread(storage)))
		return;
	end_reading(storage);
	folder_close(&storage->folder);
	free(storage->path);
	free(storage->new_path);
	buffer_fini(&storage->batch);
	pthread_cond_destroy(&storage->changed);
	pthread_mutex_destroy(&storage->mutex);
	close(storage->fd);
	free(storage);
}
