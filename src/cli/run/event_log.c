/* SPDX-License-Identifier: MIT */
#include "cli/run/event_log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "base/units.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "os/clock.h"

#define FORMAT "rumor-answer-1"

/* The newest records stay even if they have expired, in case the clock is wrong. */
#define KEEP_COUNT 1000

#define APPEND_COUNT_MIN 256

#define ADVICE                                                                      \
	"delete the line (its event may run again) or the file (missed events are " \
	"skipped)"

static const char *const progress_names[] = {
	[PROGRESS_SKIPPED] = "skipped",
	[PROGRESS_STARTED] = "started",
	[PROGRESS_INTERRUPTED] = "interrupted",
	[PROGRESS_DONE] = "done",
};

static enum event_progress
progress_of(const json_t *record)
{
	for (enum event_progress it = PROGRESS_SKIPPED; it <= PROGRESS_DONE; it++)
		if (strcmp(field_text(record, "state"), progress_names[it]) == 0)
			return it;
	return PROGRESS_NONE;
}

static enum rumor_result
report_errno(const char *verb, const char *path)
{
	return report(RUMOR_INVALID, "cannot %s the state file %s: %s", verb, path,
		strerror(errno));
}

/* --- reading --- */

/* Returns the path without symbolic links, so that replacing the file keeps them. */
static char *
resolve(const char *path)
{
	/* A link may lead to a file that does not exist yet. */
	int fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
	char *resolved = fd >= 0 ? realpath(path, NULL) : NULL;

	if (fd >= 0)
		close(fd);
	return resolved != NULL ? resolved : mem_copy_string(path);
}

/* Waits, because the lock of a killed run lasts until its program has been stopped. */
static enum rumor_result
open_locked(struct event_log *log, const char *path, unsigned timeout_ms)
{
	uint64_t until_ms = loop_now() + timeout_ms;
	struct stat status;

	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		return report(
			RUMOR_INVALID, "the state file %s is not a regular file", path);
	log->path = resolve(path);
	log->file = (struct state_file){
		AT_FDCWD, log->path, ".rumor-new", STATE_LOCK_KEPT, .mode = 0600};
	do {
		if (state_file_open(&log->file))
			return RUMOR_OK;
		if (errno != EAGAIN)
			return report_errno("open", path);
	} while (daemon_pause(until_ms));
	return report(RUMOR_CONFLICT,
		"the state file %s is in use by another process; each responder needs "
		"its own",
		path);
}

static enum rumor_result
take_header(struct event_log *log, json_t *header)
{
	const char *name = field_text(header, "name");
	const char *node = field_text(header, "node");

	if (strcmp(field_text(header, "format"), FORMAT) != 0) {
		return report(RUMOR_INVALID,
			"%s is not a state file of rumor answer, or its first line is "
			"damaged; use another file",
			log->path);
	}
	if (strcmp(name, field_text(log->header, "name")) != 0 ||
		strcmp(node, field_text(log->header, "node")) != 0) {
		return report(RUMOR_INVALID,
			"the state file %s belongs to `rumor answer %s` on %s; use "
			"another file, or edit its first line if this node was renamed",
			log->path, name, node);
	}
	json_object_update(log->header, header);
	log->is_resumed = true;
	return RUMOR_OK;
}

struct reading {
	struct event_log *log;
	enum rumor_result result;
};

static bool
take_line(void *context, const struct state_line *line)
{
	struct reading *reading = context;
	struct event_log *log = reading->log;
	json_auto_t *object = state_line_parse(line);
	const char *key = field_text(object, "key");

	if (!log->is_resumed) {
		reading->result = take_header(log, object);
	} else if (key[0] != '\0' && progress_of(object) != PROGRESS_NONE) {
		json_object_set(log->records, key, object);
	} else if (!line->is_complete) {
		report_note("%s:%zu: ignoring an incomplete last line", log->path,
			line->number);
	} else {
		reading->result = report(RUMOR_INVALID,
			"%s:%zu: damaged record; " ADVICE, log->path, line->number);
	}
	return reading->result == RUMOR_OK;
}

static enum rumor_result
read_records(struct event_log *log)
{
	struct reading reading = {.log = log};

	if (state_file_read(&log->file, take_line, &reading) ||
		reading.result != RUMOR_OK)
		return reading.result;
	return errno == EILSEQ ? report(RUMOR_INVALID, "%s; " ADVICE, log->file.error)
			       : report_errno("read", log->path);
}

static void
warn_of_downtime(const struct event_log *log)
{
	uint64_t now_ms = clock_wall_ms();
	char text[UNITS_TEXT_SIZE];
	struct stat status;

	if (fstat(log->file.fd, &status) != 0)
		return;

	uint64_t used_ms = (uint64_t)status.st_mtime * 1000;

	if (now_ms > used_ms + EVENT_TTL_MS) {
		report_note("warning: this responder last ran %s ago, so events with a "
			    "shorter TTL may have expired (see rumor event --ttl)",
			units_round_duration(now_ms - used_ms, text));
	}
}

static void
resume(struct event_log *log)
{
	const char *key;
	json_t *record;

	warn_of_downtime(log);
	json_object_foreach(log->records, key, record)
	{
		json_object_set(log->earlier, key, record);
		if (progress_of(record) != PROGRESS_STARTED)
			continue;
		report_note("warning: the program for %s was interrupted", key);
		json_object_set_new(record, "state",
			json_string(progress_names[PROGRESS_INTERRUPTED]));
	}
}

enum rumor_result
event_log_open(struct event_log *log, const char *path, const char *name,
	const char *node, unsigned timeout_ms)
{
	enum rumor_result result = open_locked(log, path, timeout_ms);

	if (result != RUMOR_OK)
		return result;
	log->header =
		json_pack("{ss ss ss}", "format", FORMAT, "name", name, "node", node);
	log->records = json_object();
	log->earlier = json_object();
	log->unsaved = json_object();
	result = read_records(log);
	/* The first save writes the header, and the records as resumed. */
	log->file.is_intact = false;
	if (result == RUMOR_OK && log->is_resumed)
		resume(log);
	return result;
}

void
event_log_close(struct event_log *log)
{
	if (log->path == NULL)
		return;
	state_file_close(&log->file);
	free(log->path);
	json_decref(log->header);
	json_decref(log->records);
	json_decref(log->earlier);
	json_decref(log->unsaved);
}

/* --- records --- */

void
event_log_set_start(struct event_log *log, uint64_t age_ms)
{
	if (log->path != NULL && !log->is_resumed)
		json_object_set_new(log->header, "start_ms",
			json_integer((json_int_t)(clock_wall_ms() - age_ms)));
}

void
event_log_set_node(struct event_log *log, const char *node)
{
	if (log->path == NULL || strcmp(field_text(log->header, "node"), node) == 0)
		return;
	json_object_set_new(log->header, "node", json_string(node));
	log->file.is_intact = false;
}

/* The sender's clock and ours must agree, so that one wrong clock loses no event. */
static bool
predates_start(const struct event_log *log, const json_t *item)
{
	uint64_t start_ms = field_count(log->header, "start_ms");
	uint64_t now_ms = clock_wall_ms();
	char start[TIMESTAMP_TEXT_SIZE];

	return start_ms != 0 && now_ms >= start_ms &&
	       now_ms - start_ms < field_count(item, "age_ms") &&
	       strcmp(field_text(item, "modified"), timestamp_format(start_ms, start)) <
		       0;
}

enum event_progress
event_log_recall(struct event_log *log, const json_t *item)
{
	const char *key = field_text(item, "key");
	enum event_progress progress = progress_of(json_object_get(log->earlier, key));

	json_object_del(log->earlier, key);
	if (progress != PROGRESS_NONE || !predates_start(log, item))
		return progress;
	report_note("skipping %s, which predates the state file", key);
	event_log_put(log, item, PROGRESS_SKIPPED);
	return PROGRESS_SKIPPED;
}

void
event_log_put(struct event_log *log, const json_t *item, enum event_progress progress)
{
	if (log->path == NULL)
		return;

	const char *key = field_text(item, "key");
	uint64_t expires_ms = clock_wall_ms() + field_count(item, "ttl_ms");
	json_t *record = json_pack("{ss ss sI}", "key", key, "state",
		progress_names[progress], "expires_ms", (json_int_t)expires_ms);

	json_object_set(log->records, key, record);
	json_object_set_new(log->unsaved, key, record);
}

static void
prune(struct event_log *log, const json_t *current)
{
	size_t left = json_object_size(log->records);
	uint64_t now_ms = clock_wall_ms();
	const char *key;
	json_t *record;
	void *next;

	json_object_foreach_safe(log->records, next, key, record)
	{
		if (left-- > KEEP_COUNT && json_object_get(current, key) == NULL &&
			field_count(record, "expires_ms") < now_ms) {
			json_object_del(log->earlier, key);
			json_object_del(log->records, key);
		}
	}
}

/* --- writing --- */

/* Appends the unsaved records, or else writes the whole file. */
static bool
write_file(struct event_log *log, bool appends)
{
	char *text;
	size_t len;
	FILE *stream = mem_open_stream(&text, &len);
	const char *key;
	json_t *record;

	if (!appends) {
		json_dumpf(log->header, stream, JSON_COMPACT);
		(void)fputc('\n', stream);
	}
	json_object_foreach(appends ? log->unsaved : log->records, key, record)
	{
		json_dumpf(record, stream, JSON_COMPACT);
		(void)fputc('\n', stream);
	}
	(void)fclose(stream);

	bool is_written = (appends ? state_file_append : state_file_replace)(
		&log->file, bytes_of(text, len), true);

	free(text);
	return is_written;
}

enum rumor_result
event_log_save(struct event_log *log, const json_t *current)
{
	size_t count = json_object_size(log->unsaved);

	if (log->path == NULL || (log->file.is_intact && count == 0))
		return RUMOR_OK;
	if (count < log->appends_left && write_file(log, true)) {
		log->appends_left -= count;
	} else {
		prune(log, current);
		log->appends_left = json_object_size(log->records) + APPEND_COUNT_MIN;
		if (!write_file(log, false))
			return report_errno("replace", log->path);
	}
	json_object_clear(log->unsaved);
	return RUMOR_OK;
}

void
event_log_touch(const struct event_log *log)
{
	if (log->path != NULL)
		futimens(log->file.fd, NULL);
}
