/* SPDX-License-Identifier: MIT */
#include "daemon/accept/joining.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <event2/event.h>

#include "base/mem.h"
#include "control/api/control.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/disk/dump_import.h"
#include "daemon/disk/persistence.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "os/log.h"

static const struct timeval no_pause;
static const struct timeval throttled_pause = {.tv_usec = 20000};

static json_t *
dumps_of(const struct joining *joining)
{
	return json_object_get(joining->plan, "dumps");
}

static char *
dump_path(const struct joining *joining, size_t index)
{
	const char *name = json_string_value(json_array_get(dumps_of(joining), index));

	return mem_format("%s/%s", joining->directory, name != NULL ? name : "");
}

json_t *
joining_plan(const char *seeds, bool restores_facts, const struct joining *former)
{
	json_t *dumps = json_array();

	if (former != NULL && joining_has_import(former))
		json_array_extend(dumps, dumps_of(former));
	return json_pack("{ss so sb}", "seeds", seeds, "dumps", dumps, "restores_facts",
		restores_facts);
}

bool
joining_is_with(const struct joining *joining, const char *seeds)
{
	const char *own = json_string_value(json_object_get(joining->plan, "seeds"));

	return own != NULL && strcmp(own, seeds) == 0;
}

bool
joining_has_import(const struct joining *joining)
{
	return json_array_size(dumps_of(joining)) > 0;
}

static bool
is_imported(const struct joining *joining)
{
	return joining->imported_count == json_array_size(dumps_of(joining));
}

static void
end(struct joining *joining)
{
	switch_remove_file(joining->directory, SWITCH_JOIN_FILE);
	json_decref(joining->plan);
	joining->plan = NULL;
}

/* --- importing --- */

static void
end_dump(struct joining *joining)
{
	struct driver *driver = joining->driver;

	dump_import_free(joining->import);
	joining->import = NULL;
	joining->imported_count++;
	if (!is_imported(joining))
		return;
	import_report_log(joining->report);
	node_hold_synced(driver->node, false);
	joining->commit = persistence_commit(&driver->persistence);
}

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct joining *joining = context;
	struct driver *driver = joining->driver;
	enum import_step step;

	(void)fd;
	(void)what;
	if (joining->import == NULL) {
		char *path = dump_path(joining, joining->imported_count);

		joining->import = dump_import_new(driver->node, path, joining->report);
		json_array_append_new(
			json_object_get(joining->report, "dumps"), json_string(path));
		free(path);
	}
	step = dump_import_step(joining->import, driver_update_time(driver));
	if (step == IMPORT_STEP_END)
		end_dump(joining);
	else if (step == IMPORT_STEP_THROTTLED)
		event_add(joining->timer, &throttled_pause);
	driver_flush(driver);
}

/* Stale data may lack a key that the cluster has by now. A state that was bootstrapped
 * by hand has no cluster to wait for. */
static bool
has_cluster_state(const struct joining *joining)
{
	struct status status;

	node_status(joining->driver->node, &status);
	return (status.synced || status.is_synced_held) &&
	       !(status.stale && status.synced_from_peer);
}

void
joining_turn(struct joining *joining)
{
	struct disk disk;

	if (joining->plan == NULL || !has_cluster_state(joining))
		return;
	if (!is_imported(joining)) {
		if (!evtimer_pending(joining->timer, NULL))
			event_add(joining->timer, &no_pause);
		return;
	}
	persistence_disk(&joining->driver->persistence, &disk);
	if (disk.committed >= joining->commit)
		end(joining);
}

/* --- starting and ending --- */

void
joining_start(struct joining *joining, struct driver *driver, const char *directory)
{
	*joining = (struct joining){.driver = driver, .directory = directory};
	if (directory != NULL)
		joining->plan = switch_read_join(directory);
	if (!joining_has_import(joining))
		return;
	joining->timer = evtimer_new(driver->base, on_timer, joining);
	joining->report = import_report_new();
	json_object_set_new(joining->report, "dumps", json_array());
	node_hold_synced(driver->node, true);
	for (size_t i = 0; i < json_array_size(dumps_of(joining)); i++) {
		char *path = dump_path(joining, i);

		log_message(LOG_NOTICE, "importing %s after the initial sync", path);
		if (json_is_true(json_object_get(joining->plan, "restores_facts")))
			dump_import_facts(driver->node, path, driver->now);
		free(path);
	}
}

static void
stop_importing(struct joining *joining)
{
	dump_import_free(joining->import);
	joining->import = NULL;
	json_decref(joining->report);
	joining->report = NULL;
	if (joining->timer != NULL)
		event_free(joining->timer);
	joining->timer = NULL;
}

void
joining_cancel(struct joining *joining)
{
	log_message(LOG_NOTICE, "import cancelled; the dump remains in %s",
		joining->directory);
	stop_importing(joining);
	node_hold_synced(joining->driver->node, false);
	joining->driver->has_outputs = true;
	end(joining);
}

void
joining_fini(struct joining *joining)
{
	stop_importing(joining);
	json_decref(joining->plan);
	joining->plan = NULL;
}
