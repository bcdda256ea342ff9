/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "base/mem.h"
#include "base/now.h"
#include "cli/apply/applier.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"
#include "os/service.h"
#include "release/bundle/repository.h"
#include "release/bundle/signature.h"
#include "release/commands/release.h"
#include "release/follow/follower_state.h"
#include "release/follow/installer.h"
#include "release/follow/presence.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"

/* After a failed request, or after somebody has overwritten the presence key. */
#define RETRY_MS 1000

/* A rejected signature is checked again, since the file of signers may have changed. */
#define RECHECK_MS 10000

#define ANNOUNCE_MS (UINT64_C(24) * 3600 * 1000)

/* Asks for an exit status that tells a failure on this host from an invalid setting. */
#define TEMPFAIL_VARIABLE "RUMOR_TEMPFAIL"

struct release_follower {
	struct invocation *invocation;
	struct signer signer;
	struct repository repository;
	struct installer installer;
	struct presence presence;
	struct supervisor supervisor;

	/* When each is due, by loop_now(); 0 for never. */
	uint64_t announce_ms;
	uint64_t read_ms;
	bool has_read;       /* the control value, at least once */
	bool has_complained; /* about a request that is being retried */

	char *rejection; /* why the store's control value is not accepted, or NULL */
	uint64_t rejected_serial;
};

static void
on_change(void *context, const struct rumor_change *change)
{
	struct release_follower *follower = context;

	if (change->kind != RUMOR_READY && change->key[0] == '@') {
		/* Somebody may have deleted this follower's report. */
		follower->supervisor.loop.is_lost |= change->kind == RUMOR_GONE;
		return;
	}
	follower->read_ms = loop_now();
	if (change->kind == RUMOR_READY)
		follower->announce_ms = loop_now();
}

/* --- the control value --- */

/* Returns NULL if the value may replace the accepted one, or the reason; free() it. */
static char *
judge(const struct release_follower *follower, const struct control_value *value)
{
	const struct control_value *accepted = &follower->installer.state.control;
	char *error = signer_verify(&follower->signer, value);

	/* Without signatures anybody could block all later releases with one serial. */
	if (error != NULL ||
		(!signer_verifies(&follower->signer) &&
			!serial_is_plausible(accepted->serial, clock_wall_ms())))
		return error;
	if (value->serial < accepted->serial)
		return mem_format("its serial %" PRIu64 " is lower than %" PRIu64
				  ", which this host has seen",
			value->serial, accepted->serial);
	if (value->serial == accepted->serial && !control_value_equal(value, accepted))
		return mem_copy_string(
			"this host has seen another one with the same serial");
	return NULL;
}

/* Returns why the document is rejected, or NULL; free() it. */
static char *
consider(struct release_follower *follower, json_t *document)
{
	struct control_value value;

	if (json_equal(document, follower->installer.state.control.document))
		return NULL;

	const char *malformed =
		control_value_parse(document, follower->repository.name, &value);

	if (malformed != NULL)
		return mem_copy_string(malformed);

	char *error = judge(follower, &value);

	if (error != NULL) {
		follower->rejected_serial = value.serial;
		follower->read_ms = loop_now() + RECHECK_MS;
	} else if (value.serial != follower->installer.state.control.serial ||
		   !control_value_equal(&value, &follower->installer.state.control)) {
		installer_accept(&follower->installer, &value,
			follower->presence.node != NULL ? follower->presence.node : "");
	}
	control_value_fini(&value);
	return error;
}

static enum rumor_result
read_control(struct release_follower *follower)
{
	json_auto_t *document = NULL;
	enum rumor_result result =
		repository_get_control(&follower->repository, &document);
	char *error = NULL;

	follower->read_ms = 0;
	if (result != RUMOR_OK && result != RUMOR_NEGATIVE) {
		follower->read_ms = loop_now() + RETRY_MS;
		return result;
	}
	follower->has_read = true;
	follower->rejected_serial = 0;
	if (result == RUMOR_OK)
		error = consider(follower, document);
	else if (follower->installer.state.control.serial != 0)
		error = mem_copy_string("it is missing");
	free(follower->rejection);
	follower->rejection =
		error != NULL ? mem_format("ignoring the control value: %s", error)
			      : NULL;
	free(error);
	return RUMOR_OK;
}

/* A value that was accepted without --allowed-signers may be forged. */
static void
verify_stored(struct release_follower *follower)
{
	struct follower_state *state = &follower->installer.state;

	if (state->control.serial == 0 || state->is_verified ||
		!signer_verifies(&follower->signer))
		return;

	char *error = signer_verify(&follower->signer, &state->control);

	state->is_verified = error == NULL;
	follower->installer.is_unsaved = true;
	if (error != NULL) {
		control_value_fini(&state->control);
		follower_state_set_failure(state, NULL, NULL);
	}
	free(error);
}

/* --- reporting --- */

static void
update_report(struct release_follower *follower)
{
	struct follower_report current = installer_report(&follower->installer);
	struct presence *presence = &follower->presence;
	/* A pusher waits for each serial of the admitted hosts. */
	bool can_wait = current.outcome == FOLLOWER_OK && presence->node != NULL &&
			!control_value_admits(
				&follower->installer.state.control, presence->node);
	json_auto_t *former = json_incref(presence->fact);

	if (follower->rejection != NULL) {
		current.outcome = FOLLOWER_REJECTED;
		current.stage = NULL;
		current.output = follower->rejection;
		current.rejected = follower->rejected_serial;
	}
	if (presence_set_report(presence, current, can_wait) &&
		invocation_has(follower->invocation, "json")) {
		output_json(presence->fact);
		output_flush();
	}

	bool is_news = false;

	for (const char *const *field =
			(const char *const[]){"outcome", "hash", "output", NULL};
		*field != NULL; field++)
		is_news |= strcmp(field_text(former, *field),
				   field_text(presence->fact, *field)) != 0;
	/* The applier has reported the failures of programs and files. */
	if (is_news && current.outcome == FOLLOWER_OK)
		report_note("%s: running " SHA256_SHORT, presence->name,
			current.digest.hex);
	else if (is_news && (current.outcome != FOLLOWER_FAILED ||
				    strcmp(current.stage, "bundle") == 0))
		report_note("%s: %s", presence->name, current.output);
}

/* --- the loop --- */

static bool
is_due(uint64_t time_ms)
{
	return time_ms != 0 && time_ms <= loop_now();
}

/* Returns an error only if retrying will not help. */
static enum rumor_result
note_result(struct release_follower *follower, enum rumor_result result)
{
	if (result == RUMOR_OK) {
		follower->has_complained = false;
		return RUMOR_OK;
	}
	follower->announce_ms = loop_now() + RETRY_MS;
	/* The loop says when the daemon is away. */
	if (result == RUMOR_DENIED ||
		(result != RUMOR_UNREACHABLE && !follower->has_complained))
		report_note_failure(
			follower->invocation, result, "cannot report to the cluster");
	follower->has_complained = result != RUMOR_UNREACHABLE;
	return result == RUMOR_DENIED ? result : RUMOR_OK;
}

static enum rumor_result
work(struct release_follower *follower)
{
	struct installer *installer = &follower->installer;
	struct presence *presence = &follower->presence;
	bool has_work = installer_repair(installer) || is_due(installer->alarm_ms) ||
			is_due(installer->copy_ms);

	if (follower->supervisor.loop.is_lost &&
		follower->announce_ms > loop_now() + RETRY_MS)
		follower->announce_ms = loop_now() + RETRY_MS;
	follower->supervisor.loop.is_lost = false;
	if (is_due(follower->announce_ms)) {
		follower->announce_ms = loop_now() + ANNOUNCE_MS;

		enum rumor_result result =
			note_result(follower, presence_announce(presence));

		if (result != RUMOR_OK)
			return result;
		has_work = true;
	}
	if (is_due(follower->read_ms))
		has_work |= read_control(follower) == RUMOR_OK;
	if (has_work && follower->has_read && presence->node != NULL) {
		installer_advance(installer, presence->node);
		update_report(follower);
	}
	return is_due(presence->publish_ms)
		       ? note_result(follower, presence_publish(presence))
		       : RUMOR_OK;
}

static uint64_t
advance(void *context)
{
	struct release_follower *follower = context;

	if (!follower->supervisor.has_listed)
		return 0;

	enum rumor_result result = work(follower);
	const uint64_t times[] = {follower->announce_ms, follower->read_ms,
		follower->installer.alarm_ms, follower->installer.copy_ms,
		follower->presence.publish_ms,
		follower->supervisor.loop.is_lost ? loop_now() : 0};
	uint64_t due_ms = applier_scan_ms(follower->installer.applier);

	if (result != RUMOR_OK)
		supervisor_stop(&follower->supervisor, result);
	for (size_t i = 0; i < countof(times); i++)
		due_ms = earlier_ms(due_ms, times[i]);
	return due_ms;
}

/* A watch needs the node's name; it does not expand @self. Reports a failure. */
static enum rumor_result
make_reports_prefix(
	const struct invocation *invocation, const char *name, char **ret_prefix)
{
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	json_auto_t *info = nullptr;
	enum rumor_result result;

	do
		result = rumor_call(invocation->rumor, "server.info", nullptr, &info);
	while (result == RUMOR_UNREACHABLE && daemon_pause(until_ms));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, nullptr);
	*ret_prefix =
		mem_format("@%s/" RELEASE_ROOT "%s/", field_text(info, "node"), name);
	return RUMOR_OK;
}

/* --- --once --- */

/* Returns RUMOR_TIMEOUT, unreported, while the bundle is missing. No pusher knows this
 * follower, so it never takes a candidate. */
static enum rumor_result
install_stable(struct release_follower *follower)
{
	struct installer *installer = &follower->installer;
	const char *name = follower->repository.name;
	enum rumor_result result = read_control(follower);

	if (result != RUMOR_OK)
		return report_failure(follower->invocation, result, NULL);
	if (follower->repository.version == NULL)
		return report(RUMOR_NEGATIVE,
			"no release named %s; list them with rumor release status",
			name);
	if (follower->rejection != NULL)
		return report(RUMOR_DENIED, "%s: %s", name, follower->rejection);
	if (!sha256_is_set(&installer->state.control.stable))
		return report(RUMOR_NEGATIVE, "%s has no stable release", name);
	installer_advance(installer, "");

	enum follower_status outcome = installer_report(installer).outcome;

	if (outcome == FOLLOWER_WAITING)
		return RUMOR_TIMEOUT;
	update_report(follower);
	return outcome == FOLLOWER_OK ? RUMOR_OK : RUMOR_NEGATIVE;
}

static enum rumor_result
run_once(struct release_follower *follower)
{
	struct supervisor *supervisor = &follower->supervisor;
	uint64_t until_ms = loop_now() + daemon_sync_timeout_ms(follower->invocation);
	enum rumor_result result = supervisor_await_listing(
		supervisor, until_ms, follower->invocation->operands[1]);

	if (result != RUMOR_OK)
		return result;
	do
		result = install_stable(follower);
	while (result == RUMOR_TIMEOUT &&
		supervisor_wait(supervisor, until_ms) != EVENT_TIME);
	if (result == RUMOR_TIMEOUT && follower->installer.obstacle != NULL)
		return report(result, "%s: %s", follower->repository.name,
			follower->installer.obstacle);
	return result;
}

/* --- the command --- */

static enum rumor_result
follow_release(struct release_follower *follower)
{
	bool is_once = invocation_has(follower->invocation, "once");
	char *reports = nullptr;
	enum rumor_result result =
		is_once ? RUMOR_OK
			: make_reports_prefix(follower->invocation,
				  follower->repository.name, &reports);

	if (result != RUMOR_OK)
		return result;

	char *key = layout_key(follower->repository.name, "");
	const char *const prefixes[] = {key, reports};
	const struct rumor_watch watch = {
		.prefixes = prefixes,
		.prefix_count = is_once ? 1 : 2,
		.keys_only = true,
		.handler = on_change,
		.no_hold = true, /* deleted keys remove no files */
	};

	loop_catch_signals(&follower->supervisor.loop);
	result = supervisor_watch(&follower->supervisor, watch);
	free(reports);
	free(key);
	if (result != RUMOR_OK)
		return result;
	return is_once ? run_once(follower) : supervisor_run(&follower->supervisor);
}

static enum rumor_result
check_options(const struct invocation *invocation)
{
	enum rumor_result result =
		repository_check_name(invocation, invocation->operands[0]);

	if (result != RUMOR_OK)
		return result;
	if (invocation_has_blank(invocation, "health"))
		return report_usage(invocation, "--health needs a command");
	if (!invocation_has(invocation, "health") &&
		invocation_has(invocation, "settle"))
		return report_usage(invocation, "--settle requires --health");
	/* At boot, a directory service may not know the owner yet. */
	return applier_check_options(invocation, false);
}

/* Prepares all that needs no daemon. Reports a failure. */
static enum rumor_result
prepare(struct release_follower *follower)
{
	bool is_retried = getenv(TEMPFAIL_VARIABLE) != NULL;

	unsetenv(TEMPFAIL_VARIABLE);

	enum rumor_result result = signer_init(&follower->signer, NULL,
		invocation_option(follower->invocation, "allowed-signers"));

	if (result == RUMOR_OK)
		result = installer_init(&follower->installer, &follower->repository,
			&follower->supervisor);
	if (result != RUMOR_INVALID || !is_retried)
		return result;
	// NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): an exit status
	return (enum rumor_result)EX_TEMPFAIL;
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {.advance = advance};
	const char *name = invocation->operands[0];
	struct release_follower follower = {
		.invocation = invocation,
		.repository = {.invocation = invocation, .name = name},
		.supervisor = {invocation, &hooks, .context = &follower},
	};
	enum rumor_result result = check_options(invocation);

	if (result == RUMOR_OK)
		result = prepare(&follower);
	/* The files are whole, so at boot the service need not wait for the cluster. */
	if (result == RUMOR_OK && !invocation_has(invocation, "once"))
		service_ready("following");
	if (result == RUMOR_OK)
		result = supervisor_connect(
			&follower.supervisor, invocation->timeout_ms);
	if (result == RUMOR_OK) {
		verify_stored(&follower);
		presence_init(
			&follower.presence, invocation, name, invocation->operands[1]);
		result = follow_release(&follower);
	}
	supervisor_fini(&follower.supervisor);
	presence_fini(&follower.presence);
	installer_fini(&follower.installer);
	repository_fini(&follower.repository);
	signer_fini(&follower.signer);
	free(follower.rejection);
	return result;
}

static const struct option_entry options[] = {
	APPLIER_OPTIONS,
	{.name = "health",
		.argument = "COMMAND",
		.summary = "fail if this shell command fails after the reload",
		.is_repeatable = true},
	{"settle", "TIME", "wait before the health check (1s)", .param = "settle_ms",
		.kind = OPTION_PAUSE},
	{.name = "outside-links", .summary = "accept symbolic links with any target"},
	{.name = "once", .summary = "install the stable release and exit"},
	OPTION_ALLOWED_SIGNERS,
	OPTION_JSON,
	{0},
};

const struct command command_release_follow = {
	.name = "release follow",
	.operands = "RELEASE DIRECTORY [-- PROGRAM...]",
	.summary = "keep a directory at this host's release",
	.examples = "rumor release follow site /etc/site -- systemctl reload site",
	.text = "Installs each release for this host as a whole, runs --check, then "
		"PROGRAM "
		"to reload the service, then --health, and reports the outcome to the "
		"cluster. Other files in DIRECTORY are left alone. Runs until it is "
		"stopped, unless --once is given.",
	.options = options,
	.run = run,
};
