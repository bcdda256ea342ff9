/* SPDX-License-Identifier: MIT */
#include "cli/apply/state_directory.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/transaction.h"
#include "cli/args/escape.h"
#include "cli/args/report.h"
#include "client/rumor.h"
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
	return strcmp(entry->d_name, TRANSACTION_UNDO_NAME) == 0 ||
	       bytes_has_prefix(bytes_of_string(entry->d_name),
		       bytes_of_string(FILE_NAME_RESERVED "-"));
}

static bool
move(const struct directory *directory, const char *name)
{
	return renameat(directory->fd, name, directory->state_fd, name) == 0;
}

static bool
flush(const struct directory *directory)
{
	return directory_flush(directory->state_fd) && directory_flush(directory->fd);
}

/* The ledger goes last, since it shows that there is something to move. */
static bool
move_all(const struct directory *directory)
{
	struct dirent **entries = NULL;
	int count = scandir(directory->path, &entries, is_state, NULL);
	bool is_moved = count >= 0;

	for (int i = 0; i < count; i++) {
		is_moved = is_moved && move(directory, entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	return is_moved && flush(directory) && move(directory, LEDGER_NAME) &&
	       flush(directory);
}

static bool
has_ledger(int fd)
{
	return faccessat(fd, LEDGER_NAME, F_OK, 0) == 0;
}

bool
state_directory_move(const struct directory *directory, struct failure *failure)
{
	/* A process of release 0.3 locks only the ledger. */
	struct state_file ledger = {
		directory->fd, LEDGER_NAME, ".new", STATE_LOCK_OWN, .mode = 0644};

	if (!has_ledger(directory->fd))
		return true;
	if (has_ledger(directory->state_fd)) {
		failure_report(failure, EEXIST,
			"both %s and %s have state; remove " FILE_NAME_RESERVED
			"* from the one whose state is obsolete",
			directory->path, directory->state_path);
		return false;
	}

	bool is_moved = state_file_open(&ledger) && move_all(directory);

	state_file_close(&ledger);
	if (is_moved)
		report(RUMOR_OK, "moved the state from %s to %s", directory->path,
			directory->state_path);
	else
		failure_report(failure, errno,
			"cannot move the state from %s to %s: %s", directory->path,
			directory->state_path,
			errno == EAGAIN
				? "another rumor mirror or release follower is using it"
				: strerror(errno));
	return is_moved;
}

bool
state_directory_claim(struct directory *directory, struct failure *failure)
{
	struct ledger *ledger = &directory->ledger;
	char *place = place_of(directory->path);
	/* Later, the path may lead elsewhere because somebody has replaced a link. */
	bool is_first = directory->access == NULL;
	bool is_other = is_first && ledger->place != NULL &&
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
