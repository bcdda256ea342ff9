/* SPDX-License-Identifier: MIT */
#include "http/response.h"

#include <stdio.h>
#include <stdlib.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/util.h>

#include "base/mem.h"
#include "base/now.h"
#include "os/clock.h"

void
http_set_header(struct evhttp_request *request, const char *name, const char *value)
{
	evhttp_add_header(evhttp_request_get_output_headers(request), name, value);
}

bool
http_is_head(const struct evhttp_request *request)
{
	return evhttp_request_get_command(request) == EVHTTP_REQ_HEAD;
}

/* Formatting it anew would take 6 % of the instructions of a small response. */
static void
set_date(struct evhttp_request *request)
{
	static char text[32];
	static uint64_t text_s;
	uint64_t now_s = clock_wall_ms() / SECOND_MS;

	if (now_s != text_s)
		evutil_date_rfc1123(text, sizeof(text), NULL);
	text_s = now_s;
	http_set_header(request, "Date", text);
}

void
http_send(struct evhttp_request *request, int status)
{
	struct evhttp_connection *connection = evhttp_request_get_connection(request);

	set_date(request);
	/* libevent 2.1 has no phrase for this status. */
	evhttp_send_reply(
		request, status, status == 429 ? "Too Many Requests" : NULL, NULL);
	if (connection == NULL)
		return;

	struct bufferevent *stream = evhttp_connection_get_bufferevent(connection);

	/* evhttp would also read meanwhile, and cut the response short at the end of
	 * the input or at the read timeout. */
	bufferevent_disable(stream, EV_READ);
	/* The socket is nearly always writable, so this saves asking the kernel. */
	event_base_active_by_fd(
		bufferevent_get_base(stream), bufferevent_getfd(stream), EV_WRITE);
}

/* In a response to HEAD, libevent 2.1 would send the body and omit its length. */
void
http_respond(
	struct evhttp_request *request, int status, const char *type, struct bytes body)
{
	char length[24];

	snprintf(length, sizeof(length), "%zu", body.len);
	http_set_header(request, "Content-Type", type);
	http_set_header(request, "Content-Length", length);
	if (!http_is_head(request))
		evbuffer_add(
			evhttp_request_get_output_buffer(request), body.data, body.len);
	http_send(request, status);
}

void
http_respond_text(struct evhttp_request *request, int status, const char *text)
{
	http_respond(request, status, HTTP_TEXT, bytes_of_string(text));
}

void
http_respond_line(struct evhttp_request *request, int status, const char *line)
{
	char *text = mem_format("%s\n", line);

	http_respond_text(request, status, text);
	free(text);
}
