/* SPDX-License-Identifier: MIT */
#pragma once

#include "http/server.h"

struct bufferevent;

/*
 * Bounds the memory of requests that are still arriving. evhttp 2.1 limits neither the
 * line with the size of a chunk, nor the number of headers, which take 100 bytes each.
 * It also shows no header before it has the whole body, so credentials are looked for
 * in the raw input. They only raise the limits; the handler authorizes each request.
 *
 * This serves one server at a time, since libevent's callbacks have room only for the
 * stream.
 */

#define INPUT_HEADERS_SIZE_MAX 16384

/* Copies the settings. */
void input_init(const struct http_settings *settings);
void input_fini(void);

/* To be called for the stream of each new connection. */
void input_limit(struct bufferevent *stream);
