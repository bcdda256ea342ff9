/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

#include "cli/apply/applier.h"
#include "cli/apply/mirrored_keys.h"
#include "cli/apply/updater.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/hint.h"
#include "cli/run/prefix.h"
#include "cli/run/supervisor.h"
#include "cli/run/watch_operand.h"
#include "client/rumor.h"
#include "os/option.h"

struct mirror {
	struct invocation *invocation;
	struct updater updater;
	struct mirrored_keys keys;
};

/* A prefix that only has no keys yet is no mistake. */
static enum rumor_result
check_prefix(const struct invocation *invocation)
{
	const char *prefix = invocation->operands[0];
	const char *directory = invocation->operands[1];
	bool has_keys = prefix_probe(invocation->rumor, prefix) != RUMOR_NEGATIVE;
	bool is_path = prefix[0] == '/' || prefix[0] == '.' ||
		       access(prefix, F_OK) == 0 ||
		       (prefix_is_open(prefix) && !prefix_is_open(directory));
	char *meant = prefix_close(has_keys ? prefix : directory);
	enum rumor_result result = RUMOR_OK;

	if (has_keys && prefix_is_one_key(prefix) &&
		(prefix_probe(invocation->rumor, meant) == RUMOR_OK ||
			key_probe(invocation->rumor, prefix) == RUMOR_NEGATIVE))
		result = report_usage(invocation,
			"without a final slash, %s means one "
			"key; " MIRRORED_KEYS_ADVICE,
			prefix);
	else if (!has_keys && is_path && strchr("./", directory[0]) == NULL &&
		 prefix_probe(invocation->rumor, meant) == RUMOR_OK)
		result = report_usage(invocation,
			"no key begins with %s, but some do with %s; put the "
			"prefix before the directory",
			prefix, directory);
	else if (!has_keys)
		result = watch_operand_check_spelling(invocation, HINT_PREFIX, prefix);
	free(meant);
	return result;
}

static bool
keeps(void *context)
{
	const struct mirror *mirror = context;

	return json_object_size(mirror->keys.missing) > 0;
}

static void
on_change(void *context, const char *name, bool is_removed)
{
	struct mirror *mirror = context;

	mirrored_keys_add_row(&mirror->keys, name, is_removed);
}

static enum rumor_result
start(void *context, uint64_t until_ms)
{
	struct mirror *mirror = context;
	enum rumor_result result = mirrored_keys_start(&mirror->keys, &mirror->updater);

	if (result == RUMOR_OK && until_ms != 0)
		result = supervisor_await_listing(&mirror->updater.supervisor, until_ms,
			mirror->invocation->operands[1]);
	return result;
}

static enum rumor_result
prepare(void *context)
{
	struct mirror *mirror = context;
	const char *former = applier_former_prefix(mirror->updater.applier);

	/* This records the source of the files that are about to be written. */
	(void)updater_must_hold(&mirror->updater, keeps(mirror));
	if (former == NULL || mirror->keys.has_seen_key || mirror->keys.never_withholds)
		return RUMOR_OK;
	supervisor_stop(&mirror->updater.supervisor, RUMOR_CONFLICT);
	return report(RUMOR_CONFLICT,
		"no key begins with %s, and %s has the files of %s; use "
		"--no-hold to remove them",
		mirror->keys.prefix, mirror->invocation->operands[1], former);
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct updater_hooks hooks = {
		.check = check_prefix, .start = start, .prepare = prepare};
	struct mirror mirror = {
		.invocation = invocation,
		.updater.hooks = &hooks,
		.updater.subject = invocation->operands[1],
		.updater.setup =
			{
				.path = invocation->operands[1],
				.name = invocation->operands[0],
				.keeps = keeps,
				.on_change = on_change,
				.context = &mirror,
			},
	};
	enum rumor_result result =
		watch_operand_check_form(invocation, invocation->operands[0]);

	if (result == RUMOR_OK)
		result = updater_run(&mirror.updater, invocation);
	if (result == RUMOR_OK && (mirror.keys.has_invalid_name ||
					  json_object_size(mirror.keys.missing) > 0))
		result = RUMOR_CONFLICT;
	mirrored_keys_fini(&mirror.keys);
	return result;
}

static const struct option_entry options[] = {
	UPDATER_OPTIONS,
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
