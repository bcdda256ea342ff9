/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

struct evhttp_request;

#define HTTP_TEXT "text/plain; charset=utf-8"
#define HTTP_JSON "application/json"

void http_set_header(
	struct evhttp_request *request, const char *name, const char *value);

bool http_is_head(const struct evhttp_request *request);

/* Sends the response with the body that is in the request's output buffer. The request
 * is invalid afterwards. */
void http_send(struct evhttp_request *request, int status);

/* The same with a copy of the body. */
void http_respond(struct evhttp_request *request, int status, const char *type,
	struct bytes body);

/* The same for plain text, and for text to which a newline is added. */
void http_respond_text(struct evhttp_request *request, int status, const char *text);
void http_respond_line(struct evhttp_request *request, int status, const char *line);
