/* SPDX-License-Identifier: MIT */
#include "gossip/membership/overlay.h"

#include <assert.h>

#include "base/hash.h"
#include "gossip/types.h"

void
overlay_init(struct overlay *overlay, const struct members *members, size_t ring_count,
	size_t direct_count_max)
{
	assert(ring_count > 0 && ring_count <= RING_COUNT_MAX);
	assert(direct_count_max <= DIRECT_COUNT_MAX);
	*overlay = (struct overlay){
		.members = members,
		.ring_count = ring_count,
		.direct_count_max = direct_count_max,
		.direct = true,
		.borders = {.members = members},
	};
}

static bool
is_candidate(const struct overlay *overlay, const struct member *member)
{
	return member != overlay->members->self && member_is_live(member) &&
	       member->awaited_us == 0;
}

/* Whether it may be a neighbour inside the zone of this node. */
static bool
is_fellow(const struct overlay *overlay, const struct member *member)
{
	return is_candidate(overlay, member) &&
	       borders_is_inside(&overlay->borders, member);
}

/* Whether there are so few members in the zone that all are neighbours. This node
 * counts, also while it leaves. */
static bool
is_direct(const struct overlay *overlay)
{
	const struct members *members = overlay->members;
	size_t count = 1;

	for (size_t i = 0; i < members->live_count; i++) {
		count += is_fellow(overlay, members->live[i]);
		if (count > overlay->direct_count_max)
			return false;
	}
	return true;
}

/* How far a member is from this node in the direction of a place: even places are for
 * successors, odd ones for predecessors. The rings are closed: distances wrap around.
 */
static uint64_t
steps_to(const struct overlay *overlay, size_t index, const struct member *member)
{
	const struct member *self = overlay->members->self;
	uint64_t behind = member->ring_hash[index / 2] - self->ring_hash[index / 2];

	assert(index < 2 * overlay->ring_count);
	return index % 2 == 0 ? behind : -behind;
}

/* The member that belongs to a place; NULL when there is none. */
static struct member *
nearest(const struct overlay *overlay, size_t index, bool suspects_count)
{
	struct member *best = NULL;

	for (size_t i = 0; i < overlay->members->live_count; i++) {
		struct member *member = overlay->members->live[i];

		if (is_fellow(overlay, member) &&
			(suspects_count || member->state != MEMBER_SUSPECT) &&
			(best == NULL || steps_to(overlay, index, member) <
						 steps_to(overlay, index, best)))
			best = member;
	}
	return best;
}

/* --- the tree --- */

size_t
overlay_digit(const struct member *member, size_t depth)
{
	uint64_t digits = member->ring_hash[0];

	while (depth-- > 0)
		digits /= TREE_ARITY;
	return (size_t)(digits % TREE_ARITY);
}

static bool
is_other_in_tree(const struct overlay *overlay, const struct member *member)
{
	return member != overlay->members->self && member_is_live(member) &&
	       borders_is_inside(&overlay->borders, member);
}

static bool
is_older(const struct overlay *overlay, const struct member *member,
	const struct member *other)
{
	uint64_t stamp =
		other == overlay->members->self ? overlay->tree.stamp : other->stamp;

	return member->stamp != stamp ? member->stamp < stamp
				      : member->short_id < other->short_id;
}

/* Whether the member is in the subtree at that depth that contains this node. */
static bool
is_in_subtree(const struct overlay *overlay, const struct member *member, size_t depth)
{
	for (size_t i = 0; i < depth; i++)
		if (member == overlay->tree.ancestors[i] ||
			overlay_digit(member, i) !=
				overlay_digit(overlay->members->self, i))
			return false;
	return true;
}

static struct member *
subtree_root(const struct overlay *overlay, size_t depth)
{
	const struct members *members = overlay->members;
	struct member *root = members->self;

	for (size_t i = 0; i < members->live_count; i++) {
		struct member *member = members->live[i];

		if (is_other_in_tree(overlay, member) &&
			is_older(overlay, member, root) &&
			is_in_subtree(overlay, member, depth))
			root = member;
	}
	return root;
}

/* Whether the member belongs below this node, and above the child with its digit. */
static bool
would_be_child(const struct overlay *overlay, const struct member *member)
{
	const struct tree_place *tree = &overlay->tree;
	const struct member *child;

	if (!is_other_in_tree(overlay, member) ||
		!is_in_subtree(overlay, member, tree->depth))
		return false;
	child = tree->children[overlay_digit(member, tree->depth)];
	return child == NULL || is_older(overlay, member, child);
}

static void
find_tree_place(struct overlay *overlay)
{
	const struct members *members = overlay->members;
	struct tree_place *tree = &overlay->tree;
	struct member *root;

	*tree = (struct tree_place){.stamp = tree->stamp};
	if (overlay->direct)
		return;
	while (tree->depth < TREE_DEPTH_MAX &&
		(root = subtree_root(overlay, tree->depth)) != members->self)
		tree->ancestors[tree->depth++] = root;
	for (size_t i = 0; i < members->live_count; i++) {
		struct member *member = members->live[i];

		if (would_be_child(overlay, member))
			tree->children[overlay_digit(member, tree->depth)] = member;
	}
}

/* Whether the member is an ancestor or child of this node, or should become one. */
static bool
affects_tree(const struct overlay *overlay, const struct member *member)
{
	const struct tree_place *tree = &overlay->tree;
	bool is_in_tree = is_other_in_tree(overlay, member);

	if (overlay->direct)
		return false;
	for (size_t i = 0; i < tree->depth; i++)
		if (member == tree->ancestors[i] ||
			(is_in_tree && is_older(overlay, member, tree->ancestors[i]) &&
				is_in_subtree(overlay, member, i)))
			return true;
	return member == tree->children[overlay_digit(member, tree->depth)] ||
	       would_be_child(overlay, member) ||
	       (is_in_tree && is_older(overlay, member, overlay->members->self) &&
		       is_in_subtree(overlay, member, tree->depth));
}

/* --- the list of neighbours --- */

/* The neighbour in the new list, with the state of its link as it was before. */
static struct neighbour *
keep(struct overlay *overlay, struct member *member, struct overlay *before)
{
	struct neighbour *neighbour = overlay_find(overlay, member->short_id);
	const struct neighbour *known = overlay_find(before, member->short_id);

	assert(is_candidate(overlay, member));
	if (neighbour != NULL)
		return neighbour;
	assert(overlay->count < NEIGHBOUR_COUNT_MAX);
	neighbour = &overlay->neighbours[overlay->count++];
	*neighbour = (struct neighbour){.member = member};
	if (known != NULL)
		*neighbour = *known;
	neighbour->link = LINK_INSIDE;
	neighbour->is_branch = false;
	return neighbour;
}

static void
keep_branch(struct overlay *overlay, struct member *member, struct overlay *before)
{
	if (member != NULL && is_candidate(overlay, member))
		keep(overlay, member, before)->is_branch = true;
}

/* The members at the other ends of the links from this node to another zone. */
static void
place_beyond(
	struct overlay *overlay, const struct border *border, struct overlay *before)
{
	const struct members *members = overlay->members;

	for (size_t i = 0; i < BORDER_LINK_COUNT; i++) {
		const struct member *end = border_end(border->theirs, i);
		enum neighbour_link link = i == 0 ? LINK_MAIN : LINK_SPARE;
		struct neighbour *neighbour;

		if (border_end(border->ours, i) != members->self)
			continue;
		neighbour = keep(overlay, members_find(members, end->short_id), before);
		if (neighbour->link != LINK_INSIDE)
			link = LINK_BOTH;
		/* What the link was within the zone no longer counts. */
		*neighbour =
			(struct neighbour){.member = neighbour->member, .link = link};
	}
}

static bool
are_same(const struct overlay *overlay, const struct overlay *before)
{
	if (overlay->count != before->count)
		return false;
	for (size_t i = 0; i < overlay->count; i++)
		if (overlay->neighbours[i].member != before->neighbours[i].member)
			return false;
	return true;
}

static void
rebuild(struct overlay *overlay)
{
	const struct tree_place *tree = &overlay->tree;
	struct overlay before = *overlay;

	overlay->count = 0;
	borders_find(&overlay->borders, overlay->members);
	overlay->direct = is_direct(overlay);
	for (size_t i = 0; i < 2 * overlay->ring_count; i++) {
		struct member *next = nearest(overlay, i, true);
		struct member *unsuspected = nearest(overlay, i, false);

		overlay->places[i] = unsuspected;
		if (unsuspected != NULL)
			(void)keep(overlay, unsuspected, &before);
		if (next != NULL)
			(void)keep(overlay, next, &before);
	}
	find_tree_place(overlay);
	if (tree->depth > 0)
		keep_branch(overlay, tree->ancestors[tree->depth - 1], &before);
	for (size_t i = 0; i < TREE_ARITY; i++)
		keep_branch(overlay, tree->children[i], &before);
	for (size_t i = 0; overlay->direct && i < overlay->members->live_count; i++)
		if (is_fellow(overlay, overlay->members->live[i]))
			(void)keep(overlay, overlay->members->live[i], &before);
	/* Two on each ring, two more for suspects, and the branches. */
	assert(overlay->direct ||
		overlay->count <= 4 * overlay->ring_count + TREE_ARITY + 1);
	for (size_t i = 0; i < overlay->borders.count; i++)
		place_beyond(overlay, &overlay->borders.items[i], &before);
	overlay->change_count += !are_same(overlay, &before);
}

/* Whether the member takes the place of a neighbour on a ring. */
static bool
would_be_adjacent(const struct overlay *overlay, const struct member *member)
{
	for (size_t i = 0; i < 2 * overlay->ring_count; i++) {
		const struct member *next = overlay->places[i];

		if (next == NULL ||
			steps_to(overlay, i, member) < steps_to(overlay, i, next))
			return true;
	}
	return false;
}

static void
place_on_rings(const struct overlay *overlay, struct member *member)
{
	for (size_t ring = 0; ring < overlay->ring_count; ring++)
		member->ring_hash[ring] = hash_pair(member->short_id, ring, ring);
}

void
overlay_move_self(struct overlay *overlay)
{
	place_on_rings(overlay, overlay->members->self);
	rebuild(overlay);
}

void
overlay_refresh(struct overlay *overlay)
{
	if (overlay->tree.stamp == overlay->members->self->stamp)
		return;
	overlay->tree.stamp = overlay->members->self->stamp;
	rebuild(overlay);
}

/* Whether something may change when the member goes, also when it goes to another zone.
 */
static bool
is_concerned(struct overlay *overlay, const struct member *member)
{
	return overlay_find(overlay, member->short_id) != NULL ||
	       borders_need(&overlay->borders, member) ||
	       affects_tree(overlay, member) || overlay->direct != is_direct(overlay);
}

void
overlay_add(struct overlay *overlay, struct member *member)
{
	assert(member->start != 0);
	place_on_rings(overlay, member);
	if (!is_candidate(overlay, member)) {
		if (affects_tree(overlay, member))
			rebuild(overlay);
		return;
	}
	if (borders_admit(&overlay->borders, member) ||
		(is_fellow(overlay, member) &&
			(overlay->direct || would_be_adjacent(overlay, member))) ||
		is_concerned(overlay, member))
		rebuild(overlay);
}

void
overlay_remove(struct overlay *overlay, struct member *member)
{
	assert(member->state != MEMBER_ALIVE);
	if (is_concerned(overlay, member))
		rebuild(overlay);
}

size_t
overlay_count_max(const struct overlay *overlay)
{
	size_t count = overlay->direct ? 0 : 2 * overlay->ring_count + TREE_ARITY + 1;

	return count > overlay->count ? count : overlay->count;
}

struct neighbour *
overlay_find(struct overlay *overlay, uint64_t short_id)
{
	for (size_t i = 0; i < overlay->count; i++)
		if (overlay->neighbours[i].member->short_id == short_id)
			return &overlay->neighbours[i];
	return NULL;
}

bool
overlay_is_adjacent(const struct overlay *overlay, const struct neighbour *neighbour)
{
	for (size_t i = 0; i < 2 * overlay->ring_count; i++)
		if (overlay->places[i] == neighbour->member)
			return true;
	return false;
}

bool
overlay_can_spare(const struct overlay *overlay, const struct neighbour *neighbour)
{
	for (size_t i = 0; i < overlay->count; i++) {
		const struct neighbour *other = &overlay->neighbours[i];

		if (other != neighbour && other->pushes)
			return true;
	}
	return false;
}

uint64_t
overlay_rtt_us(const struct overlay *overlay)
{
	uint64_t shortest_us = 0;

	for (size_t i = 0; i < overlay->count; i++) {
		uint64_t rtt_us = overlay->neighbours[i].member->rtt_us;

		if (rtt_us != 0 && (shortest_us == 0 || rtt_us < shortest_us))
			shortest_us = rtt_us;
	}
	return shortest_us;
}

void
overlay_check(const struct overlay *overlay)
{
	struct overlay fresh = *overlay;

	rebuild(&fresh);
	assert(fresh.direct == overlay->direct);
	assert(fresh.count == overlay->count);
	for (size_t i = 0; i < fresh.count; i++) {
		const struct neighbour *neighbour = &overlay->neighbours[i];
		const struct neighbour *found =
			overlay_find(&fresh, neighbour->member->short_id);

		assert(member_is_live(neighbour->member));
		assert(found != NULL);
		assert(found->link == neighbour->link);
		assert(found->is_branch == neighbour->is_branch);
	}
}
