/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "consul/feed.h"
#include "consul/operations.h"
#include "consul/query.h"

struct evhttp_request;

/*
 * PUT and DELETE of keys. For cas, the client's index must be the key's in the mirror;
 * the daemon then makes the write on the condition of the version that it stands for.
 * An identical value is written too: the mirror may be stale, or the key may expire.
 */
struct writes {
	const struct consul_settings *settings;
	const struct feed *feed;
	struct operations *operations;
	LIST_HEAD(, pending_write) pending; /* zero at first */
};

/* Forgets the pending requests without responding. Free the operations first. */
void writes_fini(struct writes *writes);

/* Responds to an authorized request, now or later. */
void writes_handle(struct writes *writes, struct evhttp_request *request,
	const struct query *query);
