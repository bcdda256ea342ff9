/* SPDX-License-Identifier: MIT */
#include "web/releases.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "os/clock.h"
#include "web/link.h"
#include "web/pages.h"
#include "web/release_table.h"

/* Changes are collected for this long, and longer if the events would otherwise exceed
 * this many bytes a second. */
#define COLLECT_US (100 * MS_US)
#define EVENT_RATE UINT64_C(250000)

enum request {
	CONTROL_WATCH = RELEASES_REQUEST_FIRST,
	PRESENCE_WATCH,
	REPORT_WATCH,
	VALUE,
	BARRIER /* its response follows those of all earlier requests */
};

struct releases {
	struct pages *pages;
	bool has_values;
	struct event *collect; /* pending while changes are collected */

	struct link *link; /* NULL while stopped */
	struct release_table table;
	json_t *unread;   /* the set of keys whose values have changed */
	bool has_changed; /* since the last barrier */
	bool is_waiting;  /* for a barrier */
	char *refusal;    /* the first error of the daemon, or NULL */
	char *text;       /* of the latest event, or NULL */
};

static void
schedule(struct releases *releases)
{
	size_t size = releases->text != NULL ? strlen(releases->text) : 0;
	struct timeval time = timeval_of(COLLECT_US + size * SECOND_US / EVENT_RATE);

	if (releases->has_changed && !releases->is_waiting &&
		!event_pending(releases->collect, EV_TIMEOUT, NULL))
		event_add(releases->collect, &time);
}

static void
ask_barrier(struct releases *releases)
{
	releases->is_waiting = true;
	link_ask(releases->link, BARRIER, "server.info", NULL);
}

/* Unlike kv.get, kv.list can truncate a value. A key is the first with its prefix. */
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
		link_ask(releases->link, VALUE, "kv.list",
			json_pack("{ss si si sb}", "prefix", key, "limit", 1,
				"value_max", RELEASE_VALUE_SIZE_MAX, "all", 1));
	}
	json_object_clear(releases->unread);
	releases->has_changed = false;
	ask_barrier(releases);
}

/* The event is not repeated, so a slow page must not miss it. */
static void
publish(struct releases *releases)
{
	json_t *data = json_pack("{so sb ss*}", "items",
		release_table_summary(&releases->table), "truncated",
		releases->table.is_truncated, "refused", releases->refusal);
	char *text = event_data(data);

	json_decref(data);
	if (releases->text == NULL || strcmp(releases->text, text) != 0)
		pages_tell(releases->pages, EVENT_NEWS, "releases", text);
	free(releases->text);
	releases->text = text;
}

/* A permanent key in the place of a presence key proves nothing. */
static bool
is_gone(const json_t *params)
{
	return json_is_true(json_object_get(params, "gone")) ||
	       (json_integer_value(json_object_get(params, "id")) == PRESENCE_WATCH &&
		       !json_is_true(json_object_get(params, "ephemeral")));
}

static void
take_change(struct releases *releases, const json_t *params)
{
	const char *key = json_string_value(json_object_get(params, "key"));
	bool was_truncated = releases->table.is_truncated;

	if (key == NULL)
		return;
	if (is_gone(params)) {
		json_object_del(releases->unread, key);
		if (release_table_remove(&releases->table, key))
			releases->has_changed = true;
	} else if (release_table_add(&releases->table, key)) {
		if (releases->has_values)
			json_object_set_new(releases->unread, key, json_true());
		releases->has_changed = true;
	} else if (releases->table.is_truncated != was_truncated) {
		releases->has_changed = true;
	}
}

static void
take_value(struct releases *releases, const json_t *result)
{
	const json_t *item = json_array_get(json_object_get(result, "items"), 0);
	const char *key = json_string_value(json_object_get(item, "key"));
	const char *value = json_string_value(json_object_get(item, "value"));

	if (key != NULL)
		release_table_set(&releases->table, key,
			json_is_true(json_object_get(item, "cut")) ? NULL : value);
}

static void
take_response(struct releases *releases, json_int_t id, const json_t *message)
{
	int code;
	const char *error = link_error(message, &code);

	if (error != NULL && releases->refusal == NULL)
		releases->refusal = mem_copy_string(error);
	if (id == VALUE) {
		take_value(releases, json_object_get(message, "result"));
	} else if (id == REPORT_WATCH) {
		/* The initial listings are complete. */
		on_collected(-1, 0, releases);
	} else if (id == BARRIER) {
		releases->is_waiting = false;
		publish(releases);
	}
}

bool
releases_take(struct releases *releases, const json_t *message)
{
	const json_t *params = json_object_get(message, "params");
	json_int_t id = json_integer_value(
		json_object_get(params != NULL ? params : message, "id"));

	if (id < RELEASES_REQUEST_FIRST)
		return false;
	if (params != NULL)
		take_change(releases, params);
	else
		take_response(releases, id, message);
	schedule(releases);
	return true;
}

static void
watch(struct link *link, enum request id, const char *prefix)
{
	/* The report of a host that is off still says which files it has. */
	link_ask(link, (int)id, "kv.watch",
		json_pack("{ss sb sb}", "prefix", prefix, "keys_only", 1, "all",
			id == REPORT_WATCH));
}

void
releases_start(struct releases *releases, struct link *link)
{
	releases->link = link;
	release_table_init(&releases->table);
	releases->unread = json_object();
	releases->is_waiting = true;
	watch(link, CONTROL_WATCH, "release/");
	watch(link, PRESENCE_WATCH, "following/");
	watch(link, REPORT_WATCH, "@");
}

void
releases_stop(struct releases *releases)
{
	if (releases->link == NULL)
		return;
	event_del(releases->collect);
	release_table_fini(&releases->table);
	json_decref(releases->unread);
	free(releases->refusal);
	free(releases->text);
	releases->link = NULL;
	releases->refusal = releases->text = NULL;
}

void
releases_show(const struct releases *releases, struct page *page)
{
	if (releases->text != NULL)
		page_tell(page, "releases", releases->text);
}

struct releases *
releases_new(struct event_base *base, struct pages *pages, bool has_values)
{
	struct releases *releases = mem_new(sizeof(*releases));

	releases->pages = pages;
	releases->has_values = has_values;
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
