/* SPDX-License-Identifier: MIT */
#include "web/release_table.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "format/control_value.h"
#include "format/field.h"
#include "format/follower_report.h"
#include "format/layout.h"
#include "format/sha256.h"

#define ID_LEN 12
#define INSTANCE_LEN 16
#define DIRECTORY_SIZE_MAX 200

/* --- keys --- */

static bool
is_hex(const char *text, size_t len)
{
	return text != NULL && strspn(text, "0123456789abcdef") == len &&
	       text[len] == '\0';
}

/* Returns the kind RELEASE_KEY_OTHER for every key that the table has no use for. */
static struct release_key
parse_key(const char *text)
{
	struct release_key key = layout_parse_key(text);

	if (key.kind != RELEASE_KEY_CONTROL && !is_hex(key.id, ID_LEN))
		key.kind = RELEASE_KEY_OTHER;
	return key;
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
	json_t *all = layout_parse(bytes_of_string(text));
	json_t *shortened = NULL;
	struct follower_report fact;

	if (follower_report_parse(all, &fact) && is_hex(fact.instance, INSTANCE_LEN))
		shortened = json_pack("{ss ss sI so ss* so* so*}", "outcome",
			follower_status_name(fact.outcome), "instance", fact.instance,
			"serial", (json_int_t)fact.serial, "hash",
			sha256_to_json(&fact.digest), "stage", find_stage(fact.stage),
			"directory", cut_text(all, "directory", DIRECTORY_SIZE_MAX),
			"output", cut_text(all, "output", RELEASE_OUTPUT_SIZE_MAX));
	json_decref(all);
	return shortened;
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
	enum release_key_kind kind = parse_key(key).kind;
	size_t other_count = json_object_size(table->values) - table->control_count;

	if (kind == RELEASE_KEY_OTHER)
		return false;
	if (json_object_get(table->values, key) != NULL)
		return true;
	if (kind == RELEASE_KEY_CONTROL
			? table->control_count == RELEASE_COUNT_MAX
			: other_count == RELEASE_FOLLOWER_KEY_COUNT_MAX) {
		table->is_truncated = true;
		return false;
	}
	json_object_set_new(table->values, key, json_null());
	if (kind == RELEASE_KEY_CONTROL)
		table->control_count++;
	return true;
}

/* A control value is kept as text, which takes far less memory than its parsed lists.
 * An invalid value is kept as false. */
void
release_table_set(struct release_table *table, const char *key, const char *value)
{
	enum release_key_kind kind = parse_key(key).kind;
	json_t *kept = NULL;

	if (json_object_get(table->values, key) == NULL)
		return;
	if (value != NULL && kind == RELEASE_KEY_REPORT)
		kept = shorten_report(value);
	else if (value != NULL &&
		 (kind == RELEASE_KEY_CONTROL || is_hex(value, INSTANCE_LEN)))
		kept = json_string(value);
	json_object_set_new(table->values, key, kept != NULL ? kept : json_false());
}

bool
release_table_remove(struct release_table *table, const char *key)
{
	if (json_object_del(table->values, key) != 0)
		return false;
	if (parse_key(key).kind == RELEASE_KEY_CONTROL)
		table->control_count--;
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

/* Returns {NAME: {control, is_shown, followers: {NODE/ID: {node, id, report,
 * presence}}}}. */
static json_t *
group_by_release(const struct release_table *table)
{
	json_t *groups = json_object();
	const char *text;
	json_t *value;

	json_object_foreach(table->values, text, value)
	{
		struct release_key key = parse_key(text);
		json_t *group = child(groups, key.name);
		char label[sizeof(key.node) + ID_LEN + 1];
		json_t *follower;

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

static json_t *
describe_release(const char *name, const json_t *group, size_t *output_count)
{
	const json_t *value = json_object_get(group, "control");
	json_t *followers = json_object_get(group, "followers");
	struct control_value control = {0};
	const char *label;
	json_t *follower;

	if (json_is_null(value) || (value == NULL && followers == NULL))
		return json_pack("{ss}", "name", name);

	json_t *document = layout_parse(bytes_of_string(field_text(group, "control")));
	json_t *list = json_array();

	control_value_parse(document, name, &control);
	json_object_foreach(followers, label, follower)
	{
		json_array_append_new(
			list, describe_follower(follower, &control, output_count));
	}

	json_t *item = json_pack("{ss ss so so so}", "name", name, "state",
		release_state(value, &control), "stable",
		sha256_to_json(&control.stable), "candidate",
		sha256_to_json(&control.candidate), "followers", list);

	control_value_fini(&control);
	json_decref(document);
	return item;
}

json_t *
release_table_summary(const struct release_table *table)
{
	json_t *groups = group_by_release(table);
	json_t *items = json_array();
	size_t output_count = 0;
	const char *name;
	json_t *group;

	json_object_foreach(groups, name, group)
	{
		if (json_object_get(group, "is_shown") != NULL)
			json_array_append_new(
				items, describe_release(name, group, &output_count));
	}
	json_decref(groups);
	return items;
}
