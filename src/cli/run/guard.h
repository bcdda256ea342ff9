/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/run/child.h"

/*
 * The process between a command and its program; see child.h. It has a SOCK_SEQPACKET
 * socket to the command, and stops the program when that is closed.
 */

/* From the command to the guard. */
struct guard_order {
	int signal;        /* to forward; 0 stops the program and its descendants */
	int is_group_wide; /* the command's process group has received the signal */
};

/* From the guard to the command: when the lock is lost or a server has exited, and at
 * the end. */
struct guard_notice {
	int has_ended;
	int status; /* of the program, as waitpid() returns it */
	int is_lock_lost;
	int is_lock_kept; /* the guard stays, for processes in the background */
};

/* Reports by errno why no process could be started, and exits with CHILD_NOT_RUNNABLE.
 */
_Noreturn void guard_fail(void);

/* Replaces this process by a program, which is looked up in the PATH of this process.
 * Reports a failure, and exits as a shell would. */
_Noreturn void guard_execute(char *const *command_line, char *const *environment);

/* Turns this process into the guard, and starts the program. */
_Noreturn void guard_run(const struct child_setup *setup, int command_fd);
