/* SPDX-License-Identifier: MIT */
#include "gossip/settle/leader.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/self.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/settle/post.h"
#include "gossip/settle/selection.h"
#include "gossip/settle/voters.h"
#include "gossip/state/readiness.h"
#include "gossip/types.h"
#include "wire/limits.h"

/* A look may take time in proportion to the members. */
#define LOOK_INTERVAL_US (5 * MS_US)

/* Each member gives those with lower ids so long to found the first list, and requests
 * wait for that list for so long. */
#define FOUNDING_TURN_US (100 * MS_US)
#define FOUNDING_WAIT_US (2 * SECOND_US)
#define FOUNDING_RESPONSE_COUNT 4

/* How long a voter may be absent, as for a restart; and how long zones must be stable.
 */
#define REPLACE_AFTER_US (2 * SECOND_US)
#define SPREAD_AFTER_US (10 * SECOND_US)

/* How long an urgent change waits for the replies to a survey. */
#define SURVEY_US (300 * MS_US)

/* Voters that are stopped together see that before they hand over to each other. */
#define LEAVING_PAUSE_US (100 * MS_US)

#define RETRY_FIRST_US (20 * MS_US)
#define RETRY_URGENT_US (1 * SECOND_US)
#define RETRY_LAST_US (60 * SECOND_US)

/* How long it usually takes at most until a new member votes. */
#define ADMISSION_US (1 * SECOND_US)

#define REPORT_INTERVAL_US (5 * SECOND_US)
#define QUESTION_INTERVAL_US (1 * SECOND_US)

static const struct quorum_host *
host_of(const struct leader *leader)
{
	return leader->voters->host;
}

static uint64_t
now_us(const struct leader *leader)
{
	return host_of(leader)->now->mono_us;
}

/* Returns how long the farthest member may take to respond; 0 on a local network. */
static uint64_t
response_us(const struct leader *leader)
{
	return members_response_time_us(host_of(leader)->members, NULL, now_us(leader));
}

static void
look_at(struct leader *leader, uint64_t at_us)
{
	if (at_us < leader->at_us)
		leader->at_us = at_us;
}

/* Returns whether that time has come, and plans a look for it otherwise. */
static bool
has_come(struct leader *leader, uint64_t at_us)
{
	if (now_us(leader) < at_us)
		look_at(leader, at_us);
	return now_us(leader) >= at_us;
}

/* Since the last look. */
static bool
have_members_changed(const struct leader *leader)
{
	const struct members *members = host_of(leader)->members;

	return leader->members_version !=
		       members->version + members->remembered.version ||
	       leader->candidacy != voters_candidacy(leader->voters);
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

/* Whether no change is running, here or elsewhere, and the last failure is long enough
 * ago. The pause is short if the quorum depends on it, or the members have changed. */
static bool
may_change(struct leader *leader, bool is_urgent)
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
	/* Writes and renewals need their turn between changes. */
	if (!is_urgent && pause_us < change->frozen_us)
		pause_us = change->frozen_us;
	return has_come(leader, leader->voters->frozen_until_us) &&
	       has_come(leader, change->ended_us + pause_us);
}

static void
begin(struct leader *leader, enum change_kind kind, const struct voter_list *next,
	size_t source_count)
{
	uint64_t void_ballot = 0;

	if (kind == CHANGE_KIND_OVERRIDE)
		void_ballot = UINT64_MAX;
	else if (kind != CHANGE_KIND_NORMAL && survey_is_stranded(&leader->survey))
		void_ballot = leader->voters->accepted_ballot;
	leader->retry_jitter = prng_next(host_of(leader)->prng);
	leader->imperfect_us = 0;
	change_begin(&leader->change, kind, next, source_count, void_ballot);
	leader->is_changed = true;
}

static void
survey(struct leader *leader)
{
	look_at(leader, survey_run(&leader->survey));
}

static bool
has_surveyed(struct leader *leader)
{
	survey(leader);
	return leader->survey.open_count == 0 ||
	       has_come(leader,
		       leader->survey.began_us + SURVEY_US + response_us(leader));
}

/* --- the first list --- */

static bool
is_whole(const struct leader *leader)
{
	const struct members *members = host_of(leader)->members;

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
	const struct members *members = host_of(leader)->members;
	uint64_t at_us = leader->whole_us > leader->yielded_us ? leader->whole_us
							       : leader->yielded_us;

	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i]->short_id < members->self->short_id)
			at_us += FOUNDING_TURN_US + members->live[i]->rtt_us;
	return at_us;
}

/* One voter is a single point of failure, which a majority of the members is not. So it
 * needs an operator who has chosen that with node.voter. */
static bool
may_vote_alone(const struct leader *leader)
{
	const struct quorum_host *host = host_of(leader);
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

/* Returns whether this node acts as the founder. */
static bool
found(struct leader *leader)
{
	const struct members *members = host_of(leader)->members;
	const struct member *founder = members_find_start(members, leader->founder);
	bool has_accepted = leader->voters->accepted_ballot != 0;
	struct voter_list next;

	if (!is_whole(leader)) {
		leader->whole_us = leader->voters->founding_until_us = 0;
		return false;
	}
	if (leader->whole_us == 0) {
		leader->whole_us = now_us(leader);
		leader->voters->founding_until_us =
			now_us(leader) + FOUNDING_WAIT_US +
			FOUNDING_RESPONSE_COUNT * response_us(leader);
	}
	if (!has_accepted && (voters_candidacy(leader->voters) == CANDIDACY_NEVER ||
				     (founder != NULL && member_is_live(founder))))
		return false;
	if (!has_come(leader, turn_us(leader)))
		return false;
	survey(leader);
	/* Two voters need each other, whereas three members tolerate a failure. */
	if (leader->survey.later_count > 0 &&
		!has_come(leader, leader->whole_us + FOUNDING_WAIT_US / 2))
		return true;
	if (leader->survey.open_count == 0 && may_change(leader, has_accepted) &&
		selection_propose(&leader->survey, SELECTION_SHRINK, &next) &&
		(next.count > 1 || (next.count == 1 && may_vote_alone(leader))))
		begin(leader, CHANGE_KIND_FIRST, &next, 0);
	return true;
}

/* --- leading a list --- */

static const struct member *
find_leader(const struct leader *leader)
{
	const struct voter_list *list = &leader->voters->list;

	for (size_t i = 0; i < list->count; i++) {
		const struct member *member =
			members_find(host_of(leader)->members, list->voters[i].member);

		if (member != NULL && member_is_live(member) &&
			!leader->voters->is_foreign[i] &&
			member->features >= WIRE_FEATURES_VOTERS)
			return member;
	}
	return NULL;
}

static bool
has_name_replied(const struct leader *leader, const char *name)
{
	const struct members *members = host_of(leader)->members;

	for (size_t i = 0; i < members->live_count; i++)
		if (strcmp(members->live[i]->name, name) == 0 &&
			survey_look(&leader->survey, members->live[i]).is_known)
			return true;
	return false;
}

/* How many voters can take part in a forced change: the live ones, with or without a
 * vote, unless they have another lineage. */
static size_t
reachable_count(const struct voters *voters)
{
	size_t count = 0;

	for (size_t i = 0; i < voters->list.count; i++)
		count += !voters->is_foreign[i] &&
			 voters_state_of(voters, &voters->list.voters[i]) !=
				 VOTER_ABSENT;
	return count;
}

/* The host of each voter has to be live. A host that was reinstalled has a new id, and
 * only its name says that the old one is gone. So those must not be a majority, and
 * must have replied to the survey: they may know a later list. */
static bool
can_repair(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = host_of(leader)->members;
	size_t count = 0;

	/* A restored backup may have a list that its peers have long replaced. */
	if (!readiness_is_synced(host_of(leader)->readiness) ||
		(members->live_count == 1 && remembered_sought_count(members) > 0))
		return false;
	for (size_t i = 0; i < voters->list.count; i++)
		if (voters_state_of(voters, &voters->list.voters[i]) != VOTER_ABSENT)
			count++;
		else if (!has_name_replied(leader, voters->seats[i].name))
			return false;
	return 2 * count >= voters->list.count && reachable_count(voters) > 0;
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
		leader->imperfect_us = now_us(leader);
	if (has_come(leader, leader->imperfect_us + REPLACE_AFTER_US))
		level = has_come(leader, leader->imperfect_us + SPREAD_AFTER_US)
				? SELECTION_SPREAD
				: SELECTION_REPLACE;
	if (selection_propose(&leader->survey, level, &next) && next.count > 0 &&
		may_change(leader, false))
		begin(leader, CHANGE_KIND_NORMAL, &next, 0);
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

	survey(leader);
	if (!voters_have_majority(voters, &voters->list)) {
		if (can_repair(leader) && has_surveyed(leader) &&
			selection_propose(&leader->survey, SELECTION_REPLACE, &next) &&
			voters_have_majority(voters, &next) &&
			may_change(leader, !is_blocked(leader)))
			begin(leader, CHANGE_KIND_REPAIR, &next,
				reachable_count(voters));
	} else if (voters_has_rival(voters)) {
		/* The older list stays as it is meanwhile, to take the copy. */
		look_at(leader, voters->rival_until_us);
		if (voters->rival.id.lineage < voters->list.id.lineage &&
			may_change(leader, true))
			begin(leader, CHANGE_KIND_NORMAL, &voters->rival, 0);
	} else if (readiness_is_synced(host_of(leader)->readiness)) {
		improve(leader);
	}
}

/* The accepted list can never have a quorum if its hosts are live and have lost their
 * votes. All live voters then repair the old one. */
static void
abandon(struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct survey *survey = &leader->survey;
	struct voter_list next;

	if (survey_count(survey, &voters->accepted, VOTER_ABSENT) > 0 ||
		!has_surveyed(leader))
		return;
	(void)selection_propose(survey, SELECTION_REPLACE, &next);
	if (voters_have_majority(voters, &next) && may_change(leader, true))
		begin(leader, CHANGE_KIND_REPAIR, &next, reachable_count(voters));
}

/* This node has accepted a list, and stays frozen until some list is decided. */
static void
recover(struct leader *leader)
{
	const struct voters *voters = leader->voters;
	struct voter_list same = voters->list;
	bool can_vote = voters_have_majority(voters, &voters->list);

	same.id = (struct list_id){0};
	survey(leader);
	if (!can_vote && !can_repair(leader))
		return;
	if (survey_is_stranded(&leader->survey))
		abandon(leader);
	else if (may_change(leader, true))
		begin(leader, can_vote ? CHANGE_KIND_NORMAL : CHANGE_KIND_REPAIR, &same,
			reachable_count(voters));
}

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
	if (!has_come(leader, leader->remind_at_us))
		return;
	if (leader->remind_at_us != 0)
		voters_tell(leader->voters, to->short_id, true);
	leader->remind_at_us = now_us(leader) + REPORT_INTERVAL_US;
	look_at(leader, leader->remind_at_us);
}

/* The leader learns of new starts by itself, but not of a disk that begins to fail. */
static void
report(struct leader *leader, const struct member *to)
{
	struct voters *voters = leader->voters;
	uint64_t self = host_of(leader)->members->self->short_id;
	bool is_voter = voter_list_find(&voters->list, self) != NULL;

	if (to == NULL)
		return;
	if (is_voter || leader->is_new)
		remind(leader, to);
	if (!is_voter ||
		(voters_has_vote(voters, &voters->list) && !voters->post->is_failing) ||
		!has_come(leader, leader->report_at_us))
		return;
	leader->report_at_us = now_us(leader) + REPORT_INTERVAL_US;
	look_at(leader, leader->report_at_us);
	voters_tell(voters, to->short_id, false);
}

/* --- leaving --- */

/* Whether the voters that stay lack a majority, and have one with those that leave. */
static bool
is_needed(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = host_of(leader)->members;
	size_t count = voters_present_count(voters, &voters->list);

	if (!voters_has_vote(voters, &voters->list) || members->live_count == 0 ||
		voters_have_majority(voters, &voters->list))
		return false;
	for (size_t i = 0; i < voters->list.count; i++) {
		const struct member *member =
			members_find(members, voters->list.voters[i].member);

		count += member != NULL && change_is_leaving(&leader->change, member);
	}
	return count >= voter_list_majority(&voters->list);
}

/* A goodbye goes to live members only, but a voter that is leaving too must not hand
 * over to this node. */
static void
tell_leavers(const struct leader *leader)
{
	const struct quorum_host *host = host_of(leader);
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

static void
leave(struct leader *leader)
{
	struct self *self = host_of(leader)->self;
	bool is_done = !is_needed(leader) && leader->change.stage != CHANGE_DECIDING;
	struct voter_list next;

	/* Others that leave at the same time are known once they have been told. */
	if (has_come(leader, leader->leaving_us + LEAVING_US) ||
		(is_done && self->tell_at_us == DEADLINE_NONE)) {
		self_dismiss(self);
		return;
	}
	look_at(leader, now_us(leader) + LOOK_INTERVAL_US);
	if (!is_needed(leader) || !has_surveyed(leader) ||
		!has_come(leader, leader->leaving_us + LEAVING_PAUSE_US))
		return;
	if (selection_propose(&leader->survey, SELECTION_SHRINK, &next) &&
		next.count > 0 && may_change(leader, true))
		begin(leader, CHANGE_KIND_NORMAL, &next, 0);
}

void
leader_leave(struct leader *leader)
{
	struct self *self = host_of(leader)->self;

	if (self->is_leaving)
		return;
	self->is_detained = !self->keeps_vote &&
			    voters_has_vote(leader->voters, &leader->voters->list);
	leader->leaving_us = now_us(leader);
	self_leave(self, *host_of(leader)->now);
	if (self->is_detained || self->keeps_vote)
		tell_leavers(leader);
}

/* --- the operator's override --- */

/* Returns whether an override is necessary and possible, and how many voters it takes.
 */
static bool
can_override(const struct leader *leader, size_t *ret_count)
{
	const struct voters *voters = leader->voters;
	const struct voter_list *list = &voters->list;
	size_t count = 0;

	if (list->count == 0 || (voters_have_majority(voters, list) &&
					!survey_is_stranded(&leader->survey)))
		return false;
	for (size_t i = 0; i < list->count; i++)
		count += !voters->is_foreign[i] &&
			 !voters_is_forgotten(voters, list->voters[i].member);
	*ret_count = count == 0 ? 0 : count / 2 + 1;
	return reachable_count(voters) >= *ret_count;
}

static bool
is_called(const struct voters *voters, const struct voter *voter, struct bytes text)
{
	const struct voter *listed = voter_list_find(&voters->list, voter->member);
	char id[2 * WIRE_SHORT_ID_SIZE + 1];

	for (size_t i = 0; i < WIRE_SHORT_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x",
			(unsigned)(voter->member >> 8 * i & 0xff));
	return bytes_has_prefix(text, bytes_of_string(id)) ||
	       (listed != NULL &&
		       bytes_equal(
			       text, bytes_of_string(
					     voters->seats[listed - voters->list.voters]
						     .name)));
}

static bool
names_absent(
	const struct voters *voters, const struct voter_list *list, struct bytes text)
{
	for (size_t i = 0; i < list->count; i++)
		if (is_called(voters, &list->voters[i], text) &&
			voters_state_of(voters, &list->voters[i]) == VOTER_ABSENT)
			return true;
	return false;
}

bool
leader_forget(struct leader *leader, struct bytes text)
{
	const struct voters *voters = leader->voters;
	bool is_voter = names_absent(voters, &voters->list, text) ||
			names_absent(voters, &voters->accepted, text);
	size_t count;

	if (is_voter && can_override(leader, &count)) {
		leader->overridden = voters->list.id;
		leader->is_changed = true;
	}
	return is_voter;
}

bool
leader_is_overriding(const struct leader *leader)
{
	return leader->overridden.epoch != 0 &&
	       list_id_equal(leader->overridden, leader->voters->list.id);
}

/* Returns whether the override still stands. */
static bool
override(struct leader *leader)
{
	struct voter_list next;
	size_t count;

	if (!leader_is_overriding(leader) || !can_override(leader, &count)) {
		leader->overridden = (struct list_id){0};
		return false;
	}
	if (has_surveyed(leader) && may_change(leader, true)) {
		(void)selection_propose(&leader->survey, SELECTION_SHRINK, &next);
		begin(leader, CHANGE_KIND_OVERRIDE, &next, count);
	}
	return true;
}

/* --- from outside --- */

/* The voters may all have moved to the rival list without retiring this one. Nobody
 * leads it then, and the rival would try for ever to merge into it. */
static void
question_voters(struct leader *leader)
{
	struct voters *voters = leader->voters;

	if (!voters_has_rival(voters) || now_us(leader) < leader->question_at_us)
		return;
	leader->question_at_us = now_us(leader) + QUESTION_INTERVAL_US;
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

	if (message->voters.wants_reply && message->voters.list.count == 0 &&
		member->short_id < host_of(leader)->members->self->short_id)
		leader->founder = member->start;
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
	if (coordinator != host_of(leader)->members->self)
		leader->yielded_us = now_us(leader);
}

bool
leader_expects_voters(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	const struct members *members = host_of(leader)->members;
	size_t count = voters_present_count(voters, &voters->list);

	return voters->vote != 0 && !voters->is_mixed && members->live_count > 1 &&
	       count < members->live_count &&
	       voters->list.count < WIRE_VOTER_COUNT_MAX &&
	       (have_members_changed(leader) ||
		       now_us(leader) < leader->members_changed_us + ADMISSION_US);
}

/* Returns whether this node has a role that needs the survey. */
static bool
act(struct leader *leader)
{
	const struct quorum_host *host = host_of(leader);
	const struct member *first = find_leader(leader);

	if (host->self->is_leaving) {
		if (host->self->is_detained)
			leave(leader);
		return host->self->is_detained;
	}
	if (leader->voters->list.count == 0)
		return found(leader);
	leader->whole_us = 0;
	if (override(leader))
		return true;
	if (leader->voters->accepted_ballot != 0 &&
		has_come(leader, leader->voters->frozen_until_us))
		recover(leader);
	else if (first == host->members->self)
		lead(leader);
	else
		report(leader, first);
	return first == host->members->self || leader->voters->accepted_ballot != 0;
}

static uint64_t
look_due_us(const struct leader *leader)
{
	const struct voters *voters = leader->voters;
	uint64_t soon_us = leader->looked_us + LOOK_INTERVAL_US;

	/* A node without storage only ever coordinates an override. */
	if (voters->vote == 0 && voters->list.count == 0)
		return DEADLINE_NONE;
	if (soon_us < leader->at_us &&
		(leader->is_changed || leader->voters_version != voters->version ||
			have_members_changed(leader)))
		return soon_us > now_us(leader) ? soon_us : now_us(leader);
	return leader->at_us;
}

static void
note_loss(struct leader *leader)
{
	const struct voters *voters = leader->voters;

	if (voters->list.count == 0 || (voters_have_majority(voters, &voters->list) &&
					       !survey_is_stranded(&leader->survey)))
		leader->lost_us = 0;
	else if (leader->lost_us == 0)
		leader->lost_us = now_us(leader);
}

void
leader_tick(struct leader *leader)
{
	const struct members *members = host_of(leader)->members;

	change_tick(&leader->change);
	if (now_us(leader) < look_due_us(leader))
		return;
	voters_update(leader->voters);
	if (have_members_changed(leader))
		leader->members_changed_us = now_us(leader);
	leader->members_version = members->version + members->remembered.version;
	leader->voters_version = leader->voters->version;
	leader->candidacy = voters_candidacy(leader->voters);
	leader->is_changed = false;
	leader->looked_us = now_us(leader);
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
