/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "seal/sealed_stream.h"

struct event;
struct event_base;

/*
 * The beginning of a connection, in which both sides prove that they have a key of the
 * cluster (seal/sealed_stream.h). Whatever the other side sends, this takes no more
 * than an event and some hundred bytes.
 */
struct greeting {
	/* Called from the event loop when the greeting is over. Without an error, take
	 * the sealed stream. Otherwise the other side seals nothing (ERR_VERSION), has
	 * another key (ERR_FOREIGN), is no rumord (ERR_MALFORMED), or has closed the
	 * connection (ERR_UNREACHABLE); see also sealed_stream_greet(). */
	void (*done)(void *context, enum err err);
	void *context;

	int socket;
	bool is_opener;
	bool is_answered; /* the other side has shown a key, which may be recorded */
	struct event *readable;
	struct sealed_stream *stream;
};

/* Begins to greet over a connected socket, which is borrowed, as is the keyring. What
 * the other side has said already is taken at once, so `done` may be called. */
void greeting_begin(struct greeting *greeting, struct event_base *base, int socket,
	const struct keyring *keyring, bool is_opener);

/* Does nothing if the greeting has not begun, or has ended. */
void greeting_end(struct greeting *greeting);

/* Ends the greeting and returns the stream, which the caller frees. */
struct sealed_stream *greeting_take(struct greeting *greeting);
