/* SPDX-License-Identifier: MIT */
#include "service/register/registrar.h"

#include <stdio.h>

#include "base/now.h"
#include "base/units.h"
#include "cli/args/report.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/health.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "format/field.h"
#include "service/register/maintenance.h"
#include "service/register/registration.h"
#include "service/register/status_key.h"

/* A daemon that hangs delays checks and signals by at most this time for each call. */
#define CALL_TIMEOUT_MS 1000

/* Between two writes, so that a client which keeps deleting the entry causes no storm.
 */
#define PAUSE_MS 100
#define REFUSED_PAUSE_MS 1000

struct registrar {
	struct invocation *invocation;
	struct supervisor supervisor;
	struct health health;
	struct registration registration;
	struct status_key status;
	struct maintenance maintenance;
	bool needs_watch;   /* of the maintenance keys */
	bool is_disabled;   /* as last reported */
	bool lacks_address; /* likewise */

	bool is_listed;   /* as intended by the last update */
	bool is_outdated; /* another update is needed, */
	uint64_t next_ms; /* but not before this time */
	bool is_refused;
	uint64_t removed_ms; /* when `is_listed` last became false; 0 = never */

	bool is_stopping;    /* on request, or because the program has succeeded */
	uint64_t drained_ms; /* when to act on `signal`; 0 unless it is draining */
	int signal;
	bool is_group_wide;
	char ending[sizeof("the program exited with status -2147483648")];
};

/* --- the keys --- */

static void
on_member(void *context, const struct rumor_change *change)
{
	struct registrar *registrar = context;
	bool is_self =
		change->kind == RUMOR_SET && field_is_true(change->object, "self");

	if (change->kind == RUMOR_SET)
		registration_note_member(&registrar->registration, change->object);
	if (is_self || change->kind == RUMOR_READY) {
		registrar->needs_watch = true;
		registrar->is_outdated = true;
		status_key_hurry(&registrar->status);
	}
}

static bool
is_synced(const struct registrar *registrar)
{
	return registrar->registration.node != NULL &&
	       rumor_watch_status(registrar->invocation->rumor,
		       registrar->supervisor.watch_id) != RUMOR_WATCH_WAITING;
}

static void
note_maintenance(struct registrar *registrar)
{
	const char *reason = maintenance_reason(&registrar->maintenance);
	const char *name = registrar->registration.name;

	if (reason != NULL && !registrar->is_disabled)
		report_note("%s is disabled%s%s", name, reason[0] != '\0' ? ": " : "",
			reason);
	else if (reason == NULL && registrar->is_disabled)
		report_note("%s is enabled", name);
	registrar->is_disabled = reason != NULL;
}

static void
note_address(struct registrar *registrar)
{
	const struct registration *registration = &registrar->registration;
	bool lacks_address =
		registration->node != NULL && !registration_has_address(registration);

	if (lacks_address && !registrar->lacks_address)
		report_note(
			"not listing %s while this node has only a loopback address; "
			"see --address",
			registration->name);
	registrar->lacks_address = lacks_address;
}

static void
note_update(struct registrar *registrar, enum rumor_result result)
{
	bool is_refused = result == RUMOR_DENIED || result == RUMOR_REFUSED ||
			  result == RUMOR_INVALID || result == RUMOR_TIMEOUT;

	if (is_refused && !registrar->is_refused)
		report_note_failure(registrar->invocation, result,
			"cannot update the entry; retrying");
	else if (result == RUMOR_OK && registrar->is_refused)
		report_note("the entry is current again");
	registrar->is_refused =
		is_refused || (registrar->is_refused && result != RUMOR_OK);
	registrar->is_outdated = result != RUMOR_OK;
	registrar->next_ms = loop_now() + (is_refused ? REFUSED_PAUSE_MS : PAUSE_MS);
}

static bool
should_list(const struct registrar *registrar)
{
	return registrar->health.is_healthy &&
	       registration_has_address(&registrar->registration) &&
	       maintenance_reason(&registrar->maintenance) == NULL;
}

/* An entry is created only once the maintenance keys are known, since the instance may
 * have been disabled while the daemon was down. RUMOR_READY then causes an update. */
static void
update_entry(struct registrar *registrar)
{
	enum rumor_result result = RUMOR_OK;

	registrar->is_outdated |= registrar->supervisor.loop.is_lost;
	registrar->supervisor.loop.is_lost = false;
	if (should_list(registrar) == registrar->is_listed &&
		(!registrar->is_outdated || loop_now() < registrar->next_ms))
		return;
	if (registrar->needs_watch && is_synced(registrar) && !registrar->is_stopping) {
		result = maintenance_watch(&registrar->maintenance);
		registrar->needs_watch = result != RUMOR_OK;
	}

	bool is_listed = should_list(registrar);

	if (result == RUMOR_OK || !is_listed) {
		enum rumor_result written =
			registration_update(&registrar->registration, is_listed,
				is_synced(registrar) && !registrar->needs_watch);

		result = written != RUMOR_OK ? written : result;
	}
	note_update(registrar, result);
	if (registrar->is_listed && !is_listed)
		registrar->removed_ms = loop_now();
	registrar->is_listed = is_listed;
}

static const char *
describe_health(const struct registrar *registrar)
{
	if (registrar->ending[0] != '\0')
		return registrar->ending;
	if (registrar->health.is_healthy)
		return "";
	return registrar->health.failure[0] != '\0' ? registrar->health.failure
						    : "its check has yet to pass";
}

/* Returns when the status key is due again, or 0. It has to wait for the entry, which
 * matters more if the daemon is slow or limits the rate of writes. */
static uint64_t
update_status(struct registrar *registrar)
{
	if (registrar->is_stopping || registrar->is_refused || !is_synced(registrar) ||
		!registration_has_address(&registrar->registration))
		return 0;
	status_key_update(&registrar->status, &registrar->registration,
		describe_health(registrar));
	return registrar->status.due_ms;
}

/* --- stopping --- */

static void
begin_stop(struct registrar *registrar)
{
	registrar->is_stopping = true;
	health_stop(&registrar->health);
	update_entry(registrar);
	/* After a failure, finish() tries again and warns. */
	if (!registrar->is_refused)
		(void)status_key_delete(
			&registrar->status, registrar->invocation->rumor);
}

static void
end_drain(struct registrar *registrar)
{
	struct loop *loop = &registrar->supervisor.loop;

	registrar->drained_ms = 0;
	loop->signal = registrar->signal;
	loop->is_group_wide = registrar->is_group_wide;
	if (registrar->invocation->command_line == NULL)
		supervisor_stop(&registrar->supervisor, RUMOR_OK);
	loop_pass_signal(loop);
}

/* The time counts from the removal of the entry, which may be long ago. */
static void
begin_drain(struct registrar *registrar)
{
	uint64_t until_ms = registrar->removed_ms +
			    invocation_number(registrar->invocation, "drain_ms", 0);
	uint64_t now_ms = loop_now();
	char text[UNITS_TEXT_SIZE];

	if (registrar->removed_ms == 0 || until_ms <= now_ms) {
		end_drain(registrar);
		return;
	}
	registrar->drained_ms = until_ms;
	report_note("draining %s for %s", registrar->registration.name,
		units_round_duration(until_ms - now_ms, text));
}

static void
on_signal(void *context)
{
	struct registrar *registrar = context;
	const struct loop *loop = &registrar->supervisor.loop;

	if (registrar->invocation->command_line != NULL && !loop_is_shutdown(loop)) {
		loop_pass_signal(loop);
		return;
	}
	registrar->signal = loop->signal;
	registrar->is_group_wide = loop->is_group_wide;
	if (registrar->is_stopping) {
		end_drain(registrar);
	} else {
		begin_stop(registrar);
		begin_drain(registrar);
	}
}

static void
on_program_exit(void *context, int status)
{
	struct registrar *registrar = context;

	registrar->is_stopping |= status == 0;
	snprintf(registrar->ending, sizeof(registrar->ending),
		"the program exited with status %d", status);
	supervisor_stop(&registrar->supervisor, (enum rumor_result)status);
}

static void
finish(struct registrar *registrar)
{
	struct rumor *rumor = registrar->invocation->rumor;

	health_stop(&registrar->health);
	update_entry(registrar);
	update_status(registrar);
	if (registrar->is_stopping &&
		status_key_delete(&registrar->status, rumor) != RUMOR_OK)
		report_note(
			"warning: the instance stays registered until %s is deleted or "
			"expires: %s",
			registrar->status.key, rumor_error_text(rumor));
}

/* --- running --- */

static uint64_t
advance(void *context)
{
	struct registrar *registrar = context;

	if (registrar->supervisor.loop.child.is_ending) {
		snprintf(registrar->ending, sizeof(registrar->ending),
			"the program has exited");
		health_stop(&registrar->health);
	}
	health_advance(&registrar->health);
	update_entry(registrar);
	note_maintenance(registrar);
	note_address(registrar);
	if (registrar->drained_ms != 0 && loop_now() >= registrar->drained_ms)
		end_drain(registrar);

	uint64_t due_ms = earlier_ms(update_status(registrar), registrar->drained_ms);

	return earlier_ms(earlier_ms(due_ms, registrar->health.due_ms),
		registrar->is_outdated ? registrar->next_ms : 0);
}

static void
on_check(void *context, int status)
{
	struct registrar *registrar = context;

	health_take_result(&registrar->health, status);
}

/* Returns the exit status. */
static enum rumor_result
serve(struct registrar *registrar)
{
	struct supervisor *supervisor = &registrar->supervisor;

	if (registrar->invocation->command_line != NULL)
		supervisor_start_server(supervisor, NULL);
	else
		loop_catch_signals(&supervisor->loop);
	report_without_blocking();

	enum rumor_result result = supervisor_run(supervisor);

	finish(registrar);
	loop_pass_shutdown(&supervisor->loop);
	return result;
}

static enum rumor_result
start(struct registrar *registrar, const struct health_settings *settings)
{
	struct invocation *invocation = registrar->invocation;
	/* Until it has synced, a node may only guess its address. */
	const struct rumor_watch watch = {
		.members = true, .handler = on_member, .no_hold = true};
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	enum rumor_result result =
		health_init(&registrar->health, &registrar->supervisor.loop, settings);

	if (result != RUMOR_OK)
		return result;
	do
		result = registration_check_access(&registrar->registration);
	while (result == RUMOR_UNREACHABLE && daemon_pause(until_ms));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, "cannot register");
	result = supervisor_watch(&registrar->supervisor, watch);
	rumor_set_timeout(invocation->rumor, CALL_TIMEOUT_MS);
	return result;
}

enum rumor_result
registrar_run(struct invocation *invocation, const char *address)
{
	static const struct supervisor_hooks hooks = {
		advance, on_program_exit, on_check, on_signal};
	struct registrar registrar = {
		.invocation = invocation,
		.supervisor = {invocation, &hooks, .context = &registrar},
		.maintenance = {.registration = &registrar.registration,
			.status = &registrar.status},
	};
	struct health_settings settings;
	enum rumor_result result =
		health_read_options(invocation, invocation->operands[0], &settings);

	settings.publishes_output = invocation_has(invocation, "publish-output");
	if (result == RUMOR_OK)
		result = supervisor_connect(
			&registrar.supervisor, invocation->timeout_ms);
	if (result != RUMOR_OK)
		return result;
	registration_init(&registrar.registration, invocation->rumor,
		invocation->operands[0], address, invocation->params);
	result = start(&registrar, &settings);
	if (result == RUMOR_OK)
		result = serve(&registrar);
	maintenance_fini(&registrar.maintenance);
	status_key_fini(&registrar.status);
	registration_fini(&registrar.registration);
	supervisor_fini(&registrar.supervisor);
	return result;
}
