/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "cli/apply/applier.h"
#include "cli/apply/updater.h"
#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"

/*
 * Watches a prefix for `rumor mirror`, turns its keys into the applier's set of files,
 * and collects the rows for the program.
 *
 * A key that the node lacks has been deleted only if the node's state succeeds the one
 * in which the key was last seen. This is decided here instead of in the watch, since
 * files outlive the process; the ledger stores that state as each file's source.
 */
struct mirrored_keys {
	struct applier *applier;
	struct supervisor *supervisor;
	struct batch *batch;
	bool is_ready; /* the first listing is complete */

	const char *prefix;
	size_t skipped_len; /* of the prefix, which is not part of the names of files */
	bool never_withholds;
	bool has_seen_key;
	bool has_invalid_name;
	bool knows_old_files; /* the node has the key of a file without a source */
	json_t *missing; /* names whose keys the node lacks, but may never have had */
	char *ready_id;  /* of the state at the last RUMOR_READY */
};

/* Begins the watch. Reports a failure. Call mirrored_keys_fini() in any case. */
enum rumor_result mirrored_keys_start(
	struct mirrored_keys *keys, struct updater *updater);
void mirrored_keys_fini(struct mirrored_keys *keys);

/* For the callbacks `keeps` and `on_change` of struct applier_setup. */
bool mirrored_keys_keeps(const struct mirrored_keys *keys, const char *name);
void mirrored_keys_add_row(
	struct mirrored_keys *keys, const char *name, bool is_removed);
