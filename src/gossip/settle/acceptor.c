/* SPDX-License-Identifier: MIT */
#include "gossip/settle/acceptor.h"

#include <stddef.h>
#include <stdint.h>

#include "base/now.h"
#include "format/lease_terms.h"
#include "gossip/membership/loss.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/settle/host.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/post.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/pull.h"
#include "gossip/types.h"
#include "wire/voters.h"

/* How often a proposer is probed at most. */
#define PROBE_INTERVAL_US (250 * MS_US)

/* On a healthy local network, an attempt is over by then. */
#define OLD_RESERVATION_US (250 * MS_US)

/* A request of a proposer, with what this node has under its key. The checks below
 * return PROMISE_GIVEN, or the objection. */
struct inquiry {
	struct promises *promises;
	const struct quorum_host *host;
	const struct settle_request *request;
	struct member *asker;
	struct attempt attempt;
	uint64_t key; /* from lease_key_of() */
	struct version here;
	struct version named;
	struct promise *promise;  /* NULL when there is none */
	struct response response; /* without its answer at first */
};

/* Ends the reservation that a write has superseded. The version in a request for a lock
 * comes from a client, and may not exist. */
static void
drop_superseded(const struct inquiry *inquiry)
{
	uint64_t stamp = inquiry->here.stamp;
	struct promise *promise = inquiry->promise;

	if ((inquiry->request->step != SETTLE_LOCK || inquiry->named.hash == 0) &&
		inquiry->named.stamp > stamp)
		stamp = inquiry->named.stamp;
	if (promise != NULL && promise->stamp != 0 && promise->stamp < stamp)
		promises_unreserve(inquiry->promises, promise);
}

/* A write to the key ends no lease, since the evicted holder may still be at work. Only
 * a later lock that a quorum has granted proves that earlier leases are over. */
static void
drop_former_leases(const struct inquiry *inquiry)
{
	const struct settle_request *request = inquiry->request;
	struct leases *leases = inquiry->promises->leases;
	struct lease *lease;
	bool is_granted =
		request->step == SETTLE_HOLD ||
		(request->step == SETTLE_RELEASE && inquiry->named.stamp != 0);

	while (is_granted && (lease = leases_first(leases, inquiry->key)) != NULL &&
		lease->id.stamp < request->proposal)
		leases_remove(leases, lease);
}

/* Also ends the reservation and the leases that are over. */
static void
inquiry_init(struct inquiry *inquiry, struct promises *promises,
	const struct settle_request *request, struct member *asker)
{
	const struct quorum_host *host = promises->voters->host;
	struct version here = promises_look(host->store, request->key);

	*inquiry = (struct inquiry){
		.promises = promises,
		.host = host,
		.request = request,
		.asker = asker,
		.attempt = {asker->short_id, request->proposal, request->ballot},
		.key = lease_key_of(request->key),
		.here = here,
		.named = {request->stamp, request->hash},
		.response.message.type = MESSAGE_VOTE,
		.response.message.promise = {.ballot = request->ballot,
			.round = request->round,
			.stamp = here.stamp,
			.hash = here.hash},
	};
	inquiry->promise = promises_find(promises, inquiry->key);
	leases_expire(promises->leases);
	drop_superseded(inquiry);
	drop_former_leases(inquiry);
}

static bool
inquiry_has_reservation(const struct inquiry *inquiry)
{
	return promise_is_reserved_for(inquiry->promise, &inquiry->attempt);
}

/* --- leases --- */

/* The record of a lock may be gone, as it ends with its node. */
static bool
names(const struct inquiry *inquiry, const struct lease *lease)
{
	/* A rival request may have had the same ballot. */
	if (inquiry->request->step == SETTLE_HOLD &&
		inquiry->named.stamp == lease->id.stamp)
		return lease->holder == inquiry->asker->start || lease->holder == 0;
	return (inquiry->named.hash != 0 && inquiry->named.stamp == lease->id.stamp) ||
	       (inquiry->request->token != 0 &&
		       inquiry->request->token == lease->token);
}

/* Whether the request names a lease of the key. Its sender is the holder then, or takes
 * the lock over on purpose. */
static bool
inquiry_names_lease(const struct inquiry *inquiry)
{
	const struct lease *lease =
		leases_first(inquiry->promises->leases, inquiry->key);

	while (lease != NULL && !names(inquiry, lease))
		lease = leases_next(lease);
	return lease != NULL;
}

/* Returns a lease of somebody else, or NULL. */
static const struct lease *
find_rival(const struct inquiry *inquiry)
{
	const struct lease *lease =
		leases_first(inquiry->promises->leases, inquiry->key);

	while (lease != NULL &&
		(names(inquiry, lease) ||
			(lease->id.stamp == inquiry->request->proposal &&
				lease->holder == inquiry->asker->start)))
		lease = leases_next(lease);
	return lease;
}

static uint64_t
lease_ms_of(const struct settle_request *request)
{
	if (request->lease_ms < LOCK_LIFE_MS_MIN || request->lease_ms > LOCK_LIFE_MS)
		return LOCK_LIFE_MS;
	return request->lease_ms;
}

/* Grants or extends the lease with that timestamp. The response waits for its row. */
static enum promise_answer
inquiry_grant(struct inquiry *inquiry, uint64_t stamp)
{
	uint64_t lease_ms = lease_ms_of(inquiry->request);
	const struct lease_view view = {
		.id = {inquiry->key, stamp},
		.token = inquiry->request->token != 0 ? inquiry->request->token : stamp,
		.holder = inquiry->asker->start,
		.left_ms = lease_ms,
		.length_ms = lease_ms,
	};
	struct lease *lease =
		stamp != 0 ? leases_put(inquiry->promises->leases, &view) : NULL;

	if (lease == NULL)
		return PROMISE_BUSY;
	lease->is_contended = inquiry->request->step == SETTLE_LOCK;
	if (lease->change > inquiry->response.change)
		inquiry->response.change = lease->change;
	return PROMISE_GIVEN;
}

/* A node that has not granted the lease accepts its renewal too. None does while it has
 * a rival lease, whose request may still succeed in the previous voter list. */
static enum promise_answer
inquiry_renew(struct inquiry *inquiry)
{
	if (inquiry->here.stamp > inquiry->named.stamp)
		return PROMISE_NEWER;
	if (find_rival(inquiry) != NULL)
		return PROMISE_BUSY;
	if (inquiry_has_reservation(inquiry))
		promises_unreserve(inquiry->promises, inquiry->promise);
	return inquiry_grant(inquiry, inquiry->named.stamp);
}

/* --- versions --- */

/* Checks that this node has exactly the named version. */
static enum promise_answer
inquiry_compare(const struct inquiry *inquiry)
{
	if (inquiry->here.hash == inquiry->named.hash)
		return PROMISE_GIVEN;
	return inquiry->here.stamp > inquiry->named.stamp ? PROMISE_NEWER
							  : PROMISE_OLDER;
}

/* Checks that the named version may be replaced. Unless it is that of a lock, it may
 * also be newer than the one of this node. */
static enum promise_answer
inquiry_check_base(const struct inquiry *inquiry)
{
	bool is_lock = inquiry->request->step == SETTLE_LOCK;
	bool has_forgotten =
		is_lock && leases_unknown_ms(inquiry->promises->leases) != 0;
	enum promise_answer answer = inquiry_compare(inquiry);

	if (inquiry->request->is_blind || inquiry_names_lease(inquiry))
		return PROMISE_GIVEN;
	if (has_forgotten && inquiry->named.hash == 0)
		return PROMISE_REFUSED;
	/* The record of a lock ends when its node starts again. */
	if (has_forgotten && answer == PROMISE_OLDER && inquiry->here.hash == 0)
		return PROMISE_GIVEN;
	if (is_lock && inquiry->named.hash != 0)
		return answer;
	return version_is_newer(inquiry->here, inquiry->named) ? PROMISE_NEWER
							       : PROMISE_GIVEN;
}

/* --- reservations --- */

/* Whether the key is reserved for this very request. */
static bool
inquiry_is_repeated(const struct inquiry *inquiry)
{
	return inquiry_has_reservation(inquiry) &&
	       inquiry->promise->attempt.request == inquiry->attempt.request;
}

/* Checks that nobody else has reserved or locked the key. */
static enum promise_answer
inquiry_check_free(struct inquiry *inquiry)
{
	const struct lease *rival = find_rival(inquiry);

	if (inquiry->promise != NULL && inquiry->promise->is_reserved &&
		!inquiry_is_repeated(inquiry))
		return PROMISE_BUSY;
	if (rival == NULL)
		return PROMISE_GIVEN;
	if (rival->is_contended || rival->is_ending)
		return PROMISE_BUSY;
	inquiry->response.message.promise.holder = rival->member;
	return PROMISE_LOCKED;
}

/* Reserves a key that is free, for as long as the request says. */
static enum promise_answer
inquiry_reserve(struct inquiry *inquiry)
{
	struct promise *promise = promises_reserve(inquiry->promises, inquiry->key,
		&inquiry->attempt, inquiry->request->life_ms);

	if (promise == NULL)
		return PROMISE_BUSY;
	inquiry->promise = promise;
	return PROMISE_GIVEN;
}

/* For a write that this node confirms: the response waits for the disk, and the
 * reservation is extended. */
static void
inquiry_note_written(struct inquiry *inquiry)
{
	inquiry->response.change = post_last_change(inquiry->promises->voters->post);
	if (inquiry_has_reservation(inquiry) &&
		inquiry_reserve(inquiry) == PROMISE_GIVEN)
		inquiry->promise->stamp = inquiry->named.stamp;
}

static void
inquiry_release(struct inquiry *inquiry)
{
	uint64_t ballot = inquiry->request->proposal;
	bool is_ballot = ballot != 0 && ballot < HLC_STAMP_MAX;
	struct lease *lease = leases_find(
		inquiry->promises->leases, (struct lease_id){inquiry->key, ballot});

	if (lease != NULL && lease->holder == inquiry->asker->start)
		leases_remove(inquiry->promises->leases, lease);
	if (inquiry->promise == NULL && is_ballot)
		(void)inquiry_reserve(inquiry);
	if (inquiry_has_reservation(inquiry))
		promises_unreserve(inquiry->promises, inquiry->promise);
	/* The request may have been overtaken, and must not be granted any more. The
	 * ballot of a rival that has the key stays valid. */
	if (is_ballot && inquiry->promise != NULL && !inquiry->promise->is_reserved &&
		ballot > inquiry->promise->floor)
		inquiry->promise->floor = ballot;
}

/* --- steps --- */

/* A node that is not synced may lack any write, unless it has voted for them. */
static bool
is_informed(const struct inquiry *inquiry)
{
	return readiness_is_synced(inquiry->host->readiness) ||
	       inquiry->response.message.promise.is_vote;
}

/* Whether this node cannot promise anything at the moment. */
static bool
abstains(const struct inquiry *inquiry)
{
	return !is_informed(inquiry) || (voters_has_rival(inquiry->promises->voters) &&
						!inquiry_names_lease(inquiry));
}

/* A proposer that loses most inbound packets hears the voters often enough to ask, and
 * would keep the key from all others. A healthy one responds to the probe, and asks
 * again. */
static bool
may_be_deaf(const struct inquiry *inquiry)
{
	const struct quorum_host *host = inquiry->host;

	if (!inquiry->asker->is_unanswered ||
		loss_is_possible(host->loss, host->now->mono_us))
		return false;
	(void)probes_find(
		host->probes, inquiry->asker, PROBE_INTERVAL_US, host->now->mono_us);
	return true;
}

/* A lossy writer takes seconds for an attempt, and its release is mostly lost. So the
 * holder of an old reservation is probed, and loses it to a rival with a better link.
 * Safety rests on the ballots alone. */
static void
contest_reservation(struct inquiry *inquiry)
{
	const struct quorum_host *host = inquiry->host;
	struct promise *promise = inquiry->promise;
	const struct member *holder =
		members_find(host->members, promise->attempt.asker);
	uint64_t now_us = host->now->mono_us;

	promise->has_rival = true;
	if (holder == NULL || now_us - promise->reserved_us < OLD_RESERVATION_US ||
		member_has_bad_link(inquiry->asker, now_us))
		return;
	if (holder->is_lossy ||
		impairment_blames_link(inquiry->promises->voters, holder))
		promises_unreserve(inquiry->promises, promise);
	else if (holder != host->members->self)
		(void)probes_find(host->probes, holder, PROBE_INTERVAL_US, now_us);
}

/* Reports the ballot to exceed. */
static enum promise_answer
reject_as_low(struct inquiry *inquiry)
{
	uint64_t floor = promises_floor(inquiry->promises, inquiry->promise);

	if (floor > inquiry->here.stamp)
		inquiry->response.message.promise.stamp = floor;
	return PROMISE_LOW;
}

/* A writer knows its own version first, and asks for the key again in the packet that
 * releases it. So after a write that others have waited for, it has to pause once.
 * A retry of the same write has the same request ID, and keeps its turn. */
static bool
has_to_yield(const struct inquiry *inquiry)
{
	struct promise *promise = inquiry->promise;

	if (promise == NULL || promise->is_reserved || !promise->has_rival ||
		promise->stamp == 0 ||
		promise->attempt.asker != inquiry->attempt.asker ||
		promise->attempt.request == inquiry->attempt.request)
		return false;
	promise->has_rival = false;
	return true;
}

static enum promise_answer
on_ask(struct inquiry *inquiry)
{
	struct promises *promises = inquiry->promises;
	uint64_t ballot = inquiry->request->proposal;
	enum promise_answer answer = inquiry_check_base(inquiry);

	if (inquiry->promise != NULL && inquiry->promise->is_reserved &&
		!inquiry_has_reservation(inquiry))
		contest_reservation(inquiry);
	if (answer != PROMISE_GIVEN)
		return answer;
	if (abstains(inquiry) || ballot >= HLC_STAMP_MAX || may_be_deaf(inquiry))
		return PROMISE_REFUSED;
	answer = has_to_yield(inquiry) ? PROMISE_BUSY : inquiry_check_free(inquiry);
	if (answer != PROMISE_GIVEN)
		return answer;
	if (ballot <= inquiry->here.stamp ||
		ballot < promises_floor(promises, inquiry->promise) +
				 !inquiry_is_repeated(inquiry))
		return reject_as_low(inquiry);
	/* A repetition may be a stray copy, or come from a node that cannot receive. So
	 * it does not keep a rival waiting any longer. */
	if (!inquiry_is_repeated(inquiry) || !inquiry->promise->has_rival)
		answer = inquiry_reserve(inquiry);
	if (answer != PROMISE_GIVEN)
		return answer;
	promises_raise(promises, inquiry->promise, ballot);
	hlc_observe(inquiry->host->hlc, ballot);
	inquiry->response.change = promises->voters->change;
	return inquiry->request->step == SETTLE_LOCK ? inquiry_grant(inquiry, ballot)
						     : PROMISE_GIVEN;
}

static enum promise_answer
on_confirm(struct inquiry *inquiry)
{
	/* A record with a short TTL may have come and gone. */
	bool has_expired = inquiry->here.hash == 0 &&
			   store_knows(inquiry->host->store, inquiry->named.hash);

	if (inquiry->here.stamp > inquiry->named.stamp ||
		version_is_newer(inquiry->here, inquiry->named))
		return PROMISE_NEWER;
	if (inquiry->here.stamp < inquiry->named.stamp ||
		(inquiry->here.hash != inquiry->named.hash && !has_expired))
		return PROMISE_OLDER;
	if (promises_floor(inquiry->promises, inquiry->promise) > inquiry->named.stamp)
		return reject_as_low(inquiry);
	inquiry_note_written(inquiry);
	return PROMISE_GIVEN;
}

/* A request for a lock, which has a life, waits for one that is being released. */
static enum promise_answer
on_read(const struct inquiry *inquiry)
{
	const struct lease *lease =
		leases_first(inquiry->promises->leases, inquiry->key);

	if (!is_informed(inquiry))
		return PROMISE_REFUSED;
	if (version_is_newer(inquiry->here, inquiry->named))
		return PROMISE_NEWER;
	return inquiry->request->life_ms != 0 && lease != NULL && lease->is_ending
		       ? PROMISE_BUSY
		       : PROMISE_GIVEN;
}

static bool
has_same_state(const struct inquiry *inquiry)
{
	return inquiry->asker == inquiry->host->members->self ||
	       inquiry->request->fingerprint ==
		       promises_fingerprint(inquiry->host->store, inquiry->request);
}

/* The first difference may be a write that is on its way. So only a repeated request,
 * which has a ticket, starts a pull. */
static enum promise_answer
on_hand_over(struct inquiry *inquiry)
{
	struct lease *lease = leases_find(inquiry->promises->leases,
		(struct lease_id){inquiry->key, inquiry->named.stamp});
	uint64_t now_us = inquiry->host->now->mono_us;
	uint64_t ticket = inquiry->request->ticket;
	bool has_ticket = ticket != 0 && ticket <= now_us;
	bool wants_tombstones = promises_is_replication(inquiry->request);

	if (lease != NULL)
		lease->is_ending = true;
	inquiry->response.message.promise.ticket = has_ticket ? ticket : now_us;
	if (!has_same_state(inquiry) &&
		(!has_ticket || pull_since(inquiry->host->exchanges, inquiry->asker,
					ticket, wants_tombstones) != PULL_DONE))
		return PROMISE_OLDER;
	inquiry->response.change = post_last_change(inquiry->promises->voters->post);
	return PROMISE_GIVEN;
}

/* Whether the voter list allows a response to this step. */
static bool
may_answer(const struct voters *voters, const struct inquiry *inquiry)
{
	enum settle_step step = inquiry->request->step;

	if (voters->list.count == 0 || inquiry->request->ignores_list ||
		!list_id_equal(inquiry->request->list, voters->list.id))
		return false;
	if (step == SETTLE_READ || step == SETTLE_COMPARE)
		return voters->accepted_ballot == 0;
	return step == SETTLE_HOLD ? !voters_is_sealed(voters)
				   : !voters_is_frozen(voters);
}

static enum promise_answer
answer_step(struct inquiry *inquiry)
{
	if (!may_answer(inquiry->promises->voters, inquiry))
		return PROMISE_REFUSED;
	switch (inquiry->request->step) {
	case SETTLE_ASK:
	case SETTLE_LOCK:
		return on_ask(inquiry);
	case SETTLE_CONFIRM:
		return on_confirm(inquiry);
	case SETTLE_HOLD:
		return inquiry_renew(inquiry);
	case SETTLE_READ:
		return on_read(inquiry);
	case SETTLE_COMPARE:
		return has_same_state(inquiry) ? PROMISE_GIVEN : PROMISE_OLDER;
	case SETTLE_HAND_OVER:
		return on_hand_over(inquiry);
	case SETTLE_RELEASE:
	case PROPOSE_STEP_COUNT:
		break;
	}
	return PROMISE_GIVEN;
}

bool
acceptor_answer(struct promises *promises, const struct settle_request *request,
	struct member *asker, struct response *ret_response)
{
	const struct voters *voters = promises->voters;
	struct inquiry inquiry;
	struct message *vote = &inquiry.response.message;

	inquiry_init(&inquiry, promises, request, asker);
	if (request->step == SETTLE_RELEASE) {
		inquiry_release(&inquiry);
		/* Only the end of a lease is worth repeating. */
		if (request->life_ms == 0)
			return false;
	}
	vote->promise.is_vote = voters_has_vote(voters, &voters->list);
	vote->promise.answer = answer_step(&inquiry);
	*ret_response = inquiry.response;
	return true;
}
