/* SPDX-License-Identifier: MIT */
#pragma once

#include "http/server.h"

/* The process of an HTTP server. */

/* To be called first. Sets the allocators of the libraries, ignores SIGPIPE, and does
 * the work of an init process if this is one. */
void http_program_init(void);

/* Logs an error and returns false if the daemon's socket is the default although
 * RUMOR_SOCKET names another daemon's. Warns if it is another kind of file. */
bool http_program_check_socket(const char *path, bool is_default);

/* Warns of each argument of --host that is not a bare name. */
void http_program_check_hosts(const char *const *names, size_t count);

/* Listens, notifies systemd, and runs the loop until SIGINT or SIGTERM. Then closes all
 * connections, and returns the exit status. `listen` is the place, for the log. */
int http_program_serve(struct event_base *base, const struct http_settings *settings,
	const char *listen);
