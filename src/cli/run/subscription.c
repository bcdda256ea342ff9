/* SPDX-License-Identifier: MIT */
#include "cli/run/subscription.h"

#include <jansson.h>
#include <string.h>

#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/call.h"
#include "client/session.h"
#include "client/watch.h"

/* Most syncs take less. Signals that are caught wait for this time. */
#define BLOCK_MS 1000

/* A wait that is part of a normal start is not reported. An initialized node that
 * reaches nobody takes 5 s. */
#define UNINITIALIZED_SILENCE_MS 2000
#define UNSYNCED_SILENCE_MS 10000

/* `watch "a*"` would wait for ever without a word. */
static void
note_patterns(const struct rumor_watch *watch)
{
	for (size_t i = 0; i < watch->prefix_count; i++) {
		const char *prefix = watch->prefixes[i];
		size_t len = strlen(prefix);

		if (len > 0 && prefix[len - 1] == '*') {
			report(RUMOR_OK, "%s is a prefix, not a pattern; omit the *",
				prefix);
		}
	}
}

enum rumor_result
subscription_start(struct subscription *subscription, struct invocation *invocation,
	const struct rumor_watch *watch)
{
	unsigned timeout_ms = invocation->timeout_ms;
	uint64_t until_ms = loop_now() + timeout_ms;
	enum rumor_result result;

	note_patterns(watch);
	subscription->invocation = invocation;
	subscription->waiting_since_ms = loop_now();
	/* The daemon may be stopped before it has all keys, and started again. */
	do
		result = watch_start(invocation->rumor, watch,
			timeout_ms < BLOCK_MS ? timeout_ms : BLOCK_MS,
			subscription->needs_sync ? 0 : timeout_ms, &subscription->id);
	while (result == RUMOR_UNREACHABLE && daemon_pause(until_ms));
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	watch_find(invocation->rumor, subscription->id)->never_withholds =
		subscription->never_withholds;
	return subscription_check(subscription);
}

bool
subscription_awaits_sync(const struct subscription *subscription)
{
	const struct rumor *rumor = subscription->invocation->rumor;

	return rumor->fd >= 0 &&
	       rumor_watch_status(rumor, subscription->id) == RUMOR_WATCH_WAITING;
}

size_t
subscription_withheld_count(const struct subscription *subscription)
{
	return json_object_size(
		watch_find(subscription->invocation->rumor, subscription->id)
			->withheld);
}

const char *
subscription_node_name(const struct subscription *subscription)
{
	return watch_find(subscription->invocation->rumor, subscription->id)->node.name;
}

static void
explain_wait(struct subscription *subscription, const struct node_state *node)
{
	uint64_t silence_ms =
		node->is_initialized ? UNSYNCED_SILENCE_MS : UNINITIALIZED_SILENCE_MS;

	if (node->reason[0] == '\0') {
		subscription->waiting_since_ms = 0;
	} else if (subscription->waiting_since_ms == 0) {
		subscription->waiting_since_ms = loop_now();
	} else if (!subscription->has_explained &&
		   loop_now() - subscription->waiting_since_ms >= silence_ms) {
		report(RUMOR_OK, "waiting until this node is %s: %s",
			node->is_initialized ? "synced" : "initialized", node->reason);
		subscription->has_explained = true;
	}
}

enum rumor_result
subscription_check(struct subscription *subscription)
{
	struct rumor *rumor = subscription->invocation->rumor;
	enum rumor_watch_state state = rumor_watch_status(rumor, subscription->id);
	json_t *unused;

	if (state == RUMOR_WATCH_WAITING) {
		if (rumor->refusal != NULL && !subscription->has_been_ready) {
			return report_failure(subscription->invocation,
				answer_read(rumor, rumor->refusal, &unused), NULL);
		}
		if (rumor->refusal != NULL && !subscription->is_refused) {
			subscription->is_refused = true;
			report_failure(subscription->invocation,
				answer_read(rumor, rumor->refusal, &unused),
				"no changes arrive; retrying");
		}
		explain_wait(subscription, &rumor->node);
		return RUMOR_OK;
	}
	if (subscription->is_refused)
		report(RUMOR_OK, "changes arrive again");
	subscription->is_refused = false;
	if (state == RUMOR_WATCH_HOLDING && !subscription->is_withholding) {
		report(RUMOR_OK,
			"this node has a new state that lacks earlier entries (%zu); "
			"they are not reported as gone until it has synced from a "
			"peer. If this is a new cluster, restart this command",
			subscription_withheld_count(subscription));
	}
	subscription->is_withholding = state == RUMOR_WATCH_HOLDING;
	subscription->waiting_since_ms = 0;
	subscription->has_explained = false;
	subscription->has_been_ready = true;
	return RUMOR_OK;
}

enum rumor_result
subscription_await(
	struct subscription *subscription, struct loop *loop, uint64_t until_ms)
{
	const char *reason = subscription->invocation->rumor->node.reason;
	enum rumor_result result = RUMOR_OK;

	while (result == RUMOR_OK && !subscription->has_been_ready) {
		if (loop_next_until(loop, until_ms) == EVENT_TIME) {
			return report(RUMOR_TIMEOUT,
				"timed out waiting for this node to sync: %s",
				reason[0] != '\0' ? reason : "no response from rumord");
		}
		result = subscription_check(subscription);
	}
	return result;
}
