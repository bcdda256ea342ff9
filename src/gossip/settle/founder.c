/* SPDX-License-Identifier: MIT */
/* The role of leader.h that forms the first voter list. */
#include <stddef.h>

#include "base/now.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/settings.h"
#include "gossip/settle/change.h"
#include "gossip/settle/leader_parts.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/survey.h"
#include "gossip/settle/voters.h"
#include "wire/message.h"
#include "wire/voters.h"

/* Each member gives those with lower ids so long to found the first list, and requests
 * wait for that list for so long. */
#define FOUNDING_TURN_US (100 * MS_US)
#define FOUNDING_WAIT_US (2 * SECOND_US)
#define FOUNDING_RESPONSE_COUNT 4

/* In a mass join the first turns are longer, since a survey needs a handshake with
 * each member. Not all are: the first hundred members may decline to vote. */
#define LONG_TURN_COUNT 4

static bool
is_whole(const struct leader *leader)
{
	const struct members *members = leader_host(leader)->members;

	return leader->voters->vote != 0 &&
	       voters_candidacy(leader->voters) != CANDIDACY_LATER &&
	       members->live_count > 1 &&
	       members->live_count == remembered_cluster_size(members) &&
	       !voters_are_mixed(leader->voters);
}

/* A first list needs all members, so rival attempts make each other fail. The members
 * take turns in the order of their ids, from the last attempt that they have seen. */
static uint64_t
turn_us(const struct leader *leader)
{
	const struct members *members = leader_host(leader)->members;
	uint64_t at_us = leader->whole_us > leader->yielded_us ? leader->whole_us
							       : leader->yielded_us;
	size_t rank = 0;

	for (size_t i = 0; i < members->live_count; i++) {
		if (members->live[i]->short_id >= members->self->short_id)
			continue;
		at_us += FOUNDING_TURN_US + members->live[i]->rtt_us;
		if (rank++ < LONG_TURN_COUNT)
			at_us += mass_join_delay_us(members, leader_now_us(leader));
	}
	return at_us;
}

/* One voter is a single point of failure, which a majority of the members is not. So it
 * needs an operator who has chosen that with node.voter. */
static bool
may_vote_alone(const struct leader *leader)
{
	const struct quorum_host *host = leader_host(leader);
	bool is_chosen = host->settings->voter_role == VOTER_ROLE_PERMANENT;
	size_t eligible_count = 0;

	for (size_t i = 0; i < host->members->live_count; i++) {
		struct candidate candidate =
			survey_look(&leader->survey, host->members->live[i]);

		eligible_count += candidate.candidacy != CANDIDACY_NEVER;
		is_chosen |= candidate_declines(candidate);
	}
	return is_chosen && eligible_count == 1;
}

bool
founder_act(struct leader *leader)
{
	const struct members *members = leader_host(leader)->members;
	const struct member *founder = members_find_start(members, leader->founder);
	bool has_accepted = leader->voters->accepted_ballot != 0;
	struct voter_list next;

	if (!is_whole(leader)) {
		leader->whole_us = leader->voters->founding_until_us = 0;
		return false;
	}
	if (leader->whole_us == 0) {
		leader->whole_us = leader_now_us(leader);
		leader->voters->founding_until_us =
			leader_now_us(leader) + FOUNDING_WAIT_US +
			FOUNDING_RESPONSE_COUNT * leader_response_us(leader);
	}
	if (!has_accepted && (voters_candidacy(leader->voters) == CANDIDACY_NEVER ||
				     (founder != NULL && member_is_live(founder))))
		return false;
	if (!leader_has_come(leader, turn_us(leader)))
		return false;
	leader_survey(leader);
	/* Two voters need each other, whereas three members tolerate a failure. */
	if (leader->survey.later_count > 0 &&
		!leader_has_come(leader, leader->whole_us + FOUNDING_WAIT_US / 2))
		return true;
	if (leader->survey.open_count == 0 && leader_may_change(leader, has_accepted) &&
		selection_propose(&leader->survey, SELECTION_SHRINK, &next) &&
		(next.count > 1 || (next.count == 1 && may_vote_alone(leader))))
		leader_begin(leader, CHANGE_KIND_FIRST, &next, 0);
	return true;
}
