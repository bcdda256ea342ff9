/* SPDX-License-Identifier: MIT */
#include "release/push/progress.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "base/units.h"
#include "cli/args/report.h"
#include "cli/io/output.h"

#define LIST_LEN_MAX 1000

/* More than a genuine report can hold. */
#define QUOTED_LINES_MAX 4096

void
progress_list_name(char **list, const char *name)
{
	char *former = *list;

	if (former == NULL) {
		*list = mem_copy_string(name);
	} else if (strcmp(former + strlen(former) - strnlen(former, 3), "...") != 0) {
		*list = mem_format(
			"%s, %s", former, strlen(former) < LIST_LEN_MAX ? name : "...");
		free(former);
	}
}

static char *
join_names(const json_t *names)
{
	char *list = NULL;

	for (size_t i = 0; i < json_array_size(names); i++)
		progress_list_name(&list, json_string_value(json_array_get(names, i)));
	return list;
}

/* Prints the event if JSON is wanted, and releases it. Returns whether text is. */
static bool
emit(const struct progress *progress, json_t *event)
{
	if (progress->is_json)
		output_json(event);
	json_decref(event);
	return !progress->is_json;
}

void
progress_batch(const struct progress *progress, json_t *hosts)
{
	const struct control_value *control = progress->control;
	char *list = join_names(hosts);

	if (emit(progress, json_pack("{ss ss sI sO}", "event", "batch", "hash",
				   control->candidate.hex, "serial",
				   (json_int_t)control->serial, "hosts", hosts)))
		output_line("releasing " SHA256_SHORT " to %s", control->candidate.hex,
			list);
	output_flush();
	free(list);
}

void
progress_pause(const struct progress *progress)
{
	uint64_t pause_ms = progress->control->pause_ms;
	char text[UNITS_TEXT_SIZE];

	if (emit(progress, json_pack("{ss sI}", "event", "pause", "pause_ms",
				   (json_int_t)pause_ms)))
		output_line("pausing for %s", units_round_duration(pause_ms, text));
	output_flush();
}

void
progress_abort(const struct progress *progress, const struct sha256 *candidate)
{
	if (emit(progress,
		    json_pack("{ss ss}", "event", "abort", "hash", candidate->hex)))
		output_line("withdrawing " SHA256_SHORT, candidate->hex);
	output_flush();
}

char *
progress_quote(const char *node, const char *output)
{
	char *quoted = mem_copy_string("");

	for (size_t count = 0; *output != '\0' && count < QUOTED_LINES_MAX; count++) {
		size_t len = strcspn(output, "\n");
		char *raw = mem_format("%s: %.*s", node, (int)len, output);
		char *line = printable_string(raw);
		char *former = quoted;

		quoted = mem_format("%s%s\n", former, line);
		output += len + (output[len] == '\n');
		free(former);
		free(line);
		free(raw);
	}
	return quoted;
}

static void
report_output(const struct known_follower *follower)
{
	char *quoted = progress_quote(follower->node, follower->fact.output);

	output_flush();
	fputs(quoted, stderr);
	free(quoted);
}

static void
report_warnings(const struct known_follower *follower)
{
	for (const char *at = follower->fact.warning; *at != '\0';) {
		struct bytes line = text_next_line(&at);

		report_note(
			"warning: %s: %.*s", follower->node, (int)line.len, line.data);
	}
}

static char *
describe(const struct known_follower *follower, enum follower_status status)
{
	const struct follower_report *fact = &follower->fact;

	switch (status) {
	case FOLLOWER_OK:
		return mem_format("runs " SHA256_SHORT,
			sha256_is_set(&fact->digest) ? fact->digest.hex : "no release");
	case FOLLOWER_WAITING:
		return mem_format("is waiting: %s", fact->output);
	case FOLLOWER_FAILED:
		return mem_format("failed (%s)", fact->stage);
	case FOLLOWER_REJECTED:
		return mem_copy_string("rejected the control value");
	case FOLLOWER_PENDING:
		return mem_copy_string("has not reported");
	case FOLLOWER_STOPPED:
		return mem_copy_string("has stopped");
	case FOLLOWER_OFF:
		break;
	}
	return mem_copy_string("is off or unreachable");
}

void
progress_follower(const struct progress *progress, struct known_follower *follower,
	enum follower_status status)
{
	char *text = describe(follower, status);
	bool is_repeated =
		follower->shown != NULL && strcmp(follower->shown, text) == 0;

	free(follower->shown);
	follower->shown = text;
	if (is_repeated)
		return;

	json_t *event = json_pack("{ss}", "event", "follower");

	json_object_update_new(event, known_follower_to_json(follower, status));
	if (emit(progress, event)) {
		if (follower->document != NULL)
			output_line("  %s:%s %s", follower->node,
				follower->fact.directory, text);
		else
			output_line("  %s %s", follower->node, text);
		if (status == FOLLOWER_FAILED || status == FOLLOWER_REJECTED)
			report_output(follower);
	}
	output_flush();
	if (status == FOLLOWER_OK)
		report_warnings(follower);
}

static void
add_once(json_t *names, const char *name)
{
	const char *last =
		json_string_value(json_array_get(names, json_array_size(names) - 1));

	if (last == NULL || strcmp(last, name) != 0)
		json_array_append_new(names, json_string(name));
}

static void
write_hosts(const char *what, const json_t *names)
{
	char *list = join_names(names);

	if (list != NULL)
		output_line("%s: %s", what, list);
	free(list);
}

static void
warn_if_unchecked(const struct progress *progress, size_t live_count)
{
	const struct followers *followers = progress->followers;

	for (size_t i = 0; i < followers->count; i++)
		if (followers->all[i].instance != NULL &&
			json_object_get(progress->skipped, followers->all[i].node) ==
				NULL)
			return;
	report_note("warning: %s has no live followers%s, so no host has checked it",
		followers->name, live_count > 0 ? " but the skipped ones" : "");
}

void
progress_done(const struct progress *progress, const char *result)
{
	const struct control_value *control = progress->control;
	struct followers *followers = progress->followers;
	json_auto_t *off = json_array();
	json_auto_t *stopped = json_array();
	json_auto_t *skipped = json_array();
	size_t confirmed = 0;
	size_t live = 0;

	followers_check_hosts(followers);
	for (size_t i = 0; i < followers->count; i++) {
		const struct known_follower *follower = &followers->all[i];

		if (follower->instance == NULL && followers_lists(followers, i))
			add_once(follower->is_host_alive ? stopped : off,
				follower->node);
		if (json_object_get(progress->skipped, follower->node) != NULL)
			add_once(skipped, follower->node);
		live += follower->instance != NULL;
		confirmed += known_follower_has_reported(follower) &&
			     follower->fact.outcome == FOLLOWER_OK &&
			     sha256_equal(&follower->fact.digest, &control->stable);
	}
	if (emit(progress, json_pack("{ss ss ss so sI sI sO sO sO}", "event", "done",
				   "result", result, "name", followers->name, "stable",
				   sha256_to_json(&control->stable), "serial",
				   (json_int_t)control->serial, "confirmed",
				   (json_int_t)confirmed, "off", off, "stopped",
				   stopped, "skipped", skipped))) {
		write_hosts("hosts that are off (will catch up on return)", off);
		write_hosts("stopped followers (will catch up on return)", stopped);
		write_hosts("skipped hosts (not waited for)", skipped);
		if (sha256_is_set(&control->stable) && live == 0)
			output_line("%s: " SHA256_SHORT " is stable", followers->name,
				control->stable.hex);
		else if (sha256_is_set(&control->stable))
			output_line("%s: " SHA256_SHORT
				    " is stable%s, and runs on %zu of %zu "
				    "live followers",
				followers->name, control->stable.hex,
				strcmp(result, "unchanged") == 0 ? " already" : "",
				confirmed, live);
		else
			output_line("%s has no stable release", followers->name);
	}
	output_flush();
	warn_if_unchecked(progress, live);
}
