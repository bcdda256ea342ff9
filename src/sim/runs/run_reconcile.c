/* SPDX-License-Identifier: MIT */
#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/pack.h"
#include "base/prng.h"
#include "base/table.h"
#include "gossip/node_parts.h"
#include "gossip/state/sketch.h"
#include "gossip/state/store.h"
#include "sim/runs/baselines.h"
#include "sim/runs/scenario.h"
#include "sim/setup/cluster.h"
#include "sim/world/link.h"
#include "sim/world/sealing.h"
#include "sim/world/world.h"
#include "wire/header.h"
#include "wire/limits.h"
#include "wire/message.h"
#include "wire/record.h"

/*
 * Follows what two hosts with different records send each other until they are
 * equal, from the first message for that purpose on. Pings and acks do not count.
 *
 * A message is as deep as the deepest one that its sender had received, plus one:
 * half of that depth is the number of round trips.
 */
struct trace {
	struct observer observer;
	bool begun;
	bool equal;
	uint64_t bytes;      /* without IP, UDP and TCP headers */
	uint64_t depth[2];   /* of the deepest message that a host has received */
	struct table depths; /* of messages by their hash */
	double turn_us;      /* processor time when the turn began */
	double host_us[2];   /* processor time since the first message */
};

/* Not clock(), which wraps after 36 minutes where clock_t has 32 bits. */
static double
processor_us(void)
{
	struct timespec time = {0};

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
	return (double)time.tv_sec * 1e6 + (double)time.tv_nsec / 1e3;
}

/* --- what is said --- */

static void
note_said(struct trace *trace, size_t host, struct bytes bytes, size_t len)
{
	uintptr_t depth = (uintptr_t)trace->depth[host] + 1;

	if (len == 0 || trace->equal)
		return;
	trace->begun = true;
	trace->bytes += len;
	table_put(&trace->depths, hash_bytes(bytes, host), (void *)depth);
}

static void
note_heard(struct trace *trace, size_t host, struct bytes bytes)
{
	uintptr_t depth =
		(uintptr_t)table_find(&trace->depths, hash_bytes(bytes, 1 - host));

	if (depth > trace->depth[host] && !trace->equal)
		trace->depth[host] = depth;
}

/* Messages of failure detection. All others find or repair differences. */
static const bool is_probing[MESSAGE_TYPE_COUNT] = {
	[MESSAGE_PING] = true,
	[MESSAGE_ACK] = true,
	[MESSAGE_PING_REQ] = true,
	[MESSAGE_NACK] = true,
	[MESSAGE_RELAYED_ACK] = true,
	[MESSAGE_SUSPECT] = true,
	[MESSAGE_RELIEVE] = true,
};

/* The bytes of a datagram that are for repair, with the header; 0 when none are. */
static size_t
repair_len(const struct host *host, struct bytes datagram)
{
	struct reader reader = reader_of(datagram);
	struct header header;
	struct message message;
	size_t begin = WIRE_HEADER_SIZE;
	size_t len = 0;

	if (header_read(&reader, &header) != ERR_OK)
		return 0;
	while (message_read(&reader, WIRE_DATAGRAM_SIZE_MAX, &message) ==
		MESSAGE_TAKEN) {
		if (!is_probing[message.type])
			len += reader.pos - begin;
		begin = reader.pos;
	}
	if (len == 0)
		return 0;
	datagram.len = len + WIRE_HEADER_SIZE;
	return sealing_wire_size(host, datagram) - DATAGRAM_OVERHEAD;
}

/* --- turns --- */

static void
end_turn(struct trace *trace, const struct host *host)
{
	if (!trace->begun || trace->equal)
		return;
	trace->host_us[host->index] += processor_us() - trace->turn_us;
	trace->equal = world_agrees(host->world, NULL);
}

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct trace *trace = (struct trace *)observer;

	(void)peer;
	switch (sight) {
	case SIGHT_SENT:
		note_said(trace, host->index, bytes, repair_len(host, bytes));
		break;
	case SIGHT_SAID:
		note_said(trace, host->index, bytes,
			sealing_stream_size(host->world, bytes.len));
		break;
	case SIGHT_RECEIVED:
	case SIGHT_HEARD:
		note_heard(trace, host->index, bytes);
		break;
	case SIGHT_BEGUN:
		trace->turn_us = processor_us();
		break;
	case SIGHT_ENDED:
		end_turn(trace, host);
		break;
	case SIGHT_CONTACT:
	case SIGHT_HANDSHAKE:
		break;
	}
}

/* --- differences --- */

static void
put(struct world *world, size_t host, const struct record_view *view)
{
	struct store *store = &world->hosts[host]->node->store;
	enum store_result result = store_apply(store, view, store_hash(store, view));

	assert(result == STORE_APPLIED);
	(void)result;
}

/* Puts records directly into both stores: some on both hosts, the others on one of
 * them, by chance. Returns the size of these records as they travel. */
static uint64_t
diverge(struct trial *trial)
{
	const struct options *options = trial->options;
	struct world *world = trial->world;
	uint8_t *value = mem_new((size_t)options->value_size + 1);
	uint64_t bytes = 0;
	struct prng prng;
	char key[32];
	struct record_view view = {
		.kind = RECORD_SHARED,
		.stamp = host_now(world->hosts[0]).wall_ms << 16,
		.value = bytes_of(value, (size_t)options->value_size),
	};

	prng_init(&prng, ~trial->seed);
	for (uint64_t i = 0; i < options->records + trial->difference; i++) {
		bool common = i < options->records;
		uint8_t host = common ? 0 : (uint8_t)prng_below(&prng, 2);

		snprintf(key, sizeof(key), "record/%08" PRIu64, i);
		view.key = bytes_of_string(key);
		view.writer = hash_pair(i % options->writers, trial->seed, 0) | 1;
		put(world, host, &view);
		if (common)
			put(world, 1, &view);
		else
			bytes += record_len(&view);
	}
	free(value);
	return bytes;
}

/* --- the command --- */

/* Writes over which the upkeep is measured. */
#define UPKEEP_COUNT 100000

/* The processor time for updating the sketch when a write replaces another. */
static double
upkeep_us(uint64_t seed)
{
	struct sketch sketch;
	struct prng prng;
	double begin_us;
	double took_us;

	prng_init(&prng, seed);
	sketch_init(&sketch, seed);
	sketch_reset(&sketch, SKETCH_LENGTH, SKETCH_RANGE_COUNT);
	begin_us = processor_us();
	for (size_t i = 0; i < UPKEEP_COUNT; i++) {
		sketch_add(&sketch, prng_next(&prng));
		sketch_remove(&sketch, prng_next(&prng));
	}
	took_us = processor_us() - begin_us;
	sketch_fini(&sketch);
	return took_us / UPKEEP_COUNT;
}

/* A run that failed has no other figures. */
static void
collect(struct trial *trial, const struct trace *trace, uint64_t value_bytes,
	double equal_s)
{
	double deepest = fmax((double)trace->depth[0], (double)trace->depth[1]);
	bool failed = isnan(equal_s);
	double metadata = failed ? (double)NAN : (double)(trace->bytes - value_bytes);
	double round_trips = failed ? (double)NAN : deepest / 2;
	double first_us = failed ? (double)NAN : trace->host_us[0];
	double second_us = failed ? (double)NAN : trace->host_us[1];

	trial_add(trial, "records", SUMMARY_MEDIAN, 0, (double)trial->options->records);
	trial_add(trial, "differences", SUMMARY_MEDIAN, 0, (double)trial->difference);
	trial_add(trial, "metadata_bytes", SUMMARY_MEDIAN, 0, metadata);
	trial_add(trial, "metadata_max_bytes", SUMMARY_MAX, 0, metadata);
	trial_add(trial, "value_bytes", SUMMARY_MEDIAN, 0, (double)value_bytes);
	trial_add(trial, "round_trips", SUMMARY_MEDIAN, 1, round_trips);
	trial_add(trial, "round_trips_max", SUMMARY_MAX, 1, round_trips);
	trial_add(trial, "cpu_us", SUMMARY_MEDIAN, 0, first_us + second_us);
	trial_add(trial, "cpu_most_us", SUMMARY_MEDIAN, 0, fmax(first_us, second_us));
	trial_add(trial, "upkeep_us", SUMMARY_MEDIAN, 2, upkeep_us(trial->seed));
	trial_add(trial, "equal_p50_s", SUMMARY_MEDIAN, 2, equal_s);
	trial_add(trial, "failed", SUMMARY_SUM, 0, failed);
}

static void
run(struct trial *trial)
{
	uint64_t value_bytes = diverge(trial);
	struct trace trace = {.observer = {.seen = on_seen}};
	struct baselines baselines = baselines_measure(trial);

	table_init(&trace.depths);
	world_observe(trial->world, &trace.observer);
	collect(trial, &trace, value_bytes,
		cluster_wait(trial->world, world_agrees, trial->world->network.now_us));
	baselines_report(trial, &baselines);
	world_unobserve(trial->world, &trace.observer);
	table_fini(&trace.depths);
}

const struct scenario reconcile_scenario = {
	.name = "reconcile",
	.help = "measure the cost of anti-entropy between two nodes",
	.note = "bytes exclude IP, UDP and TCP headers",
	.run = run,
};
