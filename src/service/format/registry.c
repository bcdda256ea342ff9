/* SPDX-License-Identifier: MIT */
#include "service/format/registry.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/printable.h"
#include "format/field.h"
#include "format/member_states.h"
#include "service/format/instance.h"

/* The value of an entry, and a reason. */
#define STATUS_VALUE_LEN_MAX ((size_t)2 * INSTANCE_VALUE_LEN_MAX)

/* --- keys --- */

json_t *
registry_reason(struct bytes text)
{
	char line[REGISTRY_REASON_LEN_MAX];
	size_t len = printable_copy(line, sizeof(line), text);

	for (size_t i = 0; i < len; i++)
		if (line[i] == '\t')
			line[i] = ' ';
	return json_stringn(line, len);
}

static json_t *
parse(struct bytes text, size_t len_max)
{
	return text.len <= len_max ? json_loadb((const char *)text.data, text.len,
					     JSON_REJECT_DUPLICATES, NULL)
				   : NULL;
}

static json_t *
decode_entry(
	const char *name, const char *node, struct bytes text, const char **ret_problem)
{
	json_auto_t *value = parse(text, INSTANCE_VALUE_LEN_MAX);

	return instance_from_value(name, node, value, ret_problem);
}

/* An invalid one is no problem: a state from before 0.4 may have other such keys. */
static json_t *
decode_status(const char *name, const char *node, struct bytes text)
{
	json_auto_t *value = parse(text, STATUS_VALUE_LEN_MAX);
	const char *problem;
	json_t *item = instance_from_value(name, node, value, &problem);

	if (item != NULL)
		json_object_set_new(item, "reason",
			registry_reason(bytes_of_string(field_text(value, "reason"))));
	return item;
}

/* `rest` is the part of the key that follows the node. */
static json_t *
decode(const char *name, const char *node, const char *rest, struct bytes value,
	const char **ret_problem)
{
	if (strcmp(name, SERVICE_DISABLED) == 0 && rest[0] == '\0' &&
		instance_is_node(node))
		return json_pack(
			"{ss so}", "node", node, "reason", registry_reason(value));
	if (rest[0] == '\0' || rest[1] == '\0' || strchr(rest + 1, '/') != NULL)
		return NULL;
	if (rest[0] == '/')
		return decode_entry(name, node, value, ret_problem);
	if (rest[0] == ':')
		return decode_status(name, node, value);
	if (!instance_is_label(name) || !instance_is_node(node) ||
		(strcmp(rest, SERVICE_DISABLED) != 0 &&
			strcmp(rest, SERVICE_NODE_DISABLED) != 0))
		return NULL;
	return json_pack("{ss ss so}", "name", name, "node", node, "reason",
		registry_reason(value));
}

json_t *
registry_decode(const char *key, struct bytes value, const char **ret_problem)
{
	*ret_problem = NULL;
	if (strncmp(key, SERVICE_ROOT, strlen(SERVICE_ROOT)) != 0)
		return NULL;

	const char *start = key + strlen(SERVICE_ROOT);
	const char *slash = strchr(start, '/');

	if (slash == NULL)
		return NULL;

	const char *node_start = slash + 1;
	size_t node_len =
		strcspn(node_start, strchr(node_start, '/') != NULL ? "/" : ":+");
	char *name = mem_format("%.*s", (int)(slash - start), start);
	char *node = mem_format("%.*s", (int)node_len, node_start);
	json_t *item = decode(name, node, node_start + node_len, value, ret_problem);

	free(node);
	free(name);
	return item;
}

enum registry_kind
registry_kind_of(const json_t *item)
{
	if (json_object_get(item, "address") == NULL)
		return REGISTRY_MAINTENANCE;
	return json_object_get(item, "reason") != NULL ? REGISTRY_STATUS
						       : REGISTRY_ENTRY;
}

/* --- states --- */

/* Takes over the key. */
static const char *
find_reason(const json_t *items, char *key)
{
	const char *reason = field_string(json_object_get(items, key), "reason");

	free(key);
	return reason;
}

const char *
registry_find_maintenance(const json_t *items, const json_t *instance)
{
	const char *name = field_text(instance, "name");
	const char *node = field_text(instance, "node");
	const char *reason = find_reason(
		items, mem_format(SERVICE_ROOT "%s/%s" SERVICE_DISABLED, name, node));

	if (reason == NULL)
		reason = find_reason(items, mem_format(DISABLED_NODES_ROOT "%s", node));
	if (reason == NULL)
		reason = find_reason(
			items, mem_format(SERVICE_ROOT "%s/%s" SERVICE_NODE_DISABLED,
				       name, node));
	return reason;
}

static json_t *
with_state(json_t *instance, const char *state, const char *reason)
{
	json_t *copy = json_copy(instance);

	json_object_set_new(copy, "state", json_string(state));
	json_object_set_new(copy, "reason", json_string(reason));
	return copy;
}

/* A node that joins does not learn of the members that are dead already. */
static json_t *
derive_state(json_t *instance, const json_t *items, const json_t *member_states)
{
	const char *maintenance = registry_find_maintenance(items, instance);
	const char *node_state =
		field_text(member_states, field_text(instance, "node"));
	const char *reported = field_text(instance, "reason");

	if (registry_kind_of(instance) == REGISTRY_ENTRY)
		return with_state(instance, "passing",
			maintenance != NULL ? "disabled, but its entry remains" : "");
	if (maintenance != NULL)
		return with_state(instance, "disabled", maintenance);
	if (strcmp(node_state, "dead") == 0)
		return with_state(instance, "unreachable", "its node is dead");
	if (strcmp(node_state, "left") == 0)
		return with_state(instance, "unreachable", "its node has left");
	if (!member_state_is_live(node_state))
		return with_state(instance, "unreachable", "its node is not a member");
	return with_state(instance, "failing",
		reported[0] != '\0' ? reported
				    : "its registrar is gone or cut off from rumord");
}

json_t *
registry_instances(json_t *items, const json_t *member_states)
{
	json_auto_t *registered = json_object();
	const char *key;
	json_t *item;
	size_t i;

	json_object_foreach(items, key, item)
	{
		if (registry_kind_of(item) != REGISTRY_MAINTENANCE)
			json_object_set(registered, key, item);
	}

	/* Entries sort before the status keys of their node, and so prevail. */
	json_t *instances = instances_sort(registered);

	json_array_foreach(instances, i, item)
	{
		json_array_set_new(
			instances, i, derive_state(item, items, member_states));
	}
	return instances;
}
