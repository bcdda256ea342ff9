/* SPDX-License-Identifier: MIT */
#include "sim/runs/sweep.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/hash.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "sim/checks/death_check.h"
#include "sim/checks/fact_check.h"
#include "sim/checks/history.h"
#include "sim/checks/init_check.h"
#include "sim/checks/ledger.h"
#include "sim/checks/outcome_check.h"
#include "sim/checks/rules.h"
#include "sim/checks/view_check.h"
#include "sim/checks/voter_check.h"
#include "sim/runs/admin.h"
#include "sim/runs/bad_host.h"
#include "sim/runs/chaos.h"
#include "sim/runs/rescue.h"
#include "sim/runs/scenario.h"
#include "sim/setup/cluster.h"
#include "sim/world/world.h"

/* Time between two writes, or between two faults, is drawn below these. */
#define WRITE_INTERVAL_US (200 * MS_US)
#define FAULT_INTERVAL_US (1 * SECOND_US)

/* Time between two steps of the clients beside a bad host. */
#define STEP_US (100 * MS_US)

/* Time limits for joining and for healing, and how long the cluster then rests before
 * its traffic is measured, and is measured. */
#define JOIN_TIME_US (60 * SECOND_US)
#define HEAL_TIME_US (120 * SECOND_US)
#define SETTLE_TIME_US (30 * SECOND_US)
#define QUIET_TIME_US (20 * SECOND_US)

/* The time limit for healing when a seed is lost. A host may then be known to a single
 * member as one of dozens of dead members, which that member tries at random and in a
 * large cluster only every few seconds. */
#define SEARCH_TIME_US (1800 * SECOND_US)

/* How often the operator checks whether healing needs a command. */
#define RESCUE_INTERVAL_US (10 * SECOND_US)

/* What an idle node may send per second. It covers probes, attempts to reach lost
 * nodes, and indirect probes when one packet in ten is late; and for strategies that
 * pull, each question to a random member. */
#define QUIET_BYTES_PER_S 500
#define QUIET_BYTES_PER_PULL 60

/* On top of that, a seed at an address that its host has left gets two pings every 2 s
 * from this many members. */
#define QUIET_BYTES_PER_LOST_SEED 70
#define SEEKER_COUNT 4

/* Not at every look, since these checks take long. */
#define NODES_EVERY 8
#define DISKS_EVERY 32

struct run {
	const struct options *options;
	uint64_t seed;
	struct world *world;
	struct run_log log;
	struct history history;
	struct death_check deaths;
	struct fact_check facts;
	struct init_check inits;
	struct view_check views;
	struct outcome_check outcomes;
	struct ledger ledger;
	struct chaos chaos;
	struct admin admin; /* all zeros with --no-operator */
	uint64_t look_count;
};

static bool
fail_to_know(struct run *run, const char *when)
{
	char text[DOUBT_SIZE];

	return run_log_fail(&run->log, "%s: %s", when, world_doubt(run->world, text));
}

/* --- stages --- */

static void
write_somewhere(struct run *run)
{
	struct host *host =
		run->world
			->hosts[prng_below(&run->chaos.faults.prng, run->world->count)];

	if (host_is_running(host))
		history_write(&run->history, host, &run->chaos.faults.prng);
}

static bool
look(struct run *run)
{
	if (++run->look_count % NODES_EVERY == 0)
		world_check(run->world);
	if (run->look_count % DISKS_EVERY == 0)
		world_check_disks(run->world);
	/* A write may have broken a rule as well. */
	return outcome_check_look(&run->outcomes) && history_check(&run->history);
}

static void
strike(struct run *run)
{
	chaos_strike(&run->chaos);
}

static void
operate(struct run *run)
{
	admin_act(&run->admin);
}

static void
heal(struct run *run)
{
	if (!run->options->no_operator)
		admin_finish(&run->admin);
	chaos_heal(&run->chaos);
}

/* Causes an event in which hosts may lose their state. */
static bool
disturb(struct run *run, void (*event)(struct run *run))
{
	if (!ledger_check(&run->ledger))
		return false;
	event(run);
	ledger_excuse(&run->ledger);
	return init_check_look(&run->inits) && view_check_look(&run->views);
}

static bool
run_with_operator(struct run *run, uint64_t until_us)
{
	while (!run->options->no_operator && run->admin.poll_us < until_us) {
		world_run_to(run->world, run->admin.poll_us);
		if (!disturb(run, operate))
			return false;
	}
	world_run_to(run->world, until_us);
	return true;
}

static bool
go_through_faults(struct run *run)
{
	uint64_t end_us = run->world->network.now_us + run->options->duration_us;
	uint64_t write_us = run->world->network.now_us;
	uint64_t fault_us = write_us;
	struct prng *prng = &run->chaos.faults.prng;

	while (run->world->network.now_us < end_us) {
		if (!run_with_operator(run, write_us < fault_us ? write_us : fault_us))
			return false;
		if (run->world->network.now_us >= write_us) {
			write_somewhere(run);
			write_us += 1 + prng_below(prng, WRITE_INTERVAL_US);
		}
		if (run->world->network.now_us >= fault_us) {
			if (!disturb(run, strike))
				return false;
			/* A node that stood still first handles what is due. */
			world_run(run->world, 0);
			fault_us += 1 + prng_below(prng, FAULT_INTERVAL_US);
		}
		if (!look(run))
			return false;
	}
	return true;
}

/* Counts the seeds with a fixed address that their host has left. */
static size_t
lost_seed_count(const struct world *world)
{
	const struct host *last = world->hosts[world->count - 1];
	size_t count = 0;

	for (size_t i = 0; i < last->settings.seed_count; i++)
		count += !host_has_seed(last, world->hosts[i]);
	return count;
}

static double
search_budget(const struct world *world)
{
	double seekers =
		world->count < SEEKER_COUNT ? 1 : SEEKER_COUNT / (double)world->count;

	return seekers * QUIET_BYTES_PER_LOST_SEED * (double)lost_seed_count(world);
}

static double
quiet_budget(const struct settings *settings)
{
	double budget = QUIET_BYTES_PER_S;

	if (settings->strategy == STRATEGY_PULL ||
		settings->strategy == STRATEGY_PUSH_PULL)
		budget += QUIET_BYTES_PER_PULL * (double)SECOND_US /
			  (double)settings->gossip_interval_us;
	return budget;
}

/* In bytes per node and second. */
static double
measure_traffic(struct world *world)
{
	double bytes = world->network.bytes_sent;

	world_run(world, QUIET_TIME_US);
	return (world->network.bytes_sent - bytes) * 1e6 / (double)QUIET_TIME_US /
	       (double)world->count;
}

static size_t
zoned_count(const struct world *world)
{
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++)
		count += world->hosts[i]->node->members.self->zone[0] != '\0';
	return count;
}

static bool
check_quiet(struct run *run)
{
	double budget = quiet_budget(&run->world->settings);
	double limit = budget + search_budget(run->world);
	size_t zoned;
	double each;

	world_run(run->world, SETTLE_TIME_US);
	/* A node withdraws its report of packet loss a minute after the loss. */
	if (!world_run_until(run->world, world_has_no_lossy, NULL, HEAL_TIME_US))
		return run_log_fail(&run->log, "a host stays lossy after healing");
	/* A renamed node writes the facts of its former name again 30 s after its
	 * start. The cluster is not idle until these have spread. */
	if (!world_run_until(run->world, world_agrees, NULL, SETTLE_TIME_US))
		return run_log_fail(&run->log, "the nodes converged, then diverged");
	zoned = zoned_count(run->world);
	each = measure_traffic(run->world);
	/* Nor is it while the nodes announce their first measured zones. */
	if (zoned_count(run->world) > zoned) {
		run_log_excuse(&run->log, EXEMPT_IDLE_FIRST_ZONES, each > limit);
		each = measure_traffic(run->world);
	}
	return run_log_check(&run->log, RULE_IDLE_TRAFFIC, each <= budget) ||
	       run_log_excuse(&run->log, EXEMPT_IDLE_SEED_MOVED, each <= limit) ||
	       run_log_fail(&run->log,
		       "too much idle traffic: %.0f bytes per node and second", each);
}

static bool
check_writes(struct run *run)
{
	return history_check_end(&run->history) && ledger_check_end(&run->ledger);
}

/* The operator steps in only where the nodes cannot succeed. */
static bool
heal_until(struct run *run, world_condition condition)
{
	uint64_t limit_us =
		lost_seed_count(run->world) == 0 ? HEAL_TIME_US : SEARCH_TIME_US;

	for (uint64_t us = 0; us < limit_us; us += RESCUE_INTERVAL_US) {
		if (world_run_until(run->world, condition, NULL, RESCUE_INTERVAL_US))
			return run_log_check(
				       &run->log, RULE_RECOVERY, us < HEAL_TIME_US) ||
			       run_log_excuse(
				       &run->log, EXEMPT_RECOVERY_SEED_MOVED, true);
		(void)init_check_look(&run->inits);
		run_log_excuse(&run->log, EXEMPT_RECOVERY_OPERATOR,
			rescue_world(run->world) != RESCUE_NONE);
		(void)view_check_look(&run->views);
	}
	return false;
}

static bool
check_healed(struct run *run)
{
	if (!heal_until(run, world_knows_all))
		return fail_to_know(run, "after healing");
	if (!heal_until(run, world_is_synced))
		return run_log_fail(&run->log, "not all nodes are synced");
	if (!heal_until(run, world_agrees))
		return run_log_fail(&run->log, "the nodes did not converge");
	/* Again at the end, when more has expired. */
	return check_writes(run) && check_quiet(run) && check_writes(run);
}

static bool
has_quorum(const struct world *world, const void *context)
{
	for (size_t i = 0; i < world->count; i++) {
		struct quorum_view view;

		node_quorum(world->hosts[i]->node, &view);
		if (!view.has_quorum || view.is_changing || view.is_merging)
			return false;
	}
	return world_has_stable_voters(world, context);
}

/* The faults may have destroyed any number of votes. */
static bool
check_quorum(struct run *run)
{
	for (uint64_t us = 0; us < HEAL_TIME_US; us += RESCUE_INTERVAL_US) {
		if (has_quorum(run->world, NULL))
			return true;
		rescue_quorum(run->world);
		world_run(run->world, RESCUE_INTERVAL_US);
	}
	return run_log_fail(
		&run->log, "forgetting the absent voters restores no quorum");
}

static bool
check_bad_host(struct run *run)
{
	struct bad_host_run bad;

	if (run->world->count < 2)
		return true;
	bad_host_init(&bad, &run->chaos.faults, &run->outcomes);
	while (bad_host_step(&bad) && view_check_look(&run->views) &&
		outcome_check_look(&run->outcomes))
		world_run(run->world, STEP_US);
	return run_log_is_clean(&run->log);
}

/* Whether all hosts could be reached all the time. */
static bool
is_mild(const struct run *run)
{
	return run->chaos.is_mild && run->admin.kinds == 0;
}

static bool
check_all(struct run *run)
{
	if (!world_run_until(run->world, world_knows_all, NULL, JOIN_TIME_US))
		return fail_to_know(run, "a minute after startup");
	if (!run->options->no_operator) {
		if (!world_run_until(run->world, world_is_synced, NULL, JOIN_TIME_US))
			return run_log_fail(&run->log,
				"not all nodes are synced a minute after startup");
		admin_init(&run->admin, &run->chaos, &run->ledger, run->seed);
	}
	view_check_init(&run->views, run->world, &run->log);
	if (!go_through_faults(run))
		return false;
	if (is_mild(run) && run->deaths.false_deaths != 0)
		return run_log_fail(&run->log, "a reachable node was declared dead");
	if (!disturb(run, heal) || !check_healed(run) ||
		!init_check_look(&run->inits) || !view_check_look(&run->views))
		return false;
	world_check(run->world);
	world_check_disks(run->world);
	if (!world_knows_all(run->world, NULL))
		return fail_to_know(run, "membership changed after recovery");
	if (!world_agrees(run->world, NULL))
		return run_log_fail(&run->log, "the nodes converged, then diverged");
	return check_quorum(run) && check_bad_host(run);
}

void
sweep_run(const struct options *options, uint64_t seed, struct sweep_result *ret_result)
{
	struct run run = {
		.options = options,
		.seed = seed,
		.world = chaos_world(options, seed),
	};

	run.log = (struct run_log){.world = run.world, .is_verbose = options->verbose};
	history_init(&run.history, run.world, &run.log);
	run.history.forgets = run.world->settings.forget_after_ms * MS_US <
			      options->duration_us + HEAL_TIME_US;
	death_check_init(&run.deaths, run.world);
	chaos_init(&run.chaos, &run.history, seed);
	init_check_init(&run.inits, run.world, &run.log);
	fact_check_init(&run.facts, run.world, &run.log);
	ledger_init(&run.ledger, run.world, &run.log);
	outcome_check_init(&run.outcomes, run.world, run.world->count, &run.log);
	check_all(&run);
	ret_result->cases = run.log.cases;
	ret_result->trace = run.world->network.trace;
	memcpy(ret_result->fault, run.log.fault, sizeof(ret_result->fault));
	admin_fini(&run.admin);
	ledger_fini(&run.ledger);
	view_check_fini(&run.views);
	init_check_fini(&run.inits);
	death_check_fini(&run.deaths);
	history_fini(&run.history);
	world_free(run.world);
	outcome_check_fini(&run.outcomes);
}

/* --- all seeds --- */

/* A run that takes longer than this hangs. */
#define RUN_TIME_MAX_S 300

/* In a process of its own, so that a failed assertion is told of like any other fault.
 */
static void
run_apart(const struct options *options, sweep_runner run, uint64_t seed,
	struct sweep_result *result)
{
	int status = 1;
	pid_t child;

	fflush(stdout);
	child = fork();
	if (child == 0) {
		alarm(RUN_TIME_MAX_S);
		run(options, seed, result);
		_exit(0);
	}
	if (child > 0)
		waitpid(child, &status, 0);
	if (status != 0)
		snprintf(result->fault, sizeof(result->fault),
			"the run crashed or timed out");
}

static void
tell_fault(const struct options *options, uint64_t seed, const char *fault)
{
	if (options->json) {
		printf("{\"seed\":%" PRIu64 ",\"fault\":\"%s\"}\n", seed, fault);
	} else {
		printf("seed %" PRIu64 ": %s\n  rumor-sim %s", seed, fault,
			options->command == COMMAND_QUORUM ? "quorum" : "sweep");
		options_print(options, false, 1, seed);
	}
	fflush(stdout);
}

static const char *const count_names[SWEEP_COUNT_COUNT] = {
	[SWEEP_CHANGES] = "voter_changes",
	[SWEEP_MERGES] = "merges",
	[SWEEP_WRITES] = "writes",
	[SWEEP_READS] = "reads",
	[SWEEP_LOCKS] = "locks",
	[SWEEP_RESUMES] = "resumes",
};

static void
tell_counts(uint64_t seed, const uint64_t counts[SWEEP_COUNT_COUNT])
{
	printf("{\"seed\":%" PRIu64, seed);
	for (size_t i = 0; i < SWEEP_COUNT_COUNT; i++)
		printf(",\"%s\":%" PRIu64, count_names[i], counts[i]);
	printf("}\n");
}

static void
tell_totals(const uint64_t totals[SWEEP_COUNT_COUNT], uint64_t changed_count)
{
	printf("%" PRIu64 " runs with voter changes; in total:", changed_count);
	for (size_t i = 0; i < SWEEP_COUNT_COUNT; i++)
		printf(" %s=%" PRIu64, count_names[i], totals[i]);
	printf("\n");
}

int
sweep_all(const struct options *options, sweep_runner run)
{
	/* Shared with the processes of the runs. */
	struct sweep_result *result = mmap(NULL, sizeof(*result),
		PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	bool has_counts = options->command == COMMAND_QUORUM;
	uint64_t totals[SWEEP_COUNT_COUNT] = {0};
	struct rule_counts cases = {0};
	uint64_t changed_count = 0;
	uint64_t failed = 0;
	uint64_t trace = 0;

	if (result == MAP_FAILED)
		abort();
	for (uint64_t i = 0; i < options->seeds; i++) {
		uint64_t seed = options->seed + i;

		progress_show((double)i / (double)options->seeds);
		*result = (struct sweep_result){0};
		if (options->seeds == 1)
			run(options, seed, result);
		else
			run_apart(options, run, seed, result);
		trace = hash_pair(trace, result->trace, 0);
		if (result->fault[0] != '\0') {
			failed++;
			tell_fault(options, seed, result->fault);
		} else if (has_counts && options->json) {
			tell_counts(seed, result->counts);
		}
		for (size_t j = 0; j < SWEEP_COUNT_COUNT; j++)
			totals[j] += result->counts[j];
		rule_counts_add(&cases, &result->cases);
		changed_count += result->counts[SWEEP_CHANGES] > 0;
	}
	progress_show(1);
	munmap(result, sizeof(*result));
	if (!options->json)
		rule_counts_print(&cases);
	if (has_counts && !options->json)
		tell_totals(totals, changed_count);
	if (!options->json)
		printf("%" PRIu64 " seeds from %" PRIu64 ", %" PRIu64
		       " failed, trace hash %016" PRIx64 "\n",
			options->seeds, options->seed, failed, trace);
	return failed == 0 ? 0 : 1;
}
