/* SPDX-License-Identifier: MIT */
#include "control/verdict_keys.h"

#include <stdio.h>

#include "base/address.h"
#include "control/figures.h"

/* Somebody is there, but does not hear this node. If this one has others, they may be
 * those who were left behind with it, so either host may have to be brought in. */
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
	else if (has_other_key && !is_alone)
		snprintf(verdict->texts[REASON_OTHER_KEY], REASON_TEXT_SIZE,
			"%s has another key or another cluster.name than this host: "
			"to bring it in, run here: rumor invite | ssh HOST sudo rumor "
			"accept; to bring this host in there, run that there",
			from);
	else if (has_other_key)
		snprintf(verdict->texts[REASON_KEY], REASON_TEXT_SIZE,
			"%s has another key or another cluster.name than this host: "
			"to join it, run there: rumor invite | ssh %s sudo rumor "
			"accept",
			from, figures->status.name);
	else if (!strain->is_insecure && verdict_is_recent(figures, &strain->open))
		snprintf(verdict->texts[is_alone ? REASON_KEY : REASON_OTHER_KEY],
			REASON_TEXT_SIZE,
			"%s does not seal its traffic, so it and this host do not hear "
			"each other: remove security.insecure there, or install this "
			"version of rumord",
			from);
}
