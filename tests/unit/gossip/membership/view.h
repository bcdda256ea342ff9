/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/members.h"
#include "gossip/membership/overlay.h"

/*
 * What one node sees of a cluster: itself, the others, and its neighbours among them.
 * Members are named by numbers as in sample.h. The invariants of the overlay are
 * checked after each change.
 */
struct view {
	struct members members;
	struct overlay overlay;
};

#define VIEW_RING_COUNT 3
#define VIEW_DIRECT_COUNT 8

/* The most members that can be known. */
#define VIEW_MEMBER_COUNT 200

void view_init(struct view *view, unsigned self, const char *zone);
void view_fini(struct view *view);

/* The member is alive and in that zone, whatever was known of it before. */
void view_come(struct view *view, unsigned number, const char *zone);

/* The member is suspected, dead or has left. */
void view_go(struct view *view, unsigned number, enum member_state state);

/* NULL when it is not known. */
struct member *view_member(const struct view *view, unsigned number);

/* NULL when it is no neighbour. */
struct neighbour *view_neighbour(struct view *view, unsigned number);
