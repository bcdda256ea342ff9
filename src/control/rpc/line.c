/* SPDX-License-Identifier: MIT */
#include "control/rpc/line.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "control/rpc/plain_json.h"

/* From here on a double no longer holds every integer. */
#define EXACT_LIMIT 0x1p53

#define ID_NAME "\"id\""

/* The position of the quote that ends the string whose first character is at `pos`. */
static size_t
find_string_end(struct bytes text, size_t pos)
{
	while (pos < text.len && text.data[pos] != '"')
		pos += text.data[pos] == '\\' ? 2 : 1;
	return pos;
}

/* --- limits --- */

static bool
is_opening(uint8_t byte)
{
	return byte == '{' || byte == '[';
}

/* Whether the line is within the limits wherever its strings are. */
static bool
is_small(struct bytes text)
{
	/* Compilers turn the inner loop into a few vector instructions. */
	uint16_t counts[16] = {0};
	size_t count = 0;
	size_t pos = 0;

	if (text.len > LINE_COMMA_COUNT_MAX)
		return false;
	for (; text.len - pos >= 16; pos += 16)
		for (size_t i = 0; i < 16; i++)
			counts[i] += is_opening(text.data[pos + i]);
	for (size_t i = 0; i < 16; i++)
		count += counts[i];
	/* Each of the remaining bytes might be a bracket. */
	return count + (text.len - pos) <= LINE_DEPTH_MAX;
}

static enum err
check_limits(struct bytes text, struct failure *failure)
{
	size_t depth = 0;
	size_t comma_count = 0;
	bool is_batch = false;

	for (size_t pos = 0; pos < text.len && depth <= LINE_DEPTH_MAX; pos++) {
		uint8_t byte = text.data[pos];

		if (byte == '"') {
			pos = find_string_end(text, pos + 1);
		} else if (byte == '{' || byte == '[') {
			is_batch |= byte == '[' && depth == 0;
			depth++;
		} else if (byte == '}' || byte == ']') {
			depth -= depth > 0;
		} else if (byte == ',') {
			comma_count++;
		}
	}
	if (depth > LINE_DEPTH_MAX) {
		failure_set_limit(failure, "line_depth", LINE_DEPTH_MAX);
		return failure_set_rpc(failure, RPC_PARSE_ERROR,
			"request nested too deeply: the limit is %d levels of arrays "
			"and objects",
			LINE_DEPTH_MAX);
	}
	if (comma_count <= LINE_COMMA_COUNT_MAX)
		return ERR_OK;
	failure_set_limit(failure, "line_commas", LINE_COMMA_COUNT_MAX);
	return failure_set_rpc(failure, RPC_PARSE_ERROR,
		"%s too large: the limit is %d commas outside strings per line, and it "
		"has %zu; nothing was executed%s",
		is_batch ? "batch" : "request", LINE_COMMA_COUNT_MAX, comma_count,
		is_batch ? "; split it, or send one request per line" : "");
}

/* --- integers that are written as reals --- */

static bool
is_in_number(uint8_t byte)
{
	return isdigit(byte) || (byte != '\0' && strchr("+-.eE", byte) != NULL);
}

/* Removes valid JSON from the front of `rest` up to the end of the next number that has
 * a decimal point or an exponent, and returns that number without its sign. */
static struct bytes
take_real(struct bytes *rest)
{
	struct bytes text = *rest;

	for (size_t pos = 0; pos < text.len; pos++) {
		size_t start = pos;
		bool is_real = false;

		if (text.data[pos] == '"')
			pos = find_string_end(text, pos + 1);
		else if (isdigit(text.data[pos]))
			for (; pos < text.len && is_in_number(text.data[pos]); pos++)
				is_real |= !isdigit(text.data[pos]);
		if (is_real) {
			*rest = bytes_after(text, pos);
			return bytes_of(text.data + start, pos - start);
		}
	}
	return (struct bytes){0};
}

/* Of "", "e3" or "E-3". It saturates far above the length of any line. */
static int64_t
read_exponent(struct bytes text)
{
	int64_t exponent = 0;

	for (size_t pos = 0; pos < text.len && exponent < INT32_MAX; pos++)
		if (isdigit(text.data[pos]))
			exponent = exponent * 10 + (text.data[pos] - '0');
	return text.len > 1 && text.data[1] == '-' ? -exponent : exponent;
}

/* Decides by the digits, because 1e-400 and 1.00000000000000001 are rounded to whole
 * doubles. */
static bool
is_whole(struct bytes number)
{
	int64_t digit_count = 0;
	int64_t point = -1; /* how many digits precede it */
	int64_t last = 0;   /* how many digits there are up to the last that is not 0 */
	size_t pos = 0;

	for (; pos < number.len && tolower(number.data[pos]) != 'e'; pos++) {
		if (number.data[pos] == '.') {
			point = digit_count;
			continue;
		}
		digit_count++;
		if (number.data[pos] != '0')
			last = digit_count;
	}
	if (point < 0)
		point = digit_count;
	point += read_exponent(bytes_after(number, pos));
	return last == 0 || last <= point;
}

/* Returns the integer that replaces `json`, or NULL; replaces those within it. Jansson
 * keeps members in order, so the reals come in the same order as in `rest`. */
static json_t *
// NOLINTNEXTLINE(misc-no-recursion): check_limits() has bounded the depth
convert_reals(json_t *json, struct bytes *rest)
{
	json_t *integer;

	if (json_is_real(json)) {
		double value = json_real_value(json);
		bool is_exact = is_whole(take_real(rest)) && value > -EXACT_LIMIT &&
				value < EXACT_LIMIT;

		return is_exact ? json_integer((json_int_t)value) : NULL;
	}
	if (!json_is_array(json) && !json_is_object(json))
		return NULL;
	for (size_t i = 0; i < json_array_size(json); i++) {
		integer = convert_reals(json_array_get(json, i), rest);
		if (integer != NULL)
			json_array_set_new(json, i, integer);
	}
	for (void *at = json_object_iter(json); at != NULL;
		at = json_object_iter_next(json, at)) {
		integer = convert_reals(json_object_iter_value(at), rest);
		if (integer != NULL)
			json_object_iter_set_new(json, at, integer);
	}
	return NULL;
}

/* --- parsing --- */

static const char *
parse_error_text(const json_error_t *error)
{
	/* Jansson has no code for this. */
	if (strstr(error->text, "invalid Unicode") == error->text)
		return "half a surrogate pair in a string; send such values as "
		       "\"value_b64\"";
	switch ((int)json_error_code(error)) {
	case json_error_invalid_utf8:
		return "invalid UTF-8; send binary values as \"value_b64\"";
	case json_error_null_character:
	case json_error_null_byte_in_key:
		return "NUL in a string; send such values as \"value_b64\"";
	case json_error_duplicate_key:
		return "duplicate name in a JSON object";
	case json_error_end_of_input_expected:
		return "more than one JSON text on the line";
	case json_error_numeric_overflow:
		return "a number is too large";
	case json_error_premature_end_of_input:
		return "incomplete JSON; a request must be on one line";
	default:
		return "invalid JSON";
	}
}

enum err
line_parse(struct bytes line, json_t **ret_json, struct failure *failure)
{
	enum err err = is_small(line) ? ERR_OK : check_limits(line, failure);
	json_error_t error;
	json_t *json;

	if (err != ERR_OK)
		return err;
	json = plain_json_load(line);
	if (json != NULL) {
		*ret_json = json;
		return ERR_OK;
	}
	json = json_loadb((const char *)line.data, line.len,
		JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, &error);
	if (json == NULL)
		return failure_set_rpc(failure, RPC_PARSE_ERROR, "%s (at byte %d)",
			parse_error_text(&error), error.position);

	json_t *integer = convert_reals(json, &line);

	if (integer != NULL)
		json_decref(json);
	*ret_json = integer != NULL ? integer : json;
	return ERR_OK;
}

/* --- lines that are refused --- */

json_t *
line_find_id(struct bytes line)
{
	size_t depth = 0;
	size_t start = 0; /* of the value of "id" */
	bool is_id = false;
	json_t *id = NULL;

	for (size_t pos = 0; pos < line.len; pos++) {
		uint8_t byte = line.data[pos];

		if (byte == '"') {
			is_id = bytes_has_prefix(
				bytes_after(line, pos), bytes_of_string(ID_NAME));
			pos = find_string_end(line, pos + 1);
		} else if (depth == 1 && is_id && byte == ':') {
			start = pos + 1;
		} else if (depth == 1 && start != 0 && (byte == ',' || byte == '}')) {
			struct bytes value = bytes_of(line.data + start, pos - start);

			return line_parse(value, &id, &(struct failure){0}) == ERR_OK
				       ? id
				       : NULL;
		} else if (is_opening(byte)) {
			depth++;
		} else if (byte == '}' || byte == ']') {
			depth -= depth > 0;
		}
	}
	return NULL;
}

bool
line_may_have_id(struct bytes line, bool is_cut)
{
	size_t pos = 0;

	while (pos < line.len && isspace(line.data[pos]))
		pos++;
	return pos < line.len && is_opening(line.data[pos]) &&
	       (is_cut ||
		       memmem(line.data, line.len, ID_NAME, strlen(ID_NAME)) != NULL);
}
