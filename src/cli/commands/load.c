/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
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
#include "cli/load/load_stage.h"
#include "cli/load/load_tally.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

/*
 * One run of `load`. It has three phases, and only the last writes:
 *
 * 1. load_input_read() parses the whole input and stages its items.
 * 2. load_check() finds what the daemon would refuse.
 * 3. Passes send the items, and then the keys to remove, to the daemon in batches.
 *
 * All functions report their failures.
 */
struct load {
	struct invocation *invocation;
	struct load_rules rules;
	struct load_input input;
	struct load_batch batch;
	struct load_tally tally;
	bool is_dry_run;
	bool skips_refused;

	/* For load_check(). */
	uint64_t write_size; /* of the keys and values that may be written */
	uint64_t state_size; /* as it would be after the items so far */
};

/* --- the items of the input --- */

/* Passes the staged items through the batch. Unless it is NULL, `screen` sees each
 * entry first; it clears `*is_wanted` to leave the entry out, and a failure ends the
 * pass. */
static enum rumor_result
load_pass_items(struct load *load,
	enum rumor_result (*screen)(struct load *, const struct entry *, bool *))
{
	struct load_stage *stage = &load->input.stage;
	uint64_t total = load->input.staged_count - stage->replaced_count;
	const char *verb = load->batch.is_dry_run ? "checked" : "loaded";
	enum rumor_result result = RUMOR_OK;
	struct load_item item;

	load_stage_rewind(stage);
	for (uint64_t i = 1; result == RUMOR_OK && load_stage_next(stage, &item); i++) {
		struct entry entry;
		bool is_wanted = true;

		load_entry_init(&entry, &load->batch, &item);
		if (screen != NULL)
			result = screen(load, &entry, &is_wanted);
		if (result == RUMOR_OK && is_wanted)
			result = load_batch_add(&load->batch, &entry);
		else
			load_entry_fini(&entry);
		if (i % LOAD_BATCH_COUNT == 0)
			report_progress(verb, i, i, total);
	}
	report_progress_end();
	if (result == RUMOR_OK)
		result = load_stage_result(stage);
	return result == RUMOR_OK ? load_batch_flush(&load->batch) : result;
}

/* --- keys that are not in the input --- */

struct listing {
	struct load *load;
	enum fate fate;
	enum rumor_result result; /* the first failure, which ends it */
};

static bool
add_unless_read(void *context, const json_t *item)
{
	struct listing *listing = context;
	struct load *load = listing->load;
	const char *key = field_text(item, "key");

	if (!field_is_true(item, "ephemeral") &&
		!load_stage_has(&load->input.stage, bytes_of_string(key)))
		listing->result =
			load_batch_add_other(&load->batch, key, listing->fate);
	return listing->result == RUMOR_OK;
}

/* Passes the keys with this prefix that only the cluster has through the batch. */
static enum rumor_result
load_pass_others(struct load *load, const char *prefix, enum fate fate)
{
	struct listing listing = {.load = load, .fate = fate};
	json_t *params = json_pack("{ss sb so*}", "prefix", prefix, "keys_only", true,
		"all", fate == FATE_EXTRA ? json_true() : NULL);
	enum rumor_result result = rumor_list_objects(
		load->invocation->rumor, params, add_unless_read, &listing);

	json_decref(params);
	if (listing.result != RUMOR_OK)
		return listing.result;
	if (result != RUMOR_OK)
		return report_failure(
			load->invocation, result, prefix[0] != '\0' ? prefix : NULL);
	result = load_stage_result(&load->input.stage);
	return result == RUMOR_OK ? load_batch_flush(&load->batch) : result;
}

/* --- limits and access --- */

static enum rumor_result
deny(const struct load *load, const struct entry *entry, const char *verb)
{
	const char *advice = rumor_is_read_only(load->invocation->rumor)
				     ? "requires root or the rumord group; try sudo"
				     : "see control.rules";

	if (entry->fate == FATE_REMOVE) {
		return report(RUMOR_DENIED,
			"%s: this user may not remove this key (%s)", entry->key,
			advice);
	}
	return report(RUMOR_DENIED,
		"%s:%" PRIu64 ": %s: this user may not %s this key (%s)",
		load->input.name, entry->item.line, entry->key, verb, advice);
}

/* Gets the keys that the user may only read, which is enough if they do not change. */
static enum rumor_result
deny_change(void *context, const struct entry *entry)
{
	bool changes = entry->fate == FATE_ADD || entry->fate == FATE_CHANGE ||
		       entry->fate == FATE_REMOVE;

	return changes ? deny(context, entry, "write") : RUMOR_OK;
}

static enum rumor_result
screen_entry(struct load *load, const struct entry *entry, bool *is_wanted)
{
	char space[LOAD_FULL_KEY_SIZE];
	struct bytes key = load_rules_full_key(&load->rules, entry->item.key, space);

	*is_wanted = false;
	if (entry->step == STEP_DONE) {
		if (entry->fate == FATE_REFUSED && !load->skips_refused)
			load_tally_add(&load->tally, entry);
		return RUMOR_OK;
	}
	if (entry->is_foreign)
		return load_rules_may_read(&load->rules, key)
			       ? RUMOR_OK
			       : deny(load, entry, "read");
	if (load_rules_may_write(&load->rules, key)) {
		load->write_size += key.len + entry->item.value.len;
		return RUMOR_OK;
	}
	/* Only then is the key read before it is written. */
	*is_wanted = load->batch.overwrites && load_rules_may_read(&load->rules, key);
	return *is_wanted ? RUMOR_OK : deny(load, entry, "write");
}

static enum rumor_result
check_keys(struct load *load)
{
	const char *mirror = load->input.mirror;
	enum rumor_result result;

	load->batch.done = deny_change;
	result = load_pass_items(load, screen_entry);
	if (result != RUMOR_OK)
		return result;
	if (load->tally.counts[FATE_REFUSED] > 0) {
		return report(RUMOR_REFUSED,
			"nothing was loaded; --skip-refused loads the other keys");
	}
	if (mirror != NULL && !load_rules_may_write_all(&load->rules, mirror))
		return load_pass_others(load, mirror, FATE_REMOVE);
	return RUMOR_OK;
}

/* --- room in the state --- */

/* Counts as the daemon does, which allows any write that does not enlarge the state. */
static enum rumor_result
add_growth(void *context, const struct entry *entry)
{
	struct load *load = context;
	uint64_t size = (uint64_t)entry->item.key.len + entry->item.value.len;

	if (entry->fate != FATE_ADD && entry->fate != FATE_CHANGE)
		return RUMOR_OK;
	load->state_size += size;
	load->state_size -= entry->replaced_size < load->state_size
				    ? entry->replaced_size
				    : load->state_size;
	if (size <= entry->replaced_size ||
		load->state_size <= load->rules.state_size_max)
		return RUMOR_OK;
	return report(RUMOR_REFUSED,
		"%s:%" PRIu64 ": %s: the state would exceed %" PRIu64
		" bytes (limits.state_size_max), so nothing was loaded; --skip-refused "
		"loads what fits",
		load->input.name, entry->item.line, entry->key,
		load->rules.state_size_max);
}

static enum rumor_result
check_room(struct load *load)
{
	json_t *status;
	enum rumor_result result =
		daemon_ask(load->invocation, "cluster.status", NULL, &status);

	if (result != RUMOR_OK)
		return result;
	load->state_size = field_count(status, "state_bytes");
	json_decref(status);
	/* Reading each key doubles the time, and is not needed if all would fit as new.
	 */
	if (load->state_size + load->write_size <= load->rules.state_size_max)
		return RUMOR_OK;
	load->batch.done = add_growth;
	return load_pass_items(load, NULL);
}

static enum rumor_result
load_check(struct load *load)
{
	enum rumor_result result;

	load->batch.is_dry_run = true;
	result = check_keys(load);
	if (result != RUMOR_OK || load->skips_refused || load->write_size == 0 ||
		load->rules.state_size_max == 0)
		return result;
	return check_room(load);
}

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
