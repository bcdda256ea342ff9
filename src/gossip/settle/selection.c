/* SPDX-License-Identifier: MIT */
#include "gossip/settle/selection.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/message.h"

static const struct members *
members_of(const struct survey *survey)
{
	return survey->voters->host->members;
}

static size_t
count_in_zone(const struct survey *survey, const struct voter_list *list, uint64_t zone)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += members_find(members_of(survey), list->voters[i].member)
				 ->zone_id == zone;
	return count;
}

/* While zones are being measured, a member without one may yet join that of a voter. */
static bool
is_unplaced(const struct survey *survey, const struct voter_list *list,
	const struct member *member)
{
	if (member->zone[0] != '\0' || member_is_far(member))
		return false;
	for (size_t i = 0; i < list->count; i++)
		if (members_find(members_of(survey), list->voters[i].member)->zone[0] ==
			ZONE_MEASURED)
			return true;
	return false;
}

/* A list whose majority needs a lossy voter is less available than a shorter one. Such
 * a member can still take an existing seat. */
static bool
has_room_for_lossy(const struct survey *survey, const struct voter_list *list)
{
	size_t steady_count = 0;

	if (list->count < survey->voters->list.count)
		return true;
	for (size_t i = 0; i < list->count; i++)
		steady_count +=
			!members_find(members_of(survey), list->voters[i].member)
				 ->is_lossy;
	return steady_count < voter_list_majority(list) ||
	       2 * steady_count > list->count + 1;
}

/* Returns the best member that is not in the list, or NULL: one from the zone with the
 * fewest voters, and then the nearest. */
static const struct member *
find_spare(const struct survey *survey, const struct voter_list *list, bool is_for_zone)
{
	const struct members *members = members_of(survey);
	const struct member *best = NULL;
	size_t best_count = SIZE_MAX;
	uint64_t best_us = UINT64_MAX;
	bool allows_lossy = !is_for_zone && has_room_for_lossy(survey, list);

	for (size_t i = 0; i < members->live_count; i++) {
		const struct member *member = members->live[i];
		uint64_t rtt_us = member->is_lossy || (member->rtt_us == 0 &&
							      member != members->self)
					  ? UINT64_MAX
					  : member->rtt_us;
		size_t count;

		if (member->state != MEMBER_ALIVE || member->by_streams ||
			member->no_streams ||
			impairment_silences(survey->voters, member) ||
			(member->is_lossy && !allows_lossy) ||
			(is_for_zone && is_unplaced(survey, list, member)) ||
			voter_list_find(list, member->short_id) != NULL ||
			survey_look(survey, member).candidacy != CANDIDACY_READY)
			continue;
		count = count_in_zone(survey, list, member->zone_id);
		if (count < best_count || (count == best_count && rtt_us < best_us)) {
			best = member;
			best_count = count;
			best_us = rtt_us;
		}
	}
	return best;
}

static struct voter
entry_of(const struct survey *survey, const struct member *member)
{
	return (struct voter){member->short_id, survey_look(survey, member).vote};
}

/* Sorts the current voters into those that stay, those that wait for a spare, and those
 * that are absent. One that is forgotten, has another lineage, or whose host has a new
 * id, is in none. */
static void
sort_out(const struct survey *survey, struct voter_list *present,
	struct voter_list *declining, struct voter_list *absent)
{
	const struct members *members = members_of(survey);
	const struct voter_list *list = &survey->voters->list;

	for (size_t i = 0; i < list->count; i++) {
		const struct voter *voter = &list->voters[i];
		const struct member *member = members_find(members, voter->member);
		struct candidate candidate;

		if (member == NULL || survey->voters->is_foreign[i])
			continue;
		candidate = survey_look(survey, member);
		if (impairment_silences(survey->voters, member))
			candidate =
				(struct candidate){true, CANDIDACY_LATER, voter->vote};
		if (!member_is_live(member)) {
			if (members_find_namesake(members, member) == NULL)
				absent->voters[absent->count++] = *voter;
		} else if (candidate.candidacy == CANDIDACY_READY) {
			present->voters[present->count++] = entry_of(survey, member);
		} else if (candidate.is_known &&
			   candidate.candidacy == CANDIDACY_NEVER) {
			declining->voters[declining->count++] =
				entry_of(survey, member);
		} else if (candidate.is_known) {
			absent->voters[absent->count++] = *voter;
		} else {
			present->voters[present->count++] = *voter;
		}
	}
}

static void
spread(const struct survey *survey, struct voter_list *next)
{
	const struct member *spare = find_spare(survey, next, true);

	for (size_t i = next->count; spare != NULL && i-- > 0;) {
		const struct member *member =
			members_find(members_of(survey), next->voters[i].member);

		if (count_in_zone(survey, next, member->zone_id) >
			count_in_zone(survey, next, spare->zone_id) + 1) {
			next->voters[i] = entry_of(survey, spare);
			return;
		}
	}
}

/* A coordinator that completes a change is able to lead the next list. */
static void
put_self_first(const struct survey *survey, struct voter_list *next)
{
	const struct voter *own =
		voter_list_find(next, members_of(survey)->self->short_id);

	if (own == NULL || voters_candidacy(survey->voters) != CANDIDACY_READY)
		return;

	struct voter entry = *own;

	memmove(next->voters + 1, next->voters,
		(size_t)(own - next->voters) * sizeof(entry));
	next->voters[0] = entry;
}

static bool
differs(const struct voter_list *list, const struct voter_list *other)
{
	for (size_t i = 0; i < list->count; i++) {
		const struct voter *voter =
			voter_list_find(other, list->voters[i].member);

		if (voter == NULL || voter->vote != list->voters[i].vote)
			return true;
	}
	return list->count != other->count;
}

bool
selection_propose(const struct survey *survey, enum selection_level level,
	struct voter_list *ret_next)
{
	struct voter_list next = {0};
	struct voter_list declining = {0};
	struct voter_list absent = {0};
	const struct member *spare;
	size_t count_max = WIRE_VOTER_COUNT_MAX;
	size_t count_min;

	sort_out(survey, &next, &declining, &absent);
	count_min = next.count + declining.count +
		    (level == SELECTION_SHRINK ? 0 : absent.count);
	if (level == SELECTION_FILL && count_min == WIRE_VOTER_COUNT_MAX)
		count_max = next.count;
	while (next.count < count_max &&
		(spare = find_spare(survey, &next, false)) != NULL)
		next.voters[next.count++] = entry_of(survey, spare);
	for (size_t i = 0; i < declining.count && next.count < count_min; i++)
		next.voters[next.count++] = declining.voters[i];
	for (size_t i = 0; i < absent.count && next.count < count_min; i++)
		next.voters[next.count++] = absent.voters[i];
	if (level == SELECTION_SPREAD)
		spread(survey, &next);
	put_self_first(survey, &next);
	*ret_next = next;
	return differs(&next, &survey->voters->list);
}
