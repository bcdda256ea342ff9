/* SPDX-License-Identifier: MIT */
#include "http/input.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/http.h>

#include "base/bytes.h"
#include "base/mem.h"

/* Of one request without credentials, including those around chunks. */
#define LINE_COUNT_MAX 256

/* The read that completes a request can bring this much of the next. */
#define READ_SIZE_MAX 4096

struct client {
	struct evhttp_connection *connection;
	size_t line_count; /* since the last response */
	bool is_trusted;
};

static struct http_settings server;

/* By descriptor, since nothing reports the end of a stream. */
static struct client *clients;
static size_t client_count;

static struct client *
client_of(struct bufferevent *stream)
{
	size_t fd = (size_t)bufferevent_getfd(stream);

	if (fd >= client_count) {
		client_count = 2 * fd + 1;
		clients = mem_resize(clients, client_count, sizeof(*clients));
	}
	return &clients[fd];
}

/* Looks at the lines that end in the new part. evhttp leaves an incomplete one in the
 * buffer. */
static bool
has_credentials(struct evbuffer *input, size_t old_len)
{
	const char *data = (const char *)evbuffer_pullup(input, -1);
	const char *end = data + evbuffer_get_length(input);
	const char *newline = memrchr(data, '\n', old_len);

	for (const char *at = newline != NULL ? newline + 1 : data;
		(newline = memchr(at, '\n', (size_t)(end - at))) != NULL;
		at = newline + 1)
		if (server.has_credentials(
			    bytes_of(at, (size_t)(newline - at)), server.context))
			return true;
	return false;
}

/* With a read watermark, libevent 2.1 would spin. */
static void
check_size(const struct client *client, struct bufferevent *stream)
{
	struct evbuffer *input = bufferevent_get_input(stream);
	size_t len = evbuffer_get_length(input);
	size_t body_size_max =
		client->is_trusted ? HTTP_BODY_SIZE_MAX : server.body_size_max;

	if (len <= body_size_max + READ_SIZE_MAX ||
		len <= INPUT_HEADERS_SIZE_MAX + READ_SIZE_MAX)
		return;
	/* Otherwise the handler could get the request that the error frees. */
	evbuffer_drain(input, len);
	bufferevent_trigger_event(
		stream, BEV_EVENT_READING | BEV_EVENT_ERROR, BEV_TRIG_DEFER_CALLBACKS);
}

/* Beyond the limit, evhttp rejects the next header or chunk. */
static void
count_line(struct client *client)
{
	if (client->is_trusted || ++client->line_count <= LINE_COUNT_MAX)
		return;
	evhttp_connection_set_max_headers_size(client->connection, 0);
	evhttp_connection_set_max_body_size(client->connection, 0);
}

static void
on_input(struct evbuffer *input, const struct evbuffer_cb_info *change, void *stream)
{
	struct client *client = client_of(stream);

	if (change->n_added == 0) {
		/* evhttp removes the end of each line in a step of its own. */
		if (change->n_deleted <= strlen("\r\n"))
			count_line(client);
		return;
	}
	if (!client->is_trusted && server.has_credentials != NULL &&
		has_credentials(input, change->orig_size)) {
		client->is_trusted = true;
		evhttp_connection_set_max_body_size(
			client->connection, HTTP_BODY_SIZE_MAX);
	}
	check_size(client, stream);
}

static void
on_output(struct evbuffer *output, const struct evbuffer_cb_info *change, void *stream)
{
	(void)output;
	if (change->n_added > 0)
		client_of(stream)->line_count = 0;
}

/* By now the stream has a descriptor, and its connection as the callbacks' argument. */
static void
on_first_input(
	struct evbuffer *input, const struct evbuffer_cb_info *change, void *stream)
{
	void *connection;

	bufferevent_getcb(stream, NULL, NULL, NULL, &connection);
	*client_of(stream) = (struct client){.connection = connection};
	evbuffer_remove_cb(input, on_first_input, stream);
	evbuffer_add_cb(input, on_input, stream);
	evbuffer_add_cb(bufferevent_get_output(stream), on_output, stream);
	on_input(input, change, stream);
}

void
input_limit(struct bufferevent *stream)
{
	bufferevent_set_max_single_read(stream, READ_SIZE_MAX);
	evbuffer_add_cb(bufferevent_get_input(stream), on_first_input, stream);
}

void
input_init(const struct http_settings *settings)
{
	server = *settings;
}

void
input_fini(void)
{
	free(clients);
	clients = NULL;
	client_count = 0;
}
