/* SPDX-License-Identifier: MIT */
#include "gossip/sync/fetches.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/prng.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/holders.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/sync_member.h"

/* The most records that are wanted at a time. With 64 KiB each they fill a state of the
 * default size. */
#define FETCH_COUNT_MAX 16384

/* How often each member that has the record is asked in vain. */
#define ASK_COUNT_MAX 3

/* The pause between two streams for the same record grows by this with each attempt. */
#define AGAIN_US (50 * MS_US)

/* A taker leaves a holder's queue after this time, before the stream counts as idle. */
#define QUEUED_MAX_US (10 * SECOND_US)

/* The pause after a holder's queue was full, which doubles each time. */
#define REFUSED_FIRST_US (250 * MS_US)
#define REFUSED_MAX_US (16 * SECOND_US)

/* If several hosts are slow, the link of this node probably is. They take turns, but
 * one that needs longer than this does not hold up the others. */
#define SLOW_TURN_US (20 * SECOND_US)

/* From how many records the next one is drawn. */
#define DRAW_COUNT_MAX 128

/* After a stall the next attempt gets this much more time, doubled for each further
 * one: the link may pause for longer than it has so far. */
#define STALL_FIRST_US (2 * SECOND_US)
#define STALL_MAX_US (16 * SECOND_US)

/* A stream that carries this much more than the record is only being kept busy. */
#define EXCESS_SIZE_MAX ((size_t)64 * 1024)

/* How much of records that wait is kept. The rest begins anew. */
#define KEPT_SIZE_MAX ((size_t)64 * 1024 * 1024)

void
fetches_init(struct fetches *fetches, const struct settings *settings,
	const struct exchange_host *host, struct exchanges *exchanges)
{
	*fetches = (struct fetches){
		.settings = settings,
		.members = host->members,
		.store = host->store,
		.exchanges = exchanges,
	};
	table_init(&fetches->by_hash);
	TAILQ_INIT(&fetches->givers);
}

void
fetches_fini(struct fetches *fetches)
{
	size_t cursor = 0;
	struct fetch *fetch;
	struct giver *giver;

	while ((fetch = table_next(&fetches->by_hash, &cursor)) != NULL) {
		assert(fetch->stream == 0);
		free(fetch->data);
		free(fetch);
	}
	while ((giver = TAILQ_FIRST(&fetches->givers)) != NULL) {
		TAILQ_REMOVE(&fetches->givers, giver, entry);
		free(giver);
	}
	table_fini(&fetches->by_hash);
}

/* --- who has it --- */

static struct giver *
find_giver(struct fetches *fetches, const struct address *address)
{
	struct address host = *address;
	struct giver *giver;

	host.port = 0;
	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		if (address_equal(&giver->host, &host))
			return giver;
	}
	giver = mem_new(sizeof(*giver));
	giver->host = host;
	TAILQ_INIT(&giver->waiting);
	TAILQ_INIT(&giver->under_way);
	TAILQ_INSERT_TAIL(&fetches->givers, giver, entry);
	return giver;
}

static void
forget_idle(struct fetches *fetches, struct giver *giver)
{
	if (giver->waiting_count + giver->under_way_count != 0)
		return;
	TAILQ_REMOVE(&fetches->givers, giver, entry);
	free(giver);
}

/* Frees a record that is in no queue any more. */
static void
forget(struct fetches *fetches, struct fetch *fetch)
{
	const struct fetch *removed = table_remove(&fetches->by_hash, fetch->hash);

	assert(removed == fetch && fetch->stream == 0);
	free(fetch->data);
	free(fetch);
}

/* Puts a record behind the others of the host that is to be asked for it, or forgets it
 * if there is none. */
static void
queue_up(struct fetches *fetches, struct fetch *fetch)
{
	const struct member *member = holders_next(fetches->members, fetch);

	if (member == NULL) {
		forget(fetches, fetch);
		return;
	}
	fetch->giver = find_giver(fetches, &member->address);
	fetch->giver->waiting_count++;
	TAILQ_INSERT_TAIL(&fetch->giver->waiting, fetch, entry);
	if (fetches->kept_size + fetch->size > KEPT_SIZE_MAX)
		fetch_clear(fetch);
	fetches->kept_size += fetch->size;
}

static void
leave_queue(struct fetches *fetches, struct fetch *fetch)
{
	struct giver *giver = fetch->giver;

	assert(giver->waiting_count > 0 && fetches->kept_size >= fetch->size);
	fetches->kept_size -= fetch->size;
	TAILQ_REMOVE(&giver->waiting, fetch, entry);
	giver->waiting_count--;
}

/* With too many records, forgets the last of the host that has the most, unless that is
 * the host of this member. Returns whether there is room. */
static bool
make_room(struct fetches *fetches, const struct member *member)
{
	struct giver *own = find_giver(fetches, &member->address);
	struct giver *most = own;
	struct giver *giver;
	struct fetch *last;

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		if (giver->waiting_count > most->waiting_count + (most == own))
			most = giver;
	}
	if (most != own) {
		last = TAILQ_LAST(&most->waiting, fetch_queue);
		leave_queue(fetches, last);
		forget(fetches, last);
		forget_idle(fetches, most);
	}
	forget_idle(fetches, own);
	return most != own;
}

/* --- fetching --- */

static bool
is_over(const struct fetches *fetches, const struct fetch *fetch)
{
	return fetch->complete || fetch->holder_count == 0 ||
	       fetch->asked_count >= ASK_COUNT_MAX * fetch->holder_count ||
	       store_knows(fetches->store, fetch->hash);
}

/* Returns whether a fetch was started. For that it needs a place for a stream. */
static bool
begin(struct fetches *fetches, struct fetch *fetch, struct now now)
{
	const struct member *member = holders_next(fetches->members, fetch);

	assert(fetch->stream == 0 && !fetch->complete);
	fetch->denied = false;
	fetch->asked_us = fetch->began_us = now.mono_us;
	fetch->gained_len = 0;
	fetch->queued_us = 0;
	fetch->begin_at_us = now.mono_us + (1 + fetch->asked_count) * AGAIN_US;
	if (member != NULL && exchanges_start(fetches->exchanges, &member->address,
				      &(struct task){.fetch = fetch}) == NULL)
		return false;
	leave_queue(fetches, fetch);
	if (member == NULL) {
		forget(fetches, fetch);
		return false;
	}
	assert(fetch->stream != 0);
	fetch->asked_count++;
	fetch->is_under_way = true;
	TAILQ_INSERT_TAIL(&fetch->giver->under_way, fetch, entry);
	fetch->giver->under_way_count++;
	fetches->under_way_count++;
	return true;
}

/* Returns when a fetch is given up unless more arrives. calls.h limits connecting. */
static uint64_t
stalls_at_us(const struct fetches *fetches, const struct fetch *fetch)
{
	const struct exchange *exchange =
		table_find(&fetches->exchanges->by_stream, fetch->stream);
	const struct member *holder =
		members_find(fetches->members, fetch->holders[fetch->turn]);
	uint64_t busy_us = fetches->exchanges->busy_us;
	uint64_t starved_us = 0;
	uint64_t more_us = 0;
	uint64_t at_us;

	if (exchange->received_len > 2 * fetch->len + EXCESS_SIZE_MAX)
		return 0;
	if (!exchange->begun)
		return DEADLINE_NONE;
	if (fetch->stalled_count != 0)
		more_us = backoff_us(
			STALL_FIRST_US, STALL_MAX_US, fetch->stalled_count - 1);
	/* On a full link other streams can push this one into TCP's backoff. */
	if (holder != NULL && member_is_live(holder) && busy_us > exchange->heard_us &&
		busy_us > fetch->began_us)
		starved_us = busy_us - (exchange->heard_us != 0 ? exchange->heard_us
								: fetch->began_us);
	at_us = exchange_stalls_at_us(exchange) + more_us +
		(starved_us < STALL_MAX_US ? starved_us : STALL_MAX_US);
	if (fetch->queued_us != 0 && at_us > fetch->queued_us + QUEUED_MAX_US)
		return fetch->queued_us + QUEUED_MAX_US;
	return at_us;
}

/* Accounts for an attempt that ends now. One in which the holder was busy, or which
 * brought something to keep, does not count. */
static void
account(const struct fetches *fetches, struct fetch *fetch, uint64_t now_us)
{
	holders_note_speed(fetches->members, fetch, now_us);
	if (fetch->queued_us != 0 ||
		(fetch->gained_len >= PART_SIZE && fetch->len >= fetch->gained_len))
		fetch->asked_count--;
}

/* Returns whether the attempt is over, and then prepares the next one. */
static bool
conclude(const struct fetches *fetches, struct fetch *fetch, struct now now)
{
	bool is_running = fetch->stream != 0 && !fetch->complete &&
			  !store_knows(fetches->store, fetch->hash);

	if (is_running && now.mono_us < stalls_at_us(fetches, fetch)) {
		if (now.mono_us >= holders_look_at_us(fetches->members, fetch))
			holders_look(fetches->members, fetch,
				fetches->exchanges->host.outbox, now.mono_us);
		return false;
	}
	fetch->stalled_count += is_running && fetch->queued_us == 0;
	if (!is_running && fetch->queued_us != 0)
		fetch->begin_at_us =
			now.mono_us + backoff_us(REFUSED_FIRST_US, REFUSED_MAX_US,
					      fetch->refused_count++);
	account(fetches, fetch, now.mono_us);
	if (fetch->denied)
		holders_drop(fetch);
	else
		fetch->turn++;
	return true;
}

/* Ends a fetch that is complete, has failed or gives way. Failed ones wait again behind
 * the others. */
static void
end(struct fetches *fetches, struct fetch *fetch)
{
	struct giver *giver = fetch->giver;

	if (fetch->stream != 0)
		exchanges_abort(fetches->exchanges, fetch->stream);
	fetch->is_under_way = false;
	assert(fetch->stream == 0 && giver->under_way_count != 0);
	TAILQ_REMOVE(&giver->under_way, fetch, entry);
	giver->under_way_count--;
	fetches->under_way_count--;
	if (is_over(fetches, fetch))
		forget(fetches, fetch);
	else
		queue_up(fetches, fetch);
}

static void
end_ended(struct fetches *fetches, struct now now)
{
	struct giver *giver;
	struct giver *next_giver;
	struct fetch *fetch;
	struct fetch *next;

	for (giver = TAILQ_FIRST(&fetches->givers); giver != NULL; giver = next_giver) {
		next_giver = TAILQ_NEXT(giver, entry);
		for (fetch = TAILQ_FIRST(&giver->under_way); fetch != NULL;
			fetch = next) {
			next = TAILQ_NEXT(fetch, entry);
			if (conclude(fetches, fetch, now))
				end(fetches, fetch);
		}
		forget_idle(fetches, giver);
	}
}

/* Returns until when the latest fetch from a slow host has the link to itself. */
static uint64_t
slow_turn_ends_us(const struct fetches *fetches)
{
	const struct giver *giver;
	uint64_t end_us = 0;

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		const struct fetch *fetch = TAILQ_FIRST(&giver->under_way);

		if (fetch != NULL && fetch->queued_us == 0 &&
			fetch->began_us + SLOW_TURN_US > end_us &&
			holders_speed(fetches->members, fetch, fetch->turn) ==
				SPEED_SLOW)
			end_us = fetch->began_us + SLOW_TURN_US;
	}
	return end_us;
}

/* Returns when the host may give its next record; DEADLINE_NONE if it has none, or has
 * to finish another one first. */
static uint64_t
next_at_us(const struct fetches *fetches, const struct giver *giver, uint64_t slow_us)
{
	const struct fetch *first = TAILQ_FIRST(&giver->waiting);
	enum link_speed speed;

	if (first == NULL)
		return DEADLINE_NONE;
	speed = holders_speed(fetches->members, first, first->turn);
	if (speed != SPEED_FAST && giver->under_way_count != 0)
		return DEADLINE_NONE;
	return speed == SPEED_SLOW && slow_us > first->begin_at_us ? slow_us
								   : first->begin_at_us;
}

/* Returns the host that has a record which is due, and from which the fewest are being
 * fetched; NULL if none is due. */
static struct giver *
next_giver(const struct fetches *fetches, uint64_t now_us)
{
	struct giver *giver;
	struct giver *next = NULL;
	uint64_t slow_us = slow_turn_ends_us(fetches);

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		if (now_us >= next_at_us(fetches, giver, slow_us) &&
			(next == NULL ||
				giver->under_way_count < next->under_way_count))
			next = giver;
	}
	return next;
}

/* Returns the host from which the most records are being fetched, if these are so many
 * more than from the other that one has to give way; NULL otherwise. */
static struct giver *
find_greedy(const struct fetches *fetches, const struct giver *other)
{
	size_t most = other->under_way_count + 1;
	struct giver *greedy = NULL;
	struct giver *giver;

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		if (giver->under_way_count <= most)
			continue;
		most = giver->under_way_count;
		greedy = giver;
	}
	return greedy;
}

static bool
has_room(const struct fetches *fetches)
{
	return fetches->under_way_count < fetches->settings->fetch_count_max;
}

/* Has the oldest fetch from that host wait again. This does not count as an attempt. */
static void
interrupt(struct fetches *fetches, const struct giver *greedy)
{
	struct fetch *oldest = TAILQ_FIRST(&greedy->under_way);

	assert(oldest->asked_count > 0);
	oldest->asked_count--;
	end(fetches, oldest);
}

/* Returns the first waiting record, or a random one that is due unless the host is
 * fast. */
static struct fetch *
draw(const struct fetches *fetches, const struct giver *giver, uint64_t now_us)
{
	struct fetch *first = TAILQ_FIRST(&giver->waiting);
	struct fetch *drawn = first;
	size_t count = giver->waiting_count;

	if (holders_speed(fetches->members, first, first->turn) == SPEED_FAST)
		return first;
	count = (size_t)prng_below(fetches->exchanges->host.probes->prng,
		count < DRAW_COUNT_MAX ? count : DRAW_COUNT_MAX);
	while (count-- > 0)
		drawn = TAILQ_NEXT(drawn, entry);
	return now_us >= drawn->begin_at_us ? drawn : first;
}

/* Starts the next fetch from that host, or forgets it. Returns false if it has to wait.
 */
static bool
advance(struct fetches *fetches, struct giver *giver, struct now now)
{
	struct fetch *first = draw(fetches, giver, now.mono_us);
	const struct giver *greedy =
		has_room(fetches) ? NULL : find_greedy(fetches, giver);

	if (is_over(fetches, first)) {
		leave_queue(fetches, first);
		forget(fetches, first);
		return true;
	}
	if (!has_room(fetches) && greedy == NULL)
		return false;
	if (begin(fetches, first, now) && greedy != NULL)
		interrupt(fetches, greedy);
	assert(fetches->under_way_count <= fetches->settings->fetch_count_max);
	return true;
}

void
fetches_tick(struct fetches *fetches, struct now now)
{
	struct giver *giver;

	end_ended(fetches, now);
	while ((giver = next_giver(fetches, now.mono_us)) != NULL &&
		advance(fetches, giver, now)) {
		/* Of several hosts with as many, each comes in turn. */
		TAILQ_REMOVE(&fetches->givers, giver, entry);
		TAILQ_INSERT_TAIL(&fetches->givers, giver, entry);
		forget_idle(fetches, giver);
	}
}

uint64_t
fetches_deadline(const struct fetches *fetches)
{
	const struct giver *giver;
	const struct fetch *fetch;
	uint64_t deadline = DEADLINE_NONE;
	uint64_t slow_us = slow_turn_ends_us(fetches);

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		uint64_t at_us = next_at_us(fetches, giver, slow_us);

		if (at_us < deadline &&
			(has_room(fetches) || find_greedy(fetches, giver) != NULL))
			deadline = at_us;
		TAILQ_FOREACH(fetch, &giver->under_way, entry)
		{
			if (fetch->stream == 0 || fetch->complete)
				return fetches->exchanges->host.now->mono_us;
			if (stalls_at_us(fetches, fetch) < deadline)
				deadline = stalls_at_us(fetches, fetch);
			if (holders_look_at_us(fetches->members, fetch) < deadline)
				deadline = holders_look_at_us(fetches->members, fetch);
		}
	}
	return deadline;
}

/* --- announcements --- */

/* A member has announced a record, and probably has a free slot. A record that waits
 * here moves to it, unless it is slower than the present one. */
static void
consider(struct fetches *fetches, struct fetch *fetch, size_t index, uint64_t now_us)
{
	struct giver *giver = fetch->giver;
	enum link_speed present = holders_speed(fetches->members, fetch, fetch->turn);

	/* A member must not lure the record away until it is given up. */
	if (fetch->asked_count > ASK_COUNT_MAX)
		return;
	if (fetch->is_under_way) {
		if (fetch->stream == 0 ||
			!holders_is_better(fetches->members, fetch, index, now_us))
			return;
		account(fetches, fetch, now_us);
		fetch->left_count += fetch->queued_us == 0;
		fetch->turn = index;
		fetch->begin_at_us = now_us;
		end(fetches, fetch);
	} else {
		if (index == fetch->turn ||
			present > holders_speed(fetches->members, fetch, index))
			return;
		leave_queue(fetches, fetch);
		fetch->turn = index;
		fetch->begin_at_us = now_us;
		queue_up(fetches, fetch);
	}
	forget_idle(fetches, giver);
}

void
fetches_add(struct fetches *fetches, uint64_t hash, uint64_t member, uint64_t now_us)
{
	const struct member *holder = members_find(fetches->members, member);
	struct fetch *fetch = table_find(&fetches->by_hash, hash);

	if (store_knows(fetches->store, hash) || holder == NULL)
		return;
	if (fetch != NULL) {
		consider(fetches, fetch, holders_add(fetch, member), now_us);
		return;
	}
	if (table_count(&fetches->by_hash) == FETCH_COUNT_MAX &&
		!make_room(fetches, holder))
		return;
	fetch = mem_new(sizeof(*fetch));
	fetch->hash = hash;
	fetch->begin_at_us = now_us;
	(void)holders_add(fetch, member);
	table_put(&fetches->by_hash, hash, fetch);
	queue_up(fetches, fetch);
}

bool
fetches_note_holder(struct fetches *fetches, uint64_t hash, uint64_t member)
{
	struct fetch *fetch = table_find(&fetches->by_hash, hash);

	if (fetch != NULL)
		(void)holders_add(fetch, member);
	return fetch != NULL;
}

static size_t
check_queue(const struct giver *giver, const struct fetch_queue *queue)
{
	const struct fetch *fetch;
	size_t count = 0;

	TAILQ_FOREACH(fetch, queue, entry)
	{
		assert(fetch->giver == giver);
		assert(fetch->holder_count <= HOLDER_COUNT_MAX);
		assert(fetch->len <= fetch->size);
		count++;
	}
	return count;
}

void
fetches_check(const struct fetches *fetches)
{
	const struct giver *giver;
	size_t waiting_count = 0;
	size_t under_way_count = 0;

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		assert(check_queue(giver, &giver->waiting) == giver->waiting_count);
		assert(check_queue(giver, &giver->under_way) == giver->under_way_count);
		assert(giver->waiting_count + giver->under_way_count != 0);
		waiting_count += giver->waiting_count;
		under_way_count += giver->under_way_count;
	}
	assert(under_way_count == fetches->under_way_count);
	assert(waiting_count + under_way_count == table_count(&fetches->by_hash));
	assert(fetches->kept_size <= KEPT_SIZE_MAX);
}
