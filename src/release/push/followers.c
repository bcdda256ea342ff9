/* SPDX-License-Identifier: MIT */
#include "release/push/followers.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "format/member_states.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"

/* Returns the entry of a follower, which is added if it is new. */
static struct known_follower *
entry_of(struct followers *followers, const char *node, const char *id)
{
	size_t low = 0;
	size_t high = followers->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = strcmp(followers->all[middle].node, node);

		if (order == 0)
			order = strcmp(followers->all[middle].id, id);
		if (order == 0)
			return &followers->all[middle];
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	followers->all = mem_grow(followers->all, followers->count, &followers->size,
		sizeof(*followers->all));
	memmove(&followers->all[low + 1], &followers->all[low],
		(followers->count++ - low) * sizeof(*followers->all));
	/* A host that appears after the last check has just written a key. */
	followers->all[low] = (struct known_follower){.node = mem_copy_string(node),
		.id = mem_copy_string(id),
		.is_host_alive = true};
	return &followers->all[low];
}

/* `item` is the result of kv.get, or NULL if the key is gone. */
static void
take_report(struct known_follower *follower, const json_t *item)
{
	json_t *document = layout_parse(bytes_of_string(field_text(item, "value")));

	json_decref(follower->document);
	follower->document = document;
	if (!follower_report_parse(document, &follower->fact)) {
		json_decref(document);
		follower->document = NULL;
		follower->fact = (struct follower_report){0};
	}
}

static void
take_presence(struct known_follower *follower, const json_t *item)
{
	bool is_running = follower->id[0] != '\0' && field_is_true(item, "ephemeral");

	if (is_running)
		follower->vanished_ms = 0;
	else if (follower->instance != NULL)
		follower->vanished_ms = loop_now();
	free(follower->instance);
	follower->instance =
		is_running ? mem_copy_string(field_text(item, "value")) : NULL;
}

enum rumor_result
followers_update(struct followers *followers)
{
	enum rumor_result result = RUMOR_OK;
	const char *key;
	json_t *unused;
	void *next;

	json_object_foreach_safe(followers->changed, next, key, unused)
	{
		struct release_key parts = layout_parse_key(key);
		bool is_fact = parts.kind == RELEASE_KEY_REPORT;
		json_auto_t *item = NULL;

		result = daemon_try(followers->invocation->rumor, "kv.get",
			json_pack("{ss sb}", "key", key, "all", is_fact), &item);
		if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
			return result;
		(is_fact ? take_report : take_presence)(
			entry_of(followers, parts.node, parts.id), item);
		json_object_del(followers->changed, key);
	}
	return RUMOR_OK;
}

static enum rumor_result
read_hosts(struct followers *followers)
{
	json_auto_t *states = json_object();
	enum rumor_result result =
		daemon_member_states(followers->invocation->rumor, states);

	for (size_t i = 0; result == RUMOR_OK && i < followers->count; i++)
		followers->all[i].is_host_alive = member_state_is_live(
			field_text(states, followers->all[i].node));
	return result;
}

static void
note_key(struct followers *followers, const char *key)
{
	struct release_key parts = layout_parse_key(key);
	bool is_follower = parts.kind == RELEASE_KEY_REPORT ||
			   parts.kind == RELEASE_KEY_PRESENCE ||
			   parts.kind == RELEASE_KEY_HOST;

	if (is_follower && strcmp(parts.name, followers->name) == 0)
		json_object_set_new(followers->changed, key, json_true());
}

static void
on_change(void *context, const struct rumor_change *change)
{
	if (change->kind != RUMOR_READY)
		note_key(context, change->key);
}

static bool
on_item(void *context, const json_t *item)
{
	note_key(context, field_text(item, "key"));
	return true;
}

/* Facts can be selected only by their full name, which the ID makes unknown. So this
 * asks for the keys of all facts, and the values of reports are read one by one. */
static enum rumor_result
find_keys(struct followers *followers, const char *prefix, bool watches)
{
	struct rumor *rumor = followers->invocation->rumor;
	const struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = 1,
		.keys_only = true,
		.all = prefix[0] == '@',
		.handler = on_change,
		.context = followers,
	};

	if (watches)
		return rumor_watch(rumor, &watch, NULL);

	return daemon_list(rumor,
		json_pack("{ss sb sb}", "prefix", prefix, "keys_only", 1, "all",
			watch.all),
		on_item, followers);
}

enum rumor_result
followers_init(struct followers *followers, struct invocation *invocation,
	const char *name, bool watches)
{
	*followers = (struct followers){
		.invocation = invocation, .name = name, .changed = json_object()};

	char *prefix = mem_format(FOLLOWING_ROOT "%s/", name);
	enum rumor_result result = find_keys(followers, prefix, watches);

	free(prefix);
	if (result == RUMOR_OK)
		result = find_keys(followers, "@", watches);
	if (result == RUMOR_OK)
		result = followers_update(followers);
	if (result == RUMOR_OK)
		result = read_hosts(followers);
	/* The daemon's advice, to use another prefix, cannot be followed here. */
	if (result == RUMOR_DENIED)
		return report(result,
			"cannot see the followers of %s; join the group rumord-read, "
			"or let control.rules allow reading " FOLLOWING_ROOT
			"%s/ and @",
			name, name);
	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

void
followers_fini(struct followers *followers)
{
	for (size_t i = 0; i < followers->count; i++) {
		struct known_follower *follower = &followers->all[i];

		free(follower->node);
		free(follower->id);
		free(follower->instance);
		free(follower->shown);
		json_decref(follower->document);
	}
	free(followers->all);
	json_decref(followers->changed);
}

void
followers_check_hosts(struct followers *followers)
{
	if (read_hosts(followers) != RUMOR_OK)
		report_note("warning: cannot tell which hosts are off, so their last "
			    "known states are shown: %s",
			rumor_error_text(followers->invocation->rumor));
}

static bool
exists(const struct known_follower *follower)
{
	return follower->instance != NULL || follower->document != NULL ||
	       follower->vanished_ms != 0;
}

bool
followers_is_distinct(const struct followers *followers, size_t index)
{
	const struct known_follower *follower = &followers->all[index];

	if (follower->id[0] != '\0')
		return exists(follower);
	for (size_t i = index + 1; i < followers->count &&
				   strcmp(followers->all[i].node, follower->node) == 0;
		i++)
		if (exists(&followers->all[i]))
			return false;
	return true;
}

bool
followers_lists(const struct followers *followers, size_t index)
{
	const struct known_follower *follower = &followers->all[index];

	return followers_is_distinct(followers, index) &&
	       (follower->id[0] != '\0' || !follower->is_host_alive);
}

const struct known_follower *
followers_find_host(
	const struct followers *followers, const char *node, bool is_running)
{
	for (size_t i = 0; i < followers->count; i++)
		if (strcmp(followers->all[i].node, node) == 0 &&
			(!is_running || followers->all[i].instance != NULL))
			return &followers->all[i];
	return NULL;
}

bool
known_follower_has_reported(const struct known_follower *follower)
{
	return follower->instance != NULL && follower->document != NULL &&
	       strcmp(follower->instance, follower->fact.instance) == 0;
}

enum follower_status
known_follower_status(
	const struct known_follower *follower, const struct control_value *control)
{
	if (follower->instance == NULL)
		return follower->is_host_alive ? FOLLOWER_STOPPED : FOLLOWER_OFF;
	if (!known_follower_has_reported(follower))
		return FOLLOWER_PENDING;
	return follower_report_status(&follower->fact, control, follower->node);
}

json_t *
known_follower_to_json(
	const struct known_follower *follower, enum follower_status status)
{
	const struct follower_report *fact = &follower->fact;
	bool is_outcome = status <= FOLLOWER_REJECTED;

	return json_pack("{ss ss ss ss so sI ss* ss* ss*}", "node", follower->node,
		"id", follower->id, "directory",
		field_text(follower->document, "directory"), "state",
		follower_status_name(status), "hash", sha256_to_json(&fact->digest),
		"serial", (json_int_t)fact->serial, "stage",
		is_outcome && fact->stage[0] != '\0' ? fact->stage : NULL, "output",
		is_outcome && fact->output[0] != '\0' ? fact->output : NULL, "warning",
		is_outcome && fact->warning[0] != '\0' ? fact->warning : NULL);
}
