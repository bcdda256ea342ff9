/* SPDX-License-Identifier: MIT */
#include "cli/load/load_tally.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/escape.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "release/release_guard.h"

/* How many refused keys are reported one by one. A daemon that is full could refuse a
 * million. */
#define REFUSED_TOLD_MAX 20

/* The word for one item, and the one for a number of items. */
static const char *const fates[FATE_NONE][2] = {
	[FATE_ADD] = {"add", "added"},
	[FATE_CHANGE] = {"change", "changed"},
	[FATE_SAME] = {"same", "same"},
	[FATE_KEEP] = {"keep", "kept"},
	[FATE_EXPIRED] = {"expired", "expired"},
	[FATE_FOREIGN] = {"foreign", "facts of others"},
	[FATE_REFUSED] = {"refused", "refused"},
	[FATE_REMOVE] = {"remove", "removed"},
	[FATE_EXTRA] = {"extra", "only in the cluster"},
	[FATE_PROTECTED] = {"protect", "protected"},
	[FATE_EVENT] = {"event", "skipped events"},
};

/* A key that is refused may not be UTF-8, which JSON cannot hold. */
static json_t *
key_as_json(const struct entry *entry)
{
	json_t *key = json_stringn(entry->key, entry->item.key.len);

	if (key == NULL) {
		char *escaped = escape_string(bytes_of_string(entry->key));

		key = json_string(escaped);
		free(escaped);
	}
	return key;
}

static void
write_row(const struct load_tally *tally, const struct entry *entry)
{
	const char *fate = fates[entry->fate][0];

	if (!tally->has_json) {
		output_format("%-8s", fate);
		output_escaped(entry->item.key);
		output_text("\n");
		return;
	}

	bool is_other = entry->fate == FATE_KEEP || entry->fate == FATE_CHANGE;
	output_json_new(json_pack("{so ss so*}", "key", key_as_json(entry), "action",
		fate, "newer_here",
		is_other ? json_boolean(entry->is_newer_here) : NULL));
}

void
load_tally_add(struct load_tally *tally, const struct entry *entry)
{
	tally->counts[entry->fate]++;
	tally->newer_here_count += entry->fate == FATE_KEEP && entry->is_newer_here;
	if (entry->fate == FATE_REFUSED &&
		tally->counts[FATE_REFUSED] <= REFUSED_TOLD_MAX) {
		/* A key that is refused can have a NUL, or any length. */
		bool is_cut = strnlen(entry->key, 512) < entry->item.key.len;

		report_note("%s:%" PRIu64 ": %.512s%s: %s", tally->name,
			entry->item.line, entry->key, is_cut ? "..." : "",
			entry->reason);
	}
	if (entry->fate == FATE_FOREIGN && tally->is_import &&
		tally->counts[FATE_FOREIGN] <= REFUSED_TOLD_MAX)
		report_note("%s:%" PRIu64
			    ": %s: not imported, because a key that begins with "
			    "\"@\" is a fact of the node that it names; use --prefix",
			tally->name, entry->item.line, entry->key);
	if (tally->is_dry_run)
		write_row(tally, entry);
}

static bool
is_shown(const struct load_tally *tally, size_t fate)
{
	return (fate != FATE_REMOVE || tally->has_removed) &&
	       (fate != FATE_EXTRA || tally->has_extra) &&
	       ((fate != FATE_PROTECTED && fate != FATE_EVENT) ||
		       tally->counts[fate] > 0);
}

static void
write_counts_json(const struct load_tally *tally)
{
	json_t *counts = json_object();

	for (size_t i = 0; i < FATE_NONE; i++)
		if (is_shown(tally, i))
			json_object_set_new(counts, fates[i][0],
				json_integer((json_int_t)tally->counts[i]));
	json_object_set_new(counts, "newer_here",
		json_integer((json_int_t)tally->newer_here_count));
	output_json_new(counts);
}

static void
write_counts(const struct load_tally *tally)
{
	if (tally->has_json) {
		write_counts_json(tally);
		return;
	}
	output_text(tally->is_dry_run ? "would be: " : "");
	for (size_t i = 0; i < FATE_NONE; i++) {
		if (!is_shown(tally, i))
			continue;
		output_format("%s%s %" PRIu64, i > 0 ? ", " : "", fates[i][1],
			tally->counts[i]);
		if (i == FATE_KEEP && tally->newer_here_count > 0) {
			output_format(" (%" PRIu64 " of them newer here)",
				tally->newer_here_count);
		}
	}
	output_text("\n");
}

enum rumor_result
load_tally_conclude(const struct load_tally *tally)
{
	uint64_t kept = tally->counts[FATE_KEEP];
	uint64_t foreign = tally->counts[FATE_FOREIGN];
	uint64_t refused = tally->counts[FATE_REFUSED];

	write_counts(tally);
	/* Keeps the order if standard error is the same terminal. */
	output_flush();
	if (kept > 0) {
		report_note("existing keys kept although they differ: %" PRIu64
			    " (--overwrite replaces them)",
			kept);
	}
	if (foreign > 0 && !tally->is_import) {
		report_note("skipped facts of other nodes: %" PRIu64
			    " (load the dump on those nodes to restore them)",
			foreign);
	}
	release_guard_report(tally->counts[FATE_PROTECTED]);
	if (refused > REFUSED_TOLD_MAX) {
		report_note("refused keys: %" PRIu64 " (the first %d are listed above)",
			refused, REFUSED_TOLD_MAX);
	}
	if (refused > 0 || (foreign > 0 && tally->is_import))
		return RUMOR_REFUSED;
	return kept > 0 ? RUMOR_NEGATIVE : RUMOR_OK;
}
