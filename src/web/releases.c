/* SPDX-License-Identifier: MIT */
#include "web/releases.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "http/channel.h"
#include "os/clock.h"
#include "web/pages.h"
#include "web/release_table.h"

/* Changes are collected for this long, and longer if the events would otherwise exceed
 * this many bytes a second. */
#define COLLECT_US (100 * MS_US)
#define EVENT_RATE UINT64_C(250000)

static_assert(RELEASE_COUNT_MAX + RELEASE_FOLLOWER_KEY_COUNT_MAX +
			      RELEASE_PUSHER_COUNT_MAX + RELEASE_BUNDLE_COUNT_MAX <
		      RUMOR_ASYNC_COUNT_MAX,
	"all values are requested at once");

struct releases {
	struct pages *pages;
	struct event *collect; /* pending while changes are collected */

	struct channel *channel; /* NULL while stopped */
	struct release_table table;
	json_t *unread;   /* the set of keys whose values have changed */
	bool has_changed; /* since the last barrier */
	bool is_waiting;  /* for a barrier */
	char *refusal;    /* the first error of the daemon, or NULL */
};

static void
schedule(struct releases *releases)
{
	size_t size = pages_retained_size(releases->pages, TOPIC_RELEASES);
	struct timeval time = timeval_of(COLLECT_US + size * SECOND_US / EVENT_RATE);

	if (releases->has_changed && !releases->is_waiting &&
		!event_pending(releases->collect, EV_TIMEOUT, NULL))
		event_add(releases->collect, &time);
}

static void
publish(struct releases *releases)
{
	json_t *data = json_pack("{so sb ss*}", "items",
		release_table_summary(&releases->table), "truncated",
		releases->table.is_truncated, "refused", releases->refusal);

	pages_publish(releases->pages, TOPIC_RELEASES, data);
}

static void
on_change(void *context, const char *method, const json_t *params)
{
	struct releases *releases = context;
	const char *key = json_string_value(json_object_get(params, "key"));
	bool was_truncated = releases->table.is_truncated;

	(void)method;
	if (key == NULL)
		return;
	if (!release_item_exists(params)) {
		json_object_del(releases->unread, key);
		if (release_table_remove(&releases->table, key))
			releases->has_changed = true;
	} else if (release_table_add(&releases->table, key)) {
		if (releases->pages->has_values)
			json_object_set_new(releases->unread, key, json_true());
		releases->has_changed = true;
	} else if (releases->table.is_truncated != was_truncated) {
		releases->has_changed = true;
	}
	schedule(releases);
}

static void
note_refusal(void *context, const struct rumor_response *response)
{
	struct releases *releases = context;

	if (response->result != RUMOR_OK && releases->refusal == NULL)
		releases->refusal = mem_copy_string(response->error_text);
}

static void
on_value(void *context, const struct rumor_response *response)
{
	struct releases *releases = context;

	note_refusal(releases, response);
	release_table_take(&releases->table, response->object);
}

/* The handler runs after the responses to all earlier requests. */
static void
ask_barrier(struct releases *releases, rumor_response_handler handler)
{
	releases->is_waiting = true;
	channel_call(releases->channel, (struct rumor_request){.method = "server.info",
						.handler = handler,
						.context = releases});
}

static void
on_values_read(void *context, const struct rumor_response *response)
{
	struct releases *releases = context;

	(void)response;
	releases->is_waiting = false;
	publish(releases);
	schedule(releases);
}

static void
on_collected(evutil_socket_t fd, short what, void *context)
{
	struct releases *releases = context;
	const char *key;
	json_t *value;

	(void)fd;
	(void)what;
	json_object_foreach(releases->unread, key, value)
	{
		channel_call(
			releases->channel, (struct rumor_request){.method = "kv.list",
						   .params = release_table_query(key),
						   .handler = on_value,
						   .context = releases});
	}
	json_object_clear(releases->unread);
	releases->has_changed = false;
	ask_barrier(releases, on_values_read);
}

static void
on_listed(void *context, const struct rumor_response *response)
{
	(void)response;
	on_collected(-1, 0, context);
}

static void
watch(struct releases *releases, const char *prefix)
{
	/* The report of a host that is off still says which files it has. */
	json_t *params = json_pack("{ss sb sb}", "prefix", prefix, "keys_only", 1,
		"all", prefix[0] == '@');

	channel_call(releases->channel, (struct rumor_request){.method = "kv.watch",
						.params = params,
						.handler = note_refusal,
						.notification_handler = on_change,
						.context = releases});
}

void
releases_start(struct releases *releases, struct channel *channel)
{
	releases->channel = channel;
	release_table_init(&releases->table);
	releases->unread = json_object();
	watch(releases, "release/");
	watch(releases, "following/");
	watch(releases, "@");
	ask_barrier(releases, on_listed);
}

void
releases_stop(struct releases *releases)
{
	if (releases->channel == NULL)
		return;
	event_del(releases->collect);
	release_table_fini(&releases->table);
	json_decref(releases->unread);
	free(releases->refusal);
	pages_forget(releases->pages, TOPIC_RELEASES);
	releases->channel = NULL;
	releases->refusal = NULL;
}

struct releases *
releases_new(struct event_base *base, struct pages *pages)
{
	struct releases *releases = mem_new(sizeof(*releases));

	releases->pages = pages;
	releases->collect = event_new(base, -1, 0, on_collected, releases);
	return releases;
}

void
releases_free(struct releases *releases)
{
	releases_stop(releases);
	event_free(releases->collect);
	free(releases);
}
