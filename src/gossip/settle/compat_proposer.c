/* SPDX-License-Identifier: MIT */
/*
 * The steps of an operation under the protocol of release 0.2. It has no ballots, and
 * relies on the reservations of a majority of the members.
 */
#include "gossip/settle/protocol.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "base/now.h"
#include "format/lease_terms.h"
#include "gossip/settle/compat_acceptor.h"
#include "gossip/settle/host.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/settling_parts.h"
#include "gossip/state/hlc.h"

/* Promises older than this are asked for again before anything is written. */
#define PROMISE_FRESH_US (1 * SECOND_US)

/* Until so long after it asked for promises, the writer also counts members that have
 * the write and had not promised it, so that it does not fail when one that had
 * promised it dies. Until then no other writer can have the promises of more than half:
 * those that were given to this one last for PROMISE_LIFE_MS, and all that another one
 * writes with are younger than PROMISE_FRESH_US. A quarter is for clocks that run
 * differently.
 */
#define HAS_COUNTS_US ((PROMISE_LIFE_MS * MS_US - PROMISE_FRESH_US) * 3 / 4)

/* --- messages --- */

/* A read is a promise that ends at once: that compares the versions, too. */
static void
translate_request(struct settle_request *request)
{
	if (request->step == SETTLE_READ) {
		request->step = SETTLE_ASK;
		request->life_ms = 0;
	}
	assert(request->step < SETTLE_STEP_COUNT);
}

static void
translate_response(enum settle_step step, struct message *response)
{
	enum promise_answer answer = response->promise.answer;

	response->promise.is_vote = true;
	if (step == SETTLE_READ && answer != PROMISE_NEWER && answer != PROMISE_REFUSED)
		response->promise.answer = PROMISE_GIVEN;
}

/* A PROMISE has no hash. */
static bool
has_version(struct version here, struct version reported)
{
	return here.stamp >= reported.stamp;
}

/* --- steps --- */

/* Members would take a longer reservation for the lease of a lock. */
static void
prepare(struct settling *settling)
{
	settling->poll.request.is_blind = false;
	settling_ask(settling, PROMISE_LIFE_MS);
}

static bool
has_changed(const struct settling *settling)
{
	return settling_here(settling).hash != settling->before.hash;
}

static bool
is_too_late(const struct settling *settling)
{
	return settling_now_us(settling) - settling->poll.began_us > PROMISE_FRESH_US;
}

static uint64_t
issue_stamp(struct settling *settling)
{
	const struct quorum_host *host = settling_host(settling);

	settling->poll.request.proposal =
		hlc_issue(host->hlc, host->now->wall_ms, settling_here(settling).stamp);
	return settling->poll.request.proposal;
}

/* The lease of a lock begins with its confirmation. */
static void
confirm(struct settling *settling)
{
	if (settling_is_lock(settling))
		settling->asked_us = settling_now_us(settling);
	settling_confirm(settling, settling_is_lock(settling) ? LOCK_LIFE_MS : 0);
}

static void
on_confirmed(struct settling *settling, bool is_timer)
{
	unsigned has = ANSWER_BIT(PROMISE_HAS);
	/* A lock needs the promises themselves, since it outlives its record. */
	bool counts = !settling_is_lock(settling) &&
		      settling_now_us(settling) - settling->asked_us < HAS_COUNTS_US;

	(void)is_timer;
	if (!settling_take_confirmation(settling, counts ? GIVEN | has : GIVEN) &&
		!poll_can_succeed(&settling->poll, counts ? REFUSALS : REFUSALS | has))
		settling_finish(settling, ERR_TIMEOUT);
}

static void
withdraw(struct settling *settling)
{
	poll_release(&settling->poll);
	if (settling_is_lock(settling) && settling_has_written(settling))
		settling_drop_lease(settling);
}

const struct protocol protocol_compat = {
	.request_type = MESSAGE_SETTLE,
	.response_type = MESSAGE_PROMISE,
	.counts_members = true,
	.answer = compat_acceptor_answer,
	.translate_request = translate_request,
	.translate_response = translate_response,
	.has_version = has_version,
	.prepare = prepare,
	.has_changed = has_changed,
	.is_too_late = is_too_late,
	.issue_stamp = issue_stamp,
	.confirm = confirm,
	.on_confirmed = on_confirmed,
	.withdraw = withdraw,
};
