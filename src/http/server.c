/* SPDX-License-Identifier: MIT */
#include "http/server.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/listener.h>
#include <event2/util.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "http/input.h"
#include "os/clock.h"
#include "os/socket_file.h"

#define ROOM_US (100 * MS_US)

/* The group may connect: a reverse proxy. */
#define SOCKET_MODE 0660
#define BACKLOG 1024

struct http {
	struct evhttp *server;
	struct evconnlistener *listener;
	struct event *room; /* fires to see whether there is room again */
	struct socket_file file;
	int descriptor_count_max;
};

#define UNIX_PREFIX "unix:"

bool
http_place_parse(const char *text, uint16_t default_port, struct http_place *ret_place)
{
	struct http_place place = {0};

	if (strncmp(text, UNIX_PREFIX, strlen(UNIX_PREFIX)) == 0)
		place.path = text + strlen(UNIX_PREFIX);
	else if (address_parse(text, default_port, &place.address) != ERR_OK)
		return false;
	if (place.path != NULL && place.path[0] == '\0')
		return false;
	*ret_place = place;
	return true;
}

bool
http_place_is_local(const struct http_place *place)
{
	return place->path != NULL || address_is_loopback(&place->address);
}

/* --- the number of connections --- */

/* evhttp does not count them. But the system always gives the lowest descriptor that is
 * free. */
static bool
has_room(const struct http *http)
{
	int fd = fcntl(evconnlistener_get_fd(http->listener), F_DUPFD_CLOEXEC, 0);

	if (fd >= 0)
		close(fd);
	return fd >= 0 && fd < http->descriptor_count_max;
}

static void
look_for_room(struct http *http)
{
	struct timeval time = timeval_of(ROOM_US);

	if (has_room(http)) {
		evconnlistener_enable(http->listener);
	} else {
		evconnlistener_disable(http->listener);
		event_add(http->room, &time);
	}
}

static void
on_room(evutil_socket_t fd, short what, void *context)
{
	(void)fd;
	(void)what;
	look_for_room(context);
}

/* There is a new connection, which needs a stream. */
static struct bufferevent *
on_connection(struct event_base *base, void *context)
{
	/* Since libevent 2.2, evhttp leaves it to the stream to close the socket. */
	struct bufferevent *stream =
		bufferevent_socket_new(base, -1, BEV_OPT_CLOSE_ON_FREE);

	look_for_room(context);
	input_limit(stream);
	return stream;
}

/* --- listening --- */

#ifndef __GLIBC__
/* libevent 2.1 asks for the name of each peer, and exits if it gets none. Only glibc
 * has one for a Unix socket. Nothing in this program uses the name, so this function
 * takes the place of the one in the C library. */
int
getnameinfo(const struct sockaddr *restrict address, socklen_t address_size,
	char *restrict host, socklen_t host_size, char *restrict service,
	socklen_t service_size, int flags)
{
	(void)address;
	(void)address_size;
	(void)flags;
	snprintf(host, host_size, "unknown");
	snprintf(service, service_size, "0");
	return 0;
}
#endif

/* Returns NULL with errno. */
static struct evconnlistener *
listen_at(struct event_base *base, const struct http_place *place,
	struct socket_file *file)
{
	const unsigned flags = LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC;
	struct sockaddr_storage storage = {0};
	int size = sizeof(storage);
	char text[ADDRESS_TEXT_SIZE];
	enum err err;

	if (place->path == NULL) {
		evutil_parse_sockaddr_port(address_format(&place->address, text),
			(struct sockaddr *)&storage, &size);
		return evconnlistener_new_bind(base, NULL, NULL,
			flags | LEV_OPT_REUSEABLE, BACKLOG,
			(const struct sockaddr *)&storage, size);
	}
	err = socket_file_init(file, place->path, SOCKET_MODE);
	if (err == ERR_DUPLICATE)
		errno = EADDRINUSE;
	return err == ERR_OK ? evconnlistener_new(base, NULL, NULL, flags, 0, file->fd)
			     : NULL;
}

/* Connections inherit this. Otherwise the end of a long response can wait for a delayed
 * acknowledgement. A Unix socket rejects the option, and does not need it. */
static void
disable_nagle(struct evconnlistener *listener)
{
	const int on = 1;

	(void)setsockopt(evconnlistener_get_fd(listener), IPPROTO_TCP, TCP_NODELAY, &on,
		sizeof(on));
}

static void
limit_bodies(struct evhttp *server, size_t size_max)
{
	evhttp_set_max_body_size(server, (ev_ssize_t)size_max);
	evhttp_set_allowed_methods(
		server, size_max > 0 ? UINT16_MAX : EVHTTP_REQ_GET | EVHTTP_REQ_HEAD);
	/* A client that is still sending would get a reset instead of the 413. */
	if (size_max > 0)
		evhttp_set_flags(server, EVHTTP_SERVER_LINGERING_CLOSE);
}

struct http *
http_new(struct event_base *base, const struct http_settings *settings)
{
	struct http *http = mem_new(sizeof(*http));

	http->listener = listen_at(base, &settings->place, &http->file);
	if (http->listener == NULL) {
		free(http);
		return NULL;
	}
	disable_nagle(http->listener);
	http->descriptor_count_max = settings->descriptor_count_max;
	http->room = event_new(base, -1, 0, on_room, http);
	http->server = evhttp_new(base);
	input_init(settings);
	limit_bodies(http->server, settings->body_size_max);
	evhttp_set_max_headers_size(http->server, INPUT_HEADERS_SIZE_MAX);
	evhttp_set_timeout(http->server, HTTP_TIMEOUT_S);
	evhttp_set_default_content_type(http->server, NULL);
	evhttp_set_bevcb(http->server, on_connection, http);
	evhttp_set_gencb(http->server, settings->handler, settings->context);
	evhttp_bind_listener(http->server, http->listener);
	return http;
}

void
http_free(struct http *http)
{
	evhttp_free(http->server);
	input_fini();
	event_free(http->room);
	socket_file_fini(&http->file);
	free(http);
}
