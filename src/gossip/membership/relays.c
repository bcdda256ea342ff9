/* SPDX-License-Identifier: MIT */
#include "gossip/membership/relays.h"

#include "base/address.h"
#include "base/backoff.h"
#include "base/now.h"
#include "gossip/membership/health.h"
#include "gossip/membership/probe_time.h"
#include "gossip/outputs.h"
#include "gossip/types.h"
#include "wire/limits.h"

/* How many members are probed for each new path, and for each round while paths are
 * broken. Members that have responded or been probed recently are skipped. */
#define SEARCH_COUNT 16
#define SEARCH_AGAIN_US (5 * SECOND_US)

#define RETRY_FIRST_US (500 * MS_US)
#define RETRY_MAX_US (60 * SECOND_US)

/* Packet loss can make one trial fail, so a relay is only established, and logged,
 * after the second. It then stays until several direct pings in a row succeed. */
#define ESTABLISHED_FAILURE_COUNT 2
#define RECOVERED_ACK_COUNT 4

static void
index_members(struct relays *relays)
{
	const struct members *members = relays->members;

	relays->version = members->version;
	table_fini(&relays->by_address);
	table_init(&relays->by_address);
	for (size_t i = 0; i < members->count; i++) {
		struct member *member = members->sorted[i];

		if (member->via != 0)
			table_put(&relays->by_address, address_hash(&member->address),
				member);
	}
	/* A new member may have the address of one that is gone. */
	for (size_t i = 0; i < members->live_count; i++) {
		struct member *member = members->live[i];
		uint64_t hash = address_hash(&member->address);

		if (member->via != 0)
			table_put(&relays->by_address, hash, member);
		else if (table_find(&relays->by_address, hash) != NULL)
			table_remove(&relays->by_address, hash);
	}
}

static struct route
find_route(void *context, const struct address *to)
{
	struct relays *relays = context;
	const struct member *member;

	if (relays->members->indirect_count == 0)
		return route_direct(to);
	if (relays->version != relays->members->version)
		index_members(relays);
	member = table_find(&relays->by_address, address_hash(to));
	return member != NULL && address_equal(&member->address, to)
		       ? members_route(relays->members, member)
		       : route_direct(to);
}

void
relays_init(struct relays *relays, struct probes *probes, struct outputs *outputs)
{
	*relays = (struct relays){
		.members = probes->members,
		.probes = probes,
		.outbox = probes->outbox,
		.outputs = outputs,
	};
	table_init(&relays->by_address);
	relays->outbox->find_route = find_route;
	relays->outbox->route_context = relays;
}

void
relays_fini(struct relays *relays)
{
	table_fini(&relays->by_address);
}

/* --- finding paths --- */

static void
adopt(struct relays *relays, struct member *member, uint64_t relay, uint64_t now_us)
{
	if (member->via == 0) {
		member->direct_failures = 0;
		member->direct_retry_us = now_us + RETRY_FIRST_US;
	}
	member_set_via(relays->members, member, relay);
	relays->members->last_relay = relay;
}

static bool
has_working_relay(const struct relays *relays, const struct member *member)
{
	const struct member *relay = members_relay(relays->members, member);

	return relay != NULL && relay->state == MEMBER_ALIVE;
}

/* Probes members whose relay has failed and, unless `only_broken`, members that have
 * not responded directly of late. */
static void
search(struct relays *relays, bool only_broken, uint64_t now_us)
{
	struct member_walk walk = members_walk(relays->members, relays->probes->prng);
	const struct member *member;
	size_t left = SEARCH_COUNT;

	while (left > 0 && (member = member_walk_next(&walk)) != NULL) {
		bool is_doubtful =
			member->via != 0
				? !has_working_relay(relays, member)
				: !only_broken && (member->direct_us == 0 ||
							  now_us - member->direct_us >
								  SEARCH_AGAIN_US);

		left -= is_doubtful &&
			probes_find(relays->probes, member, SEARCH_AGAIN_US, now_us);
	}
}

static bool
can_relay(const struct member *relay, const struct member *member)
{
	return relay != member && member_can_relay(relay);
}

void
relays_on_reached(struct relays *relays, struct member *member,
	const struct member *relay, uint64_t now_us)
{
	if (can_relay(relay, member) && member->via != relay->short_id)
		probes_try_direct(relays->probes, member, relay, now_us);
}

void
relays_on_direct_ack(struct relays *relays, struct member *member, uint64_t now_us)
{
	member->direct_us = now_us;
	if (member->via == 0)
		return;
	if (member->direct_failures >= ESTABLISHED_FAILURE_COUNT) {
		if (++member->direct_acks < RECOVERED_ACK_COUNT) {
			probes_try_direct(relays->probes, member, NULL, now_us);
			return;
		}
		outputs_notice(relays->outputs, NOTICE_MEMBER_DIRECT, member->name,
			&member->address);
	}
	member_set_via(relays->members, member, 0);
}

void
relays_on_direct_ping(struct relays *relays, struct member *member, uint64_t now_us)
{
	if (member->via != 0)
		probes_try_direct(relays->probes, member, NULL, now_us);
}

void
relays_on_failed(
	struct relays *relays, const struct probe_failure *failure, uint64_t now_us)
{
	struct member *member = members_find(relays->members, failure->target);

	if (member == NULL || member->direct_us > failure->sent_us)
		return;
	if (failure->relayed_count != 0) {
		adopt(relays, member, failure->relay, now_us);
		/* This shows the member the path back. */
		probes_start(relays->probes, PROBE_MEASURE, member, now_us);
	}
	if (member->via == 0)
		return;
	member->direct_acks = 0;
	if (++member->direct_failures == ESTABLISHED_FAILURE_COUNT)
		outputs_notice(relays->outputs, NOTICE_MEMBER_INDIRECT, member->name,
			&member->address);
	/* A relay that mostly works rules out that this node just loses packets. */
	if (2 * failure->relayed_count > relays->probes->settings->probe_attempts) {
		health_improve(&relays->probes->health);
		search(relays, false, now_us);
	}
}

void
relays_on_round(struct relays *relays, uint64_t now_us)
{
	const struct members *members = relays->members;
	struct member *next = NULL;

	if (members->indirect_count == 0)
		return;
	search(relays, true, now_us);
	for (size_t i = 0; i < members->live_count; i++) {
		struct member *member = members->live[i];

		if (member->via != 0 && member->direct_retry_us <= now_us &&
			(next == NULL ||
				member->direct_failures < next->direct_failures))
			next = member;
	}
	if (next == NULL)
		return;
	next->direct_retry_us = now_us + backoff_us(RETRY_FIRST_US, RETRY_MAX_US,
						 UINT64_C(2) * next->direct_failures);
	probes_try_direct(relays->probes, next, NULL, now_us);
}

/* --- forwarding --- */

/* The sender may lie, or the datagram may be older than the return of the direct path.
 * So a path that has worked is only replaced after a trial. */
static void
learn_way_back(struct relays *relays, struct member *origin,
	const struct member *sender, uint64_t now_us)
{
	if (!can_relay(sender, origin) || origin->via == sender->short_id)
		return;
	if (origin->via != 0) {
		adopt(relays, origin, sender->short_id, now_us);
	} else if (origin->direct_us == 0) {
		adopt(relays, origin, sender->short_id, now_us);
		probes_try_direct(relays->probes, origin, NULL, now_us);
	} else if (now_us - origin->direct_us >
		   probes_verify_time_us(relays->probes, origin, now_us)) {
		probes_try_direct(relays->probes, origin, sender, now_us);
	}
}

static void
forward(struct relays *relays, const struct member *sender,
	const struct message *message)
{
	const struct member *target =
		members_find(relays->members, message->relay.target);
	const struct member *next;
	struct message onward = *message;

	if (target == NULL || message->relay.hops == WIRE_RELAY_HOPS_MAX)
		return;
	next = members_relay(relays->members, target);
	if (next == NULL || next == sender)
		next = target;
	if (next == sender)
		return;

	struct route route = route_direct(&next->address);

	onward.relay.hops++;
	(void)outbox_put_via(relays->outbox, &route, &onward);
}

struct member *
relays_receive(struct relays *relays, const struct member *sender,
	const struct message *message, uint64_t now_us)
{
	const struct member *self = relays->members->self;
	struct member *origin =
		members_find_start(relays->members, message->relay.origin);
	bool is_for_self = message->relay.target == self->short_id;

	if (origin == self)
		return NULL;
	/* A forwarder keeps a path that it has, which avoids loops. */
	if (origin != NULL && !message->relay.is_trial &&
		(is_for_self || !has_working_relay(relays, origin)))
		learn_way_back(relays, origin, sender, now_us);
	if (is_for_self)
		return origin;
	forward(relays, sender, message);
	return NULL;
}
