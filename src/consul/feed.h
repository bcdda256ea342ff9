/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

#include "consul/catalog.h"
#include "consul/mirror.h"
#include "consul/settings.h"

struct event;
struct event_base;
struct rumor;

/* Called from the event loop, possibly amid a series of changes: the listener should
 * only schedule work. */
struct feed_listener {
	void (*on_key)(void *context, const char *key); /* NULL after a listing */
	void (*on_catalog)(void *context);
	void *context;
};

/*
 * Keeps the mirror, the catalog and the node's status current, over one connection to
 * the daemon. They keep their content while the daemon is away, and librumor's watches
 * report nothing as deleted that a restarted daemon only lacks.
 *
 * Only the first group of fields is for other modules.
 */
struct feed {
	struct mirror mirror;
	struct catalog catalog;
	bool has_keys;    /* the first listing is complete */
	bool has_catalog; /* the same for services and members */
	json_t *node;     /* that field of cluster.status; NULL at first */
	bool has_quorum;
	uint64_t quorum_us; /* when it last had one, on the monotonic clock */

	const struct consul_settings *settings;
	struct feed_listener listener;
	struct rumor *rumor;
	struct event *readable;
	struct event *tick;
	struct event *publish;
	unsigned keys_id;
	unsigned services_id;
	unsigned members_id;
	bool is_status_pending;
	bool is_publish_due; /* because of a change */
	bool is_hung;
	char *error;  /* the last one of the connection; or NULL */
	char *logged; /* the last problem that was logged; or NULL */
};

/* The settings must outlive the feed. */
void feed_init(struct feed *feed, struct event_base *base,
	const struct consul_settings *settings, struct feed_listener listener);
void feed_fini(struct feed *feed);

/* Whether changes of keys arrive. */
bool feed_is_following(const struct feed *feed);

/* Return why the mirror or the catalog is not current, or NULL if it is. The text is
 * valid until the event loop continues. */
const char *feed_keys_problem(const struct feed *feed);
const char *feed_catalog_problem(const struct feed *feed);
