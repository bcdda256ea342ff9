/* SPDX-License-Identifier: MIT */
#pragma once

#include "http/server.h"

/* Serves one request with the handler, on a temporary Unix socket, and returns the
 * status of the response. `head` lacks the last two line ends. */
long http_status(
	struct event_base *base, http_handler handler, void *context, const char *head);
