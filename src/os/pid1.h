/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * Running as process 1, which the program of a container usually is. That process
 * inherits every orphan of its PID namespace, and the kernel discards the signals for
 * which it has no handler.
 *
 * Orphans are reaped by the kernel (SA_NOCLDWAIT), so it does not matter where the
 * program blocks. This discards the exit status of the program's own children too: code
 * that needs one pauses the reaping before it starts the child.
 */

/* Call it first in a program. In process 1 it starts the reaping, and makes SIGHUP,
 * SIGINT, SIGQUIT and SIGTERM end the process unless they are ignored or until the
 * program handles them itself. In any other process it does nothing. */
void pid1_init(void);

/* Keeps the exit status of children for waitpid(). This works in any process, including
 * one that was started with SIGCHLD ignored. It replaces a handler of SIGCHLD. */
void pid1_pause_reaping(void);

/* In process 1, reaps the children that have exited, and from now on all others.
 * Preserves errno. */
void pid1_resume_reaping(void);

/* Ends the process by a signal whose default action does that. Process 1 cannot be
 * ended this way, and exits with status 128 + `number`. Async-signal-safe. */
_Noreturn void pid1_exit_by_signal(int number);
