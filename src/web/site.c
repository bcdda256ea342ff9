/* SPDX-License-Identifier: MIT */
#include "web/site.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <time.h>

#include <event2/buffer.h>
#include <event2/http.h>
#include <jansson.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "format/field.h"
#include "http/channel.h"
#include "http/hosts.h"
#include "http/internal_key.h"
#include "http/response.h"
#include "http/target.h"
#include "os/clock.h"
#include "web/cluster.h"
#include "web/etag.h"
#include "web/files.h"
#include "web/release_scrape.h"
#include "web/service_scrape.h"

/* The most keys in one answer, and the most bytes of each value. */
#define KEY_COUNT_MAX 100
#define VALUE_SIZE_MAX 1000

/* Requests share a connection, which a reload or the timeout of an older request can
 * end. Those younger than this are then sent once more. */
#define RETRY_US (2 * SECOND_US)

struct site {
	const struct site_settings *settings;
	struct cluster *cluster;
	struct channel *channel; /* open while requests are waiting */
	LIST_HEAD(, waiting) all_waiting;
	struct service_scrape services;
	struct release_scrape releases;
};

/* --- answering --- */

/* Nothing of the page comes from elsewhere, and no other page may use or frame it. Each
 * connection serves one request, so nothing that follows can be taken for another. */
static const char *const headers[][2] = {
	{"Connection", "close"},
	{"Content-Security-Policy",
		"default-src 'none'; style-src 'self'; script-src 'self'; "
		"connect-src 'self'; img-src 'self'; frame-ancestors 'none'; "
		"base-uri 'none'; form-action 'none'"},
	{"Cross-Origin-Resource-Policy", "same-origin"},
	{"Referrer-Policy", "no-referrer"},
	{"X-Content-Type-Options", "nosniff"},
};

/* --- what the daemon knows --- */

typedef void (*teller)(const struct site *site, struct evhttp_request *request,
	const struct rumor_response *response);

struct query {
	const char *method;
	json_t *params;
	teller tell;
	bool needs_scrapes; /* of services and releases */
};

/* A request that is answered when the daemon has answered. */
struct waiting {
	LIST_ENTRY(waiting) entry;
	struct evhttp_request *request;
	struct site *site;
	struct query query;
	uint64_t retry_until_us; /* 0 after a retry */
};

static void
on_response(void *context, const struct rumor_response *response)
{
	struct waiting *waiting = context;

	waiting->query.tell(waiting->site, waiting->request, response);
	LIST_REMOVE(waiting, entry);
	if (LIST_EMPTY(&waiting->site->all_waiting))
		channel_close(waiting->site->channel);
	json_decref(waiting->query.params);
	free(waiting);
}

static void
send_call(struct waiting *waiting)
{
	struct rumor_request request = {
		.method = waiting->query.method,
		.params = json_incref(waiting->query.params),
		.handler = on_response,
		.context = waiting,
	};

	channel_call(waiting->site->channel, request);
}

static void
on_scrapes_sent(void *context, const struct rumor_response *response)
{
	(void)response;
	send_call(context);
}

/* Responses arrive in order. After one round trip the scrapes have made all their
 * calls, so they end before the response to the query. */
static void
start_query(struct waiting *waiting)
{
	struct site *site = waiting->site;

	if (!waiting->query.needs_scrapes) {
		send_call(waiting);
		return;
	}
	service_scrape_start(&site->services, site->channel);
	release_scrape_start(&site->releases, site->channel);
	channel_call(site->channel, (struct rumor_request){.method = "server.info",
					    .handler = on_scrapes_sent,
					    .context = waiting});
}

static void
on_loss(void *context, const char *why)
{
	struct site *site = context;
	struct rumor_response response = {
		.result = RUMOR_UNREACHABLE, .error_text = why};
	struct waiting *next;

	service_scrape_clear(&site->services);
	release_scrape_clear(&site->releases);
	for (struct waiting *it = LIST_FIRST(&site->all_waiting); it != NULL;
		it = next) {
		next = LIST_NEXT(it, entry);
		if (clock_us(CLOCK_MONOTONIC) < it->retry_until_us) {
			it->retry_until_us = 0;
			start_query(it);
		} else {
			on_response(it, &response);
		}
	}
}

static void
ask(struct site *site, struct evhttp_request *request, struct query query)
{
	struct waiting *waiting = mem_new(sizeof(*waiting));

	waiting->request = request;
	waiting->site = site;
	waiting->query = query;
	waiting->retry_until_us = clock_us(CLOCK_MONOTONIC) + RETRY_US;
	start_query(waiting);
	LIST_INSERT_HEAD(&site->all_waiting, waiting, entry);
}

static void
tell_metrics(const struct site *site, struct evhttp_request *request,
	const struct rumor_response *response)
{
	if (response->result != RUMOR_OK) {
		http_respond_line(request, 503, response->error_text);
		return;
	}

	char *text = mem_format("%s%s%s", field_text(response->object, "text"),
		site->services.text != NULL ? site->services.text : "",
		site->releases.text != NULL ? site->releases.text : "");

	http_respond(request, 200, field_text(response->object, "content_type"),
		bytes_of_string(text));
	free(text);
}

static void
show_metrics(struct site *site, struct evhttp_request *request)
{
	ask(site, request,
		(struct query){.method = "server.metrics",
			.tell = tell_metrics,
			.needs_scrapes = true});
}

/* Writes what rumor status says first. */
static void
tell_health(const struct site *site, struct evhttp_request *request,
	const struct rumor_response *response)
{
	const json_t *verdict = json_object_get(response->object, "verdict");
	const json_t *reasons = json_object_get(verdict, "reasons");
	bool is_ok = json_is_true(json_object_get(verdict, "ok"));
	struct evbuffer *text;
	size_t i;
	json_t *reason;

	(void)site;
	if (response->result != RUMOR_OK) {
		http_respond_line(request, 503, response->error_text);
		return;
	}
	text = evbuffer_new();
	evbuffer_add_printf(text, "%s\n", is_ok ? "ok" : "degraded");
	json_array_foreach(reasons, i, reason)
	{
		if (json_object_get(reason, "cause") != NULL)
			continue;
		evbuffer_add_printf(text, "%s: %s\n",
			json_string_value(json_object_get(reason, "reason")),
			json_string_value(json_object_get(reason, "message")));
	}
	http_respond(request, is_ok ? 200 : 503, HTTP_TEXT,
		bytes_of(evbuffer_pullup(text, -1), evbuffer_get_length(text)));
	evbuffer_free(text);
}

static void
show_health(struct site *site, struct evhttp_request *request)
{
	ask(site, request,
		(struct query){.method = "cluster.status", .tell = tell_health});
}

/* What is wrong is told as JSON, too. */
static void
refuse_keys(struct evhttp_request *request, int code, const char *why)
{
	json_auto_t *error = json_pack("{ss}", "error", why);
	char *text = json_dumps(error, JSON_COMPACT);

	http_respond(request, code, HTTP_JSON, bytes_of_string(text));
	free(text);
}

static void
tell_keys(const struct site *site, struct evhttp_request *request,
	const struct rumor_response *response)
{
	char *text;
	size_t i;
	json_t *item;

	if (response->result != RUMOR_OK) {
		refuse_keys(request,
			response->result == RUMOR_DENIED ? 403
			: response->result == RUMOR_UNREACHABLE ||
					response->result == RUMOR_TIMEOUT
				? 503
				: 400,
			response->error_text);
		return;
	}
	json_array_foreach(json_object_get(response->object, "items"), i, item)
	{
		if (key_is_internal(field_text(item, "key")))
			json_object_set_new(item, "internal", json_true());
		if (!site->settings->has_values)
			json_object_del(item, "version");
	}
	text = json_dumps(response->object, JSON_COMPACT);
	http_respond(request, 200, HTTP_JSON, bytes_of_string(text));
	free(text);
}

/* Returns NULL if the query makes no sense. */
static json_t *
read_query(const char *query, bool has_values)
{
	char *prefix = NULL;
	char *after = NULL;
	char *whole = nullptr;
	json_t *params = NULL;

	if (target_find_parameter(query, "prefix", &prefix) &&
		target_find_parameter(query, "after", &after) &&
		target_find_parameter(query, "whole", &whole))
		params = json_pack("{ss* ss* si sb so* si}", "prefix", prefix, "after",
			after, "limit", whole != nullptr ? 1 : KEY_COUNT_MAX,
			"keys_only", !has_values, "value_max",
			whole != nullptr ? nullptr : json_integer(VALUE_SIZE_MAX),
			"timeout_ms", CHANNEL_NO_WAIT_MS);
	free(prefix);
	free(after);
	free(whole);
	return params;
}

static void
show_keys(struct site *site, struct evhttp_request *request)
{
	json_t *params =
		read_query(evhttp_uri_get_query(evhttp_request_get_evhttp_uri(request)),
			site->settings->has_values);

	if (params == NULL) {
		refuse_keys(request, 400,
			"invalid query: expected prefix=P&after=K, each at most once");
		return;
	}
	ask(site, request,
		(struct query){
			.method = "kv.list", .params = params, .tell = tell_keys});
}

/* --- the page --- */

static void
show_events(struct site *site, struct evhttp_request *request)
{
	if (cluster_is_full(site->cluster)) {
		http_respond_line(request, 503, "too many pages are open");
		return;
	}
	http_set_header(request, "Content-Type", "text/event-stream");
	/* nginx would hold events back otherwise. */
	http_set_header(request, "X-Accel-Buffering", "no");
	if (http_is_head(request))
		evhttp_send_reply(request, 200, NULL, NULL);
	else
		cluster_show(site->cluster, request);
}

/* Browsers ask each time whether they still have the latest version. */
static void
show_file(struct evhttp_request *request, const struct file *file)
{
	struct bytes data = bytes_of(file->data, file->size);
	char tag[24];
	int code;

	snprintf(tag, sizeof(tag), "\"%016" PRIx64 "\"", hash_bytes(data, 0));
	http_set_header(request, "ETag", tag);
	http_set_header(request, "Cache-Control", "no-cache");
	code = etag_status(evhttp_request_get_input_headers(request), tag);
	if (code == 200)
		http_respond(request, code, file->type, data);
	else if (code == 304)
		evhttp_send_reply(request, code, NULL, NULL);
	else
		http_respond_line(request, code, "the file does not match If-Match");
}

/* --- paths --- */

static const struct {
	const char *path;
	void (*show)(struct site *site, struct evhttp_request *request);
} routes[] = {
	{"/events", show_events},
	{"/healthz", show_health},
	{"/keys", show_keys},
	{"/metrics", show_metrics},
};

static void
show(struct site *site, struct evhttp_request *request, const char *path)
{
	if (!target_is_valid(evhttp_request_get_uri(request))) {
		if (strcmp(path, "/keys") == 0)
			refuse_keys(request, 400, TARGET_ERROR);
		else
			http_respond_line(request, 400, TARGET_ERROR);
		return;
	}
	for (size_t i = 0; i < countof(routes); i++) {
		if (strcmp(routes[i].path, path) == 0) {
			http_set_header(request, "Cache-Control", "no-store");
			routes[i].show(site, request);
			return;
		}
	}
	for (const struct file *file = files; file->path != NULL; file++) {
		if (strcmp(file->path, path) == 0) {
			show_file(request, file);
			return;
		}
	}
	http_respond_line(request, 404, "not found");
}

void
site_answer(struct evhttp_request *request, void *context)
{
	struct site *site = context;
	const struct evhttp_uri *uri = evhttp_request_get_evhttp_uri(request);
	const char *path = evhttp_uri_get_path(uri);

	for (size_t i = 0; i < countof(headers); i++)
		http_set_header(request, headers[i][0], headers[i][1]);
	if (request_host_is_allowed(request, evhttp_uri_get_host(uri),
		    site->settings->hosts, site->settings->host_count))
		show(site, request, path == NULL || path[0] == '\0' ? "/" : path);
	else
		http_respond_line(request, 403,
			"unknown host name; allow it with rumor-web --host");
}

struct site *
site_new(struct event_base *base, const struct site_settings *settings)
{
	struct site *site = mem_new(sizeof(*site));

	site->settings = settings;
	site->cluster = cluster_new(base, settings->socket_path, settings->has_values);
	site->channel = channel_new(base, settings->socket_path, on_loss, site);
	LIST_INIT(&site->all_waiting);
	return site;
}

void
site_free(struct site *site)
{
	while (!LIST_EMPTY(&site->all_waiting)) {
		struct waiting *waiting = LIST_FIRST(&site->all_waiting);

		LIST_REMOVE(waiting, entry);
		json_decref(waiting->query.params);
		free(waiting);
	}
	channel_free(site->channel);
	service_scrape_clear(&site->services);
	release_scrape_clear(&site->releases);
	cluster_free(site->cluster);
	free(site);
}
