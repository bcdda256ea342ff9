/* SPDX-License-Identifier: MIT */
#include "sim/runs/rescue.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/setup/cluster.h"
#include "sim/world/recording.h"

static bool
knows_address(const struct host *host, const struct host *other)
{
	struct remembered_peer peer;
	struct member_view member;
	size_t cursor = 0;

	while (node_next_member(host->node, &cursor, &member))
		if (member.state != MEMBER_LEFT &&
			address_equal(&member.address, &other->address))
			return true;
	cursor = 0;
	while (node_next_peer(host->node, &cursor, &peer))
		if (address_equal(&peer.address, &other->address) &&
			peer.lost_ms < host->settings.tombstone_life_ms &&
			!node_get_member(host->node, peer.id, &member))
			return true;
	return host_has_seed(host, other);
}

/* Moves the hosts that are connected to the first one to the front, and returns how
 * many they are. */
static size_t
gather_group(struct host **hosts, size_t host_count)
{
	size_t count = 1;

	for (size_t i = 0; i < count; i++) {
		for (size_t j = count; j < host_count; j++) {
			struct host *other = hosts[j];

			if (!knows_address(hosts[i], other) &&
				!knows_address(other, hosts[i]))
				continue;
			hosts[j] = hosts[count];
			hosts[count++] = other;
		}
	}
	return count;
}

/* Gives one host of each other group the address of the first host. Returns false if
 * there is only one group. */
static bool
join_groups(struct world *world)
{
	struct host **hosts =
		mem_copy(world->hosts, world->count * sizeof(struct host *));
	size_t first_count = gather_group(hosts, world->count);

	for (size_t i = first_count; i < world->count;) {
		struct host *host = hosts[i];

		i += gather_group(hosts + i, world->count - i);
		(void)host_ask(host, (struct input){.kind = INPUT_SEED,
					     .address = hosts[0]->address});
	}
	free(hosts);
	return first_count < world->count;
}

static bool
needs_bootstrap(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++)
		if (host_is_initialized(world->hosts[i]))
			return false;
	return true;
}

enum rescue
rescue_world(struct world *world)
{
	if (join_groups(world))
		return RESCUE_JOIN;
	if (!needs_bootstrap(world))
		return RESCUE_NONE;
	/* After a refusal, the wait for the recovery fails the run. */
	host_bootstrap(world->hosts[world->count - 1]);
	return RESCUE_BOOTSTRAP;
}

void
rescue_forget_voter(struct host *host, const struct voter_view *voter)
{
	char id[2 * sizeof(voter->id) + 1];

	for (size_t i = 0; i < sizeof(voter->id); i++)
		snprintf(id + 2 * i, 3, "%02x", voter->id[i]);
	/* The node refuses if the voter has returned meanwhile. */
	(void)host_ask(
		host, (struct input){.kind = INPUT_FORGET,
			      .key = bytes_of_string(
				      voter->name[0] != '\0' ? voter->name : id)});
}

void
rescue_quorum(struct world *world)
{
	bool has_acted = false;
	bool has_voters = false;

	for (size_t i = 0; i < world->count && !has_acted; i++) {
		struct quorum_view view;

		node_quorum(world->hosts[i]->node, &view);
		has_voters |= view.voter_count > 0;
		for (size_t j = 0; !view.has_quorum && j < view.to_forget_count; j++) {
			rescue_forget_voter(world->hosts[i], &view.to_forget[j]);
			has_acted = true;
		}
	}
	if (!has_voters)
		host_bootstrap(world->hosts[0]);
}
