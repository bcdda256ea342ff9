/* SPDX-License-Identifier: MIT */
/* The steps of an operation under CASPaxos; see settling.h. */
#include "gossip/settle/protocol.h"

#include <stdbool.h>
#include <stdint.h>

#include "base/backoff.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/settle/acceptor.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/settling_parts.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"

/* On a long link a reservation has to last until the confirmation arrives. */
#define PROMISE_RTT_COUNT 2

/* A lease that took longer than this to grant is asked for again, since too little of
 * it would be left. */
#define LEASE_FRESH_US (2500 * MS_US)

/* After an objection, how long a write waits for the other voters. The time doubles
 * with each retry, and is the maximum while one of them may be flushing. */
#define CONFIRM_PATIENCE_US (250 * MS_US)
#define CONFIRM_PATIENCE_MAX_US (2 * SECOND_US)

static bool
has_version(struct version here, struct version reported)
{
	return !version_is_newer(reported, here);
}

static void
prepare(struct settling *settling)
{
	const struct settling_task *task = &settling->task;
	struct poll *poll = &settling->poll;
	uint64_t life_ms =
		PROMISE_RTT_COUNT * voters_round_trip_us(poll->polls->voters) / MS_US;

	if (settling->before.stamp >= HLC_STAMP_MAX) {
		settling_finish(settling, ERR_CONFLICT);
		return;
	}
	poll->request.is_blind = !task->has_condition && !task->view.deleted &&
				 !settling_has_written(settling);
	settling_ask(settling, life_ms > PROMISE_LIFE_MS ? life_ms : PROMISE_LIFE_MS);
}

static bool
has_changed(const struct settling *settling)
{
	const struct settle_request *request = &settling->poll.request;
	struct version here = settling_here(settling);

	return here.stamp >= request->proposal ||
	       (!request->is_blind && here.hash != settling->before.hash);
}

static bool
is_too_late(const struct settling *settling)
{
	return settling_is_lock(settling) &&
	       settling_now_us(settling) - settling->poll.began_us > LEASE_FRESH_US;
}

static uint64_t
issue_stamp(struct settling *settling)
{
	return settling->poll.request.proposal;
}

static void
confirm(struct settling *settling)
{
	settling_confirm(settling, 0);
}

/* Whether a retry is better than waiting for the voters that have not responded. */
static bool
is_stalled(const struct settling *settling)
{
	const struct poll *poll = &settling->poll;
	uint64_t patience_us = CONFIRM_PATIENCE_MAX_US;

	if (poll_is_rest_silent(poll, settling->created_us))
		patience_us = backoff_us(
			CONFIRM_PATIENCE_US, patience_us, settling->retry_count);
	return poll->all.counts[PROMISE_LOW] > 0 && !poll_is_awaited(poll, patience_us);
}

static void
on_confirmed(struct settling *settling, bool is_timer)
{
	struct poll *poll = &settling->poll;

	if (settling_take_confirmation(settling, GIVEN))
		return;
	if (settling_is_lock(settling)) {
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

/* The promise for a lock comes with its lease. */
static void
withdraw(struct settling *settling)
{
	if (settling_is_lock(settling) &&
		(settling_has_written(settling) || settling->stage == STAGE_ASKING))
		settling_drop_lease(settling);
	else
		poll_release(&settling->poll);
}

const struct protocol protocol_caspaxos = {
	.request_type = MESSAGE_PROPOSE,
	.response_type = MESSAGE_VOTE,
	.reads_conflicts = true,
	.hands_over = true,
	.answer = acceptor_answer,
	.has_version = has_version,
	.prepare = prepare,
	.has_changed = has_changed,
	.is_too_late = is_too_late,
	.issue_stamp = issue_stamp,
	.confirm = confirm,
	.on_confirmed = on_confirmed,
	.withdraw = withdraw,
};
