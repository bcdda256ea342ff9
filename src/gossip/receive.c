/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include <assert.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"
#include "gossip/broadcast/broadcast_member.h"
#include "gossip/broadcast/demand.h"
#include "gossip/broadcast/missing.h"
#include "gossip/broadcast/source.h"
#include "gossip/broadcast/stripes.h"
#include "gossip/membership/death_review.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/loss.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/membership/relays.h"
#include "gossip/membership/routes.h"
#include "gossip/node.h"
#include "gossip/settle/voters.h"
#include "gossip/state/key.h"
#include "gossip/sync/calls.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/seeds.h"
#include "gossip/sync/sync_member.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/message.h"
#include "wire/record.h"

/* --- what each message is for --- */

/* A message's sender as far as this node knows it. */
struct arrival {
	const struct address *from;
	uint64_t start;        /* the sender in the header */
	uint64_t sender;       /* short id, 0 when unknown */
	struct member *member; /* NULL when unknown */
	struct route back;     /* the path by which it came */
};

static bool
is_relayed(const struct arrival *arrival)
{
	return arrival->back.target != 0;
}

/* Whether the sender is sent what it only asks for, see demand.h. */
static bool
may_ask(const struct node *node, const struct arrival *arrival)
{
	return !demand_is_spent(
		&node->plumtree.demand, arrival->member, node->now.mono_us);
}

/* A member tells its state with a ping or an answer. When it was declared dead it is
 * told so, which it then refutes. */
static void
on_state(struct node *node, const struct arrival *arrival,
	const struct state_summary *state, const struct probe_answer *answer)
{
	if (state->synced)
		own_writes_on_contact(&node->own_writes, node->members.self->short_id);
	if (arrival->member->told_dead && may_ask(node, arrival))
		self_send_member(&node->self, arrival->member, arrival->from);
	anti_entropy_on_state(
		&node->anti_entropy, arrival->member, state, answer, node->now);
	first_sync_on_state(&node->first_sync, arrival->member);
}

/* When many restart, the sender may still have this node's former instance, and would
 * not count the ACK. */
static bool
may_be_mistaken(const struct node *node, const struct arrival *arrival)
{
	return node->join.seeds.is_restored &&
	       mass_join_is_on(&node->members, node->now.mono_us) &&
	       (arrival->member == NULL ||
		       !sync_member_of(arrival->member)->agreement_known);
}

static void
on_ping(struct node *node, const struct arrival *arrival, const struct message *message)
{
	hlc_observe(&node->hlc, message->ping.state.stamp);
	/* Of two that leave together, neither may rely on the other's confirmation. */
	if ((node->self.is_leaving && arrival->member != NULL &&
		    arrival->member->state == MEMBER_LEFT) ||
		may_be_mistaken(node, arrival))
		self_send_member(&node->self, node->members.self, arrival->from);
	probes_answer(
		&node->probes, &arrival->back, arrival->member, message, node->now);
	if (arrival->member == NULL) {
		completion_on_state(&node->exchanges, NULL, &message->ping.state);
		seeds_on_stranger(&node->join.seeds, arrival->from);
		return;
	}
	node->asked_us = node->now.mono_us;
	if (!is_relayed(arrival))
		relays_on_direct_ping(
			&node->relays, arrival->member, node->now.mono_us);
	/* A newcomer's pings to its other seeds may arrive after its record. */
	if (message->ping.state.record_count > 1)
		roster_admit(&node->roster, arrival->member);
	on_state(node, arrival, &message->ping.state, NULL);
	if (probes_show_other_list(&node->probes, message->ping.probe))
		voters_compare(&node->quorum.voters, arrival->member);
}

/* An answer that waited, as while this node was stopped, tells an old time. */
#define FRESH_US (1 * SECOND_US)

/* Until so long after the start the clock of a single member is not trusted. */
#define ONE_CLOCK_US (5 * SECOND_US)

static void
learn_clock(struct node *node, const struct member *member, uint64_t wall_ms,
	uint64_t elapsed_us)
{
	assert(member != node->members.self);
	if (elapsed_us > FRESH_US)
		return;
	clock_skew_hear(&node->clock_skew, member->short_id,
		wall_ms + member->rtt_us / 2 / MS_US, node->now);
	/* The first member that is heard may be the one whose clock is wrong. */
	if (node->clock_skew.count == 1 &&
		node->now.mono_us - node->first_sync.start_us < ONE_CLOCK_US)
		return;
	if (clock_skew_judge(&node->clock_skew, node->now))
		outputs_notice_count(&node->outputs,
			node->clock_skew.is_off ? NOTICE_CLOCK_OFF : NOTICE_CLOCK_WELL,
			"", NULL,
			(uint64_t)llabs(
				clock_skew_offset_ms(&node->clock_skew, node->now)));
}

/* How often the others are asked where they see this node at most. */
#define WITNESS_INTERVAL_US (2 * SECOND_US)

static void
ask_witnesses(struct node *node)
{
	size_t others = members_other_live_count(&node->members);
	uint64_t now_us = node->now.mono_us;

	if (now_us < node->own_address.ask_at_us)
		return;
	node->own_address.ask_at_us = now_us + WITNESS_INTERVAL_US;
	for (size_t i = 1; i < WITNESS_COUNT_MAX && i <= others; i++) {
		size_t distance = 1 + (size_t)prng_below(&node->prng, others);

		probes_start(&node->probes, PROBE_MEASURE,
			members_after_self(&node->members, distance), now_us);
	}
}

/* When a member sees this node at a new address, others are asked where they see it. */
static void
learn_address(
	struct node *node, const struct arrival *arrival, const struct address *seen)
{
	struct own_address *own = &node->own_address;
	size_t others = members_other_live_count(&node->members);

	/* Members that are gone have no say. */
	if (others != 0 && own->witness_count > others)
		own->witness_count = others;
	if (own_address_on_seen(own, arrival->start, seen))
		self_move(&node->self, own->told, node->now);
	else if (own_address_is_in_doubt(own))
		ask_witnesses(node);
}

static void
on_ack(struct node *node, const struct arrival *arrival, const struct message *message)
{
	struct probe_answer answer;
	struct member *member = arrival->member;
	bool is_answer = probes_on_ack(&node->probes, arrival->sender,
		is_relayed(arrival) ? NULL : arrival->from, message->ping.probe,
		node->now, &answer);
	const struct state_summary *state =
		message->ping.agrees ? &answer.said : &message->ping.state;
	const struct address *seen =
		message->ping.agrees ? &node->own_address.told[0] : &message->ping.seen;
	enum probe_on_ack action =
		is_answer ? probe_rules(answer.kind)->on_ack : ACK_PLAIN;

	if (is_answer)
		loss_on_answer(&node->loss, &answer, true);
	if (action == ACK_SCORE)
		return;
	if (!message->ping.agrees)
		hlc_observe(&node->hlc, state->stamp);
	if (is_answer && !is_relayed(arrival))
		learn_address(node, arrival, seen);
	if (is_answer)
		completion_on_state(&node->exchanges, NULL, state);
	if (action == ACK_SEED)
		seeds_on_answer(&node->join.seeds, &answer.address, arrival->start);
	/* Somebody who was known may have started again. */
	else if (member == NULL)
		seeds_on_stranger(&node->join.seeds, arrival->from);
	if (!is_answer)
		return;
	if (answer.is_repeated)
		plumtree_on_loss(&node->plumtree, node->now.mono_us);
	if (member != NULL)
		roster_on_heard(&node->roster, member, node->now);
	if (member != NULL && !is_relayed(arrival) &&
		address_equal(arrival->from, &member->address))
		relays_on_direct_ack(&node->relays, member, node->now.mono_us);
	if (answer.is_elsewhere && answer.member != NULL)
		routes_compare(&node->probes, answer.member, node->now.mono_us);
	if (action == ACK_LEAVE)
		self_on_confirmed(&node->self, arrival->sender);
	if (member == NULL || action == ACK_FORWARD)
		return;
	learn_clock(node, member, message->ping.wall_ms, answer.elapsed_us);
	on_state(node, arrival, state, &answer);
}

/* A member that is taken for dead may only have a lossy link. Without relays, it would
 * declare healthy members dead in turn. */
static void
on_ping_req(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	if (may_ask(node, arrival))
		probes_relay(&node->probes, arrival->member, arrival->from, message,
			node->now.mono_us);
}

static void
on_answer(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	struct probe_answer answer;

	if (!probes_on_answer(&node->probes, arrival->sender, message, &answer) ||
		answer.member == NULL)
		return;
	if (answer.reached) {
		loss_on_answer(&node->loss, &answer, false);
		roster_on_heard(&node->roster, answer.member, node->now);
		relays_on_reached(&node->relays, answer.member, arrival->member,
			node->now.mono_us);
	} else if (probe_rules(answer.kind)->helpers == ASK_VERIFIERS &&
		   answer.sent_us >= answer.member->heard_us) {
		roster_on_confirmed(
			&node->roster, answer.member, arrival->sender, node->now);
	}
}

static void
on_suspect(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	roster_on_suspect(&node->roster, message, arrival->from, node->now);
}

/* When a stranger sends a member record, no neighbour has it yet. */
static bool
is_introduced(const struct arrival *arrival, const struct record_view *view)
{
	bool known = arrival->member != NULL && member_is_live(arrival->member);

	return !known && view->kind == RECORD_MEMBER;
}

static bool
is_about_self(const struct node *node, const struct record_view *view)
{
	return view->kind == RECORD_MEMBER &&
	       short_id_of(view->key.data) == node->members.self->short_id;
}

static struct source
source_of(const struct arrival *arrival, const struct message *message)
{
	return (struct source){
		.member = arrival->sender,
		.start = arrival->start,
		.address = *arrival->from,
		.hops = message->record.hops,
		.course = message->record.course,
		.pass_on = true,
	};
}

static void
on_record(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	const struct record_view *view = &message->record.view;
	struct source source = source_of(arrival, message);
	uint64_t hash = store_hash(&node->store, view);
	enum store_result result;

	source.streamed = is_introduced(arrival, view);
	result = merge_record(&node->merge, view, hash, &source, node->now);
	/* The sender takes this node for dead, so it is not told of the answer
	 * otherwise. */
	if (result == STORE_APPLIED && is_about_self(node, view))
		self_send_member(&node->self, node->members.self, arrival->from);
	if (result == STORE_OBSOLETE && may_ask(node, arrival))
		datagram_sync_correct(&node->datagram_sync, arrival->from, view);
	if (result == STORE_REFUSED)
		missing_end(&node->plumtree.missing, hash);
	else if (source.course == COURSE_STRIPE)
		plumtree_on_striped(
			&node->plumtree, arrival->sender, hash, node->now.mono_us);
	else
		plumtree_on_record(&node->plumtree, &source, hash,
			result != STORE_KNOWN, node->now.mono_us);
	if (result == STORE_KNOWN)
		mongering_on_known(&node->mongering, arrival->from, hash);
}

/* A record that is being fetched needs no GRAFT. */
static void
note_holder(struct node *node, uint64_t member, const struct hash_list *hashes)
{
	for (size_t i = 0; i < hashes->count; i++)
		if (fetches_note_holder(&node->fetches, hash_at(hashes, i), member))
			missing_end(&node->plumtree.missing, hash_at(hashes, i));
}

static void
on_ihave(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	plumtree_on_ihave(&node->plumtree, arrival->sender, message, node->now.mono_us);
	note_holder(node, arrival->sender, &message->hashes);
	mongering_on_ihave(&node->mongering, message);
}

static void
on_large(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	for (size_t i = 0; i < message->hashes.count; i++) {
		uint64_t hash = hash_at(&message->hashes, i);

		plumtree_on_large(&node->plumtree, arrival->sender, hash);
		fetches_add(&node->fetches, hash, arrival->sender, node->now.mono_us);
	}
}

static void
on_interest(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	for (size_t i = 0; i < message->hashes.count && !node->uploads.is_full; i++)
		if (store_find_hash(&node->store, hash_at(&message->hashes, i)) != NULL)
			outbox_put_hash(&node->outbox, arrival->from, MESSAGE_LARGE,
				hash_at(&message->hashes, i));
}

static void
on_graft(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	plumtree_on_graft(&node->plumtree, arrival->member, message, node->now.mono_us);
}

static void
on_prune(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	(void)message;
	plumtree_on_prune(&node->plumtree, arrival->sender);
}

static void
on_relieve(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	(void)message;
	assert(arrival->member != NULL);
	broadcast_member_edit(arrival->member)->relieved_until_us =
		node->now.mono_us + RELIEVED_US;
}

static void
on_pull(struct node *node, const struct arrival *arrival, const struct message *message)
{
	(void)message;
	mongering_tell(&node->mongering, arrival->from);
}

static void
on_sketch(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	anti_entropy_on_sketch(
		&node->anti_entropy, arrival->member, message, node->now);
}

static void
on_want(struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	datagram_sync_on_want(&node->datagram_sync, arrival->from, message);
}

static void
on_offer(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->sender != 0);
	for (size_t i = 0; i < message->hashes.count; i++) {
		uint64_t hash = hash_at(&message->hashes, i);

		/* It will not come by itself, so there is nothing to wait for. */
		if (store_find_hash(&node->store, hash) == NULL)
			missing_add(&node->plumtree.missing, hash, arrival->sender,
				node->now.mono_us, 0);
	}
	note_holder(node, arrival->sender, &message->hashes);
}

static void
on_give(struct node *node, const struct arrival *arrival, const struct message *message)
{
	const struct record_view *view = &message->record.view;
	struct source source = source_of(arrival, message);

	if (death_review_ignores(&node->store, view))
		return;
	source.streamed = true;
	if (merge_record(&node->merge, view, store_hash(&node->store, view), &source,
		    node->now) == STORE_OBSOLETE &&
		may_ask(node, arrival))
		datagram_sync_correct(&node->datagram_sync, arrival->from, view);
}

static void
on_call(struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	calls_answer(&node->exchanges, arrival->member, message->answer.probe);
}

static void
on_quorum(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	if (message->type == MESSAGE_VOTE || message->type == MESSAGE_CHANGED)
		arrival->member->voted_us = node->now.mono_us;
	if (message->type == MESSAGE_PROPOSE &&
		key_check(message->settle.key) != ERR_OK)
		node->drops.counts[DROP_RECORD]++;
	else
		quorum_receive(&node->quorum, arrival->member, message);
}

static void
on_reach(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	reach_answer(&node->reach, arrival->member, message);
}

static void
on_reached(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	assert(arrival->member != NULL);
	reach_take(&node->reach, arrival->member, message, node->now.mono_us);
}

static void
on_farthest(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	(void)arrival;
	members_note_round_trip(&node->members, message->farthest.rtt_ms * MS_US,
		message->farthest.age_ms * MS_US, node->now.mono_us);
}

static void receive_messages(
	struct node *node, struct arrival arrival, struct reader *reader);

/* Relayed messages count as if they had come from the address of their origin. */
static void
on_relay(
	struct node *node, const struct arrival *arrival, const struct message *message)
{
	struct reader reader = reader_of(message->relay.messages);
	struct member *origin;

	if (is_relayed(arrival)) {
		node->drops.counts[DROP_MALFORMED]++;
		return;
	}
	origin = relays_receive(
		&node->relays, arrival->member, message, node->now.mono_us);
	if (origin == NULL)
		return;

	struct address from = origin->address;

	if (origin->announced_features < WIRE_FEATURES_MIN) {
		drop_count_stray(&node->drops, DROP_VERSION, &from, node->now);
		return;
	}
	roster_on_heard(&node->roster, origin, node->now);
	receive_messages(node,
		(struct arrival){.from = &from,
			.start = origin->start,
			.sender = origin->short_id,
			.member = origin,
			.back = {.next = *arrival->from,
				.target = origin->short_id,
				.is_trial = message->relay.is_trial}},
		&reader);
}

/* From whom a message counts. */
enum sender {
	ANYBODY,
	/* A member at an address that it has proved, even if it is dead or has left. */
	KNOWN_MEMBER,
	/* A live member, at an address that it has proved. */
	MEMBER,
	/* Such a member, while it does not ask for too much: what follows may be many
	 * times as large as the message. */
	MODEST_MEMBER,
};

/* What may stand in a datagram, and who takes it. */
static const struct {
	void (*take)(struct node *node, const struct arrival *arrival,
		const struct message *message);
	enum sender from;
} handlers[MESSAGE_TYPE_COUNT] = {
	[MESSAGE_PING] = {on_ping, ANYBODY},
	[MESSAGE_ACK] = {on_ack, ANYBODY},
	[MESSAGE_PING_REQ] = {on_ping_req, KNOWN_MEMBER},
	[MESSAGE_NACK] = {on_answer, MEMBER},
	[MESSAGE_RELAYED_ACK] = {on_answer, MEMBER},
	[MESSAGE_SUSPECT] = {on_suspect, MODEST_MEMBER},
	[MESSAGE_RECORD] = {on_record, ANYBODY},
	[MESSAGE_IHAVE] = {on_ihave, MODEST_MEMBER},
	[MESSAGE_GRAFT] = {on_graft, MODEST_MEMBER},
	[MESSAGE_PRUNE] = {on_prune, MEMBER},
	[MESSAGE_RELIEVE] = {on_relieve, MEMBER},
	[MESSAGE_PULL] = {on_pull, MODEST_MEMBER},
	[MESSAGE_SKETCH] = {on_sketch, MODEST_MEMBER},
	[MESSAGE_WANT] = {on_want, MODEST_MEMBER},
	[MESSAGE_OFFER] = {on_offer, MODEST_MEMBER},
	[MESSAGE_GIVE] = {on_give, MEMBER},
	[MESSAGE_LARGE] = {on_large, MODEST_MEMBER},
	[MESSAGE_CALL] = {on_call, MEMBER},
	[MESSAGE_REACH] = {on_reach, MEMBER},
	[MESSAGE_REACHED] = {on_reached, MEMBER},
	[MESSAGE_PROPOSE] = {on_quorum, KNOWN_MEMBER},
	[MESSAGE_VOTE] = {on_quorum, KNOWN_MEMBER},
	[MESSAGE_VOTERS] = {on_quorum, KNOWN_MEMBER},
	[MESSAGE_CHANGE] = {on_quorum, KNOWN_MEMBER},
	[MESSAGE_CHANGED] = {on_quorum, KNOWN_MEMBER},
	[MESSAGE_FARTHEST] = {on_farthest, MEMBER},
	[MESSAGE_RELAY] = {on_relay, MEMBER},
	[MESSAGE_INTEREST] = {on_interest, MODEST_MEMBER},
};

static void
handle(struct node *node, const struct arrival *arrival, const struct message *message)
{
	const struct member *member = arrival->member;
	enum sender from = handlers[message->type].from;
	bool is_known = member != NULL && routes_is_proved(member, arrival->from);
	bool is_member = is_known && member_is_live(member);

	assert(member == NULL || member->short_id == arrival->sender);
	if (member == NULL && is_relayed(arrival))
		return;
	if (from == ANYBODY || (is_known && from == KNOWN_MEMBER) ||
		(is_member && (from == MEMBER || may_ask(node, arrival))))
		handlers[message->type].take(node, arrival, message);
}

/* --- datagrams --- */

static void
receive_messages(struct node *node, struct arrival arrival, struct reader *reader)
{
	struct message message;
	uint64_t put_size;

	while (reader_left(reader) > 0) {
		enum message_result result =
			message_read(reader, WIRE_DATAGRAM_SIZE_MAX, &message);

		if (result == MESSAGE_SKIPPED)
			continue;
		if (result != MESSAGE_TAKEN || handlers[message.type].take == NULL) {
			node->drops.counts[DROP_MALFORMED]++;
			break;
		}
		put_size = node->outbox.put_size;
		handle(node, &arrival, &message);
		/* A record may have had it forgotten. */
		arrival.member = members_find(&node->members, arrival.sender);
		/* Forwarding amplifies nothing, and the origin pays for responses. */
		if (message.type != MESSAGE_RELAY)
			demand_spend(&node->plumtree.demand, arrival.member,
				(size_t)(node->outbox.put_size - put_size),
				node->now.mono_us);
	}
}

static void
receive_datagram(struct node *node, const struct address *from, uint64_t start,
	struct reader *reader)
{
	struct arrival arrival = {
		.from = from,
		.start = start,
		.member = members_find_start(&node->members, start),
		.back = route_direct(from),
	};

	/* An encrypted datagram states no level, so the member record decides. But a
	 * reload upgrades a member under the same instance ID. Only a stream shows
	 * that, and brings the new record. */
	if (arrival.member != NULL &&
		arrival.member->announced_features < WIRE_FEATURES_MIN) {
		drop_count_stray(&node->drops, DROP_VERSION, from, node->now);
		if (routes_is_proved(arrival.member, from))
			seeds_try(&node->join.seeds, from, SEED_PEER);
		return;
	}
	if (arrival.member != NULL) {
		arrival.sender = arrival.member->short_id;
		/* Who has the key can speak for anybody, but not from everywhere. */
		if (routes_is_proved(arrival.member, from)) {
			roster_on_heard(&node->roster, arrival.member, node->now);
			node->members.last_heard = arrival.sender;
		}
		routes_on_address(
			&node->probes, arrival.member, from, node->now.mono_us);
	} else {
		roster_on_stranger(&node->roster, start);
	}
	receive_messages(node, arrival, reader);
}

static void
on_reflected(struct node *node, struct reader *reader)
{
	struct message message;

	node->drops.counts[DROP_REFLECTED]++;
	while (message_read(reader, WIRE_DATAGRAM_SIZE_MAX, &message) == MESSAGE_TAKEN)
		if (message.type == MESSAGE_PING)
			probes_on_reflected(&node->probes, message.ping.probe);
}

void
node_receive(struct node *node, const struct address *from, struct bytes datagram,
	struct now now)
{
	struct reader reader = reader_of(datagram);
	struct header header;
	enum err err = header_read(&reader, &header);

	node_turn(node, now);
	if (err == ERR_VERSION)
		drop_count_stray(&node->drops, DROP_VERSION, from, node->now);
	else if (err != ERR_OK)
		node->drops.counts[DROP_MALFORMED]++;
	else if (header.cluster != node->header.cluster)
		drop_count_stray(&node->drops, DROP_FOREIGN, from, node->now);
	else if (header.features < WIRE_FEATURES_MIN)
		drop_count_stray(&node->drops, DROP_VERSION, from, node->now);
	else if (header.sender == node->header.sender)
		on_reflected(node, &reader);
	else
		receive_datagram(node, from, header.sender, &reader);
}
