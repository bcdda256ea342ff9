/* SPDX-License-Identifier: MIT */
#include "gossip/sync/fetches.h"

#include <assert.h>
#include <stdlib.h>

#include "base/heap.h"
#include "base/mem.h"
#include "base/patience.h"
#include "gossip/membership/members.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/peer.h"

/* The most records that are wanted at a time. With 64 KiB each they fill a state of the
 * default size. */
#define FETCH_COUNT_MAX 16384

/* How often each member that has the record is asked. */
#define ASK_COUNT_MAX 3

/* The pause between two streams for the same record grows by this with each attempt. */
#define AGAIN_US (50 * MS_US)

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

/* --- what is wanted --- */

static void
add_holder(struct fetch *fetch, uint64_t member)
{
	assert(fetch->holder_count <= HOLDER_COUNT_MAX);
	for (size_t i = 0; i < fetch->holder_count; i++)
		if (fetch->holders[i] == member)
			return;
	if (fetch->holder_count < HOLDER_COUNT_MAX)
		fetch->holders[fetch->holder_count++] = member;
}

/* Removes the member that was asked last. */
static void
drop_holder(struct fetch *fetch)
{
	assert(fetch->turn < fetch->holder_count);
	fetch->holders[fetch->turn] = fetch->holders[--fetch->holder_count];
}

/* Returns the member to ask: the first that announced the record, and then the others
 * in turn. Those that are not alive are removed. Returns NULL if none is left. */
static const struct member *
next_holder(const struct fetches *fetches, struct fetch *fetch)
{
	while (fetch->holder_count != 0) {
		const struct member *member;

		fetch->turn = fetch->asked_count % fetch->holder_count;
		member = members_find(fetches->members, fetch->holders[fetch->turn]);
		if (member != NULL && member_is_live(member))
			return member;
		drop_holder(fetch);
	}
	return NULL;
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
	const struct member *member = next_holder(fetches, fetch);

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

void
fetches_add(struct fetches *fetches, uint64_t hash, uint64_t member, uint64_t now_us)
{
	const struct member *holder = members_find(fetches->members, member);
	struct fetch *fetch = table_find(&fetches->by_hash, hash);

	if (store_knows(fetches->store, hash) || holder == NULL)
		return;
	if (fetch != NULL) {
		add_holder(fetch, member);
		return;
	}
	if (table_count(&fetches->by_hash) == FETCH_COUNT_MAX &&
		!make_room(fetches, holder))
		return;
	fetch = mem_new(sizeof(*fetch));
	fetch->hash = hash;
	fetch->begin_at_us = now_us;
	add_holder(fetch, member);
	table_put(&fetches->by_hash, hash, fetch);
	queue_up(fetches, fetch);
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
	const struct member *member = next_holder(fetches, fetch);

	assert(fetch->stream == 0 && !fetch->complete);
	fetch->denied = false;
	patience_begin(&fetch->patience, now.mono_us);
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
	TAILQ_INSERT_TAIL(&fetch->giver->under_way, fetch, entry);
	fetch->giver->under_way_count++;
	fetches->under_way_count++;
	return true;
}

static bool
is_ended(const struct fetches *fetches, const struct fetch *fetch, struct now now)
{
	return fetch->stream == 0 || fetch->complete ||
	       patience_is_over(&fetch->patience, now.mono_us) ||
	       store_knows(fetches->store, fetch->hash);
}

/* Ends a fetch that is complete, has failed or gives way. Failed ones wait again behind
 * the others. */
static void
end(struct fetches *fetches, struct fetch *fetch)
{
	struct giver *giver = fetch->giver;

	if (fetch->stream != 0)
		exchanges_abort(fetches->exchanges, fetch->stream);
	if (fetch->denied)
		drop_holder(fetch);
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
			if (is_ended(fetches, fetch, now))
				end(fetches, fetch);
		}
		forget_idle(fetches, giver);
	}
}

/* Returns the host that has a record which is due, and from which the fewest are being
 * fetched; NULL if none is due. */
static struct giver *
next_giver(const struct fetches *fetches, uint64_t now_us)
{
	struct giver *giver;
	struct giver *next = NULL;

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		const struct fetch *first = TAILQ_FIRST(&giver->waiting);

		if (first != NULL && now_us >= first->begin_at_us &&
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

/* Starts the first fetch from that host, or forgets it. Returns false if it has to
 * wait. */
static bool
advance(struct fetches *fetches, struct giver *giver, struct now now)
{
	struct fetch *first = TAILQ_FIRST(&giver->waiting);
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

	TAILQ_FOREACH(giver, &fetches->givers, entry)
	{
		fetch = TAILQ_FIRST(&giver->waiting);
		if (fetch != NULL && fetch->begin_at_us < deadline &&
			(has_room(fetches) || find_greedy(fetches, giver) != NULL))
			deadline = fetch->begin_at_us;
		TAILQ_FOREACH(fetch, &giver->under_way, entry)
		{
			if (fetch->stream == 0 || fetch->complete)
				return fetches->exchanges->host.now->mono_us;
			if (fetch->patience.until_us < deadline)
				deadline = fetch->patience.until_us;
		}
	}
	return deadline;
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
