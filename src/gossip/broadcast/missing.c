/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/missing.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"

/* How many missing records are tracked. The others are left to anti-entropy. */
#define MISSING_COUNT_MAX 65536

/* How many questions there are for one record, to all who have announced it, and after
 * how many of them the time between two doubles. */
#define ASK_COUNT_MAX 48
#define ASK_COUNT_EACH 8

/* Bounds of missing_patience_us(), and where it begins. */
#define PATIENCE_MIN_US (20 * MS_US)
#define PATIENCE_MAX_US (1 * SECOND_US)
#define PATIENCE_FIRST_US (100 * MS_US)

/* Queued records are requested in batches, so that the answers fill datagrams. */
#define REQUEST_BATCH_COUNT 8

/* Unless the answers fill the link, a queued record is given up this long after its
 * announcement. */
#define QUEUED_MAX_US (1 * SECOND_US)

/* Jitter can look like a full link, so anti-entropy waits for no longer than this. */
#define FILLED_MAX_US (60 * SECOND_US)

void
missing_init(struct missing_records *records, const struct settings *settings,
	const struct members *members)
{
	*records = (struct missing_records){
		.settings = settings,
		.members = members,
		.late_us = PATIENCE_FIRST_US,
	};
	table_init(&records->by_hash);
	heap_init(&records->timers);
	TAILQ_INIT(&records->queue);
	congestion_init(&records->congestion, members);
}

void
missing_fini(struct missing_records *records)
{
	table_fini_values(&records->by_hash);
	heap_fini(&records->timers);
}

const struct missing *
missing_find(const struct missing_records *records, uint64_t hash)
{
	return table_find(&records->by_hash, hash);
}

/* Whether each missing record has a deadline or is queued. */
static bool
is_complete(const struct missing_records *records)
{
	return records->timers.count + records->queued_count ==
	       table_count(&records->by_hash);
}

static void
add_announcer(struct missing *missing, uint64_t member)
{
	for (size_t i = 0; i < missing->announcer_count; i++)
		if (missing->announcers[i] == member)
			return;
	if (missing->announcer_count < ANNOUNCER_COUNT_MAX)
		missing->announcers[missing->announcer_count++] = member;
}

void
missing_add(struct missing_records *records, uint64_t hash, uint64_t member,
	uint64_t now_us, uint64_t patience_us)
{
	struct missing *missing = table_find(&records->by_hash, hash);

	if (missing == NULL) {
		if (table_count(&records->by_hash) >= MISSING_COUNT_MAX)
			return;
		missing = mem_new(sizeof(*missing));
		missing->hash = hash;
		missing->since_us = now_us;
		table_put(&records->by_hash, hash, missing);
		heap_set(&records->timers, &missing->timer, now_us + patience_us);
		assert(is_complete(records));
	}
	add_announcer(missing, member);
	assert(missing->announcer_count > 0);
}

void
missing_hurry(struct missing_records *records, uint64_t hash, uint64_t at_us)
{
	struct missing *missing = table_find(&records->by_hash, hash);

	if (missing != NULL && missing->state == MISSING_EXPECTED &&
		at_us < missing->timer.at)
		heap_set(&records->timers, &missing->timer, at_us);
}

/* A record that did not come on request may have been overwritten, so it goes last. */
static void
set_state(struct missing_records *records, struct missing *missing,
	enum missing_state state)
{
	if (missing->state == MISSING_QUEUED)
		TAILQ_REMOVE(&records->queue, missing, entry);
	records->queued_count -= missing->state == MISSING_QUEUED;
	records->requested_count -= missing->state == MISSING_REQUESTED;
	missing->state = state;
	records->queued_count += state == MISSING_QUEUED;
	records->requested_count += state == MISSING_REQUESTED;
	if (state == MISSING_QUEUED && missing->asked_count == 0)
		TAILQ_INSERT_HEAD(&records->queue, missing, entry);
	else if (state == MISSING_QUEUED)
		TAILQ_INSERT_TAIL(&records->queue, missing, entry);
}

void
missing_end(struct missing_records *records, uint64_t hash)
{
	struct missing *missing = table_find(&records->by_hash, hash);

	if (missing == NULL)
		return;
	heap_cancel(&records->timers, &missing->timer);
	set_state(records, missing, MISSING_EXPECTED);
	table_remove(&records->by_hash, hash);
	free(missing);
	assert(is_complete(records));
}

static void
learn(struct missing_records *records, uint64_t late_us)
{
	uint64_t off_us = late_us > records->late_us ? late_us - records->late_us
						     : records->late_us - late_us;

	records->late_deviation_us = (3 * records->late_deviation_us + off_us) / 4;
	records->late_us = (7 * records->late_us + late_us) / 8;
}

void
missing_come(
	struct missing_records *records, uint64_t hash, uint64_t from, uint64_t now_us)
{
	const struct missing *missing = missing_find(records, hash);

	if (missing != NULL && missing->asked != from)
		learn(records, now_us - missing->since_us);
	missing_end(records, hash);
}

uint64_t
missing_patience_us(const struct missing_records *records)
{
	uint64_t us = records->late_us + 4 * records->late_deviation_us;

	if (us < PATIENCE_MIN_US)
		return PATIENCE_MIN_US;
	return us < PATIENCE_MAX_US ? us : PATIENCE_MAX_US;
}

bool
missing_fills_link(const struct missing_records *records, uint64_t now_us)
{
	return records->queued_count != 0 &&
	       now_us - records->unqueued_us < FILLED_MAX_US &&
	       congestion_has_late_answers(&records->congestion, now_us);
}

/* How long to wait for the answer. */
static uint64_t
answer_us(const struct missing_records *records, const struct missing *missing,
	uint64_t now_us, bool busy)
{
	const struct member *member = members_find(records->members, missing->asked);
	uint64_t us = records->settings->graft_timeout_us;

	assert(missing->asked_count < ASK_COUNT_MAX);
	if (member != NULL)
		us += member->rtt_us;
	if (busy)
		us += missing_patience_us(records);
	/* Without a wait the question would be due again at once, for ever. */
	assert(us != 0);
	us <<= missing->asked_count / ASK_COUNT_EACH;
	if (records->queued_count != 0)
		us += congestion_capped_wait_us(&records->congestion);
	return us + congestion_backoff_us(member, now_us);
}

/* Returns the next record whose timer has expired, if it can be requested at once.
 * Queues the others, and gives up those that were asked for too often. */
static struct missing *
pop_due(struct missing_records *records, uint64_t now_us)
{
	struct timer *timer;

	while ((timer = heap_pop_due(&records->timers, now_us)) != NULL) {
		struct missing *missing = timer_element(timer, struct missing, timer);

		if (missing->asked_count == 1)
			congestion_on_unanswered(&records->congestion);
		set_state(records, missing, MISSING_QUEUED);
		if (missing->asked_count == ASK_COUNT_MAX)
			missing_end(records, missing->hash);
		else if (records->queued_count == 1 &&
			 records->requested_count < records->congestion.cap)
			return missing;
	}
	return NULL;
}

static struct missing *
pop_queued(struct missing_records *records, uint64_t now_us)
{
	const struct missing *last;

	while ((last = TAILQ_LAST(&records->queue, missing_queue)) != NULL &&
		now_us - last->since_us >= QUEUED_MAX_US &&
		!missing_fills_link(records, now_us))
		missing_end(records, last->hash);
	if (last == NULL) {
		records->unqueued_us = now_us;
		return NULL;
	}
	congestion_on_capped(&records->congestion, now_us);
	if (records->requested_count <= records->congestion.cap - REQUEST_BATCH_COUNT)
		records->is_refilling = true;
	if (records->requested_count >= records->congestion.cap)
		records->is_refilling = false;
	return records->is_refilling ? TAILQ_FIRST(&records->queue) : NULL;
}

const struct missing *
missing_next_due(struct missing_records *records, uint64_t now_us, bool busy)
{
	struct missing *missing = pop_due(records, now_us);

	if (missing == NULL)
		missing = pop_queued(records, now_us);
	if (missing == NULL)
		return NULL;
	assert(missing->announcer_count != 0);
	missing->asked =
		missing->announcers[missing->asked_count % missing->announcer_count];
	set_state(records, missing, MISSING_REQUESTED);
	heap_set(&records->timers, &missing->timer,
		now_us + answer_us(records, missing, now_us, busy));
	missing->asked_us = now_us;
	missing->asked_count++;
	assert(is_complete(records));
	return missing;
}

void
missing_check(const struct missing_records *records)
{
	size_t cursor = 0;
	const struct missing *missing;

	table_check(&records->by_hash);
	heap_check(&records->timers);
	assert(is_complete(records));
	while ((missing = table_next(&records->by_hash, &cursor)) != NULL) {
		assert(timer_is_set(&missing->timer) ==
			(missing->state != MISSING_QUEUED));
		assert(missing->announcer_count > 0);
		assert(missing->announcer_count <= ANNOUNCER_COUNT_MAX);
		assert(missing->asked_count <= ASK_COUNT_MAX);
	}
}
