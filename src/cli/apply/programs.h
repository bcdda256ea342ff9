/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/apply/failure.h"
#include "cli/run/child.h"
#include "cli/run/loop.h"

/* How long a command or program may keep the files from changing. */
#define PROGRAMS_LIMIT_MS 60000

/* The exit status of one that has exceeded this, as with timeout(1). */
#define PROGRAMS_TIMED_OUT 124

/* Stand for the exit status of a program that is left to run, and of one that was
 * stopped because this process got a signal. */
#define PROGRAMS_STILL_RUNNING (-1)
#define PROGRAMS_SIGNALLED (-2)

/* How much of the end of a program's output is kept. */
#define PROGRAMS_OUTPUT_SIZE 2048

/* Runs the applier's commands and reload program in a loop, one at a time and each for
 * a limited time, and reports their failures. Uses the loop's `child` and `input`. */
struct programs {
	struct loop *loop;
	struct failure *failure;
	bool is_strict;
	struct child lingering; /* a program that was left to run */
	const char *lingering_name;
	int pipe[2]; /* for captured output; -1 if there is none */
	char output[PROGRAMS_OUTPUT_SIZE];
	size_t output_len;
};

/* If it `is_strict`, no program is left to run, and the end of the output is added to
 * a failure as well as copied to standard error. */
void programs_init(struct programs *programs, struct loop *loop,
	struct failure *failure, bool is_strict);

/* Stops a program that was left to run. */
void programs_fini(struct programs *programs);

/* Both return the exit status. The message for a failure of the shell command begins
 * with `name` and ends with `effect`. Only a program can be left to run. */
int programs_run_shell(struct programs *programs, const char *command, const char *name,
	const char *effect);
int programs_run(struct programs *programs, struct child_setup setup);

/* Like loop_next_until(). EVENT_END is that of the program that was left to run. */
enum event programs_wait(struct programs *programs, uint64_t until_ms);

/* Stops all programs, and ends the process by the signal that the loop has caught. */
_Noreturn void programs_end_by_signal(struct programs *programs);
