/* SPDX-License-Identifier: MIT */
#include "gossip/sync/calls.h"

#include <assert.h>

#include "base/heap.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/outbox.h"
#include "gossip/sync/busy_seed.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/sync_member.h"
#include "gossip/sync/tunnel.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "base/address.h"

/* How long a connection may take before the peer is called, and how long the peer then
 * has to connect. It has less time if the connection was refused. Round trips are added
 * to each: an encrypted connection takes two, and the call another half. */
#define CALL_AFTER_US (500 * MS_US)
#define CALL_ROUND_TRIP_COUNT 2
#define ANSWER_TIME_US (1 * SECOND_US)
#define REFUSED_TIME_US (700 * MS_US)
#define ANSWER_ROUND_TRIP_COUNT 4

/* An overloaded seed takes its connections in order. A new one would begin at the end
 * of the queue, and leave it a useless handshake. */
#define QUEUED_TIME_US (15 * SECOND_US)

/* More time for an address that is no member's, since its round trip is unknown. */
#define UNKNOWN_TIME_US (4 * SECOND_US)

/* Returns whether this node has opened the stream and it is not connected yet. */
static bool
is_pending(const struct exchange *exchange)
{
	return exchange->outgoing && !exchange->begun;
}

uint64_t
calls_due_us(const struct exchange *exchange)
{
	uint64_t round_trip_us;
	uint64_t from_us;

	if (!is_pending(exchange))
		return DEADLINE_NONE;
	round_trip_us = exchange_round_trip_us(exchange);
	from_us = exchange->called_us != 0 ? exchange->called_us : exchange->opened_us;
	if (from_us < exchange->heard_us)
		from_us = exchange->heard_us;
	if (exchange->called_us == 0 && busy_seed_has_queued(exchange))
		return from_us + QUEUED_TIME_US;
	if (exchange->called_us == 0)
		return from_us + CALL_AFTER_US + CALL_ROUND_TRIP_COUNT * round_trip_us;
	from_us += ANSWER_ROUND_TRIP_COUNT * round_trip_us;
	if (exchange->is_refused)
		return from_us + REFUSED_TIME_US;
	return from_us + ANSWER_TIME_US +
	       (exchange_next_hop(exchange) == NULL ? UNKNOWN_TIME_US : 0);
}

/* The ping measures the round trip as it is now, with whatever waits in queues. */
static void
call(struct exchanges *exchanges, struct exchange *exchange)
{
	const struct member *peer = exchange_next_hop(exchange);
	struct message message = {
		.type = MESSAGE_CALL,
		.answer = {.probe = exchange->stream},
	};

	assert(is_pending(exchange) && exchange->called_us == 0);
	exchange->called_us = exchanges->host.now->mono_us;
	outbox_put(exchanges->host.outbox,
		exchange->tunnel.hop != 0 ? &exchange->tunnel.hop_address
					  : &exchange->peer.source.address,
		&message);
	if (peer != NULL && peer != exchanges->host.members->self)
		probes_start(exchanges->host.probes, PROBE_MEASURE, peer,
			exchange->called_us);
}

bool
calls_on_refused(struct exchanges *exchanges, struct exchange *exchange)
{
	const struct member *peer = exchange_next_hop(exchange);

	/* A peer that has never sent a datagram may not exist, so it is not called. */
	if (!is_pending(exchange) || exchange->is_refused || peer == NULL ||
		peer->heard_us == 0)
		return true;
	exchange->is_refused = true;
	if (exchange->called_us == 0)
		call(exchanges, exchange);
	return false;
}

void
calls_answer(struct exchanges *exchanges, struct member *member, uint32_t number)
{
	struct exchange *exchange =
		exchanges_start_through(exchanges, member, NULL, &(struct task){0});

	if (exchange == NULL)
		return;
	assert(!exchange->begun);
	exchange->outgoing = false;
	exchange->call_number = number;
}

static void
move_task(struct exchange *to, struct exchange *from)
{
	exchange_set_task(to, &from->task);
	from->task = (struct task){0};
}

/* The exchange on the peer's stream takes over the task of the pending one, if it comes
 * from the member that was called. */
bool
calls_take(struct exchanges *exchanges, struct exchange *exchange)
{
	struct exchange *pending =
		table_find(&exchanges->by_stream, exchange->call_number);

	assert(exchange->begun && exchange->call_number != 0);
	exchange->call_number = 0;
	if (pending == NULL || !is_pending(pending) || pending->called_us == 0 ||
		exchange->stream_sync != NULL || exchange->transfer != NULL ||
		exchange->tunnel.is_inside ||
		(pending->peer.source.member != 0 &&
			exchange_next_hop(pending) != exchange_next_hop(exchange)))
		return false;
	move_task(exchange, pending);
	tunnel_move(exchange, pending);
	exchanges_abort(exchanges, pending->stream);
	exchange->outgoing = true;
	exchange_say_first(exchange);
	return true;
}

/* Returns whether the stream may have gone to an address that the member has left. */
static bool
may_have_moved(const struct exchange *exchange, const struct member *peer)
{
	return !address_equal(&exchange->peer.source.address, &peer->address) ||
	       peer->compared_us >= exchange->opened_us;
}

/* Returns whether the failure shows that streams are blocked. It does not if the member
 * may be dead, was silent, has started again or has moved, or if the link may only be
 * congested: then datagrams are late too, or some stream gets through. */
static bool
is_blocked(const struct exchange *exchange, const struct member *peer)
{
	const struct exchange_host *host = exchange->peer.host;
	const struct sync_member *sync = sync_member_of(peer);

	if (mass_join_is_on(host->members, host->now->mono_us) ||
		may_have_moved(exchange, peer))
		return false;
	return peer->state == MEMBER_ALIVE && peer->back_us < exchange->opened_us &&
	       peer->start == exchange->opened_to &&
	       sync->answered_us >= exchange->called_us &&
	       sync->streamed_us <= exchange->opened_us &&
	       (exchange->heard_us == 0 || exchange->is_refused);
}

/* A direct stream to the member has failed. Returns its relay, if it has one now. */
static const struct member *
find_relay(struct exchanges *exchanges, const struct exchange *exchange,
	struct member *member)
{
	uint64_t now_us = exchanges->host.now->mono_us;

	if (member->via == 0 && is_blocked(exchange, member) &&
		!tunnel_on_blocked(exchanges, member, now_us))
		member->fails_streams = true;
	if (member->state == MEMBER_ALIVE && member->heard_us < exchange->opened_us)
		(void)probes_find(exchanges->host.probes, member,
			now_us - exchange->opened_us, now_us);
	return tunnel_relay(exchanges->host.members, member, now_us);
}

void
calls_continue(struct exchanges *exchanges, struct exchange *exchange)
{
	struct member *peer = exchange_next_hop(exchange);
	const struct member *relay = NULL;
	uint32_t stream = exchange->stream;
	struct exchange *again = NULL;

	assert(is_pending(exchange));
	if (exchange->called_us == 0) {
		call(exchanges, exchange);
		return;
	}
	if (peer != NULL && exchange->tunnel.hop == 0)
		relay = find_relay(exchanges, exchange, peer);
	tunnel_on_failed(exchange);
	if (relay != NULL)
		again = exchanges_start_through(
			exchanges, peer, relay, &(struct task){0});
	/* Making room for that may have ended this one. */
	if (table_find(&exchanges->by_stream, stream) == NULL) {
		if (again != NULL)
			exchanges_abort(exchanges, again->stream);
		return;
	}
	if (again != NULL)
		move_task(again, exchange);
	exchanges_abort(exchanges, stream);
}
