/* SPDX-License-Identifier: MIT */
#pragma once

#include <check.h>

#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "scene.h"
#include "sim/checks/voter_check.h"
#include "sim/world/traffic.h"
#include "wire/header.h"
#include "wire/message.h"

/* What the scenarios with voters have in common. */

/* The time within which a majority that is back has a quorum. */
#define QUORUM_US (3 * SECOND_US)

static inline bool
has_full_list(const struct world *world, const void *context)
{
	size_t count = 0;
	size_t last = 0;

	for (size_t i = 0; i < world->count; i++) {
		if (world->hosts[i]->node == NULL)
			continue;
		count += world->hosts[i]->settings.keeps;
		last = i;
	}
	return world_has_stable_voters(world, context) &&
	       host_voters(world->hosts[last])->count >=
		       (count < VOTER_COUNT_MAX ? count : VOTER_COUNT_MAX);
}

static inline void
await_voters(struct world *world)
{
	ck_assert(world_run_until(world, has_full_list, NULL, 60 * SECOND_US));
}

/* Adds hosts with disks that join the first one, and waits for their voter list. */
static inline void
grow(struct world *world, size_t count)
{
	world->settings.keeps = true;
	while (world->count < count) {
		world_add(world);
		world->settings.seed_count = 1;
	}
	await_voters(world);
	world_run(world, 3 * SECOND_US);
}

static inline struct world *
voting_world(size_t count, uint64_t seed)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, seed);

	grow(world, count);
	return world;
}

static inline struct quorum_view
view_of(const struct host *host)
{
	struct quorum_view view;

	node_quorum(host->node, &view);
	return view;
}

/* Returns the running voter with that rank in the list; the first one leads it. */
static inline struct host *
find_voter(const struct world *world, size_t rank)
{
	for (size_t i = 0; i < world->count; i++) {
		struct host *host = world->hosts[i];

		if (host->node != NULL && host_voters(host)->voters[rank].member ==
						  host->node->members.self->short_id)
			return host;
	}
	ck_abort_msg("voter %zu does not run", rank);
}

static inline struct host *
find_spare(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL && !view_of(world->hosts[i]).is_voter)
			return world->hosts[i];
	ck_abort_msg("all hosts vote");
}

/* --- faults --- */

struct departures {
	struct observer observer;
	bool has_left[16];
};

static inline void
note_departure(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	((struct departures *)observer)->has_left[host->index] |=
		notice->kind == NOTICE_LEAVE_DONE;
}

/* Stops these hosts cleanly, at the same time. */
static inline void
stop_cleanly(struct world *world, size_t first, size_t count)
{
	struct departures departures = {.observer.noticed = note_departure};
	size_t running = running_count(world) - count;

	world_observe(world, &departures.observer);
	for (size_t i = first; i < first + count; i++)
		ck_assert_int_eq(
			host_ask(world->hosts[i], (struct input){.kind = INPUT_LEAVE}),
			ERR_OK);
	for (unsigned ms = 0; running_count(world) > running; ms++) {
		ck_assert_uint_le(ms, 3100);
		world_run(world, MS_US);
		for (size_t i = first; i < first + count; i++)
			if (departures.has_left[i] && world->hosts[i]->node != NULL)
				host_stop(world->hosts[i]);
	}
	world_unobserve(world, &departures.observer);
}

static inline void
lose_vote(struct host *host)
{
	host_crash(host);
	host->settings.has_lost_writes = true;
	host_restart(host);
	host->settings.has_lost_writes = false;
}

/* --- operations --- */

static inline struct settling *
begin(struct host *host, struct settle settle)
{
	struct settling *settling;

	ck_assert_int_eq(
		node_settle(host->node, &settle, host_now(host), &settling), ERR_OK);
	traffic_settle(host);
	return settling;
}

/* Waits for the result, which is ERR_TIMEOUT after that time. */
static inline enum err
finish(struct host *host, struct settling *settling, uint64_t timeout_us)
{
	uint64_t until_us = host->world->network.now_us + timeout_us;
	struct settled settled = node_settled(host->node, settling);

	while (!settled.is_done && settled.failure == ERR_OK &&
		host->world->network.now_us < until_us) {
		world_run(host->world, MS_US);
		settled = node_settled(host->node, settling);
	}
	node_end_settle(host->node, settling, host_now(host));
	traffic_settle(host);
	return settled.is_done || settled.failure != ERR_OK ? settled.failure
							    : ERR_TIMEOUT;
}

static inline struct settle
write_of(const char *key, const char *value)
{
	return (struct settle){.write = {.key = bytes_of_string(key),
				       .value = bytes_of_string(value)}};
}

static inline struct settle
lock_of(const char *key)
{
	return (struct settle){
		.write = {.key = bytes_of_string(key), .is_ephemeral = true}};
}

static inline enum err
quorum_write(struct host *host, const char *value, uint64_t timeout_us)
{
	return finish(host, begin(host, write_of("key", value)), timeout_us);
}

static inline void
expect_value(const struct host *host, const char *key, const char *value)
{
	struct item item;

	ck_assert_int_eq(
		node_get(host->node, bytes_of_string(key), false, &item), ERR_OK);
	ck_assert(bytes_equal(item.value, bytes_of_string(value)));
}

static inline enum err
quorum_read(struct host *host)
{
	struct settle settle = write_of("key", "");

	settle.kind = SETTLE_KIND_GET;
	return finish(host, begin(host, settle), 3 * SECOND_US);
}

static inline enum err
try_lock(struct host *host, const char *key)
{
	return finish(host, begin(host, lock_of(key)), 5 * SECOND_US);
}

/* Tries every 200 ms, like a client that waits. Returns how long it took. */
static inline uint64_t
await_lock(struct host *host, const char *key)
{
	uint64_t began_us = host->world->network.now_us;

	while (try_lock(host, key) != ERR_OK) {
		ck_assert_uint_lt(
			host->world->network.now_us - began_us, 60 * SECOND_US);
		world_run(host->world, 200 * MS_US);
	}
	return host->world->network.now_us - began_us;
}

static inline struct lock_view
lock_at(const struct host *host, const char *key)
{
	return node_lock(host->node, bytes_of_string(key));
}

static inline void
unlock(struct host *host, const char *key)
{
	node_release(host->node, bytes_of_string(key), lock_at(host, key).version,
		host_now(host));
	traffic_settle(host);
}

static inline void
expect_acknowledged(struct host *host, const char *value)
{
	ck_assert_int_eq(quorum_read(host), ERR_OK);
	expect_value(host, "key", value);
}

static inline void
expect_no_quorum(struct host *host)
{
	ck_assert_int_eq(quorum_write(host, "lost", 10 * SECOND_US), ERR_TIMEOUT);
	ck_assert(!view_of(host).has_quorum);
}

static inline void
forget(struct host *host, const char *name)
{
	ck_assert_int_eq(host_ask(host, (struct input){.kind = INPUT_FORGET,
						.key = bytes_of_string(name)}),
		ERR_OK);
}

/* --- traffic --- */

/* Counts the messages of the quorum protocol in datagrams. */
struct message_counter {
	struct observer observer;
	size_t count;
};

static inline void
count_messages(struct observer *observer, const struct host *host,
	const struct host *peer, enum sight sight, struct bytes bytes)
{
	struct reader reader = reader_of(bytes);
	struct message message;
	struct header header;

	(void)host;
	(void)peer;
	if (sight != SIGHT_SENT)
		return;
	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	while (message_read(&reader, WIRE_DATAGRAM_SIZE_MAX, &message) == MESSAGE_TAKEN)
		((struct message_counter *)observer)->count +=
			message.type >= MESSAGE_PROPOSE &&
			message.type <= MESSAGE_CHANGED;
}
