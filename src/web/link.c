/* SPDX-License-Identifier: MIT */
#include "web/link.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>

#include "base/mem.h"

/* No answer is longer: that of member.list has some hundred bytes for each member, and
 * the pages of kv.list have a size. */
#define INPUT_SIZE_MAX ((size_t)16 << 20)

struct link {
	struct link_owner owner;
	char *path;
	int error; /* errno of the attempt to connect */
	struct bufferevent *stream;
};

/* --- losing it --- */

static void
lose(struct link *link, const char *reason)
{
	char why[256];

	snprintf(why, sizeof(why), "cannot reach rumord at %s: %s", link->path, reason);
	link->owner.lose(link->owner.context, why);
}

static void
on_event(struct bufferevent *stream, short what, void *context)
{
	struct link *link = context;

	(void)stream;
	if ((what & BEV_EVENT_TIMEOUT) != 0)
		lose(link, "no response");
	else if ((what & BEV_EVENT_EOF) != 0)
		lose(link, "connection closed");
	else
		lose(link, strerror(link->error != 0 ? link->error : errno));
}

/* --- messages --- */

/* Takes one line. The owner may free the link, so more of them are left to the next
 * call, and the owner is called last. */
static void
on_read(struct bufferevent *stream, void *context)
{
	struct link *link = context;
	struct evbuffer *input = bufferevent_get_input(stream);
	size_t len;
	char *line = evbuffer_readln(input, &len, EVBUFFER_EOL_LF);
	json_t *message;

	if (line == NULL)
		return;
	if (evbuffer_get_length(input) > 0)
		bufferevent_trigger(stream, EV_READ, BEV_TRIG_DEFER_CALLBACKS);
	message = json_loadb(line, len, 0, NULL);
	free(line);
	if (message != NULL)
		link->owner.take(link->owner.context, message);
	else
		lose(link, "invalid response");
	json_decref(message);
}

void
link_ask(struct link *link, int id, const char *method, json_t *params)
{
	struct evbuffer *output = bufferevent_get_output(link->stream);
	json_t *request = json_pack("{ss si ss so*}", "jsonrpc", "2.0", "id", id,
		"method", method, "params", params);
	char *text = json_dumps(request, JSON_COMPACT);

	if (text != NULL)
		evbuffer_add_printf(output, "%s\n", text);
	free(text);
	json_decref(request);
}

const char *
link_error(const json_t *message, int *ret_code)
{
	const json_t *error = json_object_get(message, "error");

	if (error == NULL)
		return NULL;
	*ret_code = (int)json_integer_value(json_object_get(error, "code"));
	return json_string_value(json_object_get(error, "message"));
}

/* --- making it --- */

/* A Unix socket connects at once or not at all. */
static int
connect_to(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int fd;

	if (strlen(path) >= sizeof(address.sun_path)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	memcpy(address.sun_path, path, strlen(path));
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd >= 0 &&
		connect(fd, (const struct sockaddr *)&address, sizeof(address)) != 0) {
		int error = errno;

		close(fd);
		errno = error;
		return -1;
	}
	return fd;
}

struct link *
link_new(struct event_base *base, const char *path, const struct link_owner *owner)
{
	struct timeval silence = {.tv_sec = LINK_SILENCE_S};
	struct link *link = mem_new(sizeof(*link));
	int fd = connect_to(path);

	link->owner = *owner;
	link->path = mem_copy_string(path);
	link->error = fd < 0 ? errno : 0;
	link->stream = bufferevent_socket_new(base, fd, BEV_OPT_CLOSE_ON_FREE);
	bufferevent_setcb(link->stream, on_read, NULL, on_event, link);
	if (fd < 0) {
		bufferevent_trigger_event(
			link->stream, BEV_EVENT_ERROR, BEV_TRIG_DEFER_CALLBACKS);
		return link;
	}
	bufferevent_setwatermark(link->stream, EV_READ, 0, INPUT_SIZE_MAX);
	bufferevent_set_timeouts(link->stream, &silence, &silence);
	bufferevent_enable(link->stream, EV_READ | EV_WRITE);
	return link;
}

void
link_free(struct link *link)
{
	if (link == NULL)
		return;
	bufferevent_free(link->stream);
	free(link->path);
	free(link);
}
