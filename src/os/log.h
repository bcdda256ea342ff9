/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdarg.h>
#include <stdint.h>

/*
 * Messages for operators on standard error, one line each. They begin with a priority
 * for the journal when systemd reads them, and with the time otherwise. The text
 * passes through base/printable.h, so it may hold keys and names from other hosts.
 *
 * A thread writes them, so the daemon never waits for a full pipe, a stopped terminal
 * or a disk that hangs. Lines that find no room meanwhile are dropped and counted, and
 * a line says how many as soon as one can be written again.
 */

/* `level` is a priority of syslog(3), LOG_ERR to LOG_DEBUG; less urgent messages are
 * left out. */
void log_set_level(int level);

void log_message(int level, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Lines that were dropped since the start. */
uint64_t log_dropped_count(void);

/* Waits until all is written, but at most a second. To be called before the process
 * ends. */
void log_flush(void);

/* The same for a wrong option or configuration: without the time, as other commands
 * complain. */
void log_mistake(int level, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
