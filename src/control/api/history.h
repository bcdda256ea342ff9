/* SPDX-License-Identifier: MIT */
#pragma once

#include "format/history_query.h"

/* A request that the history is working on, or that waits for its turn. */
struct history_query;

/* How the control protocol uses the history. */
struct history_host {
	void *context; /* NULL if the daemon has no history */

	/* Begins a query, which sees all changes made before. The texts of the request
	 * are borrowed until `end`. */
	struct history_query *(*begin)(
		void *context, const struct history_request *request);

	/* Returns NULL until the query is done; the daemon then calls control_wake().
	 */
	const struct history_page *(*result)(
		void *context, const struct history_query *query);

	/* Frees a query, whether it is done or not. */
	void (*end)(void *context, struct history_query *query);

	void (*stats)(void *context, struct history_stats *ret_stats);
};
