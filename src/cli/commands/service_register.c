/* SPDX-License-Identifier: MIT */
#include "base/address.h"
#include "base/now.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/service.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/health.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "cli/service/registration.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/instance.h"
#include "os/option.h"

/* A daemon that hangs delays checks and signals by at most this time. */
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
	bool is_listed;   /* as intended by the last update */
	bool is_outdated; /* another update is needed, */
	uint64_t next_ms; /* but not before this time */
	bool is_refused;
};

static void
on_member(void *context, const struct rumor_change *change)
{
	struct registrar *registrar = context;

	if (change->kind == RUMOR_SET && field_is_true(change->object, "self")) {
		registration_set_node(&registrar->registration, change->object);
		registrar->is_outdated = true;
	}
}

/* Makes the entry agree with the health of the instance. */
static void
update_entry(struct registrar *registrar)
{
	bool is_listed = registrar->health.is_healthy;

	registrar->is_outdated |= registrar->supervisor.loop.is_lost;
	registrar->supervisor.loop.is_lost = false;
	if (is_listed == registrar->is_listed &&
		(!registrar->is_outdated || loop_now() < registrar->next_ms))
		return;

	enum rumor_result result =
		registration_update(&registrar->registration, is_listed);
	bool is_refused = result == RUMOR_DENIED || result == RUMOR_REFUSED ||
			  result == RUMOR_INVALID || result == RUMOR_TIMEOUT;

	if (is_refused && !registrar->is_refused)
		report_failure(registrar->invocation, result,
			"cannot update the entry; retrying");
	else if (result == RUMOR_OK && registrar->is_refused)
		report(RUMOR_OK, "the entry is current again");
	registrar->is_refused =
		is_refused || (registrar->is_refused && result != RUMOR_OK);
	registrar->is_listed = is_listed;
	registrar->is_outdated = result != RUMOR_OK;
	registrar->next_ms = loop_now() + (is_refused ? REFUSED_PAUSE_MS : PAUSE_MS);
}

static void
drain(struct registrar *registrar)
{
	health_stop(&registrar->health);
	update_entry(registrar);
}

static uint64_t
advance(void *context)
{
	struct registrar *registrar = context;

	if (registrar->supervisor.loop.child.is_ending)
		health_stop(&registrar->health);
	health_advance(&registrar->health);
	update_entry(registrar);
	return earlier_ms(registrar->health.due_ms,
		registrar->is_outdated ? registrar->next_ms : 0);
}

static void
on_program_exit(void *context, int status)
{
	struct registrar *registrar = context;

	supervisor_stop(&registrar->supervisor, (enum rumor_result)status);
}

static void
on_check(void *context, int status)
{
	struct registrar *registrar = context;

	health_take_result(&registrar->health, status);
}

static void
on_signal(void *context)
{
	struct registrar *registrar = context;
	const struct loop *loop = &registrar->supervisor.loop;

	if (registrar->invocation->command_line == NULL)
		supervisor_stop(&registrar->supervisor, RUMOR_OK);
	else if (loop_is_shutdown(loop))
		drain(registrar);
	loop_pass_signal(loop);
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

	drain(registrar);
	loop_pass_shutdown(&supervisor->loop);
	return result;
}

static enum rumor_result
start(struct registrar *registrar, const struct health_settings *settings)
{
	struct invocation *invocation = registrar->invocation;
	/* Until it has synced, a node may only guess its address. */
	const struct rumor_watch watch = {.members = true,
		.handler = on_member,
		.synced_only = true,
		.no_hold = true};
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

static enum rumor_result
check_arguments(
	const struct invocation *invocation, char ret_address[ADDRESS_TEXT_SIZE])
{
	const char *address = invocation_option(invocation, "address");

	if (invocation_number(invocation, "port", 0) > UINT16_MAX)
		return report_usage(
			invocation, "--port: expected a number from 1 to 65535");
	if (address != NULL && !instance_parse_address(address, ret_address)) {
		return report_usage(invocation,
			"--address: \"%s\" is not the IP address of a host, without "
			"brackets or port",
			address);
	}
	return service_check_arguments(invocation);
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		advance, on_program_exit, on_check, on_signal};
	struct registrar registrar = {
		.invocation = invocation,
		.supervisor = {invocation, &hooks, .context = &registrar},
	};
	char address[ADDRESS_TEXT_SIZE] = "";
	enum rumor_result result = check_arguments(invocation, address);
	struct health_settings settings;

	if (result == RUMOR_OK)
		result = health_read_options(
			invocation, invocation->operands[0], &settings);
	if (result == RUMOR_OK)
		result = supervisor_connect(
			&registrar.supervisor, invocation->timeout_ms);
	if (result != RUMOR_OK)
		return result;
	registration_init(&registrar.registration, invocation->rumor,
		invocation->operands[0], address[0] != '\0' ? address : NULL,
		invocation->params);
	result = start(&registrar, &settings);
	if (result == RUMOR_OK)
		result = serve(&registrar);
	registration_fini(&registrar.registration);
	supervisor_fini(&registrar.supervisor);
	return result;
}

static const struct option_entry options[] = {
	{"port", "N", "the port of the instance; required", .param = "port",
		.kind = OPTION_COUNT, .needed = "--port is required"},
	{.name = "address",
		.argument = "IP",
		.summary = "its address (default: that of this node)"},
	{"tag", "TAG", "add a tag; can be repeated", .param = "tags", .is_list = true},
	{.name = "check",
		.argument = "COMMAND",
		.summary = "list it only while this command succeeds"},
	OPTIONS_OF_CHECK,
	OPTION_KILL_TIMEOUT,
	{0},
};

const struct command command_service_register = {
	.name = "service register",
	.operands = "SERVICE [-- PROGRAM...]",
	.summary = "list an instance while it is healthy",
	.text = "The instance is listed while PROGRAM runs and the check passes, and "
		"PROGRAM's exit status is returned. Without PROGRAM, the command runs "
		"until it receives a signal. The entry returns after a daemon restart "
		"or a delete.",
	.options = options,
	.run = run,
};
