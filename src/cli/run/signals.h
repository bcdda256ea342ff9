/* SPDX-License-Identifier: MIT */
#pragma once

#include <signal.h>
#include <stdbool.h>

/* The signal dispositions and the signal mask with which the command was started. */

/* Records them. Call it before anything changes them. */
void signals_save(void);

/* Restores them, for a program that is about to be executed. */
void signals_restore(void);

/* Whether a signal was ignored or blocked, as SIGHUP is under nohup(1). The command
 * must not exit because of such a signal. */
bool signals_is_disabled(int number);

/* Blocks SIGHUP, SIGINT and SIGTERM, and returns the previous mask. */
void signals_block_exit(sigset_t *ret_before);

/* Whether one of those has come while the command blocks it. */
bool signals_is_exit_pending(void);
