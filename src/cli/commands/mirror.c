/* SPDX-License-Identifier: MIT */
#include <jansson.h>

#include "base/bytes.h"
#include "cli/apply/applier.h"
#include "cli/apply/mirrored_keys.h"
#include "cli/apply/programs.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/batch.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/subscription.h"
#include "client/rumor.h"
#include "os/option.h"

/* When to try again after somebody else has changed the directory during a run. */
#define DISTURBED_RETRY_MS 1000

struct mirror {
	struct invocation *invocation;
	struct loop loop;
	struct applier *applier;
	struct mirrored_keys keys;
	bool needs_reload; /* the program has not run successfully on these files */
	bool has_pending;  /* changes that could not be applied */
};

/* --- runs --- */

static void
end_reload(struct mirror *mirror, int status)
{
	mirror->needs_reload |= status != 0;
	batch_end(&mirror->keys.batch, status != 0, loop_now());
}

/* Runs the program, unless it is not needed or still running. Returns its status. */
static int
reload(struct mirror *mirror)
{
	struct batch *batch = &mirror->keys.batch;
	int status;

	if (applier_is_reloading(mirror->applier) ||
		(!mirror->needs_reload && json_object_size(batch->rows) == 0))
		return 0;
	mirror->needs_reload = false;
	batch_take(batch, 0);
	status = applier_reload(mirror->applier, batch->environment,
		bytes_of(batch->input, batch->input_len));
	if (status != PROGRAMS_STILL_RUNNING)
		end_reload(mirror, status);
	return status;
}

/* Applies the pending changes. Returns RUMOR_REFUSED if they stay pending, and
 * another result for an error that trying again will not fix. */
static enum rumor_result
apply(struct mirror *mirror)
{
	struct batch *batch = &mirror->keys.batch;
	const char *former = applier_former_prefix(mirror->applier);
	enum applier_outcome outcome;

	if (former != NULL && !mirror->keys.has_seen_key &&
		!mirror->keys.never_withholds) {
		return report(RUMOR_CONFLICT,
			"no key begins with %s, and %s has the files of %s; use "
			"--no-hold to remove them",
			mirror->keys.prefix, mirror->invocation->operands[1], former);
	}
	batch_begin(batch);
	outcome = applier_apply(mirror->applier);
	mirror->needs_reload |= outcome == APPLIER_CHANGED;
	mirror->has_pending = outcome == APPLIER_REJECTED || outcome == APPLIER_FAILED;
	if (!mirror->has_pending)
		return RUMOR_OK;
	if (outcome == APPLIER_FAILED && !applier_was_disturbed(mirror->applier))
		return RUMOR_INVALID;
	batch_fail(batch, loop_now());
	if (outcome == APPLIER_FAILED)
		batch->due_ms = loop_now() + DISTURBED_RETRY_MS;
	return RUMOR_REFUSED;
}

/* Does what is due, and sets the alarm for the next run. */
static enum rumor_result
work(struct mirror *mirror)
{
	struct batch *batch = &mirror->keys.batch;
	enum rumor_result result = RUMOR_OK;

	mirror->loop.alarm_ms = 0;
	if (!mirror->keys.is_ready ||
		subscription_awaits_sync(&mirror->keys.subscription))
		return RUMOR_OK;
	if (batch_is_due(batch, loop_now())) {
		result = apply(mirror);
		if (result == RUMOR_OK)
			reload(mirror);
	} else if (applier_repair(mirror->applier) == APPLIER_CHANGED) {
		mirror->needs_reload = true;
		reload(mirror);
		/* The damage may be what the check has objected to. */
		if (mirror->has_pending)
			batch_note_change(batch, loop_now());
	}
	mirror->loop.alarm_ms = batch->due_ms;
	return result == RUMOR_REFUSED ? RUMOR_OK : result;
}

static enum rumor_result
follow_forever(struct mirror *mirror)
{
	enum rumor_result result;

	while ((result = work(mirror)) == RUMOR_OK) {
		if (applier_wait(mirror->applier) == EVENT_END) {
			end_reload(mirror, mirror->loop.status);
			if (mirror->loop.status == 0)
				reload(mirror);
		}
		result = subscription_check(&mirror->keys.subscription);
		if (result != RUMOR_OK)
			break;
	}
	return result;
}

/* --- with --once --- */

static enum rumor_result
await_keys(struct mirror *mirror, uint64_t until_ms)
{
	enum rumor_result result = RUMOR_OK;

	mirror->loop.alarm_ms = until_ms;
	while (result == RUMOR_OK && !mirror->keys.is_ready) {
		if (applier_wait(mirror->applier) == EVENT_TIME) {
			return report(RUMOR_TIMEOUT,
				"this node has not synced within --timeout; %s is "
				"unchanged",
				mirror->invocation->operands[1]);
		}
		result = subscription_check(&mirror->keys.subscription);
	}
	mirror->loop.alarm_ms = 0;
	return result;
}

static enum rumor_result
run_once(struct mirror *mirror, uint64_t until_ms)
{
	enum rumor_result result = await_keys(mirror, until_ms);
	int status;

	if (result == RUMOR_OK)
		result = apply(mirror);
	if (result != RUMOR_OK)
		return result;
	status = reload(mirror);
	while (status == PROGRAMS_STILL_RUNNING)
		if (applier_wait(mirror->applier) == EVENT_END)
			status = mirror->loop.status;
	if (status != 0)
		return (enum rumor_result)status;
	return applier_skipped_count(mirror->applier) > 0 ||
			       mirror->keys.has_invalid_name ||
			       json_object_size(mirror->keys.missing) > 0
		       ? RUMOR_CONFLICT
		       : RUMOR_OK;
}

/* --- the command --- */

static enum rumor_result
open_directory(struct mirror *mirror)
{
	const struct applier_setup setup = {
		.path = mirror->invocation->operands[1],
		.name = mirror->invocation->operands[0],
		.loop = &mirror->loop,
		.keeps = mirrored_keys_keeps,
		.on_change = mirrored_keys_on_change,
		.context = &mirror->keys,
	};

	return applier_open(mirror->invocation, &setup, &mirror->applier);
}

static enum rumor_result
run_connected(struct mirror *mirror, uint64_t until_ms)
{
	struct invocation *invocation = mirror->invocation;
	enum rumor_result result;

	loop_init(&mirror->loop, invocation);
	loop_catch_signals(&mirror->loop);
	result = mirrored_keys_start(&mirror->keys, invocation, mirror->applier);
	if (result == RUMOR_OK) {
		result = invocation_has(invocation, "once") ? run_once(mirror, until_ms)
							    : follow_forever(mirror);
	}
	loop_fini(&mirror->loop);
	mirrored_keys_fini(&mirror->keys);
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct mirror mirror = {.invocation = invocation, .needs_reload = true};
	enum rumor_result result = applier_check_options(invocation);

	if (result == RUMOR_OK && invocation_has(invocation, "once") &&
		(invocation_has(invocation, "retry") ||
			invocation_has(invocation, "debounce")))
		return report_usage(
			invocation, "--once excludes --retry and --debounce");
	/* At boot, services may need their files before the daemon is there. */
	if (result == RUMOR_OK && applier_was_interrupted(invocation->operands[1]))
		result = open_directory(&mirror);
	if (result == RUMOR_OK)
		result = daemon_await(invocation, invocation->timeout_ms);
	if (result == RUMOR_OK && mirror.applier == NULL)
		result = open_directory(&mirror);
	if (result == RUMOR_OK)
		result = run_connected(&mirror, loop_now() + invocation->timeout_ms);
	if (mirror.applier != NULL)
		applier_close(mirror.applier);
	return result;
}

static const struct option_entry options[] = {
	APPLIER_OPTIONS,
	BATCH_OPTIONS,
	{.name = "once", .summary = "update the files, run PROGRAM and exit"},
	{.name = "no-hold",
		.summary = "remove files even if the node has lost its state"},
	{0},
};

const struct command command_mirror = {
	.name = "mirror",
	.operands = "PREFIX DIRECTORY [-- PROGRAM...]",
	.summary = "mirror keys to files in a directory",
	.text = "Writes each key that begins with PREFIX to a file in DIRECTORY, and "
		"keeps the files up to date. PREFIX is stripped up to its last slash; "
		"further slashes create subdirectories. Each file is replaced "
		"atomically, and removed when its key is gone, even if that happened "
		"while the command was not running. Other files are left alone, and "
		"outside changes to the mirrored ones are undone. The check runs with "
		"the "
		"new files in place. If it passes, PROGRAM runs, at startup and after "
		"changes, as for `rumor watch`. Files do not change while the two run, "
		"for up to 60 s.",
	.options = options,
	.run = run,
};
