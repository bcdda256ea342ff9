/* SPDX-License-Identifier: MIT */
#include "gossip/settle/settling.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/prng.h"
#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe_time.h"
#include "gossip/membership/self.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/key_queue.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/lock_sync.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/settling_parts.h"
#include "gossip/settle/stalls.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"
#include "gossip/state/own_writes.h"
#include "wire/message.h"
#include "wire/voters.h"

/* Members that have confirmed a write keep their promise for so long at least. */
#define PROMISE_LIFE_MIN_MS 250

/* Who collides waits for a random part of some times what the attempt took, which
 * doubles with each one, within these limits. */
#define ATTEMPT_MIN_US (1 * MS_US)
#define ATTEMPT_DOUBLED_MAX 5
#define PAUSE_MAX_US (500 * MS_US)
#define PAUSE_RTT_COUNT 3 /* if that is longer */

/* A queue that is so many times as long halves the longest pause. */
#define HALVING_FACTOR 4

/* After a refusal, how long the disks of the others may take to outvote it. This also
 * doubles with each attempt. */
#define PATIENCE_FIRST_US (20 * MS_US)
#define PATIENCE_MAX_US (640 * MS_US)

/* The most that it waits then for voters that have sent nothing, whose round trips may
 * have been measured on a link that was slow. */
#define SILENCE_MAX_US (250 * MS_US)

/* The voters must have been heard within this time before an operation began. */
#define CONTACT_US (1 * SECOND_US)

/* A voter with a slow disk is silent for less than so many probes; see
 * probes_on_request(). */
#define SILENT_PROBE_COUNT 3

/* On a long link a reservation has to last until the confirmation arrives. */
#define PROMISE_RTT_COUNT 2

/* A lease that took longer than this to grant is asked for again, since too little of
 * it would be left. */
#define LEASE_FRESH_US (2500 * MS_US)

/* After an objection, how long a write waits for the other voters. The time doubles
 * with each retry, and is the maximum while one of them may be flushing. */
#define CONFIRM_PATIENCE_US (250 * MS_US)
#define CONFIRM_PATIENCE_MAX_US (2 * SECOND_US)

/* The answers that asking again does not change. */
#define REFUSALS                                                 \
	(ANSWER_BIT(PROMISE_BUSY) | ANSWER_BIT(PROMISE_LOCKED) | \
		ANSWER_BIT(PROMISE_NEWER) | ANSWER_BIT(PROMISE_LOW))

/* --- turns --- */

/* Of the writes that name a version, one wins and the others end at once. In a queue,
 * the same client would win each time: it knows the next version first. */
static bool
takes_turns(const struct settling *settling)
{
	return !settling_is_lock(settling) && settling->task.version.stamp == 0;
}

static void
note_start(struct settling *settling)
{
	settling->started_us = settling_now_us(settling);
	if (settling->started_us > CONTACT_US)
		settling->contact_us = settling->started_us - CONTACT_US;
}

/* The next write begins in the next tick, or a long queue would be a deep recursion. */
static void
pass_turn(struct settling *settling, bool has_timed_out)
{
	struct settling *next = key_queue_leave(settling, has_timed_out);

	if (next == NULL)
		return;
	assert(next->stage == STAGE_QUEUED);
	note_start(next);
	next->stage = STAGE_PAUSED;
	heap_set(&next->settlings->timers, &next->timer, next->started_us);
}

/* --- ends --- */

static struct lock_task
lock_task_of(const struct settling *settling)
{
	const struct settling_task *task = &settling->task;
	struct version version = settling->result.version;

	if (!settling_has_written(settling))
		version.stamp = settling->poll.request.proposal;
	return (struct lock_task){
		.key = task->view.key,
		.version = version,
		.token = task->token != 0 ? task->token : version.stamp,
		.asks_all = task->asks_all,
		.lease_ms = task->lease_ms,
		.grace_ms = task->grace_ms,
		.asked_us = settling->asked_us,
	};
}

/* Gives up the lease of a lock whose attempt has failed. */
static void
settling_drop_lease(struct settling *settling)
{
	struct locks *locks = settling->settlings->locks;
	struct lock_task task = lock_task_of(settling);

	poll_stop(&settling->poll);
	/* A client that named the lock has held it, and its program may still run. */
	if (settling_has_written(settling) && settling->task.version.stamp != 0) {
		task.asked_us = settling_now_us(settling);
		locks_let_expire(locks, &task);
	} else {
		locks_abandon(locks, &task);
	}
}

/* The promise for a lock comes with its lease. */
void
settling_withdraw(struct settling *settling)
{
	if (settling_is_lock(settling) &&
		(settling_has_written(settling) || settling->stage == STAGE_ASKING))
		settling_drop_lease(settling);
	else
		poll_release(&settling->poll);
}

void
settling_finish(struct settling *settling, enum err err)
{
	/* Any other error would say that nothing was written. */
	if (err != ERR_OK && settling_has_written(settling))
		err = ERR_TIMEOUT;
	stalls_on_result(settling, err);
	if (err == ERR_OK)
		poll_release(&settling->poll);
	else
		settling_withdraw(settling);
	settling->result.is_done = err == ERR_OK;
	settling->result.failure = err;
	settling->stage = STAGE_OVER;
	heap_cancel(&settling->settlings->timers, &settling->timer);
	pass_turn(settling, err == ERR_TIMEOUT);
}

/* The node that has written last has the shortest pauses, and would keep the key for
 * seconds. So while rivals make progress, a write with many behind it backs off less.
 */
static void
count_attempt(struct settling *settling)
{
	uint64_t stamp = settling_here(settling).stamp;
	size_t waiting =
		stamp != settling->paused_stamp ? key_queue_length(settling) : 0;
	size_t count_max = ATTEMPT_DOUBLED_MAX;

	for (; waiting >= HALVING_FACTOR && count_max > 1; waiting /= HALVING_FACTOR)
		count_max--;
	settling->attempt_count = min(settling->attempt_count + 1, count_max);
	settling->paused_stamp = stamp;
}

/* Plans the next attempt, after a random time. */
static void
settling_pause(struct settling *settling)
{
	uint64_t took_us =
		settling_now_us(settling) - settling->began_us + ATTEMPT_MIN_US;
	uint64_t most_us = PAUSE_RTT_COUNT *
			   voters_round_trip_us(settling->settlings->polls->voters);
	uint64_t pause_us =
		backoff_us(2 * took_us, most_us > PAUSE_MAX_US ? most_us : PAUSE_MAX_US,
			settling->attempt_count);

	stalls_on_waiting(settling);
	settling->stage = STAGE_PAUSED;
	count_attempt(settling);
	heap_set(&settling->settlings->timers, &settling->timer,
		settling_now_us(settling) + 1 +
			prng_below(settling_host(settling)->prng, pause_us));
}

/* A rival that replaced an unconfirmed write would leave its outcome unknown. So the
 * writer keeps its reservations from one attempt to the next. */
static bool
keeps_turn(const struct settling *settling)
{
	const struct poll *poll = &settling->poll;

	return settling_has_written(settling) && !settling_is_lock(settling) &&
	       poll->all.counts[PROMISE_NEWER] == 0 &&
	       !impairment_may_be_own(poll->polls->voters);
}

/* Begins or plans the next attempt of a write whose confirmation has failed. */
static void
settling_retry(struct settling *settling)
{
	settling->retry_count++;
	if (keeps_turn(settling)) {
		settling->attempt_count = 0;
		settling_begin_attempt(settling);
	} else {
		poll_release(&settling->poll);
		settling_pause(settling);
	}
}

/* Whether the key has changed since the promises were asked for. */
static bool
has_changed(const struct settling *settling)
{
	const struct settle_request *request = &settling->poll.request;
	struct version here = settling_here(settling);

	return here.stamp >= request->proposal ||
	       (!request->is_blind && here.hash != settling->before.hash);
}

/* Another member is at the key, or has a newer version of it. */
static void
give_way(struct settling *settling)
{
	if (!keeps_turn(settling))
		settling_withdraw(settling);
	settling->stage = STAGE_PAUSED;
	if (has_changed(settling) || poll_is_stale(&settling->poll))
		settling_begin_attempt(settling);
	else
		settling_pause(settling);
}

/* Whether it is no use to wait for more responses, after some refusals. */
static bool
is_hopeless(const struct settling *settling, bool is_timer)
{
	const struct poll *poll = &settling->poll;
	const size_t *counts = poll->all.counts;
	size_t count = settling->attempt_count;
	bool is_silent;
	bool is_refused = false;

	for (unsigned answer = 0; answer < VOTE_ANSWER_COUNT; answer++)
		is_refused |=
			(REFUSALS & ANSWER_BIT(answer)) != 0 && counts[answer] > 0;
	if (!poll_can_succeed(poll, REFUSALS))
		return true;
	if (!is_timer || !is_refused)
		return false;
	is_silent = counts[PROMISE_LOCKED] == 0 &&
		    poll_is_rest_silent(poll, settling->started_us);
	/* In a tie, rivals that wait for a silent voter would block each other. And one
	 * that only has a slow disk has been heard by now. */
	if (counts[PROMISE_LOCKED] > 0)
		count = ATTEMPT_DOUBLED_MAX;
	else if ((counts[PROMISE_GIVEN] > 0 &&
			 counts[PROMISE_GIVEN] <= counts[PROMISE_BUSY]) ||
		 is_silent)
		count = 0;
	return (is_silent &&
		       settling_now_us(settling) - poll->began_us >= SILENCE_MAX_US) ||
	       !poll_is_awaited(
		       poll, backoff_us(PATIENCE_FIRST_US, PATIENCE_MAX_US, count));
}

/* Whether this node has not heard a quorum since then, and so may be deaf. */
static bool
is_out_of_contact(const struct settling *settling, uint64_t since_us)
{
	return !poll_hears_voters(&settling->poll, since_us);
}

static bool
has_lost_contact(const struct settling *settling)
{
	uint64_t now_us = settling_now_us(settling);
	uint64_t silence_us =
		SILENT_PROBE_COUNT *
		probes_verify_time_us(settling_host(settling)->probes, NULL, now_us);

	return now_us - settling->poll.began_us > silence_us &&
	       is_out_of_contact(settling, now_us - silence_us);
}

/* --- replicating --- */

static void
begin_replication(struct settling *settling)
{
	struct poll *poll = &settling->poll;
	const struct voter_list *list = &poll->polls->voters->list;
	uint64_t self = settling_host(settling)->members->self->short_id;
	bool is_only_voter = list->count == 1 && list->voters[0].member == self;
	bool is_fetch = settling->task.is_read;

	if (is_only_voter && !is_fetch) {
		settling_pause(settling);
		return;
	}
	settling->stage = STAGE_REPLICATING;
	poll_begin(poll, is_fetch ? SETTLE_COMPARE : SETTLE_HAND_OVER,
		(struct version){0}, 0);
}

static void
on_replicated(struct settling *settling)
{
	if (settling->task.is_read) {
		poll_catch_up(&settling->poll);
		settling->result.is_syncing =
			settling->poll.all.counts[PROMISE_OLDER] > 0;
	}
	if (poll_is_stale(&settling->poll))
		settling_begin_attempt(settling);
	else if (poll_has_quorum(&settling->poll, GIVEN))
		settling_finish(settling, ERR_OK);
}

/* --- writing --- */

static void
hold(struct settling *settling)
{
	struct lock_task task = lock_task_of(settling);

	locks_hold(settling->settlings->locks, &task, &settling->poll);
	lock_sync_begin(settling);
}

static void
confirm(struct settling *settling)
{
	/* If the release is lost, others wait until the promises end. */
	uint64_t life_ms = 4 * (settling_now_us(settling) - settling->began_us) / MS_US;

	if (life_ms < PROMISE_LIFE_MIN_MS)
		life_ms = PROMISE_LIFE_MIN_MS;
	if (life_ms > PROMISE_LIFE_MS)
		life_ms = PROMISE_LIFE_MS;
	settling->stage = STAGE_CONFIRMING;
	poll_begin(&settling->poll, SETTLE_CONFIRM, settling->after, life_ms);
}

/* Whether a retry is better than waiting for the voters that have not responded. */
static bool
is_stalled(const struct settling *settling)
{
	const struct poll *poll = &settling->poll;
	uint64_t patience_us = CONFIRM_PATIENCE_MAX_US;

	if (poll_is_rest_silent(poll, settling->started_us))
		patience_us = backoff_us(
			CONFIRM_PATIENCE_US, patience_us, settling->retry_count);
	return poll->all.counts[PROMISE_LOW] > 0 && !poll_is_awaited(poll, patience_us);
}

static void
on_confirmed(struct settling *settling, bool is_timer)
{
	struct poll *poll = &settling->poll;

	if (poll_has_quorum(poll, GIVEN)) {
		if (settling_is_lock(settling))
			hold(settling);
		else
			settling_finish(settling, ERR_OK);
	} else if (poll_is_stale(poll)) {
		confirm(settling);
	} else if (settling_is_lock(settling)) {
		if (!poll_can_succeed(poll, REFUSALS))
			settling_finish(settling, ERR_TIMEOUT);
	} else if (poll_can_succeed_soon(poll, REFUSALS) && !is_stalled(settling)) {
		/* A rival that replaced the write now would leave its outcome unknown.
		 */
		if (is_timer)
			poll_keep_reservations(poll);
	} else if (poll->all.counts[PROMISE_LOW] > 0 ||
		   !poll_can_succeed(poll, REFUSALS)) {
		settling_retry(settling);
	}
}

/* Members that are no voters are asked in the next tick, since the record is broadcast
 * at the end of this turn. */
static void
write_key(struct settling *settling)
{
	const struct quorum_host *host = settling_host(settling);
	struct poll *poll = &settling->poll;
	struct record_view view = settling->task.view;
	uint64_t hash;

	view.stamp = poll->request.proposal;
	/* An unconfirmed write with a lower ballot may surface at any time. */
	if (view.deleted || view.life_ms != 0)
		view.tomb_ms = host->settings->tombstone_life_ms;
	if (host->self->is_leaving || own_write_issued(host->own_writes, &view,
					      settling->task.user, &hash) != ERR_OK) {
		settling_finish(
			settling, host->self->is_leaving ? ERR_LEFT : ERR_CONFLICT);
		return;
	}
	settling->asked_us = poll->began_us;
	settling->result.version = (struct version){view.stamp, hash};
	settling->after = (struct version){view.stamp, view.deleted ? 0 : hash};
	if (poll->all.needed != 0) {
		settling->stage = STAGE_WRITTEN;
		heap_set(&settling->settlings->timers, &settling->timer,
			settling_now_us(settling));
	} else if (settling_is_lock(settling)) {
		hold(settling);
	} else {
		confirm(settling);
	}
}

/* Whether too little of the lease that comes with the promises would be left. */
static bool
is_too_late(const struct settling *settling)
{
	return settling_is_lock(settling) &&
	       settling_now_us(settling) - settling->poll.began_us > LEASE_FRESH_US;
}

static void
on_promises(struct settling *settling, bool is_timer)
{
	const struct poll *poll = &settling->poll;
	const size_t *counts = poll->all.counts;
	bool has_quorum = poll_has_quorum(poll, GIVEN);
	bool is_over = !has_quorum && is_hopeless(settling, is_timer);

	hlc_observe(settling_host(settling)->hlc, poll->stamp);
	if (is_over && counts[PROMISE_LOCKED] > 0 &&
		(counts[PROMISE_BUSY] + counts[PROMISE_LOW] == 0 ||
			!poll_can_succeed(poll, ANSWER_BIT(PROMISE_LOCKED)))) {
		settling->result.holder_id = poll->holder;
		settling_finish(settling, ERR_CONFLICT);
	} else if (settling->takes_back && counts[PROMISE_OLDER] > 0 &&
		   !poll_can_succeed(poll,
			   ANSWER_BIT(PROMISE_OLDER) | ANSWER_BIT(PROMISE_NEWER))) {
		/* They do not remember that lock. */
		settling_finish(settling, ERR_CONFLICT);
	} else if (is_over || has_changed(settling) || poll_is_stale(poll) ||
		   is_too_late(settling)) {
		give_way(settling);
	} else if (has_quorum) {
		write_key(settling);
	} else if (is_timer && has_lost_contact(settling)) {
		settling->contact_us = settling_now_us(settling);
		give_way(settling);
	}
}

/* --- beginning --- */

/* Whether the key is the lock that is to be resumed, under a later version: the
 * response to an earlier attempt did not reach the client. */
static bool
is_resumed(const struct settling *settling)
{
	const struct lease *lease = leases_find(settling->settlings->locks->leases,
		(struct lease_id){
			lease_key_of(settling->task.view.key), settling->before.stamp});

	return settling->task.token != 0 && lease != NULL &&
	       lease->token == settling->task.token;
}

/* Looks what is to be replaced. Returns why the condition does not hold. */
static enum err
check_condition(struct settling *settling)
{
	const struct settling_task *task = &settling->task;
	struct version here = settling_here(settling);

	settling->before = here;
	settling->takes_back = false;
	if (settling_has_written(settling))
		return here.stamp == settling->after.stamp &&
				       here.hash == settling->after.hash
			       ? ERR_OK
			       : ERR_CONFLICT;
	if (task->view.deleted && here.hash == 0)
		return ERR_NOT_FOUND;
	if (!task->has_condition || here.hash == task->version.hash)
		return ERR_OK;
	/* The record of a lock has ended when its node starts again. */
	settling->takes_back = settling_is_lock(settling) && here.hash == 0 &&
			       (here.stamp <= task->version.stamp || task->token != 0);
	return settling->takes_back || is_resumed(settling) ? ERR_OK : ERR_CONFLICT;
}

/* Begins the round that asks for promises, which reserve the key. */
static void
prepare(struct settling *settling)
{
	const struct quorum_host *host = settling_host(settling);
	const struct settling_task *task = &settling->task;
	struct poll *poll = &settling->poll;
	uint64_t above = poll->stamp > settling->before.stamp ? poll->stamp
							      : settling->before.stamp;
	uint64_t life_ms =
		PROMISE_RTT_COUNT * voters_round_trip_us(poll->polls->voters) / MS_US;

	if (settling->before.stamp >= HLC_STAMP_MAX) {
		settling_finish(settling, ERR_CONFLICT);
		return;
	}
	poll->request.is_blind = !task->has_condition && !task->view.deleted &&
				 !settling_has_written(settling);
	poll->request.proposal = hlc_issue(host->hlc, host->now->wall_ms,
		above < HLC_STAMP_MAX ? above : settling->before.stamp);
	poll->request.token = task->token;
	poll->request.lease_ms = task->lease_ms;
	settling->stage = STAGE_ASKING;
	poll_begin(poll, settling_is_lock(settling) ? SETTLE_LOCK : SETTLE_ASK,
		settling->takes_back ? task->version : settling->before,
		life_ms > PROMISE_LIFE_MS ? life_ms : PROMISE_LIFE_MS);
}

static void
on_read(struct settling *settling, bool is_timer)
{
	struct poll *poll = &settling->poll;
	/* Those who have agreed that the key is absent may have deleted this version.
	 */
	bool has_appeared =
		poll->request.hash == 0 && settling_here(settling).hash != 0;
	enum err err;

	poll_catch_up(poll);
	if (poll->all.counts[PROMISE_BUSY] > 0 || poll_is_stale(poll) ||
		(is_timer && !poll_can_succeed(poll, 0))) {
		poll_stop(poll);
		settling_pause(settling);
	} else if (poll_has_quorum(poll, GIVEN)) {
		err = settling->task.is_read ? ERR_OK : check_condition(settling);
		if ((settling->task.is_read || err != ERR_OK) && !has_appeared)
			settling_finish(settling, err);
		else
			settling_begin_attempt(settling);
	}
}

static void
note_tally(struct settling *settling)
{
	const struct poll *poll = &settling->poll;
	struct settled *result = &settling->result;
	const struct tally *tally = &poll->voters;

	result->counts_voters =
		tally->needed != 0 &&
		(poll->all.needed == 0 ||
			(tally->counts[PROMISE_GIVEN] < tally->needed &&
				settling_host(settling)->members->live_count >=
					poll->all.needed));
	if (!result->counts_voters)
		tally = &poll->all;
	result->count = tally->counts[PROMISE_GIVEN];
	result->enough = tally->needed;
}

void
settling_begin_attempt(struct settling *settling)
{
	struct poll *poll = &settling->poll;
	bool is_read = settling->task.is_read;
	enum err err = is_read ? ERR_OK : check_condition(settling);
	bool is_ready;

	if (!settling_has_voters(settling))
		note_start(settling);
	poll_restart(poll);
	is_ready = poll_plan(poll);
	settling->stage = STAGE_PAUSED;
	settling->began_us = settling_now_us(settling);
	note_tally(settling);
	if (err != ERR_OK && settling_has_written(settling)) {
		settling_finish(settling, err);
	} else if (!is_ready) {
		settling_pause(settling);
	} else if (settling->task.is_replication) {
		begin_replication(settling);
	} else if (is_read || err != ERR_OK) {
		pass_turn(settling, false);
		settling->stage = STAGE_READING;
		poll_begin(poll, SETTLE_READ, settling_here(settling),
			settling_is_lock(settling) ? LOCK_LIFE_MS : 0);
	} else if (takes_turns(settling) && !key_queue_enter(settling)) {
		settling->stage = STAGE_QUEUED;
	} else if (is_out_of_contact(settling, settling->contact_us)) {
		settling->stage = STAGE_LISTENING;
		poll_begin(poll, SETTLE_READ, settling_here(settling), 0);
	} else {
		prepare(settling);
	}
}

/* What the voters respond does not matter. A node without TCP may never get the version
 * that they have, and can still replace it. */
static void
on_contact(struct settling *settling)
{
	if (!is_out_of_contact(settling, settling->contact_us) ||
		poll_is_stale(&settling->poll))
		settling_begin_attempt(settling);
}

/* Goes on as far as the answers allow. */
static void
proceed(struct poll *poll, bool is_timer)
{
	struct settling *settling =
		timer_element(&poll->timer, struct settling, poll.timer);

	note_tally(settling);
	if (is_timer)
		stalls_on_waiting(settling);
	if (settling->stage == STAGE_LISTENING)
		on_contact(settling);
	else if (settling->stage == STAGE_READING)
		on_read(settling, is_timer);
	else if (settling->stage == STAGE_ASKING)
		on_promises(settling, is_timer);
	else if (settling->stage == STAGE_CONFIRMING)
		on_confirmed(settling, is_timer);
	else if (settling->stage == STAGE_SYNCING)
		lock_sync_on_held(settling);
	else if (settling->stage == STAGE_CATCHING_UP)
		lock_sync_on_released(settling);
	else if (settling->stage == STAGE_REPLICATING)
		on_replicated(settling);
}

/* --- from outside --- */

void
settlings_init(struct settlings *settlings, struct polls *polls, struct locks *locks)
{
	*settlings = (struct settlings){.polls = polls, .locks = locks};
	table_init(&settlings->queues);
	heap_init(&settlings->timers);
}

static void
settling_free(struct settling *settling)
{
	LIST_REMOVE(settling, entry);
	poll_fini(&settling->poll);
	free(settling);
}

void
settlings_fini(struct settlings *settlings)
{
	struct settling *next;

	for (struct settling *it = LIST_FIRST(&settlings->all); it != NULL; it = next) {
		next = LIST_NEXT(it, entry);
		settling_free(it);
	}
	table_fini_values(&settlings->queues);
	heap_fini(&settlings->timers);
}

struct settling *
settling_new(struct settlings *settlings, const struct settling_task *task)
{
	struct bytes key = task->view.key;
	struct bytes value = task->view.value;
	struct settling *settling = mem_new(sizeof(*settling) + key.len + value.len);

	memcpy(settling->bytes, key.data, key.len);
	if (value.len != 0)
		memcpy(settling->bytes + key.len, value.data, value.len);
	settling->settlings = settlings;
	settling->created_us = settling_now_us(settling);
	note_start(settling);
	settling->task = *task;
	settling->task.view.key = bytes_of(settling->bytes, key.len);
	settling->task.view.value = bytes_of(settling->bytes + key.len, value.len);
	LIST_INSERT_HEAD(&settlings->all, settling, entry);
	poll_init(&settling->poll, settlings->polls, task->asks_all,
		settling->task.view.key, proceed);
	settling_begin_attempt(settling);
	return settling;
}

struct settled
settling_look(const struct settling *settling)
{
	struct settled result = settling->result;

	result.is_queued = settling->stage == STAGE_QUEUED;
	return result;
}

void
settling_end(struct settling *settling)
{
	if (settling->stage != STAGE_OVER)
		settling_finish(settling, ERR_TIMEOUT);
	settling_free(settling);
}

void
settlings_tick(struct settlings *settlings)
{
	uint64_t tick_us = settlings->polls->voters->host->now->mono_us;
	struct settling *settling;

	while ((settling = timer_element(heap_pop_due(&settlings->timers, tick_us),
			struct settling, timer)) != NULL) {
		assert(settling->stage == STAGE_PAUSED ||
			settling->stage == STAGE_WRITTEN);
		if (settling->stage == STAGE_PAUSED)
			settling_begin_attempt(settling);
		else
			confirm(settling);
	}
}

uint64_t
settlings_deadline(const struct settlings *settlings)
{
	return heap_deadline(&settlings->timers);
}
