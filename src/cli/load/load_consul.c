/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "base/bytes.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/*
 * Reads the output of `consul kv export`, and that of Consul's HTTP API, whose member
 * names are capitalized:
 *
 *   [{"key": "app/db", "flags": 0, "value": "ZGIx"}, ...]
 */

static const json_t *
member(const json_t *object, const char *name, const char *capitalized)
{
	const json_t *value = json_object_get(object, name);

	return value != NULL ? value : json_object_get(object, capitalized);
}

/* Consul's UI creates these to show a folder. */
static bool
is_folder(const struct load_item *item)
{
	return item->value.len == 0 && item->key.len > 0 &&
	       item->key.data[item->key.len - 1] == '/';
}

static bool
is_default(const json_t *name)
{
	return !load_json_is_set(name) ||
	       bytes_equal(load_json_bytes(name), bytes_of_string("default"));
}

/* An export has no sessions, so only the flags show a lock or a semaphore there. */
static const char *
find_refusal(const json_t *object)
{
	if (load_json_is_set(member(object, "session", "Session")))
		return "a Consul lock would never be released";
	if (load_json_is_set(member(object, "flags", "Flags")))
		return "Consul flags, which also mark a lock, cannot be stored; to "
		       "import only the value, set them to 0";
	if (!is_default(member(object, "namespace", "Namespace")) ||
		!is_default(member(object, "partition", "Partition")))
		return "Consul namespaces and partitions would merge; remove the "
		       "field, and give each its own --prefix";
	return nullptr;
}

static bool
take_entry(struct load_parser *parser, uint64_t line, json_t *object)
{
	struct load_source *source = &parser->source;
	const json_t *key = member(object, "key", "Key");
	const json_t *value = member(object, "value", "Value");
	struct load_item item = {.key = load_json_bytes(key), .line = line};

	if (load_format_of(object) == FORMAT_ETCD)
		return load_parser_fail_format(parser, line, FORMAT_ETCD);
	if (json_object_get(object, "dump") != NULL ||
		json_object_get(object, "origin") != NULL)
		return load_parser_fail_format(parser, line, FORMAT_DUMP);
	if (!json_is_string(key))
		return load_source_fail(
			source, line, "\"key\" is missing or not a string");

	void *decoded = load_json_base64(value, &item.value);

	if (decoded == NULL && !json_is_null(value)) {
		return load_source_fail(source, line,
			"%.512s: \"value\" is missing or not base64",
			json_string_value(key));
	}
	item.refusal = find_refusal(object);
	if (is_folder(&item))
		load_source_warn(
			source, line, "skipping an empty Consul directory entry");
	else
		load_parser_emit(parser, &item);
	free(decoded);
	return true;
}

static bool
read_entry(struct load_parser *parser)
{
	return load_json_take(parser, take_entry);
}

bool
load_read_consul(struct load_parser *parser)
{
	return load_json_each(parser, read_entry);
}
