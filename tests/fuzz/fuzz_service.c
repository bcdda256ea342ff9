/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/printable.h"
#include "format/field.h"
#include "service/format/instance.h"
#include "service/format/registry.h"
#include "fuzz.h"
#include "lines.h"
#include "web/service_table.h"

/*
 * The keys of services, one "KEY VALUE" a line; a key alone deletes it. Listings get
 * only text that needs no quoting and reasons that fit a column, and the table of
 * rumor-web counts its size rightly.
 */

#define UNQUOTED "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_.:="

static void
check_unquoted(const json_t *string)
{
	const char *text = json_string_value(string);

	MUST(text != NULL && text[0] != '\0');
	MUST(strspn(text, UNQUOTED) == json_string_length(string));
}

static void
check_reason(const json_t *item)
{
	const char *reason = field_text(item, "reason");
	char *printable = printable_string(reason);

	MUST(strcmp(reason, printable) == 0 && strchr(reason, '\t') == NULL);
	MUST(strlen(reason) <= REGISTRY_REASON_LEN_MAX);
	free(printable);
}

static void
check_instance(const json_t *instance)
{
	const json_t *tags = json_object_get(instance, "tags");
	json_int_t port = json_integer_value(json_object_get(instance, "port"));
	char text[ADDRESS_TEXT_SIZE];
	struct address address;

	check_unquoted(json_object_get(instance, "name"));
	check_unquoted(json_object_get(instance, "node"));
	check_unquoted(json_object_get(instance, "address"));
	for (size_t i = 0; i < json_array_size(tags); i++)
		check_unquoted(json_array_get(tags, i));
	MUST(address_parse(instance_format_target(instance, text), 0, &address) ==
		ERR_OK);
	MUST(port > 0 && address.port == port);
	MUST(!address_is_wildcard(&address));
	check_reason(instance);
}

static void
apply(void *context, const char *key, const char *value)
{
	/* This fails for invalid UTF-8, which the daemon does not send as text. */
	json_t *change = json_pack(
		"{ss ss* sb}", "key", key, "value", value, "gone", value == NULL);
	const char *problem;
	json_t *instance = registry_decode(
		key, bytes_of_string(value != NULL ? value : ""), &problem);

	MUST(instance == NULL || problem == NULL);
	check_reason(instance);
	if (instance != NULL && registry_kind_of(instance) != REGISTRY_MAINTENANCE)
		check_instance(instance);
	if (change != NULL)
		service_table_apply(context, change);
	json_decref(instance);
	json_decref(change);
}

static void
delete_entry(void *context, const char *key, const char *value)
{
	(void)value;
	apply(context, key, NULL);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct service_table table;

	service_table_init(&table, true);
	for_each_line(bytes_of(data, size), apply, &table);

	json_t *members =
		json_pack("{ss ss ss}", "a", "alive", "b", "dead", "c", "left");
	json_t *summary = service_table_summary(&table, members);
	const json_t *inactive = json_object_get(summary, "inactive");
	const json_t *items = json_object_get(summary, "items");

	MUST(json_is_array(items));
	for (size_t i = 0; i < json_array_size(items); i++)
		check_instance(json_array_get(items, i));
	for (size_t i = 0; i < json_array_size(inactive); i++)
		check_instance(json_array_get(inactive, i));
	json_decref(summary);
	json_decref(members);
	for_each_line(bytes_of(data, size), delete_entry, &table);
	MUST(table.size == 0 && table.other_size == 0);
	service_table_fini(&table);
	return 0;
}
