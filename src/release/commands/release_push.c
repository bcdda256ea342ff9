/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"
#include "release/bundle/bundle.h"
#include "release/bundle/bundle_scan.h"
#include "release/bundle/repository.h"
#include "release/bundle/withdrawals.h"
#include "release/commands/release.h"
#include "release/format/control_value.h"
#include "release/format/sha256.h"
#include "release/push/pusher.h"
#include "release/push/rollout.h"

/* The commands that change a control value: push, rollback, resume and abort. */

/* A follower's check, reload and health check may take a minute each. */
#define BATCH_TIMEOUT_MS 180000

/* Options that are not given keep their values, for a rollout that is resumed. */
static void
set_stages(struct pusher *pusher)
{
	const json_t *params = pusher->repository.invocation->params;

	if (json_object_get(params, "batch") != NULL)
		pusher->control.batch = field_count(params, "batch");
	if (json_object_get(params, "pause_ms") != NULL)
		pusher->control.pause_ms = field_count(params, "pause_ms");
	json_object_update(pusher->skipped, pusher->control.skipped);
	json_decref(pusher->control.skipped);
	pusher->control.skipped = json_copy(pusher->skipped);
}

static bool
is_staged(const struct invocation *invocation)
{
	return invocation_has(invocation, "batch") ||
	       invocation_has(invocation, "canary");
}

static enum rumor_result
check_stages(const struct invocation *invocation)
{
	return invocation_has(invocation, "pause") && !is_staged(invocation)
		       ? report_usage(
				 invocation, "--pause requires --batch or --canary")
		       : RUMOR_OK;
}

static enum rumor_result
start_rollout(struct pusher *pusher, const struct sha256 *candidate)
{
	control_value_drop_candidate(&pusher->control);
	pusher->control.candidate = *candidate;
	set_stages(pusher);
	return rollout_run(pusher, false);
}

/* --- push --- */

/* Reads the directory. `*ret_text` is the value of the bundle's key; free() it. */
static enum rumor_result
make_bundle(const struct pusher *pusher, struct bundle *bundle, char **ret_text)
{
	const struct invocation *invocation = pusher->repository.invocation;
	const char *directory = invocation->operands[1];
	size_t size_max = pusher->value_size_max;
	char time[TIMESTAMP_TEXT_SIZE];

	bundle->author = mem_copy_string(pusher->author);
	bundle->time = mem_copy_string(timestamp_format(clock_wall_ms(), time));
	bundle->message = mem_copy_string(field_text(invocation->params, "message"));

	enum rumor_result result = bundle_scan(bundle, directory,
		invocation_arguments(invocation, "exclude"), size_max);

	if (result != RUMOR_OK)
		return result;
	if (bundle->file_count == 0 && !invocation_has(invocation, "allow-empty"))
		return report(RUMOR_INVALID,
			"%s has no files; use --allow-empty to remove all files of the "
			"release",
			directory);
	*ret_text = bundle_encode(bundle, invocation->operands[0]);
	return strlen(*ret_text) <= size_max ? RUMOR_OK
					     : bundle_refuse_size(directory, size_max);
}

/* In which two checkouts of one commit commonly differ. Another mode may be the fix. */
#define UMASK_MODES 0022

/* Returns RUMOR_NEGATIVE unless that release has the files of the bundle. Reports a
 * failure. */
static enum rumor_result
match_files(const struct pusher *pusher, const struct sha256 *digest,
	const struct bundle *bundle, unsigned ignored_modes)
{
	struct bundle other = {};
	enum rumor_result result =
		sha256_is_set(digest)
			? repository_find_bundle(&pusher->repository, digest, &other)
			: RUMOR_NEGATIVE;

	if (result == RUMOR_OK && !bundle_has_same_files(&other, bundle, ignored_modes))
		result = RUMOR_NEGATIVE;
	bundle_fini(&other);
	return result;
}

/* Returns RUMOR_NEGATIVE unless a previous release was rolled back. Going back to one
 * that was rolled back itself marks none, so then the times of the bundles show it. */
static enum rumor_result
find_rollback(const struct repository *repository, const struct control_value *history,
	size_t index)
{
	if (history->previous[index].is_rolled_back)
		return RUMOR_OK;
	if (index > 0)
		return RUMOR_NEGATIVE;

	struct bundle to = {};
	struct bundle from = {};
	enum rumor_result result =
		repository_find_bundle(repository, &history->stable, &to);

	if (result == RUMOR_OK)
		result = repository_find_bundle(
			repository, &history->previous[0].digest, &from);
	if (result == RUMOR_OK && strcmp(to.time, from.time) >= 0)
		result = RUMOR_NEGATIVE;
	bundle_fini(&to);
	bundle_fini(&from);
	return result;
}

/* A scheduled job would otherwise undo a rollback. This goes by the control value and
 * the bundles, as a rollback does, so the advice works whenever the push is refused. */
static enum rumor_result
check_rollbacks(const struct pusher *pusher, const struct bundle *bundle)
{
	const struct repository *repository = &pusher->repository;
	const struct control_value history = control_value_history(&pusher->control);

	/* A recovery that finds no stable release marks all the others. */
	if (!sha256_is_set(&history.stable))
		return RUMOR_OK;

	enum rumor_result result =
		match_files(pusher, &history.stable, bundle, UMASK_MODES);

	/* Of several releases with these files, the latest decides. */
	for (size_t i = 0; i < history.previous_count && result == RUMOR_NEGATIVE;
		i++) {
		const struct sha256 *digest = &history.previous[i].digest;

		result = match_files(pusher, digest, bundle, UMASK_MODES);
		if (result != RUMOR_OK)
			continue;
		result = find_rollback(repository, &history, i);
		if (result == RUMOR_OK)
			return report(RUMOR_CONFLICT,
				"these are the files of " SHA256_SHORT ", which was "
				"rolled back; push other files, or restore it with "
				"rumor release rollback %s " SHA256_SHORT,
				digest->hex, repository->name, digest->hex);
		break;
	}
	return result == RUMOR_NEGATIVE ? RUMOR_OK : result;
}

static enum rumor_result
warn_if_withdrawn(const struct pusher *pusher, const struct bundle *bundle)
{
	struct sha256 files = bundle_hash_files(bundle);
	json_auto_t *records = json_array();
	enum rumor_result result = withdrawals_list(&pusher->repository, records);

	if (result != RUMOR_OK)
		return report_failure(
			pusher->repository.invocation, result, "cannot read the log");

	const json_t *record = withdrawals_find(records, "files_hash", files.hex);

	if (record != NULL && strcmp(field_text(record, "state"), "replaced") != 0) {
		char *fate = withdrawal_describe(record);

		report_note("warning: these are the files of " SHA256_SHORT
			    ", which was %s",
			field_text(record, "hash"), fate);
		free(fate);
	}
	return RUMOR_OK;
}

static enum rumor_result
resume_push(struct pusher *pusher)
{
	set_stages(pusher);

	/* Followers reject what is in the store. */
	enum rumor_result result =
		pusher->is_recovered ? pusher_write(pusher) : RUMOR_OK;

	if (result == RUMOR_CONFLICT)
		return report(result, "the release %s was changed by somebody else",
			pusher->repository.name);
	return result == RUMOR_OK ? rollout_run(pusher, true) : result;
}

static enum rumor_result
refuse_second_rollout(const struct pusher *pusher)
{
	const char *name = pusher->repository.name;
	const char *hash = pusher->control.candidate.hex;
	char *author = NULL;
	enum rumor_result result = repository_find_pusher(&pusher->repository, &author);

	if (result != RUMOR_OK)
		return result;
	if (author != NULL)
		report_note("the rollout of " SHA256_SHORT
			    " is unfinished, and %s is running it; wait for it, or "
			    "supersede it with --replace",
			hash, author);
	else
		report_note(
			"the rollout of " SHA256_SHORT
			" is unfinished; run rumor release resume %s or abort %s, or "
			"supersede it with --replace",
			hash, name, name);
	free(author);
	return RUMOR_CONFLICT;
}

static enum rumor_result
push_bundle(struct pusher *pusher, const struct bundle *bundle, const char *text)
{
	const struct invocation *invocation = pusher->repository.invocation;
	const struct control_value *control = &pusher->control;
	bool keeps_candidate = sha256_is_set(&control->candidate) &&
			       !invocation_has(invocation, "replace") &&
			       !invocation_has(invocation, "force");
	enum rumor_result result = match_files(pusher,
		keeps_candidate ? &control->candidate : &control->stable, bundle, 0);

	if (result == RUMOR_OK)
		return keeps_candidate ? resume_push(pusher) : rollout_confirm(pusher);
	if (result != RUMOR_NEGATIVE)
		return result;
	if (keeps_candidate)
		return refuse_second_rollout(pusher);
	result = warn_if_withdrawn(pusher, bundle);
	if (result == RUMOR_OK)
		result = repository_set_bundle(
			&pusher->repository, &bundle->digest, text);
	if (result != RUMOR_OK)
		return result;
	result = start_rollout(pusher, &bundle->digest);
	if (result == RUMOR_CONFLICT && !pusher->has_written)
		repository_discard_bundle(&pusher->repository, &bundle->digest);
	return result;
}

static enum rumor_result
run_push(struct invocation *invocation)
{
	struct pusher pusher;
	struct bundle bundle = {0};
	char *text = NULL;
	enum rumor_result result = check_stages(invocation);

	if (result != RUMOR_OK)
		return result;
	if (strlen(field_text(invocation->params, "message")) > BUNDLE_MESSAGE_LEN_MAX)
		return report_usage(invocation, "--message is longer than %d bytes",
			BUNDLE_MESSAGE_LEN_MAX);
	result = pusher_init(&pusher, invocation, PUSHER_PUSH);
	if (result == RUMOR_OK)
		result = make_bundle(&pusher, &bundle, &text);
	if (result == RUMOR_OK)
		result = check_rollbacks(&pusher, &bundle);
	if (result == RUMOR_OK)
		result = push_bundle(&pusher, &bundle, text);
	free(text);
	bundle_fini(&bundle);
	pusher_fini(&pusher);
	return result;
}

/* --- rollback --- */

static enum rumor_result
choose_target(const struct pusher *pusher, struct sha256 *ret_target)
{
	const struct invocation *invocation = pusher->repository.invocation;
	const char *name = pusher->repository.name;
	const struct sha256 *predecessor = control_value_predecessor(&pusher->control);

	if (invocation->operand_count == 1) {
		if (predecessor == NULL)
			return report(RUMOR_NEGATIVE,
				"%s has no earlier release to roll back to; choose a "
				"hash from "
				"rumor release log %s",
				name, name);
		*ret_target = *predecessor;
		return RUMOR_OK;
	}

	const char *text = invocation->operands[1];
	size_t count = control_value_select(&pusher->control, text, ret_target);

	if (count != 1)
		return report(count == 0 ? RUMOR_NEGATIVE : RUMOR_INVALID,
			"%s matches %s release of %s; see rumor release log %s", text,
			count == 0 ? "no" : "more than one", name, name);
	return RUMOR_OK;
}

static enum rumor_result
roll_back(struct pusher *pusher)
{
	const struct invocation *invocation = pusher->repository.invocation;
	struct control_value *control = &pusher->control;
	bool is_implicit = invocation->operand_count == 1;
	/* Aborting a staged rollback would restore what is being rolled back. */
	bool is_repeated = is_implicit && sha256_is_set(&control->candidate) &&
			   control_value_has_promoted(control, &control->candidate);
	struct sha256 target = control->candidate;
	struct bundle bundle;
	const char *error;

	if (is_implicit && sha256_is_set(&control->candidate) && !is_repeated) {
		control_value_roll_back_candidate(control, &control->stable);
		return rollout_abort(pusher);
	}

	enum rumor_result result =
		is_repeated ? RUMOR_OK : choose_target(pusher, &target);

	if (result != RUMOR_OK)
		return result;
	control_value_roll_back_candidate(control, &target);
	if (sha256_equal(&target, &control->stable))
		return rollout_confirm(pusher);
	if (sha256_equal(&target, &control->candidate) &&
		!invocation_has(invocation, "force"))
		return report(RUMOR_CONFLICT,
			SHA256_SHORT " is being rolled out; use rumor release resume, "
				     "or --force for all hosts at once",
			target.hex);
	result = repository_get_bundle(&pusher->repository, &target, &bundle, &error);
	if (result != RUMOR_OK)
		return report(result, "cannot use the bundle " SHA256_SHORT ": %s",
			target.hex, error);
	/* The files that were rolled back may have been released before, too. */
	if (is_implicit && !is_repeated)
		result = check_rollbacks(pusher, &bundle);
	bundle_fini(&bundle);
	if (result != RUMOR_OK)
		return result;
	return is_staged(invocation) ? start_rollout(pusher, &target)
				     : rollout_switch(pusher, target);
}

static enum rumor_result
run_rollback(struct invocation *invocation)
{
	struct pusher pusher;
	enum rumor_result result = check_stages(invocation);

	if (result != RUMOR_OK)
		return result;
	result = pusher_init(&pusher, invocation, PUSHER_REVERT);
	if (result == RUMOR_OK)
		result = roll_back(&pusher);
	pusher_fini(&pusher);
	return result;
}

/* --- resume and abort --- */

static enum rumor_result
continue_rollout(struct invocation *invocation, enum pusher_role role)
{
	struct pusher pusher;
	enum rumor_result result = pusher_init(&pusher, invocation, role);

	if (result == RUMOR_OK && !sha256_is_set(&pusher.control.candidate)) {
		result = pusher.is_recovered && sha256_is_set(&pusher.control.stable)
				 ? rollout_confirm(&pusher)
				 : report(RUMOR_NEGATIVE,
					   "%s has no rollout in progress",
					   pusher.repository.name);
	} else if (result == RUMOR_OK) {
		set_stages(&pusher);
		result = role == PUSHER_RESUME ? rollout_run(&pusher, true)
					       : rollout_abort(&pusher);
	}
	pusher_fini(&pusher);
	return result;
}

static enum rumor_result
run_resume(struct invocation *invocation)
{
	return continue_rollout(invocation, PUSHER_RESUME);
}

static enum rumor_result
run_abort(struct invocation *invocation)
{
	return continue_rollout(invocation, PUSHER_REVERT);
}

/* --- the commands --- */

/* clang-format off */
#define STAGE_OPTIONS \
	{"batch", "N", "admit N hosts at a time", .param = "batch", .kind = OPTION_COUNT}, \
	{"pause", "TIME", "wait for this time between batches", .param = "pause_ms", \
		.kind = OPTION_PAUSE}
#define OPTION_CANARY \
	{"canary", "HOST", "admit this host before all others", .param = "canary", .is_list = true}
#define OPTION_EMERGENCY \
	{.name = "force", .summary = "do without a quorum or a trusted control value"}
#define PUSHER_OPTIONS \
	{"skip", "HOST", "do not wait for this host", .param = "skip", .is_list = true}, \
	{.name = "sign", .argument = "SSH_KEY", .summary = "sign with this SSH key"}, \
	OPTION_ALLOWED_SIGNERS, OPTION_JSON, {0}
/* clang-format on */

static const struct option_entry push_options[] = {
	{"message", "TEXT", "describe the release", .letter = 'm', .param = "message"},
	OPTION_EXCLUDE,
	STAGE_OPTIONS,
	OPTION_CANARY,
	{.name = "replace", .summary = "supersede an unfinished rollout"},
	{.name = "allow-empty", .summary = "accept a directory without files"},
	{.name = "force", .summary = "replace a rollout or an untrusted control value"},
	PUSHER_OPTIONS,
};
static const struct option_entry rollback_options[] = {
	STAGE_OPTIONS, OPTION_CANARY, OPTION_EMERGENCY, PUSHER_OPTIONS};
static const struct option_entry resume_options[] = {STAGE_OPTIONS, PUSHER_OPTIONS};
static const struct option_entry abort_options[] = {OPTION_EMERGENCY, PUSHER_OPTIONS};

const struct command command_release_push = {
	.name = "release push",
	.operands = "RELEASE DIRECTORY",
	.summary = "roll out the files of a directory",
	.examples =
		"rumor release push site ./site -m 'new page' --batch 1 --pause 30s",
	.text = "Exits with 0 once every live follower runs the new release. If an "
		"admitted "
		"host fails, or has not confirmed within --timeout, the admitted hosts "
		"return "
		"to the stable release. An interrupted push leaves the rollout paused.",
	.options = push_options,
	.timeout_ms = BATCH_TIMEOUT_MS,
	.run = run_push,
};

const struct command command_release_rollback = {
	.name = "release rollback",
	.operands = "RELEASE [HASH]",
	.summary = "return to an earlier release",
	.examples = "rumor release rollback site",
	.text = "Without HASH, goes one release further back each time, or aborts a "
		"rollout "
		"that is in progress. All hosts change at once unless --batch or "
		"--canary is "
		"given. A push of the files that were rolled back is then refused.",
	.options = rollback_options,
	.timeout_ms = BATCH_TIMEOUT_MS,
	.run = run_rollback,
};

const struct command command_release_resume = {
	.name = "release resume",
	.operands = "RELEASE",
	.summary = "continue a paused rollout",
	.examples = "rumor release resume site",
	.text = "Works on any host. --batch and --pause default to those of the push. "
		"Aborts "
		"the rollout if an admitted host has failed.",
	.options = resume_options,
	.timeout_ms = BATCH_TIMEOUT_MS,
	.run = run_resume,
};

const struct command command_release_abort = {
	.name = "release abort",
	.operands = "RELEASE",
	.summary = "end a rollout and restore the stable release",
	.examples = "rumor release abort site",
	.text = "Works on any host. Exits with 0 once the admitted hosts are back on "
		"the "
		"stable release.",
	.options = abort_options,
	.timeout_ms = BATCH_TIMEOUT_MS,
	.run = run_abort,
};
