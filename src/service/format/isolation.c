/* SPDX-License-Identifier: MIT */
#include "service/format/isolation.h"

#include <stdio.h>
#include <string.h>

#include "base/now.h"
#include "base/units.h"
#include "format/field.h"
#include "format/member_states.h"
#include "service/format/registry.h"

/* A node that is cut off declares the others dead one after another. */
#define LOOKBACK_MS 30000

/* They also return one after another. */
#define RETURN_MS 3000

/* No watch reports a change of the reach. */
#define REACH_POLL_MS 1000

void
isolation_init(struct isolation *isolation, uint64_t keep_ms)
{
	*isolation = (struct isolation){
		.keep_ms = keep_ms,
		.kept = json_object(),
		.removed = json_object(),
	};
}

void
isolation_fini(struct isolation *isolation)
{
	json_decref(isolation->kept);
	json_decref(isolation->removed);
	json_decref(isolation->status);
}

void
isolation_note_removal(struct isolation *isolation, const char *key, json_t *item)
{
	if (isolation->keep_ms != 0 && item != NULL &&
		registry_kind_of(item) == REGISTRY_ENTRY)
		json_object_set_new(
			isolation->removed, key, json_pack("{sO}", "instance", item));
}

void
isolation_note_restart(struct isolation *isolation)
{
	const char *key;
	json_t *removal;

	json_object_foreach(isolation->removed, key, removal)
	{
		json_object_set_new(removal, "is_lost", json_true());
	}
}

void
isolation_note_status(struct isolation *isolation, const json_t *status)
{
	json_decref(isolation->status);
	isolation->status = json_deep_copy(status);
}

/* The registrars of kept entries cannot learn of maintenance. */
void
isolation_add_kept(json_t *entries, json_t *kept, const json_t *items)
{
	const char *key;
	json_t *entry;

	json_object_foreach(kept, key, entry)
	{
		if (registry_find_maintenance(items, entry) == NULL)
			json_object_set(entries, key, entry);
	}
}

static void
track_period(struct isolation *isolation, bool is_isolated, uint64_t now_ms)
{
	if (isolation->return_ms != 0 && now_ms >= isolation->return_ms + RETURN_MS)
		isolation->start_ms = isolation->end_ms = isolation->return_ms = 0;
	if (is_isolated) {
		isolation->start_ms =
			isolation->start_ms != 0 ? isolation->start_ms : now_ms;
		isolation->return_ms = 0;
	} else if (isolation->start_ms != 0 && isolation->return_ms == 0) {
		isolation->return_ms = now_ms;
	}
}

static bool
reaches_nobody(const struct isolation *isolation)
{
	return strcmp(field_text(isolation->status, "reach"), "none") == 0;
}

static const char *
node_of(const json_t *removal)
{
	return field_text(json_object_get(removal, "instance"), "node");
}

/* Whether only the isolation may explain that the entry is absent. */
static bool
is_in_doubt(const struct isolation *isolation, const json_t *removal,
	const json_t *member_states)
{
	const char *node = node_of(removal);
	const char *state = field_text(member_states, node);

	if (state[0] == '\0')
		return field_is_true(removal, "is_lost");
	if (!member_state_is_live(state))
		return strcmp(state, "dead") == 0;
	/* After a restart, the members of the last run count as alive at first. */
	if (reaches_nobody(isolation))
		return strcmp(node,
			       field_text(json_object_get(isolation->status, "node"),
				       "name")) != 0;
	return isolation->start_ms != 0 && field_is_true(removal, "is_kept");
}

/* Forgets the removals that cannot matter any more, and keeps the others if asked to.
 */
static void
select_entries(
	struct isolation *isolation, const json_t *member_states, uint64_t now_ms)
{
	uint64_t start_ms = isolation->start_ms != 0 ? isolation->start_ms : now_ms;
	bool is_over = isolation->end_ms != 0 && now_ms >= isolation->end_ms;
	const char *key;
	json_t *removal;
	void *next;

	json_object_clear(isolation->kept);
	json_object_foreach_safe(isolation->removed, next, key, removal)
	{
		if (json_object_get(removal, "at_ms") == NULL)
			json_object_set_new(
				removal, "at_ms", json_integer((json_int_t)now_ms));
		if (json_object_get(member_states, node_of(removal)) != NULL)
			json_object_del(removal, "is_lost");
		if (is_over || !is_in_doubt(isolation, removal, member_states) ||
			field_count(removal, "at_ms") + LOOKBACK_MS < start_ms) {
			json_object_del(isolation->removed, key);
		} else if (isolation->start_ms != 0) {
			json_object_set_new(removal, "is_kept", json_true());
			json_object_set(isolation->kept, key,
				json_object_get(removal, "instance"));
		}
	}
}

const char *
isolation_update(struct isolation *isolation, json_t *member_states, uint64_t now_ms)
{
	bool was_keeping = json_object_size(isolation->kept) > 0;
	char text[UNITS_TEXT_SIZE];

	/* A cluster of one host may have been bootstrapped beside the real one. */
	track_period(isolation,
		reaches_nobody(isolation) || json_object_size(member_states) == 1,
		now_ms);
	select_entries(isolation, member_states, now_ms);

	bool is_keeping = json_object_size(isolation->kept) > 0;
	uint64_t returned_ms =
		isolation->return_ms != 0 ? isolation->return_ms + RETURN_MS : 0;

	if (is_keeping && isolation->end_ms == 0)
		isolation->end_ms = now_ms + isolation->keep_ms;
	isolation->due_ms = is_keeping ? earlier_ms(isolation->end_ms, returned_ms) : 0;
	if (is_keeping && isolation->return_ms == 0)
		isolation->due_ms =
			earlier_ms(isolation->due_ms, now_ms + REACH_POLL_MS);
	if (is_keeping == was_keeping)
		return NULL;
	if (!is_keeping)
		return "no longer keeping the instances of unreachable members";
	snprintf(isolation->message, sizeof(isolation->message),
		"no other member is reachable; keeping their instances for up to %s",
		units_round_duration(isolation->keep_ms, text));
	return isolation->message;
}
