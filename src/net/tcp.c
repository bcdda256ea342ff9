/* SPDX-License-Identifier: MIT */
#include "net/tcp.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>
#include <event2/listener.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/mem.h"
#include "base/table.h"
#include "net/interface.h"
#include "net/refusals.h"
#include "net/sockaddr.h"
#include "net/socket.h"
#include "net/strangers.h"
#include "net/tcp_stream.h"
#include "seal/drop.h"
#include "seal/sealed_stream.h"

/* The pause after accept() has failed, usually for want of file descriptors. */
static const struct timeval listener_pause_time = {.tv_usec = 100000};

/* After so many connections other events get their turn, however many come. */
#define ACCEPT_COUNT_MAX 16

/* So many connections can wait for accept(). The system drops others, and then a member
 * only tries again after a second. */
#define BACKLOG 1024

/* With too many streams, frees the oldest one that only waits for its peer to close. */
static bool
may_have_more(struct tcp *tcp)
{
	struct tcp_stream *oldest = NULL;
	struct tcp_stream *stream;

	if (tcp->stream_count < tcp->settings.stream_count_max)
		return true;
	LIST_FOREACH(stream, &tcp->all, link)
	{
		if (stream->closing)
			oldest = stream;
	}
	if (oldest != NULL)
		tcp_stream_free(oldest);
	return oldest != NULL;
}

/* --- in --- */

static void
pause_listener(struct tcp *tcp, const struct timeval *time)
{
	evconnlistener_disable(tcp->listener);
	(void)event_add(tcp->listener_pause, time);
}

/* Tells the owner of a new stream. Without a keyring there is no `seal`. */
static void
on_known(void *context, int socket, struct sealed_stream *seal,
	const struct address *from)
{
	struct tcp *tcp = context;
	uint32_t number = 0;

	if (may_have_more(tcp) && tcp->handlers.accepted(tcp->context, from, &number)) {
		tcp_stream_open(tcp_stream_new(tcp, socket, number, from), seal);
	} else {
		sealed_stream_free(seal);
		close(socket);
	}
}

static void
on_accepted(struct evconnlistener *listener, evutil_socket_t socket,
	struct sockaddr *sockaddr, int sockaddr_len, void *context)
{
	static const struct timeval no_time;
	struct tcp *tcp = context;
	struct address from = sockaddr_address(sockaddr);

	(void)listener;
	(void)sockaddr_len;
	if (++tcp->accepted_count % ACCEPT_COUNT_MAX == 0)
		pause_listener(tcp, &no_time);
	if (tcp->settings.keyring != NULL)
		strangers_add(&tcp->strangers, socket, &from);
	else
		on_known(tcp, socket, NULL, &from);
}

/* The connection stays in the backlog, so the loop would spin without a pause. */
static void
on_accept_failed(struct evconnlistener *listener, void *context)
{
	(void)listener;
	pause_listener(context, &listener_pause_time);
}

static void
on_pause_over(evutil_socket_t socket, short what, void *context)
{
	struct tcp *tcp = context;

	(void)socket;
	(void)what;
	if (tcp->listener != NULL)
		evconnlistener_enable(tcp->listener);
}

/* --- out --- */

void
tcp_connect(struct tcp *tcp, const struct address *to, uint32_t stream)
{
	int socket = may_have_more(tcp) ? socket_connect(&tcp->settings.bind, to,
						  tcp_segment_size(tcp, to))
					: -1;

	tcp_stream_await(tcp_stream_new(tcp, socket, stream, to));
}

void
tcp_wake(struct tcp *tcp, uint32_t stream)
{
	struct tcp_stream *found = table_find(&tcp->streams, stream);

	if (found != NULL)
		tcp_stream_wake(found);
}

void
tcp_close(struct tcp *tcp, uint32_t stream)
{
	struct tcp_stream *found = table_find(&tcp->streams, stream);

	if (found != NULL) {
		found->closing = true;
		tcp_stream_wake(found);
	}
}

/* --- strangers --- */

static void
on_stranger_failed(void *context, enum err err, const struct address *from)
{
	const struct tcp *tcp = context;

	/* An old handshake may come from 0.7, whose first attempt was counted. */
	if (err != ERR_DENIED)
		seal_drop(tcp->settings.drops, err, from);
}

/* --- life --- */

static bool
start(void *context)
{
	struct tcp *tcp = context;
	int socket = -1;

	if (socket_bind(&tcp->settings.bind, SOCK_STREAM, &socket, &tcp->address) !=
		ERR_OK)
		return false;
	tcp->listener = evconnlistener_new(tcp->base, on_accepted, tcp,
		LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC, BACKLOG, socket);
	if (tcp->listener == NULL) {
		close(socket);
		return false;
	}
	evconnlistener_set_error_cb(tcp->listener, on_accept_failed);
	return true;
}

/* Streams over an interface that is gone end by themselves. */
static void
stop(void *context)
{
	struct tcp *tcp = context;

	if (tcp->listener != NULL)
		evconnlistener_free(tcp->listener);
	tcp->listener = NULL;
}

enum err
tcp_new(struct event_base *base, const struct tcp_settings *settings,
	const struct tcp_handlers *handlers, void *context, struct tcp **ret_tcp)
{
	struct tcp *tcp = mem_new(sizeof(*tcp));

	tcp->base = base;
	tcp->settings = *settings;
	tcp->handlers = *handlers;
	tcp->context = context;
	LIST_INIT(&tcp->all);
	table_init(&tcp->streams);
	refusals_init(&tcp->refusals);
	buffer_init(&tcp->plain, TCP_PLAIN_SIZE_MAX);
	tcp->strangers = (struct strangers){
		.base = base,
		.keyring = settings->keyring,
		.timeout_us = settings->connect_timeout_us,
		.known = on_known,
		.failed = on_stranger_failed,
		.context = tcp,
	};
	strangers_init(&tcp->strangers);
	tcp->address = settings->bind.address;
	tcp->listener_pause = event_new(base, -1, 0, on_pause_over, tcp);
	tcp->interface = (struct interface){
		.name = tcp->settings.bind.interface,
		.start = start,
		.stop = stop,
		.context = tcp,
	};
	if (!interface_watch(&tcp->interface, base)) {
		tcp_free(tcp);
		return ERR_IO;
	}
	*ret_tcp = tcp;
	return ERR_OK;
}

void
tcp_free(struct tcp *tcp)
{
	if (tcp == NULL)
		return;
	while (!LIST_EMPTY(&tcp->all))
		tcp_stream_free(LIST_FIRST(&tcp->all));
	strangers_fini(&tcp->strangers);
	interface_unwatch(&tcp->interface);
	if (tcp->listener_pause != NULL)
		event_free(tcp->listener_pause);
	table_fini(&tcp->streams);
	refusals_fini(&tcp->refusals);
	buffer_fini(&tcp->plain);
	free(tcp);
}
