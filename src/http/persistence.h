/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct evhttp_request;
struct evkeyvalq;

/*
 * Connections that serve several requests. libevent is lenient about where a request
 * ends. It could take a body for empty, or for another request than a proxy did (RFC
 * 9112 6.3).
 */

/* Whether the headers give the end of the body in at most one way, which libevent
 * understands. */
bool persistence_is_framed(const struct evkeyvalq *headers);

/* Lets the connection stay idle after the response. If the request is not framed,
 * returns false and has the response close the connection instead. */
bool persistence_admit(struct evhttp_request *request);
