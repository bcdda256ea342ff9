/* SPDX-License-Identifier: MIT */
#include "cli/run/supervisor.h"

#include <string.h>

#include "base/now.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"

/* Most syncs take less. Signals that are caught wait for this time. */
#define BLOCK_MS 1000

/* A wait that is part of a normal start is not reported. An initialized node that
 * reaches nobody takes 5 s. */
#define UNINITIALIZED_SILENCE_MS 2000
#define UNSYNCED_SILENCE_MS 10000

/* A handler that runs for longer may be a server. */
#define HANDLER_SILENCE_S 10

enum rumor_result
supervisor_connect(struct supervisor *supervisor, unsigned timeout_ms)
{
	enum rumor_result result = daemon_await(supervisor->invocation, timeout_ms);

	if (result == RUMOR_OK)
		loop_init(&supervisor->loop, supervisor->invocation);
	return result;
}

void
supervisor_fini(struct supervisor *supervisor)
{
	if (supervisor->loop.rumor != NULL)
		loop_fini(&supervisor->loop);
}

void
supervisor_stop(struct supervisor *supervisor, enum rumor_result result)
{
	if (!supervisor->is_stopped)
		supervisor->result = result;
	supervisor->is_stopped = true;
}

/* --- the watch --- */

struct rumor_watch_info
supervisor_info(const struct supervisor *supervisor)
{
	return rumor_watch_describe(supervisor->loop.rumor, supervisor->watch_id);
}

static enum rumor_watch_state
watch_state(const struct supervisor *supervisor)
{
	return rumor_watch_status(supervisor->loop.rumor, supervisor->watch_id);
}

bool
supervisor_awaits_sync(const struct supervisor *supervisor)
{
	return !supervisor->has_listed ||
	       (supervisor_info(supervisor).is_connected &&
		       watch_state(supervisor) == RUMOR_WATCH_WAITING);
}

static void
explain_wait(struct supervisor *supervisor)
{
	struct rumor_watch_info info = supervisor_info(supervisor);
	uint64_t silence_ms =
		info.is_initialized ? UNSYNCED_SILENCE_MS : UNINITIALIZED_SILENCE_MS;

	if (info.wait_reason[0] == '\0') {
		supervisor->waiting_since_ms = 0;
	} else if (supervisor->waiting_since_ms == 0) {
		supervisor->waiting_since_ms = loop_now();
	} else if (!supervisor->has_explained &&
		   loop_now() - supervisor->waiting_since_ms >= silence_ms) {
		report_note("waiting until this node is %s: %s",
			info.is_initialized ? "synced" : "initialized",
			info.wait_reason);
		supervisor->has_explained = true;
	}
}

/* The library retries a refused watch, but a first refusal is the user's error. */
static void
note_refusal(struct supervisor *supervisor, enum rumor_result result)
{
	if (!supervisor->has_listed)
		supervisor_stop(supervisor,
			report_failure(supervisor->invocation, result, NULL));
	else if (!supervisor->is_refused)
		report_note_failure(
			supervisor->invocation, result, "no changes arrive; retrying");
	supervisor->is_refused = true;
}

static void
note_listing(struct supervisor *supervisor)
{
	size_t withheld_count = supervisor_info(supervisor).withheld_count;

	if (supervisor->is_refused)
		report_note("changes arrive again");
	if (withheld_count > 0 && !supervisor->is_withholding) {
		report_note(
			"this node has a new state that lacks earlier entries (%zu); "
			"they are not reported as gone until it has synced from a "
			"peer. If this is a new cluster, %s",
			withheld_count,
			supervisor->hold_advice != NULL ? supervisor->hold_advice
							: "restart this command");
	} else if (withheld_count == 0 && supervisor->is_withholding) {
		report_note("no entries are withheld any more");
	}
	supervisor->is_refused = false;
	supervisor->is_withholding = withheld_count > 0;
	supervisor->waiting_since_ms = 0;
	supervisor->has_explained = false;
	supervisor->has_listed = true;
}

/* `result` is that of the last call on the connection. */
static void
inspect_watch(struct supervisor *supervisor, enum rumor_result result)
{
	if (watch_state(supervisor) != RUMOR_WATCH_WAITING) {
		note_listing(supervisor);
		return;
	}
	if (result != RUMOR_OK &&
		strcmp(rumor_error_reason(supervisor->loop.rumor), "unreachable") != 0)
		note_refusal(supervisor, result);
	explain_wait(supervisor);
}

enum rumor_result
supervisor_watch(struct supervisor *supervisor, struct rumor_watch watch)
{
	struct invocation *invocation = supervisor->invocation;
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	enum rumor_result result;

	if (watch.context == NULL)
		watch.context = supervisor->context;
	watch.block_ms = BLOCK_MS;
	supervisor->waiting_since_ms = loop_now();
	/* The daemon may be stopped before it has all keys, and started again. */
	do
		result = rumor_watch(invocation->rumor, &watch, &supervisor->watch_id);
	while (result == RUMOR_UNREACHABLE && daemon_pause(until_ms));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	inspect_watch(supervisor, result);
	return RUMOR_OK;
}

/* --- events --- */

enum event
supervisor_next(struct supervisor *supervisor, uint64_t until_ms)
{
	const struct supervisor_hooks *hooks = supervisor->hooks;
	struct loop *loop = &supervisor->loop;
	enum event event = loop_next(loop, until_ms);

	if (event == EVENT_END) {
		supervisor->overdue_ms = 0;
		supervisor->has_reported_handler = false;
	}
	if (event == EVENT_DAEMON)
		inspect_watch(supervisor, loop->result);
	else if (event == EVENT_UNREAD)
		supervisor_stop(supervisor, RUMOR_OK);
	else if (event == EVENT_END && hooks->on_exit != NULL)
		hooks->on_exit(supervisor->context, loop->status);
	else if (event == EVENT_CHECK && hooks->on_check != NULL)
		hooks->on_check(supervisor->context, loop->check.status);
	return event;
}

enum event
supervisor_wait(struct supervisor *supervisor, uint64_t until_ms)
{
	enum event event = supervisor_next(supervisor, until_ms);

	if (event == EVENT_SIGNAL && supervisor->hooks->on_signal == NULL)
		loop_end_by_signal(&supervisor->loop);
	if (event == EVENT_SIGNAL)
		supervisor->hooks->on_signal(supervisor->context);
	return event;
}

enum rumor_result
supervisor_await_listing(
	struct supervisor *supervisor, uint64_t until_ms, const char *untouched)
{
	while (!supervisor->has_listed && !supervisor->is_stopped) {
		if (supervisor_wait(supervisor, until_ms) != EVENT_TIME)
			continue;

		const char *reason = supervisor_info(supervisor).wait_reason;

		if (reason[0] == '\0')
			reason = "no response from rumord";
		if (untouched != NULL)
			return report(RUMOR_TIMEOUT,
				"this node has not synced within --timeout; %s is "
				"unchanged: %s",
				untouched, reason);
		return report(RUMOR_TIMEOUT,
			"timed out waiting for this node to sync: %s", reason);
	}
	return supervisor->result;
}

/* Returns when to look again, or 0. */
static uint64_t
inspect_handler(struct supervisor *supervisor)
{
	if (!supervisor->has_handler || supervisor->has_reported_handler ||
		!child_runs(&supervisor->loop.child))
		return 0;
	if (supervisor->overdue_ms == 0)
		supervisor->overdue_ms = loop_now() + HANDLER_SILENCE_S * SECOND_MS;
	if (loop_now() < supervisor->overdue_ms)
		return supervisor->overdue_ms;
	report_note(
		"warning: %s has not exited after %d s, and no change reaches it until "
		"it does. If it is a server, start it separately, and put the command "
		"that reloads it after --",
		supervisor->invocation->command_line[0], HANDLER_SILENCE_S);
	supervisor->has_reported_handler = true;
	return 0;
}

enum rumor_result
supervisor_run(struct supervisor *supervisor)
{
	while (!supervisor->is_stopped) {
		uint64_t due_ms = supervisor->hooks->advance(supervisor->context);

		if (!supervisor->is_stopped)
			supervisor_wait(supervisor,
				earlier_ms(due_ms, inspect_handler(supervisor)));
	}
	return supervisor->result;
}

void
supervisor_start_server(struct supervisor *supervisor, char *const *environment)
{
	const struct invocation *invocation = supervisor->invocation;

	if (supervisor->loop.signals < 0)
		loop_catch_signals_to_pass(&supervisor->loop);
	child_start(&supervisor->loop.child,
		&(struct child_setup){
			.command_line = invocation->command_line,
			.whole_environment = environment,
			.stop_ms = (unsigned)invocation_number(
				invocation, "kill_ms", CHILD_SERVER_STOP_MS),
			.is_server = true,
			.unshared = invocation->rumor,
		});
	report_without_blocking();
}
