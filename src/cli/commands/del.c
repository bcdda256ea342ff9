/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "cli/run/prefix.h"
#include "cli/run/writer.h"
#include "format/field.h"
#include "os/option.h"

/* The progress of a deletion. */
struct deletion {
	struct invocation *invocation;
	const char *prefix;     /* the current one */
	json_t *keys;           /* those that it deletes */
	size_t ephemeral_count; /* those that it skips */
	size_t count;
	bool is_unsaved;          /* a delete has not reached the disk */
	enum rumor_result result; /* the first failure, which ends the deletion */
};

/* Several keys wait for the write rate limit, as in `load`, so that the deletion does
 * not stop halfway. */
static bool
should_retry(const struct invocation *invocation)
{
	const char *reason = rumor_error_reason(invocation->rumor);

	return invocation->operand_count > 1 &&
	       (strcmp(reason, "rate") == 0 || strcmp(reason, "busy") == 0);
}

/* Deletes one key. Returns false after a failure; an absent key is none. */
static bool
delete_key(struct deletion *deletion, const char *key)
{
	struct invocation *invocation = deletion->invocation;
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	enum rumor_result result;
	json_auto_t *answer = nullptr;

	json_object_set_new(invocation->params, "key", json_string(key));
	do {
		result = rumor_call(
			invocation->rumor, "kv.delete", invocation->params, &answer);
	} while (result != RUMOR_OK && should_retry(invocation) &&
		 daemon_pause(until_ms));
	if (result == RUMOR_OK) {
		if (invocation_has(invocation, "json"))
			output_json(answer);
		deletion->count++;
	} else if (result != RUMOR_NEGATIVE) {
		deletion->result = report_failure(invocation, result, key);
	}
	return deletion->result == RUMOR_OK;
}

/* Prints a key that would be deleted. */
static bool
show_item(void *context, const json_t *item)
{
	struct deletion *deletion = context;

	if (invocation_has(deletion->invocation, "json"))
		output_json(item);
	else
		output_line("%s", field_text(item, "key"));
	deletion->count++;
	return !output_failed();
}

static bool
show_key(struct deletion *deletion, const char *key)
{
	struct invocation *invocation = deletion->invocation;
	const char *version = invocation_option(invocation, "if-version");
	json_auto_t *params = json_pack("{ss ss*}", "key", key, "wait",
		quorum_is_waived(invocation) ? "local" : NULL);
	json_auto_t *item = nullptr;
	enum rumor_result result = daemon_ask(invocation, "kv.get", params, &item);

	if (result != RUMOR_OK) {
		deletion->result = result == RUMOR_NEGATIVE ? RUMOR_OK : result;
	} else if (version != NULL &&
		   strcmp(version, field_text(item, "version")) != 0) {
		deletion->result = report(RUMOR_CONFLICT, "%s: the key has version %s",
			key, field_text(item, "version"));
	} else {
		show_item(deletion, item);
	}
	return deletion->result == RUMOR_OK;
}

/* An ephemeral key belongs to a running program, and may be a lock. */
static bool
take_item(void *context, const json_t *item)
{
	struct deletion *deletion = context;

	if (!prefix_covers(deletion->prefix, field_text(item, "key")))
		return true;
	if (field_is_true(item, "ephemeral")) {
		deletion->ephemeral_count++;
		return true;
	}
	if (invocation_has(deletion->invocation, "dry-run"))
		return show_item(deletion, item);
	json_array_append(deletion->keys, json_object_get(item, "key"));
	return true;
}

static enum rumor_result
take_response(void *context, const json_t *step, const struct rumor_response *response)
{
	struct deletion *deletion = context;

	if (response->result == RUMOR_NEGATIVE)
		return RUMOR_OK;
	/* The delete has run all the same, and is the cure for a full disk. */
	if (strcmp(response->error_reason, "io") == 0) {
		if (!deletion->is_unsaved)
			report_note_failure(deletion->invocation, response->result,
				field_text(step, "key"));
		deletion->is_unsaved = true;
	} else if (response->result != RUMOR_OK) {
		return report_failure(deletion->invocation, response->result,
			field_text(step, "key"));
	} else if (invocation_has(deletion->invocation, "json")) {
		output_json(response->object);
	}
	deletion->count++;
	return RUMOR_OK;
}

/* One window at a time, since a step takes far more memory than its key. */
static void
delete_listed(struct deletion *deletion)
{
	struct invocation *invocation = deletion->invocation;
	size_t next = 0;

	/* Otherwise the flush of the deletes covers the keys that were already gone. */
	if (json_array_size(deletion->keys) == 0 &&
		!invocation_has(invocation, "dry-run"))
		deletion->result = daemon_flush(invocation);
	while (deletion->result == RUMOR_OK && next < json_array_size(deletion->keys)) {
		json_auto_t *steps = json_array();

		while (next < json_array_size(deletion->keys) &&
			json_array_size(steps) < WRITER_WINDOW_COUNT) {
			json_t *step = json_copy(invocation->params);

			json_object_set_new(step, "action", json_string("delete"));
			json_object_set(
				step, "key", json_array_get(deletion->keys, next++));
			json_array_append_new(steps, step);
		}
		deletion->result =
			writer_run(invocation, steps, take_response, deletion);
	}
}

static bool
delete_prefix(struct deletion *deletion, const char *prefix)
{
	struct invocation *invocation = deletion->invocation;
	json_auto_t *keys = json_array();

	deletion->prefix = prefix;
	deletion->keys = keys;
	deletion->ephemeral_count = 0;

	enum rumor_result result = daemon_list(invocation->rumor,
		json_pack("{ss sb ss*}", "prefix", prefix, "keys_only", true, "wait",
			invocation_option(invocation, "wait")),
		take_item, deletion);

	if (result == RUMOR_OK)
		delete_listed(deletion);
	else
		deletion->result = report_failure(invocation, result, prefix);
	if (deletion->ephemeral_count > 0)
		report_note("skipped %zu ephemeral key%s with the prefix %s; to evict "
			    "a holder, delete its key by name",
			deletion->ephemeral_count,
			deletion->ephemeral_count == 1 ? "" : "s", prefix);
	if (deletion->result != RUMOR_OK && deletion->count > 0 &&
		!invocation_has(deletion->invocation, "dry-run"))
		report_note("stopped after deleting %zu key%s", deletion->count,
			deletion->count == 1 ? "" : "s");
	return deletion->result == RUMOR_OK;
}

/* Checks all arguments before any key is deleted. */
static enum rumor_result
check(struct invocation *invocation)
{
	enum rumor_result result = quorum_read_options(invocation);

	if (result != RUMOR_OK)
		return result;
	/* The keys with a prefix come from a local list, which may lack some. */
	if (invocation_has(invocation, "prefix") &&
		invocation_has(invocation, "wait") && !quorum_is_waived(invocation))
		return report_usage(invocation,
			"--prefix and --wait %s are mutually exclusive",
			invocation_option(invocation, "wait"));
	if (invocation_has(invocation, "if-version") && invocation->operand_count > 1)
		return report_usage(invocation, "--if-version requires a single KEY");
	for (size_t i = 0; i < invocation->operand_count && result == RUMOR_OK; i++) {
		result = invocation_put_operand(invocation, i);
		if (result == RUMOR_OK && invocation_has(invocation, "prefix"))
			result = hint_check_removal(
				invocation, "delete", invocation->operands[i]);
	}
	return result;
}

static enum rumor_result
report_unmatched(const struct deletion *deletion, const char *operand)
{
	const struct invocation *invocation = deletion->invocation;

	if (!invocation_has(invocation, "prefix"))
		return hint_report_absent(invocation, HINT_KEY, operand);
	if (deletion->ephemeral_count == 0 &&
		hint_check_subtree(invocation, operand) == RUMOR_OK)
		return hint_report_absent(invocation, HINT_PREFIX, operand);
	return invocation_has(invocation, "allow-empty") ? RUMOR_OK : RUMOR_NEGATIVE;
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct deletion deletion = {.invocation = invocation};
	bool (*delete)(struct deletion *, const char *) =
		invocation_has(invocation, "prefix")    ? delete_prefix
		: invocation_has(invocation, "dry-run") ? show_key
							: delete_key;
	enum rumor_result result = check(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	for (size_t i = 0; i < invocation->operand_count; i++) {
		size_t count = deletion.count;

		if (!delete(&deletion, invocation->operands[i]))
			return deletion.result;
		if (deletion.count == count)
			result = report_unmatched(&deletion, invocation->operands[i]);
	}
	if (deletion.is_unsaved)
		return RUMOR_REFUSED;
	return deletion.count > 0 ? RUMOR_OK : result;
}

static const struct option_entry options[] = {
	{.name = "prefix",
		.summary = "also delete all keys below KEY",
		.excludes = "if-version"},
	{.name = "dry-run",
		.letter = 'n',
		.summary = "only list the keys that would be deleted"},
	OPTION_IF_VERSION,
	OPTION_WAIT_MODE,
	OPTION_DURABLE,
	OPTION_ALLOW_EMPTY,
	OPTION_JSON,
	{0},
};

const struct command command_del = {
	.name = "del",
	.operands = "KEY...",
	.operand_param = "key",
	.summary = "delete keys",
	.examples = "rumor del app/db\n"
		    "rumor del --prefix session/",
	.text = "The exit status is 1 if none of the keys existed, unless "
		"--allow-empty is given. With --if-version or a quorum, each key is a "
		"separate quorum write, as for set. --prefix skips ephemeral keys and "
		"locks. At the write rate limit, the deletion of several keys slows "
		"down.",
	.options = options,
	.run = run,
};
