/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "sim/world/world.h"

#define RUN_FAULT_SIZE 160

/* The first violation of a run, and the trace of what led to it. */
struct run_log {
	const struct world *world;
	bool is_verbose;
	char fault[RUN_FAULT_SIZE]; /* "" for none */
};

/* Prints a line with the time on standard error, if there is a verbose log. */
void run_log_note(const struct run_log *log, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Records a violation unless there is one already. Returns false. */
bool run_log_fail(struct run_log *log, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static inline bool
run_log_is_clean(const struct run_log *log)
{
	return log->fault[0] == '\0';
}
