/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "service/commands/service.h"
#include "service/format/instance.h"
#include "service/format/registry.h"

/* One service of a node, or all of them. */
struct target {
	struct invocation *invocation;
	const char *name; /* NULL for all */
	const char *node;
	json_t *items; /* of the target's keys, as last read; see registry_decode() */
};

static bool
take_item(void *context, const char *key, const void *value, size_t value_len,
	const char *version)
{
	struct target *target = context;
	const char *problem;
	json_auto_t *item = registry_decode(key, bytes_of(value, value_len), &problem);

	(void)version;
	if (field_string(item, "name") != NULL &&
		strcmp(field_text(item, "node"), target->node) == 0)
		json_object_set(target->items, key, item);
	return true;
}

static enum rumor_result
read_items(struct target *target)
{
	char *prefix = target->name != NULL ? mem_format(SERVICE_ROOT "%s/%s",
						      target->name, target->node)
					    : mem_copy_string(SERVICE_ROOT);

	json_object_clear(target->items);

	enum rumor_result result =
		rumor_list(target->invocation->rumor, prefix, take_item, target);

	free(prefix);
	return result == RUMOR_OK ? RUMOR_OK
				  : report_failure(target->invocation, result, NULL);
}

static size_t
count_of(const struct target *target, enum registry_kind kind)
{
	size_t count = 0;
	const char *key;
	json_t *item;

	json_object_foreach(target->items, key, item)
	{
		count += registry_kind_of(item) == kind;
	}
	return count;
}

/* `name` is NULL for the key of the node. Returns the key; free() it. */
static char *
make_key(const struct target *target, const char *name, const char *suffix)
{
	return name != NULL
		       ? mem_format(SERVICE_ROOT "%s/%s%s", name, target->node, suffix)
		       : mem_format(DISABLED_NODES_ROOT "%s", target->node);
}

/* Writes a maintenance key, or deletes it if `reason` is NULL. Reports a failure other
 * than RUMOR_NEGATIVE. */
static enum rumor_result
write_key(const struct target *target, const char *name, const char *suffix,
	const char *reason)
{
	char *key = make_key(target, name, suffix);
	json_auto_t *params =
		json_pack("{ss ss* sb}", "key", key, "value", reason, "durable", 1);
	json_auto_t *answer = NULL;
	enum rumor_result result = daemon_ask(target->invocation,
		reason != NULL ? "kv.set" : "kv.delete", params, &answer);

	free(key);
	return result;
}

/* Does so for the copy of the node's key in each of its services. */
static enum rumor_result
write_copies(const struct target *target, const char *reason)
{
	const char *former = "";
	const char *key;
	json_t *item;

	json_object_foreach(target->items, key, item)
	{
		const char *name = field_text(item, "name");
		enum rumor_result result =
			strcmp(name, former) != 0
				? write_key(target, name, SERVICE_NODE_DISABLED, reason)
				: RUMOR_OK;

		if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
			return result;
		former = name;
	}
	return RUMOR_OK;
}

static enum rumor_result
read_members(const struct target *target, json_t *states)
{
	enum rumor_result result =
		daemon_member_states(target->invocation->rumor, states);

	return result == RUMOR_OK ? RUMOR_OK
				  : report_failure(target->invocation, result, NULL);
}

/* Fails for a name that is neither a member nor in any key that was read. */
static enum rumor_result
check_node(const struct target *target)
{
	json_auto_t *states = json_object();
	enum rumor_result result = read_members(target, states);

	if (result == RUMOR_OK && json_object_get(states, target->node) == NULL &&
		json_object_size(target->items) == 0)
		result = report(RUMOR_NEGATIVE,
			"no member is named %s; see rumor members", target->node);
	return result;
}

/* --- disable --- */

static enum rumor_result
await_removal(struct target *target)
{
	uint64_t until_ms = loop_now() + target->invocation->timeout_ms;
	enum rumor_result result;
	const char *key;
	json_t *item;

	do
		result = read_items(target);
	while (result == RUMOR_OK && count_of(target, REGISTRY_ENTRY) > 0 &&
		daemon_pause(until_ms));
	if (result != RUMOR_OK || count_of(target, REGISTRY_ENTRY) == 0)
		return result;
	json_object_foreach(target->items, key, item)
	{
		if (registry_kind_of(item) == REGISTRY_ENTRY)
			report_note("%s is still listed", key);
	}
	return report(RUMOR_TIMEOUT,
		"the maintenance is stored, but not in effect: %s is slow or cut off, "
		"or these entries are not from rumor service register",
		target->node);
}

/* The entries of a dead node are hidden, but it may serve the other side of a
 * partition. */
static enum rumor_result
judge_dead_node(const struct target *target)
{
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(target->invocation, "cluster.status", NULL, &status);

	if (result != RUMOR_OK)
		return result;
	if (!daemon_may_be_cut_off(status))
		return report(RUMOR_OK,
			"warning: %s is dead; it will learn of the maintenance when it "
			"returns",
			target->node);
	return report(RUMOR_TIMEOUT,
		"the maintenance is stored, but this node reaches neither %s nor most "
		"other members, which may still list it; repeat the command there",
		target->node);
}

/* A misspelled name would leave the service in use. */
static enum rumor_result
check_service(const struct target *target)
{
	if (target->name == NULL || invocation_has(target->invocation, "force"))
		return RUMOR_OK;

	char *prefix = mem_format(SERVICE_ROOT "%s/", target->name);
	enum rumor_result result = prefix_probe(target->invocation->rumor, prefix);

	free(prefix);
	if (result == RUMOR_NEGATIVE)
		return report_usage(target->invocation,
			"no host has registered %s; see rumor service list --all, or "
			"add --force to disable it before it starts",
			target->name);
	return result == RUMOR_OK ? RUMOR_OK
				  : report_failure(target->invocation, result, NULL);
}

static enum rumor_result
store_maintenance(struct target *target)
{
	const char *reason = field_text(target->invocation->params, "message");
	enum rumor_result result =
		write_key(target, target->name, SERVICE_DISABLED, reason);

	if (result != RUMOR_OK)
		return result;
	if (target->name == NULL)
		return write_copies(target, reason);
	if (count_of(target, REGISTRY_ENTRY) + count_of(target, REGISTRY_STATUS) == 0)
		report_note("%s is not registered on %s; it will start disabled",
			target->name, target->node);
	return RUMOR_OK;
}

static enum rumor_result
disable(struct target *target)
{
	json_auto_t *states = json_object();
	enum rumor_result result = check_node(target);

	if (result == RUMOR_OK)
		result = check_service(target);
	if (result == RUMOR_OK)
		result = store_maintenance(target);
	if (result == RUMOR_OK)
		result = await_removal(target);
	/* Only now, since the node may have been declared dead meanwhile. */
	if (result == RUMOR_OK)
		result = read_members(target, states);
	if (result == RUMOR_OK && strcmp(field_text(states, target->node), "dead") == 0)
		result = judge_dead_node(target);
	if (result == RUMOR_OK && strcmp(field_text(states, target->node), "left") == 0)
		report_note("%s is stopped; if it has been renamed, disable it under "
			    "its new name",
			target->node);
	return result;
}

/* --- enable --- */

static enum rumor_result
enable_node(struct target *target)
{
	enum rumor_result deleted = write_key(target, NULL, SERVICE_DISABLED, NULL);
	enum rumor_result result = deleted == RUMOR_OK || deleted == RUMOR_NEGATIVE
					   ? write_copies(target, NULL)
					   : deleted;
	const char *key;
	json_t *item;

	if (result == RUMOR_OK && deleted == RUMOR_NEGATIVE)
		result = check_node(target);
	if (result == RUMOR_OK)
		result = read_items(target);
	if (result != RUMOR_OK)
		return result;
	if (deleted == RUMOR_NEGATIVE)
		report_note("%s was not disabled as a whole", target->node);
	json_object_foreach(target->items, key, item)
	{
		if (registry_kind_of(item) == REGISTRY_MAINTENANCE)
			report_note("%s stays disabled until: rumor service enable %s "
				    "--node %s",
				field_text(item, "name"), field_text(item, "name"),
				target->node);
	}
	return RUMOR_OK;
}

/* Returns RUMOR_NEGATIVE if the key is absent. Reports any other failure. */
static enum rumor_result
find_key(const struct target *target, const char *name, const char *suffix)
{
	char *key = make_key(target, name, suffix);
	void *value = NULL;
	size_t len;
	enum rumor_result result =
		rumor_get(target->invocation->rumor, key, &value, &len, NULL);

	free(value);
	free(key);
	return result == RUMOR_OK || result == RUMOR_NEGATIVE
		       ? result
		       : report_failure(target->invocation, result,
				 "cannot tell whether the node is disabled");
}

static enum rumor_result
enable(struct target *target)
{
	if (target->name == NULL)
		return enable_node(target);

	enum rumor_result result =
		write_key(target, target->name, SERVICE_DISABLED, NULL);

	if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
		return result;

	enum rumor_result found = find_key(target, target->name, SERVICE_NODE_DISABLED);

	if (found == RUMOR_NEGATIVE)
		found = find_key(target, NULL, SERVICE_DISABLED);
	if (found != RUMOR_OK && found != RUMOR_NEGATIVE)
		return found;
	if (found == RUMOR_OK)
		return report(RUMOR_CONFLICT,
			"%s stays disabled with its node until: rumor service enable "
			"--all --node %s",
			target->name, target->node);
	if (result == RUMOR_OK)
		return RUMOR_OK;
	result = check_node(target);
	if (result == RUMOR_OK)
		report_note("%s was not disabled on %s", target->name, target->node);
	return result;
}

/* --- the commands --- */

static enum rumor_result
check_arguments(const struct invocation *invocation)
{
	const char *node = invocation_option(invocation, "node");

	/* An empty shell variable must not select all services. */
	if ((invocation->operand_count > 0) == invocation_has(invocation, "all"))
		return report_usage(invocation, "expected either SERVICE or --all");
	if (node != NULL && !instance_is_node(node))
		return report_usage(invocation, "invalid node name \"%s\"", node);
	return service_check_arguments(invocation);
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *node = invocation_option(invocation, "node");
	enum rumor_result result = check_arguments(invocation);
	json_auto_t *info = NULL;

	if (result == RUMOR_OK)
		result = wait_for_sync(invocation);
	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "server.info", NULL, &info);
	if (result != RUMOR_OK)
		return result;

	struct target target = {
		.invocation = invocation,
		.name = invocation->operand_count > 0 ? invocation->operands[0] : NULL,
		.node = node != NULL ? node : field_text(info, "node"),
		.items = json_object(),
	};

	result = read_items(&target);
	if (result == RUMOR_OK)
		result = invocation->command == &command_service_disable
				 ? disable(&target)
				 : enable(&target);
	json_decref(target.items);
	return result;
}

/* clang-format off */
#define TARGET_OPTIONS \
	{.name = "all", .summary = "the node as a whole, instead of one SERVICE"}, \
	{.name = "node", .argument = "NODE", .summary = "on NODE (default: this node)", \
		.is_single = true}
/* clang-format on */

static const struct option_entry disable_options[] = {
	TARGET_OPTIONS,
	{"message", "TEXT", "give the reason", .letter = 'm', .param = "message"},
	{.name = "force", .summary = "even if no host has registered SERVICE"},
	{0},
};

static const struct option_entry enable_options[] = {TARGET_OPTIONS, {0}};

const struct command command_service_disable = {
	.name = "service disable",
	.operands = "[SERVICE]",
	.summary = "take a node's instances out of service",
	.examples = "rumor service disable --all -m 'kernel upgrade'",
	.text = "Their programs keep running. They stay unlisted until rumor service "
		"enable, also across restarts. The command waits until their entries "
		"are gone, and otherwise exits with 4.",
	.options = disable_options,
	.run = run,
};

const struct command command_service_enable = {
	.name = "service enable",
	.operands = "[SERVICE]",
	.summary = "undo rumor service disable",
	.examples = "rumor service enable --all",
	.text = "The instances return if they are healthy. A service that was disabled "
		"by name stays so after --all, and the reverse.",
	.options = enable_options,
	.run = run,
};
