/* SPDX-License-Identifier: MIT */
#include "service/register/maintenance.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "service/format/registry.h"

/* The node was synced a moment ago. */
#define BLOCK_MS 100

void
maintenance_fini(struct maintenance *maintenance)
{
	json_decref(maintenance->items);
}

static void
on_change(void *context, const struct rumor_change *change)
{
	struct maintenance *maintenance = context;
	const char *problem;

	if (change->kind == RUMOR_SET) {
		json_object_set_new(maintenance->items, change->key,
			registry_decode(change->key,
				bytes_of(change->value, change->value_len), &problem));
	} else if (change->kind == RUMOR_GONE) {
		json_object_del(maintenance->items, change->key);
		if (strchr(change->key, ':') != NULL)
			status_key_hurry(maintenance->status);
	}
}

static enum rumor_result
start_watch(struct maintenance *maintenance)
{
	const struct registration *registration = maintenance->registration;
	char *own = mem_format(
		SERVICE_ROOT "%s/%s+", registration->name, registration->node);
	char *status = status_key_name(registration);
	char *whole = mem_format(DISABLED_NODES_ROOT "%s", registration->node);
	struct rumor_watch watch = {
		.prefixes = (const char *const[]){own, status, whole},
		.prefix_count = 3,
		.handler = on_change,
		.context = maintenance,
		.block_ms = BLOCK_MS,
	};
	enum rumor_result result =
		rumor_watch(registration->rumor, &watch, &maintenance->watch_id);

	/* The rules may cover only this service, which has a copy of the last key. */
	if (result == RUMOR_DENIED) {
		watch.prefix_count--;
		result = rumor_watch(
			registration->rumor, &watch, &maintenance->watch_id);
	}
	free(whole);
	free(status);
	free(own);
	return result;
}

enum rumor_result
maintenance_watch(struct maintenance *maintenance)
{
	struct rumor *rumor = maintenance->registration->rumor;
	json_t *former = maintenance->items;

	rumor_unwatch(rumor, maintenance->watch_id);
	maintenance->watch_id = 0;
	maintenance->items = json_object();

	enum rumor_result result = start_watch(maintenance);

	if (result == RUMOR_DENIED) {
		if (!maintenance->has_warned)
			report_note(
				"warning: rumor service disable will not affect this "
				"instance: %s",
				rumor_error_text(rumor));
		maintenance->has_warned = true;
		result = RUMOR_OK;
	} else if (result == RUMOR_OK &&
		   rumor_watch_status(rumor, maintenance->watch_id) ==
			   RUMOR_WATCH_WAITING) {
		result = RUMOR_UNREACHABLE;
	}
	json_decref(result == RUMOR_OK ? former : maintenance->items);
	if (result != RUMOR_OK)
		maintenance->items = former != NULL ? former : json_object();
	return result;
}

const char *
maintenance_reason(const struct maintenance *maintenance)
{
	const struct registration *registration = maintenance->registration;
	json_auto_t *instance = json_pack(
		"{ss ss*}", "name", registration->name, "node", registration->node);

	return registry_find_maintenance(maintenance->items, instance);
}
