/* SPDX-License-Identifier: MIT */
#include "storage/storage.h"

#include <assert.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

#include "base/backoff.h"
#include "base/buffer.h"
#include "base/mem.h"
#include "base/now.h"
#include "os/clock.h"
#include "os/thread.h"
#include "storage/folder.h"
#include "storage/journal.h"
#include "storage/journal_reader.h"
#include "storage/journals.h"
#include "storage/provenance.h"
#include "storage/sorted_rows.h"

/* A batch is written when it has so many bytes. */
#define BATCH_SIZE ((size_t)4 << 20)

#define RETRY_FIRST_US (10 * MS_US)
#define RETRY_MAX_US (1000 * MS_US)

/* Recording the flushed size after each flush would slow down durable writes. */
#define RECORD_INTERVAL_US (100 * MS_US)

/* The storage counts as failing when one attempt to write takes longer. */
#define HANG_US (3 * SECOND_US)
#define SCRUB_HANG_US (60 * SECOND_US)

/* A daemon that renames its files meanwhile can make a sound state look damaged. */
#define INSPECT_ATTEMPTS 3

/* storage_wait() gives up when one attempt takes longer. */
#define WAIT_US (8 * SECOND_US)

struct storage {
	enum kept table; /* whose rows are being read; KEPT_COUNT for none */
	struct sorted_rows *rows;
	int fd; /* an eventfd: the thread has finished an attempt to write */
	pthread_t thread;
	bool has_thread;

	/* Belongs to the thread while the state says `busy`, and to the caller
	 * otherwise. */
	struct batches batch;
	struct commit commit;
	bool begins_rewrite;

	/* Belongs to the thread once it runs. */
	struct journals journals;
	uint64_t failures_in_a_row;
	uint64_t free_size;
	uint64_t record_at; /* when the flushed size may next be recorded */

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

	*storage = (struct storage){
		.table = KEPT_COUNT,
		.fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC),
	};
	if (storage->fd < 0)
		abort();
	journals_init(&storage->journals, folder);
	batches_init(&storage->batch);
	pthread_mutex_init(&storage->mutex, NULL);
	thread_cond_init(&storage->changed);
	return storage;
}

static enum err
return_storage(struct storage *storage, enum err err, struct storage **ret_storage)
{
	if (err == ERR_OK)
		*ret_storage = storage;
	else
		storage_close(storage);
	return err;
}

enum err
storage_open(const char *folder, char reason[STORAGE_REASON_SIZE],
	struct storage **ret_storage)
{
	struct storage *storage = storage_new(folder);
	struct journals *journals = &storage->journals;
	enum err err = journals_open(journals, reason);

	storage->state.is_lost = journals->stage == JOURNALS_LOST;
	storage->state.is_long = journal_is_long(&journals->readers[0].journal);
	storage->state.has_large_batch = journals->readers[0].has_large_batch;
	return return_storage(storage, err, ret_storage);
}

enum err
storage_inspect(const char *folder, bool may_be_running,
	char reason[STORAGE_REASON_SIZE], struct storage **ret_storage)
{
	enum err err = ERR_MALFORMED;

	for (int i = 0;
		i < (may_be_running ? INSPECT_ATTEMPTS : 1) && err == ERR_MALFORMED;
		i++) {
		struct storage *storage = storage_new(folder);
		struct journals *journals = &storage->journals;

		err = may_be_running ? folder_open_unlocked(&journals->folder, reason)
				     : folder_open(&journals->folder, false, reason);
		if (err == ERR_OK)
			err = journals_load(journals, may_be_running, reason);
		err = return_storage(storage, err, ret_storage);
	}
	return err;
}

void
storage_uncache(const char *folder)
{
	struct storage *storage = storage_new(folder);

	journal_uncache(storage->journals.path);
	journal_uncache(storage->journals.new_path);
	storage_close(storage);
}

enum err
storage_check_access(const struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	return journals_check_access(&storage->journals, reason);
}

const char *
storage_warning(const struct storage *storage, size_t index)
{
	const struct journals *journals = &storage->journals;

	return index < journals->warning_count ? journals->warnings[index] : NULL;
}

/* --- reading --- */

bool
storage_next(struct storage *storage, enum kept table, struct row *ret_row)
{
	if (storage->table != table) {
		sorted_rows_free(storage->rows);
		storage->rows = sorted_rows_new(table, storage->journals.readers);
		storage->table = table;
	}
	while (sorted_rows_next(storage->rows, ret_row))
		if (!journals_take_row(&storage->journals, ret_row))
			return true;
	storage->table = KEPT_COUNT;
	return false;
}

enum err
storage_replay(struct storage *storage, enum kept table,
	enum err (*take)(void *context, const struct row *row), void *context)
{
	return rows_replay(table, storage->journals.readers, take, context);
}

const char *
storage_lost_writes(const struct storage *storage)
{
	return journals_lost_writes(&storage->journals);
}

static void
end_reading(struct storage *storage)
{
	sorted_rows_free(storage->rows);
	storage->rows = NULL;
	journals_end_reading(&storage->journals);
}

enum err
storage_count(struct storage *storage, char reason[STORAGE_REASON_SIZE],
	size_t ret_rows[KEPT_COUNT])
{
	struct row row;

	storage->table = KEPT_COUNT;
	for (int table = 0; table < KEPT_COUNT; table++) {
		ret_rows[table] = 0;
		while (storage_next(storage, (enum kept)table, &row))
			ret_rows[table]++;
	}
	return journals_check_reading(&storage->journals, reason);
}

bool
storage_has_damage(const struct storage *storage)
{
	return storage->journals.has_damage;
}

/* --- giving batches to the thread --- */

bool
storage_put(struct storage *storage, const struct row *row)
{
	batches_put(&storage->batch, row);
	return buffer_len(&storage->batch.bytes) < BATCH_SIZE;
}

void
storage_begin_rewrite(struct storage *storage)
{
	storage->begins_rewrite = true;
	pthread_mutex_lock(&storage->mutex);
	assert(!storage->state.busy);
	storage->state.is_rebuilding |= storage->state.is_lost;
	storage->state.is_lost = storage->state.is_long = false;
	storage->state.has_large_batch = false;
	pthread_mutex_unlock(&storage->mutex);
}

static void
give_work(struct storage *storage, bool is_scrubbing)
{
	pthread_mutex_lock(&storage->mutex);
	assert(!storage->state.busy && !storage->state.is_lost);
	storage->state.busy = true;
	storage->state.is_scrubbing = is_scrubbing;
	pthread_cond_broadcast(&storage->changed);
	pthread_mutex_unlock(&storage->mutex);
}

void
storage_commit(struct storage *storage, const struct commit *commit)
{
	storage->commit = *commit;
	give_work(storage, false);
}

void
storage_scrub(struct storage *storage)
{
	give_work(storage, true);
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

	if (us < (state->is_scrubbing ? SCRUB_HANG_US : HANG_US))
		return;
	state->failing = true;
	snprintf(state->reason, sizeof(state->reason),
		"writing to %s has been blocked for %" PRIu64 " s",
		storage->journals.folder.path, us / SECOND_US);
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
		thread_wait_until(&storage->changed, &storage->mutex,
			clock_us(CLOCK_MONOTONIC) + SECOND_US);
	storage->hurries = false;
	is_done = !state->busy;
	pthread_mutex_unlock(&storage->mutex);
	return is_done;
}

/* --- the thread --- */

static enum err
attempt(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	struct journals *journals = &storage->journals;
	enum err err = ERR_OK;

	if (storage->state.is_scrubbing)
		return journals_scrub(journals, reason);
	if (storage->begins_rewrite)
		err = journals_begin_rewrite(
			journals, storage->commit.state_size, reason);
	if (err != ERR_OK)
		return err;
	if (storage->begins_rewrite)
		provenance_put(&journals->journal, &storage->batch);
	storage->begins_rewrite = false;
	storage->free_size = folder_free_size(&journals->folder);
	return journals_commit(journals, &storage->batch, &storage->commit, reason);
}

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
		thread_wait_until(
			&storage->changed, &storage->mutex, storage->retry_at);
	storage->busy_since = clock_us(CLOCK_MONOTONIC);
	ends = storage->ends;
	pthread_mutex_unlock(&storage->mutex);
	return !ends;
}

static void
note_commit(struct storage *storage, struct storage_state *state)
{
	const struct journals *journals = &storage->journals;

	state->commit_count++;
	state->commit_last_us = clock_us(CLOCK_MONOTONIC) - storage->busy_since;
	if (state->commit_last_us > state->commit_longest_us)
		state->commit_longest_us = state->commit_last_us;
	if (journals_are_durable(journals) && storage->commit.number > state->flushed)
		state->flushed = storage->commit.number;
	state->is_long = journals->stage == JOURNALS_APPENDING &&
			 journal_is_long(&journals->journal);
	state->file_size = journals->journal.end;
	state->free_size = storage->free_size;
}

static void
note_success(struct storage *storage, struct storage_state *state)
{
	if (!state->is_scrubbing)
		note_commit(storage, state);
	storage->retry_at = 0;
	/* A rebuild can fail at the same step each time. */
	if (storage->journals.stage == JOURNALS_REBUILDING)
		return;
	storage->failures_in_a_row = 0;
	state->is_rebuilding = false;
	state->failing = false;
	state->reason[0] = '\0';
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
publish(struct storage *storage, enum err err, bool is_lost,
	const char reason[STORAGE_REASON_SIZE])
{
	struct storage_state *state = &storage->state;

	pthread_mutex_lock(&storage->mutex);
	if (err == ERR_OK)
		note_success(storage, state);
	else if (err == ERR_NOT_FOUND || err == ERR_MALFORMED)
		memcpy(state->reason, reason, STORAGE_REASON_SIZE);
	else
		note_failure(storage, state, reason);
	if (is_lost) {
		state->is_lost = true;
		state->flushed = 0;
	}
	state->busy = err != ERR_OK && !is_lost;
	state->is_scrubbing &= state->busy;
	storage->busy_since = clock_us(CLOCK_MONOTONIC);
	pthread_cond_broadcast(&storage->changed);
	pthread_mutex_unlock(&storage->mutex);
	eventfd_write(storage->fd, 1);
}

/* Waits until that is due, unless there is a batch first. */
static void
record_flush(struct storage *storage)
{
	struct journal *journal = &storage->journals.journal;
	bool is_due;

	if (journal->flush_recorded == journal->head.flushed)
		return;
	pthread_mutex_lock(&storage->mutex);
	for (;;) {
		is_due = storage->ends ||
			 clock_us(CLOCK_MONOTONIC) >= storage->record_at;
		if (is_due || storage->state.busy)
			break;
		thread_wait_until(
			&storage->changed, &storage->mutex, storage->record_at);
	}
	pthread_mutex_unlock(&storage->mutex);
	if (!is_due)
		return;
	provenance_record_flush(journal);
	storage->record_at = clock_us(CLOCK_MONOTONIC) + RECORD_INTERVAL_US;
}

static void *
run(void *context)
{
	struct storage *storage = context;
	const struct journals *journals = &storage->journals;
	char reason[STORAGE_REASON_SIZE] = "";

	while (take_work(storage)) {
		/* A rebuild that cannot begin is retried with the rows that it has,
		 * unless they are too many. */
		bool begins_rebuild = journals->stage == JOURNALS_LOST;
		enum err err = attempt(storage, reason);
		bool is_lost = journals->stage == JOURNALS_LOST &&
			       (err == ERR_QUOTA ||
				       !(begins_rebuild && storage->begins_rewrite));

		if (is_lost || (err == ERR_OK && !storage->state.is_scrubbing))
			batches_fini(&storage->batch);
		publish(storage, err, is_lost, reason);
		record_flush(storage);
	}
	return NULL;
}

/* --- starting and ending the thread --- */

enum err
storage_start(struct storage *storage, char reason[STORAGE_REASON_SIZE])
{
	const struct journals *journals = &storage->journals;
	enum err err = journals_check_reading(journals, reason);
	int error;

	end_reading(storage);
	if (err != ERR_OK)
		return err;
	if (journals->stage == JOURNALS_APPENDING &&
		journals->provenances[0] == PROVENANCE_UNRECORDED)
		provenance_put(&journals->journal, &storage->batch);
	error = thread_start(&storage->thread, run, storage);
	storage->has_thread = error == 0;
	if (error == 0)
		return ERR_OK;
	explain(reason, "cannot create the storage thread: %s", strerror(error));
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
	journals_fini(&storage->journals);
	batches_fini(&storage->batch);
	pthread_cond_destroy(&storage->changed);
	pthread_mutex_destroy(&storage->mutex);
	close(storage->fd);
	free(storage);
}
