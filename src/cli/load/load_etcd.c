/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/*
 * Reads the output of `etcdctl get -w json`, or the elements of its "kvs". etcd omits
 * members that are empty, so also "kvs" and "value":
 *
 *   {"header":{...},"kvs":[{"key":"L2E=","mod_revision":2,"value":"MQ=="}],"count":1}
 */

static bool
take_kv(struct load_parser *parser, uint64_t line, json_t *object)
{
	struct load_source *source = &parser->source;
	const json_t *value = json_object_get(object, "value");
	struct load_item item = {.line = line};
	void *key = load_json_base64(json_object_get(object, "key"), &item.key);
	void *decoded = load_json_base64(value, &item.value);

	if (json_object_get(object, "dump") != NULL ||
		json_object_get(object, "origin") != NULL) {
		load_parser_fail_format(parser, line, FORMAT_DUMP);
	} else if (key == NULL) {
		load_source_fail(source, line, "\"key\" is missing or not base64");
	} else if (decoded == NULL && value != NULL && !json_is_null(value)) {
		load_source_fail(source, line, "%.512s: \"value\" is not base64",
			(const char *)key);
	} else {
		if (load_json_is_set(json_object_get(object, "lease")))
			item.refusal = "a key with an etcd lease would never expire";
		parser->has_value |= decoded != NULL;
		load_parser_emit(parser, &item);
	}
	free(key);
	free(decoded);
	return !load_source_failed(source);
}

static bool
read_kv(struct load_parser *parser)
{
	return load_json_take(parser, take_kv);
}

static bool
is_needed(const char *name)
{
	static const char *const names[] = {
		"key", "value", "lease", "more", "count", "dump", "origin"};

	for (size_t i = 0; i < countof(names); i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

/* Reads "kvs" as a stream, and keeps in `kept` what is needed of the other members. */
static bool
read_member(struct load_parser *parser, const char *name, json_t *kept)
{
	bool is_kvs = strcmp(name, "kvs") == 0;

	if (is_kvs && load_json_peek(&parser->source) == '[') {
		json_object_set_new(kept, name, json_true());
		return load_json_each_in_array(parser, read_kv);
	}

	json_auto_t *value = load_json_value(parser);

	if (value == NULL)
		return false;
	if (is_kvs && !json_is_null(value))
		load_source_fail(&parser->source, parser->source.line,
			"\"kvs\" is not an array");
	if (strcmp(name, "header") == 0)
		json_object_set_new(kept, name, json_true());
	/* An array or object could take much memory, and is never valid here. */
	if (is_needed(name))
		json_object_set(kept, name,
			json_is_array(value) || json_is_object(value) ? json_true()
								      : value);
	return true;
}

static bool
take_response(struct load_parser *parser, uint64_t line, const json_t *kept)
{
	if (json_is_true(json_object_get(kept, "more"))) {
		return load_source_fail(&parser->source, line,
			"the export is incomplete (\"more\": true); repeat it without "
			"--limit");
	}
	if (json_object_get(kept, "kvs") == NULL &&
		load_json_is_set(json_object_get(kept, "count"))) {
		return load_source_fail(&parser->source, line,
			"the export has a count but no keys; repeat it without "
			"--count-only");
	}
	parser->is_closed = true;
	return true;
}

/* Only its members tell whether an object is a response or a single key. */
static bool
read_object(struct load_parser *parser)
{
	uint64_t line = parser->source.line;
	json_auto_t *kept = json_object();
	bool is_first = true;

	while (load_json_next(&parser->source, '}', &is_first)) {
		json_auto_t *name = load_json_name(parser);

		if (name == NULL || !read_member(parser, json_string_value(name), kept))
			return false;
	}
	if (load_source_failed(&parser->source))
		return false;
	if (json_object_get(kept, "header") != NULL ||
		json_object_get(kept, "kvs") != NULL)
		return take_response(parser, line, kept);
	return take_kv(parser, line, kept);
}

bool
load_read_etcd(struct load_parser *parser)
{
	return load_json_each(parser, read_object);
}
