/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/now.h"
#include "gossip/membership/overlay.h"
#include "gossip/membership/probe.h"

/*
 * Notices that many members have failed together, as in a partition, and directs the
 * search for them (docs/decisions/0014-mass-failures.md).
 */

/* For how long the signs of a mass failure count. */
#define MASS_FAILURE_US (5 * SECOND_US)

/* Returns whether a verification has failed lately while there were other suspects, or
 * while a quarter of its relays were silent. */
bool mass_failure_is_likely(const struct probes *probes, uint64_t now_us);

/* Returns whether this node or another one has lately seen such signs. */
bool mass_failure_is_searching(const struct probes *probes, uint64_t now_us);

/* Returns whether so many members were live before the failure that they share the
 * work. */
bool mass_failure_is_shared(const struct probes *probes);

/* Returns whether this node has also lost many of them. One that reaches both sides of
 * a partition has not. */
bool mass_failure_is_large(const struct probes *probes);

/* Returns whether another silent relay of this probe may be probed. */
bool mass_failure_may_follow(const struct probes *probes, const struct probe *probe);

/* A verification is repeated after its relays should have responded. */
void mass_failure_on_retry(
	struct probes *probes, const struct probe *probe, uint64_t now_us);

/* A probe of any kind has ended without a response. */
void mass_failure_on_failed(
	struct probes *probes, const struct probe *probe, uint64_t now_us);

/* Probes the silent ring neighbours during a search, and restores the pace of a node
 * that hears nobody. */
void mass_failure_tick(
	struct probes *probes, const struct overlay *overlay, uint64_t now_us);
