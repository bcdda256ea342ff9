/* SPDX-License-Identifier: MIT */

#include <errno.h>
#include <stdlib.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "client/call.h"
#include "client/rumor.h"
#include "client/session.h"

/* A larger number would not be exact in every JSON reader. */
#define TTL_MS_MAX ((UINT64_C(1) << 53) - 1)

/* Text up to this length is always sent as text. */
#define TEXT_LEN_MAX 4096

/* The number of items that are requested at a time; the daemon may send fewer. */
#define PAGE_COUNT 500

/* --- values --- */

/* Returns whether to send a value as a JSON string instead of base64. A string is
 * easier to read, but escapes can make it longer, and requests have a maximum length.
 */
static bool
is_better_as_text(struct bytes value)
{
	uint64_t len = value.len; /* up to six times as much */

	if (!bytes_is_utf8(value) || memchr(value.data, '\0', value.len) != NULL)
		return false;
	for (size_t i = 0; i < value.len && value.len > TEXT_LEN_MAX; i++) {
		uint8_t byte = value.data[i];

		len += byte < 0x20 ? 5 : byte == '"' || byte == '\\'; /* \u001b, \" */
	}
	return value.len <= TEXT_LEN_MAX || len <= base64_encoded_len(value.len);
}

bool
rumor_value_put(json_t *params, const void *value, size_t value_len)
{
	struct bytes bytes = bytes_of(value_len > 0 ? value : "", value_len);

	if (value_len > SIZE_MAX / 2)
		return false;
	if (is_better_as_text(bytes)) {
		return json_object_set_new(params, "value",
			       json_stringn_nocheck(
				       (const char *)bytes.data, bytes.len)) == 0;
	}

	size_t len = base64_encoded_len(value_len);
	char *text = malloc(len + 1);

	if (text == NULL)
		return false;
	base64_encode(bytes, text);

	bool is_put = json_object_set_new(params, "value_b64",
			      json_stringn_nocheck(text, len)) == 0;

	free(text);
	return is_put;
}

bool
rumor_value_get(const json_t *item, void **ret_value, size_t *ret_value_len)
{
	const json_t *text = json_object_get(item, "value");
	const json_t *base64 = json_object_get(item, "value_b64");
	const json_t *string = json_is_string(text) ? text : base64;
	struct bytes bytes =
		bytes_of(json_string_value(string), json_string_length(string));
	size_t len = bytes.len;

	char *value = malloc(len + 1);

	if (value == NULL)
		return false;
	if (json_is_string(text)) {
		memcpy(value, bytes.data, len);
	} else if (!json_is_string(base64) ||
		   base64_decode(bytes, (uint8_t *)value, &len) != ERR_OK) {
		free(value);
		errno = EINVAL;
		return false;
	}
	value[len] = '\0';
	*ret_value = value;
	*ret_value_len = len;
	return true;
}

/* --- one key --- */

/* Returns how a write is to be settled, as the protocol calls it. */
static const char *
settle_name(enum rumor_settle wait)
{
	switch (wait) {
	case RUMOR_MAJORITY:
		return "majority";
	case RUMOR_ALL:
		return "all";
	case RUMOR_LOCAL:
		return "local";
	case RUMOR_AT_ONCE:
	default:
		return NULL;
	}
}

/* Returns a param that is left out if it is 0. */
static json_t *
number_or_none(uint64_t number)
{
	return number > 0 ? json_integer((json_int_t)number) : NULL;
}

/* Returns the param `timeout_ms`, which only a quorum needs. */
static json_t *
quorum_timeout(const struct rumor *rumor, enum rumor_settle wait)
{
	if (wait != RUMOR_MAJORITY && wait != RUMOR_ALL)
		return NULL;
	return json_integer(rumor->timeout_ms < CALL_TIMEOUT_MS_MAX
				    ? rumor->timeout_ms
				    : CALL_TIMEOUT_MS_MAX);
}

static enum rumor_result
call_key(struct rumor *rumor, const char *method, const char *key,
	const char *if_version, enum rumor_settle wait, json_t **ret_answer)
{
	json_error_t error;
	json_auto_t *params = json_pack_ex(&error, 0, "{ss ss* ss* so*}", "key", key,
		"if_version", if_version, "wait", settle_name(wait), "timeout_ms",
		quorum_timeout(rumor, wait));

	if (params == NULL)
		return fail_pack(rumor, &error);
	return rumor_call(rumor, method, params, ret_answer);
}

/* Copies the version of an answer unless `ret_version` is NULL, and releases the
 * answer. */
static enum rumor_result
take_version(struct rumor *rumor, json_t *answer, char **ret_version)
{
	const char *version = json_string_value(json_object_get(answer, "version"));
	char *copy =
		ret_version != NULL ? strdup(version != NULL ? version : "") : NULL;

	json_decref(answer);
	if (ret_version != NULL && copy == NULL)
		return fail_memory(rumor);
	if (ret_version != NULL)
		*ret_version = copy;
	return RUMOR_OK;
}

enum rumor_result
rumor_get(struct rumor *rumor, const char *key, void **ret_value, size_t *ret_value_len,
	char **ret_version)
{
	return rumor_quorum_get(
		rumor, key, RUMOR_AT_ONCE, ret_value, ret_value_len, ret_version);
}

enum rumor_result
rumor_quorum_get(struct rumor *rumor, const char *key, enum rumor_settle wait,
	void **ret_value, size_t *ret_value_len, char **ret_version)
{
	json_t *item;
	void *value;
	size_t value_len;
	enum rumor_result result = call_key(rumor, "kv.get", key, NULL, wait, &item);

	if (result != RUMOR_OK)
		return result;
	if (!rumor_value_get(item, &value, &value_len)) {
		result = errno == ENOMEM
				 ? fail_memory(rumor)
				 : fail_protocol(rumor, "invalid response: missing or "
							"malformed value");
		json_decref(item);
		return result;
	}
	result = take_version(rumor, item, ret_version);
	if (result != RUMOR_OK) {
		free(value);
		return result;
	}
	*ret_value = value;
	*ret_value_len = value_len;
	return RUMOR_OK;
}

enum rumor_result
rumor_set(struct rumor *rumor, const struct rumor_write *write, char **ret_version)
{
	json_error_t error;
	json_t *answer;

	if (write->ttl_ms > TTL_MS_MAX)
		return fail(rumor, RUMOR_INVALID, "invalid", "the TTL is too long");
	if (write->members != 0)
		return fail(rumor, RUMOR_INVALID, "invalid", MEMBERS_REFUSAL);

	json_auto_t *params = json_pack_ex(&error, 0, "{ss ss* so* so* so* ss* so*}",
		"key", write->key, "if_version", write->if_version, "ttl_ms",
		number_or_none(write->ttl_ms), "if_absent",
		write->if_absent ? json_true() : NULL, "ephemeral",
		write->ephemeral ? json_true() : NULL, "wait", settle_name(write->wait),
		"timeout_ms", quorum_timeout(rumor, write->wait));

	if (params == NULL)
		return fail_pack(rumor, &error);

	enum rumor_result result =
		rumor_value_put(params, write->value, write->value_len)
			? rumor_call(rumor, "kv.set", params, &answer)
			: fail_memory(rumor);

	return result == RUMOR_OK ? take_version(rumor, answer, ret_version) : result;
}

enum rumor_result
rumor_delete(struct rumor *rumor, const char *key, const char *if_version)
{
	return rumor_quorum_delete(rumor, key, if_version, RUMOR_AT_ONCE);
}

enum rumor_result
rumor_quorum_delete(struct rumor *rumor, const char *key, const char *if_version,
	enum rumor_settle wait)
{
	json_t *answer;
	enum rumor_result result =
		call_key(rumor, "kv.delete", key, if_version, wait, &answer);

	return result == RUMOR_OK ? take_version(rumor, answer, NULL) : result;
}

/* --- lists --- */

/* Passes the items of a page to the handler, and sets `params` for the next page.
 * `*ret_is_last` is set if there is no other page, or if the handler stops. */
static enum rumor_result
visit_page(struct rumor *rumor, const json_t *page, json_t *params,
	rumor_object_handler handler, void *context, bool *ret_is_last)
{
	const json_t *items = json_object_get(page, "items");
	json_t *next = json_object_get(page, "next");

	if (!json_is_array(items))
		return fail_protocol(rumor, "invalid response: list without items");
	*ret_is_last = true;
	for (size_t i = 0; i < json_array_size(items); i++)
		if (!handler(context, json_array_get(items, i)))
			return RUMOR_OK;
	*ret_is_last = next == NULL || json_is_null(next);
	if (*ret_is_last)
		return RUMOR_OK;
	/* Without this check a faulty daemon could make the list endless. */
	if (!json_is_string(next) || json_equal(next, json_object_get(params, "after")))
		return fail_protocol(
			rumor, "invalid response: pagination does not advance");
	return json_object_set(params, "after", next) == 0 ? RUMOR_OK
							   : fail_memory(rumor);
}

enum rumor_result
rumor_list_objects(struct rumor *rumor, json_t *params, rumor_object_handler handler,
	void *context)
{
	json_t *pages = params != NULL ? json_copy(params) : json_object();
	enum rumor_result result = RUMOR_OK;
	bool is_last = false;

	session_enter(rumor);
	if (json_object_set_new(pages, "limit", json_integer(PAGE_COUNT)) != 0)
		result = fail_memory(rumor);
	while (result == RUMOR_OK && !is_last) {
		json_t *page;

		result = rumor_call(rumor, "kv.list", pages, &page);
		if (result == RUMOR_OK) {
			result = visit_page(
				rumor, page, pages, handler, context, &is_last);
			json_decref(page);
		}
	}
	json_decref(pages);
	/* The handler may have used the connection and left an error. */
	if (result == RUMOR_OK)
		clear_error(rumor);
	session_leave(rumor);
	return result;
}

/* What visit_item() needs to pass on an item as bytes. */
struct visit {
	rumor_item_handler handler;
	void *context;
	int error; /* of the item that could not be passed on */
};

static bool
visit_item(void *context, const json_t *item)
{
	struct visit *visit = context;
	const char *key = json_string_value(json_object_get(item, "key"));
	const char *version = json_string_value(json_object_get(item, "version"));
	void *value = NULL;
	size_t value_len = 0;

	if (key == NULL || version == NULL)
		visit->error = EINVAL;
	else if (!rumor_value_get(item, &value, &value_len))
		visit->error = errno;
	if (visit->error != 0)
		return false;

	bool goes_on = visit->handler(visit->context, key, value, value_len, version);

	free(value);
	return goes_on;
}

enum rumor_result
rumor_list(struct rumor *rumor, const char *prefix, rumor_item_handler handler,
	void *context)
{
	struct visit visit = {.handler = handler, .context = context};
	json_error_t error;
	json_t *params = json_pack_ex(&error, 0, "{ss}", "prefix", prefix);

	if (params == NULL)
		return fail_pack(rumor, &error);

	session_enter(rumor);

	enum rumor_result result =
		rumor_list_objects(rumor, params, visit_item, &visit);

	json_decref(params);
	if (visit.error == ENOMEM)
		result = fail_memory(rumor);
	else if (visit.error != 0)
		result = fail_protocol(rumor, "invalid response: malformed list item");
	session_leave(rumor);
	return result;
}
