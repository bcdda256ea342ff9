/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <sys/queue.h>

#include "consul/feed.h"
#include "consul/operations.h"
#include "consul/query.h"

struct event_base;
struct evhttp_request;

/*
 * GET requests. Before its response, each waits in turn for whichever of these applies:
 *
 *   1. the first listing, briefly; an incomplete one is never served
 *   2. an index other than its own, if it is a blocking query
 *   3. a quorum, if it is consistent
 *   4. room among the responses that clients have yet to read, if its own is large
 *
 * A client that disconnects or sends more ends its wait, and so frees its slot.
 */
struct reads {
	struct event_base *base;
	const struct consul_settings *settings;
	const struct feed *feed;
	struct operations *operations;

	/* Zero at first. */
	LIST_HEAD(, pending_read) pending;
	size_t waiting_count;
};

/* Forgets the pending requests without responding. Free the operations first. */
void reads_fini(struct reads *reads);

/* Responds to an authorized request, now or later. Moves the query, and leaves it
 * empty.
 */
void reads_handle(
	struct reads *reads, struct evhttp_request *request, struct query *query);

/* Wake the queries that a change may concern. A NULL key stands for all. */
void reads_note_key(struct reads *reads, const char *key);
void reads_note_catalog(struct reads *reads);
