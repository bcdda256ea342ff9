/* SPDX-License-Identifier: MIT */
#include "http/persistence.h"

#include <string.h>
#include <strings.h>
#include <sys/queue.h>

#include <event2/bufferevent.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "http/response.h"
#include "http/server.h"

/* Go's clients close an idle connection after 90 s, and so never race with this. */
#define IDLE_S 100

bool
persistence_is_framed(const struct evkeyvalq *headers)
{
	const struct evkeyval *header;
	size_t count = 0;

	TAILQ_FOREACH(header, headers, next)
	{
		const char *value = header->value;
		bool is_length = strcasecmp(header->key, "Content-Length") == 0;
		bool is_encoding = strcasecmp(header->key, "Transfer-Encoding") == 0;

		if (strpbrk(header->key, " \t") != NULL ||
			(is_length && value[strspn(value, "0123456789")] != '\0') ||
			(is_encoding && strcasecmp(value, "chunked") != 0))
			return false;
		count += is_length || is_encoding;
	}
	return count <= 1;
}

bool
persistence_admit(struct evhttp_request *request)
{
	const struct timeval idle = {.tv_sec = IDLE_S};
	const struct timeval write = {.tv_sec = HTTP_TIMEOUT_S};
	enum evhttp_cmd_type method = evhttp_request_get_command(request);
	bool is_framed =
		persistence_is_framed(evhttp_request_get_input_headers(request));

	/* libevent leaves the body of some other methods unread. */
	if (is_framed && (method == EVHTTP_REQ_GET || method == EVHTTP_REQ_PUT ||
				 method == EVHTTP_REQ_DELETE))
		bufferevent_set_timeouts(
			evhttp_connection_get_bufferevent(
				evhttp_request_get_connection(request)),
			&idle, &write);
	else
		http_set_header(request, "Connection", "close");
	return is_framed;
}
