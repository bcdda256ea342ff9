/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/reach.h"

#include <assert.h>
#include <stdlib.h>

#include "base/backoff.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/broadcast/plumtree.h"
#include "gossip/broadcast/recent.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/outbox.h"
#include "gossip/state/news.h"
#include "gossip/state/store.h"
#include "wire/message.h"

/* So many members are asked at a time, since a large cluster would otherwise get
 * thousands of packets at once. */
#define BATCH_COUNT 64
#define BATCH_INTERVAL_US (5 * MS_US)

/* Members that lack the record, or whose answer was lost, are asked again. */
#define ROUND_FIRST_US (20 * MS_US)
#define ROUND_LAST_US (500 * MS_US)

struct holder {
	uint64_t member; /* short id */
	bool has;
	uint64_t since_us; /* 0 = longer than the member remembers */
};

void
reach_init(struct reach *reach, const struct members *members,
	const struct store *store, const struct plumtree *plumtree,
	struct outbox *outbox, struct probes *probes)
{
	*reach = (struct reach){
		.members = members,
		.store = store,
		.plumtree = plumtree,
		.outbox = outbox,
		.probes = probes,
	};
}

void
reach_fini(struct reach *reach)
{
	free(reach->holders);
}

/* Returns since when this node has a record, 0 if it does not remember. What has come
 * in this turn is only noted at its end. */
static uint64_t
had_since(const struct reach *reach, uint64_t hash)
{
	const struct recent *recent = &reach->plumtree->recent;
	const struct news_list *news = reach->plumtree->news;

	for (size_t i = 0; i < news->count; i++)
		if (news->items[i].hash == hash)
			return recent->now_us;
	return recent_since(recent, hash);
}

void
reach_begin(struct reach *reach, uint64_t hash, uint64_t now_us)
{
	const struct members *members = reach->members;

	assert(reach->hash == 0 && hash != 0);
	if (reach->size < members->live_count) {
		reach->size = members->live_count;
		reach->holders = mem_resize(
			reach->holders, reach->size, sizeof(*reach->holders));
	}
	reach->count = members->live_count;
	for (size_t i = 0; i < reach->count; i++) {
		const struct member *member = members->live[i];

		reach->holders[i] = (struct holder){.member = member->short_id};
		if (member == members->self) {
			reach->holders[i].has = true;
			reach->holders[i].since_us = had_since(reach, hash);
		}
	}
	reach->hash = hash;
	reach->next = 0;
	reach->interval_us = ROUND_FIRST_US;
	reach->at_us = now_us;
	reach_tick(reach, now_us);
}

void
reach_end(struct reach *reach)
{
	reach->hash = 0;
}

/* --- asking --- */

uint64_t
reach_deadline(const struct reach *reach)
{
	return reach->hash != 0 ? reach->at_us : DEADLINE_NONE;
}

void
reach_tick(struct reach *reach, uint64_t now_us)
{
	struct message message = {.type = MESSAGE_REACH, .reach = {reach->hash}};
	size_t asked_count = 0;

	if (now_us < reach_deadline(reach))
		return;
	for (; reach->next < reach->count && asked_count < BATCH_COUNT; reach->next++) {
		const struct holder *holder = &reach->holders[reach->next];
		const struct member *member =
			members_find(reach->members, holder->member);

		if (holder->has || member == NULL || !member_is_live(member))
			continue;
		outbox_put(reach->outbox, &member->address, &message);
		probes_on_request(reach->probes, member, member->heard_us, now_us);
		asked_count++;
	}
	if (reach->next < reach->count) {
		reach->at_us = now_us + BATCH_INTERVAL_US;
		return;
	}
	reach->next = 0;
	reach->at_us = now_us + reach->interval_us;
	reach->interval_us = backoff_us(reach->interval_us, ROUND_LAST_US, 1);
}

/* --- answers --- */

void
reach_answer(const struct reach *reach, const struct member *member,
	const struct message *question)
{
	uint64_t hash = question->reach.hash;
	uint64_t since_us = had_since(reach, hash);
	struct message answer = {
		.type = MESSAGE_REACHED,
		.reached = {.hash = hash,
			.has = store_find_hash(reach->store, hash) != NULL},
	};

	/* Rounded up, since 0 stands for unknown. */
	if (answer.reached.has && since_us != 0)
		answer.reached.age_us = reach->plumtree->recent.now_us - since_us + 1;
	outbox_put(reach->outbox, &member->address, &answer);
}

void
reach_take(struct reach *reach, const struct member *member,
	const struct message *answer, uint64_t now_us)
{
	uint64_t ago_us = answer->reached.age_us + member->rtt_us / 2;

	if (answer->reached.hash != reach->hash || !answer->reached.has)
		return;
	for (size_t i = 0; i < reach->count; i++) {
		struct holder *holder = &reach->holders[i];

		if (holder->member != member->short_id || holder->has)
			continue;
		holder->has = true;
		if (answer->reached.age_us != 0 && ago_us < now_us)
			holder->since_us = now_us - ago_us;
	}
}

/* --- the result --- */

struct reached
reach_look(const struct reach *reach)
{
	struct reached reached = {.is_timed = true, .last = ""};
	uint64_t first_us = UINT64_MAX;
	uint64_t last_us = 0;

	for (size_t i = 0; i < reach->count; i++) {
		const struct holder *holder = &reach->holders[i];
		const struct member *member =
			members_find(reach->members, holder->member);

		if (member == NULL || !member_is_live(member))
			continue;
		reached.member_count++;
		if (!holder->has) {
			if (reached.missing_count < REACH_NAMED_MAX)
				reached.missing[reached.missing_count] = member->name;
			reached.missing_count++;
			continue;
		}
		reached.is_timed &= holder->since_us != 0;
		if (holder->since_us < first_us)
			first_us = holder->since_us;
		if (holder->since_us > last_us) {
			last_us = holder->since_us;
			reached.last = member->name;
		}
	}
	if (reached.is_timed && last_us > first_us)
		reached.took_us = last_us - first_us;
	return reached;
}
