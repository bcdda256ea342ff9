/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/text.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "release/bundle/bundle.h"
#include "release/bundle/inspection.h"
#include "release/bundle/repository.h"
#include "release/bundle/withdrawals.h"
#include "release/commands/release.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/sha256.h"
#include "release/push/followers.h"
#include "release/push/progress.h"

/* The commands that describe a release: status and log. */

static json_t *
short_hash(const json_t *object)
{
	return json_sprintf(SHA256_SHORT, field_text(object, "hash"));
}

static json_t *
first_line(const char *text)
{
	return json_stringn(text, strcspn(text, "\n"));
}

/* --- log --- */

/* Adds what a record knows, and the entry lacks. The record may be NULL. */
static void
add_withdrawal(json_t *entry, const json_t *record)
{
	static const char *const fields[] = {"time", "author", "message",
		"withdrawn_by", "withdrawn_time", "reason", NULL};

	for (const char *const *field = fields; *field != NULL; field++)
		if (field_string(entry, *field) == NULL &&
			field_string(record, *field) != NULL)
			json_object_set(entry, *field, json_object_get(record, *field));
}

/* Appends the entry of a release, unless the digest is empty. Reports a failure. */
static enum rumor_result
add_entry(json_t *entries, const struct inspection *inspection,
	const struct sha256 *digest, const char *state, const json_t *record)
{
	if (!sha256_is_set(digest))
		return RUMOR_OK;

	struct bundle bundle = {};
	enum rumor_result result =
		repository_find_bundle(&inspection->repository, digest, &bundle);
	bool is_available = result == RUMOR_OK;

	if (!is_available && result != RUMOR_NEGATIVE)
		return result;

	json_t *entry = json_pack("{ss ss sb ss? ss? ss? so}", "hash", digest->hex,
		"state", state, "available", is_available, "time", bundle.time,
		"author", bundle.author, "message", bundle.message, "files",
		is_available ? json_integer((json_int_t)bundle.file_count)
			     : json_null());

	bundle_fini(&bundle);
	add_withdrawal(entry, record);
	json_array_append_new(entries, entry);
	return RUMOR_OK;
}

static json_t *
summary_of(const json_t *entry, const json_t *record)
{
	const char *message = field_text(entry, "message");

	if (record == NULL)
		return first_line(field_is_true(entry, "available")
					  ? message
					  : "(the bundle is missing or invalid)");

	char *fate = withdrawal_describe(record);
	json_t *summary = json_sprintf("%.*s%s(%s)", (int)strcspn(message, "\n"),
		message, message[0] != '\0' ? " " : "", fate);

	free(fate);
	return summary;
}

/* Adds the releases that the control value lists and, if it `has_all`, then those
 * that only have a record. */
static enum rumor_result
add_entries(json_t *entries, const struct inspection *inspection, const json_t *records,
	bool has_all)
{
	const struct control_value *control = &inspection->control;
	enum rumor_result result = add_entry(
		entries, inspection, &control->candidate, "candidate", nullptr);
	struct sha256 digest;

	if (result == RUMOR_OK)
		result = add_entry(
			entries, inspection, &control->stable, "stable", nullptr);
	for (size_t i = 0; result == RUMOR_OK && i < control->previous_count; i++) {
		bool is_rolled_back = control->previous[i].is_rolled_back;

		digest = control->previous[i].digest;
		result = add_entry(entries, inspection, &digest,
			is_rolled_back ? "rolled-back" : "previous",
			is_rolled_back ? withdrawals_find(records, "hash", digest.hex)
				       : nullptr);
	}
	for (size_t i = 0;
		result == RUMOR_OK && has_all && i < json_array_size(records); i++) {
		const json_t *record = json_array_get(records, i);

		if (sha256_parse(field_text(record, "hash"), &digest) &&
			!control_value_refers_to(control, &digest))
			result = add_entry(entries, inspection, &digest,
				field_text(record, "state"), record);
	}
	return result;
}

static void
write_log(const json_t *entries, const json_t *records, bool is_json)
{
	json_t *rows = json_array();
	json_t *entry;
	size_t i;

	json_array_foreach(entries, i, entry)
	{
		const char *state = field_text(entry, "state");
		const json_t *record = field_string(entry, "withdrawn_by") != NULL
					       ? withdrawals_find(records, "hash",
							 field_text(entry, "hash"))
					       : NULL;

		if (is_json)
			output_json(entry);
		else
			json_array_append_new(
				rows, json_pack("[s o s s s o]",
					      strcmp(state, "stable") == 0 ? STYLE_BOLD
									   : STYLE_NONE,
					      short_hash(entry), state,
					      field_text(entry, "time"),
					      field_text(entry, "author"),
					      summary_of(entry, record)));
	}
	output_table(json_pack("[ssssss]", STYLE_BOLD, "HASH", "STATE", "TIME",
			     "AUTHOR", "MESSAGE"),
		rows);
}

static enum rumor_result
show_log(const struct inspection *inspection)
{
	const struct invocation *invocation = inspection->repository.invocation;
	bool is_json = invocation_has(invocation, "json");
	json_auto_t *records = json_array();
	json_auto_t *entries = json_array();
	enum rumor_result result = withdrawals_list(&inspection->repository, records);

	if (result != RUMOR_OK)
		return report_failure(invocation, result, "cannot read the log");
	/* By default, programs get only the releases whose bundles are kept. */
	result = add_entries(entries, inspection, records,
		!is_json || invocation_has(invocation, "all"));
	if (result == RUMOR_OK)
		write_log(entries, records, is_json);
	return result;
}

static enum rumor_result
run_log(struct invocation *invocation)
{
	struct inspection inspection;
	enum rumor_result result =
		inspection_init(&inspection, invocation, invocation->operands[0]);

	if (result == RUMOR_OK)
		result = inspection_require(&inspection);
	if (result == RUMOR_OK)
		result = show_log(&inspection);
	inspection_fini(&inspection);
	return result;
}

/* --- status --- */

static const char *
state_of(const struct inspection *inspection)
{
	if (inspection->problem != NULL)
		return "invalid";
	if (inspection->control.serial == 0)
		return "missing";
	if (sha256_is_set(&inspection->control.candidate))
		return "rollout";
	return sha256_is_set(&inspection->control.stable) ? "stable" : "none";
}

static void
write_release(const json_t *entry)
{
	json_auto_t *summary = summary_of(entry, NULL);

	output_line("%-10s " SHA256_SHORT "  %s  %s  %s", field_text(entry, "state"),
		field_text(entry, "hash"), field_text(entry, "time"),
		field_text(entry, "author"), json_string_value(summary));
}

static const char *
style_of(const char *state)
{
	if (strcmp(state, "ok") == 0)
		return STYLE_NONE;
	return strcmp(state, "failed") == 0 || strcmp(state, "rejected") == 0
		       ? STYLE_RED
		       : STYLE_YELLOW;
}

static void
write_outputs(const json_t *followers)
{
	for (size_t i = 0; i < json_array_size(followers); i++) {
		const json_t *follower = json_array_get(followers, i);
		char *quoted = progress_quote(
			field_text(follower, "node"), field_text(follower, "output"));

		output_text(quoted);
		free(quoted);
		for (const char *at = field_text(follower, "warning"); *at != '\0';) {
			struct bytes line = text_next_line(&at);

			output_line("%s: warning: %.*s", field_text(follower, "node"),
				(int)line.len, line.data);
		}
	}
}

static void
write_rollout(const json_t *status, size_t admitted_count)
{
	const char *state = field_text(status, "rollout");

	if (strcmp(state, "running") == 0)
		output_line("%-10s running, by %s; hosts admitted: %zu", "rollout",
			field_text(status, "pusher"), admitted_count);
	else if (strcmp(state, "abandoned") == 0)
		output_line("%-10s abandoned; resume or abort it, or push with "
			    "--replace; hosts admitted: %zu",
			"rollout", admitted_count);
	else
		output_line("%-10s in progress or paused; hosts admitted: %zu",
			"rollout", admitted_count);
}

/* The absence of a key proves nothing unless the pusher has had one. */
static enum rumor_result
add_rollout(json_t *status, const struct inspection *inspection)
{
	char *pusher = NULL;
	enum rumor_result result =
		repository_find_pusher(&inspection->repository, &pusher);
	const char *state =
		inspection->control.has_pusher_key ? "abandoned" : "unknown";

	if (result != RUMOR_OK)
		return result;
	json_object_update_new(status,
		json_pack("{ss ss* sO*}", "rollout", pusher != NULL ? "running" : state,
			"pusher", pusher, "skipped",
			json_object_get(inspection->control.document, "skipped")));
	free(pusher);
	return RUMOR_OK;
}

static enum rumor_result
write_status(const struct inspection *inspection, const json_t *status)
{
	const struct control_value *control = &inspection->control;
	const json_t *followers = json_object_get(status, "followers");
	json_auto_t *entries = json_array();
	enum rumor_result result =
		add_entry(entries, inspection, &control->stable, "stable", nullptr);

	if (result == RUMOR_OK)
		result = add_entry(
			entries, inspection, &control->candidate, "candidate", nullptr);
	if (result != RUMOR_OK)
		return result;

	json_t *rows = json_array();

	output_line("%-10s %s%s", "release", inspection->repository.name,
		field_is_true(status, "signed") ? " (signed)" : "");
	for (size_t i = 0; i < json_array_size(entries); i++)
		write_release(json_array_get(entries, i));
	if (sha256_is_set(&control->candidate))
		write_rollout(status, json_object_size(control->admitted));
	else if (!sha256_is_set(&control->stable))
		output_line("%-10s none", "stable");
	for (size_t i = 0; i < json_array_size(followers); i++) {
		const json_t *follower = json_array_get(followers, i);
		const char *state = field_text(follower, "state");

		json_array_append_new(rows, json_pack("[s s s o s]", style_of(state),
						    field_text(follower, "node"), state,
						    short_hash(follower),
						    field_text(follower, "directory")));
	}
	if (json_array_size(rows) > 0)
		output_text("\n");
	output_table(
		json_pack("[sssss]", STYLE_BOLD, "HOST", "STATE", "HASH", "DIRECTORY"),
		rows);
	write_outputs(followers);
	return RUMOR_OK;
}

/* They come sorted by host; this sorts those of one host by directory. */
static void
add_follower(json_t *items, json_t *item)
{
	size_t i = json_array_size(items);

	for (; i > 0; i--) {
		const json_t *other = json_array_get(items, i - 1);

		if (strcmp(field_text(other, "node"), field_text(item, "node")) != 0 ||
			strcmp(field_text(other, "directory"),
				field_text(item, "directory")) <= 0)
			break;
	}
	json_array_insert_new(items, i, item);
}

static enum rumor_result
show(const struct inspection *inspection, const struct followers *followers)
{
	const struct control_value *control = &inspection->control;
	json_t *admitted = json_object_get(control->document, "admitted");
	json_t *items = json_array();
	bool has_failure = false;

	for (size_t i = 0; i < followers->count; i++) {
		enum follower_status state =
			known_follower_status(&followers->all[i], control);

		has_failure |= state == FOLLOWER_FAILED || state == FOLLOWER_REJECTED;
		if (followers_lists(followers, i))
			add_follower(items,
				known_follower_to_json(&followers->all[i], state));
	}

	json_auto_t *status = json_pack("{ss ss sI so so so sb so}", "name",
		followers->name, "state", state_of(inspection), "serial",
		(json_int_t)control->serial, "stable", sha256_to_json(&control->stable),
		"candidate", sha256_to_json(&control->candidate), "admitted",
		admitted != NULL ? json_incref(admitted) : json_array(), "signed",
		control_value_signature(control) != NULL, "followers", items);

	bool is_known =
		inspection->repository.version != NULL || json_array_size(items) > 0;
	enum rumor_result result = sha256_is_set(&control->candidate)
					   ? add_rollout(status, inspection)
					   : RUMOR_OK;

	if (result != RUMOR_OK)
		return result;
	if (is_known && invocation_has(followers->invocation, "json"))
		output_json(status);
	else if (is_known)
		result = write_status(inspection, status);
	if (result != RUMOR_OK)
		return result;
	output_flush();
	return inspection_require(inspection) != RUMOR_OK || has_failure
		       ? RUMOR_NEGATIVE
		       : RUMOR_OK;
}

static enum rumor_result
show_release(struct invocation *invocation, const char *name)
{
	struct inspection inspection;
	struct followers followers = {0};
	enum rumor_result result = inspection_init(&inspection, invocation, name);

	if (result == RUMOR_OK)
		result = followers_init(&followers, invocation, name, false);
	if (result == RUMOR_OK)
		result = show(&inspection, &followers);
	followers_fini(&followers);
	inspection_fini(&inspection);
	return result;
}

static enum rumor_result
run_status(struct invocation *invocation)
{
	if (invocation->operand_count > 0)
		return show_release(invocation, invocation->operands[0]);

	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;

	json_auto_t *names = json_array();

	result = inspection_list_names(invocation->rumor, names);
	if (result != RUMOR_OK)
		result = report_failure(invocation, result, NULL);
	else if (json_array_size(names) == 0)
		result = report(RUMOR_NEGATIVE, "no releases");
	for (size_t i = 0; i < json_array_size(names) && result <= RUMOR_NEGATIVE;
		i++) {
		if (i > 0 && !invocation_has(invocation, "json"))
			output_text("\n");

		enum rumor_result one = show_release(
			invocation, json_string_value(json_array_get(names, i)));

		if (one != RUMOR_OK)
			result = one;
	}
	return result;
}

static const struct option_entry options[] = {OPTION_ALLOWED_SIGNERS, OPTION_JSON, {0}};

static const struct option_entry log_options[] = {
	{.name = "all",
		.summary = "with --json, also list failed and aborted releases"},
	OPTION_ALLOWED_SIGNERS,
	OPTION_JSON,
	{0},
};

const struct command command_release_status = {
	.name = "release status",
	.operands = "[RELEASE]",
	.summary = "show which host runs which release",
	.examples = "rumor release status site",
	.text = "The exit status is 1 if there is no valid control value, or if a live "
		"follower has failed or has rejected it.",
	.options = options,
	.run = run_status,
};

const struct command command_release_log = {
	.name = "release log",
	.operands = "RELEASE",
	.summary = "list the current, previous and withdrawn releases",
	.examples = "rumor release log site",
	.options = log_options,
	.run = run_log,
};
