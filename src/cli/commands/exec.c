/* SPDX-License-Identifier: MIT */
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/exec/environment.h"
#include "cli/exec/layers.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/guard.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "os/option.h"

#define DEBOUNCE_MS 200

enum phase {
	PHASE_RUNNING,
	PHASE_SPLAY,    /* a restart is due at `restart_ms` */
	PHASE_STOPPING, /* for a restart */
	PHASE_SHUTDOWN, /* the program was asked to exit for good */
};

struct runner {
	struct invocation *invocation;
	struct supervisor supervisor;
	struct batch batch;
	struct environment_rules rules;
	struct layers layers;
	json_t *reported; /* the problems of the last evaluation */
	json_t *wanted;   /* the variables for the next start */
	json_t *running;  /* those of the program */
	enum phase phase;
	uint64_t restart_ms;
};

/* --- the environment --- */

static void
report_problems(struct runner *runner, json_t *problems)
{
	bool skips = invocation_has(runner->invocation, "skip-refused");
	const char *key;
	json_t *problem;

	json_object_foreach(problems, key, problem)
	{
		if (!json_equal(json_object_get(runner->reported, key), problem))
			report_note("%s %s: %s", skips ? "skipping" : "cannot pass",
				key, json_string_value(problem));
	}
	json_decref(runner->reported);
	runner->reported = json_incref(problems);
}

/* `effect` ends the message. */
static enum rumor_result
check_usable(const struct runner *runner, const struct environment *environment,
	const char *effect)
{
	if (layers_require(&runner->layers, environment->provided, effect) != RUMOR_OK)
		return RUMOR_NEGATIVE;
	if (!environment_fits(environment, runner->invocation->command_line)) {
		return report(RUMOR_REFUSED,
			"the variables exceed the system's size limit (getconf "
			"ARG_MAX); %s",
			effect);
	}
	if (json_object_size(environment->problems) > 0 &&
		!invocation_has(runner->invocation, "skip-refused"))
		return report(RUMOR_INVALID,
			"not all keys can be variables (see --skip-refused); %s",
			effect);
	if (environment->key_count == 0 &&
		!invocation_has(runner->invocation, "allow-empty"))
		return report(RUMOR_NEGATIVE,
			"no key sets a variable (see --allow-empty); %s", effect);
	return RUMOR_OK;
}

/* Updates `wanted`. Unusable keys are reported, and only fatal before the first start.
 * They cancel a pending restart, which may be for half of a deletion. */
static enum rumor_result
evaluate(struct runner *runner)
{
	struct layer_key *keys = layers_list(&runner->layers);
	struct environment environment;

	batch_begin(&runner->batch);
	environment_init(&environment, &runner->rules, keys);
	free(keys);
	report_problems(runner, environment.problems);

	char *effect = mem_format("%s %s", runner->invocation->command_line[0],
		runner->running != NULL ? "keeps its previous environment"
					: "was not started");
	enum rumor_result result = check_usable(runner, &environment, effect);

	free(effect);
	json_decref(runner->wanted);
	runner->wanted = json_incref(
		result == RUMOR_OK ? environment.variables : runner->running);
	environment_fini(&environment);
	return result;
}

/* --- the program --- */

static void
start_program(struct runner *runner)
{
	const struct invocation *invocation = runner->invocation;
	char **vector = environment_vector(runner->wanted);

	if (invocation_has(invocation, "once"))
		guard_execute(invocation->command_line, vector);
	supervisor_start_server(&runner->supervisor, vector);
	free(vector);
	json_decref(runner->running);
	runner->running = json_incref(runner->wanted);
	runner->phase = PHASE_RUNNING;
}

/* Moves towards a restart if the environment has changed. */
static uint64_t
advance(void *context)
{
	struct runner *runner = context;
	uint64_t now_ms = loop_now();

	if (batch_is_due(&runner->batch, now_ms))
		(void)evaluate(runner);
	if (runner->phase == PHASE_STOPPING || runner->phase == PHASE_SHUTDOWN)
		return runner->batch.due_ms;
	if (json_equal(runner->wanted, runner->running)) {
		runner->phase = PHASE_RUNNING;
		return runner->batch.due_ms;
	}
	if (runner->phase == PHASE_RUNNING) {
		runner->phase = PHASE_SPLAY;
		runner->restart_ms =
			now_ms + loop_random_ms(invocation_number(
					 runner->invocation, "splay_ms", 0));
	}
	if (now_ms < runner->restart_ms)
		return earlier_ms(runner->batch.due_ms, runner->restart_ms);
	report_note("the environment has changed; restarting %s",
		runner->invocation->command_line[0]);
	runner->phase = PHASE_STOPPING;
	child_stop(&runner->supervisor.loop.child);
	return runner->batch.due_ms;
}

static void
on_program_exit(void *context, int status)
{
	struct runner *runner = context;

	if (runner->phase != PHASE_STOPPING) {
		loop_pass_shutdown(&runner->supervisor.loop);
		supervisor_stop(&runner->supervisor, (enum rumor_result)status);
		return;
	}
	if (runner->batch.due_ms != 0)
		(void)evaluate(runner);
	start_program(runner);
}

static void
on_signal(void *context)
{
	struct runner *runner = context;
	const struct loop *loop = &runner->supervisor.loop;

	if (runner->phase != PHASE_STOPPING || loop->signal != SIGTERM)
		loop_pass_signal(loop);
	if (loop_is_shutdown(loop))
		runner->phase = PHASE_SHUTDOWN;
}

/* --- the command --- */

static enum rumor_result
check_arguments(const struct invocation *invocation)
{
	const json_t *allowed = json_object_get(invocation->params, "allow");

	for (size_t i = 0; i < json_array_size(allowed); i++) {
		const char *name = json_string_value(json_array_get(allowed, i));

		if (!environment_is_name(name))
			return report_usage(invocation,
				"--allow: \"%s\" is not a variable name", name);
	}
	return layers_check_arguments(invocation, 0);
}

static enum rumor_result
run(struct invocation *invocation)
{
	static char *const nothing[] = {NULL};
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit, .on_signal = on_signal};
	struct runner runner = {
		.invocation = invocation,
		.supervisor = {invocation, &hooks, .context = &runner},
		.layers = {.supervisor = &runner.supervisor, .batch = &runner.batch},
	};
	enum rumor_result result = check_arguments(invocation);

	if (result == RUMOR_OK)
		result = supervisor_connect(&runner.supervisor, invocation->timeout_ms);
	if (result != RUMOR_OK)
		return result;
	batch_init(&runner.batch, invocation);
	runner.batch.debounce_ms =
		invocation_number(invocation, "debounce_ms", DEBOUNCE_MS);
	runner.rules = (struct environment_rules){
		.allowed = json_object_get(invocation->params, "allow"),
		.inherited = invocation_has(invocation, "pristine") ? nothing : environ,
		.upcases = invocation_has(invocation, "upcase"),
		.sanitizes = invocation_has(invocation, "sanitize"),
	};
	result = layers_start(&runner.layers,
		invocation_has(invocation, "timeout")
			? loop_now() + invocation->timeout_ms
			: 0,
		NULL);
	if (result == RUMOR_OK)
		result = layers_check_keys(invocation, 0, 1);
	if (result == RUMOR_OK)
		result = evaluate(&runner);
	if (result == RUMOR_OK) {
		start_program(&runner);
		result = supervisor_run(&runner.supervisor);
	}
	layers_fini(&runner.layers);
	json_decref(runner.reported);
	json_decref(runner.running);
	json_decref(runner.wanted);
	batch_fini(&runner.batch);
	supervisor_fini(&runner.supervisor);
	return result;
}

static const struct option_entry options[] = {
	{.name = "once", .summary = "read the keys once, and never restart PROGRAM"},
	{"splay", "TIME", "delay each restart randomly by up to TIME",
		.param = "splay_ms", .kind = OPTION_PAUSE, .excludes = "once"},
	OPTION_DEBOUNCE,
	OPTION_KILL_TIMEOUT,
	{"allow", "VARIABLE", "let a key set this protected variable", .param = "allow",
		.is_list = true},
	{.name = "upcase", .summary = "convert names to uppercase"},
	{.name = "sanitize",
		.summary = "replace all but letters and digits in names by _"},
	{.name = "pristine", .summary = "do not inherit any variables"},
	OPTION_REQUIRE,
	{.name = "allow-empty",
		.summary = "run PROGRAM even if no key sets a variable",
		.excludes = "strict"},
	{.name = "skip-refused",
		.summary = "omit the keys that cannot be variables",
		.excludes = "strict"},
	{.name = "strict", .summary = "refuse in both cases (the default)"},
	{0},
};

const struct command command_exec = {
	.name = "exec",
	.operands = "PREFIX... -- PROGRAM...",
	.summary = "run a program with keys as environment variables",
	.examples = "rumor exec --upcase app/ -- printenv DB",
	.text = "The key PREFIX/NAME sets the variable NAME; later prefixes override "
		"earlier ones. PROGRAM starts once the node has synced, and is "
		"restarted when a variable changes. It is neither started nor "
		"restarted if no key matches, or if a key cannot be a variable or has "
		"a protected name such as PATH. Signals are forwarded, and PROGRAM's "
		"exit status is returned. See rumor-exec(1).",
	.options = options,
	.run = run,
};
