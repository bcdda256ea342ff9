/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <math.h>
#include <stdcountof.h>
#include <stdio.h>

#include "base/now.h"
#include "base/prng.h"
#include "format/key_change.h"
#include "rotation/key_grace.h"
#include "rotation/key_request.h"
#include "rotation/rotation.h"
#include "seal/keyring.h"
#include "sim/checks/death_check.h"
#include "sim/checks/key_check.h"
#include "sim/checks/rules.h"
#include "sim/checks/run_log.h"
#include "sim/runs/scenario.h"
#include "sim/setup/cluster.h"
#include "sim/world/host_keys.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"
#include "base/bytes.h"
#include "base/err.h"
#include "sim/world/world.h"

#define STEP_US (3 * SECOND_US) /* the mean time between two faults */
#define WRITE_MAX_US (2 * SECOND_US)
#define RELOAD_GAP_US (100 * MS_US)
#define DAY_US (SECOND_US * 3600 * 24)

/* Of the key that is added by hand: above all that rotations make before it. */
#define MANUAL_NUMBER 900
#define MANUAL_TEXT "900"

struct run {
	struct world *world;
	struct prng prng;
	struct run_log log;
	struct key_check check;
	bool has_manual_key;
};

static uint64_t
draw(struct run *run, uint64_t bound)
{
	return prng_below(&run->prng, bound);
}

static void
draw_secret(struct run *run, uint8_t secret[KEY_SECRET_SIZE])
{
	for (size_t i = 0; i < KEY_SECRET_SIZE; i++)
		secret[i] = (uint8_t)draw(run, 256);
}

/* --- the administrator --- */

static void
ask(struct run *run, struct host *host, const struct key_request *request)
{
	char reason[KEY_REQUEST_REASON_SIZE];

	if (host->node == NULL || host->keys->rotation.next != NULL)
		return;
	if (rotation_change(&host->keys->rotation, request, reason) != ERR_OK)
		run_log_note(&run->log, "%s refuses: %s", host->name, reason);
	traffic_settle(host);
}

/* Waits for the disks before and after. */
static void
ask_all(struct run *run, const struct key_request *request)
{
	world_run(run->world, WRITE_MAX_US);
	for (size_t i = 0; i < run->world->count; i++)
		ask(run, run->world->hosts[i], request);
	world_run(run->world, WRITE_MAX_US);
}

static void
rotate(struct run *run, struct host *host)
{
	struct key_request request = {.change = KEY_CHANGE_ROTATE};

	draw_secret(run, request.random);
	ask(run, host, &request);
}

/* First adds the key on all running hosts; each later time one of them uses it. */
static void
change_by_hand(struct run *run, struct host *host)
{
	enum key_change use = draw(run, 2) == 0 ? KEY_CHANGE_USE : KEY_CHANGE_USE_ONLY;
	struct keyring *added = keyring_new("");
	uint8_t secret[KEY_SECRET_SIZE];

	draw_secret(run, secret);
	if (run->has_manual_key)
		ask(run, host,
			&(struct key_request){.change = use, .text = MANUAL_TEXT});
	else if (keyring_add(added, MANUAL_NUMBER, KEY_SPARE, secret) == ERR_OK)
		ask_all(run, &(struct key_request){
				     .change = KEY_CHANGE_ADD, .added = added});
	run->has_manual_key = true;
	keyring_free(added);
}

static void
forget(struct run *run, struct host *host)
{
	const struct host *other = run->world->hosts[draw(run, run->world->count)];
	struct input input = {
		.kind = INPUT_FORGET, .key = bytes_of_string(other->name)};
	bool had_key =
		rotation_forget(&host->keys->rotation, input.key, host_now(host));

	if (host_ask(host, input) == ERR_OK || had_key) {
		run_log_note(&run->log, "%s is forgotten", other->name);
		run->check.is_forgotten[other->index] = true;
	}
}

/* A host with a full keyring takes no further key (decision 0019). */
static bool
is_full(const struct host *host)
{
	return keyring_count(host->keys->file) == KEY_COUNT_MAX;
}

/* Copies the best key file to the hosts that cannot get its keys from the others. */
static void
invite_locked_out(struct run *run)
{
	const struct keyring *best = run->world->hosts[0]->keys->file;

	for (size_t i = 0; i < run->world->count; i++) {
		const struct keyring *file = run->world->hosts[i]->keys->file;

		if (key_is_better(keyring_best(file), keyring_best(best)) ||
			(keyring_best(file)->name == keyring_best(best)->name &&
				keyring_count(file) < keyring_count(best)))
			best = file;
	}
	for (size_t i = 0; i < run->world->count; i++) {
		struct host *host = run->world->hosts[i];

		if (!is_full(host) && keyring_reaches(host->keys->file, best) &&
			(keyring_at(host->keys->file, 0)->number >= MANUAL_NUMBER ||
				keyring_best(best)->number < MANUAL_NUMBER))
			continue;
		run_log_note(&run->log, "%s is invited again", host->name);
		host_stop(host);
		keyring_replace(host->keys->file, best);
		host_restart(host);
	}
}

/* --- faults --- */

static void
stop(struct run *run, struct host *host)
{
	(void)host_ask(host, (struct input){.kind = INPUT_LEAVE});
	world_run(run->world, draw(run, SECOND_US));
	host_stop(host);
}

static void
crash(struct run *run, struct host *host)
{
	(void)run;
	host_crash(host);
	host_boot(host);
}

static void
reload(struct run *run, struct host *host)
{
	host_reload(host, draw(run, 2 * RELOAD_GAP_US));
}

static void
split(struct run *run, struct host *host)
{
	bool heals = draw(run, 2) == 0;

	(void)host;
	for (size_t i = 0; i < run->world->count; i++) {
		run->world->hosts[i]->side = heals ? 0 : (unsigned)draw(run, 2);
		run_log_note(
			&run->log, "n%zu is on side %u", i, run->world->hosts[i]->side);
	}
}

static void
lose(struct run *run, struct host *host)
{
	host->loss = (double)draw(run, 3) / 5;
}

static void
spoil_disk(struct run *run, struct host *host)
{
	host->keys->writes_fail = !host->keys->writes_fail;
	run->world->flush_us = WRITE_MAX_US >> draw(run, 10);
}

/* Days cost nothing if all hosts stand still meanwhile. Their clocks run on. */
static void
skip(struct world *world, uint64_t span_us)
{
	world_run(world, 2 * RELOAD_GAP_US);
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			host_stall(world->hosts[i]);
	world_run(world, span_us);
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->stalled)
			host_resume(world->hosts[i]);
}

static void
wait_long(struct run *run, struct host *host)
{
	(void)host;
	skip(run->world, draw(run, 40 * DAY_US) >> draw(run, 4));
}

static const struct step {
	const char *name;
	void (*take)(struct run *run, struct host *host);
} steps[] = {
	{"rotate", rotate},
	{"manual key", change_by_hand},
	{"forget", forget},
	{"stop", stop},
	{"crash", crash},
	{"reload", reload},
	{"partition", split},
	{"loss", lose},
	{"disk", spoil_disk},
	{"days pass", wait_long},
};

#define STEP_COUNT countof(steps)

/* Each run has rotations, and about half of the other kinds of steps. */
static void
go_through_faults(struct run *run, uint64_t duration_us)
{
	static const struct delay pause = {DELAY_EXPONENTIAL, STEP_US, 0};
	uint64_t kinds = draw(run, 1U << STEP_COUNT) | 1;

	for (uint64_t i = 0; i < duration_us / STEP_US && run_log_is_clean(&run->log);
		i++) {
		struct host *host = run->world->hosts[draw(run, run->world->count)];
		uint64_t kind;

		do
			kind = draw(run, STEP_COUNT);
		while ((kinds >> kind & 1) == 0);
		if (host->node != NULL) {
			run_log_note(&run->log, "%s: %s", host->name, steps[kind].name);
			steps[kind].take(run, host);
		} else if (draw(run, 2) == 0) {
			run_log_note(&run->log, "%s: start", host->name);
			host_restart(host);
		}
		world_run(run->world, delay_draw(&pause, &run->prng));
	}
}

static void
heal(struct run *run)
{
	run_log_note(&run->log, "the faults end");
	run->world->flush_us = MS_US;
	for (size_t i = 0; i < run->world->count; i++) {
		struct host *host = run->world->hosts[i];

		host->side = 0;
		host->loss = 0;
		host->keys->writes_fail = false;
		if (host->node == NULL)
			host_restart(host);
	}
	if (run->has_manual_key)
		ask_all(run, &(struct key_request){
				     .change = KEY_CHANGE_USE, .text = MANUAL_TEXT});
}

/* --- a run --- */

/* Returns whether a table of absent members is full, so that only time ends a period.
 */
static bool
has_unlisted_absentees(const struct world *world)
{
	bool has_more = false;

	for (size_t i = 0; i < world->count; i++) {
		const struct graces *graces =
			&world->hosts[i]->keys->rotation.history.graces;

		for (size_t j = 0; j < graces->count; j++)
			has_more |= graces->items[j].has_more;
	}
	return has_more;
}

/* Returns the seconds until one key is left, or NAN if ten minutes do not suffice. */
static double
converge(struct run *run, uint64_t begin_us)
{
	double seconds = cluster_wait(run->world, world_has_one_key, begin_us);
	bool may_need_help = run->check.has_lockout || run->has_manual_key;

	for (size_t i = 0; i < run->world->count; i++)
		may_need_help |= is_full(run->world->hosts[i]);
	if (!run_log_check(&run->log, RULE_ONE_KEY, !isnan(seconds)) && may_need_help) {
		invite_locked_out(run);
		(void)cluster_wait(run->world, world_has_one_key, begin_us);
		run_log_excuse(&run->log, EXEMPT_KEY_OPERATOR,
			world_has_one_key(run->world, NULL));
	}
	if (has_unlisted_absentees(run->world)) {
		run_log_excuse(&run->log, EXEMPT_KEY_ABSENTEES_UNLISTED,
			!world_has_one_key(run->world, NULL));
		skip(run->world, 30 * DAY_US);
		(void)cluster_wait(run->world, world_has_one_key, begin_us);
	}
	if (!world_has_one_key(run->world, NULL))
		run_log_fail(&run->log, "the hosts do not converge on one key");
	return seconds;
}

static void
measure(struct run *run, struct trial *trial)
{
	const struct options *options = trial->options;
	struct world *world = run->world;
	uint64_t begin_us = world->network.now_us;
	struct death_check deaths;
	double seconds;

	death_check_init(&deaths, world);
	if (options->rotates)
		rotate(run, world->hosts[draw(run, world->count)]);
	for (size_t i = 0; i < options->reload_count; i++) {
		host_reload(world->hosts[i], RELOAD_GAP_US);
		world_run(world, options->spread_us / options->reload_count);
	}
	seconds = converge(run, begin_us);
	if (world->network.now_us < begin_us + options->duration_us)
		world_run_to(world, begin_us + options->duration_us);
	trial_add(trial, "one_key_s", SUMMARY_MEDIAN, 1,
		options->rotates ? seconds : (double)NAN);
	trial_add(trial, "false_deaths", SUMMARY_SUM, 0, (double)deaths.false_deaths);
	world_unobserve(world, &deaths.observer);
	death_check_fini(&deaths);
}

static void
run_once(struct trial *trial)
{
	const struct options *options = trial->options;
	struct run run = {
		.world = trial->world,
		.log = {.world = trial->world, .is_verbose = options->verbose},
	};

	prng_init(&run.prng, ~trial->seed);
	key_check_init(&run.check, run.world, &run.log);
	if (options->rotates || options->reload_count > 0) {
		measure(&run, trial);
	} else {
		go_through_faults(&run, options->duration_us);
		heal(&run);
		trial_add(trial, "one_key_s", SUMMARY_MEDIAN, 1,
			converge(&run, run.world->network.now_us));
	}
	if (!run_log_is_clean(&run.log)) {
		fprintf(stderr, "seed %" PRIu64 ": %s\n", trial->seed, run.log.fault);
		trial->has_failed = true;
	}
	trial_add(trial, "failed", SUMMARY_SUM, 0, !run_log_is_clean(&run.log));
	rule_counts_add(&trial->cases, &run.log.cases);
	key_check_fini(&run.check, run.world);
}

static void
conclude(struct trial *row)
{
	if (row->options->strategy_count > 1)
		printf("%s:\n", row->strategy);
	rule_counts_print(&row->cases);
}

const struct scenario keys_scenario = {
	.name = "keys",
	.help = "check key rotation under random faults, or measure it",
	.note = "time from the rotation or the last fault until all hosts have one key",
	.run = run_once,
	.conclude = conclude,
};
