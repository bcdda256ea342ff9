/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <jansson.h>

struct event_base;
struct link;
struct page;
struct pages;

/*
 * Sends the `releases` event to the pages whenever its data changes. It watches only
 * the names of keys and then reads the values that it needs, so the daemon never sends
 * it a bundle. Without `has_values` it reads no value at all.
 */
struct releases;

/* It uses this request ID and those above it. */
#define RELEASES_REQUEST_FIRST 100

/* The pages must outlive it. */
struct releases *releases_new(
	struct event_base *base, struct pages *pages, bool has_values);
void releases_free(struct releases *releases);

/* Starts watching on a new connection, which it borrows until releases_stop(). */
void releases_start(struct releases *releases, struct link *link);

/* Forgets all that it knows. Does nothing if it is not started. */
void releases_stop(struct releases *releases);

/* Handles a message from the connection. Returns false if it is for someone else. */
bool releases_take(struct releases *releases, const json_t *message);

/* Sends the latest event, if any, to a new page. */
void releases_show(const struct releases *releases, struct page *page);
