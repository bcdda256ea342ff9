/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "service/listing/listing.h"

/*
 * Keeps a listing current, for `service list --output` and `render`. The command gives
 * the changes of the supervisor's watch to listing_watch_take(), and calls
 * listing_watch_update() before it uses the listing, and at `isolation.due_ms`.
 * It sets the pointers, and leaves the rest zero.
 */
struct listing_watch {
	struct listing *listing;
	struct supervisor *supervisor;
	struct batch *batch; /* is told of each change */
	bool has_listed;
};

/* A rumor_change_handler, whose context is the listing_watch. */
void listing_watch_take(void *context, const struct rumor_change *change);

/* Also watches the members, if the listing depends on them. Reports a failure. */
enum rumor_result listing_watch_follow_members(struct listing_watch *watch);

/* Reads the states of the members if they are needed, and decides which entries are
 * kept. Returns the result of that call without reporting it. */
enum rumor_result listing_watch_update(struct listing_watch *watch);
