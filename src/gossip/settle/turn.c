/* SPDX-License-Identifier: MIT */
/* The role of leader.h in which a voter acts for a leader that is half broken. */
#include <stddef.h>

#include "base/heap.h"
#include "gossip/membership/members.h"
#include "gossip/settle/change.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leader_parts.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/voters.h"
#include "gossip/state/readiness.h"
#include "wire/voters.h"

/* Returns how many usable voters precede this node, and at least 1. */
static uint64_t
own_rank(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct voter *own = voter_list_find(
		&voters->list, leader_host(leader)->members->self->short_id);
	uint64_t rank = 0;

	for (const struct voter *voter = voters->list.voters; voter < own; voter++)
		rank += voters_is_usable(voters, voter);
	return rank > 0 ? rank : 1;
}

/* Whether an attempt has frozen this voter, and no list has come of it so far. */
static bool
has_seen_failure(const struct leader *leader)
{
	return leader->voters->frozen_by != 0 &&
	       leader->voters->promised != leader->followed_ballot;
}

/* Returns when this voter follows up a failed attempt. If its own copy has stalled too,
 * the fault is probably not that of the leader, and writes need their time. */
static uint64_t
due_after_failure_us(const struct leader *leader)
{
	const struct change_run *change = &leader->change;
	uint64_t thawed_us = leader->voters->frozen_until_us;
	bool has_stalled = change->slow_count > 0 &&
			   list_id_equal(change->old, leader->voters->list.id);

	if (thawed_us < leader->yielded_us)
		thawed_us = leader->yielded_us;
	return thawed_us +
	       own_rank(leader) * (has_stalled ? TURN_US : TURN_AFTER_FAILURE_US);
}

/* Returns when this voter takes the leader to be half broken, or DEADLINE_NONE. */
static uint64_t
due_us(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	uint64_t at_us = DEADLINE_NONE;
	uint64_t rank = own_rank(leader);

	if (has_seen_failure(leader))
		return due_after_failure_us(leader);
	for (size_t i = 0; i < voters->list.count; i++) {
		uint64_t absent_us = voters->seats[i].absent_us;

		if (absent_us != 0 && absent_us + rank * TURN_US < at_us)
			at_us = absent_us + rank * TURN_US;
	}
	return at_us;
}

bool
turn_act(struct leader *leader, const struct member *first)
{
	const struct voters *voters = leader->voters;
	const struct quorum_host *host = leader_host(leader);
	bool is_leader_lossy =
		first != NULL && member_has_bad_link(first, leader_now_us(leader));
	/* Zones are the leader's concern, unless it has tried in vain. */
	enum selection_level level =
		has_seen_failure(leader) ? SELECTION_SPREAD : SELECTION_REPLACE;
	struct voter_list next;

	if (!voters_has_vote(voters, &voters->list) || voters_has_rival(voters) ||
		voters_usable_count(voters) < voter_list_majority(&voters->list) ||
		!readiness_is_synced(host->readiness))
		return false;
	/* A lossy leader may take long to tell all members the list. */
	if (is_leader_lossy)
		leader_survey(leader);
	/* The replies to the survey are kept while another node tries again. */
	if (!leader_has_come(leader, due_us(leader)) ||
		leader_defers(leader, due_us(leader)))
		return is_leader_lossy ||
		       (leader->survey.began_us != 0 && has_seen_failure(leader));
	if (!leader_has_surveyed(leader))
		return true;
	/* A refused attempt is brief, and the next may find the voters free. */
	if (!selection_propose(&leader->survey, level, &next) || next.count == 0)
		leader->followed_ballot = voters->promised;
	else if (leader_may_change(leader, leader->change.was_refused))
		leader_begin(leader, CHANGE_KIND_NORMAL, &next, 0);
	return true;
}
