/* SPDX-License-Identifier: MIT */
#include "gossip/sync/pull.h"

#include <stddef.h>

#include "base/now.h"
#include "base/table.h"
#include "gossip/broadcast/merge.h"
#include "gossip/membership/members.h"
#include "gossip/state/store.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/sync/sync_member.h"
#include "gossip/sync/tunnel.h"
#include "gossip/types.h"

/* The first sketch is enough for the writes that are on their way in a busy cluster. */
#define SYMBOL_COUNT 64

/* Whole states also differ in what expires, and in the deletes that a node has missed.
 * So their first sketch grows with the state, as far as TCP's initial window allows. */
#define MORE_SYMBOLS_MAX 960

#define RETRY_US (250 * MS_US)
#define SILENCE_US (1 * SECOND_US)

static const struct exchange *
find_running(const struct exchanges *exchanges, const struct member *member)
{
	const struct exchange *exchange;
	size_t cursor = 0;

	while ((exchange = table_next(&exchanges->by_stream, &cursor)) != NULL)
		if (exchange->task.is_exact && !exchange_peer_is_done(exchange) &&
			exchange->peer.source.member == member->short_id)
			return exchange;
	return NULL;
}

/* After a partition or a power cut, TCP takes long to recover or to give up. */
static bool
is_broken(const struct exchange *exchange, const struct member *member)
{
	return exchange->header_seen &&
	       (exchange->peer.source.start != member->start ||
		       member->back_us > exchange->heard_us + SILENCE_US +
						 2 * exchange_round_trip_us(exchange));
}

static struct task
task_for(const struct store *store, bool wants_tombstones)
{
	struct task task = {.symbol_count = SYMBOL_COUNT, .is_exact = true};
	size_t more = (store->live_count[SPACE_KEYS] + store->tombstones.count) / 2;

	task.is_whole = wants_tombstones;
	if (task.is_whole)
		task.symbol_count += more < MORE_SYMBOLS_MAX ? more : MORE_SYMBOLS_MAX;
	return task;
}

static void
start(struct exchanges *exchanges, struct member *member, bool wants_tombstones)
{
	const struct task task = task_for(exchanges->host.store, wants_tombstones);
	uint64_t now_us = exchanges->host.now->mono_us;
	const struct member *relay =
		tunnel_relay(exchanges->host.members, member, now_us);

	/* exchanges_start() only recognizes live members, and this one may be leaving.
	 */
	if (exchanges_start_through(exchanges, member, relay, &task) != NULL)
		sync_member_edit(member)->pull_us = now_us;
}

enum pull_state
pull_since(struct exchanges *exchanges, struct member *member, uint64_t since_us,
	bool wants_tombstones)
{
	const struct sync_member *sync = sync_member_of(member);
	uint64_t now_us = exchanges->host.now->mono_us;
	const struct exchange *running;
	bool has_failed;

	if (member == exchanges->host.members->self ||
		(wants_tombstones ? sync->pulled_all_us : sync->pulled_us) > since_us)
		return PULL_DONE;
	running = find_running(exchanges, member);
	if (running != NULL && !is_broken(running, member) && member->no_streams)
		return PULL_FAILED;
	if (running != NULL && !is_broken(running, member))
		return running->header_seen && exchange_is_moving(running) &&
				       member->state != MEMBER_SUSPECT &&
				       member->state != MEMBER_DEAD
			       ? PULL_WORKING
			       : PULL_WAITING;
	if (running != NULL)
		exchanges_abort(exchanges, running->stream);
	has_failed = sync->pull_us > since_us && sync->pull_us > sync->pulled_us;
	/* A caller that gives up at once must still find out when streams work again.
	 */
	if ((now_us > since_us || member->no_streams) &&
		(!has_failed || now_us - sync->pull_us >= RETRY_US))
		start(exchanges, member, wants_tombstones);
	return has_failed || member->no_streams ? PULL_FAILED : PULL_WAITING;
}

void
pull_on_exchange(struct member *member, const struct exchange *exchange)
{
	struct sync_member *sync = sync_member_edit(member);

	if (!exchange->task.is_exact ||
		exchange->peer.host->merge->rejected_keys != exchange->rejected_before)
		return;
	sync->pulled_us = exchange->opened_us;
	if (exchange->stream_sync->lists || exchange->task.is_whole)
		sync->pulled_all_us = exchange->opened_us;
}
