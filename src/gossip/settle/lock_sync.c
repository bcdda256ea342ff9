/* SPDX-License-Identifier: MIT */
#include "gossip/settle/lock_sync.h"

#include <stdbool.h>
#include <stdint.h>

#include "base/backoff.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/settling_parts.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/message.h"

/* A lock that waits for the state of the voters blocks everybody else. After this long,
 * plus some round trips, it is released until the state has arrived. The limit doubles
 * each time, for links on which every pull is slow. */
#define SYNC_FIRST_US (1500 * MS_US)
#define SYNC_RTT_COUNT 8
#define SYNC_MAX_US (30 * SECOND_US)

void
lock_sync_begin(struct settling *settling)
{
	struct poll *poll = &settling->poll;

	poll_stop(poll);
	if (settling->task.token != 0) {
		settling_finish(settling, ERR_OK);
		return;
	}
	poll->asks_all = false;
	settling->stage = STAGE_SYNCING;
	settling->result.is_syncing = true;
	poll_begin(poll, SETTLE_COMPARE, settling->after, 0);
}

static bool
is_sync_overdue(const struct settling *settling)
{
	const struct poll *poll = &settling->poll;
	uint64_t rtt_us = poll->began_us - settling->asked_us;
	uint64_t measured_us = voters_round_trip_us(poll->polls->voters);

	/* On a lossy link, that round has taken many round trips. */
	if (measured_us != 0 && rtt_us > 2 * measured_us)
		rtt_us = 2 * measured_us;
	return settling->task.version.stamp == 0 &&
	       settling_now_us(settling) - poll->began_us >=
		       backoff_us(SYNC_FIRST_US + SYNC_RTT_COUNT * rtt_us, SYNC_MAX_US,
			       settling->catch_up_count);
}

static void
catch_up(struct settling *settling)
{
	settling_withdraw(settling);
	settling->result.version = (struct version){0};
	settling->stage = STAGE_CATCHING_UP;
	settling->catch_up_count++;
	poll_begin(&settling->poll, SETTLE_COMPARE, settling_here(settling), 0);
}

void
lock_sync_on_released(struct settling *settling)
{
	struct poll *poll = &settling->poll;

	poll_catch_up(poll);
	if (!poll_has_quorum(poll, GIVEN) && !poll_is_stale(poll))
		return;
	poll->asks_all = settling->task.asks_all;
	settling->result.is_syncing = false;
	settling_begin_attempt(settling);
}

void
lock_sync_on_held(struct settling *settling)
{
	struct poll *poll = &settling->poll;
	struct lock_view lock =
		locks_look(settling->settlings->locks, settling->task.view.key);

	poll_catch_up(poll);
	if (lock.state != LOCK_HELD || lock.version.hash != settling->after.hash)
		settling_finish(settling, ERR_TIMEOUT);
	else if (poll_has_quorum(poll, GIVEN))
		settling_finish(settling, ERR_OK);
	else if (poll_is_stale(poll))
		lock_sync_begin(settling);
	else if (is_sync_overdue(settling))
		catch_up(settling);
}
