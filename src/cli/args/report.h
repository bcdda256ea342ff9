/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "client/rumor.h"

/* Messages on standard error, one line each: "rumor: reason". The functions return the
 * exit status, so that a command can end with `return report(...)`. */

enum rumor_result report(enum rumor_result result, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Reports a mistake in the command line, with a pointer to the help of the command.
 * Returns RUMOR_INVALID. */
enum rumor_result report_usage(const struct invocation *invocation, const char *format,
	...) __attribute__((format(printf, 2, 3)));

/* Reports that nothing matched and returns RUMOR_NEGATIVE. If --allow-empty was given
 * it returns RUMOR_OK instead. */
enum rumor_result report_nothing(const struct invocation *invocation,
	const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Reports why the last call on the connection failed. `about`, such as a key, is
 * printed before the reason unless it is NULL. Returns `result`. */
enum rumor_result report_failure(const struct invocation *invocation,
	enum rumor_result result, const char *about);

/* Shows progress as "`count` keys `what`, 42 %", on one line of a terminal that is
 * redrawn at most ten times a second. The percentage is `done` of `total`, in any unit;
 * it is left out if `total` is 0. */
void report_progress(const char *what, uint64_t count, uint64_t done, uint64_t total);

/* Removes the progress line. */
void report_progress_end(void);
