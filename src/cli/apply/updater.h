/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/apply/applier.h"
#include "cli/args/invocation.h"
#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"

/*
 * The main loop of `mirror` and `render`. It applies the files when a batch of changes
 * is due, repairs them, and runs the reload program. The command supplies the files.
 */

/* The options that updater_run() reads. */
/* clang-format off */
#define UPDATER_OPTIONS \
	APPLIER_OPTIONS, \
	BATCH_OPTIONS, \
	{.name = "once", .summary = "update once, run PROGRAM and exit"}, \
	{.name = "if-changed", \
		.summary = "run PROGRAM at startup only if a file has changed"}
/* clang-format on */

/* Each reports its failure. `context` is that of the applier's setup. */
struct updater_hooks {
	/* Validates the operands against the keys, as soon as the node has synced. */
	enum rumor_result (*check)(const struct invocation *invocation);

	/* Begins the watch, which notes its changes in `batch`. With --once, it waits
	 * for the first listing until `until_ms`; otherwise that is 0. */
	enum rumor_result (*start)(void *context, uint64_t until_ms);

	/* Completes the applier's files before they are applied. After a failure they
	 * stay as they are until the next attempt, and --once exits with that result.
	 * To exit in any case, call supervisor_stop(). */
	enum rumor_result (*prepare)(void *context);

	/* Optional. The files are in place, and have passed the check. */
	void (*on_applied)(void *context);
};

struct updater {
	/* The command sets these, and leaves the rest zero. */
	const struct updater_hooks *hooks;
	struct applier_setup setup; /* without its supervisor */
	const char *subject;        /* the file or directory, for messages */

	/* For the hooks. */
	struct supervisor supervisor;
	struct applier *applier;
	struct batch batch;
	bool has_pending; /* changes that could not be applied */
	uint64_t wake_ms; /* may be set: counts as a change at this time */

	bool has_checked;       /* the operands */
	bool has_reload_failed; /* the last time */
	bool needs_reload; /* the program has not run successfully on these files */
	bool has_reloaded; /* it has just ended, and rows may have come meanwhile */
	uint64_t busy_ms;  /* until then, files do not change while it runs */
};

/*
 * A watch withholds deletions after a state loss only while its process runs. For the
 * files of an earlier run, the ledger records the state that their keys came from.
 *
 * `lacks_keys` says that the watch has not listed some of those keys. Returns true if
 * the node may never have had them; the watch then lists again after a sync from a
 * peer. Otherwise they were deleted, and the node's state becomes the recorded one. So
 * call this before the files are written, too.
 */
bool updater_must_hold(struct updater *updater, bool lacks_keys);

/* Runs the command, and returns its exit status. */
enum rumor_result updater_run(struct updater *updater, struct invocation *invocation);
