/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/size.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

/* Longer than the name of a node and the number of a process. */
#define HOLDER_SIZE 512

/* Says why the lock was not acquired, and who has it. */
static enum rumor_result
report_refusal(const struct invocation *invocation, const struct rumor_lock *lock,
	enum rumor_result result)
{
	struct rumor *rumor = invocation->rumor;
	bool is_held = strcmp(rumor_error_reason(rumor), "held") == 0;
	void *holder;
	size_t holder_len;

	if (!is_held && strcmp(rumor_error_reason(rumor), "conflict") != 0)
		return report_failure(invocation, result, lock->key);
	if (lock->limit > 1)
		return report(
			result, "all %u slots of %s are taken", lock->limit, lock->key);

	char *text = mem_copy_string(rumor_error_text(rumor));

	/* The key can be gone before the lock is free. */
	if (rumor_get(rumor, lock->key, &holder, &holder_len, NULL) == RUMOR_OK) {
		report(result,
			is_held ? "%s is held by %s"
				: "%s is not a lock (its value is %s)",
			lock->key, (const char *)holder);
		free(holder);
	} else {
		report(result, "%s: %s", lock->key, text);
	}
	free(text);
	return result;
}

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
					  .rumor = loop->rumor,
					  .lock_id = id,
				  });
}

/* Runs the program, and returns the exit status. */
static int
hold(const struct invocation *invocation, unsigned id)
{
	const char *program = invocation->command_line[0];
	const char *key = rumor_lock_key(invocation->rumor, id);
	bool is_reported = false;
	struct loop loop;
	enum event event;

	quorum_warn(rumor_lock_object(invocation->rumor, id));
	loop_init(&loop, invocation);
	start_program(&loop, invocation, id);
	while ((event = loop_next(&loop, 0)) != EVENT_END) {
		if (event == EVENT_SIGNAL) {
			loop_pass_signal(&loop);
		} else if (event == EVENT_LOST) {
			report(RUMOR_CONFLICT, "lost the lock %s; stopping %s", key,
				program);
			is_reported = true;
		}
	}
	if (loop.child.is_lock_lost && !is_reported)
		report(RUMOR_CONFLICT, "lost the lock %s before %s exited", key,
			program);
	if (loop.child.is_lock_kept) {
		report(RUMOR_OK,
			"%s stays locked until the background processes of %s exit",
			key, program);
	}
	loop_pass_interrupt(&loop);
	loop_fini(&loop);
	return loop.child.is_lock_lost && loop.status == 0 ? RUMOR_CONFLICT
							   : loop.status;
}

static enum rumor_result
run(struct invocation *invocation)
{
	uint64_t limit = field_count(invocation->params, "limit");
	char holder[HOLDER_SIZE];
	json_t *info;
	unsigned id;

	if (limit > RUMOR_LOCK_LIMIT_MAX)
		return report_usage(invocation, "--limit must be from 1 to %d",
			RUMOR_LOCK_LIMIT_MAX);

	enum rumor_result result = daemon_await(invocation, invocation->timeout_ms);

	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result != RUMOR_OK)
		return result;
	snprintf(holder, sizeof(holder), "%s pid %ld", field_text(info, "node"),
		(long)getpid());
	json_decref(info);

	const struct rumor_lock lock = {
		.key = invocation->operands[0],
		.value = holder,
		.value_len = strlen(holder),
		.wait_ms = field_count(invocation->params, "wait"),
		.limit = (unsigned)limit,
		.grace_ms = CHILD_LOCK_GRACE_MS,
		.members = size_clamp(field_count(invocation->params, "members")),
	};

	result = rumor_lock(invocation->rumor, &lock, &id);
	return result == RUMOR_OK ? (enum rumor_result)hold(invocation, id)
				  : report_refusal(invocation, &lock, result);
}

static const struct option_entry options[] = {
	{"wait", "TIME", "wait up to TIME for the lock", .param = "wait",
		.kind = OPTION_TIME},
	{"limit", "N", "allow up to N holders at a time", .param = "limit",
		.kind = OPTION_COUNT},
	OPTION_MEMBERS,
	{0},
};

const struct command command_lock = {
	.name = "lock",
	.operands = "KEY -- PROGRAM...",
	.operand_param = "key",
	.summary = "run a program under a cluster-wide lock",
	.text = "Acquires the lock KEY, runs PROGRAM, releases the lock when PROGRAM "
		"exits, and returns its exit status. If PROGRAM was not run, the exit "
		"status is 5 if the lock is held, 4 if the wait timed out or there is "
		"no quorum, and 3 if the daemon is not running. If the lock is lost, "
		"for example because a majority of voters is no longer reachable, "
		"PROGRAM receives SIGTERM, followed 5 s later by SIGKILL, and the exit "
		"status is not 0. RUMOR_LOCK_TOKEN holds a fencing token, and "
		"RUMOR_LOCK_SLOT the slot from 1 to N.",
	.options = options,
	/* Longer than the 15 s for which a restarted 0.2 daemon grants no lock. */
	.timeout_ms = 20000,
	.run = run,
};
