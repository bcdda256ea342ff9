/* SPDX-License-Identifier: MIT */
#pragma once

#include <check.h>
#include <stdio.h>
#include <stdlib.h>

#include "gossip/request.h"
#include "sim/checks/death_check.h"
#include "sim/setup/cluster.h"
#include "sim/world/world.h"

/* What scenarios have in common. */

#define FRESH_SEED_COUNT 4

/* Returns the seed for a run, numbered from 1 to `count`. That is its number, but the
 * last few seeds start at SWEEP_SEED if the environment has it. */
static inline uint64_t
scene_seed(uint64_t number, uint64_t count)
{
	const char *text = getenv("SWEEP_SEED");
	uint64_t first;
	char *end;

	if (text == NULL || number + FRESH_SEED_COUNT <= count)
		return number;
	first = strtoull(text, &end, 10);
	ck_assert_msg(
		end != text && *end == '\0', "SWEEP_SEED is not a number: %s", text);
	return first + count - number;
}

/* Names the seed in the test's log, since a run that crashes reports nothing. */
static inline void
scene_log_seed(uint64_t seed)
{
	fprintf(stderr, "# seed %llu\n", (unsigned long long)seed);
}

/* A local network: 0.3 to 1 ms one way, nothing lost. */
static inline struct path
scene_local(void)
{
	return (struct path){.delay = delay_uniform(300, 1000)};
}

/* The world gets so many hosts, which know each other and run for three seconds. */
static inline void
scene_fill(struct world *world, size_t count)
{
	while (world->count < count)
		world_add(world);
	cluster_introduce(world, VIEWS_ALL);
	world_run(world, 3 * SECOND_US);
}

/* An empty world gets so many hosts, which join through the first. */
static inline void
scene_join(struct world *world, size_t count)
{
	world_add(world);
	world->settings.seed_count = 1;
	while (world->count < count)
		world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, 10 * SECOND_US));
}

static inline struct world *
scene_new(const struct path *path, size_t count, uint64_t seed)
{
	struct world *world = world_new(path, seed);

	scene_fill(world, count);
	return world;
}

/* The same with the daemon's handshakes and packet sizes, as in rumor-sim. */
static inline struct world *
scene_new_encrypted(const struct path *path, size_t count, uint64_t seed)
{
	struct world *world = world_new(path, seed);

	world->is_encrypted = true;
	scene_fill(world, count);
	return world;
}

static inline struct status
scene_status(const struct world *world, size_t host)
{
	struct status status;

	node_status(world->hosts[host]->node, &status);
	return status;
}

/* Returns on how many other hosts this one is live. They must be running. */
static inline size_t
scene_live_count(const struct host *host)
{
	const struct world *world = host->world;
	struct member_view view;
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++)
		count += i != host->index &&
			 node_get_member(world->hosts[i]->node,
				 host->settings.identity.id, &view) &&
			 member_view_is_live(&view);
	return count;
}

/* A program on the host sets a key, or deletes it when the value is NULL. */
static inline void
scene_write(struct world *world, size_t host, const char *key, const char *value,
	uint64_t ttl_ms)
{
	struct input input = {
		.kind = value == NULL ? INPUT_DELETE : INPUT_SET,
		.number = ttl_ms,
		.key = bytes_of_string(key),
		.bytes = bytes_of_string(value == NULL ? "" : value),
	};

	ck_assert_int_eq(host_ask(world->hosts[host], input), ERR_OK);
}
