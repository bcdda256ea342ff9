/* SPDX-License-Identifier: MIT */
#include "consul/api.h"

#include <stdlib.h>
#include <string.h>

#include <event2/http.h>

#include "base/mem.h"
#include "consul/feed.h"
#include "consul/operations.h"
#include "consul/query.h"
#include "consul/reads.h"
#include "consul/token.h"
#include "consul/writes.h"
#include "http/hosts.h"
#include "http/persistence.h"
#include "http/response.h"
#include "http/target.h"

struct api {
	const struct consul_settings *settings;
	struct feed feed;
	struct operations *operations;
	struct reads reads;
	struct writes writes;
};

/* --- requests --- */

static enum query_method
method_of(const struct evhttp_request *request)
{
	enum evhttp_cmd_type command = evhttp_request_get_command(request);

	if (command == EVHTTP_REQ_GET)
		return QUERY_GET;
	if (command == EVHTTP_REQ_PUT)
		return QUERY_PUT;
	return command == EVHTTP_REQ_DELETE ? QUERY_DELETE : QUERY_OTHER;
}

/* libevent also finds a host in a path that begins with two slashes, which are merged
 * here. */
static const char *
target_host_of(const struct evhttp_request *request)
{
	const struct evhttp_uri *uri = evhttp_request_get_evhttp_uri(request);

	return evhttp_uri_get_scheme(uri) != NULL ? evhttp_uri_get_host(uri) : NULL;
}

/* Returns why the client may not make the query, or NULL. */
static const char *
find_denial(const struct consul_settings *settings, struct evhttp_request *request,
	const struct query *query)
{
	bool is_write = query->method != QUERY_GET;

	if (is_write && !settings->allows_writes)
		return "Permission denied: rumor-consul is read-only; use rumor set, "
		       "or start it with --allow-writes";
	if ((is_write || settings->reads_need_token) &&
		!token_is_presented(settings->token,
			evhttp_request_get_input_headers(request), query->token))
		return "Permission denied: the token is missing or wrong";
	return NULL;
}

static void
serve(struct api *api, struct evhttp_request *request, struct query *query)
{
	const struct consul_settings *settings = api->settings;
	const char *denial = find_denial(settings, request, query);
	bool is_listing = !query_is_single_key(query);

	if (denial != NULL)
		http_respond_text(request, 403, denial);
	else if (query->datacenter != NULL &&
		 strcmp(query->datacenter, settings->datacenter) != 0)
		http_respond_text(request, 500,
			"No path to datacenter; see rumor-consul --datacenter");
	else if (query->method != QUERY_GET)
		writes_handle(&api->writes, request, query);
	else if (query->is_consistent && is_listing && !settings->has_weak_consistent)
		http_respond_text(request, 501,
			"a listing cannot be consistent; with --weak-consistent, "
			"rumor-consul serves it while a quorum responds");
	else
		reads_handle(&api->reads, request, query);
}

static void
parse_and_serve(struct api *api, struct evhttp_request *request)
{
	struct query query;

	if (query_parse(&query, method_of(request), evhttp_request_get_uri(request))) {
		serve(api, request, &query);
	} else {
		if (query.error_status == 301)
			http_set_header(request, "Location", query.error);
		if (query.error_status == 405)
			http_set_header(request, "Allow",
				query.endpoint == QUERY_KV ? "GET, PUT, DELETE"
							   : "GET");
		http_respond_text(request, query.error_status, query.error);
	}
	query_fini(&query);
}

void
api_handle(struct evhttp_request *request, void *context)
{
	struct api *api = context;
	const struct consul_settings *settings = api->settings;

	if (!persistence_admit(request))
		http_respond_text(request, 400,
			"invalid request: expected one Content-Length, or chunked "
			"encoding");
	else if (!settings->accepts_any_host &&
		 !request_host_is_allowed(request, target_host_of(request),
			 settings->hosts, settings->host_count))
		http_respond_text(request, 403,
			"unknown host name; allow it with rumor-consul --host");
	else if (!target_is_valid(evhttp_request_get_uri(request)))
		http_respond_text(request, 400, TARGET_ERROR);
	else
		parse_and_serve(api, request);
}

bool
api_has_credentials(struct bytes line, void *context)
{
	const struct api *api = context;

	return token_is_in_line(api->settings->token, line);
}

/* --- the parts --- */

static void
on_key(void *context, const char *key)
{
	struct api *api = context;

	reads_note_key(&api->reads, key);
	operations_note_change(api->operations);
}

static void
on_catalog(void *context)
{
	struct api *api = context;

	reads_note_catalog(&api->reads);
}

struct api *
api_new(struct event_base *base, const struct consul_settings *settings)
{
	struct api *api = mem_new(sizeof(*api));

	api->settings = settings;
	feed_init(&api->feed, base, settings,
		(struct feed_listener){on_key, on_catalog, api});
	api->operations = operations_new(base, settings, &api->feed);
	api->reads = (struct reads){
		.base = base,
		.settings = settings,
		.feed = &api->feed,
		.operations = api->operations,
	};
	api->writes = (struct writes){
		.settings = settings,
		.feed = &api->feed,
		.operations = api->operations,
	};
	return api;
}

void
api_free(struct api *api)
{
	operations_free(api->operations);
	reads_fini(&api->reads);
	writes_fini(&api->writes);
	feed_fini(&api->feed);
	free(api);
}
