/* SPDX-License-Identifier: MIT */
#include "web/pages.h"

#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>

#include "base/mem.h"

/* Proxies tend to end a connection that is silent for a minute. */
#define BEAT_S 15

/* How long a browser waits before it connects again. */
#define RETRY_MS 1000

/* What a browser may send while it is answered: nothing that we need. */
#define INPUT_SIZE_MAX 4096

/* A state is repeated regularly. News that replace each other are sent only if they
 * have changed. */
static const struct {
	const char *name;
	enum event_kind kind;
	size_t retained_count;
	const char *hash_field; /* that is derived from values */
} topics[TOPIC_COUNT] = {
	[TOPIC_SETUP] = {"setup", EVENT_NEWS, .retained_count = 1},
	[TOPIC_RESET] = {"reset", EVENT_NEWS, .retained_count = 0},
	[TOPIC_STATUS] = {"status", EVENT_STATE, 1, "fingerprint"},
	[TOPIC_MEMBERS] = {"members", EVENT_STATE, .retained_count = 1},
	[TOPIC_RELEASES] = {"releases", EVENT_NEWS, .retained_count = 1},
	[TOPIC_SERVICES] = {"services", EVENT_NEWS, .retained_count = 1},
	[TOPIC_CHANGE] = {"change", EVENT_NEWS, 50, "version"},
	[TOPIC_REFUSAL] = {"change", EVENT_NEWS, .retained_count = 1},
	[TOPIC_REACH] = {"reach", EVENT_NEWS, 20, "version"},
};

struct page {
	LIST_ENTRY(page) entry;
	struct pages *pages;
	struct evhttp_request *request;
	struct evhttp_connection *connection;
	size_t longest; /* of its events */
};

static struct bufferevent *
stream_of(const struct page *page)
{
	return evhttp_connection_get_bufferevent(page->connection);
}

/* The connection is about to be freed. Once it has failed, the request is not part of
 * it any more. */
static void
on_close(struct evhttp_connection *connection, void *context)
{
	struct page *page = context;

	(void)connection;
	if (evhttp_request_get_connection(page->request) == NULL)
		evhttp_request_free(page->request);
	LIST_REMOVE(page, entry);
	page->pages->count--;
	free(page);
}

static void
send_text(struct page *page, struct evbuffer *text)
{
	evhttp_send_reply_chunk(page->request, text);
}

/* Fractions are of milliseconds, and the daemon gives three digits. */
char *
event_data(const json_t *value)
{
	return json_dumps(value, JSON_COMPACT | JSON_REAL_PRECISION(9));
}

static void
page_tell(struct page *page, const char *name, const char *data)
{
	struct evbuffer *text = evbuffer_new();

	evbuffer_add_printf(text, "event: %s\ndata: %s\n\n", name, data);
	if (evbuffer_get_length(text) > page->longest)
		page->longest = evbuffer_get_length(text);
	send_text(page, text);
	evbuffer_free(text);
}

void
pages_tell(
	struct pages *pages, enum event_kind kind, const char *name, const char *data)
{
	struct page *page = LIST_FIRST(&pages->all);

	while (page != NULL) {
		struct page *next = LIST_NEXT(page, entry);
		size_t waiting =
			evbuffer_get_length(bufferevent_get_output(stream_of(page)));

		if (waiting > PAGE_WAITING_SIZE_MAX + page->longest)
			evhttp_connection_free(page->connection);
		else if (waiting <= PAGE_WAITING_SIZE || kind == EVENT_NEWS)
			page_tell(page, name, data);
		page = next;
	}
}

void
pages_publish(struct pages *pages, enum topic topic, json_t *data)
{
	if (!pages->has_values && topics[topic].hash_field != nullptr)
		json_object_del(data, topics[topic].hash_field);

	json_t *retained = pages->retained[topic];
	char *text = event_data(data);
	json_t *string = json_string_nocheck(text);

	if (topics[topic].kind == EVENT_STATE || topics[topic].retained_count > 1 ||
		!json_equal(string, json_array_get(retained, 0)))
		pages_tell(pages, topics[topic].kind, topics[topic].name, text);
	json_array_append_new(retained, string);
	if (json_array_size(retained) > topics[topic].retained_count)
		json_array_remove(retained, 0);
	free(text);
	json_decref(data);
}

size_t
pages_retained_size(const struct pages *pages, enum topic topic)
{
	return json_string_length(json_array_get(pages->retained[topic], 0));
}

void
pages_forget(struct pages *pages, enum topic topic)
{
	json_array_clear(pages->retained[topic]);
}

/* A comment, which browsers ignore. */
static void
on_beat(evutil_socket_t fd, short what, void *context)
{
	struct pages *pages = context;
	struct evbuffer *text = evbuffer_new();
	struct page *page;

	(void)fd;
	(void)what;
	LIST_FOREACH(page, &pages->all, entry)
	{
		evbuffer_add_printf(text, ":\n\n");
		send_text(page, text);
	}
	evbuffer_free(text);
	if (pages->count == 0)
		event_del(pages->beat);
}

void
pages_open(struct pages *pages, struct evhttp_request *request)
{
	struct timeval beat = {.tv_sec = BEAT_S};
	struct evbuffer *text = evbuffer_new();
	struct page *page = mem_new(sizeof(*page));

	page->pages = pages;
	page->request = request;
	page->connection = evhttp_request_get_connection(request);
	LIST_INSERT_HEAD(&pages->all, page, entry);
	pages->count++;
	evhttp_connection_set_closecb(page->connection, on_close, page);
	evhttp_send_reply_start(request, 200, "OK");
	evbuffer_add_printf(text, "retry: %d\n\n", RETRY_MS);
	send_text(page, text);
	evbuffer_free(text);

	/* evhttp does not read while it answers, and so would not learn that the
	 * browser has gone. Only writes have a time limit from now on. */
	bufferevent_setwatermark(stream_of(page), EV_READ, 0, INPUT_SIZE_MAX);
	bufferevent_set_timeouts(stream_of(page), NULL, &beat);
	bufferevent_enable(stream_of(page), EV_READ);
	if (!event_pending(pages->beat, EV_TIMEOUT, NULL))
		event_add(pages->beat, &beat);
	for (size_t i = 0; i < TOPIC_COUNT; i++) {
		const json_t *retained = pages->retained[i];

		if (topics[i].kind == EVENT_STATE)
			continue;
		for (size_t j = 0; j < json_array_size(retained); j++)
			page_tell(page, topics[i].name,
				json_string_value(json_array_get(retained, j)));
	}
}

void
pages_init(struct pages *pages, struct event_base *base)
{
	*pages = (struct pages){0};
	LIST_INIT(&pages->all);
	for (size_t i = 0; i < TOPIC_COUNT; i++)
		pages->retained[i] = json_array();
	pages->beat = event_new(base, -1, EV_PERSIST, on_beat, pages);
}

void
pages_fini(struct pages *pages)
{
	while (!LIST_EMPTY(&pages->all))
		evhttp_connection_free(LIST_FIRST(&pages->all)->connection);
	for (size_t i = 0; i < TOPIC_COUNT; i++)
		json_decref(pages->retained[i]);
	event_free(pages->beat);
}
