/* SPDX-License-Identifier: MIT */
#include "sim/checks/death_check.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"
#include "gossip/types.h"

/* A node that stood still has so much time to refute suspicions that began meanwhile. A
 * death within it is not false. */
#define RECOVERY_US (5 * SECOND_US)

static void
count_death(struct death_check *deaths, const struct host *host)
{
	uint64_t since_us = host->world->network.now_us - host->fault_us;

	if (host->node == NULL && !host->is_reloading)
		return;
	if (host->degraded || host->stalled ||
		(host->fault_us != 0 && since_us < RECOVERY_US))
		deaths->unwell_deaths++;
	else
		deaths->false_deaths++;
}

static bool
all_well_see_dead(const struct world *world, const bool *views)
{
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL && !world->hosts[i]->degraded &&
			!views[i])
			return false;
	return true;
}

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	struct death_check *deaths = (struct death_check *)observer;
	const struct world *world = host->world;
	bool is_dead = notice->kind == NOTICE_MEMBER_DEAD;

	if (!is_dead && notice->kind != NOTICE_MEMBER_JOINED)
		return;

	size_t index = world_index(notice->member);
	const struct host *target = world->hosts[index];
	bool *views = &deaths->views[index * world->count];

	if (is_dead && memchr(views, true, world->count) == NULL)
		count_death(deaths, target);
	views[host->index] = is_dead;
	if (target->node != NULL || deaths->detected[index] ||
		!all_well_see_dead(world, views))
		return;
	deaths->detected[index] = true;
	sample_add(&deaths->detected_ms,
		(double)(world->network.now_us - target->fault_us) / 1e3);
}

void
death_check_init(struct death_check *deaths, struct world *world)
{
	*deaths = (struct death_check){
		.observer = {.noticed = on_notice},
		.views = mem_new_array(world->count * world->count, sizeof(bool)),
		.detected = mem_new_array(world->count, sizeof(bool)),
	};
	world_observe(world, &deaths->observer);
}

void
death_check_fini(struct death_check *deaths)
{
	sample_fini(&deaths->detected_ms);
	free(deaths->views);
	free(deaths->detected);
}
