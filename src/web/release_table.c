/* SPDX-License-Identifier: MIT */
#include "web/release_table.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "format/field.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"

#define ID_LEN 12
#define INSTANCE_LEN 16
#define DIRECTORY_SIZE_MAX 200
#define AUTHOR_SIZE_MAX 200
#define TIME_SIZE_MAX 40

/* --- keys --- */

static bool
is_hex(const char *text, size_t len)
{
	return text != NULL && strspn(text, "0123456789abcdef") == len &&
	       text[len] == '\0';
}

enum release_entry_kind
release_entry_kind(const char *key)
{
	struct release_key parts = layout_parse_key(key);

	if (parts.kind == RELEASE_KEY_CONTROL)
		return RELEASE_ENTRY_CONTROL;
	if (parts.kind == RELEASE_KEY_REPORT || parts.kind == RELEASE_KEY_PRESENCE)
		return is_hex(parts.id, ID_LEN) ? RELEASE_ENTRY_FOLLOWER
						: RELEASE_ENTRY_NONE;
	if (parts.kind == RELEASE_KEY_PUSHER)
		return RELEASE_ENTRY_PUSHER;
	return parts.kind == RELEASE_KEY_BUNDLE ? RELEASE_ENTRY_BUNDLE
						: RELEASE_ENTRY_NONE;
}

bool
release_item_exists(const json_t *item)
{
	enum release_key_kind kind = layout_parse_key(field_text(item, "key")).kind;

	if (kind == RELEASE_KEY_PRESENCE || kind == RELEASE_KEY_PUSHER)
		return field_is_true(item, "ephemeral");
	return !field_is_true(item, "gone");
}

/* --- values --- */

/* Returns the field's text, cut at a character boundary, or NULL if it has none. */
static json_t *
cut_text(const json_t *object, const char *field, size_t size_max)
{
	const char *text = field_string(object, field);
	size_t len = size_max;

	if (text == NULL)
		return NULL;
	if (strlen(text) <= size_max)
		return json_string(text);
	while (((unsigned char)text[len] & 0xc0) == 0x80)
		len--;
	return json_sprintf("%.*s\u2026", (int)len, text);
}

/* Returns NULL for a stage that this version does not know. */
static const char *
find_stage(const char *text)
{
	static const char *const stages[] = {
		"bundle", "write", "check", "reload", "health", NULL};
	const char *const *stage = stages;

	while (*stage != NULL && strcmp(*stage, text) != 0)
		stage++;
	return *stage;
}

/* Returns a report with only the fields that the summary needs, each of bounded size,
 * or NULL if it is invalid. */
static json_t *
shorten_report(const char *text)
{
	json_auto_t *all = layout_parse(bytes_of_string(text));
	struct follower_report fact;

	if (!follower_report_parse(all, &fact) || !is_hex(fact.instance, INSTANCE_LEN))
		return NULL;
	return json_pack("{ss ss sI so ss* so* so*}", "outcome",
		follower_status_name(fact.outcome), "instance", fact.instance, "serial",
		(json_int_t)fact.serial, "hash", sha256_to_json(&fact.digest), "stage",
		find_stage(fact.stage), "directory",
		cut_text(all, "directory", DIRECTORY_SIZE_MAX), "output",
		cut_text(all, "output", RELEASE_OUTPUT_SIZE_MAX));
}

/* Reads a separator and the JSON value after it. Returns NULL if either is missing. */
static json_t *
take_json(const char **at, char separator)
{
	json_error_t error;
	json_t *value = NULL;

	*at += strspn(*at, " \t\r\n");
	if (**at == separator)
		value = json_loads(
			*at + 1, JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK, &error);
	if (value != NULL)
		*at += 1 + error.position;
	return value;
}

/* `text` may end anywhere, so this reads field by field until one is incomplete. */
static json_t *
shorten_bundle(const char *text, const char *name)
{
	json_auto_t *all = json_object();
	json_t *field;

	for (char separator = '{'; (field = take_json(&text, separator)) != NULL;
		separator = ',') {
		json_object_set_new(
			all, json_string_value(field), take_json(&text, ':'));
		json_decref(field);
	}
	if (layout_check(all, name, RELEASE_FORMAT_LINKS) != NULL)
		return NULL;
	return json_pack("{so* so* so*}", "author",
		cut_text(all, "author", AUTHOR_SIZE_MAX), "time",
		cut_text(all, "time", TIME_SIZE_MAX), "message",
		cut_text(all, "message", RELEASE_MESSAGE_SIZE_MAX));
}

/* --- the table --- */

void
release_table_init(struct release_table *table)
{
	*table = (struct release_table){.values = json_object()};
}

void
release_table_fini(struct release_table *table)
{
	json_decref(table->values);
}

bool
release_table_add(struct release_table *table, const char *key)
{
	static const size_t limits[] = {
		[RELEASE_ENTRY_CONTROL] = RELEASE_COUNT_MAX,
		[RELEASE_ENTRY_FOLLOWER] = RELEASE_FOLLOWER_KEY_COUNT_MAX,
		[RELEASE_ENTRY_PUSHER] = RELEASE_PUSHER_COUNT_MAX,
		[RELEASE_ENTRY_BUNDLE] = RELEASE_BUNDLE_COUNT_MAX,
	};
	enum release_entry_kind kind = release_entry_kind(key);

	if (kind == RELEASE_ENTRY_NONE)
		return false;
	if (json_object_get(table->values, key) != NULL)
		return true;
	if (table->counts[kind] == limits[kind]) {
		table->is_truncated |= kind != RELEASE_ENTRY_BUNDLE;
		return false;
	}
	json_object_set_new(table->values, key, json_null());
	table->counts[kind]++;
	return true;
}

/* A control value is kept as text, which takes far less memory than its parsed lists.
 * An invalid value is kept as false. */
void
release_table_set(struct release_table *table, const char *key, const char *value)
{
	enum release_key_kind kind = layout_parse_key(key).kind;
	json_t *kept = NULL;

	if (json_object_get(table->values, key) == NULL)
		return;
	if (value != NULL && kind == RELEASE_KEY_REPORT)
		kept = shorten_report(value);
	else if (value != NULL && release_entry_kind(key) == RELEASE_ENTRY_BUNDLE)
		kept = shorten_bundle(value, layout_parse_key(key).name);
	else if (value != NULL &&
		 (kind == RELEASE_KEY_CONTROL || is_hex(value, INSTANCE_LEN)))
		kept = json_string(value);
	json_object_set_new(table->values, key, kept != NULL ? kept : json_false());
}

/* Unlike kv.get, kv.list can truncate a value. A key is the first with its prefix. */
json_t *
release_table_query(const char *key)
{
	bool is_bundle = release_entry_kind(key) == RELEASE_ENTRY_BUNDLE;

	return json_pack("{ss si si sb}", "prefix", key, "limit", 1, "value_max",
		is_bundle ? RELEASE_HEADER_SIZE_MAX : RELEASE_VALUE_SIZE_MAX, "all", 1);
}

void
release_table_take(struct release_table *table, const json_t *result)
{
	const json_t *item = json_array_get(json_object_get(result, "items"), 0);
	const char *key = field_text(item, "key");
	bool is_usable = !field_is_true(item, "cut") ||
			 release_entry_kind(key) == RELEASE_ENTRY_BUNDLE;

	release_table_set(table, key, is_usable ? field_string(item, "value") : NULL);
}

bool
release_table_remove(struct release_table *table, const char *key)
{
	enum release_entry_kind kind = release_entry_kind(key);

	if (kind == RELEASE_ENTRY_NONE || json_object_del(table->values, key) != 0)
		return false;
	table->counts[kind]--;
	return true;
}

/* --- the summary --- */

/* Returns the object in a field, which is added if it is absent. */
static json_t *
child(json_t *parent, const char *field)
{
	if (json_object_get(parent, field) == NULL)
		json_object_set_new(parent, field, json_object());
	return json_object_get(parent, field);
}

/* Returns {NAME: {control, is_shown, has_pusher, followers: {NODE/ID: {node, id,
 * report, presence}}}}. */
static json_t *
group_by_release(const struct release_table *table)
{
	json_t *groups = json_object();
	const char *text;
	json_t *value;

	json_object_foreach(table->values, text, value)
	{
		struct release_key key = layout_parse_key(text);
		enum release_entry_kind kind = release_entry_kind(text);
		json_t *group = child(groups, key.name);
		char label[sizeof(key.node) + ID_LEN + 1];
		json_t *follower;

		if (kind == RELEASE_ENTRY_PUSHER)
			json_object_set_new(group, "has_pusher", json_true());
		if (kind == RELEASE_ENTRY_PUSHER || kind == RELEASE_ENTRY_BUNDLE)
			continue;
		if (key.kind != RELEASE_KEY_REPORT)
			json_object_set_new(group, "is_shown", json_true());
		if (key.kind == RELEASE_KEY_CONTROL)
			json_object_set(group, "control", value);
		if (key.kind == RELEASE_KEY_CONTROL || json_is_null(value) ||
			(key.kind == RELEASE_KEY_REPORT && json_is_false(value)))
			continue;
		snprintf(label, sizeof(label), "%s/%s", key.node, key.id);
		follower = child(child(group, "followers"), label);
		json_object_set_new(follower, "node", json_string(key.node));
		json_object_set_new(follower, "id", json_string(key.id));
		json_object_set(follower,
			key.kind == RELEASE_KEY_REPORT ? "report" : "presence", value);
	}
	return groups;
}

/* As in `rumor release status`, but without looking at the members. */
static enum follower_status
find_status(const json_t *follower, const struct control_value *control)
{
	const char *presence = field_string(follower, "presence");
	struct follower_report fact;

	if (json_object_get(follower, "presence") == NULL)
		return FOLLOWER_STOPPED;
	if (!follower_report_parse(json_object_get(follower, "report"), &fact) ||
		presence == NULL || strcmp(presence, fact.instance) != 0)
		return FOLLOWER_PENDING;
	if (control->serial == 0)
		return fact.outcome;
	return follower_report_status(&fact, control, field_string(follower, "node"));
}

static json_t *
describe_follower(const json_t *follower, const struct control_value *control,
	size_t *output_count)
{
	const json_t *report = json_object_get(follower, "report");
	const char *node = field_string(follower, "node");
	enum follower_status status = find_status(follower, control);
	bool has_reason = status != FOLLOWER_OK && status <= FOLLOWER_REJECTED;
	const char *output = has_reason ? field_string(report, "output") : NULL;

	if (output != NULL && ++*output_count > RELEASE_OUTPUT_COUNT_MAX)
		output = NULL;
	return json_pack("{ss ss ss ss? ss* ss* ss* sb}", "node", node, "id",
		field_string(follower, "id"), "state", follower_status_name(status),
		"hash", field_string(report, "hash"), "directory",
		field_string(report, "directory"), "stage",
		has_reason ? field_string(report, "stage") : NULL, "output", output,
		"admitted", json_object_get(control->admitted, node) != NULL);
}

static const char *
release_state(const json_t *value, const struct control_value *control)
{
	if (control->serial == 0)
		return value == NULL ? "missing" : "invalid";
	if (sha256_is_set(&control->candidate))
		return "rollout";
	return sha256_is_set(&control->stable) ? "stable" : "none";
}

/* Returns NULL if the bundle is absent, unread or invalid. */
static json_t *
find_bundle(const struct release_table *table, const char *name,
	const struct sha256 *digest)
{
	char *key = layout_key(name, digest->hex);
	json_t *bundle = json_object_get(table->values, key);

	free(key);
	return json_is_object(bundle) ? bundle : NULL;
}

static json_t *
describe_release(const struct release_table *table, const char *name,
	const json_t *group, size_t *output_count)
{
	const json_t *value = json_object_get(group, "control");
	json_t *followers = json_object_get(group, "followers");
	struct control_value control = {0};
	const char *label;
	json_t *follower;

	if (json_is_null(value) || (value == NULL && followers == NULL))
		return json_pack("{ss}", "name", name);

	json_auto_t *document =
		layout_parse(bytes_of_string(field_text(group, "control")));
	json_t *list = json_array();

	control_value_parse(document, name, &control);
	json_object_foreach(followers, label, follower)
	{
		json_array_append_new(
			list, describe_follower(follower, &control, output_count));
	}

	json_t *item = json_pack("{ss ss so so sO* sO* so}", "name", name, "state",
		release_state(value, &control), "stable",
		sha256_to_json(&control.stable), "candidate",
		sha256_to_json(&control.candidate), "stable_bundle",
		find_bundle(table, name, &control.stable), "candidate_bundle",
		find_bundle(table, name, &control.candidate), "followers", list);

	if (sha256_is_set(&control.candidate) && control.has_pusher_key &&
		!table->is_truncated)
		json_object_set_new(item, "abandoned",
			json_boolean(!field_is_true(group, "has_pusher")));
	control_value_fini(&control);
	return item;
}

json_t *
release_table_summary(const struct release_table *table)
{
	json_auto_t *groups = group_by_release(table);
	json_t *items = json_array();
	size_t output_count = 0;
	const char *name;
	json_t *group;

	json_object_foreach(groups, name, group)
	{
		if (json_object_get(group, "is_shown") != NULL)
			json_array_append_new(items,
				describe_release(table, name, group, &output_count));
	}
	return items;
}
