/* SPDX-License-Identifier: MIT */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/command.h"
#include "cli/daemon.h"
#include "cli/dump.h"
#include "cli/input.h"
#include "cli/invocation.h"
#include "cli/load_batch.h"
#include "cli/output.h"
#include "cli/report.h"
#include "cli/wait.h"
#include "base/size.h"
#include "base/timestamp.h"

/* How many refused keys are reported one by one. A daemon that is full could refuse a
 * million. */
#define REFUSED_TOLD_MAX 20

struct load {
	FILE *file;
	const char *name; /* of the file, for messages */
	char *text;       /* the buffer of getline() */
	size_t text_size;
	uint64_t line;      /* its number, counted from 1 */
	uint64_t read_size; /* bytes so far */
	bool has_begun;     /* the first line of the dump has been read */
	bool has_ended;     /* and the last */
	uint64_t item_count;

	/* With --mirror. */
	const char *prefix;
	json_t *keys; /* an object whose members are the keys that were read */
	enum rumor_result remove_result; /* the first failure, which ends it */

	struct load_batch batch;
	bool has_json;
	uint64_t counts[FATE_COUNT];
	uint64_t newer_here_count; /* of those with FATE_KEEP */
};

/* The word for one item, and the one for a number of items. */
static const char *const fates[FATE_COUNT][2] = {
	[FATE_ADD] = {"add", "added"},
	[FATE_CHANGE] = {"change", "changed"},
	[FATE_SAME] = {"same", "same"},
	[FATE_KEEP] = {"keep", "kept"},
	[FATE_EXPIRED] = {"expired", "expired"},
	[FATE_FOREIGN] = {"foreign", "facts of others"},
	[FATE_REFUSED] = {"refused", "refused"},
	[FATE_REMOVE] = {"remove", "removed"},
};

/* --- reading --- */

static enum rumor_result
refuse_line(const struct load *load, const char *why)
{
	return report(RUMOR_INVALID, "%s:%" PRIu64 ": %s", load->name, load->line, why);
}

static enum rumor_result
take_header(struct load *load, const json_t *line)
{
	json_int_t format = json_integer_value(json_object_get(line, "format"));

	if (load->line > 1)
		return refuse_line(load, "a dump begins within another");
	if (format != DUMP_FORMAT) {
		return report(RUMOR_INVALID,
			"%s:%" PRIu64 ": format %" JSON_INTEGER_FORMAT
			" is not known to this rumor, which reads %d",
			load->name, load->line, format, DUMP_FORMAT);
	}
	if (load->prefix != NULL && field_is_true(line, "incomplete")) {
		return refuse_line(load,
			"this dump is from a node that was not "
			"initialized; --mirror would remove the keys that it lacks");
	}
	load->has_begun = true;
	return RUMOR_OK;
}

static enum rumor_result
take_end(struct load *load, const json_t *line)
{
	uint64_t count = field_count(line, "count");

	load->has_ended = true;
	return count == load->item_count || json_object_get(line, "count") == NULL
		       ? RUMOR_OK
		       : report(RUMOR_INVALID,
				 "%s: lines are missing: %" PRIu64 " keys of %" PRIu64,
				 load->name, load->item_count, count);
}

static enum rumor_result
take_item(struct load *load, json_t *item, size_t line_len)
{
	struct entry entry = {
		.item = item,
		.key = json_string_value(json_object_get(item, "key")),
		.line = load->line,
	};
	bool has_text = json_is_string(json_object_get(item, "value"));
	bool has_base64 = json_object_get(item, "value_b64") != NULL;

	if (entry.key == NULL)
		return refuse_line(load, "\"key\" is not a string");
	if (has_text == has_base64 ||
		!rumor_value_get(item, &entry.value, &entry.value_len)) {
		return refuse_line(load,
			"it needs \"value\", a string, or \"value_b64\", one of "
			"base64");
	}
	if (json_object_get(item, "expires") != NULL &&
		!timestamp_parse(field_text(item, "expires"), &entry.expires_ms)) {
		free(entry.value);
		return refuse_line(load, "\"expires\" is not a time such as "
					 "2026-11-23T18:42:07.123Z");
	}
	load->item_count++;
	if (field_is_true(item, "ephemeral")) {
		free(entry.value);
		return RUMOR_OK;
	}
	if (load->prefix != NULL)
		json_object_set_new(load->keys, entry.key, json_true());
	json_incref(item);
	load_batch_add(&load->batch, &entry, line_len);
	return RUMOR_OK;
}

static enum rumor_result
take_object(struct load *load, json_t *object, size_t line_len)
{
	const char *kind = field_text(object, "dump");

	if (strcmp(kind, "begin") == 0)
		return take_header(load, object);
	if (load->has_ended)
		return refuse_line(load, "the dump ended before this line");
	if (strcmp(kind, "end") == 0)
		return take_end(load, object);
	if (json_object_get(object, "key") != NULL)
		return take_item(load, object, line_len);
	return refuse_line(load, "neither a key nor the end of the dump");
}

/* Reads a line that begins with a brace. */
static enum rumor_result
take_line(struct load *load)
{
	ssize_t len = getline(&load->text, &load->text_size, load->file);
	json_error_t error;

	if (len < 0) {
		return report(RUMOR_INVALID, "cannot read %s: %s", load->name,
			strerror(errno));
	}
	load->read_size += (uint64_t)len;
	/* With the newline, jansson would report a mistake at column 0. */
	if (load->text[len - 1] == '\n')
		len--;

	json_t *object =
		json_loadb(load->text, (size_t)len, JSON_REJECT_DUPLICATES, &error);

	if (object == NULL) {
		return report(RUMOR_INVALID, "%s:%" PRIu64 ": not JSON: column %d: %s",
			load->name, load->line, error.column, error.text);
	}

	enum rumor_result result = take_object(load, object, (size_t)len);

	json_decref(object);
	return result;
}

static enum rumor_result
check_end(const struct load *load)
{
	if (ferror(load->file)) {
		return report(RUMOR_INVALID, "cannot read %s: %s", load->name,
			strerror(errno));
	}
	if (load->line == 0)
		return report(RUMOR_INVALID, "%s is empty", load->name);
	if (load->prefix != NULL && !load->has_ended) {
		return report(RUMOR_INVALID,
			"%s may have been cut short, so nothing is removed: let its "
			"last line be {\"dump\":\"end\"}",
			load->name);
	}
	if (load->has_begun && !load->has_ended) {
		return report(RUMOR_INVALID,
			"%s was cut short: there is no end of the dump after line "
			"%" PRIu64,
			load->name, load->line);
	}
	return RUMOR_OK;
}

/* Reads items until the batch is full or the file ends. */
static enum rumor_result
fill_batch(struct load *load)
{
	enum rumor_result result = RUMOR_OK;

	while (result == RUMOR_OK && !load_batch_is_full(&load->batch)) {
		int first;

		do
			first = getc(load->file);
		while (first == ' ' || first == '\t' || first == '\r');
		if (first == EOF)
			return check_end(load);
		load->line++;
		/* This is checked before the line is read, because another file, such
		 * as /dev/zero, could be a single endless line. */
		if (first != '{')
			return refuse_line(
				load, "not a JSON object, as rumor list --json writes");
		ungetc(first, load->file);
		result = take_line(load);
	}
	return result;
}

/* --- results --- */

static void
write_row(const struct load *load, const struct entry *entry)
{
	const char *fate = fates[entry->fate][0];

	if (!load->has_json) {
		output_line("%-8s%s", fate, entry->key);
		return;
	}

	bool is_other = entry->fate == FATE_KEEP || entry->fate == FATE_CHANGE;
	json_t *row = json_pack("{ss ss so*}", "key", entry->key, "action", fate,
		"newer_here", is_other ? json_boolean(entry->is_newer_here) : NULL);

	output_json(row);
	json_decref(row);
}

static void
tally(struct load *load, const struct entry *entry)
{
	load->counts[entry->fate]++;
	load->newer_here_count += entry->fate == FATE_KEEP && entry->is_newer_here;
	if (entry->fate == FATE_REFUSED &&
		load->counts[FATE_REFUSED] <= REFUSED_TOLD_MAX) {
		report(RUMOR_REFUSED, "%s:%" PRIu64 ": %s: %s", load->name, entry->line,
			entry->key, entry->reason);
	}
	if (load->batch.is_dry_run)
		write_row(load, entry);
}

/* Nothing is removed without --mirror, so that is not counted then. */
static size_t
fate_count(const struct load *load)
{
	return load->prefix != NULL ? FATE_COUNT : FATE_REMOVE;
}

static void
write_counts(const struct load *load)
{
	if (load->has_json) {
		json_t *counts = json_object();

		for (size_t i = 0; i < fate_count(load); i++) {
			json_object_set_new(counts, fates[i][0],
				json_integer((json_int_t)load->counts[i]));
		}
		json_object_set_new(counts, "newer_here",
			json_integer((json_int_t)load->newer_here_count));
		output_json(counts);
		json_decref(counts);
		return;
	}
	output_text(load->batch.is_dry_run ? "would be: " : "");
	for (size_t i = 0; i < fate_count(load); i++) {
		output_format("%s%s %" PRIu64, i > 0 ? ", " : "", fates[i][1],
			load->counts[i]);
		if (i == FATE_KEEP && load->newer_here_count > 0) {
			output_format(" (%" PRIu64 " of them newer here)",
				load->newer_here_count);
		}
	}
	output_text("\n");
}

/* Writes the counts, and reports what can be done about keys that were left out.
 * Returns the exit status.
 */
static enum rumor_result
conclude(const struct load *load)
{
	uint64_t kept = load->counts[FATE_KEEP];
	uint64_t foreign = load->counts[FATE_FOREIGN];
	uint64_t refused = load->counts[FATE_REFUSED];

	write_counts(load);
	/* Keeps the order if standard error is the same terminal. */
	output_flush();
	if (kept > 0) {
		report(RUMOR_NEGATIVE,
			"keys that differ here, and stay: %" PRIu64
			" (--overwrite replaces them)",
			kept);
	}
	if (foreign > 0) {
		report(RUMOR_OK,
			"facts of other nodes, left out: %" PRIu64
			" (load the dump on these nodes to have them back)",
			foreign);
	}
	if (refused > REFUSED_TOLD_MAX) {
		report(RUMOR_REFUSED,
			"keys that were refused: %" PRIu64
			", the first of them as told above",
			refused);
	}
	if (refused > 0)
		return RUMOR_REFUSED;
	return kept > 0 ? RUMOR_NEGATIVE : RUMOR_OK;
}

/* --- loading --- */

/* Loads the file in batches. After a mistake in the file, the items before it are still
 * loaded. */
static enum rumor_result
load_all(struct load *load)
{
	struct load_batch *batch = &load->batch;
	struct stat file;
	uint64_t size = fstat(fileno(load->file), &file) == 0 && S_ISREG(file.st_mode)
				? (uint64_t)file.st_size
				: 0;
	uint64_t count = 0;
	enum rumor_result result;
	bool has_more;

	do {
		enum rumor_result read_result = fill_batch(load);

		has_more = load_batch_is_full(batch);
		result = load_batch_run(batch);
		for (size_t i = 0; i < batch->count; i++) {
			if (batch->entries[i].step == STEP_DONE) {
				tally(load, &batch->entries[i]);
				count++;
			}
		}
		load_batch_clear(batch);
		if (result == RUMOR_OK)
			result = read_result;
		report_progress(batch->is_dry_run ? "looked at" : "loaded", count,
			load->read_size, size);
	} while (result == RUMOR_OK && has_more);
	report_progress_end();
	return result;
}

/* --- removing --- */

static bool
remove_unless_read(void *context, const json_t *item)
{
	struct load *load = context;
	struct invocation *invocation = load->batch.invocation;
	struct entry entry = {.key = field_text(item, "key"), .fate = FATE_REMOVE};
	enum rumor_result result = RUMOR_OK;

	if (json_object_get(load->keys, entry.key) != NULL ||
		field_is_true(item, "ephemeral"))
		return true;
	if (!load->batch.is_dry_run)
		result = rumor_delete(invocation->rumor, entry.key, NULL);
	if (result == RUMOR_OK)
		tally(load, &entry);
	else if (result != RUMOR_NEGATIVE)
		load->remove_result = report_failure(invocation, result, entry.key);
	return load->remove_result == RUMOR_OK;
}

/* Removes the keys that are not in the dump. */
static enum rumor_result
remove_others(struct load *load)
{
	struct invocation *invocation = load->batch.invocation;
	json_t *params = json_pack("{sssb}", "prefix", load->prefix, "keys_only", true);
	enum rumor_result result =
		rumor_list_objects(invocation->rumor, params, remove_unless_read, load);

	json_decref(params);
	if (load->remove_result == RUMOR_OK && result != RUMOR_OK)
		return report_failure(invocation, result, load->prefix);
	return load->remove_result;
}

static enum rumor_result
check_prefix(const struct invocation *invocation, const char *prefix)
{
	if (prefix != NULL && prefix[0] == '\0')
		return report_usage(
			invocation, "an empty prefix would remove every key");
	if (prefix != NULL && prefix[0] == '@')
		return report_usage(invocation, "facts cannot be removed by --mirror");
	return RUMOR_OK;
}

/* A node that is not initialized does not know which keys to keep or to remove. Without
 * --mirror this consists of plain writes, which remain available. */
static enum rumor_result
await_keys(struct invocation *invocation, const json_t *info)
{
	bool is_mirror = invocation_has(invocation, "mirror");
	enum rumor_result result;

	if (!json_is_false(json_object_get(info, "initialized")) ||
		invocation_has(invocation, "dry-run") ||
		(invocation_has(invocation, "overwrite") && !is_mirror))
		return RUMOR_OK;
	result = wait_for_sync(invocation);
	if (result != RUMOR_TIMEOUT)
		return result;
	if (is_mirror)
		return report(
			result, "nothing was loaded: this node is not initialized");
	return report(RUMOR_OK, "warning: loading anyway; the values that the cluster "
				"turns out to have will win");
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *path = invocation->operands[0];
	const char *prefix = invocation_option(invocation, "mirror");
	json_t *info = NULL;
	enum rumor_result result = check_prefix(invocation, prefix);

	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result == RUMOR_OK)
		result = await_keys(invocation, info);
	if (result != RUMOR_OK) {
		json_decref(info);
		return result;
	}

	struct load load = {
		.file = input_open(path),
		.name = input_name(path),
		.has_json = invocation_has(invocation, "json"),
		.prefix = prefix,
		.keys = json_object(),
		.batch =
			{
				.invocation = invocation,
				.node = field_text(info, "node"),
				.value_len_max = size_clamp(
					field_count(json_object_get(info, "limits"),
						"value_bytes")),
				.overwrites = prefix != NULL ||
					      invocation_has(invocation, "overwrite"),
				.is_uninitialized =
					prefix == NULL && json_is_false(json_object_get(
								  info, "initialized")),
				.is_dry_run = invocation_has(invocation, "dry-run"),
			},
	};

	result = RUMOR_INVALID;
	if (load.file != NULL) {
		enum rumor_result load_result = load_all(&load);

		if (load_result == RUMOR_OK && prefix != NULL)
			load_result = remove_others(&load);
		result = conclude(&load);
		if (load_result != RUMOR_OK)
			result = load_result;
		fclose(load.file);
	}
	free(load.text);
	json_decref(load.keys);
	json_decref(info);
	return result;
}

static const struct option_entry options[] = {
	{.name = "mirror",
		.argument = "PREFIX",
		.summary = "overwrite, and remove what is not in FILE"},
	{.name = "dry-run",
		.letter = 'n',
		.summary = "change nothing, print what would happen"},
	{.name = "overwrite", .summary = "replace existing keys that differ"},
	OPTION_JSON,
	{0},
};

const struct command command_load = {
	.name = "load",
	.operands = "FILE|-",
	.summary = "set keys of a dump, or of lines of JSON",
	.text = "FILE is what rumor dump writes, or has lines such as {\"key\":\"a\","
		"\"value\":\"b\"}, as rumor list --json writes them. Existing keys "
		"with another value are kept unless --overwrite is given. Keys that "
		"have expired, ephemeral keys, and facts of other nodes, which only "
		"these can write, are left out. Keys that are not in FILE are not "
		"changed, except by --mirror, which needs the last line "
		"{\"dump\":\"end\"}: without it nothing is removed, since FILE may "
		"have been cut short. Prints how many keys were added, changed, kept "
		"and so on. The exit status is 1 if keys were kept, 2 if FILE is not "
		"complete, and 7 if keys were refused.",
	.options = options,
	.run = run,
};
