/* SPDX-License-Identifier: MIT */
#include "web/services.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "format/member_states.h"
#include "http/channel.h"
#include "os/clock.h"
#include "service/format/registry.h"
#include "web/pages.h"
#include "web/service_table.h"

/* Changes are collected for this long, and longer if more than this many bytes of the
 * table would otherwise be summarized in a second. */
#define COLLECT_US (100 * MS_US)
#define TABLE_RATE UINT64_C(400000)

struct services {
	struct pages *pages;
	struct event *collect; /* pending while changes are collected */

	struct channel *channel; /* NULL while stopped */
	uint64_t watch_id;
	bool is_listed; /* the initial listing of the watch is complete */
	struct service_table table;
	json_t *member_states;
	uint64_t next_us; /* the earliest time for another event */
};

static void
publish(struct services *services, const char *refusal)
{
	json_t *data = service_table_summary(&services->table, services->member_states);

	if (refusal != NULL)
		json_object_set_new(data, "refused", json_string(refusal));
	pages_publish(services->pages, TOPIC_SERVICES, data);
	services->next_us = clock_us(CLOCK_MONOTONIC) +
			    (services->table.size + services->table.other_size) *
				    SECOND_US / TABLE_RATE;
}

static void
schedule(struct services *services)
{
	uint64_t now_us = clock_us(CLOCK_MONOTONIC);
	struct timeval time = timeval_of(services->next_us > now_us + COLLECT_US
						 ? services->next_us - now_us
						 : COLLECT_US);

	if (!event_pending(services->collect, EV_TIMEOUT, NULL))
		event_add(services->collect, &time);
}

static void
on_change(void *context, const char *method, const json_t *params)
{
	struct services *services = context;

	if (strcmp(method, "watch.ready") == 0) {
		services->is_listed = true;
		publish(services, NULL);
	} else if (service_table_apply(&services->table, params) &&
		   services->is_listed) {
		schedule(services);
	}
}

static void
on_refusal(void *context, const struct rumor_response *response)
{
	publish(context, response->error_text);
}

void
services_start(struct services *services, struct channel *channel)
{
	struct rumor_request request = {
		.method = "kv.watch",
		.params = json_pack("{ss}", "prefix", SERVICE_ROOT),
		.handler = on_refusal,
		.notification_handler = on_change,
		.context = services,
	};

	service_table_init(&services->table, services->pages->has_values);
	services->is_listed = false;
	services->channel = channel;
	services->watch_id = channel_call(channel, request);
}

void
services_set_members(struct services *services, const json_t *members)
{
	json_t *states = json_object();

	member_states_add(states, members);
	if (services->channel != NULL && services->is_listed &&
		!json_equal(states, services->member_states))
		schedule(services);
	json_decref(services->member_states);
	services->member_states = states;
}

static void
on_collected(evutil_socket_t fd, short what, void *context)
{
	struct services *services = context;

	(void)fd;
	(void)what;
	if (!services->table.is_truncated) {
		publish(services, NULL);
		return;
	}
	/* Omitted instances may fit now, and only a new listing has them. */
	channel_cancel(services->channel, services->watch_id);
	service_table_fini(&services->table);
	services_start(services, services->channel);
}

void
services_stop(struct services *services)
{
	if (services->channel == NULL)
		return;
	event_del(services->collect);
	service_table_fini(&services->table);
	pages_forget(services->pages, TOPIC_SERVICES);
	services->channel = NULL;
}

struct services *
services_new(struct event_base *base, struct pages *pages)
{
	struct services *services = mem_new(sizeof(*services));

	services->pages = pages;
	services->collect = event_new(base, -1, 0, on_collected, services);
	return services;
}

void
services_free(struct services *services)
{
	services_stop(services);
	event_free(services->collect);
	json_decref(services->member_states);
	free(services);
}
