/* SPDX-License-Identifier: MIT */
#include "gossip/settle/promises.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/shares.h"
#include "gossip/settings.h"
#include "gossip/state/hlc.h"
#include "gossip/state/store.h"
#include "wire/message.h"
#include "wire/record.h"

/* A forgotten promise rejects lower ballots for all keys. So it is kept until ballots
 * of its age are no longer on their way. */
#define SPENT_US (2 * SECOND_US)

/* The ceiling is set a second ahead, so that most promises need no flush. */
#define CEILING_STEP (SECOND_MS << HLC_COUNTER_BITS)

static uint64_t
now_us(const struct promises *promises)
{
	return promises->voters->host->now->mono_us;
}

void
promises_init(struct promises *promises, struct voters *voters, struct leases *leases)
{
	*promises = (struct promises){
		.voters = voters,
		.leases = leases,
	};
	table_init(&promises->by_key);
	table_set_seed(&promises->by_key, voters->host->settings->identity.start);
	heap_init(&promises->ends);
	heap_init(&promises->spent);
}

void
promises_fini(struct promises *promises)
{
	table_fini_values(&promises->by_key);
	heap_fini(&promises->ends);
	heap_fini(&promises->spent);
	shares_fini(&promises->by_asker);
}

struct version
promises_look(const struct store *store, struct bytes key)
{
	const struct record *record = store_find(store, SPACE_KEYS, key);
	struct record_view view = {.kind = RECORD_SHARED, .key = key};
	bool is_shown = record != NULL && record_is_shown(store, record);

	return (struct version){store_stamp(store, &view), is_shown ? record->hash : 0};
}

bool
promises_is_replication(const struct settle_request *request)
{
	return request->step == SETTLE_HAND_OVER && request->stamp == 0;
}

uint64_t
promises_fingerprint(const struct store *store, const struct settle_request *request)
{
	return promises_is_replication(request) ? store_checksum(store)
						: store->fingerprint;
}

bool
version_is_newer(struct version version, struct version other)
{
	if (version.hash == other.hash)
		return false;
	return version.stamp != other.stamp ? version.stamp > other.stamp
					    : version.hash > other.hash;
}

/* --- the table --- */

static void
note_ballot(struct promises *promises, uint64_t ballot)
{
	struct voters *voters = promises->voters;

	promises->highest = max(promises->highest, ballot);
	if (ballot <= voters->ceiling)
		return;
	voters->ceiling = ballot + CEILING_STEP;
	voters_save(voters);
}

void
promises_inherit(struct promises *promises, uint64_t ballot)
{
	if (ballot >= HLC_STAMP_MAX)
		return;
	promises->inherited = max(promises->inherited, ballot);
	note_ballot(promises, ballot);
}

void
promises_unreserve(struct promises *promises, struct promise *promise)
{
	if (promise == NULL || !promise->is_reserved)
		return;
	promise->is_reserved = false;
	shares_remove(&promises->by_asker, promise->attempt.asker, 1);
	heap_cancel(&promises->ends, &promise->timer);
	heap_set(&promises->spent, &promise->timer, now_us(promises) + SPENT_US);
}

static struct promise *
pop_due(struct heap *heap, uint64_t at_us)
{
	return timer_element(heap_pop_due(heap, at_us), struct promise, timer);
}

static void
expire(struct promises *promises)
{
	struct heap *spent = &promises->spent;
	struct promise *promise;

	while ((promise = pop_due(&promises->ends, now_us(promises))) != NULL)
		promises_unreserve(promises, promise);
	while ((promise = pop_due(spent, spent->count > PROMISE_COUNT_MAX
						 ? DEADLINE_NONE
						 : now_us(promises))) != NULL) {
		promises->forgotten = max(promises->forgotten, promise->floor);
		table_remove(&promises->by_key, promise->key);
		free(promise);
	}
}

struct promise *
promises_find(struct promises *promises, uint64_t key)
{
	expire(promises);
	return table_find(&promises->by_key, key);
}

uint64_t
promises_floor(const struct promises *promises, const struct promise *promise)
{
	return max(promises->inherited,
		promise != NULL ? promise->floor : promises->forgotten);
}

void
promises_raise(struct promises *promises, struct promise *promise, uint64_t ballot)
{
	promise->floor = ballot;
	note_ballot(promises, ballot);
}

bool
promise_is_reserved_for(const struct promise *promise, const struct attempt *attempt)
{
	return promise != NULL && promise->is_reserved &&
	       promise->attempt.name == attempt->name &&
	       promise->attempt.asker == attempt->asker;
}

struct promise *
promises_reserve(struct promises *promises, uint64_t key, const struct attempt *attempt,
	uint64_t life_ms)
{
	struct promise *promise = table_find(&promises->by_key, key);

	if (!promise_is_reserved_for(promise, attempt)) {
		if (shares_of(&promises->by_asker, attempt->asker) >=
			PROMISE_COUNT_MAX - promises->ends.count)
			return NULL;
		if (promise == NULL) {
			promise = mem_new(sizeof(*promise));
			promise->key = key;
			promise->floor = promises->forgotten;
			table_put(&promises->by_key, key, promise);
		}
		assert(!promise->is_reserved);
		heap_cancel(&promises->spent, &promise->timer);
		promise->is_reserved = true;
		promise->has_rival = false;
		promise->attempt = *attempt;
		promise->reserved_us = now_us(promises);
		shares_add(&promises->by_asker, attempt->asker, 1);
	}
	promise->stamp = 0;
	heap_set(&promises->ends, &promise->timer, now_us(promises) + life_ms * MS_US);
	return promise;
}

void
promises_check(const struct promises *promises)
{
	table_check(&promises->by_key);
	heap_check(&promises->ends);
	heap_check(&promises->spent);
	assert(table_count(&promises->by_key) ==
		promises->ends.count + promises->spent.count);
	assert(promises->ends.count <= PROMISE_COUNT_MAX);
	assert(promises->highest <= promises->voters->ceiling);
}
