/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "client/rumor.h"

struct event_base;

/*
 * Runs the asynchronous calls of one librumor connection in a libevent loop. The first
 * call opens the connection, which takes three descriptors until it is closed.
 * Responses arrive in order, so a method that waits needs a channel of its own.
 *
 * Handlers run only from the loop, and may do anything but free the channel.
 */
struct channel;

/* The `timeout_ms` of a read that fails at once if the node has not synced, instead of
 * holding up the later calls of its channel. */
#define CHANNEL_NO_WAIT_MS 1

/* The daemon is absent, has disconnected, or has not responded for RUMOR_TIMEOUT_MS.
 * The channel is already closed. `why` is a sentence without a full stop. */
typedef void (*channel_loss_handler)(void *context, const char *why);

/* The path must outlive the channel. `on_loss` may be NULL. */
struct channel *channel_new(struct event_base *base, const char *path,
	channel_loss_handler on_loss, void *context);
void channel_free(struct channel *channel);

/* Like rumor_call_async(), but takes ownership of the params. The request's handler may
 * be NULL, and gets only the daemon's responses; any other failure goes to the loss
 * handler. Returns the ID of the call. */
uint64_t channel_call(struct channel *channel, struct rumor_request request);

/* Like rumor_cancel(). */
void channel_cancel(struct channel *channel, uint64_t id);

/* Drops all calls without running their handlers. */
void channel_close(struct channel *channel);

bool channel_is_open(const struct channel *channel);

/* Returns a new message for the last error of a connection, with the next step if the
 * daemon cannot be reached or denies access. */
char *channel_describe_error(const struct rumor *rumor);
