/* SPDX-License-Identifier: MIT */
#include "release/push/pusher.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/printable.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "os/clock.h"
#include "release/bundle/withdrawals.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"
#include "release/push/baseline.h"

/* A restart of a follower or of its daemon takes less. */
#define RETURN_MS 10000

/* A follower reconnects to a restarted daemon within this time. */
#define RECONNECT_MS 3000

/* For deadlines that no event announces. */
#define TICK_MS 200

static void
on_control(void *context, const struct rumor_change *change)
{
	struct pusher *pusher = context;

	(void)change;
	pusher->has_control_changed = true;
}

/* Until then, neither the control value nor the followers are known. */
static enum rumor_result
await_sync(struct pusher *pusher, struct invocation *invocation)
{
	json_auto_t *answer = NULL;
	enum rumor_result result = daemon_try(invocation->rumor, "cluster.wait",
		json_pack("{sb si}", "synced", 1, "timeout_ms",
			pusher->timeout_ms < RUMOR_SYNC_TIMEOUT_MS
				? (int)pusher->timeout_ms
				: RUMOR_SYNC_TIMEOUT_MS),
		&answer);

	/* The text says what the node is waiting for. */
	return result == RUMOR_OK
		       ? result
		       : report(result, "%s", rumor_error_text(invocation->rumor));
}

static enum rumor_result
watch_control(struct pusher *pusher, struct invocation *invocation)
{
	char *key = layout_key(pusher->repository.name, RELEASE_CONTROL);
	const char *prefix = key;
	const struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = 1,
		.keys_only = true,
		.handler = on_control,
		.context = pusher,
	};
	enum rumor_result result = rumor_watch(invocation->rumor, &watch, NULL);

	free(key);
	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

static bool
has_stopped_follower(const struct followers *followers)
{
	for (size_t i = 0; i < followers->count; i++)
		if (followers->all[i].document != NULL &&
			followers->all[i].instance == NULL &&
			followers->all[i].is_host_alive)
			return true;
	return false;
}

/* Just after the daemon has started, its followers look stopped, and a release would
 * become stable unchecked. */
static enum rumor_result
await_reconnection(struct pusher *pusher, struct invocation *invocation)
{
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", nullptr, &status);
	uint64_t uptime_ms = field_count(json_object_get(status, "node"), "uptime_ms");

	if (result != RUMOR_OK || uptime_ms >= RECONNECT_MS)
		return result;

	uint64_t until_ms = loop_now() + RECONNECT_MS - uptime_ms;

	while (result == RUMOR_OK && has_stopped_follower(&pusher->followers) &&
		loop_next(&pusher->loop, until_ms) != EVENT_TIME)
		result = followers_update(&pusher->followers);
	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

static char *
author_of(const char *node)
{
	const struct passwd *entry = getpwuid(getuid());
	const char *user = getuid() == 0 ? getenv("SUDO_USER") : NULL;

	if (user == NULL && entry != NULL)
		user = entry->pw_name;

	char *raw = user != NULL ? mem_format("%s@%s", user, node)
				 : mem_format("%u@%s", (unsigned)getuid(), node);
	char *author = printable_string(raw);

	free(raw);
	return author;
}

static enum rumor_result
read_info(struct pusher *pusher, struct invocation *invocation)
{
	json_auto_t *info = NULL;
	enum rumor_result result = daemon_ask(invocation, "server.info", NULL, &info);

	pusher->author = author_of(field_text(info, "node"));
	pusher->value_size_max =
		(size_t)field_count(json_object_get(info, "limits"), "value_bytes");
	return result;
}

/* Returns the arguments of an option as the keys of an object. */
static json_t *
hosts_of(const struct invocation *invocation, const char *param)
{
	const json_t *names = json_object_get(invocation->params, param);
	json_t *hosts = json_object();

	for (size_t i = 0; i < json_array_size(names); i++)
		json_object_set_new(hosts, json_string_value(json_array_get(names, i)),
			json_true());
	return hosts;
}

/* A pipeline may skip a host that has since been retired, but a release must not do
 * without its canary. */
static enum rumor_result
check_hosts(const struct pusher *pusher)
{
	const char *name = pusher->repository.name;
	const char *node;
	json_t *unused;

	json_object_foreach(pusher->skipped, node, unused)
	{
		if (followers_find_host(&pusher->followers, node, false) == NULL)
			report_note("warning: --skip: %s is not a host that follows %s",
				node, name);
	}
	json_object_foreach(pusher->canaries, node, unused)
	{
		if (json_object_get(pusher->skipped, node) != NULL)
			return report(RUMOR_INVALID,
				"%s is given to both --canary and --skip", node);
		if (followers_find_host(&pusher->followers, node, true) == NULL)
			return report(RUMOR_INVALID,
				"the canary %s has no running follower; choose a host "
				"from rumor release status %s",
				node, name);
	}
	return RUMOR_OK;
}

static enum rumor_result
load_control(struct pusher *pusher, bool is_forced)
{
	struct baseline baseline = {
		.repository = &pusher->repository,
		.followers = &pusher->followers,
		.signer = &pusher->signer,
		.is_push = pusher->is_push,
		.is_forced = is_forced,
	};
	enum rumor_result result = baseline_load(&baseline);

	pusher->control = baseline.control;
	pusher->is_recovered = baseline.is_recovered;
	pusher->serial_seen = baseline.serial_seen;
	if (result == RUMOR_OK && !pusher->is_push && pusher->control.serial == 0)
		return report(RUMOR_NEGATIVE,
			"no release named %s; list them with rumor release status",
			pusher->repository.name);
	return result;
}

enum rumor_result
pusher_init(struct pusher *pusher, struct invocation *invocation, enum pusher_role role)
{
	const char *name = invocation->operands[0];
	const char *key = invocation_option(invocation, "sign");
	const char *allowed = invocation_option(invocation, "allowed-signers");
	bool is_forced = invocation_given(invocation, "force") != NULL;
	enum rumor_result result = repository_check_name(invocation, name);

	*pusher = (struct pusher){
		.repository = {invocation, name, invocation->timeout_ms,
			.may_skip_quorum = is_forced && role == PUSHER_REVERT},
		.progress = {&pusher->followers, &pusher->control,
			.is_json = invocation_has(invocation, "json")},
		.timeout_ms = invocation->timeout_ms,
		.is_push = role == PUSHER_PUSH,
		.canaries = hosts_of(invocation, "canary"),
		.skipped = hosts_of(invocation, "skip"),
	};
	pusher->progress.skipped = pusher->skipped;
	/* Here --timeout is for followers, not for the responses of the daemon. */
	invocation->timeout_ms = RUMOR_TIMEOUT_MS;
	if (result == RUMOR_OK && allowed != NULL && key == NULL)
		result = report_usage(invocation, "--allowed-signers requires --sign");
	if (result == RUMOR_OK)
		result = signer_init(&pusher->signer, key, allowed);
	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	loop_init(&pusher->loop, invocation);
	result = await_sync(pusher, invocation);
	if (result == RUMOR_OK)
		result = read_info(pusher, invocation);
	if (result == RUMOR_OK)
		result = followers_init(&pusher->followers, invocation, name, true);
	if (result == RUMOR_OK)
		result = watch_control(pusher, invocation);
	if (result == RUMOR_OK)
		result = await_reconnection(pusher, invocation);
	if (result == RUMOR_OK)
		result = check_hosts(pusher);
	return result == RUMOR_OK ? load_control(pusher, is_forced) : result;
}

void
pusher_fini(struct pusher *pusher)
{
	if (pusher->loop.rumor != NULL)
		loop_fini(&pusher->loop);
	control_value_fini(&pusher->control);
	followers_fini(&pusher->followers);
	repository_fini(&pusher->repository);
	signer_fini(&pusher->signer);
	free(pusher->culprits);
	free(pusher->author);
	json_decref(pusher->canaries);
	json_decref(pusher->skipped);
}

/* --- writing --- */

static uint64_t
next_serial(const struct pusher *pusher)
{
	uint64_t now_ms = clock_wall_ms();
	/* Only an unsigned value can have been forged to use up the range, and
	 * followers that do not verify disregard such a serial. */
	uint64_t last =
		pusher->control.serial < SERIAL_MAX ? pusher->control.serial : 0;

	if (last < pusher->serial_seen)
		last = pusher->serial_seen;
	return last < now_ms ? now_ms : last + 1;
}

/* Returns why the candidate of a control value has failed, or NULL; free() it. */
static char *
find_failure(const struct pusher *pusher, const struct control_value *control)
{
	for (size_t i = 0; i < pusher->followers.count; i++) {
		const struct known_follower *follower = &pusher->followers.all[i];

		if (control_value_admits(control, follower->node) &&
			follower->fact.outcome == FOLLOWER_FAILED &&
			follower->fact.serial == control->serial)
			return mem_format("failed on %s (%.16s)", follower->node,
				follower->fact.stage);
	}
	return pusher->culprits != NULL
		       ? mem_format("not confirmed by %s", pusher->culprits)
		       : NULL;
}

/* Records the releases that the last step has withdrawn. */
static void
record_withdrawals(const struct pusher *pusher, const struct control_value *former)
{
	const struct control_value *control = &pusher->control;
	const struct sha256 *candidate = &former->candidate;

	if (sha256_is_set(candidate) && !sha256_equal(candidate, &control->candidate) &&
		!sha256_equal(candidate, &control->stable)) {
		bool is_replaced = pusher->is_push ||
				   sha256_is_set(&control->candidate) ||
				   !sha256_equal(&former->stable, &control->stable);
		char *reason = find_failure(pusher, former);
		const char *state = is_replaced ? "replaced" : "aborted";

		withdrawals_add(
			&pusher->repository, &(struct withdrawal){*candidate,
						     reason != NULL ? "failed" : state,
						     reason, pusher->author});
		free(reason);
	}
	if (control_value_is_rolled_back(former, &control->stable) &&
		withdrawals_remove(&pusher->repository, control->stable.hex) !=
			RUMOR_OK)
		report_note("warning: cannot update the log: %s",
			rumor_error_text(pusher->loop.rumor));
	/* A recovery also marks releases, but returns to none of them. */
	if (!sha256_is_set(&control->stable) ||
		!control_value_has_promoted(former, &control->stable))
		return;
	for (size_t i = 0; i < control->previous_count; i++) {
		const struct sha256 *digest = &control->previous[i].digest;

		if (control->previous[i].is_rolled_back &&
			!control_value_is_rolled_back(former, digest))
			withdrawals_add(&pusher->repository,
				&(struct withdrawal){
					*digest, "rolled-back", NULL, pusher->author});
	}
}

enum rumor_result
pusher_write(struct pusher *pusher)
{
	struct control_value *control = &pusher->control;
	/* Without a stable release, followers go back to ones that it does not list. */
	bool sweeps =
		!sha256_is_set(&control->candidate) && sha256_is_set(&control->stable);
	json_auto_t *bundles = json_object();
	struct control_value former = {0};

	/* A bundle that is not listed or not deleted is left to the next sweep. */
	if (sweeps)
		(void)repository_list_bundles(&pusher->repository, bundles);
	control_value_parse(control->document, pusher->repository.name, &former);
	control->serial = next_serial(pusher);
	control_value_encode(control, pusher->repository.name);

	enum rumor_result result = signer_sign(&pusher->signer, control);

	if (result == RUMOR_OK)
		result = repository_set_control(&pusher->repository, control);
	if (result == RUMOR_OK) {
		pusher->has_written = true;
		record_withdrawals(pusher, &former);
		(void)repository_sweep(&pusher->repository, bundles, control);
	}
	control_value_fini(&former);
	return result;
}

/* --- waiting --- */

static enum verdict
assess_absent(struct pusher *pusher, const struct expectation *expectation,
	struct known_follower *follower)
{
	const struct follower_report *fact = &follower->fact;
	uint64_t return_ms =
		pusher->timeout_ms < RETURN_MS ? pusher->timeout_ms : RETURN_MS;

	/* Stopping does not take back a failure. */
	if (expectation->is_trial && fact->outcome == FOLLOWER_FAILED &&
		fact->serial >= expectation->since) {
		progress_follower(&pusher->progress, follower, FOLLOWER_FAILED);
		return VERDICT_FAILED;
	}
	if (follower->vanished_ms == 0)
		return VERDICT_CONFIRMED;
	if (loop_now() - follower->vanished_ms < return_ms)
		return VERDICT_LATE;
	return expectation->is_trial ? VERDICT_VANISHED : VERDICT_CONFIRMED;
}

static enum verdict
assess_follower(struct pusher *pusher, const struct expectation *expectation,
	struct known_follower *follower)
{
	const struct follower_report *fact = &follower->fact;
	const struct sha256 *target =
		control_value_target(&pusher->control, follower->node);
	bool is_rejection = fact->outcome == FOLLOWER_REJECTED;
	uint64_t serial = is_rejection ? fact->rejected : fact->serial;

	if (follower->instance == NULL)
		return assess_absent(pusher, expectation, follower);
	if (!known_follower_has_reported(follower) || serial < expectation->since ||
		serial > pusher->control.serial)
		return VERDICT_LATE;
	if (fact->outcome == FOLLOWER_WAITING && sha256_is_set(target))
		return VERDICT_LATE;
	if (fact->outcome == FOLLOWER_OK && sha256_is_set(target) &&
		!sha256_equal(&fact->digest, target))
		return VERDICT_LATE;
	progress_follower(&pusher->progress, follower, fact->outcome);
	return is_rejection || fact->outcome == FOLLOWER_FAILED ? VERDICT_FAILED
								: VERDICT_CONFIRMED;
}

static bool
is_expected(const struct pusher *pusher, const struct expectation *expectation,
	const struct known_follower *follower)
{
	return json_object_get(pusher->skipped, follower->node) == NULL &&
	       (expectation->hosts == NULL ||
		       json_object_get(expectation->hosts, follower->node) != NULL);
}

enum verdict
pusher_assess(struct pusher *pusher, const struct expectation *expectation)
{
	char *hosts[VERDICT_SUPERSEDED] = {0};
	bool is_current = followers_update(&pusher->followers) == RUMOR_OK;
	enum verdict verdict = VERDICT_CONFIRMED;

	for (size_t i = 0; i < pusher->followers.count; i++) {
		struct known_follower *follower = &pusher->followers.all[i];

		if (!is_expected(pusher, expectation, follower))
			continue;
		verdict = assess_follower(pusher, expectation, follower);
		if (verdict != VERDICT_CONFIRMED)
			progress_list_name(&hosts[verdict], follower->node);
	}

	bool is_late = hosts[VERDICT_LATE] != NULL || !is_current;

	if (hosts[VERDICT_FAILED] != NULL && (expectation->is_trial || !is_late))
		verdict = VERDICT_FAILED;
	else if (hosts[VERDICT_VANISHED] != NULL)
		verdict = VERDICT_VANISHED;
	else
		verdict = is_late ? VERDICT_LATE : VERDICT_CONFIRMED;
	free(pusher->culprits);
	pusher->culprits = hosts[verdict];
	hosts[verdict] = NULL;
	for (size_t i = 0; i < VERDICT_SUPERSEDED; i++)
		free(hosts[i]);
	return verdict;
}

/* Says what became of the followers that did not report. */
static void
show_missing(struct pusher *pusher, const struct expectation *expectation)
{
	followers_check_hosts(&pusher->followers);
	for (size_t i = 0; i < pusher->followers.count; i++) {
		struct known_follower *follower = &pusher->followers.all[i];

		if (!is_expected(pusher, expectation, follower))
			continue;

		enum verdict verdict = assess_follower(pusher, expectation, follower);
		enum follower_status status =
			known_follower_status(follower, &pusher->control);

		if (verdict == VERDICT_LATE || verdict == VERDICT_VANISHED)
			progress_follower(&pusher->progress, follower, status);
	}
}

enum verdict
pusher_await(struct pusher *pusher, const struct expectation *expectation)
{
	uint64_t earliest_ms = loop_now() + expectation->pause_ms;
	uint64_t latest_ms = earliest_ms + pusher->timeout_ms;

	for (;;) {
		if (pusher->has_control_changed) {
			enum rumor_result result = repository_compare_control(
				&pusher->repository, &pusher->control);

			if (result == RUMOR_CONFLICT)
				return VERDICT_SUPERSEDED;
			pusher->has_control_changed = result != RUMOR_OK;
		}

		enum verdict verdict = pusher_assess(pusher, expectation);
		uint64_t now_ms = loop_now();
		bool is_early = verdict == VERDICT_CONFIRMED && now_ms < earliest_ms;

		if (!is_early && (verdict != VERDICT_LATE || now_ms >= latest_ms)) {
			if (verdict == VERDICT_LATE || verdict == VERDICT_VANISHED)
				show_missing(pusher, expectation);
			return verdict;
		}
		loop_next(&pusher->loop, is_early && !pusher->has_control_changed
						 ? earliest_ms
						 : now_ms + TICK_MS);
	}
}
