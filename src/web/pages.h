/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/queue.h>
#include <jansson.h>

struct event;
struct event_base;
struct evhttp_request;

/*
 * The pages that are open in browsers: each has a stream of events (Server-Sent Events,
 * WHATWG HTML 9.2). Events are text, and nothing is kept for a page but what its
 * connection has not taken yet. A page that reads too slowly gets fewer events, and in
 * the end loses its connection; the browser then opens another one, which begins with
 * the state as it is.
 */
struct page;

struct pages {
	LIST_HEAD(, page) all;
	size_t count;
	struct event *beat; /* shows which browsers have gone */
};

/* How many pages can be open. More requests are refused. */
#define PAGES_MAX 32

/* The size of the events that a browser has not read yet. Beyond the first its page is
 * told no states, and beyond the second it is closed. The longest event of a page does
 * not count for that, since lists of members can be long. */
#define PAGE_WAITING_SIZE ((size_t)256 * 1024)
#define PAGE_WAITING_SIZE_MAX ((size_t)1024 * 1024)

/* What an event tells. Of a state only the latest counts. */
enum event_kind {
	EVENT_NEWS,
	EVENT_STATE
};

void pages_init(struct pages *pages, struct event_base *base);
void pages_fini(struct pages *pages);

/* Begins the answer to a request, whose headers are set. */
struct page *pages_open(struct pages *pages, struct evhttp_request *request);

/* Returns a value as the data of an event, one line; free() it. */
char *event_data(const json_t *value);

/* Sends one event to a page. */
void page_tell(struct page *page, const char *name, const char *data);

/* Sends one event to all pages. */
void pages_tell(
	struct pages *pages, enum event_kind kind, const char *name, const char *data);

/* Sends an event to all pages unless its data equals `*latest`, which is NULL at first
 * and then replaced; free() it. The event is not repeated, so slow pages get it too. */
void pages_tell_if_changed(
	struct pages *pages, const char *name, const json_t *data, char **latest);
