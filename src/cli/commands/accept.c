/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/text.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/input.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/invitation_text.h"
#include "os/option.h"

/* More restarts than this mean that the daemon does not keep what it accepts. */
#define RESTART_COUNT_MAX 3

/* --- reporting --- */

static enum rumor_result
tell_joined(struct invocation *invocation, const json_t *summary)
{
	json_auto_t *status = nullptr;
	enum rumor_result result;

	if (invocation_has(invocation, "json")) {
		output_json(summary);
		return RUMOR_OK;
	}
	result = daemon_ask(invocation, "cluster.status", NULL, &status);
	if (result != RUMOR_OK)
		return result;
	output_line("joined %s: %" PRIu64 " members",
		field_text(json_object_get(status, "node"), "cluster"),
		field_count(json_object_get(status, "members"), "alive"));
	return RUMOR_OK;
}

static void
report_keys(const json_t *import, const char *outcome, const char *label)
{
	const json_t *group = json_object_get(import, outcome);
	const json_t *keys = json_object_get(group, "keys");
	uint64_t count = field_count(group, "count");

	for (size_t i = 0; i < json_array_size(keys); i++)
		report_note(
			"%s: %s", label, json_string_value(json_array_get(keys, i)));
	if (count > json_array_size(keys))
		report_note("%s: %" PRIu64 " more keys", label,
			count - json_array_size(keys));
}

static void
report_import(const json_t *import)
{
	report_keys(import, "added", "added");
	report_keys(import, "kept", "not added because the cluster has another value");
	report_keys(import, "deleted", "not added because the cluster deleted it");
	report_keys(import, "failed", "failed to add");
}

static void
report_saved(const json_t *answer)
{
	if (json_object_get(answer, "dump") == NULL)
		return;
	report_note("saved this host's keys in %s", field_text(answer, "dump"));
	if (json_object_get(answer, "key_backup") != NULL)
		report_note("saved the previous cluster key in %s",
			field_text(answer, "key_backup"));
}

static enum rumor_result
tell_result(struct invocation *invocation, const json_t *summary)
{
	const json_t *import = json_object_get(summary, "import");
	const json_t *failed = json_object_get(import, "failed");
	enum rumor_result result;

	if (!invocation_has(invocation, "json"))
		report_import(import);
	result = tell_joined(invocation, summary);
	if (result != RUMOR_OK || field_count(failed, "count") == 0)
		return result;
	return report(RUMOR_REFUSED,
		"joined, but %" PRIu64
		" keys were not imported and remain in the dump: %s",
		field_count(failed, "count"), field_text(failed, "reason"));
}

/* --- reading the invitation --- */

static enum rumor_result
put_invitation(struct invocation *invocation, const char *text, const char *name)
{
	struct invitation_text found;
	enum err err = invitation_text_find(text, &found);
	enum rumor_result result = RUMOR_OK;
	/* A newer daemon may know another format. */
	const char *line = err == ERR_OK ? found.words : text;

	if (err == ERR_INVALID)
		result = report(RUMOR_INVALID, "%s:%u: invalid invitation: %s", name,
			found.line, found.why);
	else if (strlen(line) > INVITATION_LINE_SIZE)
		result = report(
			RUMOR_REFUSED, "%s: invalid invitation: %s", name, found.why);
	else if (json_object_set_new(
			 invocation->params, "invitation", json_string(line)) != 0)
		result = report(
			RUMOR_INVALID, "%s: invalid invitation: %s", name, found.why);
	explicit_bzero(&found, sizeof(found));
	return result;
}

/* Without quotes the shell has split the invitation into words. */
static enum rumor_result
put_operands(struct invocation *invocation)
{
	struct buffer text;
	enum rumor_result result = RUMOR_OK;

	buffer_init(&text, 2 * INVITATION_LINE_SIZE);
	text.is_secret = true;
	for (size_t i = 0; i < invocation->operand_count && result == RUMOR_OK; i++) {
		bool is_last = i + 1 == invocation->operand_count;

		if (buffer_append(&text, bytes_of_string(invocation->operands[i])) !=
				ERR_OK ||
			buffer_append(&text, bytes_of(is_last ? "" : " ", 1)) != ERR_OK)
			result = report_usage(invocation, "the arguments are too long");
	}
	if (result == RUMOR_OK)
		result = put_invitation(invocation,
			(const char *)buffer_bytes(&text).data, "arguments");
	buffer_fini(&text);
	return result;
}

/* What may be part of an invitation must not be printed as a missing file. */
static bool
is_file_name(const char *operand)
{
	return access(operand, F_OK) == 0 ||
	       (strpbrk(operand, ":=") == NULL &&
		       strstr(operand, INVITATION_HEAD) == NULL);
}

static enum rumor_result
read_invitation(struct invocation *invocation)
{
	const char *path =
		invocation->operand_count > 0 ? invocation->operands[0] : "-";
	enum rumor_result result;
	struct text text;

	if (invocation->operand_count > 1 || !is_file_name(path))
		return put_operands(invocation);
	result = input_read_text(path, "invitation from rumor invite", &text);
	if (result == RUMOR_OK)
		result = put_invitation(invocation, text.data, input_name(path));
	text_fini(&text);
	return result;
}

/* --- asking --- */

/* Repeats the request until the daemon has nothing left to change, which it reports
 * only when it has joined. `summary` collects the responses. */
static enum rumor_result
accept_until_joined(struct invocation *invocation, json_t *summary)
{
	uint64_t until_ms = loop_now() + wait_timeout_ms(invocation);

	for (int i = 0; i <= RESTART_COUNT_MAX; i++) {
		json_auto_t *answer = nullptr;
		enum rumor_result result = daemon_wait(invocation->rumor,
			"cluster.accept", invocation->params, until_ms, &answer);

		if (result == RUMOR_DENIED)
			return report_failure(invocation, result, NULL);
		if (result != RUMOR_OK)
			return report(
				result, "%s", rumor_error_text(invocation->rumor));
		report_saved(answer);
		if (strcmp(field_text(answer, "action"), "none") == 0) {
			json_object_update_missing(summary, answer);
			return RUMOR_OK;
		}
		json_object_update(summary, answer);
	}
	return report(
		RUMOR_REFUSED, "rumord keeps restarting without joining; see its log");
}

static enum rumor_result
cancel(struct invocation *invocation)
{
	json_auto_t *answer = nullptr;
	enum rumor_result result;

	if (json_object_size(invocation->params) > 0)
		return report_usage(invocation,
			"--cancel cannot be combined with --merge or --force");
	if (invocation->operand_count > 0)
		return report_usage(invocation, "--cancel takes no invitation");
	result = daemon_ask(invocation, "cluster.cancel_accept", NULL, &answer);
	if (result == RUMOR_NEGATIVE)
		report_note_failure(invocation, result, NULL);
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result;
	json_auto_t *summary = json_object();

	if (invocation_has(invocation, "cancel"))
		return cancel(invocation);
	result = read_invitation(invocation);
	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	result = accept_until_joined(invocation, summary);
	if (result != RUMOR_OK)
		return result;
	return tell_result(invocation, summary);
}

static const struct option_entry options[] = {
	{"merge", NULL, "keep this host's state; the last writer wins",
		.param = "merge", .excludes = "force"},
	{"force", NULL, "leave the current cluster and discard local keys",
		.param = "force"},
	{.name = "cancel", .summary = "cancel a pending join or an unfinished import"},
	OPTION_JSON,
	{0},
};

const struct command command_accept = {
	.name = "accept",
	.operands = "[FILE|INVITATION...]",
	.summary = "join a cluster using an invitation",
	.examples = "ssh web1 sudo rumor invite | rumor accept",
	.text = "Reads an invitation (the output of `rumor invite` on another host) "
		"from standard input, FILE, or the arguments, which other users can "
		"see. Nothing changes until the cluster has accepted the invitation's "
		"cluster key. A host without peers then saves a dump, joins, and "
		"imports the keys that the cluster lacks; a member of another cluster "
		"requires --force. The command exits once this host has synced. On "
		"timeout the exit status is 4, and a host without peers keeps "
		"retrying. See rumor-accept(1).",
	.options = options,
	.timeout_ms = 30000,
	.run = run,
};
