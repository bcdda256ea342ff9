/* SPDX-License-Identifier: MIT */
#include "sim/world/link.h"

#include <string.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/heap.h"
#include "base/now.h"
#include "sim/world/network.h"

/* A datagram that would wait longer is dropped. */
#define SEND_QUEUE_MAX_US SECOND_US

/* How long it takes to send a lost segment again (RFC 6298 §2.4 asks for a second,
 * systems use less). */
#define RETRANSMIT_US (200 * MS_US)
#define RETRANSMIT_COUNT_MAX 10

struct host *
link_find(const struct world *world, const struct address *address)
{
	size_t index = (size_t)address->ip[1] << 16 | (size_t)address->ip[2] << 8 |
		       address->ip[3];

	if (index >= world->count || world->hosts[index]->node == NULL ||
		!address_equal(&world->hosts[index]->address, address))
		return NULL;
	return world->hosts[index];
}

static const struct path *
find_path(const struct host *from, const struct host *to)
{
	return paths_find(&from->world->paths, from->index, to->index);
}

bool
link_is_open(const struct host *from, const struct host *to)
{
	size_t hub_count = from->world->paths.hub_count;
	bool are_spokes =
		hub_count != 0 && from->index >= hub_count && to->index >= hub_count;

	return from == to ||
	       (!are_spokes && from->side == to->side && !find_path(from, to)->cut);
}

bool
link_crosses(const struct host *from, const struct host *to)
{
	return from->region != to->region || strcmp(from->zone, to->zone) != 0;
}

static bool
is_lost(const struct path *path, const struct host *from, const struct host *to)
{
	struct network *network = &from->world->network;

	return network_chance(network, path->loss) ||
	       network_chance(network, from->loss) || network_chance(network, to->loss);
}

static uint64_t
draw_delay_us(const struct path *path, const struct host *from, const struct host *to)
{
	const struct paths *paths = &from->world->paths;
	uint64_t delay_us = delay_draw(&path->delay, &from->world->network.prng);

	if (paths->region_count != 0)
		delay_us += paths->region_rtt_us[from->region * paths->region_count +
						 to->region] /
			    2;
	return delay_us;
}

/* When the last byte leaves the host. */
static uint64_t
leaves_at_us(struct host *host, size_t size)
{
	uint64_t now_us = host->world->network.now_us;

	if (host->bytes_per_s == 0)
		return now_us;
	if (host->link_free_us < now_us)
		host->link_free_us = now_us;
	host->link_free_us += size * SECOND_US / host->bytes_per_s;
	return host->link_free_us;
}

/* A clogged path delivers everything at the moment when it is free again. */
static uint64_t
unclogged(const struct path *path, uint64_t at_us)
{
	return at_us < path->clogged_until_us ? path->clogged_until_us : at_us;
}

void
link_post(struct event *event, const struct host *from, const struct host *to,
	uint64_t at_us)
{
	event->from = (uint32_t)from->index;
	event->to = (uint32_t)to->index;
	event->epoch = to->epoch;
	heap_set(&from->world->network.events, &event->timer, at_us);
}

void
link_send(struct host *from, const struct host *to, struct bytes datagram)
{
	const struct path *path = find_path(from, to);
	struct network *network = &from->world->network;
	uint64_t at_us;
	int copies;

	if (!link_is_open(from, to) || path->blocks_datagrams ||
		is_lost(path, from, to) ||
		from->link_free_us > network->now_us + SEND_QUEUE_MAX_US) {
		network->datagrams_lost++;
		return;
	}
	at_us = leaves_at_us(from, datagram.len + DATAGRAM_OVERHEAD);
	copies = network_chance(network, path->duplicate) ? 2 : 1;
	while (copies-- > 0) {
		uint64_t delay_us = draw_delay_us(path, from, to);

		if (network_chance(network, path->reorder))
			delay_us += path->reorder_us;
		link_post(event_new(EVENT_DATAGRAM, 0, datagram), from, to,
			unclogged(path, at_us + delay_us));
	}
}

size_t
link_count_segments(struct network *network, size_t len)
{
	size_t count = len == 0 ? 1 : (len + SEGMENT_SIZE - 1) / SEGMENT_SIZE;
	size_t size = len + count * SEGMENT_OVERHEAD;

	network->bytes_sent += (double)size;
	return size;
}

uint64_t
link_stream_at_us(struct host *from, const struct host *to, size_t len)
{
	const struct path *path = find_path(from, to);
	uint64_t at_us = leaves_at_us(from, len) + draw_delay_us(path, from, to);
	uint64_t wait_us = RETRANSMIT_US;
	size_t segments = len / (SEGMENT_SIZE + SEGMENT_OVERHEAD) + 1;
	bool again = false;

	/* TCP notices a lost segment by those after it, and sends it again at once. For
	 * the last one it has to wait. */
	while (segments-- > 1)
		again |= is_lost(path, from, to);
	if (again)
		at_us += 2 * draw_delay_us(path, from, to);
	for (int i = 0; i < RETRANSMIT_COUNT_MAX && is_lost(path, from, to); i++) {
		at_us += wait_us;
		wait_us *= 2;
	}
	return unclogged(path, at_us);
}
