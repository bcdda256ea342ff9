/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/args/invocation.h"
#include "cli/load/load_entries.h"
#include "cli/load/load_rules.h"
#include "client/rumor.h"

/*
 * Sends the entries of `load` to the daemon in batches, and sets their fates.
 *
 * If existing keys are kept, each item is written under the condition that its key is
 * absent, and only the keys that turn out to exist are read. With `overwrites` each key
 * is read first, and written under the condition that it still has the version that was
 * read. So a value that somebody else writes in the meantime is never replaced.
 * This node decides those conditions, since a quorum for each key would take too long.
 */
struct load_pass {
	struct invocation *invocation;
	const struct load_rules *rules;
	json_t *local_wait; /* from daemon_local_wait() */
	bool skips_sync;    /* --wait local */
	bool overwrites;
	bool is_uninitialized; /* the node is, so it cannot check a condition */
	bool is_dry_run;       /* only finds out the fates */
};

/* A write of a key that this node has missed would replace the cluster's value. So if a
 * pass that keeps existing keys would add a shared one, this first has the node catch
 * up with a majority. Writes nothing, but may set fates. Reports a failure. */
enum rumor_result load_pass_prepare(
	const struct load_pass *pass, struct load_entries *entries);

/* Handles the entries with FATE_NONE, of which those that are listed are removed.
 * Repeats the writes that the daemon is too busy for, and gives up if it accepts none
 * for as long as --timeout. Reports a failure. */
enum rumor_result load_pass_run(
	const struct load_pass *pass, struct load_entries *entries);
