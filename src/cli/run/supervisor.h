/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "client/rumor.h"

/*
 * Runs a command that watches the daemon until it is ended. The supervisor connects,
 * waits for the node without a time limit and says why, follows the daemon through
 * restarts, and handles signals and the exits of programs. The command supplies a watch
 * handler, which only records changes, and the hooks that act on them.
 *
 * Times are those of loop_now(), and 0 is never.
 */

/* All but the first are optional. */
struct supervisor_hooks {
	/* Does what is due; called after each event. Returns when it is due again. */
	uint64_t (*advance)(void *context);
	/* The loop's `child`, or its `check`, has ended. */
	void (*on_exit)(void *context, int status);
	void (*on_check)(void *context, int status);
	/* A signal was caught. The default is loop_end_by_signal(). */
	void (*on_signal)(void *context);
};

struct supervisor {
	/* The command sets these, and leaves the rest zero. */
	struct invocation *invocation;
	const struct supervisor_hooks *hooks;
	void *context;
	const char *hold_advice; /* how to accept a new cluster; NULL for a restart */
	bool has_handler; /* the program runs for each change, so it is meant to exit */

	struct loop loop;
	unsigned watch_id; /* set before the watch handler is called */
	bool has_listed;   /* the first listing is complete */
	bool is_stopped;
	enum rumor_result result; /* the exit status, once it is stopped */

	/* For its messages about the watch. */
	uint64_t waiting_since_ms; /* 0 unless the daemon is there, but not synced */
	bool has_explained;        /* this wait */
	bool is_refused;           /* since the watch was last ready */
	bool is_withholding;

	uint64_t overdue_ms;       /* when to report the handler; 0 unless it runs */
	bool has_reported_handler; /* in this run */
};

/* Waits up to `timeout_ms` for the daemon to start. Reports a failure. */
enum rumor_result supervisor_connect(
	struct supervisor *supervisor, unsigned timeout_ms);

/* Kills the programs that run. Can be called without supervisor_connect(). */
void supervisor_fini(struct supervisor *supervisor);

/* Begins the watch, whose context defaults to the supervisor's. RUMOR_READY may come
 * later. Reports a failure. */
enum rumor_result supervisor_watch(
	struct supervisor *supervisor, struct rumor_watch watch);

/* Waits for the first listing. Reports a failure; the message for a timeout says that
 * the file `untouched` is unchanged, unless that is NULL. */
enum rumor_result supervisor_await_listing(
	struct supervisor *supervisor, uint64_t until_ms, const char *untouched);

/* Calls the hooks until supervisor_stop(), and returns the exit status. It also stops
 * if the daemon refuses the first listing, or if nobody reads the loop's output. */
enum rumor_result supervisor_run(struct supervisor *supervisor);

/* The first call decides the exit status. */
void supervisor_stop(struct supervisor *supervisor, enum rumor_result result);

/* --- for hooks --- */

/* Starts the invocation's program as a server, to which the command passes signals.
 * `environment` is NULL for that of the command. */
void supervisor_start_server(struct supervisor *supervisor, char *const *environment);

/* Waits for one event, and calls its hook but not `advance`. */
enum event supervisor_wait(struct supervisor *supervisor, uint64_t until_ms);

/* The same, but leaves EVENT_SIGNAL to the caller. */
enum event supervisor_next(struct supervisor *supervisor, uint64_t until_ms);

struct rumor_watch_info supervisor_info(const struct supervisor *supervisor);

/* Whether the first listing is incomplete, or the daemon is there but the watch waits
 * for it. A program that reads from the daemon now might find nothing. */
bool supervisor_awaits_sync(const struct supervisor *supervisor);
