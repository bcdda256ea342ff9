/* SPDX-License-Identifier: MIT */
#include "gossip/settle/leader.h"

#include <stddef.h>
#include <string.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/self.h"
#include "gossip/settle/change.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leader_parts.h"
#include "gossip/settle/post.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/survey.h"
#include "gossip/settle/voters.h"
#include "gossip/state/readiness.h"
#include "gossip/types.h"

/* How long a voter may be absent, as for a restart; and how long zones must be stable.
 */
#define REPLACE_AFTER_US (2 * SECOND_US)
#define SPREAD_AFTER_US (10 * SECOND_US)

/* A coordinator that may be lossy waits until all others have had their turn. */
#define LOSSY_AFTER_US (WIRE_VOTER_COUNT_MAX * TURN_US)

/* How long an urgent change waits for the replies to a survey. */
#define SURVEY_US (300 * MS_US)

#define RETRY_FIRST_US (20 * MS_US)
#define RETRY_URGENT_US (1 * SECOND_US)
#define RETRY_LAST_US (60 * SECOND_US)

/* How long it usually takes at most until a new member votes. */
#define ADMISSION_US (1 * SECOND_US)

#define REPORT_INTERVAL_US (5 * SECOND_US)
#define QUESTION_INTERVAL_US (1 * SECOND_US)

/* Returns how long the farthest member may take to respond; 0 on a local network. */
static uint64_t
leader_response_us(const struct leader *leader)
{
	return members_response_time_us(
		leader_host(leader)->members, NULL, leader_now_us(leader));
}

bool
leader_lacks_quorum(const struct leader *leader)
{
	const struct voters *voters = leader->voters;

	return voters->list.count != 0 &&
	       (!voters_have_majority(voters, &voters->list) ||
		       survey_is_stranded(&leader->survey));
}

void
leader_look_at(struct leader *leader, uint64_t at_us)
{
	if (at_us < leader->at_us)
		leader->at_us = at_us;
}

bool
leader_has_come(struct leader *leader, uint64_t at_us)
{
	if (leader_now_us(leader) < at_us)
		leader_look_at(leader, at_us);
	return leader_now_us(leader) >= at_us;
}

/* Since the last look. */
static bool
have_members_changed(const struct leader *leader)
{
	const struct members *members = leader_host(leader)->members;

	return leader->members_version !=
		       members->version + members->remembered.version ||
	       leader->candidacy != voters_candidacy(leader->voters) ||
	       leader->is_synced != readiness_is_synced(leader_host(leader)->readiness);
}

void
leader_init(struct leader *leader, struct promises *promises)
{
	/* A reload may change node.voter, and the leader asks only new instances. */
	*leader = (struct leader){
		.voters = promises->voters, .at_us = DEADLINE_NONE, .is_new = true};
	survey_init(&leader->survey, leader->voters);
	change_init(&leader->change, promises);
}

void
leader_fini(struct leader *leader)
{
	survey_fini(&leader->survey);
	change_fini(&leader->change);
}

/* --- starting a change --- */

bool
leader_may_change(struct leader *leader, bool is_urgent)
{
	const struct change_run *change = &leader->change;
	uint64_t pause_us = 0;

	if (change->stage != CHANGE_IDLE)
		return false;
	if (change->failure_count > 0 &&
		list_id_equal(change->old, leader->voters->list.id))
		pause_us = backoff_us(RETRY_FIRST_US,
			is_urgent || leader->members_changed_us > change->ended_us
				? RETRY_URGENT_US
				: RETRY_LAST_US,
			change->failure_count - 1);
	if (pause_us > 0)
		pause_us -= leader->retry_jitter % (pause_us / 2);
	/* With pauses shorter than their attempts, rivals would keep overlapping. */
	if (pause_us > 0 && change->was_refused && change->failure_count > 1)
		pause_us += change->frozen_us;
	/* Other voters that have accepted its list can then finish the change. */
	if (pause_us > 0 && impairment_may_be_own(leader->voters))
		pause_us += RETRY_URGENT_US;
	/* Writes and renewals need their turn between changes, whoever runs these. */
	if (!is_urgent && pause_us < change->frozen_us)
		pause_us = change->frozen_us;
	return leader_has_come(leader, leader->voters->frozen_until_us) &&
	       leader_has_come(leader, change->ended_us + pause_us) &&
	       (is_urgent ||
		       leader_has_come(leader, leader->yielded_us + change->frozen_us));
}

void
leader_begin(struct leader *leader, enum change_kind kind,
	const struct voter_list *next, size_t source_count)
{
	uint64_t void_ballot = 0;

	if (kind == CHANGE_KIND_OVERRIDE)
		void_ballot = UINT64_MAX;
	else if (kind != CHANGE_KIND_NORMAL && survey_is_stranded(&leader->survey))
		void_ballot = leader->voters->accepted_ballot;
	leader->retry_jitter = prng_next(leader_host(leader)->prng);
	leader->imperfect_us = 0;
	change_begin(&leader->change, kind, next, source_count, void_ballot);
	leader->is_changed = true;
}

void
leader_survey(struct leader *leader)
{
	leader_look_at(leader, survey_run(&leader->survey));
}

bool
leader_has_surveyed(struct leader *leader)
{
	leader_survey(leader);
	return leader->survey.open_count == 0 ||
	       leader_has_come(leader, leader->survey.began_us + SURVEY_US +
					       leader_response_us(leader));
}

/* --- leading a list --- */

static const struct member *
find_leader(const struct leader *leader)
{
	const struct voter_list *list = &leader->voters->list;

	for (size_t i = 0; i < list->count; i++) {
		const struct member *member = members_find(
			leader_host(leader)->members, list->voters[i].member);

		if (member != NULL && member_is_live(member) &&
			!leader->voters->is_foreign[i])
			return member;
	}
	return NULL;
}

static bool
has_name_replied(const struct leader *leader, const char *name)
{
	const struct members *members = leader_host(leader)->members;

	for (size_t i = 0; i < members->live_count; i++)
		if (strcmp(members->live[i]->name, name) == 0 &&
			survey_look(&leader->survey, members->live[i]).is_known)
			return true;
	return false;
}

/* The host of each voter has to be live. A host that was reinstalled has a new id, and
 * only its name says that the old one is gone. So those must not be a majority, and
 * must have replied to the survey: they may know a later list. */
static bool
can_repair(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = leader_host(leader)->members;
	size_t count = 0;

	/* A restored backup may have a list that its peers have long replaced. */
	if (!readiness_is_synced(leader_host(leader)->readiness) ||
		(members->live_count == 1 && remembered_sought_count(members) > 0))
		return false;
	for (size_t i = 0; i < voters->list.count; i++)
		if (voters_state_of(voters, &voters->list.voters[i]) != VOTER_ABSENT)
			count++;
		else if (!has_name_replied(leader, voters->seats[i].name))
			return false;
	return 2 * count >= voters->list.count && voters_reachable_count(voters) > 0;
}

bool
leader_defers(struct leader *leader, uint64_t since_us)
{
	if (!impairment_may_be_own(leader->voters) ||
		leader_now_us(leader) >= since_us + LOSSY_AFTER_US)
		return false;
	leader_look_at(leader, leader_now_us(leader) + TURN_AFTER_FAILURE_US);
	return true;
}

static void
improve(struct leader *leader)
{
	enum selection_level level = SELECTION_FILL;
	struct voter_list next;

	if (!selection_propose(&leader->survey, SELECTION_SPREAD, &next)) {
		leader->imperfect_us = 0;
		return;
	}
	if (leader->imperfect_us == 0)
		leader->imperfect_us = leader_now_us(leader);
	if (leader_defers(leader, leader->imperfect_us))
		return;
	if (leader_has_come(leader, leader->imperfect_us + REPLACE_AFTER_US))
		level = leader_has_come(leader, leader->imperfect_us + SPREAD_AFTER_US)
				? SELECTION_SPREAD
				: SELECTION_REPLACE;
	if (selection_propose(&leader->survey, level, &next) && next.count > 0 &&
		leader_may_change(leader, false))
		leader_begin(leader, CHANGE_KIND_NORMAL, &next, 0);
}

/* Whether the last attempt had to propose a list that another voter has accepted, and
 * that list lacks a majority. Only a member's return or the operator can end that. */
static bool
is_blocked(const struct leader *leader)
{
	const struct change_run *change = &leader->change;

	return change->accepted_ballot > change->void_ballot &&
	       survey_count(&leader->survey, &change->accepted, VOTER_PRESENT) <
		       voter_list_majority(&change->accepted);
}

static void
lead(struct leader *leader)
{
	const struct voters *voters = leader->voters;
	struct voter_list next;

	leader_survey(leader);
	if (!voters_have_majority(voters, &voters->list)) {
		if (can_repair(leader) && leader_has_surveyed(leader) &&
			selection_propose(&leader->survey, SELECTION_REPLACE, &next) &&
			voters_have_majority(voters, &next) &&
			leader_may_change(leader, !is_blocked(leader)))
			leader_begin(leader, CHANGE_KIND_REPAIR, &next,
				voters_reachable_count(voters));
	} else if (voters_has_rival(voters)) {
		/* The older list stays as it is meanwhile, to take the copy. */
		leader_look_at(leader, voters->rival_until_us);
		if (voters->rival.id.lineage < voters->list.id.lineage &&
			leader_may_change(leader, true))
			leader_begin(leader, CHANGE_KIND_NORMAL, &voters->rival, 0);
	} else if (readiness_is_synced(leader_host(leader)->readiness)) {
		improve(leader);
	}
}

/* --- after accepting a list --- */

/* The accepted list can never have a quorum if its hosts are live and have lost their
 * votes. All live voters then repair the old one. */
static void
abandon(struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct survey *survey = &leader->survey;
	struct voter_list next;

	if (survey_count(survey, &voters->accepted, VOTER_ABSENT) > 0 ||
		!leader_has_surveyed(leader))
		return;
	(void)selection_propose(survey, SELECTION_REPLACE, &next);
	if (voters_have_majority(voters, &next) && leader_may_change(leader, true))
		leader_begin(leader, CHANGE_KIND_REPAIR, &next,
			voters_reachable_count(voters));
}

/* This node has accepted a list, and stays frozen until some list is decided. */
static void
recover(struct leader *leader)
{
	const struct voters *voters = leader->voters;
	struct voter_list same = voters->list;
	bool can_vote = voters_have_majority(voters, &voters->list);

	same.id = (struct list_id){0};
	leader_survey(leader);
	if (!can_vote && !can_repair(leader))
		return;
	if (survey_is_stranded(&leader->survey))
		abandon(leader);
	else if (leader_may_change(leader, true))
		leader_begin(leader, can_vote ? CHANGE_KIND_NORMAL : CHANGE_KIND_REPAIR,
			&same, voters_reachable_count(voters));
}

/* --- following the leader --- */

/* The leader tells its list to every member, unless it has missed the decision and
 * takes another voter for the leader. */
static void
remind(struct leader *leader, const struct member *to)
{
	if (leader->led_by == to->start &&
		list_id_equal(leader->led_list, leader->voters->list.id)) {
		leader->remind_at_us = 0;
		leader->is_new = false;
		return;
	}
	if (!leader_has_come(leader, leader->remind_at_us))
		return;
	if (leader->remind_at_us != 0)
		voters_tell(leader->voters, to->short_id, true);
	leader->remind_at_us = leader_now_us(leader) + REPORT_INTERVAL_US;
	leader_look_at(leader, leader->remind_at_us);
}

/* The leader learns of new starts by itself, but not of a disk that begins to fail. */
static void
report(struct leader *leader, const struct member *to)
{
	struct voters *voters = leader->voters;
	uint64_t self = leader_host(leader)->members->self->short_id;
	bool is_voter = voter_list_find(&voters->list, self) != NULL;

	if (to == NULL)
		return;
	if (is_voter || leader->is_new)
		remind(leader, to);
	if (!is_voter ||
		(voters_has_vote(voters, &voters->list) && !voters->post->is_failing) ||
		!leader_has_come(leader, leader->report_at_us))
		return;
	leader->report_at_us = leader_now_us(leader) + REPORT_INTERVAL_US;
	leader_look_at(leader, leader->report_at_us);
	voters_tell(voters, to->short_id, false);
}

/* --- from outside --- */

/* The voters may all have moved to the rival list without retiring this one. Nobody
 * leads it then, and the rival would try for ever to merge into it. */
static void
question_voters(struct leader *leader)
{
	struct voters *voters = leader->voters;

	if (!voters_has_rival(voters) || leader_now_us(leader) < leader->question_at_us)
		return;
	leader->question_at_us = leader_now_us(leader) + QUESTION_INTERVAL_US;
	for (size_t i = 0; i < voters->list.count; i++)
		if (!voters->is_foreign[i] &&
			voters_state_of(voters, &voters->list.voters[i]) !=
				VOTER_ABSENT)
			voters_tell(voters, voters->list.voters[i].member, true);
}

void
leader_receive(struct leader *leader, const struct member *member,
	const struct message *message)
{
	const struct member *first = find_leader(leader);

	if (first != NULL && member == first) {
		leader->led_by = member->start;
		leader->led_list = message->voters.list.id;
	}
	leader->is_changed |= survey_receive(&leader->survey, member, message);
	if (message->voters.wants_reply)
		question_voters(leader);
}

void
leader_yield(struct leader *leader, const struct member *coordinator)
{
	if (coordinator == leader_host(leader)->members->self)
		return;
	leader->yielded_us = leader_now_us(leader);
	leader_look_at(leader, leader->yielded_us + TURN_AFTER_FAILURE_US);
}

bool
leader_expects_voters(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = leader_host(leader)->members;
	size_t count = voters_present_count(voters, &voters->list);

	return voters->host->settings->keeps && voters->list.count != 0 &&
	       members->live_count > 1 && count < members->live_count &&
	       voters->list.count < WIRE_VOTER_COUNT_MAX &&
	       (have_members_changed(leader) ||
		       leader_now_us(leader) <
			       leader->members_changed_us + ADMISSION_US);
}

/* Returns whether this node has a role that needs the survey. */
static bool
act(struct leader *leader)
{
	const struct quorum_host *host = leader_host(leader);
	const struct member *first = find_leader(leader);

	if (host->self->is_leaving) {
		if (host->self->is_detained)
			handover_act(leader);
		return host->self->is_detained;
	}
	if (leader->voters->list.count == 0)
		return false;
	if (override_act(leader))
		return true;
	if (leader->voters->accepted_ballot != 0 &&
		leader_has_come(leader, leader->voters->frozen_until_us)) {
		recover(leader);
		return true;
	}
	if (first == host->members->self) {
		lead(leader);
		return true;
	}
	leader->imperfect_us = 0;
	report(leader, first);
	return leader->voters->accepted_ballot != 0 || turn_act(leader, first);
}

static uint64_t
look_due_us(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	uint64_t soon_us = leader->looked_us + LOOK_INTERVAL_US;

	if (soon_us < leader->at_us &&
		(leader->is_changed || leader->voters_version != voters->version ||
			leader_host(leader)->self->has_clone ||
			have_members_changed(leader)))
		return soon_us > leader_now_us(leader) ? soon_us
						       : leader_now_us(leader);
	return leader->at_us;
}

static void
note_loss(struct leader *leader)
{
	const struct voters *voters = leader->voters;

	if (voters->list.count == 0 ||
		(!leader_lacks_quorum(leader) &&
			voters_usable_count(voters) >=
				voter_list_majority(&voters->list)))
		leader->lost_us = 0;
	else if (leader->lost_us == 0)
		leader->lost_us = leader_now_us(leader);
}

void
leader_tick(struct leader *leader)
{
	const struct members *members = leader_host(leader)->members;

	change_tick(&leader->change);
	if (leader_now_us(leader) < look_due_us(leader))
		return;
	voters_update(leader->voters);
	if (have_members_changed(leader))
		leader->members_changed_us = leader_now_us(leader);
	leader->members_version = members->version + members->remembered.version;
	leader->voters_version = leader->voters->version;
	leader->candidacy = voters_candidacy(leader->voters);
	leader->is_synced = readiness_is_synced(leader_host(leader)->readiness);
	leader->is_changed = false;
	leader->looked_us = leader_now_us(leader);
	leader->at_us = DEADLINE_NONE;
	if (!act(leader))
		survey_stop(&leader->survey);
	note_loss(leader);
}

uint64_t
leader_deadline(const struct leader *leader)
{
	uint64_t look_us = look_due_us(leader);
	uint64_t change_us = change_deadline(&leader->change);

	return look_us < change_us ? look_us : change_us;
}
