/* SPDX-License-Identifier: MIT */
#include "cli/load/dump.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/output.h"
#include "cli/load/backup.h"
#include "cli/load/document.h"
#include "cli/load/env_dialects.h"
#include "cli/load/load_parser.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "os/option.h"

#define REFUSAL_COUNT_MAX 20

struct dump {
	struct backup backup; /* its path is NULL for standard output */
	enum load_format format;
	json_t *status; /* of the node */
	bool has_ephemeral_key;
	uint64_t count;
	uint64_t total; /* 0 if unknown */

	/* For FORMAT_JSON and FORMAT_ENV. */
	struct document *document;
	char *prefix;
	bool is_for_sh;      /* FORMAT_ENV, but the dotenv libraries need not read it */
	bool has_shared_key; /* one that is not a fact */
	uint64_t refused_count;
};

/* The status of a node that has yet to sync does not describe what it will list. */
static enum rumor_result
await_node(struct invocation *invocation, struct dump *dump)
{
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", NULL, &dump->status);

	if (result != RUMOR_OK || field_is_true(dump->status, "synced"))
		return result;
	result = wait_for_sync(invocation);
	if (result != RUMOR_OK)
		return report(result, "%s was not written",
			dump->backup.path != NULL ? dump->backup.path : "the dump");
	json_decref(dump->status);
	dump->status = NULL;
	return daemon_ask(invocation, "cluster.status", NULL, &dump->status);
}

static const char *
state_id_of(const json_t *status)
{
	return field_text(json_object_get(status, "node"), "state_id");
}

/* The daemon can restart between two pages of a listing. */
static enum rumor_result
check_state(struct invocation *invocation, const struct dump *dump)
{
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", NULL, &status);

	if (result == RUMOR_OK &&
		strcmp(state_id_of(status), state_id_of(dump->status)) != 0)
		return report(
			RUMOR_UNREACHABLE, "rumord lost its state during the dump");
	return result;
}

/* A dump has the cluster's time, so that a wrong clock on this host changes no TTL. */
static json_t *
cluster_time(const struct dump *dump, uint64_t wall_ms)
{
	json_int_t error_ms =
		json_integer_value(json_object_get(dump->status, "clock_error_ms"));
	char text[TIMESTAMP_TEXT_SIZE];

	return json_string(timestamp_format(wall_ms + (uint64_t)error_ms, text));
}

static void
write_header(const char *prefix, struct dump *dump)
{
	const json_t *node = json_object_get(dump->status, "node");
	const char *id = state_id_of(dump->status);
	bool is_whole = prefix[0] == '\0';

	dump->total = is_whole ? field_count(dump->status, "keys") : 0;
	output_json_new(json_pack("{ss si ss ss so ss* so* ss*}", "dump", "begin",
		"format", DUMP_FORMAT, "cluster", field_text(node, "cluster"), "node",
		field_text(node, "name"), "time", cluster_time(dump, clock_wall_ms()),
		"prefix", is_whole ? NULL : prefix, "count",
		is_whole ? json_integer((json_int_t)dump->total) : NULL, "state_id",
		id[0] != '\0' ? id : NULL));
}

static bool
write_item(void *context, const json_t *item)
{
	static const char *const names[] = {
		"key", "value", "value_b64", "version", "origin", "modified"};
	struct dump *dump = context;
	uint64_t expires_ms;
	json_t *line;

	/* Only the program that holds the key can say that it exists. */
	if (field_is_true(item, "ephemeral")) {
		dump->has_ephemeral_key = true;
		return true;
	}
	line = json_object();
	/* A member that the item does not have is NULL, which json_object_set()
	 * ignores. */
	for (size_t i = 0; i < countof(names); i++)
		json_object_set(line, names[i], json_object_get(item, names[i]));
	if (timestamp_parse(field_text(item, "expires"), &expires_ms))
		json_object_set_new(line, "expires", cluster_time(dump, expires_ms));
	output_json_new(line);
	dump->count++;
	backup_compare(&dump->backup, item);
	report_progress("dumped", dump->count, dump->count, dump->total);
	return !output_failed();
}

static enum rumor_result
report_empty(const struct invocation *invocation, const struct dump *dump,
	const char *prefix)
{
	bool may_be_file = strchr(prefix, '/') == NULL || strchr(prefix, '.') != NULL;

	if (dump->has_ephemeral_key)
		return report(RUMOR_NEGATIVE, "only ephemeral keys match, which are "
					      "not dumped; use rumor list");
	if (dump->format == FORMAT_DUMP && may_be_file)
		return report(RUMOR_NEGATIVE,
			"no key begins with %s (to write a file, use -o)", prefix);
	return hint_report_absent(invocation, HINT_PREFIX, prefix);
}

static enum rumor_result
write_dump(struct invocation *invocation, struct dump *dump)
{
	const char *prefix =
		invocation->operand_count > 0 ? invocation->operands[0] : "";

	write_header(prefix, dump);
	json_object_set_new(invocation->params, "all", json_true());

	enum rumor_result result = rumor_list_objects(
		invocation->rumor, invocation->params, write_item, dump);

	report_progress_end();
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	result = check_state(invocation, dump);
	if (result != RUMOR_OK)
		return result;
	output_json_new(
		json_pack("{ss sI}", "dump", "end", "count", (json_int_t)dump->count));
	if (dump->count == 0 && prefix[0] != '\0')
		return report_empty(invocation, dump, prefix);
	return RUMOR_OK;
}

/* --- JSON and .env --- */

static void
refuse_key(struct dump *dump, const char *name, const char *reason)
{
	if (dump->refused_count++ < REFUSAL_COUNT_MAX)
		report_note("%s%s: %s", dump->prefix, name, reason);
}

static const char *
check_portable(struct bytes value)
{
	char *text = mem_format("%.*s", (int)value.len, (const char *)value.data);
	bool is_portable = env_portable_quote(text) != NULL;

	free(text);
	return is_portable
		       ? nullptr
		       : "python-dotenv or Node would misread this value; use --format "
			 "sh for a shell or systemd, or else rumor exec";
}

static bool
add_item(void *context, const json_t *item)
{
	struct dump *dump = context;
	const char *key = field_text(item, "key");
	const char *name = prefix_strip(dump->prefix, key);
	const char *reason = "invalid response: missing or malformed value";
	void *value = NULL;
	size_t len = 0;

	if (field_is_true(item, "ephemeral")) {
		dump->has_ephemeral_key = true;
		return true;
	}
	if (json_object_get(item, "expires") != NULL)
		reason = "the key has a TTL, which would be lost";
	else if (item_value(item, &value, &len))
		reason = document_add(dump->document, name, bytes_of(value, len));
	if (reason == NULL && dump->format == FORMAT_ENV && !dump->is_for_sh)
		reason = check_portable(bytes_of(value, len));
	if (reason != NULL)
		refuse_key(dump, name, reason);
	free(value);
	backup_compare(&dump->backup, item);
	dump->count++;
	dump->has_shared_key |= key[0] != '@';
	return true;
}

static enum rumor_result
write_document(struct invocation *invocation, struct dump *dump)
{
	struct bytes text = {0};
	enum rumor_result result = daemon_list(invocation->rumor,
		json_pack("{ss sb}", "prefix", dump->prefix, "all", true), add_item,
		dump);

	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	result = check_state(invocation, dump);
	if (result != RUMOR_OK)
		return result;
	/* After state loss a node has only facts, which must not replace a file. */
	if (dump->count == 0 || (dump->prefix[0] == '\0' && !dump->has_shared_key))
		return report_empty(invocation, dump, dump->prefix);

	const char *marker = document_finish(dump->document, &text);

	if (marker != NULL)
		refuse_key(dump, marker,
			"at the top level, rumor load takes this name for a field of "
			"another format");
	if (dump->refused_count > 0)
		return report(RUMOR_REFUSED,
			"nothing was written: --format %s cannot hold %" PRIu64
			" of the keys; choose another prefix, or omit --format",
			invocation_option(invocation, "format"), dump->refused_count);
	output_bytes(text);
	return RUMOR_OK;
}

/* --- the command --- */

static enum rumor_result
run(struct invocation *invocation)
{
	const char *path = invocation_option(invocation, "output");
	const char *format = invocation_option(invocation, "format");
	bool has_only_strings = invocation_has(invocation, "strings");
	bool is_for_sh = format != NULL && strcmp(format, "sh") == 0;
	struct dump dump = {
		.backup.path = path != NULL && strcmp(path, "-") != 0 ? path : NULL,
		.format = format != NULL ? load_format_find(format) : FORMAT_DUMP,
		.is_for_sh = is_for_sh,
	};

	if (is_for_sh)
		dump.format = FORMAT_ENV;
	if (dump.format != FORMAT_DUMP && dump.format != FORMAT_JSON &&
		dump.format != FORMAT_ENV)
		return report_usage(
			invocation, "--format must be json, env, sh or dump");
	if (has_only_strings && dump.format != FORMAT_JSON)
		return report_usage(invocation, "--strings requires --format json");

	enum rumor_result result =
		dump.backup.path != NULL ? output_to_file(path) : RUMOR_OK;

	dump.prefix = prefix_close(field_text(invocation->params, "prefix"));
	if (result == RUMOR_OK)
		result = await_node(invocation, &dump);
	if (result == RUMOR_OK)
		result = backup_read(
			&dump.backup, dump.format, dump.prefix, dump.status);
	if (result == RUMOR_OK && dump.format == FORMAT_DUMP) {
		result = write_dump(invocation, &dump);
	} else if (result == RUMOR_OK) {
		dump.document = document_new(dump.format, has_only_strings);
		result = write_document(invocation, &dump);
	}
	if (result == RUMOR_OK)
		result = backup_check(&dump.backup, invocation, dump.status);
	if (result == RUMOR_OK && daemon_may_be_cut_off(dump.status))
		report_note("warning: this node may be cut off "
			    "(see rumor status), so the dump may be outdated");
	backup_fini(&dump.backup);
	document_free(dump.document);
	free(dump.prefix);
	json_decref(dump.status);
	return result;
}

static const struct option_entry options[] = {
	{.name = "output",
		.letter = 'o',
		.argument = "FILE",
		.summary = "write to FILE, replacing it atomically"},
	{.name = "format",
		.argument = "SYNTAX",
		.summary = "dump (default), json, env or sh"},
	{.name = "strings",
		.summary = "with --format json, print every value as a string"},
	{0},
};

const struct command command_dump = {
	.name = "dump",
	.operands = "[PREFIX]",
	.operand_param = "prefix",
	.summary = "export keys and values for rumor load",
	.examples = "rumor dump -o rumord.dump\n"
		    "rumor dump --format json app/",
	.text = "Prints one JSON object per line: a header, each key that begins with "
		"PREFIX, and a trailer with the key count. A dump without the trailer "
		"is incomplete. Facts of nodes that are not alive are included; "
		"ephemeral keys and locks are not. The exit status is 1 if no key "
		"begins with PREFIX. With --format, it prints the keys below PREFIX, "
		"without it, as a nested JSON object or as a .env file. "
		"If the format cannot hold a key, nothing is printed and the exit "
		"status is 7. See rumor-dump(1).",
	.options = options,
	.run = run,
};
