/* SPDX-License-Identifier: MIT */
#pragma once

struct channel;
struct event_base;
struct pages;

/*
 * Sends the `releases` event to the pages whenever its data changes. It watches only
 * the names of keys and then reads the values that it needs, so the daemon never sends
 * it more than the start of a bundle. For pages without values it reads none at all.
 */
struct releases;

/* The pages must outlive it. */
struct releases *releases_new(struct event_base *base, struct pages *pages);
void releases_free(struct releases *releases);

/* Starts watching. Call releases_stop() when the channel is closed. */
void releases_start(struct releases *releases, struct channel *channel);

/* Forgets all that it knows. Does nothing if it is not started. */
void releases_stop(struct releases *releases);
