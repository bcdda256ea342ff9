/* SPDX-License-Identifier: MIT */
#include "gossip/settle/stalls.h"

#include <stddef.h>

#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/settle/impairment.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/settling_parts.h"
#include "gossip/settle/voters.h"
#include "gossip/state/readiness.h"
#include "wire/message.h"

/* The manual advises a timeout of six round trips for slow links. */
#define LATE_AFTER_US (2500 * MS_US)
#define LATE_RTT_COUNT 6

/* A shorter timeout can expire on a healthy quorum. */
#define TIMEOUT_MIN_US (600 * MS_US)

/* Just below the default timeout of the commands, so that one such failure suffices. */
#define STALL_US (4500 * MS_US)

/* How long a stall is reported after the last late operation; and how long if its cause
 * is reported too, or seems to be gone. */
#define REPORT_US (60 * SECOND_US)
#define BRIEF_REPORT_US (5 * SECOND_US)

/* Timeouts for so long are a stall even if other operations succeed. A series ends when
 * no operation that begins within the gap after its last timeout times out too. */
#define SERIES_US (10 * SECOND_US)
#define SERIES_GAP_US (5 * SECOND_US)

/* A voter is not blamed for a round that has only just begun. */
#define ROUND_MIN_US (250 * MS_US)

static enum operation_kind
kind_of(const struct settling *settling)
{
	if (settling->task.is_read)
		return OPERATION_READ;
	/* A lock that is resumed needs no transfer of the voters' state. */
	return settling_is_lock(settling) && settling->task.token == 0
		       ? OPERATION_LOCK
		       : OPERATION_WRITE;
}

/* Whether the operation says anything about the voters. */
static bool
counts(const struct settling *settling)
{
	return !settling->task.is_replication && settling_has_voters(settling);
}

static bool
awaits_voters(const struct poll *poll)
{
	return poll_is_open(poll) &&
	       poll->voters.counts[PROMISE_GIVEN] < poll->voters.needed;
}

static bool
has_objection(const struct poll *poll)
{
	for (unsigned answer = 0; answer < VOTE_ANSWER_COUNT; answer++)
		if (answer != PROMISE_GIVEN && poll->voters.counts[answer] > 0)
			return true;
	return false;
}

static uint64_t
waiting_since_us(const struct settling *settling)
{
	if (!settling->task.asks_all)
		return settling->started_us;
	return awaits_voters(&settling->poll) ? settling->poll.began_us
					      : settling_now_us(settling);
}

/* Whether the status already says why the operation cannot succeed. */
static bool
is_explained(const struct settling *settling)
{
	const struct quorum_host *host = settling_host(settling);
	const struct poll *poll = &settling->poll;

	return !readiness_is_synced(host->readiness) ||
	       voters_are_mixed(poll->polls->voters) ||
	       voters_usable_count(poll->polls->voters) < poll->voters.needed ||
	       host->members->live_count < poll->all.needed ||
	       (settling_is_lock(settling) &&
		       leases_unknown_ms(settling->settlings->locks->leases) != 0);
}

/* Whether the time since then is too long for an operation. */
static bool
is_late(const struct settling *settling, uint64_t since_us)
{
	return settling_now_us(settling) - since_us >=
	       LATE_AFTER_US + LATE_RTT_COUNT * voters_round_trip_us(
							settling->poll.polls->voters);
}

static void
note_late(const struct settling *settling)
{
	struct stall *stall = &settling->settlings->stalls.by_kind[kind_of(settling)];
	const struct poll *poll = &settling->poll;
	const struct voter_list *list = &poll->polls->voters->list;
	uint64_t now_us = settling_now_us(settling);
	uint64_t since_us = waiting_since_us(settling);

	if (since_us < stall->timely_us)
		since_us = stall->timely_us;
	if (stall->since_us == 0 || now_us - stall->late_us >= REPORT_US)
		*stall = (struct stall){
			.since_us = since_us, .timely_us = stall->timely_us};
	stall->late_us = now_us;
	stall->until_us = now_us + (now_us - settling->explained_us < TIMEOUT_MIN_US
						   ? BRIEF_REPORT_US
						   : REPORT_US);
	stall->key = lease_key_of(settling->task.view.key);
	stall->is_silence &= !has_objection(poll);
	if (!awaits_voters(poll) || poll_is_stale(poll) ||
		now_us - poll->began_us < ROUND_MIN_US)
		return;
	stall->is_silence = !has_objection(poll);
	stall->list = list->id;
	for (size_t i = 0; i < list->count; i++)
		stall->delays[i] = poll_delay_of(poll, list->voters[i].member);
}

void
stalls_on_waiting(struct settling *settling)
{
	if (!counts(settling))
		return;
	if (is_explained(settling))
		settling->explained_us = settling_now_us(settling);
	if (is_late(settling, waiting_since_us(settling)))
		note_late(settling);
}

/* Reads need no disks, writes no TCP, and one key may be contended or large. So a
 * success ends the stall of other operations only once these are no longer late, and
 * that of another kind only if they lacked nothing but responses. */
static void
note_timely(const struct settling *settling)
{
	struct stall *stalls = settling->settlings->stalls.by_kind;
	enum operation_kind kind =
		settling_has_written(settling) ? kind_of(settling) : OPERATION_READ;
	struct stall *own = &stalls[kind];
	uint64_t now_us = settling_now_us(settling);

	if (own->since_us == 0 || own->key == lease_key_of(settling->task.view.key) ||
		(own->is_silence && now_us - own->late_us >= BRIEF_REPORT_US))
		*own = (struct stall){.timely_us = now_us};
	for (size_t i = 0; i < OPERATION_KIND_COUNT; i++)
		if (i == kind || (kind != OPERATION_READ && stalls[i].is_silence))
			stalls[i].until_us = stalls[i].late_us + BRIEF_REPORT_US;
}

/* The wait for its turn counts here, as it does for the client. */
static void
note_timeout(const struct settling *settling)
{
	struct timeouts *series =
		&settling->settlings->stalls.timeouts[kind_of(settling)];
	uint64_t now_us = settling_now_us(settling);

	if (now_us - settling->created_us < TIMEOUT_MIN_US || settling->task.asks_all ||
		is_explained(settling))
		return;
	if (series->since_us == 0 ||
		settling->created_us > series->last_us + SERIES_GAP_US)
		series->since_us = now_us;
	series->last_us = now_us;
}

static bool
keeps_timing_out(const struct timeouts *series, uint64_t now_us)
{
	return series->last_us - series->since_us >= SERIES_US &&
	       now_us - series->last_us < SERIES_US;
}

void
stalls_on_result(struct settling *settling, enum err err)
{
	uint64_t since_us = waiting_since_us(settling);
	/* The client has also waited for its turn, or for the node to get voters. */
	uint64_t asked_us = settling->task.asks_all ? since_us : settling->created_us;

	if (!counts(settling))
		return;
	if (err == ERR_TIMEOUT)
		note_timeout(settling);
	if (err == ERR_TIMEOUT &&
		settling_now_us(settling) - asked_us >= TIMEOUT_MIN_US)
		note_late(settling);
	if (since_us < settling->explained_us)
		since_us = settling->explained_us;
	if (err == ERR_OK && !is_late(settling, since_us))
		note_timely(settling);
}

void
stalls_describe(const struct stalls *stalls, const struct voters *voters,
	struct quorum_view *view)
{
	uint64_t now_us = voters->host->now->mono_us;

	for (size_t kind = 0; kind < OPERATION_KIND_COUNT; kind++) {
		const struct stall *stall = &stalls->by_kind[kind];

		view->is_stalled[kind] =
			(now_us < stall->until_us &&
				stall->late_us - stall->since_us >= STALL_US) ||
			keeps_timing_out(&stalls->timeouts[kind], now_us);
		if (!view->is_stalled[kind] || view->is_stranded ||
			!list_id_equal(stall->list, voters->list.id))
			continue;
		for (size_t i = 0; i < view->voter_count; i++)
			if (stall->delays[i] > view->voters[i].delay)
				view->voters[i].delay = stall->delays[i];
	}
}
