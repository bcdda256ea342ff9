/* SPDX-License-Identifier: MIT */
#pragma once

#include "http/server.h"

/* The process of an HTTP server. */

/* To be called first. Sets the allocators of the libraries, ignores SIGPIPE, and does
 * the work of an init process if this is one. */
void http_program_init(void);

/* Listens, notifies systemd, and runs the loop until SIGINT or SIGTERM. Then closes all
 * connections, and returns the exit status. `listen` is the place, for the log. */
int http_program_serve(struct event_base *base, const struct http_settings *settings,
	const char *listen);
