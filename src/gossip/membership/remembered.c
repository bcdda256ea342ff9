/* SPDX-License-Identifier: MIT */
#include "gossip/membership/remembered.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/address.h"
#include "gossip/membership/members.h"
#include "gossip/settings.h"
#include "wire/member_info.h"

/* Of the live peers, and of the lost ones. */
#define KIND_COUNT_MAX (PEER_COUNT_MAX / 2)

static struct remembered_peer *
find(struct remembered *list, uint64_t short_id)
{
	for (size_t i = 0; i < list->count; i++)
		if (short_id_of(list->peers[i].id) == short_id)
			return &list->peers[i];
	return NULL;
}

static const struct member *
member_of(const struct members *members, const struct remembered_peer *peer)
{
	return members_find(members, short_id_of(peer->id));
}

static size_t
live_count(const struct remembered *list)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += list->peers[i].state == PEER_LIVE;
	return count;
}

static void
remove_peer(struct remembered *list, struct remembered_peer *peer)
{
	*peer = list->peers[--list->count];
	list->version++;
}

static struct remembered_peer *
add_peer(struct remembered *list, const struct member *member, enum peer_state state)
{
	struct remembered_peer *peer = &list->peers[list->count++];

	assert(list->count <= PEER_COUNT_MAX + 1);
	*peer = (struct remembered_peer){.address = member->address, .state = state};
	memcpy(peer->id, member->id, NODE_ID_SIZE);
	snprintf(peer->name, sizeof(peer->name), "%s", member->name);
	list->version++;
	return peer;
}

/* Evicts the peer that has been lost longest, and one that counts towards the
 * cluster's size only if there is no other. */
static void
evict(struct remembered *list)
{
	struct remembered_peer *victim = NULL;

	for (size_t i = 0; i < list->count; i++) {
		struct remembered_peer *peer = &list->peers[i];
		bool counts = peer->state == PEER_MISSING;

		if (peer->state == PEER_LIVE)
			continue;
		if (victim == NULL || (counts == (victim->state == PEER_MISSING)
						      ? peer->lost_ms > victim->lost_ms
						      : !counts))
			victim = peer;
	}
	assert(victim != NULL);
	remove_peer(list, victim);
}

static void
trim(struct remembered *list)
{
	while (list->count - live_count(list) > KIND_COUNT_MAX)
		evict(list);
}

void
remembered_age(struct members *members, uint64_t elapsed_ms, bool is_synced)
{
	/* A node that waits for its cluster does not give up by itself. */
	if (members->remembered.is_active && is_synced)
		members->remembered.unaged_ms += elapsed_ms;
}

struct remembered_peer
remembered_at(const struct members *members, size_t index)
{
	struct remembered_peer peer = members->remembered.peers[index];

	if (peer.state != PEER_LIVE)
		peer.lost_ms += members->remembered.unaged_ms;
	return peer;
}

static void
update_ages(struct members *members)
{
	struct remembered *list = &members->remembered;

	for (size_t i = 0; i < list->count; i++)
		list->peers[i] = remembered_at(members, i);
	list->unaged_ms = 0;
}

void
remembered_restore(struct members *members, const struct remembered_peer *peer)
{
	struct remembered *list = &members->remembered;
	struct remembered_peer *entry = &list->peers[list->count];

	/* The file of a host that was reinstalled or copied may list the host itself.
	 */
	if (list->count == PEER_COUNT_MAX ||
		find(list, short_id_of(peer->id)) != NULL ||
		member_of(members, peer) == members->self ||
		strcmp(peer->name, members->self->name) == 0)
		return;
	*entry = *peer;
	if (entry->state == PEER_LIVE)
		entry->state = PEER_MISSING;
	list->count++;
}

/* A live member replaces the lost peers with its id or its name. */
static void
note_live(struct remembered *list, const struct member *member)
{
	for (size_t i = list->count; i-- > 0;) {
		struct remembered_peer *peer = &list->peers[i];
		bool is_same = short_id_of(peer->id) == member->short_id;

		if (is_same && peer->state == PEER_LIVE)
			return;
		if (is_same || (peer->state != PEER_LIVE &&
				       strcmp(peer->name, member->name) == 0))
			remove_peer(list, peer);
	}
	if (list->count < PEER_COUNT_MAX && live_count(list) < KIND_COUNT_MAX)
		add_peer(list, member, PEER_LIVE);
}

static void
note_lost(struct members *members, const struct member *member)
{
	struct remembered *list = &members->remembered;
	struct remembered_peer *peer = find(list, member->short_id);
	enum peer_state state = member->state == MEMBER_LEFT ? PEER_LEFT : PEER_MISSING;

	/* The host goes on under another id. */
	if (member->start == members->self->start ||
		members_find_namesake(members, member) != NULL) {
		remembered_forget(members, member->short_id);
		return;
	}
	update_ages(members);
	if (peer == NULL)
		peer = add_peer(list, member, state);
	list->version += peer->state != state;
	peer->state = state;
	trim(list);
}

void
remembered_note(struct members *members, const struct member *member)
{
	assert(member != members->self);
	if (!members->remembered.is_active)
		return;
	if (member_is_live(member))
		note_live(&members->remembered, member);
	else
		note_lost(members, member);
}

/* Starts after this node, so that the nodes of a large cluster choose differently. */
static void
fill(struct members *members)
{
	const struct remembered *list = &members->remembered;
	size_t others = members_other_live_count(members);

	for (size_t i = 1; i <= others && i <= KIND_COUNT_MAX; i++) {
		if (live_count(list) >=
			(others < KIND_COUNT_MAX ? others : KIND_COUNT_MAX))
			return;
		remembered_note(members, members_after_self(members, i));
	}
}

void
remembered_activate(struct members *members)
{
	if (members->remembered.is_active)
		return;
	members->remembered.is_active = true;
	fill(members);
}

void
remembered_forget(struct members *members, uint64_t short_id)
{
	struct remembered_peer *peer = find(&members->remembered, short_id);

	if (peer != NULL)
		remove_peer(&members->remembered, peer);
}

void
remembered_release(struct members *members)
{
	struct remembered *list = &members->remembered;

	for (size_t i = 0; i < list->count; i++)
		if (list->peers[i].state != PEER_LIVE)
			list->peers[i].state = PEER_LEFT;
	list->version++;
}

bool
remembered_is_sought(const struct members *members, const struct remembered_peer *peer)
{
	return peer->state != PEER_LIVE && peer->lost_ms < members->remembered.life_ms;
}

size_t
remembered_sought_count(const struct members *members)
{
	size_t count = 0;

	for (size_t i = 0; i < members->remembered.count; i++)
		count += remembered_is_sought(members, &members->remembered.peers[i]);
	return count;
}

/* Returns whether the peer counts towards the size although it has no record. */
static bool
is_only_remembered(const struct members *members, const struct remembered_peer *peer)
{
	return peer->state == PEER_MISSING && member_of(members, peer) == NULL;
}

size_t
remembered_cluster_size(const struct members *members)
{
	const struct remembered *list = &members->remembered;
	size_t count = members->live_count;

	for (size_t i = 0; members->state_count[MEMBER_DEAD] != 0 && i < members->count;
		i++) {
		const struct member *member = members->sorted[i];

		count += member->state == MEMBER_DEAD &&
			 members_find_namesake(members, member) == NULL;
	}
	for (size_t i = 0; i < list->count; i++)
		count += is_only_remembered(members, &list->peers[i]);
	return count;
}

/* Returns false if the entry is to be removed. */
static bool
update_live(struct members *members, struct remembered_peer *peer)
{
	const struct member *member = member_of(members, peer);

	/* It was left out of a full table of members. */
	if (member == NULL)
		return false;
	members->remembered.version += !address_equal(&peer->address, &member->address);
	peer->address = member->address;
	return true;
}

/* Likewise. */
static bool
update_lost(struct members *members, struct remembered_peer *peer, bool is_synced)
{
	if (is_synced && is_only_remembered(members, peer) &&
		members->state_count[MEMBER_ALIVE] >
			remembered_cluster_size(members) / 2) {
		peer->state = PEER_DEAD;
		members->remembered.version++;
	}
	return peer->state == PEER_MISSING || remembered_is_sought(members, peer) ||
	       members_other_live_count(members) == 0;
}

void
remembered_tick(struct members *members, bool is_synced)
{
	struct remembered *list = &members->remembered;

	if (!list->is_active)
		return;
	update_ages(members);
	for (size_t i = list->count; i-- > 0;) {
		struct remembered_peer *peer = &list->peers[i];
		bool is_live = peer->state == PEER_LIVE;

		if (is_live ? !update_live(members, peer)
			    : !update_lost(members, peer, is_synced))
			remove_peer(list, peer);
	}
	if (is_synced)
		trim(list);
	fill(members);
}
