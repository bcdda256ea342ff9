/* SPDX-License-Identifier: MIT */
#include "release/push/baseline.h"

#include <poll.h>
#include <stdlib.h>

#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/loop.h"
#include "os/clock.h"
#include "release/format/follower_report.h"
#include "release/format/sha256.h"

/* How long followers get to reject a bad value, and to report their last good one. */
#define EVIDENCE_MS 2000
#define EVIDENCE_POLL_MS 100

/* A follower that does not verify accepts any serial, so it proves nothing to a pusher
 * that does. */
static bool
is_witness(const struct baseline *baseline, const struct known_follower *follower)
{
	return follower->document != NULL && follower->fact.serial != 0 &&
	       (follower->fact.verifies || !signer_verifies(baseline->signer));
}

static uint64_t
highest_serial(const struct baseline *baseline, bool only_witnesses)
{
	uint64_t now_ms = clock_wall_ms();
	uint64_t highest = 0;

	for (size_t i = 0; i < baseline->followers->count; i++) {
		const struct known_follower *follower = &baseline->followers->all[i];
		uint64_t serial = follower->fact.serial;

		if (serial > highest && serial_is_plausible(serial, now_ms) &&
			(!only_witnesses || is_witness(baseline, follower)))
			highest = serial;
	}
	return highest;
}

/* Replaces the control value by a newer one that a follower has kept. Returns whether
 * there is one. */
static bool
take_evidence(struct baseline *baseline)
{
	bool is_found = false;

	for (size_t i = 0; i < baseline->followers->count; i++) {
		struct control_value value;

		if (control_value_parse(baseline->followers->all[i].fact.accepted,
			    baseline->repository->name, &value) != NULL)
			continue;

		bool is_newer =
			value.serial > baseline->control.serial &&
			(signer_verifies(baseline->signer) ||
				serial_is_plausible(value.serial, clock_wall_ms()));
		char *error = is_newer ? signer_verify(baseline->signer, &value) : NULL;

		if (is_newer &&
			(error == NULL || signer_was_valid(baseline->signer, &value))) {
			control_value_fini(&baseline->control);
			baseline->control = value;
			free(baseline->expiry);
			baseline->expiry = error;
			is_found = true;
		} else {
			control_value_fini(&value);
			free(error);
		}
	}
	return is_found;
}

static bool
lacks_evidence(const struct baseline *baseline)
{
	for (size_t i = 0; i < baseline->followers->count; i++) {
		const struct known_follower *follower = &baseline->followers->all[i];

		if (follower->instance != NULL && is_witness(baseline, follower) &&
			follower->fact.serial > baseline->control.serial &&
			follower->fact.outcome != FOLLOWER_REJECTED)
			return true;
	}
	return false;
}

static void
await_evidence(struct baseline *baseline)
{
	struct rumor *rumor = baseline->repository->invocation->rumor;
	struct pollfd daemon = {.fd = rumor_fd(rumor), .events = POLLIN};
	uint64_t until_ms = loop_now() + EVIDENCE_MS;

	while (lacks_evidence(baseline) && loop_now() < until_ms) {
		poll(&daemon, 1, EVIDENCE_POLL_MS);
		/* The next round retries, and recover() is safe without the evidence.
		 */
		(void)rumor_process(rumor);
		(void)followers_update(baseline->followers);
	}
}

static void
recover(struct baseline *baseline)
{
	struct control_value *control = &baseline->control;

	await_evidence(baseline);
	take_evidence(baseline);
	baseline->is_recovered = true;
	/* The newest value is lost. This one still lists genuine releases, but to call
	 * one of them stable would send the followers back to it. */
	if (highest_serial(baseline, true) > control->serial) {
		control_value_promote(control, (struct sha256){0});
		for (size_t i = 0; i < control->previous_count; i++)
			control->previous[i].is_rolled_back = true;
	}
}

static bool
has_verifying_follower(const struct baseline *baseline)
{
	for (size_t i = 0; i < baseline->followers->count; i++) {
		const struct known_follower *follower = &baseline->followers->all[i];

		if (follower->instance != NULL && follower->fact.verifies)
			return true;
	}
	return false;
}

static enum rumor_result
check_key(const struct baseline *baseline, bool is_signed)
{
	const char *name = baseline->repository->name;
	bool is_required = has_verifying_follower(baseline);

	if (baseline->signer->key != NULL || (baseline->is_push && baseline->is_forced))
		return RUMOR_OK;
	if (is_signed || control_value_signature(&baseline->control) != NULL)
		return report(RUMOR_DENIED, "the release %s is signed; use --sign%s",
			name,
			baseline->is_push && !is_required
				? ", or --force to stop signing it"
				: "");
	if (baseline->is_push && is_required)
		return report(RUMOR_DENIED,
			"a follower of %s accepts only signed releases; use --sign%s",
			name,
			baseline->control.serial != 0
				? " and --force, which starts a new history"
				: "");
	return RUMOR_OK;
}

/* Returns NULL if the document is genuine and the newest, or else the reason; free()
 * it. */
static char *
judge(struct baseline *baseline, json_t *document, uint64_t serial_witnessed,
	bool *ret_is_other_signer)
{
	struct control_value *control = &baseline->control;
	const char *malformed =
		control_value_parse(document, baseline->repository->name, control);

	if (malformed != NULL)
		return mem_copy_string(malformed);

	char *error = signer_verify(baseline->signer, control);

	if (error != NULL && !signer_was_valid(baseline->signer, control)) {
		*ret_is_other_signer = control_value_signature(control) != NULL;
		control_value_fini(control);
		return error;
	}
	baseline->expiry = error;
	return serial_witnessed > control->serial || take_evidence(baseline)
		       ? mem_copy_string("a follower has seen a newer one")
		       : NULL;
}

/* Reports that the value in the store is not trusted, and what works instead. */
static enum rumor_result
distrust(const struct baseline *baseline, const char *error, bool is_other_signer,
	bool may_replace)
{
	const char *name = baseline->repository->name;
	bool has_stable = sha256_is_set(&baseline->control.stable);
	const char *colleague =
		baseline->signer->allowed != NULL
			? "if a colleague signed it, allow their key in the file; "
			: "if a colleague signed it, use --allowed-signers; ";

	if (may_replace)
		return report(RUMOR_OK,
			"warning: not using the control value of %s: %s; %s", name,
			error,
			has_stable ? "using the last one that a follower accepted"
				   : "the stable release is unknown");
	return report(RUMOR_DENIED, "the control value of %s is not trusted: %s; %s%s",
		name, error, is_other_signer ? colleague : "",
		has_stable ? "to continue from the last one that a follower accepted, "
			     "use --force with push, rollback or abort"
			   : "to replace it, which can lose the history, use --force "
			     "with push");
}

static enum rumor_result
check_expiry(struct baseline *baseline)
{
	const char *name = baseline->repository->name;

	if (!baseline->is_forced)
		return report(RUMOR_DENIED,
			"the control value of %s is no longer trusted: %s; to sign it "
			"again and keep the history, use --force with push, rollback "
			"or abort",
			name, baseline->expiry);
	baseline->is_recovered = true;
	return report(RUMOR_OK,
		"warning: the control value of %s is no longer trusted: %s; using it, "
		"since it was valid at the time of its serial",
		name, baseline->expiry);
}

enum rumor_result
baseline_load(struct baseline *baseline)
{
	/* Before the read, or another pusher's step would look like a replay. */
	uint64_t serial_witnessed = highest_serial(baseline, true);
	json_auto_t *document = NULL;
	enum rumor_result result =
		repository_get_latest_control(baseline->repository, &document);
	bool is_missing = result == RUMOR_NEGATIVE;

	if (result != RUMOR_OK && !is_missing)
		return result;

	bool is_signed = json_object_get(document, "signature") != NULL;
	bool is_other_signer = false;
	char *error = is_missing ? NULL
				 : judge(baseline, document, serial_witnessed,
					   &is_other_signer);

	/* Also without --force, since the advice depends on what can be recovered. */
	if (is_missing || error != NULL)
		recover(baseline);
	if (is_missing && (baseline->control.serial != 0 || serial_witnessed != 0))
		error = mem_copy_string("it has been deleted");
	baseline->serial_seen = highest_serial(baseline, false);
	result = check_key(baseline, is_signed);

	bool may_restore = is_missing && baseline->is_push && baseline->expiry == NULL;

	if (result == RUMOR_OK && error != NULL)
		result = distrust(baseline, error, is_other_signer,
			baseline->is_forced || may_restore);
	if (result == RUMOR_OK && baseline->expiry != NULL)
		result = check_expiry(baseline);
	/* A forced push renews or removes the signature, even of the same files. */
	if (baseline->is_push && baseline->is_forced)
		baseline->is_recovered |=
			baseline->signer->key != NULL ||
			(is_signed && !has_verifying_follower(baseline));
	free(baseline->expiry);
	baseline->expiry = NULL;
	free(error);
	return result;
}
