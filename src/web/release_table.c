/* SPDX-License-Identifier: MIT */
#include "web/release_table.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <jansson.h>

#define ALPHANUMERIC "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define NAME_LEN_MAX 64
#define NODE_LEN_MAX 255
#define ID_LEN 12
#define INSTANCE_LEN 16
#define HASH_LEN 64
#define DIRECTORY_SIZE_MAX 200

/* --- keys --- */

enum kind {
	OTHER,
	CONTROL,  /* release/NAME/control */
	REPORT,   /* @NODE/release/NAME/ID */
	PRESENCE, /* following/NAME/NODE/ID */
};

struct key {
	enum kind kind;
	char name[NAME_LEN_MAX + 1];
	char node[NODE_LEN_MAX + 1];
	char id[ID_LEN + 1];
};

static bool
is_hex(const char *text, size_t len)
{
	return text != NULL && strspn(text, "0123456789abcdef") == len &&
	       text[len] == '\0';
}

static bool
skip(const char **at, const char *prefix)
{
	if (strncmp(*at, prefix, strlen(prefix)) != 0)
		return false;
	*at += strlen(prefix);
	return true;
}

/* Copies the text up to the next slash, and skips both. */
static bool
take_part(const char **at, char *part, size_t len_max)
{
	size_t len = strcspn(*at, "/");

	if (len == 0 || len > len_max || (*at)[len] != '/')
		return false;
	memcpy(part, *at, len);
	part[len] = '\0';
	*at += len + 1;
	return true;
}

static bool
take_name(const char **at, struct key *key)
{
	return take_part(at, key->name, NAME_LEN_MAX) &&
	       strspn(key->name, ALPHANUMERIC) > 0 &&
	       key->name[strspn(key->name, ALPHANUMERIC "._-")] == '\0';
}

static bool
take_id(const char *at, struct key *key)
{
	if (!is_hex(at, ID_LEN))
		return false;
	memcpy(key->id, at, sizeof(key->id));
	return true;
}

static struct key
parse_key(const char *at)
{
	struct key key = {.kind = OTHER};

	if (skip(&at, "release/")) {
		if (take_name(&at, &key) && strcmp(at, "control") == 0)
			key.kind = CONTROL;
	} else if (skip(&at, "following/")) {
		if (take_name(&at, &key) && take_part(&at, key.node, NODE_LEN_MAX) &&
			take_id(at, &key))
			key.kind = PRESENCE;
	} else if (skip(&at, "@")) {
		if (take_part(&at, key.node, NODE_LEN_MAX) && skip(&at, "release/") &&
			take_name(&at, &key) && take_id(at, &key))
			key.kind = REPORT;
	}
	return key;
}

/* --- values --- */

static const char *
text_of(const json_t *object, const char *field)
{
	return json_string_value(json_object_get(object, field));
}

static bool
has_text(const json_t *object, const char *field, const char *wanted)
{
	const char *text = text_of(object, field);

	return text != NULL && strcmp(text, wanted) == 0;
}

/* Returns the field's text if it is one of the words, and otherwise NULL. */
static const char *
word_of(const json_t *object, const char *field, const char *const *words)
{
	while (*words != NULL && !has_text(object, field, *words))
		words++;
	return *words;
}

static bool
has_hash_or_null(const json_t *object, const char *field)
{
	return json_is_null(json_object_get(object, field)) ||
	       is_hex(text_of(object, field), HASH_LEN);
}

/* Returns the field's text, cut at a character boundary, or NULL if it has none. */
static json_t *
cut_text(const json_t *object, const char *field, size_t size_max)
{
	const char *text = text_of(object, field);
	size_t len = size_max;

	if (text == NULL)
		return NULL;
	if (strlen(text) <= size_max)
		return json_string(text);
	while (((unsigned char)text[len] & 0xc0) == 0x80)
		len--;
	return json_sprintf("%.*s\u2026", (int)len, text);
}

/* Returns the fields that the summary needs, or NULL if the report is invalid. */
static json_t *
parse_report(const char *text)
{
	static const char *const outcomes[] = {
		"ok", "waiting", "failed", "rejected", NULL};
	static const char *const stages[] = {
		"bundle", "write", "check", "reload", "health", NULL};
	json_t *all = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
	const char *outcome = word_of(all, "outcome", outcomes);
	json_t *report = NULL;

	if (outcome != NULL && is_hex(text_of(all, "instance"), INSTANCE_LEN) &&
		json_is_integer(json_object_get(all, "serial")) &&
		has_hash_or_null(all, "hash"))
		report = json_pack("{ss sO sO sO ss* so* so*}", "outcome", outcome,
			"instance", json_object_get(all, "instance"), "serial",
			json_object_get(all, "serial"), "hash",
			json_object_get(all, "hash"), "stage",
			word_of(all, "stage", stages), "directory",
			cut_text(all, "directory", DIRECTORY_SIZE_MAX), "output",
			cut_text(all, "output", RELEASE_OUTPUT_SIZE_MAX));
	json_decref(all);
	return report;
}

/* Returns NULL if the control value is invalid. */
static json_t *
parse_control(const char *text, const char *name)
{
	json_t *control = json_loads(text, JSON_REJECT_DUPLICATES, NULL);

	if (json_integer_value(json_object_get(control, "format")) == 1 &&
		has_text(control, "name", name) &&
		json_integer_value(json_object_get(control, "serial")) > 0 &&
		has_hash_or_null(control, "stable") &&
		has_hash_or_null(control, "candidate") &&
		json_is_array(json_object_get(control, "admitted")))
		return control;
	json_decref(control);
	return NULL;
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
	enum kind kind = parse_key(key).kind;
	size_t other_count = json_object_size(table->values) - table->control_count;

	if (kind == OTHER)
		return false;
	if (json_object_get(table->values, key) != NULL)
		return true;
	if (kind == CONTROL ? table->control_count == RELEASE_COUNT_MAX
			    : other_count == RELEASE_FOLLOWER_KEY_COUNT_MAX) {
		table->is_truncated = true;
		return false;
	}
	json_object_set_new(table->values, key, json_null());
	if (kind == CONTROL)
		table->control_count++;
	return true;
}

/* A control value is kept as text, which takes far less memory than its parsed lists.
 * An invalid value is kept as false. */
void
release_table_set(struct release_table *table, const char *key, const char *value)
{
	enum kind kind = parse_key(key).kind;
	json_t *kept = NULL;

	if (json_object_get(table->values, key) == NULL)
		return;
	if (value != NULL && kind == REPORT)
		kept = parse_report(value);
	else if (value != NULL && (kind == CONTROL || is_hex(value, INSTANCE_LEN)))
		kept = json_string(value);
	json_object_set_new(table->values, key, kept != NULL ? kept : json_false());
}

bool
release_table_remove(struct release_table *table, const char *key)
{
	if (json_object_del(table->values, key) != 0)
		return false;
	if (parse_key(key).kind == CONTROL)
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
		struct key key = parse_key(text);
		json_t *group = child(groups, key.name);
		char label[sizeof(key.node) + sizeof(key.id)];
		json_t *follower;

		if (key.kind != REPORT)
			json_object_set_new(group, "is_shown", json_true());
		if (key.kind == CONTROL)
			json_object_set(group, "control", value);
		if (key.kind == CONTROL || json_is_null(value) ||
			(key.kind == REPORT && json_is_false(value)))
			continue;
		snprintf(label, sizeof(label), "%s/%s", key.node, key.id);
		follower = child(child(group, "followers"), label);
		json_object_set_new(follower, "node", json_string(key.node));
		json_object_set_new(follower, "id", json_string(key.id));
		json_object_set(
			follower, key.kind == REPORT ? "report" : "presence", value);
	}
	return groups;
}

/* As in `rumor release status`, but without looking at the members. */
static const char *
follower_state(const json_t *follower, const json_t *control)
{
	const json_t *presence = json_object_get(follower, "presence");
	const json_t *report = json_object_get(follower, "report");

	if (presence == NULL)
		return "stopped";
	if (!json_equal(presence, json_object_get(report, "instance")))
		return "pending";
	/* A follower is in no hurry to report that its candidate has become stable. */
	if (has_text(report, "outcome", "ok") &&
		json_is_null(json_object_get(control, "candidate")) &&
		json_equal(json_object_get(report, "hash"),
			json_object_get(control, "stable")))
		return "ok";
	if (!has_text(report, "outcome", "rejected") && control != NULL &&
		!json_equal(json_object_get(report, "serial"),
			json_object_get(control, "serial")))
		return "pending";
	return text_of(report, "outcome");
}

static json_t *
describe_follower(const json_t *follower, const json_t *control, size_t *output_count)
{
	const json_t *report = json_object_get(follower, "report");
	const char *state = follower_state(follower, control);
	bool has_reason =
		strcmp(state, "ok") != 0 && has_text(report, "outcome", state);
	const char *output = has_reason ? text_of(report, "output") : NULL;

	if (output != NULL && ++*output_count > RELEASE_OUTPUT_COUNT_MAX)
		output = NULL;
	return json_pack("{ss ss ss ss? ss* ss* ss*}", "node",
		text_of(follower, "node"), "id", text_of(follower, "id"), "state",
		state, "hash", text_of(report, "hash"), "directory",
		text_of(report, "directory"), "stage",
		has_reason ? text_of(report, "stage") : NULL, "output", output);
}

static json_t *
describe_followers(json_t *followers, const json_t *control, size_t *output_count)
{
	const json_t *hosts = json_object_get(control, "admitted");
	json_t *admitted = json_object();
	json_t *list = json_array();
	const char *label;
	json_t *follower;

	for (size_t i = 0; i < json_array_size(hosts); i++)
		json_object_set_new(admitted,
			json_string_value(json_array_get(hosts, i)), json_true());
	json_object_foreach(followers, label, follower)
	{
		json_t *item = describe_follower(follower, control, output_count);

		json_object_set_new(item, "admitted",
			json_boolean(json_object_get(admitted, text_of(item, "node"))));
		json_array_append_new(list, item);
	}
	json_decref(admitted);
	return list;
}

static const char *
release_state(const json_t *value, const json_t *control)
{
	if (control == NULL)
		return value == NULL ? "missing" : "invalid";
	if (text_of(control, "candidate") != NULL)
		return "rollout";
	return text_of(control, "stable") != NULL ? "stable" : "none";
}

static json_t *
describe_release(const char *name, const json_t *group, size_t *output_count)
{
	const json_t *value = json_object_get(group, "control");
	json_t *followers = json_object_get(group, "followers");
	json_t *control = NULL;
	json_t *item;

	if (json_is_null(value) || (value == NULL && followers == NULL))
		return json_pack("{ss}", "name", name);
	if (json_is_string(value))
		control = parse_control(json_string_value(value), name);
	item = json_pack("{ss ss ss? ss? so}", "name", name, "state",
		release_state(value, control), "stable", text_of(control, "stable"),
		"candidate", text_of(control, "candidate"), "followers",
		describe_followers(followers, control, output_count));
	json_decref(control);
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
