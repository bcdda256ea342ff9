/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdio.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/escape.h"
#include "cli/args/invocation.h"
#include "cli/run/batch.h"
#include "cli/run/follow.h"
#include "client/rumor.h"
#include "os/option.h"

/* The form of the rows. */
struct rows {
	bool has_json;
	bool has_keys;
	bool has_null;
};

/* The object of the protocol, or one that only says what it is. */
static void
write_object(const struct rumor_change *change, FILE *row)
{
	json_t *object =
		change->object != NULL ? json_deep_copy(change->object) : json_object();

	if (change->kind != RUMOR_SET) {
		json_object_set_new(object,
			change->kind == RUMOR_GONE ? "gone" : "ready", json_true());
	}
	json_dumpf(object, row, JSON_COMPACT);
	fputc('\n', row);
	json_decref(object);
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
write_row(void *context, const struct rumor_change *change, FILE *row)
{
	static const char *const words[] = {
		[RUMOR_SET] = "set", [RUMOR_GONE] = "gone", [RUMOR_READY] = "ready"};
	const struct rows *rows = context;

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

static enum rumor_result
run(struct invocation *invocation)
{
	struct rows rows = {
		.has_json = invocation_has(invocation, "json"),
		.has_keys = invocation_has(invocation, "keys"),
		.has_null = invocation_has(invocation, "null"),
	};
	const struct follower follower = {
		.watch =
			{
				.prefixes = invocation->operands,
				.prefix_count = invocation->operand_count,
				.members = invocation_has(invocation, "members"),
				.keys_only = rows.has_keys,
			},
		.ends_after_first = invocation_has(invocation, "once"),
		.write_row = write_row,
		.context = &rows,
	};

	if (follower.watch.members && invocation->operand_count > 0)
		return report_usage(invocation, "--members takes no PREFIX");
	if (invocation->command_line == NULL &&
		(invocation_has(invocation, "retry") ||
			invocation_has(invocation, "debounce")))
		return report_usage(
			invocation, "--retry and --debounce require -- PROGRAM");
	return follow(invocation, &follower);
}

static const struct option_entry options[] = {
	{.name = "members", .summary = "watch membership instead of keys"},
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
	.text = "Prints the existing keys, the row `ready`, and then each change. A "
		"row is `set`, the key and the value, or `gone` and the key, separated "
		"by tabs and escaped as by `list`. With PROGRAM, the command prints "
		"nothing and instead runs PROGRAM at startup and after changes, "
		"batching those within 100 ms. Runs never overlap, and each receives "
		"the new rows on standard input, with those of a failed run. The "
		"command survives daemon restarts, "
		"after which it reports only the differences.",
	.options = options,
	.run = run,
};
