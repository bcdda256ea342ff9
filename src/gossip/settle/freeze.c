/* SPDX-License-Identifier: MIT */
#include "gossip/settle/freeze.h"

#include <stdbool.h>
#include <stdint.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "gossip/membership/members.h"
#include "gossip/membership/self.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/post.h"
#include "gossip/settle/voters.h"
#include "gossip/state/hlc.h"
#include "gossip/state/store.h"
#include "gossip/sync/pull.h"
#include "gossip/types.h"
#include "wire/voters.h"

/* What the first attempt may take. One that was never refreshed does not reach it. */
#define ATTEMPT_US (FREEZE_US + 100 * MS_US)
#define ATTEMPT_RTT_COUNT 32

/* The same for a coordinator with a bad link, which would probably fail anyway. */
#define BAD_LINK_ATTEMPT_US (ATTEMPT_US / 4)

/* --- old voters --- */

/* Whether this node has been frozen by the coordinator since its first request. */
static bool
is_frozen_by(const struct voters *voters, const struct member *coordinator,
	const struct message *request)
{
	return list_id_equal(request->change.list, voters->list.id) &&
	       voters->host->now->mono_us < voters->frozen_until_us &&
	       voters->frozen_by == coordinator->start &&
	       voters->promised == request->change.ballot;
}

/* A lossy coordinator makes just enough progress to keep the voters frozen. A large
 * copy may really need the time, so it doubles whenever it was not enough. */
static uint64_t
attempt_end_us(const struct promises *promises, const struct member *coordinator)
{
	const struct voters *voters = promises->voters;
	uint64_t page_count = promises->leases->by_id.count / WIRE_LEASE_COUNT_MAX;
	uint64_t first_us = impairment_blames_link(voters, coordinator)
				    ? BAD_LINK_ATTEMPT_US
				    : ATTEMPT_US;

	/* A voter that leaves has no time for a second attempt, and is soon gone. */
	if (coordinator->state == MEMBER_LEFT)
		return DEADLINE_NONE;
	first_us += (ATTEMPT_RTT_COUNT + 2 * page_count) * voters_round_trip_us(voters);
	return voters->host->now->mono_us +
	       backoff_us(first_us, DEADLINE_NONE / 4, voters->overrun_count);
}

/* Whether the last attempt was to run to its limit, and has not been given up. */
static bool
has_overrun(const struct voters *voters)
{
	return voters->frozen_by != 0 &&
	       voters->frozen_until_us == voters->frozen_max_us;
}

/* Otherwise a lossy coordinator, whose thaw is mostly lost, would leave no gap for
 * writes or for another coordinator. */
static bool
has_to_pause(const struct voters *voters, const struct member *coordinator)
{
	return has_overrun(voters) && voters->frozen_by == coordinator->start &&
	       voters->host->now->mono_us < voters->frozen_max_us + FREEZE_US;
}

/* A coordinator is not preempted by a higher ballot, so that rivals do not take turns
 * in failing. But one with a bad link would always hold one of the voters that a
 * healthy rival needs. */
static bool
is_taken(const struct voters *voters, const struct member *coordinator)
{
	const struct member *holder =
		members_find_start(voters->host->members, voters->frozen_by);
	uint64_t now_us = voters->host->now->mono_us;

	if (now_us >= voters->frozen_until_us ||
		voters->frozen_by == coordinator->start)
		return false;
	return holder == NULL || !member_has_bad_link(holder, now_us) ||
	       member_has_bad_link(coordinator, now_us);
}

static bool
freeze(struct promises *promises, const struct member *coordinator,
	const struct message *request)
{
	struct voters *voters = promises->voters;
	uint64_t ballot = request->change.ballot;

	if (!list_id_equal(request->change.list, voters->list.id) ||
		is_taken(voters, coordinator) || has_to_pause(voters, coordinator) ||
		ballot <= voters->promised || ballot == voters->thawed_ballot ||
		ballot >= HLC_STAMP_MAX)
		return false;
	voters->promised = ballot;
	voters->overrun_count += has_overrun(voters);
	voters->frozen_max_us = attempt_end_us(promises, coordinator);
	voters->frozen_by = coordinator->start;
	voters->is_sealed = false;
	voters_save(voters);
	return true;
}

static enum change_result
answer_as_source(struct promises *promises, const struct member *coordinator,
	const struct message *request, struct message *response)
{
	struct voters *voters = promises->voters;
	enum change_step step = request->change.step;

	if (!is_frozen_by(voters, coordinator, request) &&
		(step != CHANGE_FREEZE || !freeze(promises, coordinator, request))) {
		response->change.stamp = voters->promised;
		return CHANGE_REJECTED;
	}
	voters->frozen_until_us = voters->host->now->mono_us + FREEZE_US;
	if (voters->frozen_until_us > voters->frozen_max_us)
		voters->frozen_until_us = voters->frozen_max_us;
	if (step == CHANGE_FREEZE) {
		response->change.stamp = voters->accepted_ballot;
		response->change.next = voters->accepted;
		response->change.fingerprint = store_checksum(voters->host->store);
	} else if (step == CHANGE_READ) {
		voters->is_sealed = true;
		response->change.stamp = promises->highest;
		leases_read(promises->leases, request->change.cursor,
			&response->change.page);
	} else if (voters->accepted_ballot != request->change.ballot) {
		voters->accepted_ballot = request->change.ballot;
		voters->accepted = request->change.next;
		voters->version++;
		voters_save(voters);
	}
	return CHANGE_DONE;
}

/* --- new voters --- */

/* A list that is in force takes the copy of a merge like any vote, so that its own next
 * change passes it on. */
static bool
may_take_copy(const struct voters *voters, const struct message *request)
{
	const struct voter_list *next = &request->change.next;
	struct list_id old = request->change.list;
	struct list_id own = voters->list.id;
	/* The successor of a retired list may be lost, and only a forced change helps.
	 */
	bool replaces_own = list_id_equal(own, old) && next->id.lineage != old.lineage;

	/* A copy that arrives after the decision would start its leases again. */
	if (!voters_has_vote(voters, next) || voters_is_retired(voters, next->id) ||
		(voters_is_retired(voters, old) && !replaces_own))
		return false;
	/* So would one for a first list of 0.7, which retires none. */
	if (own.lineage == next->id.lineage && own.lineage != old.lineage)
		return old.epoch != 0 && own.epoch == next->id.epoch &&
		       !voters_is_frozen(voters);
	return own.epoch == 0 || (own.lineage == old.lineage && own.epoch <= old.epoch);
}

static enum change_result
fetch(const struct voters *voters, struct member *coordinator, uint64_t ticket,
	struct message *response)
{
	uint64_t now_us = voters->host->now->mono_us;

	response->change.ticket = ticket != 0 && ticket <= now_us ? ticket : now_us;
	switch (pull_since(
		voters->host->exchanges, coordinator, response->change.ticket, true)) {
	case PULL_DONE:
		return CHANGE_DONE;
	case PULL_WAITING:
		return CHANGE_WAITING;
	case PULL_WORKING:
		return CHANGE_WORKING;
	case PULL_FAILED:
		break;
	}
	return CHANGE_REJECTED;
}

static enum change_result
answer_as_target(struct promises *promises, struct member *coordinator,
	const struct message *request, struct message *response)
{
	const struct quorum_host *host = promises->voters->host;

	/* The coordinator may know an earlier vote, and would propose it for ever. */
	if (!voters_has_vote(promises->voters, &request->change.next))
		voters_tell(promises->voters, coordinator->short_id, false);
	/* A node that is about to exit could not hand its new vote over. */
	if (!may_take_copy(promises->voters, request) ||
		(host->self->is_leaving && !host->self->is_detained))
		return CHANGE_REJECTED;
	if (request->change.step == CHANGE_FETCH &&
		request->change.stamp == store_checksum(host->store))
		return CHANGE_DONE;
	if (request->change.step == CHANGE_FETCH)
		return fetch(promises->voters, coordinator, request->change.ticket,
			response);
	promises_inherit(promises, request->change.stamp);
	leases_write(promises->leases, &request->change.page);
	promises->voters->nominated_until_us = host->now->mono_us + FREEZE_US;
	response->change.page = request->change.page;
	return CHANGE_DONE;
}

void
freeze_answer(struct promises *promises, struct member *coordinator,
	const struct message *request)
{
	struct voters *voters = promises->voters;
	enum change_step step = request->change.step;
	struct message response = {
		.type = MESSAGE_CHANGED,
		.change = {.step = step,
			.ballot = request->change.ballot,
			.cursor = request->change.cursor,
			.is_vote = voters_has_vote(voters, &voters->list)},
	};
	enum change_result result = CHANGE_DONE;
	uint64_t change = 0;

	if (step == CHANGE_THAW) {
		/* It may have overtaken its freeze, which would block the next attempt.
		 */
		voters->thawed_ballot = request->change.ballot;
		if (is_frozen_by(voters, coordinator, request))
			voters->frozen_until_us = 0;
		/* Its next attempt must follow the random pause. At the fixed end of
		 * the freeze, two coordinators would collide again and again. */
		if (coordinator == voters->host->members->self)
			voters->version++;
		return;
	}
	if (step >= CHANGE_ACCEPT && request->change.next.id.epoch == 0)
		return;
	if (step == CHANGE_DECIDE)
		voters_succeed(voters, request->change.list, &request->change.next);
	else if (step == CHANGE_FETCH || step == CHANGE_WRITE)
		result = answer_as_target(promises, coordinator, request, &response);
	else
		result = answer_as_source(promises, coordinator, request, &response);
	if (result == CHANGE_REJECTED &&
		!list_id_equal(request->change.list, voters->list.id))
		voters_tell(voters, coordinator->short_id, false);
	if (result == CHANGE_DONE)
		change = step == CHANGE_FETCH || step == CHANGE_WRITE
				 ? post_last_change(voters->post)
				 : voters->change;
	response.change.result = result;
	post_send_flushed(voters->post, coordinator->short_id, &response, change);
}
