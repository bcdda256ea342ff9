/* SPDX-License-Identifier: MIT */
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/exec/environment.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/guard.h"
#include "cli/run/loop.h"
#include "cli/run/subscription.h"
#include "client/rumor.h"
#include "os/option.h"

#define SELF "@self/"
#define DEBOUNCE_MS 200

enum phase {
	PHASE_RUNNING,
	PHASE_SPLAY,    /* a restart is due at `restart_ms` */
	PHASE_STOPPING, /* for a restart */
	PHASE_SHUTDOWN, /* the program was asked to exit for good */
};

struct supervisor {
	struct invocation *invocation;
	struct loop loop;
	struct subscription subscription;
	struct batch batch;
	struct environment_rules rules;
	json_t *keys;
	json_t *reported;          /* the problems of the last evaluation */
	struct environment wanted; /* the latest usable one */
	json_t *running;           /* the variables of the program */
	enum phase phase;
	uint64_t restart_ms;
};

/* --- keys --- */

/* "app" must not select "apple/", and keys arrive with the node's name for "@self". */
static void
set_prefixes(struct supervisor *supervisor, const char *node)
{
	for (size_t i = 0; i < supervisor->rules.prefix_count; i++) {
		const char *typed = supervisor->invocation->operands[i];
		bool is_closed = strchr("/._-:", typed[strlen(typed) - 1]) != NULL;
		char *prefix = mem_format("%s%s", typed, is_closed ? "" : "/");

		free(supervisor->rules.prefixes[i]);
		supervisor->rules.prefixes[i] =
			strncmp(prefix, SELF, strlen(SELF)) == 0
				? mem_format("@%s/%s", node, prefix + strlen(SELF))
				: mem_copy_string(prefix);
		free(prefix);
	}
}

static void
on_change(void *context, const struct rumor_change *change)
{
	struct supervisor *supervisor = context;

	if (change->kind == RUMOR_SET) {
		json_object_set_new(supervisor->keys, change->key,
			json_stringn_nocheck(change->value, change->value_len));
	} else if (change->kind == RUMOR_GONE) {
		json_object_del(supervisor->keys, change->key);
	} else {
		set_prefixes(
			supervisor, subscription_node_name(&supervisor->subscription));
	}
	batch_note_change(&supervisor->batch, loop_now());
}

/* --- the environment --- */

static void
report_problems(struct supervisor *supervisor, json_t *problems)
{
	const char *key;
	json_t *problem;

	json_object_foreach(problems, key, problem)
	{
		if (!json_equal(json_object_get(supervisor->reported, key), problem))
			report(RUMOR_OK, "skipping %s: %s", key,
				json_string_value(problem));
	}
	json_decref(supervisor->reported);
	supervisor->reported = json_incref(problems);
}

static enum rumor_result
check_usable(const struct supervisor *supervisor, const struct environment *environment)
{
	char *const *command_line = supervisor->invocation->command_line;
	const char *effect = supervisor->running != NULL
				     ? "keeps its previous environment"
				     : "was not started";

	if (!environment_fits(environment, command_line)) {
		return report(RUMOR_REFUSED,
			"the variables exceed the system's size limit (getconf "
			"ARG_MAX); %s %s",
			command_line[0], effect);
	}
	if (!invocation_has(supervisor->invocation, "strict"))
		return RUMOR_OK;
	if (json_object_size(environment->problems) > 0)
		return report(RUMOR_INVALID, "--strict: a key was skipped; %s %s",
			command_line[0], effect);
	if (environment->key_count == 0)
		return report(RUMOR_NEGATIVE, "--strict: no key matches; %s %s",
			command_line[0], effect);
	return RUMOR_OK;
}

/* Updates `wanted`, unless the keys are unusable. */
static enum rumor_result
evaluate(struct supervisor *supervisor)
{
	struct environment environment;

	batch_begin(&supervisor->batch);
	environment_init(&environment, &supervisor->rules, supervisor->keys);
	report_problems(supervisor, environment.problems);

	enum rumor_result result = check_usable(supervisor, &environment);

	environment_fini(result == RUMOR_OK ? &supervisor->wanted : &environment);
	if (result == RUMOR_OK)
		supervisor->wanted = environment;
	return result;
}

/* --- the program --- */

static void
start_program(struct supervisor *supervisor)
{
	const struct invocation *invocation = supervisor->invocation;
	char **vector = environment_vector(&supervisor->wanted);

	if (supervisor->wanted.key_count == 0) {
		report(RUMOR_OK,
			"warning: no key sets a variable; starting %s anyway (see "
			"--strict)",
			invocation->command_line[0]);
	}
	if (invocation_has(invocation, "once"))
		guard_execute(invocation->command_line, vector);
	if (supervisor->running == NULL)
		loop_catch_signals_to_pass(&supervisor->loop);
	child_start(&supervisor->loop.child,
		&(struct child_setup){
			.command_line = invocation->command_line,
			.whole_environment = vector,
			.stop_ms = (unsigned)invocation_number(
				invocation, "kill_ms", CHILD_SERVER_STOP_MS),
			.is_server = true,
			.unshared = invocation->rumor,
		});
	free(vector);
	json_decref(supervisor->running);
	supervisor->running = json_incref(supervisor->wanted.variables);
	supervisor->phase = PHASE_RUNNING;
}

static uint64_t
choose_splay_ms(const struct invocation *invocation)
{
	uint64_t number;

	if (getrandom(&number, sizeof(number), GRND_NONBLOCK) != sizeof(number))
		number = loop_now();
	return number % (invocation_number(invocation, "splay_ms", 0) + 1);
}

/* Moves towards a restart if the environment has changed, and sets the alarm. */
static void
advance(struct supervisor *supervisor)
{
	uint64_t now_ms = loop_now();
	uint64_t *alarm_ms = &supervisor->loop.alarm_ms;

	if (batch_is_due(&supervisor->batch, now_ms))
		evaluate(supervisor);
	*alarm_ms = supervisor->batch.due_ms;
	if (supervisor->phase == PHASE_STOPPING || supervisor->phase == PHASE_SHUTDOWN)
		return;
	if (json_equal(supervisor->wanted.variables, supervisor->running)) {
		supervisor->phase = PHASE_RUNNING;
		return;
	}
	if (supervisor->phase == PHASE_RUNNING) {
		supervisor->phase = PHASE_SPLAY;
		supervisor->restart_ms =
			now_ms + choose_splay_ms(supervisor->invocation);
	}
	if (now_ms >= supervisor->restart_ms) {
		report(RUMOR_OK, "the environment has changed; restarting %s",
			supervisor->invocation->command_line[0]);
		supervisor->phase = PHASE_STOPPING;
		child_stop(&supervisor->loop.child);
	} else {
		*alarm_ms = earlier_ms(*alarm_ms, supervisor->restart_ms);
	}
}

/* Returns the exit status of the program. */
static int
supervise(struct supervisor *supervisor)
{
	struct loop *loop = &supervisor->loop;

	start_program(supervisor);
	report_without_blocking();
	for (;;) {
		enum event event = loop_next(loop);

		if (event == EVENT_END && supervisor->phase != PHASE_STOPPING)
			break;
		if (event == EVENT_END) {
			if (supervisor->batch.due_ms != 0)
				evaluate(supervisor);
			start_program(supervisor);
		} else if (event == EVENT_DAEMON) {
			subscription_check(&supervisor->subscription);
		} else if (event == EVENT_SIGNAL) {
			if (supervisor->phase != PHASE_STOPPING ||
				loop->signal != SIGTERM)
				loop_pass_signal(loop);
			if (loop_is_shutdown(loop))
				supervisor->phase = PHASE_SHUTDOWN;
		}
		advance(supervisor);
	}
	loop_pass_shutdown(loop);
	return loop->status;
}

/* --- the command --- */

static enum rumor_result
await_keys(struct supervisor *supervisor)
{
	struct invocation *invocation = supervisor->invocation;
	uint64_t until_ms = invocation_has(invocation, "timeout")
				    ? loop_now() + invocation->timeout_ms
				    : 0;
	const struct rumor_watch watch = {
		.prefixes = (const char *const *)supervisor->rules.prefixes,
		.prefix_count = supervisor->rules.prefix_count,
		.handler = on_change,
		.context = supervisor,
	};
	enum rumor_result result =
		subscription_start(&supervisor->subscription, invocation, &watch);

	return result == RUMOR_OK ? subscription_await(&supervisor->subscription,
					    &supervisor->loop, until_ms)
				  : result;
}

static enum rumor_result
check_arguments(const struct invocation *invocation)
{
	const json_t *allowed = json_object_get(invocation->params, "allow");

	for (size_t i = 0; i < invocation->operand_count; i++) {
		const char *prefix = invocation->operands[i];

		/* An unset shell variable must not expose all keys. */
		if (prefix[0] == '\0')
			return report_usage(invocation, "PREFIX is empty");
		if (prefix[strlen(prefix) - 1] == '*')
			return report_usage(invocation,
				"%s is a prefix, not a pattern; omit the *", prefix);
	}
	for (size_t i = 0; i < json_array_size(allowed); i++) {
		const char *name = json_string_value(json_array_get(allowed, i));

		if (!environment_is_name(name))
			return report_usage(invocation,
				"--allow: \"%s\" is not a variable name", name);
	}
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	static char *const nothing[] = {NULL};
	struct supervisor supervisor = {
		.invocation = invocation, .subscription = {.needs_sync = true}};
	enum rumor_result result = check_arguments(invocation);

	if (result == RUMOR_OK)
		result = daemon_await(invocation, invocation->timeout_ms);
	if (result != RUMOR_OK)
		return result;
	loop_init(&supervisor.loop, invocation);
	batch_init(&supervisor.batch, invocation);
	supervisor.batch.debounce_ms =
		invocation_number(invocation, "debounce_ms", DEBOUNCE_MS);
	supervisor.keys = json_object();
	supervisor.rules = (struct environment_rules){
		.prefixes = mem_new_array(invocation->operand_count, sizeof(char *)),
		.prefix_count = invocation->operand_count,
		.allowed = json_object_get(invocation->params, "allow"),
		.inherited = invocation_has(invocation, "pristine") ? nothing : environ,
		.upcases = invocation_has(invocation, "upcase"),
		.sanitizes = invocation_has(invocation, "sanitize"),
	};
	set_prefixes(&supervisor, "self");
	result = await_keys(&supervisor);
	if (result == RUMOR_OK)
		result = evaluate(&supervisor);
	if (result == RUMOR_OK)
		result = (enum rumor_result)supervise(&supervisor);
	for (size_t i = 0; i < supervisor.rules.prefix_count; i++)
		free(supervisor.rules.prefixes[i]);
	free(supervisor.rules.prefixes);
	json_decref(supervisor.keys);
	json_decref(supervisor.reported);
	json_decref(supervisor.running);
	environment_fini(&supervisor.wanted);
	batch_fini(&supervisor.batch);
	loop_fini(&supervisor.loop);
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
	{.name = "sanitize", .summary = "replace invalid characters in names by _"},
	{.name = "pristine", .summary = "do not inherit any variables"},
	{.name = "strict", .summary = "refuse if a key is skipped or none matches"},
	{0},
};

const struct command command_exec = {
	.name = "exec",
	.operands = "PREFIX... -- PROGRAM...",
	.summary = "run a program with keys as environment variables",
	.text = "The key PREFIX/NAME sets the variable NAME; later prefixes override "
		"earlier ones. PROGRAM starts once the node has synced, and is "
		"restarted when a variable changes. Keys that cannot be variables are "
		"reported and skipped, as are protected names such as PATH and "
		"LD_PRELOAD. Signals are forwarded, and PROGRAM's exit status is "
		"returned. See rumor-exec(1).",
	.options = options,
	.run = run,
};
