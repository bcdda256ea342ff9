/* SPDX-License-Identifier: MIT */
#include "cli/load/load_json.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/buffer.h"
#include "base/err.h"
#include "base/mem.h"

#define DECODE_FLAGS                                                  \
	(JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL | \
		JSON_REJECT_DUPLICATES)

/* The most brackets, commas and quotes in one value. jansson needs about 100 bytes of
 * memory for each, and an array with more would exceed the largest value anyway. */
#define MARK_COUNT_MAX ((size_t)1 << 20)

/* How much of a value that is too long is searched for a syntax error, and the end of
 * that part, where an error only comes from the cut. */
#define DIAGNOSIS_SIZE ((size_t)64 << 10)
#define DIAGNOSIS_MARGIN 16

static bool
is_space(int byte)
{
	return byte == ' ' || byte == '\n' || byte == '\t';
}

int
load_json_peek(struct load_source *source)
{
	uint64_t line = source->line;
	uint64_t start = source->size;

	for (;;) {
		struct bytes bytes = load_source_bytes(source);
		size_t len = 0;

		/* Nothing is stored here, so no buffer ends an endless line. */
		if (source->size - start >= LOAD_TEXT_SIZE_MAX) {
			load_source_fail(source, line, "too much white space");
			return EOF;
		}
		while (len < bytes.len && is_space(bytes.data[len]))
			len++;
		if (len > 0)
			load_source_skip(source, len);
		else if (bytes.len == 0)
			return EOF;
		else if (bytes.data[0] != 0xef ||
			 !load_source_accept(source, SOURCE_BOM))
			return bytes.data[0];
	}
}

/* --- one value --- */

struct scan {
	size_t depth;
	size_t mark_count;
	bool is_in_string;
	bool is_escaped;
	bool is_done;
};

static void
scan_string(struct scan *scan, uint8_t byte)
{
	/* A string cannot span lines, so jansson finds the error in this much. */
	if (byte == '\n') {
		scan->is_done = true;
	} else if (scan->is_escaped || byte == '\\') {
		scan->is_escaped = !scan->is_escaped;
	} else if (byte == '"') {
		scan->is_in_string = false;
		scan->is_done = scan->depth == 0;
	}
}

/* Returns how many of the bytes belong to the value. */
static size_t
scan_bytes(struct scan *scan, struct bytes bytes)
{
	size_t len = 0;

	for (; len < bytes.len && !scan->is_done; len++) {
		uint8_t byte = bytes.data[len];
		bool closes = byte == '}' || byte == ']';

		if (scan->is_in_string) {
			scan_string(scan, byte);
		} else if (scan->depth == 0 &&
			   (closes || byte == ',' || is_space(byte))) {
			scan->is_done = true;
			break;
		} else if (closes) {
			scan->mark_count++;
			scan->is_done = --scan->depth == 0;
		} else if (byte == '{' || byte == '[' || byte == '"' || byte == ',') {
			scan->mark_count++;
			scan->depth += byte == '{' || byte == '[';
			scan->is_in_string = byte == '"';
		}
	}
	return len;
}

/* Copies the next value to `parser->text`. Returns false if it is too long. */
static bool
copy_value(struct load_parser *parser)
{
	struct scan scan = {0};

	buffer_clear(&parser->text);
	while (!scan.is_done) {
		struct bytes bytes = load_source_bytes(&parser->source);

		if (bytes.len == 0)
			break;
		bytes.len = scan_bytes(&scan, bytes);
		if (buffer_append(&parser->text, bytes) != ERR_OK ||
			scan.mark_count > MARK_COUNT_MAX)
			return false;
		load_source_skip(&parser->source, bytes.len);
	}
	return true;
}

struct position {
	uint64_t line;
	uint64_t column;
};

/* An object on one line that lacks its end is only noticed on the next line. */
static bool
is_open_line(struct bytes text, const json_error_t *error)
{
	const uint8_t *newline = memchr(text.data, '\n', text.len);

	return error->line == 2 && error->column <= 1 && newline != NULL &&
	       memchr(text.data, '"', (size_t)(newline - text.data)) != NULL;
}

static void
fail_syntax(
	struct load_parser *parser, struct position start, const json_error_t *error)
{
	struct load_source *source = &parser->source;
	uint64_t column = (uint64_t)error->column;

	if (is_open_line(buffer_bytes(&parser->text), error)) {
		load_source_fail(source, start.line,
			"invalid JSON: the line ends inside a string or an object");
		return;
	}
	load_source_fail(source, start.line + (uint64_t)error->line - 1,
		"invalid JSON: column %" PRIu64 ": %s",
		error->line == 1 ? start.column + column : column, error->text);
}

/* A missing bracket, or a nested object, makes the rest of the file one value. */
static void
fail_too_long(struct load_parser *parser, struct position start)
{
	const char *text = (const char *)buffer_bytes(&parser->text).data;
	json_error_t error;
	json_t *value = json_loadb(
		text, DIAGNOSIS_SIZE, DECODE_FLAGS & ~JSON_REJECT_DUPLICATES, &error);

	if (value == NULL && (size_t)error.position < DIAGNOSIS_SIZE - DIAGNOSIS_MARGIN)
		fail_syntax(parser, start, &error);
	else if (text[0] == '{' && start.column == 0 && parser->item_count == 0 &&
		 memmem(text, DIAGNOSIS_SIZE, "\"key\"", strlen("\"key\"")) == NULL &&
		 memmem(text, DIAGNOSIS_SIZE, "\"value", strlen("\"value")) == NULL)
		load_parser_fail_format(parser, start.line, FORMAT_JSON);
	else
		load_parser_fail_too_long(parser, start.line);
	json_decref(value);
}

static bool
fail_expected(struct load_source *source, const char *what)
{
	if (load_source_peek(source) == EOF) {
		return load_source_fail(source, source->line,
			"the input is truncated: expected %s", what);
	}
	return load_source_fail(source, source->line,
		"invalid JSON: column %" PRIu64 ": expected %s", source->column + 1,
		what);
}

json_t *
load_json_value(struct load_parser *parser)
{
	struct load_source *source = &parser->source;

	load_json_peek(source);

	struct position start = {source->line, source->column};

	if (!copy_value(parser)) {
		fail_too_long(parser, start);
		return NULL;
	}

	struct bytes text = buffer_bytes(&parser->text);
	json_error_t error;
	json_t *value;

	if (text.len == 0) {
		fail_expected(source, "a value");
		return NULL;
	}
	value = json_loadb((const char *)text.data, text.len, DECODE_FLAGS, &error);
	if (value == NULL)
		fail_syntax(parser, start, &error);
	return value;
}

bool
load_json_take(struct load_parser *parser,
	bool (*take)(struct load_parser *, uint64_t line, json_t *))
{
	uint64_t line = parser->source.line;
	json_t *value = load_json_value(parser);
	bool is_ok = value != NULL && take(parser, line, value);

	json_decref(value);
	return is_ok;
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

/* The first byte decides, because a file such as /dev/zero is one endless value. */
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
