/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"

struct evhttp_request;

/*
 * Tells whether the client of a request still waits for the response. TCP shows the
 * same for a closed socket as for one that has only ended its sending side. So at the
 * end of the input, the first byte of the response is sent early: a closed socket
 * resets the connection, and an open one acknowledges it. A request that has only just
 * arrived counts as awaited in any case.
 */
struct requester {
	struct evhttp_request *request;
	bool is_probed; /* false at first */
};

enum requester_state {
	REQUESTER_WAITS,
	REQUESTER_UNKNOWN, /* ask again later */
	REQUESTER_GONE,
};

enum requester_state requester_check(struct requester *requester);

/* Returns the socket, which becomes readable at the end of the input; or -1. */
int requester_fd(const struct requester *requester);

/* Replaces http_respond() for a request that has been checked. */
void requester_respond(
	struct requester *requester, int status, const char *type, struct bytes body);
