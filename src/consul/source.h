/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "client/rumor.h"

struct event;
struct event_base;

#define SOURCE_WATCH_COUNT_MAX 2

/*
 * A connection to the daemon with its watches, in a libevent loop. librumor restores
 * them after a restart, and reports nothing as deleted that the daemon only lacks. It
 * has one error for each connection, so watches that can be denied independently need
 * separate sources.
 */
struct source {
	struct rumor *rumor;
	struct event *readable;
	unsigned watch_ids[SOURCE_WATCH_COUNT_MAX];
	size_t watch_count;
	char *error;    /* the last one since all watches were listed; or NULL */
	bool is_denied; /* that error is from an access rule */
	void (*on_denial)(void *context);
	void *context;
};

/* The context is also that of the watches. */
void source_init(struct source *source, struct event_base *base,
	const char *socket_path, void (*on_denial)(void *context), void *context);
void source_fini(struct source *source);

/* Watches the keys with a prefix, or the members if that is NULL. */
void source_watch(
	struct source *source, const char *prefix, rumor_change_handler handler);

/* Whether every watch has completed its listing on the current connection. */
bool source_is_listed(const struct source *source);

/* Returns why the watches are not current, or NULL if they are. The text is valid until
 * the event loop continues. */
const char *source_problem(const struct source *source);
