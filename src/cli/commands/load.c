/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/commands/wait.h"
#include "cli/io/input.h"
#include "cli/load/load_batch.h"
#include "cli/load/load_entries.h"
#include "cli/load/load_input.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "cli/load/load_tally.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/event_key.h"
#include "format/field.h"
#include "os/option.h"
#include "release/release_guard.h"

/*
 * One run of `load`. It has three phases, and only the last writes:
 *
 * 1. load_input_read() parses the whole input.
 * 2. check() finds what the daemon would refuse, and load_pass_prepare() updates
 *    the node.
 * 3. load_pass_run() sends the entries to the daemon, and then the keys to remove.
 *
 * All functions report their failures.
 */
struct load {
	struct invocation *invocation;
	struct load_rules rules;
	struct load_input input;
	struct load_pass pass;
	struct load_tally tally;
	bool skips_refused;
	bool is_denied; /* a key to remove */
};

/* --- keys that are not in the input --- */

static bool
is_other(const struct load *load, const json_t *item)
{
	const char *key = field_text(item, "key");
	const char *scope = load->input.scope;

	/* An input with the scope "app/" says nothing of the key "app". */
	if (load->input.mirror != nullptr &&
		(!prefix_covers(load->input.mirror, key) ||
			strncmp(key, scope, strlen(scope)) != 0))
		return false;
	return !field_is_true(item, "ephemeral") &&
	       !event_key_is_generated(key, field_string(item, "expires") != NULL) &&
	       load_entries_find(&load->input.entries, bytes_of_string(key)) == nullptr;
}

/* Whether some key can have both prefixes. */
static bool
overlaps(const char *prefix, const char *root)
{
	return strncmp(prefix, root, strnlen(prefix, strlen(root))) == 0;
}

static bool
add_other(void *context, const json_t *item)
{
	struct load *load = context;
	struct bytes key = bytes_of_string(field_text(item, "key"));

	if (!is_other(load, item))
		return true;

	struct entry *entry = load_entries_add(
		&load->input.entries, &(struct load_item){.key = key}, key);

	entry->is_listed = true;
	entry->fate = load->tally.has_extra ? FATE_EXTRA : FATE_NONE;
	return true;
}

/* Lists the keys that --mirror or --extra compare with the input. */
static enum rumor_result
list_keys(struct load *load, rumor_object_handler handler)
{
	const char *prefix =
		load->tally.has_extra ? load->input.scope : load->input.mirror;

	if (prefix == NULL)
		return RUMOR_OK;

	/* Only a listing with values tells which keys expire. */
	bool may_remove_events =
		!load->tally.has_extra &&
		(overlaps(prefix, EVENT_ROOT) || overlaps(prefix, QUESTION_ROOT));
	enum rumor_result result = daemon_list(load->invocation->rumor,
		json_pack("{ss sb so* ss*}", "prefix", prefix, "keys_only",
			!may_remove_events, "all",
			load->tally.has_extra ? json_true() : NULL, "wait",
			invocation_option(load->invocation, "wait")),
		handler, load);

	return result == RUMOR_OK ? result
				  : report_failure(load->invocation, result,
					    prefix[0] != '\0' ? prefix : NULL);
}

/* --- limits and access --- */

/* What can be said about the entries without reading their keys. */
struct estimate {
	uint64_t write_size; /* of the keys and values that may be written */
	bool has_read_only;  /* a key that is acceptable only if it does not change */
};

static const char *
advise(const struct load *load, bool is_read)
{
	if (is_read)
		return "use sudo, join the group rumord-read, or see control.rules";
	return rumor_is_read_only(load->invocation->rumor)
		       ? "requires root or the rumord group; try sudo"
		       : "use sudo, join the group rumord-write, or see control.rules";
}

static enum rumor_result
deny(const struct load *load, const struct entry *entry, const char *verb)
{
	return report(RUMOR_DENIED,
		"%s:%" PRIu64 ": %s: this user may not %s this key (%s)",
		load->input.name, entry->item.line, entry->key, verb,
		advise(load, strcmp(verb, "read") == 0));
}

static bool
check_removal(void *context, const json_t *item)
{
	struct load *load = context;
	const char *key = field_text(item, "key");

	load->is_denied = is_other(load, item) &&
			  !load_rules_may_write(&load->rules, bytes_of_string(key));
	if (load->is_denied)
		report_note("%s: this user may not remove this key (%s)", key,
			advise(load, false));
	return !load->is_denied;
}

static enum rumor_result
check_entry(struct load *load, const struct entry *entry, struct estimate *estimate)
{
	bool may_read = load_rules_may_read(&load->rules, entry->full_key);

	if (entry->fate == FATE_REFUSED && !load->skips_refused)
		load_tally_add(&load->tally, entry);
	if (entry->fate != FATE_NONE)
		return RUMOR_OK;
	if (load_rules_is_foreign(&load->rules, entry->full_key))
		return may_read ? RUMOR_OK : deny(load, entry, "read");
	if (load_rules_may_write(&load->rules, entry->full_key)) {
		estimate->write_size += entry->full_key.len + entry->item.value.len;
		return RUMOR_OK;
	}
	/* Only when overwriting is the key read before it is written. */
	estimate->has_read_only = true;
	return load->pass.overwrites && may_read ? RUMOR_OK
						 : deny(load, entry, "write");
}

/* Counts as the daemon does, which allows any write that does not enlarge the state.
 * `size_max` is 0 for no limit. */
static enum rumor_result
check_change(const struct load *load, const struct entry *entry, uint64_t *state_size,
	uint64_t size_max)
{
	uint64_t size = (uint64_t)entry->item.key.len + entry->item.value.len;

	if (!load_rules_may_write(&load->rules, entry->full_key))
		return deny(load, entry, "write");
	*state_size += size;
	*state_size -=
		entry->replaced_size < *state_size ? entry->replaced_size : *state_size;
	if (size <= entry->replaced_size || size_max == 0 || *state_size <= size_max)
		return RUMOR_OK;
	return report(RUMOR_REFUSED,
		"%s:%" PRIu64 ": %s: the state would exceed %" PRIu64
		" bytes (limits.state_size_max), so nothing was loaded; --skip-refused "
		"loads what fits",
		load->input.name, entry->item.line, entry->key, size_max);
}

/* Checks each change that a dry run finds. */
static enum rumor_result
check_changes(struct load *load, uint64_t state_size, uint64_t size_max)
{
	struct load_pass dry_run = load->pass;
	struct entry *entry;

	dry_run.is_dry_run = true;

	enum rumor_result result = load_pass_run(&dry_run, &load->input.entries);

	TAILQ_FOREACH(entry, &load->input.entries.list, link)
	{
		if (result == RUMOR_OK &&
			(entry->fate == FATE_ADD || entry->fate == FATE_CHANGE))
			result = check_change(load, entry, &state_size, size_max);
		if (entry->fate != FATE_REFUSED)
			entry->fate = FATE_NONE;
	}
	return result;
}

static enum rumor_result
check(struct load *load)
{
	uint64_t size_max = load->skips_refused ? 0 : load->rules.state_size_max;
	struct estimate estimate = {0};
	enum rumor_result result = RUMOR_OK;
	const struct entry *entry;
	json_auto_t *status = nullptr;

	TAILQ_FOREACH(entry, &load->input.entries.list, link)
	{
		if (result == RUMOR_OK)
			result = check_entry(load, entry, &estimate);
	}
	if (result == RUMOR_OK && load->tally.counts[FATE_REFUSED] > 0)
		return report(RUMOR_REFUSED,
			"nothing was loaded; --skip-refused loads the other keys");
	if (result == RUMOR_OK && load->input.mirror != NULL &&
		!load_rules_may_write_all(&load->rules, load->input.mirror))
		result = list_keys(load, check_removal);
	if (load->is_denied)
		return RUMOR_DENIED;
	if (result == RUMOR_OK && estimate.write_size > 0 && size_max > 0)
		result = daemon_ask(load->invocation, "cluster.status", NULL, &status);

	uint64_t state_size = field_count(status, "state_bytes");

	/* Reading each key doubles the time, and is not needed if all would fit as new.
	 */
	if (result != RUMOR_OK ||
		(!estimate.has_read_only &&
			(size_max == 0 ||
				state_size + estimate.write_size <= size_max)))
		return result;
	return check_changes(load, state_size, size_max);
}

/* --- loading --- */

/* Takes the keys that releases need out of those that --mirror removes. */
static enum rumor_result
protect_releases(struct load *load)
{
	struct release_guard guard = {load->invocation, .plans = json_object()};
	struct entry *entry;

	TAILQ_FOREACH(entry, &load->input.entries.list, link)
	{
		release_guard_plan(&guard, entry->key, entry->item.value);
	}
	TAILQ_FOREACH(entry, &load->input.entries.list, link)
	{
		if (entry->is_listed && release_guard_keeps(&guard, entry->key, true))
			entry->fate = FATE_PROTECTED;
	}
	json_decref(guard.plans);
	return guard.result;
}

static enum rumor_result
apply(struct load *load)
{
	enum rumor_result result = load_pass_run(&load->pass, &load->input.entries);
	const struct entry *entry;

	if (result == RUMOR_OK)
		result = list_keys(load, add_other);
	if (result == RUMOR_OK && load->input.mirror != NULL)
		result = protect_releases(load);
	if (result == RUMOR_OK && load->input.mirror != NULL)
		result = load_pass_run(&load->pass, &load->input.entries);
	if (result == RUMOR_OK && !load->pass.is_dry_run)
		result = daemon_flush(load->invocation);
	TAILQ_FOREACH(entry, &load->input.entries.list, link)
	{
		if (entry->fate != FATE_NONE)
			load_tally_add(&load->tally, entry);
	}
	if (load->pass.is_dry_run && !load->skips_refused &&
		load->tally.counts[FATE_REFUSED] > 0)
		report_note("nothing would be loaded without --skip-refused");
	/* The request that timed out may be a read with writes behind it. */
	if (result == RUMOR_TIMEOUT && !load->pass.is_dry_run)
		report_note("the load is incomplete, and uncounted writes may still "
			    "take effect; run it again");
	return result;
}

/* The writes leave their conditions to this node, which also waives its wait. */
static enum rumor_result
await_keys(struct invocation *invocation, const json_t *info)
{
	bool is_early = json_is_false(json_object_get(info, "initialized")) ||
			json_is_false(json_object_get(info, "synced"));
	enum rumor_result result = is_early && !quorum_is_waived(invocation)
					   ? wait_for_sync(invocation)
					   : RUMOR_OK;

	if (result != RUMOR_TIMEOUT)
		return result;
	if (field_is_true(info, "initialized") || invocation_has(invocation, "mirror"))
		return report(result, "nothing was loaded");
	return report(result, "nothing was loaded; to restore a lost cluster, load "
			      "with --wait local, and then run rumor bootstrap");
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
	if (result == RUMOR_OK && load->input.prefix[0] == '/')
		hint_warn_if_misspelled(
			load->invocation, HINT_PREFIX, load->input.prefix);
	if (result == RUMOR_OK && !load->pass.is_dry_run)
		result = check(load);
	if (result == RUMOR_OK && !load->pass.is_dry_run)
		result = load_pass_prepare(&load->pass, &load->input.entries);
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
	const char *prefix = invocation_option(invocation, "prefix");

	if (mirror != NULL && mirror[0] == '\0') {
		return report_usage(invocation,
			"an empty prefix would remove every key; to list "
			"the keys that are not in FILE, use -n --extra");
	}
	if (mirror != NULL &&
		hint_check_removal(invocation, "remove", mirror) != RUMOR_OK)
		return RUMOR_INVALID;
	if (mirror != NULL && mirror[0] == '@')
		return report_usage(invocation, "facts cannot be removed by --mirror");
	if (!is_key_text(mirror) ||
		!is_key_text(invocation_option(invocation, "strip")) ||
		!is_key_text(prefix))
		return report_usage(invocation,
			"a prefix must be UTF-8 without control characters");
	if (prefix != nullptr && load_rules_has_extra_slash(prefix))
		return report_usage(invocation, "--prefix %s" LOAD_EXTRA_SLASH, prefix);
	if (format_of(invocation) == FORMAT_UNKNOWN)
		return report_usage(invocation,
			"--format must be consul, etcd, env, json or dump; "
			"if the file is YAML, " LOAD_CONVERSION_ADVICE);
	if (invocation_has(invocation, "expand") && format_of(invocation) != FORMAT_ENV)
		return report_usage(invocation, "--expand requires --format env");
	if (invocation_has(invocation, "extra") &&
		!invocation_has(invocation, "dry-run"))
		return report_usage(invocation, "--extra requires --dry-run");
	return quorum_read_local_option(invocation);
}

static void
load_init(struct load *load, struct invocation *invocation, const json_t *info)
{
	const char *mirror = invocation_option(invocation, "mirror");
	const char *prefix = invocation_option(invocation, "prefix");
	const char *strip = invocation_option(invocation, "strip");
	const char *name = input_name(invocation->operands[0]);
	bool is_dry_run = invocation_has(invocation, "dry-run");
	bool overwrites = mirror != NULL || invocation_has(invocation, "overwrite");

	*load = (struct load){
		.invocation = invocation,
		.rules = load_rules_of(info),
		.input.name = name,
		.input.format = format_of(invocation),
		.input.expands = invocation_has(invocation, "expand"),
		.input.strip = strip != NULL ? strip : "",
		.input.prefix = prefix != NULL ? prefix : "",
		.input.mirror = mirror,
		.input.overwrites = overwrites,
		.input.rules = &load->rules,
		.pass.invocation = invocation,
		.pass.rules = &load->rules,
		.pass.overwrites = overwrites,
		.pass.local_wait = daemon_local_wait(info),
		.pass.skips_sync = quorum_is_waived(invocation),
		.pass.is_uninitialized =
			quorum_is_waived(invocation) &&
			json_is_false(json_object_get(info, "initialized")),
		.pass.is_dry_run = is_dry_run,
		.tally.name = name,
		.tally.has_json = invocation_has(invocation, "json"),
		.tally.is_import = format_of(invocation) != FORMAT_DUMP,
		.tally.is_dry_run = is_dry_run,
		.tally.has_removed = mirror != NULL,
		.tally.has_extra = invocation_has(invocation, "extra"),
		.skips_refused = invocation_has(invocation, "skip-refused"),
	};
	load_entries_init(&load->input.entries);
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_auto_t *info = nullptr;
	enum rumor_result result = check_options(invocation);

	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result != RUMOR_OK)
		return result;

	FILE *file = input_open(invocation->operands[0]);
	struct load load;

	if (file == NULL)
		return RUMOR_INVALID;
	load_init(&load, invocation, info);
	result = load_file(&load, file, info);
	load_input_fini(&load.input);
	json_decref(load.pass.local_wait);
	fclose(file);
	return result;
}

static const struct option_entry options[] = {
	{.name = "format",
		.argument = "FORMAT",
		.summary = "dump (default), consul, etcd, env or json"},
	{.name = "expand",
		.summary = "replace ${NAME} in a .env file by its earlier value"},
	{.name = "strip",
		.argument = "PREFIX",
		.summary = "load only the keys under PREFIX, without it"},
	{.name = "prefix",
		.argument = "PREFIX",
		.summary = "put the keys under PREFIX"},
	{.name = "overwrite", .summary = "replace existing keys that differ"},
	{.name = "mirror",
		.argument = "PREFIX",
		.summary = "make the keys under PREFIX match FILE",
		.is_single = true},
	{.name = "wait",
		.argument = "MODE",
		.summary = "local: do not wait for a sync or a quorum",
		.excludes = "mirror"},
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
	.examples = "rumor load rumord.dump\n"
		    "rumor load --format env --prefix env/app/ .env",
	.text = "FILE is a dump, or JSON objects such as "
		"{\"key\":\"a\",\"value\":\"b\"}, as printed by `rumor list --json`. "
		"With --format it is the output of `consul kv export` or `etcdctl get "
		"-w json`, a .env file, or a nested JSON object. All input is "
		"validated before the first write. The last occurrence of a duplicate "
		"key wins. Existing keys with a different value are kept unless "
		"--overwrite is given, so adding keys needs a quorum. Expired keys, "
		"ephemeral keys, events and other "
		"nodes' facts are skipped. --mirror overwrites and deletes only keys "
		"under PREFIX, and rejects input that may be truncated, such as JSON "
		"lines without a final {\"dump\":\"end\"}. The exit status is 1 if "
		"keys were kept, 2 if FILE is invalid or incomplete, and 7 if keys "
		"were refused. See rumor-load(1).",
	.options = options,
	.run = run,
};
