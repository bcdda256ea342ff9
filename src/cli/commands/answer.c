/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/capture.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/event_log.h"
#include "cli/run/event_queue.h"
#include "cli/run/events.h"
#include "cli/run/guard.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "format/event_key.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"

/* Every host of the cluster gets a copy of each answer. */
#define ANSWER_LEN_MAX ((size_t)64 << 10)

/* For how long answers are kept. Who asked has them within milliseconds. */
#define ANSWER_TTL_MS 60000

/* How long an answer waits for a daemon that is being restarted. */
#define PATIENCE_MS 10000

/* An environment variable has room for 128 KiB. */
#define VARIABLE_LEN_MAX ((size_t)100 << 10)

/* An event that arrives this late comes from a repair, which delivers in any order. The
 * queue is held until no other has followed for as long, up to a limit. */
#define LATE_MS 1000
#define HOLD_MS_MAX 30000

/* How long a program may continue after a signal to this command. */
#define FINISH_MS 5000

#define TOUCH_INTERVAL_MS 300000

struct answerer {
	struct invocation *invocation;
	const char *name;
	struct supervisor supervisor;
	struct event_queue queue;
	uint64_t started_ms; /* on the clock of clock_boot_ms() */
	bool is_ready;       /* what was there at the start has been told */
	bool was_isolated;   /* so there may have been more */
	char *presence; /* its key under ANSWERING_ROOT; NULL until that is written */

	/* For --state. Times are on the clock of loop_now(). */
	struct event_log log;
	json_t *running; /* the event for which the program runs; NULL for a question */
	uint64_t touch_ms;
	uint64_t held_since_ms;
	uint64_t held_until_ms; /* 0 if the queue is not held */

	/* The question for which the program runs. */
	char *id; /* NULL for an event, which needs no answer */
};

/* --- events --- */

static bool
is_question(const char *key)
{
	return strncmp(key, QUESTION_ROOT, strlen(QUESTION_ROOT)) == 0;
}

static const char *
root_of(const char *key)
{
	return is_question(key) ? QUESTION_ROOT : EVENT_ROOT;
}

/* Whether an event was sent after the start of this command. Its age is a duration that
 * hosts pass on, so their wall clocks need not agree. Returns `otherwise` if the age is
 * unknown: the key has no TTL. */
static bool
is_after_start(const struct answerer *answerer, const json_t *event, bool otherwise)
{
	if (json_object_get(event, "age_ms") == NULL)
		return otherwise;
	return field_count(event, "age_ms") < clock_boot_ms() - answerer->started_ms;
}

/* Whether the program has to run for an event that is seen for the first time. The
 * first listing separates old events from new ones without any clock, unless it came
 * late or from a node that was cut off. */
static bool
is_due(const struct answerer *answerer, const json_t *event)
{
	if (!answerer->is_ready)
		return supervisor_info(&answerer->supervisor).has_waited &&
		       is_after_start(answerer, event, false);
	if (!answerer->was_isolated || is_after_start(answerer, event, true))
		return true;
	report_note(
		"skipping %s, which predates this command", field_text(event, "key"));
	return false;
}

/* The same with a state file. */
static bool
is_unhandled(struct answerer *answerer, const json_t *event)
{
	if (answerer->log.is_resumed) {
		enum event_progress progress = event_log_recall(&answerer->log, event);

		return progress == PROGRESS_NONE ||
		       (progress == PROGRESS_INTERRUPTED &&
			       invocation_has(
				       answerer->invocation, "retry-interrupted"));
	}
	if (is_due(answerer, event))
		return true;
	event_log_put(&answerer->log, event, PROGRESS_SKIPPED);
	return false;
}

static void
hold_queue(struct answerer *answerer)
{
	uint64_t now_ms = loop_now();

	if (answerer->held_until_ms == 0)
		answerer->held_since_ms = now_ms;
	if (now_ms + LATE_MS <= answerer->held_since_ms + HOLD_MS_MAX)
		answerer->held_until_ms = now_ms + LATE_MS;
}

/* Missed questions do not run: their senders are not waiting for this host. */
static void
take_event(struct answerer *answerer, const json_t *event)
{
	if (answerer->log.path == NULL || is_question(field_text(event, "key"))) {
		if (is_due(answerer, event))
			event_queue_push(&answerer->queue, event);
	} else if (is_unhandled(answerer, event)) {
		event_queue_push(&answerer->queue, event);
		if (!supervisor_info(&answerer->supervisor).is_listing &&
			field_count(event, "age_ms") >= LATE_MS)
			hold_queue(answerer);
	}
}

/* Each key is an event of its own, so it counts once, even if it is written again. */
static void
on_event(void *context, const struct rumor_change *change)
{
	struct answerer *answerer = context;
	struct rumor_watch_info info = supervisor_info(&answerer->supervisor);
	const char *key = change->key;

	if (change->kind == RUMOR_READY && !answerer->is_ready) {
		answerer->is_ready = true;
		answerer->was_isolated = info.was_isolated;
		if (answerer->was_isolated)
			event_log_set_start(
				&answerer->log, clock_boot_ms() - answerer->started_ms);
	}
	if (key == NULL || event_rest(key, root_of(key), answerer->name) == NULL)
		return;
	if (change->kind == RUMOR_GONE)
		event_queue_remove(
			&answerer->queue, key, info.is_listing, clock_boot_ms());
	else if (event_queue_see(&answerer->queue, change->object, clock_boot_ms()))
		take_event(answerer, change->object);
}

/* Watches for events and questions. */
static enum rumor_result
start(struct answerer *answerer)
{
	char *prefixes[] = {
		mem_format(EVENT_ROOT "%s/", answerer->name),
		mem_format(QUESTION_ROOT "%s/", answerer->name),
	};
	const struct rumor_watch watch = {
		.prefixes = (const char *const *)prefixes,
		.prefix_count = 2,
		.handler = on_event,
		.no_hold = true,
	};
	enum rumor_result result = supervisor_watch(&answerer->supervisor, watch);

	free(prefixes[0]);
	free(prefixes[1]);
	return result;
}

/* --- the state file --- */

static enum rumor_result
open_state(struct answerer *answerer)
{
	struct invocation *invocation = answerer->invocation;
	const char *path = invocation_option(invocation, "state");
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	json_auto_t *info = nullptr;
	enum rumor_result result;

	if (path == NULL)
		return RUMOR_OK;
	do
		result = rumor_call(invocation->rumor, "server.info", NULL, &info);
	while (result == RUMOR_UNREACHABLE && daemon_pause(until_ms));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	result = event_log_open(&answerer->log, path, answerer->name,
		field_text(info, "node"), invocation->timeout_ms);
	if (result == RUMOR_OK && !answerer->log.is_resumed)
		report_note(
			"the state file %s is new; earlier events do not run", path);
	answerer->touch_ms = loop_now() + TOUCH_INTERVAL_MS;
	return result;
}

/* Waits for the first listing: with half of it, the next run would take the other half
 * for missed events. */
static enum rumor_result
save_state(struct answerer *answerer)
{
	return answerer->is_ready
		       ? event_log_save(&answerer->log, answerer->queue.records)
		       : RUMOR_OK;
}

static enum rumor_result
save_progress(struct answerer *answerer, enum event_progress progress)
{
	if (answerer->running != NULL)
		event_log_put(&answerer->log, answerer->running, progress);
	return save_state(answerer);
}

/* --- presence --- */

/* Writes the key that tells others to expect a response, and deletes a former one. If
 * the daemon is away, nothing is recorded, so the caller retries. */
static enum rumor_result
move_presence(struct answerer *answerer, const char *node)
{
	struct rumor *rumor = answerer->invocation->rumor;
	char *key = mem_format(ANSWERING_ROOT "%s/%s", answerer->name, node);
	const struct rumor_write write = {.key = key, .value = "", .ephemeral = true};
	enum rumor_result result =
		answerer->presence != NULL
			? rumor_delete(rumor, answerer->presence, NULL)
			: RUMOR_OK;

	if (result == RUMOR_OK || result == RUMOR_NEGATIVE)
		result = rumor_set(rumor, &write, NULL);
	if (result == RUMOR_OK) {
		free(answerer->presence);
		answerer->presence = key;
		return RUMOR_OK;
	}
	free(key);
	return result == RUMOR_UNREACHABLE
		       ? RUMOR_OK
		       : report_failure(answerer->invocation, result, answerer->name);
}

/* Announces this responder under the node's current name: only when the watch is ready,
 * so that it sees every question of those who know. */
static enum rumor_result
announce(struct answerer *answerer)
{
	const char *node = supervisor_info(&answerer->supervisor).node;

	if (rumor_watch_status(answerer->invocation->rumor,
		    answerer->supervisor.watch_id) != RUMOR_WATCH_CURRENT ||
		(answerer->presence != NULL &&
			strcmp(strrchr(answerer->presence, '/') + 1, node) == 0))
		return RUMOR_OK;
	event_log_set_node(&answerer->log, node);

	enum rumor_result result = save_state(answerer);

	return result == RUMOR_OK ? move_presence(answerer, node) : result;
}

/* --- the program --- */

/* Starts the program. Its output is the answer if the event is a question, whose id
 * then is `answerer->id`. */
static void
start_program(struct answerer *answerer, const json_t *event)
{
	struct loop *loop = &answerer->supervisor.loop;
	void *payload = NULL;
	size_t payload_len = 0;

	item_value(event, &payload, &payload_len);
	if (answerer->id != NULL && !capture_open(&loop->output, ANSWER_LEN_MAX, false))
		guard_fail();

	char *environment[] = {
		mem_format("RUMOR_EVENT=%s", answerer->name),
		mem_format("RUMOR_ORIGIN=%s", field_text(event, "origin")),
		payload_len <= VARIABLE_LEN_MAX
			? mem_format("RUMOR_PAYLOAD=%s", (const char *)payload)
			: NULL,
		NULL,
	};

	child_start(&loop->child,
		&(struct child_setup){
			.command_line = answerer->invocation->command_line,
			.environment = (const char *const *)environment,
			.has_input = true,
			.input = bytes_of(payload, payload_len),
			.output = loop->output.writer,
		});
	for (size_t i = 0; environment[i] != NULL; i++)
		free(environment[i]);
	free(payload);
}

/* Whether older events than those in the queue may be about to arrive. */
static bool
is_catching_up(const struct answerer *answerer)
{
	return answerer->held_until_ms != 0 ||
	       (answerer->log.path != NULL &&
		       supervisor_awaits_sync(&answerer->supervisor));
}

/* Runs the program for the oldest event. */
static enum rumor_result
run_next(struct answerer *answerer)
{
	if (answerer->presence == NULL ||
		child_runs(&answerer->supervisor.loop.child) ||
		is_catching_up(answerer))
		return RUMOR_OK;

	json_auto_t *event = event_queue_pop(&answerer->queue, clock_boot_ms());
	const char *key = field_text(event, "key");

	if (event == NULL)
		return RUMOR_OK;
	if (is_question(key))
		answerer->id =
			mem_copy_string(event_rest(key, QUESTION_ROOT, answerer->name));
	else
		answerer->running = json_incref(event);

	enum rumor_result result = save_progress(answerer, PROGRESS_STARTED);

	if (result == RUMOR_OK)
		start_program(answerer, event);
	return result;
}

/* Writes the fact that is the answer. */
static enum rumor_result
write_answer(struct answerer *answerer, int status, struct bytes text)
{
	struct rumor *rumor = answerer->invocation->rumor;
	char *key = mem_format("@self/" ANSWER_FACT "%s", answerer->id);
	char *value = NULL;
	size_t value_len = 0;
	FILE *stream = mem_open_stream(&value, &value_len);

	fprintf(stream, "%d ", status);
	if (text.len > 0)
		fwrite(text.data, 1, text.len, stream);
	fclose(stream);

	const struct rumor_write write = {
		.key = key,
		.value = value,
		.value_len = value_len,
		.ttl_ms = ANSWER_TTL_MS,
	};
	uint64_t until_ms = loop_now() + PATIENCE_MS;
	enum rumor_result result;

	/* After a state loss, the node's former identity counts as alive for a moment.
	 */
	do
		result = rumor_set(rumor, &write, NULL);
	while ((result == RUMOR_UNREACHABLE ||
		       strcmp(rumor_error_reason(rumor), "duplicate") == 0) &&
		daemon_pause(until_ms));
	free(value);
	free(key);
	return result;
}

/* At shutdown, the program may get its signal before this command does. */
static bool
was_terminated(int status)
{
	return status == 128 + SIGTERM || status == 128 + SIGKILL;
}

static void
on_program_exit(void *context, int status)
{
	struct answerer *answerer = context;
	const struct invocation *invocation = answerer->invocation;
	struct capture *output = &answerer->supervisor.loop.output;
	enum rumor_result result = RUMOR_OK;

	if (status != 0) {
		report_note("%s failed with exit status %d",
			invocation->command_line[0], status);
	}
	if (answerer->running != NULL) {
		event_log_put(&answerer->log, answerer->running,
			was_terminated(status) ? PROGRESS_INTERRUPTED : PROGRESS_DONE);
		json_decref(answerer->running);
		answerer->running = NULL;
		return;
	}
	if (output->is_truncated) {
		result = write_answer(answerer, RUMOR_REFUSED,
			bytes_of_string("the response exceeds 64 KiB"));
	} else {
		result = write_answer(answerer, status, buffer_bytes(&output->tail));
	}
	if (result != RUMOR_OK)
		report_note_failure(invocation, result, "cannot send the response");
	capture_close(output);
	free(answerer->id);
	answerer->id = NULL;
}

/* --- the command --- */

/* With a state file, the program gets time to complete its event. If it has to be
 * stopped, it has done so only if it exits with 0. */
static void
on_signal(void *context)
{
	struct answerer *answerer = context;
	struct child *child = &answerer->supervisor.loop.child;
	struct pollfd polls[] = {
		{.fd = child->fd, .events = POLLIN},
		{.fd = answerer->supervisor.loop.signals, .events = POLLIN},
	};

	if (answerer->log.path != NULL && answerer->running != NULL)
		poll(polls, 2, FINISH_MS);
	child_stop(child);
	if (child_runs(child) && child_wait(child) == 0)
		(void)save_progress(answerer, PROGRESS_DONE); /* reports a failure */
	loop_end_by_signal(&answerer->supervisor.loop);
}

static uint64_t
advance(void *context)
{
	struct answerer *answerer = context;
	enum rumor_result result = save_state(answerer);

	if (answerer->held_until_ms <= loop_now())
		answerer->held_until_ms = 0;
	if (answerer->touch_ms != 0 && answerer->touch_ms <= loop_now()) {
		event_log_touch(&answerer->log);
		answerer->touch_ms = loop_now() + TOUCH_INTERVAL_MS;
	}
	if (result == RUMOR_OK)
		result = announce(answerer);
	if (result == RUMOR_OK && answerer->supervisor.loop.is_lost)
		result = report(RUMOR_CONFLICT,
			"another responder for %s has replaced this one",
			answerer->name);
	if (result == RUMOR_OK)
		result = run_next(answerer);
	if (result != RUMOR_OK)
		supervisor_stop(&answerer->supervisor, result);
	return earlier_ms(answerer->held_until_ms, answerer->touch_ms);
}

static enum rumor_result
check_usage(const struct invocation *invocation)
{
	const char *path = invocation_option(invocation, "state");

	if (path != NULL && path[0] == '\0')
		return report_usage(invocation, "the FILE of --state is empty");
	if (path == NULL && invocation_has(invocation, "retry-interrupted"))
		return report_usage(invocation, "--retry-interrupted requires --state");
	/* A misspelled program would use up all missed events. */
	if (path != NULL && !child_is_runnable(invocation->command_line[0]))
		return report(RUMOR_INVALID,
			"cannot run %s: not found or not executable",
			invocation->command_line[0]);
	return event_check_name(invocation);
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit, .on_signal = on_signal};
	struct answerer answerer = {
		.invocation = invocation,
		.name = invocation->operands[0],
		.supervisor = {invocation, &hooks, .context = &answerer},
	};
	enum rumor_result result = check_usage(invocation);

	if (result == RUMOR_OK)
		result = supervisor_connect(
			&answerer.supervisor, invocation->timeout_ms);
	if (result != RUMOR_OK)
		return result;
	/* Not earlier: the age of a stored event may lack the downtime of the daemon.
	 */
	answerer.started_ms = clock_boot_ms();
	event_queue_init(&answerer.queue);
	result = open_state(&answerer);
	if (result == RUMOR_OK)
		result = start(&answerer);
	loop_catch_signals(&answerer.supervisor.loop);
	if (result == RUMOR_OK)
		result = supervisor_run(&answerer.supervisor);
	supervisor_fini(&answerer.supervisor);
	event_queue_fini(&answerer.queue);
	event_log_close(&answerer.log);
	json_decref(answerer.running);
	free(answerer.id);
	free(answerer.presence);
	return result;
}

static const struct option_entry options[] = {
	{.name = "state",
		.argument = "FILE",
		.summary = "record events in FILE, and run missed ones"},
	{.name = "retry-interrupted",
		.summary = "also rerun events that were interrupted"},
	{0},
};

const struct command command_answer = {
	.name = "answer",
	.operands = "NAME -- PROGRAM...",
	.summary = "run a program for each event and query",
	.examples = "rumor answer kernel -- uname -r",
	.text = "Runs PROGRAM once for each subsequent `rumor event NAME` and `rumor "
		"ask NAME` on any host, one at a time. PROGRAM receives the payload on "
		"standard input and in RUMOR_PAYLOAD, and the sender's name in "
		"RUMOR_ORIGIN. Its standard output, up to 64 KiB, is the response. The "
		"command survives daemon restarts. With --state it also runs the "
		"events that were sent while it was not running, unless they have "
		"expired (see `rumor event --ttl`). See rumor-event(1).",
	.options = options,
	.run = run,
};
