/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "web/release_table.h"

struct channel;

/* Reads the metrics of releases for /metrics: first the names of keys, then the values
 * that it needs. Concurrent requests share one scrape. Starts as zero. */
struct release_scrape {
	struct channel *channel; /* NULL unless it runs */
	struct release_table table;
	json_t *member_states;
	bool is_incomplete; /* the daemon has refused a request */
	char *text;         /* of the last scrape, or NULL */
};

/* Starts a scrape unless one runs. It makes its last call before the response to any
 * later call on the channel. */
void release_scrape_start(struct release_scrape *scrape, struct channel *channel);

/* Releases everything. Call it when the channel was closed. */
void release_scrape_clear(struct release_scrape *scrape);
