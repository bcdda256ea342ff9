/* SPDX-License-Identifier: MIT */
#include <math.h>

#include "base/now.h"
#include "base/prng.h"
#include "gossip/request.h"
#include "sim/checks/death_check.h"
#include "sim/checks/sample.h"
#include "sim/runs/scenario.h"
#include "sim/runs/spread.h"
#include "sim/setup/cluster.h"
#include "sim/world/world.h"

/* Nodes adapt to the load before anything is measured. */
#define WARMUP_US (2 * SECOND_US)

/* How long to wait until all are equal. */
#define EQUAL_MAX_US (120 * SECOND_US)

#define LOOK_US (50 * MS_US)

/* What waits to be sent. */
struct queues {
	size_t backlog_max; /* bytes of records on one host */
	uint64_t left_out;  /* copies that are left to reconciliation */
};

static void
look(struct queues *queues, const struct world *world)
{
	struct status status;

	queues->left_out = 0;
	for (size_t i = 0; i < world->count; i++) {
		node_status(world->hosts[i]->node, &status);
		queues->left_out += status.copies_left_out;
		if (status.backlog_size > queues->backlog_max)
			queues->backlog_max = status.backlog_size;
	}
}

/* Writes to a new key each time, at the times of independent writers (Poisson). */
static void
write_for(struct trial *trial, struct spread *spread, struct queues *queues,
	struct prng *prng, uint64_t span_us)
{
	const struct options *options = trial->options;
	struct world *world = trial->world;
	uint64_t writers = options->writers == 0 ? options->nodes : options->writers;
	uint64_t end_us = world->network.now_us + span_us;
	uint64_t look_us = world->network.now_us;
	double at_us = (double)look_us;

	for (;;) {
		at_us -= log(1 - prng_unit(prng)) * (double)SECOND_US /
			 (double)options->rate;
		for (; look_us < end_us && (double)look_us < at_us;
			look_us += LOOK_US) {
			world_run_to(world, look_us);
			look(queues, world);
		}
		if (at_us >= (double)end_us)
			break;
		world_run_to(world, (uint64_t)at_us);
		spread_write(spread,
			(size_t)(options->nodes - 1 - prng_below(prng, writers)),
			(size_t)options->value_size);
	}
	world_run_to(world, end_us);
}

/* Rates while writes went on. */
static void
collect_rates(struct trial *trial, const struct spread *spread)
{
	double span_s = (double)trial->options->duration_us / 1e6;
	double hosts = (double)(trial->options->nodes - trial->options->slow);
	double updates = (double)spread->update_count;
	double arrived = updates * (hosts - 1) - (double)spread_missed(spread);

	trial_add(trial, "written_per_s", SUMMARY_MEDIAN, 1, updates / span_s);
	trial_add(trial, "arrived_per_s", SUMMARY_MEDIAN, 1, arrived / hosts / span_s);
}

static void
collect_spread(struct trial *trial, const struct spread *spread)
{
	double each = (double)spread->update_count * (double)trial->options->nodes;
	struct sample pairs = {0};

	spread_pairs(spread, &pairs);
	trial_add(
		trial, "stale_p50_ms", SUMMARY_MEDIAN, 1, sample_quantile(&pairs, 0.5));
	trial_add(trial, "stale_p99_ms", SUMMARY_MEDIAN, 1,
		sample_quantile(&pairs, 0.99));
	trial_add(trial, "stale_max_ms", SUMMARY_MAX, 1, sample_quantile(&pairs, 1));
	trial_add(trial, "copies", SUMMARY_MEDIAN, 3, (double)spread->copies / each);
	sample_fini(&pairs);
}

static void
run(struct trial *trial)
{
	const struct options *options = trial->options;
	struct world *world = trial->world;
	struct queues queues = {0};
	struct death_check deaths;
	struct spread spread;
	struct prng prng;
	uint64_t end_us;
	double bytes;
	double equal_s;
	bool equal;

	prng_init(&prng, ~trial->seed);
	death_check_init(&deaths, world);
	for (size_t i = 0; i < options->slow; i++)
		world->hosts[i]->degraded = true;
	spread_init(&spread, world, 0);
	write_for(trial, &spread, &queues, &prng, WARMUP_US);
	spread_fini(&spread);
	bytes = world->network.bytes_sent;
	spread_init(&spread, world, (size_t)options->slow);
	write_for(trial, &spread, &queues, &prng, options->duration_us);
	bytes = world->network.bytes_sent - bytes;
	collect_rates(trial, &spread);
	end_us = world->network.now_us;
	equal = world_run_until(world, world_agrees, NULL, EQUAL_MAX_US);
	equal_s = (double)(world->network.now_us - end_us) / 1e6;
	spread_look(&spread);
	look(&queues, world);
	collect_spread(trial, &spread);
	trial_add(trial, "bytes_per_node_s", SUMMARY_MEDIAN, 0,
		bytes / (double)options->nodes / (double)options->duration_us * 1e6);
	trial_add(trial, "backlog_max", SUMMARY_MAX, 0, (double)queues.backlog_max);
	trial_add(trial, "left_out", SUMMARY_MEDIAN, 0, (double)queues.left_out);
	trial_add(trial, "equal_p50_s", SUMMARY_MEDIAN, 2, equal_s);
	trial_add(trial, "equal_max_s", SUMMARY_MAX, 2, equal_s);
	trial_add(trial, "unequal", SUMMARY_SUM, 0, !equal);
	trial_add(trial, "false_deaths", SUMMARY_SUM, 0, (double)deaths.false_deaths);
	spread_fini(&spread);
	death_check_fini(&deaths);
}

const struct scenario load_scenario = {
	.name = "load",
	.help = "measure staleness and queueing under write load",
	.note = "copies are per node and write; staleness excludes slow nodes",
	.run = run,
};
