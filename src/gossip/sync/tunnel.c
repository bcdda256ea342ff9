/* SPDX-License-Identifier: MIT */
#include "gossip/sync/tunnel.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/membership/probe.h"
#include "gossip/sync/exchange.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/sync_member.h"
#include "wire/limits.h"

/* How far one leg may be ahead of the other. Records are applied as they arrive, so a
 * larger repair continues in the next exchange. */
#define QUEUE_SIZE_MAX ((size_t)16 * 1024 * 1024)

/* After this time, a direct stream is tried again. */
#define STREAM_RELAY_LIFE_US (600 * SECOND_US)

/* --- choosing the path --- */

struct member *
tunnel_relay(
	const struct members *members, const struct member *member, uint64_t now_us)
{
	const struct sync_member *sync = sync_member_of(member);
	struct member *relay = members_relay(members, member);

	if (relay != NULL || now_us >= sync->stream_relay_until_us)
		return relay;
	relay = members_find(members, sync->stream_relay);
	return relay != NULL && member_can_relay(relay) ? relay : NULL;
}

static bool
can_relay(const struct member *relay, const struct member *member)
{
	return relay != NULL && relay != member && member_can_relay(relay) &&
	       sync_member_of(relay)->has_direct_streams;
}

bool
tunnel_on_blocked(struct exchanges *exchanges, struct member *member, uint64_t now_us)
{
	const struct members *members = exchanges->host.members;
	struct member_walk walk = members_walk(members, exchanges->host.probes->prng);
	struct sync_member *sync = sync_member_edit(member);
	/* A seed probably reaches everyone, unless it has failed to already. */
	const struct member *relay =
		member->fails_streams ? NULL
				      : members_find(members, members->first_synced);

	sync->has_direct_streams = false;
	while (!can_relay(relay, member))
		if ((relay = member_walk_next(&walk)) == NULL)
			return false;
	sync->stream_relay = relay->short_id;
	sync->stream_relay_until_us = now_us + STREAM_RELAY_LIFE_US;
	return true;
}

void
tunnel_on_received(const struct exchange *exchange)
{
	struct member *peer = exchange_peer(exchange);

	if (peer == NULL || exchange->tunnel.is_inside)
		return;
	sync_member_edit(peer)->has_direct_streams = true;
	sync_member_edit(peer)->stream_relay_until_us = 0;
}

void
tunnel_on_failed(const struct exchange *exchange)
{
	const struct tunnel *tunnel = &exchange->tunnel;
	struct member *member = members_find(
		exchange->peer.host->members, exchange->peer.source.member);

	if (tunnel->hop == 0 || tunnel->is_leg || exchange->header_seen ||
		member == NULL || member->via != 0 ||
		sync_member_of(member)->stream_relay != tunnel->hop ||
		sync_member_of(member)->stream_relay_until_us == 0)
		return;
	sync_member_edit(member)->stream_relay_until_us = 0;
	member->fails_streams = true;
}

/* --- opening --- */

static void
set_hop(struct tunnel *tunnel, const struct member *hop)
{
	tunnel->hop = hop->short_id;
	tunnel->hop_address = hop->address;
}

void
tunnel_through(struct exchange *exchange, const struct member *relay)
{
	assert(exchange->outgoing && !exchange->begun);
	set_hop(&exchange->tunnel, relay);
	exchange->tunnel.request = (struct message){
		.type = MESSAGE_RELAY,
		.relay = {.target = exchange->peer.source.member,
			.origin = exchange->peer.host->header->sender},
	};
}

void
tunnel_move(struct exchange *to, struct exchange *from)
{
	assert(!to->tunnel.is_leg);
	to->tunnel = from->tunnel;
	from->tunnel = (struct tunnel){0};
	if (to->tunnel.partner != NULL)
		to->tunnel.partner->tunnel.partner = to;
	if (to->tunnel.hop == 0 || to->tunnel.is_leg)
		return;
	/* The header that has arrived was the relay's. */
	to->opened_to = from->opened_to;
	exchange_go_inside(to, &from->peer.source.address, from->peer.source.member);
}

/* --- relaying --- */

static void
make_leg(struct exchange *leg, struct exchange *partner)
{
	leg->tunnel.is_leg = true;
	leg->tunnel.partner = partner;
	buffer_init(&leg->tunnel.queue, QUEUE_SIZE_MAX);
}

static bool
open_next_leg(
	struct exchanges *exchanges, struct exchange *leg, const struct member *target)
{
	const struct member *sender = exchange_peer(leg);
	const struct member *next = tunnel_relay(
		exchanges->host.members, target, exchanges->host.now->mono_us);
	uint32_t stream = leg->stream;
	struct exchange *onward;

	if (next == NULL || next == sender)
		next = target;
	if (next == sender)
		return false;
	onward = exchanges_start_through(exchanges, next, NULL, &(struct task){0});
	if (onward == NULL)
		return false;
	if (table_find(&exchanges->by_stream, stream) == NULL) {
		exchanges_abort(exchanges, onward->stream);
		return false;
	}
	set_hop(&onward->tunnel, next);
	onward->tunnel.request = leg->tunnel.request;
	onward->tunnel.request.relay.hops++;
	make_leg(leg, onward);
	make_leg(onward, leg);
	return true;
}

bool
tunnel_accept(struct exchanges *exchanges, struct exchange *exchange)
{
	const struct members *members = exchanges->host.members;
	const struct message *request = &exchange->tunnel.request;
	const struct member *target = members_find(members, request->relay.target);
	const struct member *origin =
		members_find_start(members, request->relay.origin);

	assert(exchange->tunnel.is_requested && !exchange->outgoing);
	exchange->tunnel.is_requested = false;
	if (target == NULL || exchange_peer(exchange) == NULL)
		return false;
	if (target != members->self)
		return request->relay.hops < WIRE_RELAY_HOPS_MAX &&
		       open_next_leg(exchanges, exchange, target);
	exchange_go_inside(exchange,
		origin != NULL ? &origin->address : &exchange->peer.source.address, 0);
	exchange_say_header(exchange);
	return true;
}

enum err
tunnel_forward(struct exchange *leg)
{
	struct exchange *partner = leg->tunnel.partner;
	enum err err = partner == NULL ? ERR_OK
				       : buffer_append(&partner->tunnel.queue,
						 buffer_bytes(&leg->in));

	buffer_clear(&leg->in);
	return err;
}

bool
tunnel_say(struct exchange *leg)
{
	struct bytes bytes = buffer_bytes(&leg->tunnel.queue);
	size_t len = bytes.len < PEER_LEN_MAX ? bytes.len : PEER_LEN_MAX;

	if (len == 0 ||
		buffer_append(&leg->peer.buffer, bytes_of(bytes.data, len)) != ERR_OK)
		return false;
	buffer_consume(&leg->tunnel.queue, len);
	return true;
}
