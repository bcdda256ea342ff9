/* SPDX-License-Identifier: MIT */
#include "gossip/sync/join.h"

#include <assert.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/remembered.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/state/readiness.h"
#include "gossip/sync/busy_seed.h"
#include "gossip/types.h"
#include "wire/member_info.h"

/* How many live members together look for a dead member in a probe interval, and for
 * lost peers and missing seeds. */
#define SEEKER_COUNT 4

/* Up to this many dead members are all tried equally often. */
#define FEW_DEAD_COUNT 8

/* A dead member whose name is in use has probably been replaced, so it gets only this
 * part of the attempts. */
#define REPLACED_SHARE 8

/* How often they resolve missing seeds, and try one lost peer. */
#define QUICK_INTERVAL_US (2 * SECOND_US)
#define LOST_INTERVAL_US (15 * SECOND_US)

/* How many lost peers a node that is not synced tries in a probe interval. */
#define LOST_BATCH_COUNT 4

/* If no seed has answered for this time, it is reported. */
#define ALONE_US (10 * SECOND_US)

/* How many members from before the start are tried. In a large cluster fewer, because
 * all may be starting, and the overlay's neighbours get this node's record anyway. */
#define KNOWN_COUNT_MAX 16
#define KNOWN_COUNT_LARGE 3

/* The time until the seeds are looked up again. It doubles each time. */
#define JOIN_AGAIN_US (200 * MS_US)

static uint64_t
now_us(const struct join *join)
{
	return join->exchanges->host.now->mono_us;
}

/* --- the start --- */

void
join_init(struct join *join, struct first_sync *first_sync,
	const struct settings *settings, struct exchanges *exchanges, struct prng *prng)
{
	uint64_t start_us = exchanges->host.now->mono_us;

	*join = (struct join){
		.settings = settings,
		.readiness = exchanges->host.readiness,
		.first_sync = first_sync,
		.members = exchanges->host.members,
		.exchanges = exchanges,
		.prng = prng,
		.seeds_at_us = settings->seed_count != 0 ? start_us : DEADLINE_NONE,
		.merge_at_us = start_us + settings->rejoin_interval_us,
		.alone_us = start_us,
	};
	seeds_init(&join->seeds, settings, exchanges, prng);
}

void
join_fini(struct join *join)
{
	seeds_fini(&join->seeds);
}

/* Tries the next lost peers that have no member record. The others are tried as dead
 * members, or have left a moment ago. */
static void
try_lost(struct join *join, size_t count, enum seed_kind kind)
{
	const struct remembered *list = &join->members->remembered;

	for (size_t i = 0; i < list->count && count > 0; i++) {
		const struct remembered_peer *peer =
			&list->peers[join->lost_next++ % list->count];

		if (!remembered_is_sought(join->members, peer) ||
			members_find(join->members, short_id_of(peer->id)) != NULL)
			continue;
		seeds_try(&join->seeds, &peer->address, kind);
		count--;
	}
}

/* Returns whether to try a member: one that was alive or, if there is none, any other,
 * since it may have returned. */
static bool
is_to_be_tried(const struct join *join, const struct member *member)
{
	const struct members *members = join->members;

	return member != members->self &&
	       (members_other_live_count(members) == 0 || member_is_live(member));
}

void
join_restore(struct join *join)
{
	const struct members *members = join->members;
	size_t live_count = members_other_live_count(members);
	size_t count = live_count == 0 ? members->count - 1 : live_count;
	size_t wanted = count < KNOWN_COUNT_MAX ? count : KNOWN_COUNT_MAX;

	if (live_count >= MASS_JOIN_SMALL_COUNT)
		wanted = KNOWN_COUNT_LARGE;
	join->seeds.is_restored = count != 0;
	join->seeds.tried_us = now_us(join);
	first_sync_begin(join->first_sync);
	/* Selects `wanted` of the `count` members that are left, all with the same
	 * probability. */
	for (size_t i = 0; wanted > 0; i++) {
		const struct member *member = members->sorted[i];

		assert(i < members->count);
		if (!is_to_be_tried(join, member) ||
			prng_below(join->prng, count--) >= wanted)
			continue;
		seeds_try(&join->seeds, &member->address, SEED_PEER);
		wanted--;
	}
	if (live_count == 0)
		try_lost(join, PEER_COUNT_MAX, SEED_PEER);
}

/* --- looking for others --- */

/* Returns a random dead member; NULL if there is none. */
static const struct member *
draw_dead(struct join *join)
{
	size_t count = join->members->state_count[MEMBER_DEAD];
	size_t chosen;

	if (count == 0)
		return NULL;
	chosen = (size_t)prng_below(join->prng, count);
	for (size_t i = 0;; i++) {
		const struct member *member = join->members->sorted[i];

		assert(i < join->members->count);
		if (member->state == MEMBER_DEAD && chosen-- == 0)
			return member;
	}
}

/* The other side of a partition must not be hidden among hosts that died long ago. So
 * this takes the latest death of 1, 2, 4 or more draws, which is the n-th latest of all
 * with a probability that falls like 1 / n. */
static const struct member *
draw_lately_dead(struct join *join)
{
	const struct members *members = join->members;
	const struct member *latest = draw_dead(join);
	size_t bit_count = 1;

	if (members->state_count[MEMBER_DEAD] <= FEW_DEAD_COUNT)
		return latest;
	while (members->count >> bit_count != 0)
		bit_count++;
	for (size_t i = (size_t)1 << prng_below(join->prng, bit_count); i > 1; i--) {
		const struct member *member =
			members->sorted[prng_below(join->prng, members->count)];

		if (member->state == MEMBER_DEAD &&
			member->state_version > latest->state_version)
			latest = member;
	}
	return latest;
}

static void
try_dead(struct join *join)
{
	size_t live = join->members->live_count;
	const struct member *member = NULL;

	if (live <= SEEKER_COUNT || prng_below(join->prng, live) < SEEKER_COUNT)
		member = draw_lately_dead(join);
	if (member != NULL && (members_find_namesake(join->members, member) == NULL ||
				      prng_below(join->prng, REPLACED_SHARE) == 0))
		probes_start(join->exchanges->host.probes, PROBE_CONTACT, member,
			now_us(join));
}

/* Returns whether `*at_us` has come, and then moves it on by the interval. Rounds do
 * not begin exactly on time, so half of one is tolerated. */
static bool
is_due(const struct join *join, uint64_t *at_us, uint64_t interval_us)
{
	if (now_us(join) + join->settings->probe_interval_us / 2 < *at_us)
		return false;
	*at_us = now_us(join) + interval_us;
	return true;
}

/* The seekers may not remember a lost peer that others do: they may have joined after
 * the loss, and each member remembers only a sample. So the other members together try
 * as often as the seekers. */
static bool
helps_seekers(struct join *join)
{
	return remembered_sought_count(join->members) != 0 &&
	       prng_below(join->prng, join->members->live_count) < SEEKER_COUNT;
}

void
join_on_round(struct join *join)
{
	struct members *members = join->members;
	bool is_cut_off =
		members->live_count == 1 && remembered_cluster_size(members) > 1;

	remembered_tick(members, readiness_is_synced(join->readiness));
	try_dead(join);
	if (!readiness_is_synced(join->readiness)) {
		if (members->live_count == 1 ||
			!readiness_is_initialized(join->readiness))
			try_lost(join, LOST_BATCH_COUNT, SEED_PEER);
		return;
	}
	if (members_place(members, members->self) >= SEEKER_COUNT) {
		if (is_due(join, &join->lost_at_us, LOST_INTERVAL_US) &&
			helps_seekers(join))
			try_lost(join, 1, SEED_HINT);
		return;
	}
	if (is_due(join, &join->lost_at_us, LOST_INTERVAL_US) || is_cut_off)
		try_lost(join, 1, SEED_HINT);
	if (is_due(join, &join->merge_at_us, join->settings->rejoin_interval_us))
		seeds_redial(&join->seeds);
	/* A node that is alone looks up its seeds often anyway. */
	if (join->fail_count == 0 && seeds_are_missing(&join->seeds) &&
		is_due(join, &join->quick_at_us, QUICK_INTERVAL_US))
		seeds_look_up(&join->seeds, true);
}

/* Reports that no seed answers, but only after a while: when a new cluster is started,
 * the first node is always alone for a moment. */
static void
tell_alone(struct join *join, bool alone)
{
	if (!alone || seeds_are_self(&join->seeds)) {
		join->alone_us = now_us(join);
		join->told_alone = false;
	} else if (!join->told_alone && now_us(join) - join->alone_us >= ALONE_US) {
		const struct address *busy = busy_seed_find(join->exchanges);

		join->told_alone = true;
		outputs_notice(join->exchanges->outputs,
			busy != NULL ? NOTICE_SEED_BUSY : NOTICE_UNANSWERED, "", busy);
	}
}

static void
look_up_seeds(struct join *join)
{
	const struct settings *settings = join->settings;
	bool alone = join->members->live_count <= 1 ||
		     (join->seeds.is_restored && !readiness_is_synced(join->readiness));
	/* Other uninitialized nodes are no company. */
	bool hurries =
		alone || (!readiness_is_initialized(join->readiness) &&
				 first_sync_state(join->first_sync) != SYNC_FETCHING &&
				 first_sync_state(join->first_sync) != SYNC_REJECTING);
	uint64_t interval_us =
		hurries ? backoff_us(JOIN_AGAIN_US, settings->join_interval_us,
				  join->fail_count)
			: settings->rejoin_interval_us;

	tell_alone(join,
		alone &&
			(join->members->live_count <= 1 ||
				join->members->heard_us == 0) &&
			!join->exchanges->completion.is_rejecting &&
			now_us(join) >= exchanges_moving_until_us(join->exchanges));
	seeds_look_up(&join->seeds, false);
	join->fail_count = hurries ? join->fail_count + 1 : 0;
	join->quick_at_us = now_us(join) + QUICK_INTERVAL_US;
	/* A random part keeps nodes that were started together from doing this at the
	 * same time. */
	join->seeds_at_us = now_us(join) + interval_us -
			    prng_below(join->prng, interval_us / 4 + 1);
}

void
join_look_now(struct join *join)
{
	if (join->settings->seed_count != 0)
		look_up_seeds(join);
	try_lost(join, PEER_COUNT_MAX, SEED_PEER);
}

void
join_tick(struct join *join, struct now now)
{
	if (now.mono_us >= join->seeds_at_us && join->members->live_count == 1) {
		uint64_t pause_until_us = busy_seed_pause_until_us(join->exchanges);

		if (join->seeds_at_us < pause_until_us)
			join->seeds_at_us = pause_until_us;
	}
	if (now.mono_us >= join->seeds_at_us)
		look_up_seeds(join);
	seeds_tick(&join->seeds);
}

uint64_t
join_deadline(const struct join *join)
{
	uint64_t seed_us = seeds_deadline(&join->seeds);

	return seed_us < join->seeds_at_us ? seed_us : join->seeds_at_us;
}
