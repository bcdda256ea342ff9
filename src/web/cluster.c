/* SPDX-License-Identifier: MIT */
#include "web/cluster.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "format/field.h"
#include "http/channel.h"
#include "http/internal_key.h"
#include "os/clock.h"
#include "web/pages.h"
#include "web/reach.h"
#include "web/releases.h"
#include "web/services.h"

/* How often the state is asked for, and how soon it is tried again without a daemon. */
#define STATE_US (2 * SECOND_US)
#define AGAIN_US (500 * MS_US)

/* A daemon that was there is only said to be gone after this time: a reload takes less.
 */
#define GONE_US (2 * SECOND_US)

/* Members are also asked for when one has changed, together with others that change at
 * the same time. The answers have no more than this many bytes in a second: lists of
 * thousands of members would keep the daemon from its work. */
#define MEMBERS_SOON_US (50 * MS_US)
#define MEMBERS_RATE UINT64_C(1000000)

/* How many changes are told in a second, of internal keys and of others each. */
#define CHANGE_RATE_MAX 20

struct cluster {
	struct pages pages;
	char *socket_path;
	struct channel *channel; /* closed while there is no page or no daemon */
	struct event *state;     /* asks for the state, and connects before that */
	struct event *members;   /* asks for the members alone */
	uint64_t members_us;     /* when they were asked for last */
	uint64_t heard_us;       /* when the daemon said anything last, 0 = never */

	struct reach reach;
	struct releases *releases;
	struct services *services;
	bool has_listings; /* those two are started */

	/* The changes in this second. */
	struct event *second;
	size_t change_count;
	size_t internal_change_count;
};

static void
await(struct event *event, uint64_t us)
{
	struct timeval time = timeval_of(us);

	event_add(event, &time);
}

/* --- telling --- */

static void
tell_down(struct cluster *cluster, const char *why)
{
	pages_publish(&cluster->pages, TOPIC_STATUS, json_pack("{ss}", "down", why));
}

static void
tell_change(struct cluster *cluster, json_t *change, bool is_internal)
{
	if (is_internal)
		json_object_set_new(change, "internal", json_true());
	pages_publish(&cluster->pages, TOPIC_CHANGE, change);
}

static void
tell_skipped(struct cluster *cluster, size_t count, bool is_internal)
{
	if (count > CHANGE_RATE_MAX)
		tell_change(cluster,
			json_pack("{sI}", "skipped",
				(json_int_t)(count - CHANGE_RATE_MAX)),
			is_internal);
}

/* The second is over: tells how many changes it had beyond those that were told. */
static void
on_second(evutil_socket_t fd, short what, void *context)
{
	struct cluster *cluster = context;

	(void)fd;
	(void)what;
	tell_skipped(cluster, cluster->change_count, false);
	tell_skipped(cluster, cluster->internal_change_count, true);
	cluster->change_count = 0;
	cluster->internal_change_count = 0;
}

/* --- what the daemon says --- */

/* Notes that the daemon has sent something. */
static struct cluster *
hear(void *context)
{
	struct cluster *cluster = context;

	cluster->heard_us = clock_us(CLOCK_MONOTONIC);
	return cluster;
}

static void
take_change(void *context, const char *method, const json_t *params)
{
	struct cluster *cluster = hear(context);
	bool is_gone = json_is_true(json_object_get(params, "gone"));
	bool is_internal = key_is_internal(field_text(params, "key"));
	size_t *count =
		is_internal ? &cluster->internal_change_count : &cluster->change_count;

	if (strcmp(method, "watch.ready") == 0)
		pages_publish(&cluster->pages, TOPIC_RESET, json_object());
	if (strcmp(method, "kv.changed") != 0)
		return;
	if (!is_gone)
		reach_note(&cluster->reach,
			json_string_value(json_object_get(params, "key")));
	if (cluster->change_count + cluster->internal_change_count == 0)
		await(cluster->second, SECOND_US);
	if (++*count > CHANGE_RATE_MAX)
		return;
	tell_change(cluster,
		json_pack("{sO* sO* sb sI}", "key", json_object_get(params, "key"),
			"version", json_object_get(params, "version"), "gone", is_gone,
			"at_ms", (json_int_t)(clock_us(CLOCK_REALTIME) / MS_US)),
		is_internal);
}

/* Has the members asked for as soon as their size allows. */
static void
want_members(struct cluster *cluster)
{
	size_t size = pages_retained_size(&cluster->pages, TOPIC_MEMBERS);
	uint64_t now_us = clock_us(CLOCK_MONOTONIC);
	uint64_t next_us = cluster->members_us + size * SECOND_US / MEMBERS_RATE;

	if (next_us < now_us + MEMBERS_SOON_US)
		next_us = now_us + MEMBERS_SOON_US;
	if (!event_pending(cluster->members, EV_TIMEOUT, NULL))
		await(cluster->members, next_us - now_us);
}

static void
take_member_change(void *context, const char *method, const json_t *params)
{
	(void)method;
	(void)params;
	want_members(hear(context));
}

static void
take_refusal(void *context, const struct rumor_response *response)
{
	struct pages *pages = &hear(context)->pages;

	pages_publish(pages, TOPIC_RESET, json_object());
	pages_publish(pages, TOPIC_REFUSAL,
		json_pack("{ss}", "refused", response->error_text));
}

static void
take_status(void *context, const struct rumor_response *response)
{
	struct cluster *cluster = hear(context);

	if (response->result == RUMOR_OK)
		pages_publish(&cluster->pages, TOPIC_STATUS,
			json_deep_copy(response->object));
	else
		tell_down(cluster, response->error_text);
	/* Until then these watches would wait, and hold up the status behind them. */
	if (field_is_true(response->object, "synced") && !cluster->has_listings) {
		cluster->has_listings = true;
		releases_start(cluster->releases, cluster->channel);
		services_start(cluster->services, cluster->channel);
	}
}

static void
take_members(void *context, const struct rumor_response *response)
{
	struct cluster *cluster = hear(context);
	json_t *members = json_object_get(response->object, "items");

	if (response->result != RUMOR_OK)
		return;
	services_set_members(cluster->services, members);
	pages_publish(&cluster->pages, TOPIC_MEMBERS, json_incref(members));
}

static void
stop_watching(struct cluster *cluster)
{
	channel_close(cluster->channel);
	releases_stop(cluster->releases);
	services_stop(cluster->services);
	pages_forget(&cluster->pages, TOPIC_REFUSAL);
	cluster->has_listings = false;
	event_del(cluster->members);
}

static void
lose(void *context, const char *why)
{
	struct cluster *cluster = context;

	stop_watching(cluster);
	if (clock_us(CLOCK_MONOTONIC) > cluster->heard_us + GONE_US)
		tell_down(cluster, why);
	await(cluster->state, AGAIN_US);
}

/* --- asking --- */

static void
on_members(evutil_socket_t fd, short what, void *context)
{
	struct cluster *cluster = context;

	(void)fd;
	(void)what;
	cluster->members_us = clock_us(CLOCK_MONOTONIC);
	channel_call(cluster->channel, (struct rumor_request){.method = "member.list",
					       .handler = take_members,
					       .context = cluster});
}

static void
start_watching(struct cluster *cluster)
{
	channel_call(
		cluster->channel, (struct rumor_request){.method = "member.watch",
					  .notification_handler = take_member_change,
					  .context = cluster});
	channel_call(cluster->channel,
		(struct rumor_request){.method = "kv.watch",
			.params =
				json_pack("{sb sb}", "keys_only", 1, "changes_only", 1),
			.handler = take_refusal,
			.notification_handler = take_change,
			.context = cluster});
}

static void
on_state(evutil_socket_t fd, short what, void *context)
{
	struct cluster *cluster = context;

	(void)fd;
	(void)what;
	if (cluster->pages.count == 0) {
		stop_watching(cluster);
		return;
	}
	if (!channel_is_open(cluster->channel))
		start_watching(cluster);
	channel_call(
		cluster->channel, (struct rumor_request){.method = "cluster.status",
					  .handler = take_status,
					  .context = cluster});
	want_members(cluster);
	await(cluster->state, STATE_US);
}

/* --- pages --- */

bool
cluster_is_full(const struct cluster *cluster)
{
	return cluster->pages.count >= PAGES_MAX;
}

void
cluster_show(struct cluster *cluster, struct evhttp_request *request)
{
	pages_open(&cluster->pages, request);
	event_active(cluster->state, EV_TIMEOUT, 0);
}

static json_t *
describe(bool has_values)
{
	char host[256] = "";

	gethostname(host, sizeof(host) - 1);
	return json_pack("{ss sb ss}", "version", PACKAGE_VERSION, "values", has_values,
		"host", host);
}

struct cluster *
cluster_new(struct event_base *base, const char *socket_path, bool has_values)
{
	struct cluster *cluster = mem_new(sizeof(*cluster));

	cluster->socket_path = mem_copy_string(socket_path);
	cluster->channel = channel_new(base, cluster->socket_path, lose, cluster);
	pages_init(&cluster->pages, base);
	cluster->pages.has_values = has_values;
	pages_publish(&cluster->pages, TOPIC_SETUP, describe(has_values));
	reach_init(&cluster->reach, base, cluster->socket_path, &cluster->pages);
	cluster->releases = releases_new(base, &cluster->pages);
	cluster->services = services_new(base, &cluster->pages);
	cluster->state = event_new(base, -1, 0, on_state, cluster);
	cluster->members = event_new(base, -1, 0, on_members, cluster);
	cluster->second = event_new(base, -1, 0, on_second, cluster);
	return cluster;
}

void
cluster_free(struct cluster *cluster)
{
	releases_free(cluster->releases);
	services_free(cluster->services);
	channel_free(cluster->channel);
	reach_fini(&cluster->reach);
	pages_fini(&cluster->pages);
	event_free(cluster->state);
	event_free(cluster->members);
	event_free(cluster->second);
	free(cluster->socket_path);
	free(cluster);
}
