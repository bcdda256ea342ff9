/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "service/format/service_metrics.h"

struct channel;

/* Reads the metrics of services for /metrics. Concurrent requests share one listing.
 * Starts as zero. */
struct service_scrape {
	bool is_running;
	struct service_metrics metrics;
	char *text; /* of the last listing; NULL if that has failed */
};

/* Starts a listing unless one runs. It ends before the response to any later call on
 * the channel. */
void service_scrape_start(struct service_scrape *scrape, struct channel *channel);

/* Releases everything. Call it when the channel was closed. */
void service_scrape_clear(struct service_scrape *scrape);
