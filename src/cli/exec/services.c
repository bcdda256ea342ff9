/* SPDX-License-Identifier: MIT */
#include "cli/exec/services.h"

#include <stdlib.h>

#include "base/address.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/args/report.h"
#include "format/field.h"
#include "service/format/instance.h"
#include "service/format/isolation.h"
#include "service/format/registry.h"

#define ENTRIES_FILE FILE_NAME_RESERVED "-instances"

/* --- the options --- */

/* Returns NULL after the last. */
static const char *
named_service(const struct invocation *invocation, size_t index)
{
	return json_string_value(
		json_array_get(invocation_arguments(invocation, "service"), index));
}

bool
services_are_wanted(const struct invocation *invocation)
{
	return invocation_has(invocation, "service") ||
	       invocation_has(invocation, "all-services");
}

enum rumor_result
services_check_arguments(const struct invocation *invocation)
{
	const char *name;

	for (size_t i = 0; (name = named_service(invocation, i)) != NULL; i++)
		if (!instance_is_label(name))
			return report_usage(invocation,
				"invalid service name \"%s\": expected %s", name,
				INSTANCE_LABEL_RULE);
	if (invocation_has(invocation, "keep-when-isolated") &&
		!services_are_wanted(invocation))
		return report_usage(invocation,
			"--keep-when-isolated requires --service or --all-services");
	return RUMOR_OK;
}

static void
set_prefixes(struct services *services, const struct invocation *invocation)
{
	bool has_all = invocation_has(invocation, "all-services");
	size_t count =
		has_all ? 1
			: json_array_size(invocation_arguments(invocation, "service"));

	services->prefixes = mem_new_array(count, sizeof(char *));
	services->prefix_count = count;
	for (size_t i = 0; i < count; i++)
		services->prefixes[i] = has_all ? mem_copy_string(SERVICE_ROOT)
						: mem_format(SERVICE_ROOT "%s/",
							  named_service(invocation, i));
}

/* --- the saved entries --- */

static void
recall_entries(struct services *services, const char *source)
{
	const json_t *status = supervisor_info(services->watch.supervisor).status;
	bool is_state_lost = source != nullptr && !rumor_state_succeeds(status, source);
	const char *key;
	json_t *value;

	json_object_foreach(services->entries.stored, key, value)
	{
		const char *problem;
		json_auto_t *instance = instance_from_value(field_text(value, "name"),
			field_text(value, "node"), value, &problem);

		if (instance != nullptr)
			isolation_recall(
				&services->listing.isolation, instance, is_state_lost);
	}
}

enum rumor_result
services_update(struct services *services, const char *source)
{
	if (!services->has_recalled)
		recall_entries(services, source);
	services->has_recalled = true;
	return listing_watch_update(&services->watch);
}

bool
services_store(struct services *services, int state_directory)
{
	return services->listing.isolation.keep_ms == 0 ||
	       saved_object_store(&services->entries, state_directory);
}

bool
services_init(struct services *services, struct supervisor *supervisor,
	struct batch *batch, int state_directory)
{
	*services = (struct services){
		.watch = {&services->listing, supervisor, .batch = batch},
		.absent = json_object(),
	};
	set_prefixes(services, supervisor->invocation);
	listing_init(&services->listing, supervisor->invocation);
	return saved_object_load(&services->entries, state_directory, ENTRIES_FILE);
}

void
services_fini(struct services *services)
{
	for (size_t i = 0; i < services->prefix_count; i++)
		free(services->prefixes[i]);
	free(services->prefixes);
	listing_fini(&services->listing);
	saved_object_fini(&services->entries);
	json_decref(services->absent);
}

struct rumor_watch
services_watch(struct services *services)
{
	return (struct rumor_watch){
		.prefixes = (const char *const *)services->prefixes,
		.prefix_count = services->prefix_count,
		.handler = listing_watch_take,
		.context = &services->watch,
	};
}

/* --- the input --- */

/* Template tools fail on a member that is absent. */
static json_t *
complete_instance(json_t *instance)
{
	json_t *copy = json_copy(instance);
	char target[ADDRESS_TEXT_SIZE];

	if (json_object_get(copy, "labels") == NULL)
		json_object_set_new(copy, "labels", json_array());
	json_object_set_new(
		copy, "target", json_string(instance_format_target(instance, target)));
	return copy;
}

/* A saved entry can be of a service that is no longer named. */
static json_t *
group_by_service(const struct invocation *invocation, const json_t *instances)
{
	bool has_all = invocation_has(invocation, "all-services");
	json_t *groups = json_object();
	const char *name;

	for (size_t i = 0; (name = named_service(invocation, i)) != NULL; i++)
		json_object_set_new(groups, name, json_array());
	for (size_t i = 0; i < json_array_size(instances); i++) {
		json_t *instance = json_array_get(instances, i);

		name = field_text(instance, "name");
		if (has_all && json_object_get(groups, name) == NULL)
			json_object_set_new(groups, name, json_array());
		if (json_object_get(groups, name) != NULL)
			json_array_append_new(json_object_get(groups, name),
				complete_instance(instance));
	}
	return groups;
}

/* A misspelled name would look like a service that is down. */
static void
warn_of_absent(struct services *services, json_t *groups)
{
	const char *name;
	json_t *group;

	json_object_foreach(groups, name, group)
	{
		if (json_array_size(group) > 0) {
			json_object_del(services->absent, name);
		} else if (json_object_get(services->absent, name) == NULL) {
			report_note("warning: the service %s has no passing instance",
				name);
			json_object_set_new(services->absent, name, json_true());
		}
	}
}

char *
services_format(struct services *services)
{
	json_t *entries = listing_entries(&services->listing);
	json_auto_t *instances = instances_sort(entries);
	json_auto_t *groups =
		group_by_service(services->watch.supervisor->invocation, instances);
	char *text = json_dumps(groups, JSON_INDENT(2));

	warn_of_absent(services, groups);
	saved_object_note(&services->entries, entries);
	return text;
}
