/* SPDX-License-Identifier: MIT */
/* The role of leader.h in which a voter that leaves hands over its vote. */
#include <stddef.h>

#include "base/heap.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/membership/self.h"
#include "gossip/settle/change.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leader_parts.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/voters.h"

/* Voters that are stopped together see that before they hand over to each other. */
#define LEAVING_PAUSE_US (100 * MS_US)

static size_t
count_sound(const struct voters *voters, const struct voter_list *list)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += voters_is_sound(voters, &list->voters[i]);
	return count;
}

/* Whether the voters that stay lack a majority, and the usable ones have one with those
 * that leave. Locks need sound voters. If none seems to be, the fault may be here. */
static bool
is_needed(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = leader_host(leader)->members;
	size_t sound_count = count_sound(voters, &voters->list);
	size_t count = voters_usable_count(voters);

	if (!voters_has_vote(voters, &voters->list) || members->live_count == 0 ||
		(sound_count > 0 ? sound_count : count) >=
			voter_list_majority(&voters->list))
		return false;
	for (size_t i = 0; i < voters->list.count; i++) {
		const struct member *member =
			members_find(members, voters->list.voters[i].member);

		count += member != NULL && change_is_leaving(&leader->change, member);
	}
	return count >= voter_list_majority(&voters->list);
}

/* Whether a change may be about to make this node a voter. */
static bool
is_nominated(const struct leader *leader)
{
	return leader_now_us(leader) < leader->voters->nominated_until_us;
}

/* Drops impaired voters until the sound ones are a majority, if there are any. */
static void
drop_impaired(const struct voters *voters, struct voter_list *next)
{
	size_t sound_count = count_sound(voters, next);

	for (size_t i = next->count; sound_count > 0 && i-- > 0;)
		if (sound_count < voter_list_majority(next) &&
			!voters_is_sound(voters, &next->voters[i]))
			next->voters[i] = next->voters[--next->count];
}

/* A goodbye goes to live members only, but a voter that is leaving too must not hand
 * over to this node. */
static void
tell_leavers(const struct leader *leader)
{
	const struct quorum_host *host = leader_host(leader);
	const struct voter_list *list = &leader->voters->list;

	for (size_t i = 0; i < list->count; i++) {
		const struct member *member =
			members_find(host->members, list->voters[i].member);

		if (member != NULL && member != host->members->self &&
			member->state == MEMBER_LEFT)
			self_send_member(
				host->self, host->members->self, &member->address);
	}
}

void
handover_act(struct leader *leader)
{
	struct self *self = leader_host(leader)->self;
	bool is_done = !is_needed(leader) && !is_nominated(leader) &&
		       leader->change.stage != CHANGE_DECIDING;
	struct voter_list next;

	/* Others that leave at the same time are known once they have been told. */
	if (leader_has_come(leader, leader->leaving_us + LEAVING_US) ||
		(is_done && self->tell_at_us == DEADLINE_NONE)) {
		self_dismiss(self);
		return;
	}
	leader_look_at(leader, leader_now_us(leader) + LOOK_INTERVAL_US);
	if (!is_needed(leader) || !leader_has_surveyed(leader) ||
		!leader_has_come(leader, leader->leaving_us + LEAVING_PAUSE_US))
		return;
	if (!selection_propose(&leader->survey, SELECTION_SHRINK, &next) ||
		next.count == 0 || !leader_may_change(leader, true))
		return;
	drop_impaired(leader->voters, &next);
	leader_begin(leader, CHANGE_KIND_NORMAL, &next, 0);
}

void
leader_leave(struct leader *leader)
{
	struct self *self = leader_host(leader)->self;

	if (self->is_leaving)
		return;
	self->is_detained = !self->keeps_vote &&
			    (voters_has_vote(leader->voters, &leader->voters->list) ||
				    is_nominated(leader));
	leader->leaving_us = leader_now_us(leader);
	self_leave(self, *leader_host(leader)->now);
	if (self->is_detained || self->keeps_vote)
		tell_leavers(leader);
}
