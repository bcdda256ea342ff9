/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/bytes.h"
#include "os/option.h"

struct rumor;

/*
 * A program that runs for a command. It never goes on without it: between the two is a
 * guard, a process that ends the program and all that it has started as soon as the
 * command ends, also by SIGKILL. The guard has the command's connection to the daemon
 * open as well, so an ephemeral key stays until the program is gone.
 *
 * The program is in the command's process group, and has the signal dispositions and
 * the mask that signals_save() found. If it exits by itself, its descendants keep
 * running. They are stopped if it was killed, or was sent a signal that asks it to
 * exit. A process that may not be signalled, as under sudo, is reported and waited for.
 *
 * If the program runs under a lock, the guard takes the connection over, so the lease
 * is enforced even if the command is killed or suspended. It stops the program when the
 * lock is lost, and releases the lock once no descendant is left in the session.
 */
struct child {
	pid_t guard; /* 0 if no program runs */
	int fd;      /* readable when child_receive() is due; -1 if no program runs */
	bool has_lock;
	bool adopts_orphans; /* the command inherits them if the guard is killed */

	/* What the guard has reported. */
	int status;     /* the exit status; 128 + n for signal n, as in a shell */
	bool is_ending; /* its lock is lost, or a server has left descendants */
	bool is_lock_lost;
	bool is_lock_kept; /* for processes that the program left in the background */
};

/* What is left of the lease of a lost lock when its program gets SIGKILL. */
#define CHILD_KILL_MARGIN_MS 1000

/* The default of --kill-timeout, for servers. */
#define CHILD_SERVER_STOP_MS 30000
/* clang-format off */
#define OPTION_KILL_TIMEOUT \
	{"kill-timeout", "TIME", "send SIGKILL this long after SIGTERM (30s)", \
		.param = "kill_ms", .kind = OPTION_TIME}
/* clang-format on */

/* What to run, and how. Optional members are left zero. */
struct child_setup {
	char *const *command_line;      /* ends with NULL; see child_words() */
	const char *const *environment; /* NAME=VALUE to add; ends with NULL */
	char *const *whole_environment; /* replaces the command's; ends with NULL */
	bool has_input; /* its standard input is `input`, not that of the command */
	struct bytes input;
	int output; /* its standard output, closed by the caller; 0 = the command's */
	bool merges_errors;     /* `output` is also its standard error */
	unsigned stop_ms;       /* from SIGTERM to SIGKILL; 0 = 5 s */
	bool stops_descendants; /* also if the program exits by itself */

	/* For a server, which may take long to stop. The guard reports its exit at once
	 * if it has to wait for descendants, and leaves SIGTERM for the program of a
	 * nested command to that command: a second one often means "abort". */
	bool is_server;
	struct rumor *unshared; /* a connection that the guard must not keep open */

	/* A lock for the guard to hold. The caller must not use the connection any
	 * more, except for rumor_close() once the program has ended. */
	struct rumor *rumor;
	unsigned lock_id;
};

/* execve(2) changes no argument, although its type would allow that. */
static inline char *const *
child_words(const char *const *words)
{
	// NOLINTNEXTLINE(performance-no-int-to-ptr): drops the const
	return (char *const *)(uintptr_t)words;
}

/* The exit statuses of a program that cannot be run, as in a shell. */
#define CHILD_NOT_RUNNABLE 126
#define CHILD_NOT_FOUND 127

/* Searches as execvp(3) does. Without PATH it cannot know, and returns true. */
bool child_is_runnable(const char *program);

/* Sets a variable for all programs that are started later. */
void child_export(const char *name, const char *value);

void child_init(struct child *child);

/* Kills the program if it runs. */
void child_fini(struct child *child);

/* Starts a program; none may run yet. A failure to do so is reported, and becomes its
 * exit status. */
void child_start(struct child *child, const struct child_setup *setup);

/* The same, but if there is no process or descriptor for the guard, returns false and
 * sets errno instead of ending the command. */
bool child_try_start(struct child *child, const struct child_setup *setup);

/* The same for a command of /bin/sh, in place of the setup's `command_line`. */
bool child_try_shell(
	struct child *child, const char *command, struct child_setup setup);

bool child_runs(const struct child *child);

/* Sends a signal to the program, if it runs. One that the whole process group has
 * received is sent only if the program has left that group. */
void child_signal(const struct child *child, int signal, bool is_group_wide);

/* Ends the program and all that it has started, by SIGTERM and then by SIGKILL. */
void child_stop(const struct child *child);

/* Waits for the next report of the guard. Returns whether the program has ended. */
bool child_receive(struct child *child);

/* Waits for the end of the program, and returns `status`. */
int child_wait(struct child *child);
