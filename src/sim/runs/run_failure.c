/* SPDX-License-Identifier: MIT */
#include <math.h>
#include <stdlib.h>

#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/prng.h"
#include "sim/checks/death_check.h"
#include "sim/runs/scenario.h"
#include "sim/setup/cluster.h"
#include "sim/world/network.h"
#include "sim/world/world.h"

/* How long a node runs between two stalls. */
static const struct delay between = {DELAY_EXPONENTIAL, 10 * SECOND_US, 0};

struct run {
	const struct options *options;
	struct world *world;
	struct death_check deaths;
	struct prng prng;
	struct heap turns;
	struct timer *timers; /* by host: when it stalls or goes on */
};

/* A host that has no fault yet. */
static struct host *
draw_host(struct run *run)
{
	struct host *host;

	do
		host = run->world->hosts[prng_below(&run->prng, run->options->nodes)];
	while (host->node == NULL || host->degraded);
	return host;
}

static uint64_t
share_of(const struct options *options, double share)
{
	return (uint64_t)(share * (double)options->nodes + 0.5);
}

static void
degrade(struct run *run)
{
	uint64_t count = share_of(run->options, run->options->degraded_share);

	for (uint64_t i = 0; i < count; i++) {
		struct host *host = draw_host(run);

		host->degraded = true;
		host->loss = run->options->degraded_loss;
	}
}

static void
plan_stalls(struct run *run)
{
	uint64_t left = share_of(run->options, run->options->stall_share);

	while (left > 0) {
		struct timer *timer = &run->timers[draw_host(run)->index];

		if (timer_is_set(timer))
			continue;
		heap_set(&run->turns, timer,
			run->world->network.now_us + delay_draw(&between, &run->prng));
		left--;
	}
}

static void
stall_or_resume(struct run *run, struct host *host)
{
	const struct delay *span;

	if (host->node == NULL)
		return;
	if (host->stalled) {
		host_resume(host);
		span = &between;
	} else {
		host_stall(host);
		span = &run->options->stall;
	}
	heap_set(&run->turns, &run->timers[host->index],
		run->world->network.now_us + 1 + delay_draw(span, &run->prng));
}

static void
run_to(struct run *run, uint64_t end_us)
{
	struct timer *timer;

	while ((timer = heap_pop_due(&run->turns, end_us)) != NULL) {
		world_run_to(run->world, timer->at);
		stall_or_resume(run, run->world->hosts[timer - run->timers]);
	}
	world_run_to(run->world, end_us);
}

static void
collect(struct trial *trial, const struct death_check *deaths)
{
	const struct sample *detected = &deaths->detected_ms;
	size_t crashed_count = trial->world->count - running_count(trial->world);

	/* A last NAN makes the columns also when no crash was detected. */
	for (size_t i = 0; i <= detected->count; i++) {
		double ms = i < detected->count ? detected->values[i] : (double)NAN;

		trial_add(trial, "detect_p50_ms", SUMMARY_MEDIAN, 0, ms);
		trial_add(trial, "detect_p99_ms", SUMMARY_P99, 0, ms);
	}
	trial_add(trial, "false_deaths", SUMMARY_SUM, 0, (double)deaths->false_deaths);
	trial_add(
		trial, "unwell_deaths", SUMMARY_SUM, 0, (double)deaths->unwell_deaths);
	trial_add(trial, "undetected", SUMMARY_SUM, 0,
		(double)(crashed_count - detected->count));
}

static void
run_once(struct trial *trial)
{
	const struct options *options = trial->options;
	struct run run = {.options = options, .world = trial->world};
	uint64_t end_us = run.world->network.now_us + options->duration_us;
	double bytes = run.world->network.bytes_sent;
	double each = (double)options->nodes * (double)options->duration_us / 1e6;

	heap_init(&run.turns);
	run.timers = mem_new_array((size_t)options->nodes, sizeof(*run.timers));
	prng_init(&run.prng, ~trial->seed);
	death_check_init(&run.deaths, run.world);
	degrade(&run);
	plan_stalls(&run);
	if (options->crash > 0) {
		uint64_t crash_us = run.world->network.now_us + SECOND_US +
				    prng_below(&run.prng, SECOND_US);

		if (crash_us <= end_us) {
			run_to(&run, crash_us);
			for (uint64_t i = 0; i < options->crash; i++)
				host_crash(draw_host(&run));
		}
	}
	run_to(&run, end_us);
	collect(trial, &run.deaths);
	trial_add(trial, "bytes_per_node_s", SUMMARY_MEDIAN, 0,
		(run.world->network.bytes_sent - bytes) / each);
	death_check_fini(&run.deaths);
	heap_fini(&run.turns);
	free(run.timers);
}

const struct scenario failure_scenario = {
	.name = "failure",
	.help = "measure failure detection time and false positives",
	.note = "times from a crash until all healthy nodes have detected it",
	.run = run_once,
};
