/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "control/clients/server.h"
#include "control/clients/topics.h"
#include "control/rpc/reply.h"

/*
 * What one connection has asked to be told of: keys or members, first as they are and
 * then each time they change. The changes come from the feed that all connections
 * share. A connection reads it only while it is behind: from a change that concerns it
 * until it has reached the end.
 */
struct watches {
	struct control *control;
	struct subscriber subscriber; /* each watch has a copy */
	LIST_HEAD(, watch) all;
	size_t count;
	size_t size; /* bytes of the requests that began them */
	bool is_behind;
	LIST_ENTRY(watches) entry; /* in `control->behind` */
	uint64_t read; /* number in the feed up to which the client was told */
};

/* Takes from the node what has changed, and notifies the subscribers. */
void watches_take_changes(struct control *control);

/* The next change that enters the feed concerns this connection. */
void watches_fall_behind(struct watches *watches);

/* Writes notifications until the output is full; then returns false. */
bool watches_tell(struct watches *watches, struct reply *reply);

void watches_fini(struct watches *watches);
