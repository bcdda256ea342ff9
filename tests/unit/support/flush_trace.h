/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/*
 * Records the flushes and renames of one thread; nothing is really flushed. Link with
 * FLUSH_TRACE. The fixture changes into a new temporary directory.
 */
void flush_trace_set_up(void);
void flush_trace_tear_down(void);

/* While this is set, flushes fail with EIO. */
extern bool flushes_fail;

/* Compares the calls since the last comparison with an fnmatch(3) pattern, such as
 * "flush a.new; rename to a; flush .; ". Files appear without their directory. */
void expect_trace(const char *pattern);
void clear_trace(void);
