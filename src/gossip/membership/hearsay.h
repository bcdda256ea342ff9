/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/membership/probe.h"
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
 */

/* Set in the TTL of a death by a node that may be cut off itself. */
#define DEATH_TTL_UNCERTAIN 1U

struct hearsay {
	const struct record_view *view; /* a member record that another node has sent */
	const struct member_info *info; /* its value, unless it is a delete */
	uint64_t sender;                /* short id, 0 if unknown */
	bool is_broadcast;              /* or else it came by anti-entropy */
};

/* Returns whether the record must be refused, and then starts to verify it. */
bool hearsay_challenge(
	struct probes *probes, const struct hearsay *hearsay, uint64_t now_us);
