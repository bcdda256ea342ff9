/* SPDX-License-Identifier: MIT */
#include "service/format/instance.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/mem.h"
#include "format/field.h"

#define LOWERCASE "abcdefghijklmnopqrstuvwxyz0123456789-_"
#define NODE_CHARACTERS LOWERCASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ."
#define LABEL_LEN_MAX 63
#define NODE_LEN_MAX 64

static bool
consists_of(const char *text, const char *characters, size_t len_max)
{
	size_t len = text != NULL ? strspn(text, characters) : 0;

	return len > 0 && len <= len_max && text[len] == '\0';
}

/* Returns 0 if it is invalid. Some languages write 80 as 80.0. */
static json_int_t
port_of(const json_t *object)
{
	double number = json_number_value(json_object_get(object, "port"));
	uint16_t port = number >= 1 && number <= UINT16_MAX ? (uint16_t)number : 0;

	return number > port ? 0 : port;
}

bool
instance_is_label(const char *text)
{
	return consists_of(text, LOWERCASE, LABEL_LEN_MAX) && text[0] != '-';
}

bool
instance_is_tag(const char *text)
{
	return consists_of(text, NODE_CHARACTERS ":=", LABEL_LEN_MAX) && text[0] != '-';
}

bool
instance_is_node(const char *text)
{
	return consists_of(text, NODE_CHARACTERS, NODE_LEN_MAX);
}

bool
instance_parse_address(const char *text, char ret_address[ADDRESS_TEXT_SIZE])
{
	struct address address;

	/* One colon would separate a port. */
	if (!consists_of(text, "0123456789abcdefABCDEF.:", ADDRESS_TEXT_SIZE) ||
		(strchr(text, ':') != NULL &&
			strchr(text, ':') == strrchr(text, ':')) ||
		address_parse(text, 1, &address) != ERR_OK ||
		address_is_wildcard(&address))
		return false;
	address_format_host(&address, ret_address);
	return true;
}

static bool
contains(const json_t *array, const json_t *element)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_equal(json_array_get(array, i), element))
			return true;
	return false;
}

bool
instance_has_tag(const json_t *instance, const json_t *tag)
{
	return contains(json_object_get(instance, "tags"), tag);
}

/* Skips what is not a string, since a stored entry may have "labels" of any type. */
static void
add_strings(json_t *instance, const json_t *source, const char *field)
{
	size_t i;
	json_t *string;

	json_array_foreach(json_object_get(source, field), i, string)
	{
		if (!json_is_string(string) ||
			contains(json_object_get(instance, field), string))
			continue;
		if (json_object_get(instance, field) == NULL)
			json_object_set_new(instance, field, json_array());
		json_array_append(json_object_get(instance, field), string);
	}
}

static void
add_tags_and_labels(json_t *instance, const json_t *source)
{
	add_strings(instance, source, "tags");
	add_strings(instance, source, "labels");
}

static const char *
check_value(const json_t *value, char ret_address[ADDRESS_TEXT_SIZE])
{
	const json_t *tags = json_object_get(value, "tags");

	if (!json_is_object(value))
		return "the value is not a valid JSON object of at most 4096 bytes";
	if (!instance_parse_address(field_string(value, "address"), ret_address))
		return "\"address\" is not an IP address";
	if (port_of(value) == 0)
		return "\"port\" is not an integer from 1 to 65535";
	if ((tags != NULL && !json_is_null(tags) && !json_is_array(tags)) ||
		json_array_size(tags) > INSTANCE_TAG_COUNT_MAX)
		return "\"tags\" is not an array of at most 32 tags";
	for (size_t i = 0; i < json_array_size(tags); i++)
		if (!instance_is_tag(json_string_value(json_array_get(tags, i))))
			return "a tag is not " INSTANCE_TAG_RULE;
	return NULL;
}

json_t *
instance_from_value(const char *name, const char *node, const json_t *value,
	const char **ret_problem)
{
	char address[ADDRESS_TEXT_SIZE];

	if (!instance_is_label(name))
		*ret_problem = "the service name is not " INSTANCE_LABEL_RULE;
	else if (!instance_is_node(node))
		*ret_problem = "invalid node name";
	else
		*ret_problem = check_value(value, address);
	if (*ret_problem != NULL)
		return NULL;

	json_t *instance = json_pack("{ss ss ss sI s[]}", "name", name, "node", node,
		"address", address, "port", port_of(value), "tags");

	add_tags_and_labels(instance, value);
	return instance;
}

const char *
instance_format_target(const json_t *instance, char text[ADDRESS_TEXT_SIZE])
{
	const char *address = field_string(instance, "address");

	snprintf(text, ADDRESS_TEXT_SIZE,
		strchr(address, ':') != NULL ? "[%s]:%d" : "%s:%d", address,
		(int)port_of(instance));
	return text;
}

/* --- sorting --- */

struct entry {
	char *identity;
	const char *key;
	json_t *instance;
};

static int
compare_entries(const void *first, const void *second)
{
	const struct entry *a = first;
	const struct entry *b = second;
	int order = strcmp(a->identity, b->identity);

	return order != 0 ? order : strcmp(a->key, b->key);
}

static void
merge_into_last(json_t *instances, const json_t *other)
{
	size_t last = json_array_size(instances) - 1;
	json_t *merged = json_deep_copy(json_array_get(instances, last));

	add_tags_and_labels(merged, other);
	json_array_set_new(instances, last, merged);
}

json_t *
instances_sort(json_t *entries)
{
	struct entry *list =
		mem_new_array(json_object_size(entries) + 1, sizeof(*list));
	json_t *sorted = json_array();
	size_t count = 0;
	const char *key;
	json_t *instance;

	json_object_foreach(entries, key, instance)
	{
		char *identity = mem_format("%s %s %s %05d",
			field_string(instance, "name"), field_string(instance, "node"),
			field_string(instance, "address"), (int)port_of(instance));

		list[count++] = (struct entry){identity, key, instance};
	}
	qsort(list, count, sizeof(*list), compare_entries);
	for (size_t i = 0; i < count; i++)
		if (i == 0 || strcmp(list[i].identity, list[i - 1].identity) != 0)
			json_array_append(sorted, list[i].instance);
		else if (json_object_get(list[i].instance, "reason") == NULL)
			merge_into_last(sorted, list[i].instance);
	for (size_t i = 0; i < count; i++)
		free(list[i].identity);
	free(list);
	return sorted;
}
