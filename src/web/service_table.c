/* SPDX-License-Identifier: MIT */
#include "web/service_table.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <stddef.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "format/field.h"
#include "service/format/registry.h"

void
service_table_init(struct service_table *table, bool has_values)
{
	*table = (struct service_table){
		.has_values = has_values,
		.items = json_object(),
		.invalid = json_object(),
	};
}

void
service_table_fini(struct service_table *table)
{
	json_decref(table->items);
	json_decref(table->invalid);
}

static size_t
entry_size(const char *key, const json_t *entry)
{
	return strlen(key) + json_dumpb(entry, NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
}

static size_t *
size_for(struct service_table *table, const json_t *entry)
{
	return json_is_object(entry) && registry_kind_of(entry) != REGISTRY_ENTRY
		       ? &table->other_size
		       : &table->size;
}

static void
remove_entry(struct service_table *table, json_t *entries, const char *key)
{
	const json_t *entry = json_object_get(entries, key);

	if (entry == NULL)
		return;
	*size_for(table, entry) -= entry_size(key, entry);
	json_object_del(entries, key);
}

static void
add_entry(struct service_table *table, json_t *entries, const char *key, json_t *entry)
{
	size_t size = *size_for(table, entry) + entry_size(key, entry);

	if (size > SERVICE_TABLE_SIZE_MAX) {
		table->is_truncated = true;
		return;
	}
	*size_for(table, entry) = size;
	json_object_set(entries, key, entry);
}

bool
service_table_apply(struct service_table *table, const json_t *change)
{
	const char *key = field_text(change, "key");
	const char *value = field_text(change, "value");
	bool was_known = json_object_get(table->items, key) != NULL;
	const char *problem;
	json_auto_t *item = registry_decode(key, bytes_of_string(value), &problem);

	if (item == NULL && problem == NULL && !was_known)
		return false;
	remove_entry(table, table->items, key);
	remove_entry(table, table->invalid, key);
	if (!field_is_true(change, "gone")) {
		json_object_del(item, "labels");
		if (item != NULL)
			add_entry(table, table->items, key, item);
		else if (problem != NULL)
			add_entry(table, table->invalid, key, json_true());
	}
	return true;
}

json_t *
service_table_summary(const struct service_table *table, const json_t *member_states)
{
	static const char *const hidden[] = {"address", "port", "tags", "reason"};
	json_auto_t *instances = registry_instances(table->items, member_states);
	json_t *passing = json_array();
	json_t *inactive = NULL;
	size_t i;
	json_t *instance;

	json_array_foreach(instances, i, instance)
	{
		bool is_passing = strcmp(field_text(instance, "state"), "passing") == 0;

		for (size_t j = 0; !table->has_values && j < countof(hidden); j++)
			json_object_del(instance, hidden[j]);
		if (is_passing) {
			json_object_del(instance, "state");
			if (field_text(instance, "reason")[0] == '\0')
				json_object_del(instance, "reason");
			json_array_append(passing, instance);
		} else if (!table->is_truncated) { /* or it may lack only its entry */
			inactive = inactive != NULL ? inactive : json_array();
			json_array_append(inactive, instance);
		}
	}
	return json_pack("{so so* sI sb}", "items", passing, "inactive", inactive,
		"invalid", (json_int_t)json_object_size(table->invalid), "truncated",
		table->is_truncated);
}
