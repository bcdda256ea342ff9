/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"

/* Runs ssh-keygen(1) or diff(1) to its end, and captures what it prints. */
struct tool_run {
	int status;
	char *output;
	char *errors; /* as one line of valid UTF-8 */
	char *log;    /* the same in full, as it was printed */
};

/* The arguments and the additions to the environment end with NULL; `environment` may
 * be NULL. Call tool_run_fini() on the result. */
struct tool_run tool_run(const char *const *arguments, const char *const *environment,
	struct bytes input);
void tool_run_fini(struct tool_run *run);

/* A file in memory that a tool can open by its path. If it cannot be created, the tool
 * fails to open it. */
struct tool_file {
	int fd;
	char path[32];
};

struct tool_file tool_file_open(struct bytes content);
void tool_file_close(struct tool_file *file);

/* Replaces the path of the file in a message by a name that the user knows. Takes over
 * the message, which may be NULL, and returns a new one. */
char *tool_file_rename(const struct tool_file *file, char *message, const char *name);
