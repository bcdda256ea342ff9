/* SPDX-License-Identifier: MIT */
#include "sim/runs/chaos.h"

#include <stdcountof.h>

#include "base/now.h"
#include "base/prng.h"
#include "conf/conf.h"
#include "gossip/settings.h"
#include "sim/checks/run_log.h"
#include "sim/world/network.h"
#include "sim/world/world.h"

#define NODE_COUNT_MIN 2
#define NODE_COUNT_SPREAD 19

/* What the programs of a host may write where there is little room. */
#define STATE_SIZE_SMALL 100000

static const struct kind {
	fault_function strike;
	bool mild; /* all hosts go on reaching each other */
	bool slow; /* a packet may be on its way for long */
} kinds[] = {
	{fault_clocks, true, false},
	{fault_crash_or_wipe, false, false},
	{fault_backup, false, false},
	{fault_clone, false, false},
	{fault_snapshot, false, false},
	{fault_pause, false, true},
	{fault_one_way_path, false, false},
	{fault_partial_partition, false, false},
	{fault_partition, false, false},
	{fault_bridge, false, false},
	{fault_clog, false, true},
	{fault_loss, false, true},
	{fault_bandwidth, false, true},
};

#define KIND_COUNT countof(kinds)

/* --- a run --- */

/* How long a write can be on its way. TCP sends again what is lost, so it may take long
 * over a bad path. */
#define WAY_US (10 * SECOND_US)
#define SLOW_WAY_US (120 * SECOND_US)

/* In one run of four only the clocks are wrong. */
static unsigned
draw_kinds(struct prng *prng, uint64_t seed)
{
	prng_init(prng, ~seed);
	if (prng_below(prng, 4) == 0)
		return 1;
	return (unsigned)prng_below(prng, 1u << KIND_COUNT);
}

/* Snapshots need a recording of all inputs, which is slow. */
static bool
has_snapshots(uint64_t seed)
{
	struct prng prng;
	unsigned drawn = draw_kinds(&prng, seed);

	for (size_t i = 0; i < KIND_COUNT; i++)
		if (kinds[i].strike == fault_snapshot)
			return (drawn & 1u << i) != 0;
	return false;
}

static void
on_fault(void *history, enum fault_event event, struct host *host)
{
	switch (event) {
	case FAULT_IMMINENT:
		history_look(history);
		break;
	case FAULT_REPLACED:
		history_replace(history, host);
		break;
	case FAULT_LOST:
		history_lose(history, host);
		break;
	case FAULT_STARTED:
		history_age(history, host);
		break;
	}
}

void
chaos_init(struct chaos *chaos, struct history *history, uint64_t seed)
{
	*chaos = (struct chaos){
		.faults = {.world = history->world,
			.log = history->log,
			.notify = on_fault,
			.context = history},
		.history = history,
		.is_mild = true,
	};
	chaos->kinds = draw_kinds(&chaos->faults.prng, seed);
	/* In the other runs, few hosts stay healthy for long. */
	if (seed / 8 % 2 == 1)
		faults_confine(&chaos->faults, (enum fault_scope)(seed % 3));
	history->way_us = WAY_US;
	for (size_t i = 0; i < KIND_COUNT; i++) {
		if ((chaos->kinds & 1u << i) == 0)
			continue;
		chaos->is_mild &= kinds[i].mild;
		if (kinds[i].slow)
			history->way_us = SLOW_WAY_US;
	}
}

/* What the network is like. */
static struct path
usual_path(uint64_t seed)
{
	struct prng prng;
	uint64_t mean_us;

	prng_init(&prng, seed ^ 0x5eed);
	mean_us = 100 + prng_below(&prng, 20 * MS_US);
	return (struct path){
		.delay = prng_below(&prng, 2) == 0
				 ? delay_uniform(mean_us / 2, mean_us * 3 / 2)
				 : (struct delay){.kind = DELAY_EXPONENTIAL,
					   .a_us = mean_us},
		.loss = prng_below(&prng, 2) == 0 ? 0 : prng_unit(&prng) / 4,
		.duplicate = prng_below(&prng, 2) == 0 ? 0 : prng_unit(&prng) / 10,
		.reorder = prng_below(&prng, 2) == 0 ? 0 : prng_unit(&prng) / 10,
		.reorder_us = prng_below(&prng, 100 * MS_US),
	};
}

/* Draws one of the values. */
static uint64_t
pick(uint64_t seed, const uint64_t *values, size_t count)
{
	struct prng prng;

	prng_init(&prng, seed);
	return values[prng_below(&prng, count)];
}

/* Draws settings for the nodes, unless the command line has set them: in some runs
 * tombstones are forgotten before the faults end, datagrams hold little, or nodes keep
 * nothing on disk. */
static void
draw_settings(struct settings *settings, uint64_t seed)
{
	static const uint64_t lives_ms[] = {
		3600 * SECOND_MS, 3600 * SECOND_MS, 10 * SECOND_MS, 2 * SECOND_MS};
	static const uint64_t packet_sizes[] = {1400, 1400, 576};
	static const uint64_t keeps[] = {false, true, true, true};
	const struct settings usual = settings_default();

	if (settings->tombstone_life_ms == usual.tombstone_life_ms)
		settings->tombstone_life_ms = pick(seed ^ 0xdead, lives_ms, 4);
	if (settings->packet_size_max == usual.packet_size_max)
		settings->packet_size_max =
			(size_t)pick(seed ^ 0x9ac4, packet_sizes, 3);
	settings->keeps = pick(seed ^ 0xd15c, keeps, 4);
}

/* In half of the runs with an operator, a host that is off for some seconds is
 * forgotten. That also limits the hour for which a member that has left is kept. */
static void
draw_forget_after(struct settings *settings, uint64_t seed)
{
	uint64_t usual_ms = settings_default().forget_after_ms;
	const uint64_t times_ms[] = {usual_ms, usual_ms, 15 * SECOND_MS, 3 * SECOND_MS};

	if (settings->forget_after_ms == usual_ms)
		settings->forget_after_ms = pick(seed ^ 0xf096, times_ms, 4);
}

/* The seeds are always the first hosts. This is how many of them the first host has,
 * and the others. */
struct seeding {
	size_t first_count;
	size_t other_count;
};

static struct seeding
draw_seeding(const struct options *options, uint64_t seed)
{
	static const struct seeding seedings[] = {{0, 2}, {0, 1}, {1, 1}};
	struct prng prng;

	prng_init(&prng, seed ^ 0x5ee5);
	return seedings[options->no_operator ? 0 : prng_below(&prng, 3)];
}

static void
start_hosts(struct world *world, size_t count, struct seeding seeding, uint64_t seed,
	struct prng *prng)
{
	uint64_t usual = world->settings.state_size_max;
	const uint64_t sizes[] = {STATE_SIZE_SMALL, usual, usual, usual};

	world->settings.seed_count = seeding.first_count;
	world_add(world);
	for (size_t i = 1; i < count; i++) {
		world->settings.seed_count = i < 2 ? 1 : seeding.other_count;
		/* There is little room on one host in some runs. */
		world->settings.state_size_max =
			i == 1 ? pick(seed ^ 0x1177, sizes, 4) : usual;
		world_add(world);
		world_run(world, prng_below(prng, 100 * MS_US));
	}
}

struct world *
chaos_world(const struct options *options, uint64_t seed)
{
	struct path path = usual_path(seed);
	struct world *world = world_new(&path, seed);
	size_t count = (size_t)options->nodes;
	struct prng prng;

	world->settings = options->settings;
	world->is_encrypted = options->is_encrypted;
	draw_settings(&world->settings, seed);
	if (!options->no_operator) {
		static const uint64_t fixed[] = {false, true};

		draw_forget_after(&world->settings, seed);
		world->has_fixed_seeds = pick(seed ^ 0xf1ed, fixed, 2);
	}
	world->records = has_snapshots(seed);
	(void)strategy_set(
		&world->settings, options->strategies[seed % options->strategy_count]);
	prng_init(&prng, seed);
	if (count == 0)
		count = NODE_COUNT_MIN + (size_t)prng_below(&prng, NODE_COUNT_SPREAD);
	start_hosts(world, count, draw_seeding(options, seed), seed, &prng);
	return world;
}

void
chaos_strike(struct chaos *chaos)
{
	size_t kind = (size_t)prng_below(&chaos->faults.prng, KIND_COUNT);

	if ((chaos->kinds & 1u << kind) != 0)
		kinds[kind].strike(&chaos->faults);
}

void
chaos_heal(struct chaos *chaos)
{
	struct world *world = chaos->faults.world;

	run_log_note(chaos->faults.log, "the faults end");
	paths_clear(&world->paths);
	world->paths.usual.loss = 0;
	for (size_t i = 0; i < world->count; i++) {
		faults_repair_link(&chaos->faults, world->hosts[i]);
		faults_start(&chaos->faults, world->hosts[i]);
	}
}
