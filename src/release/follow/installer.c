/* SPDX-License-Identifier: MIT */
#include "release/follow/installer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/failure.h"
#include "cli/apply/warnings.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "release/bundle/bundle.h"
#include "release/follow/deviations.h"
#include "release/follow/unpack.h"

/* The delay doubles, so the last retry is about two minutes after the failure. */
#define RETRY_FIRST_MS 1000
#define RETRY_COUNT_MAX 7

/* A reload command usually returns while the old configuration is still being served.
 */
#define SETTLE_MS 1000

/* Between attempts to save the copy of the stable bundle. */
#define COPY_RETRY_MS 2000

/* Between the health checks of a candidate whose rollout has pauses. */
#define HEALTH_INTERVAL_MS 1000

/* How long a pusher has to abort a candidate that has failed here. */
#define REVERT_MS 10000

/* Between checks whether a deviation has been corrected. */
#define REVIEW_MS 2000

static void
on_undo(void *context)
{
	const struct installer *installer = context;

	child_export("RUMOR_RELEASE_HASH", installer->state.installed.hex);
}

enum rumor_result
installer_init(struct installer *installer, const struct repository *repository,
	struct supervisor *supervisor)
{
	const struct invocation *invocation = repository->invocation;
	const struct applier_setup setup = {.path = invocation->operands[1],
		.name = repository->name,
		.supervisor = supervisor,
		.is_strict = true,
		.on_undo = on_undo,
		.warnings = json_object(),
		.context = installer};
	const char *state_path = invocation_has(invocation, "state-dir")
					 ? invocation_option(invocation, "state-dir")
					 : setup.path;
	struct follower_state *state = &installer->state;

	*installer = (struct installer){
		.repository = repository,
		.supervisor = supervisor,
		.settle_ms = invocation_has(invocation, "settle")
				     ? field_count(invocation->params, "settle_ms")
				     : SETTLE_MS,
		.health = invocation_arguments(invocation, "health"),
		.verifies = invocation_has(invocation, "allowed-signers"),
		.is_retry_due = true,
		.effects = setup.warnings,
		.deviation_cache = json_object(),
	};

	enum rumor_result result =
		applier_open(invocation, &setup, &installer->applier);

	if (result != RUMOR_OK)
		return result;

	const char *error = follower_state_load(
		state, applier_state_directory(installer->applier), repository->name);

	if (error != NULL && installer->verifies)
		return report(RUMOR_INVALID,
			"cannot read %s/" FOLLOWER_STATE_FILE
			": %s; if you remove it, an old "
			"signed release can be replayed to this host once",
			state_path, error);
	if (error != NULL)
		report_note("warning: ignoring %s/" FOLLOWER_STATE_FILE ": %s",
			state_path, error);
	state->needs_reload |= state->is_applying || error != NULL;
	child_export("RUMOR_RELEASE_NAME", repository->name);
	return RUMOR_OK;
}

void
installer_fini(struct installer *installer)
{
	if (installer->applier != NULL)
		applier_close(installer->applier);
	follower_state_fini(&installer->state);
	bundle_fini(&installer->bundle);
	free(installer->obstacle);
	json_decref(installer->effects);
	json_decref(installer->deviations);
	json_decref(installer->deviation_cache);
	free(installer->warning);
}

/* --- the state --- */

static bool
has_failed(const struct installer *installer)
{
	return installer->state.failure.stage != NULL;
}

static bool
has_failed_candidate(const struct installer *installer, const char *node)
{
	return has_failed(installer) &&
	       control_value_admits(&installer->state.control, node);
}

void
installer_accept(
	struct installer *installer, struct control_value *value, const char *node)
{
	struct follower_state *state = &installer->state;
	bool keeps_failure = has_failed_candidate(installer, node) &&
			     control_value_admits(value, node) &&
			     sha256_equal(&value->candidate, &state->control.candidate);

	control_value_fini(&state->control);
	state->control = *value;
	*value = (struct control_value){0};
	state->is_verified = installer->verifies;
	installer->is_unsaved = true;
	if (keeps_failure)
		return;
	follower_state_set_failure(state, NULL, NULL);
	installer->retry_count = 0;
	installer->alarm_ms = installer->revert_ms = 0;
}

/* Returns false, to end the attempt. The failure of a candidate outlasts those of the
 * return from it. */
static bool
fail(struct installer *installer, const char *stage, const char *output)
{
	if (!has_failed(installer))
		follower_state_set_failure(&installer->state, stage, output);
	installer->is_unsaved = true;
	return false;
}

static bool
save(struct installer *installer)
{
	if (installer->is_unsaved)
		installer->is_unsaved = !follower_state_save(&installer->state,
			applier_state_directory(installer->applier),
			installer->repository->name, installer->verifies);
	return !installer->is_unsaved;
}

/* Files must not change unless a restart would know about it. */
static bool
save_or_fail(struct installer *installer)
{
	struct failure failure;

	/* If the directory is gone, the applier creates it again. */
	if (save(installer) || errno == ENOENT || errno == EBADF)
		return true;
	failure_report(&failure, errno, "cannot save " FOLLOWER_STATE_FILE ": %s",
		strerror(errno));
	return fail(installer, "write", failure.text);
}

/* --- steps; each returns whether the next can follow --- */

static void
note_change(struct installer *installer)
{
	installer->state.needs_reload = true;
	installer->is_unsaved = true;
}

static bool
replace_files(struct installer *installer, const struct bundle *bundle)
{
	struct unpacker unpacker = {installer->repository->invocation,
		installer->applier, .state = &installer->state};
	struct failure failure;
	enum applier_outcome outcome = unpack_bundle(&unpacker, bundle, &failure);

	if (outcome == APPLIER_REJECTED || outcome == APPLIER_FAILED)
		return fail(installer, outcome == APPLIER_REJECTED ? "check" : "write",
			failure.text);
	if (outcome == APPLIER_CHANGED)
		note_change(installer);
	installer->is_provisional = unpacker.is_provisional;
	return true;
}

static bool
apply(struct installer *installer, const struct bundle *bundle)
{
	struct follower_state *state = &installer->state;
	bool was_applying = state->is_applying;
	bool is_other = !sha256_equal(&state->installed, &bundle->digest);

	if (is_other)
		json_object_clear(installer->effects);
	state->is_applying |= is_other;
	installer->is_unsaved |= is_other;
	if (!save_or_fail(installer) || !replace_files(installer, bundle)) {
		state->is_applying = was_applying;
		return false;
	}
	installer->is_unsaved |= state->is_applying;
	installer->has_applied = true;
	state->is_applying = false;
	state->installed = bundle->digest;
	state->needs_health |= is_other;
	return true;
}

static bool
is_installed(const struct installer *installer, const struct sha256 *target)
{
	return !installer->state.is_applying &&
	       sha256_equal(&installer->state.installed, target);
}

/* Without its bundle a release can stay in place, but cannot be verified or installed.
 */
static bool
do_without_bundle(struct installer *installer, const struct sha256 *target,
	enum rumor_result result, const char *error)
{
	installer->is_bundle_invalid = result == RUMOR_INVALID;
	if (result == RUMOR_NEGATIVE)
		installer->obstacle = mem_format(
			"the bundle " SHA256_SHORT " has not arrived", target->hex);
	else
		installer->obstacle =
			mem_format("cannot use the bundle " SHA256_SHORT ": %s",
				target->hex, error);
	if (result != RUMOR_NEGATIVE && result != RUMOR_INVALID)
		installer->alarm_ms = loop_now() + RETRY_FIRST_MS;
	return is_installed(installer, target);
}

static bool
install(struct installer *installer, const struct sha256 *target)
{
	struct bundle bundle = {0};
	const char *error = NULL;

	if (installer->is_provisional &&
		!sha256_equal(target, &installer->state.control.candidate))
		installer->has_applied = false;
	if (is_installed(installer, target) &&
		(installer->has_applied || !sha256_is_set(target)))
		return true;
	if (!sha256_is_set(target))
		return apply(installer, &bundle);

	enum rumor_result result =
		repository_get_bundle(installer->repository, target, &bundle, &error);

	if (result != RUMOR_OK &&
		!follower_state_load_bundle(applier_state_directory(installer->applier),
			installer->repository->name, target, &bundle))
		return do_without_bundle(installer, target, result, error);
	if (!apply(installer, &bundle)) {
		bundle_fini(&bundle);
		return false;
	}
	bundle_fini(&installer->bundle);
	installer->bundle = bundle;
	return true;
}

static bool
reload(struct installer *installer)
{
	char *const *program = installer->repository->invocation->command_line;

	if (!installer->state.needs_reload)
		return true;
	save(installer);
	if (program != NULL && applier_run(installer->applier, program, NULL) != 0)
		return fail(installer, "reload", applier_error(installer->applier));
	installer->state.needs_reload = false;
	installer->state.needs_health = true;
	installer->is_unsaved = true;
	return true;
}

static void
settle(struct installer *installer)
{
	uint64_t until_ms = loop_now() + installer->settle_ms;

	while (supervisor_wait(installer->supervisor, until_ms) != EVENT_TIME) {
	}
}

static bool
passes_health_commands(const struct installer *installer)
{
	for (size_t i = 0; i < json_array_size(installer->health); i++) {
		const json_t *command = json_array_get(installer->health, i);

		if (applier_run(installer->applier, NULL, json_string_value(command)) !=
			0)
			return false;
	}
	return true;
}

static bool
check_health(struct installer *installer, bool is_due)
{
	struct follower_state *state = &installer->state;

	if (installer->health != NULL && sha256_is_set(&state->installed) &&
		(state->needs_health || is_due)) {
		save(installer);
		if (state->needs_health)
			settle(installer);
		if (!passes_health_commands(installer)) {
			state->needs_health = true;
			return fail(
				installer, "health", applier_error(installer->applier));
		}
	}
	installer->is_unsaved |= state->needs_health;
	state->needs_health = false;
	return true;
}

static void
remember_stable(struct installer *installer)
{
	struct follower_state *state = &installer->state;
	const struct sha256 *stable = &state->control.stable;
	bool is_retry = installer->copy_ms != 0;

	installer->copy_ms = 0;
	if (!sha256_is_set(stable) || !is_installed(installer, stable))
		return;
	installer->is_unsaved |= !sha256_equal(&state->fallback, stable);
	state->fallback = *stable;
	if (sha256_equal(&installer->copied, stable) ||
		!sha256_equal(&installer->bundle.digest, stable))
		return;
	if (follower_state_save_bundle(applier_state_directory(installer->applier),
		    bytes_of(installer->bundle.text, installer->bundle.text_len))) {
		installer->copied = *stable;
		return;
	}
	if (!is_retry)
		report_note("warning: cannot save a copy of the release " SHA256_SHORT
			    ": %s; retrying",
			stable->hex, strerror(errno));
	installer->copy_ms = loop_now() + COPY_RETRY_MS;
}

static void
attempt(struct installer *installer, bool is_candidate, bool is_alarm)
{
	struct follower_state *state = &installer->state;
	struct sha256 target =
		is_candidate ? state->control.candidate : state->control.stable;

	/* The first release was withdrawn, or the history was lost. */
	if (!sha256_is_set(&target))
		target = state->fallback;
	child_export("RUMOR_RELEASE_HASH", target.hex);
	if (install(installer, &target) && reload(installer) &&
		check_health(installer, is_candidate && is_alarm)) {
		installer->retry_count = 0;
		if (is_candidate && state->control.pause_ms > 0 &&
			installer->health != NULL && installer->alarm_ms == 0)
			installer->alarm_ms = loop_now() + HEALTH_INTERVAL_MS;
	} else if (has_failed(installer)) {
		installer->alarm_ms =
			!is_candidate && installer->retry_count < RETRY_COUNT_MAX
				? loop_now() + ((uint64_t)RETRY_FIRST_MS
						       << installer->retry_count++)
				: 0;
	}
}

/* Without a pusher, nobody else takes this host off a candidate that has failed. */
static void
revert(struct installer *installer, bool may_retry)
{
	const struct follower_state *state = &installer->state;

	if (installer->revert_ms == 0)
		installer->alarm_ms = installer->revert_ms = loop_now() + REVERT_MS;
	if (!may_retry || loop_now() < installer->revert_ms)
		return;
	if (sha256_equal(&state->installed, &state->control.candidate))
		report_note("%s: no pusher has aborted " SHA256_SHORT
			    "; returning to the stable release",
			installer->repository->name, state->installed.hex);
	attempt(installer, false, false);
}

static void
review(struct installer *installer)
{
	const struct deviation_search search = {
		.path = installer->repository->invocation->operands[1],
		.applier = installer->applier,
		.repository = installer->repository,
		.control = &installer->state.control,
		.bundle = &installer->bundle,
		.cache = installer->deviation_cache,
	};
	bool is_in_place = sha256_is_set(&search.bundle->digest) &&
			   is_installed(installer, &search.bundle->digest);
	json_t *found = json_object();
	bool is_complete = !is_in_place || deviations_find(&search, found);
	json_auto_t *all = json_copy(installer->effects);

	warnings_print(found, installer->deviations, search.path);
	json_decref(installer->deviations);
	installer->deviations = found;
	installer->review_ms = is_complete && json_object_size(found) == 0
				       ? 0
				       : loop_now() + REVIEW_MS;
	json_object_update(all, found);
	free(installer->warning);
	installer->warning = warnings_join(all);
}

void
installer_advance(struct installer *installer, const char *node)
{
	struct follower_state *state = &installer->state;
	bool is_alarm = installer->alarm_ms != 0 && loop_now() >= installer->alarm_ms;
	bool may_retry = installer->is_retry_due || is_alarm;
	bool is_admitted = control_value_admits(&state->control, node);

	if (is_alarm)
		installer->alarm_ms = 0;
	if (state->control.serial == 0)
		return;
	installer->is_retry_due = false;
	if (has_failed(installer) && may_retry && !is_admitted) {
		follower_state_set_failure(state, NULL, NULL);
		installer->is_unsaved = true;
	}
	free(installer->obstacle);
	installer->obstacle = NULL;
	if (!has_failed(installer))
		attempt(installer, is_admitted, is_alarm);
	if (has_failed_candidate(installer, node))
		revert(installer, may_retry);
	remember_stable(installer);
	review(installer);
	/* A serial is confirmed only once a restart would remember it. */
	if (!save(installer) && !has_failed(installer))
		save_or_fail(installer);
}

bool
installer_repair(struct installer *installer)
{
	enum applier_outcome outcome = installer->has_applied
					       ? applier_repair(installer->applier)
					       : APPLIER_UNCHANGED;

	if (installer->state.control.serial != 0 &&
		faccessat(applier_state_directory(installer->applier),
			FOLLOWER_STATE_FILE, F_OK, 0) != 0) {
		installer->is_unsaved = true;
		installer->copied = (struct sha256){0};
		save(installer);
	}
	if (outcome == APPLIER_UNCHANGED)
		return installer->review_ms != 0 && loop_now() >= installer->review_ms;
	if (outcome == APPLIER_CHANGED) {
		note_change(installer);
		installer->is_retry_due = true;
	} else {
		/* A full attempt records the failure, and limits the retries. */
		installer->has_applied = false;
	}
	return true;
}

struct follower_report
installer_report(const struct installer *installer)
{
	const struct follower_state *state = &installer->state;
	struct follower_report fact = {
		.serial = state->control.serial,
		.digest = state->installed,
		.verifies = installer->verifies,
		.warning = installer->warning,
		.accepted = state->control.document,
	};

	if (has_failed(installer)) {
		fact.outcome = FOLLOWER_FAILED;
		fact.stage = state->failure.stage;
		fact.output = state->failure.output;
	} else if (installer->obstacle != NULL) {
		fact.outcome = installer->is_bundle_invalid ? FOLLOWER_FAILED
							    : FOLLOWER_WAITING;
		fact.stage = installer->is_bundle_invalid ? "bundle" : NULL;
		fact.output = installer->obstacle;
	} else if (!sha256_is_set(&state->installed) || state->control.serial == 0) {
		fact.outcome = FOLLOWER_WAITING;
		fact.output = "there is no release for this host yet";
	} else if (!sha256_is_set(&state->control.stable) &&
		   !sha256_is_set(&state->control.candidate)) {
		/* Other hosts may have fallen back to other releases. */
		fact.outcome = FOLLOWER_WAITING;
		fact.output = "there is no stable release, so this host keeps its "
			      "files; push one";
	}
	return fact;
}
