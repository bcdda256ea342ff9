/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

/*
 * The calls of rumor_call_async(). Any function that reads the socket may receive their
 * messages, so these are queued, and delivered in order by async_tell(). Completing a
 * call allocates nothing and cannot fail.
 */

struct async_call;
struct async_event;

struct async {
	/* The calls for which the daemon may still send something, oldest first. */
	struct async_call *calls;
	struct async_call *last_call;
	struct async_event *events;
	struct async_event *last_event;
	size_t call_count;    /* in either list */
	size_t backlog_size;  /* of the events, as received */
	uint64_t id;          /* of the last call */
	uint64_t due_ms;      /* no call times out before this; 0 = none does */
	uint64_t progress_ms; /* when a call last got a response or part of a listing */
	bool is_telling;      /* a handler is running */
};

/* Frees all calls without running their handlers. The socket must be closed. */
void async_fini(struct async *async);

/* Handle a message that was `size` bytes long. False if no call is concerned. */
bool async_take_answer(struct rumor *rumor, json_int_t id, json_t *answer, size_t size);
bool async_take_notification(struct rumor *rumor, json_t *message, size_t size);

/* Fails all calls, because the socket was closed with this errno. */
void async_disconnect(struct async *async, int error);

/* Fails the calls that have timed out. Call it after reading from the socket. */
void async_expire(struct rumor *rumor);

/* Whether the events should be delivered before more is read. */
bool async_is_congested(const struct async *async);

/* Delivers the events that are queued now. */
void async_tell(struct rumor *rumor);
