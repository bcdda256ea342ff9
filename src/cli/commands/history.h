/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"

/* What the commands that use the history share. */

/* A query may have to wait for a compaction. */
#define HISTORY_TIMEOUT_MS 30000

/* Like daemon_ask(), but reports every failure. The params are those of the
 * invocation. */
enum rumor_result history_call(
	struct invocation *invocation, const char *method, json_t **ret_result);

typedef void (*history_page_handler)(void *context, json_t *page);

/* Calls a method for the operand, and with --prefix for all keys that prefix_covers().
 * Passes each page of the results to `take`. */
enum rumor_result history_read_covered(struct invocation *invocation,
	const char *method, history_page_handler take, void *context);

/* For a command that has found nothing to do. If the operand looks like a prefix, but
 * --prefix is missing, or only like a misspelled one, reports that and returns
 * RUMOR_NEGATIVE. Also reports a failure to find out. */
enum rumor_result history_check_not_prefix(struct invocation *invocation);

/* Warns of a gap, an object of a result. */
void history_warn_of_gap(const json_t *gap);
