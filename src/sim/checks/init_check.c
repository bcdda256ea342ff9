/* SPDX-License-Identifier: MIT */
#include "sim/checks/init_check.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/mem.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/setup/cluster.h"
#include "sim/world/link.h"
#include "sim/world/network.h"

static bool
has_lasted(const struct init_check *check, uint64_t since_us, uint64_t span_us)
{
	return since_us != DEADLINE_NONE &&
	       check->world->network.now_us - since_us >= span_us;
}

/* --- the surroundings of a node --- */

static bool
is_network_healthy(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];

		if (host->stalled || host->loss > 0 || host->bytes_per_s != 0)
			return false;
		for (size_t j = 0; j < world->count; j++)
			if (!link_is_open(host, world->hosts[j]) ||
				paths_find(&world->paths, i, j)->clogged_until_us >
					world->network.now_us)
				return false;
	}
	return true;
}

/* A node waits for a member that has answered until it declares that member dead, which
 * takes longer the more probes have failed. */
static bool
has_heard_live_member(const struct host *host)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(host->node, &cursor, &view))
		if (!view.is_self && view.heard_us != 0 && member_view_is_live(&view))
			return true;
	return false;
}

static bool
is_isolated(const struct host *host)
{
	for (size_t i = 0; i < host->world->count; i++) {
		const struct host *other = host->world->hosts[i];

		if (other != host && other->node != NULL &&
			(link_is_open(host, other) || link_is_open(other, host)))
			return false;
	}
	return !host->stalled;
}

/* For a host that has not joined: returns whether a healthy cluster has it as a seed,
 * or has a member that is a seed of the host. */
static bool
misses_cluster(struct init_check *check, const struct host *host)
{
	uint64_t start_us = check->hosts[host->index].start_us;
	bool has_new_cluster = false;

	for (size_t i = 0; i < check->world->count && check->healthy_us <= start_us;
		i++) {
		const struct host *other = check->world->hosts[i];
		bool is_linked =
			host_has_seed(other, host) || host_has_seed(host, other);

		if (other == host || !is_linked || check->hosts[i].synced_us > start_us)
			continue;
		/* A host that resumes after a stall reads all its input at one instant.
		 * What it sends first may still say that it is uninitialized. */
		if (check->hosts[i].uninitialized_us != start_us)
			return true;
		has_new_cluster = true;
	}
	run_log_excuse(check->log, EXEMPT_JOIN_SAME_INSTANT, has_new_cluster);
	return false;
}

/* --- at each input --- */

static void
check_levels(struct init_check *check, const struct host *host)
{
	time_track(&check->hosts[host->index].initialized_us, host_is_initialized(host),
		check->world->network.now_us);
	time_track(&check->hosts[host->index].synced_us,
		host_is_synced(host) && !host->node->self.is_leaving,
		check->world->network.now_us);
}

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct init_check *check = (struct init_check *)observer;
	struct init_host *own = &check->hosts[host->index];

	(void)peer;
	(void)bytes;
	if (sight == SIGHT_BEGUN) {
		own->is_in_input = true;
		if (!host_is_initialized(host))
			own->uninitialized_us = check->world->network.now_us;
	} else if (sight == SIGHT_ENDED) {
		own->is_in_input = false;
		check_levels(check, host);
	}
}

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	struct init_check *check = (struct init_check *)observer;
	const struct init_host *own = &check->hosts[host->index];

	if (notice->kind == NOTICE_BOOTSTRAPPED && own->is_in_input)
		run_log_fail(check->log, "%s has bootstrapped by itself", host->name);
	if (notice->kind == NOTICE_ID_CHANGED)
		check->cloned_us = check->world->network.now_us;
}

/* --- from time to time --- */

/* A node that comes from a snapshot has started earlier. */
static bool
has_just_started(const struct host *host)
{
	return host->node != NULL &&
	       host->node->first_sync.start_us == host_now(host).mono_us;
}

static void
begin_life(struct init_check *check, const struct host *host)
{
	enum init_state stored = host->settings.init;

	check->hosts[host->index] = (struct init_host){
		.life = host_life(host),
		.start_us = check->world->network.now_us,
		.uninitialized_us = DEADLINE_NONE,
		.initialized_us = DEADLINE_NONE,
		.synced_us = DEADLINE_NONE,
		.isolated_us = DEADLINE_NONE,
		.alone_us = DEADLINE_NONE,
		.is_new = has_just_started(host) && stored == INIT_UNRECORDED,
	};
}

static void
check_progress(struct init_check *check, const struct host *host)
{
	struct init_host *own = &check->hosts[host->index];
	uint64_t now_us = check->world->network.now_us;
	bool is_waiting = host_is_initialized(host) && !host_is_synced(host);
	bool waits_isolated = is_waiting && is_isolated(host);
	bool was_cloned = check->cloned_us > own->start_us;
	bool has_joined = host_has_joined(host) && (!was_cloned || !is_waiting);
	bool had_time = has_lasted(check, own->start_us, INIT_CHECK_SYNC_US) &&
			has_lasted(check, check->healthy_us, INIT_CHECK_SYNC_US);

	time_track(&own->isolated_us, waits_isolated, now_us);
	time_track(
		&own->alone_us, waits_isolated && !has_heard_live_member(host), now_us);
	if (waits_isolated &&
		!run_log_check(check->log, RULE_SYNC_ALONE,
			!has_lasted(check, own->isolated_us, INIT_CHECK_ALONE_US)) &&
		!run_log_excuse(check->log, EXEMPT_ALONE_MEMBER_HEARD,
			!has_lasted(check, own->alone_us, INIT_CHECK_ALONE_US)))
		run_log_fail(check->log,
			"%s is initialized and alone, but does not become synced",
			host->name);
	if (is_waiting && had_time &&
		has_lasted(check, own->initialized_us, INIT_CHECK_SYNC_US))
		run_log_fail(check->log,
			"%s is initialized, but does not become synced", host->name);
	if (own->is_new && had_time &&
		!run_log_check(check->log, RULE_JOIN,
			has_joined || !misses_cluster(check, host)) &&
		!run_log_excuse(check->log, EXEMPT_JOIN_SHARED_ID,
			was_cloned && host_is_synced(host)))
		run_log_fail(check->log, "%s does not sync from a healthy cluster",
			host->name);
}

bool
init_check_look(struct init_check *check)
{
	const struct world *world = check->world;

	time_track(&check->healthy_us, is_network_healthy(world),
		check->world->network.now_us);
	for (size_t i = 0; i < world->count; i++) {
		if (check->hosts[i].life != host_life(world->hosts[i]))
			begin_life(check, world->hosts[i]);
		check_levels(check, world->hosts[i]);
	}
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			check_progress(check, world->hosts[i]);
	return run_log_is_clean(check->log);
}

void
init_check_init(struct init_check *check, struct world *world, struct run_log *log)
{
	*check = (struct init_check){
		.observer = {.seen = on_seen, .noticed = on_notice},
		.world = world,
		.log = log,
		.hosts = mem_new_array(world->count, sizeof(*check->hosts)),
		.healthy_us = DEADLINE_NONE,
	};
	world_observe(world, &check->observer);
	(void)init_check_look(check);
}

void
init_check_fini(struct init_check *check)
{
	world_unobserve(check->world, &check->observer);
	free(check->hosts);
}
