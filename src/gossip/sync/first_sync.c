/* SPDX-License-Identifier: MIT */
#include "gossip/sync/first_sync.h"

#include <assert.h>

#include "base/heap.h"
#include "base/min_max.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/probe_time.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/suspicion.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/store.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/sync/sync_member.h"
#include "wire/member_info.h"

/* How often to look for a synced member, and how long after the start this node can
 * become synced without one. */
#define SYNC_INTERVAL_US (100 * MS_US)
#define SYNC_FIRST_US (5 * SECOND_US)

/* How long a majority waits for members that were gone before the start. */
#define GONE_US (1 * SECOND_US)

/* On a long link it takes so many round trips until all who start together have met. */
#define SYNC_FIRST_ROUND_TRIP_COUNT 10

/* The same for the response time in a mass join. */
#define MASS_JOIN_WAIT_COUNT 5

/* How long to wait for another node to collect the states: so long, and some more for
 * each member. That node may be unable to finish. */
#define LEADER_TIME_US (30 * SECOND_US)
#define LEADER_TIME_EACH_US (1 * SECOND_US)

/* A member that this node waits for is probed after so long without a packet from it.
 * It is passed over when it has been a suspect for as long, and for another probe. */
#define SILENCE_US (1 * SECOND_US)

/* How many waiting members a node tells that it is synced. These tell the others. */
#define WAKE_COUNT_MAX 16

/* How often a load balancer is dialled in the first seconds. */
#define REDIAL_INTERVAL_US (200 * MS_US)

static uint64_t
now_us(const struct first_sync *first)
{
	return first->exchanges->host.now->mono_us;
}

/* Returns whether there were other nodes before this start. */
static bool
had_peers(const struct first_sync *first)
{
	return first->seeds->is_restored ||
	       remembered_sought_count(first->members) != 0;
}

/* --- the start --- */

/* A state of 0.1 or 0.2 counts as initialized if it holds anything. One that 0.7 has
 * bootstrapped by itself does not if it has been given seeds since, and has no keys. */
static enum init_state
stored_init(const struct first_sync *first)
{
	const struct settings *settings = first->settings;
	const struct store *store = first->exchanges->host.store;

	if (settings->is_provisional && settings->seed_count != 0 &&
		!store_has_shared_keys(store))
		return INIT_NONE;
	if (settings->init != INIT_UNRECORDED)
		return settings->init;
	if (first->seeds->is_restored)
		return INIT_JOINED;
	return store->live_count[SPACE_KEYS] + store->tombstones.count != 0 ? INIT_LOCAL
									    : INIT_NONE;
}

void
first_sync_begin(struct first_sync *first)
{
	first->members_version = first->members->version;
	readiness_begin(first->readiness, stored_init(first),
		first->settings->seed_count == 0 && !had_peers(first));
	if (readiness_is_initialized(first->readiness))
		remembered_activate(first->members);
}

void
first_sync_init(struct first_sync *first, const struct settings *settings,
	struct exchanges *exchanges, struct seeds *seeds)
{
	*first = (struct first_sync){
		.settings = settings,
		.readiness = exchanges->host.readiness,
		.members = exchanges->host.members,
		.exchanges = exchanges,
		.seeds = seeds,
		.start_us = exchanges->host.now->mono_us,
		.looked_us = exchanges->host.now->mono_us,
	};
	/* These depend on the members and keys that are restored next. */
	if (settings->init != INIT_NONE && !settings->is_provisional)
		first_sync_begin(first);
}

/* --- becoming synced --- */

/* The members that answer. */
struct survey {
	size_t count;
	size_t waiting_count; /* that are uninitialized */
	size_t unknown_count; /* that have not said so; only while this node is */
	/* Any that is, if possible one to which streams work; NULL for none, as below.
	 */
	const struct member *synced;
	const struct member *untaken; /* any whose state this node may lack */
	/* Of those that are alive but were never heard, the smallest id. */
	const struct member *unheard;
	/* Of those that are initialized, the smallest id. */
	const struct member *initialized;
};

/* Whether a suspect has ignored another probe. If no other member knows it, as after a
 * reinstall, nobody confirms the suspicion, and its death takes a minute. */
static bool
has_gone_silent(const struct first_sync *first, const struct member *member)
{
	uint64_t probe_us = probes_verify_time_us(
		first->exchanges->host.probes, member, now_us(first));

	return member->state == MEMBER_SUSPECT &&
	       now_us(first) - member->suspicion->start_us > SILENCE_US + probe_us;
}

/* One that has only forwarded records has not said whether it is initialized. */
static bool
has_reported(const struct member *member)
{
	return sync_member_of(member)->agreement_known ||
	       sync_member_of(member)->is_taken;
}

static struct survey
take_survey(const struct first_sync *first)
{
	const struct members *members = first->members;
	struct survey survey = {0};

	for (size_t i = 0; i < members->live_count &&
			   (survey.synced == NULL || survey.synced->fails_streams);
		i++) {
		const struct member *member = members->live[i];
		const struct sync_member *sync = sync_member_of(member);

		if (member != members->self && member->state == MEMBER_ALIVE &&
			member->heard_us == 0 &&
			(survey.unheard == NULL ||
				member->short_id < survey.unheard->short_id))
			survey.unheard = member;
		if (!sync_member_answers(members, member) ||
			has_gone_silent(first, member))
			continue;
		survey.count++;
		if (sync->is_synced &&
			(survey.synced == NULL || !member->fails_streams))
			survey.synced = member;
		if (!sync->is_taken && survey.untaken == NULL)
			survey.untaken = member;
		if (!has_reported(member) &&
			!readiness_is_initialized(first->readiness))
			survey.unknown_count++;
		else if (sync->is_uninitialized)
			survey.waiting_count++;
		else if (survey.initialized == NULL ||
			 member->short_id < survey.initialized->short_id)
			survey.initialized = member;
	}
	return survey;
}

/* In a large cluster, some report is always outstanding. */
static bool
lacks_reports(const struct first_sync *first, const struct survey *survey)
{
	return survey->unknown_count >
	       (first->members->live_count > MASS_JOIN_SMALL_COUNT ? survey->count / 4
								   : 0);
}

static enum sync_state
judge(const struct first_sync *first, const struct survey *survey)
{
	if (first->exchanges->completion.is_rejecting)
		return SYNC_REJECTING;
	if (survey->synced != NULL)
		return SYNC_FETCHING;
	if (readiness_is_initialized(first->readiness))
		return SYNC_COLLECTING;
	if (survey->initialized != NULL || lacks_reports(first, survey))
		return SYNC_FETCHING;
	if (first->readiness->knows_cluster)
		return SYNC_SEEKING;
	return survey->count != 0 || seeds_are_self(first->seeds) ? SYNC_NO_CLUSTER
								  : SYNC_NO_SEED;
}

enum sync_state
first_sync_state(const struct first_sync *first)
{
	struct survey survey;

	if (readiness_is_synced(first->readiness))
		return SYNC_DONE;
	survey = take_survey(first);
	return judge(first, &survey);
}

bool
first_sync_is_stale(const struct first_sync *first)
{
	const struct members *members = first->members;

	for (size_t i = 0; i < members->live_count; i++)
		if (sync_member_answers(first->members, members->live[i]) ||
			sync_member_of(members->live[i])->is_taken)
			return false;
	return readiness_is_synced(first->readiness) &&
	       (members->remembered.count != 0 ||
		       (first->settings->seed_count != 0 &&
			       !seeds_are_self(first->seeds)));
}

/* A member that has left gave all its records to others before. A node that does not
 * collect the states may not have heard the live ones. */
static void
note_missed(struct first_sync *first, bool collects)
{
	const struct members *members = first->members;

	for (size_t i = 0; i < members->count; i++) {
		struct member *member = members->sorted[i];

		sync_member_edit(member)->is_missed =
			member->state == MEMBER_DEAD ||
			(collects && member != members->self &&
				member_is_live(member) &&
				!sync_member_answers(members, member));
	}
}

/* Becomes synced without a synced member. */
static void
become_first(struct first_sync *first)
{
	note_missed(first, true);
	readiness_become_synced(first->readiness);
}

bool
first_sync_is_looking(const struct first_sync *first)
{
	struct survey survey = take_survey(first);

	return !readiness_is_synced(first->readiness) &&
	       (readiness_is_initialized(first->readiness) ||
		       !seeds_are_tried(first->seeds) || lacks_reports(first, &survey));
}

enum err
first_sync_bootstrap(struct first_sync *first)
{
	struct survey survey = take_survey(first);

	if (survey.synced != NULL || survey.initialized != NULL ||
		lacks_reports(first, &survey))
		return ERR_CONFLICT;
	remembered_release(first->members);
	readiness_initialize(first->readiness, INIT_LOCAL);
	remembered_activate(first->members);
	become_first(first);
	outputs_notice(first->exchanges->outputs, NOTICE_BOOTSTRAPPED, "", NULL);
	return ERR_OK;
}

/* A second sync would bring the same records as one that is making progress. */
static void
sync_with(struct first_sync *first, const struct member *member)
{
	if (now_us(first) >= first->exchanges->completion.retry_at_us &&
		now_us(first) >= exchanges_moving_until_us(first->exchanges))
		(void)exchanges_open(first->exchanges, &member->address,
			seeds_symbol_count(first->seeds));
}

/* Nobody else is to be expected by a host that has always been the only one. */
static bool
has_waited(const struct first_sync *first)
{
	uint64_t wait_us =
		max(SYNC_FIRST_ROUND_TRIP_COUNT * seeds_round_trip_us(first->seeds),
			SYNC_FIRST_US) +
		MASS_JOIN_WAIT_COUNT *
			mass_join_delay_us(first->members, now_us(first));

	return now_us(first) - first->start_us >= wait_us ||
	       (!had_peers(first) && seeds_are_self(first->seeds));
}

/* Whether the peer still counts, although its member record has expired. */
static bool
is_unlisted(const struct members *members, const struct remembered_peer *peer)
{
	return peer->state == PEER_MISSING &&
	       members_find(members, short_id_of(peer->id)) == NULL;
}

/* Returns how many nodes have been gone since before the start, and may contact them.
 */
static size_t
visit_gone(struct first_sync *first, bool contacts)
{
	const struct members *members = first->members;
	const struct remembered *list = &members->remembered;
	size_t count = 0;

	for (size_t i = 0; i < members->count; i++) {
		const struct member *member = members->sorted[i];

		if (member_is_live(member) ||
			member->state_version > first->members_version)
			continue;
		if (contacts)
			seeds_try(first->seeds, &member->address, SEED_PEER);
		count++;
	}
	for (size_t i = 0; i < list->count; i++) {
		if (!is_unlisted(members, &list->peers[i]))
			continue;
		if (contacts)
			seeds_try(first->seeds, &list->peers[i].address, SEED_PEER);
		count++;
	}
	return count;
}

/* Returns whether every node that is to be expected has responded, so that a synced
 * member would have been found. A node that has lost its state knows of too few. */
static bool
has_met_all(struct first_sync *first, const struct survey *survey)
{
	const struct members *members = first->members;
	size_t known_count = members->count;

	if (survey->count == 0)
		return false;
	for (size_t i = 0; i < members->remembered.count; i++)
		known_count += is_unlisted(members, &members->remembered.peers[i]);
	if (survey->count + 1 <= known_count / 2)
		return false;
	if (first->tried_gone_us == 0) {
		first->tried_gone_us = now_us(first);
		(void)visit_gone(first, true);
	}
	if (now_us(first) - first->tried_gone_us >= GONE_US)
		known_count -= visit_gone(first, false);
	return survey->count + 1 == known_count &&
	       !seeds_are_pending(first->seeds, now_us(first));
}

/* The probe round may not come to this member for many seconds. */
static void
probe_if_silent(struct first_sync *first, const struct member *member)
{
	if (member->state != MEMBER_ALIVE ||
		now_us(first) - member->heard_us <
			SILENCE_US +
				2 * mass_join_delay_us(first->members, now_us(first)) ||
		now_us(first) < first->probe_at_us)
		return;
	first->probe_at_us = now_us(first) + SILENCE_US;
	probes_start(first->exchanges->host.probes, PROBE_ROUND, member, now_us(first));
}

/* In a large cluster a node hears few members, so many have the smallest id among
 * those. They look for a smaller one, and the node that has none asks everybody. Stored
 * members may all be down, so nobody waits for the outcome. */
static void
probe_unheard(struct first_sync *first, const struct member *smallest)
{
	const struct members *members = first->members;
	struct probes *probes = first->exchanges->host.probes;

	if (smallest == NULL)
		return;
	if (smallest->short_id < members->self->short_id) {
		probes_start(probes, PROBE_MEASURE, smallest, now_us(first));
		return;
	}
	if (now_us(first) < first->ask_at_us)
		return;
	first->ask_at_us = now_us(first) + SILENCE_US;
	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i] != members->self &&
			members->live[i]->heard_us == 0)
			probes_start(
				probes, PROBE_MEASURE, members->live[i], now_us(first));
}

/* Leaves it to the node with the smallest id to collect the states, or does so. */
static void
elect(struct first_sync *first, const struct survey *survey)
{
	const struct member *leader = survey->initialized;
	uint64_t limit_us =
		LEADER_TIME_US + LEADER_TIME_EACH_US * first->members->live_count;

	if (leader != NULL && leader->short_id < first->members->self->short_id &&
		now_us(first) - max(first->start_us, first->uninitialized_us) <
			limit_us) {
		probes_start(first->exchanges->host.probes, PROBE_MEASURE, leader,
			now_us(first));
		probe_if_silent(first, leader);
		/* The leader would take minutes to fetch so many states in turn. */
		if (mass_join_is_assumed(first->members) &&
			!sync_member_of(leader)->is_taken)
			sync_with(first, leader);
		note_missed(first, false);
		return;
	}
	probe_unheard(first, survey->unheard);
	if (!has_waited(first) && !has_met_all(first, survey))
		return;
	first->is_collecting = survey->untaken != NULL;
	if (first->is_collecting) {
		sync_with(first, survey->untaken);
		probe_if_silent(first, survey->untaken);
		return;
	}
	become_first(first);
	outputs_notice(first->exchanges->outputs,
		first_sync_is_stale(first) ? NOTICE_STALE : NOTICE_SYNCED, "", NULL);
}

/* Fetches the state of any initialized member, or finds out whether there is one. */
static void
seek_cluster(struct first_sync *first, const struct survey *survey)
{
	first->uninitialized_us = now_us(first);
	if (survey->initialized != NULL) {
		sync_with(first, survey->initialized);
		return;
	}
	if (survey->waiting_count != 0)
		mass_join_note_waiting(first->members, now_us(first));
	for (size_t i = 0;
		lacks_reports(first, survey) && i < first->members->live_count; i++) {
		const struct member *member = first->members->live[i];

		if (sync_member_answers(first->members, member) &&
			!has_reported(member))
			probes_start(first->exchanges->host.probes, PROBE_MEASURE,
				member, now_us(first));
	}
}

static void
seek_sync(struct first_sync *first)
{
	struct survey survey = take_survey(first);
	bool is_early = now_us(first) - first->start_us < SYNC_FIRST_US;

	first->looked_us = now_us(first);
	first->is_collecting = false;
	race_advance(&first->race, first->exchanges, seeds_symbol_count(first->seeds));
	if (survey.synced != NULL) {
		sync_with(first, survey.synced);
		return;
	}
	if (now_us(first) >= first->redial_at_us) {
		first->redial_at_us =
			now_us(first) + (is_early ? REDIAL_INTERVAL_US
						  : first->settings->join_interval_us);
		seeds_redial(first->seeds);
	}
	if (readiness_is_initialized(first->readiness))
		elect(first, &survey);
	else
		seek_cluster(first, &survey);
}

/* A ping says that this node is synced. Members that wait for a cluster would otherwise
 * only learn that in a later probe round. */
static void
wake_waiting(struct first_sync *first)
{
	const struct members *members = first->members;
	size_t count = 0;

	first->has_woken = true;
	for (size_t i = 1; i < members->live_count && count < WAKE_COUNT_MAX; i++) {
		const struct member *member = members_after_self(members, i);

		if (!sync_member_of(member)->is_uninitialized)
			continue;
		probes_start(first->exchanges->host.probes, PROBE_MEASURE, member,
			now_us(first));
		count++;
	}
}

/* A state that began on this node lacks the tombstones of the cluster that it meets. An
 * exchange in progress may yet show that the member is only a newcomer. */
void
first_sync_on_state(struct first_sync *first, const struct member *member)
{
	const struct sync_member *sync = sync_member_of(member);

	if (readiness_origin(first->readiness) == INIT_LOCAL &&
		!sync->is_uninitialized && !sync->was_uninitialized &&
		!sync->has_sent_tombstones && member_is_live(member) &&
		now_us(first) >= first->exchanges->completion.retry_at_us &&
		!exchanges_are_open_with(first->exchanges, member) &&
		exchanges_open(first->exchanges, &member->address, EXCHANGE_TELL))
		completion_back_off(first->exchanges);
}

/* A node that is alone has nothing to decide, unless it may become synced by itself.
 * The members of a large cluster all ping the same leader, so they look less often. */
static uint64_t
look_interval_us(const struct first_sync *first)
{
	uint64_t interval_us =
		first->is_collecting ? 0 : mass_join_response_us(first->members);
	bool may_decide = first->looked_us < first->start_us + SYNC_FIRST_US &&
			  readiness_is_initialized(first->readiness);

	if (first->members->live_count <= 1 && !may_decide)
		return SECOND_US;
	return interval_us > SYNC_INTERVAL_US ? interval_us : SYNC_INTERVAL_US;
}

uint64_t
first_sync_deadline(const struct first_sync *first)
{
	if (readiness_is_synced(first->readiness))
		return first->has_woken ? DEADLINE_NONE : now_us(first);
	return first->looked_us + look_interval_us(first);
}

void
first_sync_tick(struct first_sync *first, struct now now)
{
	if (now.mono_us < first_sync_deadline(first))
		return;
	if (readiness_is_synced(first->readiness))
		wake_waiting(first);
	else
		seek_sync(first);
}
