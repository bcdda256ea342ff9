/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

/*
 * The descendants of this process, as /proc lists them. They include orphans only if
 * this process is a subreaper.
 */

/* The process name of a guard. */
#define GUARD_NAME "rumor-guard"

/* Sends a signal to each of them but `except`. One that is created meanwhile can be
 * missed. With `spares_guarded`, those that another guard looks after are left out.
 * Returns the first that this process may not signal, or 0. */
pid_t descendants_signal(int number, pid_t except, bool spares_guarded);

/* The same for one. Returns false if it runs, and this process may not signal it. */
bool descendant_signal(pid_t pid, int number);

/* Reports that such a process cannot be stopped, and what follows from that. */
void descendant_report_survivor(pid_t pid, const char *consequence);
#define SURVIVOR_OUTLIVES_LOCK "it may run beside the next holder of the lock"

/* Returns one that is running and belongs to this session, or 0. If `hint` is such a
 * process, no search is needed. */
pid_t descendants_find(pid_t session, pid_t hint);
