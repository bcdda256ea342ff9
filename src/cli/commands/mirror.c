/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

#include "base/now.h"
#include "cli/apply/applier.h"
#include "cli/apply/mirrored_keys.h"
#include "cli/apply/programs.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "cli/run/prefix.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "os/option.h"

/* When to try again after somebody else has changed the directory during a run. */
#define DISTURBED_RETRY_MS 1000

struct mirror {
	struct invocation *invocation;
	struct supervisor supervisor;
	struct applier *applier;
	struct mirrored_keys keys;
	bool needs_reload; /* the program has not run successfully on these files */
	bool has_reloaded; /* it has just ended, and rows may have come meanwhile */
	uint64_t busy_ms;  /* until then, files do not change while it runs */
	bool has_pending;  /* changes that could not be applied */
	bool has_checked_prefix;
};

/* A prefix that only has no keys yet is no mistake. */
static void
check_prefix(const struct mirror *mirror)
{
	const struct invocation *invocation = mirror->invocation;
	const char *prefix = mirror->keys.prefix;
	const char *directory = invocation->operands[1];
	const char *slash = strrchr(prefix, '/');
	const char *leaf = slash != NULL ? slash + 1 : prefix;
	bool has_keys = mirror->keys.has_seen_key;
	bool is_path =
		prefix[0] == '/' || prefix[0] == '.' || access(prefix, F_OK) == 0;
	char *meant = prefix_close(has_keys ? prefix : directory);

	if (has_keys && prefix_is_open(prefix) && leaf[0] != '@' &&
		prefix_has_keys(invocation->rumor, meant))
		report(RUMOR_OK,
			"warning: the prefix %s has no final slash, so its files go to "
			"%s/%s/; did you mean %s?",
			prefix, directory, leaf, meant);
	else if (!has_keys && is_path && strchr("./", directory[0]) == NULL &&
		 prefix_has_keys(invocation->rumor, meant))
		report(RUMOR_OK,
			"warning: no key begins with %s, but some do with %s; put the "
			"prefix before the directory",
			prefix, directory);
	else if (!has_keys && strchr(prefix, '*') == NULL)
		hint_warn_if_misspelled(invocation, HINT_PREFIX, prefix);
	free(meant);
}

/* --- runs --- */

static void
on_program_exit(void *context, int status)
{
	struct mirror *mirror = context;

	if (status != 0)
		report(RUMOR_OK, "%s failed with exit status %d",
			mirror->invocation->command_line[0], status);
	mirror->needs_reload |= status != 0;
	mirror->has_reloaded = status == 0;
	if (!mirror->needs_reload)
		applier_note_reload(mirror->applier);
	batch_end(&mirror->keys.batch, status != 0, loop_now());
}

/* Starts the program, unless it is not needed or still running. */
static void
reload(struct mirror *mirror)
{
	struct loop *loop = &mirror->supervisor.loop;
	struct batch *batch = &mirror->keys.batch;

	if (mirror->invocation->command_line == NULL || child_runs(&loop->child) ||
		(!mirror->needs_reload && json_object_size(batch->rows) == 0))
		return;
	mirror->needs_reload = false;
	mirror->busy_ms = loop_now() + PROGRAMS_LIMIT_MS;
	batch_start(batch, loop, mirror->invocation->command_line, 0);
}

/* Applies the pending changes. Returns RUMOR_REFUSED if they stay pending, and
 * another result for an error that trying again will not fix. */
static enum rumor_result
apply(struct mirror *mirror)
{
	struct batch *batch = &mirror->keys.batch;
	const char *former = applier_former_prefix(mirror->applier);
	enum applier_outcome outcome;

	if (!mirror->has_checked_prefix)
		check_prefix(mirror);
	mirror->has_checked_prefix = true;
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

static uint64_t
advance(void *context)
{
	struct mirror *mirror = context;
	struct batch *batch = &mirror->keys.batch;

	if (mirror->has_reloaded)
		reload(mirror);
	mirror->has_reloaded = false;
	if (child_runs(&mirror->supervisor.loop.child) && loop_now() < mirror->busy_ms)
		return mirror->busy_ms;
	if (supervisor_awaits_sync(&mirror->supervisor))
		return 0;
	if (batch_is_due(batch, loop_now())) {
		enum rumor_result result = apply(mirror);

		if (result == RUMOR_OK)
			reload(mirror);
		else if (result != RUMOR_REFUSED)
			supervisor_stop(&mirror->supervisor, result);
	} else if (applier_repair(mirror->applier) == APPLIER_CHANGED) {
		mirror->needs_reload = true;
		reload(mirror);
		/* The damage may be what the check has objected to. */
		if (mirror->has_pending)
			batch_note_change(batch, loop_now());
	}
	return earlier_ms(batch->due_ms, applier_scan_ms(mirror->applier));
}

static enum rumor_result
run_once(struct mirror *mirror, uint64_t until_ms)
{
	struct supervisor *supervisor = &mirror->supervisor;
	enum rumor_result result = supervisor_await_listing(
		supervisor, until_ms, mirror->invocation->operands[1]);

	if (result == RUMOR_OK)
		result = apply(mirror);
	if (result != RUMOR_OK)
		return result;
	reload(mirror);
	while (child_runs(&supervisor->loop.child))
		supervisor_wait(supervisor, 0);
	if (supervisor->loop.status != 0)
		return (enum rumor_result)supervisor->loop.status;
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
		.supervisor = &mirror->supervisor,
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

	mirror->needs_reload = !invocation_has(invocation, "if-changed") ||
			       applier_needs_reload(mirror->applier);
	loop_catch_signals(&mirror->supervisor.loop);
	result = mirrored_keys_start(
		&mirror->keys, &mirror->supervisor, mirror->applier);
	if (result == RUMOR_OK) {
		result = invocation_has(invocation, "once")
				 ? run_once(mirror, until_ms)
				 : supervisor_run(&mirror->supervisor);
	}
	supervisor_fini(&mirror->supervisor);
	mirrored_keys_fini(&mirror->keys);
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit};
	struct mirror mirror = {
		.invocation = invocation,
		.supervisor = {invocation, &hooks, .context = &mirror},
	};
	enum rumor_result result = applier_check_options(invocation, true);

	if (result == RUMOR_OK && invocation_has(invocation, "once") &&
		(invocation_has(invocation, "retry") ||
			invocation_has(invocation, "debounce")))
		return report_usage(
			invocation, "--once excludes --retry and --debounce");
	/* At boot, services may need their files before the daemon is there. */
	if (result == RUMOR_OK &&
		applier_was_interrupted(invocation, invocation->operands[1]))
		result = open_directory(&mirror);
	if (result == RUMOR_OK)
		result = supervisor_connect(&mirror.supervisor, invocation->timeout_ms);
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
	{.name = "if-changed",
		.summary = "run PROGRAM at startup only if a file has changed"},
	{.name = "no-hold",
		.summary = "remove files even if the node has lost its state"},
	{0},
};

const struct command command_mirror = {
	.name = "mirror",
	.operands = "PREFIX DIRECTORY [-- PROGRAM...]",
	.summary = "mirror keys to files in a directory",
	.examples = "rumor mirror app/ /etc/app -- systemctl reload app",
	.text = "Writes each key that begins with PREFIX to a file in DIRECTORY, and "
		"keeps the files up to date. PREFIX is stripped up to its last slash; "
		"further slashes create subdirectories. Each file is replaced "
		"atomically, and removed when its key is gone, even if that happened "
		"while the command was not running. Other files are left alone, and "
		"outside changes to the mirrored ones are undone. The check runs with "
		"the new files in place. If it passes, PROGRAM runs, at startup and "
		"after changes, as for `rumor watch`. Files do not change while the "
		"two run, for up to 60 s. See rumor-mirror(1).",
	.options = options,
	.run = run,
};
