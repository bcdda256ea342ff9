/* SPDX-License-Identifier: MIT */
#include "sim/runs/spread.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "gossip/request.h"
#include "sim/setup/cluster.h"
#include "sim/world/link.h"
#include "sim/world/sealing.h"
#include "wire/header.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/message.h"

#define KEY_SIZE 48

/* Looking for many writes after each piece of a stream takes long. So hosts are looked
 * at less often, by a millisecond for each so many writes. */
#define FEW_UPDATE_COUNT 500

/* --- who has what --- */

static void
write_key(const struct spread *spread, size_t update, char key[KEY_SIZE])
{
	snprintf(key, KEY_SIZE, "%s%zu", spread->prefix, update);
}

/* The followed write that a key stands for; NULL for another key. */
static struct update *
find_update(struct spread *spread, struct bytes key)
{
	struct bytes prefix = bytes_of_string(spread->prefix);
	size_t index = 0;

	if (!bytes_has_prefix(key, prefix))
		return NULL;
	for (size_t i = prefix.len; i < key.len; i++)
		index = 10 * index + (size_t)(key.data[i] - '0');
	return index < spread->update_count ? &spread->updates[index] : NULL;
}

static void
mark(struct spread *spread, struct update *update, size_t host, size_t from)
{
	if (update->has[host])
		return;
	update->has[host] = 1;
	update->arrivals[update->count++] = (struct arrival){
		.host = (uint32_t)host,
		.from = (uint32_t)from,
		.after_us = spread->world->network.now_us - update->began_us,
	};
	spread->complete_count += update->count == update->wanted;
}

static void
look(struct spread *spread, size_t index, size_t host, size_t from)
{
	struct item item;
	char key[KEY_SIZE];

	write_key(spread, index, key);
	if (node_get(spread->world->hosts[host]->node, bytes_of_string(key), false,
		    &item) == ERR_OK)
		mark(spread, &spread->updates[index], host, from);
}

/* --- what passes --- */

/* Reads the messages of a datagram, with those inside a RELAY in place of it. */
struct unwrapper {
	struct reader outer;
	struct reader inner;
	uint64_t target; /* of the RELAY around the last message; 0 for none */
};

static bool
open_datagram(struct bytes datagram, struct unwrapper *ret_reader)
{
	struct header header;

	*ret_reader = (struct unwrapper){.outer = reader_of(datagram)};
	return header_read(&ret_reader->outer, &header) == ERR_OK;
}

static bool
next_message(struct unwrapper *reader, struct message *ret_message)
{
	while (reader->target == 0 ||
		message_read(&reader->inner, WIRE_DATAGRAM_SIZE_MAX, ret_message) !=
			MESSAGE_TAKEN) {
		reader->target = 0;
		if (message_read(&reader->outer, WIRE_DATAGRAM_SIZE_MAX, ret_message) !=
			MESSAGE_TAKEN)
			return false;
		if (ret_message->type != MESSAGE_RELAY)
			break;
		reader->target = ret_message->relay.target;
		reader->inner = reader_of(ret_message->relay.messages);
	}
	return true;
}

static bool
carries_record(const struct message *message)
{
	return message->type == MESSAGE_RECORD || message->type == MESSAGE_GIVE;
}

static bool
names_records(const struct message *message)
{
	return message->type == MESSAGE_IHAVE || message->type == MESSAGE_GRAFT;
}

/* What a datagram has in it of broadcasting. */
struct content {
	uint64_t copies;
	uint64_t digests;
	bool counts; /* it is part of broadcasting writes */
};

static void
count_message(
	struct spread *spread, const struct message *message, struct content *content)
{
	bool is_copy = carries_record(message) &&
		       find_update(spread, message->record.view.key) != NULL;

	content->copies += is_copy;
	if (names_records(message))
		content->digests += message->hashes.count;
	content->counts |= is_copy || names_records(message) ||
			   message->type == MESSAGE_PRUNE ||
			   message->type == MESSAGE_PULL;
}

static struct content
content_of(struct spread *spread, struct bytes datagram)
{
	struct content content = {0};
	struct message message;
	struct unwrapper reader;

	if (!open_datagram(datagram, &reader))
		return content;
	while (next_message(&reader, &message))
		count_message(spread, &message, &content);
	return content;
}

static void
count_sent(struct spread *spread, bool crosses, struct content content, size_t size)
{
	if (!content.counts)
		return;
	spread->datagrams++;
	spread->copies += content.copies;
	spread->digests += content.digests;
	spread->bytes += size;
	if (!crosses)
		return;
	spread->border_copies += content.copies;
	spread->border_names += content.digests != 0;
	spread->border_bytes += size;
}

static uint64_t
pair_of(const struct host *a, const struct host *b)
{
	return a->index < b->index ? (uint64_t)a->index << 32 | b->index
				   : (uint64_t)b->index << 32 | a->index;
}

static void
note_contact(struct spread *spread, uint64_t pair, struct bytes datagram)
{
	if (content_of(spread, datagram).counts)
		table_put(&spread->contacts, pair, spread);
	else
		table_remove(&spread->contacts, pair);
}

static void
count_handshake(struct spread *spread, const struct host *host, const struct host *peer,
	struct bytes packet)
{
	struct content content = {
		.counts = table_find(&spread->contacts, pair_of(host, peer)) != NULL};

	count_sent(spread, link_crosses(host, peer), content,
		packet.len + DATAGRAM_OVERHEAD);
}

static void
note_received(struct spread *spread, size_t host, size_t from, struct bytes datagram)
{
	uint64_t own_id = short_id_of(spread->world->hosts[host]->disk.identity.id);
	struct message message;
	struct unwrapper reader;

	if (!open_datagram(datagram, &reader))
		return;
	while (next_message(&reader, &message)) {
		const struct update *update =
			carries_record(&message) &&
					(reader.target == 0 || reader.target == own_id)
				? find_update(spread, message.record.view.key)
				: NULL;

		if (update != NULL && update->has[host])
			spread->duplicates++;
		else if (update != NULL)
			look(spread, (size_t)(update - spread->updates), host, from);
	}
}

static void
look_at(struct spread *spread, size_t host, size_t from)
{
	for (size_t i = 0; i < spread->update_count; i++)
		if (!spread->updates[i].has[host])
			look(spread, i, host, from);
}

static void
note_heard(struct spread *spread, size_t host, size_t from)
{
	uint64_t now_us = spread->world->network.now_us;

	if (now_us < spread->look_at_us[host])
		return;
	spread->look_at_us[host] =
		now_us + spread->update_count / FEW_UPDATE_COUNT * MS_US;
	look_at(spread, host, from);
}

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct spread *spread = (struct spread *)observer;

	if (sight == SIGHT_SENT)
		count_sent(spread, peer != NULL && link_crosses(host, peer),
			content_of(spread, bytes), sealing_wire_size(host, bytes));
	else if (sight == SIGHT_CONTACT && peer != NULL)
		note_contact(spread, pair_of(host, peer), bytes);
	else if (sight == SIGHT_HANDSHAKE && peer != NULL)
		count_handshake(spread, host, peer, bytes);
	else if (sight == SIGHT_RECEIVED)
		note_received(spread, host->index, peer->index, bytes);
	else if (sight == SIGHT_HEARD)
		note_heard(spread, host->index, peer->index);
}

/* --- following --- */

void
spread_init(struct spread *spread, struct world *world, size_t ignored_count)
{
	*spread = (struct spread){
		.observer = {.seen = on_seen},
		.world = world,
		.ignored_count = ignored_count,
		.look_at_us = mem_new_array(world->count, sizeof(*spread->look_at_us)),
	};
	snprintf(spread->prefix, sizeof(spread->prefix), "spread%llu/",
		(unsigned long long)world->network.now_us);
	table_init(&spread->contacts);
	world_observe(world, &spread->observer);
}

void
spread_fini(struct spread *spread)
{
	world_unobserve(spread->world, &spread->observer);
	for (size_t i = 0; i < spread->update_count; i++) {
		free(spread->updates[i].has);
		free(spread->updates[i].arrivals);
	}
	free(spread->updates);
	free(spread->look_at_us);
	table_fini(&spread->contacts);
}

static struct update *
add_update(struct spread *spread)
{
	const struct world *world = spread->world;
	struct update *update;

	spread->updates = mem_grow(spread->updates, spread->update_count,
		&spread->update_size, sizeof(*spread->updates));
	update = &spread->updates[spread->update_count++];
	*update = (struct update){
		.began_us = world->network.now_us,
		.has = mem_new(world->count),
		.arrivals = mem_new_array(world->count, sizeof(*update->arrivals)),
	};
	for (size_t i = 0; i < world->count; i++) {
		bool counts =
			i >= spread->ignored_count && world->hosts[i]->node != NULL;

		update->has[i] = !counts;
		update->wanted += counts;
	}
	return update;
}

void
spread_write(struct spread *spread, size_t host, size_t value_size)
{
	char key[KEY_SIZE];

	write_key(spread, spread->update_count, key);
	mark(spread, add_update(spread), host, host);
	cluster_write(spread->world, host, key, value_size);
}

bool
spread_is_complete(const struct world *world, const void *context)
{
	const struct spread *spread = context;

	(void)world;
	return spread->complete_count == spread->update_count;
}

void
spread_excuse(struct spread *spread, size_t host)
{
	for (size_t i = 0; i < spread->update_count; i++) {
		struct update *update = &spread->updates[i];

		if (update->has[host])
			continue;
		update->has[host] = 1;
		update->wanted--;
		spread->complete_count += update->count == update->wanted;
	}
}

void
spread_look(struct spread *spread)
{
	for (size_t i = 0; i < spread->world->count; i++)
		if (spread->world->hosts[i]->node != NULL)
			look_at(spread, i, i);
}

uint64_t
spread_missed(const struct spread *spread)
{
	uint64_t missed = 0;

	for (size_t i = 0; i < spread->update_count; i++)
		missed += spread->updates[i].wanted - spread->updates[i].count;
	return missed;
}

double
update_time_ms(const struct update *update, double share)
{
	size_t wanted = (size_t)ceil(share * (double)update->wanted);

	if (update->count < wanted)
		return (double)NAN;
	return (double)update->arrivals[wanted - 1].after_us / 1e3;
}

void
spread_times(const struct spread *spread, double share, struct sample *sample)
{
	for (size_t i = 0; i < spread->update_count; i++) {
		double ms = update_time_ms(&spread->updates[i], share);

		if (!isnan(ms))
			sample_add(sample, ms);
	}
}

void
spread_pairs(const struct spread *spread, struct sample *sample)
{
	for (size_t i = 0; i < spread->update_count; i++) {
		const struct update *update = &spread->updates[i];

		for (size_t j = 0; j < update->count; j++)
			sample_add(sample, (double)update->arrivals[j].after_us / 1e3);
	}
}

/* --- ways --- */

static const struct arrival *
last_arrival(const struct update *update)
{
	return &update->arrivals[update->count - 1];
}

const struct update *
spread_slowest(const struct spread *spread)
{
	const struct update *slowest = NULL;

	for (size_t i = 0; i < spread->update_count; i++) {
		const struct update *update = &spread->updates[i];

		if (slowest == NULL || last_arrival(update)->after_us >
					       last_arrival(slowest)->after_us)
			slowest = update;
	}
	return slowest;
}

/* Goes back as far as the way is known, and prints from there on. */
static void
print_way_to(const struct update *update, size_t index)
{
	const struct arrival *arrival = &update->arrivals[index];

	for (size_t i = 0; i < index; i++) {
		if (update->arrivals[i].host != arrival->from)
			continue;
		print_way_to(update, i);
		fprintf(stderr, " >");
	}
	fprintf(stderr, " n%" PRIu32 " %.1f", arrival->host,
		(double)arrival->after_us / 1e3);
}

void
spread_print_way(const struct spread *spread, uint64_t seed)
{
	const struct update *slowest = spread_slowest(spread);

	assert(slowest != NULL);
	fprintf(stderr, "seed %" PRIu64 ", write %zu, ms:", seed,
		(size_t)(slowest - spread->updates) + 1);
	print_way_to(slowest, slowest->count - 1);
	fputc('\n', stderr);
}

void
spread_print_doubling(const struct spread *spread, uint64_t seed)
{
	const struct update *slowest = spread_slowest(spread);

	assert(slowest != NULL);
	fprintf(stderr, "seed %" PRIu64 ", write %zu:\n%8s %10s\n", seed,
		(size_t)(slowest - spread->updates) + 1, "holders", "ms");
	for (size_t count = 1; count < slowest->count;) {
		count = 2 * count < slowest->count ? 2 * count : slowest->count;
		fprintf(stderr, "%8zu %10.1f\n", count,
			(double)slowest->arrivals[count - 1].after_us / 1e3);
	}
}
