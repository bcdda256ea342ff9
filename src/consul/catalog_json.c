/* SPDX-License-Identifier: MIT */
#include "consul/catalog_json.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "format/field.h"
#include "service/format/instance.h"

#define NODE_ID_LEN 32

/* Arrays are written element by element, so that only one is in memory at a time. */
struct writer {
	const struct catalog *catalog;
	const struct query *query;
	const char *datacenter;
	FILE *stream;
	size_t count; /* of the elements written */
};

/* Takes over the value. */
static void
write_value(json_t *value, FILE *stream)
{
	json_dumpf(value, stream, JSON_COMPACT | JSON_ENCODE_ANY);
	json_decref(value);
}

static void
write_element(struct writer *writer, json_t *element)
{
	if (writer->count++ > 0)
		fputc(',', writer->stream);
	write_value(element, writer->stream);
}

/* --- objects; each function returns a new one --- */

/* Takes over the object. */
static json_t *
with_indexes(json_t *object, uint64_t index)
{
	json_object_set_new(object, "CreateIndex", json_integer((json_int_t)index));
	json_object_set_new(object, "ModifyIndex", json_integer((json_int_t)index));
	return object;
}

static json_t *
uuid_of(const json_t *node)
{
	const char *id = field_text(node, "id");

	return strlen(id) == NODE_ID_LEN ? json_sprintf("%.8s-%.4s-%.4s-%.4s-%s", id,
						   id + 8, id + 12, id + 16, id + 20)
					 : json_string("");
}

/* Unique on a node, and the same after a restart of the instance. */
static json_t *
id_of(const json_t *instance, const char *prefix)
{
	char target[ADDRESS_TEXT_SIZE];

	return json_sprintf("%s%s:%s", prefix, field_text(instance, "name"),
		instance_format_target(instance, target));
}

static json_t *
tags_of(const json_t *instance)
{
	json_t *tags = json_array();

	json_array_extend(tags, json_object_get(instance, "tags"));
	json_array_extend(tags, json_object_get(instance, "labels"));
	return tags;
}

static json_t *
metadata_of(const json_t *instance)
{
	const json_t *labels = json_object_get(instance, "labels");
	json_t *metadata = json_object();

	for (size_t i = 0; i < json_array_size(labels); i++) {
		char *key =
			mem_copy_string(json_string_value(json_array_get(labels, i)));
		char *value = key;

		strsep(&value, "=");
		if (value != NULL && key[0] != '\0')
			json_object_set_new(metadata, key, json_string(value));
		free(key);
	}
	return metadata;
}

/* `meta` is the name of the field for metadata. */
static json_t *
describe_node(const struct writer *writer, const json_t *node, const char *meta)
{
	const char *address = field_text(node, "address");
	bool is_ipv6 = strchr(address, ':') != NULL;

	return json_pack("{so ss ss ss s{ss ss ss ss} s{}}", "ID", uuid_of(node),
		"Node", field_text(node, "name"), "Address", address, "Datacenter",
		writer->datacenter, "TaggedAddresses", "lan", address,
		is_ipv6 ? "lan_ipv6" : "lan_ipv4", address, "wan", address,
		is_ipv6 ? "wan_ipv6" : "wan_ipv4", address, meta);
}

static json_t *
node_of(const struct writer *writer, const json_t *node)
{
	return with_indexes(
		describe_node(writer, node, "Meta"), field_count(node, "index"));
}

static json_t *
service_of(const json_t *instance)
{
	return with_indexes(
		json_pack("{so ss so ss so sO s{si si} sb}", "ID", id_of(instance, ""),
			"Service", field_text(instance, "name"), "Tags",
			tags_of(instance), "Address", field_text(instance, "address"),
			"Meta", metadata_of(instance), "Port",
			json_object_get(instance, "port"), "Weights", "Passing", 1,
			"Warning", 1, "EnableTagOverride", false),
		field_count(instance, "index"));
}

/* The node and the service in one flat object. */
static json_t *
catalog_service_of(const struct writer *writer, const json_t *instance)
{
	json_t *object =
		describe_node(writer, json_object_get(instance, "member"), "NodeMeta");
	json_auto_t *fields = json_pack("{ss so ss so ss s{si si} so sO sb}",
		"ServiceKind", "", "ServiceID", id_of(instance, ""), "ServiceName",
		field_text(instance, "name"), "ServiceTags", tags_of(instance),
		"ServiceAddress", field_text(instance, "address"), "ServiceWeights",
		"Passing", 1, "Warning", 1, "ServiceMeta", metadata_of(instance),
		"ServicePort", json_object_get(instance, "port"),
		"ServiceEnableTagOverride", false);

	json_object_update(object, fields);
	return with_indexes(object, field_count(instance, "index"));
}

static bool
has_state(const json_t *instance, const char *state)
{
	return strcmp(field_text(instance, "state"), state) == 0;
}

/* Clients recognize this check, and the one for maintenance, by the ID. */
static json_t *
node_check_of(const json_t *node)
{
	bool is_live = field_is_true(node, "is_live");

	return with_indexes(
		json_pack("{ss ss ss ss ss ss ss ss s[] ss s{}}", "Node",
			field_text(node, "name"), "CheckID", "serfHealth", "Name",
			"Serf Health Status", "Status",
			is_live ? "passing" : "critical", "Notes", "", "Output",
			is_live ? "the node is alive" : "the node is unreachable",
			"ServiceID", "", "ServiceName", "", "ServiceTags", "Type", "",
			"Definition"),
		field_count(node, "check_index"));
}

static json_t *
service_check_of(const json_t *instance)
{
	const char *name = field_text(instance, "name");
	const char *reason = field_text(instance, "reason");
	bool is_disabled = has_state(instance, "disabled");

	return with_indexes(
		json_pack("{ss so so ss ss ss so ss so ss s{}}", "Node",
			field_text(instance, "node"), "CheckID",
			id_of(instance,
				is_disabled ? "_service_maintenance:" : "service:"),
			"Name",
			is_disabled ? json_string("Service Maintenance Mode")
				    : json_sprintf("Service '%s' check", name),
			"Status",
			has_state(instance, "passing") ? "passing" : "critical",
			"Notes", is_disabled ? reason : "", "Output",
			is_disabled ? "" : reason, "ServiceID", id_of(instance, ""),
			"ServiceName", name, "ServiceTags", tags_of(instance), "Type",
			is_disabled ? "maintenance" : "", "Definition"),
		field_count(instance, "check_index"));
}

/* A permanent entry passes even without a live node, as in rumor service list. */
static json_t *
health_of(const struct writer *writer, const json_t *instance)
{
	const json_t *node = json_object_get(instance, "member");
	bool has_node_check =
		field_is_true(node, "is_live") || !has_state(instance, "passing");

	return json_pack("{so so s[o* o]}", "Node", node_of(writer, node), "Service",
		service_of(instance), "Checks",
		has_node_check ? node_check_of(node) : NULL,
		service_check_of(instance));
}

/* --- endpoints --- */

static bool
has_tag(const json_t *tags, const char *tag)
{
	for (size_t i = 0; i < json_array_size(tags); i++)
		if (strcasecmp(json_string_value(json_array_get(tags, i)), tag) == 0)
			return true;
	return false;
}

static bool
has_all_tags(const json_t *instance, const struct query *query)
{
	for (size_t i = 0; i < query->tag_count; i++)
		if (!has_tag(json_object_get(instance, "tags"), query->tags[i]) &&
			!has_tag(json_object_get(instance, "labels"), query->tags[i]))
			return false;
	return true;
}

static void
write_instances(struct writer *writer)
{
	const struct query *query = writer->query;
	const json_t *instances = catalog_instances(writer->catalog, query->name);

	for (size_t i = 0; i < json_array_size(instances); i++) {
		const json_t *instance = json_array_get(instances, i);

		if (!has_all_tags(instance, query))
			continue;
		if (query->endpoint == QUERY_SERVICE)
			write_element(writer, catalog_service_of(writer, instance));
		else if (!query->is_passing_only || has_state(instance, "passing"))
			write_element(writer, health_of(writer, instance));
	}
}

static void
write_nodes(struct writer *writer)
{
	const char *name;
	json_t *node;

	json_object_foreach(writer->catalog->nodes, name, node)
	{
		write_element(writer, node_of(writer, node));
	}
}

/* Takes over the check. */
static void
write_check(struct writer *writer, json_t *check)
{
	const char *state = writer->query->name;

	if (writer->query->endpoint != QUERY_CHECKS || strcmp(state, "any") == 0 ||
		strcmp(state, field_text(check, "Status")) == 0)
		write_element(writer, check);
	else
		json_decref(check);
}

static void
write_service_checks(struct writer *writer, const json_t *instances)
{
	for (size_t i = 0; i < json_array_size(instances); i++)
		write_check(writer, service_check_of(json_array_get(instances, i)));
}

static void
write_checks(struct writer *writer)
{
	const char *name;
	json_t *item;

	json_object_foreach(writer->catalog->nodes, name, item)
	{
		write_check(writer, node_check_of(item));
	}
	json_object_foreach(writer->catalog->services.by_name, name, item)
	{
		write_service_checks(writer, json_object_get(item, "instances"));
	}
}

static void
write_node_checks(struct writer *writer)
{
	const char *name = writer->query->name;
	const json_t *node = json_object_get(writer->catalog->nodes, name);

	if (node != NULL)
		write_check(writer, node_check_of(node));
	write_service_checks(writer, catalog_node_instances(writer->catalog, name));
}

/* The tags of all instances, each once. */
static json_t *
collect_tags(const json_t *instances)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array();

	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_auto_t *tags = tags_of(json_array_get(instances, i));

		for (size_t j = 0; j < json_array_size(tags); j++) {
			json_t *tag = json_array_get(tags, j);

			if (json_object_get(seen, json_string_value(tag)) == NULL)
				json_array_append(all, tag);
			json_object_set(seen, json_string_value(tag), json_true());
		}
	}
	return all;
}

static json_t *
list_services(const struct catalog *catalog)
{
	json_t *services = json_object();
	const char *name;
	json_t *service;

	json_object_foreach(catalog->services.by_name, name, service)
	{
		json_object_set_new(services, name,
			collect_tags(json_object_get(service, "instances")));
	}
	return services;
}

static json_t *
list_node_services(const struct writer *writer)
{
	const json_t *node =
		json_object_get(writer->catalog->nodes, writer->query->name);

	if (node == NULL)
		return json_null();

	json_t *services = json_object();
	const json_t *instances =
		catalog_node_instances(writer->catalog, writer->query->name);

	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_t *service = service_of(json_array_get(instances, i));

		json_object_set_new(services, field_text(service, "ID"), service);
	}
	return json_pack(
		"{so so}", "Node", node_of(writer, node), "Services", services);
}

void
catalog_json_write(const struct catalog *catalog, const struct query *query,
	const char *datacenter, FILE *stream)
{
	struct writer writer = {catalog, query, datacenter, stream, 0};

	if (query->endpoint == QUERY_SERVICES) {
		write_value(list_services(catalog), stream);
		return;
	}
	if (query->endpoint == QUERY_NODE) {
		write_value(list_node_services(&writer), stream);
		return;
	}
	fputc('[', stream);
	if (query->endpoint == QUERY_NODES)
		write_nodes(&writer);
	else if (query->endpoint == QUERY_CHECKS)
		write_checks(&writer);
	else if (query->endpoint == QUERY_SERVICE_CHECKS)
		write_service_checks(&writer, catalog_instances(catalog, query->name));
	else if (query->endpoint == QUERY_NODE_CHECKS)
		write_node_checks(&writer);
	else
		write_instances(&writer);
	fputc(']', stream);
}

/* --- this node --- */

static json_t *
describe_agent(const json_t *node, const char *datacenter)
{
	const char *name = field_text(node, "name");
	struct address address = {0};
	char host[ADDRESS_TEXT_SIZE] = "";

	if (address_parse(field_text(node, "address"), 0, &address) == ERR_OK)
		address_format_host(&address, host);
	return json_pack("{s{ss ss so ss sb ss} s{ss ss si s{ss} si} s{}}", "Config",
		"Datacenter", datacenter, "NodeName", name, "NodeID", uuid_of(node),
		"Revision", "", "Server", true, "Version", PACKAGE_VERSION, "Member",
		"Name", name, "Addr", host, "Port", address.port, "Tags", "dc",
		datacenter, "Status", 1, "Meta");
}

void
catalog_json_write_self(const json_t *node, bool has_quorum, const struct query *query,
	const char *datacenter, FILE *stream)
{
	const char *address = field_text(node, "address");

	if (query->endpoint == QUERY_DATACENTERS)
		write_value(json_pack("[s]", datacenter), stream);
	else if (query->endpoint == QUERY_LEADER)
		write_value(json_string(has_quorum ? address : ""), stream);
	else if (query->endpoint == QUERY_PEERS)
		write_value(json_pack("[s]", address), stream);
	else
		write_value(describe_agent(node, datacenter), stream);
}
