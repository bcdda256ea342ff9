/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/capture.h"
#include "cli/run/child.h"
#include "client/rumor.h"

/*
 * What a command waits for that runs until something ends it: the daemon, its program,
 * a signal, a time. It takes one event after the other from loop_next().
 *
 * SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1 and SIGUSR2 do what they always do until
 * loop_catch_signals().
 */
enum event {
	EVENT_SIGNAL, /* see `signal` */
	EVENT_UNREAD, /* nobody reads standard output, see `has_output` */
	EVENT_END,    /* the program has ended, see `status` */
	EVENT_LOST,  /* it is being stopped: its lock is lost, or a server has exited */
	EVENT_CHECK, /* the check has ended, see its `status` */
	EVENT_TIME,  /* `until_ms` has come */
	EVENT_DAEMON, /* the handlers of `rumor` were called, see `away_since_ms` */
};

struct loop {
	struct rumor *rumor;   /* belongs to the caller */
	struct child child;    /* the program; can be started at any time */
	struct child check;    /* a second one, which may run beside it */
	struct capture output; /* is read while the loop waits; may be opened */
	bool has_output;       /* the command itself writes to standard output */
	int signals;           /* descriptor for caught signals; -1 if they are not */
	bool has_complained;   /* that the daemon is away */

	/* Whether an ephemeral key was lost. May be reset. */
	bool is_lost;

	/* About the last event. */
	int signal;
	bool is_group_wide;       /* the whole process group got the signal */
	int status;               /* exit status of the program */
	enum rumor_result result; /* of rumor_process() */
	uint64_t away_since_ms;   /* when the daemon was lost; 0 while it is there */
};

/* Begins with the connection of the invocation. Programs find the same daemon, by the
 * variable RUMOR_SOCKET. The loop takes the notifications of the connection, so it must
 * stay in its place. */
void loop_init(struct loop *loop, const struct invocation *invocation);

/* Kills the programs that run. */
void loop_fini(struct loop *loop);

/* Returns the time in milliseconds on a clock that nobody sets. */
uint64_t loop_now(void);

/* Returns a random time from 0 to `max_ms`, which keeps processes from acting together.
 */
uint64_t loop_random_ms(uint64_t max_ms);

/* Until loop_catch_signals(), has its signals end the process at once with status 0. */
void loop_exit_at_signals(void);

/* Leaves out the signals that were ignored or blocked when the command started. */
void loop_catch_signals(struct loop *loop);

/* Includes them, for loop_pass_signal(): the program inherits their state, and may
 * change it. */
void loop_catch_signals_to_pass(struct loop *loop);

/* Waits for an event. `until_ms` is on the clock of loop_now(); 0 is never. */
enum event loop_next(struct loop *loop, uint64_t until_ms);

/* Passes the last signal on to the program, unless a terminal has sent it to both. */
void loop_pass_signal(const struct loop *loop);

/* Whether the last signal asks a service to shut down. Servers use the others to reload
 * or to print diagnostics. */
bool loop_is_shutdown(const struct loop *loop);

/* If such a signal has ended the program, ends this process by it too. systemd takes
 * that for a clean stop, but exit status 143 for a failure. */
void loop_pass_shutdown(const struct loop *loop);

/* If Ctrl-C has ended the program, ends this process by SIGINT. A shell would take an
 * exit status to mean that the interrupt was handled, and continue its script. */
void loop_pass_interrupt(const struct loop *loop);

/* Stops the programs, waits for their end, and then ends this process by the last
 * signal, as if it had never been caught; see pid1_exit_by_signal(). */
_Noreturn void loop_end_by_signal(struct loop *loop);
