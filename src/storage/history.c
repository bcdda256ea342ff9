/* SPDX-License-Identifier: MIT */
#include "storage/history.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/units.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "os/clock.h"
#include "os/thread.h"
#include "storage/history_compaction.h"
#include "storage/history_file.h"
#include "storage/history_index.h"
#include "storage/history_search.h"

#define FLUSH_DELAY_US SECOND_US
#define RETRY_DELAY_US SECOND_US
#define INDEX_IDLE_US (10 * SECOND_US) /* for a client to ask for the next page */
#define CLOSE_TIMEOUT_US (3 * SECOND_US)

/* The wall clock can jump, so the age of the revisions is checked at least so often. */
#define SLEEP_MAX_US (600 * SECOND_US)

/* Expired revisions stay in the file for up to this share of the age limit. */
#define AGE_SLACK_SHARE 32

/* The file is compacted when it has tripled and grown by this much. */
#define GROWTH_MIN ((uint64_t)8 << 20)

#define COMMIT_SIZE ((size_t)128 << 10)

struct history {
	struct history_settings settings;
	char **texts; /* the excluded prefixes, then the directory */
	pthread_t thread;
	int fd;

	/* Only for the thread. */
	struct history_file file;
	struct history_index index;
	uint64_t index_us; /* when it is cleared */
	uint64_t reserved;
	uint64_t flush_us; /* when the file is to be flushed; 0 if it is */
	uint64_t retry_us; /* no compaction before, after one has failed */
	/* The lowest offset of the wall clock from the boot clock, in the previous and
	 * the current period of `age_max_ms`; see read_clock(). */
	int64_t offsets_ms[2];
	uint64_t period_end_ms; /* on the boot clock */

	pthread_mutex_t mutex;
	pthread_cond_t changed;
	bool has_job;
	bool is_done;
	struct history_job job;
	uint8_t keys[2][REVISION_KEY_LEN_MAX]; /* of its request */
	struct history_page page;
	struct history_stats stats;
	bool is_closing;
	bool is_closed;
	struct buffer last_queue;
	uint64_t last_up_ms;
};

/* --- the work of the thread --- */

/* Returns the wall clock, and sets how much of it does not count as age. A step forward
 * counts only when it has lasted for a whole period, after which the revisions from
 * before it have expired anyway. */
static uint64_t
read_clock(struct history *history)
{
	uint64_t wall_ms = clock_wall_ms();
	uint64_t boot_ms = clock_boot_ms();
	int64_t offset_ms = (int64_t)wall_ms - (int64_t)boot_ms;
	int64_t *lowest_ms = history->offsets_ms;

	lowest_ms[1] = min(lowest_ms[1], offset_ms);
	if (boot_ms >= history->period_end_ms) {
		lowest_ms[0] = lowest_ms[1];
		lowest_ms[1] = offset_ms;
		history->period_end_ms = boot_ms + history->settings.age_max_ms;
	}
	history->file.step_ms = (uint64_t)(offset_ms - min(lowest_ms[0], lowest_ms[1]));
	return wall_ms;
}

/* The downtime cannot be told from a wrong clock, so it is treated as a step. */
static void
start_clock(struct history *history)
{
	uint64_t wall_ms = earlier_ms(history->settings.saved_ms, clock_wall_ms());

	history->offsets_ms[1] = (int64_t)wall_ms - (int64_t)clock_boot_ms();
}

static enum err
compact(struct history *history, struct compaction *compaction)
{
	uint64_t began_us = clock_us(CLOCK_MONOTONIC);
	enum err err;

	history_index_clear(&history->index);
	compaction->now_ms = read_clock(history);
	err = history_compact(&history->file, compaction);
	if (err != ERR_OK) {
		uint64_t now_us = clock_us(CLOCK_MONOTONIC);

		/* Futile attempts may take a tenth of the time. */
		history->retry_us = now_us + RETRY_DELAY_US + 10 * (now_us - began_us);
	}
	return err;
}

static enum err
try_compact(struct history *history)
{
	if (clock_us(CLOCK_MONOTONIC) < history->retry_us)
		return ERR_IO;
	return compact(history, &(struct compaction){0});
}

/* The state matters more than its history. */
static enum err
check_space(struct history *history, uint64_t size)
{
	struct history_stats *stats = &history->file.stats;
	char text[UNITS_TEXT_SIZE];
	struct statvfs status;

	if (statvfs(history->settings.directory, &status) != 0 ||
		status.f_blocks == 0 ||
		(uint64_t)status.f_bavail * status.f_frsize >= history->reserved + size)
		return ERR_OK;
	snprintf(stats->message, sizeof(stats->message),
		"the disk of %s is nearly full, and the history leaves %s free for the "
		"state",
		history->settings.directory, units_round_size(history->reserved, text));
	stats->is_failing = true;
	return ERR_IO;
}

static enum err
try_append(struct history *history, struct bytes part)
{
	struct history_file *file = &history->file;
	uint64_t end = file->reader.journal.end;
	bool is_full = end + part.len > history_file_capacity(file);
	enum err err = check_space(history, part.len);

	if (err == ERR_OK && (file->needs_rewrite || is_full))
		err = try_compact(history);
	else if (err == ERR_OK && end > 3 * file->rewritten_size + GROWTH_MIN)
		(void)try_compact(history);
	if (err == ERR_OK && !file->needs_rewrite)
		err = history_file_append(file, part);
	else
		err = ERR_IO;
	if (err == ERR_OK && history->flush_us == 0 && history->settings.flushes)
		history->flush_us = clock_us(CLOCK_MONOTONIC) + FLUSH_DELAY_US;
	file->stats.is_failing = err != ERR_OK;
	return err;
}

static void
append_part(struct history *history, struct bytes part)
{
	bool was_usable = !history->file.needs_rewrite;

	if (try_append(history, part) == ERR_OK)
		return;
	/* The attempt may have found that the file was removed. */
	if (!was_usable || !history->file.needs_rewrite ||
		try_append(history, part) != ERR_OK)
		history_file_drop(&history->file, part);
}

/* Appends in parts, so that the file is compacted before it exceeds its limit. */
static void
append(struct history *history, struct buffer *queue)
{
	struct bytes rest = buffer_bytes(queue);

	while (rest.len > 0) {
		struct bytes part = rest;
		enum history_kind kind;
		struct bytes data;

		while (part.len - rest.len < COMMIT_SIZE &&
			history_next(&rest, &kind, &data)) {
		}
		part.len -= rest.len;
		append_part(history, part);
	}
	buffer_fini(queue);
}

static void
flush(struct history *history)
{
	struct history_file *file = &history->file;

	history->flush_us = 0;
	if (!file->is_flushed && !file->needs_rewrite)
		(void)history_file_flush(file);
}

static uint64_t
expiry_ms(const struct history *history)
{
	uint64_t age_ms = history->settings.age_max_ms;
	uint64_t delay_ms = history->file.step_ms + age_ms / AGE_SLACK_SHARE + 1;
	uint64_t oldest_ms = history->file.oldest_ms;

	return oldest_ms == UINT64_MAX ? UINT64_MAX : oldest_ms + age_ms + delay_ms;
}

static bool
needs_compaction(const struct history *history, uint64_t now_ms)
{
	const struct history_file *file = &history->file;

	return file->has_excluded || now_ms >= expiry_ms(history) ||
	       file->reader.journal.end > history->settings.size_max;
}

/* Does what is due without a job, and returns when to do so again. */
static uint64_t
maintain(struct history *history)
{
	struct history_file *file = &history->file;
	uint64_t sleep_us = min(SLEEP_MAX_US, history->settings.age_max_ms * MS_US);
	uint64_t now_ms;
	uint64_t now_us;

	if (needs_compaction(history, read_clock(history)))
		(void)try_compact(history);
	if (file->needs_rewrite || file->needs_summary || file->stats.is_failing)
		append_part(history, (struct bytes){0});
	if (history->flush_us != 0 && clock_us(CLOCK_MONOTONIC) >= history->flush_us)
		flush(history);
	now_ms = read_clock(history);
	now_us = clock_us(CLOCK_MONOTONIC);
	if (now_us >= history->index_us)
		history_index_clear(&history->index);
	if (file->stats.is_failing || needs_compaction(history, now_ms) ||
		history->index.count > 0)
		sleep_us = RETRY_DELAY_US;
	else if (expiry_ms(history) - now_ms < sleep_us / MS_US)
		sleep_us = (expiry_ms(history) - now_ms) * MS_US;
	return history->flush_us != 0 && history->flush_us < now_us + sleep_us
		       ? history->flush_us
		       : now_us + sleep_us;
}

static void
answer(struct history *history, const struct history_request *request)
{
	struct history_page *page = &history->page;
	struct compaction compaction = {.purge = request};

	if (request->action != HISTORY_PURGE) {
		history_search(&history->file, &history->index, request,
			read_clock(history), page);
		if (page->next_len > 0)
			history->index_us = clock_us(CLOCK_MONOTONIC) + INDEX_IDLE_US;
		return;
	}
	page->err = compact(history, &compaction);
	page->purged_count = compaction.purged_count;
	memcpy(page->message, history->file.stats.message, sizeof(page->message));
}

/* The mutex must be held. */
static void
publish(struct history *history)
{
	const struct history_file *file = &history->file;

	if (file->stats.is_failing != history->stats.is_failing)
		eventfd_write(history->fd, 1);
	history->stats = file->stats;
	history->stats.gap_count = file->gaps.count;
	history->stats.file_size =
		file->reader.journal.is_open ? file->reader.journal.end : 0;
	if (!file->stats.is_failing)
		history->stats.message[0] = '\0';
}

static void
run_job(struct history *history)
{
	history->reserved = history->job.reserved;
	append(history, &history->job.queue);
	if (history->job.has_request)
		answer(history, &history->job.request);
	pthread_mutex_lock(&history->mutex);
	publish(history);
	history->has_job = false;
	history->is_done = true;
	pthread_mutex_unlock(&history->mutex);
	eventfd_write(history->fd, 1);
}

static void
finish(struct history *history)
{
	history->retry_us = 0;
	append(history, &history->last_queue);
	history->file.session.closed_up_ms = history->last_up_ms + 1;
	history->file.needs_summary = true;
	append_part(history, (struct bytes){0});
	flush(history);
	history_index_clear(&history->index);
	history_file_close(&history->file);
}

static void *
run(void *context)
{
	struct history *history = context;
	bool is_closing = false;

	history_file_open(&history->file, &history->settings);
	start_clock(history);
	while (!is_closing) {
		uint64_t until_us = maintain(history);
		bool has_job;

		pthread_mutex_lock(&history->mutex);
		publish(history);
		if (!history->has_job && !history->is_closing)
			thread_wait_until(&history->changed, &history->mutex, until_us);
		has_job = history->has_job;
		is_closing = history->is_closing;
		pthread_mutex_unlock(&history->mutex);
		if (has_job)
			run_job(history);
	}
	finish(history);
	pthread_mutex_lock(&history->mutex);
	history->is_closed = true;
	pthread_cond_broadcast(&history->changed);
	pthread_mutex_unlock(&history->mutex);
	return NULL;
}

/* --- for the event loop --- */

static void
history_free(struct history *history)
{
	for (size_t i = 0; i <= history->settings.excluded_count; i++)
		free(history->texts[i]);
	free((void *)history->texts);
	history_page_fini(&history->page);
	if (history->fd >= 0)
		close(history->fd);
	pthread_cond_destroy(&history->changed);
	pthread_mutex_destroy(&history->mutex);
	free(history);
}

/* An abandoned thread outlives the configuration. */
static void
copy_settings(struct history *history, const struct history_settings *settings)
{
	size_t count = settings->excluded_count;

	history->texts = (char **)mem_new_array(count + 1, sizeof(*history->texts));
	for (size_t i = 0; i < count; i++)
		history->texts[i] = mem_copy_string(settings->excluded[i]);
	history->texts[count] = mem_copy_string(settings->directory);
	history->settings = *settings;
	history->settings.excluded = (const char *const *)history->texts;
	history->settings.directory = history->texts[count];
}

static void
page_init(struct history_page *page)
{
	*page = (struct history_page){0};
	buffer_init(&page->revisions, SIZE_MAX / 2);
	buffer_init(&page->gaps, SIZE_MAX / 2);
}

enum err
history_open(const struct history_settings *settings, struct history **ret_history)
{
	struct history *history = mem_new(sizeof(*history));
	int error;

	copy_settings(history, settings);
	page_init(&history->page);
	pthread_mutex_init(&history->mutex, NULL);
	thread_cond_init(&history->changed);
	history->reserved = settings->reserved;
	history->fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	error = history->fd < 0 ? errno : thread_start(&history->thread, run, history);
	if (error != 0) {
		history_free(history);
		errno = error;
		return ERR_IO;
	}
	*ret_history = history;
	return ERR_OK;
}

int
history_fd(const struct history *history)
{
	return history->fd;
}

static struct bytes
copy_key(uint8_t space[REVISION_KEY_LEN_MAX], struct bytes key)
{
	assert(key.len <= REVISION_KEY_LEN_MAX);
	if (key.len > 0)
		memcpy(space, key.data, key.len);
	return bytes_of(space, key.len);
}

void
history_submit(struct history *history, const struct history_job *job)
{
	pthread_mutex_lock(&history->mutex);
	assert(!history->has_job && !history->is_done);
	history->job = *job;
	history->job.request.key = copy_key(history->keys[0], job->request.key);
	history->job.request.after = copy_key(history->keys[1], job->request.after);
	history->has_job = true;
	pthread_mutex_unlock(&history->mutex);
	pthread_cond_broadcast(&history->changed);
}

bool
history_poll(struct history *history, struct history_page *ret_page)
{
	eventfd_t count;
	bool is_done;

	eventfd_read(history->fd, &count);
	pthread_mutex_lock(&history->mutex);
	is_done = history->is_done;
	history->is_done = false;
	pthread_mutex_unlock(&history->mutex);
	if (is_done) {
		*ret_page = history->page;
		page_init(&history->page);
	}
	return is_done;
}

void
history_page_fini(struct history_page *page)
{
	buffer_fini(&page->revisions);
	buffer_fini(&page->gaps);
}

void
history_stats(struct history *history, struct history_stats *ret_stats)
{
	pthread_mutex_lock(&history->mutex);
	*ret_stats = history->stats;
	pthread_mutex_unlock(&history->mutex);
	ret_stats->is_enabled = history->settings.is_enabled;
	ret_stats->size_max = history->settings.size_max;
}

bool
history_close(struct history *history, struct buffer queue, uint64_t up_ms)
{
	uint64_t until_us = clock_us(CLOCK_MONOTONIC) + CLOSE_TIMEOUT_US;
	bool is_closed;

	pthread_mutex_lock(&history->mutex);
	history->last_queue = queue;
	history->last_up_ms = up_ms;
	history->is_closing = true;
	pthread_cond_broadcast(&history->changed);
	while (!history->is_closed && clock_us(CLOCK_MONOTONIC) < until_us)
		thread_wait_until(&history->changed, &history->mutex, until_us);
	is_closed = history->is_closed;
	pthread_mutex_unlock(&history->mutex);
	if (!is_closed) {
		pthread_detach(history->thread);
		return false;
	}
	pthread_join(history->thread, NULL);
	history_free(history);
	return true;
}
