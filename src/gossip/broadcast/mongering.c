/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/mongering.h"

#include <assert.h>
#include <stdlib.h>

#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/settings.h"
#include "gossip/state/news.h"
#include "wire/limits.h"
#include "wire/record.h"

/* A record that this node still tells others of. */
struct hot {
	uint64_t hash;
	uint64_t rounds; /* that are left; for push the copies */
	uint64_t known;  /* how many members in a row have answered that they had it */
	uint8_t hops;
	bool pushed;   /* in the last round */
	bool answered; /* since then */
};

/* How many records may be hot. The others are left to anti-entropy. */
#define HOT_COUNT_MAX 65536

/* The most copies of a record under feedback, in case nobody answers, as when the
 * others are configured differently. */
#define FEEDBACK_COPY_COUNT_MAX 128

/* The first round is early by up to this, so that nodes do not run in step. */
#define JITTER_MAX_US (1 * SECOND_US)

void
mongering_init(struct mongering *mongering, const struct settings *settings,
	const struct store *store, const struct members *members, struct outbox *outbox,
	struct prng *prng, uint64_t now_us)
{
	uint64_t jitter_us = settings->gossip_interval_us < JITTER_MAX_US
				     ? settings->gossip_interval_us
				     : JITTER_MAX_US;

	*mongering = (struct mongering){
		.settings = settings,
		.store = store,
		.members = members,
		.outbox = outbox,
		.prng = prng,
	};
	table_init(&mongering->by_hash);
	/* Under Plumtree nothing is drawn, so that its runs in the simulator stay the
	 * same. */
	if (settings->strategy == STRATEGY_PLUMTREE)
		return;
	mongering->round_at_us = now_us + settings->gossip_interval_us - jitter_us +
				 prng_below(prng, jitter_us);
	table_set_seed(&mongering->by_hash, prng_next(prng));
}

void
mongering_fini(struct mongering *mongering)
{
	for (size_t i = 0; i < mongering->count; i++)
		free(mongering->hot[i]);
	free(mongering->hot);
	table_fini(&mongering->by_hash);
}

static bool
has_feedback(const struct mongering *mongering)
{
	return mongering->settings->strategy == STRATEGY_PUSH &&
	       mongering->settings->feedback != 0;
}

/* Whether others can be told of the record: under push it has to fit in a packet, under
 * pull its hash is sent first. */
static bool
can_be_told(const struct mongering *mongering, const struct record *record)
{
	struct record_view view = record_view(mongering->store, record);

	return mongering->settings->strategy != STRATEGY_PUSH ||
	       outbox_fits(mongering->outbox, &view);
}

static uint64_t
rounds_of_new(const struct mongering *mongering)
{
	uint64_t digit_count = 0; /* ⌈log₁₀(n + 1)⌉ */

	if (has_feedback(mongering))
		return FEEDBACK_COPY_COUNT_MAX;
	for (size_t n = mongering->members->live_count; n > 0; n /= 10)
		digit_count++;
	return mongering->settings->retransmit_factor * digit_count;
}

static void
add(struct mongering *mongering, const struct record *record, uint8_t hops)
{
	struct hot *hot;

	if (mongering->count >= HOT_COUNT_MAX || !can_be_told(mongering, record) ||
		table_find(&mongering->by_hash, record->hash) != NULL)
		return;
	mongering->hot = mem_grow(mongering->hot, mongering->count, &mongering->size,
		sizeof(*mongering->hot));
	hot = mem_new(sizeof(*hot));
	*hot = (struct hot){
		.hash = record->hash,
		.rounds = rounds_of_new(mongering),
		.hops = hops,
	};
	mongering->hot[mongering->count++] = hot;
	table_put(&mongering->by_hash, hot->hash, hot);
	assert(table_count(&mongering->by_hash) == mongering->count);
}

void
mongering_take(struct mongering *mongering, struct news_list *news)
{
	if (mongering->settings->strategy == STRATEGY_PLUMTREE)
		return;
	for (size_t i = 0; i < news->count; i++) {
		const struct record *record =
			store_find_hash(mongering->store, news->items[i].hash);

		/* It may have been replaced in the same turn. */
		if (record != NULL)
			add(mongering, record, news->items[i].hops);
	}
	news->count = 0;
}

/* Forgets records that are no longer hot, or no longer held. */
static void
forget_cold(struct mongering *mongering)
{
	size_t kept = 0;

	for (size_t i = 0; i < mongering->count; i++) {
		struct hot *hot = mongering->hot[i];

		if (hot->rounds != 0 &&
			store_find_hash(mongering->store, hot->hash) != NULL) {
			mongering->hot[kept++] = hot;
			continue;
		}
		table_remove(&mongering->by_hash, hot->hash);
		free(hot);
	}
	mongering->count = kept;
	assert(table_count(&mongering->by_hash) == kept);
}

/* There is nobody to tell. Who comes later takes the whole state. */
static void
cool_all(struct mongering *mongering)
{
	for (size_t i = 0; i < mongering->count; i++)
		mongering->hot[i]->rounds = 0;
}

/* --- push --- */

/* Sends hot records until the packet is full, the newest first. */
static void
push_to(struct mongering *mongering, const struct member *member)
{
	size_t room = mongering->settings->packet_size_max - WIRE_HEADER_SIZE;

	assert(member != mongering->members->self);
	for (size_t i = mongering->count; i-- > 0;) {
		struct hot *hot = mongering->hot[i];
		const struct record *record =
			store_find_hash(mongering->store, hot->hash);
		struct message message = {.type = MESSAGE_RECORD};
		size_t len;

		if (record == NULL || hot->rounds == 0)
			continue;
		message.record.hops = hot->hops;
		message.record.view = record_view(mongering->store, record);
		len = outbox_record_len(&message.record.view);
		if (len > room ||
			!outbox_put(mongering->outbox, &member->address, &message))
			continue;
		room -= len;
		hot->rounds--;
		hot->pushed = true;
	}
}

/* Nobody has answered in the last round that it had the record, so it was new to
 * somebody: the count of answers in a row starts again. */
static void
judge_round(struct mongering *mongering)
{
	for (size_t i = 0; i < mongering->count; i++) {
		struct hot *hot = mongering->hot[i];

		if (hot->pushed && !hot->answered)
			hot->known = 0;
		hot->pushed = false;
		hot->answered = false;
	}
}

static void
push(struct mongering *mongering)
{
	struct member_walk walk = members_walk(mongering->members, mongering->prng);
	const struct member *member = member_walk_next(&walk);

	if (member == NULL)
		cool_all(mongering);
	judge_round(mongering);
	for (size_t i = 0; member != NULL && i < mongering->settings->fanout; i++) {
		push_to(mongering, member);
		member = member_walk_next(&walk);
	}
}

/* --- feedback --- */

void
mongering_on_known(
	struct mongering *mongering, const struct address *from, uint64_t hash)
{
	if (!has_feedback(mongering))
		return;
	if (!address_equal(&mongering->answers.to, from)) {
		mongering_flush(mongering);
		mongering->answers =
			hash_sender_of(mongering->outbox, from, MESSAGE_IHAVE);
	}
	hash_sender_add(&mongering->answers, hash);
}

void
mongering_flush(struct mongering *mongering)
{
	hash_sender_flush(&mongering->answers);
}

void
mongering_on_ihave(struct mongering *mongering, const struct message *message)
{
	if (!has_feedback(mongering))
		return;
	for (size_t i = 0; i < message->hashes.count; i++) {
		struct hot *hot =
			table_find(&mongering->by_hash, hash_at(&message->hashes, i));

		if (hot == NULL)
			continue;
		hot->answered = true;
		if (++hot->known >= mongering->settings->feedback)
			hot->rounds = 0;
	}
}

/* --- pull --- */

void
mongering_tell(struct mongering *mongering, const struct address *to)
{
	struct hash_sender sender =
		hash_sender_of(mongering->outbox, to, MESSAGE_IHAVE);

	for (size_t i = 0; i < mongering->count; i++)
		if (store_find_hash(mongering->store, mongering->hot[i]->hash) != NULL)
			hash_sender_add(&sender, mongering->hot[i]->hash);
	hash_sender_flush(&sender);
}

static void
pull(struct mongering *mongering)
{
	struct member_walk walk = members_walk(mongering->members, mongering->prng);
	const struct member *member = member_walk_next(&walk);
	struct message message = {.type = MESSAGE_PULL};

	assert(mongering->settings->strategy != STRATEGY_PLUMTREE);
	if (member == NULL) {
		cool_all(mongering);
		return;
	}
	outbox_put(mongering->outbox, &member->address, &message);
	if (mongering->settings->strategy == STRATEGY_PUSH_PULL)
		mongering_tell(mongering, &member->address);
	for (size_t i = 0; i < mongering->count; i++)
		mongering->hot[i]->rounds -= mongering->hot[i]->rounds > 0;
}

/* --- time --- */

void
mongering_tick(struct mongering *mongering, uint64_t now_us)
{
	if (now_us < mongering_deadline(mongering))
		return;
	assert(mongering->settings->strategy != STRATEGY_PLUMTREE);
	mongering->round_at_us = now_us + mongering->settings->gossip_interval_us;
	if (mongering->settings->strategy == STRATEGY_PUSH)
		push(mongering);
	else
		pull(mongering);
	forget_cold(mongering);
}

uint64_t
mongering_deadline(const struct mongering *mongering)
{
	switch (mongering->settings->strategy) {
	case STRATEGY_PUSH:
		return mongering->count == 0 ? DEADLINE_NONE : mongering->round_at_us;
	case STRATEGY_PULL:
	case STRATEGY_PUSH_PULL:
		return mongering->round_at_us;
	case STRATEGY_PLUMTREE:
		break;
	}
	return DEADLINE_NONE;
}

void
mongering_check(const struct mongering *mongering)
{
	table_check(&mongering->by_hash);
	assert(mongering->count <= HOT_COUNT_MAX);
	assert(table_count(&mongering->by_hash) == mongering->count);
	for (size_t i = 0; i < mongering->count; i++)
		assert(table_find(&mongering->by_hash, mongering->hot[i]->hash) ==
			mongering->hot[i]);
}
