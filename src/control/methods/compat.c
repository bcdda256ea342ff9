/* SPDX-License-Identifier: MIT */
#include "control/methods/compat.h"

#include <string.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/tree.h"
#include "control/call/call.h"
#include "control/clients/ephemeral.h"
#include "control/clients/server.h"
#include "control/rpc/compat.h"
#include "gossip/request.h"
#include "gossip/types.h"

/* A third of the lease. */
static const struct timeval renewal_interval = {.tv_sec = 10};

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
		bytes_has_prefix(call->args.key, bytes_of_string(COMPAT_SELF));
	if (!evtimer_pending(renewal, NULL))
		evtimer_add(renewal, &renewal_interval);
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
	while (node_next(
		control->host.node, bytes_of_string(COMPAT_SELF), key, true, &item)) {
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
