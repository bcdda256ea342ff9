/* SPDX-License-Identifier: MIT */
#include "consul/catalog.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "format/field.h"
#include "format/member_states.h"
#include "service/format/registry.h"

/* Of a node or an instance in a response. */
#define ITEM_SIZE 1024

void
catalog_init(struct catalog *catalog, uint64_t keep_ms, uint64_t index)
{
	*catalog = (struct catalog){
		.items = json_object(),
		.members = json_object(),
		.nodes = json_object(),
		.services = {json_object(), index},
		.by_node = {json_object(), index},
		.instances = json_object(),
		.index = index,
		.nodes_index = index,
	};
	isolation_init(&catalog->isolation, keep_ms);
}

void
catalog_fini(struct catalog *catalog)
{
	json_decref(catalog->items);
	json_decref(catalog->members);
	json_decref(catalog->nodes);
	json_decref(catalog->services.by_name);
	json_decref(catalog->by_node.by_name);
	json_decref(catalog->instances);
	isolation_fini(&catalog->isolation);
}

/* --- changes --- */

const char *
catalog_set_key(struct catalog *catalog, const char *key, struct bytes value)
{
	const char *problem;
	json_t *item = registry_decode(key, value, &problem);

	if (item != NULL)
		json_object_set_new(catalog->items, key, item);
	else
		json_object_del(catalog->items, key);
	return problem;
}

void
catalog_delete_key(struct catalog *catalog, const char *key)
{
	isolation_note_removal(
		&catalog->isolation, json_object_get(catalog->items, key));
	json_object_del(catalog->items, key);
}

void
catalog_set_member(struct catalog *catalog, const json_t *member)
{
	struct address address;
	char host[ADDRESS_TEXT_SIZE] = "";

	if (address_parse(field_text(member, "address"), 0, &address) == ERR_OK)
		address_format_host(&address, host);
	json_object_set_new(catalog->members, field_text(member, "id"),
		json_pack("{ss ss ss ss}", "name", field_text(member, "name"), "id",
			field_text(member, "id"), "address", host, "state",
			field_text(member, "state")));
}

void
catalog_delete_member(struct catalog *catalog, const json_t *member)
{
	json_object_del(catalog->members, field_text(member, "id"));
}

/* --- publishing --- */

static int
compare_members(const void *first, const void *second)
{
	const json_t *a = *(const json_t *const *)first;
	const json_t *b = *(const json_t *const *)second;
	int order = strcmp(field_text(a, "name"), field_text(b, "name"));

	return order != 0 ? order : strcmp(field_text(a, "id"), field_text(b, "id"));
}

static json_t *
sort_members(json_t *members)
{
	json_t **list = mem_new_array(json_object_size(members) + 1, sizeof(json_t *));
	json_t *sorted = json_array();
	size_t count = 0;
	const char *id;
	json_t *member;

	json_object_foreach(members, id, member)
	{
		list[count++] = member;
	}
	qsort(list, count, sizeof(json_t *), compare_members);
	for (size_t i = 0; i < count; i++)
		json_array_append(sorted, list[i]);
	free(list);
	return sorted;
}

static json_t *
node_new(const char *name, const char *id, const char *address, bool is_live)
{
	return json_pack("{ss ss ss sb}", "name", name, "id", id, "address", address,
		"is_live", is_live);
}

/* Of several members with one name, a live one counts. */
static json_t *
list_nodes(const json_t *members)
{
	json_t *nodes = json_object();

	for (size_t i = 0; i < json_array_size(members); i++) {
		const json_t *member = json_array_get(members, i);
		const char *name = field_text(member, "name");
		const char *state = field_text(member, "state");

		if (strcmp(state, "left") != 0 &&
			!field_is_true(json_object_get(nodes, name), "is_live"))
			json_object_set_new(nodes, name,
				node_new(name, field_text(member, "id"),
					field_text(member, "address"),
					member_state_is_live(state)));
	}
	return nodes;
}

static json_t *
list_instances(const struct catalog *catalog, const json_t *member_states)
{
	json_auto_t *items = json_copy(catalog->items);

	json_object_update(items, catalog->isolation.kept);
	return registry_instances(items, member_states);
}

static bool
is_kept(const json_t *object, const json_t *old, const char *field)
{
	const json_t *value = json_object_get(object, field);
	const json_t *old_value = json_object_get(old, field);

	return old != NULL && (value == old_value || json_equal(value, old_value));
}

static void
set_index(json_t *object, const char *field, const json_t *unchanged, uint64_t index)
{
	json_object_set_new(object, field,
		unchanged != NULL ? json_incref(json_object_get(unchanged, field))
				  : json_integer((json_int_t)index));
}

static void
index_node(json_t *node, const json_t *old, uint64_t index)
{
	const json_t *same = is_kept(node, old, "id") ? old : NULL;

	set_index(node, "index", is_kept(node, same, "address") ? same : NULL, index);
	set_index(node, "check_index", is_kept(node, same, "is_live") ? same : NULL,
		index);
}

static void
index_instance(json_t *instance, const json_t *old, uint64_t index)
{
	bool is_same =
		is_kept(instance, old, "tags") && is_kept(instance, old, "labels");
	bool has_same_check = is_same && is_kept(instance, old, "state") &&
			      is_kept(instance, old, "reason");

	set_index(instance, "index", is_same ? old : NULL, index);
	set_index(instance, "check_index", has_same_check ? old : NULL, index);
}

/* Takes over `nodes`. */
static void
replace_nodes(struct catalog *catalog, json_t *nodes, uint64_t index)
{
	const char *name;
	json_t *node;

	json_object_foreach(nodes, name, node)
	{
		index_node(node, json_object_get(catalog->nodes, name), index);
	}
	if (!json_equal(nodes, catalog->nodes))
		catalog->index = catalog->nodes_index = index;
	json_decref(catalog->nodes);
	catalog->nodes = nodes;
}

/* Gives each instance its node and its indexes. */
static void
replace_instances(struct catalog *catalog, json_t *instances, uint64_t index)
{
	json_t *by_identity = json_object();

	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_t *instance = json_array_get(instances, i);
		const char *name = field_text(instance, "node");
		const char *address = field_text(instance, "address");
		char *identity = mem_format("%s %s %s %d", field_text(instance, "name"),
			name, address, (int)field_count(instance, "port"));
		json_t *old = json_object_get(catalog->instances, identity);
		json_t *node = json_incref(json_object_get(catalog->nodes, name));

		if (node == NULL) {
			node = node_new(name, "", address, false);
			index_node(node, json_object_get(old, "member"), index);
		}
		json_object_set_new(instance, "member", node);
		index_instance(instance, old, index);
		/* Reusing the old object makes a large catalog faster to rebuild. */
		if (json_equal(instance, old))
			json_array_set(instances, i, old);
		json_object_set(by_identity, identity, json_array_get(instances, i));
		free(identity);
	}
	json_decref(catalog->instances);
	catalog->instances = by_identity;
}

/* The groups have no indexes yet. */
static json_t *
group_by(const json_t *instances, const char *field)
{
	json_t *groups = json_object();

	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_t *instance = json_array_get(instances, i);
		const char *name = field_text(instance, field);

		if (json_object_get(groups, name) == NULL)
			json_object_set_new(
				groups, name, json_pack("{s[]}", "instances"));
		json_array_append(
			json_object_get(json_object_get(groups, name), "instances"),
			instance);
	}
	return groups;
}

/* Takes over `by_name`. Only groups that differ get the index; returns whether any do.
 */
static bool
replace_groups(struct catalog_groups *groups, json_t *by_name, uint64_t index)
{
	size_t remaining_count = 0;
	bool has_changed = false;
	const char *name;
	json_t *group;

	json_object_foreach(by_name, name, group)
	{
		const json_t *old = json_object_get(groups->by_name, name);
		bool is_same = json_equal(json_object_get(old, "instances"),
			json_object_get(group, "instances"));

		json_object_set_new(group, "index",
			json_integer((json_int_t)(is_same ? field_count(old, "index")
							  : index)));
		remaining_count += old != NULL;
		has_changed |= !is_same;
	}
	if (remaining_count < json_object_size(groups->by_name)) {
		groups->absent_index = index;
		has_changed = true;
	}
	json_decref(groups->by_name);
	groups->by_name = by_name;
	return has_changed;
}

void
catalog_publish(struct catalog *catalog)
{
	uint64_t index = catalog->index + 1;
	json_auto_t *members = sort_members(catalog->members);
	json_auto_t *states = json_object();

	member_states_add(states, members);

	json_auto_t *instances = list_instances(catalog, states);

	replace_nodes(catalog, list_nodes(members), index);
	replace_instances(catalog, instances, index);
	if (replace_groups(&catalog->services, group_by(instances, "name"), index))
		catalog->index = index;
	replace_groups(&catalog->by_node, group_by(instances, "node"), index);
}

/* --- reading --- */

static const json_t *
find_service(const struct catalog *catalog, const char *name)
{
	char *lowercase = mem_copy_string(name);

	for (char *at = lowercase; *at != '\0'; at++)
		*at = (char)tolower((unsigned char)*at);

	const json_t *service = json_object_get(catalog->services.by_name, lowercase);

	free(lowercase);
	return service;
}

const json_t *
catalog_instances(const struct catalog *catalog, const char *name)
{
	return json_object_get(find_service(catalog, name), "instances");
}

const json_t *
catalog_node_instances(const struct catalog *catalog, const char *name)
{
	return json_object_get(
		json_object_get(catalog->by_node.by_name, name), "instances");
}

static struct summary
summarize_group(const struct catalog_groups *groups, const json_t *group)
{
	return (struct summary){
		.index = group != NULL ? field_count(group, "index")
				       : groups->absent_index,
		.size = json_array_size(json_object_get(group, "instances")) *
			ITEM_SIZE,
	};
}

struct summary
catalog_summarize(const struct catalog *catalog, const struct query *query)
{
	size_t node_count = json_object_size(catalog->nodes);
	struct summary summary = {.index = catalog->index};

	if (query->endpoint == QUERY_SERVICE || query->endpoint == QUERY_HEALTH ||
		query->endpoint == QUERY_SERVICE_CHECKS) {
		summary = summarize_group(
			&catalog->services, find_service(catalog, query->name));
	} else if (query->endpoint == QUERY_NODE_CHECKS) {
		const json_t *group =
			json_object_get(catalog->by_node.by_name, query->name);

		summary = summarize_group(&catalog->by_node, group);
		/* Otherwise the instances reflect a change of their node. */
		if (group == NULL && summary.index < catalog->nodes_index)
			summary.index = catalog->nodes_index;
	} else if (query->endpoint == QUERY_NODES) {
		summary.index = catalog->nodes_index;
		summary.size = node_count * ITEM_SIZE;
	} else {
		summary.size =
			(node_count + json_object_size(catalog->instances)) * ITEM_SIZE;
	}
	return summary;
}
