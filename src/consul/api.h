/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "consul/settings.h"

struct event_base;
struct evhttp_request;

/* Consul's HTTP API: checks and authorizes each request, and passes it to the reads or
 * the writes. */
struct api;

/* The settings must outlive the result. */
struct api *api_new(struct event_base *base, const struct consul_settings *settings);

/* The HTTP server must be freed first. */
void api_free(struct api *api);

/* The callbacks for http_new(). */
void api_handle(struct evhttp_request *request, void *context);
bool api_has_credentials(struct bytes line, void *context);
