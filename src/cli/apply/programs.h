/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/run/child.h"
#include "cli/run/loop.h"

/* How much of the end of a program's output is kept. */
#define PROGRAMS_OUTPUT_SIZE 2048

/* Runs the applier's commands and reload program in a loop, one at a time and each for
 * a limited time. Uses the loop's `child` and `input`. */
struct programs {
	struct loop *loop;
	struct child lingering; /* a program that was left to run */
	int pipe[2];            /* for captured output; -1 if there is none */
	char output[PROGRAMS_OUTPUT_SIZE];
	size_t output_len;
};

enum program_end {
	PROGRAM_EXITED,    /* see the loop's `status` */
	PROGRAM_TIMED_OUT, /* it has been stopped, or left to run */
	PROGRAM_SIGNALLED, /* this process got a signal, and has stopped the program */
};

/* Output that is captured is also copied to standard error. */
void programs_init(struct programs *programs, struct loop *loop, bool captures);

/* Stops a program that was left to run. */
void programs_fini(struct programs *programs);

/* Runs a program for at most `limit_ms`. One that `may_linger` is then left to run,
 * which requires that output is not captured. */
enum program_end programs_run(struct programs *programs, struct child_setup setup,
	uint64_t limit_ms, bool may_linger);

/* Like loop_next_until(). EVENT_END is that of the program that was left to run. */
enum event programs_wait(struct programs *programs, uint64_t until_ms);

/* Stops all programs, and ends the process by the signal that the loop has caught. */
_Noreturn void programs_end_by_signal(struct programs *programs);

/* Returns the end of the last program's output in printable lines; free() it. */
char *programs_output(const struct programs *programs);
