/* SPDX-License-Identifier: MIT */
#include "gossip/settle/survey.h"

#include "base/backoff.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/settings.h"
#include "gossip/settle/impairment.h"
#include "gossip/sync/pull.h"

#define AGAIN_FIRST_US (10 * MS_US)
#define AGAIN_LAST_US (30 * SECOND_US)

/* Keeps the rivalry of two lists known to both; see voters_has_rival(). */
#define RIVAL_AGAIN_US (1 * SECOND_US)

/* A lossy node needs many attempts until a member has its list. */
#define LOSSY_AGAIN_US (250 * MS_US)
#define LOSSY_AGAIN_COUNT 48

#define CONNECT_INTERVAL_US (5 * SECOND_US)

/* So many members are asked at a time. */
#define BATCH_COUNT 64
#define BATCH_INTERVAL_US (20 * MS_US)

/* What is known of one start of a member. */
struct standing {
	uint64_t start;
	struct candidate candidate;
	uint64_t replied_us;
	struct list_id list; /* that it has */
	bool has_quorum;
	struct list_id told; /* the list that it was last told, */
	uint64_t told_us;
	uint64_t told_count; /* and how often */
};

void
survey_init(struct survey *survey, struct voters *voters)
{
	*survey = (struct survey){.voters = voters};
	table_init(&survey->by_member);
	table_set_seed(&survey->by_member, voters->host->settings->identity.start);
}

void
survey_fini(struct survey *survey)
{
	table_fini_values(&survey->by_member);
}

void
survey_stop(struct survey *survey)
{
	if (survey->began_us == 0)
		return;
	survey_fini(survey);
	survey_init(survey, survey->voters);
}

static struct standing *
find(const struct survey *survey, const struct member *member)
{
	struct standing *standing = table_find(&survey->by_member, member->short_id);

	return standing != NULL && standing->start == member->start ? standing : NULL;
}

static struct standing *
provide(struct survey *survey, const struct member *member)
{
	struct standing *standing = table_find(&survey->by_member, member->short_id);

	if (standing == NULL) {
		standing = mem_new(sizeof(*standing));
		table_put(&survey->by_member, member->short_id, standing);
	}
	/* One that has stopped responding since its reply is asked again. */
	if (standing->start != member->start ||
		(standing->candidate.is_known && member->is_unanswered &&
			member->failed_us > standing->replied_us))
		*standing = (struct standing){.start = member->start};
	return standing;
}

/* Without a majority no merge can begin, and that may last for days. */
static bool
may_merge(const struct voters *voters)
{
	return voters->accepted.count > 0 ||
	       voters_have_majority(voters, &voters->list);
}

static uint64_t
due_us(const struct survey *survey, const struct member *member,
	struct standing *standing)
{
	const struct quorum_host *host = survey->voters->host;
	struct list_id own = survey->voters->list.id;
	bool is_rival = standing->has_quorum && standing->list.lineage != own.lineage &&
			may_merge(survey->voters);
	uint64_t last_us = is_rival ? RIVAL_AGAIN_US : AGAIN_LAST_US;

	if (standing->candidate.is_known && list_id_equal(standing->list, own) &&
		standing->candidate.candidacy != CANDIDACY_LATER)
		return DEADLINE_NONE;
	if (!list_id_equal(standing->told, own))
		standing->told_count = 0;
	if (standing->told_count == 0)
		return 0;
	if (standing->told_count < LOSSY_AGAIN_COUNT &&
		impairment_may_be_own(survey->voters))
		last_us = LOSSY_AGAIN_US;
	return standing->told_us + 2 * member->rtt_us +
	       mass_join_delay_us(host->members, host->now->mono_us) +
	       backoff_us(AGAIN_FIRST_US, last_us, standing->told_count - 1);
}

/* A member that took no stream cannot become a voter, and in an idle cluster nothing
 * else would try it again. Returns when to run again. */
static uint64_t
retry_stream(struct survey *survey)
{
	const struct voters *voters = survey->voters;
	const struct quorum_host *host = voters->host;
	struct member *chosen = NULL;
	size_t count = 0;

	if (voters_present_count(voters, &voters->list) == WIRE_VOTER_COUNT_MAX)
		return DEADLINE_NONE;
	for (size_t i = 0; i < host->members->live_count; i++) {
		struct member *member = host->members->live[i];

		if (member->no_streams &&
			survey_look(survey, member).candidacy == CANDIDACY_READY &&
			prng_below(host->prng, ++count) == 0)
			chosen = member;
	}
	if (chosen == NULL)
		return DEADLINE_NONE;
	if (host->now->mono_us >= survey->connect_at_us) {
		survey->connect_at_us = host->now->mono_us + CONNECT_INTERVAL_US;
		(void)pull_since(
			host->exchanges, chosen, host->now->mono_us - 1, false);
	}
	return survey->connect_at_us;
}

uint64_t
survey_run(struct survey *survey)
{
	const struct members *members = survey->voters->host->members;
	uint64_t now_us = survey->voters->host->now->mono_us;
	uint64_t next_us = retry_stream(survey);
	size_t left = BATCH_COUNT;

	/* Most entries are of members that have gone. */
	if (table_count(&survey->by_member) > 2 * members->count + BATCH_COUNT)
		survey_stop(survey);
	if (survey->began_us == 0)
		survey->began_us = now_us;
	survey->open_count = 0;
	for (size_t i = 0; i < members->live_count; i++) {
		const struct member *member = members->live[i];
		struct standing *standing;
		uint64_t at_us;

		if (member == members->self)
			continue;
		standing = provide(survey, member);
		survey->open_count += !standing->candidate.is_known;
		if (due_us(survey, member, standing) <= now_us && left > 0) {
			left--;
			voters_tell(survey->voters, member->short_id, true);
			standing->told = survey->voters->list.id;
			standing->told_us = now_us;
			standing->told_count++;
		}
		at_us = due_us(survey, member, standing);
		if (at_us <= now_us)
			at_us = now_us + BATCH_INTERVAL_US;
		if (at_us < next_us)
			next_us = at_us;
	}
	return next_us;
}

/* Whether a member that had this list has gone over to a rival. */
static bool
has_defected(
	const struct voters *voters, const struct standing *standing, struct list_id id)
{
	return standing->candidate.is_known &&
	       list_id_equal(standing->list, voters->list.id) && id.epoch != 0 &&
	       id.lineage != voters->list.id.lineage;
}

bool
survey_receive(struct survey *survey, const struct member *member,
	const struct message *message)
{
	struct standing *standing = find(survey, member);
	struct candidate before;
	bool is_same_list;

	if (standing == NULL)
		return false;
	/* Others may have done so too, and the voters of the rival have to be found. */
	if (has_defected(survey->voters, standing, message->voters.list.id)) {
		survey_stop(survey);
		return true;
	}
	before = standing->candidate;
	is_same_list = list_id_equal(standing->list, message->voters.list.id);
	standing->candidate = (struct candidate){
		.is_known = true,
		.candidacy = message->voters.candidacy,
		.vote = message->voters.vote,
	};
	if (message->voters.vote == 0)
		standing->candidate.candidacy = CANDIDACY_NEVER;
	if (!message->voters.wants_reply)
		standing->replied_us = survey->voters->host->now->mono_us;
	standing->list = message->voters.list.id;
	standing->has_quorum = message->voters.has_quorum;
	return !is_same_list || !before.is_known ||
	       before.vote != message->voters.vote ||
	       before.candidacy != standing->candidate.candidacy;
}

struct candidate
survey_look(const struct survey *survey, const struct member *member)
{
	const struct voters *voters = survey->voters;
	const struct standing *standing = find(survey, member);
	struct candidate candidate = {0};

	if (member == voters->host->members->self)
		return (struct candidate){true, voters_candidacy(voters), voters->vote};
	if (standing == NULL)
		return candidate;
	candidate = standing->candidate;
	if (candidate.candidacy == CANDIDACY_READY && standing->list.epoch != 0 &&
		standing->list.lineage != voters->list.id.lineage)
		candidate.candidacy = CANDIDACY_LATER;
	return candidate;
}

enum voter_state
survey_state_of(const struct survey *survey, const struct voter *voter)
{
	enum voter_state state = voters_state_of(survey->voters, voter);
	struct candidate candidate;

	if (state != VOTER_PRESENT)
		return state;
	candidate = survey_look(
		survey, members_find(survey->voters->host->members, voter->member));
	return candidate.is_known && candidate.vote != voter->vote ? VOTER_VOID
								   : VOTER_PRESENT;
}

size_t
survey_count(const struct survey *survey, const struct voter_list *list,
	enum voter_state state)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += survey_state_of(survey, &list->voters[i]) == state;
	return count;
}

bool
survey_is_stranded(const struct survey *survey)
{
	const struct voters *voters = survey->voters;
	const struct voter_list *accepted = &voters->accepted;

	return accepted->count > 0 && !voters_rival_succeeds(voters, accepted->id) &&
	       survey_count(survey, accepted, VOTER_PRESENT) <
		       voter_list_majority(accepted);
}
