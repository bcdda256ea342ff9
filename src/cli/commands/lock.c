/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/health.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

/* Longer than the name of a node and the number of a process. */
#define HOLDER_SIZE 512

/* The share of the lease that a program has to stop: 6 s of 15, and 2 s of 5. */
#define GRACE_MS(lease_ms) ((lease_ms) * 2 / 5)

/* A check that is so much overdue has waited for an attempt to get the lock. */
#define CHECK_STALE_MS 1000

struct contender {
	struct invocation *invocation;
	struct loop loop;
	struct health health;
};

/* --- the check --- */

/* Waits for an event or for `until_ms`, and keeps the check going. */
static enum event
next_event(struct contender *contender, uint64_t until_ms)
{
	struct health *health = &contender->health;
	enum event event =
		loop_next(&contender->loop, earlier_ms(until_ms, health->due_ms));

	if (event == EVENT_CHECK)
		health_take_result(health, contender->loop.check.status);
	health_advance(health);
	return event;
}

static bool
is_eligible(void *context)
{
	struct contender *contender = context;

	(void)next_event(contender, loop_now());
	return contender->health.is_healthy;
}

/* Waits for a run of the check that is under way or overdue. None may run while the
 * guard starts, which would keep its socket open. */
static bool
is_still_healthy(struct contender *contender)
{
	struct health *health = &contender->health;

	if (loop_now() >= health->due_ms + CHECK_STALE_MS &&
		!child_runs(&contender->loop.check))
		health_advance(health);
	while (health->is_healthy && child_runs(&contender->loop.check))
		(void)next_event(contender, 0);
	return health->is_healthy;
}

/* --- acquiring --- */

/* Says why the lock was not acquired, and who has it. */
static enum rumor_result
report_refusal(const struct invocation *invocation, const struct rumor_lock *lock,
	enum rumor_result result)
{
	struct rumor *rumor = invocation->rumor;
	bool is_held = strcmp(rumor_error_reason(rumor), "held") == 0;
	void *holder;
	size_t holder_len;

	if (strcmp(rumor_error_reason(rumor), "ineligible") == 0)
		return report(lock->wait_ms > 0 ? result : RUMOR_REFUSED,
			"did not acquire %s, because the check fails", lock->key);
	if (!is_held && strcmp(rumor_error_reason(rumor), "conflict") != 0)
		return report_failure(invocation, result, lock->key);
	if (lock->limit > 1)
		return report(
			result, "all %u slots of %s are taken", lock->limit, lock->key);

	char *text = mem_copy_string(rumor_error_text(rumor));
	enum rumor_result found =
		rumor_get(rumor, lock->key, &holder, &holder_len, NULL);

	/* The key can be gone before the lock is free. */
	if (found == RUMOR_OK) {
		report_note(is_held ? "%s is held by %s"
				    : "%s is not a lock (its value is %s)",
			lock->key, (const char *)holder);
		free(holder);
	} else if (found == RUMOR_NEGATIVE && !is_held) {
		report_note("%s is not free until its last holder's lease expires",
			lock->key);
	} else {
		report_note("%s: %s", lock->key, text);
	}
	free(text);
	return result;
}

/* Contends only while the last run of the check has passed. */
static enum rumor_result
acquire(struct contender *contender, struct rumor_lock lock, unsigned *ret_id)
{
	struct rumor *rumor = contender->invocation->rumor;
	struct health *health = &contender->health;
	uint64_t fall_count = health->settings.fall_count;
	enum rumor_result result;

	health->settings.fall_count = 1;
	while (!health->is_healthy && !health->has_reported_failure)
		(void)next_event(contender, 0);

	uint64_t until_ms = loop_now() + lock.wait_ms;

	while ((result = rumor_lock(rumor, &lock, ret_id)) == RUMOR_OK &&
		!is_still_healthy(contender)) {
		/* If the release is not confirmed, the lease expires. */
		(void)rumor_unlock(rumor, *ret_id);
		if (lock.wait_ms > 0)
			lock.wait_ms =
				until_ms > loop_now() ? until_ms - loop_now() : 1;
	}
	health->settings.fall_count = fall_count;
	return result == RUMOR_OK
		       ? result
		       : report_refusal(contender->invocation, &lock, result);
}

/* --- holding --- */

static void
start_program(struct loop *loop, const struct invocation *invocation, unsigned id)
{
	char token[48];
	char slot[32];
	const char *const environment[] = {token, slot, NULL};

	snprintf(token, sizeof(token), "RUMOR_LOCK_TOKEN=%" PRIu64,
		rumor_lock_token(loop->rumor, id));
	snprintf(slot, sizeof(slot), "RUMOR_LOCK_SLOT=%u",
		rumor_lock_slot(loop->rumor, id));
	/* For the release: the long default is for a cluster that has just started. */
	if (!invocation_has(invocation, "timeout"))
		rumor_set_timeout(loop->rumor, RUMOR_TIMEOUT_MS);
	loop_catch_signals_to_pass(loop);
	child_start(&loop->child, &(struct child_setup){
					  .command_line = invocation->command_line,
					  .environment = environment,
					  .stop_ms = (unsigned)invocation_number(
						  invocation, "kill_ms", 0),
					  .rumor = loop->rumor,
					  .lock_id = id,
				  });
}

/* Returns whether the program was stopped because of its lock or its check. */
static bool
supervise(struct contender *contender, const char *key)
{
	const char *program = contender->invocation->command_line[0];
	struct health *health = &contender->health;
	struct loop *loop = &contender->loop;
	bool is_stopped = false;
	enum event event;

	while ((event = next_event(contender, 0)) != EVENT_END) {
		if (event == EVENT_SIGNAL) {
			loop_pass_signal(loop);
		} else if (event == EVENT_LOST) {
			report_note("lost the lock %s; stopping %s", key, program);
			is_stopped = true;
		} else if (health->due_ms != 0 && !health->is_healthy) {
			child_stop(&loop->child);
			report_note("giving up the lock %s; stopping %s", key, program);
			is_stopped = true;
		}
		/* The check of a server that shuts down fails, and must not cut that
		 * short. */
		if (is_stopped || loop_is_shutdown(loop))
			health_stop(health);
	}
	return is_stopped;
}

/* Runs the program, and returns the exit status. */
static int
hold(struct contender *contender, unsigned id)
{
	const struct invocation *invocation = contender->invocation;
	const char *program = invocation->command_line[0];
	const char *key = rumor_lock_key(invocation->rumor, id);
	struct loop *loop = &contender->loop;

	start_program(loop, invocation, id);

	bool is_stopped = supervise(contender, key);

	if (loop->child.is_lock_lost && !is_stopped)
		report_note("lost the lock %s before %s exited", key, program);
	if (loop->child.is_lock_kept) {
		report_note("%s stays locked until the background processes of %s exit",
			key, program);
	}
	loop_pass_interrupt(loop);
	return (is_stopped || loop->child.is_lock_lost) && loop->status == 0
		       ? RUMOR_CONFLICT
		       : loop->status;
}

/* --- the command --- */

/* What ends a command in a shell script. */
#define SEPARATORS "\n;&|(`"

/* Returns the name that a program has among these, or NULL. */
static const char *
find_name(const char *const *names, const char *program)
{
	const char *slash = strrchr(program, '/');

	while (*names != nullptr &&
		strcmp(*names, slash != nullptr ? slash + 1 : program) != 0)
		names++;
	return *names;
}

/* Whether the words after this one are only its arguments. That is not so after a
 * wrapper, nor after what is no program, such as an option or a shell's keyword. */
static bool
takes_arguments(const char *word)
{
	static const char *const wrappers[] = {"chrt", "env", "flock", "ionice", "nice",
		"nohup", "setsid", "stdbuf", "taskset", "time", "timeout", "xargs",
		nullptr};

	return find_name(wrappers, word) == nullptr && hint_names_program(word);
}

/* Returns the name of a program that switches the user, if the command line runs one
 * directly, through a wrapper, or in the script of a shell. */
static const char *
find_user_switch(char *const *command_line)
{
	static const char *const switches[] = {"sudo", "su", "doas", "pkexec", nullptr};
	static const char *const shells[] = {"bash", "dash", "sh", nullptr};
	const char *found = nullptr;
	bool expects_program = true;
	bool is_script = false;

	for (char *const *argument = command_line; *argument != nullptr; argument++) {
		for (const char *at = *argument; *at != '\0' && found == nullptr;) {
			int len = (int)strcspn(at, " \t" SEPARATORS);
			char *word = mem_format("%.*s", len, at);

			if (expects_program && find_name(shells, word) != nullptr) {
				is_script = true;
			} else if (expects_program) {
				found = find_name(switches, word);
				expects_program = !takes_arguments(word);
			}
			free(word);
			at += len;
			if (*at != '\0' && strchr(SEPARATORS, *at++) != nullptr)
				expects_program |= is_script;
		}
	}
	return found;
}

static enum rumor_result
check_arguments(const struct invocation *invocation)
{
	uint64_t lease_ms =
		invocation_number(invocation, "lease_ms", RUMOR_LOCK_LEASE_MS_MAX);
	const char *user_switch = find_user_switch(invocation->command_line);

	if (field_count(invocation->params, "limit") > RUMOR_LOCK_LIMIT_MAX)
		return report_usage(invocation, "--limit must be from 1 to %d",
			RUMOR_LOCK_LIMIT_MAX);
	if (lease_ms < RUMOR_LOCK_LEASE_MS_MIN || lease_ms > RUMOR_LOCK_LEASE_MS_MAX)
		return report_usage(invocation, "--lease must be from 5s to 15s");
	if (geteuid() != 0 && user_switch != nullptr)
		return report_usage(invocation,
			"only root can stop what %s starts if the lock is lost; "
			"run sudo rumor lock KEY -- PROGRAM instead",
			user_switch);
	return RUMOR_OK;
}

/* Connects, and writes the value that shows others who holds the lock. */
static enum rumor_result
name_holder(struct invocation *invocation, char holder[HOLDER_SIZE])
{
	bool waits_forever =
		field_count(invocation->params, "wait") == OPTION_FOREVER_MS;
	enum rumor_result result = daemon_await(
		invocation, waits_forever ? UINT_MAX : invocation->timeout_ms);
	json_auto_t *info = nullptr;

	if (result != RUMOR_OK)
		return result;
	do
		result = rumor_call(invocation->rumor, "server.info", NULL, &info);
	while (waits_forever &&
		(result == RUMOR_UNREACHABLE || result == RUMOR_TIMEOUT) &&
		daemon_pause(UINT64_MAX));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	snprintf(holder, HOLDER_SIZE, "%s pid %ld", field_text(info, "node"),
		(long)getpid());
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	unsigned lease_ms = (unsigned)invocation_number(
		invocation, "lease_ms", RUMOR_LOCK_LEASE_MS_MAX);
	struct contender contender = {.invocation = invocation};
	enum rumor_result result = check_arguments(invocation);
	struct health_settings settings;
	char holder[HOLDER_SIZE];
	unsigned id;

	if (result == RUMOR_OK)
		result = health_read_options(invocation, "this host", &settings);
	if (result == RUMOR_OK)
		result = name_holder(invocation, holder);
	if (result == RUMOR_OK)
		result = hint_check_new_key(invocation);
	if (result != RUMOR_OK)
		return result;

	const struct rumor_lock lock = {
		.key = invocation->operands[0],
		.value = holder,
		.value_len = strlen(holder),
		.wait_ms = field_count(invocation->params, "wait"),
		.limit = (unsigned)field_count(invocation->params, "limit"),
		.grace_ms = GRACE_MS(lease_ms),
		.is_eligible = settings.checks != NULL ? is_eligible : NULL,
		.context = &contender,
		.lease_ms = lease_ms,
	};

	loop_init(&contender.loop, invocation);
	result = health_init(&contender.health, &contender.loop, &settings);
	if (result == RUMOR_OK)
		result = acquire(&contender, lock, &id);
	if (result == RUMOR_OK)
		result = (enum rumor_result)hold(&contender, id);
	health_stop(&contender.health);
	loop_fini(&contender.loop);
	return result;
}

static const struct option_entry options[] = {
	{"wait", "TIME", "wait up to TIME for the lock, or \"forever\"",
		.param = "wait", .kind = OPTION_WAIT},
	{"lease", "TIME", "free it this long after a crash; 5s to 15s (15s)",
		.param = "lease_ms", .kind = OPTION_TIME},
	{"limit", "N", "allow up to N holders at a time", .param = "limit",
		.kind = OPTION_COUNT},
	{.name = "check",
		.argument = "COMMAND",
		.summary = "hold the lock only while this command succeeds",
		.is_repeatable = true},
	OPTIONS_OF_CHECK,
	{"kill-timeout", "TIME", "send SIGKILL this long after SIGTERM (5s)",
		.param = "kill_ms", .kind = OPTION_TIME},
	{0},
};

const struct command command_lock = {
	.name = "lock",
	.operands = "KEY -- PROGRAM...",
	.operand_param = "key",
	.summary = "run a program under a cluster-wide lock",
	.examples = "rumor lock lock/backup -- backup\n"
		    "rumor lock --wait forever lock/scheduler -- scheduler",
	.text = "Acquires the lock KEY, runs PROGRAM, releases the lock when PROGRAM "
		"exits, and returns its exit status. If PROGRAM was not run, the exit "
		"status is 5 if the lock is held, 4 if the wait timed out or there is "
		"no quorum, 7 if the check fails, and 3 if the daemon is not running. "
		"If the check begins to fail, or the lock is lost, for example because "
		"a majority of voters is no longer reachable, PROGRAM receives "
		"SIGTERM, and SIGKILL before the lease ends; the exit status is then "
		"not 0. RUMOR_LOCK_TOKEN holds a fencing token, and RUMOR_LOCK_SLOT "
		"the slot from 1 to N. See rumor-lock(1).",
	.options = options,
	/* Longer than the 15 s for which a daemon that has lost its leases grants no
	   lock. */
	.timeout_ms = 20000,
	.run = run,
};
