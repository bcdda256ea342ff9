/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "cli/load/load_batch.h"
#include "cli/load/load_input.h"
#include "cli/load/load_rules.h"
#include "cli/load/load_tally.h"
#include "client/rumor.h"

/*
 * One run of `load`. It has three phases, and only the last writes:
 *
 * 1. load_input_read() parses the whole input and stages its items.
 * 2. load_check() finds what the daemon would refuse.
 * 3. Passes send the items, and then the keys to remove, to the daemon in batches.
 *
 * All functions report their failures.
 */
struct load {
	struct invocation *invocation;
	struct load_rules rules;
	struct load_input input;
	struct load_batch batch;
	struct load_tally tally;
	bool is_dry_run;
	bool skips_refused;

	/* For load_check(). */
	uint64_t write_size; /* of the keys and values that may be written */
	uint64_t state_size; /* as it would be after the items so far */
};

enum rumor_result load_check(struct load *load);

/* Passes the staged items through the batch. Unless it is NULL, `screen` sees each
 * entry first; it clears `*is_wanted` to leave the entry out, and a failure ends the
 * pass. */
enum rumor_result load_pass_items(
	struct load *load, enum rumor_result (*screen)(struct load *,
				   const struct entry *, bool *is_wanted));

/* Passes the keys with this prefix that only the cluster has through the batch. */
enum rumor_result load_pass_others(
	struct load *load, const char *prefix, enum fate fate);
