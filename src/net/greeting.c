/* SPDX-License-Identifier: MIT */
#include "net/greeting.h"

#include <assert.h>
#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

#include <event2/event.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "seal/sealed_stream.h"

/* A new socket has room for a whole message. If sending fails, so does receiving. */
static void
send_all(struct greeting *greeting, struct buffer *output)
{
	struct bytes bytes = buffer_bytes(output);

	if (bytes.len > 0) {
		greeting->is_answered = true;
		(void)send(greeting->socket, bytes.data, bytes.len, MSG_NOSIGNAL);
	}
	buffer_fini(output);
}

/* A host that does not know the key of the opener closes the connection. */
static void
on_lost(struct greeting *greeting)
{
	greeting->done(
		greeting->context, greeting->is_opener ? ERR_FOREIGN : ERR_UNREACHABLE);
}

/* Reads no further than to the end of a message, so that nothing has to be kept. */
static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	struct greeting *greeting = context;
	uint8_t data[GREETING_SIZE_MAX];
	size_t size = sealed_stream_greeting_left(greeting->stream);
	ssize_t len = recv(socket, data, size, 0);
	struct buffer output;
	enum err err;

	(void)what;
	if (len < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (len <= 0) {
		on_lost(greeting);
		return;
	}
	buffer_init(&output, GREETING_SIZE_MAX);
	err = sealed_stream_greet(
		greeting->stream, bytes_of(data, (size_t)len), &output);
	send_all(greeting, &output);
	if (err != ERR_OK || sealed_stream_greeting_left(greeting->stream) == 0)
		greeting->done(greeting->context, err);
}

void
greeting_begin(struct greeting *greeting, struct event_base *base, int socket,
	const struct keyring *keyring, bool is_opener)
{
	struct buffer output;

	greeting->socket = socket;
	greeting->is_opener = is_opener;
	greeting->readable =
		event_new(base, socket, EV_READ | EV_PERSIST, on_readable, greeting);
	assert(greeting->readable != NULL);
	(void)event_add(greeting->readable, NULL);
	buffer_init(&output, GREETING_SIZE_MAX);
	greeting->stream = sealed_stream_new(keyring, is_opener, &output);
	send_all(greeting, &output);
	on_readable(socket, EV_READ, greeting);
}

void
greeting_end(struct greeting *greeting)
{
	sealed_stream_free(greeting_take(greeting));
}

struct sealed_stream *
greeting_take(struct greeting *greeting)
{
	struct sealed_stream *stream = greeting->stream;

	if (greeting->readable != NULL)
		event_free(greeting->readable);
	greeting->readable = NULL;
	greeting->stream = NULL;
	return stream;
}
