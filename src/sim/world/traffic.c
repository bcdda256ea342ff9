/* SPDX-License-Identifier: MIT */
#include "sim/world/traffic.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/kept.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "sim/world/disk.h"
#include "sim/world/link.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"
#include "sim/world/streams.h"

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
send_datagram(struct host *host, const struct output *output)
{
	struct network *network = &host->world->network;
	const struct host *to = link_find(host->world, &output->address);

	network->datagrams_sent++;
	network->bytes_sent += (double)(output->bytes.len + DATAGRAM_OVERHEAD);
	traffic_show(host, to, SIGHT_SENT, output->bytes);
	if (to != NULL)
		link_send(host, to, output->bytes);
}

static void
tell_seeds(struct host *host)
{
	const struct world *world = host->world;

	for (size_t i = 0; i < world->settings.seed_count; i++)
		host_give(host, (struct input){.kind = INPUT_SEED,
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
		send_datagram(host, output);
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

	while ((output = next_output(host)) != NULL)
		perform(host, output);
	keep_rows(host);
	plan_tick(host);
}

/* --- what arrives --- */

static void
take_datagram(struct host *host, const struct event *event)
{
	const struct host *from = host->world->hosts[event->from];
	struct bytes datagram = bytes_of(event->bytes, event->len);

	host_give(host, (struct input){.kind = INPUT_DATAGRAM,
				.address = from->address,
				.bytes = datagram});
	traffic_show(host, from, SIGHT_RECEIVED, datagram);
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
	if (reaches(host, event)) {
		traffic_show(host, NULL, SIGHT_BEGUN, nothing);
		if (event->kind == EVENT_TICK)
			host_give(host, (struct input){.kind = INPUT_TICK});
		else if (event->kind == EVENT_DATAGRAM)
			take_datagram(host, event);
		else
			streams_deliver(host, event);
		traffic_settle(host);
		traffic_show(host, NULL, SIGHT_ENDED, nothing);
	} else if (event->kind != EVENT_DATAGRAM) {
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
