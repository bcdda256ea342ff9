/* SPDX-License-Identifier: MIT */
#include "sim/checks/outcome_check.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/owners.h"
#include "gossip/types.h"
#include "sim/checks/rules.h"
#include "sim/setup/cluster.h"
#include "gossip/state/readiness.h"

#define FAILING_US (10 * SECOND_US)
#define DEAF_US (20 * SECOND_US)

/* Forgets what happened to the host's previous daemon. */
static struct outcome_host *
follow(struct outcome_check *check, const struct host *host)
{
	struct outcome_host *state = &check->hosts[host->index];
	uint64_t now_us = host->world->network.now_us;

	if (host->node != NULL && state->life != host_life(host))
		*state = (struct outcome_host){.life = host_life(host),
			.received_us = now_us,
			.unhealthy_us = now_us};
	return state;
}

static uint64_t *
unknown_us_of(const struct outcome_check *check, const struct host *host,
	const struct host *subject)
{
	return &check->unknown_us[host->index * check->host_count_max + subject->index];
}

/* NULL unless the host has a member record of the subject's last instance. */
static const struct owner *
find_instance(const struct host *host, const struct host *subject)
{
	if (host->node == NULL)
		return NULL;
	return owners_find(&host->node->store.owners, subject->settings.identity.start);
}

/* A host can forget a member and hear of it again between two looks. */
static void
note_forgotten(struct outcome_check *check, const struct host *host)
{
	const struct world *world = host->world;
	struct outcome_host *state = &check->hosts[host->index];

	if (host->node == NULL ||
		state->freed_count == host->node->store.freed_member_count)
		return;
	state->freed_count = host->node->store.freed_member_count;
	for (size_t i = 0; i < world->count; i++) {
		const struct owner *owner = find_instance(host, world->hosts[i]);

		if (owner == NULL || owner->is_over)
			*unknown_us_of(check, host, world->hosts[i]) =
				world->network.now_us;
	}
}

static void
on_sight(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct outcome_check *check = (struct outcome_check *)observer;

	(void)peer;
	(void)bytes;
	if (sight == SIGHT_RECEIVED || sight == SIGHT_HEARD)
		follow(check, host)->received_us = host->world->network.now_us;
	if (sight == SIGHT_ENDED)
		note_forgotten(check, host);
}

void
outcome_check_init(struct outcome_check *check, struct world *world,
	size_t host_count_max, struct run_log *log)
{
	*check = (struct outcome_check){
		.observer = {.seen = on_sight},
		.log = log,
		.host_count_max = host_count_max,
		.hosts = mem_new_array(host_count_max, sizeof(*check->hosts)),
		.unknown_us = mem_new_array(
			host_count_max * host_count_max, sizeof(uint64_t)),
	};
	world_observe(world, &check->observer);
}

void
outcome_check_fini(struct outcome_check *check)
{
	free(check->hosts);
	free(check->unknown_us);
}

void
outcome_check_timeout(struct outcome_check *check, const struct host *host,
	bool is_lock, uint64_t began_us)
{
	struct outcome_host *state = follow(check, host);
	uint64_t *failing_us = &state->failing_us[is_lock];
	uint64_t result_us = state->result_us[is_lock];
	struct quorum_view view;

	/* The status says that the host has no cluster or no voters. */
	if (!readiness_is_initialized(&host->node->readiness) ||
		host->node->quorum.voters.list.count == 0) {
		outcome_check_result(check, host, is_lock);
		return;
	}
	/* A host that has not tried for as long begins anew. */
	if (*failing_us == 0 || began_us > state->timeout_us[is_lock] + FAILING_US)
		*failing_us = began_us > result_us ? began_us : result_us;
	state->timeout_us[is_lock] = host->world->network.now_us;
	if (host->world->network.now_us - *failing_us < FAILING_US)
		return;
	node_quorum(host->node, &view);
	if (!run_log_check(check->log, RULE_STALL_REPORTED,
		    view.is_stalled[is_lock ? OPERATION_LOCK : OPERATION_WRITE]))
		run_log_fail(check->log, "%s does not report that its %s time out",
			host->name, is_lock ? "locks" : "quorum writes");
}

void
outcome_check_result(struct outcome_check *check, const struct host *host, bool is_lock)
{
	struct outcome_host *state = follow(check, host);

	state->result_us[is_lock] = host->world->network.now_us;
	state->failing_us[is_lock] = 0;
}

/* A clone receives in the name of the same member. */
static uint64_t
received_us(const struct outcome_check *check, const struct host *subject)
{
	const struct world *world = subject->world;
	uint64_t last_us = 0;

	for (size_t i = 0; i < world->count; i++)
		if (check->hosts[i].received_us > last_us &&
			(world->hosts[i] == subject ||
				check->hosts[i].id == check->hosts[subject->index].id))
			last_us = check->hosts[i].received_us;
	return last_us;
}

static void
check_hidden(struct outcome_check *check, const struct host *host,
	const struct host *subject, uint64_t since_us)
{
	uint64_t *unknown_us = unknown_us_of(check, host, subject);
	const struct owner *owner = find_instance(host, subject);
	uint64_t now_us = host->world->network.now_us;

	if (owner == NULL)
		*unknown_us = now_us;
	if (owner == NULL || now_us - since_us < DEAF_US ||
		now_us - *unknown_us < DEAF_US ||
		now_us - check->hosts[host->index].unhealthy_us < DEAF_US)
		return;
	if (!run_log_check(check->log, RULE_DEAF_HIDDEN, !owner->is_live))
		run_log_fail(check->log,
			"%s shows the keys of %s, which receives nothing", host->name,
			subject->name);
}

bool
outcome_check_look(struct outcome_check *check)
{
	const struct world *world = check->log->world;
	uint64_t now_us = world->network.now_us;

	for (size_t i = 0; i < world->count; i++) {
		const struct host *host = world->hosts[i];
		struct outcome_host *state = follow(check, host);

		if (!host_is_synced(host) || host->stalled || host->loss > 0 ||
			host->bytes_per_s != 0 || host->degraded)
			state->unhealthy_us = now_us;
		if (host->node != NULL)
			state->id = host->node->members.self->short_id;
	}
	for (size_t i = 0; i < world->count; i++) {
		uint64_t since_us = now_us - check->hosts[i].received_us < SECOND_US
					    ? now_us
					    : received_us(check, world->hosts[i]);

		for (size_t j = 0; since_us < now_us && j < world->count; j++)
			if (j != i)
				check_hidden(check, world->hosts[j], world->hosts[i],
					since_us);
	}
	return run_log_is_clean(check->log);
}
