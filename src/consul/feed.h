/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

#include "consul/catalog.h"
#include "consul/mirror.h"
#include "consul/settings.h"
#include "consul/subscription.h"

struct event;
struct event_base;

/* Called from the event loop, possibly amid a series of changes: the listener should
 * only schedule work. */
struct feed_listener {
	void (*on_key)(void *context, const char *key); /* NULL stands for all */
	void (*on_catalog)(void *context);
	void *context;
};

/*
 * Keeps the mirror, the catalog and the node's status current. They keep their content
 * while the daemon is away.
 *
 * Only the first group of fields is for other modules.
 */
struct feed {
	struct mirror mirror;
	struct subscription keys;
	bool has_keys; /* the first listing is complete */
	struct catalog catalog;
	struct subscription services; /* and members */
	bool has_catalog;
	json_t *node; /* that field of cluster.status; NULL at first */
	bool has_quorum;
	uint64_t contact_us; /* the last time with a quorum and all keys; monotonic */

	const struct consul_settings *settings;
	struct feed_listener listener;
	struct event *tick;
	struct event *publish;
	bool is_status_pending;
	bool is_publish_due; /* because of a change */
	bool is_hung;
	char *logged; /* the last problem that was logged; or NULL */
};

/* The settings must outlive the feed. */
void feed_init(struct feed *feed, struct event_base *base,
	const struct consul_settings *settings, struct feed_listener listener);
void feed_fini(struct feed *feed);

/* Like mirror_end_renewal(), and notifies the listener. */
void feed_end_renewal(struct feed *feed, const char *key,
	const struct mirror_renewal *renewal, const char *written);
