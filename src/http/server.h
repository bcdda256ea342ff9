/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"

struct event_base;
struct evhttp_request;

/*
 * The HTTP server: libevent's, with the limits that it lacks. A connection stays open
 * after a response, unless that has the header "Connection: close".
 */
struct http;

/* Where it listens: at an address, or at a Unix socket if there is a path. */
struct http_place {
	struct address address;
	const char *path;
};

/* How long a client may take for each part of its request, and for the response. */
#define HTTP_TIMEOUT_S 10

/* The most that a server may allow. */
#define HTTP_BODY_SIZE_MAX ((size_t)512 * 1024)

/* Reads "127.0.0.1:7118" or "unix:/run/x.sock", which has to outlive the place. */
bool http_place_parse(
	const char *text, uint16_t default_port, struct http_place *ret_place);

/* Whether only this host can connect. */
bool http_place_is_local(const struct http_place *place);

/* Called for each request. It has to respond, but may do so later. */
typedef void (*http_handler)(struct evhttp_request *request, void *context);

struct http_settings {
	struct http_place place;
	http_handler handler;
	void *context;

	/* Further clients wait while the process has this many descriptors open. */
	int descriptor_count_max;

	/* A larger body gets 413. With 0, methods other than GET and HEAD get 501. */
	size_t body_size_max;

	/* Optional. Gets raw lines, without the line feed. Once it returns true, that
	 * connection may send bodies of up to HTTP_BODY_SIZE_MAX. */
	bool (*has_credentials)(struct bytes line, void *context);
};

/* Returns NULL, with errno, if it cannot listen there. */
struct http *http_new(struct event_base *base, const struct http_settings *settings);

/* Closes all connections. */
void http_free(struct http *http);
