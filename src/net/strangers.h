/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/address.h"
#include "base/err.h"

struct event_base;
struct keyring;
struct sealed_stream;
struct stranger;

/*
 * Those who have connected and not proved yet that they have a key of the cluster.
 * There are few places for them, and when all are taken, the oldest one who has not
 * even shown a key gives way. So who connects again and again keeps out no member.
 */
#define STRANGER_COUNT_MAX 64

struct strangers {
	struct event_base *base;
	const struct keyring *keyring;
	uint64_t timeout_us; /* for the whole greeting */

	/* Called from the event loop. Somebody has proved to have a key: takes
	 * ownership of the socket and the stream. */
	void (*known)(void *context, int socket, struct sealed_stream *stream,
		const struct address *from);

	/* Somebody has not. */
	void (*failed)(void *context, enum err err, const struct address *from);
	void *context;

	TAILQ_HEAD(stranger_list, stranger) all; /* the oldest first */
	size_t count;
};

/* The members above are set. */
void strangers_init(struct strangers *strangers);
void strangers_fini(struct strangers *strangers);

/* Takes ownership of the socket. */
void strangers_add(struct strangers *strangers, int socket, const struct address *from);
