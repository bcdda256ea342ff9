/* SPDX-License-Identifier: MIT */
#include "service/format/isolation.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/units.h"
#include "format/field.h"
#include "format/member_states.h"
#include "service/format/registry.h"

/* The nodes behind a block are declared dead one after another. */
#define LOOKBACK_MS 30000

/* A node returns before its keys. */
#define RETURN_MS 3000

/* No watch reports a change of the reach. */
#define REACH_POLL_MS 1000

/*
 * A removal has the "entry", and:
 *
 *   is_new     the watch has reported it since the last update
 *   is_final   the instance was deregistered
 *   until_ms   when it expires; set by its first update
 *   return_ms  when it expires since its node is back; 0 while that is in doubt
 *   observer   the ID that this node had when it last knew the entry's node
 */

/* What one update knows. */
struct survey {
	json_t *members; /* by name */
	json_t *served;  /* the set of services that have an entry */
	json_t *limits;  /* by service: removals that expire earlier are not its last */
	const char *self_id;
	bool reaches_nobody;
	uint64_t now_ms;
};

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
}

bool
isolation_is_idle(const struct isolation *isolation)
{
	return isolation->keep_ms == 0 ||
	       (isolation->has_started && json_object_size(isolation->removed) == 0);
}

/* --- removals --- */

static void
set_time(json_t *object, const char *field, uint64_t time_ms)
{
	json_object_set_new(object, field, json_integer((json_int_t)time_ms));
}

/* The same for the entries and the status key of an instance; free() it. */
static char *
make_key(const json_t *item)
{
	return mem_format(SERVICE_ROOT "%s/%s/%s:%" PRIu64, field_text(item, "name"),
		field_text(item, "node"), field_text(item, "address"),
		field_count(item, "port"));
}

static json_t *
find_removal(const struct isolation *isolation, const json_t *item)
{
	char *key = make_key(item);
	json_t *removal = json_object_get(isolation->removed, key);

	free(key);
	return removal;
}

static json_t *
add_removal(struct isolation *isolation, json_t *item)
{
	char *key = make_key(item);
	json_t *removal = json_pack("{so}", "entry", json_copy(item));

	json_object_del(json_object_get(removal, "entry"), "reason");
	json_object_set_new(isolation->removed, key, removal);
	free(key);
	return removal;
}

void
isolation_note_removal(struct isolation *isolation, json_t *item)
{
	enum registry_kind kind = registry_kind_of(item);

	if (kind == REGISTRY_ENTRY && isolation->keep_ms != 0)
		json_object_set_new(
			add_removal(isolation, item), "is_new", json_true());
	else if (kind == REGISTRY_STATUS)
		json_object_set_new(
			find_removal(isolation, item), "is_final", json_true());
}

void
isolation_recall(struct isolation *isolation, json_t *entry, bool is_state_lost)
{
	json_object_set_new(add_removal(isolation, entry), "observer",
		json_string(is_state_lost ? "lost" : ""));
}

void
isolation_note_restart(struct isolation *isolation)
{
	const char *key;
	json_t *removal;

	json_object_foreach(isolation->removed, key, removal)
	{
		if (json_object_del(removal, "is_new") == 0)
			set_time(removal, "return_ms", 0);
	}
}

/* --- updates --- */

static void
survey_members(
	struct isolation *isolation, struct survey *survey, const json_t *response)
{
	const char *reach = field_text(response, "reach");
	json_t *member;
	size_t i;

	survey->reaches_nobody = strcmp(reach, "none") == 0;
	isolation->is_cut_off =
		survey->reaches_nobody || strcmp(reach, "minority") == 0;
	json_array_foreach(json_object_get(response, "items"), i, member)
	{
		if (!field_is_true(member, "replaced"))
			json_object_set(
				survey->members, field_text(member, "name"), member);
		if (field_is_true(member, "self"))
			survey->self_id = field_text(member, "id");
	}
}

static void
survey_items(struct isolation *isolation, struct survey *survey, json_t *items)
{
	const char *key;
	json_t *item;

	json_object_foreach(items, key, item)
	{
		enum registry_kind kind = registry_kind_of(item);

		if (kind == REGISTRY_ENTRY)
			json_object_set_new(
				survey->served, field_text(item, "name"), json_true());
		else if (kind == REGISTRY_STATUS && !isolation->has_started &&
			 field_text(item, "reason")[0] == '\0' &&
			 find_removal(isolation, item) == nullptr)
			add_removal(isolation, item);
	}
	isolation->has_started = true;
}

/* Whether the entry may be absent only because its node is unreachable. */
static bool
is_in_doubt(const json_t *removal, const json_t *member, const struct survey *survey)
{
	const char *observer = field_text(removal, "observer");
	const char *state = field_text(member, "state");

	/* A node that has lost its state may have been bootstrapped beside its cluster.
	 */
	if (member == nullptr)
		return json_object_size(survey->members) == 1 && observer[0] != '\0' &&
		       strcmp(observer, survey->self_id) != 0;
	if (!member_state_is_live(state))
		return strcmp(state, "dead") == 0;
	/* After a restart, the members of the last run count as alive at first. */
	return (survey->reaches_nobody && !field_is_true(member, "self")) ||
	       (strcmp(state, "suspect") == 0 && !field_is_true(removal, "is_new"));
}

/* Returns when the removal expires, or 0 if it is not in doubt. */
static uint64_t
judge(json_t *removal, const struct survey *survey, uint64_t keep_ms)
{
	const json_t *member = json_object_get(
		survey->members, field_text(json_object_get(removal, "entry"), "node"));
	uint64_t age_ms =
		field_is_true(removal, "is_new") ? 0 : field_count(member, "gone_ms");

	if (field_is_true(removal, "is_final") || age_ms >= keep_ms)
		return 0;
	if (field_count(removal, "until_ms") == 0)
		set_time(removal, "until_ms", survey->now_ms + keep_ms - age_ms);
	if (member != nullptr)
		json_object_set_new(removal, "observer", json_string(survey->self_id));

	if (is_in_doubt(removal, member, survey))
		set_time(removal, "return_ms", 0);
	else if (json_object_get(removal, "return_ms") == nullptr ||
		 !member_state_is_live(field_text(member, "state")))
		return 0;
	else if (field_count(removal, "return_ms") == 0)
		set_time(removal, "return_ms", survey->now_ms + RETURN_MS);
	return earlier_ms(
		field_count(removal, "until_ms"), field_count(removal, "return_ms"));
}

/*
 * Forgets the removals that have expired, and finds the limit of each service. A node
 * that has peers and a majority accepts a death once the service has outlived it: by
 * LOOKBACK_MS, or until its last entry went for another reason.
 */
static void
expire_removals(struct isolation *isolation, struct survey *survey)
{
	bool is_sure = !isolation->is_cut_off && json_object_size(survey->members) > 1;
	const char *key;
	json_t *removal;
	void *next;

	json_object_foreach_safe(isolation->removed, next, key, removal)
	{
		const char *name =
			field_text(json_object_get(removal, "entry"), "name");
		uint64_t end_ms = judge(removal, survey, isolation->keep_ms);
		bool is_over = end_ms <= survey->now_ms;
		bool is_new = json_object_del(removal, "is_new") == 0;
		uint64_t limit_ms = is_over ? 0 : field_count(removal, "until_ms");

		if (is_sure && json_object_get(survey->served, name) != nullptr)
			limit_ms = survey->now_ms + isolation->keep_ms;
		else if (is_sure && is_over && is_new)
			limit_ms = survey->now_ms + isolation->keep_ms + LOOKBACK_MS;
		if (limit_ms > field_count(survey->limits, name))
			set_time(survey->limits, name, limit_ms);
		if (is_over)
			json_object_del(isolation->removed, key);
		else
			isolation->due_ms = earlier_ms(isolation->due_ms, end_ms);
	}
}

static void
select_entries(struct isolation *isolation, const struct survey *survey, json_t *items)
{
	const char *key;
	json_t *removal;
	void *next;

	json_object_clear(isolation->kept);
	json_object_foreach_safe(isolation->removed, next, key, removal)
	{
		json_t *entry = json_object_get(removal, "entry");
		const char *name = field_text(entry, "name");

		if (field_count(removal, "until_ms") + LOOKBACK_MS <
			field_count(survey->limits, name))
			json_object_del(isolation->removed, key);
		/* The registrar of a kept entry cannot learn of maintenance. */
		else if (json_object_get(survey->served, name) == nullptr &&
			 registry_find_maintenance(items, entry) == nullptr)
			json_object_set(isolation->kept, key, entry);
	}
}

void
isolation_update(struct isolation *isolation, json_t *items, const json_t *response,
	uint64_t now_ms)
{
	json_auto_t *members = json_object();
	json_auto_t *served = json_object();
	json_auto_t *limits = json_object();
	struct survey survey = {
		members, served, limits, .self_id = "", .now_ms = now_ms};

	survey_members(isolation, &survey, response);
	isolation->due_ms = 0;
	survey_items(isolation, &survey, items);
	expire_removals(isolation, &survey);
	select_entries(isolation, &survey, items);
	if (json_object_size(isolation->kept) > 0 && survey.reaches_nobody)
		isolation->due_ms =
			earlier_ms(isolation->due_ms, now_ms + REACH_POLL_MS);
}

const char *
isolation_describe_change(struct isolation *isolation)
{
	bool was_keeping = isolation->is_keeping;
	char text[UNITS_TEXT_SIZE];

	isolation->is_keeping = json_object_size(isolation->kept) > 0;
	if (isolation->is_keeping == was_keeping)
		return nullptr;
	if (!isolation->is_keeping)
		return "no longer keeping the instances of unreachable members";
	snprintf(isolation->message, sizeof(isolation->message),
		"the last hosts of a service are unreachable; keeping their instances "
		"for up to %s",
		units_round_duration(isolation->keep_ms, text));
	return isolation->message;
}
