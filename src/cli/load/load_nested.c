/* SPDX-License-Identifier: MIT */
#include <stdio.h>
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

/* How many values that fail the round trip are named. */
#define ALTERED_COUNT_MAX 10

#define DIGITS "0123456789"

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

/* Whether JavaScript, Python and jq, which read a double, print the same digits. */
static bool
is_exact_number(const char *text, size_t len)
{
	double number = strtod(text, nullptr);
	double size = number < 0 ? -number : number;
	char shortest[48];

	/* Beyond these bounds, a reader rounds integers or prints an exponent. */
	if (size > 0x1p53 || size < 1e-4)
		return len == 1;
	for (int decimals = 0;; decimals++) {
		snprintf(shortest, sizeof(shortest), "%.*f", decimals, number);
		if (strtod(shortest, nullptr) == number)
			return bytes_equal(
				bytes_of_string(shortest), bytes_of(text, len));
	}
}

/* Whether valid JSON has only exact numbers, and no white space between its tokens. */
static bool
is_stable(const char *json)
{
	bool is_in_string = false;

	for (size_t len; *json != '\0'; json += len) {
		bool is_number = !is_in_string && strchr("-" DIGITS, *json) != nullptr;

		len = is_number ? strspn(json, "+-.eE" DIGITS) : *json == '\\' ? 2 : 1;
		if (is_number ? !is_exact_number(json, len)
			      : !is_in_string && (unsigned char)*json <= ' ')
			return false;
		is_in_string ^= *json == '"';
	}
	return true;
}

bool
load_nested_is_literal(struct bytes value)
{
	json_auto_t *json =
		json_loadb((const char *)value.data, value.len, LOAD_JSON_FLAGS, NULL);

	if (!json_is_number(json) && !json_is_boolean(json) && !json_is_array(json))
		return false;

	char *text = mem_format("%.*s", (int)value.len, (const char *)value.data);
	bool is_literal = strlen(text) == value.len && is_stable(text);

	free(text);
	return is_literal;
}

/* --- the round trip --- */

static void
warn_of_altered(
	struct load_parser *parser, const struct load_item *item, const char *how)
{
	if (!parser->checks_round_trip || parser->altered_count++ >= ALTERED_COUNT_MAX)
		return;

	char *text = mem_format("dump would %s: %.*s", how, (int)item->key.len,
		(const char *)item->key.data);

	load_source_warn(&parser->source, item->line, text);
	free(text);
}

/* The warning leaves out the value, which may be a secret. */
static void
check_round_trip(struct load_parser *parser, const struct path *path,
	const struct load_item *item, const json_t *value)
{
	size_t slash_count = 0;

	for (size_t i = 0; i < item->key.len; i++)
		slash_count += item->key.data[i] == '/';
	if (slash_count > path->depth)
		warn_of_altered(parser, item, "nest this value under other names");
	else if (json_is_string(value) == load_nested_is_literal(item->value))
		warn_of_altered(parser, item, "give this value another type");
}

/* --- reading --- */

static bool
read_leaf(struct load_parser *parser, const struct path *path, struct load_item item)
{
	size_t len;
	json_auto_t *value = load_json_parse(parser, &len);

	if (value == NULL)
		return false;
	if (json_is_null(value) && parser->refuses_null) {
		item.refusal =
			"a null would leave an earlier value in place; remove it, "
			"and use rumor del or --mirror";
		load_parser_emit(parser, &item);
	} else if (json_is_null(value)) {
		load_source_warn(&parser->source, item.line, "skipping a null value");
		parser->altered_count++;
	} else {
		uint8_t *text = mem_new(len);

		item.value = json_is_string(value)
				     ? load_json_bytes(value)
				     : bytes_of(text,
					       compact(bytes_of(parser->source.at, len),
						       text));
		load_parser_emit(parser, &item);
		if (parser->checks_round_trip)
			check_round_trip(parser, path, &item, value);
		free(text);
	}
	load_source_skip(&parser->source, len);
	return true;
}

/* A second use of a name would replace a value. Only objects can be merged. */
static bool
claim_name(struct load_parser *parser, const struct load_item *item, bool is_object)
{
	const char *key = (const char *)item->key.data;
	const json_t *earlier = json_object_getn(parser->names, key, item->key.len);

	if (earlier != nullptr && !(is_object && json_is_true(earlier)))
		return load_source_fail(&parser->source, item->line,
			"%.*s occurs again; remove one of the two", (int)item->key.len,
			key);
	json_object_setn_new_nocheck(
		parser->names, key, item->key.len, json_boolean(is_object));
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

	struct load_item item = {.key = bytes_of(path->text, len), .line = line};
	bool is_object = load_json_peek(&parser->source) == '{';

	if (!claim_name(parser, &item, is_object))
		return false;
	if (!is_object)
		return read_leaf(parser, path, item);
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
		bool is_empty = is_first;

		if (load_json_next(&parser->source, '}', &is_first)) {
			if (!read_member(parser, &path, &is_first))
				return false;
		} else if (load_source_failed(&parser->source)) {
			return false;
		} else if (path.depth-- == 0) {
			return true;
		} else if (is_empty) {
			const struct load_item item = {
				.key = bytes_of(
					path.text, path.lens[path.depth + 1] - 1),
				.line = parser->source.line,
			};

			warn_of_altered(parser, &item, "omit this empty object");
			if (parser->emit_empty != NULL)
				parser->emit_empty(parser->context, &item);
		}
	}
}

bool
load_read_nested(struct load_parser *parser)
{
	while (load_json_peek(&parser->source) != EOF) {
		if (!load_json_object(parser, read_object))
			return false;
		/* A further object overrides this one. */
		json_object_clear(parser->names);
		parser->refuses_null = true;
	}
	parser->is_closed = true;
	return true;
}
