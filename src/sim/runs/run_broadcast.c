/* SPDX-License-Identifier: MIT */
#include <math.h>
#include <stdio.h>

#include "base/now.h"
#include "base/prng.h"
#include "sim/checks/sample.h"
#include "sim/runs/scenario.h"
#include "sim/runs/spread.h"
#include "sim/setup/options.h"
#include "sim/world/world.h"

/* After this time a host without a write has missed it. */
#define DRAIN_US (30 * SECOND_US)

static double
time_of(const struct spread *spread, double share, double rank)
{
	struct sample sample = {0};
	double time_ms;

	spread_times(spread, share, &sample);
	time_ms = sample_quantile(&sample, rank);
	sample_fini(&sample);
	return time_ms;
}

/* The times until 2 %, 4 % and so on of the nodes have a write. */
static void
collect_curve(struct trial *trial, const struct spread *spread)
{
	for (int i = 1; i <= CURVE_POINT_COUNT; i++) {
		double time_ms = time_of(spread, (double)i / CURVE_POINT_COUNT, 0.5);

		trial_add(trial, "curve_ms", SUMMARY_CURVE, 1,
			isnan(time_ms) ? HUGE_VAL : time_ms);
	}
}

/* What crosses borders for each write. */
static void
collect_borders(struct trial *trial, const struct spread *spread)
{
	double updates = (double)trial->options->updates;

	trial_add(trial, "border_copies", SUMMARY_MEDIAN, 1,
		(double)spread->border_copies / updates);
	trial_add(trial, "border_names", SUMMARY_MEDIAN, 1,
		(double)spread->border_names / updates);
	trial_add(trial, "border_bytes", SUMMARY_MEDIAN, 0,
		(double)spread->border_bytes / updates);
}

/* `rest` is what a node sent per second beside broadcasting. */
static void
collect(struct trial *trial, const struct spread *spread, double rest)
{
	double updates = (double)trial->options->updates;
	double each = updates * (double)trial->options->nodes;
	struct sample pairs = {0};

	spread_pairs(spread, &pairs);
	trial_add(trial, "t50_ms", SUMMARY_MEDIAN, 1, time_of(spread, 0.5, 0.5));
	trial_add(trial, "t99_ms", SUMMARY_MEDIAN, 1, time_of(spread, 0.99, 0.5));
	trial_add(trial, "t100_ms", SUMMARY_MEDIAN, 1, time_of(spread, 1, 0.5));
	trial_add(trial, "t100_worst_ms", SUMMARY_MAX, 1, time_of(spread, 1, 1));
	trial_add(trial, "copies", SUMMARY_MEDIAN, 3, (double)spread->copies / each);
	trial_add(trial, "digests", SUMMARY_MEDIAN, 2, (double)spread->digests / each);
	trial_add(trial, "bytes_per_node", SUMMARY_MEDIAN, 0,
		(double)spread->bytes / each);
	trial_add(trial, "duplicates", SUMMARY_MEDIAN, 3,
		(double)spread->duplicates / each);
	trial_add(trial, "missed", SUMMARY_SUM, 0, (double)spread_missed(spread));
	trial_add(trial, "rest_bytes_per_node_s", SUMMARY_MEDIAN, 0, rest);
	trial_add(trial, "messages", SUMMARY_MEDIAN, 1,
		(double)spread->datagrams / updates);
	trial_add(
		trial, "pair_p50_ms", SUMMARY_MEDIAN, 1, sample_quantile(&pairs, 0.5));
	trial_add(trial, "pair_max_ms", SUMMARY_MAX, 1, sample_quantile(&pairs, 1));
	collect_curve(trial, spread);
	if (options_have_borders(trial->options))
		collect_borders(trial, spread);
	sample_fini(&pairs);
}

static void
write_all(struct world *world, struct spread *spread, const struct options *options,
	struct prng *prng, uint64_t count)
{
	for (uint64_t i = 0; i < count; i++) {
		spread_write(spread, (size_t)prng_below(prng, options->nodes),
			(size_t)options->value_size);
		world_run(world, options->interval_us / 2 +
					 prng_below(prng, options->interval_us + 1));
	}
	world_run_until(world, spread_is_complete, spread, DRAIN_US);
}

static void
run(struct trial *trial)
{
	const struct options *options = trial->options;
	struct world *world = trial->world;
	struct spread spread;
	struct prng prng;
	uint64_t begin_us;
	double bytes;
	double span_s;
	double node_s;

	prng_init(&prng, ~trial->seed);
	spread_init(&spread, world, 0);
	write_all(world, &spread, options, &prng, options->warmup);
	spread_fini(&spread);
	spread_init(&spread, world, 0);
	bytes = world->network.bytes_sent;
	begin_us = world->network.now_us;
	write_all(world, &spread, options, &prng, options->updates);
	bytes = world->network.bytes_sent - bytes;
	span_s = (double)(world->network.now_us - begin_us) / 1e6;
	node_s = (double)options->nodes * span_s;
	collect(trial, &spread, (bytes - (double)spread.bytes) / node_s);
	trial_add(trial, "written_per_s", SUMMARY_MEDIAN, 2,
		(double)options->updates / span_s);
	trial_add(trial, "bytes_per_node_s", SUMMARY_MEDIAN, 0, bytes / node_s);
	if (options->ways)
		spread_print_way(&spread, trial->seed);
	if (options->doubling)
		spread_print_doubling(&spread, trial->seed);
	spread_fini(&spread);
}

/* Traffic is stated as a total. It has no fixed part and part per write that one run
 * could tell apart: polls carry writes, and slow writes cause repairs. */
static void
conclude(struct trial *row)
{
	double rate = trial_summary(row, "written_per_s");

	printf("%s: ", row->strategy);
	if (trial_summary(row, "missed") > 0)
		printf("some nodes missed writes");
	else
		printf("a write reaches all %llu nodes in %.0f ms, %.0f ms at worst",
			(unsigned long long)row->options->nodes,
			ceil(trial_summary(row, "t100_ms")),
			ceil(trial_summary(row, "t100_worst_ms")));
	printf("; at %.4g writes per second, each node sends %.0f bytes per second\n",
		rate, trial_summary(row, "bytes_per_node_s"));
	if (options_have_borders(row->options))
		printf("%s: broadcast datagrams between zones carry %.0f bytes per "
		       "second; per write, %.1f copies and %.1f announcement or "
		       "request packets\n",
			row->strategy, trial_summary(row, "border_bytes") * rate,
			trial_summary(row, "border_copies"),
			trial_summary(row, "border_names"));
}

const struct scenario broadcast_scenario = {
	.name = "broadcast",
	.help = "measure write propagation latency and traffic",
	.note = "copies, digests, duplicates and bytes_per_node are per node and "
		"write, messages per write; the last two include polls",
	.run = run,
	.conclude = conclude,
};
