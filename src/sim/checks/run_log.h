/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "sim/checks/rules.h"
#include "sim/world/world.h"

#define RUN_FAULT_SIZE 160

/* The first violation of a run, the trace of what led to it, and what was excused. */
struct run_log {
	const struct world *world;
	bool is_verbose;
	struct rule_counts cases;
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

/* Counts a case of a rule. Returns `holds`. */
static inline bool
run_log_check(struct run_log *log, enum rule_id rule, bool holds)
{
	log->cases.counts[rule]++;
	return holds;
}

/* Counts a case if the exemption applies, and returns `applies`. Call it only for a
 * case that breaks the rule and is not excused yet. */
static inline bool
run_log_excuse(struct run_log *log, enum rule_id exemption, bool applies)
{
	log->cases.counts[exemption] += applies;
	return applies;
}
