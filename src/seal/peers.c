/* SPDX-License-Identifier: MIT */
#include "seal/peers.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void
peers_init(struct peers *peers, size_t count_max)
{
	assert(count_max > 0);
	*peers = (struct peers){.count_max = count_max};
	table_init(&peers->by_start);
	table_init(&peers->by_address);
	TAILQ_INIT(&peers->order);
}

void
peers_fini(struct peers *peers)
{
	table_fini_values(&peers->by_start);
	table_fini(&peers->by_address);
}

struct peer *
peers_find(const struct peers *peers, uint64_t start)
{
	return table_find(&peers->by_start, start);
}

struct peer *
peers_find_at(const struct peers *peers, const struct address *address)
{
	return table_find(&peers->by_address, address_hash(address));
}

bool
peer_is_at(const struct peer *peer, const struct address *address)
{
	return address_index(peer->addresses, PEER_ADDRESS_COUNT, address) <
	       PEER_ADDRESS_COUNT;
}

/* Another peer may be at that address now. */
static void
leave_address(
	struct peers *peers, const struct peer *peer, const struct address *address)
{
	if (peers_find_at(peers, address) == peer)
		table_remove(&peers->by_address, address_hash(address));
}

static void
forget(struct peers *peers, struct peer *peer)
{
	for (size_t i = 0; i < PEER_ADDRESS_COUNT; i++)
		leave_address(peers, peer, &peer->addresses[i]);
	table_remove(&peers->by_start, peer->start);
	TAILQ_REMOVE(&peers->order, peer, link);
	free(peer);
}

struct peer *
peers_add(struct peers *peers, uint64_t start, uint64_t first)
{
	struct peer *peer = mem_new(sizeof(*peer));

	assert(peers_find(peers, start) == NULL);
	if (table_count(&peers->by_start) >= peers->count_max)
		forget(peers, TAILQ_LAST(&peers->order, peer_list));
	peer->start = start;
	window_init(&peer->window, first);
	table_put(&peers->by_start, start, peer);
	TAILQ_INSERT_HEAD(&peers->order, peer, link);
	return peer;
}

void
peers_heard(struct peers *peers, struct peer *peer, const struct address *from)
{
	size_t place = address_index(peer->addresses, PEER_ADDRESS_COUNT, from);

	if (place == PEER_ADDRESS_COUNT) {
		place--;
		leave_address(peers, peer, &peer->addresses[place]);
	}
	memmove(&peer->addresses[1], &peer->addresses[0],
		place * sizeof(peer->addresses[0]));
	peer->addresses[0] = *from;
	table_put(&peers->by_address, address_hash(from), peer);
	TAILQ_REMOVE(&peers->order, peer, link);
	TAILQ_INSERT_HEAD(&peers->order, peer, link);
}
