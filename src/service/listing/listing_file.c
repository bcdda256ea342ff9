/* SPDX-License-Identifier: MIT */
#include "service/listing/listing_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "cli/args/report.h"
#include "cli/io/file_access.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "os/file.h"
#include "service/listing/listing_watch.h"

/* Long enough to collect the entries of one host that has died. */
#define WINDOW_MS 20

/* How often to look whether the file was deleted. */
#define INSPECT_MS 2000

#define WRITE_RETRY_MS 1000
#define PROGRAM_RETRY_MS 5000

/* Of a former file that is read. */
#define FILE_LEN_MAX ((size_t)256 * 1024 * 1024)

/* --- the file --- */

static bool
is_open_as(int fd, const struct stat *file)
{
	struct stat opened;

	return fstat(fd, &opened) == 0 && opened.st_dev == file->st_dev &&
	       opened.st_ino == file->st_ino;
}

/* Whether only a change of the path or its permissions would help. */
static bool
is_wrong_path(int error)
{
	return error == ENOENT || error == ENOTDIR || error == EISDIR ||
	       error == ELOOP || error == ENAMETOOLONG || error == EACCES ||
	       error == EPERM;
}

/* Returns the reason for a failure, or NULL. Sets `*is_temporary` for one that may pass
 * by itself. The temporary name begins with a dot, so that programs which read the
 * whole directory ignore it. */
static const char *
replace_file(const char *given, const char *text, bool *is_temporary)
{
	struct stat former;
	bool exists = stat(given, &former) == 0;

	if (exists && !S_ISREG(former.st_mode))
		return "not a regular file";
	if (strcmp(given, "-") == 0 ||
		(exists && (is_open_as(STDOUT_FILENO, &former) ||
				   is_open_as(STDERR_FILENO, &former))))
		return "it is this command's output; omit --output to print the list";
	if (!exists && lstat(given, &former) == 0)
		return "dangling symbolic link";

	char *path = exists ? realpath(given, NULL) : mem_copy_string(given);

	if (path == NULL)
		return strerror(errno);

	const char *slash = strrchr(path, '/');
	const char *name = slash != NULL ? slash + 1 : path;
	char *temporary = mem_format("%.*s.%s.new", (int)(name - path), path, name);
	struct atomic_file file;
	bool is_open =
		atomic_file_open(&file, AT_FDCWD, temporary, exists ? 0600 : 0644);
	const char *reason = NULL;

	if (is_open && exists && !file_access_keep(file.fd, AT_FDCWD, path))
		reason = errno == EPERM ? FILE_ACCESS_ADVICE : strerror(errno);
	else if (!is_open || !file_write_all(file.fd, bytes_of_string(text)) ||
		 !atomic_file_commit(&file, AT_FDCWD, path, true))
		reason = strerror(errno);
	*is_temporary = !is_wrong_path(errno);
	atomic_file_close(&file);
	free(temporary);
	free(path);
	return reason;
}

/* Returns the content, or NULL; free() it. */
static char *
read_file(const char *path)
{
	struct buffer content;
	char *text = NULL;

	buffer_init(&content, FILE_LEN_MAX);
	if (file_read(path, &content) &&
		buffer_append(&content, bytes_of("", 1)) == ERR_OK)
		text = mem_copy(buffer_bytes(&content).data, buffer_len(&content));
	buffer_fini(&content);
	return text;
}

/* --- following the keys --- */

struct keeper {
	struct listing *listing;
	struct invocation *invocation;
	struct supervisor supervisor;
	struct batch writes;
	struct batch runs; /* apart, so that a slow program does not delay the file */
	char *text;        /* as last written; NULL before that */
	bool is_failing;   /* the last write */
	struct listing_watch watch;
};

static bool
is_missing(const struct keeper *keeper)
{
	return access(invocation_option(keeper->invocation, "output"), F_OK) != 0;
}

/* Returns an error unless the file is current, or the write will be retried. Takes over
 * the text. */
static enum rumor_result
write_file(struct keeper *keeper, char *text)
{
	const char *path = invocation_option(keeper->invocation, "output");
	bool is_new = keeper->text == NULL || strcmp(keeper->text, text) != 0 ||
		      is_missing(keeper);
	bool is_temporary = false;
	const char *reason = is_new ? replace_file(path, text, &is_temporary) : NULL;
	bool retries = invocation_has(keeper->invocation, "watch") &&
		       (is_temporary || keeper->text != NULL || keeper->is_failing);

	if (reason != NULL) {
		if (!keeper->is_failing)
			report_note("cannot write %s: %s%s", path, reason,
				retries ? "; retrying" : "");
		keeper->is_failing = true;
		batch_fail(&keeper->writes, loop_now());
		free(text);
		return retries ? RUMOR_OK : RUMOR_INVALID;
	}
	if (keeper->is_failing)
		report_note("%s is current again", path);
	keeper->is_failing = false;
	free(keeper->text);
	keeper->text = text;
	if (is_new && keeper->invocation->command_line != NULL)
		batch_hurry(&keeper->runs);
	return RUMOR_OK;
}

/* Returns an error as write_file() does. */
static enum rumor_result
update_file(struct keeper *keeper)
{
	struct invocation *invocation = keeper->invocation;
	const char *path = invocation_option(invocation, "output");
	bool is_watching = invocation_has(invocation, "watch");

	batch_begin(&keeper->writes);

	enum rumor_result result = listing_watch_update(&keeper->watch);

	if (result != RUMOR_OK) {
		batch_fail(&keeper->writes, loop_now());
		return is_watching ? RUMOR_OK
				   : report_failure(invocation, result, NULL);
	}

	char *found = keeper->text == NULL && keeper->listing->format->complete != NULL
			      ? read_file(path)
			      : NULL;
	char *text =
		listing_render(keeper->listing, found != NULL ? found : keeper->text);

	free(found);
	if (!is_watching && keeper->listing->count == 0)
		result = listing_check_reach(keeper->listing, invocation);
	if (!is_watching && keeper->listing->count == 0 && result == RUMOR_OK)
		result = report_nothing(invocation,
			"no instance matches; %s is unchanged (see --allow-empty)",
			path);
	if (result == RUMOR_OK)
		return write_file(keeper, text);
	free(text);
	return result;
}

static uint64_t
advance(void *context)
{
	struct keeper *keeper = context;
	struct loop *loop = &keeper->supervisor.loop;
	const struct isolation *isolation = &keeper->listing->isolation;

	/* After the first update, update_file() retries every failure by itself. */
	if (batch_is_due(&keeper->writes, loop_now()) ||
		(isolation->due_ms != 0 && isolation->due_ms <= loop_now()) ||
		(keeper->writes.due_ms == 0 && is_missing(keeper)))
		(void)update_file(keeper);
	if (!child_runs(&loop->child) && batch_is_due(&keeper->runs, loop_now())) {
		batch_begin(&keeper->runs);
		child_start(&loop->child,
			&(struct child_setup){
				.command_line = keeper->invocation->command_line,
				.has_input = true,
				.input = bytes_of_string(keeper->text),
			});
	}

	uint64_t write_ms = earlier_ms(keeper->writes.due_ms, isolation->due_ms);

	return earlier_ms(earlier_ms(write_ms, loop_now() + INSPECT_MS),
		child_runs(&loop->child) ? 0 : keeper->runs.due_ms);
}

static void
on_program_exit(void *context, int status)
{
	struct keeper *keeper = context;

	if (status == 0)
		return;
	report_note("%s failed with exit status %d; retrying",
		keeper->invocation->command_line[0], status);
	batch_fail(&keeper->runs, loop_now());
}

enum rumor_result
listing_file_run(struct listing *listing, struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit};
	bool is_watching = invocation_has(invocation, "watch");
	struct keeper keeper = {
		.listing = listing,
		.invocation = invocation,
		.supervisor = {invocation, &hooks, .context = &keeper,
			.has_handler = true},
		.watch = {listing, &keeper.supervisor, .batch = &keeper.writes},
	};
	struct rumor_watch watch = {
		.prefixes = listing->prefixes,
		.handler = listing_watch_take,
		.context = &keeper.watch,
		.no_hold = invocation_has(invocation, "no-hold"),
	};
	uint64_t until_ms =
		is_watching ? 0 : loop_now() + daemon_sync_timeout_ms(invocation);
	enum rumor_result result = supervisor_connect(
		&keeper.supervisor, is_watching ? invocation->timeout_ms : 0);

	if (result != RUMOR_OK)
		return result;
	batch_init(&keeper.writes, invocation);
	batch_init(&keeper.runs, invocation);
	keeper.writes.window_ms = WINDOW_MS;
	keeper.writes.retry_ms = WRITE_RETRY_MS;
	keeper.runs.retry_ms =
		invocation_number(invocation, "retry_ms", PROGRAM_RETRY_MS);
	listing_add_prefixes(listing, invocation->rumor);
	watch.prefix_count = listing->prefix_count;
	result = supervisor_watch(&keeper.supervisor, watch);
	if (result == RUMOR_OK)
		result = supervisor_await_listing(&keeper.supervisor, until_ms, NULL);
	if (result == RUMOR_OK && is_watching)
		result = listing_watch_follow_members(&keeper.watch);
	if (result == RUMOR_OK)
		result = update_file(&keeper);
	if (result == RUMOR_OK && is_watching) {
		loop_catch_signals(&keeper.supervisor.loop);
		report_without_blocking();
		result = supervisor_run(&keeper.supervisor);
	}
	free(keeper.text);
	batch_fini(&keeper.writes);
	batch_fini(&keeper.runs);
	supervisor_fini(&keeper.supervisor);
	return result;
}
