/* SPDX-License-Identifier: MIT */
#include "client/node_state.h"

#include <stdio.h>
#include <string.h>

#include "client/call.h"
#include "client/rumor.h"

#define TRANSIENT_MARK "+"

static bool
flag_of(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

static json_int_t
count_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static const char *
find_message(const json_t *status, const char *word, const char *otherwise)
{
	const json_t *reasons =
		json_object_get(json_object_get(status, "verdict"), "reasons");

	for (size_t i = 0; i < json_array_size(reasons); i++) {
		const json_t *reason = json_array_get(reasons, i);

		if (strcmp(string_or(reason, "reason", ""), word) == 0)
			return string_or(reason, "message", otherwise);
	}
	return otherwise;
}

void
node_state_parse(struct node_state *state, const json_t *status)
{
	const json_t *node = json_object_get(status, "node");
	bool is_synced = flag_of(status, "synced");

	*state = (struct node_state){
		.is_initialized = flag_of(status, "initialized"),
		.is_synced = is_synced,
		.is_from_peer = flag_of(status, "synced_from_peer"),
		.is_cut_off = strcmp(string_or(status, "reach", ""), "none") == 0,
		.is_alone = count_of(json_object_get(status, "members"), "alive") <= 1,
		.matches_peer = is_synced && count_of(status, "agree") > 0,
		.has_tombstones = count_of(status, "tombstones") > 0,
	};
	snprintf(state->id, sizeof(state->id), "%s", string_or(node, "state_id", ""));
	snprintf(state->name, sizeof(state->name), "%s", string_or(node, "name", ""));
	if (!is_synced) {
		snprintf(state->reason, sizeof(state->reason), "%s",
			find_message(status, "uninitialized",
				find_message(status, "not-synced",
					"initial sync in progress")));
	}
}

void
node_state_read(struct node_state *state, json_t *status)
{
	node_state_fini(state);
	node_state_parse(state, status);
	state->status = json_incref(status);
}

void
node_state_fini(struct node_state *state)
{
	json_decref(state->status);
	*state = (struct node_state){0};
}

bool
item_is_transient(const json_t *item)
{
	return json_object_get(item, "member") != NULL || flag_of(item, "ephemeral") ||
	       string_or(item, "key", "")[0] == '@';
}

const char *
source_make(char source[SOURCE_SIZE], const char *id, bool is_transient)
{
	snprintf(source, SOURCE_SIZE, "%s%s", id, is_transient ? TRANSIENT_MARK : "");
	return source;
}

bool
node_state_succeeds(const struct node_state *state, const char *source)
{
	bool is_transient = strstr(source, TRANSIENT_MARK) != NULL;
	char own[SOURCE_SIZE];

	return (state->is_from_peer && state->is_synced) ||
	       (is_transient && state->matches_peer) ||
	       strcmp(source_make(own, state->id, is_transient), source) == 0 ||
	       (source[0] == '\0' && state->has_tombstones);
}

bool
rumor_state_succeeds(const json_t *status, const char *source)
{
	struct node_state state;

	node_state_parse(&state, status);
	return node_state_succeeds(&state, source);
}
