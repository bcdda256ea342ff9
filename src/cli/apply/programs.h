/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "cli/apply/failure.h"
#include "cli/run/supervisor.h"

/* Runs the applier's programs to their end, as the `check` of the supervisor's loop. */

/* How long a program may keep the files from changing. */
#define PROGRAMS_LIMIT_MS 60000

/* The exit status of one that has exceeded this or its `output_size`, as with
 * timeout(1). */
#define PROGRAMS_TIMED_OUT 124

/* Stands for the exit status of one that was stopped because this process got a signal.
 */
#define PROGRAMS_SIGNALLED (-1)

struct program {
	char *const *command_line; /* or NULL, and */
	const char *command;       /* this is run by the shell */
	const char *name;          /* begins the message for a failure, */
	const char *effect;        /* and this ends it */
	bool is_captured;  /* the end of its output becomes part of the failure */
	unsigned limit_ms; /* 0 for PROGRAMS_LIMIT_MS */
	struct bytes input;

	/* Unless this is 0, its whole standard output is kept in the loop's `output`,
	 * which the caller then closes. Printing more than this is a failure. */
	size_t output_size;
};

/* Returns the exit status, and reports a failure. */
int programs_run(
	struct supervisor *supervisor, struct program program, struct failure *failure);
