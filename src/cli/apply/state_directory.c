/* SPDX-License-Identifier: MIT */
#include "cli/apply/state_directory.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/apply/transaction.h"
#include "cli/args/escape.h"
#include "cli/args/report.h"
#include "cli/io/state_file.h"
#include "os/file.h"

/* Returns the canonical path with a final slash, on one line; free() it. */
static char *
place_of(const char *path)
{
	char *canonical = realpath(path, NULL);
	char *escaped =
		escape_string(bytes_of_string(canonical != NULL ? canonical : path));
	char *place = mem_format("%s/", escaped);

	free(escaped);
	free(canonical);
	return place;
}

bool
state_directory_check(const struct directory *directory, struct failure *failure)
{
	static const char absent[] = FILE_NAME_RESERVED ".absent";
	char *outer = place_of(directory->path);
	char *inner = place_of(directory->state_path);
	bool is_inside = strncmp(inner, outer, strlen(outer)) == 0;

	free(outer);
	free(inner);
	/* The kernel compares the mounts before it looks for the name. */
	if (!is_inside &&
		(renameat(directory->fd, absent, directory->state_fd, absent) == 0 ||
			errno != EXDEV))
		return true;
	failure_report(failure, EXDEV,
		"cannot keep the state in %s: choose a directory outside %s, on the "
		"same mount",
		directory->state_path, directory->path);
	return false;
}

/* Temporary files stay beside their targets, where the undo log expects them. */
static int
is_state(const struct dirent *entry)
{
	return strcmp(entry->d_name, LEDGER_NAME) == 0 ||
	       strcmp(entry->d_name, TRANSACTION_UNDO_NAME) == 0 ||
	       bytes_has_prefix(bytes_of_string(entry->d_name),
		       bytes_of_string(FILE_NAME_RESERVED "-"));
}

static bool
exists(int directory, const char *name)
{
	struct stat status;

	return fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW) == 0;
}

/* Sets errno on failure; EEXIST if a name is in both directories. */
static bool
move_all(const struct directory *directory, struct dirent *const *entries, int count)
{
	/* Never move a ledger that another process has locked. */
	struct state_file ledger = {
		directory->fd, LEDGER_NAME, ".new", STATE_LOCK_OWN, .mode = 0644};

	for (int i = 0; i < count; i++) {
		if (exists(directory->state_fd, entries[i]->d_name)) {
			errno = EEXIST;
			return false;
		}
	}

	bool is_moved = !exists(directory->fd, LEDGER_NAME) || state_file_open(&ledger);

	for (int i = 0; is_moved && i < count; i++)
		is_moved = renameat(directory->fd, entries[i]->d_name,
				   directory->state_fd, entries[i]->d_name) == 0;
	state_file_close(&ledger);
	return is_moved && directory_flush(directory->state_fd) &&
	       directory_flush(directory->fd);
}

bool
state_directory_move(const struct directory *directory, struct failure *failure)
{
	const char *from = directory->path;
	const char *to = directory->state_path;
	struct dirent **entries = NULL;
	int count = scandir(from, &entries, is_state, NULL);
	bool is_moved =
		count == 0 || (count > 0 && move_all(directory, entries, count));

	if (is_moved && count > 0)
		report_note("moved the state from %s to %s", from, to);
	else if (!is_moved && errno == EEXIST)
		failure_report(failure, errno,
			"both %s and %s have state; remove " FILE_NAME_RESERVED
			"* from the one whose state is obsolete",
			from, to);
	else if (!is_moved)
		failure_report(failure, errno,
			"cannot move the state from %s to %s: %s", from, to,
			errno == EAGAIN
				? "another rumor mirror or release follower is using it"
				: strerror(errno));
	for (int i = 0; i < count; i++)
		free(entries[i]);
	free(entries);
	return is_moved;
}

bool
state_directory_claim(struct directory *directory, struct failure *failure)
{
	struct ledger *ledger = &directory->ledger;
	char *place = place_of(directory->path);
	/* Later, the path may lead elsewhere because somebody has replaced a link. */
	bool is_first = directory->access == NULL;
	/* An image may have been built under another path. */
	bool is_other = is_first && ledger->place != NULL &&
			exists(AT_FDCWD, ledger->place) &&
			strcmp(ledger->place, place) != 0 && ledger_has_files(ledger);

	if (is_other)
		failure_report(failure, EEXIST,
			"%s has the state of %s; give each directory a state directory "
			"of its own",
			directory->state_path, ledger->place);
	else
		ledger_set_place(ledger, place);
	free(place);
	return !is_other;
}
