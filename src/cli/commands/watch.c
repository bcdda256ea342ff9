/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/line_separator.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/escape.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "cli/run/supervisor.h"
#include "cli/run/watch_operand.h"
#include "client/rumor.h"
#include "os/option.h"

/* The form of the rows. */
struct rows {
	bool has_json;
	bool has_keys;
	bool has_null;
};

struct watcher {
	struct supervisor supervisor;
	struct rows rows;
	struct batch batch;
	char *const *program; /* NULL if the rows are printed */
	bool is_once;  /* ends after the first change or run; has none at the start */
	bool is_ready; /* the first listing has ended */
	bool has_found_key;
	bool was_withholding; /* deletions, during the last run */
};

/* --- rows --- */

/* The object of the protocol, or one that only says what it is. */
static void
write_object(const struct rumor_change *change, FILE *row)
{
	json_auto_t *object =
		change->object != NULL ? json_deep_copy(change->object) : json_object();

	if (change->kind != RUMOR_SET) {
		json_object_set_new(object,
			change->kind == RUMOR_GONE ? "gone" : "ready", json_true());
	}
	json_dump_callback(object, line_separator_write, row, JSON_COMPACT);
	fputc('\n', row);
}

static void
write_text(const struct rows *rows, struct bytes text, FILE *row)
{
	fputc('\t', row);
	if (!rows->has_null)
		escape(text, row);
	else if (text.len > 0)
		fwrite(text.data, 1, text.len, row);
}

static void
write_row(const struct rows *rows, const struct rumor_change *change, FILE *row)
{
	static const char *const words[] = {
		[RUMOR_SET] = "set", [RUMOR_GONE] = "gone", [RUMOR_READY] = "ready"};

	if (rows->has_json) {
		write_object(change, row);
		return;
	}
	fputs(words[change->kind], row);
	if (change->kind != RUMOR_READY)
		write_text(rows, bytes_of_string(change->key), row);
	if (change->kind == RUMOR_SET && !rows->has_keys)
		write_text(rows, bytes_of(change->value, change->value_len), row);
	fputc(rows->has_null ? '\0' : '\n', row);
}

/* --- operands that match nothing --- */

static enum rumor_result
check_operands(const struct watcher *watcher)
{
	const struct invocation *invocation = watcher->supervisor.invocation;
	enum hint_kind kind =
		invocation_has(invocation, "exact") ? HINT_KEY : HINT_PREFIX;
	enum rumor_result result = RUMOR_OK;

	if (invocation->operand_count == 1 && watcher->has_found_key)
		return RUMOR_OK;
	for (size_t i = 0; i < invocation->operand_count && result == RUMOR_OK; i++) {
		const char *operand = invocation->operands[i];

		/* A key that is yet to be set may well be named "timeout". */
		bool is_last_key =
			kind == HINT_KEY && i + 1 == invocation->operand_count;

		if ((i > 0 && !is_last_key) || strchr(operand, '/') != NULL)
			result = watch_operand_check_program(invocation, i, operand);
		if (result == RUMOR_OK)
			result =
				watch_operand_check_spelling(invocation, kind, operand);
	}
	return result;
}

/* --- changes --- */

static void
on_change(void *context, const struct rumor_change *change)
{
	struct watcher *watcher = context;
	bool is_ready = change->kind == RUMOR_READY;
	bool was_ready = watcher->is_ready;
	char *row;
	size_t row_len;

	if (is_ready && was_ready)
		batch_note_reconnection(&watcher->batch);
	if (is_ready && !was_ready && check_operands(watcher) != RUMOR_OK)
		supervisor_stop(&watcher->supervisor, RUMOR_INVALID);
	watcher->has_found_key |= !is_ready;
	watcher->is_ready |= is_ready;
	if (watcher->supervisor.is_stopped ||
		(watcher->is_once && (!was_ready || is_ready)))
		return;

	FILE *stream = mem_open_stream(&row, &row_len);

	write_row(&watcher->rows, change, stream);
	fclose(stream);
	if (watcher->program == NULL) {
		output_bytes(bytes_of(row, row_len));
		if (watcher->is_once)
			supervisor_stop(&watcher->supervisor, RUMOR_OK);
	} else if (!is_ready) {
		batch_put(&watcher->batch, change->key, bytes_of(row, row_len));
		if (was_ready)
			batch_note_change(&watcher->batch, loop_now());
	}
	free(row);
}

/* Prints the rows, or runs the program if it is due and does not run yet. */
static uint64_t
advance(void *context)
{
	struct watcher *watcher = context;
	struct supervisor *supervisor = &watcher->supervisor;
	struct batch *batch = &watcher->batch;
	size_t withheld_count = supervisor_info(supervisor).withheld_count;

	output_flush();
	if (output_failed())
		supervisor_stop(supervisor, RUMOR_OK);
	if (watcher->program == NULL || child_runs(&supervisor->loop.child) ||
		supervisor_awaits_sync(supervisor))
		return 0;
	/* The program may have put off its work, and no key has to change for this. */
	if (watcher->was_withholding && withheld_count == 0)
		batch_hurry(batch);
	if (!batch_is_due(batch, loop_now()))
		return batch->due_ms;
	watcher->was_withholding = withheld_count > 0;
	batch_begin(batch);
	batch_start(batch, &supervisor->loop, watcher->program, withheld_count);
	return 0;
}

/* A program that could not be run has said so itself. */
static void
on_program_exit(void *context, int status)
{
	struct watcher *watcher = context;

	uint64_t now_ms = loop_now();

	batch_end(&watcher->batch, status != 0, now_ms);

	char *retry = batch_describe_retry(&watcher->batch, now_ms);

	if (watcher->is_once && (status == 0 || watcher->batch.retry_ms == 0))
		supervisor_stop(&watcher->supervisor, (enum rumor_result)status);
	else if (status != 0 && status != CHILD_NOT_FOUND &&
		 status != CHILD_NOT_RUNNABLE)
		report_note("%s failed with exit status %d; %s", watcher->program[0],
			status, retry);
	free(retry);
}

/* --- the command --- */

static enum rumor_result
watch(struct watcher *watcher, const struct invocation *invocation)
{
	struct supervisor *supervisor = &watcher->supervisor;
	enum rumor_result result =
		supervisor_connect(supervisor, invocation->timeout_ms);

	if (result != RUMOR_OK)
		return result;
	if (!watcher->is_once)
		batch_hurry(&watcher->batch);
	supervisor->has_handler = !watcher->is_once;
	supervisor->loop.has_output = watcher->program == NULL;
	if (watcher->program != NULL)
		loop_catch_signals(&supervisor->loop);
	result = supervisor_watch(
		supervisor, (struct rumor_watch){
				    .prefixes = invocation->operands,
				    .prefix_count = invocation->operand_count,
				    .members = invocation_has(invocation, "members"),
				    .keys_only = watcher->rows.has_keys,
				    .no_hold = invocation_has(invocation, "no-hold"),
				    .exact = invocation_has(invocation, "exact"),
				    .handler = on_change,
			    });
	return result == RUMOR_OK ? supervisor_run(supervisor) : result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	static const struct supervisor_hooks hooks = {
		.advance = advance, .on_exit = on_program_exit};
	struct watcher watcher = {
		.supervisor = {invocation, &hooks, .context = &watcher},
		.rows.has_json = invocation_has(invocation, "json"),
		.rows.has_keys = invocation_has(invocation, "keys"),
		.rows.has_null = invocation_has(invocation, "null"),
		.program = invocation->command_line,
		.is_once = invocation_has(invocation, "once"),
	};

	if (invocation_has(invocation, "members") && invocation->operand_count > 0)
		return report_usage(invocation,
			"--members takes no PREFIX; put -- before a program");
	if (invocation_has(invocation, "exact") && invocation->operand_count == 0)
		return report_usage(invocation, "--exact requires a key");
	/* A whole key can end in "*", and the daemon refuses an empty one. */
	for (size_t i = 0;
		i < invocation->operand_count && !invocation_has(invocation, "exact");
		i++)
		if (watch_operand_check_form(invocation, invocation->operands[i]) !=
			RUMOR_OK)
			return RUMOR_INVALID;
	if (invocation->command_line == NULL &&
		(invocation_has(invocation, "retry") ||
			invocation_has(invocation, "debounce")))
		return report_usage(
			invocation, "--retry and --debounce require -- PROGRAM");
	batch_init(&watcher.batch, invocation);

	enum rumor_result result = watch(&watcher, invocation);

	supervisor_fini(&watcher.supervisor);
	batch_fini(&watcher.batch);
	return result;
}

static const struct option_entry options[] = {
	{.name = "members", .summary = "watch membership instead of keys"},
	{.name = "exact",
		.summary = "take each PREFIX as one whole key",
		.excludes = "members"},
	{.name = "once", .summary = "print only the first change, then exit"},
	{.name = "keys", .summary = "omit the values", .excludes = "members"},
	{.name = "null",
		.letter = '0',
		.summary = "terminate rows with NUL instead of newline"},
	{.name = "no-hold",
		.summary = "report keys as gone even if the state was lost"},
	BATCH_OPTIONS,
	OPTION_JSON,
	{0},
};

const struct command command_watch = {
	.name = "watch",
	.operands = "[PREFIX...] [-- PROGRAM...]",
	.summary = "watch keys for changes",
	.examples = "rumor watch app/\n"
		    "rumor watch app/ -- systemctl reload app",
	.text = "Prints the existing keys, the row `ready`, and then each change. A "
		"row is `set`, the key and the value, or `gone` and the key, separated "
		"by tabs and escaped as by `list`. With PROGRAM, the command prints "
		"nothing and instead runs PROGRAM at startup and after changes, "
		"batching those within 100 ms. Runs never overlap, and each receives "
		"the new rows on standard input. A failed run is retried. The "
		"command survives daemon restarts, after which it reports only the "
		"differences. See rumor-mirror(1).",
	.options = options,
	.run = run,
};
