/* SPDX-License-Identifier: MIT */
#include "web/service_table.h"

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "format/instance.h"

/* Stands in for a hidden value, so that the key is validated all the same. */
#define HIDDEN_VALUE "{\"address\":\"::1\",\"port\":1}"

void
service_table_init(struct service_table *table, bool has_values)
{
	*table = (struct service_table){
		.has_values = has_values,
		.instances = json_object(),
		.invalid = json_object(),
	};
}

void
service_table_fini(struct service_table *table)
{
	json_decref(table->instances);
	json_decref(table->invalid);
}

static size_t
entry_size(const char *key, const json_t *entry)
{
	return strlen(key) + json_dumpb(entry, NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
}

static void
remove_entry(struct service_table *table, json_t *entries, const char *key)
{
	const json_t *entry = json_object_get(entries, key);

	if (entry == NULL)
		return;
	table->size -= entry_size(key, entry);
	json_object_del(entries, key);
}

static void
add_entry(struct service_table *table, json_t *entries, const char *key, json_t *entry)
{
	size_t size = table->size + entry_size(key, entry);

	if (size > SERVICE_TABLE_SIZE_MAX) {
		table->is_truncated = true;
		return;
	}
	table->size = size;
	json_object_set(entries, key, entry);
}

bool
service_table_apply(struct service_table *table, const json_t *change)
{
	const char *key = json_string_value(json_object_get(change, "key"));
	const char *value =
		table->has_values ? json_string_value(json_object_get(change, "value"))
				  : HIDDEN_VALUE;
	const char *problem = NULL;
	json_t *instance = NULL;

	if (key != NULL)
		instance = instance_decode(
			key, bytes_of_string(value != NULL ? value : ""), &problem);
	if (instance == NULL && problem == NULL)
		return false;
	remove_entry(table, table->instances, key);
	remove_entry(table, table->invalid, key);
	if (!json_is_true(json_object_get(change, "gone"))) {
		if (instance != NULL)
			add_entry(table, table->instances, key, instance);
		else
			add_entry(table, table->invalid, key, json_true());
	}
	json_decref(instance);
	return true;
}

json_t *
service_table_summary(const struct service_table *table)
{
	json_t *items = instances_sort(table->instances);

	for (size_t i = 0; !table->has_values && i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);

		json_array_set_new(items, i,
			json_pack("{sO sO}", "name", json_object_get(item, "name"),
				"node", json_object_get(item, "node")));
	}
	return json_pack("{so sI sb}", "items", items, "invalid",
		(json_int_t)json_object_size(table->invalid), "truncated",
		table->is_truncated);
}
