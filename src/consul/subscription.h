/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "client/rumor.h"

struct event;
struct event_base;

#define SUBSCRIPTION_WATCH_COUNT_MAX 2

/*
 * A connection to the daemon with its watches, in a libevent loop. librumor restores
 * them after a restart, and reports nothing as deleted that the daemon only lacks. It
 * has one error for each connection, so watches that can be denied independently need
 * separate subscriptions.
 */
struct subscription {
	struct rumor *rumor;
	struct event *readable;
	unsigned watch_ids[SUBSCRIPTION_WATCH_COUNT_MAX];
	size_t watch_count;
	char *error;    /* the last one since all watches were listed; or NULL */
	bool is_denied; /* that error is from an access rule */
	void (*on_denial)(void *context);
	void *context;
};

/* The context is also that of the watches. */
void subscription_init(struct subscription *subscription, struct event_base *base,
	const char *socket_path, void (*on_denial)(void *context), void *context);
void subscription_fini(struct subscription *subscription);

/* Watches the keys with a prefix, or the members if that is NULL. */
void subscription_watch(struct subscription *subscription, const char *prefix,
	rumor_change_handler handler);

/* Whether every watch has completed its listing on the current connection. */
bool subscription_is_listed(const struct subscription *subscription);

/* Returns why the watches are not current, or NULL if they are. The text is valid until
 * the event loop continues. */
const char *subscription_problem(const struct subscription *subscription);
