/* SPDX-License-Identifier: MIT */
#include "storage/history_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "format/history_query.h"
#include "format/kept.h"
#include "format/revision.h"
#include "storage/file_window.h"
#include "storage/history.h"
#include "storage/history_gaps.h"
#include "storage/journal.h"
#include "storage/journal_format.h"
#include "storage/journal_reader.h"

#define READ_SIZE ((size_t)256 << 10)

/* What a journal allocates beyond its last batch. */
#define SLACK_SIZE ((uint64_t)288 << 10)

/* A larger batch would not hold a single revision. */
#define BATCH_LEN_MAX ((uint32_t)2 << 20)

/* How far a revert may reach back before a founder's first start. */
#define FOUNDING_MARGIN_MS ((uint64_t)12 * 3600 * 1000)

bool
history_is_excluded(const struct history_settings *settings, struct bytes key)
{
	for (size_t i = 0; i < settings->excluded_count; i++)
		if (bytes_has_prefix(key, bytes_of_string(settings->excluded[i])))
			return true;
	return false;
}

bool
history_is_expired(const struct history_file *file, const struct revision *revision,
	uint64_t now_ms)
{
	uint64_t age_ms = file->settings->age_max_ms + file->step_ms;

	return now_ms > age_ms && revision->seen_ms < now_ms - age_ms;
}

size_t
history_kept_count(const struct history_settings *settings)
{
	return settings->version_count_max + 1;
}

bool
history_matches(const struct history_request *request, struct bytes key)
{
	return request->is_prefix ? bytes_has_prefix(key, request->key)
				  : bytes_equal(key, request->key);
}

/* --- reading --- */

void
history_scan_init(struct history_scan *scan, const struct history_file *file)
{
	*scan = (struct history_scan){.file = file};
	journal_window(&file->reader, &scan->window, READ_SIZE);
}

void
history_scan_fini(struct history_scan *scan)
{
	file_window_fini(&scan->window);
}

static bool
read_batch(struct history_scan *scan)
{
	const uint8_t *data =
		file_window_read(&scan->window, scan->at, sizeof(struct batch_head));
	struct batch_head head;

	if (data == NULL)
		return false;
	memcpy(&head, data, sizeof(head));
	if (head.size > BATCH_LEN_MAX)
		return false;
	data = file_window_read(&scan->window, scan->at, sizeof(head) + head.size);
	if (data == NULL ||
		head.sum != placed_sum(scan->file->reader.journal.head.salt, scan->at,
				    data, sizeof(head) + head.size))
		return false;
	scan->batch = bytes_of(data + sizeof(head), head.size);
	scan->at += sizeof(head) + head.size;
	return true;
}

static bool
next_batch(struct history_scan *scan)
{
	const struct extents *extents = &scan->file->reader.tables[KEPT_KEY];

	while (scan->extent < extents->count &&
		scan->at >= extents->items[scan->extent].end)
		scan->extent++;
	if (scan->extent == extents->count)
		return false;
	if (scan->at < extents->items[scan->extent].at)
		scan->at = extents->items[scan->extent].at;
	scan->is_damaged = !read_batch(scan);
	return !scan->is_damaged;
}

static bool
next_row(struct history_scan *scan, enum history_kind *ret_kind, struct bytes *ret_data)
{
	struct row_head head = {0};

	while (scan->batch.len == 0)
		if (!next_batch(scan))
			return false;
	if (scan->batch.len >= sizeof(head))
		memcpy(&head, scan->batch.data, sizeof(head));
	scan->is_damaged = head.key_len != 1 || row_size(&head) > scan->batch.len;
	if (scan->is_damaged)
		return false;
	*ret_kind = (enum history_kind)scan->batch.data[sizeof(head)];
	*ret_data = bytes_of(scan->batch.data + sizeof(head) + 1, head.value_len);
	scan->batch.data += row_size(&head);
	scan->batch.len -= (size_t)row_size(&head);
	return true;
}

bool
history_scan_next(struct history_scan *scan, struct revision *ret_revision,
	struct bytes *ret_data)
{
	enum history_kind kind;

	while (next_row(scan, &kind, ret_data))
		if (kind == HISTORY_REVISION && revision_read(*ret_data, ret_revision))
			return true;
	return false;
}

uint64_t
history_scan_offset(const struct history_scan *scan)
{
	return scan->at - scan->batch.len;
}

/* --- opening --- */

/* What the rows say about the state that the daemon has restored. */
struct survey {
	bool has_session;
	struct history_session session;
	bool matches[HISTORY_BUCKET_COUNT];
	/* Of the last checkpoint. */
	uint64_t apart_ms;
	uint64_t dead_ms;
	uint64_t dead_sum;
};

/* The history is complete if the state is that of the last checkpoint before the state
 * was saved, or of a later one. */
static void
compare(struct survey *survey, const struct checkpoint *checkpoint,
	const struct checkpoint *state)
{
	bool is_ahead = checkpoint->up_ms >= state->up_ms;

	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++)
		if (checkpoint->has[i])
			survey->matches[i] = checkpoint->sums[i] == state->sums[i] ||
					     (is_ahead && survey->matches[i]);
}

static void
count_revision(struct history_file *file, const struct revision *revision)
{
	file->stats.revision_count++;
	file->has_excluded |= history_is_excluded(file->settings, revision->key);
	if (revision->seen_ms < file->oldest_ms)
		file->oldest_ms = revision->seen_ms;
}

static void
survey_row(struct history_file *file, struct survey *survey, enum history_kind kind,
	struct bytes data)
{
	struct checkpoint checkpoint;
	struct revision revision;
	struct gap gap;

	if (kind == HISTORY_REVISION && revision_read(data, &revision)) {
		count_revision(file, &revision);
	} else if (kind == HISTORY_GAP && gap_read(data, &gap)) {
		gaps_add(&file->gaps, &gap);
	} else if (kind == HISTORY_CHECKPOINT && checkpoint_read(data, &checkpoint)) {
		compare(survey, &checkpoint, &file->settings->state);
		survey->apart_ms = checkpoint.apart_ms;
		survey->dead_ms = checkpoint.dead_ms;
		survey->dead_sum = checkpoint.dead_sum;
	} else if (kind == HISTORY_SESSION && data.len == sizeof(survey->session)) {
		/* A summary follows, which has all gaps and sums. */
		*survey = (struct survey){.has_session = true};
		memcpy(&survey->session, data.data, data.len);
		gaps_fini(&file->gaps);
	}
}

static bool
survey_file(struct history_file *file, struct survey *survey)
{
	struct history_scan scan;
	enum history_kind kind;
	struct bytes data;

	history_scan_init(&scan, file);
	while (next_row(&scan, &kind, &data))
		survey_row(file, survey, kind, data);
	history_scan_fini(&scan);
	return !scan.is_damaged;
}

/* Leaves out the batches of a commit that a crash has interrupted. */
static void
set_extent(struct history_file *file)
{
	struct extents *extents = &file->reader.tables[KEPT_KEY];

	extents->items = mem_resize(extents->items, 1, sizeof(*extents->items));
	extents->items[0] = (struct extent){FIRST_BATCH, file->reader.journal.end};
	extents->count = extents->size = 1;
}

static void
salvage(struct history_file *file)
{
	journal_unload(&file->reader);
	if (journal_salvage(&file->reader, file->path) == ERR_OK &&
		file->reader.is_unverified)
		journal_unload(&file->reader);
	file->needs_rewrite = true;
}

void
history_file_salvage(struct history_file *file, uint64_t now_ms)
{
	salvage(file);
	gaps_add_prefix(&file->gaps, (struct bytes){0}, GAP_DAMAGE, now_ms);
}

static void
discard(struct history_file *file)
{
	journal_unload(&file->reader);
	gaps_fini(&file->gaps);
	file->stats.revision_count = 0;
	file->oldest_ms = UINT64_MAX;
	file->needs_rewrite = true;
}

/* Adds gaps for the changes that were made to the state without this file. */
static void
add_missed(struct history_file *file, const struct survey *survey)
{
	const struct history_settings *settings = file->settings;
	uint64_t closed_up_ms = survey->session.closed_up_ms;
	uint64_t until_ms[HISTORY_BUCKET_COUNT] = {0};

	if (gaps_close(&file->gaps, settings->start_ms))
		return;
	/* Another daemon has run on the state, such as release 0.2. */
	if (closed_up_ms != 0 && settings->state.up_ms >= closed_up_ms) {
		gaps_add_prefix(&file->gaps, (struct bytes){0}, GAP_DISABLED,
			settings->start_ms);
		return;
	}
	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++)
		until_ms[i] = survey->matches[i] ? 0 : settings->start_ms;
	gaps_add_buckets(&file->gaps, until_ms, GAP_CRASH);
}

/* A new state had no keys before, and gets a gap if it joins a cluster. A much earlier
 * time is still refused: it is mistyped, or means a cluster whose dump was loaded. */
static void
add_start(struct history_file *file, bool is_damaged)
{
	const struct history_settings *settings = file->settings;

	if (!settings->is_new_state)
		gaps_add_prefix(&file->gaps, (struct bytes){0},
			is_damaged ? GAP_DAMAGE : GAP_STARTED, settings->start_ms);
	else if (settings->start_ms > FOUNDING_MARGIN_MS)
		gaps_add_prefix(&file->gaps, (struct bytes){0}, GAP_STARTED,
			settings->start_ms - FOUNDING_MARGIN_MS);
}

static void
load(struct history_file *file)
{
	const struct history_settings *settings = file->settings;
	enum err err = journal_load(&file->reader, file->path);
	bool is_damaged = err != ERR_OK && err != ERR_NOT_FOUND;
	struct survey survey = {0};
	struct stat status;

	if (err == ERR_OK) {
		set_extent(file);
		/* A copy may have got wider permissions. */
		file->needs_rewrite = !journal_is_clean(&file->reader) ||
				      fstat(file->reader.journal.fd, &status) != 0 ||
				      (status.st_mode & 0777) != JOURNAL_MODE;
	} else if (err == ERR_MALFORMED) {
		salvage(file);
	}
	is_damaged |= !survey_file(file, &survey);
	if (survey.apart_ms != 0)
		gaps_add(&file->gaps, &(struct gap){.reason = GAP_APART,
					      .from_ms = survey.apart_ms,
					      .until_ms = settings->start_ms});
	if (survey.dead_ms != 0)
		gaps_add(&file->gaps, &(struct gap){.reason = GAP_APART,
					      .name = bytes_of(&survey.dead_sum,
						      sizeof(survey.dead_sum)),
					      .from_ms = survey.dead_ms,
					      .until_ms = settings->start_ms});
	/* Values of another state, perhaps of another cluster, must not be restored. */
	if (!survey.has_session ||
		(survey.session.state_id != settings->state_id &&
			survey.session.node_id != settings->node_id)) {
		discard(file);
		add_start(file, is_damaged);
	} else if (is_damaged) {
		gaps_close(&file->gaps, settings->start_ms);
		history_file_salvage(file, settings->start_ms);
	} else {
		add_missed(file, &survey);
	}
}

void
history_file_open(struct history_file *file, const struct history_settings *settings)
{
	*file = (struct history_file){
		.settings = settings,
		.path = mem_format("%s/" HISTORY_FILE, settings->directory),
		.new_path = mem_format("%s/" HISTORY_NEW_FILE, settings->directory),
		.needs_summary = true,
		.is_flushed = true,
		.checkpoint = settings->state,
		.session = {settings->state_id, settings->node_id, 0},
		.oldest_ms = UINT64_MAX,
	};
	memset(file->checkpoint.has, true, sizeof(file->checkpoint.has));
	unlink(file->new_path);
	load(file);
	file->rewritten_size = file->reader.journal.head.complete;
	if (!settings->is_enabled)
		gaps_add_prefix(&file->gaps, (struct bytes){0}, GAP_DISABLED, GAP_OPEN);
	for (size_t i = 0; i < settings->excluded_count; i++)
		gaps_add_prefix(&file->gaps, bytes_of_string(settings->excluded[i]),
			GAP_EXCLUDED, GAP_OPEN);
}

void
history_file_close(struct history_file *file)
{
	journal_unload(&file->reader);
	gaps_fini(&file->gaps);
	free(file->path);
	free(file->new_path);
}

/* --- writing --- */

void
history_file_adopt(struct history_file *file, const struct journal *journal)
{
	journal_unload(&file->reader);
	file->reader = (struct journal_reader){.journal = *journal};
	file->reader.journal.path = file->path;
	set_extent(file);
	file->rewritten_size = journal->end;
	file->needs_rewrite = file->needs_summary = file->has_excluded = false;
	file->is_flushed = true;
}

uint64_t
history_file_capacity(const struct history_file *file)
{
	return file->settings->size_max - SLACK_SIZE;
}

enum err
history_file_fail(struct history_file *file, const char *verb, const char *path)
{
	snprintf(file->stats.message, sizeof(file->stats.message), "cannot %s %s: %s",
		verb, path, strerror(errno));
	file->stats.is_failing = true;
	return ERR_IO;
}

void
history_put(struct batches *batches, enum history_kind kind, struct bytes data)
{
	const uint8_t key = (uint8_t)kind;

	batches_put(batches,
		&(struct row){
			.table = KEPT_KEY, .key = bytes_of(&key, 1), .value = data});
}

void
history_put_queue(struct batches *batches, struct bytes queue)
{
	enum history_kind kind;
	struct bytes data;

	while (history_next(&queue, &kind, &data))
		history_put(batches, kind, data);
}

void
history_put_summary(const struct history_file *file, struct batches *batches)
{
	struct buffer queue;

	buffer_init(&queue, SIZE_MAX / 2);
	for (size_t i = 0; i < file->gaps.count; i++)
		gap_put(&queue, &file->gaps.items[i]);
	checkpoint_put(&queue, &file->checkpoint);
	history_put(batches, HISTORY_SESSION,
		bytes_of(&file->session, sizeof(file->session)));
	history_put_queue(batches, buffer_bytes(&queue));
	buffer_fini(&queue);
}

static void
take_checkpoint(struct history_file *file, const struct checkpoint *checkpoint)
{
	file->checkpoint.up_ms = checkpoint->up_ms;
	file->checkpoint.apart_ms = checkpoint->apart_ms;
	file->checkpoint.dead_ms = checkpoint->dead_ms;
	file->checkpoint.dead_sum = checkpoint->dead_sum;
	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++)
		if (checkpoint->has[i])
			file->checkpoint.sums[i] = checkpoint->sums[i];
}

/* Updates what is kept in memory, for entries that were written or lost. */
static void
account(struct history_file *file, struct bytes queue, bool is_written)
{
	uint64_t lost_ms[HISTORY_BUCKET_COUNT] = {0};
	struct checkpoint checkpoint;
	struct revision revision;
	enum history_kind kind;
	struct bytes data;
	struct gap gap;

	while (history_next(&queue, &kind, &data)) {
		if (kind == HISTORY_GAP && gap_read(data, &gap))
			gaps_add(&file->gaps, &gap);
		if (kind == HISTORY_CHECKPOINT && checkpoint_read(data, &checkpoint))
			take_checkpoint(file, &checkpoint);
		if (kind != HISTORY_REVISION || !revision_read(data, &revision))
			continue;
		if (is_written) {
			count_revision(file, &revision);
			file->stats.recorded_count++;
		} else {
			uint64_t *until_ms = &lost_ms[history_bucket(revision.key)];

			if (*until_ms <= revision.time_ms)
				*until_ms = revision.time_ms + 1;
			file->stats.dropped_count++;
		}
	}
	gaps_add_buckets(&file->gaps, lost_ms, GAP_DISK);
}

void
history_file_drop(struct history_file *file, struct bytes queue)
{
	account(file, queue, false);
	file->needs_summary = true;
}

static enum err
commit(struct history_file *file, struct batches *batches, bool flushes)
{
	struct journal *journal = &file->reader.journal;
	enum err err = journal_append(journal, batches, flushes);

	if (err == ERR_OK) {
		set_extent(file);
		file->is_flushed = flushes;
	} else {
		/* A file that was removed is rewritten from its open descriptor. */
		if (err == ERR_NOT_FOUND)
			errno = ENOENT;
		file->needs_rewrite = err == ERR_NOT_FOUND || journal->is_broken;
		err = history_file_fail(file, "write", file->path);
	}
	batches_fini(batches);
	return err;
}

enum err
history_file_append(struct history_file *file, struct bytes queue)
{
	struct batches batches;

	batches_init(&batches);
	if (file->needs_summary)
		history_put_summary(file, &batches);
	history_put_queue(&batches, queue);
	if (commit(file, &batches, false) != ERR_OK)
		return ERR_IO;
	file->needs_summary = false;
	account(file, queue, true);
	return ERR_OK;
}

enum err
history_file_flush(struct history_file *file)
{
	struct batches batches;

	batches_init(&batches);
	return commit(file, &batches, true);
}
