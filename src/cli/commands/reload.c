/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/printable.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/credential.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"

/* Writes mistakes and warnings as they are, "file:line: reason", which editors read. */
static void
write_messages(const json_t *messages)
{
	size_t i;
	json_t *message;

	json_array_foreach(messages, i, message)
	{
		/* Unlike report(), this does not double the backslash of an escape. */
		char *printable = printable_string(json_string_value(message));

		fprintf(stderr, "%s\n", printable);
		free(printable);
	}
}

static void
write_change(const char *key, const char *before, const char *after)
{
	output_line("%s: %s -> %s", key, before[0] != '\0' ? before : "\"\"",
		after[0] != '\0' ? after : "\"\"");
}

static void
write_changes(const json_t *changes, const char *version_before, const char *version)
{
	size_t i;
	json_t *change;

	if (strcmp(version_before, version) != 0)
		write_change("rumord", version_before, version);
	else if (json_array_size(changes) == 0)
		report_note("the configuration has not changed");
	json_array_foreach(changes, i, change)
	{
		write_change(field_text(change, "key"), field_text(change, "before"),
			field_text(change, "after"));
	}
}

/* Returns where the daemon will listen if that changes, or NULL. */
static const char *
new_socket(const json_t *changes)
{
	size_t i;
	json_t *change;

	json_array_foreach(changes, i, change)
	{
		if (strcmp(field_text(change, "key"), "control.socket") == 0)
			return field_text(change, "after");
	}
	return NULL;
}

/* Returns what a daemon there says of itself, or NULL if it is the start `before`, or
 * there is none. Its socket stays open in a reload, or its file goes first: so when it
 * is refused, the daemon has ended. */
static json_t *
ask_for_start(const char *path, const json_t *before, bool *ret_is_refused)
{
	struct rumor *rumor;
	json_t *info = NULL;
	enum rumor_result result = rumor_open(path, RUMOR_TIMEOUT_MS, &rumor);

	*ret_is_refused = result == RUMOR_UNREACHABLE && errno == ECONNREFUSED;
	if (result != RUMOR_OK)
		return NULL;
	if (rumor_call(rumor, "server.info", NULL, &info) == RUMOR_OK &&
		strcmp(field_text(info, "started"), field_text(before, "started")) ==
			0) {
		json_decref(info);
		info = NULL;
	}
	rumor_close(rumor);
	return info;
}

/* Waits until the daemon has started again. It listens at the old socket if it could
 * not take over the change. */
static enum rumor_result
await_start(const struct invocation *invocation, const json_t *before,
	const json_t *changes, json_t **ret_info)
{
	const char *path = new_socket(changes);
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	bool is_refused;

	do {
		json_t *info =
			path != NULL ? ask_for_start(path, before, &is_refused) : NULL;

		if (info == NULL)
			info = ask_for_start(invocation_option(invocation, "socket"),
				before, &is_refused);
		if (info != NULL) {
			*ret_info = info;
			return RUMOR_OK;
		}
		/* systemd starts it again only when this command has ended. */
		if (is_refused)
			return report(RUMOR_UNREACHABLE, "rumord exited; see its log");
	} while (daemon_pause(until_ms));
	return report(RUMOR_TIMEOUT,
		"rumord is not responding after the reload; see its log");
}

/* Shows what has changed once the daemon runs with it. */
static enum rumor_result
show(struct invocation *invocation, const json_t *before, const json_t *answer)
{
	const json_t *changes = json_object_get(answer, "changes");
	json_auto_t *after = nullptr;
	enum rumor_result result = await_start(invocation, before, changes, &after);

	if (result != RUMOR_OK)
		return result;
	if (field_is_true(after, "reload_failed"))
		return report(RUMOR_INVALID,
			"reload failed; rumord reverted to its previous "
			"binary and configuration (see its log)");
	if (invocation_has(invocation, "json"))
		output_json(answer);
	else
		write_changes(changes, field_text(before, "version"),
			field_text(after, "version"));
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_auto_t *before = nullptr;
	json_auto_t *answer = nullptr;
	enum rumor_result result = daemon_ask(invocation, "server.info", NULL, &before);

	if (result == RUMOR_OK)
		result = credential_check(before);
	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.reload", NULL, &answer);
	if (result != RUMOR_OK)
		return result;
	write_messages(json_object_get(answer, "messages"));
	if (!field_is_true(answer, "taken"))
		return RUMOR_INVALID;
	return show(invocation, before, answer);
}

const struct command command_reload = {
	.name = "reload",
	.operands = "",
	.summary = "reload the daemon's configuration",
	.examples = "rumor reload",
	.text = "Waits for the reload to complete and prints the changed settings. "
		"After an upgrade, it also starts the new binary. Configuration errors "
		"are printed with file and line; the daemon then keeps its previous "
		"configuration, and the exit status is 2. Other hosts do not notice "
		"the reload if the daemon loads its state within a second; otherwise "
		"they may declare this node dead until it is back.",
	.options = only_json,
	.timeout_ms = 30000,
	.run = run,
};
