/* SPDX-License-Identifier: MIT */
#include "cli/load/load.h"

#include <stdio.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/input.h"
#include "cli/load/load_batch.h"
#include "cli/load/load_input.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "cli/load/load_tally.h"
#include "cli/run/daemon.h"
#include "os/option.h"

/* --- loading --- */

static enum rumor_result
count(void *context, const struct entry *entry)
{
	struct load *load = context;

	load_tally_add(&load->tally, entry);
	return RUMOR_OK;
}

static enum rumor_result
apply(struct load *load)
{
	enum rumor_result result;

	load->batch.is_dry_run = load->is_dry_run;
	load->batch.done = count;
	result = load_pass_items(load, NULL);
	if (result == RUMOR_OK && load->input.mirror != NULL)
		result = load_pass_others(load, load->input.mirror, FATE_REMOVE);
	if (result == RUMOR_OK && load->tally.has_extra)
		result = load_pass_others(load, load->input.scope, FATE_EXTRA);
	if (load->is_dry_run && !load->skips_refused &&
		load->tally.counts[FATE_REFUSED] > 0)
		report(RUMOR_REFUSED, "nothing would be loaded without --skip-refused");
	return result;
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
	return report(RUMOR_OK, "warning: loading anyway; any values that the cluster "
				"already has will win");
}

static enum rumor_result
load_file(struct load *load, FILE *file, const json_t *info)
{
	enum rumor_result result = load_input_read(&load->input, file);

	if (result == RUMOR_OK) {
		result = await_keys(load->invocation, info);
		if (result != RUMOR_OK)
			return result;
	}
	if (result == RUMOR_OK && !load->is_dry_run)
		result = load_check(load);
	if (result == RUMOR_OK)
		result = apply(load);

	enum rumor_result counted = load_tally_conclude(&load->tally);

	return result != RUMOR_OK ? result : counted;
}

/* --- the command --- */

static enum load_format
format_of(const struct invocation *invocation)
{
	const char *name = invocation_option(invocation, "format");

	return name != NULL ? load_format_find(name) : FORMAT_DUMP;
}

static bool
is_key_text(const char *text)
{
	return text == NULL || (bytes_is_utf8(bytes_of_string(text)) &&
				       !bytes_has_control(bytes_of_string(text)));
}

static enum rumor_result
check_options(const struct invocation *invocation)
{
	const char *mirror = invocation_option(invocation, "mirror");

	if (mirror != NULL && mirror[0] == '\0') {
		return report_usage(invocation,
			"an empty prefix would remove every key; to list "
			"the keys that are not in FILE, use -n --extra");
	}
	if (mirror != NULL && mirror[0] == '@')
		return report_usage(invocation, "facts cannot be removed by --mirror");
	if (!is_key_text(mirror) ||
		!is_key_text(invocation_option(invocation, "prefix")))
		return report_usage(invocation,
			"a prefix must be UTF-8 without control characters");
	if (format_of(invocation) == FORMAT_UNKNOWN)
		return report_usage(
			invocation, "--format must be consul, etcd, env, json or dump");
	if (invocation_has(invocation, "extra") &&
		!invocation_has(invocation, "dry-run"))
		return report_usage(invocation, "--extra requires --dry-run");
	return RUMOR_OK;
}

static void
load_init(struct load *load, struct invocation *invocation, const json_t *info)
{
	const char *mirror = invocation_option(invocation, "mirror");
	const char *prefix = invocation_option(invocation, "prefix");
	const char *name = input_name(invocation->operands[0]);
	bool is_dry_run = invocation_has(invocation, "dry-run");
	bool overwrites = mirror != NULL || invocation_has(invocation, "overwrite");

	*load = (struct load){
		.invocation = invocation,
		.rules = load_rules_of(info),
		.input.name = name,
		.input.format = format_of(invocation),
		.input.prefix = prefix != NULL ? prefix : "",
		.input.mirror = mirror,
		.input.overwrites = overwrites,
		.input.rules = &load->rules,
		.batch.invocation = invocation,
		.batch.rules = &load->rules,
		.batch.overwrites = overwrites,
		.batch.is_uninitialized =
			mirror == NULL &&
			json_is_false(json_object_get(info, "initialized")),
		.batch.context = load,
		.tally.name = name,
		.tally.has_json = invocation_has(invocation, "json"),
		.tally.is_dry_run = is_dry_run,
		.tally.has_removed = mirror != NULL,
		.tally.has_extra = invocation_has(invocation, "extra"),
		.is_dry_run = is_dry_run,
		.skips_refused = invocation_has(invocation, "skip-refused"),
	};
	load_input_init(&load->input);
}

static void
load_fini(struct load *load)
{
	for (size_t i = 0; i < load->batch.count; i++)
		load_entry_fini(&load->batch.entries[i]);
	load_input_fini(&load->input);
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_t *info = NULL;
	enum rumor_result result = check_options(invocation);

	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result != RUMOR_OK)
		return result;

	FILE *file = input_open(invocation->operands[0]);
	struct load load;

	result = RUMOR_INVALID;
	if (file != NULL) {
		load_init(&load, invocation, info);
		result = load_file(&load, file, info);
		load_fini(&load);
		fclose(file);
	}
	json_decref(info);
	return result;
}

static const struct option_entry options[] = {
	{.name = "format",
		.argument = "FORMAT",
		.summary = "dump (default), consul, etcd, env or json"},
	{.name = "prefix",
		.argument = "PREFIX",
		.summary = "prepend PREFIX to each key"},
	{.name = "overwrite", .summary = "replace existing keys that differ"},
	{.name = "mirror",
		.argument = "PREFIX",
		.summary = "make the keys under PREFIX match FILE"},
	{.name = "skip-refused", .summary = "skip invalid keys and load the rest"},
	{.name = "dry-run",
		.letter = 'n',
		.summary = "print the actions without changing anything"},
	{.name = "extra",
		.summary = "with -n, also list keys that are not in FILE",
		.excludes = "mirror"},
	OPTION_JSON,
	{0},
};

const struct command command_load = {
	.name = "load",
	.operands = "FILE|-",
	.summary = "import keys from a dump, JSON, Consul, etcd or .env",
	.text = "FILE is a dump, or JSON objects such as "
		"{\"key\":\"a\",\"value\":\"b\"}, as printed by `rumor list --json`. "
		"With --format it is the output of `consul kv export` or `etcdctl get "
		"-w json`, a .env file, or a nested JSON object. All input is "
		"validated before the first write. The last occurrence of a duplicate "
		"key wins. Existing keys with a different value are kept unless "
		"--overwrite is given. Expired keys, ephemeral keys and other nodes' "
		"facts are skipped. --mirror overwrites and deletes only keys under "
		"PREFIX, and rejects input that may be truncated, such as JSON lines "
		"without a final {\"dump\":\"end\"}. The exit status is 1 if keys were "
		"kept, 2 if FILE is invalid or incomplete, and 7 if keys were refused.",
	.options = options,
	.run = run,
};
