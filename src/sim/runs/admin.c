/* SPDX-License-Identifier: MIT */
#include "sim/runs/admin.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "gossip/node_parts.h"
#include "sim/checks/history.h"
#include "sim/checks/run_log.h"
#include "sim/runs/faults.h"
#include "sim/setup/cluster.h"
#include "sim/world/recording.h"

/* The time between two actions, or two durable writes, is drawn below these. */
#define ACT_INTERVAL_US (4 * SECOND_US)
#define WRITE_INTERVAL_US (1500 * MS_US)

/* How often the operator looks at a host that is leaving, and at anything else. */
#define LEAVE_POLL_US (10 * MS_US)
#define POLL_US (250 * MS_US)

/* Keys that all hosts have before the first action. */
#define FIRST_KEY_COUNT 12

#define WIPE_ALL_EVERY 24

/* Longer than any run, and short enough to add to a time. */
#define FOREVER_US (DEADLINE_NONE / 2)

/* Long enough for the survivor to restart and become synced alone. */
#define SHRUNK_US (15 * SECOND_US)

static uint64_t
time_us(const struct admin *admin)
{
	return admin->world->network.now_us;
}

static uint64_t
draw(struct admin *admin, uint64_t bound)
{
	return prng_below(&admin->prng, bound);
}

static bool
is_leaving(const struct host *host)
{
	return host->node != NULL && host->node->self.is_leaving;
}

static bool
takes_commands(const struct host *host)
{
	return host_is_running(host) && !is_leaving(host);
}

/* Returns a host that takes commands, NULL if there is none. The first host is the
 * seed of all others, so it is drawn more often. */
static struct host *
draw_host(struct admin *admin)
{
	const struct world *world = admin->world;
	size_t first = draw(admin, 4) == 0 ? 0 : (size_t)draw(admin, world->count);

	for (size_t i = 0; i < world->count; i++)
		if (takes_commands(world->hosts[(first + i) % world->count]))
			return world->hosts[(first + i) % world->count];
	return NULL;
}

/* --- stopping and starting --- */

static void
begin_outage(struct admin *admin, struct host *host, enum wipe wipe, uint64_t off_us)
{
	admin->outages[host->index] = (struct outage){
		.state = OUTAGE_LEAVING,
		.life = host_life(host),
		.wipe = wipe,
		.off_us = off_us,
	};
	(void)host_ask(host, (struct input){.kind = INPUT_LEAVE});
}

static void
continue_outage(struct admin *admin, struct host *host)
{
	struct outage *outage = &admin->outages[host->index];

	/* Also without an outage: a snapshot can bring back a node that is leaving. */
	if (is_leaving(host) && !host->stalled &&
		host->node->self.tell_at_us == DEADLINE_NONE)
		faults_stop(&admin->chaos->faults, host, true);
	if (host->node != NULL) {
		if (outage->state == OUTAGE_OFF || outage->life != host_life(host))
			outage->state = OUTAGE_NONE;
		return;
	}
	if (outage->state == OUTAGE_LEAVING) {
		if (outage->wipe == WIPE_JOURNAL)
			faults_lose_journal(&admin->chaos->faults, host);
		else if (outage->wipe == WIPE_DIRECTORY)
			faults_replace_disk(&admin->chaos->faults, host, NULL);
		outage->state = OUTAGE_OFF;
		outage->start_us = time_us(admin) + outage->off_us;
	}
	if (outage->state == OUTAGE_OFF && time_us(admin) >= outage->start_us) {
		outage->state = OUTAGE_NONE;
		faults_start(&admin->chaos->faults, host);
	}
}

static uint64_t
draw_off_us(struct admin *admin)
{
	static const uint64_t bounds_us[] = {
		1, SECOND_US, 10 * SECOND_US, 40 * SECOND_US, FOREVER_US};

	return draw(admin, bounds_us[draw(admin, 5)]);
}

static enum wipe
draw_wipe(struct admin *admin)
{
	return draw(admin, 2) == 0 ? WIPE_JOURNAL : WIPE_DIRECTORY;
}

static void
stop_cleanly(struct admin *admin, struct host *host)
{
	begin_outage(admin, host, WIPE_NOTHING, draw_off_us(admin));
}

/* Half of these hosts lose their state without saying goodbye. */
static void
wipe_one(struct admin *admin, struct host *host)
{
	enum wipe wipe = draw_wipe(admin);
	uint64_t off_us = draw(admin, 2) == 0 ? 0 : draw(admin, 10 * SECOND_US);

	if (draw(admin, 2) == 0) {
		begin_outage(admin, host, wipe, off_us);
		return;
	}
	faults_stop(&admin->chaos->faults, host, true);
	admin->outages[host->index] = (struct outage){
		.state = OUTAGE_LEAVING, .wipe = wipe, .off_us = off_us};
}

/* Now and then all hosts lose their state, so that a cluster has to be bootstrapped. */
static void
wipe_state(struct admin *admin, struct host *host)
{
	bool wipes_all = draw(admin, WIPE_ALL_EVERY) == 0;

	for (size_t i = 0; i < admin->world->count; i++) {
		struct host *other = admin->world->hosts[i];

		if (other == host || (wipes_all && takes_commands(other)))
			wipe_one(admin, other);
	}
}

/* --- forgetting --- */

/* Forgets each dead or departed member with a chance of one in `one_in`. */
static void
forget_members(struct admin *admin, struct host *host, unsigned one_in)
{
	for (size_t i = 0; i < admin->world->count; i++) {
		struct bytes name = bytes_of_string(admin->world->hosts[i]->name);

		/* The node refuses if it knows only live members of that name. */
		if (draw(admin, one_in) == 0 &&
			host_ask(host, (struct input){.kind = INPUT_FORGET,
					       .key = name}) == ERR_OK)
			run_log_note(admin->chaos->faults.log, "%s forgets %s",
				host->name, admin->world->hosts[i]->name);
	}
}

static void
forget_some(struct admin *admin, struct host *host)
{
	forget_members(admin, host, 2);
}

static void
begin_shrinking(struct admin *admin, struct host *survivor)
{
	if (admin->rollout.is_active || draw(admin, 4) != 0)
		return;
	admin->survivor = survivor;
	for (size_t i = 0; i < admin->world->count; i++) {
		struct host *host = admin->world->hosts[i];

		if (host != survivor && takes_commands(host))
			begin_outage(admin, host, WIPE_NOTHING,
				SHRUNK_US + draw(admin, SHRUNK_US));
	}
}

static bool
is_any_leaving(const struct admin *admin)
{
	for (size_t i = 0; i < admin->world->count; i++)
		if (is_leaving(admin->world->hosts[i]) &&
			!admin->world->hosts[i]->stalled)
			return true;
	return false;
}

static void
continue_shrinking(struct admin *admin)
{
	struct host *survivor = admin->survivor;

	if (survivor == NULL || is_any_leaving(admin))
		return;
	admin->survivor = NULL;
	if (!takes_commands(survivor))
		return;
	forget_members(admin, survivor, 1);
	begin_outage(admin, survivor, WIPE_NOTHING, 0);
}

/* --- rolling replacement --- */

/* The delay lets keys be deleted that the absent host still has. */
static void
begin_rollout(struct admin *admin, struct host *host)
{
	struct rollout *rollout = &admin->rollout;

	if (rollout->is_active)
		return;
	*rollout = (struct rollout){
		.is_active = true,
		.left_count = admin->world->count,
		.next = (size_t)draw(admin, admin->world->count),
		.begin_us = time_us(admin) + draw(admin, 6 * SECOND_US),
	};
	if (running_count(admin->world) > 2 && draw(admin, 4) != 0) {
		rollout->absent = host;
		begin_outage(admin, host, WIPE_NOTHING, FOREVER_US);
	}
}

static bool
is_replaced(const struct admin *admin, const struct host *host)
{
	return admin->outages[host->index].state == OUTAGE_NONE &&
	       host_is_synced(host) && host_has_joined(host);
}

static void
continue_rollout(struct admin *admin)
{
	struct rollout *rollout = &admin->rollout;
	const struct world *world = admin->world;

	if (!rollout->is_active || time_us(admin) < rollout->begin_us ||
		running_count(world) < 2 ||
		(rollout->newest != NULL && !is_replaced(admin, rollout->newest)))
		return;
	while (rollout->left_count > 0) {
		struct host *host = world->hosts[rollout->next++ % world->count];

		rollout->left_count--;
		if (!takes_commands(host))
			continue;
		rollout->newest = host;
		begin_outage(admin, host, draw_wipe(admin), 0);
		return;
	}
	rollout->is_active = false;
	if (rollout->absent != NULL)
		admin->outages[rollout->absent->index].start_us = 0;
}

/* --- a run --- */

static void (*const actions[ACTION_COUNT])(struct admin *admin, struct host *host) = {
	[ACTION_STOP] = stop_cleanly,
	[ACTION_WIPE] = wipe_state,
	[ACTION_FORGET] = forget_some,
	[ACTION_SHRINK] = begin_shrinking,
	[ACTION_ROLLOUT] = begin_rollout,
};

void
admin_init(
	struct admin *admin, struct chaos *chaos, struct ledger *ledger, uint64_t seed)
{
	struct world *world = chaos->faults.world;

	*admin = (struct admin){
		.world = world,
		.chaos = chaos,
		.ledger = ledger,
		.poll_us = world->network.now_us,
		.act_us = world->network.now_us + SECOND_US,
		.outages = mem_new_array(world->count, sizeof(*admin->outages)),
	};
	prng_init(&admin->prng, seed ^ 0x0be7a702);
	/* One run in eight only has the durable writes. */
	if (draw(admin, 8) != 0)
		admin->kinds = 1 + (unsigned)draw(admin, (1U << ACTION_COUNT) - 1);
	chaos->history->forgets |=
		(admin->kinds & (1U << ACTION_FORGET | 1U << ACTION_SHRINK)) != 0;
	for (size_t i = 0; i < FIRST_KEY_COUNT; i++)
		ledger_set(admin->ledger, world->hosts[i % world->count]);
}

void
admin_fini(struct admin *admin)
{
	free(admin->outages);
}

static void
write_durably(struct admin *admin)
{
	struct host *host = draw_host(admin);

	admin->write_us = time_us(admin) + draw(admin, WRITE_INTERVAL_US);
	if (host == NULL)
		return;
	if (draw(admin, 2) == 0)
		ledger_set(admin->ledger, host);
	else
		ledger_delete(admin->ledger, host, &admin->prng);
}

static void
begin_action(struct admin *admin)
{
	size_t kind = (size_t)draw(admin, ACTION_COUNT);
	struct host *host = draw_host(admin);

	admin->act_us = time_us(admin) + draw(admin, ACT_INTERVAL_US);
	if (host != NULL && (admin->kinds & 1U << kind) != 0)
		actions[kind](admin, host);
}

void
admin_act(struct admin *admin)
{
	if (time_us(admin) >= admin->write_us)
		write_durably(admin);
	if (time_us(admin) >= admin->act_us)
		begin_action(admin);
	continue_shrinking(admin);
	continue_rollout(admin);
	for (size_t i = 0; i < admin->world->count; i++)
		continue_outage(admin, admin->world->hosts[i]);
	admin->poll_us =
		time_us(admin) + (is_any_leaving(admin) ? LEAVE_POLL_US : POLL_US);
}

void
admin_finish(struct admin *admin)
{
	for (size_t i = 0; i < admin->world->count; i++)
		if (is_leaving(admin->world->hosts[i]))
			faults_stop(
				&admin->chaos->faults, admin->world->hosts[i], true);
}
