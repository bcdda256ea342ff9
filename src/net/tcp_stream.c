/* SPDX-License-Identifier: MIT */
#include "net/tcp_stream.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "net/socket.h"
#include "os/clock.h"
#include "seal/drop.h"
#include "wire/limits.h"

/* Acknowledgements cause no event, so progress is checked this often in each idle
 * timeout. */
#define CHECK_COUNT 15

/* The idle timeout grows by so many round trips, and at most by so many times itself.
 */
#define IDLE_ROUND_TRIP_COUNT 8
#define IDLE_STRETCH_MAX 3

/* A stream that ends after a silence this long, plus round trips, has stalled. */
#define STALL_US (1 * SECOND_US)

/* For how long a peer may go on sending on a stream that this host has closed. */
#define FLOOD_US (100 * MS_US)

/* For how long a host gets small segments after that. */
#define NARROW_LIFE_US (3600 * SECOND_US)

/* So many retransmission timeouts of the first large segment suggest a black hole. */
#define BLACK_HOLE_TIMEOUT_COUNT 3

static uint64_t
time_us(const struct tcp *tcp)
{
	return tcp->handlers.now_us(tcp->context);
}

static void
expect_within(struct tcp_stream *stream, uint64_t timeout_us)
{
	struct timeval timeout = timeval_of(timeout_us);

	(void)event_add(stream->timer, &timeout);
}

static uint64_t
check_interval_us(const struct tcp_stream *stream)
{
	return stream->tcp->settings.idle_timeout_us / CHECK_COUNT;
}

/* Begins to count what moves. */
static void
expect_movement(struct tcp_stream *stream)
{
	stream->moved_len = 0;
	stream->moved_us = stream->active_us = time_us(stream->tcp);
	expect_within(stream, check_interval_us(stream));
}

/* Returns whether these bytes complete what counts as progress. */
static bool
count_moved(struct tcp_stream *stream, size_t len)
{
	if (len == 0)
		return false;
	stream->active_us = time_us(stream->tcp);
	stream->moved_len += len;
	if (stream->moved_len < TCP_MOVE_SIZE_MIN)
		return false;
	stream->moved_len = 0;
	stream->moved_us = stream->active_us;
	return true;
}

static void
tell_moved(const struct tcp_stream *stream)
{
	const struct tcp *tcp = stream->tcp;

	if (!stream->closing && tcp->handlers.moved != NULL)
		tcp->handlers.moved(tcp->context, stream->number);
}

/* --- path MTU black holes --- */

/* Returns the entry of that host, or else the one that expires first. */
static struct narrow_path *
find_path(struct tcp *tcp, const struct address *host)
{
	struct narrow_path *oldest = &tcp->narrow_paths[0];

	for (size_t i = 0; i < NARROW_PATH_COUNT; i++) {
		struct narrow_path *path = &tcp->narrow_paths[i];

		if (address_equal(&path->host, host))
			return path;
		if (path->until_us < oldest->until_us)
			oldest = path;
	}
	return oldest;
}

int
tcp_segment_size(struct tcp *tcp, const struct address *to)
{
	struct address host = *to;
	const struct narrow_path *path;

	host.port = 0;
	path = find_path(tcp, &host);
	return address_equal(&path->host, &host) && time_us(tcp) < path->until_us
		       ? SOCKET_NARROW_SEGMENT_SIZE
		       : 0;
}

/* The stream ends. Only the sender sees that its segments are lost, so a stall is
 * enough to suspect the path; a wrong guess costs a few per cent of headers. */
static void
note_stall(struct tcp_stream *stream)
{
	uint64_t now_us = time_us(stream->tcp);
	uint64_t quiet_us = now_us - stream->active_us;
	struct address host = stream->peer;

	if (stream->state != TCP_STREAM_OPEN || quiet_us < STALL_US ||
		quiet_us < STALL_US + 2 * socket_progress(stream->socket).round_trip_us)
		return;
	host.port = 0;
	*find_path(stream->tcp, &host) = (struct narrow_path){
		.host = host,
		.until_us = now_us + NARROW_LIFE_US,
	};
}

/* Segments that are queued keep their size, so only a new connection can pass. One that
 * has delivered a full segment is merely congested. */
static bool
is_black_holed(const struct tcp_stream *stream, const struct socket_progress *progress)
{
	return progress->timeout_count >= BLACK_HOLE_TIMEOUT_COUNT &&
	       progress->segment_size > SOCKET_NARROW_SEGMENT_SIZE &&
	       progress->unacked_len > SOCKET_NARROW_SEGMENT_SIZE &&
	       stream->acked_len < progress->segment_size;
}

/* A FIN would wait behind the lost segments. */
static void
reset_on_close(const struct tcp_stream *stream)
{
	const struct linger linger = {.l_onoff = 1};

	(void)setsockopt(
		stream->socket, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
}

static void
give_up_number(struct tcp_stream *stream)
{
	if (!stream->nameless) {
		table_remove(&stream->tcp->streams, stream->number);
		stream->nameless = true;
	}
}

/* --- the end --- */

static void
end(struct tcp_stream *stream)
{
	struct tcp *tcp = stream->tcp;
	uint32_t number = stream->number;
	bool closing = stream->closing;

	note_stall(stream);
	tcp_stream_free(stream);
	if (!closing)
		tcp->handlers.closed(tcp->context, number);
}

static bool
is_idle(const struct tcp_stream *stream, uint64_t round_trip_us)
{
	uint64_t idle_us = stream->tcp->settings.idle_timeout_us;
	uint64_t quiet_us = time_us(stream->tcp) - stream->moved_us;
	uint64_t more_us = IDLE_ROUND_TRIP_COUNT * round_trip_us;

	if (more_us > IDLE_STRETCH_MAX * idle_us)
		more_us = IDLE_STRETCH_MAX * idle_us;
	return quiet_us > idle_us + more_us;
}

/* Returns how many bytes have moved since the last call without an event: those that
 * were acknowledged, and a segment that waits behind a lost one. */
static size_t
take_unseen_len(struct tcp_stream *stream, const struct socket_progress *progress)
{
	uint64_t known_len = stream->acked_len + progress->unacked_len;
	/* The handshake and the FIN count as unacknowledged, but not as sent. */
	size_t len = stream->sent_len > known_len
			     ? (size_t)(stream->sent_len - known_len)
			     : 0;

	stream->acked_len += len;
	if (!stream->has_received && !stream->closing &&
		progress->segment_count != stream->segment_count)
		len += TCP_MOVE_SIZE_MIN;
	stream->segment_count = progress->segment_count;
	stream->has_received = false;
	return len;
}

/* A peer that has everything but the FIN and still sends is reset: it does not know
 * that its bytes are discarded, and they may take a slow link for minutes. */
static void
check_progress(struct tcp_stream *stream)
{
	struct socket_progress progress = socket_progress(stream->socket);
	bool has_moved = count_moved(stream, take_unseen_len(stream, &progress));
	bool is_lost = !has_moved && is_black_holed(stream, &progress);

	if (is_lost)
		reset_on_close(stream);
	if (is_lost || is_idle(stream, progress.round_trip_us) ||
		(stream->is_flooded && progress.unacked_len <= 1)) {
		end(stream);
		return;
	}
	expect_within(stream, check_interval_us(stream));
	if (has_moved)
		tell_moved(stream);
}

static void
on_timer(evutil_socket_t socket, short what, void *context)
{
	struct tcp_stream *stream = context;

	(void)socket;
	(void)what;
	if (stream->greeting.stream != NULL)
		seal_drop(stream->tcp->settings.drops, ERR_TIMEOUT, &stream->peer);
	if (stream->state == TCP_STREAM_CONNECTING)
		end(stream);
	else
		check_progress(stream);
}

/* Closing now, with bytes of the peer unread, would reset the connection and could cost
 * the peer what was sent last. */
static void
linger(struct tcp_stream *stream)
{
	note_stall(stream);
	give_up_number(stream);
	event_del(stream->writable);
	(void)shutdown(stream->socket, SHUT_WR);
	stream->state = TCP_STREAM_LINGERING;
	expect_movement(stream);
}

/* All that `fill` had is sent. */
static void
rest(struct tcp_stream *stream)
{
	if (stream->input_ended)
		end(stream);
	else if (stream->closing)
		linger(stream);
	else
		event_del(stream->writable);
}

/* --- out --- */

/* Returns how many bytes the owner has written to `room`. */
static size_t
take_from_owner(const struct tcp_stream *stream, uint8_t *room)
{
	const struct tcp *tcp = stream->tcp;
	size_t len = 0;

	while (len < TCP_FILL_SIZE_MAX && !stream->nameless) {
		size_t left = TCP_FILL_SIZE_MAX - len;
		size_t added = tcp->handlers.fill(
			tcp->context, stream->number, room + len, left);

		assert(added <= left);
		if (added == 0)
			break;
		len += added;
	}
	return len;
}

static bool
fill(struct tcp_stream *stream)
{
	struct buffer *plain =
		stream->seal == NULL ? &stream->output : &stream->tcp->plain;
	uint8_t *room;
	size_t len;

	buffer_clear(plain);
	room = buffer_reserve(plain, TCP_FILL_SIZE_MAX);
	len = take_from_owner(stream, room);
	if (stream->seal == NULL)
		buffer_commit(&stream->output, len);
	else
		sealed_stream_send(stream->seal, bytes_of(room, len), &stream->output);
	return len > 0;
}

/* Sends one piece only, so that other streams get their turn. */
static void
send_some(struct tcp_stream *stream)
{
	struct bytes bytes = buffer_bytes(&stream->output);
	ssize_t len = send(stream->socket, bytes.data, bytes.len, MSG_NOSIGNAL);

	if (len >= 0) {
		buffer_consume(&stream->output, (size_t)len);
		stream->sent_len += (size_t)len;
		stream->active_us = time_us(stream->tcp);
	} else if (errno != EAGAIN && errno != EINTR) {
		end(stream);
	}
}

static void
establish(struct tcp_stream *stream, struct sealed_stream *seal)
{
	const struct tcp *tcp = stream->tcp;

	tcp_stream_open(stream, seal);
	if (!stream->closing)
		tcp->handlers.connected(tcp->context, stream->number);
}

static void
on_greeted(void *context, enum err err)
{
	struct tcp_stream *stream = context;

	if (err == ERR_OK) {
		refusals_reset(&stream->tcp->refusals, &stream->peer);
		establish(stream, greeting_take(&stream->greeting));
	} else {
		if (err == ERR_FOREIGN &&
			!refusals_add(&stream->tcp->refusals, &stream->peer))
			err = ERR_UNREACHABLE;
		seal_drop(stream->tcp->settings.drops, err, &stream->peer);
		end(stream);
	}
}

/* A peer that has closed before it was offered a key has not refused that key. */
static bool
is_closed_early(const struct tcp_stream *stream)
{
	uint8_t byte;

	return recv(stream->socket, &byte, sizeof(byte), MSG_PEEK) == 0;
}

/* Greeting has to be done within what is left of the time for connecting. */
static void
find_outcome(struct tcp_stream *stream)
{
	const struct tcp *tcp = stream->tcp;
	int error = 0;
	socklen_t len = sizeof(error);

	if (getsockopt(stream->socket, SOL_SOCKET, SO_ERROR, &error, &len) != 0 ||
		error != 0 || is_closed_early(stream)) {
		end(stream);
	} else if (tcp->settings.keyring == NULL) {
		establish(stream, NULL);
	} else {
		event_del(stream->writable);
		tell_moved(stream);
		greeting_begin(&stream->greeting, tcp->base, stream->socket,
			tcp->settings.keyring, true);
	}
}

static void
on_writable(evutil_socket_t socket, short what, void *context)
{
	struct tcp_stream *stream = context;

	(void)socket;
	(void)what;
	if (stream->state == TCP_STREAM_CONNECTING)
		find_outcome(stream);
	else if (buffer_len(&stream->output) > 0 || fill(stream))
		send_some(stream);
	else
		rest(stream);
}

void
tcp_stream_wake(struct tcp_stream *stream)
{
	if (stream->state == TCP_STREAM_OPEN)
		(void)event_add(stream->writable, NULL);
}

/* --- in --- */

/* Returns whether the peer wants to greet, but this host seals nothing. */
static bool
is_greeted_in_vain(struct tcp_stream *stream, struct bytes bytes)
{
	bool is_first = !stream->is_heard;

	stream->is_heard = true;
	return is_first && stream->seal == NULL && bytes.data[0] == GREETING_HELLO;
}

/* Tells the peer by the first byte of what is not sealed. */
static void
tell_open(struct tcp_stream *stream)
{
	static const uint8_t version = WIRE_VERSION;

	(void)send(stream->socket, &version, sizeof(version), MSG_NOSIGNAL);
	seal_drop(stream->tcp->settings.drops, ERR_FOREIGN, &stream->peer);
	end(stream);
}

/* Opens what was received if it is sealed. Returns false if it was changed. */
static bool
open_bytes(const struct tcp_stream *stream, struct bytes *bytes)
{
	struct buffer *plain = &stream->tcp->plain;

	if (stream->seal == NULL)
		return true;
	buffer_clear(plain);
	if (sealed_stream_receive(stream->seal, *bytes, plain) != ERR_OK)
		return false;
	*bytes = buffer_bytes(plain);
	return true;
}

static void
hand_over(struct tcp_stream *stream, size_t len)
{
	const struct tcp *tcp = stream->tcp;
	struct bytes bytes = bytes_of(tcp->received, len);
	bool has_moved;

	if (stream->closing) {
		if (stream->state == TCP_STREAM_LINGERING && !stream->is_flooded)
			expect_within(stream, FLOOD_US);
		stream->is_flooded = stream->state == TCP_STREAM_LINGERING;
		return;
	}
	stream->has_received = true;
	has_moved = count_moved(stream, len);
	if (is_greeted_in_vain(stream, bytes))
		tell_open(stream);
	else if (!open_bytes(stream, &bytes))
		end(stream);
	else if (bytes.len > 0 &&
		 !tcp->handlers.received(tcp->context, stream->number, bytes))
		tcp_stream_free(stream);
	else if (bytes.len == 0 && has_moved)
		tell_moved(stream);
}

static void
end_input(struct tcp_stream *stream)
{
	if (stream->state == TCP_STREAM_LINGERING) {
		end(stream);
		return;
	}
	event_del(stream->readable);
	stream->input_ended = true;
	tcp_stream_wake(stream);
}

static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	struct tcp_stream *stream = context;
	ssize_t len = recv(socket, stream->tcp->received, TCP_RECEIVE_SIZE, 0);

	(void)what;
	if (len > 0)
		hand_over(stream, (size_t)len);
	else if (len == 0)
		end_input(stream);
	else if (errno != EAGAIN && errno != EINTR)
		end(stream);
}

/* --- life --- */

static void
take_number(struct tcp_stream *stream)
{
	struct tcp_stream *before =
		table_put(&stream->tcp->streams, stream->number, stream);

	if (before != NULL) {
		assert(before->closing);
		before->nameless = true;
	}
}

struct tcp_stream *
tcp_stream_new(struct tcp *tcp, int socket, uint32_t number, const struct address *peer)
{
	struct tcp_stream *stream = mem_new(sizeof(*stream));

	stream->tcp = tcp;
	stream->socket = socket;
	stream->number = number;
	stream->peer = *peer;
	stream->greeting.done = on_greeted;
	stream->greeting.context = stream;
	buffer_init(&stream->output, TCP_OUTPUT_SIZE_MAX);
	stream->readable =
		event_new(tcp->base, socket, EV_READ | EV_PERSIST, on_readable, stream);
	stream->writable = event_new(
		tcp->base, socket, EV_WRITE | EV_PERSIST, on_writable, stream);
	stream->timer = event_new(tcp->base, -1, 0, on_timer, stream);
	assert(stream->readable != NULL);
	assert(stream->writable != NULL);
	assert(stream->timer != NULL);
	take_number(stream);
	LIST_INSERT_HEAD(&tcp->all, stream, link);
	tcp->stream_count++;
	return stream;
}

void
tcp_stream_free(struct tcp_stream *stream)
{
	give_up_number(stream);
	LIST_REMOVE(stream, link);
	stream->tcp->stream_count--;
	greeting_end(&stream->greeting);
	sealed_stream_free(stream->seal);
	event_free(stream->readable);
	event_free(stream->writable);
	event_free(stream->timer);
	if (stream->socket >= 0)
		close(stream->socket);
	buffer_fini(&stream->output);
	free(stream);
}

void
tcp_stream_await(struct tcp_stream *stream)
{
	if (stream->socket < 0) {
		event_active(stream->timer, EV_TIMEOUT, 0);
		return;
	}
	(void)event_add(stream->writable, NULL);
	expect_within(stream, stream->tcp->settings.connect_timeout_us);
}

void
tcp_stream_open(struct tcp_stream *stream, struct sealed_stream *seal)
{
	stream->seal = seal;
	socket_set(stream->socket, IPPROTO_TCP, TCP_NODELAY, 1);
	stream->state = TCP_STREAM_OPEN;
	stream->has_received = true; /* the handshake */
	(void)event_add(stream->readable, NULL);
	expect_movement(stream);
	tcp_stream_wake(stream);
}
