/* SPDX-License-Identifier: MIT */
#include "control/connection.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/control.h"
#include "control/api/settings.h"
#include "control/call/call.h"
#include "control/clients/caller.h"
#include "control/clients/ephemeral.h"
#include "control/clients/holds.h"
#include "control/clients/queue.h"
#include "control/clients/seats.h"
#include "control/clients/topics.h"
#include "control/methods/watch.h"
#include "control/rpc/arena.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "os/clock.h"

#define READ_SIZE ((size_t)64 * 1024)

/* Larger memory is not kept for the next connection. */
#define SPARE_SIZE_MAX (2 * READ_SIZE)

/* A pipeline of writes may have this much output, so that thousands share a flush. */
#define HELD_SIZE_MAX ((size_t)256 * 1024)

struct connection {
	LIST_ENTRY(connection) entry;
	struct control *control;
	struct listener *listener;
	int fd;
	bool skipping;        /* inside a line that was too long */
	bool ended;           /* the client sends no more */
	bool has_asked;       /* something has come from the client */
	struct buffer input;  /* received and not read yet */
	uint64_t received_us; /* when the last of that came */
	struct buffer output; /* not sent yet */
	struct holds holds;   /* on that output */
	struct call call;     /* the current request, if it is open */
	struct ephemeral_keys ephemeral;
	struct watches watches;
	struct subscriber subscriber; /* of the call */
	struct seat seat;
	struct place place;
	struct caller caller;
	struct event *readable;
	struct event *writable;
	struct event *again; /* fires when there is something to look at or to tell */
};

static bool
is_temporary(int error)
{
	return error == EAGAIN || error == EWOULDBLOCK || error == EINTR;
}

/* The client has gone. The writes that it has sent still run, but it can add none. */
static void
stop_answering(struct connection *connection)
{
	connection->call.is_unheard = true;
	shutdown(connection->fd, SHUT_RDWR);
	holds_discard(&connection->holds);
}

static void
send_output(struct connection *connection)
{
	struct bytes bytes;

	while ((bytes = holds_sendable(&connection->holds)).len > 0) {
		ssize_t len = send(connection->fd, bytes.data, bytes.len, MSG_NOSIGNAL);

		if (len >= 0)
			holds_consume(&connection->holds, (size_t)len);
		else if (is_temporary(errno))
			return;
		else
			stop_answering(connection);
	}
}

/* Deletes the ephemeral keys, unless the client can connect again for them. */
static void
release(struct connection *connection)
{
	const struct control *control = connection->control;
	const struct control_host *host = &control->host;

	if (ephemeral_release(&connection->ephemeral,
		    control->is_handing_over ? NULL : host->node,
		    host->now(host->context)))
		host->flush(host->context);
}

void
connection_free(struct connection *connection)
{
	holds_release(&connection->holds);
	send_output(connection);
	holds_discard(&connection->holds);
	LIST_REMOVE(connection, entry);
	seat_leave(&connection->seat);
	connection->control->connection_count--;
	event_free(connection->readable);
	event_free(connection->writable);
	event_free(connection->again);
	release(connection);
	ephemeral_fini(&connection->ephemeral);
	call_drop(&connection->call);
	watches_fini(&connection->watches);
	/* Only now, since what was released above may have woken the connection. */
	place_leave(&connection->place);
	caller_fini(&connection->caller);
	buffer_fini(&connection->input);
	buffer_fini(&connection->output);
	close(connection->fd);
	free(connection);
}

/* --- memory --- */

/* A connection that has none takes over the memory of the last one that was idle. */
static void
borrow(struct buffer *buffer, struct buffer *spare)
{
	if (buffer->data != NULL || spare->data == NULL)
		return;
	*buffer = *spare;
	buffer_init(spare, spare->len_max);
}

static void
give_back(struct buffer *buffer, struct buffer *spare)
{
	if (spare->data != NULL || buffer->is_secret || buffer->size > SPARE_SIZE_MAX) {
		buffer_fini(buffer);
		return;
	}
	*spare = *buffer;
	buffer_init(buffer, spare->len_max);
}

/* --- reading --- */

static void
receive(struct connection *connection)
{
	const struct control_host *host = &connection->control->host;
	uint8_t *room;
	ssize_t len;

	borrow(&connection->input, &connection->control->spare_input);
	room = buffer_reserve(&connection->input, READ_SIZE);
	len = read(connection->fd, room, READ_SIZE);
	if (len < 0 && is_temporary(errno))
		return;
	connection->has_asked = connection->control->was_asked = true;
	connection->received_us = host->now(host->context).mono_us;
	/* What the client sent last counts as a line even without a newline. */
	if (len <= 0) {
		connection->ended = true;
		room[0] = '\n';
		len = 1;
	}
	buffer_commit(&connection->input, (size_t)len);
}

/* --- answering --- */

/* Answers the next line; blank ones are passed over. False when no line is complete.
 * One that is too long by then is refused and its rest dropped as it comes, so that the
 * input never grows beyond a line and a read. */
static bool
answer_line(struct connection *connection, struct reply *reply)
{
	size_t size_max = connection->control->settings.line_size_max;
	bool was_skipping = connection->skipping;
	struct bytes line = buffer_bytes(&connection->input);
	const uint8_t *end = line.len > 0 ? memchr(line.data, '\n', line.len) : NULL;

	if (end != NULL)
		line.len = (size_t)(end - line.data);
	connection->skipping = end == NULL && (was_skipping || line.len > size_max);
	if (line.len > size_max && !was_skipping)
		call_refuse_long(&connection->call, line, reply);
	else if (end != NULL && !was_skipping &&
		 strspn((const char *)line.data, " \t\r") < line.len)
		call_start(&connection->call, line, connection->received_us, reply);
	connection->input.is_secret |= connection->output.is_secret;
	if (end != NULL)
		buffer_consume(&connection->input, line.len + 1);
	else if (connection->skipping)
		buffer_consume(&connection->input, line.len);
	return end != NULL;
}

static bool
is_long_turn(const struct control *control)
{
	return control->host.turn_us(control->host.context) >= CONTROL_TURN_US;
}

/* Whether to answer one more request of this connection, after so many. */
static bool
has_time(const struct control *control, size_t count)
{
	return count == 0 ||
	       (count < control->settings.pending_count_max && !is_long_turn(control));
}

/* Whether there are notifications that can be written now. */
static bool
has_news(const struct connection *connection)
{
	return connection->call.batch == NULL &&
	       (connection->watches.is_behind ||
		       !LIST_EMPTY(&connection->ephemeral.lost));
}

/* Whether no further request is answered until some output is sent. Only writes that
 * wait for the disk may exceed the usual limit. */
static bool
is_full(const struct connection *connection)
{
	const struct holds *holds = &connection->holds;
	size_t len = buffer_len(&connection->output);

	if (len <= CALL_OUTPUT_SIZE_MAX)
		return false;
	return len > HELD_SIZE_MAX || !holds_end_output(holds) ||
	       connection->call.next != NULL || has_news(connection);
}

static void
tell_lost(struct connection *connection)
{
	struct buffer lines;

	if (LIST_EMPTY(&connection->ephemeral.lost))
		return;
	buffer_init(&lines, SIZE_MAX / 2);
	ephemeral_tell(&connection->ephemeral, &(struct reply){.output = &lines});
	holds_overtake(&connection->holds, buffer_bytes(&lines));
	buffer_fini(&lines);
}

/* Answers at most `pending_count_max` requests. True when requests are left, or the
 * current one waits. */
static bool
answer(struct connection *connection)
{
	struct control *control = connection->control;
	struct call *call = &connection->call;
	struct reply reply = {.output = &connection->output};
	size_t count = 0;
	bool is_told = call->is_unheard;
	/* A connection may only have changes to tell, which need no turn. */
	bool has_more = call_is_open(call) || buffer_len(&connection->input) > 0;

	borrow(&connection->output, &control->spare_output);
	/* The answer to a batch is one line, which nothing may interrupt. */
	if (call->batch == NULL && !call->is_unheard) {
		tell_lost(connection);
		is_told = !connection->watches.is_behind ||
			  watches_tell(&connection->watches, &reply);
	}
	call->waits = false;
	while (has_more && !call->waits && !is_full(connection) &&
		has_time(control, count)) {
		if (!call_is_open(call))
			has_more = answer_line(connection, &reply);
		else
			call_continue(call, &reply);
		count++;
	}
	/* What has already arrived is still answered. Within a long line, the client
	 * would get EPIPE before it reads the error. */
	if (call->must_hang_up && !connection->skipping)
		shutdown(connection->fd, SHUT_RD);
	has_more &= call_is_open(call) || buffer_len(&connection->input) > 0;
	return has_more || !is_told;
}

/* --- what to wait for --- */

/* Turns an event on or off. One that is on keeps its timeout: started anew with every
 * request it would never end. */
static void
watch(struct event *event, bool on, uint64_t timeout_ms)
{
	bool is_on = event_pending(event, EV_READ | EV_WRITE, NULL) != 0;
	struct timeval timeout = timeval_of(timeout_ms * MS_US);

	if (on && !is_on)
		event_add(event, timeout_ms != 0 ? &timeout : NULL);
	else if (!on && is_on)
		event_del(event);
}

/* Whether the request waits for its topics or its result, and no other has come. Such a
 * connection is read like an idle one, which shows at once when its client has gone. */
static bool
is_asleep(const struct connection *connection)
{
	const struct call *call = &connection->call;

	return call->waits && (call->has_topics || call->is_ready != NULL) &&
	       !connection->ended && buffer_len(&connection->input) == 0;
}

/* Sets the timers of a request that waits, and of the held responses. */
static void
plan_look(struct connection *connection, bool waits)
{
	const struct control *control = connection->control;
	uint64_t until_us = waits ? connection->call.until_us : DEADLINE_NONE;
	struct timeval look = timeval_of(control->look_ms * MS_US);

	if (!holds_are_empty(&connection->holds) &&
		holds_deadline(&connection->holds) < until_us)
		until_us = holds_deadline(&connection->holds);
	if (until_us != DEADLINE_NONE) {
		uint64_t now_us = control->host.now(control->host.context).mono_us;
		struct timeval wait =
			timeval_of(until_us > now_us ? until_us - now_us : 0);

		event_add(connection->again, &wait);
	}
	if (waits && !evtimer_pending(control->looking, NULL))
		event_add(control->looking, &look);
}

/* Has the connection served in this turn of the loop, or in a later one. */
static void
await_turn(struct connection *connection, bool is_fresh)
{
	struct control *control = connection->control;

	queue_add(&connection->listener->queue, &connection->place, is_fresh);
	if (!control->is_serving)
		event_active(control->serving, EV_TIMEOUT, 0);
}

/* Tells the seat what has become of its connection. */
static void
update_seat(struct connection *connection)
{
	seat_touch(&connection->seat,
		buffer_len(&connection->input) + buffer_len(&connection->output) +
			connection->call.size,
		connection->watches.size);
	seat_set_bonds(&connection->seat,
		connection->watches.count + (connection->ephemeral.count > 0));
}

/* Closes connections until the rest of this socket has enough memory. */
static void
limit_memory(struct control *control, const struct seats *seats)
{
	struct connection *holder;

	while ((holder = seats_find_holder(seats)) != NULL) {
		struct reply reply = {.output = &holder->output};

		/* An open call may have had its effect, or be in the middle of a line.
		 */
		if (!call_is_open(&holder->call) && buffer_len(&holder->input) > 0)
			call_refuse_displaced(&holder->call, &reply);
		control->counters.connections_displaced++;
		connection_free(holder);
	}
}

/* Reads what has come, answers it, and chooses the events to wait for. May free the
 * connection, and others. */
static void
serve(struct connection *connection)
{
	bool has_more;
	size_t owed;

	if (connection->place.is_fresh)
		receive(connection);
	holds_release(&connection->holds);
	has_more = answer(connection);
	send_output(connection);
	if (connection->call.waits && call_has_lost_client(&connection->call))
		stop_answering(connection);
	if (connection->call.is_unheard)
		call_cancel(&connection->call);
	owed = buffer_len(&connection->output);
	if (connection->ended && !has_more && owed == 0) {
		connection_free(connection);
		return;
	}

	bool is_paused = is_full(connection);
	bool is_idle = !has_more || is_asleep(connection);
	bool waits = connection->call.waits && !is_paused && !has_news(connection);

	watch(connection->writable, holds_sendable(&connection->holds).len > 0,
		connection->control->stall_ms);
	watch(connection->readable, !connection->ended && is_idle && !is_paused, 0);
	plan_look(connection, waits);
	if (has_more && !is_paused && !waits)
		await_turn(connection, false);
	/* There may be many idle connections, so they keep no memory. */
	if (is_idle && buffer_len(&connection->input) == 0)
		give_back(&connection->input, &connection->control->spare_input);
	if (!has_more && owed == 0)
		give_back(&connection->output, &connection->control->spare_output);
	update_seat(connection);
	limit_memory(connection->control, connection->seat.seats);
}

/* What has come is read in the turn of the connection, and nothing more before. */
static void
on_readable(evutil_socket_t fd, short what, void *context)
{
	struct connection *connection = context;

	(void)fd;
	(void)what;
	if (connection->place.queue != NULL && connection->place.is_fresh)
		event_del(connection->readable);
	else
		await_turn(connection, true);
}

static void
on_writable(evutil_socket_t fd, short what, void *context)
{
	struct connection *connection = context;

	(void)fd;
	if ((what & EV_TIMEOUT) != 0) {
		connection->control->counters.connections_stalled++;
		connection_free(connection);
		return;
	}
	send_output(connection);
	if (holds_sendable(&connection->holds).len <= CALL_OUTPUT_SIZE_MAX / 2)
		await_turn(connection, false);
	else
		update_seat(connection);
}

static void
on_again(evutil_socket_t fd, short what, void *context)
{
	(void)fd;
	(void)what;
	await_turn(context, false);
}

static void
on_watched(struct connection *connection)
{
	watches_fall_behind(&connection->watches);
	await_turn(connection, false);
}

static void
on_committed(struct connection *connection)
{
	await_turn(connection, false);
}

static void
on_awaited(struct connection *connection)
{
	const struct call *call = &connection->call;

	if (call->waits && (call->is_ready == NULL || call->is_ready(call)))
		await_turn(connection, false);
}

/* --- all connections --- */

/* Finds the waiting requests whose client has gone unnoticed, or whose time has passed
 * while the host was suspended. The others count as active, and so keep their seats. */
static void
on_looking(evutil_socket_t fd, short what, void *context)
{
	struct control *control = context;
	uint64_t now_us = control->host.now(control->host.context).mono_us;
	struct connection *connection;
	bool has_any = false;

	(void)fd;
	(void)what;
	LIST_FOREACH(connection, &control->connections, entry)
	{
		if (!connection->call.waits)
			continue;
		has_any = true;
		update_seat(connection);
		if (now_us >= connection->call.until_us ||
			(!is_asleep(connection) &&
				call_has_lost_client(&connection->call)))
			await_turn(connection, false);
	}
	if (has_any)
		control_wake(control);
	else
		event_del(control->looking);
}

/* Gives turns to the connections that wait now. Once the turn of the loop is long only
 * one to each socket gets a turn: the node has to hear its peers, and readers must not
 * hold up writers. */
static void
on_serving(evutil_socket_t fd, short what, void *context)
{
	static const struct timeval at_once = {0};
	struct control *control = context;
	struct listener *listeners = control->listeners;
	size_t counts[] = {listeners[0].queue.count, listeners[1].queue.count};

	(void)fd;
	(void)what;
	control->is_serving = true;
	do {
		for (size_t i = 0; i < 2; i++) {
			struct connection *connection =
				counts[i] > 0 ? queue_take(&listeners[i].queue) : NULL;

			if (connection == NULL) {
				counts[i] = 0;
				continue;
			}
			counts[i]--;
			serve(connection);
		}
	} while (counts[0] + counts[1] > 0 && !is_long_turn(control));
	if (control->is_changed)
		control->host.flush(control->host.context);
	if (control->wants_commit)
		holds_commit_all(control);
	control->is_changed = control->wants_commit = false;
	control->is_serving = false;
	if (listeners[0].queue.count + listeners[1].queue.count > 0)
		event_add(control->serving, &at_once);
}

void
connections_init(struct control *control)
{
	arena_install();
	control->serving = evtimer_new(control->base, on_serving, control);
	control->looking =
		event_new(control->base, -1, EV_PERSIST, on_looking, control);
	topics_init(&control->topics);
	queue_init(&control->listeners[0].queue);
	queue_init(&control->listeners[1].queue);
	buffer_init(&control->spare_input, SIZE_MAX / 2);
	buffer_init(&control->spare_output, SIZE_MAX / 2);
}

static struct subscriber
subscriber_of(struct connection *connection, void (*notify)(struct connection *))
{
	return (struct subscriber){
		.topics = &connection->control->topics,
		.notify = notify,
		.connection = connection,
	};
}

void
connection_new(struct listener *listener, int fd, struct caller caller)
{
	struct connection *connection = mem_new(sizeof(*connection));
	struct control *control = listener->control;
	struct event_base *base = control->base;

	connection->control = control;
	connection->fd = fd;
	connection->listener = listener;
	connection->caller = caller;
	connection->place.connection = connection;
	seat_take(&connection->seat, &listener->seats, caller.uid, connection);
	buffer_init(&connection->input, SIZE_MAX / 2);
	buffer_init(&connection->output, SIZE_MAX / 2);
	connection->holds = (struct holds){
		.control = control,
		.output = &connection->output,
		.wake = on_committed,
		.connection = connection,
	};
	connection->readable =
		event_new(base, fd, EV_READ | EV_PERSIST, on_readable, connection);
	connection->writable =
		event_new(base, fd, EV_WRITE | EV_PERSIST, on_writable, connection);
	connection->again = evtimer_new(base, on_again, connection);
	connection->ephemeral = (struct ephemeral_keys){
		.all = &control->ephemeral,
		.again = connection->again,
		.count_max = control->settings.ephemeral_count_max,
	};
	connection->watches = (struct watches){
		.control = control,
		.subscriber = subscriber_of(connection, on_watched),
	};
	connection->subscriber = subscriber_of(connection, on_awaited);
	connection->call = (struct call){
		.control = control,
		.fd = fd,
		.ephemeral = &connection->ephemeral,
		.watches = &connection->watches,
		.holds = &connection->holds,
		.subscriber = &connection->subscriber,
		.seat = &connection->seat,
		.caller = &connection->caller,
		.read_only = listener->read_only,
	};
	event_add(connection->readable, NULL);
	LIST_INSERT_HEAD(&control->connections, connection, entry);
	control->connection_count++;
}

/* The outcome of a quorum write that is cut off would be unknown. */
static bool
is_pending(const struct connection *connection)
{
	const struct call *call = &connection->call;

	if (!call->waits)
		return buffer_len(&connection->input) > 0;
	return connection->place.queue != NULL ||
	       (call->method->access == ACCESS_WRITE &&
		       call->args.wait >= WAIT_MAJORITY);
}

bool
control_expects_requests(struct control *control)
{
	const struct connection *connection;
	bool was_asked = control->was_asked;

	control->was_asked = false;
	if (was_asked || control_awaits_commit(control))
		return true;
	LIST_FOREACH(connection, &control->connections, entry)
	{
		if (!connection->has_asked || is_pending(connection))
			return true;
	}
	return false;
}

void
connections_close(struct control *control)
{
	while (!LIST_EMPTY(&control->connections))
		connection_free(LIST_FIRST(&control->connections));
	event_free(control->serving);
	event_free(control->looking);
	topics_fini(&control->topics);
	buffer_fini(&control->spare_input);
	buffer_fini(&control->spare_output);
	free(control->spare_arena);
}
