/* SPDX-License-Identifier: MIT */
#include "gossip/membership/members.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/shares.h"
#include "format/kept.h"
#include "gossip/state/dirty.h"
#include "wire/limits.h"

/* For so long after a failed probe, a member's link counts as bad. */
#define BAD_LINK_US (10 * SECOND_US)

/* With less, a member that loses most packets would often be taken for deaf. */
#define DEAF_US (5 * SECOND_US)
#define LOSSY_DEAF_US (10 * SECOND_US)

void
members_init(struct members *members, size_t count_max)
{
	assert(count_max > 0);
	*members = (struct members){
		.extension.size = sizeof(struct member),
		.count_max = count_max,
	};
	table_init(&members->by_short_id);
	table_init(&members->by_start);
}

static void
member_free(struct member *member)
{
	free(member->name);
	free(member->zone);
	free(member->software);
	free(member->suspicion);
	free(member);
}

void
members_fini(struct members *members)
{
	for (size_t i = 0; i < members->count; i++)
		member_free(members->sorted[i]);
	free(members->sorted);
	free(members->live);
	table_fini(&members->by_short_id);
	table_fini(&members->by_start);
}

struct member *
members_find(const struct members *members, uint64_t short_id)
{
	return table_find(&members->by_short_id, short_id);
}

struct member *
members_find_start(const struct members *members, uint64_t start)
{
	return table_find(&members->by_start, start);
}

struct member *
members_find_at(const struct members *members, const struct address *address)
{
	for (size_t i = 0; i < members->live_count; i++)
		if (address_equal(&members->live[i]->address, address))
			return members->live[i];
	return NULL;
}

/* --- the order by name, and by zone and name --- */

static int
compare_place(const struct member *a, const struct member *b)
{
	int order = strcmp(a->name, b->name);

	return order != 0 ? order : memcmp(a->id, b->id, NODE_ID_SIZE);
}

static int
compare_live_place(const struct member *a, const struct member *b)
{
	if (a->zone_id != b->zone_id)
		return a->zone_id < b->zone_id ? -1 : 1;
	return compare_place(a, b);
}

typedef int (*order)(const struct member *a, const struct member *b);

/* Where the member is, or belongs. */
static size_t
place_of(struct member *const *list, size_t count, const struct member *member,
	order compare)
{
	size_t low = 0;
	size_t high = count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (compare(list[middle], member) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static size_t
insert_place(struct member ***list, size_t *count, size_t *size, struct member *member,
	order compare)
{
	size_t place = place_of(*list, *count, member, compare);

	*list = mem_grow(*list, *count, size, sizeof(**list));
	assert(place == *count || (*list)[place] != member);
	memmove(*list + place + 1, *list + place, (*count - place) * sizeof(**list));
	(*list)[place] = member;
	++*count;
	return place;
}

static void
remove_place(
	struct member **list, size_t *count, const struct member *member, order compare)
{
	size_t place = place_of(list, *count, member, compare);

	assert(place < *count);
	assert(list[place] == member);
	--*count;
	memmove(list + place, list + place + 1, (*count - place) * sizeof(*list));
}

static void
insert_live(struct members *members, struct member *member)
{
	insert_place(&members->live, &members->live_count, &members->live_size, member,
		compare_live_place);
}

static void
remove_live(struct members *members, const struct member *member)
{
	remove_place(members->live, &members->live_count, member, compare_live_place);
}

static void
note_names(struct member *a, struct member *b)
{
	if (strcmp(a->name, b->name) == 0)
		a->may_share_name = b->may_share_name = true;
}

static void
insert(struct members *members, struct member *member)
{
	size_t place = insert_place(&members->sorted, &members->count, &members->size,
		member, compare_place);

	if (place > 0)
		note_names(member, members->sorted[place - 1]);
	if (place + 1 < members->count)
		note_names(member, members->sorted[place + 1]);
	if (member->announced_features < WIRE_FEATURES)
		members->level_count[member->announced_features]++;
	if (member_is_live(member))
		insert_live(members, member);
}

static void
take_out(struct members *members, const struct member *member)
{
	remove_place(members->sorted, &members->count, member, compare_place);
	if (member->announced_features < WIRE_FEATURES)
		members->level_count[member->announced_features]--;
	if (member_is_live(member))
		remove_live(members, member);
}

static int
compare_name(const struct member *a, const struct member *b)
{
	return strcmp(a->name, b->name);
}

/* Returns another member with the name that is live, or has a record after `stamp`. */
static struct member *
find_namesake(
	const struct members *members, const struct member *member, uint64_t stamp)
{
	if (!member->may_share_name)
		return NULL;
	for (size_t place =
			place_of(members->sorted, members->count, member, compare_name);
		place < members->count; place++) {
		struct member *other = members->sorted[place];

		if (strcmp(other->name, member->name) != 0)
			break;
		if (other != member && (member_is_live(other) || other->stamp > stamp))
			return other;
	}
	return NULL;
}

struct member *
members_find_namesake(const struct members *members, const struct member *member)
{
	return find_namesake(members, member, UINT64_MAX);
}

bool
members_has_name_conflict(const struct members *members, const struct member *member)
{
	const struct member *other = members_find_namesake(members, member);

	return other != NULL && !address_equal(&other->address, &member->address);
}

bool
members_has_successor(const struct members *members, const struct member *member)
{
	return find_namesake(members, member, member->stamp) != NULL;
}

bool
members_are_full(const struct members *members)
{
	return members->live_count >= members->count_max;
}

static struct member *
find_oldest_gone(const struct members *members)
{
	struct member *oldest = NULL;

	if (members->live_count == members->count)
		return NULL;
	for (size_t i = 0; i < members->count; i++) {
		struct member *member = members->sorted[i];

		if (!member_is_live(member) && member != members->self &&
			(oldest == NULL || member->stamp < oldest->stamp))
			oldest = member;
	}
	return oldest;
}

struct member *
members_find_last(
	const struct members *members, const struct address *address, struct prng *prng)
{
	struct shares shares = {0};
	struct member *last = find_oldest_gone(members);
	struct member_walk walk = members_walk(members, prng);
	const struct member *member;

	if (last != NULL)
		return last;
	while ((member = member_walk_next(&walk)) != NULL)
		if (!member->is_proved)
			return members_find(members, member->short_id);
	for (size_t i = 0; i < members->live_count; i++) {
		struct member *live = members->live[i];

		shares_add_thing(&shares, address_host(&live->address), 1, 0,
			live != members->self ? live : NULL);
	}
	last = shares_find_last(&shares, address_host(address));
	shares_fini(&shares);
	return last;
}

bool
member_is_called(const struct member *member, struct bytes text)
{
	char id[2 * NODE_ID_SIZE + 1];

	for (size_t i = 0; i < NODE_ID_SIZE; i++)
		snprintf(id + 2 * i, 3, "%02x", member->id[i]);
	return bytes_equal(bytes_of_string(member->name), text) ||
	       bytes_equal(bytes_of_string(id), text) ||
	       bytes_equal(bytes_of(id, 2 * sizeof(member->short_id)), text);
}

/* --- telling programs --- */

void
members_note(struct members *members, const struct member *member)
{
	uint8_t name[NODE_ID_SIZE + NODE_NAME_LEN_MAX];
	size_t name_len = strlen(member->name);

	members->version++;
	if (members->shown == NULL)
		return;
	assert(name_len <= NODE_NAME_LEN_MAX);
	memcpy(name, member->id, NODE_ID_SIZE);
	memcpy(name + NODE_ID_SIZE, member->name, name_len);
	dirty_note(
		members->shown, KEPT_MEMBER, bytes_of(name, NODE_ID_SIZE + name_len));
}

/* --- taking over what records say --- */

static void
set_text(char **text, struct bytes bytes)
{
	char *copy;

	if (*text != NULL && bytes_equal(bytes_of_string(*text), bytes))
		return;
	copy = mem_new(bytes.len + 1);
	if (bytes.len != 0)
		memcpy(copy, bytes.data, bytes.len);
	free(*text);
	*text = copy;
}

/* Several members have one start when a copy of a disk or machine has drawn an id of
 * its own, and packets then come from the one that lives. Passes the start of a member
 * that is no longer meant by it to that one, or to any other if none lives. */
static void
release_start(struct members *members, const struct member *member)
{
	struct member *heir = NULL;

	if (members_find_start(members, member->start) != member)
		return;
	table_remove(&members->by_start, member->start);
	for (size_t i = 0; i < members->count; i++) {
		struct member *other = members->sorted[i];

		if (other != member && other->start == member->start &&
			(heir == NULL || member_is_live(other)))
			heir = other;
	}
	if (heir != NULL)
		table_put(&members->by_start, heir->start, heir);
}

static void
set_start(struct members *members, struct member *member, uint64_t start, bool lives)
{
	const struct member *named;

	if (member->start != start || !lives)
		release_start(members, member);
	member->start = start;
	named = members_find_start(members, start);
	if (named == NULL || (lives && named != members->self))
		table_put(&members->by_start, start, member);
}

/* What was observed of an earlier life says nothing about this one. Only the address of
 * a live member stays until the new one answers and the old one does not, see routes.h:
 * others may have made the record up. */
static void
begin_life(const struct members *members, struct member *member,
	const struct member_info *info)
{
	if (!member_is_live(member)) {
		member->address = info->address;
		member->answers = false;
		member->other = info->other;
		member->other_answers = false;
		member->compared_us = 0;
	}
	member->failed_us = 0;
	member->is_unanswered = false;
	member->deaf_us = 0;
	member->fails_streams = false;
	member->no_streams = false;
	member->rtt_us = 0;
	member->rtt_low_us = 0;
	member->rtt_count = 0;
	member->late_us = 0;
	member->direct_retry_us = 0;
	if (members->extension.reset != NULL)
		members->extension.reset(member);
}

static void
set_zone(struct members *members, struct member *member, struct bytes zone)
{
	set_text(&member->zone, zone);
	member->zone_id = hash_bytes(zone, 0);
	members->has_measured_zones |= member->zone[0] == ZONE_MEASURED;
}

struct member *
members_put(struct members *members, const uint8_t id[NODE_ID_SIZE],
	const struct member_info *info, uint64_t stamp)
{
	struct member *member = members_find(members, short_id_of(id));

	if (member == NULL) {
		member = mem_new(members->extension.size);
		memcpy(member->id, id, NODE_ID_SIZE);
		member->short_id = short_id_of(id);
		if (members->extension.init != NULL)
			members->extension.init(member);
		/* That a member is gone which was never known is no change. */
		member->state = info->claim == CLAIM_LEFT ? MEMBER_LEFT : MEMBER_DEAD;
		members->state_count[member->state]++;
		table_put(&members->by_short_id, member->short_id, member);
	} else {
		take_out(members, member);
		/* Only its short id is known to be its own. */
		memcpy(member->id, id, NODE_ID_SIZE);
	}
	if (member->start != info->start)
		begin_life(members, member, info);
	set_text(&member->name, info->name);
	set_zone(members, member, info->zone);
	set_text(&member->software, info->software);
	set_start(members, member, info->start, info->claim == CLAIM_ALIVE);
	member->told[0] = info->address;
	member->told[1] = info->other;
	member->announced_features = info->features;
	member->stamp = stamp;
	member->unrefuted_count = 0;
	member->told_dead = info->claim == CLAIM_DEAD;
	member->has_failing_disk = member_info_has_fault(info, FAULT_DISK);
	member->is_lossy = member_info_has_fault(info, FAULT_LOSS);
	insert(members, member);
	assert(table_count(&members->by_short_id) == members->count);
	members_note(members, member);
	return member;
}

void
members_move_self(struct members *members, struct bytes zone)
{
	struct member *self = members->self;

	take_out(members, self);
	set_zone(members, self, zone);
	insert(members, self);
	members_note(members, self);
}

void
members_rename_self(struct members *members, const uint8_t id[NODE_ID_SIZE])
{
	struct member *self = members->self;

	assert(members_find(members, short_id_of(id)) == NULL);
	members_note(members, self);
	take_out(members, self);
	table_remove(&members->by_short_id, self->short_id);
	memcpy(self->id, id, NODE_ID_SIZE);
	self->short_id = short_id_of(id);
	/* There is no record about the new id yet. */
	self->stamp = 0;
	table_put(&members->by_short_id, self->short_id, self);
	insert(members, self);
	members_note(members, self);
}

void
members_remove(struct members *members, struct member *member)
{
	member_set_via(members, member, 0);
	assert(!member_is_live(member));
	assert(members_find(members, member->short_id) == member);
	assert(member != members->self);
	/* Else its timer would outlive it. */
	assert(member->suspicion == NULL);
	members_note(members, member);
	take_out(members, member);
	members->state_count[member->state]--;
	member_set_awaited(members, member, 0);
	table_remove(&members->by_short_id, member->short_id);
	release_start(members, member);
	assert(table_count(&members->by_short_id) == members->count);
	member_free(member);
}

void
member_set_state(
	struct members *members, struct member *member, enum member_state state)
{
	bool was_live = member_is_live(member);

	assert(members->state_count[member->state] > 0);
	assert(state < MEMBER_STATE_COUNT);
	members->state_count[member->state]--;
	if (member->state != state) {
		members_note(members, member);
		member->state_version = members->version;
	}
	member->state = state;
	members->state_count[member->state]++;
	if (!member_is_live(member))
		member->has_failing_disk = member->is_lossy = false;
	if (was_live && !member_is_live(member))
		remove_live(members, member);
	else if (!was_live && member_is_live(member))
		insert_live(members, member);
	assert(members->live_count == members->state_count[MEMBER_ALIVE] +
					      members->state_count[MEMBER_SUSPECT]);
}

void
member_set_awaited(struct members *members, struct member *member, uint64_t since_us)
{
	assert(member->awaited_us == 0 || members->awaited_count > 0);
	assert(since_us == 0 || member != members->self);
	members->awaited_count -= member->awaited_us != 0;
	member->awaited_us = since_us;
	members->awaited_count += member->awaited_us != 0;
}

void
member_set_via(struct members *members, struct member *member, uint64_t via)
{
	members->indirect_count += via != 0;
	members->indirect_count -= member->via != 0;
	member->via = via;
	members->version++;
}

bool
member_can_relay(const struct member *member)
{
	return member_is_live(member) && member->via == 0;
}

struct member *
members_relay(const struct members *members, const struct member *member)
{
	struct member *relay =
		member->via == 0 ? NULL : members_find(members, member->via);

	return relay != NULL && relay != members->self && member_can_relay(relay)
		       ? relay
		       : NULL;
}

struct route
members_route(const struct members *members, const struct member *member)
{
	const struct member *relay = members_relay(members, member);

	if (relay == NULL)
		return route_direct(&member->address);
	return (struct route){.next = relay->address, .target = member->short_id};
}

bool
member_is_live(const struct member *member)
{
	return member->state == MEMBER_ALIVE || member->state == MEMBER_SUSPECT;
}

bool
member_is_deaf(const struct members *members, const struct member *member)
{
	return member->deaf_us != 0 &&
	       member->failed_us - member->deaf_us >=
		       (members_have_loss(members, member) ? LOSSY_DEAF_US : DEAF_US);
}

bool
members_have_loss(const struct members *members, const struct member *member)
{
	return members->has_own_loss || member->is_lossy;
}

bool
member_has_bad_link(const struct member *member, uint64_t now_us)
{
	return member->is_lossy ||
	       (member->failed_us != 0 && now_us - member->failed_us < BAD_LINK_US);
}

bool
members_share_zone(const struct members *members, const struct member *member)
{
	return member->zone_id == members->self->zone_id;
}

bool
members_have_zones(const struct members *members)
{
	return members->live_count != 0 &&
	       members->live[0]->zone_id !=
		       members->live[members->live_count - 1]->zone_id;
}

size_t
members_other_live_count(const struct members *members)
{
	assert(members->self != NULL);
	return members->live_count - member_is_live(members->self);
}

bool
members_are_heard(const struct members *members, uint64_t since_us)
{
	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i]->heard_us >= since_us)
			return true;
	return false;
}

size_t
members_place(const struct members *members, const struct member *member)
{
	return place_of(members->live, members->live_count, member, compare_live_place);
}

const struct member *
members_after_self(const struct members *members, size_t distance)
{
	size_t place = members_place(members, members->self);

	assert(distance > 0 && members_other_live_count(members) > 0);
	/* A node that leaves stands between the places. */
	distance -= !member_is_live(members->self);
	return members->live[(place + distance) % members->live_count];
}

struct member_walk
members_walk(const struct members *members, struct prng *prng)
{
	struct member_walk walk = {
		.members = members,
		.at = (size_t)prng_below(prng, members->count),
		.left = members->count,
	};

	/* This node is one of them. */
	assert(members->count != 0);
	walk.stride = prng_stride(prng, members->count);
	return walk;
}

const struct member *
member_walk_next(struct member_walk *walk)
{
	const struct members *members = walk->members;

	while (walk->left > 0) {
		const struct member *member = members->sorted[walk->at];

		assert(walk->at < members->count);
		walk->left--;
		walk->at = (walk->at + walk->stride) % members->count;
		if (member_is_live(member) && member != members->self)
			return member;
	}
	return NULL;
}

struct member_info
member_info_of(const struct member *member, enum member_claim claim)
{
	assert(member->name[0] != '\0');
	return (struct member_info){
		.start = member->start,
		.claim = claim,
		.address = member->told[0],
		.other = member->told[1],
		.features = member->announced_features,
		.name = bytes_of_string(member->name),
		.zone = bytes_of_string(member->zone),
		.software = bytes_of_string(member->software),
	};
}

void
members_check(const struct members *members)
{
	size_t counts[MEMBER_STATE_COUNT] = {0};
	size_t awaited_count = 0;

	table_check(&members->by_short_id);
	table_check(&members->by_start);
	assert(table_count(&members->by_short_id) == members->count);
	for (size_t i = 0; i < members->count; i++) {
		const struct member *member = members->sorted[i];

		counts[member->state]++;
		awaited_count += member->awaited_us != 0;
		assert(members_find(members, member->short_id) == member);
		assert(members_find_start(members, member->start) != NULL);
		assert(i == 0 || compare_place(members->sorted[i - 1], member) < 0);
	}
	for (size_t i = 0; i < members->live_count; i++) {
		assert(member_is_live(members->live[i]));
		assert(i == 0 ||
			compare_live_place(members->live[i - 1], members->live[i]) < 0);
	}
	assert(members->awaited_count == awaited_count);
	assert(members->live_count == counts[MEMBER_ALIVE] + counts[MEMBER_SUSPECT]);
	for (size_t i = 0; i < MEMBER_STATE_COUNT; i++)
		assert(counts[i] == members->state_count[i]);
	assert(members->self == NULL || member_is_live(members->self) ||
		members->self->state == MEMBER_LEFT);
}
