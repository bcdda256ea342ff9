/* SPDX-License-Identifier: MIT */
#include "gossip/settle/inquiry.h"

#include <stddef.h>

#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/post.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"
#include "wire/voters.h"

/* Ends the reservation and the leases that a write has superseded. The version in a
 * request for a lock comes from a client, and may not exist. */
static void
drop_superseded(const struct inquiry *inquiry)
{
	uint64_t stamp = inquiry->here.stamp;
	struct promise *promise = inquiry->promise;
	struct lease *lease;

	if ((inquiry->request->step != SETTLE_LOCK || inquiry->named.hash == 0) &&
		inquiry->named.stamp > stamp)
		stamp = inquiry->named.stamp;
	if (promise != NULL && promise->stamp != 0 && promise->stamp < stamp)
		promises_unreserve(inquiry->promises, promise);
	while ((lease = leases_first(inquiry->promises->leases, inquiry->key)) !=
			NULL &&
		lease->id.stamp < stamp)
		leases_remove(inquiry->promises->leases, lease);
}

void
inquiry_init(struct inquiry *inquiry, struct promises *promises,
	const struct settle_request *request, struct member *asker, uint64_t attempt)
{
	const struct quorum_host *host = promises->voters->host;
	struct version here = promises_look(host->store, request->key);

	*inquiry = (struct inquiry){
		.promises = promises,
		.host = host,
		.request = request,
		.asker = asker,
		.attempt = {asker->short_id, attempt, request->ballot},
		.key = lease_key_of(request->key),
		.here = here,
		.named = {request->stamp, request->hash},
		.response.message.promise = {.ballot = request->ballot,
			.round = request->round,
			.stamp = here.stamp,
			.hash = here.hash},
	};
	inquiry->promise = promises_find(promises, inquiry->key);
	leases_expire(promises->leases);
	drop_superseded(inquiry);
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

bool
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

enum promise_answer
inquiry_grant(struct inquiry *inquiry, uint64_t stamp)
{
	const struct lease_view view = {
		.id = {inquiry->key, stamp},
		.token = inquiry->request->token != 0 ? inquiry->request->token : stamp,
		.holder = inquiry->asker->start,
		.left_ms = inquiry->lease_ms != 0 ? inquiry->lease_ms : LOCK_LIFE_MS,
		.length_ms = inquiry->lease_ms,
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
enum promise_answer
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

enum promise_answer
inquiry_compare(const struct inquiry *inquiry)
{
	if (inquiry->here.hash == inquiry->named.hash)
		return PROMISE_GIVEN;
	return inquiry->here.stamp > inquiry->named.stamp ? PROMISE_NEWER
							  : PROMISE_OLDER;
}

enum promise_answer
inquiry_check_base(const struct inquiry *inquiry, bool is_exact)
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
	if (is_exact || (is_lock && inquiry->named.hash != 0))
		return answer;
	return version_is_newer(inquiry->here, inquiry->named) ? PROMISE_NEWER
							       : PROMISE_GIVEN;
}

/* --- reservations --- */

bool
inquiry_has_reservation(const struct inquiry *inquiry)
{
	return promise_is_reserved_for(inquiry->promise, &inquiry->attempt);
}

bool
inquiry_is_repeated(const struct inquiry *inquiry)
{
	return inquiry_has_reservation(inquiry) &&
	       inquiry->promise->attempt.request == inquiry->attempt.request;
}

enum promise_answer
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

enum promise_answer
inquiry_reserve(struct inquiry *inquiry)
{
	struct promise *promise = promises_reserve(inquiry->promises, inquiry->key,
		&inquiry->attempt, inquiry->request->life_ms);

	if (promise == NULL)
		return PROMISE_BUSY;
	promise->base = inquiry->here.stamp;
	inquiry->promise = promise;
	return PROMISE_GIVEN;
}

void
inquiry_note_written(struct inquiry *inquiry)
{
	inquiry->response.change = post_last_change(inquiry->promises->voters->post);
	if (inquiry_has_reservation(inquiry) &&
		inquiry_reserve(inquiry) == PROMISE_GIVEN)
		inquiry->promise->stamp = inquiry->named.stamp;
}

void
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
