/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "control/clients/caller.h"
#include "control/clients/server.h"

/*
 * The conversation with one client. It answers requests in their order, and reads more
 * only when all so far are answered and little output waits. When the client has ended
 * its side, it closes once all answers are sent. When the client has gone, the writes
 * that it has sent still run, but nothing reads or waits for it.
 */
struct connection;

/* To be called before the first connection comes. connections_close() ends it. */
void connections_init(struct control *control);

/* Takes ownership of the descriptor and the caller, and a seat at the listener, which
 * must have one. The connection frees itself when the client is done or gone. */
void connection_new(struct listener *listener, int fd, struct caller caller);

/* Sends what can be sent at once, and closes the connection. */
void connection_free(struct connection *connection);

/* Closes all connections, when no other can come any more. */
void connections_close(struct control *control);
