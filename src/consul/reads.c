/* SPDX-License-Identifier: MIT */
#include "consul/reads.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>

#include "base/mem.h"
#include "base/now.h"
#include "consul/catalog.h"
#include "consul/catalog_json.h"
#include "consul/index.h"
#include "consul/kv_json.h"
#include "consul/mirror.h"
#include "consul/subscription.h"
#include "http/response.h"
#include "http/server.h"
#include "os/clock.h"

/* Spares a client that starts together with this program an error. */
#define LISTING_WAIT_US SECOND_US

#define UNSENT_SIZE_MAX ((size_t)32 * 1024 * 1024)
#define SMALL_SIZE_MAX ((size_t)64 * 1024)
#define ROOM_CHECK_US (20 * MS_US)

/* Outlasts a client that has stopped reading. */
#define ROOM_WAIT_US (SECOND_US * 2 * HTTP_TIMEOUT_S)

struct pending_read {
	LIST_ENTRY(pending_read) entry;
	struct reads *reads;
	struct evhttp_request *request;
	struct query query;
	uint64_t began_us;
	uint64_t room_until_us; /* 0 unless it waits for room */
	struct event *wake;     /* NULL unless it waits for a change, or for room */
	bool is_interrupted;
	bool is_confirmed; /* by a quorum */
};

/* Of all bodies that libevent still holds, possibly until the event base is freed. */
static size_t unsent_size;

static void
stop_waiting(struct pending_read *read)
{
	if (read->wake == NULL)
		return;
	event_free(read->wake);
	read->wake = NULL;
	read->reads->waiting_count--;
}

static void
read_free(struct pending_read *read)
{
	stop_waiting(read);
	LIST_REMOVE(read, entry);
	query_fini(&read->query);
	free(read);
}

static const struct subscription *
subscription_of(const struct pending_read *read)
{
	const struct feed *feed = read->reads->feed;

	return read->query.endpoint == QUERY_KV ? &feed->keys : &feed->services;
}

/* --- responses; they free the read --- */

static void
refuse(struct pending_read *read, int status, const char *why)
{
	struct evhttp_request *request = read->request;

	if (status == 429 || status == 503)
		http_set_header(request, "Retry-After", "1");
	/* Otherwise the refused clients would hold the remaining connections. */
	if (status == 429)
		http_set_header(request, "Connection", "close");
	stop_waiting(read);
	http_respond_text(request, status, why);
	read_free(read);
}

static void
set_number(struct evhttp_request *request, const char *header, uint64_t number)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, number);
	http_set_header(request, header, text);
}

static void
set_index_headers(const struct pending_read *read, uint64_t index)
{
	const struct feed *feed = read->reads->feed;
	bool is_current =
		feed->has_quorum && subscription_problem(subscription_of(read)) == NULL;

	set_number(read->request, "X-Consul-Index", index);
	http_set_header(
		read->request, "X-Consul-KnownLeader", is_current ? "true" : "false");
	if (is_current)
		http_set_header(read->request, "X-Consul-LastContact", "0");
	else
		set_number(read->request, "X-Consul-LastContact",
			(clock_us(CLOCK_MONOTONIC) - feed->contact_us) / MS_US);
}

/* Returns false for 404. */
static bool
write_body(const struct pending_read *read, FILE *stream)
{
	const struct feed *feed = read->reads->feed;
	const struct query *query = &read->query;
	const char *datacenter = read->reads->settings->datacenter;

	if (query->endpoint == QUERY_KV)
		return kv_json_write(&feed->mirror, query, stream);
	if (query_is_about_self(query))
		catalog_json_write_self(
			feed->node, feed->has_quorum, query, datacenter, stream);
	else
		catalog_json_write(&feed->catalog, query, datacenter, stream);
	return true;
}

static void
on_sent(const void *data, size_t len, void *body)
{
	(void)data;
	unsent_size -= len;
	free(body);
}

static void
respond(struct pending_read *read, uint64_t index)
{
	const struct query *query = &read->query;
	struct evhttp_request *request = read->request;
	bool is_raw = query->is_raw && query_is_single_key(query);
	char *body = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&body, &len);
	char buffer[BUFSIZ];

	/* Allocating one of this size makes glibc merge all its small free blocks. */
	(void)setvbuf(stream, buffer, _IOFBF, sizeof(buffer));

	bool is_found = write_body(read, stream);

	(void)fclose(stream);
	if (!query_is_about_self(query))
		set_index_headers(read, index);
	/* Any member can write a value, so a browser must never run one. */
	if (is_raw)
		http_set_header(request, "X-Content-Type-Options", "nosniff");
	if (is_found)
		http_set_header(
			request, "Content-Type", is_raw ? HTTP_TEXT : HTTP_JSON);
	unsent_size += len;
	if (len > 0)
		evbuffer_add_reference(evhttp_request_get_output_buffer(request), body,
			len, on_sent, body);
	else
		free(body);
	read_free(read);
	http_send(request, is_found ? 200 : 404);
}

/* --- waiting --- */

static void advance(struct pending_read *read);

static void
on_wake(evutil_socket_t fd, short what, void *context)
{
	struct pending_read *read = context;

	(void)fd;
	read->is_interrupted |= (what & EV_READ) != 0;
	advance(read);
}

/* evhttp does not read before the response, and so would not notice that the client has
 * gone. */
static void
wait_for(struct pending_read *read, uint64_t delay_us)
{
	struct reads *reads = read->reads;
	struct evhttp_connection *connection =
		evhttp_request_get_connection(read->request);
	struct timeval delay = timeval_of(delay_us);

	if (read->wake == NULL) {
		if (connection == NULL ||
			reads->waiting_count >= reads->settings->waiting_count_max) {
			refuse(read, 429,
				"too many queries are waiting; try again later");
			return;
		}
		read->wake = event_new(reads->base,
			bufferevent_getfd(
				evhttp_connection_get_bufferevent(connection)),
			EV_READ, on_wake, read);
		reads->waiting_count++;
	}
	event_add(read->wake, &delay);
}

static void
on_quorum(void *context, const struct operation_result *result)
{
	struct pending_read *read = context;

	read->is_confirmed = true;
	if (result->error != NULL)
		refuse(read, result->status, result->error);
	else
		advance(read);
}

/* A listing cannot be read from a quorum, so it only checks that there is one. */
static void
ask_quorum(struct pending_read *read)
{
	const struct query *query = &read->query;
	bool is_key = query_is_single_key(query);

	stop_waiting(read);
	operations_start(read->reads->operations,
		&(struct operation_request){.kind = OPERATION_GET,
			.key = is_key ? query->name : OPERATION_PROBE_KEY,
			.handler = on_quorum,
			.context = read});
}

static void
wait_for_room(struct pending_read *read, uint64_t now_us)
{
	if (read->room_until_us == 0)
		read->room_until_us = now_us + ROOM_WAIT_US;
	if (now_us < read->room_until_us && !read->is_interrupted)
		wait_for(read, ROOM_CHECK_US);
	else
		refuse(read, 429, "too many responses are unread; try again later");
}

static void
wait_for_listing(struct pending_read *read, uint64_t waited_us)
{
	const char *problem = subscription_problem(subscription_of(read));

	if (waited_us < LISTING_WAIT_US && !read->is_interrupted)
		wait_for(read, LISTING_WAIT_US - waited_us);
	else
		refuse(read, 503,
			problem != NULL ? problem : "rumor-consul is starting");
}

static bool
has_listing(const struct feed *feed, const struct query *query)
{
	if (query->endpoint == QUERY_KV)
		return feed->has_keys;
	return query_is_about_self(query) ? feed->node != NULL : feed->has_catalog;
}

static struct summary
summarize(const struct feed *feed, const struct query *query)
{
	if (query->endpoint == QUERY_KV)
		return mirror_summarize(
			&feed->mirror, query->name, query_has_prefix(query));
	return query_is_about_self(query) ? (struct summary){0}
					  : catalog_summarize(&feed->catalog, query);
}

static void
advance_listed(struct pending_read *read, uint64_t now_us)
{
	const struct query *query = &read->query;
	struct summary summary = summarize(read->reads->feed, query);
	uint64_t until_us = read->began_us + query->wait_us;
	bool is_large = summary.size - (query->is_keys_only ? summary.value_size : 0) >
			SMALL_SIZE_MAX;
	bool needs_quorum = query->is_consistent && !read->is_confirmed;

	if (read->is_interrupted && (is_large || needs_quorum))
		refuse(read, 400, "the client has not waited for the response");
	else if (query->index != 0 && query->index == summary.index &&
		 now_us < until_us && !read->is_interrupted)
		wait_for(read, until_us - now_us);
	else if (needs_quorum)
		ask_quorum(read);
	else if (is_large && unsent_size >= UNSENT_SIZE_MAX)
		wait_for_room(read, now_us);
	else
		respond(read, summary.index);
}

static void
advance(struct pending_read *read)
{
	uint64_t now_us = clock_us(CLOCK_MONOTONIC);

	if (subscription_of(read)->is_denied && !query_is_about_self(&read->query))
		refuse(read, 403, subscription_problem(subscription_of(read)));
	else if (!has_listing(read->reads->feed, &read->query))
		wait_for_listing(read, now_us - read->began_us);
	else if (read->room_until_us != 0 && unsent_size >= UNSENT_SIZE_MAX)
		wait_for_room(read, now_us);
	else
		advance_listed(read, now_us);
}

void
reads_handle(struct reads *reads, struct evhttp_request *request, struct query *query)
{
	struct pending_read *read = mem_new(sizeof(*read));

	*read = (struct pending_read){
		.reads = reads,
		.request = request,
		.query = *query,
		.began_us = clock_us(CLOCK_MONOTONIC),
	};
	*query = (struct query){0};
	LIST_INSERT_HEAD(&reads->pending, read, entry);
	advance(read);
}

static bool
selects_key(const struct query *query, const char *key)
{
	if (query->endpoint != QUERY_KV)
		return false;
	if (key == NULL)
		return true;
	return query_has_prefix(query)
		       ? strncmp(key, query->name, strlen(query->name)) == 0
		       : strcmp(key, query->name) == 0;
}

void
reads_note_key(struct reads *reads, const char *key)
{
	struct pending_read *read;

	LIST_FOREACH(read, &reads->pending, entry)
	{
		if (read->wake != NULL && selects_key(&read->query, key))
			event_active(read->wake, EV_TIMEOUT, 0);
	}
}

void
reads_note_catalog(struct reads *reads)
{
	struct pending_read *read;

	LIST_FOREACH(read, &reads->pending, entry)
	{
		if (read->wake != NULL && read->query.endpoint != QUERY_KV)
			event_active(read->wake, EV_TIMEOUT, 0);
	}
}

void
reads_fini(struct reads *reads)
{
	struct pending_read *next;

	for (struct pending_read *it = LIST_FIRST(&reads->pending); it != NULL;
		it = next) {
		next = LIST_NEXT(it, entry);
		read_free(it);
	}
}
