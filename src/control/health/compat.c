/* SPDX-License-Identifier: MIT */
#include "control/health/compat.h"

#include <inttypes.h>
#include <string.h>

#include <event2/buffer.h>

#include "base/now.h"
#include "control/health/figures.h"
#include "control/rpc/compat.h"
#include "control/rpc/reply.h"

/* The clock offset above which `clock_off` becomes true. */
#define CLOCK_DRIFT_MS 5000

#define EPHEMERAL_LIFE_MS (COMPAT_LEASE_MS + 1)

/* Always 0: an alias of another reason would count twice in a sum over all reasons. */
static const char *const drop_reasons[] = {"clock", "quota", "conflict", NULL};

static void
write_storage(const struct disk *disk, struct reply *reply)
{
	if (disk->reason != NULL && disk->reason[0] != '\0')
		reply_text(reply, "reason", disk->reason);
	reply_bool(reply, "behind", false);
	/* A lower bound that is 0 exactly when the queue is empty. */
	reply_uint(reply, "queue_bytes", disk->waiting);
}

void
compat_write_part(const struct figures *figures, const char *part, struct reply *reply)
{
	if (strcmp(part, ".node") == 0) {
		reply_uint(reply, "health", figures->status.health);
	} else if (strcmp(part, "storage") == 0 && figures->is_kept) {
		write_storage(&figures->disk, reply);
	} else if (strcmp(part, "drops") == 0) {
		for (const char *const *name = drop_reasons; *name != NULL; name++)
			reply_uint(reply, *name, 0);
	} else if (strcmp(part, "limits") == 0) {
		reply_uint(reply, "clock_drift_ms", CLOCK_DRIFT_MS);
		reply_uint(reply, "ephemeral_life_ms", EPHEMERAL_LIFE_MS);
	} else if (strcmp(part, "control") == 0) {
		reply_uint(reply, "connections_refused", 0);
	}
}

/* --- metrics --- */

void
compat_write_drop_samples(const char *metric, struct evbuffer *text)
{
	for (const char *const *name = drop_reasons; *name != NULL; name++)
		evbuffer_add_printf(text, "%s{reason=\"%s\"} 0\n", metric, *name);
}

/* Writes a metric up to the value of its only sample. */
static void
begin_metric(
	struct evbuffer *text, const char *name, const char *type, const char *help)
{
	evbuffer_add_printf(text, "# HELP %s Deprecated: %s\n# TYPE %s %s\n%s ", name,
		help, name, type, name);
}

static void
put_gauge(struct evbuffer *text, const char *name, uint64_t value, const char *help)
{
	begin_metric(text, name, "gauge", help);
	evbuffer_add_printf(text, "%" PRIu64 "\n", value);
}

static void
put_stamps_ahead(const struct figures *figures, struct evbuffer *text)
{
	const struct status *status = &figures->status;
	int64_t ahead_ms = (int64_t)status->last_stamp_ms -
			   (int64_t)figures->now.wall_ms - status->clock_offset_ms;

	begin_metric(text, "rumord_stamps_ahead_seconds", "gauge",
		"use rumord_clock_offset_seconds. How far the newest timestamp is "
		"ahead of the cluster's time.");
	metrics_put_time(text, ahead_ms > 0 ? ahead_ms * (int64_t)MS_US : 0);
	evbuffer_add_printf(text, "\n");
}

void
compat_write_metrics(const struct figures *figures, struct evbuffer *text)
{
	put_gauge(text, "rumord_generation", compat_generation(figures->status.start),
		"use rumord_start_time_seconds. Changes at each restart, but can "
		"decrease.");
	put_gauge(text, "rumord_incarnation", 0, "always 0.");
	put_stamps_ahead(figures, text);
	if (figures->is_kept) {
		put_gauge(text, "rumord_storage_behind", 0,
			"use rumord_storage_failing. Always 0.");
		put_gauge(text, "rumord_storage_queue_bytes", figures->disk.waiting,
			"use rumord_storage_waiting. Counts each queued change as one "
			"byte.");
	}
	begin_metric(text, "rumord_control_connections_refused_total", "counter",
		"use rumord_control_connections_displaced_total. Always 0.");
	evbuffer_add_printf(text, "0\n");
}
