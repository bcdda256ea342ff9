/* SPDX-License-Identifier: MIT */
#include "gossip/membership/probe_rules.h"

#include <assert.h>
#include <stdcountof.h>

/* clang-format off */
static const struct probe_rules rules[] = {
	/* The regular probe of each period; see schedule.h. */
	[PROBE_ROUND]   = {PINGS_RETRY, TO_ROUND,   ASK_RANDOM,    TIME_HEALTH, LATE_MEASURES, MARK_NONE,      ACK_HEALTHY,   FAIL_STREAM},
	/* Of a suspect. It has to fit twice into the shortest suspicion. */
	[PROBE_VERIFY]  = {PINGS_RETRY, TO_MEMBER,  ASK_VERIFIERS, TIME_FIXED,  LATE_HELPERS,  MARK_NONE,      ACK_PLAIN,     FAIL_REVERIFY},
	/* Of a member that was asked to help and has not responded. */
	[PROBE_SILENT]  = {PINGS_RETRY, TO_MEMBER,  ASK_RANDOM,    TIME_HEALTH, LATE_IGNORED,  MARK_DOUBTED,   ACK_UNHEALTHY, FAIL_SUSPECT},
	/* Of a member that may be dead; see hearsay.h and mass_failure.h. */
	[PROBE_DOUBT]   = {PINGS_RETRY, TO_MEMBER,  ASK_RANDOM,    TIME_HEALTH, LATE_IGNORED,  MARK_CHALLENGE, ACK_PLAIN,     FAIL_SUSPECT},
	/* Of a member whose reported death is probably true; see hearsay.h. */
	[PROBE_CHECK]   = {PINGS_RETRY, TO_MEMBER,  ASK_NOBODY,    TIME_SHORT,  LATE_IGNORED,  MARK_CHALLENGE, ACK_PLAIN,     FAIL_DEAD},
	/* For another member, which has sent a PING_REQ. */
	[PROBE_RELAY]   = {PINGS_PROXY, TO_MEMBER,  ASK_NOBODY,    TIME_FIXED,  LATE_IGNORED,  MARK_NONE,      ACK_FORWARD,   FAIL_IGNORED},
	/* To learn the member's fingerprint again. */
	[PROBE_COMPARE] = {PINGS_ONCE,  TO_MEMBER,  ASK_NOBODY,    TIME_HEALTH, LATE_MEASURES, MARK_NONE,      ACK_COMPARE,   FAIL_IGNORED},
	/* To a member that is taken for dead. */
	[PROBE_CONTACT] = {PINGS_ONCE,  TO_MEMBER,  ASK_NOBODY,    TIME_HEALTH, LATE_MEASURES, MARK_NONE,      ACK_REPAIR,    FAIL_IGNORED},
	/* Follows this node's leave record. */
	[PROBE_LEAVE]   = {PINGS_ONCE,  TO_MEMBER,  ASK_NOBODY,    TIME_HEALTH, LATE_IGNORED,  MARK_NONE,      ACK_LEAVE,     FAIL_IGNORED},
	/* To learn the round-trip time, or only to get a response. */
	[PROBE_MEASURE] = {PINGS_ONCE,  TO_MEMBER,  ASK_NOBODY,    TIME_HEALTH, LATE_MEASURES, MARK_NONE,      ACK_PLAIN,     FAIL_IGNORED},
	/* To choose between a member's two addresses; see routes.h. */
	[PROBE_PATH]    = {PINGS_RETRY, TO_BOTH,    ASK_NOBODY,    TIME_FIXED,  LATE_IGNORED,  MARK_NONE,      ACK_PLAIN,     FAIL_MOVE},
	/* To learn which node is at an address. */
	[PROBE_SEED]    = {PINGS_RETRY, TO_ADDRESS, ASK_NOBODY,    TIME_FIXED,  LATE_COUNTS,   MARK_NONE,      ACK_SEED,      FAIL_SEED},
	/* To find a member that can relay; see relays.h. */
	[PROBE_FIND]    = {PINGS_RETRY, TO_MEMBER,  ASK_RELAYS,    TIME_FIXED,  LATE_IGNORED,  MARK_NONE,      ACK_PLAIN,     FAIL_IGNORED},
	/* To choose between the direct path and a relay; see relays.h. */
	[PROBE_DIRECT]  = {PINGS_RETRY, TO_TRIAL,   ASK_NOBODY,    TIME_FIXED,  LATE_IGNORED,  MARK_TRIED,     ACK_PLAIN,     FAIL_RELAY},
	/* To test whether this node loses packets; see loss.h. */
	[PROBE_LOSS]    = {PINGS_ONCE,  TO_TRIAL,   ASK_NOBODY,    TIME_FIXED,  LATE_COUNTS,   MARK_NONE,      ACK_SCORE,     FAIL_IGNORED},
	/* Of a live voter that has not responded; see impairment.h. */
	[PROBE_VOTER]   = {PINGS_RETRY, TO_MEMBER,  ASK_RANDOM,    TIME_FIXED,  LATE_IGNORED,  MARK_NONE,      ACK_PLAIN,     FAIL_IGNORED},
};
/* clang-format on */

const struct probe_rules *
probe_rules(enum probe_kind kind)
{
	assert(kind < countof(rules));
	return &rules[kind];
}
