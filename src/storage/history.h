/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/err.h"
#include "format/history_query.h"
#include "format/revision.h"

/*
 * Stores the entries of format/revision.h in the state directory, and answers queries
 * about them. A thread does all of the work, one job at a time, so no call waits for
 * the disk. Whatever the disk loses or refuses becomes a gap.
 */
struct history;

#define HISTORY_FILE "history.journal"
#define HISTORY_NEW_FILE "history.journal.new"

struct history_settings {
	const char *directory; /* which the caller has locked */
	bool is_enabled;       /* otherwise an existing file only expires */
	bool flushes;
	size_t version_count_max; /* from 2 to 1000 */
	uint64_t age_max_ms;
	uint64_t size_max; /* from 2 MiB to 4 GiB */
	uint64_t reserved; /* until the first job; see struct history_job */
	const char *const *excluded;
	size_t excluded_count;

	/* A file is discarded unless it has one of these ids. */
	uint64_t state_id;
	uint64_t node_id;
	bool is_new_state;
	struct checkpoint state; /* as it was restored */
	uint64_t saved_ms;       /* the wall clock when it was saved; 0 if unknown */
	uint64_t start_ms;
};

/* Copies the settings and their texts. Returns ERR_IO, with errno, if the system allows
 * no thread. */
enum err history_open(
	const struct history_settings *settings, struct history **ret_history);

/* A descriptor that is readable after a job or a change of `is_failing`, until the next
 * call of history_poll(). */
int history_fd(const struct history *history);

struct history_job {
	struct buffer queue; /* entries to append first */
	uint64_t reserved;   /* free bytes that the history must leave on the disk */
	bool has_request;
	struct history_request request;
};

/* Starts a job, and takes over its queue. The last one must be done. */
void history_submit(struct history *history, const struct history_job *job);

/* Returns true once when the job is done. The caller then owns the page, which is empty
 * without a request; see history_page_fini(). */
bool history_poll(struct history *history, struct history_page *ret_page);
void history_page_fini(struct history_page *page);

void history_stats(struct history *history, struct history_stats *ret_stats);

/* Finishes the job, appends the last queue and records a clean stop. Returns false if
 * the disk does not respond for some seconds; the thread is then abandoned. */
bool history_close(struct history *history, struct buffer queue, uint64_t up_ms);
