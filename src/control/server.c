/* SPDX-License-Identifier: MIT */
#include "control/clients/server.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "control/clients/caller.h"
#include "control/clients/ephemeral.h"
#include "control/clients/holds.h"
#include "control/connection.h"
#include "control/methods/methods.h"
#include "control/methods/watch.h"
#include "gossip/request.h"

/* How long to wait when the process or the system is out of descriptors. */
static const struct timeval retry_delay = {.tv_usec = 100 * 1000};

/* After a reload, how long clients have to connect again for their ephemeral keys.
 * Those of librumor do so within a second. */
static const struct timeval return_time = {.tv_sec = 5};

/* More clients than this have to wait for the next turn of the loop. */
#define ACCEPT_COUNT_MAX 16

/* The clients of a socket may take the memory of so many lines of the largest size. */
#define LONG_LINE_COUNT_MAX 32

/* They may always take this much, because the size of a response does not depend on
 * the limit for requests: a page of keys can end with a value that JSON escapes to
 * 6 MiB. */
#define BUFFERS_SIZE_MIN ((size_t)16 << 20)

/* --- clients that come --- */

static void
welcome(struct listener *listener, int fd)
{
	struct control *control = listener->control;
	struct connection *idlest = seats_find_idlest(&listener->seats);
	struct caller caller;

	if (caller_init(&caller, fd, &control->settings) != ERR_OK) {
		close(fd);
		return;
	}
	if (idlest != NULL) {
		control->counters.connections_displaced++;
		connection_free(idlest);
	}
	control->counters.connections++;
	connection_new(listener, fd, caller);
}

static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	struct listener *listener = context;

	(void)what;
	for (int i = 0; i < ACCEPT_COUNT_MAX; i++) {
		int fd = accept4(socket, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

		if (fd >= 0) {
			welcome(listener, fd);
			continue;
		}
		if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
			event_del(listener->readable);
			event_add(listener->retry, &retry_delay);
		}
		return;
	}
}

static void
on_retry(evutil_socket_t fd, short what, void *context)
{
	struct listener *listener = context;

	(void)fd;
	(void)what;
	event_add(listener->readable, NULL);
}

/* --- opening and closing --- */

static enum err
listen_at(struct control *control, bool read_only, const char *path)
{
	struct listener *listener = &control->listeners[read_only];
	/* The rules decide, not the mode of the file. Only a private daemon has none.
	 */
	bool is_for_all = read_only || control->settings.rules.count > 0;
	mode_t mode = is_for_all ? 0666 : 0660;
	int kept = control->host.listening[read_only];

	if (kept < 0 || !socket_file_adopt(&listener->file, kept, path, mode)) {
		enum err err = socket_file_init(&listener->file, path, mode);

		if (err != ERR_OK)
			return err;
	}
	listener->control = control;
	listener->read_only = read_only;
	listener->seats.count_max = control->settings.connection_count_max;
	listener->seats.size_max =
		LONG_LINE_COUNT_MAX * control->settings.line_size_max;
	if (listener->seats.size_max < BUFFERS_SIZE_MIN)
		listener->seats.size_max = BUFFERS_SIZE_MIN;
	listener->retry = evtimer_new(control->base, on_retry, listener);
	listener->readable = event_new(control->base, listener->file.fd,
		EV_READ | EV_PERSIST, on_readable, listener);
	event_add(listener->readable, NULL);
	return ERR_OK;
}

static void
stop_listening(struct listener *listener)
{
	int fd = listener->file.fd;

	if (listener->readable == NULL)
		return;
	event_free(listener->readable);
	event_free(listener->retry);
	socket_file_fini(&listener->file);
	close(fd);
}

/* The clients of these keys have not connected again. */
static void
on_return_end(evutil_socket_t fd, short what, void *context)
{
	struct control *control = context;
	const struct control_host *host = &control->host;

	(void)fd;
	(void)what;
	if (ephemeral_release(
		    &control->returning, host->node, host->now(host->context)))
		host->flush(host->context);
}

static void
await_return(struct control *control)
{
	control->returning = (struct ephemeral_keys){
		.all = &control->ephemeral,
		.count_max = SIZE_MAX,
	};
	control->return_end = evtimer_new(control->base, on_return_end, control);
	ephemeral_bind_rest(&control->returning, control->host.node);
	if (control->returning.count > 0)
		event_add(control->return_end, &return_time);
}

enum err
control_new(struct event_base *base, const struct control_settings *settings,
	const struct control_host *host, struct control **ret_control,
	const char **ret_path)
{
	struct control *control = mem_new(sizeof(*control));
	struct status status;
	enum err err;

	*control = (struct control){
		.base = base,
		.settings = *settings,
		.host = *host,
		.methods = method_table,
		.stall_ms = CONTROL_STALL_MS,
		.look_ms = CONTROL_LOOK_MS,
	};
	connections_init(control);
	ephemeral_init_all(&control->ephemeral);
	await_return(control);
	feed_init(&control->feed);
	node_watch(host->node);
	node_status(host->node, &status);
	control->is_synced = status.initialized && host->was_synced;
	*ret_path = settings->path;
	err = listen_at(control, false, settings->path);
	if (err == ERR_OK && settings->read_only_path[0] != '\0') {
		*ret_path = settings->read_only_path;
		err = listen_at(control, true, settings->read_only_path);
	}
	if (err != ERR_OK) {
		int error = errno;

		control_free(control);
		errno = error;
		return err;
	}
	*ret_control = control;
	return ERR_OK;
}

void
control_free(struct control *control)
{
	if (control == NULL)
		return;
	stop_listening(&control->listeners[0]);
	stop_listening(&control->listeners[1]);
	connections_close(control);
	ephemeral_release(&control->returning, NULL, (struct now){0});
	ephemeral_fini(&control->returning);
	event_free(control->return_end);
	feed_fini(&control->feed);
	free(control);
}

/* --- what the daemon tells --- */

void
control_wake(struct control *control)
{
	topics_publish(&control->topics, TOPIC_ANY, TOPIC_NO_TEXT);
	waits_publish_status(control);
	holds_wake_due(control);
}

bool
control_is_synced(struct control *control)
{
	struct status status;

	if (!control->is_synced) {
		node_status(control->host.node, &status);
		control->is_synced = status.synced;
	}
	return control->is_synced;
}

void
control_node_turned(struct control *control)
{
	watches_take_changes(control);
	if (control->wait_count > 0)
		control_wake(control);
}

void
control_hand_over(struct control *control, bool keeps_sockets, int ret_listening[2])
{
	control->is_handing_over = true;
	for (size_t i = 0; i < 2; i++) {
		struct listener *listener = &control->listeners[i];
		bool is_kept = keeps_sockets && listener->readable != NULL;

		ret_listening[i] = is_kept ? socket_file_keep(&listener->file) : -1;
		if (is_kept) {
			event_del(listener->readable);
			event_del(listener->retry);
		}
	}
}

void
control_stop_telling(struct control *control)
{
	control->is_ending = true;
	feed_forget(&control->feed, control->feed.last);
}

void
control_lost(struct control *control, struct bytes key)
{
	ephemeral_lose(&control->ephemeral, key);
}
