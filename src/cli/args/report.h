/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

/* Messages on standard error, one line each: "rumor: reason". */

#define REPORT_TEXT_SIZE 2048

/* Returns `result`, so that a command can end with `return report(...)`. */
enum rumor_result report(enum rumor_result result, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* For a message that does not decide the exit status. */
void report_note(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* From now on, drops messages while standard error is blocked. For commands that must
 * keep working when a program has filled their log pipe. */
void report_without_blocking(void);

/* Shows progress as "`count` keys `what`, 42 %", on one line of a terminal that is
 * redrawn at most ten times a second. The percentage is `done` of `total`, in any unit;
 * it is left out if `total` is 0. */
void report_progress(const char *what, uint64_t count, uint64_t done, uint64_t total);

/* Removes the progress line. */
void report_progress_end(void);
