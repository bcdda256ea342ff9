/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "sim/world/world.h"

/* Passes the outputs of nodes to the network, and events of the network to the nodes.
 */

/* Tells the observers of what a host does; see struct observer. */
void traffic_show(const struct host *host, const struct host *peer, enum sight sight,
	struct bytes bytes);

/* Takes the outputs of the node on a host and plans its next tick. */
void traffic_settle(struct host *host);

/* Takes an event: delivers it, queues it for a host that stands still, or drops it when
 * its path is cut. */
void traffic_handle(struct host *host, struct event *event);

/* Delivers what was queued for a host that goes on. */
void traffic_release(struct host *host);

/* The host goes: drops what was queued for it, and tells its peers that their streams
 * have ended. */
void traffic_end(struct host *host);
