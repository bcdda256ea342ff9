/* SPDX-License-Identifier: MIT */
#include "http/requester.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/http.h>

#include "http/response.h"

/* A script may send its request and close at once. */
#define FRESH_MS 100

static struct bufferevent *
stream_of(const struct requester *requester)
{
	struct evhttp_connection *connection =
		evhttp_request_get_connection(requester->request);

	return connection != NULL ? evhttp_connection_get_bufferevent(connection)
				  : NULL;
}

int
requester_fd(const struct requester *requester)
{
	struct bufferevent *stream = stream_of(requester);

	return stream != NULL ? bufferevent_getfd(stream) : -1;
}

/* The kernel also counts the time in which this process did not run. */
static bool
is_fresh(int fd)
{
	struct tcp_info info;
	socklen_t len = sizeof(info);

	return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) == 0 &&
	       info.tcpi_last_data_recv < FRESH_MS;
}

enum requester_state
requester_check(struct requester *requester)
{
	struct pollfd look = {.fd = requester_fd(requester), .events = POLLRDHUP};
	int unacknowledged_size = 1;

	if (look.fd < 0)
		return REQUESTER_GONE;
	if (poll(&look, 1, 0) == 0 || is_fresh(look.fd))
		return REQUESTER_WAITS;
	/* The output may still have a "100 Continue". */
	if (!requester->is_probed &&
		evbuffer_get_length(bufferevent_get_output(stream_of(requester))) == 0)
		requester->is_probed = send(look.fd, "H", 1, MSG_NOSIGNAL) == 1;
	if (requester->is_probed)
		(void)ioctl(look.fd, SIOCOUTQ, &unacknowledged_size);
	if (poll(&look, 1, 0) == 1 && (look.revents & (POLLHUP | POLLERR)) != 0)
		return REQUESTER_GONE;
	return unacknowledged_size == 0 ? REQUESTER_WAITS : REQUESTER_UNKNOWN;
}

void
requester_respond(
	struct requester *requester, int status, const char *type, struct bytes body)
{
	struct bufferevent *stream = stream_of(requester);

	http_respond(requester->request, status, type, body);
	if (stream == NULL || !requester->is_probed)
		return;

	struct evbuffer *output = bufferevent_get_output(stream);

	evbuffer_unfreeze(output, true);
	evbuffer_drain(output, 1);
	evbuffer_freeze(output, true);
}
