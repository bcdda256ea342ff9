/* SPDX-License-Identifier: MIT */
#include "consul/subscription.h"

#include <assert.h>
#include <stdlib.h>

#include <event2/event.h>

#include "base/mem.h"
#include "http/channel.h"

static bool
has_state(const struct subscription *subscription, enum rumor_watch_state state)
{
	for (size_t i = 0; i < subscription->watch_count; i++)
		if (rumor_watch_status(
			    subscription->rumor, subscription->watch_ids[i]) == state)
			return true;
	return false;
}

static struct rumor_watch_info
describe(const struct subscription *subscription)
{
	return rumor_watch_describe(subscription->rumor, subscription->watch_ids[0]);
}

bool
subscription_is_listed(const struct subscription *subscription)
{
	return !has_state(subscription, RUMOR_WATCH_WAITING);
}

const char *
subscription_problem(const struct subscription *subscription)
{
	if (subscription_is_listed(subscription))
		return has_state(subscription, RUMOR_WATCH_HOLDING)
			       ? "rumord has lost its state; the former one is served "
				 "until it has synced from a peer, or rumor-consul is "
				 "restarted"
			       : NULL;

	struct rumor_watch_info info = describe(subscription);

	if (!subscription->is_denied && info.is_connected &&
		info.wait_reason[0] != '\0')
		return info.wait_reason;
	return subscription->error != NULL ? subscription->error
					   : "rumord has yet to send its listing";
}

/* An error stays while a watch waits, since librumor forgets it at each retry. */
static void
on_readable(evutil_socket_t fd, short what, void *context)
{
	struct subscription *subscription = context;
	enum rumor_result result = rumor_process(subscription->rumor);

	(void)fd;
	(void)what;
	if (result == RUMOR_OK && !subscription_is_listed(subscription))
		return;
	free(subscription->error);
	subscription->error =
		result != RUMOR_OK ? channel_describe_error(subscription->rumor) : NULL;
	subscription->is_denied = result == RUMOR_DENIED &&
				  describe(subscription).is_connected &&
				  !subscription_is_listed(subscription);
	if (subscription->is_denied)
		subscription->on_denial(subscription->context);
}

void
subscription_watch(struct subscription *subscription, const char *prefix,
	rumor_change_handler handler)
{
	const struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = prefix != NULL ? 1 : 0,
		.members = prefix == NULL,
		.handler = handler,
		.context = subscription->context,
	};

	assert(subscription->watch_count < SUBSCRIPTION_WATCH_COUNT_MAX);
	if (rumor_watch_async(subscription->rumor, &watch,
		    &subscription->watch_ids[subscription->watch_count++]) != RUMOR_OK)
		mem_fail();
}

void
subscription_init(struct subscription *subscription, struct event_base *base,
	const char *socket_path, void (*on_denial)(void *context), void *context)
{
	*subscription =
		(struct subscription){.on_denial = on_denial, .context = context};
	if (rumor_open_async(socket_path, 0, &subscription->rumor) != RUMOR_OK)
		mem_fail();
	subscription->readable = event_new(base, rumor_fd(subscription->rumor),
		EV_READ | EV_PERSIST, on_readable, subscription);
	event_add(subscription->readable, NULL);
}

void
subscription_fini(struct subscription *subscription)
{
	event_free(subscription->readable);
	rumor_close(subscription->rumor);
	free(subscription->error);
}
