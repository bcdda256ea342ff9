/* SPDX-License-Identifier: MIT */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/prng.h"
#include "sim/runs/scenario.h"
#include "sim/runs/spread.h"
#include "sim/setup/options.h"
#include "sim/world/link.h"
#include "sim/world/network.h"
#include "sim/world/world.h"

/* After this time a node without a write has missed it. */
#define DRAIN_US (30 * SECOND_US)

/* How long a node that dies with a write in hand may wait for it. */
#define IN_HAND_MAX_US SECOND_US

#define WRITE_COUNT 10

static const char *const columns[WRITE_COUNT] = {"w1_ms", "w2_ms", "w3_ms", "w4_ms",
	"w5_ms", "w6_ms", "w7_ms", "w8_ms", "w9_ms", "w10_ms"};

struct run {
	const struct options *options;
	struct world *world;
	struct spread before; /* writes while all is well, the last one by `writer` */
	struct spread after;
	struct prng prng;
	struct host *writer; /* of the first write after; the others are made near it */
};

/* --- writes --- */

static struct host *
draw_host(struct run *run)
{
	return run->world->hosts[prng_below(&run->prng, run->world->count)];
}

static void
pause_writes(struct run *run)
{
	uint64_t interval_us = run->options->interval_us;

	world_run(
		run->world, interval_us / 2 + prng_below(&run->prng, interval_us + 1));
}

static void
write_before(struct run *run)
{
	spread_init(&run->before, run->world, 0);
	for (uint64_t i = 0; i < run->options->warmup; i++) {
		spread_write(&run->before, draw_host(run)->index,
			(size_t)run->options->value_size);
		pause_writes(run);
	}
	spread_write(
		&run->before, run->writer->index, (size_t)run->options->value_size);
	world_run_until(run->world, spread_is_complete, &run->before, DRAIN_US);
}

static void
write_first(struct run *run)
{
	spread_write(&run->after, run->writer->index, (size_t)run->options->value_size);
}

static void
write_next(struct run *run)
{
	const struct host *host;

	do
		host = draw_host(run);
	while (host->node == NULL || link_crosses(host, run->writer));
	spread_write(&run->after, host->index, (size_t)run->options->value_size);
}

/* --- what breaks --- */

/* One of the two hosts between which a write first crossed a border; never the one that
 * wrote it, so that it can write again. */
static struct host *
find_border_host(struct run *run, const struct update *update)
{
	struct host *const *hosts = run->world->hosts;
	size_t i = 0;

	while (!link_crosses(
		hosts[update->arrivals[i].host], hosts[update->arrivals[i].from]))
		i++;
	if (hosts[update->arrivals[i].from] == run->writer ||
		prng_below(&run->prng, 2) == 0)
		return hosts[update->arrivals[i].host];
	return hosts[update->arrivals[i].from];
}

/* The host from which most others had a write, beside the one that wrote it. */
static struct host *
find_relay(struct run *run, const struct update *update)
{
	size_t *counts = mem_new_array(run->world->count, sizeof(*counts));
	size_t writer = run->writer->index;
	size_t relay = writer == 0 ? 1 : 0;

	for (size_t i = 1; i < update->count; i++)
		counts[update->arrivals[i].from]++;
	for (size_t i = 0; i < run->world->count; i++)
		if (i != writer && counts[i] > counts[relay])
			relay = i;
	free(counts);
	return run->world->hosts[relay];
}

struct in_hand {
	const struct spread *spread;
	size_t host;
};

static bool
is_in_hand(const struct world *world, const void *context)
{
	const struct in_hand *in_hand = context;

	(void)world;
	return in_hand->spread->updates[0].has[in_hand->host] != 0;
}

/* Writes, and crashes a host once it has the write, of which it tells nobody. */
static void
write_into(struct run *run, struct host *relay)
{
	struct in_hand in_hand = {&run->after, relay->index};

	for (size_t i = 0; i < run->world->count; i++)
		paths_own(&run->world->paths, relay->index, i)->cut = true;
	write_first(run);
	world_run_until(run->world, is_in_hand, &in_hand, IN_HAND_MAX_US);
	host_crash(relay);
	spread_excuse(&run->after, relay->index);
}

/* Breaks something and makes the first write after it. */
static void
strike(struct run *run)
{
	const struct update *before = &run->before.updates[run->options->warmup];

	switch (run->options->shock) {
	case SHOCK_LOSS:
		run->world->paths.usual.loss = run->options->sudden_loss;
		write_first(run);
		break;
	case SHOCK_BORDER:
		host_crash(find_border_host(run, before));
		write_first(run);
		break;
	case SHOCK_RELAY:
		write_into(run, find_relay(run, before));
		break;
	}
}

/* --- the run --- */

static void
collect(struct trial *trial, const struct spread *spread)
{
	for (size_t i = 0; i < WRITE_COUNT; i++) {
		double ms = update_time_ms(&spread->updates[i], 1);

		trial_add(trial, columns[i], SUMMARY_MEDIAN, 0, ms);
	}
	for (size_t i = 0; i < WRITE_COUNT; i++) {
		double ms = update_time_ms(&spread->updates[i], 1);

		trial_add(trial, "median_ms", SUMMARY_MEDIAN, 0, ms);
		trial_add(trial, "worst_ms", SUMMARY_MAX, 0, ms);
	}
	trial_add(trial, "missed", SUMMARY_SUM, 0, (double)spread_missed(spread));
}

static void
run_once(struct trial *trial)
{
	const struct options *options = trial->options;
	struct run run = {.options = options, .world = trial->world};

	prng_init(&run.prng, ~trial->seed);
	run.writer = draw_host(&run);
	write_before(&run);
	spread_init(&run.after, run.world, 0);
	strike(&run);
	while (run.after.update_count < WRITE_COUNT) {
		pause_writes(&run);
		write_next(&run);
	}
	world_run_until(run.world, spread_is_complete, &run.after, DRAIN_US);
	collect(trial, &run.after);
	if (options->ways)
		spread_print_way(&run.after, trial->seed);
	spread_fini(&run.before);
	spread_fini(&run.after);
}

static void
conclude(struct trial *row)
{
	static const char *const shocks[] = {
		[SHOCK_LOSS] = "packet loss changed",
		[SHOCK_BORDER] = "a node on a cross-zone link died",
		[SHOCK_RELAY] = "a node died while relaying the first write",
	};

	printf("%s: after %s", row->strategy, shocks[row->options->shock]);
	if (row->options->shock == SHOCK_LOSS)
		printf(" to %g %%", row->options->sudden_loss * 100);
	if (trial_summary(row, "missed") > 0)
		printf(", some nodes missed writes\n");
	else
		printf(", each of the next %d writes reached all running nodes in "
		       "about %.0f ms, %.0f ms at worst\n",
			WRITE_COUNT, trial_summary(row, "median_ms"),
			trial_summary(row, "worst_ms"));
}

const struct scenario shock_scenario = {
	.name = "shock",
	.help = "measure write latency immediately after a fault",
	.note = "times until all running nodes have the first write, the second, and "
		"so on",
	.run = run_once,
	.conclude = conclude,
};
