/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/* Reads nested JSON objects. The names on the way to a value, joined by slashes, are
 * its key. */

/* Longer than any key, so that the daemon's limit is the one that users see. */
#define PATH_LEN_MAX 1024

struct path {
	uint8_t text[PATH_LEN_MAX + 1];
	size_t depth;
	/* The length of the text at each depth. Each level adds at least a slash. */
	size_t lens[PATH_LEN_MAX + 2];
};

/* Copies valid JSON without its white space. Unlike json_dumps(), this leaves numbers
 * such as 1.10 or a 64-bit id as they are written. Returns the length. */
static size_t
compact(struct bytes json, uint8_t *to)
{
	bool is_in_string = false;
	size_t len = 0;

	for (size_t i = 0; i < json.len; i++) {
		uint8_t byte = json.data[i];

		if (is_in_string || byte > ' ')
			to[len++] = byte;
		if (byte == '\\')
			to[len++] = json.data[++i];
		else if (byte == '"')
			is_in_string = !is_in_string;
	}
	return len;
}

bool
load_nested_is_literal(struct bytes value)
{
	json_t *json =
		json_loadb((const char *)value.data, value.len, LOAD_JSON_FLAGS, NULL);
	bool is_literal =
		json_is_number(json) || json_is_boolean(json) || json_is_array(json);

	json_decref(json);
	if (!is_literal)
		return false;

	uint8_t *text = mem_new(value.len);

	is_literal = compact(value, text) == value.len;
	free(text);
	return is_literal;
}

static bool
read_leaf(struct load_parser *parser, struct load_item item)
{
	size_t len;
	json_t *value = load_json_parse(parser, &len);

	if (value == NULL)
		return false;
	if (json_is_null(value)) {
		load_source_warn(&parser->source, item.line, "skipping a null value");
	} else if (json_is_string(value)) {
		item.value = load_json_bytes(value);
		load_parser_emit(parser, &item);
	} else {
		uint8_t *text = mem_new(len);

		item.value =
			bytes_of(text, compact(bytes_of(parser->source.at, len), text));
		load_parser_emit(parser, &item);
		free(text);
	}
	json_decref(value);
	load_source_skip(&parser->source, len);
	return true;
}

/* Reads a member, or only its name if it is an object, which is then the next level. */
static bool
read_member(struct load_parser *parser, struct path *path, bool *is_first)
{
	json_t *string = load_json_name(parser);
	struct bytes name = load_json_bytes(string);
	uint64_t line = parser->source.line;
	size_t start = path->lens[path->depth];
	size_t len = start + name.len;

	if (string == NULL)
		return false;
	if (len <= PATH_LEN_MAX)
		memcpy(path->text + start, name.data, name.len);
	json_decref(string);
	if (len > PATH_LEN_MAX) {
		return load_source_fail(&parser->source, line,
			"the key exceeds 512 bytes (limits.key_size_max)");
	}
	if (load_json_peek(&parser->source) != '{') {
		return read_leaf(
			parser, (struct load_item){.key = bytes_of(path->text, len),
					.line = line});
	}
	path->text[len] = '/';
	path->lens[++path->depth] = len + 1;
	*is_first = true;
	return true;
}

static bool
read_object(struct load_parser *parser)
{
	struct path path;
	bool is_first = true;

	path.depth = 0;
	path.lens[0] = 0;
	for (;;) {
		if (load_json_next(&parser->source, '}', &is_first)) {
			if (!read_member(parser, &path, &is_first))
				return false;
		} else if (load_source_failed(&parser->source)) {
			return false;
		} else if (path.depth-- == 0) {
			return true;
		}
	}
}

bool
load_read_nested(struct load_parser *parser)
{
	while (load_json_peek(&parser->source) != EOF)
		if (!load_json_object(parser, read_object))
			return false;
	parser->is_closed = true;
	return true;
}
