/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/now.h"
#include "gossip/membership/probe.h"
#include "gossip/settings.h"
#include "wire/member_info.h"
#include "wire/record.h"

/*
 * Decides whether to believe another node that a member is dead or forgotten
 * (docs/decisions/0035-doubtful-deaths.md).
 *
 * A node that is cut off declares healthy members dead, and storing such a record would
 * hide their keys. So a doubtful record is neither stored nor forwarded. Its subject
 * gets it to refute, and is probed. If it does not respond, this node writes the death
 * itself.
 *
 * Such a node also holds records that a member is alive which has failed since. So a
 * member that is gone returns only on its own word, or on a recent record. An old one
 * is stored as a death, which its subject gets to refute.
 */

/* Set in the TTL of a death by a node that may be cut off itself. */
#define DEATH_TTL_UNCERTAIN 1U

/* Returns the TTL of a death. */
uint64_t hearsay_death_ttl_ms(const struct settings *settings, bool is_certain);

struct hearsay {
	const struct record_view *view; /* a member record that another node has sent */
	const struct member_info *info; /* its value, unless it is a delete */
	uint64_t sender;                /* short id, 0 if unknown */
	uint64_t sender_start;          /* its instance ID, even if it is unknown */
	bool is_broadcast;              /* or else it came by anti-entropy */
};

/* Returns whether the record must be refused, and then starts to verify it. */
bool hearsay_challenge(
	struct probes *probes, const struct hearsay *hearsay, uint64_t now_us);

/* Returns whether the record is too old to bring back a member that is gone. The caller
 * then stores the member's death instead, and sends it that. */
bool hearsay_doubt_return(
	struct probes *probes, const struct hearsay *hearsay, struct now now);
