/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/now.h"

/*
 * The health of a node, as rumor status, the metrics and the service manager show it.
 * Each reason has a keyword for programs, which never changes, and a sentence that says
 * what is wrong and what to do. A reason is either a problem or a note. A condition
 * that clears within a second is not reported.
 */
enum reason {
	REASON_LEAVING,
	REASON_NO_ADDRESS,
	REASON_TOO_OLD,
	REASON_KEY,
	REASON_ALONE,
	REASON_UNINITIALIZED,
	REASON_MEMORY,
	REASON_DISK,
	REASON_MISSING_FILE,
	REASON_STATE_FULL,
	REASON_MEMBERS_FULL,
	REASON_UNASKED,
	REASON_DEAD_MEMBERS,
	REASON_NO_UDP,
	REASON_NO_TCP,
	REASON_MEMBER_DISK,
	REASON_PACKET_LOSS,
	REASON_DISAGREEMENT,
	REASON_SAME_NAME,
	REASON_IGNORED_DENIAL,
	REASON_LOST_QUORUM, /* the problem that the next note becomes */
	REASON_NO_QUORUM,
	REASON_QUORUM_STALLED,
	REASON_ABSENT_VOTER,
	REASON_QUORUM_AT_RISK,
	REASON_SUSPECTS,
	REASON_INDIRECT,
	REASON_NOT_SYNCED,
	REASON_STALE,
	REASON_INSECURE,
	REASON_OTHER_KEY,
	REASON_OTHER_CLUSTER,
	REASON_OTHER_VERSION,
	REASON_CLOCK,
	REASON_TIMESTAMPS,
	REASON_SLOW,
	REASON_TOMBSTONES,
	REASON_LOG,
	REASON_INVITATION,
	REASON_HISTORY,
	REASON_IGNORED_GRANT,
	REASON_COUNT, /* not a reason */
};

extern const struct reason_kind {
	const char *word; /* for programs, such as "dead-members" */
	bool is_problem;
	bool follows_isolation; /* it says nothing new if no other node responds */
} reasons[REASON_COUNT];

/* A member whose state has differed for longer is reported: repair takes less. */
#define VERDICT_DIFFERENT_US (3 * SECOND_US)

#define REASON_TEXT_SIZE 1024

struct verdict {
	bool is_ok; /* there is no problem */
	const char
		*isolation; /* the word of the reason why no node responds, or NULL */
	char texts[REASON_COUNT]
		  [REASON_TEXT_SIZE]; /* "" when the reason does not hold */
};
