/* SPDX-License-Identifier: MIT */
#include "http/channel.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "client/rumor.h"

struct call {
	LIST_ENTRY(call) entry;
	struct channel *channel;
	uint64_t id;
	rumor_response_handler handler;
	rumor_notification_handler notification_handler;
	void *context;
};

struct channel {
	struct event_base *base;
	const char *path;
	channel_loss_handler on_loss;
	void *context;

	struct event *ready; /* NULL while closed */
	struct rumor *rumor;
	char *failure; /* for the loss handler, which is about to run */
	LIST_HEAD(, call) calls;
};

/* Returns a new text. The daemon advises a denied user to use sudo or to join a group,
 * but an HTTP client can do neither: it is this program's user who is denied. */
static char *
reword_denial(const char *text)
{
	static const char group_advice[] = "use sudo, or join the group";
	const char *advice = strstr(text, group_advice);

	if (advice != NULL)
		return mem_format("%.*sadd this server's user to the group%s",
			(int)(advice - text), text, advice + strlen(group_advice));
	advice = strstr(text, "; otherwise use sudo");
	return advice != NULL ? mem_format("%.*s", (int)(advice - text), text)
			      : mem_copy_string(text);
}

char *
channel_describe_error(const struct rumor *rumor)
{
	if (strcmp(rumor_error_reason(rumor), "unreachable") != 0)
		return reword_denial(rumor_error_text(rumor));
	return mem_format(
		"%s; check that rumord is running, and that --socket names its socket",
		rumor_error_text(rumor));
}

/* `reason` is NULL if the library's own text names the socket. */
static void
fail_later(struct channel *channel, const char *reason)
{
	if (channel->failure != NULL)
		return;
	channel->failure = reason == NULL ? channel_describe_error(channel->rumor)
					  : mem_format("cannot reach rumord at %s: %s",
						    channel->path, reason);
	event_active(channel->ready, EV_READ, 0);
}

static void
on_ready(evutil_socket_t fd, short what, void *context)
{
	struct channel *channel = context;
	struct rumor *rumor = channel->rumor;
	char *why = channel->failure;

	(void)fd;
	(void)what;
	if (why == NULL) {
		/* A handler may close the connection. */
		if (rumor_process(rumor) != RUMOR_OK && channel->rumor == rumor)
			fail_later(channel, NULL);
		return;
	}
	channel->failure = NULL;
	channel_close(channel);
	if (channel->on_loss != NULL)
		channel->on_loss(channel->context, why);
	free(why);
}

static void
deliver(const struct call *call, struct rumor_response response)
{
	char *denial = NULL;

	if (response.result == RUMOR_DENIED)
		response.error_text = denial = reword_denial(response.error_text);
	call->handler(call->context, &response);
	free(denial);
}

static void
on_response(void *context, const struct rumor_response *response)
{
	struct call *call = context;

	LIST_REMOVE(call, entry);
	if (response->result == RUMOR_OK || response->error != NULL) {
		if (call->handler != NULL)
			deliver(call, *response);
	} else if (strcmp(response->error_reason, "unreachable") == 0) {
		fail_later(call->channel, NULL);
	} else {
		fail_later(call->channel, response->result == RUMOR_TIMEOUT
						  ? "no response"
						  : response->error_text);
	}
	free(call);
}

static void
on_notification(void *context, const char *method, const json_t *params)
{
	const struct call *call = context;

	if (call->notification_handler != NULL)
		call->notification_handler(call->context, method, params);
}

static void
open_connection(struct channel *channel)
{
	if (rumor_open_async(channel->path, 0, &channel->rumor) == RUMOR_OK) {
		channel->ready = event_new(channel->base, rumor_fd(channel->rumor),
			EV_READ | EV_PERSIST, on_ready, channel);
		event_add(channel->ready, NULL);
	} else {
		const char *reason = strerror(errno);

		channel->ready = event_new(channel->base, -1, 0, on_ready, channel);
		fail_later(channel, reason);
	}
}

uint64_t
channel_call(struct channel *channel, struct rumor_request request)
{
	struct call *call = mem_new(sizeof(*call));

	*call = (struct call){
		.channel = channel,
		.handler = request.handler,
		.notification_handler = request.notification_handler,
		.context = request.context,
	};
	LIST_INSERT_HEAD(&channel->calls, call, entry);
	request.handler = on_response;
	request.notification_handler = on_notification;
	request.context = call;
	if (!channel_is_open(channel))
		open_connection(channel);
	if (channel->failure == NULL &&
		rumor_call_async(channel->rumor, &request, &call->id) != RUMOR_OK)
		fail_later(channel, rumor_error_text(channel->rumor));
	json_decref(request.params);
	return call->id;
}

void
channel_cancel(struct channel *channel, uint64_t id)
{
	struct call *call = LIST_FIRST(&channel->calls);

	while (call != NULL && call->id != id)
		call = LIST_NEXT(call, entry);
	if (call == NULL || channel->rumor == NULL)
		return;
	rumor_cancel(channel->rumor, id);
	LIST_REMOVE(call, entry);
	free(call);
}

void
channel_close(struct channel *channel)
{
	if (!channel_is_open(channel))
		return;
	event_free(channel->ready);
	rumor_close(channel->rumor);
	free(channel->failure);
	channel->ready = NULL;
	channel->rumor = NULL;
	channel->failure = NULL;
	for (struct call *call = LIST_FIRST(&channel->calls), *next; call != NULL;
		call = next) {
		next = LIST_NEXT(call, entry);
		free(call);
	}
	LIST_INIT(&channel->calls);
}

bool
channel_is_open(const struct channel *channel)
{
	return channel->ready != NULL;
}

struct channel *
channel_new(struct event_base *base, const char *path, channel_loss_handler on_loss,
	void *context)
{
	struct channel *channel = mem_new(sizeof(*channel));

	*channel = (struct channel){
		.base = base, .path = path, .on_loss = on_loss, .context = context};
	LIST_INIT(&channel->calls);
	return channel;
}

void
channel_free(struct channel *channel)
{
	channel_close(channel);
	free(channel);
}
