/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/io/state_file.h"
#include "client/rumor.h"

/*
 * The state file of `rumor answer`: the set of events that it has handled. A position
 * would not do, because an event can arrive after later ones.
 *
 * The file has one JSON object per line: a header, then records, of which the last for
 * each key counts. Records are appended, and the file is replaced atomically when it
 * has doubled. It stays locked from open to close.
 *
 * An `item` is the object of kv.watch. All functions report their failures, and do
 * nothing for a zeroed log, which stands for a command without a state file.
 */
struct event_log {
	char *path; /* without symbolic links */
	struct state_file file;
	bool is_resumed; /* an earlier run has written the file */
	json_t *header;
	json_t *records;     /* by key, oldest first */
	json_t *earlier;     /* those of earlier runs that have not been recalled */
	json_t *unsaved;     /* those that the file lacks */
	size_t appends_left; /* until the file is replaced */
};

enum event_progress {
	PROGRESS_NONE,
	PROGRESS_SKIPPED,     /* it predates the first run */
	PROGRESS_STARTED,     /* the program may be running */
	PROGRESS_INTERRUPTED, /* it was stopped, or its end is unknown */
	PROGRESS_DONE,
};

/* Opens or creates the file of the responder `name` on `node`. Returns RUMOR_CONFLICT
 * if it stays locked for `timeout_ms`, and RUMOR_INVALID if it is unusable, which
 * leaves it unchanged. Call event_log_close() in either case. */
enum rumor_result event_log_open(struct event_log *log, const char *path,
	const char *name, const char *node, unsigned timeout_ms);

void event_log_close(struct event_log *log);

/* Notes that the first run, which began `age_ms` ago, cannot see all earlier events.
 * Call it before the first save. */
void event_log_set_start(struct event_log *log, uint64_t age_ms);

/* Assigns the file to the node's new name, if it has one, at the next save. */
void event_log_set_node(struct event_log *log, const char *node);

/* Returns how far earlier runs got with an event. Each record is returned only once,
 * since a key that is then deleted and written again is a new event. */
enum event_progress event_log_recall(struct event_log *log, const json_t *item);

/* Changes the record of an event in memory. */
void event_log_put(
	struct event_log *log, const json_t *item, enum event_progress progress);

/* Makes all records durable. May drop those of expired events, unless their keys are
 * names in the object `current`. */
enum rumor_result event_log_save(struct event_log *log, const json_t *current);

/* Notes that the responder is running now, so that the next run knows its downtime. */
void event_log_touch(const struct event_log *log);
