/* SPDX-License-Identifier: MIT */
#include "cli/run/event_log.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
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
#include "os/file.h"

#define FORMAT "rumor-answer-1"
#define FILE_SIZE_MAX ((size_t)256 << 20)

/* The newest records stay even if they have expired, in case the clock is wrong. */
#define KEEP_COUNT 1000

#define APPEND_COUNT_MIN 256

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

/* Whether the path still leads to the open file. */
static bool
is_in_place(int fd, const char *path)
{
	struct stat opened;
	struct stat named;

	return fstat(fd, &opened) == 0 && stat(path, &named) == 0 &&
	       opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

/* --- reading --- */

/* Waits, because the lock of a killed run lasts until its program has been stopped. */
static enum rumor_result
open_locked(const char *path, unsigned timeout_ms, int *ret_fd)
{
	uint64_t until_ms = loop_now() + timeout_ms;
	struct stat status;

	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		return report(
			RUMOR_INVALID, "the state file %s is not a regular file", path);
	do {
		int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

		if (fd < 0)
			return report_errno("open", path);

		int error = flock(fd, LOCK_EX | LOCK_NB) == 0 ? 0 : errno;

		if (error == 0 && is_in_place(fd, path)) {
			*ret_fd = fd;
			return RUMOR_OK;
		}
		close(fd);
		errno = error;
		if (error != 0 && error != EWOULDBLOCK)
			return report_errno("lock", path);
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

static enum rumor_result
take_line(struct event_log *log, struct bytes line, size_t number)
{
	json_t *object = json_loadb((const char *)line.data, line.len, 0, NULL);
	const char *key = field_text(object, "key");
	enum rumor_result result = RUMOR_OK;

	if (!log->is_resumed) {
		result = take_header(log, object);
	} else if (key[0] != '\0' && progress_of(object) != PROGRESS_NONE) {
		json_object_set(log->records, key, object);
	} else if (line.data[line.len - 1] != '\n') {
		report(RUMOR_OK, "%s:%zu: ignoring an incomplete last line", log->path,
			number);
	} else {
		result = report(RUMOR_INVALID,
			"%s:%zu: damaged record; delete the line (its event may run "
			"again) or the file (missed events are skipped)",
			log->path, number);
	}
	json_decref(object);
	return result;
}

static bool
is_blank(struct bytes line)
{
	for (size_t i = 0; i < line.len; i++)
		if (!isspace(line.data[i]))
			return false;
	return true;
}

static enum rumor_result
parse(struct event_log *log, struct bytes rest)
{
	enum rumor_result result = RUMOR_OK;

	for (size_t number = 1; result == RUMOR_OK && rest.len > 0; number++) {
		const uint8_t *end = memchr(rest.data, '\n', rest.len);
		struct bytes line = bytes_of(rest.data,
			end != NULL ? (size_t)(end - rest.data) + 1 : rest.len);

		if (!is_blank(line))
			result = take_line(log, line, number);
		rest = bytes_of(rest.data + line.len, rest.len - line.len);
	}
	return result;
}

static void
warn_of_downtime(const struct event_log *log)
{
	uint64_t now_ms = clock_wall_ms();
	char text[UNITS_TEXT_SIZE];
	struct stat status;

	if (fstat(log->fd, &status) != 0)
		return;

	uint64_t used_ms = (uint64_t)status.st_mtime * 1000;

	if (now_ms > used_ms + EVENT_TTL_MS) {
		report(RUMOR_OK,
			"warning: this responder last ran %s ago, so events with a "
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
		report(RUMOR_OK, "warning: the program for %s was interrupted", key);
		json_object_set_new(record, "state",
			json_string(progress_names[PROGRESS_INTERRUPTED]));
	}
}

enum rumor_result
event_log_open(struct event_log *log, const char *path, const char *name,
	const char *node, unsigned timeout_ms)
{
	enum rumor_result result = open_locked(path, timeout_ms, &log->fd);
	struct buffer content;

	if (result != RUMOR_OK)
		return result;
	log->path = realpath(path, NULL);
	if (log->path == NULL)
		log->path = mem_copy_string(path);
	log->header =
		json_pack("{ss ss ss}", "format", FORMAT, "name", name, "node", node);
	log->records = json_object();
	log->earlier = json_object();
	log->unsaved = json_object();
	buffer_init(&content, FILE_SIZE_MAX);
	result = file_read_all(log->fd, &content) ? parse(log, buffer_bytes(&content))
						  : report_errno("read", path);
	buffer_fini(&content);
	if (result == RUMOR_OK && log->is_resumed)
		resume(log);
	return result;
}

void
event_log_close(struct event_log *log)
{
	if (log->path == NULL)
		return;
	close(log->fd);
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
	log->size = 0;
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
	report(RUMOR_OK, "skipping %s, which predates the state file", key);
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

static bool
write_line(struct event_log *log, int fd, const json_t *object)
{
	char *text = json_dumps(object, JSON_COMPACT);

	if (text == NULL)
		return false;

	size_t len = strlen(text);

	text[len++] = '\n';
	log->size += len;
	errno = EFBIG;

	bool is_written =
		log->size <= FILE_SIZE_MAX && file_write_all(fd, bytes_of(text, len));

	free(text);
	return is_written;
}

static bool
write_records(struct event_log *log, int fd, json_t *records)
{
	const char *key;
	json_t *record;

	json_object_foreach(records, key, record)
	{
		if (!write_line(log, fd, record))
			return false;
	}
	return true;
}

/* Extends the file only if it is as this process has left it. */
static bool
append(struct event_log *log)
{
	size_t count = json_object_size(log->unsaved);

	if (count >= log->appends_left || !is_in_place(log->fd, log->path) ||
		lseek(log->fd, 0, SEEK_END) != (off_t)log->size)
		return false;
	log->appends_left -= count;
	return write_records(log, log->fd, log->unsaved) && fdatasync(log->fd) == 0;
}

/* A run as root must not take the file away from the user of a service. */
static bool
copy_access(int from, int to)
{
	struct stat status;

	return fstat(from, &status) == 0 &&
	       (fchown(to, status.st_uid, status.st_gid) != 0 ||
		       fchmod(to, status.st_mode & 0777) == 0);
}

static bool
replace(struct event_log *log)
{
	char *temporary = mem_format("%s.rumor-new", log->path);
	struct atomic_file file;

	log->size = 0;
	log->appends_left = json_object_size(log->records) + APPEND_COUNT_MIN;

	/* The new file is locked from its creation, and its descriptor keeps it so. */
	bool is_replaced = atomic_file_open(&file, AT_FDCWD, temporary, 0600) &&
			   copy_access(log->fd, file.fd) &&
			   write_line(log, file.fd, log->header) &&
			   write_records(log, file.fd, log->records) &&
			   atomic_file_commit(&file, AT_FDCWD, log->path, true) &&
			   dup3(file.fd, log->fd, O_CLOEXEC) >= 0 &&
			   directory_flush_parent(log->path);

	atomic_file_close(&file);
	free(temporary);
	return is_replaced;
}

enum rumor_result
event_log_save(struct event_log *log, const json_t *current)
{
	if (log->path == NULL || (log->size > 0 && json_object_size(log->unsaved) == 0))
		return RUMOR_OK;
	if (!append(log)) {
		prune(log, current);
		if (!replace(log))
			return report_errno("replace", log->path);
	}
	json_object_clear(log->unsaved);
	return RUMOR_OK;
}

void
event_log_touch(const struct event_log *log)
{
	if (log->path != NULL)
		futimens(log->fd, NULL);
}
