/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "os/option.h"
#include "service/format/isolation.h"
#include "service/listing/listing.h"

/*
 * Keeps a listing current, for `service list --output` and `render`. The command gives
 * the changes of the supervisor's watch to listing_watch_take(), and calls
 * listing_watch_update() before it uses the listing.
 */
struct listing_watch {
	struct listing *listing;
	struct supervisor *supervisor;
	struct batch *batch; /* is told of each change */

	/* At its `due_ms`, the listing needs an update although nothing has changed. */
	struct isolation isolation;
	bool has_listed;
};

/* clang-format off */
#define OPTION_KEEP_WHEN_ISOLATED(excluded) \
	{"keep-when-isolated", "TIME", "keep instances while no member is reachable", \
		.param = "keep_ms", .kind = OPTION_TIME, .excludes = (excluded)}
/* clang-format on */

/* Reads that option. The arguments must outlive the watch. */
void listing_watch_init(struct listing_watch *watch, struct listing *listing,
	struct supervisor *supervisor, struct batch *batch);
void listing_watch_fini(struct listing_watch *watch);

/* A rumor_change_handler, whose context is the listing_watch. */
void listing_watch_take(void *context, const struct rumor_change *change);

/* Also watches the members, if the listing depends on them. Reports a failure. */
enum rumor_result listing_watch_follow_members(struct listing_watch *watch);

/* Reads the states of the members if they are needed, and decides which entries are
 * kept. Returns the result of that call without reporting it. */
enum rumor_result listing_watch_update(struct listing_watch *watch);
