/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/now.h"
#include "gossip/settle/change.h"
#include "gossip/settle/host.h"
#include "gossip/settle/leader.h"
#include "gossip/settle/voters.h"
#include "wire/voters.h"

/* What the roles of leader.h share. Each *look* lets one role act, which plans the next
 * look for whatever it waits for. */

/* A look may take time in proportion to the members. */
#define LOOK_INTERVAL_US (5 * MS_US)

/* Each rank of the list waits so much longer than the one before: for an absent voter
 * to be replaced, and after an attempt has failed. */
#define TURN_US (3 * SECOND_US)
#define TURN_AFTER_FAILURE_US (300 * MS_US)

static inline const struct quorum_host *
leader_host(const struct leader *leader)
{
	return leader->voters->host;
}

static inline uint64_t
leader_now_us(const struct leader *leader)
{
	return leader_host(leader)->now->mono_us;
}

/* Whether there is a list, and it or the accepted one lacks a majority. */
bool leader_lacks_quorum(const struct leader *leader);

/* Plans a look for that time at the latest. */
void leader_look_at(struct leader *leader, uint64_t at_us);

/* Returns whether that time has come, and plans a look for it otherwise. */
bool leader_has_come(struct leader *leader, uint64_t at_us);

/* Continues the survey. The second also returns whether an urgent change may rely on
 * it. */
void leader_survey(struct leader *leader);
bool leader_has_surveyed(struct leader *leader);

/* Whether no change is running, here or elsewhere, and the last failure is long enough
 * ago. The pause is short if the quorum depends on it, or the members have changed. */
bool leader_may_change(struct leader *leader, bool is_urgent);

/* Whether this node may be lossy, and for now leaves a change to the others that has
 * been due since then. */
bool leader_defers(struct leader *leader, uint64_t since_us);

/* See change_begin(). */
void leader_begin(struct leader *leader, enum change_kind kind,
	const struct voter_list *next, size_t source_count);

/* --- the roles besides leading a list --- */

/* Makes the ordinary change that the leader, which may be NULL, has failed to make.
 * Returns whether this node has that role. */
bool turn_act(struct leader *leader, const struct member *first);

/* Hands the vote over if the others need that, and then lets the node leave. */
void handover_act(struct leader *leader);

/* Returns whether the override still stands. */
bool override_act(struct leader *leader);
