/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include <jansson.h>

#include "base/timestamp.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/moment.h"
#include "cli/args/report.h"
#include "cli/commands/addons.h"
#include "cli/commands/history.h"
#include "cli/commands/wait.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/writer.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"

struct revert {
	struct invocation *invocation;
	json_t *plan; /* the items of history.plan */
	/* Those that shrink the state are written first, so that it never exceeds its
	 * final size. */
	json_t *shrinking;
	json_t *growing;
	json_t *conflicts;
	json_t *gap; /* that --force crosses */
	int64_t growth;
	uint64_t free_size;
	size_t done_count;
	size_t conflict_count;
};

static enum rumor_result
read_options(struct invocation *invocation)
{
	const char *to = invocation_option(invocation, "to");
	char text[TIMESTAMP_TEXT_SIZE];
	uint64_t to_ms;

	if (invocation_has(invocation, "prefix") && to == NULL)
		return report_usage(invocation, "--prefix requires --to TIME");
	if (invocation_has(invocation, "prefix") &&
		hint_check_removal(invocation, "revert", invocation->operands[0]) !=
			RUMOR_OK)
		return RUMOR_INVALID;
	if (to == NULL)
		return RUMOR_OK;
	if (!moment_parse(to, clock_wall_ms(), &to_ms))
		return report_usage(invocation,
			"--to: `%s` is not a time, such as 10m, \"2027-01-31 09:30\" "
			"or 2027-01-31T09:30:00Z",
			to);
	json_object_set_new(
		invocation->params, "to", json_string(timestamp_format(to_ms, text)));
	return RUMOR_OK;
}

static void
take_page(void *context, json_t *page)
{
	struct revert *revert = context;

	json_array_extend(revert->plan, json_object_get(page, "items"));
	revert->free_size = field_count(page, "free_bytes");
	if (revert->gap == NULL)
		revert->gap = json_incref(json_object_get(page, "gap"));
}

static void
add_step(struct revert *revert, json_t *step)
{
	json_int_t growth = json_integer_value(json_object_get(step, "growth_bytes"));

	if (strcmp(field_text(step, "action"), "conflict") == 0)
		json_array_append(revert->conflicts, step);
	else
		json_array_append(
			growth > 0 ? revert->growing : revert->shrinking, step);
	revert->growth += growth;
}

/* Leaves out what would break a release, unless the user has named the key. */
static enum rumor_result
select_steps(struct revert *revert)
{
	enum rumor_result result = RUMOR_OK;
	json_t *step;
	size_t i;

	if (invocation_has(revert->invocation, "prefix"))
		result = addons_guard_revert(revert->invocation, revert->plan);
	json_array_foreach(revert->plan, i, step)
	{
		add_step(revert, step);
	}
	return result;
}

/* --- output --- */

/* `version` is that of the write, or NULL if there was none. */
static void
show_step(const struct revert *revert, const json_t *step, const char *version)
{
	json_t *shown;

	if (!invocation_has(revert->invocation, "json")) {
		fields_write(step, "{action}\t{key}\n");
		return;
	}
	shown = json_pack("{sO sO sO* ss*}", "key", json_object_get(step, "key"),
		"action", json_object_get(step, "action"), "restores",
		json_object_get(step, "restores"), "version", version);
	output_json_new(shown);
}

static void
show_conflict(struct revert *revert, const json_t *step, const char *message)
{
	const char *key = field_text(step, "key");

	revert->conflict_count++;
	if (invocation_has(revert->invocation, "json")) {
		output_json_new(json_pack("{ss ss ss}", "key", key, "action",
			"conflict", "message", message));
	}
	output_flush();
	report_note("%s: not reverted: %s", key, message);
}

static enum rumor_result
take_response(void *context, const json_t *step, const struct rumor_response *response)
{
	struct revert *revert = context;
	enum rumor_result result = response->result;

	if (result == RUMOR_OK) {
		revert->done_count++;
		show_step(revert, step, field_text(response->object, "version"));
	} else if (result == RUMOR_CONFLICT || result == RUMOR_NEGATIVE) {
		show_conflict(revert, step, "it was changed during the revert");
	} else {
		return report_failure(
			revert->invocation, result, field_text(step, "key"));
	}
	return RUMOR_OK;
}

/* --- the command --- */

static enum rumor_result
check_plan(struct revert *revert)
{
	if (revert->gap != NULL)
		history_warn_of_gap(revert->gap);
	for (size_t i = 0; i < json_array_size(revert->conflicts); i++) {
		const json_t *step = json_array_get(revert->conflicts, i);

		show_conflict(revert, step, field_text(step, "message"));
	}
	if (revert->conflict_count > 0 && !invocation_has(revert->invocation, "force"))
		return report(RUMOR_CONFLICT,
			"nothing was changed; --force reverts the other keys");
	if (revert->growth > 0 && (uint64_t)revert->growth > revert->free_size)
		return report(RUMOR_REFUSED,
			"the revert needs %" PRId64 " bytes, but only %" PRIu64
			" are free (limits.state_size_max); nothing was changed",
			revert->growth, revert->free_size);
	return RUMOR_OK;
}

/* The conditions only confirm that this node is still as planned. A quorum for each
 * would be slow, and stop a revert in the very outage that it is to end. */
static enum rumor_result
write_steps(struct revert *revert, json_t *steps)
{
	if (json_array_size(steps) == 0)
		return daemon_flush(revert->invocation);

	json_auto_t *info = nullptr;
	enum rumor_result result =
		daemon_ask(revert->invocation, "server.info", NULL, &info);
	json_auto_t *wait = daemon_local_wait(info);

	if (result != RUMOR_OK)
		return result;
	for (size_t i = 0; i < json_array_size(steps); i++)
		json_object_set(json_array_get(steps, i), "wait", wait);
	return writer_run(revert->invocation, steps, take_response, revert);
}

static enum rumor_result
carry_out(struct revert *revert)
{
	const json_t *to = json_object_get(revert->invocation->params, "to");
	json_t *steps = revert->shrinking;
	enum rumor_result result = RUMOR_OK;
	size_t count;

	json_array_extend(steps, revert->growing);
	count = json_array_size(steps);
	if (invocation_has(revert->invocation, "dry-run"))
		for (size_t i = 0; i < count; i++)
			show_step(revert, json_array_get(steps, i), NULL);
	else
		result = write_steps(revert, steps);
	output_flush();
	if (result != RUMOR_OK && to != NULL)
		return report(result,
			"stopped after at least %zu of %zu keys; to finish, repeat the "
			"command with --to %s",
			revert->done_count, count, json_string_value(to));
	if (result == RUMOR_OK && revert->conflict_count > 0)
		return RUMOR_CONFLICT;
	if (count > 0 || result != RUMOR_OK)
		return result;
	if (to == NULL)
		return report(RUMOR_NEGATIVE,
			"%s: the last change kept the value; to go back further, give "
			"--to a time from rumor history",
			revert->invocation->operands[0]);
	report_note("nothing to revert");
	return history_check_not_prefix(revert->invocation);
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct revert revert = {
		.invocation = invocation,
		.plan = json_array(),
		.shrinking = json_array(),
		.growing = json_array(),
		.conflicts = json_array(),
	};
	enum rumor_result result = read_options(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	/* A node that has just started is about to learn what it has missed. */
	if (result == RUMOR_OK)
		result = wait_for_sync(invocation);
	/* Its last change may not be the cluster's. */
	if (result == RUMOR_OK && !invocation_has(invocation, "force"))
		result = daemon_check_contact(invocation);
	if (result == RUMOR_OK)
		result = history_read_covered(
			invocation, "history.plan", take_page, &revert);
	if (result == RUMOR_NEGATIVE)
		hint_warn_if_misspelled(invocation, HINT_KEY, invocation->operands[0]);
	if (result == RUMOR_OK)
		result = select_steps(&revert);
	if (result == RUMOR_OK)
		result = check_plan(&revert);
	if (result == RUMOR_OK)
		result = carry_out(&revert);
	json_decref(revert.plan);
	json_decref(revert.shrinking);
	json_decref(revert.growing);
	json_decref(revert.conflicts);
	json_decref(revert.gap);
	return result;
}

static const struct option_entry options[] = {
	{.name = "prefix", .summary = "also revert all keys below KEY"},
	{.name = "to",
		.argument = "TIME",
		.summary = "go back to TIME: a timestamp, or an age like 10m"},
	{.name = "dry-run",
		.letter = 'n',
		.summary = "only print what would be written"},
	{"force", NULL, "proceed despite gaps, conflicts or being cut off",
		.param = "force"},
	OPTION_JSON,
	{0},
};

const struct command command_revert = {
	.name = "revert",
	.operands = "KEY",
	.operand_param = "key",
	.summary = "undo changes of a key or prefix",
	.examples = "rumor revert app/db\n"
		    "rumor revert --dry-run --prefix app/ --to 10min",
	.text = "Undoes the last change of KEY or, with --to, all changes since TIME: "
		"old "
		"values are written again, and keys created since are deleted. Each "
		"row "
		"is set or delete, a tab and the key. Nothing is written unless the "
		"whole "
		"plan is valid, and each write is conditional. The exit status is 7 if "
		"the history has a gap, and 5 if a key is in conflict.",
	.options = options,
	.timeout_ms = HISTORY_TIMEOUT_MS,
	.run = run,
};
