/* SPDX-License-Identifier: MIT */
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

#include "base/bytes.h"
#include "base/timestamp.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/commands/wait.h"
#include "cli/load/draft.h"
#include "cli/run/daemon.h"
#include "cli/run/editor.h"
#include "cli/run/hint.h"
#include "cli/run/writer.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"

/* Enough for a daemon that restarts as the editor exits. */
#define EDIT_TIMEOUT_MS 10000

struct edit {
	struct invocation *invocation;
	struct draft draft;
	struct editor editor;
	bool is_writing;
	size_t written_count;
};

/* --- conflicts --- */

/* `item` is the key as it is now, or NULL. */
static bool
is_in_conflict(const json_t *step, const json_t *item)
{
	const char *key = field_text(step, "key");

	if (strcmp(field_text(step, "if_version"), field_text(item, "version")) == 0)
		return false;
	if (item == NULL)
		report_note("%s was deleted or has expired during the edit", key);
	else
		report_note("%s was written during the edit, at %s on %s", key,
			field_text(item, "modified"), field_text(item, "origin"));
	return true;
}

/* A write checks its own key, but by then the earlier ones are made. */
static enum rumor_result
check_conflicts(struct edit *edit)
{
	const json_t *steps = edit->draft.steps;
	bool has_conflict = false;

	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		json_auto_t *item = nullptr;
		enum rumor_result result =
			draft_get(&edit->draft, field_text(step, "key"), &item);

		if (result != RUMOR_OK)
			return result;
		has_conflict |= is_in_conflict(step, item);
		result = editor_check_signals(&edit->editor);
		if (result != RUMOR_OK)
			return result;
	}
	return has_conflict ? RUMOR_CONFLICT : RUMOR_OK;
}

/* --- writing --- */

static enum rumor_result
take_response(void *context, const json_t *step, const struct rumor_response *response)
{
	struct edit *edit = context;
	enum rumor_result result = response->result;

	if (result != RUMOR_OK)
		return report_failure(edit->invocation,
			result == RUMOR_NEGATIVE ? RUMOR_CONFLICT : result,
			field_text(step, "key"));
	edit->written_count++;
	fields_write(step, "{action}\t{key}\n");
	return RUMOR_OK;
}

static void
convert_expiry(json_t *step)
{
	uint64_t now_ms = clock_wall_ms();
	uint64_t expires_ms;

	if (timestamp_parse(field_text(step, "expires"), &expires_ms))
		json_object_set_new(step, "ttl_ms",
			json_integer(expires_ms > now_ms
					     ? (json_int_t)(expires_ms - now_ms)
					     : 1));
	json_object_del(step, "expires");
}

/* One step at a time, so that none follows a failure. */
static enum rumor_result
write_steps(struct edit *edit)
{
	const json_t *steps = edit->draft.steps;
	enum rumor_result result = RUMOR_OK;

	edit->is_writing = true;
	for (size_t i = 0; i < json_array_size(steps) && result == RUMOR_OK; i++) {
		json_t *step = json_array_get(steps, i);
		json_auto_t *single = json_pack("[O]", step);

		convert_expiry(step);
		result = editor_check_signals(&edit->editor);
		if (result == RUMOR_OK)
			result = writer_run(
				edit->invocation, single, take_response, edit);
	}
	return result;
}

/* --- the command --- */

static enum rumor_result
save(struct edit *edit)
{
	enum rumor_result result = draft_compare(&edit->draft, edit->editor.path);

	if (result != RUMOR_OK)
		return result;
	if (json_array_size(edit->draft.steps) == 0)
		return report(RUMOR_OK, "no changes when the editor exited");
	/* The daemon may have restarted, and not know yet what it has missed. */
	result = wait_for_sync(edit->invocation);
	if (result == RUMOR_OK)
		result = check_conflicts(edit);
	return result == RUMOR_OK ? write_steps(edit) : result;
}

static void
report_kept_text(const struct edit *edit)
{
	const char *path = edit->editor.path;

	if (edit->is_writing)
		report_note("stopped after %zu of %zu writes were confirmed",
			edit->written_count, json_array_size(edit->draft.steps));
	else
		report_note("nothing was written");
	/* The editor may have removed the file, and left a backup beside it. */
	if (access(path, F_OK) != 0)
		return;
	report_note("your text is kept in %s", path);
	report_note("to see your changes, run: diff -u %s" EDITOR_COPY_SUFFIX " %s",
		path, path);
}

static enum rumor_result
edit_and_save(struct edit *edit)
{
	const struct draft *draft = &edit->draft;

	editor_init(&edit->editor, edit->invocation);

	enum rumor_result result = editor_run(&edit->editor,
		draft->is_prefix ? "keys.json" : draft->name, draft->text);

	if (result == RUMOR_OK)
		result = save(edit);

	bool keeps_text = result != RUMOR_OK && edit->editor.path != NULL;

	if (keeps_text)
		report_kept_text(edit);
	editor_fini(&edit->editor, keeps_text);
	return result;
}

static enum rumor_result
check_options(struct invocation *invocation)
{
	const char *name = invocation->operands[0];

	if (name[0] == '\0' || !bytes_is_utf8(bytes_of_string(name)))
		return report_usage(invocation, "KEY must be UTF-8, and not empty");
	if (invocation_has(invocation, "force")) {
		json_object_set_new(invocation->options, "wait", json_string("local"));
		json_object_set_new(invocation->params, "wait", json_string("local"));
	}
	quorum_use_by_default(invocation);
	return quorum_read_options(invocation);
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct edit edit = {.invocation = invocation};
	json_auto_t *info = nullptr;
	enum rumor_result result = check_options(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result == RUMOR_OK)
		result = wait_for_sync(invocation);
	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result != RUMOR_OK)
		return result;
	draft_init(&edit.draft, invocation, info);
	result = draft_read(&edit.draft);
	if (result == RUMOR_OK)
		result = hint_check_spelling(invocation,
			edit.draft.is_prefix ? HINT_PREFIX : HINT_KEY, edit.draft.name);
	if (result == RUMOR_OK && !edit.draft.is_prefix)
		result = hint_check_new_key(invocation);
	if (result == RUMOR_OK)
		result = edit_and_save(&edit);
	draft_fini(&edit.draft);
	return result;
}

static const struct option_entry options[] = {
	{.name = "prefix", .summary = "edit the keys below KEY as a JSON object"},
	{"wait", "MODE", "majority (default), all, or local for no quorum",
		.param = "wait"},
	{.name = "force",
		.summary = "edit even on a host that is cut off, as --wait local",
		.excludes = "wait"},
	{0},
};

const struct command command_edit = {
	.name = "edit",
	.operands = "KEY",
	.summary = "change a key or prefix in an editor",
	.examples = "rumor edit app/db\n"
		    "rumor edit --prefix app/",
	.text = "Opens $VISUAL, $EDITOR, editor or vi, and then writes the keys "
		"that you have changed. Each row is set or delete, a tab and the "
		"key. If somebody else has changed one of them meanwhile, nothing "
		"is written and the exit status is 5. After any failure, your text "
		"is kept in a file. See rumor-edit(1).",
	.options = options,
	.timeout_ms = EDIT_TIMEOUT_MS,
	.run = run,
};
