/* SPDX-License-Identifier: MIT */
#include "cli/load/load_json.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"

/* An error this close to the end of a value that is too long comes from the cut. */
#define CUT_MARGIN 16

int
load_json_peek(struct load_source *source)
{
	size_t len = 0;
	size_t step;

	do {
		step = text_space_len(source->at + len) +
		       text_line_end_len(source->at + len);
		len += step;
	} while (step > 0);
	if (len >= LOAD_TEXT_SIZE_MAX)
		load_source_fail(source, source->line, "too much white space");
	load_source_skip(source, len);
	return source->len > 0 ? (unsigned char)source->at[0] : EOF;
}

/* --- one value --- */

static void
fail_syntax(struct load_source *source, const json_error_t *error)
{
	uint64_t line = source->line;
	bool has_string = source->at[strcspn(source->at, "\"\r\n")] == '"';

	load_source_skip(source, (size_t)error->position);
	if (json_error_code(error) == json_error_invalid_utf8) {
		load_source_fail_encoding(source, bytes_of(source->at, source->len));
		return;
	}
	/* An object on one line that lacks its end is only noticed on the next line. */
	if (has_string && source->line == line + 1 && source->column <= 1)
		load_source_fail(source, line,
			"invalid JSON: the line ends inside a string or an object");
	else
		load_source_fail(source, source->line,
			"invalid JSON: column %" PRIu64 ": %s", source->column,
			error->text);
}

/* A nested object makes the whole file one value. */
static void
fail_too_long(struct load_parser *parser)
{
	const struct load_source *source = &parser->source;

	if (source->at[0] == '{' && source->column == 0 && parser->item_count == 0 &&
		memmem(source->at, SOURCE_CHUNK_SIZE, "\"key\"", strlen("\"key\"")) ==
			NULL &&
		memmem(source->at, SOURCE_CHUNK_SIZE, "\"value", strlen("\"value")) ==
			NULL)
		load_parser_fail_format(parser, source->line, FORMAT_JSON);
	else
		load_parser_fail_too_long(parser, source->line);
}

static bool
fail_expected(struct load_source *source, const char *what)
{
	if (source->len == 0) {
		return load_source_fail(source, source->line,
			"the input is truncated: expected %s", what);
	}
	return load_source_fail(source, source->line,
		"invalid JSON: column %" PRIu64 ": expected %s", source->column + 1,
		what);
}

json_t *
load_json_parse(struct load_parser *parser, size_t *ret_len)
{
	struct load_source *source = &parser->source;
	int next = load_json_peek(source);
	bool is_cut = source->len > LOAD_TEXT_SIZE_MAX;
	json_error_t error;

	if (next == EOF || strchr(",]}", next) != NULL) {
		fail_expected(source, "a value");
		return NULL;
	}

	json_t *value =
		json_loadb(source->at, is_cut ? LOAD_TEXT_SIZE_MAX : source->len,
			LOAD_JSON_FLAGS | JSON_DISABLE_EOF_CHECK, &error);

	*ret_len = (size_t)error.position;
	if (is_cut && *ret_len > LOAD_TEXT_SIZE_MAX - CUT_MARGIN) {
		json_decref(value);
		fail_too_long(parser);
		return NULL;
	}
	if (value == NULL)
		fail_syntax(source, &error);
	return value;
}

json_t *
load_json_value(struct load_parser *parser)
{
	size_t len = 0;
	json_t *value = load_json_parse(parser, &len);

	load_source_skip(&parser->source, len);
	return value;
}

bool
load_json_take(struct load_parser *parser,
	bool (*take)(struct load_parser *, uint64_t line, json_t *))
{
	uint64_t line = parser->source.line;
	json_auto_t *value = load_json_value(parser);

	return value != NULL && take(parser, line, value);
}

/* --- arrays and objects --- */

bool
load_json_next(struct load_source *source, char close, bool *is_first)
{
	bool was_first = *is_first;

	*is_first = false;
	if (was_first)
		load_source_skip(source, 1);

	int next = load_json_peek(source);

	if (next == close) {
		load_source_skip(source, 1);
		return false;
	}
	if (was_first)
		return true;
	if (next != ',')
		return fail_expected(
			source, close == ']' ? "',' or ']'" : "',' or '}'");

	uint64_t line = source->line;

	load_source_skip(source, 1);
	return load_json_peek(source) != close ||
	       load_source_fail(
		       source, line, "invalid JSON: trailing comma before '%c'", close);
}

json_t *
load_json_name(struct load_parser *parser)
{
	struct load_source *source = &parser->source;
	json_t *name = NULL;

	if (load_json_peek(source) == '"')
		name = load_json_value(parser);
	else
		fail_expected(source, "a name in double quotes");
	if (name != NULL && load_json_peek(source) == ':') {
		load_source_skip(source, 1);
		return name;
	}
	fail_expected(source, "':'");
	json_decref(name);
	return NULL;
}

bool
load_json_object(struct load_parser *parser, bool (*read)(struct load_parser *))
{
	struct load_source *source = &parser->source;
	int next = load_json_peek(source);

	if (next == '{')
		return read(parser);
	if (next == EOF || next == ']' || next == ',')
		return fail_expected(source, "an object");
	if (next == '#' || next == '/')
		return load_source_fail(
			source, source->line, "invalid JSON: comments are not allowed");
	return load_source_fail(
		source, source->line, "expected a JSON object, which begins with '{'");
}

bool
load_json_each_in_array(struct load_parser *parser, bool (*read)(struct load_parser *))
{
	bool is_first = true;

	while (load_json_next(&parser->source, ']', &is_first))
		if (!load_json_object(parser, read))
			return false;
	return !load_source_failed(&parser->source);
}

bool
load_json_each(struct load_parser *parser, bool (*read)(struct load_parser *))
{
	int next;

	while ((next = load_json_peek(&parser->source)) != EOF) {
		parser->is_closed = next == '[';
		if (next == '[' ? !load_json_each_in_array(parser, read)
				: !load_json_object(parser, read))
			return false;
	}
	return !load_source_failed(&parser->source);
}

/* --- values --- */

struct bytes
load_json_bytes(const json_t *string)
{
	return bytes_of(json_string_value(string), json_string_length(string));
}

void *
load_json_base64(const json_t *string, struct bytes *ret_bytes)
{
	struct bytes text = load_json_bytes(string);
	uint8_t *data;
	size_t len;

	if (!json_is_string(string))
		return NULL;
	data = mem_new(text.len + 1);
	if (base64_decode(text, data, &len) != ERR_OK) {
		free(data);
		return NULL;
	}
	*ret_bytes = bytes_of(data, len);
	return data;
}

bool
load_json_is_set(const json_t *value)
{
	if (json_is_number(value))
		return json_number_value(value) != 0;
	if (json_is_string(value))
		return json_string_length(value) > 0;
	return value != NULL && !json_is_null(value) && !json_is_false(value);
}
