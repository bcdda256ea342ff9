/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Makes a series of writes, as fast as the write rate limit allows. Each is a step as
 * history.plan returns it: the params of kv.set or kv.delete, and an `action` of "set"
 * or "delete".
 */

/* How many writes are sent before their responses are read. They share a flush. */
#define WRITER_WINDOW_COUNT 1024

/* Gets the response to a step, which report_failure() describes. A failure that it
 * returns ends the series. Of the later steps that are already sent, it still gets
 * those that succeed, except after a timeout. */
typedef enum rumor_result (*writer_handler)(
	void *context, const json_t *step, const struct rumor_response *response);

/* Reports its own failures. SIGHUP, SIGINT and SIGTERM wait until the handler has seen
 * the steps that were sent, and its output is flushed; but not for a silent daemon. */
enum rumor_result writer_run(struct invocation *invocation, const json_t *steps,
	writer_handler handler, void *context);
