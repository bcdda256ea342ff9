/* SPDX-License-Identifier: MIT */
/* Describes the quorum for the operator. */
#include "gossip/settle/quorum.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "base/now.h"
#include "base/pack.h"
#include "gossip/membership/members.h"
#include "gossip/membership/roster.h"
#include "gossip/settle/change.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/stalls.h"
#include "gossip/settle/survey.h"
#include "gossip/state/readiness.h"
#include "wire/limits.h"

_Static_assert(VOTER_COUNT_MAX == WIRE_VOTER_COUNT_MAX, "a view has room for a list");

static uint64_t
ms_since(const struct voters *voters, uint64_t since_us)
{
	return since_us == 0 ? 0 : (voters->host->now->mono_us - since_us) / MS_US;
}

static bool
has_live_member(const struct members *members, const char *name)
{
	for (size_t i = 0; i < members->live_count; i++)
		if (strcmp(members->live[i]->name, name) == 0)
			return true;
	return false;
}

/* The voter may be of any list. */
static struct voter_view
view_of(const struct survey *survey, const struct voter *voter)
{
	const struct voters *voters = survey->voters;
	const struct members *members = voters->host->members;
	const struct voter *listed = voter_list_find(&voters->list, voter->member);
	const struct member *member = members_find(members, voter->member);
	struct voter_view view = {.state = survey_state_of(survey, voter)};
	struct writer id = writer_of(view.id, sizeof(view.id));

	write_u64(&id, voter->member);
	if (listed != NULL) {
		const struct voter_seat *seat =
			&voters->seats[listed - voters->list.voters];

		snprintf(view.name, sizeof(view.name), "%s", seat->name);
		if (view.state != VOTER_PRESENT)
			view.absent_ms = ms_since(voters, seat->absent_us);
	}
	if (member != NULL)
		snprintf(view.name, sizeof(view.name), "%s", member->name);
	if (view.state == VOTER_PRESENT)
		view.impairment = impairment_of(voters, voter);
	if (view.state == VOTER_ABSENT) {
		view.is_forgotten = voters_is_forgotten(voters, voter->member);
		view.is_replaced = has_live_member(members, view.name);
	}
	return view;
}

static size_t
margin_of(size_t count, size_t needed_count)
{
	return count > needed_count ? count - needed_count : 0;
}

static void
describe_voters(const struct survey *survey, struct quorum_view *view)
{
	const struct voters *voters = survey->voters;
	const struct voter_list *list =
		view->is_stranded ? &voters->accepted : &voters->list;
	size_t sound_count = 0;

	for (size_t i = 0; i < list->count; i++) {
		struct voter_view voter = view_of(survey, &list->voters[i]);

		view->voters[view->voter_count++] = voter;
		if (voter.state != VOTER_PRESENT)
			continue;
		view->present_count++;
		view->usable_count += !impairment_is_total(voter.impairment);
		sound_count += voter.impairment == IMPAIRMENT_NONE;
	}
	view->needed_count = voter_list_majority(list);
	view->has_quorum =
		view->usable_count >= view->needed_count &&
		readiness_is_initialized(voters->host->readiness) &&
		roster_feature_level(voters->host->roster) >= WIRE_FEATURES_VOTERS;
	if (view->has_quorum)
		view->tolerated_count = margin_of(sound_count, view->needed_count);
}

/* An override counts the current list, also if the next one is what lacks a majority.
 * Forgetting any absent voter of either starts it, even one that is forgotten already.
 * No more than one of those may be named, since the override removes their last trace.
 */
static void
list_whom_to_forget(const struct survey *survey, struct quorum_view *view)
{
	const struct voter_list *list = &survey->voters->list;
	struct voter_view last = {.state = VOTER_PRESENT};

	for (size_t i = 0; i < view->voter_count; i++)
		if (view->voters[i].state == VOTER_ABSENT)
			last = view->voters[i];
	for (size_t i = 0; i < list->count; i++) {
		struct voter_view voter = view_of(survey, &list->voters[i]);

		if (voter.state == VOTER_ABSENT && !voter.is_forgotten)
			view->to_forget[view->to_forget_count++] = voter;
	}
	if (view->to_forget_count == 0 && last.state == VOTER_ABSENT)
		view->to_forget[view->to_forget_count++] = last;
}

void
quorum_describe(const struct quorum *quorum, struct quorum_view *ret_view)
{
	const struct voters *voters = &quorum->voters;
	struct quorum_view view = {
		.epoch = voters->list.id.epoch,
		.has_changed = voters->list.id.epoch > 1 || voters->retired_count > 0,
		.is_voter = voters_has_vote(voters, &voters->list),
		.is_changing = voters_is_frozen(voters) ||
			       quorum->leader.change.stage != CHANGE_IDLE,
		.is_growing = leader_expects_voters(&quorum->leader),
		.is_stranded = voters->list.count > 0 &&
			       survey_is_stranded(&quorum->leader.survey),
		.is_merging = voters_has_rival(voters),
		.is_overriding = leader_is_overriding(&quorum->leader),
		.lost_ms = ms_since(voters, quorum->leader.lost_us),
		.lock_wait_ms = leases_unknown_ms(&quorum->leases),
		.has_leases = leases_has_lock(&quorum->leases),
	};

	describe_voters(&quorum->leader.survey, &view);
	stalls_describe(&quorum->settlings.stalls, voters, &view);
	list_whom_to_forget(&quorum->leader.survey, &view);
	*ret_view = view;
}
