/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/borders.h"
#include "gossip/membership/members.h"

/*
 * The neighbours: the members that this node forwards writes to. Every node orders the
 * live members of its zone on a few rings by hashes of their ids; its neighbours are
 * its successor and predecessor on each ring, or everybody while there are few. In
 * other zones it has those to which a link of borders.h leads, if any. Two nodes that
 * know the same members are either both neighbours of each other, or neither is.
 *
 * A member that is awaited is no neighbour yet. One that is suspected stays a
 * neighbour, as it is probably alive, and the next on its ring becomes one as well: so
 * writes go round a dead member before its death is certain.
 *
 * A zone that is not a full mesh also has a spanning tree, which follows from the
 * member records alone. A node's parent and children in it are neighbours too, and the
 * links to them are its branches. It is a digital search tree (Coffman and Eve 1970):
 * the member with the oldest record is the root, and the others are divided among its
 * subtrees by the next digit of a hash. So a newcomer is a leaf, a departure moves only
 * the members on one path, and a node needs to know only its ancestors and children.
 * Local opinions, such as suspicion, must not affect the tree.
 *
 * Records are always pushed over branches. Any other link in the zone is eager or lazy
 * (Plumtree §3), and begins lazy. Links to other zones are neither: the main one always
 * carries writes, the spare one never does.
 */
enum neighbour_link {
	LINK_INSIDE = 0,                    /* in the zone of this node */
	LINK_MAIN = 1,                      /* beyond the main link to another zone */
	LINK_SPARE = 2,                     /* beyond the spare one */
	LINK_BOTH = LINK_MAIN | LINK_SPARE, /* both zones have a single member */
};

struct neighbour {
	struct member *member;
	enum neighbour_link link;
	bool is_branch;
	bool eager;
	uint64_t grafted_us; /* when a request last made it eager */
	bool was_lazy; /* some record was not pushed over it since the last announcement
			*/
	bool pushes; /* it was the first to bring some record, and was not pruned since
		      */
	uint64_t pruned_us; /* when it was last asked not to push */
};

/* The highest number of members in a zone that may all be neighbours. */
#define DIRECT_COUNT_MAX 64

/* These, or two on each ring and two more for suspects; and two in each other zone. */
#define NEIGHBOUR_COUNT_MAX (DIRECT_COUNT_MAX + BORDER_LINK_COUNT * ZONE_COUNT_MAX)

/* The most children of a node, and the most ancestors. */
#define TREE_ARITY 5
#define TREE_DEPTH_MAX 27

/* The place of this node in the tree. */
struct tree_place {
	struct member *ancestors[TREE_DEPTH_MAX]; /* the root first */
	size_t depth;
	struct member *children[TREE_ARITY]; /* by digit; NULL for none */
	uint64_t stamp; /* of the member record of this node that this is for */
};

struct overlay {
	const struct members *members;
	size_t ring_count;
	size_t direct_count_max; /* up to so many live members in the zone each is a
				    neighbour */
	bool direct;
	struct borders borders;
	struct tree_place tree; /* empty in a full mesh */
	struct neighbour neighbours[NEIGHBOUR_COUNT_MAX];
	size_t count;
	const struct member
		*places[2 * RING_COUNT_MAX]; /* next to this node on rings, no suspects
					      */
	uint64_t change_count;               /* of the neighbours */
};

void overlay_init(struct overlay *overlay, const struct members *members,
	size_t ring_count, size_t direct_count_max);

/* A member became live, or is no longer awaited or suspected, or has come to another
 * zone: it may displace a neighbour. */
void overlay_add(struct overlay *overlay, struct member *member);

/* A member is suspected, no longer live, or about to be forgotten. Call it after the
 * change of state and before members_remove(). */
void overlay_remove(struct overlay *overlay, struct member *member);

/* This node has another id or zone, and so other neighbours. */
void overlay_move_self(struct overlay *overlay);

/* Moves this node in the tree if its member record has changed. */
void overlay_refresh(struct overlay *overlay);

/* The subtree that a member belongs to, below its ancestor at that depth. */
size_t overlay_digit(const struct member *member, size_t depth);

/* How many neighbours the best-connected member of the zone has, or this node if it has
 * more. */
size_t overlay_count_max(const struct overlay *overlay);

/* NULL when that member is no neighbour. */
struct neighbour *overlay_find(struct overlay *overlay, uint64_t short_id);

/* Whether it stands next to this node on some ring. */
bool overlay_is_adjacent(
	const struct overlay *overlay, const struct neighbour *neighbour);

/* Whether some other neighbour pushes records to this node, so that this link can be
 * pruned. */
bool overlay_can_spare(
	const struct overlay *overlay, const struct neighbour *neighbour);

/* The shortest round trip to a neighbour; 0 while none is known. */
uint64_t overlay_rtt_us(const struct overlay *overlay);

void overlay_check(const struct overlay *overlay);
