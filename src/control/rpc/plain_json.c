/* SPDX-License-Identifier: MIT */
#include "control/rpc/plain_json.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "control/rpc/reply.h"

#define NAME_SIZE 32

/* So many cannot overflow. */
#define DIGIT_COUNT_MAX 18

/* Each take function removes what it has read from the front of `rest`. */
static json_t *take_value(struct bytes *rest);

static bool
is_space(uint8_t byte)
{
	return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n';
}

static inline void
skip_spaces(struct bytes *rest)
{
	while (rest->len > 0 && is_space(rest->data[0]))
		*rest = bytes_after(*rest, 1);
}

static inline bool
take(struct bytes *rest, const char *token)
{
	size_t len = strlen(token);

	skip_spaces(rest);
	if (rest->len < len || memcmp(rest->data, token, len) != 0)
		return false;
	*rest = bytes_after(*rest, len);
	return true;
}

/* After the opening quote. */
static bool
take_string(struct bytes *rest, struct bytes *ret_string)
{
	size_t len = reply_plain_len(*rest);

	if (len == rest->len || rest->data[len] != '"')
		return false;
	*ret_string = bytes_of(rest->data, len);
	*rest = bytes_after(*rest, len + 1);
	return true;
}

/* Leaves a fraction, an exponent or further digits, which no caller accepts. */
static json_t *
take_integer(struct bytes *rest)
{
	json_int_t value = 0;
	size_t len = 0;

	while (len < rest->len && len < DIGIT_COUNT_MAX && rest->data[len] >= '0' &&
		rest->data[len] <= '9')
		value = value * 10 + (rest->data[len++] - '0');
	if (len == 0 || (len > 1 && rest->data[0] == '0'))
		return NULL;
	*rest = bytes_after(*rest, len);
	return json_integer(value);
}

// NOLINTBEGIN(misc-no-recursion): the caller has bounded the depth

static bool
take_members(struct bytes *rest, json_t *object)
{
	size_t count = 0;

	if (take(rest, "}"))
		return true;
	do {
		char name[NAME_SIZE];
		struct bytes text;

		if (!take(rest, "\"") || !take_string(rest, &text) ||
			text.len >= sizeof(name) || !take(rest, ":"))
			return false;
		memcpy(name, text.data, text.len);
		name[text.len] = '\0';
		if (json_object_set_new_nocheck(object, name, take_value(rest)) != 0)
			return false;
		count++;
	} while (take(rest, ","));
	/* A duplicate name has replaced a member. */
	return json_object_size(object) == count && take(rest, "}");
}

static bool
take_elements(struct bytes *rest, json_t *array)
{
	if (take(rest, "]"))
		return true;
	do {
		if (json_array_append_new(array, take_value(rest)) != 0)
			return false;
	} while (take(rest, ","));
	return take(rest, "]");
}

static json_t *
keep_if(bool is_plain, json_t *json)
{
	if (is_plain)
		return json;
	json_decref(json);
	return NULL;
}

static json_t *
take_value(struct bytes *rest)
{
	struct bytes text;
	json_t *json;

	if (take(rest, "\"")) {
		if (!take_string(rest, &text))
			return NULL;
		return json_stringn_nocheck((const char *)text.data, text.len);
	}
	if (take(rest, "{")) {
		json = json_object();
		return keep_if(take_members(rest, json), json);
	}
	if (take(rest, "[")) {
		json = json_array();
		return keep_if(take_elements(rest, json), json);
	}
	if (take(rest, "true"))
		return json_true();
	if (take(rest, "false"))
		return json_false();
	return take(rest, "null") ? json_null() : take_integer(rest);
}

// NOLINTEND(misc-no-recursion)

json_t *
plain_json_load(struct bytes text)
{
	json_t *json;

	/* Escapes are common, so look for them before anything is built in vain. */
	if (text.len == 0 || memchr(text.data, '\\', text.len) != NULL ||
		!bytes_is_utf8(text))
		return NULL;
	json = take_value(&text);
	skip_spaces(&text);
	return keep_if(text.len == 0, json);
}
