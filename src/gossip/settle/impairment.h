/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/voters.h"

/*
 * Voters that are present, but half broken. This affects what a node reports, and whom
 * it proposes as a voter. Repairs and overrides ignore it, since the vote is not lost.
 *
 * A voter announces a failing disk and packet loss itself. One that receives or sends
 * no datagrams cannot tell that from a partition, and may still count as alive. So a
 * node probes a live voter again and again while it has not responded. These probes ask
 * other members for help, which then do the same, so that all soon know.
 */

/* Returns IMPAIRMENT_NONE also for a voter that is not present. */
enum voter_impairment impairment_of(
	const struct voters *voters, const struct voter *voter);

/* Whether a member gives no votes at all. It may be NULL, and need not be a voter. */
bool impairment_silences(const struct voters *voters, const struct member *member);

/* Whether this node may be losing packets; and whether it is not, so that a bad link to
 * that member is the member's fault. */
bool impairment_may_be_own(const struct voters *voters);
bool impairment_blames_link(const struct voters *voters, const struct member *member);

/* Whether the voter is present, and not totally impaired; and how many are so. */
bool voters_is_usable(const struct voters *voters, const struct voter *voter);
size_t voters_usable_count(const struct voters *voters);

/* Whether the voter is present, and not impaired at all. It may be of any list. */
bool voters_is_sound(const struct voters *voters, const struct voter *voter);

/* Probes the voters that have not responded, and asks those whose votes seem void. */
void impairment_tick(struct voters *voters);
uint64_t impairment_deadline(const struct voters *voters);
