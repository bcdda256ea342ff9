/* SPDX-License-Identifier: MIT */
#include "gossip/membership/probe.h"

#include <assert.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/indirect.h"
#include "gossip/membership/mass_failure.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/probe_rules.h"
#include "gossip/membership/probe_time.h"
#include "gossip/membership/schedule.h"
#include "gossip/outbox.h"
#include "gossip/types.h"
#include "wire/message.h"

/* Probes on the way at the same time; those for others are refused beyond it. */
#define PROBE_COUNT_MAX 4096

/* Set in the number of every ping but the first, so that a response to the first is a
 * valid sample even if it arrives after a retry. */
#define NUMBER_REPEATED 1U
#define NUMBER_FLAGS NUMBER_REPEATED

/* This bit is a hash of the voter list, salted with the random bits above it. So lists
 * are compared all the time, without adding a byte to the idle traffic. */
#define NUMBER_PARITY 2U
#define NUMBER_RANDOM_SHIFT 2

/* So many requests without a response start the search for another path. */
#define UNANSWERED_COUNT 3

void
probes_init(struct probes *probes, const struct settings *settings,
	struct members *members, const struct store *store, const struct hlc *hlc,
	struct outbox *outbox, struct prng *prng, uint64_t now_us)
{
	assert(settings->probe_interval_us > 0 && settings->probe_attempts > 0);
	*probes = (struct probes){
		.settings = settings,
		.members = members,
		.store = store,
		.hlc = hlc,
		.outbox = outbox,
		.prng = prng,
		.round_at_us = now_us + prng_below(prng, settings->probe_interval_us),
	};
	health_init(&probes->health, settings->health_max);
	table_init(&probes->by_number);
	heap_init(&probes->timers);
}

static void
probe_free(struct probe *probe)
{
	free(probe->asked);
	free(probe);
}

void
probes_fini(struct probes *probes)
{
	size_t cursor = 0;
	struct probe *probe;

	while ((probe = table_next(&probes->by_number, &cursor)) != NULL)
		probe_free(probe);
	table_fini(&probes->by_number);
	heap_fini(&probes->timers);
	free(probes->failed);
}

/* --- sending --- */

struct state_summary
probes_summary(const struct probes *probes)
{
	return (struct state_summary){
		.fingerprint = probes->store->fingerprint,
		.record_count = probes->store->sketch.item_count,
		.stamp = readiness_is_initialized(probes->readiness)
				 ? hlc_told(probes->hlc)
				 : 0,
		.synced = readiness_is_synced(probes->readiness),
		.is_uninitialized = !readiness_is_initialized(probes->readiness),
	};
}

static uint32_t
with_parity(const struct probes *probes, uint32_t number)
{
	uint64_t hash = hash_pair(probes->voter_list->lineage,
		probes->voter_list->epoch, number >> NUMBER_RANDOM_SHIFT);

	return (number & ~NUMBER_PARITY) | ((uint32_t)hash & NUMBER_PARITY);
}

bool
probes_show_other_list(const struct probes *probes, uint32_t number)
{
	return with_parity(probes, number) != number;
}

static void
tell_farthest(struct probes *probes, const struct member *member,
	const struct route *route, uint64_t now_us)
{
	struct message message;

	if (member != NULL && members_tell_farthest(probes->members, now_us, &message))
		outbox_put_via(probes->outbox, route, &message);
}

static void
ping_at(struct probes *probes, const struct probe *probe, const struct member *member,
	struct route route)
{
	struct message message = {
		.type = MESSAGE_PING,
		.ping = {.probe = probe->number |
				  (probe->indirect ? NUMBER_REPEATED : 0),
			.state = probe->said},
	};

	outbox_put_via(probes->outbox, &route, &message);
	if (probe->rules->route == TO_ROUND && !probe->indirect)
		tell_farthest(probes, member, &route, probe->sent_us);

	/* The suspect hears of it first, so that it can refute (Lifeguard §IV.C). */
	if (member == NULL || member->state != MEMBER_SUSPECT)
		return;
	message = (struct message){
		.type = MESSAGE_SUSPECT,
		.suspect = {.member = member->short_id, .stamp = member->stamp},
	};
	outbox_put_via(probes->outbox, &route, &message);
}

/* The address that a member announces may have come too soon after another one to be
 * compared, see routes_on_address(). Then it is neither of the two that are known. */
static bool
has_untried_address(const struct member *member)
{
	return !address_equal(&member->told[0], &member->address) &&
	       !address_equal(&member->told[0], &member->other) &&
	       !address_is_loopback(&member->told[0]);
}

/* Pings the member through a relay, if the probe is to. Returns whether that suffices.
 */
static bool
ping_through_relay(
	struct probes *probes, const struct probe *probe, const struct member *member)
{
	bool is_trial = probe->rules->route == TO_TRIAL;
	const struct member *relay =
		is_trial ? members_find(probes->members, probe->relay)
			 : members_relay(probes->members, member);

	if (relay == NULL || probe->rules->route == TO_BOTH ||
		relay->short_id == probe->asker_id)
		return false;
	ping_at(probes, probe, member,
		(struct route){.next = relay->address,
			.target = member->short_id,
			.is_trial = is_trial});
	return !is_trial && !probe->indirect && member_is_live(member);
}

/* A member that does not answer, or was never heard, is also pinged at its other
 * addresses. */
static void
send_ping(struct probes *probes, const struct probe *probe)
{
	const struct member *member = members_find(probes->members, probe->target);
	bool is_to_both = probe->rules->route == TO_BOTH;

	if (member != NULL && ping_through_relay(probes, probe, member))
		return;
	if (!probe->is_there)
		ping_at(probes, probe, member, route_direct(&probe->address));
	if (member == NULL)
		return;
	if (!address_is_none(&member->other) &&
		(probe->indirect || is_to_both || member->heard_us == 0))
		ping_at(probes, probe, member, route_direct(&member->other));
	if (probe->indirect && !is_to_both && has_untried_address(member))
		ping_at(probes, probe, member, route_direct(&member->told[0]));
}

static void
send_answer(struct probes *probes, enum message_type type, const struct probe *probe)
{
	struct message message = {
		.type = type,
		.answer = {.probe = probe->asker_number},
	};

	assert(probe->rules->pings == PINGS_PROXY);
	outbox_put(probes->outbox, &probe->asker, &message);
}

/* An uninitialized node always sends its state. A node of 0.7 has three such states,
 * and would take a short ACK to mean that the sender is as willing to bootstrap. */
static bool
is_same_state(const struct state_summary *a, const struct state_summary *b)
{
	return a->fingerprint == b->fingerprint && a->record_count == b->record_count &&
	       a->stamp == b->stamp && a->synced == b->synced && !a->is_uninitialized &&
	       !b->is_uninitialized;
}

void
probes_answer(struct probes *probes, const struct route *back,
	const struct member *member, const struct message *ping, struct now now)
{
	const struct address *to = back->target != 0 ? &member->told[0] : &back->next;
	struct message message = {
		.type = MESSAGE_ACK,
		.ping = {.probe = ping->ping.probe,
			.state = probes_summary(probes),
			.wall_ms = now.wall_ms,
			.seen = *to},
	};

	message.ping.agrees = member != NULL && address_equal(to, &member->told[0]) &&
			      address_is_none(&member->told[1]) &&
			      is_same_state(&message.ping.state, &ping->ping.state);

	outbox_put_via(probes->outbox, back, &message);
	tell_farthest(probes, member, back, now.mono_us);
}

/* --- starting --- */

static struct probe *
probe_new(struct probes *probes, enum probe_kind kind, uint64_t target,
	const struct address *address, uint64_t now_us)
{
	const struct member *member = members_find(probes->members, target);
	struct probe *probe = mem_new(sizeof(*probe));

	assert(address->port != 0);
	/* Nobody can answer a ping without having read it. */
	do
		probe->number = with_parity(
			probes, (uint32_t)prng_next(probes->prng) & ~NUMBER_FLAGS);
	while (table_find(&probes->by_number, probe->number) != NULL);
	probe->kind = kind;
	probe->rules = probe_rules(kind);
	probe->target = target;
	probe->address = *address;
	probe->said = probes_summary(probes);
	probe->stamp = member != NULL ? member->stamp : 0;
	probe->sent_us = now_us;
	probe->response_us = members_response_time_us(probes->members, member, now_us);
	probe->is_past_handshake = member != NULL && member->rtt_us != 0;
	table_put(&probes->by_number, probe->number, probe);
	return probe;
}

static void
set_doubted(struct probes *probes, uint64_t target, bool is_doubted)
{
	struct member *member = members_find(probes->members, target);

	assert(is_doubted || probes->silent_count > 0);
	probes->silent_count += is_doubted ? 1 : SIZE_MAX;
	if (member != NULL)
		member->is_doubted = is_doubted;
}

static void
probe_end(struct probes *probes, struct probe *probe)
{
	struct member *member = members_find(probes->members, probe->target);

	assert(table_find(&probes->by_number, probe->number) == probe);
	heap_cancel(&probes->timers, &probe->timer);
	table_remove(&probes->by_number, probe->number);
	if (probe->rules->mark == MARK_DOUBTED)
		set_doubted(probes, probe->target, false);
	if (probe->rules->mark == MARK_TRIED && member != NULL)
		member->is_tried = false;
	if (probe->rules->mark == MARK_CHALLENGE && member != NULL)
		member->challenges &= ~(1U << probe->kind);
	probe_free(probe);
}

void
probes_relay(struct probes *probes, const struct member *asker,
	const struct address *from, const struct message *request, uint64_t now_us)
{
	const struct member *member =
		members_find(probes->members, request->ping_req.target);
	struct probe *probe;

	if (table_count(&probes->by_number) >= PROBE_COUNT_MAX || member == NULL)
		return;
	probe = probe_new(
		probes, PROBE_RELAY, member->short_id, &member->address, now_us);
	probe->asker = *from;
	probe->asker_id = asker->short_id;
	probe->asker_number = request->ping_req.probe;
	send_ping(probes, probe);
	probe->end_us = now_us + probes_verify_time_us(probes, member, now_us);
	probe->nack_at_us = now_us + probe_nack_time_us(probes, probe);
	heap_set(&probes->timers, &probe->timer,
		now_us + probe_relay_interval_us(probes, probe));
}

static void
begin(struct probes *probes, struct probe *probe)
{
	const struct probe_rules *rules = probe->rules;
	uint64_t now_us = probe->sent_us;
	uint64_t retry_us = rules->timeout == TIME_SHORT
				    ? probe_repeat_interval_us(probes, probe)
				    : probe_answer_timeout_us(probes, probe);

	assert(rules->pings != PINGS_PROXY && rules->route != TO_ADDRESS);
	send_ping(probes, probe);
	probe->end_us = now_us + probe_time_us(probes, probe);
	heap_set(&probes->timers, &probe->timer,
		rules->pings == PINGS_RETRY ? now_us + retry_us : probe->end_us);
	if (rules->helpers == ASK_VERIFIERS)
		indirect_ask(probes, probe, probes->settings->verifier_count, now_us);
}

void
probes_start(struct probes *probes, enum probe_kind kind, const struct member *member,
	uint64_t now_us)
{
	assert(probe_rules(kind)->mark != MARK_TRIED);
	begin(probes,
		probe_new(probes, kind, member->short_id, &member->address, now_us));
}

bool
probes_challenge(struct probes *probes, enum probe_kind kind, struct member *member,
	const struct member *sender, uint64_t now_us)
{
	struct probe *probe;

	if ((member->challenges & (1U << kind | 1U << PROBE_CHECK)) != 0)
		return false;
	member->challenges |= 1U << kind;
	probe = probe_new(probes, kind, member->short_id, &member->address, now_us);
	probe->sender = sender != NULL ? sender->short_id : 0;
	if (probe->rules->timeout == TIME_SHORT)
		probe->response_us =
			probe_check_response_us(probes, probe, member, sender);
	begin(probes, probe);
	return true;
}

bool
probes_find(struct probes *probes, const struct member *member, uint64_t interval_us,
	uint64_t now_us)
{
	if (member->is_tried || !member_is_live(member) ||
		(member->sought_us != 0 && now_us - member->sought_us < interval_us))
		return false;
	members_find(probes->members, member->short_id)->sought_us = now_us;
	probes_start(probes, PROBE_FIND, member, now_us);
	return true;
}

void
probes_on_request(struct probes *probes, const struct member *member,
	uint64_t responded_us, uint64_t now_us)
{
	struct member *asked = members_find(probes->members, member->short_id);
	uint64_t verify_us = probes_verify_time_us(probes, member, now_us);

	if (responded_us >= asked->requested_us) {
		asked->requested_us = now_us;
		asked->request_count = 0;
	}
	if (++asked->request_count >= UNANSWERED_COUNT &&
		asked->state == MEMBER_ALIVE &&
		now_us - asked->requested_us >= verify_us / 2)
		(void)probes_find(probes, member, 2 * verify_us, now_us);
}

void
probes_try_direct(struct probes *probes, struct member *member,
	const struct member *relay, uint64_t now_us)
{
	uint64_t relay_id = relay == NULL ? 0 : relay->short_id;
	struct probe *probe;

	if (member->is_tried)
		return;
	member->is_tried = true;
	probe = probe_new(
		probes, PROBE_DIRECT, member->short_id, &member->address, now_us);
	probe->is_brief = relay == NULL;
	/* If the direct path was in use, its last ping was probably only late or lost.
	 * So the trial waits for the first retry. */
	if (member->via != 0 || member->direct_us == 0)
		probe->relay = relay_id;
	begin(probes, probe);
	probe->relay = relay_id;
}

void
probes_ask(struct probes *probes, const struct address *address, bool is_brief,
	uint64_t now_us)
{
	struct probe *probe = probe_new(probes, PROBE_SEED, 0, address, now_us);

	probe->is_brief = is_brief;
	/* A stream should not wait for a mass join that is only assumed. */
	if (mass_join_is_assumed(probes->members))
		probe->response_us = 0;
	/* A seed of 0.7 that has lost its state waits only seconds before it
	 * bootstraps, whatever the round trips in the cluster were. A later response
	 * still counts.
	 */
	if (is_brief && probe->response_us > probes->settings->probe_timeout_us)
		probe->response_us = probes->settings->probe_timeout_us;
	send_ping(probes, probe);
	probe->end_us = now_us + probe_time_us(probes, probe);
	heap_set(&probes->timers, &probe->timer,
		now_us + probe_repeat_interval_us(probes, probe));
}

/* --- answers --- */

static void
note_answered(struct probes *probes, const struct probe *probe)
{
	struct member *member = members_find(probes->members, probe->target);

	if (member == NULL)
		return;
	member->is_unanswered = false;
	member->deaf_us = 0;
}

static void
conclude(struct probes *probes, struct probe *probe, struct probe_answer *ret_answer)
{
	assert(probe->end_us >= probe->sent_us);
	*ret_answer = (struct probe_answer){
		.kind = probe->kind,
		.member = members_find(probes->members, probe->target),
		.address = probe->address,
		.said = probe->said,
		.reached = true,
	};
	if (probe->rules->on_ack == ACK_HEALTHY)
		health_improve(&probes->health);
	/* One that responds at once may only have waited longer for the target. */
	if (probe->rules->on_ack == ACK_UNHEALTHY && probe->indirect)
		health_worsen(&probes->health, 1);
	if (probe->rules->on_ack == ACK_FORWARD)
		send_answer(probes, MESSAGE_RELAYED_ACK, probe);
	probe_end(probes, probe);
}

/* Notes that the member has answered from there. Returns whether that is its other
 * address, and not the one that was asked. */
static bool
note_answer(
	struct member *member, const struct address *from, const struct address *asked)
{
	bool is_elsewhere =
		!address_equal(from, asked) && address_equal(from, &member->other);

	member->answers |= address_equal(from, &member->address);
	member->other_answers |= is_elsewhere;
	return is_elsewhere;
}

static struct probe *
find(const struct probes *probes, uint32_t number)
{
	return table_find(&probes->by_number, number & ~NUMBER_FLAGS);
}

/* Returns for how long this node has not run, or 0 if it is in time. */
static uint64_t
lateness_us(const struct probes *probes, uint64_t now_us)
{
	uint64_t deadline_us = probes_deadline(probes);

	return now_us > deadline_us && now_us - deadline_us > LATE_US
		       ? now_us - deadline_us
		       : 0;
}

/* After a stall, a response may be read before the overdue tick. */
static bool
spans_stall(const struct probes *probes, const struct probe *probe, uint64_t now_us)
{
	return probe->sent_us < probes->stalled_us || lateness_us(probes, now_us) != 0;
}

/* A sample that would extend probes is checked at once. The first one may include a
 * handshake, and nobody else knows yet that the member is far away. A near member has
 * probably stalled, and runs now. */
static void
take_sample(struct probes *probes, const struct probe *probe, struct member *member,
	uint64_t now_us)
{
	uint64_t rtt_us = now_us - probe->sent_us;
	bool is_searching = mass_failure_is_searching(probes, now_us);
	bool is_surprise = member->rtt_count == 0 ||
			   ((member->near_bits & 1U) != 0 && !is_searching);

	if (spans_stall(probes, probe, now_us))
		return;
	if (member->rtt_count == 0)
		member->measured_us = now_us;
	member_measured(member, rtt_us);
	/* The search for many failed members loads all hosts for some seconds. */
	if (probe->is_past_handshake &&
		(!is_searching || now_us - member->measured_us >= MASS_FAILURE_US))
		members_note_distance(probes->members, member, now_us);
	if (is_surprise && rtt_us > probes->settings->probe_timeout_us / 5)
		probes_start(probes, PROBE_MEASURE, member, now_us);
}

/* The state in a late response is outdated, so it only leads to another probe. */
static void
take_late(struct probes *probes, struct probe *probe, struct member *member,
	uint64_t now_us)
{
	uint64_t elapsed_us = now_us - probe->sent_us;
	bool has_stalled = spans_stall(probes, probe, now_us);

	probe_end(probes, probe);
	if (member == NULL || has_stalled || elapsed_us <= member->late_us)
		return;
	member->late_us = elapsed_us;
	probes_start(probes, PROBE_MEASURE, member, now_us);
}

bool
probes_on_ack(struct probes *probes, uint64_t sender, const struct address *from,
	uint32_t number, struct now now, struct probe_answer *ret_answer)
{
	struct probe *probe = find(probes, number);
	struct member *member = members_find(probes->members, sender);
	uint64_t elapsed_us;
	bool elsewhere;

	if (probe == NULL || (probe->target != 0 && probe->target != sender))
		return false;
	note_answered(probes, probe);
	if (probe->is_over && probe->rules->late == LATE_HELPERS)
		return false;
	if (probe->is_over && probe->rules->late == LATE_MEASURES) {
		take_late(probes, probe, member, now.mono_us);
		return false;
	}
	if (from == NULL && probe->rules->route != TO_MEMBER &&
		probe->rules->route != TO_ROUND) {
		probe->relayed_count++;
		return false;
	}
	/* So many samples would inflate the response time of a member that stalls. */
	if (probe->rules->on_ack == ACK_SCORE) {
		conclude(probes, probe, ret_answer);
		return true;
	}
	elsewhere = member != NULL && from != NULL &&
		    note_answer(member, from, &probe->address);
	probe->is_there |= !elsewhere;
	/* Both addresses have the whole time of the probe to answer. */
	if (probe->rules->route == TO_BOTH && member != NULL &&
		!(probe->is_there && member->other_answers))
		return false;
	elapsed_us = now.mono_us - probe->sent_us;
	/* All that a joining node knows about the cluster's links. */
	if (probe->is_over && !spans_stall(probes, probe, now.mono_us))
		probes->members->seed_rtt_us = elapsed_us / 2;
	else if (member != NULL && (number & NUMBER_REPEATED) == 0 &&
		 (probe->rules->route != TO_BOTH || !probe->indirect))
		take_sample(probes, probe, member, now.mono_us);
	conclude(probes, probe, ret_answer);
	ret_answer->is_repeated = (number & NUMBER_REPEATED) != 0;
	ret_answer->elapsed_us = elapsed_us;
	ret_answer->is_elsewhere = elsewhere;
	return true;
}

/* Anybody on the way can send a ping back, and faster than a seed answers it. */
void
probes_on_reflected(struct probes *probes, uint32_t number)
{
	struct probe *probe = find(probes, number);

	if (probe != NULL)
		probe->is_reflected = true;
}

bool
probes_on_answer(struct probes *probes, uint64_t sender, const struct message *message,
	struct probe_answer *ret_answer)
{
	struct probe *probe = table_find(&probes->by_number, message->answer.probe);
	struct asked *asked =
		probe == NULL || (probe->is_over && probe->rules->late != LATE_HELPERS)
			? NULL
			: indirect_find(probe, sender);

	if (asked == NULL || (message->type == MESSAGE_NACK && asked->has_counted))
		return false;
	if (message->type == MESSAGE_NACK) {
		asked->has_counted = probe->has_nack = true;
		*ret_answer = (struct probe_answer){
			.kind = probe->kind,
			.member = members_find(probes->members, probe->target),
			.sent_us = probe->sent_us,
		};
	} else {
		note_answered(probes, probe);
		conclude(probes, probe, ret_answer);
	}
	return true;
}

/* --- time --- */

/* Pings the members that were asked and have said nothing by now. */
static void
look_at_silent(struct probes *probes, struct probe *probe, uint64_t now_us)
{
	uint64_t waited_us = now_us - probe->asked_us;

	if (waited_us < probe_time_us(probes, probe) / 2)
		return;
	for (size_t i = 0;
		i < probe->asked_count && mass_failure_may_follow(probes, probe); i++) {
		struct asked *asked = &probe->asked[i];
		const struct member *member =
			members_find(probes->members, asked->member);

		if (asked->has_counted || member == NULL ||
			!indirect_may_ask(member, probe->target) ||
			waited_us < probe_nack_time_us(probes, probe) + member->rtt_us)
			continue;
		asked->has_counted = true;
		set_doubted(probes, asked->member, true);
		probes_start(probes, PROBE_SILENT, member, now_us);
	}
}

static void
ping_again(struct probes *probes, struct probe *probe, uint64_t now_us)
{
	uint64_t next_us = now_us + probe_repeat_interval_us(probes, probe);

	assert(probe->rules->pings == PINGS_RETRY && now_us < probe->end_us);
	if (probe->asked == NULL && probe->rules->helpers != ASK_NOBODY)
		indirect_ask(probes, probe, probes->settings->indirect_count, now_us);
	if (probe->rules->helpers == ASK_VERIFIERS &&
		now_us - probe->asked_us > probe_nack_time_us(probes, probe))
		mass_failure_on_retry(probes, probe, now_us);
	probe->indirect = true;
	send_ping(probes, probe);
	heap_set(&probes->timers, &probe->timer,
		next_us < probe->end_us ? next_us : probe->end_us);
}

static void
probe_failed(struct probes *probes, const struct probe *probe)
{
	assert(probe->rules->pings == PINGS_RETRY);
	probes->failed = mem_grow(probes->failed, probes->failed_count,
		&probes->failed_size, sizeof(*probes->failed));
	probes->failed[probes->failed_count++] = (struct probe_failure){probe->kind,
		probe->target, probe->address, probe->sent_us, probe->is_reflected,
		probe->relay, probe->relayed_count, probe->stamp, probe->sender};
}

static bool
is_target_gone(const struct probes *probes, const struct probe *probe)
{
	const struct member *member = members_find(probes->members, probe->target);

	return member == NULL || !member_is_live(member);
}

/* A relay tells its asker when its time is over; a later answer is passed on as well.
 */
static void
relay_again(struct probes *probes, struct probe *probe, uint64_t now_us)
{
	uint64_t next_us = now_us + probe_relay_interval_us(probes, probe);

	assert(probe->rules->pings == PINGS_PROXY);
	if (now_us >= probe->nack_at_us) {
		const struct member *asker =
			members_find(probes->members, probe->asker_id);

		/* First, so that the asker has it when the NACK confirms a suspicion.
		 */
		if (asker != NULL) {
			struct route route = members_route(probes->members, asker);

			tell_farthest(probes, asker, &route, now_us);
		}
		send_answer(probes, MESSAGE_NACK, probe);
		probe->nack_at_us = DEADLINE_NONE;
		next_us = probe->end_us;
	} else if (!is_target_gone(probes, probe)) {
		probe->indirect = true;
		send_ping(probes, probe);
	}
	heap_set(&probes->timers, &probe->timer,
		next_us < probe->nack_at_us ? next_us : probe->nack_at_us);
}

/* A single ping is easily lost, and a trial of one path says nothing about another. */
static void
note_unanswered(struct probes *probes, const struct probe *probe, uint64_t now_us)
{
	struct member *member = members_find(probes->members, probe->target);

	if (member == NULL || probe->rules->pings == PINGS_ONCE ||
		probe->rules->route > TO_ROUND)
		return;
	member->failed_us = now_us;
	member->is_unanswered = true;
	if (member->deaf_us == 0)
		member->deaf_us = now_us;
}

static void
probe_due(struct probes *probes, struct probe *probe, uint64_t now_us)
{
	assert(!timer_is_set(&probe->timer));
	if (probe->is_over || (probe->rules->mark == MARK_CHALLENGE &&
				      is_target_gone(probes, probe))) {
		probe_end(probes, probe);
		return;
	}
	if (probe->rules->helpers == ASK_RANDOM)
		look_at_silent(probes, probe, now_us);
	if (probe->rules->pings == PINGS_RETRY && now_us < probe->end_us) {
		ping_again(probes, probe, now_us);
		return;
	}
	if (probe->rules->pings == PINGS_PROXY && now_us < probe->end_us) {
		relay_again(probes, probe, now_us);
		return;
	}
	if (probe->rules->pings == PINGS_RETRY && !probe->is_there)
		probe_failed(probes, probe);
	note_unanswered(probes, probe, now_us);
	mass_failure_on_failed(probes, probe, now_us);
	probe->is_over = true;
	if (probe->rules->late != LATE_IGNORED)
		heap_set(&probes->timers, &probe->timer, now_us + RESPONSE_TIME_MAX_US);
	else
		probe_end(probes, probe);
}

/* A node that did not run for a while cannot tell who answered meanwhile. Probes that
 * queued packets have started since then have lost no time. */
static void
begin_anew(struct probes *probes, uint64_t late_us, uint64_t now_us)
{
	size_t cursor = 0;
	struct probe *probe;

	assert(late_us > 0);
	while ((probe = table_next(&probes->by_number, &cursor)) != NULL) {
		uint64_t lost_us = min(late_us, now_us - probe->sent_us);

		probe->end_us += lost_us;
		if (probe->nack_at_us != DEADLINE_NONE)
			probe->nack_at_us += lost_us;
		heap_set(&probes->timers, &probe->timer, probe->timer.at + lost_us);
	}
	health_worsen(&probes->health, 1);
}

static void
start_round(struct probes *probes, struct now now)
{
	uint64_t interval_us = probes->settings->probe_interval_us;
	const struct member *member =
		schedule_target(probes->members, interval_us, now.wall_ms);

	probes->round_at_us =
		now.mono_us + health_stretch(&probes->health, interval_us) +
		mass_join_delay_us(probes->members, now.mono_us) -
		schedule_advance_us(probes->members, interval_us, now.wall_ms);
	/* Hosts that are still booting would each set off a search for more failures.
	 */
	if (member != NULL)
		probes_start(probes,
			mass_join_is_assumed(probes->members) ? PROBE_MEASURE
							      : PROBE_ROUND,
			member, now.mono_us);
}

uint64_t
probes_tick(struct probes *probes, struct now now)
{
	uint64_t late_us = lateness_us(probes, now.mono_us);
	struct timer *timer;

	if (late_us != 0) {
		probes->stalled_us = now.mono_us;
		begin_anew(probes, late_us, now.mono_us);
	}
	while ((timer = heap_pop_due(&probes->timers, now.mono_us)) != NULL)
		probe_due(
			probes, timer_element(timer, struct probe, timer), now.mono_us);
	if (now.mono_us >= probes->round_at_us)
		start_round(probes, now);
	return late_us;
}

bool
probes_next_failed(struct probes *probes, struct probe_failure *ret_failure)
{
	if (probes->failed_count == 0)
		return false;
	*ret_failure = probes->failed[--probes->failed_count];
	return true;
}

uint64_t
probes_deadline(const struct probes *probes)
{
	uint64_t deadline = heap_deadline(&probes->timers);

	return deadline < probes->round_at_us ? deadline : probes->round_at_us;
}
