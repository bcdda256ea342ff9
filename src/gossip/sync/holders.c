/* SPDX-License-Identifier: MIT */
#include "gossip/sync/holders.h"

#include <assert.h>
#include <string.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/now.h"
#include "wire/message.h"

/* A fetch is fast or slow if it takes less or more than these times, plus the round
 * trips for connecting and for TCP's slow start. */
#define FAST_US (30 * MS_US)
#define SLOW_US (500 * MS_US)
#define FETCH_ROUND_TRIP_COUNT 12

/* A move costs the bytes in flight, so the time before the next one doubles. */
#define STAY_MAX_US (30 * SECOND_US)

/* On a fast network, a queue moves sooner than another stream is connected. */
#define QUEUED_US (30 * MS_US)
#define QUEUED_ROUND_TRIP_COUNT 3

/* The time between two INTERESTs grows by this fraction of the time in the queue. */
#define LOOK_DIVISOR 16

/* For how long the rate of a slow holder is remembered, and how many times the present
 * rate it has to be for a move. */
#define RATE_LIFE_US (60 * SECOND_US)
#define BETTER_FACTOR 2

/* --- the list --- */

static void
remove_at(struct fetch *fetch, size_t index)
{
	assert(index < fetch->holder_count);
	fetch->holder_count--;
	memmove(&fetch->holders[index], &fetch->holders[index + 1],
		(fetch->holder_count - index) * sizeof(*fetch->holders));
	fetch->turn -= fetch->turn > index;
}

size_t
holders_add(struct fetch *fetch, uint64_t member)
{
	for (size_t i = 0; i < fetch->holder_count; i++)
		if (fetch->holders[i] == member)
			return i;
	if (fetch->holder_count == HOLDER_COUNT_MAX)
		remove_at(fetch, fetch->turn == 0 ? 1 : 0);
	fetch->holders[fetch->holder_count] = member;
	return fetch->holder_count++;
}

void
holders_drop(struct fetch *fetch)
{
	remove_at(fetch, fetch->turn);
}

static struct member *
find_live(const struct members *members, const struct fetch *fetch, size_t index)
{
	struct member *member = members_find(members, fetch->holders[index]);

	return member != NULL && member_is_live(member) ? member : NULL;
}

const struct member *
holders_next(const struct members *members, struct fetch *fetch)
{
	while (fetch->holder_count != 0) {
		const struct member *member;

		fetch->turn %= fetch->holder_count;
		member = find_live(members, fetch, fetch->turn);
		if (member != NULL)
			return member;
		holders_drop(fetch);
	}
	return NULL;
}

/* --- speed --- */

enum link_speed
holders_speed(const struct members *members, const struct fetch *fetch, size_t index)
{
	const struct member *member = members_find(members, fetch->holders[index]);

	return member == NULL ? SPEED_SLOW : sync_member_of(member)->speed;
}

static uint64_t
round_trip_us(const struct members *members, const struct fetch *fetch)
{
	const struct member *member =
		members_find(members, fetch->holders[fetch->turn]);

	return member == NULL ? 0 : member->rtt_low_us;
}

static uint64_t
fast_us(const struct members *members, const struct fetch *fetch)
{
	return FAST_US + FETCH_ROUND_TRIP_COUNT * round_trip_us(members, fetch);
}

static uint64_t
slow_us(const struct members *members, const struct fetch *fetch)
{
	return SLOW_US + FETCH_ROUND_TRIP_COUNT * round_trip_us(members, fetch);
}

/* In bytes per second. */
static uint64_t
rate_of(const struct fetch *fetch, uint64_t now_us)
{
	return fetch->gained_len * SECOND_US / (now_us - fetch->began_us + 1);
}

void
holders_note_speed(
	const struct members *members, const struct fetch *fetch, uint64_t now_us)
{
	struct member *member = members_find(members, fetch->holders[fetch->turn]);
	struct sync_member *sync;

	if (member == NULL || fetch->queued_us != 0 ||
		(fetch->stream == 0 && !fetch->complete))
		return;
	sync = sync_member_edit(member);
	if (now_us - fetch->began_us > slow_us(members, fetch)) {
		sync->speed = SPEED_SLOW;
		sync->fetch_rate = rate_of(fetch, now_us);
		sync->fetch_rate_until_us = now_us + RATE_LIFE_US;
	} else if (fetch->complete) {
		sync->speed = now_us - fetch->asked_us > fast_us(members, fetch)
				      ? SPEED_UNKNOWN
				      : SPEED_FAST;
		sync->fetch_rate_until_us = 0;
	}
}

/* --- moving to another holder --- */

/* Returns from when on the attempt can lag. */
static uint64_t
stays_until_us(const struct members *members, const struct fetch *fetch)
{
	if (fetch->queued_us != 0)
		return fetch->queued_us + QUEUED_US +
		       QUEUED_ROUND_TRIP_COUNT * round_trip_us(members, fetch);
	return fetch->began_us + 1 +
	       backoff_us(slow_us(members, fetch), STAY_MAX_US, fetch->left_count);
}

bool
holders_is_better(const struct members *members, const struct fetch *fetch,
	size_t index, uint64_t now_us)
{
	const struct member *member = find_live(members, fetch, index);
	const struct member *present = find_live(members, fetch, fetch->turn);
	uint64_t rate = rate_of(fetch, now_us);

	if (index == fetch->turn || member == NULL || fetch->complete ||
		now_us < stays_until_us(members, fetch))
		return false;
	/* A short wait costs less than another copy between zones. */
	if (fetch->queued_us != 0)
		return members_share_zone(members, member) || present == NULL ||
		       !members_share_zone(members, present);
	if (rate == 0)
		return true;
	if ((fetch->size - fetch->len) * SECOND_US / rate < slow_us(members, fetch))
		return false;
	return now_us >= sync_member_of(member)->fetch_rate_until_us ||
	       sync_member_of(member)->fetch_rate > BETTER_FACTOR * rate;
}

uint64_t
holders_look_at_us(const struct members *members, const struct fetch *fetch)
{
	uint64_t first_us = stays_until_us(members, fetch);

	if (fetch->holder_count < 2)
		return DEADLINE_NONE;
	if (fetch->looked_us < first_us)
		return first_us;
	if (fetch->queued_us == 0)
		return fetch->looked_us + slow_us(members, fetch);
	return fetch->looked_us + (first_us - fetch->queued_us) +
	       (fetch->looked_us - fetch->queued_us) / LOOK_DIVISOR;
}

void
holders_look(const struct members *members, struct fetch *fetch, struct outbox *outbox,
	uint64_t now_us)
{
	fetch->looked_us = now_us;
	for (size_t i = fetch->holder_count; i-- > 0;)
		if (holders_is_better(members, fetch, i, now_us))
			outbox_put_hash(outbox, &find_live(members, fetch, i)->address,
				MESSAGE_INTEREST, fetch->hash);
}
