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

#define MIRRORED_KEYS_ADVICE "for several, end the prefix with one of /._-:"

/*
 * Watches a prefix for `rumor mirror`, turns its keys into the applier's set of files,
 * and collects the rows for the program.
 *
 * After a state loss the watch withholds deletions, and files of an earlier run that
 * have no key stay; see updater_must_hold().
 */
struct mirrored_keys {
	struct updater *updater;
	struct applier *applier;
	struct supervisor *supervisor;
	struct batch *batch;
	bool is_ready; /* the first listing is complete */

	const char *prefix;
	size_t skipped_len; /* of the prefix, which is not part of the names of files */
	bool never_withholds;
	bool has_seen_key;
	bool has_invalid_name;
	json_t *missing; /* the names of the files that stay */
};

/* Begins the watch. Reports a failure. Call mirrored_keys_fini() in any case. */
enum rumor_result mirrored_keys_start(
	struct mirrored_keys *keys, struct updater *updater);
void mirrored_keys_fini(struct mirrored_keys *keys);

/* For the callback `on_change` of struct applier_setup. */
void mirrored_keys_add_row(
	struct mirrored_keys *keys, const char *name, bool is_removed);
