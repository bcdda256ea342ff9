/* SPDX-License-Identifier: MIT */

/* rumor_lock() and the other functions for locks that have an id. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/now.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/lease.h"
#include "client/ownership.h"
#include "client/rumor.h"
#include "client/session.h"
#include "format/lease_terms.h"
#include "os/clock.h"

/* A request may take this long even if the wait is about to end: a shorter one could
 * not tell a lock that is held from a lack of quorum. */
#define ATTEMPT_MS_MIN 1000

/* The pause between attempts while the key is absent: its holder has died, and nothing
 * reports the end of the lease. While it exists, the watch reports its release. One
 * attempt for each lease then covers a node that has missed that. */
#define PAUSE_ABSENT_MS 200

/* Slot n > 1 is the key with this mark and n. */
#define SLOT_MARK "#"

_Static_assert(RUMOR_LOCK_LEASE_MS_MIN == LOCK_LIFE_MS_MIN &&
		       RUMOR_LOCK_LEASE_MS_MAX == LOCK_LIFE_MS,
	"the public limits are the daemon's");

struct slot {
	json_t *key;
	bool is_present; /* the key exists, as far as the watch has reported */
	uint64_t due_ms; /* of the next attempt */
};

/* The state of one call of rumor_lock(). */
struct waiting {
	struct rumor *rumor;
	const struct rumor_lock *lock;
	struct slot *slots;
	unsigned slot_count;
	uint64_t until_ms;
	unsigned watch_id;   /* 0 until there is a conflict to wait for */
	struct lease *lease; /* the result */

	/* Of the last attempt; watching overwrites those of the connection. */
	char error_text[ERROR_TEXT_SIZE];
	char error_reason[ERROR_REASON_SIZE];
};

/* --- one attempt --- */

static unsigned
attempt_ms(const struct waiting *waiting)
{
	unsigned timeout_ms = waiting->rumor->timeout_ms;
	unsigned left_ms = (unsigned)poll_timeout_ms(waiting->until_ms);

	if (left_ms < ATTEMPT_MS_MIN)
		left_ms = ATTEMPT_MS_MIN;
	if (waiting->lock->wait_ms > 0 && left_ms < timeout_ms)
		timeout_ms = left_ms;
	return timeout_ms < CALL_TIMEOUT_MS_MAX ? timeout_ms : CALL_TIMEOUT_MS_MAX;
}

static unsigned
lease_ms(const struct rumor_lock *lock)
{
	return lock->lease_ms > 0 ? lock->lease_ms : LOCK_LIFE_MS;
}

static unsigned
grace_ms(const struct rumor_lock *lock)
{
	return lock->grace_ms > 0 ? lock->grace_ms
				  : (unsigned)lease_default_grace_ms(lease_ms(lock));
}

/* Adds a parameter unless it is 0, which leaves the choice to the daemon. */
static bool
put_optional(json_t *params, const char *name, size_t value)
{
	return value == 0 ||
	       json_object_set_new(params, name, json_integer((json_int_t)value)) == 0;
}

static enum rumor_result
request(const struct waiting *waiting, json_t *key)
{
	const struct rumor_lock *lock = waiting->lock;
	json_auto_t *params = json_pack("{sO sI sI}", "key", key, "grace_ms",
		(json_int_t)grace_ms(lock), "timeout_ms",
		(json_int_t)attempt_ms(waiting));
	json_auto_t *grant = nullptr;

	/* Only without "lease_ms" may the grace period be below LOCK_GRACE_MS_MIN. */
	if (!rumor_value_put(params, lock->value, lock->value_len) ||
		!put_optional(params, "lease_ms", lock->lease_ms))
		return fail_memory(waiting->rumor);
	return rumor_call(waiting->rumor, "lock.acquire", params, &grant);
}

/* The grant may be old, since this process can have been suspended. */
static enum rumor_result
accept_grant(struct waiting *waiting, struct lease *lease)
{
	if (lease != NULL) {
		while (lease->state == LEASE_HELD &&
			clock_boot_ms() >= lease_loss_ms(lease))
			session_step(waiting->rumor, clock_boot_ms() + PAUSE_ABSENT_MS);
		if (lease->state == LEASE_HELD) {
			waiting->lease = lease;
			return RUMOR_OK;
		}
		lease_abandon(lease);
	}
	return fail(waiting->rumor, RUMOR_TIMEOUT, "unsettled",
		"the lock was granted, but lost before it could be used");
}

static enum rumor_result
attempt(struct waiting *waiting, json_t *key)
{
	struct rumor *rumor = waiting->rumor;
	enum rumor_result result = request(waiting, key);

	if (result == RUMOR_OK)
		result = accept_grant(waiting, lease_find_held(rumor, key));
	memcpy(waiting->error_text, rumor->error_text, ERROR_TEXT_SIZE);
	memcpy(waiting->error_reason, rumor->error_reason, ERROR_REASON_SIZE);
	return result;
}

/* --- waiting --- */

/* Tries the slots that are due, of which there is at least one. */
static enum rumor_result
try_slots(struct waiting *waiting)
{
	enum rumor_result result = RUMOR_CONFLICT;

	for (unsigned i = 0; i < waiting->slot_count; i++) {
		struct slot *slot = &waiting->slots[i];
		bool is_watched = rumor_watch_status(waiting->rumor,
					  waiting->watch_id) == RUMOR_WATCH_CURRENT;

		if (slot->due_ms > clock_boot_ms())
			continue;
		/* Any other error would be the same for the remaining slots. */
		if (result == RUMOR_CONFLICT)
			result = attempt(waiting, slot->key);
		if (waiting->lease != NULL) {
			waiting->lease->slot = i + 1;
			break;
		}
		slot->due_ms = clock_boot_ms() +
			       (slot->is_present && is_watched ? lease_ms(waiting->lock)
							       : PAUSE_ABSENT_MS);
	}
	return result;
}

static void
on_change(void *context, const struct rumor_change *change)
{
	struct waiting *waiting = context;

	for (unsigned i = 0; i < waiting->slot_count; i++) {
		struct slot *slot = &waiting->slots[i];

		if (change->kind == RUMOR_READY) {
			/* It may have been released before the watch began. */
			if (!slot->is_present)
				slot->due_ms = 0;
		} else if (strcmp(change->key, json_string_value(slot->key)) == 0) {
			slot->is_present = change->kind == RUMOR_SET;
			slot->due_ms =
				slot->is_present
					? clock_boot_ms() + lease_ms(waiting->lock)
					: 0;
		}
	}
}

/* If this fails, polling finds the lock free, only later. */
static void
start_watch(struct waiting *waiting)
{
	const struct rumor_watch watch = {
		.prefixes = &waiting->lock->key,
		.prefix_count = 1,
		.keys_only = true,
		.handler = on_change,
		.context = waiting,
		.block_ms = 1,
		.no_hold = true,
	};

	if (rumor_watch(waiting->rumor, &watch, &waiting->watch_id) != RUMOR_OK)
		waiting->watch_id = 0;
}

static bool
is_eligible(struct waiting *waiting)
{
	const struct rumor_lock *lock = waiting->lock;

	if (lock->is_eligible == NULL || lock->is_eligible(lock->context))
		return true;
	snprintf(waiting->error_reason, ERROR_REASON_SIZE, "ineligible");
	snprintf(waiting->error_text, ERROR_TEXT_SIZE,
		"the client is not eligible for the lock");
	return false;
}

/* Returns true once an attempt is due, and false if the wait is over before that. */
static bool
await_slot(struct waiting *waiting)
{
	struct rumor *rumor = waiting->rumor;

	for (;;) {
		uint64_t due_ms = waiting->until_ms;

		session_tell(rumor);
		if (rumor->is_closed || clock_boot_ms() >= waiting->until_ms)
			return false;
		for (unsigned i = 0; i < waiting->slot_count; i++)
			if (waiting->slots[i].due_ms < due_ms)
				due_ms = waiting->slots[i].due_ms;
		if (!is_eligible(waiting))
			due_ms = waiting->until_ms;
		else if (clock_boot_ms() >= due_ms)
			return true;
		if (waiting->lock->is_eligible != NULL)
			due_ms = earlier_ms(due_ms, clock_boot_ms() + PAUSE_ABSENT_MS);
		session_step(rumor, due_ms);
	}
}

/* A daemon that is leaving may be about to restart. */
static bool
is_worth_retrying(const struct waiting *waiting, enum rumor_result result)
{
	return result == RUMOR_CONFLICT || result == RUMOR_TIMEOUT ||
	       result == RUMOR_UNREACHABLE ||
	       (result == RUMOR_REFUSED && strcmp(waiting->error_reason, "left") == 0);
}

static enum rumor_result
acquire(struct waiting *waiting)
{
	enum rumor_result result =
		is_eligible(waiting) ? try_slots(waiting) : RUMOR_CONFLICT;

	while (waiting->lock->wait_ms > 0 && is_worth_retrying(waiting, result)) {
		if (result == RUMOR_CONFLICT && waiting->watch_id == 0)
			start_watch(waiting);
		if (!await_slot(waiting)) {
			result = result == RUMOR_CONFLICT ? RUMOR_TIMEOUT : result;
			break;
		}
		result = try_slots(waiting);
	}
	rumor_unwatch(waiting->rumor, waiting->watch_id);
	return result == RUMOR_OK ? fail(waiting->rumor, result, "", "")
				  : fail(waiting->rumor, result, waiting->error_reason,
					    waiting->error_text);
}

/* --- calls --- */

static enum rumor_result
make_slots(struct waiting *waiting)
{
	const char *key = waiting->lock->key;
	json_error_t error;

	waiting->slots = calloc(waiting->slot_count, sizeof(*waiting->slots));
	if (waiting->slots == NULL)
		return fail_memory(waiting->rumor);
	for (unsigned i = 0; i < waiting->slot_count; i++) {
		char suffix[16] = "";

		if (i > 0)
			snprintf(suffix, sizeof(suffix), SLOT_MARK "%u", i + 1);
		waiting->slots[i].key = json_pack_ex(&error, 0, "s+", key, suffix);
		if (waiting->slots[i].key == NULL)
			return fail_pack(waiting->rumor, &error);
	}
	return RUMOR_OK;
}

/* Returns NULL if the request is valid. */
static const char *
find_error(const struct rumor_lock *lock)
{
	if (lock->key == NULL)
		return "a lock requires a key";
	if (lock->members != 0)
		return MEMBERS_REFUSAL;
	if (lock->limit > RUMOR_LOCK_LIMIT_MAX)
		return "the limit exceeds 1000";
	if (lock->grace_ms > RUMOR_LOCK_GRACE_MS_MAX)
		return "the grace period exceeds 12 s";
	if (lease_ms(lock) < LOCK_LIFE_MS_MIN || lease_ms(lock) > LOCK_LIFE_MS)
		return "the lease must be from 5 to 15 s";
	if (lock->lease_ms != 0 &&
		(grace_ms(lock) < LOCK_GRACE_MS_MIN ||
			grace_ms(lock) > LOCK_GRACE_MS_MAX(lock->lease_ms)))
		return "the grace period must be from 2 s to the lease less 3 s";
	return NULL;
}

enum rumor_result
rumor_lock(struct rumor *rumor, const struct rumor_lock *lock, unsigned *ret_id)
{
	uint64_t now_ms = clock_boot_ms();
	struct waiting waiting = {
		.rumor = rumor,
		.lock = lock,
		.slot_count = lock->limit > 0 ? lock->limit : 1,
		.until_ms = lock->wait_ms < UINT64_MAX - now_ms ? now_ms + lock->wait_ms
								: UINT64_MAX,
	};

	if (find_error(lock) != NULL)
		return fail(rumor, RUMOR_INVALID, "invalid", find_error(lock));
	session_enter(rumor);

	enum rumor_result result = make_slots(&waiting);

	if (result == RUMOR_OK)
		result = acquire(&waiting);
	if (waiting.lease != NULL)
		*ret_id = waiting.lease->id = ++rumor->lock_id;
	for (unsigned i = 0; waiting.slots != NULL && i < waiting.slot_count; i++)
		json_decref(waiting.slots[i].key);
	free(waiting.slots);
	session_leave(rumor);
	return result;
}

static enum rumor_result
fail_lost(struct rumor *rumor)
{
	return fail(rumor, RUMOR_CONFLICT, "lost", "the lock was lost");
}

static enum rumor_result
release(struct rumor *rumor, struct lease *lease)
{
	unsigned timeout_ms = rumor->timeout_ms < CALL_TIMEOUT_MS_MAX
				      ? rumor->timeout_ms
				      : CALL_TIMEOUT_MS_MAX;
	uint64_t until_ms = clock_boot_ms() + timeout_ms;
	json_t *answer = NULL;

	session_step(rumor, 0);
	if (lease->state != LEASE_HELD)
		return fail_lost(rumor);
	/* Only a daemon that holds the lock can hand the holder's writes over. */
	while (lease->state == LEASE_HELD && !lease->is_bound &&
		clock_boot_ms() < until_ms)
		session_step(rumor, until_ms);
	if (lease->is_revoked)
		return fail_lost(rumor);
	if (rumor->fd < 0)
		return connection_fail(rumor);
	if (!lease->is_bound)
		return fail(rumor, RUMOR_TIMEOUT, "unsettled",
			"the lock could not be resumed");

	enum rumor_result result = lease_queue_release(rumor, lease, timeout_ms);

	if (result != RUMOR_OK)
		return result;
	result =
		call_wait(rumor, rumor->id, timeout_ms + CALL_MARGIN_MS, true, &answer);
	json_decref(answer);
	lease_forget(lease);
	return result == RUMOR_NEGATIVE || result == RUMOR_CONFLICT || lease->is_revoked
		       ? fail_lost(rumor)
		       : result;
}

enum rumor_result
rumor_unlock(struct rumor *rumor, unsigned id)
{
	struct lease *lease = lease_find(rumor, id);

	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	if (lease == NULL)
		return fail(rumor, RUMOR_INVALID, "invalid", "no lock has this ID");
	session_enter(rumor);

	enum rumor_result result = release(rumor, lease);

	lease_abandon(lease);
	lease->id = 0;
	leases_send(rumor);
	session_leave(rumor);
	return result;
}

static const struct lease *
find_owned(const struct rumor *rumor, unsigned id)
{
	return ownership_is_lost(&rumor->ownership) ? NULL : lease_find(rumor, id);
}

uint64_t
rumor_lock_token(const struct rumor *rumor, unsigned id)
{
	const struct lease *lease = find_owned(rumor, id);

	return lease != NULL ? lease->token : 0;
}

unsigned
rumor_lock_slot(const struct rumor *rumor, unsigned id)
{
	const struct lease *lease = find_owned(rumor, id);

	return lease != NULL ? lease->slot : 0;
}

const char *
rumor_lock_key(const struct rumor *rumor, unsigned id)
{
	const struct lease *lease = find_owned(rumor, id);

	return lease != NULL ? json_string_value(lease_key(lease)) : NULL;
}

unsigned
rumor_lock_remaining_ms(const struct rumor *rumor, unsigned id)
{
	const struct lease *lease = find_owned(rumor, id);

	return lease != NULL ? (unsigned)poll_timeout_ms(lease->deadline_ms) : 0;
}

const json_t *
rumor_lock_object(const struct rumor *rumor, unsigned id)
{
	const struct lease *lease = find_owned(rumor, id);

	return lease != NULL ? lease->grant : NULL;
}
