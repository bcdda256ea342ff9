/* SPDX-License-Identifier: MIT */
#include "control/health/verdict_keys.h"

#include <stdio.h>

#include "base/address.h"
#include "control/health/figures.h"
#include "control/health/verdict.h"

/* A host that has lost its state cannot tell whether the cluster has removed its key,
 * unless it has just generated that key. */
static bool
is_new_host(const struct figures *figures)
{
	return figures->control.host.keys.has_new_key && !figures->status.initialized &&
	       figures->lost_count == 0;
}

/* Only a host that has never been a member is pointed to an invitation. Any other one
 * may have been locked out on purpose, or may be the healthy side. */
static void
judge_other_key(struct verdict *verdict, const struct figures *figures,
	const char *from, bool is_alone)
{
	char *text = verdict->texts[is_alone ? REASON_KEY : REASON_OTHER_KEY];

	if (figures->strain.other_key_was_removed)
		snprintf(text, REASON_TEXT_SIZE, "%s " KEY_ADVICE_REMOVED, from);
	else if (!is_alone || !is_new_host(figures))
		snprintf(text, REASON_TEXT_SIZE, "%s " KEY_ADVICE_FOREIGN, from);
	else
		snprintf(text, REASON_TEXT_SIZE,
			"%s has another key or another cluster.name than this host; "
			"the "
			"address is not authenticated; if this host is new, run on a "
			"host "
			"that you have verified to be a member: rumor invite | ssh %s "
			"sudo rumor accept",
			from, figures->status.name);
}

void
verdict_judge_keys(
	struct verdict *verdict, const struct figures *figures, bool is_alone)
{
	const struct strain *strain = &figures->strain;
	bool has_other_key = verdict_is_recent(figures, &strain->other_key);
	char from[ADDRESS_TEXT_SIZE];

	address_format_host(
		has_other_key ? &strain->other_key.from : &strain->open.from, from);
	if (strain->is_insecure)
		snprintf(verdict->texts[REASON_INSECURE], REASON_TEXT_SIZE,
			"anybody who reaches this host can read and change everything "
			"(security.insecure = true)");
	if (strain->is_insecure && has_other_key)
		snprintf(verdict->texts[REASON_OTHER_KEY], REASON_TEXT_SIZE,
			"%s seals its traffic, so it and this host do not hear each "
			"other: set security.insecure to the same value on both",
			from);
	else if (has_other_key)
		judge_other_key(verdict, figures, from, is_alone);
	else if (!strain->is_insecure && verdict_is_recent(figures, &strain->open))
		snprintf(verdict->texts[is_alone ? REASON_KEY : REASON_OTHER_KEY],
			REASON_TEXT_SIZE,
			"%s does not seal its traffic, so it and this host do not hear "
			"each other: remove security.insecure there, or install this "
			"version of rumord",
			from);
}
