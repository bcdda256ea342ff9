/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/async.h"
#include "client/connection.h"
#include "client/node_state.h"
#include "client/ownership.h"
#include "client/rumor.h"

/*
 * All that belongs to a `struct rumor`, and what its calls have in common.
 *
 * The library runs inside other people's programs. So it never raises SIGPIPE, and
 * returns an error instead of aborting when memory is short.
 *
 * Requests are numbered, and the daemon answers them in their order. Some requests are
 * standing: watches and ephemeral keys. They are sent again on each new connection.
 */
#define ERROR_TEXT_SIZE 512
#define ERROR_REASON_SIZE 64

struct lease;
struct standing;
struct waiter;

struct rumor {
	/* The connection. */
	char *path;
	struct ownership ownership;
	int fd;       /* -1 while there is none */
	int timer_fd; /* wakes the program, at `wake_ms` */
	int epoll_fd; /* contains the other two */
	bool is_read_only;
	bool awaits_room; /* the program is also woken when the socket can be written */
	int error;        /* errno of the last attempt to connect, or of the loss */
	uint64_t wake_ms;
	struct queue input;  /* what was received but not read yet */
	size_t searched_len; /* the bytes at its start that have no newline */
	struct queue output; /* what is still to be sent */

	/* Requests and their answers. */
	unsigned timeout_ms;
	bool has_timeout;           /* the program has chosen it */
	json_int_t id;              /* of the last request */
	json_int_t first_id;        /* of the first request on this connection */
	json_int_t answered_id;     /* of the last request that was answered or lost */
	json_int_t locked_write_id; /* of the last write that was sent under a lock */
	bool has_generic_watch; /* from rumor_call(), so it ends with the connection */
	struct waiter *waiters;
	struct async async;

	/* What has to go on. */
	struct standing *standing;
	unsigned watch_id;      /* of the last watch */
	struct node_state node; /* as last reported on this connection */
	json_int_t status_id; /* of the request that asks for it, 0 if there is none */
	json_t *refusal; /* the answer to a standing request that has failed, or NULL */
	uint64_t again_ms;   /* when to try again what has failed, 0 if nothing has */
	unsigned loss_count; /* attempts to connect since the last answer */
	unsigned refusal_count; /* standing requests refused on this connection */
	struct lease *leases;
	unsigned lock_id; /* of the last lock */

	/* The program. */
	bool has_more; /* rumor_process() has not read all that has arrived */
	rumor_notification_handler handler;
	void *handler_context;
	unsigned depth; /* calls in progress: more than one if a handler makes calls */
	bool is_closed; /* will be freed when no call is in progress */
	char error_text[ERROR_TEXT_SIZE];
	char error_reason[ERROR_REASON_SIZE];
};

/* Each function that may call handlers is between these two. After the outermost one
 * has left, what handlers have ended is freed, perhaps `rumor` itself. */
void session_enter(struct rumor *rumor);
void session_leave(struct rumor *rumor);

/* Connects unless there is a connection, and sends the standing requests. */
enum rumor_result session_connect(struct rumor *rumor, uint64_t deadline_ms);

/* The two halves of rumor_process(), for calls that wait. The first also waits until
 * there is something to do, but not beyond `until_ms`; the second calls the handlers.
 */
void session_step(struct rumor *rumor, uint64_t until_ms);
void session_tell(struct rumor *rumor);

/* For a process that leaves the session to another one: closes only its own copy
 * of the socket. Nothing but rumor_close() may follow. */
void session_disown(struct rumor *rumor);

/* Has rumor_process() connect, or send standing requests, after a pause. That doubles
 * with each failure, which this counts. */
void session_retry_later(struct rumor *rumor, unsigned *failure_count);
