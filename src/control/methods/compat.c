/* SPDX-License-Identifier: MIT */
#include "control/rpc/compat.h"

#include <inttypes.h>
#include <string.h>

#include <event2/buffer.h>
#include <event2/event.h>

#include "base/address.h"
#include "base/now.h"
#include "base/tree.h"
#include "control/call/call.h"
#include "control/clients/ephemeral.h"
#include "control/clients/server.h"
#include "control/health/figures.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

/* The clock offset above which `clock_off` becomes true. */
#define CLOCK_DRIFT_MS 5000

#define EPHEMERAL_LIFE_MS (COMPAT_LEASE_MS + 1)

/* A third of the lease. */
static const struct timeval renewal_interval = {.tv_sec = 10};

#define SELF "@self/"

/* Always 0: an alias of another reason would count twice in a sum over all reasons. */
static const char *const drop_reasons[] = {"clock", "quota", "conflict", NULL};

/* --- fields --- */

/* Changes with each restart and is the same on all nodes, but is not ordered. */
static uint64_t
generation_of(uint64_t start)
{
	return start & UINT32_MAX;
}

void
compat_write_instance(uint64_t start, struct reply *reply)
{
	reply_uint(reply, "generation", generation_of(start));
	reply_uint(reply, "incarnation", 0);
}

void
compat_write_member(const struct member_view *view, struct reply *reply)
{
	char address[ADDRESS_TEXT_SIZE];

	reply_text(reply, "addr", address_format(&view->address, address));
	compat_write_instance(view->start, reply);
}

void
compat_write_join_error(enum err err, struct reply *reply)
{
	reply_text(reply, "error", err_name(err));
}

void
compat_write_diff_member(struct bytes id, struct reply *reply)
{
	reply_hex(reply, "member_id", id);
}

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
	put_gauge(text, "rumord_generation", generation_of(figures->status.start),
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

/* --- ephemeral facts --- */

uint64_t
compat_fact_ttl_ms(const struct call *call)
{
	const struct args *args = &call->args;

	if (args->ephemeral)
		return COMPAT_LEASE_MS;
	return args->ttl_ms == COMPAT_LEASE_MS ? COMPAT_LEASE_MS + 1 : args->ttl_ms;
}

bool
compat_has_room_for_fact(const struct call *call)
{
	uint8_t space[FULL_KEY_SIZE];

	return ephemeral_has_room(
		call->ephemeral, node_full_key(call_node(call), call->args.key, space));
}

void
compat_bind_fact(struct call *call, struct version version)
{
	uint8_t space[FULL_KEY_SIZE];
	struct bytes key = node_full_key(call_node(call), call->args.key, space);
	struct event *renewal = call->control->renewal;

	if (!call->args.ephemeral) {
		ephemeral_unbind(call->ephemeral, key);
		return;
	}
	ephemeral_bind(call->ephemeral, key, version)->is_named_self =
		bytes_has_prefix(call->args.key, bytes_of_string(SELF));
	if (!evtimer_pending(renewal, NULL))
		evtimer_add(renewal, &renewal_interval);
}

struct bytes
compat_self_key(struct bytes key, uint8_t space[FULL_KEY_SIZE])
{
	struct bytes self = bytes_of_string(SELF);
	const uint8_t *name = (const uint8_t *)memchr(key.data, '/', key.len) + 1;
	size_t name_len = key.len - (size_t)(name - key.data);

	memcpy(space, self.data, self.len);
	memcpy(space + self.len, name, name_len);
	return bytes_of(space, self.len + name_len);
}

/* A fact that cannot be renewed expires, and its client then receives kv.lost. */
static void
renew(struct ephemeral_key *fact, struct node *node, struct now now)
{
	struct touch touch = {
		.key = bytes_of(fact->key, fact->len),
		.ttl_ms = COMPAT_LEASE_MS,
		.if_version = fact->version,
		.is_renewal = true,
	};

	(void)!node_touch(node, &touch, now, &fact->version);
}

static void
on_renewal(evutil_socket_t fd, short what, void *context)
{
	struct control *control = context;
	const struct control_host *host = &control->host;
	struct now now = host->now(host->context);
	struct tree_node *at =
		tree_find_from(&control->ephemeral, bytes_of_string("@"));
	bool is_any_held = false;

	(void)fd;
	(void)what;
	for (; at != NULL; at = tree_next(at)) {
		struct ephemeral_key *fact =
			tree_element(at, struct ephemeral_key, node);

		if (fact->key[0] != '@')
			break;
		if (fact->owner != &control->returning) {
			renew(fact, host->node, now);
			is_any_held = true;
		}
	}
	if (is_any_held)
		evtimer_add(control->renewal, &renewal_interval);
	host->flush(host->context);
}

static void
recover(struct control *control, struct bytes key, struct version version)
{
	const struct control_host *host = &control->host;

	if (host->is_reloaded) {
		ephemeral_bind(&control->returning, key, version);
		return;
	}
	/* Unlike node_release(), this also wins over a renewal that reached other nodes
	 * but not the disk. If it fails, the fact expires. */
	(void)!node_delete(host->node, key, version, host->now(host->context), NULL);
	/* The handler flushes the node, which is not possible during control_new(). */
	event_active(control->renewal, EV_TIMEOUT, 0);
}

void
compat_init(struct control *control)
{
	uint8_t space[FULL_KEY_SIZE] = {0};
	struct bytes key = bytes_of(space, 0);
	struct item item;

	control->renewal = evtimer_new(control->base, on_renewal, control);
	while (node_next(control->host.node, bytes_of_string(SELF), key, true, &item)) {
		/* The item does not outlive a write. */
		memcpy(space, item.key.data, item.key.len);
		key.len = item.key.len;
		if (compat_is_ephemeral_fact(&item))
			recover(control, key, item.version);
	}
}

void
compat_fini(struct control *control)
{
	event_free(control->renewal);
}
