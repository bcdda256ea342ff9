/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "control/clients/server.h"
#include "control/rpc/reply.h"

/*
 * What one connection has asked to be told of: keys or members, first as they are and
 * then each time they change. The changes come from the feed that all connections
 * share.
 */
struct watches {
	struct control *control;
	LIST_HEAD(, watch) all;
	size_t count;
	size_t size;   /* bytes of the requests that began them */
	uint64_t read; /* number in the feed up to which the client was told */
};

/* Takes from the node what has changed, for all connections. Returns whether something
 * has. */
bool watches_take_changes(struct control *control);

/* Passes over changes that the connection does not watch. Returns whether there is one
 * to tell. */
bool watches_have_news(struct watches *watches);

/* Writes notifications until the output is full; then returns false. */
bool watches_tell(struct watches *watches, struct reply *reply);

void watches_fini(struct watches *watches);
