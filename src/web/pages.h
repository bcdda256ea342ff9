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

/* The events, in the order in which a new page gets the latest of each. rumor-web(8)
 * describes their data. */
enum topic {
	TOPIC_SETUP,
	TOPIC_RESET,
	TOPIC_STATUS,
	TOPIC_MEMBERS,
	TOPIC_RELEASES,
	TOPIC_SERVICES,
	TOPIC_CHANGE,
	TOPIC_REFUSAL, /* a change event that says that no others will come */
	TOPIC_REACH,
	TOPIC_COUNT,
};

struct pages {
	LIST_HEAD(, page) all;
	size_t count;
	json_t *retained[TOPIC_COUNT]; /* arrays of data, oldest first */
	struct event *beat;            /* shows which browsers have gone */
	bool has_values;               /* as in struct site_settings; false at first */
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

/* Begins the answer to a request, whose headers are set, with the retained events
 * except states, which may be old. */
void pages_open(struct pages *pages, struct evhttp_request *request);

/* Returns a value as the data of an event, one line; free() it. */
char *event_data(const json_t *value);

/* Sends one event to all pages. */
void pages_tell(
	struct pages *pages, enum event_kind kind, const char *name, const char *data);

/* Sends an event to all pages, and retains it for those that open later. Releases
 * `data`, and without `has_values` omits its hash of values. */
void pages_publish(struct pages *pages, enum topic topic, json_t *data);

/* Returns the size of the oldest retained data, or 0. */
size_t pages_retained_size(const struct pages *pages, enum topic topic);

void pages_forget(struct pages *pages, enum topic topic);
