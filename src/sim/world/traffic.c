/* SPDX-License-Identifier: MIT */
#include "sim/world/traffic.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/table.h"
#include "format/kept.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "seal/sealed_stream.h"
#include "sim/world/disk.h"
#include "sim/world/host_keys.h"
#include "sim/world/link.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"
#include "sim/world/sealing.h"
#include "sim/world/world.h"

/* --- streams --- */

/* TCP connections between hosts: bytes keep their order and are not lost, but a
 * connection breaks when its path is cut or a host goes. */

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

/* The host goes: its peers learn that their streams have ended. */
static void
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

/* --- what TCP and the encryption add --- */

static void
count_empty_segments(struct network *network, size_t count)
{
	while (count-- > 0)
		link_count_segments(network, 0);
}

/* Counts the packets that open a stream after its SYN. Returns for how long they delay
 * the last message from the opener that needs an answer, which is the SYN itself
 * without encryption. */
static uint64_t
shake_hands(struct host *host, struct host *to)
{
	struct network *network = &host->world->network;
	uint64_t delay_us;

	link_count_segments(network, SYN_OPTIONS_SIZE);
	/* The opener's ACK, and the two FINs and the ACK that will close the stream. */
	count_empty_segments(network, 4);
	if (!host->world->is_encrypted)
		return 0;
	link_count_segments(network, GREETING_HELLO_SIZE);
	link_count_segments(network, GREETING_ANSWER_SIZE);
	link_count_segments(network, GREETING_CONFIRM_SIZE);
	count_empty_segments(network, 2);
	delay_us = packet_us(to, host);
	return delay_us + packet_us(host, to);
}

/* Counts the packets for so many bytes of a node, with an ACK for every second segment.
 * Returns the size of those that the sender's link carries. */
static size_t
count_payload(struct world *world, size_t len)
{
	len = sealing_stream_size(world, len);
	count_empty_segments(&world->network, (len / SEGMENT_SIZE + 1) / 2);
	return link_count_segments(&world->network, len);
}

/* --- sending --- */

/* A host opens a stream to an address. */
static void
streams_open(struct host *host, uint32_t stream, const struct address *address)
{
	struct world *world = host->world;
	const struct host *to = link_find(world, address);
	uint64_t passes_us;
	struct event *event;

	link_count_segments(&world->network, SYN_OPTIONS_SIZE);
	if (to == NULL) {
		tell_end(host, stream,
			delay_draw(&world->paths.usual.delay, &world->network.prng));
		return;
	}
	passes_us = packet_us(host, to);
	if (!link_is_open(host, to) || host->blocks_streams || to->blocks_streams ||
		passes_us >= CONNECT_TIMEOUT_US) {
		tell_end(host, stream, CONNECT_TIMEOUT_US);
		return;
	}
	passes_us += shake_hands(host, world->hosts[to->index]);
	event = event_new(EVENT_ACCEPT, stream, nothing);
	event->from_epoch = host->epoch;
	link_post(event, host, to, world->network.now_us + passes_us);
}

/* Posts an event that arrives after all that was sent on the stream before. It takes
 * `size` bytes on the link. */
static void
post_on_stream(
	struct host *host, struct stream_end *end, struct event *event, size_t size)
{
	uint64_t at_us = link_stream_at_us(host, end->peer, size);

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

/* Sends what the node has to send on a stream. */
static void
streams_pump(struct host *host, uint32_t stream)
{
	struct stream_end *end = table_find(&host->peers, stream);
	size_t size = host->bytes_per_s == 0 ? STREAM_CHUNK_SIZE : STREAM_WINDOW_SIZE;
	uint8_t chunk[STREAM_CHUNK_SIZE];
	size_t len;

	if (end == NULL || end->waits)
		return;
	while (!end->waits && (len = fill(host, stream, chunk, size)) > 0) {
		traffic_show(host, end->peer, SIGHT_SAID, bytes_of(chunk, len));
		post_on_stream(host, end,
			event_new(EVENT_STREAM_BYTES, 0, bytes_of(chunk, len)),
			count_payload(host->world, len));
		if (host->bytes_per_s == 0)
			continue;
		end->waits = true;
		post_own(host, EVENT_STREAM_PUMP, stream, host->link_free_us);
	}
}

/* The node closes a stream. */
static void
streams_close(struct host *host, uint32_t stream)
{
	struct stream_end *end = table_remove(&host->peers, stream);

	if (end == NULL)
		return;
	post_on_stream(host, end, event_new(EVENT_STREAM_END, 0, nothing), 0);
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
	if ((host->keys != NULL &&
		    !keyring_reaches(from->keys->keyring, host->keys->keyring)) ||
		node_stream_accept(host->node, &from->address, now, &stream) !=
			ERR_OK) {
		tell_end(from, event->stream, packet_us(host, from));
		return;
	}
	add_end(host, stream, from, event->stream);
	add_end(from, event->stream, host, stream);
	post_on_stream(host, table_find(&host->peers, stream),
		event_new(EVENT_CONNECTED, 0, nothing), 0);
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
	(void)host_give(
		host, (struct input){.kind = INPUT_STREAM_CLOSED, .stream = stream});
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

/* Delivers an event of a stream. */
static void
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
			(void)host_give(host, (struct input){.kind = INPUT_CONNECTED,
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
	case EVENT_FLUSHED:
	case EVENT_DATAGRAM:
	case EVENT_WRITTEN:
	case EVENT_RELOADED:
		break;
	}
}

/* Handles an event of a stream that cannot be delivered, because its path is cut or its
 * host has gone. */
static void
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

static const struct bytes nothing;

void
traffic_show(const struct host *host, const struct host *peer, enum sight sight,
	struct bytes bytes)
{
	for (struct observer *o = host->world->observers; o != NULL; o = o->next)
		if (o->seen != NULL)
			o->seen(o, host, peer, sight, bytes);
}

/* --- what nodes want done --- */

static void
tell_seeds(struct host *host)
{
	const struct world *world = host->world;

	for (size_t i = 0; i < world->settings.seed_count; i++)
		(void)host_give(
			host, (struct input){.kind = INPUT_SEED,
				      .address = host_seed_address(world->hosts[i])});
}

static void
tell_lost(struct host *host, struct bytes key)
{
	struct observer *observer = host->world->observers;

	for (; observer != NULL; observer = observer->next)
		if (observer->lost != NULL)
			observer->lost(observer, host, key);
}

static void
tell_observers(const struct host *host, const struct notice *notice)
{
	for (struct observer *o = host->world->observers; o != NULL; o = o->next)
		if (o->noticed != NULL)
			o->noticed(o, host, notice);
}

static void
keep_rows(struct host *host)
{
	struct disk_clocks clocks = host_clocks(host);
	struct row row;

	recording_add(host->recording, &(struct input){.kind = INPUT_ROWS});
	while (node_next_row(host->node, &row))
		disk_put(&host->disk, &row, &clocks, host->world->network.now_us);
	if (!host->settings.keeps)
		return;
	/* The daemon commits at once when this changes. */
	if (clocks.init != host->disk.clocks_committed.init) {
		host->disk.clocks = clocks;
		disk_commit(&host->disk);
	}
	if (host->peers_version != node_peers_version(host->node))
		host_save_peers(host);
}

static void
perform(struct host *host, const struct output *output)
{
	switch (output->kind) {
	case OUTPUT_DATAGRAM:
		sealing_send(host, &output->address, output->bytes);
		break;
	case OUTPUT_STREAM_OPEN:
		streams_open(host, output->stream, &output->address);
		break;
	case OUTPUT_STREAM_WAKE:
		streams_pump(host, output->stream);
		break;
	case OUTPUT_STREAM_CLOSE:
		streams_close(host, output->stream);
		break;
	case OUTPUT_RESOLVE:
		tell_seeds(host);
		break;
	case OUTPUT_IDENTITY:
		memcpy(host->disk.identity.id, output->bytes.data, NODE_ID_SIZE);
		break;
	case OUTPUT_NOTICE:
		tell_observers(host, &output->notice);
		break;
	case OUTPUT_LOST:
		tell_lost(host, output->bytes);
		break;
	case OUTPUT_FLUSH:
		link_post(event_new(EVENT_FLUSHED, 0, nothing), host, host,
			host->world->network.now_us + host->world->flush_us +
				host->flush_us);
		break;
	}
}

static void
plan_tick(struct host *host)
{
	uint64_t deadline = node_deadline(host->node);

	if (deadline == DEADLINE_NONE)
		heap_cancel(&host->world->network.events, &host->tick->timer);
	else
		link_post(host->tick, host, host, host_when(host, deadline));
}

static const struct output *
next_output(struct host *host)
{
	recording_add(host->recording, &(struct input){.kind = INPUT_OUTPUT});
	return node_take_output(host->node);
}

void
traffic_settle(struct host *host)
{
	const struct output *output;

	if (host->keys != NULL)
		host_keys_turn(host);
	while ((output = next_output(host)) != NULL)
		perform(host, output);
	keep_rows(host);
	plan_tick(host);
}

/* --- what arrives --- */

static void
flush(struct host *host)
{
	if (host->cannot_flush)
		return;
	keep_rows(host);
	disk_commit(&host->disk);
	(void)host_give(host, (struct input){.kind = INPUT_FLUSHED,
				      .number = node_changes(host->node).told});
}

static bool
reaches(const struct host *host, const struct event *event)
{
	return host->node != NULL && host->epoch == event->epoch &&
	       link_is_open(host->world->hosts[event->from], host);
}

static void
deliver(struct host *host, struct event *event)
{
	if (event->kind == EVENT_RELOADED) {
		if (host->is_reloading && host->epoch == event->epoch)
			host_restart(host);
	} else if (reaches(host, event)) {
		traffic_show(host, NULL, SIGHT_BEGUN, nothing);
		if (event->kind == EVENT_TICK)
			(void)host_give(host, (struct input){.kind = INPUT_TICK});
		else if (event->kind == EVENT_FLUSHED)
			flush(host);
		else if (event->kind == EVENT_WRITTEN)
			host_keys_written(host, event);
		else if (event->kind == EVENT_DATAGRAM)
			sealing_receive(host, host->world->hosts[event->from],
				bytes_of(event->bytes, event->len));
		else
			streams_deliver(host, event);
		traffic_settle(host);
		traffic_show(host, NULL, SIGHT_ENDED, nothing);
	} else if (event->kind != EVENT_DATAGRAM && event->kind != EVENT_FLUSHED &&
		   event->kind != EVENT_WRITTEN) {
		streams_fail(host, event);
	}
	if (event != host->tick)
		free(event);
}

static void
keep_waiting(struct host *host, struct event *event)
{
	if (event->kind == EVENT_DATAGRAM &&
		host->waiting_datagrams++ >= STALL_DATAGRAM_COUNT_MAX) {
		host->world->network.datagrams_lost++;
		free(event);
		return;
	}
	heap_set(&host->waiting, &event->timer, 0);
}

static struct event *
next_waiting(struct host *host)
{
	return timer_element(heap_pop_due(&host->waiting, 0), struct event, timer);
}

void
traffic_handle(struct host *host, struct event *event)
{
	if (event != host->tick && host->stalled && reaches(host, event))
		keep_waiting(host, event);
	else
		deliver(host, event);
}

void
traffic_release(struct host *host)
{
	struct event *event;

	/* A process that was stopped handles its sockets before its timers. */
	while ((event = next_waiting(host)) != NULL)
		deliver(host, event);
	host->waiting_datagrams = 0;
	traffic_settle(host);
}

void
traffic_end(struct host *host)
{
	struct event *event;

	while ((event = next_waiting(host)) != NULL) {
		if (event->kind == EVENT_ACCEPT)
			streams_fail(host, event);
		free(event);
	}
	host->waiting_datagrams = 0;
	streams_break(host);
}
