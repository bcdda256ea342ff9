/* SPDX-License-Identifier: MIT */
#include "cli/load/load_rules.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "format/field.h"

/* The limits of the protocol; see rumor-control(7). */
#define KEY_LEN_MAX 512
#define NODE_NAME_LEN_MAX 64

#define SELF "@self/"

struct load_rules
load_rules_of(const json_t *info)
{
	const json_t *limits = json_object_get(info, "limits");

	return (struct load_rules){
		.node = field_text(info, "node"),
		.access = json_object_get(info, "access"),
		.denied = json_object_get(info, "denied"),
		.clock_error_ms =
			json_integer_value(json_object_get(info, "clock_error_ms")),
		.key_len_max = field_count(limits, "key_bytes"),
		.value_len_max = field_count(limits, "value_bytes"),
		.state_size_max = field_count(limits, "state_bytes"),
	};
}

/* --- keys --- */

struct bytes
load_rules_full_key(const struct load_rules *rules, struct bytes key,
	char space[LOAD_FULL_KEY_SIZE])
{
	if (!bytes_has_prefix(key, bytes_of_string(SELF)) || key.len > KEY_LEN_MAX)
		return key;

	size_t len = (size_t)snprintf(
		space, LOAD_FULL_KEY_SIZE, "@%.*s/", NODE_NAME_LEN_MAX, rules->node);
	struct bytes name = bytes_after(key, strlen(SELF));

	memcpy(space + len, name.data, name.len);
	return bytes_of(space, len + name.len);
}

/* Returns the NODE of "@NODE/NAME", or nothing if the key has another form. */
static struct bytes
owner_of(struct bytes key)
{
	const uint8_t *slash = key.len > 0 && key.data[0] == '@'
				       ? memchr(key.data, '/', key.len)
				       : NULL;

	if (slash == NULL || slash == key.data + key.len - 1)
		return bytes_of_string("");
	return bytes_of(key.data + 1, (size_t)(slash - key.data) - 1);
}

bool
load_rules_is_foreign(const struct load_rules *rules, struct bytes key)
{
	struct bytes owner = owner_of(key);

	return owner.len > 0 && !bytes_equal(owner, bytes_of_string("self")) &&
	       !bytes_equal(owner, bytes_of_string(rules->node));
}

bool
load_rules_has_extra_slash(const char *prefix)
{
	return strstr(prefix, "//") != nullptr && strstr(prefix, "://") == nullptr;
}

/* Returns NULL if the key is valid. */
static const char *
key_error(struct bytes key)
{
	size_t owner_len = owner_of(key).len;

	if (key.len == 0)
		return "the key is empty";
	if (!bytes_is_utf8(key) || bytes_has_control(key))
		return "a key must be UTF-8 without control characters";
	if (key.data[0] == '@' && (owner_len == 0 || owner_len > NODE_NAME_LEN_MAX))
		return "a key that begins with \"@\" must have the form \"@NODE/NAME\"";
	return NULL;
}

/* --- limits --- */

static bool
exceed(char reason[LOAD_REASON_SIZE], const char *what, uint64_t max,
	const char *setting)
{
	snprintf(reason, LOAD_REASON_SIZE, "the %s exceeds %" PRIu64 " bytes (%s)",
		what, max, setting);
	return true;
}

bool
load_rules_refuse(const struct load_rules *rules, const struct load_item *item,
	char reason[LOAD_REASON_SIZE])
{
	char space[LOAD_FULL_KEY_SIZE];
	const char *error = key_error(item->key);
	/* The fact of another node is only read, so this node's limits do not apply. */
	bool is_foreign = load_rules_is_foreign(rules, item->key);
	uint64_t key_len_max = is_foreign || rules->key_len_max == 0
				       ? KEY_LEN_MAX
				       : rules->key_len_max;

	if (error != NULL) {
		snprintf(reason, LOAD_REASON_SIZE, "%s", error);
		return true;
	}
	if (item->key.len > KEY_LEN_MAX ||
		load_rules_full_key(rules, item->key, space).len > key_len_max)
		return exceed(reason, "key", key_len_max, "limits.key_size_max");
	if (is_foreign)
		return false;
	if (rules->value_len_max > 0 && item->value.len > rules->value_len_max)
		return exceed(
			reason, "value", rules->value_len_max, "limits.value_size_max");
	return false;
}

/* --- access --- */

/* As in a list, "@NODE" stands for "@NODE/". */
static bool
covers(const struct load_rules *rules, const char *granted, struct bytes prefix)
{
	char closed[KEY_LEN_MAX + 2];
	char granted_space[LOAD_FULL_KEY_SIZE];
	char prefix_space[LOAD_FULL_KEY_SIZE];

	if (granted[0] == '@' && granted[1] != '\0' && strchr(granted, '/') == NULL) {
		snprintf(closed, sizeof(closed), "%s/", granted);
		granted = closed;
	}
	return bytes_has_prefix(load_rules_full_key(rules, prefix, prefix_space),
		load_rules_full_key(rules, bytes_of_string(granted), granted_space));
}

static bool
is_granted(const struct load_rules *rules, const json_t *rights, struct bytes prefix,
	bool is_write)
{
	for (size_t i = 0; i < json_array_size(rights); i++) {
		const json_t *right = json_array_get(rights, i);

		if ((!is_write || strcmp(field_text(right, "access"), "read") != 0) &&
			covers(rules, field_text(right, "prefix"), prefix))
			return true;
	}
	return !json_is_array(rights);
}

static bool
is_allowed(const struct load_rules *rules, struct bytes key, bool is_write)
{
	for (size_t i = 0; i < json_array_size(rules->denied); i++) {
		const json_t *denial = json_array_get(rules->denied, i);

		if ((is_write || strcmp(field_text(denial, "access"), "read") == 0) &&
			covers(rules, field_text(denial, "prefix"), key) &&
			!is_granted(rules, json_object_get(denial, "except"), key,
				is_write))
			return false;
	}
	return is_granted(rules, rules->access, key, is_write);
}

bool
load_rules_may_read(const struct load_rules *rules, struct bytes key)
{
	return is_allowed(rules, key, false);
}

bool
load_rules_may_write(const struct load_rules *rules, struct bytes key)
{
	return is_allowed(rules, key, true);
}

bool
load_rules_may_write_all(const struct load_rules *rules, const char *prefix)
{
	for (size_t i = 0; i < json_array_size(rules->denied); i++) {
		struct bytes denied = bytes_of_string(
			field_text(json_array_get(rules->denied, i), "prefix"));

		if (covers(rules, prefix, denied) && !is_allowed(rules, denied, true))
			return false;
	}
	return is_allowed(rules, bytes_of_string(prefix), true);
}
