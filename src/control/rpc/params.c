/* SPDX-License-Identifier: MIT */
#include "control/rpc/params.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/base64.h"
#include "base/mem.h"
#include "gossip/request.h"

static const char *const wait_mode_names[] = {
	[WAIT_LOCAL] = "local",
	[WAIT_MAJORITY] = "majority",
	[WAIT_ALL] = "all",
};

/* --- reading --- */

static bool
is_within(const struct param *param, uint64_t number)
{
	return number >= param->min && (param->max == 0 || number <= param->max);
}

static bool
read_base64(struct bytes text, struct args *args, struct bytes *decoded)
{
	uint8_t *data = mem_new(text.len / 4 * 3);

	args->decoded = data;
	decoded->data = data;
	return base64_decode(text, data, &decoded->len) == ERR_OK;
}

static bool
is_member_state(struct bytes text)
{
	for (int i = 0; i < MEMBER_STATE_COUNT; i++)
		if (bytes_equal(text,
			    bytes_of_string(member_state_name((enum member_state)i))))
			return true;
	return false;
}

static bool
is_text(const json_t *value, size_t len_max)
{
	return json_is_string(value) && json_string_length(value) <= len_max;
}

static bool
read_wait_mode(const struct param *param, struct bytes text, enum wait_mode *ret_mode)
{
	for (uint64_t i = param->min; i <= param->max; i++) {
		if (bytes_equal(text, bytes_of_string(wait_mode_names[i]))) {
			*ret_mode = (enum wait_mode)i;
			return true;
		}
	}
	return false;
}

static bool
is_list(const struct param *param, const json_t *value, size_t len_max)
{
	if (!json_is_array(value) || !is_within(param, json_array_size(value)))
		return false;
	for (size_t i = 0; i < json_array_size(value); i++)
		if (!is_text(json_array_get(value, i), len_max))
			return false;
	return true;
}

static bool
read_param(const struct param *param, const json_t *value, struct args *args)
{
	void *place = (char *)args + param->place;
	bool is_string = json_is_string(value);
	struct bytes text =
		bytes_of(json_string_value(value), json_string_length(value));
	json_int_t number = json_integer_value(value);

	switch (param->type) {
	case PARAM_TEXT:
		*(struct bytes *)place = text;
		return is_string && is_within(param, text.len);
	case PARAM_BASE64:
		return is_string && read_base64(text, args, place);
	case PARAM_INTEGER:
		*(uint64_t *)place = (uint64_t)number;
		return json_is_integer(value) && number >= 0 &&
		       is_within(param, (uint64_t)number);
	case PARAM_BOOLEAN:
		*(bool *)place = json_is_true(value);
		return json_is_boolean(value);
	case PARAM_VERSION:
		return is_string &&
		       version_parse(json_string_value(value), place) == ERR_OK;
	case PARAM_TOKEN:
		if (!is_string || text.len > 19 ||
			strspn(json_string_value(value), "0123456789") != text.len)
			return false;
		*(uint64_t *)place = strtoull(json_string_value(value), NULL, 10);
		return *(uint64_t *)place != 0;
	case PARAM_STATE:
		*(struct bytes *)place = text;
		return is_string && is_member_state(text);
	case PARAM_WAIT_MODE:
		return is_string && read_wait_mode(param, text, place);
	case PARAM_LIST:
		*(const json_t **)place = value;
		return is_list(param, value, PARAM_LIST_TEXT_LEN_MAX);
	case PARAM_PREFIX:
		*(const json_t **)place = value;
		return is_text(value, PARAM_PREFIX_LEN_MAX) ||
		       is_list(param, value, PARAM_PREFIX_LEN_MAX);
	case PARAM_ONE_PREFIX:
		*(const json_t **)place = value;
		return is_text(value, PARAM_PREFIX_LEN_MAX);
	case PARAM_ID:
		*(const json_t **)place = value;
		return is_string || json_is_integer(value) || json_is_null(value);
	}
	return false;
}

/* --- telling what is wrong --- */

static void
list_wait_modes(const struct param *param, char *text, size_t size)
{
	size_t len = 0;

	for (uint64_t i = param->min; i <= param->max; i++) {
		const char *separator = i == param->max ? " or " : ", ";

		len += (size_t)snprintf(text + len, size - len, "%s\"%s\"",
			i == param->min ? "" : separator, wait_mode_names[i]);
	}
}

static enum err
fail_type(const struct param *param, struct failure *failure)
{
	static const char *const texts[] = {
		[PARAM_TEXT] = "a string",
		[PARAM_BASE64] = "a base64 string with padding",
		[PARAM_BOOLEAN] = "true or false",
		[PARAM_VERSION] = "a version as returned by kv.get or kv.set",
		[PARAM_TOKEN] = "a token as returned by lock.acquire",
		[PARAM_STATE] = "\"alive\", \"suspect\", \"dead\" or \"left\"",
		[PARAM_ONE_PREFIX] = "a string of at most 512 bytes",
		[PARAM_ID] = "a request ID: a string, an integer or null",
	};
	char expected[128];

	if (param->type == PARAM_INTEGER)
		snprintf(expected, sizeof(expected),
			"an integer from %" PRIu64 " to %" PRIu64, param->min,
			param->max);
	else if (param->type == PARAM_LIST)
		snprintf(expected, sizeof(expected),
			"an array of %" PRIu64 " to %" PRIu64
			" strings of at most %d bytes",
			param->min, param->max, PARAM_LIST_TEXT_LEN_MAX);
	else if (param->type == PARAM_PREFIX)
		snprintf(expected, sizeof(expected),
			"a string of at most %d bytes, or an array of %" PRIu64
			" to %" PRIu64 " such strings",
			PARAM_PREFIX_LEN_MAX, param->min, param->max);
	else if (param->type == PARAM_WAIT_MODE)
		list_wait_modes(param, expected, sizeof(expected));
	else if (param->type == PARAM_TEXT && param->max != 0)
		snprintf(expected, sizeof(expected),
			"a string of %" PRIu64 " to %" PRIu64 " bytes", param->min,
			param->max);
	else
		snprintf(expected, sizeof(expected), "%s", texts[param->type]);
	failure->param = bytes_of_string(param->name);
	return failure_set_rpc(failure, RPC_INVALID_PARAMS, "\"%s\" must be %s",
		param->name, expected);
}

static enum err
fail_unknown(const json_t *request, const char *name, struct failure *failure)
{
	failure->param = bytes_of_string(name);
	if (strcmp(name, "members") == 0)
		return failure_set(failure, ERR_INVALID,
			"the voters decide on a quorum; remove \"members\"");
	return failure_set_rpc(failure, RPC_INVALID_PARAMS,
		"%s has no parameter \"%s\"; see rpc.describe",
		json_string_value(json_object_get(request, "method")), name);
}

/* Stands for the parameter in a set of them. */
static uint64_t
bit_of(const struct param *params, const struct param *param)
{
	assert(param - params < 64);
	return UINT64_C(1) << (param - params);
}

static enum err
check_needed(const struct param *params, uint64_t found, struct failure *failure)
{
	const char *first = NULL; /* of the params marked PARAM_ONE_OF */
	const char *last = NULL;
	size_t given_count = 0;

	for (const struct param *param = params; param->name != NULL; param++) {
		bool is_given = (found & bit_of(params, param)) != 0;

		if (param->need == PARAM_REQUIRED && !is_given) {
			failure->param = bytes_of_string(param->name);
			return failure_set_rpc(failure, RPC_INVALID_PARAMS,
				"\"%s\" is missing", param->name);
		}
		if (param->need == PARAM_ONE_OF) {
			first = first == NULL ? param->name : first;
			last = param->name;
			given_count += is_given;
		}
	}
	if (first == NULL || given_count == 1)
		return ERR_OK;
	failure->param = bytes_of_string(first);
	return failure_set_rpc(failure, RPC_INVALID_PARAMS,
		"exactly one of \"%s\" and \"%s\" must be given", first, last);
}

static enum err
read_given(const struct param *params, const json_t *request, json_t *given,
	struct args *args, struct failure *failure)
{
	uint64_t found = 0;

	for (void *at = json_object_iter(given); at != NULL;
		at = json_object_iter_next(given, at)) {
		const char *name = json_object_iter_key(at);
		const struct param *param = params;

		while (param->name != NULL && strcmp(param->name, name) != 0)
			param++;
		if (param->name == NULL)
			return fail_unknown(request, name, failure);
		if (!read_param(param, json_object_iter_value(at), args))
			return fail_type(param, failure);
		found |= bit_of(params, param);
	}
	return check_needed(params, found, failure);
}

enum err
params_read(const struct param *params, const json_t *request, struct args *ret_args,
	struct failure *failure)
{
	json_t *given = json_object_get(request, "params");
	struct args args = {0};
	enum err err;

	/* Many libraries send one of these when there are no params. */
	if (json_is_null(given) ||
		(json_is_array(given) && json_array_size(given) == 0))
		given = NULL;
	if (given != NULL && !json_is_object(given))
		return failure_set_rpc(failure, RPC_INVALID_PARAMS,
			"\"params\" must be an object; positional parameters are not "
			"supported");
	err = read_given(params, request, given, &args, failure);
	if (err == ERR_OK)
		*ret_args = args;
	else
		args_fini(&args);
	return err;
}

void
args_fini(struct args *args)
{
	free(args->decoded);
	args->decoded = NULL;
}

/* --- the schema --- */

static json_t *
wait_mode_schema(const struct param *param)
{
	json_t *names = json_array();

	for (uint64_t i = param->min; i <= param->max; i++)
		json_array_append_new(names, json_string(wait_mode_names[i]));
	return json_pack("{s:o}", "enum", names);
}

static json_t *
type_schema(const struct param *param)
{
	json_int_t min = (json_int_t)param->min;
	json_int_t max = (json_int_t)param->max;

	switch (param->type) {
	case PARAM_TEXT:
		/* A schema counts characters: a text has no more than bytes. */
		if (max != 0)
			return json_pack("{s:s, s:i, s:I}", "type", "string",
				"minLength", min > 0, "maxLength", max);
		return json_pack("{s:s}", "type", "string");
	case PARAM_BASE64:
		return json_pack(
			"{s:s, s:s}", "type", "string", "contentEncoding", "base64");
	case PARAM_INTEGER:
		return json_pack("{s:s, s:I, s:I}", "type", "integer", "minimum", min,
			"maximum", max);
	case PARAM_BOOLEAN:
		return json_pack("{s:s, s:b}", "type", "boolean", "default", false);
	case PARAM_VERSION:
		return json_pack("{s:s, s:s}", "type", "string", "pattern",
			"^[0-9a-f]{16}-[0-9a-f]{16}$");
	case PARAM_TOKEN:
		return json_pack(
			"{s:s, s:s}", "type", "string", "pattern", "^[0-9]{1,19}$");
	case PARAM_STATE:
		return json_pack(
			"{s:[s, s, s, s]}", "enum", "alive", "suspect", "dead", "left");
	case PARAM_WAIT_MODE:
		return wait_mode_schema(param);
	case PARAM_LIST:
		return json_pack("{s:s, s:I, s:I, s:{s:s, s:i}}", "type", "array",
			"minItems", min, "maxItems", max, "items", "type", "string",
			"maxLength", PARAM_LIST_TEXT_LEN_MAX);
	case PARAM_PREFIX:
		return json_pack("{s:[s, s], s:i, s:I, s:I, s:{s:s, s:i}}", "type",
			"string", "array", "maxLength", PARAM_PREFIX_LEN_MAX,
			"minItems", min, "maxItems", max, "items", "type", "string",
			"maxLength", PARAM_PREFIX_LEN_MAX);
	case PARAM_ONE_PREFIX:
		return json_pack("{s:s, s:i}", "type", "string", "maxLength",
			PARAM_PREFIX_LEN_MAX);
	case PARAM_ID:
		return json_pack("{s:[s, s, s]}", "type", "string", "integer", "null");
	}
	return NULL;
}

json_t *
params_schema(const struct param *params)
{
	json_t *properties = json_object();
	json_t *required = json_array();
	json_t *one_of = json_array();
	json_t *schema = json_pack("{s:s, s:o, s:o}", "type", "object", "properties",
		properties, "required", required);

	for (const struct param *param = params; param->name != NULL; param++) {
		json_t *property = json_pack("{s:s}", "description", param->summary);

		json_object_update_new(property, type_schema(param));
		json_object_set_new(properties, param->name, property);
		if (param->need == PARAM_REQUIRED)
			json_array_append_new(required, json_string(param->name));
		if (param->need == PARAM_ONE_OF)
			json_array_append_new(
				one_of, json_pack("{s:[s]}", "required", param->name));
	}
	if (json_array_size(one_of) > 0)
		json_object_set(schema, "oneOf", one_of);
	json_object_set_new(schema, "additionalProperties", json_false());
	json_decref(one_of);
	return schema;
}
