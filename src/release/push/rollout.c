/* SPDX-License-Identifier: MIT */
#include "release/push/rollout.h"

#include <signal.h>
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/units.h"
#include "cli/args/report.h"
#include "cli/run/loop.h"
#include "cli/run/signals.h"
#include "os/pid1.h"
#include "release/bundle/repository.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/push/followers.h"
#include "release/push/progress.h"

/* --- interruption --- */

/* Empty unless a rollout would be left unfinished. */
static char advice[3 * RELEASE_NAME_LEN_MAX + 128];

static void
on_signal(int number)
{
	ssize_t ignored = write(STDERR_FILENO, advice, strlen(advice));

	(void)ignored;
	pid1_exit_by_signal(number);
}

/* A handler, because a quorum write can block for seconds. */
static void
advise_on_signal(const char *name)
{
	static const int numbers[] = {SIGHUP, SIGINT, SIGTERM};
	const struct sigaction action = {.sa_handler = on_signal};

	snprintf(advice, sizeof(advice),
		"rumor: the rollout of %s is paused; run rumor release resume %s or "
		"rumor "
		"release abort %s\n",
		name, name, name);
	for (size_t i = 0; i < countof(numbers); i++)
		if (!signals_is_disabled(numbers[i]))
			sigaction(numbers[i], &action, NULL);
}

/* --- outcomes --- */

/* Returns the exit status for a verdict, and reports it unless that is 0. */
static enum rumor_result
report_verdict(
	const struct pusher *pusher, enum verdict verdict, const struct sha256 *digest)
{
	const char *hosts = pusher->culprits != NULL ? pusher->culprits : "this host";
	const char *what = sha256_is_set(digest) ? digest->hex : "the abort";
	char time[UNITS_TEXT_SIZE];

	switch (verdict) {
	case VERDICT_CONFIRMED:
		return RUMOR_OK;
	case VERDICT_FAILED:
		return report(
			RUMOR_NEGATIVE, SHA256_SHORT " failed on %s", what, hosts);
	case VERDICT_VANISHED:
		return report(RUMOR_TIMEOUT,
			"lost contact with %s during the rollout of " SHA256_SHORT,
			hosts, what);
	case VERDICT_LATE:
		return report(RUMOR_TIMEOUT,
			SHA256_SHORT " was not confirmed by %s within %s", what, hosts,
			units_round_duration(pusher->timeout_ms, time));
	case VERDICT_SUPERSEDED:
		break;
	}
	return report(RUMOR_CONFLICT,
		"the release %s was changed by somebody else; see rumor release status",
		pusher->repository.name);
}

/* Ends the command after a write has failed. The pusher's control value is then not the
 * one in the store, so there is nothing to summarize. */
static enum rumor_result
give_up(struct pusher *pusher, enum rumor_result result)
{
	if (result == RUMOR_CONFLICT)
		return report_verdict(
			pusher, VERDICT_SUPERSEDED, &pusher->control.stable);
	if (advice[0] != '\0' && (pusher->has_written || result == RUMOR_TIMEOUT))
		return report(result,
			"the rollout of %s may be unfinished; see rumor release "
			"status, "
			"then resume or abort it",
			pusher->repository.name);
	return result;
}

/* Waits for followers to run the stable release, and prints the summary. If they
 * have confirmed it as the candidate, at `trial_serial`, that is enough. */
static enum rumor_result
finish(struct pusher *pusher, json_t *hosts, uint64_t trial_serial, const char *outcome)
{
	struct expectation expectation = {.hosts = hosts,
		.since = trial_serial != 0 ? trial_serial : pusher->control.serial};
	enum verdict verdict;

	advice[0] = '\0';
	verdict = pusher_await(pusher, &expectation);
	/* The next push may have begun at once. */
	if (verdict == VERDICT_SUPERSEDED && trial_serial != 0 &&
		pusher_assess(pusher, &expectation) == VERDICT_CONFIRMED)
		verdict = VERDICT_CONFIRMED;

	enum rumor_result result =
		report_verdict(pusher, verdict, &pusher->control.stable);

	if (verdict != VERDICT_SUPERSEDED)
		progress_done(
			&pusher->progress, result == RUMOR_OK ? outcome : "failed");
	return result;
}

static enum rumor_result
promote(struct pusher *pusher, struct sha256 digest, uint64_t trial_serial,
	const char *outcome)
{
	control_value_promote(&pusher->control, digest);

	enum rumor_result result = pusher_write(pusher);

	return result == RUMOR_OK ? finish(pusher, NULL, trial_serial, outcome)
				  : give_up(pusher, result);
}

enum rumor_result
rollout_switch(struct pusher *pusher, struct sha256 digest)
{
	return promote(pusher, digest, 0, "released");
}

enum rumor_result
rollout_confirm(struct pusher *pusher)
{
	const struct control_value *control = &pusher->control;
	bool needs_step = pusher->is_recovered || sha256_is_set(&control->candidate);

	/* A new serial makes a follower try again. */
	for (size_t i = 0; i < pusher->followers.count; i++) {
		const struct known_follower *follower = &pusher->followers.all[i];
		enum follower_status status = known_follower_status(follower, control);

		needs_step |=
			(status == FOLLOWER_FAILED || status == FOLLOWER_REJECTED) &&
			json_object_get(pusher->skipped, follower->node) == NULL;
	}
	return needs_step ? promote(pusher, control->stable, 0, "unchanged")
			  : finish(pusher, NULL, 0, "unchanged");
}

enum rumor_result
rollout_abort(struct pusher *pusher)
{
	struct control_value *control = &pusher->control;
	struct sha256 candidate = control->candidate;
	json_auto_t *admitted = json_object();

	json_object_update(admitted, control->admitted);
	control_value_drop_candidate(control);

	enum rumor_result result = pusher_write(pusher);

	if (result != RUMOR_OK)
		return give_up(pusher, result);
	progress_abort(&pusher->progress, &candidate);
	if (!sha256_is_set(&control->stable) && !pusher->repository.is_unconfirmed)
		repository_discard_bundle(&pusher->repository, &candidate);
	return finish(pusher, admitted, 0, "aborted");
}

/* --- batches --- */

/* Returns an array of the next hosts with live followers; empty if none is left. */
static json_t *
next_batch(const struct pusher *pusher)
{
	const struct control_value *control = &pusher->control;
	json_t *hosts = json_array();
	const char *last = "";
	json_t *unused;

	if (json_object_size(control->admitted) == 0) {
		const char *canary;

		json_object_foreach(pusher->canaries, canary, unused)
			json_array_append_new(hosts, json_string(canary));
	}
	if (json_array_size(hosts) > 0)
		return hosts;
	for (size_t i = 0;
		i < pusher->followers.count &&
		(control->batch == 0 || json_array_size(hosts) < control->batch);
		i++) {
		const struct known_follower *follower = &pusher->followers.all[i];

		if (follower->instance == NULL || strcmp(follower->node, last) == 0 ||
			control_value_admits(control, follower->node) ||
			json_object_get(pusher->skipped, follower->node) != NULL)
			continue;
		last = follower->node;
		json_array_append_new(hosts, json_string(last));
	}
	return hosts;
}

static bool
has_next_batch(const struct pusher *pusher)
{
	json_auto_t *hosts = next_batch(pusher);

	return json_array_size(hosts) > 0;
}

static bool
has_name(const json_t *names, const char *name)
{
	for (size_t i = 0; i < json_array_size(names); i++)
		if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
			return true;
	return false;
}

static enum rumor_result
admit_batch(struct pusher *pusher)
{
	json_auto_t *hosts = next_batch(pusher);

	/* The candidate is not to blame for a follower that stopped before it came. */
	for (size_t i = 0; i < pusher->followers.count; i++) {
		struct known_follower *follower = &pusher->followers.all[i];

		if (follower->vanished_ms != 0 && has_name(hosts, follower->node))
			follower->vanished_ms = 0;
	}
	for (size_t i = 0; i < json_array_size(hosts); i++)
		control_value_admit(
			&pusher->control, json_string_value(json_array_get(hosts, i)));

	enum rumor_result result = pusher_write(pusher);

	if (result == RUMOR_OK)
		progress_batch(&pusher->progress, hosts);
	return result;
}

/* Waits for the admitted hosts, and then for the pause unless they are the last. */
static enum verdict
await_batch(struct pusher *pusher)
{
	struct expectation expectation = {
		.hosts = pusher->control.admitted,
		.since = pusher->control.serial,
		.is_trial = true,
	};
	enum verdict verdict = pusher_await(pusher, &expectation);

	expectation.pause_ms = pusher->control.pause_ms;
	if (verdict != VERDICT_CONFIRMED || expectation.pause_ms == 0 ||
		!has_next_batch(pusher))
		return verdict;
	progress_pause(&pusher->progress);
	return pusher_await(pusher, &expectation);
}

/* The candidate may have taken down an admitted host together with the last pusher. */
static void
note_lost_hosts(struct pusher *pusher)
{
	struct followers *followers = &pusher->followers;

	for (size_t i = 0; i < followers->count; i++) {
		struct known_follower *follower = &followers->all[i];

		if (control_value_admits(&pusher->control, follower->node) &&
			followers_find_host(followers, follower->node, true) == NULL &&
			followers_is_distinct(followers, i))
			follower->vanished_ms = loop_now();
	}
}

enum rumor_result
rollout_run(struct pusher *pusher, bool is_resumed)
{
	struct control_value *control = &pusher->control;
	enum verdict verdict = VERDICT_CONFIRMED;
	enum rumor_result result;

	advise_on_signal(pusher->repository.name);
	control->has_pusher_key =
		repository_announce_pusher(&pusher->repository, pusher->author);
	if (is_resumed && json_object_size(control->admitted) > 0) {
		note_lost_hosts(pusher);
		verdict = await_batch(pusher);
	}
	while (verdict == VERDICT_CONFIRMED && has_next_batch(pusher)) {
		result = admit_batch(pusher);
		if (result != RUMOR_OK)
			return give_up(pusher, result);
		verdict = await_batch(pusher);
	}
	if (verdict == VERDICT_CONFIRMED)
		return promote(pusher, control->candidate,
			json_object_size(control->admitted) > 0 ? control->serial : 0,
			"released");
	result = report_verdict(pusher, verdict, &control->candidate);
	/* A failed abort is reported, but the exit status is that of its cause. */
	if (verdict != VERDICT_SUPERSEDED)
		(void)rollout_abort(pusher);
	return result;
}
