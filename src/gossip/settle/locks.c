/* SPDX-License-Identifier: MIT */
#include "gossip/settle/locks.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/now.h"
#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/membership/self.h"
#include "gossip/outputs.h"
#include "gossip/settle/host.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/voters.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/store.h"
#include "wire/message.h"
#include "wire/voters.h"

#define RENEWAL_INTERVAL_US (1 * SECOND_US)

/* A renewal is not replaced by the next one while its responses may be on their way. */
#define RENEWAL_PATIENCE_US (2 * SECOND_US)

/* A handover that cannot succeed must not keep the lock for ever. */
#define HANDOVER_US (60 * SECOND_US)

enum stage {
	STAGE_HELD,
	STAGE_HANDING_OVER, /* still renewed */
	STAGE_RELEASING,    /* the key is deleted, and the leases are being ended */
	STAGE_LOST,
};

struct lock {
	LIST_ENTRY(lock) entry;
	struct timer timer;
	struct locks *locks;
	enum stage stage;
	struct lock_task task;
	struct poll renewal;
	struct poll ending;
	uint64_t ending_us; /* when the handover began; 0 before that */
	uint8_t key[];
};

static const struct quorum_host *
host_of(const struct locks *locks)
{
	return locks->polls->voters->host;
}

static uint64_t
now_us(const struct lock *lock)
{
	return host_of(lock->locks)->now->mono_us;
}

static bool
has_record(const struct lock *lock)
{
	const struct record *record =
		store_find(host_of(lock->locks)->store, SPACE_KEYS, lock->task.key);

	return record != NULL && record->hash == lock->task.version.hash;
}

/* A write evicts the holder. One that is releasing the lock still hands over. */
static bool
is_evicted(const struct lock *lock)
{
	return lock->stage != STAGE_RELEASING && lock->ending_us == 0 &&
	       !has_record(lock);
}

static void
delete_record(const struct lock *lock)
{
	const struct quorum_host *host = host_of(lock->locks);

	if (has_record(lock) && !host->self->is_leaving)
		own_delete(host->own_writes, lock->task.key, *host->now);
}

static struct lease_id
lease_id_of(const struct lock_task *task)
{
	return (struct lease_id){lease_key_of(task->key), task->version.stamp};
}

/* --- the table --- */

static struct lock *
find(const struct locks *locks, struct bytes key)
{
	return table_find(&locks->by_key, lease_key_of(key));
}

static void
hide(struct lock *lock)
{
	if (find(lock->locks, lock->task.key) == lock)
		table_remove(&lock->locks->by_key, lease_key_of(lock->task.key));
}

static void
end(struct lock *lock)
{
	hide(lock);
	LIST_REMOVE(lock, entry);
	heap_cancel(&lock->locks->timers, &lock->timer);
	poll_fini(&lock->renewal);
	poll_fini(&lock->ending);
	free(lock);
}

static void on_renewal(struct poll *poll, bool is_timer);
static void on_ending(struct poll *poll, bool is_timer);

/* Returns the lock with the version of the task. A new one replaces any other of its
 * key in the table, and that ends when it finds its record gone. */
static struct lock *
provide(struct locks *locks, const struct lock_task *task)
{
	struct lock *lock = find(locks, task->key);

	if (lock != NULL && lock->task.version.hash == task->version.hash)
		return lock;
	lock = mem_new(sizeof(*lock) + task->key.len);
	memcpy(lock->key, task->key.data, task->key.len);
	lock->locks = locks;
	lock->task = *task;
	lock->task.key = bytes_of(lock->key, task->key.len);
	poll_init(&lock->renewal, locks->polls, task->asks_all, lock->task.key,
		on_renewal);
	poll_init(
		&lock->ending, locks->polls, task->asks_all, lock->task.key, on_ending);
	lock->renewal.request.proposal = task->version.stamp;
	lock->renewal.request.token = task->token;
	lock->renewal.request.lease_ms = task->lease_ms;
	lock->ending.request.proposal = task->version.stamp;
	LIST_INSERT_HEAD(&locks->all, lock, entry);
	if (task->version.hash != 0)
		table_put(&locks->by_key, lease_key_of(task->key), lock);
	return lock;
}

void
locks_init(struct locks *locks, struct polls *polls, struct leases *leases)
{
	*locks = (struct locks){.polls = polls, .leases = leases};
	table_init(&locks->by_key);
	heap_init(&locks->timers);
}

void
locks_fini(struct locks *locks)
{
	struct lock *next;

	for (struct lock *lock = LIST_FIRST(&locks->all); lock != NULL; lock = next) {
		next = LIST_NEXT(lock, entry);
		end(lock);
	}
	table_fini(&locks->by_key);
	heap_fini(&locks->timers);
}

/* --- renewing --- */

static uint64_t
until_us(const struct lock *lock)
{
	return lock->task.asked_us + lock->task.lease_ms * MS_US;
}

static uint64_t
lost_at_us(const struct lock *lock)
{
	return until_us(lock) - lock->task.grace_ms * MS_US;
}

/* After a reload, the lease on this node is all that tells a lock from another
 * ephemeral key. So it has one even if it is not a voter. */
static void
keep_own_lease(const struct lock *lock)
{
	const struct lease_view view = {
		.id = lease_id_of(&lock->task),
		.token = lock->task.token,
		.holder = host_of(lock->locks)->members->self->start,
		.left_ms = lock->task.lease_ms,
		.length_ms = lock->task.lease_ms,
	};

	(void)leases_put(lock->locks->leases, &view);
}

static void
begin_renewal(struct lock *lock)
{
	poll_begin(&lock->renewal, SETTLE_HOLD, lock->task.version, LOCK_LIFE_MS);
}

/* A renewal counts only while the lease that it extends is valid. */
static void
on_renewal(struct poll *poll, bool is_timer)
{
	struct lock *lock = timer_element(&poll->timer, struct lock, renewal.timer);

	(void)is_timer;
	if (now_us(lock) >= lost_at_us(lock)) {
		poll_stop(poll);
	} else if (poll_has_quorum(poll, ANSWER_BIT(PROMISE_GIVEN))) {
		lock->task.asked_us = poll->began_us;
		poll_stop(poll);
		/* On a long link the next one is overdue. */
		if (now_us(lock) - poll->began_us > RENEWAL_INTERVAL_US)
			begin_renewal(lock);
	} else if (poll_is_stale(poll)) {
		begin_renewal(lock);
	}
}

/* All locks ask in the same moment, so that their requests share packets. */
static void
renew(struct lock *lock)
{
	uint64_t next_us =
		(now_us(lock) / RENEWAL_INTERVAL_US + 1) * RENEWAL_INTERVAL_US;

	heap_set(&lock->locks->timers, &lock->timer,
		next_us < lost_at_us(lock) ? next_us : lost_at_us(lock));
	keep_own_lease(lock);
	if (!poll_is_open(&lock->renewal) ||
		!poll_is_awaited(&lock->renewal, RENEWAL_PATIENCE_US))
		begin_renewal(lock);
}

static void
lose(struct lock *lock)
{
	lock->stage = STAGE_LOST;
	poll_stop(&lock->renewal);
	poll_stop(&lock->ending);
	heap_set(&lock->locks->timers, &lock->timer, until_us(lock));
}

void
locks_hold(struct locks *locks, const struct lock_task *task, struct poll *poll)
{
	struct lock *lock = provide(locks, task);

	poll_pass(poll, &lock->renewal);
	renew(lock);
}

void
locks_let_expire(struct locks *locks, const struct lock_task *task)
{
	lose(provide(locks, task));
}

void
locks_restore(struct locks *locks, struct bytes key, struct version version)
{
	struct lock_task task = {
		.key = key,
		.version = version,
		.asked_us = host_of(locks)->now->mono_us,
	};
	const struct lease *lease = leases_find(locks->leases, lease_id_of(&task));

	if (lease == NULL)
		return;
	task.token = lease->token;
	task.lease_ms = lease_length_ms(lease);
	locks_let_expire(locks, &task);
}

bool
locks_would_shorten(
	const struct locks *locks, struct bytes key, uint64_t token, uint64_t lease_ms)
{
	const struct lease *lease = leases_first(locks->leases, lease_key_of(key));

	while (lease != NULL && (lease->token != token || lease->length_ms <= lease_ms))
		lease = leases_next(lease);
	return lease != NULL;
}

/* --- releasing --- */

static void
begin_release(struct lock *lock)
{
	struct version version = {0};

	if (lock->task.version.hash != 0)
		version = promises_look(host_of(lock->locks)->store, lock->task.key);
	lock->ending.asks_all = lock->task.asks_all;
	poll_begin(&lock->ending, SETTLE_RELEASE, version, LOCK_LIFE_MS);
}

static void
release(struct lock *lock)
{
	struct locks *locks = lock->locks;
	struct lease *own = leases_find(locks->leases, lease_id_of(&lock->task));

	if (own != NULL && own->holder == host_of(locks)->members->self->start)
		leases_remove(locks->leases, own);
	delete_record(lock);
	lock->stage = STAGE_RELEASING;
	poll_stop(&lock->renewal);
	heap_set(&locks->timers, &lock->timer, now_us(lock) + LOCK_LIFE_MS * MS_US);
	begin_release(lock);
}

static void
hand_over(struct lock *lock)
{
	struct poll *poll = &lock->ending;

	lock->stage = STAGE_HANDING_OVER;
	poll->asks_all = false;
	poll_begin(poll, SETTLE_HAND_OVER, lock->task.version, 0);
}

static void
on_ending(struct poll *poll, bool is_timer)
{
	struct lock *lock = timer_element(&poll->timer, struct lock, ending.timer);
	bool has_quorum = poll_has_quorum(poll, ANSWER_BIT(PROMISE_GIVEN));

	(void)is_timer;
	if (lock->stage == STAGE_HANDING_OVER) {
		if (has_quorum || now_us(lock) - lock->ending_us >= HANDOVER_US)
			release(lock);
		else if (poll_is_stale(poll))
			hand_over(lock);
		return;
	}
	if (has_quorum)
		hide(lock);
	if (has_quorum && poll_is_unanimous(poll))
		end(lock);
	else if (poll_is_stale(poll))
		begin_release(lock);
}

void
locks_abandon(struct locks *locks, const struct lock_task *task)
{
	release(provide(locks, task));
}

bool
locks_release(struct locks *locks, struct bytes key, struct version version)
{
	struct lock *lock = find(locks, key);

	if (lock == NULL || lock->task.version.hash != version.hash)
		return false;
	if (lock->stage == STAGE_HELD) {
		lock->ending_us = now_us(lock);
		hand_over(lock);
	}
	return true;
}

/* --- from outside --- */

struct lock_view
locks_look(const struct locks *locks, struct bytes key)
{
	const struct lock *lock = find(locks, key);
	struct lock_view view = {.state = LOCK_NONE};

	if (lock == NULL || is_evicted(lock))
		return view;
	if (lock->stage != STAGE_RELEASING &&
		(lock->stage == STAGE_LOST || now_us(lock) >= lost_at_us(lock)))
		view.state = LOCK_LOST;
	else
		view.state = lock->stage == STAGE_HELD ? LOCK_HELD : LOCK_RELEASING;
	view.version = lock->task.version;
	view.token = lock->task.token;
	view.until_us = until_us(lock);
	return view;
}

static void
on_timer(struct lock *lock)
{
	if (lock->stage == STAGE_LOST)
		delete_record(lock);
	if (lock->stage >= STAGE_RELEASING || is_evicted(lock)) {
		end(lock);
	} else if (now_us(lock) < lost_at_us(lock)) {
		renew(lock);
	} else {
		outputs_bytes(
			host_of(lock->locks)->outputs, OUTPUT_LOST, lock->task.key);
		lose(lock);
	}
}

void
locks_tick(struct locks *locks)
{
	struct timer *timer;

	while ((timer = heap_pop_due(&locks->timers, host_of(locks)->now->mono_us)) !=
		NULL)
		on_timer(timer_element(timer, struct lock, timer));
}

uint64_t
locks_deadline(const struct locks *locks)
{
	return heap_deadline(&locks->timers);
}
