/* SPDX-License-Identifier: MIT */
#include "cli/apply/updater.h"

#include <stdlib.h>

#include <jansson.h>

#include "base/now.h"
#include "cli/apply/ledger.h"
#include "cli/apply/programs.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "format/field.h"

/* When to try again after somebody else has changed the directory during a run. */
#define DISTURBED_RETRY_MS 1000

/* A retry is delayed by up to this fraction of --retry. A command whose check has seen
 * another's bad file would otherwise retry at the same moment, and see it again. */
#define RETRY_JITTER_DIVISOR 10

static bool
keeps_running(const struct updater *updater)
{
	return !invocation_has(updater->supervisor.invocation, "once") &&
	       !updater->supervisor.is_stopped;
}

static enum rumor_result
check_operands(struct updater *updater)
{
	if (!updater->has_checked &&
		updater->hooks->check(updater->supervisor.invocation) != RUMOR_OK)
		supervisor_stop(&updater->supervisor, RUMOR_INVALID);
	updater->has_checked = true;
	return updater->supervisor.result;
}

/* --- after a state loss --- */

bool
updater_must_hold(struct updater *updater, bool lacks_keys)
{
	const struct supervisor *supervisor = &updater->supervisor;
	struct rumor *rumor = supervisor->loop.rumor;
	struct rumor_watch_info info = supervisor_info(supervisor);
	struct ledger *ledger = applier_ledger(updater->applier);
	bool must_hold = lacks_keys &&
			 !invocation_has(supervisor->invocation, "no-hold") &&
			 !rumor_state_succeeds(info.status,
				 ledger->source != NULL ? ledger->source : "");

	if (must_hold)
		rumor_watch_await_peer(rumor, supervisor->watch_id);
	if (!must_hold && info.withheld_count == 0 && !info.is_listing)
		ledger_set_source(
			ledger, rumor_watch_source(rumor, supervisor->watch_id, NULL));
	/* Without a source, as in files of 0.2, any tombstone would end the hold. */
	if (ledger->source == NULL)
		ledger_set_source(ledger, LEDGER_SOURCE_UNKNOWN);
	return must_hold;
}

/* --- the reload program --- */

static void
report_reload(const struct updater *updater, int status, uint64_t now_ms)
{
	const char *program = updater->supervisor.invocation->command_line[0];
	char *retry = batch_describe_retry(&updater->batch, now_ms);

	if (status != 0 && keeps_running(updater))
		report_note(
			"%s failed with exit status %d; %s", program, status, retry);
	else if (status != 0)
		report_note("%s failed with exit status %d", program, status);
	else if (updater->has_reload_failed)
		report_note("%s has now succeeded", program);
	free(retry);
}

static void
on_program_exit(void *context, int status)
{
	struct updater *updater = context;
	uint64_t now_ms = loop_now();

	updater->needs_reload |= status != 0;
	updater->has_reloaded = status == 0;
	if (!updater->needs_reload)
		applier_note_reload(updater->applier);
	batch_end(&updater->batch, status != 0, now_ms);
	report_reload(updater, status, now_ms);
	updater->has_reload_failed = status != 0;
}

/* Starts the program, unless it is not needed or still running. */
static void
reload(struct updater *updater)
{
	char *const *command_line = updater->supervisor.invocation->command_line;
	struct loop *loop = &updater->supervisor.loop;

	if (command_line == NULL || child_runs(&loop->child) ||
		(!updater->needs_reload && json_object_size(updater->batch.rows) == 0))
		return;
	updater->needs_reload = false;
	updater->busy_ms = loop_now() + PROGRAMS_LIMIT_MS;
	batch_start(&updater->batch, loop, command_line,
		supervisor_info(&updater->supervisor).withheld_count);
}

/* --- the files --- */

/* Stops the supervisor after an error that trying again will not fix. */
static enum rumor_result
write_files(struct updater *updater)
{
	enum applier_outcome outcome = applier_apply(updater->applier);

	updater->needs_reload |= outcome == APPLIER_CHANGED;
	if (outcome == APPLIER_CHANGED && keeps_running(updater))
		report_note("updated %s", updater->subject);
	if (outcome != APPLIER_FAILED)
		return outcome == APPLIER_REJECTED ? RUMOR_REFUSED : RUMOR_OK;
	if (updater->setup.file != NULL && applier_skipped_count(updater->applier) > 0)
		supervisor_stop(&updater->supervisor, RUMOR_CONFLICT);
	else if (!applier_was_disturbed(updater->applier))
		supervisor_stop(&updater->supervisor, RUMOR_INVALID);
	updater->batch.due_ms = loop_now() + DISTURBED_RETRY_MS;
	return RUMOR_REFUSED;
}

/* A conflict is a hold, which has its own message and ends without a retry. */
static void
note_failure(struct updater *updater, enum rumor_result result)
{
	uint64_t now_ms = loop_now();
	uint64_t jitter_ms =
		loop_random_ms(updater->batch.retry_ms / RETRY_JITTER_DIVISOR);

	batch_fail(&updater->batch, now_ms + jitter_ms);

	char *retry = batch_describe_retry(&updater->batch, now_ms);

	if (keeps_running(updater) && result != RUMOR_CONFLICT)
		report_note("%s is not current; %s", updater->subject, retry);
	free(retry);
}

/* Applies the pending changes, and starts the program if that succeeds. */
static enum rumor_result
update(struct updater *updater)
{
	batch_begin(&updater->batch);

	enum rumor_result result = check_operands(updater);

	if (result == RUMOR_OK)
		result = updater->hooks->prepare(updater->setup.context);
	if (result == RUMOR_OK)
		result = write_files(updater);
	if (result == RUMOR_OK && updater->hooks->on_applied != NULL)
		updater->hooks->on_applied(updater->setup.context);
	if (result == RUMOR_OK && updater->has_pending)
		report_note("%s is current again", updater->subject);
	updater->has_pending = result != RUMOR_OK;
	if (updater->has_pending)
		note_failure(updater, result);
	/* After a rejected change, the last good files may still await their reload. */
	if (!updater->has_pending ||
		(updater->has_reload_failed && keeps_running(updater)))
		reload(updater);
	return updater->supervisor.is_stopped ? updater->supervisor.result : result;
}

static uint64_t
advance(void *context)
{
	struct updater *updater = context;
	struct batch *batch = &updater->batch;

	if (updater->has_reloaded)
		reload(updater);
	updater->has_reloaded = false;
	if (child_runs(&updater->supervisor.loop.child) &&
		loop_now() < updater->busy_ms)
		return updater->busy_ms;
	if (supervisor_awaits_sync(&updater->supervisor))
		return 0;
	if (updater->wake_ms != 0 && updater->wake_ms <= loop_now()) {
		updater->wake_ms = 0;
		batch_note_change(batch, loop_now());
	}
	if (batch_is_due(batch, loop_now())) {
		(void)update(updater); /* reports a failure, and schedules the retry */
	} else if (applier_repair(updater->applier) == APPLIER_CHANGED) {
		updater->needs_reload = true;
		reload(updater);
		/* The damage may be what the check has objected to. */
		if (updater->has_pending)
			batch_note_change(batch, loop_now());
	}
	return earlier_ms(earlier_ms(batch->due_ms, updater->wake_ms),
		applier_scan_ms(updater->applier));
}

/* --- the command --- */

static enum rumor_result
run_once(struct updater *updater)
{
	struct supervisor *supervisor = &updater->supervisor;
	enum rumor_result result = update(updater);

	if (result != RUMOR_OK)
		return result;
	while (child_runs(&supervisor->loop.child))
		supervisor_wait(supervisor, 0);
	if (supervisor->loop.status != 0)
		return (enum rumor_result)supervisor->loop.status;
	return applier_skipped_count(updater->applier) > 0 ? RUMOR_CONFLICT : RUMOR_OK;
}

static enum rumor_result
run_connected(struct updater *updater)
{
	const struct invocation *invocation = updater->supervisor.invocation;
	bool is_once = invocation_has(invocation, "once");

	updater->needs_reload = !invocation_has(invocation, "if-changed") ||
				applier_needs_reload(updater->applier);
	batch_init(&updater->batch, invocation);
	loop_catch_signals(&updater->supervisor.loop);

	enum rumor_result result = updater->hooks->start(updater->setup.context,
		is_once ? loop_now() + daemon_sync_timeout_ms(invocation) : 0);

	batch_hurry(&updater->batch);
	/* A log that nobody reads must not stop the updates. */
	if (result == RUMOR_OK && !is_once)
		report_without_blocking();
	if (result == RUMOR_OK)
		result = is_once ? run_once(updater)
				 : supervisor_run(&updater->supervisor);
	supervisor_fini(&updater->supervisor);
	batch_fini(&updater->batch);
	return result;
}

static bool
has_synced(struct rumor *rumor)
{
	json_auto_t *info = nullptr;

	return daemon_try(rumor, "server.info", nullptr, &info) == RUMOR_OK &&
	       field_is_true(info, "synced");
}

enum rumor_result
updater_run(struct updater *updater, struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit};
	enum rumor_result result = applier_check_options(invocation, true);

	if (result == RUMOR_OK && invocation_has(invocation, "once") &&
		(invocation_has(invocation, "retry") ||
			invocation_has(invocation, "debounce")))
		return report_usage(
			invocation, "--once excludes --retry and --debounce");
	updater->supervisor = (struct supervisor){
		invocation, &hooks, .context = updater, .has_handler = true};
	updater->setup.supervisor = &updater->supervisor;
	/* At boot, services may need their files before the daemon is there. */
	if (result == RUMOR_OK && applier_was_interrupted(invocation, &updater->setup))
		result = applier_open(invocation, &updater->setup, &updater->applier);
	if (result == RUMOR_OK)
		result = supervisor_connect(
			&updater->supervisor, invocation->timeout_ms);
	/* A refusal should not even leave a directory. */
	if (result == RUMOR_OK && has_synced(invocation->rumor))
		result = check_operands(updater);
	if (result == RUMOR_OK && updater->applier == NULL)
		result = applier_open(invocation, &updater->setup, &updater->applier);
	if (result == RUMOR_OK)
		result = run_connected(updater);
	if (updater->applier != NULL)
		applier_close(updater->applier);
	return result;
}
