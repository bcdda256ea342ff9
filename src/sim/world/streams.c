/* SPDX-License-Identifier: MIT */
#include "sim/world/streams.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/node.h"
#include "sim/world/link.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"
#include "sim/world/traffic.h"

/* How long a host waits for a stream that nobody answers. */
#define CONNECT_TIMEOUT_US (3 * SECOND_US)

/* How long a stream may go without a byte. */
#define IDLE_TIMEOUT_US (15 * SECOND_US)

#define STREAM_CHUNK_SIZE 65536

/* On a narrow link so many bytes of a stream are queued at a time, so that datagrams
 * need not wait for all of it. */
#define STREAM_WINDOW_SIZE 16384

static const struct bytes nothing;

/* One host's end of an established stream. */
struct stream_end {
	struct host *peer;
	uint64_t peer_epoch;
	uint32_t peer_stream;
	uint64_t last_us;  /* when all that was sent has arrived */
	uint64_t moved_us; /* when bytes were last sent or received */
	bool waits;        /* until the link has sent what is queued */
	bool broken; /* something was lost for good, so what follows is not delivered */
};

/* --- ends --- */

/* Posts an event that has no bytes to a host itself. */
static void
post_own(struct host *host, enum event_kind kind, uint32_t stream, uint64_t at_us)
{
	link_post(event_new(kind, stream, nothing), host, host, at_us);
}

static void
add_end(struct host *host, uint32_t stream, struct host *peer, uint32_t peer_stream)
{
	const struct stream_end end = {
		.peer = peer,
		.peer_epoch = peer->epoch,
		.peer_stream = peer_stream,
		.moved_us = host->world->network.now_us,
	};

	table_put(&host->peers, stream, mem_copy(&end, sizeof(end)));
	post_own(host, EVENT_STREAM_IDLE, stream, end.moved_us + IDLE_TIMEOUT_US);
}

/* Tells a host after that time that its stream is gone. */
static void
tell_end(struct host *host, uint32_t stream, uint64_t after_us)
{
	post_own(
		host, EVENT_STREAM_END, stream, host->world->network.now_us + after_us);
}

/* Tells the other end, if that host has not gone. */
static void
tell_peer_end(const struct stream_end *end, uint64_t after_us)
{
	if (end->peer->epoch == end->peer_epoch)
		tell_end(end->peer, end->peer_stream, after_us);
}

static uint64_t
packet_us(struct host *from, const struct host *to)
{
	return link_stream_at_us(from, to, 0) - from->world->network.now_us;
}

void
streams_break(struct host *host)
{
	size_t cursor = 0;
	struct stream_end *end;

	while ((end = table_next(&host->peers, &cursor)) != NULL) {
		tell_peer_end(end, packet_us(host, end->peer));
		free(end);
	}
	table_clear(&host->peers);
}

/* --- sending --- */

void
streams_open(struct host *host, uint32_t stream, const struct address *address)
{
	struct world *world = host->world;
	const struct host *to = link_find(world, address);
	uint64_t passes_us;
	struct event *event;

	if (to == NULL) {
		tell_end(host, stream,
			delay_draw(&world->paths.usual.delay, &world->network.prng));
		return;
	}
	passes_us = packet_us(host, to);
	if (!link_is_open(host, to) || passes_us >= CONNECT_TIMEOUT_US) {
		tell_end(host, stream, CONNECT_TIMEOUT_US);
		return;
	}
	event = event_new(EVENT_ACCEPT, stream, nothing);
	event->from_epoch = host->epoch;
	link_post(event, host, to, world->network.now_us + passes_us);
}

/* Posts an event that arrives after all that was sent on the stream before. */
static void
post_on_stream(struct host *host, struct stream_end *end, struct event *event)
{
	uint64_t at_us = link_stream_at_us(host, end->peer, event->len);

	if (at_us < end->last_us)
		at_us = end->last_us;
	end->last_us = at_us;
	end->moved_us = host->world->network.now_us;
	event->stream = end->peer_stream;
	link_post(event, host, end->peer, at_us);
	event->epoch = end->peer_epoch;
}

static size_t
fill(struct host *host, uint32_t stream, uint8_t *chunk, size_t size)
{
	recording_add(host->recording,
		&(struct input){.kind = INPUT_FILL, .stream = stream, .number = size});
	return node_stream_fill(host->node, stream, chunk, size);
}

void
streams_pump(struct host *host, uint32_t stream)
{
	struct stream_end *end = table_find(&host->peers, stream);
	size_t size = host->bytes_per_s == 0 ? STREAM_CHUNK_SIZE : STREAM_WINDOW_SIZE;
	uint8_t chunk[STREAM_CHUNK_SIZE];
	size_t len;

	if (end == NULL || end->waits)
		return;
	while (!end->waits && (len = fill(host, stream, chunk, size)) > 0) {
		host->world->network.bytes_sent += (double)len * SEGMENT_OVERHEAD;
		traffic_show(host, end->peer, SIGHT_SAID, bytes_of(chunk, len));
		post_on_stream(host, end,
			event_new(EVENT_STREAM_BYTES, 0, bytes_of(chunk, len)));
		if (host->bytes_per_s == 0)
			continue;
		end->waits = true;
		post_own(host, EVENT_STREAM_PUMP, stream, host->link_free_us);
	}
}

void
streams_close(struct host *host, uint32_t stream)
{
	struct stream_end *end = table_remove(&host->peers, stream);

	if (end == NULL)
		return;
	post_on_stream(host, end, event_new(EVENT_STREAM_END, 0, nothing));
	free(end);
}

/* --- what arrives --- */

static void
accept_stream(struct host *host, const struct event *event)
{
	struct host *from = host->world->hosts[event->from];
	struct now now = host_now(host);
	uint32_t stream;

	if (from->epoch != event->from_epoch)
		return;
	recording_add(host->recording,
		&(struct input){
			.kind = INPUT_ACCEPT, .now = now, .address = from->address});
	if (node_stream_accept(host->node, &from->address, now, &stream) != ERR_OK) {
		tell_end(from, event->stream, packet_us(host, from));
		return;
	}
	add_end(host, stream, from, event->stream);
	add_end(from, event->stream, host, stream);
	post_on_stream(host, table_find(&host->peers, stream),
		event_new(EVENT_CONNECTED, 0, nothing));
}

static void
receive(struct host *host, struct stream_end *end, const struct event *event)
{
	if (end == NULL || end->broken)
		return;
	end->moved_us = host->world->network.now_us;
	if (host_give(host, (struct input){.kind = INPUT_STREAM_BYTES,
				    .stream = event->stream,
				    .bytes = bytes_of(event->bytes, event->len)}) !=
		ERR_OK)
		streams_close(host, event->stream);
}

static void
end_stream(struct host *host, uint32_t stream)
{
	free(table_remove(&host->peers, stream));
	host_give(host, (struct input){.kind = INPUT_STREAM_CLOSED, .stream = stream});
}

static void
look_whether_idle(struct host *host, const struct stream_end *end, uint32_t stream)
{
	if (host->world->network.now_us - end->moved_us < IDLE_TIMEOUT_US) {
		post_own(host, EVENT_STREAM_IDLE, stream,
			end->moved_us + IDLE_TIMEOUT_US);
		return;
	}
	tell_peer_end(end, packet_us(host, end->peer));
	end_stream(host, stream);
}

void
streams_deliver(struct host *host, const struct event *event)
{
	struct stream_end *end = table_find(&host->peers, event->stream);

	switch (event->kind) {
	case EVENT_ACCEPT:
		accept_stream(host, event);
		break;
	case EVENT_CONNECTED:
		/* The end of a stream can overtake this. */
		if (end != NULL)
			host_give(host, (struct input){.kind = INPUT_CONNECTED,
						.stream = event->stream});
		break;
	case EVENT_STREAM_BYTES:
		receive(host, end, event);
		traffic_show(host, host->world->hosts[event->from], SIGHT_HEARD,
			bytes_of(event->bytes, event->len));
		break;
	case EVENT_STREAM_END:
		end_stream(host, event->stream);
		break;
	case EVENT_STREAM_PUMP:
		if (end != NULL)
			end->waits = false;
		streams_pump(host, event->stream);
		break;
	case EVENT_STREAM_IDLE:
		if (end != NULL)
			look_whether_idle(host, end, event->stream);
		break;
	case EVENT_TICK:
	case EVENT_DATAGRAM:
		break;
	}
}

void
streams_fail(struct host *host, const struct event *event)
{
	struct host *from = host->world->hosts[event->from];
	struct stream_end *end = table_find(&host->peers, event->stream);

	if (event->kind == EVENT_ACCEPT) {
		if (from->epoch == event->from_epoch)
			tell_end(from, event->stream, CONNECT_TIMEOUT_US);
		return;
	}
	if (end == NULL || host->epoch != event->epoch)
		return;
	end->broken = true;
	tell_peer_end(end, CONNECT_TIMEOUT_US);
	tell_end(host, event->stream, CONNECT_TIMEOUT_US);
}
