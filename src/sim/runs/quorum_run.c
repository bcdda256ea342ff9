/* SPDX-License-Identifier: MIT */
#include "sim/runs/quorum_run.h"

#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/node_parts.h"
#include "gossip/settle/voters.h"
#include "sim/checks/outcome_check.h"
#include "sim/checks/rules.h"
#include "sim/checks/run_log.h"
#include "sim/checks/voter_check.h"
#include "sim/runs/bad_host.h"
#include "sim/runs/faults.h"
#include "sim/runs/quorum_clients.h"
#include "sim/runs/quorum_faults.h"
#include "sim/runs/quorum_progress.h"
#include "sim/setup/cluster.h"
#include "sim/world/network.h"
#include "sim/world/traffic.h"
#include "sim/world/world.h"
#include "wire/voters.h"

/* The time between two steps of clients, or two faults, is drawn below these. */
#define STEP_INTERVAL_US (120 * MS_US)
#define FAULT_INTERVAL_US (1500 * MS_US)

/* Time limits after healing: for a quorum write; for a lock; and for members that have
 * to find each other first. */
#define QUORUM_TIME_US (3 * SECOND_US)
#define LOCK_TIME_US (16 * SECOND_US)
#define JOIN_TIME_US (120 * SECOND_US)

#define POLL_US (50 * MS_US)

struct run {
	const struct options *options;
	struct world *world;
	struct prng prng;
	struct run_log log;
	struct voter_check voters;
	struct outcome_check outcomes;
	struct clients clients;
	struct quorum_faults chaos;
	bool has_two_clusters;
	struct list_id firsts[2]; /* their first lists */
	bool may_change_cluster[VOTER_CHECK_HOST_COUNT_MAX];
	uint64_t meeting_us;
};

static uint64_t
now_us(const struct run *run)
{
	return run->world->network.now_us;
}

static bool
is_in(struct run *run, unsigned one_in)
{
	return prng_below(&run->prng, one_in) == 0;
}

/* Lets time pass, and returns whether all is well. */
static bool
pass(struct run *run, uint64_t span_us)
{
	uint64_t until_us = now_us(run) + span_us;
	struct event *event;

	while (run_log_is_clean(&run->log) &&
		(event = network_next(&run->world->network, until_us)) != NULL) {
		struct host *host = run->world->hosts[event->to];

		traffic_handle(host, event);
		if (host->node == NULL || host->stalled)
			continue;
		clients_look(&run->clients, host);
		voter_check_look(&run->voters, host);
		quorum_faults_look(&run->chaos, host);
	}
	for (size_t i = 0; i < run->world->count; i++)
		clients_poll(&run->clients, run->world->hosts[i]);
	return outcome_check_look(&run->outcomes);
}

static bool
pass_until(struct run *run, world_condition condition, const char *fault)
{
	uint64_t until_us = now_us(run) + JOIN_TIME_US;

	while (!condition(run->world, run))
		if (now_us(run) >= until_us || !pass(run, POLL_US))
			return run_log_fail(&run->log, "%s", fault);
	return true;
}

/* --- the cluster --- */

static struct path
draw_path(struct run *run)
{
	struct path path = {
		.delay = delay_uniform(300, is_in(run, 4) ? 40 * MS_US : MS_US),
		.reorder_us = 20 * MS_US,
	};

	path.loss = is_in(run, 2) ? 0 : prng_unit(&run->prng) / 10;
	path.duplicate = is_in(run, 2) ? 0 : prng_unit(&run->prng) / 10;
	path.reorder = is_in(run, 2) ? 0 : prng_unit(&run->prng) / 10;
	return path;
}

static void
add_hosts(struct run *run)
{
	struct world *world = run->world;
	size_t count = (size_t)run->options->nodes;
	size_t cluster_count;

	if (count == 0)
		count = 1 + (size_t)prng_below(&run->prng, QUORUM_NODE_COUNT_MAX);
	run->has_two_clusters = run->chaos.faults.are_apart =
		count >= 4 && is_in(run, 4);
	cluster_count = run->chaos.cluster_count = run->has_two_clusters ? 2 : 1;
	if (!run->has_two_clusters && is_in(run, 4))
		world->settings.forget_after_ms = 5 * SECOND_MS;
	while (world->count < count) {
		world->settings.seed_count =
			world->count < cluster_count ? 0 : cluster_count;
		struct host *host = quorum_faults_add(&run->chaos,
			world->count < 2 * cluster_count || !is_in(run, 6));

		if (host->index < cluster_count) {
			host_bootstrap(host);
			run->firsts[host->index] = host_voters(host)->id;
		}
		voter_check_look(&run->voters, host);
	}
	run->chaos.has_one_list = !run->has_two_clusters;
	world->settings.seed_count = count;
	run->meeting_us = prng_below(&run->prng, run->options->duration_us / 2 + 1);
}

/* Whether the hosts of each cluster have lists of one lineage. */
static bool
have_lists(const struct world *world, const void *context)
{
	const struct run *run = context;

	for (size_t i = 0; i < world->count; i++) {
		const struct voter_list *list = &run->voters.hosts[i].list;
		size_t first = run->has_two_clusters ? i % 2 : 0;

		if (list->count == 0 ||
			list->id.lineage != run->voters.hosts[first].list.id.lineage)
			return false;
	}
	return true;
}

/* Whether one cluster has handed over to the other. A repair retires a list too, and
 * the other cluster hears of that. So a host must have left its own lineage for theirs.
 */
static bool
have_merged(const struct run *run)
{
	for (size_t i = 0; i < run->world->count; i++) {
		const struct node *node = run->world->hosts[i]->node;
		size_t own = i % 2;

		if (node != NULL &&
			voters_is_retired(&node->quorum.voters, run->firsts[own]) &&
			node->quorum.voters.list.id.lineage ==
				run->firsts[1 - own].lineage)
			return true;
	}
	return false;
}

/* --- under faults --- */

/* Whether it is known in which cluster the host is. */
static bool
has_keys(const struct run *run, const struct host *host)
{
	return run->chaos.has_one_list || !run->may_change_cluster[host->index];
}

/* Returns keys of the host's cluster. */
static enum key_set_id
choose_keys(struct run *run, const struct host *host)
{
	if (!run->has_two_clusters)
		return KEYS_FIRST;
	if (run->chaos.has_one_list)
		return is_in(run, 2) ? KEYS_FIRST : KEYS_SECOND;
	return host->index % 2 == 0 ? KEYS_FIRST : KEYS_SECOND;
}

/* A host that knows none of its voters may join the other cluster: it has no storage,
 * or has started with its clock so far ahead that it forgot the dead ones. */
static void
note_forgetful_hosts(struct run *run)
{
	for (size_t i = 0; i < run->world->count; i++) {
		const struct host *host = run->world->hosts[i];

		run->may_change_cluster[i] |=
			!host->settings.keeps ||
			host->aged_ms >= (int64_t)host->settings.forget_after_ms;
	}
}

static void
update_guarantees(struct run *run)
{
	note_forgetful_hosts(run);
	if (run->chaos.faults.are_apart && now_us(run) >= run->meeting_us) {
		run->chaos.faults.are_apart = false;
		faults_repair_network(&run->chaos.faults);
	}
	if (!run->chaos.has_one_list)
		run->chaos.has_one_list = have_merged(run);
}

static bool
go_through_faults(struct run *run)
{
	uint64_t end_us = now_us(run) + run->options->duration_us;
	uint64_t fault_us = now_us(run);

	while (now_us(run) < end_us) {
		struct host *host =
			run->world->hosts[prng_below(&run->prng, run->world->count)];

		if (now_us(run) >= fault_us) {
			quorum_faults_strike(&run->chaos);
			fault_us += 1 + prng_below(&run->prng, FAULT_INTERVAL_US);
		}
		update_guarantees(run);
		if (has_keys(run, host))
			clients_act(&run->clients, host, choose_keys(run, host));
		/* Steps come in bursts, so that they compete. */
		if (!pass(run, prng_below(&run->prng,
				       is_in(run, 2) ? MS_US : 2 * STEP_INTERVAL_US)))
			return false;
	}
	world_check(run->world);
	return true;
}

/* --- after healing --- */

/* The time limit applies if a majority of one list has its votes. */
static uint64_t
quorum_time_us(const struct run *run)
{
	bool has_majority = run->chaos.has_one_list &&
			    voter_check_can_spare(&run->voters, NULL, false);

	return has_majority || run->world->count == 1 ? QUORUM_TIME_US : JOIN_TIME_US;
}

/* Some host must get a write acknowledged. */
static bool
check_quorum(struct run *run)
{
	uint64_t limit_us = quorum_time_us(run);
	uint64_t began_us = now_us(run);

	while (now_us(run) - began_us < limit_us) {
		for (size_t i = 0; i < run->world->count; i++) {
			struct client *client = &run->clients.all[i][0];

			if (client->acknowledged_us > began_us)
				return run_log_check(&run->log, RULE_QUORUM_IN_TIME,
					       now_us(run) - began_us <
						       QUORUM_TIME_US) ||
				       run_log_excuse(&run->log,
					       EXEMPT_QUORUM_CHANGE_PENDING, true);
			if (client->state == CLIENT_IDLE && has_keys(run, client->host))
				client_write(&run->clients, client,
					choose_keys(run, client->host), 0);
		}
		if (!pass(run, POLL_US))
			return false;
		if (!run->chaos.has_one_list && have_merged(run))
			run->chaos.has_one_list = true;
		if (limit_us < quorum_time_us(run))
			limit_us = quorum_time_us(run);
		if (now_us(run) - began_us > QUORUM_TIME_US)
			quorum_faults_rescue(&run->chaos);
	}
	return run_log_fail(&run->log, "no quorum write within %u s after healing",
		(unsigned)(limit_us / SECOND_US));
}

static void
stop_clients(struct run *run)
{
	for (size_t i = 0; i < run->world->count; i++)
		clients_stop(&run->clients, run->world->hosts[i]);
}

static bool
check_reads(struct run *run, enum key_set_id id)
{
	uint64_t count = run->clients.read_count + run->world->count * REGISTER_COUNT;
	uint64_t until_us = now_us(run) + QUORUM_TIME_US;

	_Static_assert(REGISTER_COUNT <= CLIENTS_PER_HOST, "a client for each key");
	for (size_t i = 0; i < run->world->count; i++)
		for (size_t key = 0; key < REGISTER_COUNT; key++)
			client_read(&run->clients, &run->clients.all[i][key], id, key);
	while (run->clients.read_count < count)
		if (now_us(run) >= until_us || !pass(run, POLL_US))
			return run_log_fail(
				&run->log, "a quorum read fails after healing");
	return true;
}

/* Each lock must be granted by then, or at once if that time has passed. */
static bool
check_locks(struct run *run, enum key_set_id id, uint64_t until_us)
{
	struct client *client =
		&run->clients.all[prng_below(&run->prng, run->world->count)][0];

	for (size_t key = 0; key < LOCK_COUNT; key++) {
		if (until_us < now_us(run) + SECOND_US)
			until_us = now_us(run) + SECOND_US;
		while (client->state != CLIENT_HOLDING) {
			if (client->state == CLIENT_IDLE)
				client_acquire(&run->clients, client, id, key);
			if (now_us(run) >= until_us || !pass(run, 4 * POLL_US))
				return run_log_fail(&run->log,
					"%s is not free in time after healing",
					run->clients.key_sets[id].locks[key].key);
		}
		stop_clients(run);
	}
	return true;
}

static bool
check_healed(struct run *run)
{
	uint64_t locks_us;

	quorum_faults_heal(&run->chaos);
	stop_clients(run);
	if (!check_quorum(run))
		return false;
	stop_clients(run);
	if (!pass_until(run, world_knows_all, "the members do not find each other") ||
		!pass_until(run, world_is_synced, "not all nodes are synced") ||
		!pass_until(run, world_has_stable_voters,
			"the nodes do not settle on one voter list"))
		return false;
	locks_us = now_us(run) + LOCK_TIME_US;
	return check_reads(run, KEYS_FIRST) && check_locks(run, KEYS_FIRST, locks_us) &&
	       (!run->has_two_clusters ||
		       (check_reads(run, KEYS_SECOND) &&
			       check_locks(run, KEYS_SECOND, locks_us)));
}

/* With two hosts, the healthy one is no majority. */
static bool
check_half_broken(struct run *run)
{
	struct quorum_progress progress;

	if (run->world->count < 3)
		return true;
	/* Single voters may still have leases from the earlier faults. */
	if (!pass(run, LOCK_TIME_US) || !pass_until(run, world_has_no_lossy,
						"a host stays lossy after healing"))
		return false;
	quorum_progress_init(&progress, &run->chaos, &run->clients);
	while (quorum_progress_step(&progress) && pass(run, POLL_US))
		continue;
	/* Its next start finds the disk working. */
	faults_stop(&run->chaos.faults, progress.bad.host, false);
	progress.bad.host->cannot_flush = progress.bad.host->degraded = false;
	return run_log_is_clean(&run->log);
}

static bool
check_bad_host(struct run *run)
{
	struct bad_host_run bad;

	if (run->world->count < 2)
		return true;
	quorum_faults_heal(&run->chaos);
	stop_clients(run);
	if (!pass_until(run, world_knows_all, "the members do not find each other"))
		return false;
	bad_host_init(&bad, &run->chaos.faults, &run->outcomes);
	while (bad_host_step(&bad) && pass(run, POLL_US))
		continue;
	return run_log_is_clean(&run->log);
}

static bool
check_all(struct run *run)
{
	add_hosts(run);
	/* Otherwise the faults begin before any host has joined. */
	if ((run->has_two_clusters || !is_in(run, 3)) &&
		(!pass_until(
			 run, world_is_synced, "not all nodes are synced at startup") ||
			!pass_until(
				run, have_lists, "not all nodes get the voter list")))
		return false;
	return go_through_faults(run) && check_healed(run) && check_half_broken(run) &&
	       check_bad_host(run);
}

void
quorum_run(
	const struct options *options, uint64_t seed, struct sweep_result *ret_result)
{
	struct run run = {.options = options, .voters = {.log = &run.log}};
	struct path path;

	prng_init(&run.prng, seed);
	path = draw_path(&run);
	run.world = world_new(&path, seed);
	run.world->settings = options->settings;
	run.world->is_unattended = true;
	run.world->is_encrypted = options->is_encrypted;
	if (strategy_set(&run.world->settings,
		    options->strategies[seed % options->strategy_count]) != ERR_OK)
		abort();
	run.log = (struct run_log){.world = run.world, .is_verbose = options->verbose};
	outcome_check_init(
		&run.outcomes, run.world, VOTER_CHECK_HOST_COUNT_MAX, &run.log);
	clients_init(&run.clients, &run.outcomes, prng_next(&run.prng));
	quorum_faults_init(&run.chaos, &run.voters, run.world, prng_next(&run.prng));
	if (check_all(&run))
		world_check(run.world);
	else
		voter_check_describe(&run.voters);
	*ret_result = (struct sweep_result){
		.cases = run.log.cases,
		.trace = run.world->network.trace,
		.counts = {[SWEEP_CHANGES] = run.voters.change_count,
			[SWEEP_MERGES] = run.has_two_clusters,
			[SWEEP_WRITES] = run.clients.write_count,
			[SWEEP_READS] = run.clients.read_count,
			[SWEEP_LOCKS] = run.clients.lock_count,
			[SWEEP_RESUMES] = run.clients.resume_count},
	};
	memcpy(ret_result->fault, run.log.fault, sizeof(ret_result->fault));
	quorum_faults_fini(&run.chaos);
	clients_fini(&run.clients);
	voter_check_fini(&run.voters);
	world_free(run.world);
	outcome_check_fini(&run.outcomes);
}
