/* SPDX-License-Identifier: MIT */
#include "cli/commands/addons.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/io/output.h"
#include "cli/load/load_parser.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "format/field.h"
#include "release/format/layout.h"
#include "release/release_guard.h"
#include "service/format/registry.h"
#include "service/format/service_metrics.h"
#include "service/listing/listing.h"
#include "service/register/status_key.h"

static bool
take_item(void *context, const json_t *item)
{
	service_metrics_add(context, item);
	return true;
}

void
addons_show_metrics(struct invocation *invocation)
{
	struct service_metrics metrics;
	json_auto_t *status = nullptr;

	/* Monitoring must not wait for a sync. The other metrics show that it is
	 * missing. */
	if (rumor_call(invocation->rumor, "cluster.status", NULL, &status) ==
			RUMOR_OK &&
		!field_is_true(status, "synced"))
		return;
	service_metrics_init(&metrics);

	enum rumor_result result =
		daemon_member_states(invocation->rumor, metrics.member_states);

	if (result == RUMOR_OK)
		result = daemon_list(invocation->rumor,
			json_pack("{ss}", "prefix", SERVICE_ROOT), take_item, &metrics);

	char *text = service_metrics_finish(&metrics);

	if (result == RUMOR_OK)
		output_text(text);
	else if (result != RUMOR_DENIED)
		report_note_failure(
			invocation, result, "warning: omitting the services");
	free(text);
}

void
addons_forget(const struct invocation *invocation, json_t *nodes)
{
	struct rumor *rumor = invocation->rumor;
	json_auto_t *remaining = json_object();
	enum rumor_result result = daemon_member_states(rumor, remaining);
	const char *name;
	json_t *state;

	if (result != RUMOR_OK) {
		report_note_failure(invocation, result,
			"warning: the service keys of forgotten nodes remain");
		return;
	}
	json_object_foreach(remaining, name, state)
	{
		json_object_del(nodes, name);
	}
	status_keys_delete_of(rumor, nodes);
}

enum rumor_result
addons_guard_revert(struct invocation *invocation, json_t *steps)
{
	struct release_guard guard = {invocation, .plans = json_object()};
	json_auto_t *all = json_copy(steps);
	json_t *step;
	size_t i;

	json_array_foreach(all, i, step)
	{
		release_guard_plan(&guard, field_text(step, "key"),
			bytes_of_string(field_text(step, "value")));
	}
	json_array_clear(steps);
	json_array_foreach(all, i, step)
	{
		bool is_set = strcmp(field_text(step, "action"), "set") == 0;

		if (!release_guard_keeps(&guard, field_text(step, "key"), !is_set))
			json_array_append(steps, step);
	}
	release_guard_report(json_array_size(all) - json_array_size(steps));
	json_decref(guard.plans);
	return guard.result;
}

void
addons_offer_words(const struct typed *typed, const char *placeholder)
{
	if (strcmp(placeholder, "FORMAT") == 0) {
		for (enum load_format format = 0; format < FORMAT_UNKNOWN; format++)
			candidate_offer(typed, load_format_name(format), NULL);
	} else if (strcmp(placeholder, "SYNTAX") == 0) {
		candidate_offer(typed, load_format_name(FORMAT_DUMP), NULL);
		candidate_offer(typed, load_format_name(FORMAT_ENV), NULL);
		candidate_offer(typed, load_format_name(FORMAT_JSON), NULL);
		candidate_offer(typed, "sh", NULL);
	} else if (strcmp(placeholder, "TYPE") == 0) {
		for (const struct listing_format *format = listing_formats;
			format->name != NULL; format++)
			candidate_offer(typed, format->name, NULL);
	}
}

const char *
addons_name_prefix(const char *placeholder)
{
	if (strcmp(placeholder, "NAME") == 0)
		return ANSWERING_ROOT;
	if (strcmp(placeholder, "RELEASE") == 0)
		return RELEASE_ROOT;
	return strcmp(placeholder, "SERVICE") == 0 ? SERVICE_ROOT : NULL;
}

bool
addons_is_reserved(const char *key)
{
	return strcmp(key, SERVICE_ROOT SERVICE_DISABLED) == 0;
}
