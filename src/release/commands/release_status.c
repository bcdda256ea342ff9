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

static json_t *
log_entry(const struct inspection *inspection, const struct sha256 *digest,
	const char *state)
{
	struct bundle bundle = {0};
	const char *error;
	bool is_available = repository_get_bundle(&inspection->repository, digest,
				    &bundle, &error) == RUMOR_OK;
	json_t *entry = json_pack("{ss ss sb ss? ss? ss? so}", "hash", digest->hex,
		"state", state, "available", is_available, "time", bundle.time,
		"author", bundle.author, "message", bundle.message, "files",
		is_available ? json_integer((json_int_t)bundle.file_count)
			     : json_null());

	bundle_fini(&bundle);
	return entry;
}

/* Adds what a record knows, and the entry lacks. The record may be NULL. */
static json_t *
add_withdrawal(json_t *entry, const json_t *record)
{
	static const char *const fields[] = {"time", "author", "message",
		"withdrawn_by", "withdrawn_time", "reason", NULL};

	for (const char *const *field = fields; *field != NULL; field++)
		if (field_string(entry, *field) == NULL &&
			field_string(record, *field) != NULL)
			json_object_set(entry, *field, json_object_get(record, *field));
	return entry;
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

/* Returns the releases that the control value lists and, if it `has_all`, then those
 * that only have a record. */
static json_t *
log_entries(const struct inspection *inspection, const json_t *records, bool has_all)
{
	const struct control_value *control = &inspection->control;
	json_t *entries = json_array();
	struct sha256 digest;

	if (sha256_is_set(&control->candidate))
		json_array_append_new(entries,
			log_entry(inspection, &control->candidate, "candidate"));
	if (sha256_is_set(&control->stable))
		json_array_append_new(
			entries, log_entry(inspection, &control->stable, "stable"));
	for (size_t i = 0; i < control->previous_count; i++) {
		bool is_rolled_back = control->previous[i].is_rolled_back;

		digest = control->previous[i].digest;
		json_array_append_new(entries,
			add_withdrawal(
				log_entry(inspection, &digest,
					is_rolled_back ? "rolled-back" : "previous"),
				is_rolled_back
					? withdrawals_find(records, "hash", digest.hex)
					: NULL));
	}
	for (size_t i = 0; has_all && i < json_array_size(records); i++) {
		const json_t *record = json_array_get(records, i);

		if (sha256_parse(field_text(record, "hash"), &digest) &&
			!control_value_refers_to(control, &digest))
			json_array_append_new(entries,
				add_withdrawal(log_entry(inspection, &digest,
						       field_text(record, "state")),
					record));
	}
	return entries;
}

static void
write_log(const struct inspection *inspection, bool is_json)
{
	json_t *records = withdrawals_list(&inspection->repository);
	/* By default, programs get only the releases whose bundles are kept. */
	bool has_all =
		!is_json || invocation_has(inspection->repository.invocation, "all");
	json_t *entries = log_entries(inspection, records, has_all);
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
	json_decref(entries);
	json_decref(records);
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
		write_log(&inspection, invocation_has(invocation, "json"));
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
write_release(const struct inspection *inspection, const struct sha256 *digest,
	const char *state)
{
	if (!sha256_is_set(digest))
		return;

	json_t *entry = log_entry(inspection, digest, state);
	json_t *summary = summary_of(entry, NULL);

	output_line("%-10s " SHA256_SHORT "  %s  %s  %s", state, digest->hex,
		field_text(entry, "time"), field_text(entry, "author"),
		json_string_value(summary));
	json_decref(summary);
	json_decref(entry);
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
static void
add_rollout(json_t *status, const struct inspection *inspection)
{
	char *pusher = repository_find_pusher(&inspection->repository);
	const char *state =
		inspection->control.has_pusher_key ? "abandoned" : "unknown";

	json_object_update_new(status,
		json_pack("{ss ss* sO*}", "rollout", pusher != NULL ? "running" : state,
			"pusher", pusher, "skipped",
			json_object_get(inspection->control.document, "skipped")));
	free(pusher);
}

static void
write_status(const struct inspection *inspection, const json_t *status)
{
	const struct control_value *control = &inspection->control;
	const json_t *followers = json_object_get(status, "followers");
	json_t *rows = json_array();

	output_line("%-10s %s%s", "release", inspection->repository.name,
		field_is_true(status, "signed") ? " (signed)" : "");
	write_release(inspection, &control->stable, "stable");
	write_release(inspection, &control->candidate, "candidate");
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
show(const struct inspection *inspection, struct followers *followers)
{
	const struct control_value *control = &inspection->control;
	json_t *admitted = json_object_get(control->document, "admitted");
	json_t *items = json_array();
	bool has_failure = false;

	followers_check_hosts(followers);
	for (size_t i = 0; i < followers->count; i++) {
		enum follower_status state =
			known_follower_status(&followers->all[i], control);

		has_failure |= state == FOLLOWER_FAILED || state == FOLLOWER_REJECTED;
		if (followers_lists(followers, i))
			add_follower(items,
				known_follower_to_json(&followers->all[i], state));
	}

	json_t *status = json_pack("{ss ss sI so so so sb so}", "name", followers->name,
		"state", state_of(inspection), "serial", (json_int_t)control->serial,
		"stable", sha256_to_json(&control->stable), "candidate",
		sha256_to_json(&control->candidate), "admitted",
		admitted != NULL ? json_incref(admitted) : json_array(), "signed",
		control_value_signature(control) != NULL, "followers", items);

	bool is_known =
		inspection->repository.version != NULL || json_array_size(items) > 0;

	if (sha256_is_set(&control->candidate))
		add_rollout(status, inspection);
	if (is_known && invocation_has(followers->invocation, "json"))
		output_json(status);
	else if (is_known)
		write_status(inspection, status);
	json_decref(status);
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

	json_t *names = json_array();

	result = inspection_list_names(invocation->rumor, names);
	if (result != RUMOR_OK)
		report_failure(invocation, result, NULL);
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
	json_decref(names);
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
