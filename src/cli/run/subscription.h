/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "client/rumor.h"

/*
 * The watch of a command that runs until it is ended. It waits for the node without a
 * time limit, in the event loop of the command, and says why on standard error.
 */
struct subscription {
	/* To be set before the start. */
	bool needs_sync; /* data that may be stale does not do, even after --timeout */
	bool never_withholds; /* deletions are reported even if the state was lost */

	struct invocation *invocation;
	unsigned id;               /* of the watch; set before its handler is called */
	uint64_t waiting_since_ms; /* 0 unless the daemon is there, but not synced */
	bool has_explained;        /* this wait */
	bool has_been_ready;
	bool is_refused; /* since it was last ready */
	bool is_withholding;
};

/* Begins the watch on the connection of the invocation. RUMOR_READY may come later.
 * Reports a failure. */
enum rumor_result subscription_start(struct subscription *subscription,
	struct invocation *invocation, const struct rumor_watch *watch);

/* To be called after each rumor_process(). Reports what the watch is waiting for, once.
 * Reports and returns an error if the daemon has refused the first listing. A later
 * refusal is reported and retried. */
enum rumor_result subscription_check(struct subscription *subscription);

/* Runs a loop that catches no signals until the first listing is complete, or until
 * `until_ms` unless that is 0. Reports a failure. */
enum rumor_result subscription_await(
	struct subscription *subscription, struct loop *loop, uint64_t until_ms);

/* Whether the daemon is there, but the watch waits for it. A program that reads from it
 * now might find nothing. */
bool subscription_awaits_sync(const struct subscription *subscription);

/* Returns the number of keys or members whose deletion is withheld. */
size_t subscription_withheld_count(const struct subscription *subscription);

/* Returns the name that the node had when the watch last began. */
const char *subscription_node_name(const struct subscription *subscription);
