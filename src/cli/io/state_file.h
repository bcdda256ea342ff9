/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include <jansson.h>

#include "base/bytes.h"

/*
 * A file in which a command keeps its state as a log of lines. New lines are appended,
 * and a crash can leave the last one incomplete. To compact the log, or if the file is
 * not as this process has left it, the caller replaces it atomically. People edit these
 * files, so they are decoded by text_decode().
 *
 * The functions that return bool set errno when they fail.
 */

enum state_lock {
	STATE_UNLOCKED,  /* the caller holds another lock */
	STATE_LOCK_OWN,  /* fcntl(2), for as long as this process runs */
	STATE_LOCK_KEPT, /* flock(2), which the guard of a program keeps */
};

struct state_file {
	/* The caller sets these, and leaves the rest zero. */
	int directory; /* or AT_FDCWD */
	const char *name;
	const char *suffix; /* of the name of its replacement, while that is written */
	enum state_lock lock;
	mode_t mode; /* of a new file */

	bool is_open;
	int fd;
	off_t size;     /* after the last read or write */
	bool is_intact; /* lines can be appended; the caller may clear it */
	char *error;    /* "name:line: reason" after EILSEQ */
};

struct state_line {
	char *text; /* without its line end; may be changed */
	size_t number;
	bool is_complete; /* it has a line end */
};

/* Opens the file, but not through a symbolic link. If it is to be locked, also creates
 * it; EAGAIN means that another process has the lock. */
[[nodiscard]] bool state_file_open(struct state_file *file);

/* Can be repeated. Preserves errno. */
void state_file_close(struct state_file *file);

/* Calls the reader for each line that is not blank, until it returns false. EILSEQ
 * means that the file is not text beyond the lines that were read. */
[[nodiscard]] bool state_file_read(struct state_file *file,
	bool (*reader)(void *context, const struct state_line *line), void *context);

/* Whether the open file still has its name and its size. */
bool state_file_is_in_place(const struct state_file *file);

/* If this fails, replace the file. Lines that are `durable` survive a power loss. */
[[nodiscard]] bool state_file_append(
	struct state_file *file, struct bytes lines, bool is_durable);

/* The new file has the lock and the access of the old one; see file_access_keep(). */
[[nodiscard]] bool state_file_replace(
	struct state_file *file, struct bytes lines, bool is_durable);

/* For files with a JSON object on each line. Returns NULL if the line is none. */
json_t *state_line_parse(const struct state_line *line);
