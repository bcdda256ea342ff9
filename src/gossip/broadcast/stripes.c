/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/stripes.h"

#include <assert.h>

#include "gossip/broadcast/broadcast_member.h"

size_t
stripe_of(uint64_t hash)
{
	return (size_t)(hash % STRIPE_COUNT);
}

/* How many of `count` live members are inner nodes of the tree. */
static size_t
inner_count(size_t count, size_t stripe)
{
	return (count + STRIPE_COUNT - 1 - stripe) / STRIPE_COUNT;
}

/* The position in the tree, level by level, of the member with that place in the list
 * of the live. */
static size_t
position_of(size_t place, size_t count, size_t stripe)
{
	size_t group = place / STRIPE_COUNT;
	size_t rest = place % STRIPE_COUNT;

	assert(place < count && stripe < STRIPE_COUNT);
	if (rest == stripe)
		return group;
	return inner_count(count, stripe) + group * (STRIPE_COUNT - 1) + rest -
	       (rest > stripe);
}

/* The inverse of position_of(). */
static size_t
place_at(size_t position, size_t count, size_t stripe)
{
	size_t inner = inner_count(count, stripe);
	size_t group;
	size_t rest;

	assert(position < count && stripe < STRIPE_COUNT);
	if (position < inner)
		return position * STRIPE_COUNT + stripe;
	group = (position - inner) / (STRIPE_COUNT - 1);
	rest = (position - inner) % (STRIPE_COUNT - 1);
	return group * STRIPE_COUNT + rest + (rest >= stripe);
}

static struct member *
member_at(const struct members *members, size_t position, size_t stripe)
{
	size_t place = place_at(position, members->live_count, stripe);

	assert(place < members->live_count);
	return members->live[place];
}

struct member *
stripe_root(const struct members *members, size_t stripe)
{
	return members->live_count == 0 ? NULL : member_at(members, 0, stripe);
}

size_t
stripe_children(const struct members *members, const struct member *member,
	size_t stripe, struct member *ret_children[STRIPE_COUNT])
{
	size_t count = members->live_count;
	size_t children = 0;
	size_t position;
	size_t first;

	if (!member_is_live(member))
		return 0;
	position = position_of(members_place(members, member), count, stripe);
	assert(member_at(members, position, stripe) == member);
	first = STRIPE_COUNT * position + 1;
	for (; children < STRIPE_COUNT && first + children < count; children++)
		ret_children[children] = member_at(members, first + children, stripe);
	return children;
}

static size_t
add_children(const struct members *members, const struct member *member, size_t stripe,
	struct member **targets, size_t count)
{
	if (count + STRIPE_COUNT > STRIPE_TARGET_COUNT_MAX)
		return count;
	return count + stripe_children(members, member, stripe, targets + count);
}

size_t
stripe_targets(const struct members *members, uint64_t hash, bool begins,
	uint64_t now_us, struct member *ret_targets[STRIPE_TARGET_COUNT_MAX])
{
	size_t stripe = stripe_of(hash);
	size_t count = add_children(members, members->self, stripe, ret_targets, 0);

	if (begins && stripe_root(members, stripe) != NULL)
		ret_targets[count++] = stripe_root(members, stripe);
	for (size_t i = 0; i < count; i++) {
		const struct member *target = ret_targets[i];

		if (target != members->self &&
			broadcast_member_of(target)->relieved_until_us > now_us)
			count = add_children(
				members, target, stripe, ret_targets, count);
	}
	assert(count <= STRIPE_TARGET_COUNT_MAX);
	return count;
}
