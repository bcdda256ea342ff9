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
#include "format/registry.h"

/* Of a node or an instance in a response. */
#define ITEM_SIZE 1024

void
catalog_init(struct catalog *catalog, uint64_t keep_ms, uint64_t index)
{
	*catalog = (struct catalog){
		.items = json_object(),
		.members = json_object(),
		.nodes = json_object(),
		.services = json_object(),
		.index = index,
		.nodes_index = index,
		.absent_index = index,
	};
	isolation_init(&catalog->isolation, keep_ms);
}

void
catalog_fini(struct catalog *catalog)
{
	json_decref(catalog->items);
	json_decref(catalog->members);
	json_decref(catalog->nodes);
	json_decref(catalog->services);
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
catalog_delete_key(struct catalog *catalog, const char *key, uint64_t mono_ms)
{
	isolation_note_removal(&catalog->isolation, key,
		json_object_get(catalog->items, key), mono_ms);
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
	json_t *items = json_copy(catalog->items);

	isolation_add_kept(items, catalog->isolation.kept, catalog->items);

	json_t *instances = registry_instances(items, member_states);

	json_decref(items);
	return instances;
}

/* The services have no indexes yet. */
static json_t *
group_instances(const json_t *instances, const json_t *nodes)
{
	json_t *services = json_object();

	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_t *instance = json_array_get(instances, i);
		const char *name = field_text(instance, "name");
		const char *node_name = field_text(instance, "node");
		json_t *node = json_incref(json_object_get(nodes, node_name));

		if (node == NULL)
			node = node_new(
				node_name, "", field_text(instance, "address"), false);
		json_object_set_new(instance, "member", node);
		if (json_object_get(services, name) == NULL)
			json_object_set_new(
				services, name, json_pack("{s[]}", "instances"));
		json_array_append(
			json_object_get(json_object_get(services, name), "instances"),
			instance);
	}
	return services;
}

/* Takes over the services. Only those that differ get the index. */
static void
replace_services(struct catalog *catalog, json_t *services, uint64_t index)
{
	size_t remaining_count = 0;
	const char *name;
	json_t *service;

	json_object_foreach(services, name, service)
	{
		const json_t *old = json_object_get(catalog->services, name);
		bool is_same = json_equal(json_object_get(old, "instances"),
			json_object_get(service, "instances"));

		json_object_set_new(service, "index",
			json_integer((json_int_t)(is_same ? field_count(old, "index")
							  : index)));
		remaining_count += old != NULL;
		if (!is_same)
			catalog->index = index;
	}
	if (remaining_count < json_object_size(catalog->services))
		catalog->index = catalog->absent_index = index;
	json_decref(catalog->services);
	catalog->services = services;
}

const char *
catalog_publish(struct catalog *catalog, uint64_t mono_ms)
{
	uint64_t index = catalog->index + 1;
	json_t *members = sort_members(catalog->members);
	json_t *nodes = list_nodes(members);
	json_t *states = json_object();

	member_states_add(states, members);

	const char *message = isolation_update(&catalog->isolation, states, mono_ms);
	json_t *instances = list_instances(catalog, states);

	if (!json_equal(nodes, catalog->nodes))
		catalog->index = catalog->nodes_index = index;
	json_decref(catalog->nodes);
	catalog->nodes = nodes;
	catalog->instance_count = json_array_size(instances);
	replace_services(catalog, group_instances(instances, nodes), index);
	json_decref(instances);
	json_decref(states);
	json_decref(members);
	return message;
}

/* --- reading --- */

static const json_t *
find_service(const struct catalog *catalog, const char *name)
{
	char *lowercase = mem_copy_string(name);

	for (char *at = lowercase; *at != '\0'; at++)
		*at = (char)tolower((unsigned char)*at);

	const json_t *service = json_object_get(catalog->services, lowercase);

	free(lowercase);
	return service;
}

const json_t *
catalog_instances(const struct catalog *catalog, const char *name)
{
	return json_object_get(find_service(catalog, name), "instances");
}

struct summary
catalog_summarize(const struct catalog *catalog, const struct query *query)
{
	size_t node_count = json_object_size(catalog->nodes);
	struct summary summary = {.index = catalog->index};

	if (query->endpoint == QUERY_SERVICE || query->endpoint == QUERY_HEALTH) {
		const json_t *service = find_service(catalog, query->name);

		summary.index = service != NULL ? field_count(service, "index")
						: catalog->absent_index;
		summary.size = json_array_size(json_object_get(service, "instances")) *
			       ITEM_SIZE;
	} else if (query->endpoint == QUERY_NODES) {
		summary.index = catalog->nodes_index;
		summary.size = node_count * ITEM_SIZE;
	} else {
		summary.size = (node_count + catalog->instance_count) * ITEM_SIZE;
	}
	return summary;
}
