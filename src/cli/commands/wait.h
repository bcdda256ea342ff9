/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "client/rumor.h"

/* Returns --timeout, limited to what cluster.wait and cluster.accept allow. */
unsigned wait_timeout_ms(const struct invocation *invocation);

/* Waits for a daemon to start, and calls cluster.wait with these params. Goes on when
 * the daemon is restarted meanwhile. Reports a failure; RUMOR_TIMEOUT if the conditions
 * are not true in time, RUMOR_UNREACHABLE if no daemon runs in the end. `ret_answer`
 * may be NULL; otherwise it is a new reference. */
enum rumor_result wait_for(
	struct invocation *invocation, json_t *params, json_t **ret_answer);

/* Calls wait_for() until the node is synced, for up to --timeout. */
enum rumor_result wait_for_sync(struct invocation *invocation);
