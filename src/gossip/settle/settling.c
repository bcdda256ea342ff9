/* SPDX-License-Identifier: MIT */
#include "gossip/settle/settling.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/self.h"
#include "gossip/outputs.h"
#include "gossip/settle/promises.h"
#include "gossip/state/hlc.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/store.h"

/* Members that have confirmed a write keep their promise for so long at least. */
#define PROMISE_LIFE_MIN_MS 250

/* Promises older than this are asked for again before anything is written. */
#define PROMISE_FRESH_US (1 * SECOND_US)

/* Until so long after it asked for promises, the writer also counts members that have
 * the write and had not promised it, so that it does not fail when one that had
 * promised it dies. Until then no other writer can have the promises of more than half:
 * those that were given to this one last for PROMISE_LIFE_MS, and all that another one
 * writes with are younger than PROMISE_FRESH_US. A quarter is for clocks that run
 * differently. */
#define HAS_COUNTS_US ((PROMISE_LIFE_MS * MS_US - PROMISE_FRESH_US) * 3 / 4)

/* How often the holder of a lock asks, and when it gives the lock up. */
#define LOCK_INTERVAL_US (1 * SECOND_US)
#define LOCK_SILENCE_US (5 * SECOND_US)

/* Who collides waits for a random part of some times what the attempt took, which
 * doubles with each one, within these limits. */
#define ATTEMPT_MIN_US (1 * MS_US)
#define ATTEMPT_DOUBLED_MAX 5
#define PAUSE_MAX_US (500 * MS_US)

enum stage {
	STAGE_PAUSED,  /* until the next attempt */
	STAGE_ASKING,  /* for promises; nothing is written */
	STAGE_WRITTEN, /* in this turn, so nobody else can have it */
	STAGE_CONFIRMING,
	STAGE_HELD, /* it is a lock */
	STAGE_LOST, /* others may not have it before its life has ended */
	STAGE_OVER,
};

struct settling {
	struct timer timer;
	enum stage stage;
	bool is_watched; /* until settling_end() */
	struct settling_task task;
	struct poll poll;
	struct version before; /* what is to be replaced */
	bool takes_back;       /* it is a lock that this node held before its start */
	struct settled result;
	uint64_t began_us; /* the attempt */
	uint64_t asked_us; /* for the promises with which it has written */
	size_t attempt_count;
	uint64_t heard_us; /* of a lock: when it asked those who were enough */
	uint8_t bytes[];   /* key, then value */
};

void
settlings_init(struct settlings *settlings, uint64_t seed)
{
	table_init(&settlings->by_ballot);
	table_set_seed(&settlings->by_ballot, seed);
	heap_init(&settlings->timers);
}

static void
settling_free(struct settling *settling)
{
	poll_fini(&settling->poll);
	free(settling);
}

void
settlings_fini(struct settlings *settlings)
{
	size_t cursor = 0;
	struct settling *settling;

	while ((settling = table_next(&settlings->by_ballot, &cursor)) != NULL)
		settling_free(settling);
	table_fini(&settlings->by_ballot);
	heap_fini(&settlings->timers);
}

/* --- how many are enough --- */

static size_t
enough(const struct settlings *settlings, const struct settling_task *task)
{
	const struct members *members = settlings->host.members;
	size_t live = members->live_count;
	size_t count = task->member_count;
	size_t most;

	if (count == 0)
		count = remembered_cluster_size(members);
	else if (count < live)
		count = live;
	most = count / 2 + 1;
	return task->asks_all && live > most ? live : most;
}

/* --- ends --- */

static bool
is_lock(const struct settling *settling)
{
	return settling->task.view.kind == RECORD_EPHEMERAL;
}

static void
end(struct settlings *settlings, struct settling *settling)
{
	settling->stage = STAGE_OVER;
	heap_cancel(&settlings->timers, &settling->timer);
	if (settling->is_watched)
		return;
	table_remove(&settlings->by_ballot, settling->poll.question.settle.ballot);
	settling_free(settling);
}

static void
fail(struct settlings *settlings, struct settling *settling, enum err err,
	uint64_t now_us)
{
	assert(settling->is_watched);
	settling->result.failure = err;
	poll_release(&settling->poll, now_us);
	end(settlings, settling);
}

/* --- locks --- */

static const struct record *
find_written(const struct settlings *settlings, const struct settling *settling)
{
	const struct record *record =
		store_find(settlings->host.store, SPACE_KEYS, settling->task.view.key);

	return record != NULL && record->hash == settling->result.version.hash ? record
									       : NULL;
}

static void
note_heard(struct settling *settling)
{
	if (settling->poll.counts[PROMISE_GIVEN] >= settling->result.enough)
		settling->heard_us = settling->poll.began_us;
}

/* All locks ask in the same moment, so that their questions share packets. */
static void
hold(struct settlings *settlings, struct settling *settling, uint64_t now_us)
{
	uint64_t next_us = (now_us / LOCK_INTERVAL_US + 1) * LOCK_INTERVAL_US;
	uint64_t end_us = settling->heard_us + LOCK_SILENCE_US;

	settling->result.enough = enough(settlings, &settling->task);
	heap_set(&settlings->timers, &settling->timer,
		next_us < end_us ? next_us : end_us);
	poll_begin(&settling->poll, SETTLE_HOLD, settling->result.version, LOCK_LIFE_MS,
		now_us);
	note_heard(settling);
}

/* The program that had the lock needs some time to end, so the key is not deleted at
 * once. */
static void
lose(struct settlings *settlings, struct settling *settling)
{
	settling->stage = STAGE_LOST;
	heap_set(&settlings->timers, &settling->timer,
		settling->heard_us + LOCK_LIFE_MS * MS_US);
}

static void
hold_on(struct settlings *settlings, struct settling *settling, struct now now)
{
	if (find_written(settlings, settling) == NULL) {
		end(settlings, settling);
	} else if (settling->stage == STAGE_LOST) {
		own_delete(settlings->own_writes, settling->task.view.key, now);
		end(settlings, settling);
	} else if (now.mono_us - settling->heard_us < LOCK_SILENCE_US) {
		hold(settlings, settling, now.mono_us);
	} else {
		outputs_bytes(settlings->outputs, OUTPUT_LOST, settling->task.view.key);
		lose(settlings, settling);
	}
}

/* --- steps --- */

static void begin_attempt(
	struct settlings *settlings, struct settling *settling, struct now now);

static void
pause(struct settlings *settlings, struct settling *settling, uint64_t now_us)
{
	uint64_t took_us = now_us - settling->began_us + ATTEMPT_MIN_US;
	uint64_t pause_us =
		backoff_us(2 * took_us, PAUSE_MAX_US, settling->attempt_count);

	settling->stage = STAGE_PAUSED;
	if (settling->attempt_count < ATTEMPT_DOUBLED_MAX)
		settling->attempt_count++;
	heap_set(&settlings->timers, &settling->timer,
		now_us + 1 + prng_below(settlings->prng, pause_us));
}

/* Whether the key was written since this attempt began. */
static bool
has_changed(const struct settlings *settlings, const struct settling *settling)
{
	struct version here =
		promises_look(settlings->host.store, settling->task.view.key);

	return here.hash != (settling->takes_back ? 0 : settling->before.hash);
}

/* Another member is at the key, or has a newer version of it. */
static void
give_way(struct settlings *settlings, struct settling *settling, struct now now)
{
	poll_release(&settling->poll, now.mono_us);
	if (has_changed(settlings, settling))
		begin_attempt(settlings, settling, now);
	else
		pause(settlings, settling, now.mono_us);
}

static void
ask(struct settlings *settlings, struct settling *settling, uint64_t now_us)
{
	poll_begin(&settling->poll, is_lock(settling) ? SETTLE_LOCK : SETTLE_ASK,
		settling->before, PROMISE_LIFE_MS, now_us);
	heap_set(&settlings->timers, &settling->timer, settling->poll.again_us);
}

/* The members are asked in the next tick, since the record is sent at the end of this
 * turn. */
static void
write_key(struct settlings *settlings, struct settling *settling, struct now now)
{
	struct record_view view = settling->task.view;
	enum err err = ERR_LEFT;

	hlc_observe(settlings->hlc, settling->poll.stamp);
	if (!settlings->self->is_leaving)
		err = own_write(settlings->own_writes, &view, now,
			&settling->result.version.hash);
	if (err != ERR_OK) {
		fail(settlings, settling, err, now.mono_us);
		return;
	}
	settling->asked_us = settling->poll.began_us;
	settling->result.version.stamp = view.stamp;
	settling->stage = STAGE_WRITTEN;
	heap_set(&settlings->timers, &settling->timer, now.mono_us);
}

static void
confirm(struct settlings *settlings, struct settling *settling, uint64_t now_us)
{
	uint64_t life_ms = 4 * (now_us - settling->began_us) / MS_US;

	/* If the release is lost, others wait until the promises end. */
	if (life_ms < PROMISE_LIFE_MIN_MS)
		life_ms = PROMISE_LIFE_MIN_MS;
	if (life_ms > PROMISE_LIFE_MS)
		life_ms = PROMISE_LIFE_MS;
	poll_begin(&settling->poll, SETTLE_CONFIRM, settling->result.version,
		is_lock(settling) ? LOCK_LIFE_MS : life_ms, now_us);
	settling->stage = STAGE_CONFIRMING;
	heap_set(&settlings->timers, &settling->timer, settling->poll.again_us);
}

static void
finish(struct settlings *settlings, struct settling *settling, uint64_t now_us)
{
	settling->result.is_done = true;
	if (is_lock(settling)) {
		settling->stage = STAGE_HELD;
		settling->heard_us = settling->poll.began_us;
		hold(settlings, settling, now_us);
	} else {
		poll_release(&settling->poll, now_us);
		end(settlings, settling);
	}
}

static void
on_promises(struct settlings *settlings, struct settling *settling, struct now now)
{
	const struct poll *poll = &settling->poll;
	size_t needed = settling->result.enough;

	if (poll->counts[PROMISE_LOCKED] > 0) {
		settling->result.holder_id = poll->holder;
		fail(settlings, settling, ERR_CONFLICT, now.mono_us);
	} else if (settling->takes_back && poll->counts[PROMISE_OLDER] > 0 &&
		   poll_open_count(poll) - poll->counts[PROMISE_OLDER] < needed) {
		/* They do not remember that lock. */
		fail(settlings, settling, ERR_CONFLICT, now.mono_us);
	} else if (poll->counts[PROMISE_NEWER] > 0 || poll_open_count(poll) < needed ||
		   has_changed(settlings, settling)) {
		give_way(settlings, settling, now);
	} else if (poll->counts[PROMISE_GIVEN] < needed) {
		return;
	} else if (now.mono_us - poll->began_us > PROMISE_FRESH_US) {
		ask(settlings, settling, now.mono_us);
	} else {
		write_key(settlings, settling, now);
	}
}

static void
on_confirmed(struct settlings *settlings, struct settling *settling, struct now now)
{
	const struct poll *poll = &settling->poll;
	size_t needed = settling->result.enough;
	size_t has_count = poll->counts[PROMISE_HAS];
	/* A lock needs the promises themselves, since it outlives its record. */
	bool counts =
		!is_lock(settling) && now.mono_us - settling->asked_us < HAS_COUNTS_US;

	if (counts)
		settling->result.count += has_count;
	if (settling->result.count >= needed)
		finish(settlings, settling, now.mono_us);
	else if (poll_open_count(poll) - (counts ? 0 : has_count) < needed)
		fail(settlings, settling, ERR_TIMEOUT, now.mono_us);
}

/* Goes on as far as the answers allow. */
static void
proceed(struct settlings *settlings, struct settling *settling, struct now now)
{
	const struct poll *poll = &settling->poll;

	settling->result.count = poll->counts[PROMISE_GIVEN];
	if (settling->stage == STAGE_ASKING)
		on_promises(settlings, settling, now);
	else if (settling->stage == STAGE_HELD)
		note_heard(settling);
	else if (settling->stage == STAGE_CONFIRMING)
		on_confirmed(settlings, settling, now);
}

static void
draw_ballot(struct settlings *settlings, struct settling *settling)
{
	struct table *by_ballot = &settlings->by_ballot;
	uint64_t *ballot = &settling->poll.question.settle.ballot;

	if (*ballot != 0)
		table_remove(by_ballot, *ballot);
	do
		*ballot = prng_next(settlings->prng);
	while (*ballot == 0 || table_find(by_ballot, *ballot) != NULL);
	table_put(by_ballot, *ballot, settling);
}

/* Looks what is to be replaced. False when the condition does not hold. */
static bool
look(struct settlings *settlings, struct settling *settling)
{
	const struct settling_task *task = &settling->task;
	struct version here = promises_look(settlings->host.store, task->view.key);

	settling->before = here;
	settling->takes_back = false;
	if (!task->has_condition || here.hash == task->version.hash)
		return true;
	/* The record of a lock has ended when its node starts again. */
	settling->takes_back = is_lock(settling) && here.hash == 0 &&
			       here.stamp <= task->version.stamp;
	if (!settling->takes_back)
		return false;
	settling->before = task->version;
	return true;
}

static void
begin_attempt(struct settlings *settlings, struct settling *settling, struct now now)
{
	const struct settling_task *task = &settling->task;

	draw_ballot(settlings, settling);
	settling->began_us = now.mono_us;
	settling->result.enough = enough(settlings, task);
	settling->result.count = 0;
	if (!look(settlings, settling)) {
		fail(settlings, settling, ERR_CONFLICT, now.mono_us);
		return;
	}
	/* A node that is not synced may not know how many members there are. */
	if (!settlings->host.promises->probes->is_synced ||
		settlings->host.members->live_count < settling->result.enough) {
		pause(settlings, settling, now.mono_us);
		return;
	}
	settling->stage = STAGE_ASKING;
	ask(settlings, settling, now.mono_us);
	proceed(settlings, settling, now);
}

/* --- from outside --- */

struct settling *
settling_new(
	struct settlings *settlings, const struct settling_task *task, struct now now)
{
	struct bytes key = task->view.key;
	struct bytes value = task->view.value;
	struct settling *settling = mem_new(sizeof(*settling) + key.len + value.len);

	memcpy(settling->bytes, key.data, key.len);
	if (value.len != 0)
		memcpy(settling->bytes + key.len, value.data, value.len);
	settling->task = *task;
	settling->task.view.key = bytes_of(settling->bytes, key.len);
	settling->task.view.value = bytes_of(settling->bytes + key.len, value.len);
	settling->is_watched = true;
	poll_init(&settling->poll, &settlings->host, settling->task.view.key);
	begin_attempt(settlings, settling, now);
	return settling;
}

struct settled
settling_look(const struct settling *settling)
{
	return settling->result;
}

void
settling_end(struct settlings *settlings, struct settling *settling, struct now now)
{
	bool is_left = is_lock(settling) && !settling->result.is_done &&
		       find_written(settlings, settling) != NULL;

	assert(settling->is_watched);
	settling->is_watched = false;
	if (settling->stage == STAGE_HELD || settling->stage == STAGE_LOST)
		return;
	poll_release(&settling->poll, now.mono_us);
	/* Who named the lock has had it, and may still do what it is for. */
	if (is_left && settling->task.version.stamp != 0) {
		settling->heard_us = now.mono_us;
		lose(settlings, settling);
		return;
	}
	if (is_left)
		own_delete(settlings->own_writes, settling->task.view.key, now);
	end(settlings, settling);
}

void
settlings_on_promise(struct settlings *settlings, uint64_t member,
	const struct message *message, struct now now)
{
	struct settling *settling =
		table_find(&settlings->by_ballot, message->promise.ballot);

	if (settling != NULL && poll_take(&settling->poll, member, message))
		proceed(settlings, settling, now);
}

/* --- time --- */

static void
go_on(struct settlings *settlings, struct settling *settling, struct now now)
{
	struct poll *poll = &settling->poll;

	if (settling->stage == STAGE_HELD || settling->stage == STAGE_LOST) {
		hold_on(settlings, settling, now);
	} else if (settling->stage == STAGE_PAUSED) {
		begin_attempt(settlings, settling, now);
	} else if (settling->stage == STAGE_WRITTEN) {
		confirm(settlings, settling, now.mono_us);
		proceed(settlings, settling, now);
	} else if (settling->stage == STAGE_ASKING && poll->counts[PROMISE_BUSY] > 0) {
		if (poll_is_awaited(poll, now.mono_us))
			heap_set(&settlings->timers, &settling->timer,
				now.mono_us + poll->interval_us);
		else
			give_way(settlings, settling, now);
	} else {
		/* One of them may have died, which matters when all are asked. */
		settling->result.enough = enough(settlings, &settling->task);
		poll_again(poll, now.mono_us);
		heap_set(&settlings->timers, &settling->timer, poll->again_us);
		proceed(settlings, settling, now);
	}
}

void
settlings_tick(struct settlings *settlings, struct now now)
{
	struct settling *settling;

	while ((settling = timer_element(heap_pop_due(&settlings->timers, now.mono_us),
			struct settling, timer)) != NULL)
		go_on(settlings, settling, now);
}

uint64_t
settlings_deadline(const struct settlings *settlings)
{
	return heap_deadline(&settlings->timers);
}

void
settlings_check(const struct settlings *settlings)
{
	table_check(&settlings->by_ballot);
	heap_check(&settlings->timers);
	assert(settlings->timers.count <= table_count(&settlings->by_ballot));
}
