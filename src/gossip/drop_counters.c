/* SPDX-License-Identifier: MIT */
#include "gossip/drop_counters.h"

#include <assert.h>

#include "gossip/outputs.h"

/* The same notice is given once in so long. The counters go on. */
#define NOTICE_INTERVAL_US (3600 * SECOND_US)

void
drop_count_stray(struct drop_counters *drops, enum drop reason,
	const struct address *from, struct now now)
{
	struct stray *stray = &drops->foreign;
	enum notice_kind notice = NOTICE_FOREIGN_CLUSTER;

	if (reason == DROP_VERSION) {
		stray = &drops->outdated;
		notice = NOTICE_OTHER_VERSION;
	} else if (reason == DROP_FLOOD) {
		stray = &drops->flooding;
		notice = NOTICE_FLOODED;
	}
	assert(stray->told_us <= now.mono_us);
	drops->counts[reason]++;
	stray->at_us = now.mono_us;
	stray->from = *from;
	if (stray->told_us != 0 && now.mono_us - stray->told_us < NOTICE_INTERVAL_US)
		return;
	stray->told_us = now.mono_us;
	outputs_notice(drops->outputs, notice, "", from);
}
