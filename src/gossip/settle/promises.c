/* SPDX-License-Identifier: MIT */
#include "gossip/settle/promises.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/shares.h"
#include "gossip/membership/members.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/settle/post.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/pull.h"
#include "wire/record.h"
#include "wire/voters.h"

/* A forgotten promise rejects lower ballots for all keys. So it is kept until ballots
 * of its age are no longer on their way. */
#define SPENT_US (2 * SECOND_US)

/* The ceiling is set a second ahead, so that most promises need no flush. */
#define CEILING_STEP (SECOND_MS << HLC_COUNTER_BITS)

/* What is promised of one key. */
struct promise {
	struct timer timer; /* in `ends` while it reserves the key, then in `spent` */
	uint64_t key;       /* from lease_key_of() */
	uint64_t floor;     /* the highest ballot */
	bool is_reserved;   /* for this attempt: */
	uint64_t asker;
	uint64_t attempt;
	uint64_t request; /* its random id */
	uint64_t stamp;   /* of the write; 0 until this node had it */
};

static uint64_t
max_of(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

void
promises_init(struct promises *promises, struct voters *voters, struct leases *leases)
{
	*promises = (struct promises){
		.voters = voters,
		.leases = leases,
		.started_us = voters->host->now->mono_us,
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

	promises->highest = max_of(promises->highest, ballot);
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
	promises->inherited = max_of(promises->inherited, ballot);
	note_ballot(promises, ballot);
}

static void
unreserve(struct promises *promises, struct promise *promise, uint64_t now_us)
{
	if (promise == NULL || !promise->is_reserved)
		return;
	promise->is_reserved = false;
	shares_remove(&promises->by_asker, promise->asker, 1);
	heap_cancel(&promises->ends, &promise->timer);
	heap_set(&promises->spent, &promise->timer, now_us + SPENT_US);
}

static struct promise *
pop_due(struct heap *heap, uint64_t now_us)
{
	return timer_element(heap_pop_due(heap, now_us), struct promise, timer);
}

static void
expire(struct promises *promises, uint64_t now_us)
{
	struct heap *spent = &promises->spent;
	struct promise *promise;

	while ((promise = pop_due(&promises->ends, now_us)) != NULL)
		unreserve(promises, promise, now_us);
	while ((promise = pop_due(spent,
			spent->count > PROMISE_COUNT_MAX ? DEADLINE_NONE : now_us)) !=
		NULL) {
		promises->forgotten = max_of(promises->forgotten, promise->floor);
		table_remove(&promises->by_key, promise->key);
		free(promise);
	}
}

/* --- a request --- */

/* A request, and what this node has under its key. */
struct matter {
	const struct quorum_host *host;
	const struct settle_request *request;
	bool is_legacy; /* it is a SETTLE */
	struct member *asker;
	uint64_t attempt; /* names the attempt that it belongs to */
	uint64_t key;
	struct version here;
	struct version named;
	struct promise *promise; /* NULL when there is none */
	uint64_t now_us;
	struct response *response;
};

/* The highest ballot that this node may have promised for the key. */
static uint64_t
floor_of(const struct promises *promises, const struct matter *matter)
{
	return max_of(promises->inherited,
		matter->promise != NULL ? matter->promise->floor : promises->forgotten);
}

static bool
is_reserved_for(const struct matter *matter)
{
	const struct promise *promise = matter->promise;

	return promise != NULL && promise->is_reserved &&
	       promise->attempt == matter->attempt &&
	       promise->asker == matter->asker->short_id;
}

/* Reserves the key for the attempt. False when there is no room. */
static bool
reserve(struct promises *promises, struct matter *matter)
{
	uint64_t asker = matter->asker->short_id;
	struct promise *promise = matter->promise;

	if (!is_reserved_for(matter)) {
		if (shares_of(&promises->by_asker, asker) >=
			PROMISE_COUNT_MAX - promises->ends.count)
			return false;
		if (promise == NULL) {
			promise = matter->promise = mem_new(sizeof(*promise));
			promise->key = matter->key;
			promise->floor = promises->forgotten;
			table_put(&promises->by_key, promise->key, promise);
		}
		assert(!promise->is_reserved);
		heap_cancel(&promises->spent, &promise->timer);
		promise->is_reserved = true;
		promise->asker = asker;
		promise->attempt = matter->attempt;
		promise->request = matter->request->ballot;
		shares_add(&promises->by_asker, asker, 1);
	}
	promise->stamp = 0;
	heap_set(&promises->ends, &promise->timer,
		matter->now_us + matter->request->life_ms * MS_US);
	return true;
}

/* Ends the reservation and the leases that a write has superseded. The version in a
 * request for a lock comes from a client, and may not exist. */
static void
drop_superseded(struct promises *promises, const struct matter *matter)
{
	uint64_t stamp = matter->here.stamp;
	struct promise *promise = matter->promise;
	struct lease *lease;

	if (matter->request->step != SETTLE_LOCK || matter->named.hash == 0)
		stamp = max_of(stamp, matter->named.stamp);
	if (promise != NULL && promise->stamp != 0 && promise->stamp < stamp)
		unreserve(promises, promise, matter->now_us);
	while ((lease = leases_first(promises->leases, matter->key)) != NULL &&
		lease->id.stamp < stamp)
		leases_remove(promises->leases, lease);
}

/* --- leases --- */

/* Whether the asker names the lock. Then it is the holder, or takes the lock over on
 * purpose. The record itself may be gone, as it ends with its node. */
static bool
names(const struct matter *matter, const struct lease *lease)
{
	/* A rival request may have had the same ballot. */
	if (matter->request->step == SETTLE_HOLD &&
		matter->named.stamp == lease->id.stamp)
		return lease->holder == matter->asker->start || lease->holder == 0;
	return (matter->named.hash != 0 && matter->named.stamp == lease->id.stamp) ||
	       (matter->request->token != 0 && matter->request->token == lease->token);
}

static bool
names_any(const struct promises *promises, const struct matter *matter)
{
	const struct lease *lease = leases_first(promises->leases, matter->key);

	while (lease != NULL && !names(matter, lease))
		lease = leases_next(lease);
	return lease != NULL;
}

/* Returns a lease of somebody else, or NULL. */
static const struct lease *
find_rival(const struct promises *promises, const struct matter *matter)
{
	const struct lease *lease = leases_first(promises->leases, matter->key);

	while (lease != NULL && (names(matter, lease) ||
					(lease->id.stamp == matter->request->proposal &&
						lease->holder == matter->asker->start)))
		lease = leases_next(lease);
	return lease;
}

/* The response then waits until the lease is on disk. */
static enum promise_answer
grant(struct promises *promises, const struct matter *matter, uint64_t stamp)
{
	const struct lease_view view = {
		.id = {matter->key, stamp},
		.token = matter->request->token != 0 ? matter->request->token : stamp,
		.holder = matter->asker->start,
		.left_ms = LOCK_LIFE_MS,
	};
	struct lease *lease = stamp != 0 ? leases_put(promises->leases, &view) : NULL;

	if (lease == NULL)
		return PROMISE_BUSY;
	lease->is_contended = matter->request->step == SETTLE_LOCK;
	matter->response->change = max_of(matter->response->change, lease->change);
	return PROMISE_GIVEN;
}

/* --- steps --- */

/* Whether this node has exactly the version that the asker names. */
static enum promise_answer
compare(const struct matter *matter)
{
	if (matter->here.hash == matter->named.hash)
		return PROMISE_GIVEN;
	return matter->here.stamp > matter->named.stamp ? PROMISE_NEWER : PROMISE_OLDER;
}

/* Whether the version that is to be replaced is good enough. */
static enum promise_answer
compare_base(const struct promises *promises, const struct matter *matter)
{
	bool is_lock = matter->request->step == SETTLE_LOCK;
	bool has_forgotten = is_lock && leases_unknown_ms(promises->leases) != 0;
	enum promise_answer answer = compare(matter);

	if (matter->request->is_blind || names_any(promises, matter))
		return PROMISE_GIVEN;
	if (has_forgotten && matter->named.hash == 0)
		return PROMISE_REFUSED;
	/* The record of a lock ends when its node starts again. */
	if (has_forgotten && answer == PROMISE_OLDER && matter->here.hash == 0)
		return PROMISE_GIVEN;
	if (matter->is_legacy || (is_lock && matter->named.hash != 0))
		return answer;
	return version_is_newer(matter->here, matter->named) ? PROMISE_NEWER
							     : PROMISE_GIVEN;
}

/* Whether this node cannot promise anything at the moment. */
static bool
abstains(const struct promises *promises, const struct matter *matter)
{
	const struct quorum_host *host = matter->host;

	if (!readiness_is_synced(host->readiness) &&
		!matter->response->message.promise.is_vote)
		return true;
	/* Release 0.2 relies on reservations, and those of the last run are lost. */
	if (matter->is_legacy)
		return host->settings->up_ms != 0 &&
		       matter->now_us < promises->started_us + PROMISE_LIFE_MS * MS_US;
	return voters_has_rival(promises->voters) && !matter->request->ignores_list &&
	       !names_any(promises, matter);
}

static enum promise_answer
on_ask(struct promises *promises, struct matter *matter)
{
	uint64_t ballot = matter->request->proposal;
	enum promise_answer answer = compare_base(promises, matter);
	const struct lease *rival = find_rival(promises, matter);
	bool is_repeated = is_reserved_for(matter) &&
			   matter->promise->request == matter->request->ballot;

	if (answer != PROMISE_GIVEN)
		return answer;
	if (abstains(promises, matter) || ballot >= HLC_STAMP_MAX)
		return PROMISE_REFUSED;
	if (matter->promise != NULL && matter->promise->is_reserved && !is_repeated)
		return PROMISE_BUSY;
	if (rival != NULL && (rival->is_contended || rival->is_ending))
		return PROMISE_BUSY;
	if (rival != NULL) {
		matter->response->message.promise.holder = rival->member;
		return PROMISE_LOCKED;
	}
	if (!matter->is_legacy &&
		(ballot <= matter->here.stamp ||
			ballot < floor_of(promises, matter) + !is_repeated))
		return PROMISE_LOW;
	if (!reserve(promises, matter))
		return PROMISE_BUSY;
	if (matter->is_legacy)
		return PROMISE_GIVEN;
	matter->promise->floor = ballot;
	note_ballot(promises, ballot);
	hlc_observe(matter->host->hlc, ballot);
	matter->response->change = promises->voters->change;
	return matter->request->step == SETTLE_LOCK ? grant(promises, matter, ballot)
						    : PROMISE_GIVEN;
}

/* The reservation goes on for as long as the request says. */
static void
note_written(struct promises *promises, struct matter *matter)
{
	matter->response->change = post_last_change(promises->voters->post);
	if (is_reserved_for(matter) && reserve(promises, matter))
		matter->promise->stamp = matter->named.stamp;
}

static enum promise_answer
on_legacy_confirm(struct promises *promises, struct matter *matter)
{
	enum promise_answer answer = compare(matter);

	if (answer != PROMISE_GIVEN)
		return answer;
	if (!is_reserved_for(matter)) {
		/* Nobody else gets a yes for the version that was replaced. */
		unreserve(promises, matter->promise, matter->now_us);
		return PROMISE_HAS;
	}
	note_written(promises, matter);
	/* Only a lock asks for so long, and its holder counts its lease from now. */
	return matter->request->life_ms > PROMISE_LIFE_MS
		       ? grant(promises, matter, matter->named.stamp)
		       : PROMISE_GIVEN;
}

static enum promise_answer
on_confirm(struct promises *promises, struct matter *matter)
{
	/* A record with a short TTL may have come and gone. */
	bool has_expired = matter->here.hash == 0 &&
			   store_knows(matter->host->store, matter->named.hash);

	if (matter->here.stamp > matter->named.stamp ||
		version_is_newer(matter->here, matter->named))
		return PROMISE_NEWER;
	if (matter->here.stamp < matter->named.stamp ||
		(matter->here.hash != matter->named.hash && !has_expired))
		return PROMISE_OLDER;
	if (floor_of(promises, matter) > matter->named.stamp)
		return PROMISE_LOW;
	note_written(promises, matter);
	return PROMISE_GIVEN;
}

/* A node that has not granted the lease accepts its renewal too. None does while it has
 * a rival lease, whose request may still succeed in the previous voter list. */
static enum promise_answer
on_hold(struct promises *promises, struct matter *matter)
{
	bool has_lease = names_any(promises, matter);

	if (matter->here.stamp > matter->named.stamp)
		return PROMISE_NEWER;
	if (!has_lease && matter->is_legacy && compare(matter) != PROMISE_GIVEN)
		return PROMISE_OLDER;
	if (find_rival(promises, matter) != NULL)
		return PROMISE_BUSY;
	if (is_reserved_for(matter))
		unreserve(promises, matter->promise, matter->now_us);
	return grant(promises, matter, matter->named.stamp);
}

static void
release(struct promises *promises, struct matter *matter)
{
	uint64_t ballot = matter->request->proposal;
	struct lease *lease =
		leases_find(promises->leases, (struct lease_id){matter->key, ballot});

	if (lease != NULL && lease->holder == matter->asker->start)
		leases_remove(promises->leases, lease);
	/* The request may have been overtaken, and must not be granted any more. */
	if (matter->promise == NULL && ballot != 0 && ballot < HLC_STAMP_MAX &&
		reserve(promises, matter))
		matter->promise->floor = max_of(matter->promise->floor, ballot);
	if (is_reserved_for(matter))
		unreserve(promises, matter->promise, matter->now_us);
}

/* A request for a lock, which has a life, waits for one that is being released. */
static enum promise_answer
on_read(const struct promises *promises, const struct matter *matter)
{
	const struct lease *lease = leases_first(promises->leases, matter->key);

	if (!readiness_is_synced(matter->host->readiness) &&
		!matter->response->message.promise.is_vote)
		return PROMISE_REFUSED;
	if (version_is_newer(matter->here, matter->named))
		return PROMISE_NEWER;
	return matter->request->life_ms != 0 && lease != NULL && lease->is_ending
		       ? PROMISE_BUSY
		       : PROMISE_GIVEN;
}

static bool
has_same_state(const struct matter *matter)
{
	return matter->asker == matter->host->members->self ||
	       matter->request->fingerprint == matter->host->store->fingerprint;
}

/* The first difference may be a write that is on its way. So only a repeated request,
 * which has a ticket, starts a pull. */
static enum promise_answer
on_hand_over(struct promises *promises, const struct matter *matter)
{
	struct lease *lease = leases_find(
		promises->leases, (struct lease_id){matter->key, matter->named.stamp});
	uint64_t ticket = matter->request->ticket;
	bool has_ticket = ticket != 0 && ticket <= matter->now_us;

	if (lease != NULL)
		lease->is_ending = true;
	matter->response->message.promise.ticket = has_ticket ? ticket : matter->now_us;
	if (!has_same_state(matter) &&
		(!has_ticket || pull_since(matter->host->exchanges, matter->asker,
					ticket, false) != PULL_DONE))
		return PROMISE_OLDER;
	matter->response->change = post_last_change(promises->voters->post);
	return PROMISE_GIVEN;
}

/* Whether the voter list allows a response to this step. */
static bool
may_answer(const struct voters *voters, const struct matter *matter)
{
	enum settle_step step = matter->request->step;

	if (matter->is_legacy || matter->request->ignores_list)
		return true;
	if (!list_id_equal(matter->request->list, voters->list.id))
		return false;
	if (step == SETTLE_READ || step == SETTLE_COMPARE)
		return voters->accepted_ballot == 0;
	return step == SETTLE_HOLD ? !voters_is_sealed(voters)
				   : !voters_is_frozen(voters);
}

static enum promise_answer
answer_step(struct promises *promises, struct matter *matter)
{
	if (!may_answer(promises->voters, matter))
		return PROMISE_REFUSED;
	switch (matter->request->step) {
	case SETTLE_ASK:
	case SETTLE_LOCK:
		return on_ask(promises, matter);
	case SETTLE_CONFIRM:
		return matter->is_legacy ? on_legacy_confirm(promises, matter)
					 : on_confirm(promises, matter);
	case SETTLE_HOLD:
		return on_hold(promises, matter);
	case SETTLE_READ:
		return on_read(promises, matter);
	case SETTLE_COMPARE:
		return has_same_state(matter) ? PROMISE_GIVEN : PROMISE_OLDER;
	case SETTLE_HAND_OVER:
		return on_hand_over(promises, matter);
	case SETTLE_RELEASE:
	case PROPOSE_STEP_COUNT:
		break;
	}
	return PROMISE_GIVEN;
}

bool
promises_answer(struct promises *promises, const struct message *question,
	struct member *asker, struct response *ret_response)
{
	const struct voters *voters = promises->voters;
	const struct settle_request *request = &question->settle;
	struct message *answer = &ret_response->message;
	bool is_legacy = question->type == MESSAGE_SETTLE;
	struct matter matter = {
		.host = voters->host,
		.request = request,
		.is_legacy = is_legacy,
		.asker = asker,
		.attempt = is_legacy ? request->ballot : request->proposal,
		.key = lease_key_of(request->key),
		.here = promises_look(voters->host->store, request->key),
		.named = {request->stamp, request->hash},
		.now_us = voters->host->now->mono_us,
		.response = ret_response,
	};

	expire(promises, matter.now_us);
	leases_expire(promises->leases);
	matter.promise = table_find(&promises->by_key, matter.key);
	drop_superseded(promises, &matter);
	if (request->step == SETTLE_RELEASE) {
		release(promises, &matter);
		/* Only the end of a lease is worth repeating. */
		if (is_legacy || request->life_ms == 0)
			return false;
	}
	*ret_response = (struct response){
		.message = {.type = is_legacy ? MESSAGE_PROMISE : MESSAGE_VOTE,
			.promise = {.ballot = request->ballot,
				.round = request->round,
				.stamp = matter.here.stamp,
				.is_vote = !is_legacy &&
					   voters_has_vote(voters, &voters->list),
				.hash = matter.here.hash}},
	};
	answer->promise.answer = answer_step(promises, &matter);
	if (answer->promise.answer == PROMISE_LOW)
		answer->promise.stamp =
			max_of(matter.here.stamp, floor_of(promises, &matter));
	return true;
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
