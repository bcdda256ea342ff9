/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <time.h>

#include "cli/apply/failure.h"
#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"

/* The applier's directory, and the one with its state, which may be the same. It
 * follows their paths if somebody removes or replaces them. */
struct directory {
	const char *path;
	const char *state_path; /* NULL if the state is in `path` */
	/* If not NULL, only this name is used and locked. Its state is in a
	 * subdirectory of the place that would otherwise hold the state. */
	const char *file;
	mode_t mode;  /* may be set: with which it is created, less the umask */
	int fd;       /* -1 until it has been opened */
	int state_fd; /* likewise; `fd` without `state_path` and `file` */
	struct file_access
		*access; /* as last seen, for when it has to be created again */
	struct ledger ledger;
	struct timespec
		last_run; /* when an earlier process last wrote the ledger, or 0 */
};

void directory_init(struct directory *directory, const char *path,
	const char *state_path, const char *file);
void directory_fini(struct directory *directory);

/* Whether the state in `path`, or that of `file` there, has an interrupted transaction.
 */
bool directory_has_undo_log(const char *path, const char *file);

/* Makes sure that both directories exist, are open and locked, and have no interrupted
 * transaction. Sets `*is_new` if any of that took work, after which the files are
 * unknown. The first call moves existing state to `state_path`.
 *
 * Reports a failure. Its number is EAGAIN if another process has a lock. */
bool directory_prepare(
	struct directory *directory, bool *is_new, struct failure *failure);

/* Adds a warning for each of its directories that only this process's user and group
 * can enter. --mode and --owner apply to files, and the directories may be older. */
void directory_warn_of_closed(const struct directory *directory, json_t *warnings);
