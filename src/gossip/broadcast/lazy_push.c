/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/lazy_push.h"

#include <assert.h>

#include "base/heap.h"
#include "base/min_max.h"
#include "base/now.h"
#include "wire/message.h"
#include "wire/record.h"

/* The shortest wait before each round while nothing is lost, and how much longer it can
 * wait for another reason to wake up. That is often the announcement of another node,
 * so one timer serves several nodes. */
static const uint64_t quiet_wait_us[ANNOUNCE_ROUND_COUNT] = {
	20 * MS_US, 40 * MS_US, 120 * MS_US};
static const uint64_t slack_us[ANNOUNCE_ROUND_COUNT] = {
	10 * MS_US, 40 * MS_US, 40 * MS_US};

/* The same between two rounds while datagrams are being lost. */
#define ANNOUNCE_AGAIN_US (15 * MS_US)

/* For how long a lost datagram makes this node announce everything over all links. The
 * period doubles if the next loss follows within that time plus RECURRENCE_US. */
#define LOSSY_US (1 * SECOND_US)
#define RECURRENCE_US (5 * SECOND_US)
#define LOSSY_MAX_US (320 * SECOND_US)

/* For how long records that go by stripes are collected. Most arrive by themselves
 * meanwhile, and the announcements fill whole datagrams. */
#define STRIPED_INTERVAL_US (100 * MS_US)

void
lazy_push_init(struct lazy_push *lazy_push, const struct settings *settings,
	const struct store *store, struct overlay *overlay, struct outbox *outbox,
	const struct recent *recent)
{
	*lazy_push = (struct lazy_push){
		.settings = settings,
		.store = store,
		.overlay = overlay,
		.outbox = outbox,
		.recent = recent,
	};
	for (size_t i = 0; i < ANNOUNCEMENT_COUNT; i++)
		lazy_push->announcements[i].at_us = DEADLINE_NONE;
}

void
lazy_push_fini(struct lazy_push *lazy_push)
{
	for (size_t i = 0; i < ANNOUNCEMENT_COUNT; i++)
		news_fini(&lazy_push->announcements[i].news);
}

/* Something is to be announced if and only if there is a time for it. */
static void
check(const struct announcement *announcement)
{
	assert((announcement->at_us == DEADLINE_NONE) ==
		(announcement->news.count == 0));
}

static void
add(struct announcement *announcement, const struct news *news, uint64_t at_us)
{
	check(announcement);
	news_add(&announcement->news, news);
	if (announcement->at_us == DEADLINE_NONE)
		announcement->at_us = at_us;
	assert(announcement->at_us != DEADLINE_NONE);
}

static void
clear(struct announcement *announcement)
{
	announcement->news.count = 0;
	announcement->is_urgent = false;
	announcement->at_us = DEADLINE_NONE;
}

/* --- when --- */

bool
lazy_push_is_lossy(const struct lazy_push *lazy_push, uint64_t now_us)
{
	return now_us < lazy_push->lossy_until_us;
}

/* How long a record waits for a round after the one before. */
static uint64_t
wait_us(const struct lazy_push *lazy_push, size_t round, bool is_urgent)
{
	uint64_t us = lazy_push->settings->ihave_interval_us +
		      2 * overlay_rtt_us(lazy_push->overlay);

	assert(round < ANNOUNCE_ROUND_COUNT);
	if (is_urgent)
		return round == 0 ? us : max(us, ANNOUNCE_AGAIN_US);
	return round == 0 ? max(us, quiet_wait_us[0])
			  : max(2 * us, quiet_wait_us[round]);
}

static bool
is_urgent(const struct lazy_push *lazy_push, size_t round, uint64_t now_us)
{
	return lazy_push->announcements[round].is_urgent ||
	       lazy_push_is_lossy(lazy_push, now_us);
}

void
lazy_push_add(struct lazy_push *lazy_push, const struct news *news, bool striped,
	uint64_t sent_us, uint64_t now_us)
{
	size_t index = striped ? ANNOUNCEMENT_STRIPED : 0;

	if (lazy_push->overlay->count == 0)
		return;
	add(&lazy_push->announcements[index], news,
		sent_us + (striped ? STRIPED_INTERVAL_US
				   : wait_us(lazy_push, 0,
					     is_urgent(lazy_push, 0, now_us))));
}

void
lazy_push_hurry(struct lazy_push *lazy_push, uint64_t now_us)
{
	uint64_t at_us = now_us + wait_us(lazy_push, 0, true);

	if (lazy_push_is_lossy(lazy_push, now_us))
		return;
	for (size_t i = 0; i < ANNOUNCE_ROUND_COUNT; i++) {
		struct announcement *announcement = &lazy_push->announcements[i];

		if (announcement->news.count == 0)
			continue;
		announcement->is_urgent = true;
		if (announcement->at_us > at_us)
			announcement->at_us = at_us;
	}
}

void
lazy_push_insure(struct lazy_push *lazy_push, uint64_t now_us)
{
	/* While more is announced, records are also asked for that are only late. So
	 * what seems lost meanwhile does not count. */
	if (now_us < lazy_push->lossy_until_us)
		return;
	lazy_push_hurry(lazy_push, now_us);
	if (lazy_push->lossy_us == 0 || now_us - lazy_push->lossy_until_us >=
						lazy_push->lossy_us + RECURRENCE_US)
		lazy_push->lossy_us = LOSSY_US;
	else if (lazy_push->lossy_us < LOSSY_MAX_US)
		lazy_push->lossy_us *= 2;
	lazy_push->lossy_until_us = now_us + lazy_push->lossy_us;
}

/* --- what to whom --- */

/* While all members of the zone are neighbours, the record was pushed to everybody.
 * Then those next to this node on rings are enough. */
static bool
is_insured(
	const struct overlay *overlay, const struct neighbour *neighbour, size_t round)
{
	if (overlay->direct)
		return overlay->count <= 2 * overlay->ring_count + 1 ||
		       overlay_is_adjacent(overlay, neighbour);
	/* The first time it is told where the record was not pushed. */
	return round > 0 || neighbour->was_lazy ||
	       !(neighbour->eager || neighbour->is_branch);
}

/* Whether nothing was written since what is now in that round: newer records would
 * wait for the rounds before. */
static bool
is_silent(const struct lazy_push *lazy_push, size_t round)
{
	for (size_t i = 0; i < round; i++)
		if (lazy_push->announcements[i].news.count != 0)
			return false;
	return true;
}

static bool
is_all_own(const struct news_list *news)
{
	for (size_t i = 0; i < news->count; i++)
		if (news->items[i].from != 0)
			return false;
	return true;
}

/* Whom a node tells that has seen no loss. */
static bool
is_told_quietly(const struct overlay *overlay, const struct neighbour *neighbour,
	size_t round, bool silent)
{
	size_t ring = round % overlay->ring_count;

	return (silent && neighbour->member == overlay->places[2 * ring]) ||
	       (round > 0 && neighbour->member == overlay->places[1]);
}

/* A newcomer gets the older records with its first sync. If it were told of a large
 * one, it would fetch that a second time. */
static bool
is_large_and_older(const struct lazy_push *lazy_push, const struct record *record,
	const struct member *member)
{
	uint64_t since_us = recent_since(lazy_push->recent, record->hash);
	struct record_view view;

	if (since_us == 0 || member->arrived_us <= since_us)
		return false;
	view = record_view(lazy_push->store, record);
	return !outbox_fits(lazy_push->outbox, &view);
}

static bool
is_to_be_told(const struct lazy_push *lazy_push, size_t index, const struct news *news)
{
	const struct neighbour *neighbour = &lazy_push->overlay->neighbours[index];
	const struct record *record = store_find_hash(lazy_push->store, news->hash);

	/* What has come from another zone was sent to the others as well. */
	return (neighbour->link == LINK_INSIDE || news->course == COURSE_WIDE) &&
	       record != NULL &&
	       !is_large_and_older(lazy_push, record, neighbour->member) &&
	       neighbour->member->short_id != news->from &&
	       !recent_is_had(lazy_push->recent, news->hash, index) &&
	       !recent_is_shed(lazy_push->recent, news->hash);
}

static void
announce_to(const struct lazy_push *lazy_push, size_t index,
	const struct announcement *announcement)
{
	const struct neighbour *neighbour = &lazy_push->overlay->neighbours[index];
	struct hash_sender sender = hash_sender_of(
		lazy_push->outbox, &neighbour->member->address, MESSAGE_IHAVE);

	assert(index < lazy_push->overlay->count);
	for (size_t i = 0; i < announcement->news.count; i++)
		if (is_to_be_told(lazy_push, index, &announcement->news.items[i]))
			hash_sender_add(&sender, announcement->news.items[i].hash);
	hash_sender_flush(&sender);
}

/* --- time --- */

static void
announce_round(struct lazy_push *lazy_push, size_t round, uint64_t now_us)
{
	bool lossy = is_urgent(lazy_push, round, now_us);
	struct overlay *overlay = lazy_push->overlay;
	bool silent = is_silent(lazy_push, round);
	/* Most writers are leaves of the tree. If their one push is lost, no other node
	 * can announce the record. Several writers notice loss from each other. */
	bool is_sole_writer =
		round == 0 && is_all_own(&lazy_push->announcements[0].news);

	for (size_t i = 0; i < overlay->count; i++) {
		struct neighbour *neighbour = &overlay->neighbours[i];
		bool is_told;

		if (neighbour->link != LINK_INSIDE)
			is_told = silent && (neighbour->link != LINK_MAIN || lossy);
		else if (lossy)
			is_told = is_insured(overlay, neighbour, round);
		else
			is_told = is_told_quietly(overlay, neighbour, round, silent) ||
				  (is_sole_writer && neighbour->was_lazy);
		if (is_told)
			announce_to(lazy_push, i, &lazy_push->announcements[round]);
		if (round == 0)
			neighbour->was_lazy = false;
	}
}

static void
announce(struct lazy_push *lazy_push, size_t round, uint64_t now_us)
{
	struct announcement *announcement = &lazy_push->announcements[round];

	announce_round(lazy_push, round, now_us);
	if (round + 1 < ANNOUNCE_ROUND_COUNT) {
		struct announcement *next = announcement + 1;
		uint64_t at_us;

		next->is_urgent |= announcement->is_urgent;
		at_us = now_us + wait_us(lazy_push, round + 1,
					 is_urgent(lazy_push, round + 1, now_us));
		for (size_t i = 0; i < announcement->news.count; i++)
			add(next, &announcement->news.items[i], at_us);
	}
	clear(announcement);
}

/* The next member on the ring is told of everything, so that the word gets round. One
 * more neighbour makes that quick. */
static void
announce_striped(struct lazy_push *lazy_push)
{
	const struct overlay *overlay = lazy_push->overlay;
	size_t other = lazy_push->next_link++ % (overlay->count + !overlay->count);

	for (size_t i = 0; i < overlay->count; i++)
		if (i == other || overlay->neighbours[i].member == overlay->places[0])
			announce_to(lazy_push, i,
				&lazy_push->announcements[ANNOUNCEMENT_STRIPED]);
	clear(&lazy_push->announcements[ANNOUNCEMENT_STRIPED]);
}

void
lazy_push_tick(struct lazy_push *lazy_push, uint64_t now_us)
{
	/* From the last round to the first, since each hands its records on to the one
	 * behind it, which announces them only after a while. */
	for (size_t i = ANNOUNCE_ROUND_COUNT; i-- > 0;)
		if (now_us >= lazy_push->announcements[i].at_us)
			announce(lazy_push, i, now_us);
	if (now_us >= lazy_push->announcements[ANNOUNCEMENT_STRIPED].at_us)
		announce_striped(lazy_push);
	assert(lazy_push_deadline(lazy_push) > now_us);
}

uint64_t
lazy_push_deadline(const struct lazy_push *lazy_push)
{
	uint64_t deadline = DEADLINE_NONE;

	for (size_t i = 0; i < ANNOUNCEMENT_COUNT; i++) {
		const struct announcement *announcement = &lazy_push->announcements[i];
		uint64_t until_us = announcement->at_us;

		if (announcement->news.count == 0)
			continue;
		if (i < ANNOUNCE_ROUND_COUNT && !is_urgent(lazy_push, i, until_us))
			until_us += slack_us[i];
		if (until_us < deadline)
			deadline = until_us;
	}
	return deadline;
}

void
lazy_push_check(const struct lazy_push *lazy_push)
{
	for (size_t i = 0; i < ANNOUNCEMENT_COUNT; i++)
		check(&lazy_push->announcements[i]);
}
