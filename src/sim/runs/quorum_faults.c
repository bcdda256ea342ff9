/* SPDX-License-Identifier: MIT */
#include "sim/runs/quorum_faults.h"

#include <stdcountof.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "sim/checks/run_log.h"
#include "sim/runs/rescue.h"
#include "sim/setup/cluster.h"
#include "sim/world/disk.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"
#include "wire/member_info.h"

#define ZONE_COUNT 3

/* --- leaving --- */

void
quorum_faults_leave(struct quorum_faults *run, struct host *host)
{
	faults_note(&run->faults, host, "leaves");
	run->is_leaving[host->index] = true;
	(void)host_ask(host, (struct input){.kind = INPUT_LEAVE});
}

static void
leave(struct quorum_faults *run, struct host *host)
{
	do {
		if (host_is_running(host) && !run->is_leaving[host->index])
			quorum_faults_leave(run, host);
		host = faults_draw_host(&run->faults);
	} while (faults_one_in(&run->faults, 2));
}

static void
on_noticed(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	if (notice->kind == NOTICE_LEAVE_DONE)
		((struct quorum_faults *)observer)->has_left[host->index] = true;
}

/* --- voter roles --- */

/* The first host of each cluster can always vote. */
static enum voter_role
draw_role(struct quorum_faults *run, size_t index)
{
	if (!run->has_roles)
		return VOTER_ROLE_AUTO;
	return (enum voter_role)faults_draw(&run->faults,
		index >= run->cluster_count ? VOTER_ROLE_NEVER + 1 : VOTER_ROLE_NEVER);
}

/* A host that is down has the new role when it starts. */
static void
change_role(struct quorum_faults *run, struct host *host)
{
	bool was_running = host->node != NULL;

	faults_stop(&run->faults, host, true);
	host->settings.voter_role = draw_role(run, host->index);
	run_log_note(run->faults.log, "fault: %s gets voter role %d", host->name,
		(int)host->settings.voter_role);
	if (was_running)
		faults_start(&run->faults, host);
}

/* --- membership --- */

struct host *
quorum_faults_add(struct quorum_faults *run, bool has_storage)
{
	struct world *world = run->faults.world;
	const char *zone = world->settings.zone;
	char name[sizeof(world->hosts[0]->zone)];
	struct host *host;

	snprintf(name, sizeof(name), "z%u",
		(unsigned)faults_draw(&run->faults, ZONE_COUNT));
	/* No fault has the highest bit. */
	if (run->kinds >> 31 != 0)
		world->settings.zone = name;
	world->settings.keeps = has_storage;
	world->settings.voter_role = draw_role(run, world->count);
	host = world_add(world);
	world->settings.zone = zone;
	faults_set_side(&run->faults, host, 0);
	return host;
}

/* The new host is on the side of that one, which may be a minority. One that is not
 * invited has no seeds until it restarts. */
static void
join(struct quorum_faults *run, struct host *host)
{
	struct world *world = run->faults.world;
	bool is_invited = !faults_one_in(&run->faults, 3);
	struct host *added;

	if (world->count == VOTER_CHECK_HOST_COUNT_MAX || !run->has_one_list)
		return;
	world->settings.seed_count = is_invited ? world->count : 0;
	added = quorum_faults_add(
		run, world->count == 1 || !faults_one_in(&run->faults, 6));
	added->side = host->side;
	world->settings.seed_count = world->count;
	faults_note(&run->faults, added, is_invited ? "joins" : "is not invited");
}

static void
wipe(struct quorum_faults *run, struct host *host)
{
	if (!run->has_one_list || !voter_check_can_spare(run->voters, host, true))
		return;
	faults_stop(&run->faults, host, false);
	faults_note(&run->faults, host, "is wiped");
	if (faults_one_in(&run->faults, 2))
		faults_lose_journal(&run->faults, host);
	else
		faults_replace_disk(&run->faults, host, NULL);
	faults_start(&run->faults, host);
}

static void
back_up(struct quorum_faults *run, struct host *host)
{
	if (!run->has_one_list || !host_is_running(host))
		return;
	disk_commit(&host->disk);
	host_save(host);
	voter_check_look(run->voters, host);
	run->saved[host->index] = run->voters->hosts[host->index];
}

/* A backup brings back an old list, which must not have lost a majority either. */
static bool
can_restore(const struct quorum_faults *run, const struct host *host)
{
	struct voter_check restored = *run->voters;

	restored.hosts[host->index] = run->saved[host->index];
	return host->saved.clocks_committed.boot != 0 &&
	       short_id_of(host->saved.identity.id) ==
		       short_id_of(host->disk.identity.id) &&
	       voter_check_can_spare(&restored, host, true);
}

/* The host finds its state damaged, or goes back to a backup. */
static void
lose_writes(struct quorum_faults *run, struct host *host)
{
	if (!run->has_one_list || !host->settings.keeps ||
		!voter_check_can_spare(run->voters, host, true))
		return;
	faults_stop(&run->faults, host, false);
	faults_note(&run->faults, host, "loses writes");
	if (can_restore(run, host))
		faults_replace_disk(&run->faults, host, &host->saved);
	host->settings.has_lost_writes = true;
	faults_start(&run->faults, host);
	/* Otherwise a crash would bring back the old vote ID. */
	disk_commit(&host->disk);
	host->settings.has_lost_writes = false;
}

static void
forget_dead(struct quorum_faults *run, struct host *host)
{
	faults_note(&run->faults, host, "forgets the dead");
	/* The node refuses the names of live members. */
	for (size_t i = 0; i < run->faults.world->count; i++)
		(void)host_ask(
			host, (struct input){.kind = INPUT_FORGET,
				      .key = bytes_of_string(
					      run->faults.world->hosts[i]->name)});
}

static void
forget(struct quorum_faults *run, struct host *host)
{
	struct quorum_view view;

	if (!run->has_one_list || !host_is_running(host))
		return;
	node_quorum(host->node, &view);
	if (view.has_quorum)
		forget_dead(run, host);
}

void
quorum_faults_rescue(struct quorum_faults *run)
{
	const struct world *world = run->faults.world;
	bool has_acted = false;

	if (voter_check_can_spare(run->voters, NULL, false))
		return;
	/* A node also gives up its vote if it suspects a clone. */
	if (!voter_check_can_spare(run->voters, NULL, true))
		forget_dead(run, world->hosts[0]);
	/* Only its name can link a wiped voter to its host, and the leader may lack
	 * that. */
	for (size_t i = 0; i < world->count && !has_acted; i++) {
		struct quorum_view view;

		node_quorum(world->hosts[i]->node, &view);
		for (size_t j = 0; j < view.voter_count; j++) {
			if (view.voters[j].name[0] != '\0')
				continue;
			rescue_forget_voter(world->hosts[i], &view.voters[j]);
			has_acted = true;
		}
	}
}

/* --- choosing --- */

/* These leave each disk as it is, so they need no guard. */
static const fault_function kinds[] = {fault_isolate, fault_partition, fault_bridge,
	fault_one_way_host, fault_delay, fault_loss, fault_block_streams, fault_crash,
	fault_crash, fault_power_cut, fault_pause, fault_clocks, fault_flush_time};

static void (*const actions[])(struct quorum_faults *run, struct host *host) = {
	leave, leave, join, wipe, lose_writes, lose_writes, forget};

#define FAULT_COUNT countof(kinds)
#define KIND_COUNT (FAULT_COUNT + countof(actions))

static void
on_fault(void *context, enum fault_event event, struct host *host)
{
	struct quorum_faults *run = context;
	const struct world *world = run->faults.world;

	if (event == FAULT_LOST)
		run->is_leaving[host->index] = run->has_left[host->index] = false;
	if (event == FAULT_STARTED)
		voter_check_look(run->voters, host);
	/* A host that has lost its state may have lost its seeds too. */
	if (event == FAULT_IMMINENT && host->node == NULL && world->count > 1)
		host->settings.seed_count =
			run->has_healed || !faults_one_in(&run->faults, 3)
				? world->settings.seed_count
				: 0;
}

void
quorum_faults_init(struct quorum_faults *run, struct voter_check *voters,
	struct world *world, uint64_t seed)
{
	*run = (struct quorum_faults){
		.observer = {.noticed = on_noticed},
		.faults = {.world = world,
			.log = voters->log,
			.notify = on_fault,
			.context = run,
			/* A voter that moves may suspect a clone, and give up its vote.
			 */
			.has_fixed_addresses = true},
		.voters = voters,
	};
	prng_init(&run->faults.prng, seed);
	run->kinds = (unsigned)prng_next(&run->faults.prng);
	run->kinds |= (unsigned)faults_draw(&run->faults, 1U << KIND_COUNT);
	run->has_roles = faults_one_in(&run->faults, 3);
	world_observe(world, &run->observer);
}

void
quorum_faults_fini(struct quorum_faults *run)
{
	world_unobserve(run->faults.world, &run->observer);
}

static void
repair(struct quorum_faults *run)
{
	if (faults_one_in(&run->faults, 2))
		faults_repair_network(&run->faults);
	for (size_t i = 0; i < run->faults.world->count; i++)
		if (faults_one_in(&run->faults, 2))
			faults_start(&run->faults, run->faults.world->hosts[i]);
	back_up(run, faults_draw_host(&run->faults));
}

void
quorum_faults_strike(struct quorum_faults *run)
{
	size_t kind = (size_t)faults_draw(&run->faults, KIND_COUNT);

	if (faults_one_in(&run->faults, 6))
		run->ambush = (enum change_stage)(
			CHANGE_FREEZING + faults_draw(&run->faults, CHANGE_DECIDING));
	if (run->has_roles && faults_one_in(&run->faults, 6))
		change_role(run, faults_draw_host(&run->faults));
	else if (faults_one_in(&run->faults, 3))
		repair(run);
	else if ((run->kinds >> kind & 1) == 0)
		return;
	else if (kind < FAULT_COUNT)
		kinds[kind](&run->faults);
	else
		actions[kind - FAULT_COUNT](run, faults_draw_host(&run->faults));
}

void
quorum_faults_look(struct quorum_faults *run, struct host *host)
{
	static const fault_function ambushes[] = {fault_crash, fault_crash,
		fault_power_cut, fault_isolate, fault_partition, fault_pause,
		fault_delay, fault_one_way_host};

	if (run->has_left[host->index]) {
		faults_stop(&run->faults, host, true);
	} else if (run->ambush != CHANGE_IDLE &&
		   host->node->quorum.leader.change.stage >= run->ambush) {
		run_log_note(run->faults.log, "%s is in stage %d of a change",
			host->name, (int)host->node->quorum.leader.change.stage);
		run->ambush = CHANGE_IDLE;
		run->faults.target = faults_one_in(&run->faults, 2) ? host : NULL;
		ambushes[faults_draw(&run->faults, countof(ambushes))](&run->faults);
		run->faults.target = NULL;
	}
}

void
quorum_faults_heal(struct quorum_faults *run)
{
	struct world *world = run->faults.world;

	run->faults.are_apart = false;
	run->has_healed = true;
	run->ambush = CHANGE_IDLE;
	faults_repair_network(&run->faults);
	world->paths.usual = (struct path){.delay = delay_uniform(300, 1000)};
	world->flush_us = MS_US;
	for (size_t i = 0; i < world->count; i++) {
		struct host *host = world->hosts[i];

		if (run->is_leaving[i] ||
			(!host_is_initialized(host) && host->settings.seed_count == 0))
			faults_stop(&run->faults, host, true);
		faults_start(&run->faults, host);
	}
}
