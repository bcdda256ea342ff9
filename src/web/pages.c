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

void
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
pages_tell_if_changed(
	struct pages *pages, const char *name, const json_t *data, char **latest)
{
	char *text = event_data(data);

	if (*latest == NULL || strcmp(*latest, text) != 0)
		pages_tell(pages, EVENT_NEWS, name, text);
	free(*latest);
	*latest = text;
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

struct page *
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
	return page;
}

void
pages_init(struct pages *pages, struct event_base *base)
{
	*pages = (struct pages){0};
	LIST_INIT(&pages->all);
	pages->beat = event_new(base, -1, EV_PERSIST, on_beat, pages);
}

void
pages_fini(struct pages *pages)
{
	while (!LIST_EMPTY(&pages->all))
		evhttp_connection_free(LIST_FIRST(&pages->all)->connection);
	event_free(pages->beat);
}
