/* SPDX-License-Identifier: MIT */
#include "web/reach.h"

#include <stdlib.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "http/channel.h"
#include "os/clock.h"
#include "web/pages.h"

#define PAUSE_US (1 * SECOND_US)

static void
on_response(void *context, const struct rumor_response *response)
{
	struct reach *reach = context;

	channel_close(reach->channel);
	/* The key may be gone by now. */
	if (response->result == RUMOR_OK)
		pages_publish(
			reach->pages, TOPIC_REACH, json_deep_copy(response->object));
}

static void
go_on(struct reach *reach)
{
	struct timeval pause = timeval_of(PAUSE_US);

	if (reach->key == NULL || event_pending(reach->pause, EV_TIMEOUT, NULL))
		return;
	event_add(reach->pause, &pause);
	if (channel_is_open(reach->channel) || reach->pages->count == 0)
		return;
	channel_call(
		reach->channel, (struct rumor_request){.method = "kv.reach",
					.params = json_pack("{ss}", "key", reach->key),
					.handler = on_response,
					.context = reach});
	free(reach->key);
	reach->key = NULL;
}

static void
on_pause(evutil_socket_t fd, short what, void *context)
{
	(void)fd;
	(void)what;
	go_on(context);
}

void
reach_note(struct reach *reach, const char *key)
{
	free(reach->key);
	reach->key = mem_copy_string(key);
	go_on(reach);
}

void
reach_init(struct reach *reach, struct event_base *base, const char *socket_path,
	struct pages *pages)
{
	*reach = (struct reach){.pages = pages};
	reach->channel = channel_new(base, socket_path, NULL, NULL);
	reach->pause = event_new(base, -1, 0, on_pause, reach);
}

void
reach_fini(struct reach *reach)
{
	channel_free(reach->channel);
	event_free(reach->pause);
	free(reach->key);
}
