/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/load/load_entries.h"
#include "client/rumor.h"

/* Counts what `load` does with the keys, and prints it. */
struct load_tally {
	/* These members are set by the caller. */
	const char *name; /* of the input, for messages */
	bool has_json;
	bool is_import;   /* not a dump, so no other node will restore its facts */
	bool is_dry_run;  /* prints a row for each key */
	bool has_removed; /* FATE_REMOVE is among the counts that are printed */
	bool has_extra;   /* and FATE_EXTRA */

	uint64_t counts[FATE_NONE];
	uint64_t newer_here_count; /* of those with FATE_KEEP */
};

/* Counts an entry that is done. Reports the first few that are refused. */
void load_tally_add(struct load_tally *tally, const struct entry *entry);

/* Writes the counts, and reports what can be done about keys that were left out.
 * Returns the exit status. */
enum rumor_result load_tally_conclude(const struct load_tally *tally);
